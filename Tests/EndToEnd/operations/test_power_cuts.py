"""Nodes of `new-cluster` lose power during a sale, and come back with a torn log."""

import itertools
import threading

import pytest
from cluster import wait_until
from new_cluster import NewCluster
from ports import free_port
from torn_logs import tear_a_write


@pytest.fixture
def site(tmp_path):
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        cluster.start()
        cluster.event, cluster.seats = cluster.make_event(prices={"*": 0}), itertools.count(1)
        yield cluster


def sell(site):
    shop, name = site.client("shop"), f"S-A-{next(site.seats)}"
    held = shop.hold(site.event, key=name, user_id=name, seat_ids=[name])
    path = f"/reservations/{held['hold_id']}/commit"
    return shop.call("POST", path, {"idempotency_key": name}).json["order_id"]


def cut_power(site, count):
    """The leader is among the nodes."""
    leader = int(wait_until(
        lambda: site.client("admin").call("GET", "/cluster/status").json["leader_id"]))
    configs = (site.configs * 2)[leader - 1 :][:count]
    site.kill(configs)
    for config in configs:
        tear_a_write(config.parent / "data")
    for config in configs:
        site.serve(config)
    return configs


@pytest.mark.slow_except("3")
@pytest.mark.parametrize("count", [1, 2, 3])
def test_the_sale_goes_on_by_itself_when_all_nodes_return(site, count):
    orders = []
    buyer = threading.Thread(target=lambda: orders.extend(sell(site) for _ in range(200)))
    buyer.start()
    wait_until(lambda: len(orders) > 10)
    configs = cut_power(site, count)
    buyer.join()
    sell(site)
    assert [site.client("admin").order(one)["status"] for one in orders] == ["confirmed"] * 200
    for log in (config.with_name("node.log") for config in configs):
        wait_until(lambda log=log: "the log is complete again" in log.read_text(), "a doubt's end")


def test_nobody_waits_for_a_learner_that_never_had_an_entry(site):
    address = f"127.0.0.1:{free_port()}"
    learner = {"node_id": "4", "incarnation": "00000000000000aa", "raft_address": address,
               "http_url": f"http://{address}"}
    site.client("admin").call("POST", "/cluster/members", learner)
    order = sell(site)
    cut_power(site, 3)
    sell(site)
    assert site.client("admin").order(order)["status"] == "confirmed"
    for config in site.configs:
        assert "may have the only copy" not in config.with_name("node.log").read_text()
