"""The scripts on a machine that lacks a program, and can't install it.

package/test_empty_machine.py has the machine that can."""

import shutil
from pathlib import Path

import pytest
from cluster import ROOT
from commands import attempt
from ports import reserve_base_port

SWIFT = """#!/bin/sh
[ "$1" != --version ] || exec echo Swift version 99
echo the build has begun >&2
exit 1
"""


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    """Has no build and no Python packages."""
    root = tmp_path_factory.mktemp("checkout")
    for folder in ("scripts", "chaos"):
        shutil.copytree(ROOT / folder, root / folder)
    (root / "Tests/EndToEnd").mkdir(parents=True)
    (root / "Sources").mkdir()
    for file in ("Package.swift", "Tests/EndToEnd/run", "Tests/EndToEnd/requirements.txt"):
        shutil.copy(ROOT / file, root / file)
    return root


def path_without(folder, missing):
    """Returns a folder with the system's other programs, and a Swift that can't build."""
    (folder / "swift").write_text(SWIFT)
    (folder / "swift").chmod(0o755)
    programs = {file.name: file for file in Path("/usr/bin").iterdir()}
    for name in programs.keys() - {missing, "apt-get", "sudo", "swift"}:
        (folder / name).symlink_to(programs[name])
    return folder


@pytest.mark.parametrize(
    ("command", "program"),
    [
        ("scripts/cluster up --base-port PORT", "curl"),
        ("scripts/cluster up --base-port PORT", "flock"),
        ("scripts/cluster up --base-port PORT --edge", "openssl"),
        ("scripts/cluster status", "curl"),
        ("scripts/cluster kill leader", "curl"),
        ("scripts/test", "curl"),
        ("scripts/test --all", "python3"),
        ("scripts/test --release", "git"),
        ("scripts/demo --base-port PORT", "curl"),
        ("scripts/bench webhooks --base-port PORT", "python3"),
        ("scripts/bench clients --base-port PORT typescript", "tsc"),
        ("chaos/kill-leader --base-port PORT", "curl"),
    ],
)
def test_a_missing_program_is_named_before_the_build(checkout, tmp_path, command, program):
    with reserve_base_port() as port:
        script, *words = command.replace("PORT", str(port)).split()
        done = attempt(checkout / script, *words, env={"PATH": path_without(tmp_path, program)})
    assert done.returncode == 1 and f"error: {program} is missing" in done.stdout, done.stdout
    assert "the build has begun" not in done.stdout
