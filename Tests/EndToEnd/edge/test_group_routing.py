"""nginx and HAProxy in front of two groups of three nodes, in the middle of a sale."""

import concurrent.futures
import contextlib
import dataclasses
import importlib.util
import json
import re
import sys
import threading
import time

import pytest
from client import Client
from cluster import ROOT, wait_until
from commands import PROGRAMS, require, run
from edges import haproxy


def load(name):
    """A module of chaos/parts."""
    spec = importlib.util.spec_from_file_location(f"chaos_{name}", ROOT / f"chaos/parts/{name}.py")
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


calls = load("calls")
# This suite has another module of that name.
with pytest.MonkeyPatch.context() as patch:
    patch.setitem(sys.modules, "calls", calls)
    history = load("history")

SESSIONS = 4
# Answers that a buyer of each group gets in each phase of a test.
ANSWERS = 40


class EdgeCaller(calls.Caller):
    """Calls one group through an edge."""

    def __init__(self, port, key, group):
        super().__init__([f"127.0.0.1:{port}"], key)
        self.group = group

    def send(self, node, request, key=None):
        if request.path in ("/venues", "/events"):
            request = dataclasses.replace(request, path=f"{request.path}?group={self.group}")
        answer = super().send(node, request, key)
        # The edge passes on the last node's answer, but an earlier node may have done the work.
        return calls.Answer(504, answer.body) if answer.status == 503 else answer


class Sale(history.History):
    """Buyers of one group, who go on until they are told to stop."""

    def __init__(self, cluster, port, group, folder):
        caller = EdgeCaller(port, cluster.key, group)
        super().__init__(caller, str(folder / f"history-{group}.jsonl"), seed=group, seconds=20)
        self.end = float("inf")
        self.is_failing = False
        self.buyers = [threading.Thread(target=self.contend, args=[n]) for n in range(SESSIONS)]

    def draw(self, session):
        # Each write without an answer can double the checker's search. So buyers only read while
        # their group fails, and the search doesn't grow with the time that the failure lasts.
        return self.read_seats(self.events[0]) if self.is_failing else super().draw(session)

    def perform(self, client, request, node):
        outcome = super().perform(client, request, node)
        self.is_failing = outcome in ("unknown", "unavailable")
        return outcome

    def write(self, **line):
        # The edge may have repeated the call itself, so a first attempt can be a replay.
        if line.get("replayed"):
            del line["replayed"]
        super().write(**line)

    def __enter__(self):
        for buyer in self.buyers:
            buyer.start()
        return self

    def __exit__(self, *_):
        self.end = 0
        for buyer in self.buyers:
            buyer.join()

    def count(self, *outcomes):
        with self.lock:
            return sum(counts[outcome] for counts in self.counts.values() for outcome in outcomes)

    def errors(self):
        return self.count("unknown", "unavailable")

    def await_answers(self):
        wanted = self.count("ok") + ANSWERS
        wait_until(lambda: self.count("ok") >= wanted, "buyers to be served")

    def check(self):
        """Reads everything once more, and has the history judged."""
        reads = [self.read_seats(event) for event in self.events]
        reads += [self.read_hold(hold) for hold in sorted(self.hold_ids)]
        with concurrent.futures.ThreadPoolExecutor(SESSIONS) as pool:
            list(pool.map(self.read_back, reads))
        self.file.close()
        assert self.findings == []
        print(f"{self.count('ok', 'refused')} answers, {self.errors()} errors")
        print(run(PROGRAMS / "holdfast-sim", "check", "--steps", 2_000_000, self.file.name))


@pytest.fixture(autouse=True)
def patience(monkeypatch):
    """Buyers wait for the edge, which gives up by itself."""
    monkeypatch.setattr(calls, "PATIENCE", 60)


@pytest.fixture(scope="module")
def cluster(start_cluster):
    require("nginx", "nginx")
    require("openssl", "openssl")
    return start_cluster(options=["--edge"])


def test_a_group_is_added_without_an_error_for_buyers(cluster, tmp_path):
    port = cluster.base_port + 3004
    with Sale(cluster, port, 0, tmp_path) as sale:
        sale.await_answers()
        cluster.do("up", "--groups", "2")
        sale.await_answers()
    assert sale.errors() == 0
    sale.check()
    event = (cluster.folder / "group-1/demo-event").read_text().strip()
    client = Client(port, tls=False)
    assert json.loads(client.call("GET", "/groups")[2])["groups"] == [0, 1]
    assert json.loads(client.call("GET", f"/events/{event}")[2])["group"] == 1


@pytest.fixture(params=["nginx", "haproxy"])
def port(request, cluster, tmp_path):
    """An edge's port without TLS. All nodes of both groups run."""
    cluster.do("up", "--groups", "2")
    with contextlib.ExitStack() as stack:
        if request.param == "nginx":
            yield cluster.base_port + 3004
        else:
            nodes = (cluster.folder / "edge/haproxy-groups.cfg").read_text()
            yield stack.enter_context(haproxy(tmp_path, nodes))


@pytest.mark.slow_except("nginx")
def test_one_groups_buyers_see_no_error_while_the_other_loses_leader_and_majority(
    cluster, port, tmp_path
):
    # Group 0 is the one that fails, because the edge turns to it by default.
    with Sale(cluster, port, 0, tmp_path) as struck, Sale(cluster, port, 1, tmp_path) as spared:
        struck.await_answers()
        leader = re.search(r"\d", cluster.do("kill", "leader"))[0]
        struck.await_answers()
        successor = re.search(r"\d", cluster.do("kill", "leader"))[0]
        before = struck.errors()
        wait_until(lambda: struck.errors() > before, "group 0 to fail")
        spared.await_answers()

        client, key = Client(port, tls=False), {"Authorization": f"Bearer {cluster.key}"}
        event = json.loads(client.call("GET", f"/events/{spared.events[0]}", **key)[2])
        venue = json.loads(client.call("GET", f"/venues/{event['venue_id']}", **key)[2])
        for path in [f"/layouts/{venue['layout_hash']}", "/groups", "/events?group=1", "/"]:
            began = time.monotonic()
            assert client.call("GET", path)[0] == 200, path
            print(f"{path} took {time.monotonic() - began:.3f} s")

        for node in (leader, successor):
            cluster.do("start", node)
        struck.await_answers()
    assert spared.errors() == 0
    struck.check()
    spared.check()
