"""The last release's programs run on today's nodes, with its own clients and with today's."""

import os
import shutil
import sys
from pathlib import Path

import pytest
from cluster import ROOT
from commands import require, run
from relayed_sales import make_every_call, sell_refund_and_exchange, sell_while_the_leader_dies
from remote import Driver

PROGRAMS = Path(__file__).parent / "released"


@pytest.fixture(scope="module", params=["released", "current"])
def copies(request, release, tmp_path_factory):
    """A folder with a copy of each client's files, and the programs that import it."""
    folder = tmp_path_factory.mktemp("copies")
    clients = (release if request.param == "released" else ROOT) / "Sources/Clients"
    for file in [*clients.glob("python/*.py"), *clients.glob("typescript/*.ts"),
                 *PROGRAMS.glob("*.*"), *release.glob("Tests/EndToEnd/clients/driver.*")]:
        shutil.copy(file, folder / file.name.removesuffix(".txt"))
    # The released drivers import the till, but these tests don't use it.
    for name in ("basket", "till") * (request.param == "current"):
        (folder / f"holdfast_{name}.py").touch()
        (folder / f"holdfast-{name}.js").touch()
    (folder / "package.json").write_text('{"type": "module"}')
    require("node", "nodejs")
    run(require("tsc", "node-typescript"), "--strict", "--skipLibCheck", "--target", "es2022",
        "--module", "node16", *folder.glob("*.ts"), cwd=folder,
        env=os.environ | {"NODE_PATH": "/usr/share/nodejs"})
    return folder


@pytest.fixture(params=["python", "typescript"])
def driver(request, copies):
    commands = {"python": [sys.executable, copies / "driver.py"],
                "typescript": ["node", copies / "driver.mjs", copies]}
    driver = Driver(commands[request.param], os.environ)
    yield driver
    driver.end()


@pytest.mark.slow_except("current")
def test_released_programs_construct_and_subclass_the_types(copies):
    for command in ([sys.executable, "fake_shop.py"], ["node", "fake-shop.js"]):
        assert run(*command, cwd=copies).split() == [
            "held", "confirmed", "taken", "taken", "/events/e/reservations", "/orders/o/cancel"]


def test_released_programs_make_every_call(driver, cluster):
    make_every_call(driver, cluster)


@pytest.mark.slow
def test_released_programs_exchange_seats_and_outlive_the_leader(driver, cluster):
    sell_refund_and_exchange(driver, cluster)
    sell_while_the_leader_dies(driver, cluster, "commit")
