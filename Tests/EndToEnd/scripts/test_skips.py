"""scripts/parts/skips, which keeps a skipped test from passing unnoticed."""

import os
import shutil

import pytest
from cluster import ROOT
from commands import attempt, run

SKIPS = ROOT / "scripts/parts/skips"
LISTED = '➜ Test theatreRunsForManyYears() skipped: "scripts/soak decade asks"\n'
IN_CI = os.environ | {"CI": "true"}
ELSEWHERE = os.environ | {"CI": ""}


def test_ci_accepts_a_listed_skip():
    assert run(SKIPS, input=LISTED, env=IN_CI).startswith("1 skipped (0 not listed")


def test_ci_accepts_a_skip_in_a_listed_file_only_for_the_listed_reason():
    skip = "SKIPPED kubernetes/test_overlays.py::test_a[b]: kubectl is missing\n"
    assert run(SKIPS, input=skip, env=IN_CI).startswith("1 skipped (0 not listed")
    assert attempt(SKIPS, input=skip.replace("kubectl", "sed"), env=IN_CI).returncode == 1


@pytest.mark.parametrize("skip", [
    '➜ Test theatreRunsForManyYears() skipped: "another reason"\n',
    "\x1b[90m➜\x1b[0m Test withoutAReason() skipped.\n",
    "➜ Test givesUp() was cancelled after 0.001 seconds.\n",
    "SKIPPED full-disk: needs root\n" * 2,
], ids=["other-reason", "no-reason", "cancelled", "chaos"])
def test_an_unlisted_skip_fails_in_ci_and_is_counted_elsewhere(skip):
    assert attempt(SKIPS, input=LISTED + skip, env=IN_CI).returncode == 1
    assert "2 skipped (1 not listed" in run(SKIPS, input=LISTED + skip, env=ELSEWHERE)


def test_a_skip_in_pytest_is_named_with_its_reason(tmp_path):
    suite = ROOT / "Tests/EndToEnd"
    for name in ("conftest.py", "pytest.ini"):
        shutil.copy(suite / name, tmp_path)
    (tmp_path / "test_a.py").write_text("import pytest\ndef test_b(): pytest.skip('no root')\n")
    path = f"{suite / 'support'}:{ROOT / 'Sources/Clients/python'}"
    output = run("pytest", "-n", 1, cwd=tmp_path, env=os.environ | {"PYTHONPATH": path})
    assert "test_a.py::test_b: no root\n1 skipped" in run(SKIPS, input=output, env=ELSEWHERE)
