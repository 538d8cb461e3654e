"""`holdfast webhooks` with `--at-once` and `--standby`, on real nodes."""

import contextlib
import itertools
import json
import os
import resource
import shutil
import signal
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from backups import restore_cluster
from cash_sales import HALL, buy
from cluster import Cluster, wait_until
from commands import HOLDFAST, make_certificate, released_program, run, running
from problems import await_problems, health
from wire import Request, Server, answer

Change = dict[str, Any]


class Site:
    """A cluster, a receiver and the senders between them. Each sender has a name for its files."""

    def __init__(self, stack: contextlib.ExitStack, folder: Path, cluster: Cluster) -> None:
        self.stack, self.folder, self.cluster = stack, folder, cluster
        cluster.event = cluster.make_event("Show", HALL, {"S": 1000})
        cluster.seats = itertools.count(1)
        self.nodes: list[str] = cluster.nodes
        self.accepted: list[Change] = []
        self.judge: Callable[[Change], int] = lambda _: 200
        self.url = stack.enter_context(Server(self.serve)).url
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        (folder / "secret").write_text(f"whsec_{'A' * 44}\n")

    def serve(self, request: Request, connection: Any) -> None:
        change = json.loads(request.body)["data"]
        status = self.judge(change)
        if status == 200:
            self.accepted.append(change)
        connection.sendall(answer(status, {}))

    def start(self, names: str, *options: object, program: object = HOLDFAST, **more: Any) -> None:
        nodes = [word for node in self.nodes for word in ("--url", node)]
        for name in names:
            with (self.folder / f"{name}.log").open("w") as log:
                self.processes[name] = self.stack.enter_context(running(
                    program, "webhooks", "--to", self.url, "--secret-file", "secret", *nodes,
                    "--key-file", self.cluster.folder / "admin-key", "--cursor-file", name,
                    *options, cwd=self.folder, stderr=log, **more))

    def end(self, name: str, number: int = signal.SIGKILL) -> int:
        self.processes[name].send_signal(number)
        return self.processes.pop(name).wait()

    def log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text()

    def orders(self) -> list[str]:
        return [change["order"]["order_id"] for change in self.accepted if "order" in change]

    def await_orders(self, *orders: str) -> None:
        wait_until(lambda: set(orders) <= set(self.orders()), "the orders' webhooks")

    def await_sender(self) -> str:
        """Waits until one sends, and all have the same cursor in their files."""

        def sender() -> str:
            files = [self.folder / name for name in self.processes]
            logs = {name: self.log(name) for name in self.processes}
            senders = [name for name, log in logs.items()
                       if log.count("taking over") > log.count("standing by,")]
            agree = all(map(Path.exists, files)) and len({one.read_text() for one in files}) == 1
            return senders[0] if agree and len(senders) == 1 else ""

        return wait_until(sender, "one sender")

    def await_exits(self) -> set[int | None]:
        wait_until(lambda: all(one.poll() is not None for one in self.processes.values()), "exits")
        return {process.poll() for process in self.processes.values()}


@pytest.fixture
def site(tmp_path: Path, cluster: Cluster) -> Iterator[Site]:
    with contextlib.ExitStack() as stack:
        yield Site(stack, tmp_path, cluster)


def exchange(cluster: Cluster, order: str) -> str:
    seat, old = next(cluster.seats), cluster.ask("GET", f"/orders/{order}")["seat_ids"]
    hold = cluster.ask("POST", f"/events/{cluster.event}/reservations", {
        "client_reservation_id": f"x{seat}", "user_id": "ann", "seat_ids": [f"S-A-{seat}"],
        "exchange": {"order_id": order, "seat_ids": old}})["hold_id"]
    new = cluster.ask("POST", f"/reservations/{hold}/commit", {"idempotency_key": hold})
    return new["order_id"]


