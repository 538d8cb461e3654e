"""Orders of an archived show, which real nodes keep only in their files."""

import contextlib
import itertools
import sqlite3

import pytest
from backups import await_backup, following, restore_cluster
from calls import rows
from cash_sales import HALL
from cluster import Cluster, wait_until
from holdfast import HoldfastError
from metrics import gauge

USERS = ["ann", "bob", "cat"]


def await_eviction(shop):
    wait_until(lambda: not any(gauge(shop, node, "orders_in_memory") for node in shop.nodes))


def buy(shop, seat, user):
    body = {"client_reservation_id": f"h{seat}", "user_id": user, "seat_ids": [f"S-A-{seat}"],
            "holder": {"name": f"Guest {seat}", "email": f"{user}@example.com"}}
    held = shop.ask("POST", f"/events/{shop.event}/reservations", body)["hold_id"]
    body = {"idempotency_key": held, "payment_token": "tok_visa"}
    return shop.ask("POST", f"/reservations/{held}/commit", body)["order_id"]


def answers(shop, node):
    """Everything about the orders that archiving leaves as it is."""
    def orders(path):
        page = shop.ask("GET", path, at=node)["data"]
        return [(one["order_id"], one["status"], one.get("holder")) for one in page]

    event = f"/events/{shop.event}"
    return (
        [orders(f"/users/{user}/orders") for user in USERS],
        orders(f"{event}/orders"), orders(f"{event}/orders?q=guest+7"),
        shop.ask("GET", f"{event}/seats/S-A-3/history", at=node)["data"][-1]["order_id"],
        [shop.ask("GET", f"/orders/{order}", at=node)["payments"] for order in shop.orders],
        rows(shop.client(node=node), "/ledger"),
        [orders(f"/orders/search?q={text}") for text in ["ANN@example.com", "bob@example.com"]],
        orders(f"{event}/orders?seat_id=S-A-3"),
        orders(f"{event}/orders?order_id={shop.orders[3]}"),
        shop.ask("GET", f"{event}/totals", at=node),
    )


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        shop.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
        shop.event = shop.make_event("Show", HALL, {"S": 1000})
        shop.orders = [buy(shop, *sale) for sale in zip(range(1, 31), itertools.cycle(USERS))]
        shop.on_sale = answers(shop, None)
        shop.ask("PATCH", f"/events/{shop.event}", {"starts_at": "2020-01-01T20:00:00Z"})
        wait_until(lambda: all(gauge(shop, node, "orders_shelved") == 30 for node in shop.nodes))
        await_eviction(shop)
        yield shop


def test_past_orders_are_read_refunded_erased_and_restored(shop, tmp_path):
    shop.do("kill", "1")
    shop.do("start", "1")
    shop.await_ready(1)
    assert gauge(shop, shop.nodes[0], "orders_in_memory") == 0
    assert [answers(shop, node) for node in shop.nodes] == [shop.on_sale] * 3
    with following(shop, tmp_path / "backup"):
        await_backup(shop, tmp_path / "backup")
        assert shop.ask("POST", f"/orders/{shop.orders[0]}/cancel", {})["status"] == "cancelled"
        shop.client().call("DELETE", "/users/bob/personal-data")
        await_eviction(shop)
        await_backup(shop, tmp_path / "backup")
    changed = answers(shop, None)
    assert [holder for _, _, holder in changed[0][1]] == [None] * 10
    assert [len(found) for found in changed[6]] == [10, 0]
    restore_cluster(shop, tmp_path / "backup", "--open")
    assert answers(shop, None) == changed


def test_nodes_replace_damaged_past_orders_with_the_sound_nodes(shop):
    """Two of three are damaged, so neither may forget its log."""
    for number in ["2", "3"]:
        shop.do("stop", number)
        for file in (shop.folder / f"node-{number}/shards").glob("[0-9]*.sqlite"):
            with contextlib.closing(sqlite3.connect(file)) as shard, shard:
                shard.execute("UPDATE orders SET amount = 1")
        shop.do("start", number)
    assert shop.ask("POST", f"/orders/{shop.orders[0]}/cancel", {})["status"] == "cancelled"

    def repaired_answers(node):
        with contextlib.suppress(HoldfastError):
            return answers(shop, node)

    sound = answers(shop, shop.nodes[0])
    for number in [2, 3]:
        log = shop.folder / f"node-{number}/node.log"
        wait_until(lambda log=log: "restarting to replace" in log.read_text(), "the repair")
        node = shop.nodes[number - 1]
        wait_until(lambda node=node: repaired_answers(node) == sound, "the same answers")
        assert not (shop.folder / f"node-{number}/damaged").exists()
