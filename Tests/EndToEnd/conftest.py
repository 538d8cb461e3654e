"""The fixtures that all parts of the suite share."""

import contextlib

import pytest
from cluster import Cluster

LOG_LINES_SHOWN = 30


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
            lines = log.read_text(errors="replace").splitlines()[-LOG_LINES_SHOWN:]
            report.sections.append((str(log), "\n".join(lines)))
    return report