def test_other_orders_overtake_a_failing_one_but_its_exchanges_and_events_wait(site: Site) -> None:
    chain = [buy(site.cluster)]
    for _ in range(3):
        chain.append(exchange(site.cluster, chain[-1]))
    others = [buy(site.cluster) for _ in range(8)]
    site.cluster.ask("PATCH", f"/events/{site.cluster.event}", {"name": "Renamed"})
    last = buy(site.cluster)
    together = threading.Barrier(4, timeout=60)

    def judge(change: Change) -> int:
        order = change.get("order", {}).get("order_id")
        if order in others:
            together.wait()
        return 500 if order == chain[0] else 200

    site.judge = judge
    site.start("a", "--at-once", 5)
    site.await_orders(*others)
    assert site.end("a", signal.SIGTERM) == 0
    assert not {*chain, last} & set(site.orders())
    site.judge = lambda _: 200
    site.start("a", "--at-once", 5)
    site.await_orders(last)

    def ordered(changes: list[Change]) -> list[str]:
        return [one["cursor"] for one in changes
                if one.get("order", {}).get("order_id") not in others]

    feed = site.cluster.ask("GET", "/changes?consistency=linearizable")["data"]
    assert ordered(site.accepted)[-9:] == ordered(feed)[-9:]


def test_the_sender_raises_its_limit_of_open_files_or_refuses_to_start(site: Site) -> None:
    def limited(hard: int) -> Callable[[], None]:
        return lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (100, hard))

    site.start("a", "--at-once", 100, preexec_fn=limited(200))
    assert site.await_exits() == {1}
    assert "needs 564 open files" in site.log("a")
    site.start("a", "--at-once", 100, preexec_fn=limited(600))
    site.await_orders(buy(site.cluster))


def test_the_authorities_are_read_once_and_again_for_an_unknown_certificate(site: Site) -> None:
    certificate = site.folder / "certificate.pem"
    server = site.stack.enter_context(Server(site.serve, make_certificate(site.folder)))
    site.url, trusted = server.url, site.folder / "trusted.pem"
    shutil.copy(certificate, trusted)
    site.start("a", env=os.environ | {"SSL_CERT_FILE": str(trusted)})
    site.await_orders(buy(site.cluster))
    # The server closes each connection.
    trusted.unlink()
    order = buy(site.cluster)
    wait_until(lambda: order in site.orders() or "failed" in site.log("a"))
    assert "failed" not in site.log("a")
    shutil.copy(certificate, trusted)
    server.tls = make_certificate(site.folder)
    order = buy(site.cluster)
    wait_until(lambda: order in site.orders() or "SSL certificate problem" in site.log("a"))
    assert order not in site.orders()
    shutil.copy(certificate, trusted)
    site.await_orders(order)


@pytest.mark.slow
def test_health_lists_a_change_that_has_waited_five_minutes(site: Site) -> None:
    page = {"data": [{"cursor": "a", "at": "2020-01-01T00:00:00Z", "type": "t"}], "next": "a"}

    def serve_old_change(request: Request, connection: Any) -> None:
        """A node whose feed is years old. It passes reports on to a real one."""
        if request.path == "/health/reports":
            site.cluster.ask("POST", request.path, json.loads(request.body))
        is_first = request.path == "/changes"
        connection.sendall(answer(200, page if is_first else page | {"data": []}))

    nodes, site.judge = site.cluster.nodes, lambda _: 500
    node = site.stack.enter_context(Server(serve_old_change)).url
    with running(HOLDFAST, "webhooks", "--to", site.url, "--secret-file", "secret", "--url", node,
                 "--key-file", site.cluster.folder / "admin-key", "--cursor-file", "a",
                 cwd=site.folder):
        wait_until(lambda: "webhooks_behind" in str(health(nodes[2], site.cluster.key)))
        site.judge = lambda _: 200
        await_problems(site.cluster)


