"""Disasters on real nodes: `holdfast backup --follow`, lost disks, and an entry that traps."""

import contextlib
import itertools
import json
import os
import random
import re
import shutil
import signal
import subprocess
import threading
import time

import pytest
from backups import await_backup, following, restore, restore_cluster, spans, state
from cash_sales import HALL, buy, hold
from cluster import Cluster, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, run, running
from holdfast import Client, HoldfastError
from metrics import metric


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        cluster.event = cluster.make_event("Show", HALL, {"S": 1000})
        cluster.seats = itertools.count(1)
        yield cluster


@contextlib.contextmanager
def selling(shop):
    """Yields the time at which each order was acknowledged."""
    orders, is_over = {}, threading.Event()

    def sell():
        with contextlib.suppress(HoldfastError):
            while not is_over.is_set():
                order = buy(shop, Client(shop.nodes, shop.key, timeout=5))
                orders[order] = time.monotonic()

    sellers = [threading.Thread(target=sell) for _ in range(2)]
    for seller in sellers:
        seller.start()
    try:
        yield orders
    finally:
        is_over.set()
        for seller in sellers:
            seller.join()


def kill_leader_and_backup(shop, folder, times):
    for _ in range(times):
        with following(shop, folder):
            time.sleep(random.random())
            leader = shop.nodes.index(wait_until(lambda: leader_of(shop), "a leader")) + 1
            shop.do("kill", str(leader))
            time.sleep(random.random())
            shop.do("start", str(leader))


@pytest.mark.timing
@pytest.mark.parametrize("quiet_seconds", [0, 1])
def test_a_lost_site_loses_at_most_the_last_second(shop, tmp_path, quiet_seconds):
    """Depends on the clock, so run it on an idle machine, with `-n 0 -s`."""
    folder, nodes = tmp_path / "backup", [node.removeprefix("http://") for node in shop.nodes]
    with contextlib.ExitStack() as sale, contextlib.ExitStack() as backup:
        sale.enter_context(running(
            PROGRAMS / "holdfast-bench", "holds", "--nodes", ",".join(nodes), "--rate", 5000,
            "--seconds", 90, "--key-file", shop.folder / "admin-key", stderr=subprocess.DEVNULL))
        orders = sale.enter_context(selling(shop))
        kill_leader_and_backup(shop, folder, 8)
        program = backup.enter_context(following(shop, folder))
        time.sleep(3 + random.random())
        if quiet_seconds:
            sale.close()
            time.sleep(quiet_seconds)
        pids = [int((shop.folder / f"node-{number}/pid").read_text()) for number in shop.numbers]
        lost_at = time.monotonic()
        for pid in [program.pid, *pids]:
            os.kill(pid, signal.SIGKILL)
    restore_cluster(shop, folder)
    ages = [lost_at - at for order, at in orders.items() if not has_order(shop, order)]
    print(f"{len(ages)} of {len(orders)} orders are lost, from the last {max(ages or [0]):.2f} s")
    assert not ages or not quiet_seconds and max(ages) < 1


def has_order(shop, order):
    try:
        return shop.ask("GET", f"/orders/{order}")["status"] == "confirmed"
    except HoldfastError:
        return False


def test_a_lost_site_loses_no_order_that_the_folder_had_caught_up_with(shop, tmp_path):
    folder = tmp_path / "backup"
    first = buy(shop)
    with selling(shop) as orders:
        kill_leader_and_backup(shop, folder, 2)
    tickets = shop.ask("GET", f"/orders/{first}")
    with following(shop, folder):
        await_backup(shop, folder)
    assert "holdfast order compare " in restore_cluster(shop, folder)
    assert all(has_order(shop, order) for order in orders)
    assert shop.ask("GET", f"/orders/{first}") == tickets
    assert shop.ask("GET", f"/events/{shop.event}")["status"] == "paused"
    for number in shop.numbers:
        shop.await_ready(number)
    refused = attempt(HOLDFAST, "backup", ",".join(shop.nodes), "--follow", folder,
                      "--key-file", shop.folder / "admin-key", timeout=120)
    assert (refused.returncode, "has another log" in refused.stdout) == (1, True)


@pytest.mark.slow
def test_a_later_group_is_restored_only_as_itself(tmp_path):
    folder = tmp_path / "backup"
    with Cluster(tmp_path / "cluster", 1, ["--groups", "2"]) as first:
        shop = first.group(1)
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
        orders = [buy(shop)]
        with following(shop, folder):
            await_backup(shop, folder)
            orders.append(buy(shop))
            await_backup(shop, folder)
        refused = restore(first, folder)[1]
        assert (refused.returncode, "must be 1, as in the backup" in refused.stdout) == (1, True)
        restore_cluster(shop, folder, "--open")
        assert all(has_order(shop, order) for order in [*orders, buy(shop)])


def leader_of(shop):
    for node in shop.nodes:
        with contextlib.suppress(HoldfastError):
            status = Client([node], shop.key, timeout=1).call("GET", "/cluster/status").json
            if status["role"] == "leader":
                return node
    return None


