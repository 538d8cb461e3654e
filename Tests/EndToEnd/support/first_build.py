"""A new clone after the README's first build, in which the guides' commands can run."""

import os
import re
import shutil
from pathlib import Path

from cluster import ROOT
from commands import PROGRAMS, attempt, run
from ports import reserve_base_port

# It makes only the quick build. Instead of compiling a program, it links to the one under test.
SWIFT = r"""#!/bin/bash
[ "$1" != --version ] || exec echo Swift version 99
[[ $* =~ --scratch-path\ ([^ ]*/.build-quick)\ .*--product\ (.*) ]] || exit 1
mkdir -p "${BASH_REMATCH[1]}/release"
ln -sf "$PROGRAMS/${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}/release/"
"""


def shell_blocks(guide: str) -> list[str]:
    text = (ROOT / "Sources/Documentation/Guides" / guide).read_text()
    return re.findall(r"```sh\n([^`]+)", text)


def make_first_build(clone: Path) -> None:
    for folder in ("scripts", "Sources/Clients/python", "Sources/Clients/example"):
        shutil.copytree(ROOT / folder, clone / folder)
    (clone / "Package.swift").touch()
    (clone / "tools").mkdir()
    (clone / "tools/swift").write_text(SWIFT)
    (clone / "tools/swift").chmod(0o755)
    with reserve_base_port() as port:
        start_and_stop(clone, "--nodes", 1, "--base-port", port)


def start_and_stop(clone: Path, *options: object) -> str:
    """Runs `scripts/cluster up` and `down`, as the first guide does. Returns what `up` prints."""
    variables = {"PATH": f"{clone}/tools:{os.environ['PATH']}", "PROGRAMS": str(PROGRAMS),
                 "HOLDFAST_MAIL": "no", "HOLDFAST_THEATRE": "no"}
    try:
        return str(run(clone / "scripts/cluster", "up", *options, env=variables))
    finally:
        attempt(clone / "scripts/cluster", "down", env=variables)


def path_of_guide(clone: Path) -> str:
    """Returns the PATH that "Test your shop" sets."""
    export = shell_blocks("TestYourShop.md")[0]
    path: str = run("bash", "-ec", export + 'printf %s "$PATH"', cwd=clone)
    assert shutil.which("holdfast", path=path) == f"{clone}/.holdfast/holdfast"
    return path
