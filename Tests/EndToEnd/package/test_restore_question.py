"""The question before a shop on one machine is restored."""

import os
import pty
import subprocess

import pytest
from cluster import ROOT
from commands import attempt

STEPS = """set -euo pipefail
    source=backup consent=$1
    systemctl() { true; }
    fail() { exit 1; }
    . "$0"; confirm_restore"""


@pytest.mark.parametrize(
    ("typed", "option", "code"),
    [("no", "", 1), ("yes", "", 0), ("no", "--yes", 0), (None, "", 1), (None, "--yes", 0)],
)
def test_a_restore_stops_a_shop_only_after_a_yes(
    typed: str | None, option: str, code: int
) -> None:
    keyboard, terminal = pty.openpty()
    os.write(keyboard, f"{typed}\n".encode())
    script = ROOT / "scripts/parts/package/install-restore"
    stdin = terminal if typed else subprocess.DEVNULL
    done = attempt("bash", "-c", STEPS, script, option, stdin=stdin)
    os.close(keyboard)
    os.close(terminal)
    assert done.returncode == code and "this stops the shop" in done.stdout