@pytest.mark.slow
def test_a_standby_takes_over_and_a_new_one_needs_no_file(site: Site) -> None:
    options = ["--standby", "--at-once", 8, "--from", "latest"]
    before = buy(site.cluster)
    site.start("a", *options)
    wait_until((site.folder / "a").exists, "the first sender's cursor")
    orders = [buy(site.cluster) for _ in range(20)]
    site.start("bc", *options)
    site.await_orders(*orders)
    sender = site.await_sender()

    def states() -> list[str]:
        reports = health(site.cluster.nodes[2], site.cluster.key)[1].get("webhook_senders", [])
        return [one["state"] for one in reports if one["name"] in site.log(sender)]

    wait_until(lambda: states() == ["sending"], "the sender's report at another node")
    other_key = site.cluster.ask("POST", "/keys", {"name": "other", "role": "seller"})["key"]
    assert "webhook_senders" not in health(site.cluster.nodes[0], other_key)[1]

    site.end(sender)
    site.cluster.do("kill", "leader")
    orders += [buy(site.cluster) for _ in range(20)]
    site.cluster.do("up")
    site.await_orders(*orders)
    site.await_sender()
    for name in list(site.processes):
        assert site.end(name, signal.SIGTERM) == 0
    orders.append(buy(site.cluster))
    site.start("d", *options)
    site.await_orders(*orders)
    assert sorted(site.orders()) == sorted(orders)
    assert before not in site.orders()


@pytest.mark.slow
def test_a_410_and_a_restore_stop_all_standbys(site: Site) -> None:
    site.start("abc", "--standby")
    site.await_sender()
    site.judge = lambda _: 410
    order = buy(site.cluster)
    assert site.await_exits() == {1}
    assert sum("has stopped all senders" in site.log(name) for name in "abc") == 2

    # The backup has more than any cursor, and still the senders can't know what was delivered.
    run(HOLDFAST, "backup", site.cluster.url, "--to", site.folder / "backup",
        "--key-file", site.cluster.folder / "admin-key")
    restore_cluster(site.cluster, site.folder / "backup", "--open")
    site.judge = lambda _: 200
    site.start("abc", "--standby")
    assert site.await_exits() == {1}
    assert order not in site.orders()
    site.start("abc", "--standby", "--after-restore", "continue")
    site.await_orders(order)
    site.await_sender()
    assert "cluster.restored" in [change["type"] for change in site.accepted]


def restore(site: Site, *options: object) -> None:
    run(HOLDFAST, "backup", site.cluster.url, "--to", site.folder / "backup",
        "--key-file", site.cluster.folder / "admin-key")
    restore_cluster(site.cluster, site.folder / "backup", *options)


@pytest.mark.slow
@pytest.mark.parametrize("case", ["lagging", "from oldest", "from restore", "standbys"])
def test_the_first_webhook_after_a_restore_announces_it(tmp_path: Path, case: str) -> None:
    with Cluster(tmp_path / "cluster", 1) as cluster, contextlib.ExitStack() as stack:
        site = Site(stack, tmp_path, cluster)
        if case == "lagging":
            site.start("a")
            site.await_orders(buy(cluster))
            site.end("a", signal.SIGTERM)
            site.accepted.clear()
        before = buy(cluster)
        restore(site, "--open")
        after = buy(cluster)
        skips = case in ("from restore", "standbys")
        options = ["--after-restore", "continue", "--from", "restore" if skips else "oldest"]
        site.start(*(["abc", "--standby"] if case == "standbys" else ["a"]), *options)
        site.await_orders(after)
        assert site.accepted[0]["type"] == "cluster.restored"
        assert (before in site.orders()) != skips


@pytest.mark.slow
def test_a_released_sender_and_a_standby_continue_each_others_cursor(site: Site) -> None:
    orders = []
    for options, program in [([], released_program()), (["--standby"], HOLDFAST)] * 2:
        orders.append(buy(site.cluster))
        site.start("a", *options, program=program)
        site.await_orders(*orders)
        assert site.end("a", signal.SIGTERM) == 0
    assert site.orders()[-4:] == orders
