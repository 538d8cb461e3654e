"""The README's commands and CI, each on a Debian that has only what the official Swift image has.

That Debian shares this machine's network, because it installs packages. Its only other folder from
here is the toolchain, which is read-only. Contributing/README.md says how to run one trial."""

import json
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest
from cluster import ROOT
from commands import run, running
from debian_machine import ENCLOSED, JOIN, PARTS, control_group, make_debian, this_release

pytestmark = [pytest.mark.slow, pytest.mark.timeout(4 * 3600)]

# From 6.3/debian/12/Dockerfile of swiftlang/swift-docker, which also takes what they recommend.
IMAGE_PACKAGES = """binutils gcc git libcurl4-openssl-dev libedit-dev libicu-dev libncurses-dev
    libpython3-dev libsqlite3-dev libstdc++-12-dev libxml2-dev pkg-config tzdata uuid-dev"""
README_BLOCKS = re.findall(r"(?s)```sh\n(.*?)```", (ROOT / "README.md").read_text())
# What you type, and what it must print.
TRIALS = {
    "cluster": ("".join(README_BLOCKS[:2]), '"status":"confirmed"'),
    "test": ("scripts/test", "==> all passed"),
    "ci": (".ci/run", "skipped (0 not listed"),
}
# These tell apt and pip how to reach their packages from this machine.
NETWORK_FILES = ["/etc/hosts", "/etc/resolv.conf", "/usr/local/share/ca-certificates"]
APT_SETTINGS = ["http", "https", "Check-Date", "Check-Valid-Until"]


def find_toolchain() -> Path:
    """Returns the folder with Swift's `bin` and `lib`."""
    paths = json.loads(run("swiftc", "-print-target-info"))["paths"]
    toolchain = Path(paths["runtimeResourcePath"]).resolve().parents[1]
    if toolchain == Path("/usr"):
        pytest.skip("Swift is in /usr, so it can't be told from this machine's other programs")
    return toolchain


def copy_network_settings(root: Path) -> None:
    run("cp", "-rL", "--parents", *filter(os.path.exists, NETWORK_FILES), root)
    settings = run("apt-config", "dump", *(f"Acquire::{name}" for name in APT_SETTINGS))
    (root / "etc/apt/apt.conf.d/outside").write_text(settings)
    source = "deb $(REPO_URI) $(RELEASE) main"
    sources = run("apt-get", "indextargets", "--no-release-info", "--format", source,
                  "Created-By: Packages", "Component: main").splitlines()
    debians = {line for line in sources if line.split()[2].startswith(this_release())}
    (root / "etc/apt/sources.list").write_text("\n".join(sorted(debians)) + "\n")
    # pip lists each setting as `section.name='value'`, and those from variables last.
    found = re.findall(r"(?m)^\S+?\.(index-url|proxy|trusted-host|cert)='(.*)'$",
                       run("pip", "config", "list"))
    pip = dict(found)
    if "cert" in pip:
        pip["cert"] = "/" + Path(shutil.copy(pip["cert"], root / "pip-authorities.pem")).name
    lines = [f"{name} = {value}\n" for name, value in pip.items()]
    (root / "etc/pip.conf").write_text("".join(["[global]\n", *lines]))


def copy_checkout(target: Path) -> None:
    """Copies the history if there is one, and each file that git doesn't ignore."""
    if (ROOT / ".git").exists():
        run("git", "clone", "--quiet", "--no-local", "--no-checkout", ROOT, target)
        run("git", "-C", target, "reset", "--quiet")
    target.mkdir(exist_ok=True)
    # An empty repository lets git apply .gitignore in an unpacked archive too.
    script = """git init --quiet --bare "$1"
        git --git-dir "$1" --work-tree . ls-files -z --others --exclude-standard |
            tar -c --null --files-from - | tar -x --no-same-owner -C "$0" """
    run("bash", "-eo", "pipefail", "-c", script, target, target.with_name(".empty"), cwd=ROOT)


def type_in(root: Path, commands: str) -> str:
    """Shows and returns the output of root's commands, which must succeed."""
    proxies = [f"{name}={value}" for name, value in os.environ.items()
               if name.lower().endswith("_proxy")]
    # Like the image, this has no locale.
    (root / "root/trial").write_text(f"""set -e; unset LC_ALL
        export PATH=/opt/swift/usr/bin:$PATH {shlex.join(proxies)}\n{commands}\n""")
    start = [*ENCLOSED, "--cgroup", PARTS / "enter", root, "container", find_toolchain()]
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    lines = []
    with (
        control_group() as group,
        running(*JOIN, group, *start, text=True, errors="replace", **pipes) as process,
    ):
        for line in process.stdout:
            print(line, end="", flush=True)
            lines.append(line)
        assert process.wait() == 0, "".join(lines[-40:])
    return "".join(lines)


@pytest.fixture(scope="module")
def image(tmp_path_factory):
    root = tmp_path_factory.mktemp("image")
    make_debian(root, boots=False)
    copy_network_settings(root)
    # As in Debian's image. A service would otherwise listen in this machine's network.
    (root / "usr/sbin/policy-rc.d").write_text("#!/bin/sh\nexit 101\n")
    (root / "usr/sbin/policy-rc.d").chmod(0o755)
    type_in(root, f"""apt-get update -q
        DEBIAN_FRONTEND=noninteractive apt-get install -y -q {" ".join(IMAGE_PACKAGES.split())}
        apt-get clean; rm -r /var/lib/apt/lists/*""")
    copy_checkout(root / "root/holdfast")
    return root


@pytest.mark.parametrize("trial", TRIALS)
def test_a_command_works_with_only_the_swift_images_packages(image, tmp_path_factory, trial):
    commands, expected = TRIALS[trial]
    root = tmp_path_factory.mktemp(trial) / "debian"
    run("cp", "-a", image, root)
    assert not any((root / "usr/bin" / name).exists() for name in ("curl", "python3", "node"))
    assert expected in type_in(root, f"cd /root/holdfast\n{commands}")
