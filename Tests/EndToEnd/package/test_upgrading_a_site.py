"""Upgrades a site that the last release's own package has installed, by the lines of Upgrade.md.

The release's `scripts/package` builds that package. With HOLDFAST_BINARIES set, it packs the
programs in that folder instead, which tests only the release's installer."""

import re
import shutil
from pathlib import Path

import pytest
from cluster import ROOT
from commands import run
from debian_machine import find_package
from three_machines import INSTALL, PURCHASE_SECONDS_MAX, WRITE, Network, check, open_shop

pytestmark = [pytest.mark.slow, pytest.mark.timeout(4 * 3600)]

RELEASE = "d1aa91a"
RUNBOOK = (ROOT / "Sources/Documentation/Operations/Runbook/Upgrade.md").read_text()
NEW_PACKAGE, RESTART = re.findall(r"(?s)```sh\n(.*?)\n *```", RUNBOOK)[0].splitlines()
# systemd gives each start of a service a new id.
STARTS = "systemctl show -P InvocationID holdfast holdfast-backup holdfast-webhooks"


def build_released_package(out: Path) -> Path:
    sources = ROOT / ".build-releases" / RELEASE
    sources.mkdir(parents=True, exist_ok=True)
    if not (sources / "scripts/package").exists():
        run("bash", "-c", 'git archive "$0" | tar -x -C "$1"', RELEASE, sources, cwd=ROOT)
    run(sources / "scripts/package", "--out", out)
    return next(out.glob("*.deb"))


def test_a_site_of_the_last_release_is_upgraded_with_two_commands_while_it_sells(
    tmp_path: Path,
) -> None:
    with Network(tmp_path, 3) as network:
        network.install(build_released_package(tmp_path / "released"))
        machines = [network.switch_on(number) for number in (1, 2, 3)]
        first = machines[0]
        first.run(WRITE + INSTALL)
        with open_shop(network) as shop:
            shop.await_sales_and_webhooks("before the upgrade")
            before = {start for machine in machines for start in machine.run(STARTS).split()}
            for machine in machines:
                machine.run("rm holdfast_*.deb")
                shutil.copy(find_package(), machine.root / "root")
                machine.run(NEW_PACKAGE)

            named = first.run("holdfast-install tickets")
            assert "holdfast-backup on 10.0.0.3" in named and "add --restart" in named
            assert "All machines match" not in named and "Restarting" not in named
            assert "was edited" not in named

            assert "All machines match" in first.run(RESTART)
            after = {start for machine in machines for start in machine.run(STARTS).split()}
            assert len(after - before) == 9
            assert shop.await_sales_and_webhooks("during the upgrade") <= PURCHASE_SECONDS_MAX
            check(first)
            assert "nothing to change" in first.run(f"{RESTART} --dry-run")
            facts = shop.ask("close")
            assert sorted(facts["sold"]) == facts["listed"]
