"""The installer's questions to one machine: whether a disk is full, and when a program began."""

import os
from pathlib import Path

import pytest
from cluster import ROOT
from commands import attempt, require, run

SCRIPTS = ROOT / "scripts/parts/package"
# mkfs.xfs makes nothing below 300 MB.
KINDS = {
    "ext4": ("e2fsprogs", ["-q", "-b", "4096", "-N", "512"]),
    "xfs": ("xfsprogs", ["-q", "-i", "maxpct=1,size=2048"]),
}
# Runs in a namespace of its own, with which the mount goes.
MOUNTED = """set -euo pipefail
    scripts=$0 disk=$2
    mount -o loop "$1" "$disk" || exit 77
    fill_blocks() {
        for size in 64M 1M 4K; do
            while fallocate -l "$size" "$(mktemp "$disk/XXXXXXXX")"; do :; done
        done
    } 2>/dev/null
    fill_inodes() { while : >"$disk/$((++count))"; do :; done; } 2>/dev/null
    count=0
    . "$scripts/install-machine"
    . "$scripts/install-space"
    check_space "$disk"
    [ -z "$(ls -A "$disk" | grep -v lost+found)" ]
    "$3"
    stat -f -c 'free blocks: %f' "$disk"
    check_space "${disk%/*}" "$disk/not/there/yet"
"""


@pytest.mark.slow_except("fill_blocks-ext4")
@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("filling", ["fill_blocks", "fill_inodes"])
def test_a_disk_without_blocks_or_inodes_is_found_to_be_full(
    tmp_path: Path, kind: str, filling: str
) -> None:
    if os.geteuid():
        pytest.skip("mounting needs root")
    package, options = KINDS[kind]
    image, disk = tmp_path / "image", tmp_path / "disk"
    disk.mkdir()
    run("truncate", "-s", "400M", image)
    run(require(f"mkfs.{kind}", package), *options, image)
    done = attempt("unshare", "--mount", "bash", "-c", MOUNTED, SCRIPTS, image, disk, filling)
    image.unlink()
    if done.returncode == 77:
        pytest.skip(f"this machine can't mount {kind} from a file")
    assert "free blocks: " in done.stdout
    assert done.returncode == 1 and f"error: the disk of {disk} is full" in done.stdout
    assert "No space left on device" in done.stdout


# Like systemd 249, it prints whole seconds of local time.
OLD_SYSTEMD = """set -euo pipefail
    settings=$1
    . "$0/install-machine"
    export TZ=IST-2
    find() { command find "$settings" "${@:2}"; }
    require_no_edit() { :; }
    is_active() { [ "$1" = holdfast ]; }
    systemctl() {
        case $* in
            restart*) start_time=$(date +%s) ;;
            *Timestamp*) date -d "@$start_time" '+%a %F %T %Z' ;;
            *MainPID*) echo 0 ;;
        esac
    }
    old_files() { look_at_services | grep old-files | cut -d ' ' -f 2 | base64 -d; }
    touch "$settings/node.json"
    start holdfast
    echo "after the start: $(old_files)."
    touch -d '1 minute' "$settings/node.json"
    echo "after an edit: $(old_files)."
"""


def test_only_a_later_edit_needs_a_restart_under_systemd_before_251(tmp_path: Path) -> None:
    output = run("bash", "-c", OLD_SYSTEMD, SCRIPTS, tmp_path)
    assert output == "after the start: .\nafter an edit: holdfast.\n"
