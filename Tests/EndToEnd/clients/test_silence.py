"""Calls while a node's machine drops all packets. `chaos/silent-machine` checks how long they take.
HoldfastClientTests/SilenceTests.swift has the same cases for the client in Swift."""

import pytest
from cluster import wait_until
from remote import Client, expect
from silent_machine import Machine

READ = ("order", "ord_1")
# A client that waits out the ten seconds of an attempt never gets to the second node.
TIMEOUT = 10


@pytest.fixture
def machines():
    with Machine("A") as first, Machine("B") as second:
        yield first, second


@pytest.fixture
def new_client(driver, machines):
    urls = [machine.url for machine in machines]
    return lambda timeout=TIMEOUT: Client(driver, urls, "key", timeout, is_time_still=False)


@pytest.mark.parametrize("call", [
    READ,
    ("hold", "evt_1", "k", {"user_id": "u", "seat_ids": ["A-1"]}),
    ("buy", "hold_1", "k", {"payment_token": "tok_visa"}),
    ("reportPayment", "pay_1", "succeeded"),
    pytest.param(("reportPayout", "ref_1", "pending", "re_1"), marks=pytest.mark.slow),
    pytest.param(("reportDispute", "pay_1", "open", "dp_1", 1), marks=pytest.mark.slow),
    ("change", "hold_1", "k", {"extend_seconds": 60}),
    ("admit", "evt_1", "k", {"code": "c"}),
], ids=lambda call: call[0])
def test_a_read_or_a_write_with_a_key_leaves_a_silent_node(new_client, machines, call):
    first, second = machines
    first.before_answer = lambda path: first.fall_silent()
    second.before_answer = lambda path: (409, {})
    expect(new_client().attempt(*call), error="Problem", after_lost_answer=True)


def test_a_silent_node_is_avoided_by_all_clients_until_it_is_back(new_client, machines):
    first, second = machines
    first.fall_silent()
    expect(new_client().do(*READ), node="B")
    # Neither a new client nor a redirect leads there. This write could not leave it again.
    redirects = [(307, {"Location": f"{first.url}/keys"})]
    second.before_answer = lambda path: redirects.pop() if redirects else None
    expect(new_client().do("call", "POST", "/keys", {})["json"], node="B")
    first.come_back()
    wait_until(lambda: new_client().do(*READ)["node"] == "A", "the first node's return")


def test_a_new_client_does_not_begin_at_a_node_that_is_cut_from_its_peers(new_client, machines):
    first, _ = machines
    first.before_answer = lambda path: (503, {})
    for _ in range(2):
        expect(new_client().do(*READ), node="B")
    assert len(first.calls) == 1


def test_a_write_without_a_key_stays_with_a_silent_node(new_client, machines):
    first, second = machines
    first.before_answer = lambda path: first.fall_silent()
    assert "error" in new_client(2).attempt("call", "POST", "/keys", {})
    assert second.calls == []


def test_a_slow_answer_is_awaited(new_client, machines):
    first, second = machines
    # Otherwise a busy test machine could make the first node look silent.
    second.fall_silent()
    first.before_answer = lambda path: wait_until(lambda: first.probes >= 3, "probes") and None
    expect(new_client().do(*READ), node="A")
    assert first.calls == ["/orders/ord_1"]