def test_a_restore_to_a_moment_equals_the_state_at_that_moment(shop, tmp_path):
    folder, states = tmp_path / "backup", {}
    with following(shop, folder):
        await_backup(shop, folder)
        first = spans(folder)[0]["first_index"]
        while len(states) < 25:
            order = buy(shop)
            if random.random() < 0.3:
                shop.ask("POST", f"/orders/{order}/cancel", {})
            index, digest = state(shop)
            if index >= first:
                states[index] = digest
        await_backup(shop, folder)
    for index in random.sample(sorted(states), 20):
        data, done = restore(shop, folder, "--before", index + 1, "--open")
        assert done.returncode == 0, done.stdout
        assert f"state_digest {states[index]} at entry {index}" in run(HOLDFAST, "verify", data)
        shutil.rmtree(data)


def test_an_early_restore_lists_the_money_and_clears_a_cancellation(shop, tmp_path):
    folder = tmp_path / "backup"
    with following(shop, folder):
        await_backup(shop, folder)
        kept = buy(shop)
        shop.ask("PATCH", f"/events/{shop.event}", {"cancel_at": "2086-01-01T00:00:00Z"})
        await_backup(shop, folder)
        moment = spans(folder)[0]["until"]
        run(HOLDFAST, "backup", shop.nodes[0], "--to", tmp_path / "file",
            "--key-file", shop.folder / "admin-key")
        shop.ask("PATCH", f"/events/{shop.event}", {"cancel_at": None, "status": "on_sale"})
        lost = buy(shop)
        shop.ask("POST", f"/orders/{kept}/cancel", {"refund": 800})
        await_backup(shop, folder)
    assert "cancel_at is cleared" in restore(shop, tmp_path / "file", "--open")[1].stdout
    output = restore_cluster(shop, folder, "--until", moment, "--open")
    assert re.search(rf"paid 10.00 EUR .*{lost}", output)
    assert re.search(rf"refund of 8.00 EUR .*{kept}", output)
    assert "in all, 10.00 EUR paid and 8.00 EUR in refunds" in output
    event = shop.ask("GET", f"/events/{shop.event}")
    assert (event["status"], event.get("cancel_at")) == ("paused", None)
    assert shop.ask("GET", f"/orders/{kept}")["status"] == "confirmed"


@pytest.mark.slow
def test_a_backup_that_fell_behind_takes_a_new_snapshot(shop, tmp_path):
    folder = tmp_path / "backup"
    shop.reconfigure(
        '"data_dir"', '"log_segment_bytes": 65536, "log_retention_seconds": 0, "data_dir"')
    with following(shop, folder) as program:
        await_backup(shop, folder)
        program.send_signal(signal.SIGSTOP)
        end = max(state(shop, node)[0] for node in shop.nodes)

        def is_cut():
            for _ in range(50):
                buy(shop)
            return all(metric(node, "wal_first_index") > end + 1 for node in shop.nodes)

        wait_until(is_cut, "the nodes to cut their logs")
        program.send_signal(signal.SIGCONT)
        await_backup(shop, folder)
        wait_until(lambda: metric(shop.nodes[0], "backup_complete_timestamp_seconds"), "a metric")
    before, after = spans(folder)
    data, done = restore(shop, folder, "--before", after["first_index"])
    assert (done.returncode, "has a gap" in done.stdout, data.exists()) == (1, True, False)
    for options in [[], ["--before", before["last_index"] + 1]]:
        assert restore(shop, folder, *options)[1].returncode == 0


def test_a_backup_whose_files_are_removed_begins_again(shop, tmp_path):
    folder = tmp_path / "backup"
    with following(shop, folder):
        await_backup(shop, folder)
        buy(shop)
        await_backup(shop, folder)
        for file in folder.glob("0*"):
            file.unlink()
        buy(shop)
        await_backup(shop, folder)
    assert "has disappeared" in folder.with_suffix(".log").read_text()


def test_an_entry_that_traps_is_named_and_left_out(shop, tmp_path):
    logs = [shop.folder / f"node-{number}/node.log" for number in shop.numbers]
    orders = [buy(shop) for _ in range(5)]
    shop.do("kill", "1")
    shop.do("start", "1")
    shop.await_ready(1)
    assert not any("trapped" in log.read_text() for log in logs)
    with pytest.raises(HoldfastError):
        # Only the programs that scripts/test builds have this bug.
        hold(shop, "planted-trap", Client(shop.nodes, shop.key, timeout=3))

    def notes():
        for number in shop.numbers:
            shop.attempt("start", str(number))
        found = [re.findall(r".*the last run trapped.*", log.read_text()) for log in logs]
        return all(found) and [json.loads(lines[0]) for lines in found]

    (named,) = {(note["index"], note["command"], note["runbook"]) for note in wait_until(notes)}
    assert named[1] == "hold"
    assert named[2].endswith("Restore.md#an-entry-that-stops-every-node")
    shop.attempt("kill", "1")
    source = shutil.copytree(shop.folder / "node-1", tmp_path / "old")
    done = restore(shop, source)[1]
    assert (done.returncode, f"--before {named[0]}" in done.stdout) == (1, True)
    restore_cluster(shop, source, "--before", named[0], "--open")
    orders.append(buy(shop))
    assert all(has_order(shop, order) for order in orders)
