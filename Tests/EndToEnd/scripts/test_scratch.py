"""The suite gives disk space back while it runs."""

import os
import sys

from cluster import ROOT
from commands import attempt

TESTS = """
import pytest

@pytest.fixture(scope="session")
def tool(tmp_path_factory):
    (tmp_path_factory.mktemp("tool") / "of-the-session").touch()

@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    (tmp_path_factory.mktemp("nodes") / "of-{name}").touch()

def test_first(nodes, tmp_path):
    (tmp_path / "of-{name}").touch()

def test_last(tool):
    assert "{name}" != "failing"
"""


def test_only_the_folders_of_a_failed_file_and_of_the_session_keep_their_contents(tmp_path):
    for name in ["early", "failing", "late"]:
        (tmp_path / f"test_{name}.py").write_text(TESTS.format(name=name))
    options = ["--disable-plugin-autoload", "-p", "scratch", "--basetemp", tmp_path / "base"]
    env = os.environ | {"PYTHONPATH": str(ROOT / "Tests/EndToEnd/support")}
    done = attempt(sys.executable, "-m", "pytest", *options, cwd=tmp_path, env=env)
    assert "1 failed, 5 passed" in done.stdout
    left = sorted(file.name for file in tmp_path.rglob("of-*"))
    assert left == ["of-failing"] * 2 + ["of-the-session"] * 3
