"""The fixtures that all parts of the suite share."""

import contextlib
import sys
from pathlib import Path

import pytest
from cluster import Cluster

# pytest shows the values in a failed `assert` only for the modules that it rewrites on import.
HELPERS = {file.stem for file in Path(__file__).parent.glob("**/support/*.py")}
pytest.register_assert_rewrite(*HELPERS - set(sys.modules))

pytest_plugins = ["scratch"]

LOG_LINES_SHOWN = 30
# These parts start first, so that no worker is left alone with a long one at the end.
LONGEST_FIRST = [
    "package/", "operations/test_health.py", "restore/test_repairs.py", "restore/test_restore.py",
    "restore/test_backup_folder.py", "mail/test_mail.py", "api/test_past.py",
    "payments/test_statements.py", "scripts/test_chaos.py", "edge/", "offsite/", "openapi/",
    "pages/", "clients/", "sales/", "season/"]


def pytest_addoption(parser):
    parser.addoption("--kubeconfig", help="a spare cluster for the tests of Kubernetes")
    parser.addoption("--load-image", help="the command that gives it an image's archive")


def mark_slow(items):
    """Returns the cases that `slow_except` names, but that don't exist."""
    named = set()
    for item in items:
        kept = item.get_closest_marker("slow_except")
        if kept:
            named.update(f"{item.nodeid.split('[')[0]}[{case}]" for case in kept.args)
        if item.get_closest_marker("timing") or kept and item.nodeid not in named:
            item.add_marker("slow")
    return named - {item.nodeid for item in items}


# Before `-m` chooses the tests.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    unknown = mark_slow(items)
    # If you ask for a single case, pytest doesn't collect the others.
    if unknown and "[" not in "".join(config.args):
        raise pytest.UsageError(f"slow_except names cases that don't exist: {unknown}")
    items.sort(key=lambda item: [not item.nodeid.startswith(part) for part in LONGEST_FIRST])


def pytest_terminal_summary(terminalreporter):
    """Names each skipped test for scripts/parts/skips. pytest would only give a line number."""
    for report in terminalreporter.stats.get("skipped", []):
        reason = report.longrepr[2].removeprefix("Skipped: ")
        terminalreporter.write_line(f"SKIPPED {report.nodeid}: {reason}")
    for report in terminalreporter.stats.get("xfailed", []):
        terminalreporter.write_line(f"SKIPPED {report.nodeid}: {report.wasxfail}")


@pytest.fixture(scope="module")
def start_cluster(tmp_path_factory):
    """Starts a cluster with `Cluster`'s options. It runs until the file's last test has ended."""
    with contextlib.ExitStack() as stack:
        yield lambda **options: stack.enter_context(
            Cluster(tmp_path_factory.mktemp("cluster"), **options))


@pytest.fixture(scope="module")
def cluster(start_cluster):
    """Three nodes and the simulated payment provider, shared by the tests of one file."""
    return start_cluster()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    """Adds the ends of the logs to a failure: those of its clusters, and those in `tmp_path`."""
    report = yield
    if report.failed:
        fixtures = getattr(item, "funcargs", None) or {}
        folders = [one.folder for one in fixtures.values() if isinstance(one, Cluster)]
        folders += [fixtures["tmp_path"]] if "tmp_path" in fixtures else []
        for log in sorted({log for folder in folders for log in folder.rglob("*.log")}):
            if log.name[:20].isdigit():  # A backup folder's data, of which there may be thousands.
                continue
            lines = log.read_text(errors="replace").splitlines()[-LOG_LINES_SHOWN:]
            report.sections.append((str(log), "\n".join(lines)))
    return report
