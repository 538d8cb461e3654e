"""A Debian in a folder, with systemd and a network of its own that begins with only loopback."""

import contextlib
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from cluster import ROOT, wait_until
from commands import attempt, require, run, running

PARTS = Path(__file__).parents[1]
# All processes and mounts in there end with the first process.
ENCLOSED = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
# Runs a program in the control group that follows these words.
JOIN = ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"']


def this_release() -> str:
    return run("sh", "-c", '. /etc/os-release && printf %s "$VERSION_CODENAME"')


def make_debian(root: Path, boots: bool = True) -> None:
    """Installs the smallest system of this machine's release, with systemd if it is to boot."""
    if os.geteuid() or attempt(*ENCLOSED, "true").returncode:
        pytest.skip("a system in a folder needs root and namespaces")
    require("debootstrap", "debootstrap")
    require("ip", "iproute2")
    release = this_release()
    mirrors = run(
        *("apt-get", "indextargets", "--no-release-info", "--format", "$(SITE)"),
        *("Created-By: Packages", f"Release: {release}", "Component: main"),
    )
    # A temporary folder is private, but the machine's other users must be able to enter `/`.
    root.chmod(0o755)
    options = ["--variant=minbase", *(["--include=systemd"] if boots else [])]
    run(*ENCLOSED, "debootstrap", *options, release, root, mirrors.split()[0])


def install_packages(root: Path, commands: str) -> None:
    """Runs apt's commands in /root. Only they have this machine's network, so nothing may start."""
    policy = root / "usr/sbin/policy-rc.d"
    policy.write_text("#!/bin/sh\nexit 101\n")
    policy.chmod(0o755)
    (root / "etc/apt/apt.conf.d/yes").write_text('APT::Get::Assume-Yes "true";\n')
    (root / "etc/resolv.conf").write_text(Path("/etc/resolv.conf").read_text())
    script = f"set -e; cd /root; export DEBIAN_FRONTEND=noninteractive\n{commands}"
    (root / "root/trial").write_text(script)
    run(*ENCLOSED, PARTS / "enter", root, "install", stdin=subprocess.DEVNULL)
    (root / "etc/resolv.conf").write_text("")
    policy.unlink()


class Machine:
    def __init__(self, root: Path, first_process: str) -> None:
        self.root, self.first_process = root, first_process
        # The words before a program of this machine that is to use the other one's network.
        self.network = ["nsenter", "--target", first_process, "--net"]
        self.shell = [*self.network, "--mount", "--pid", "--uts", "--ipc", "--root", "--wd"]
        self.shell += ["env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root"]
        # The installer must not ask the internet for the QR decoder.
        self.shell += ["HOLDFAST_DECODER_URL=file:///nonexistent"]

    def attempt(self, commands: str, typed: str = "") -> subprocess.CompletedProcess[str]:
        return attempt(*self.shell, "bash", "-ec", f"cd; {commands}", input=typed)

    def run(self, commands: str, typed: str = "") -> str:
        """Returns the output of root's commands, which must succeed."""
        done = self.attempt(commands, typed)
        assert done.returncode == 0, done.stdout + self.attempt("journalctl -n 60").stdout
        return done.stdout


@contextlib.contextmanager
def control_group() -> Iterator[Path]:
    try:
        groups = run("findmnt", "-n", "-t", "cgroup2", "-o", "TARGET").split()[0]
        group = Path(tempfile.mkdtemp(prefix="holdfast-", dir=groups))
    except OSError:
        pytest.skip("this machine lets systemd make no control groups")
    try:
        yield group
    finally:
        wait_until(lambda: "populated 0" in (group / "cgroup.events").read_text(), "the end")
        run("find", group, "-depth", "-type", "d", "-delete")


@contextlib.contextmanager
def boot(root: Path) -> Iterator[Machine]:
    (root / "root/trial").write_text((PARTS / "trial").read_text())
    # Without apt's and certbot's daily jobs.
    run("ln", "-sf", "/dev/null", root / "etc/systemd/system/timers.target")
    start = [*ENCLOSED, "--net", "--uts", "--ipc", "--cgroup", PARTS / "enter", root, "machine"]
    with (
        control_group() as group,
        running(*JOIN, group, *start, stdin=subprocess.DEVNULL) as process,
    ):
        children = Path(f"/proc/{process.pid}/task/{process.pid}/children")
        first = wait_until(lambda: children.read_text().strip(), "the first process")
        # Before that, the process still has this machine's files.
        wait_until(lambda: Path(f"/proc/{first}/comm").read_text() == "systemd\n", "systemd")
        machine = Machine(root, first)
        wait_until(lambda: machine.attempt("systemctl is-active basic.target").returncode == 0)
        yield machine


def find_package():
    given = Path(os.environ.get("HOLDFAST_PACKAGE") or ROOT / ".build-package")
    if "HOLDFAST_PACKAGE" not in os.environ:
        run(ROOT / "scripts/package")
    return max(given.glob("holdfast_*.deb"), key=os.path.getmtime) if given.is_dir() else given
