"""One machine's clocks are wrong, and no hold ends early."""

import itertools
import os
import signal
import time

import pytest
from cluster import Cluster, wait_until
from commands import require, run
from problems import health
from test_restore import HALL, buy, hold


@pytest.fixture
def shop(tmp_path):
    """Node 1 leads. Both of its clocks are shifted by what the file `shop.shift` says."""
    with Cluster(tmp_path / "cluster") as shop:
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
        shop.shift = tmp_path / "shift"
        shop.shift.write_text("+0")
        library = run(require("faketime", "faketime"), "-m", "-f", "+0", "printenv", "LD_PRELOAD")
        plain = shop.environment
        shop.do("stop", "1")
        shop.environment = plain | {
            "LD_PRELOAD": library.strip(), "FAKETIME_TIMESTAMP_FILE": str(shop.shift),
            "FAKETIME_NO_CACHE": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "0"}
        shop.do("start", "1")
        shop.environment = plain
        shop.await_ready(1)
        wait_until(lambda: leads(shop), "node 1 to lead")
        yield shop


def leads(shop):
    if shop.ask("GET", "/cluster/status")["leader_id"] == "1":
        return True
    shop.ask("POST", "/cluster/transfer", {"to": "1"})
    return False


def shift(shop, text):
    new = shop.shift.with_suffix(".new")
    new.write_text(text)
    new.replace(shop.shift)


def test_jump_of_both_clocks_of_the_leader_ends_no_hold(shop):
    held = hold(shop)["hold_id"]
    # For a moment, no other clock contradicts the leader's.
    pids = [(shop.folder / f"node-{number}/pid").read_text() for number in (2, 3)]
    followers = [int(pid.split()[0]) for pid in pids]
    for follower in followers:
        os.kill(follower, signal.SIGSTOP)
    shift(shop, "+3600")
    time.sleep(0.2)
    for follower in followers:
        os.kill(follower, signal.SIGCONT)
    wait_until(lambda: "clock differs" in (shop.folder / "node-1/node.log").read_text())
    buy(shop)
    assert shop.ask("GET", f"/reservations/{held}")["status"] == "held"


@pytest.mark.slow_except("+0.7")
@pytest.mark.parametrize("error", ["+0.7", "+3600"])
def test_two_nodes_whose_clocks_differ_keep_selling(shop, error):
    held = hold(shop)["hold_id"]
    shop.do("kill", "3")
    shop.nodes = shop.nodes[:2]
    shift(shop, error)
    wait_until(lambda: "clock_differs" in str(health(shop.nodes[1], shop.key)), "/health")
    buy(shop)
    assert shop.ask("GET", f"/reservations/{held}")["status"] == "held"
