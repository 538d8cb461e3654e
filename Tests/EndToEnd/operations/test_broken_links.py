"""`GET /health` while a follower's network drops packets, in a network namespace of the test."""

import ctypes
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from cluster import Cluster, wait_until
from commands import require, run
from problems import await_problems, health

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

CLONE_NEWNET = 0x40000000


def with_own_network(folder: Path, test: Callable[[Cluster, int], None]) -> None:
    """The test gets a follower's number. Only its thread and that one's children move."""
    require("ip", "iproute2")
    require("iptables", "iptables")

    def enclosed() -> None:
        if ctypes.CDLL(None).unshare(CLONE_NEWNET):
            pytest.skip("a network namespace needs root")
        run("ip", "link", "set", "lo", "up")
        with Cluster(folder / "cluster") as shop:
            test(shop, shop.nodes.index(shop.url) + 1)

    with ThreadPoolExecutor() as thread:
        thread.submit(enclosed).result()


def drop_packets(shop: Cluster, node: int, verb: str, longer_than: int) -> None:
    lengths = ["-m", "length", "--length", f"{longer_than + 1}:65535"]
    port = shop.base_port + 1000 + node
    run("iptables", verb, "INPUT", "-p", "tcp", "--dport", port, *lengths, "-j", "DROP")


def details(shop: Cluster, node: str) -> str:
    return " ".join(problem["detail"] for problem in health(node, shop.key)[1]["problems"])


def test_a_follower_that_gets_no_large_packets_is_named_without_a_break(tmp_path: Path) -> None:
    def test(shop: Cluster, follower: int) -> None:
        drop_packets(shop, follower, "-A", 1200)
        other = shop.nodes[follower % 3]
        rows = [{"id": f"R{row}", "seats": {"from": 1, "to": 9}} for row in range(300)]
        hall = {"name": "Globe", "sections": [{"id": "S", "name": "S", "rows": rows}]}
        shop.ask("POST", "/venues", hall, at=other)
        wait_until(lambda: details(shop, other), "a problem")
        for _ in range(60):
            assert details(shop, other).startswith(f"Node {follower} has no leader")
            time.sleep(1)
        drop_packets(shop, follower, "-D", 1200)
        await_problems(shop)

    with_own_network(tmp_path, test)


def test_a_follower_that_hears_nobody_does_not_call_the_others_silent(tmp_path: Path) -> None:
    def test(shop: Cluster, follower: int) -> None:
        drop_packets(shop, follower, "-A", 0)
        # A member may be silent for three minutes.
        time.sleep(170)
        node = shop.nodes[follower - 1]
        await_problems(shop, "member_down", "writes_stalled", nodes=[node])
        assert f"check the network of node {follower}" in details(shop, node)
        for other in set(shop.numbers) - {follower}:
            assert all(f"Node {other} is silent" not in details(shop, one) for one in shop.nodes)

    with_own_network(tmp_path, test)
