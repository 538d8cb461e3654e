"""The search of `scripts/bench peak`, on a machine that carries exactly 50 % unless it stalls."""

import subprocess

import pytest
from cluster import ROOT

SCRIPT = """
. scripts/parts/bench/search
stalled=$1 count=0
try() { if ((++count == stalled || $1 > 50)); then verdict=slow; else verdict=carried; fi; }
search try "$2" 2000 "$3"
echo "$carried $failed $count"
"""


def search(stalled: int, first: int, trials: int) -> list[int]:
    command = ["bash", "-euc", SCRIPT, "search", str(stalled), str(first), str(trials)]
    return [int(word) for word in subprocess.check_output(command, cwd=ROOT, timeout=60).split()]


@pytest.mark.parametrize("stalled", range(6))
def test_one_stalled_trial_does_not_decide_the_peak(stalled):
    carried, failed, _ = search(stalled, first=30, trials=4)
    assert 45 <= carried <= 50 < failed


def test_search_for_the_peak_goes_on_until_a_share_is_carried():
    carried, failed, _ = search(0, first=2000, trials=2)
    assert 25 <= carried <= 50 < failed


def test_fixed_share_of_the_peak_is_repeated_only_if_it_fails():
    assert search(0, first=40, trials=1) == [40, 0, 1]
    assert search(0, first=60, trials=1) == [0, 60, 2]
