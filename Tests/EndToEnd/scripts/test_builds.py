"""Which builds the scripts make, with a Swift that only writes down what it was asked for."""

import os
import shutil

import pytest
from cluster import ROOT
from commands import attempt
from first_build import make_first_build, start_and_stop
from ports import reserve_base_port

SWIFT = """#!/bin/sh
[ "$1" != --version ] || exec echo Swift version 99
echo "quick=${HOLDFAST_QUICK:-} $*" >>"${0%/*}/calls"
exit 1
"""


@pytest.fixture
def first_build_of(tmp_path):
    for folder in ("scripts", "chaos"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    for folder in ("Sources", "Tests"):
        (tmp_path / folder).mkdir()
    (tmp_path / "Package.swift").touch()
    (tmp_path / "swift").write_text(SWIFT)
    (tmp_path / "swift").chmod(0o755)

    def run(command, **variables):
        (tmp_path / "calls").write_text("")
        with reserve_base_port() as port:
            script, *words = command.replace("PORT", str(port)).split()
            path = f"{tmp_path}:{os.environ['PATH']}"
            done = attempt(tmp_path / script, *words, env={"PATH": path, **variables})
        calls = (tmp_path / "calls").read_text().splitlines()
        assert done.returncode and calls, done.stdout
        return calls[0].split()

    return run


def test_scripts_that_need_a_release_share_one_build(first_build_of):
    *recipe, program = first_build_of("scripts/build")
    assert (recipe[-1], program) == ("--product", "holdfast")
    assert first_build_of("scripts/build", HOLDFAST_QUICK="1")[:-1] == recipe
    for command in ("scripts/cluster up", "scripts/demo", "scripts/bench holds"):
        build = first_build_of(f"{command} --base-port PORT", HOLDFAST_BUILD="release")
        assert build[:-1] == recipe, command
    packaged = first_build_of("scripts/parts/package/programs . holdfast")
    assert packaged[: len(recipe) - 1] == recipe[:-1]


def test_a_scenario_shares_the_build_of_the_tests(first_build_of):
    *options, _, program = first_build_of("chaos/kill-leader --base-port PORT")
    assert program == "holdfast"
    assert first_build_of("scripts/test --all seeds")[: len(options)] == options


@pytest.mark.slow
def test_installing_a_client_causes_no_build_but_a_changed_source_does(tmp_path):
    make_first_build(tmp_path)
    (tmp_path / "Sources/Clients/python/build-by-pip").mkdir()
    with reserve_base_port() as port:
        for is_changed in (False, True):
            shutil.rmtree(tmp_path / ".holdfast")
            output = start_and_stop(tmp_path, "--nodes", 1, "--base-port", port)
            assert ("Building" in output) == is_changed
            (tmp_path / "Sources/New.swift").touch()
