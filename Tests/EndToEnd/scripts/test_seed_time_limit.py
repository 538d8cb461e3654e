"""The simulator ends a seed that loops, but not a seed that waits for a busy machine."""

import resource
import subprocess
from pathlib import Path

from cluster import wait_until
from commands import PROGRAMS, run, running, with_clock

CALM_SEED = [PROGRAMS / "holdfast-sim", "run", "--calm"]


def test_a_seed_passes_however_much_time_goes_by():
    fast_clock = with_clock("+0 x100000")
    assert "1 seeds, 0 failed" in run(*fast_clock, *CALM_SEED, "--span", 5000)


def test_a_seed_fails_when_its_processor_time_is_used_up():
    command = ["env", "--ignore-signal=XCPU", *CALM_SEED, "--span", 3_600_000]
    with running(*command, stdout=subprocess.PIPE, text=True) as parent:
        children = Path(f"/proc/{parent.pid}/task/{parent.pid}/children")
        worker = int(wait_until(children.read_text, "a worker"))
        wait_until(lambda: resource.prlimit(worker, resource.RLIMIT_CPU)[0] == 180, "its limit")
        resource.prlimit(worker, resource.RLIMIT_CORE, (0, 0))
        resource.prlimit(worker, resource.RLIMIT_CPU, (1, 180))
        assert "seed 1 FAILED\n  every run ends" in parent.communicate()[0]
        assert parent.returncode == 1
