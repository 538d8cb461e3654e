"""What `holdfast-install --restore` prepares for a site before it touches a machine.

package/test_restoring_a_site.py runs the whole command."""

import hashlib
import os
import re
import subprocess
from pathlib import Path

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt, run

HOLDFAST = PROGRAMS / "holdfast"
GUIDE = (ROOT / "Sources/Documentation/Operations/GoLive.md").read_text()
WRITE = re.findall(r"(?s)```sh\n(.*?)```", GUIDE)[1]
# Each machine answers, and a command that it gets is only noted.
STEPS = """set -euo pipefail
    dir=tickets plan=$PWD/plan work=$PWD/work source=$PWD/$1 config=/etc/holdfast/node.json
    choices=() new_node='' renews_secrets='' request=''
    declare -A replacements=()
    for pair in "${@:2}"; do replacements[${pair%=*}]=${pair#*=}; done
    fail() { echo "error: $*"; exit 1; }
    . "$0/install-site"; . "$0/install-restore"; . "$0/install-site-restore"
    on() { echo "on $(host_of "$1"): ${*:2}"; }
    save_live_changes() { :; }
    find_members; replace_hosts; make_plan; adopt_draft"""


def shell(folder: Path, *words: str | Path) -> subprocess.CompletedProcess[str]:
    environment = os.environ | {"PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
    return attempt("bash", "-c", *words, cwd=folder, env=environment)


def plan(folder: Path, *words: str) -> subprocess.CompletedProcess[str]:
    return shell(folder, STEPS, ROOT / "scripts/parts/package", *words)


def texts(folder: Path) -> dict[str, str]:
    return {str(f.relative_to(folder)): f.read_text() for f in folder.rglob("*") if f.is_file()}


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Has GoLive.md's folder with a secret for tokens, the machines' files, and a stopped node."""
    assert shell(tmp_path, WRITE.replace("10.0.0.3", "10.0.0.11")).returncode == 0
    tokens = '"buyer_tokens": [{"kid": "shop-1", "secret_file": "token-secret"}], "open_sales"'
    for number in (1, 2, 3):
        node = tmp_path / f"tickets/node-{number}/holdfast"
        (node / "token-secret").write_text("an old secret for tokens\n")
        text = (node / "node.json").read_text().replace('"open_sales"', tokens)
        (node / "node.json").write_text(text)
        (tmp_path / f"work/{number}/etc").mkdir(parents=True)
        run("cp", "-r", node, tmp_path / f"work/{number}/etc")
    config = tmp_path / "work/3/etc/holdfast/node.json"
    config.write_text(text.replace("/var/lib/holdfast", str(tmp_path / "survivor")))
    run(HOLDFAST, "init", "--new-cluster", "--config", config)
    return tmp_path


def test_a_restore_on_new_machines_leaves_no_old_address_or_secret_in_use(site: Path) -> None:
    before = texts(site / "tickets")
    done = plan(site, "survivor", "10.0.0.1=10.0.0.4", "10.0.0.2=10.0.0.5")
    assert done.returncode == 0, done.stdout
    assert set(re.findall(r"on (\S+): stop", done.stdout)) == {"10.0.0.4", "10.0.0.5", "10.0.0.11"}

    after = texts(site / "tickets")
    in_use = "".join(text for name, text in after.items() if not name.endswith(".revoked"))
    secrets = [text.strip() for name, text in before.items() if name.endswith(("key", "secret"))]
    assert len(set(secrets)) == 8
    for secret in secrets:
        assert secret not in in_use and hashlib.sha256(secret.encode()).hexdigest() not in in_use
    assert not re.search(r"10\.0\.0\.[12]\b", in_use)
    assert in_use.count("10.0.0.11") == "".join(before.values()).count("10.0.0.11")
    assert after["hook-secret"] == after["webhooks/holdfast-webhooks/secret"]
    for name in ("token-secret", "cluster-secret"):
        assert len({after[f"node-{number}/holdfast/{name}"] for number in (1, 2, 3)}) == 1
    assert after["copy-suffix"] and after["repair-key"]
    identities = [(site / f"plan/data-{number}/identity").read_text() for number in (1, 2, 3)]
    assert len(set(re.findall(r'"cluster_id": ?"(\w+)', in_use + "".join(identities)))) == 1


@pytest.mark.parametrize("is_machine_empty", [False, True])
def test_a_restore_at_the_same_addresses_renews_the_keys_only_for_an_empty_machine(
    site: Path, is_machine_empty: bool
) -> None:
    key = (site / "tickets/seller-key").read_text()
    if is_machine_empty:
        (site / "work/2/etc/holdfast/node.json").unlink()
    assert plan(site, "survivor").returncode == 0
    assert ((site / "tickets/seller-key").read_text() != key) == is_machine_empty


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        (["work"], "can't be restored"),
        (["nothing"], "doesn't exist"),
        (["survivor", "10.0.0.7=10.0.0.4"], "no member"),
        (["survivor", "10.0.0.1=10.0.0.2"], "a member already"),
        (["survivor", "10.0.0.1=10.0.0.4", "10.0.0.2=10.0.0.4"], "a member already"),
        (["survivor", "10.0.0.1=10.0.0.400"], "can't be restored"),
    ],
)
def test_a_slip_in_a_restore_stops_no_machine(site: Path, words: list[str], reason: str) -> None:
    before = texts(site / "tickets")
    done = plan(site, *words)
    assert done.returncode == 1 and reason in done.stdout and "stop_services" not in done.stdout
    assert texts(site / "tickets") == before
