"""The Debian package. HOLDFAST_PACKAGE names one that is already built, or its folder."""

import shutil
from pathlib import Path

import pytest
from commands import attempt, run, run_script
from debian_machine import find_package
from holdfast import Client
from ports import reserve_base_port
from site_restores import Shop, undo_a_mistake
from three_machines import INSTALL, WRITE, Network, running_on_shops_server

pytestmark = pytest.mark.timeout(3600)


def test_the_unpacked_package_sells_a_seat_without_a_toolchain(tmp_path):
    run("dpkg-deb", "--extract", find_package(), tmp_path)
    assert "swift" not in run("ldd", tmp_path / "usr/bin/holdfast")
    script, folder = tmp_path / "usr/bin/holdfast-cluster", tmp_path / ".holdfast"
    environment = {"PATH": "/usr/bin:/bin", "HOME": str(tmp_path)}
    with reserve_base_port() as port:
        try:
            run(script, "up", "--nodes", 1, "--base-port", port, env=environment)
            client = Client([f"http://127.0.0.1:{port + 1}"])
            event = (folder / "demo-event").read_text().strip()
            hold = client.hold(event, key="hold", user_id="ada", seat_ids=["STALLS-A-1"])
            order = client.buy(hold["hold_id"], key="pay", payment_token="tok_visa")
            assert order["status"] == "confirmed"
        finally:
            attempt(script, "down", env=environment)


def test_a_site_is_installed_sells_and_is_restored_to_before_a_mistake(tmp_path):
    """The slow tests beside this one also lose machines, and restore in two more ways."""
    folder = tmp_path / "shop"
    with Network(tmp_path, 3) as network:
        network.install()
        first, *_ = [network.switch_on(number) for number in (1, 2, 3)]
        first.run(WRITE + INSTALL)
        shutil.copytree(first.root / "root", folder)
        with running_on_shops_server(network, "single_sales.py", folder) as process:
            undo_a_mistake(first, Shop(process, folder))
    # This can take a minute, which the suite would otherwise spend at its end with nothing to do.
    run("rm", "-rf", "--one-file-system", *network.roots.values())


@pytest.mark.slow
def test_the_package_works_as_its_manual_says_on_an_empty_debian():
    run_script(Path(__file__).with_name("check-package"), find_package())
