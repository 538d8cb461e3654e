"""Sales on a real cluster, whose leader is killed before a buyer has heard its answer."""

import contextlib

import holdfast
import pytest
from calls import read, refused
from cluster import PATIENCE_SECONDS
from relayed_sales import (
    HALL,
    PRICE,
    make_every_call,
    sell_refund_and_exchange,
    sell_while_the_leader_dies,
)
from remote import expect


@pytest.mark.parametrize("fatal_end", ["reservations", "commit"])
def test_each_buyer_has_one_order_and_one_charge_when_the_leader_dies(driver, cluster, fatal_end):
    sell_while_the_leader_dies(driver, cluster, fatal_end)


def test_every_call_works_when_its_first_answer_is_lost(driver, cluster):
    make_every_call(driver, cluster)


def test_ticket_types_names_and_partial_refunds_arrive(driver, cluster):
    sell_refund_and_exchange(driver, cluster)


class FirstAttemptIsShort(holdfast.Clock):
    """Saves most of the ten seconds that a client gives a node."""

    is_first = True

    def alarm(self, seconds, action):
        if self.is_first and seconds > holdfast.LATE_SECONDS:
            self.is_first, seconds = False, 0.2
        return super().alarm(seconds, action)


@contextlib.contextmanager
def frozen_follower(cluster):
    """Gives a client whose first attempt stays unread in a follower until the block ends."""
    follower = cluster.url
    number = str(cluster.nodes.index(follower) + 1)
    nodes = sorted(cluster.nodes, key=lambda node: node != follower)
    cluster.do("pause", number)
    try:
        yield holdfast.Client(nodes, cluster.key, timeout=PATIENCE_SECONDS,
                              clock=FirstAttemptIsShort())
    finally:
        cluster.do("resume", number)
    # The follower forwards this write after the attempt that has waited there.
    cluster.ask("POST", "/venues", {"name": "Later", "sections": HALL}, at=follower)


@pytest.fixture
def hold(cluster):
    event = cluster.make_event("Opera", HALL, {"*": PRICE})
    return cluster.client().hold(event, key="ann", user_id="ann", seat_ids=["S-A-1"])


def test_an_abandoned_handover_does_not_undo_the_next_one(cluster, hold):
    order = cluster.client().buy(hold["hold_id"], key="pay", payment_token="tok_visa")["order_id"]
    with frozen_follower(cluster) as shop:
        shop.change_order(order, user_id="bob", keep_tickets=True)
        shop.change_order(order, user_id="cy", keep_tickets=True)
    expect(read(cluster.client(), f"/orders/{order}"), user_id="cy")


def test_an_abandoned_cancellation_that_was_refused_spares_the_paid_order(cluster, hold):
    order = cluster.client().buy(hold["hold_id"], key="pay", paying={})
    with frozen_follower(cluster) as shop:
        with refused("payment_pending"):
            shop.cancel(order["order_id"])
        shop.report_payment(order["payment_id"], "succeeded")
    expect(read(cluster.client(), f"/orders/{order['order_id']}"), status="confirmed")


def test_an_abandoned_change_that_was_refused_adds_no_seat(cluster, hold):
    rival = cluster.client().hold(hold["event_id"], key="ben", user_id="ben", seat_ids=["S-A-2"])
    with frozen_follower(cluster) as shop:
        with refused("seats_unavailable"):
            shop.change(hold["hold_id"], key="more", add_seat_ids=["S-A-2"])
        shop.release(rival["hold_id"])
    expect(read(cluster.client(), f"/reservations/{hold['hold_id']}"), seat_ids=["S-A-1"])
