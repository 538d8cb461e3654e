"""The parts of scripts/test, in a tree whose builds and tests only write down that they ran."""

import os
import re
import shutil

import pytest
from cluster import ROOT
from commands import attempt, run

STAND_IN = """#!/bin/sh
[ "$1" != --version ] || exec echo Swift version 99
echo "${0##*/} $*" >>.build-test/calls
case "${0##*/} $*" in *"${DURING:-never}"*) eval "$ACTION" ;; esac
"""
STOOD_IN_FOR = """bin/swift bin/swiftc scripts/package scripts/parts/release-program chaos/run-all
    Tests/EndToEnd/run scripts/model .build-test/release/holdfast-sim
    .build-test/release/holdfastPackageTests.xctest"""


class Tree:
    def __init__(self, root):
        self.root, self.output, self.calls = root, "", ""
        shutil.copytree(ROOT / "scripts", root / "scripts")
        for name in STOOD_IN_FOR.split():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(STAND_IN)
            (root / name).chmod(0o755)
        for name in (".gitignore", "Tests/Skips.txt"):
            shutil.copy(ROOT / name, root / name)
        (root / ".commit").write_text("0000000a12 1800000000 Ada <ada@example.org>\n")

    def run(self, arguments, during="", action="exit 1"):
        """Returns the script's status. A call that has the words `during` runs the action."""
        calls = self.root / ".build-test/calls"
        calls.write_text("")
        path = f"{self.root}/bin:{os.environ['PATH']}"
        environment = {"PATH": path, "DURING": during, "ACTION": action}
        done = attempt(self.root / "scripts/test", *arguments.split(), env=environment)
        self.output, self.calls = done.stdout, calls.read_text()
        return done.returncode


@pytest.fixture
def tree(tmp_path):
    return Tree(tmp_path)


def test_a_release_goes_on_with_the_part_that_failed(tree):
    assert tree.run("--release", during="run-all") == 1
    assert "holdfast-sim" in tree.calls and "0 kubernetes" not in tree.calls
    assert tree.calls.count("swift build") == 1
    assert tree.run("--release --resume") == 0
    assert "holdfast-sim" not in tree.calls
    assert "run-all" in tree.calls and "0 kubernetes" in tree.calls
    assert tree.run("--release --resume") == 0 and not tree.calls


@pytest.mark.parametrize("file", ["Tests/Skips.txt", "New.swift"])
def test_a_part_runs_again_after_the_code_has_changed(tree, file):
    assert tree.run("--release chaos") == 0
    (tree.root / file).write_text("changed")
    assert tree.run("--release --resume chaos") == 0 and "run-all" in tree.calls


@pytest.mark.parametrize("action", ["exit 1", "touch New.swift"])
def test_a_part_does_not_count_if_its_last_run_failed_or_saw_a_change(tree, action):
    assert tree.run("--release chaos") == 0
    assert tree.run("--release chaos", "run-all", action) == 1
    (tree.root / "New.swift").unlink(missing_ok=True)
    assert tree.run("--release --resume chaos") == 0 and "run-all" in tree.calls


def seeds_of_release(tree):
    """Returns the seeds that were run, which must be those that were announced."""
    assert tree.run("--release seeds") == 0
    calls = re.findall(r"holdfast-sim run (\d+) --seeds (\d+)", tree.calls)
    seeds = [int(first) + step for first, count in calls for step in range(int(count))]
    assert len(set(seeds)) == 2000 and f"seeds {min(seeds)} to {max(seeds)}" in tree.output
    return set(seeds)


def test_each_commit_has_its_own_seeds_in_a_clone_and_in_its_archive(tree):
    shutil.copy(ROOT / ".gitattributes", tree.root)
    (tree.root / ".commit").write_text("$Format:%H %ct %an <%ae>$\n")
    assert tree.run("--release seeds") == 1 and "no commit" in tree.output
    git = ["git", "-C", tree.root, "-c", "user.name=Ada", "-c", "user.email=ada@example.org"]
    run(*git, "init")
    run(*git, "add", ".commit", ".gitattributes")
    ranges = []
    for subject in ("first", "second"):
        run(*git, "commit", "--no-gpg-sign", "--allow-empty", "-m", subject)
        ranges.append(seeds_of_release(tree))
    assert not ranges[0] & ranges[1]
    run("sh", "-ec", "git archive HEAD | tar -x; rm -r .git", cwd=tree.root)
    assert seeds_of_release(tree) == ranges[1]


def test_the_empty_machine_needs_no_build_and_is_tried_only_by_its_own_part(tree):
    trial = "package/test_empty_machine.py"
    assert tree.run("--release empty-machine") == 0
    assert f"-s {trial}" in tree.calls and "swift build" not in tree.calls
    assert tree.run("--release package") == 0 and f"--ignore={trial}" in tree.calls


def test_a_resumed_release_counts_the_earlier_skips(tree):
    assert tree.run("--release chaos", "run-all", "echo SKIPPED full-disk: needs root") == 0
    assert tree.run("--release --resume chaos") == 0 and "1 skipped" in tree.output


@pytest.mark.parametrize(
    ("part", "call"),
    [("swift", "--skip"), ("clusters", "--filter"), ("end-to-end", "--out"), ("seeds", "--files")],
)
def test_a_part_of_all_runs_alone_and_can_fail_the_whole(tree, part, call):
    assert tree.run(f"--all {part}") == 0
    assert {"--skip", "--filter", "--out", "--files"} & set(tree.calls.split()) == {call}
    assert tree.run("--all", during=call) == 1 and f"{part} (status 1)" in tree.output


@pytest.mark.parametrize("arguments", ["--all chaos", "--release Raft", "--all --resume", "Core"])
def test_wrong_arguments_run_nothing(tree, arguments):
    assert tree.run(arguments) == 2 and not tree.calls


def test_layers_are_found_in_tests_and_in_its_groups(tree):
    for folder in ("TidyTests", "Core/RaftTests"):
        (tree.root / "Tests" / folder).mkdir(parents=True)
    assert tree.run("", "swift test", "echo layers: $HOLDFAST_LAYER") == 0
    assert "layers: Raft Tidy\n" in tree.output
