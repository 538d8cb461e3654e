"""Some machines' clocks are wrong, and no hold ends early."""

import contextlib
import itertools
import os
import shutil
import signal
import time

import pytest
from cash_sales import HALL, buy, hold
from cluster import Cluster, wait_until
from commands import HOLDFAST, faketime_library, run
from holdfast import Problem
from problems import health


@pytest.fixture
def shop(tmp_path):
    """Node 1 leads. `shift` moves both of its clocks."""
    with Cluster(tmp_path / "cluster") as shop:
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
        shop.do("stop", "1")
        start_shifted(shop, 1, "+0")
        shop.await_ready(1)
        wait_until(lambda: leads(shop), "node 1 to lead")
        yield shop


def start_shifted(shop, number, text):
    """Only node 1's monotonic clock is shifted, too."""
    shift(shop, text, number)
    plain = shop.environment
    shop.environment = plain | {
        "LD_PRELOAD": faketime_library(), "FAKETIME_NO_CACHE": "1",
        "FAKETIME_TIMESTAMP_FILE": str(shop.folder.parent / f"shift-{number}"),
        "FAKETIME_DONT_FAKE_MONOTONIC": "0" if number == 1 else "1"}
    shop.do("start", str(number))
    shop.environment = plain


def leads(shop):
    if shop.ask("GET", "/cluster/status")["leader_id"] == "1":
        return True
    # An earlier transfer may end meanwhile, and a leader refuses a transfer to itself.
    with contextlib.suppress(Problem):
        shop.ask("POST", "/cluster/transfer", {"to": "1"})
    return False


def shift(shop, text, number=1):
    new = shop.folder.parent / "shift.new"
    new.write_text(text)
    new.replace(shop.folder.parent / f"shift-{number}")


def test_fast_clock_ends_no_hold_while_another_clock_falls_behind(shop):
    shop.do("stop", "2")
    start_shifted(shop, 2, "+0")
    shop.await_ready(2)
    held = hold(shop)["hold_id"]
    shift(shop, "+3600")
    wait_until(lambda: "clock differs" in (shop.folder / "node-1/node.log").read_text())
    buy(shop)
    shift(shop, "-15", 2)
    wait_until(lambda: "clocks differ" in (shop.folder / "node-3/node.log").read_text())
    buy(shop)
    assert shop.ask("GET", f"/reservations/{held}")["status"] == "held"


def test_newest_log_leads_despite_its_clock_while_an_empty_node_waits_to_join(shop):
    shop.do("kill", "3")
    order = buy(shop)
    for number in "12":
        shop.do("kill", number)
    (shop.folder / "node-2/identity").unlink()
    for name in ["wal", "shards"]:
        shutil.rmtree(shop.folder / "node-2" / name)
    run(HOLDFAST, "init", "--join", "--config", shop.folder / "node-2/config.json")
    for number in "23":
        shop.do("start", number)
    start_shifted(shop, 1, "+2")
    assert shop.ask("GET", f"/orders/{order}")["status"] == "confirmed"
    shop.await_ready(2)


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
