"""The mail about money that a guest owes, or is owed. MailTests has the rarer cases."""

import pytest
from letters import Theatre, codes_in, person, text_of


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture
def globe(cluster, tmp_path):
    with Theatre(cluster, tmp_path).mailing() as theatre:
        yield theatre


def test_a_guest_hears_what_is_due_until_the_reservation_is_released(globe):
    hold = globe.ask("POST", f"/events/{globe.hamlet}/reservations", person("ann") | {
        "client_reservation_id": "c", "seat_ids": ["S-A-1", "S-A-2"]})
    path = f"/reservations/{hold['hold_id']}"
    order = globe.ask("POST", f"{path}/commit", {"paying": {"reservation": True}})
    message = globe.only("Your reservation: Hamlet", "€80 is due", "Stalls, row A, seat 2: Adult")
    assert not codes_in(message) and "ord_" not in text_of(message)
    globe.ask("PATCH", path, {"release_seat_ids": ["S-A-2"]})
    assert "seat 2" not in text_of(globe.only("Your order has changed: Hamlet", "€40 is due"))
    globe.ask("POST", f"/payments/{order['payment_id']}", {"status": "failed"})
    globe.only("Your reservation has ended: Hamlet", "nothing to pay", "Stalls, row A, seat 1")


def test_a_payout_after_a_handover_is_told_to_the_former_holder_without_the_tickets(globe):
    order = globe.buy(pay="cash", count=2)
    globe.act(order, "refunds", amount=500)
    globe.news()
    globe.ask("PATCH", f"/orders/{order['order_id']}", person("bob") | {"keep_tickets": True})
    globe.only("Your tickets: Hamlet")
    globe.act(order, "cancel", seat_ids=order["seat_ids"][:1], refund=0)
    assert "paid back" not in text_of(globe.only("Your order has changed: Hamlet"))
    globe.pay_out(order)
    message = globe.only("Your refund: Hamlet", "€5 has been refunded", "Ann")
    assert message["To"] == "ann@example.org" and not codes_in(message)
    assert "ord_" not in text_of(message) and "Bob" not in text_of(message)
