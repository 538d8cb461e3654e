"""The clients keep their connections. One that dies neither repeats a write nor hides its loss."""

import os
import socket
import ssl
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import holdfast
import pytest
from cluster import wait_until
from commands import run
from remote import Client
from silent_machine import Machine
from wire import Server, answer

HOLDING = ("hold", "evt_1", "k", {"user_id": "u", "seat_ids": ["A-1"]})


@pytest.fixture
def machine(tls):
    with Machine("A", tls=tls) as machine:
        yield machine


@pytest.fixture
def trust(monkeypatch, folder, tls):
    monkeypatch.setenv("SSL_CERT_FILE", str(folder / "certificate.pem"))


def test_a_client_for_each_buyer_opens_no_new_connection(driver, machine):
    for buyer in range(20):
        Client(driver, [machine.url], f"token-{buyer}").do(*HOLDING)
    # `fetch` may open a second one before it has put the first one back.
    assert len(set(machine.connections)) <= 2


def test_a_request_names_its_user_agent_because_firewalls_want_one(driver):
    def echo(request, connection):
        connection.sendall(answer(200, request.headers))

    with Server(echo) as server:
        assert Client(driver, [server.url], "key").do("order", "ord_1").get("user-agent")


def test_a_kept_connection_that_breaks_counts_as_a_lost_attempt(driver, machine):
    def break_or_refuse(path):
        if machine.connections.count(machine.connections[-1]) > 1 and not broken:
            broken.append(len(machine.calls) - 1)
            raise OSError
        return 409, {}

    client, broken = Client(driver, [machine.url], "key"), []
    machine.before_answer = break_or_refuse
    replies = [client.attempt(*HOLDING) for _ in range(5)]
    [lost] = broken
    assert [one["after_lost_answer"] for one in replies] == [call == lost for call in range(5)]
    assert machine.call_ids[lost] == machine.call_ids[lost + 1]
    assert len(set(machine.call_ids)) == 5


@pytest.mark.usefixtures("trust")
def test_python_sends_nothing_over_a_connection_that_the_node_has_closed(machine):
    client = holdfast.Client([machine.url])
    client.order("ord_1")
    socket.socket.shutdown(machine.connections[0], socket.SHUT_RDWR)
    machine.before_answer = lambda path: (409, {})
    with pytest.raises(holdfast.Problem) as refusal:
        client.hold("evt_1", key="k")
    assert (refusal.value.after_lost_answer, len(machine.calls)) == (False, 2)


@pytest.mark.usefixtures("trust")
def test_python_does_not_send_a_write_without_a_key_to_a_machine_that_died_earlier(machine, tls):
    with Machine("B", tls=tls) as second:
        client = holdfast.Client([machine.url, second.url], timeout=10)
        client.order("ord_1")
        machine.fall_silent()
        holdfast.Clock().sleep(holdfast.LATE_SECONDS)
        second.before_answer = lambda path: (409, {})
        with pytest.raises(holdfast.Problem) as refusal:
            client.call("POST", "/keys", {})
    assert not refusal.value.after_lost_answer


@pytest.mark.usefixtures("trust")
@pytest.mark.parametrize("status", [103, 504])
def test_python_closes_a_connection_whose_attempt_may_go_on(machine, status):
    answers = [(status, {})]
    machine.before_answer = lambda path: answers.pop() if answers else None
    client = holdfast.Client([machine.url])
    client.order("ord_1")
    client.order("ord_1")
    assert machine.connections[0] not in machine.connections[1:]


@pytest.mark.usefixtures("trust")
def test_python_lets_a_load_balancer_lead_a_retry_away_from_a_failed_machine(machine):
    def await_both(path):
        both_arrived.wait()

    client, both_arrived = holdfast.Client([machine.url], timeout=10), threading.Barrier(2)
    machine.before_answer = await_both
    with ThreadPoolExecutor(2) as pool:
        list(pool.map(client.order, ["ord_1", "ord_2"]))
    failed = set(machine.connections)
    machine.before_answer = lambda path: (503, {}) if machine.connections[-1] in failed else None
    client.order("ord_3")
    assert machine.calls.count("/orders/ord_3") == 2


@pytest.mark.usefixtures("trust")
@pytest.mark.parametrize("code", ["overloaded", "storage_full", "memory_full"])
def test_python_keeps_its_connection_while_the_whole_cluster_refuses(machine, code):
    answers = [(503, {})]
    machine.fields = {"code": code}
    machine.before_answer = lambda path: answers.pop() if answers else None
    holdfast.Client([machine.url]).order("ord_1")
    first, second = machine.connections
    assert first is second


@pytest.mark.usefixtures("trust")
def test_python_threads_share_one_tls_context_and_get_their_own_answers(machine, monkeypatch):
    def create():
        contexts.append(ssl.create_default_context())
        return contexts[-1]

    contexts, paths = [], [f"/orders/{number}" for number in range(400)]
    monkeypatch.setattr(ssl, "_create_default_https_context", create)
    with ThreadPoolExecutor(8) as pool:
        answers = pool.map(lambda path: holdfast.Client([machine.url]).call("GET", path), paths)
        assert [answer.json["path"] for answer in answers] == paths
    assert len(contexts) == 1
    assert len(set(machine.connections)) <= 8


FORKING_SHOP = """
import ctypes, os, sys, holdfast
client = holdfast.Client([sys.argv[1]])
client.order("parent")
# A server that forks in C runs none of Python's handlers.
if (os.fork if sys.argv[2] == "python" else ctypes.PyDLL(None).fork)() == 0:
    client.order("child")
    try:
        holdfast.Client([sys.argv[1]], timeout=0.3).order("never")
    except holdfast.HoldfastError:
        sys.exit()
assert os.wait()[1] == 0
client.order("parent")
"""


@pytest.mark.usefixtures("trust")
@pytest.mark.parametrize("forker", ["python", "c"])
def test_a_forked_python_has_its_own_connections_and_alarms(machine, forker):
    def hang(path):
        if path == "/orders/never":
            wait_until(lambda: machine.calls[-1] == "/orders/parent", "the child's timeout")

    machine.before_answer = hang
    run(sys.executable, "-c", FORKING_SHOP, machine.url, forker, timeout=9,
        env=os.environ | {"PYTHONPATH": os.path.dirname(holdfast.__file__)})
    parent, child, *_, parent_again = machine.connections
    assert parent is parent_again is not child
