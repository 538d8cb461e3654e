"""Instructions don't depend on the machine's speed, so a change that adds a tenth shows.
A busy machine still adds up to 4 % to a purchase."""

import os
import platform
import re

import pytest
from cluster import ROOT
from commands import PROGRAMS, run_script
from ports import reserve_base_port


@pytest.mark.timing
@pytest.mark.skipif(platform.machine() != "x86_64", reason="the budgets are for x86")
@pytest.mark.parametrize(("kind", "budget"), [("--browser", 395_000), ("--paid", 830_000)])
def test_request_stays_within_its_budget_of_instructions(kind, budget, tmp_path):
    environment = os.environ | {"HOLDFAST_BENCH_BINARY": str(PROGRAMS / "holdfast-bench")}
    with reserve_base_port() as port:
        options = [kind, "--dir", tmp_path, "--base-port", port]
        output = run_script(ROOT / "scripts/bench", "instructions", *options, env=environment)
    assert budget / 2 < int(re.search(r"(\d+) instructions", output)[1]) <= budget
