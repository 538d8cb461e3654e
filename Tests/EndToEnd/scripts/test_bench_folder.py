"""Two benchmarks that are given the same folder."""

import fcntl

from cluster import ROOT
from commands import HOLDFAST, PROGRAMS, attempt


def test_a_second_run_is_refused_and_leaves_the_first_ones_files(tmp_path):
    marker = tmp_path / "made-by-bench-purchases"
    (tmp_path / "load.json").write_text("{}")
    with marker.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        done = attempt("env", f"HOLDFAST_BINARY={HOLDFAST}",
                       f"HOLDFAST_BENCH_BINARY={PROGRAMS / 'holdfast-bench'}",
                       ROOT / "scripts/bench", "purchases", "costs", "--dir", tmp_path)
    assert done.returncode == 1 and "another run uses" in done.stdout
    assert (tmp_path / "load.json").exists()
