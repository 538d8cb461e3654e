"""Each scenario is played within one event and between two. Both must end the same way."""

import uuid

import pytest
from box_office import HALL, TYPES, Office, fares, ids, status
from cluster import wait_until
from commands import PROGRAMS, run


def cancelled_show_owes_the_refund(office):
    cash = {"method": "cash", "reference": "R", "amount": 4000, "currency": "EUR"}
    office.commit(office.offer(office.commit(office.hold(office.old, [1]), paid=cash), [1], [2]))
    office.ask("PATCH", f"/events/{office.new}", {"status": "cancelled"})
    refund = wait_until(lambda: [row for row in office.rows("payments") if row["refund_id"]])[0]

    def counts():
        return office.ask("GET", f"/events/{office.new}")["refunds"]

    # Two more writes, so that a step that the leader has found is applied by now.
    office.cluster.make_event(uuid.uuid4().hex, HALL, {"S": 1})
    before = counts()
    office.ask("POST", f"/payments/{refund['refund_id']}/refunded", {"reference": "cash"})
    wait_until(lambda: counts() == {"due": 0, "done": 1}, "the refund")
    return before


def late_invoice_books(office):
    order = office.buy([1])
    hold = office.offer(order, [1], [2, 3])
    payment = office.commit(hold, paying={"seconds": 1})["payment_id"]
    path = f"/reservations/{hold['hold_id']}"
    wait_until(lambda: office.ask("GET", path)["status"] == "expired", "the deadline")
    new = office.ask("POST", f"/payments/{payment}", {"status": "succeeded", "reference": "I-1"})
    return new["status"], new["payments"][0]["reference"], office.read(order)["status"]


def handover_hides_the_other_order(office):
    old = office.buy([1, 2])
    new = office.commit(office.offer(old, [1], [3]))
    shown = ["moved_to" in office.read_as_buyer(old)]
    office.ask("PATCH", f"/orders/{new['order_id']}", {"user_id": "bob", "keep_tickets": True})
    shown += ["moved_to" in office.read_as_buyer(old), "moved_to" in office.read(old)]
    office.ask("PATCH", f"/orders/{new['order_id']}", {"user_id": "ann", "keep_tickets": True})
    office.ask("PATCH", f"/orders/{old['order_id']}", {"user_id": "bob", "keep_tickets": True})
    return [*shown, "order_id" in office.read_as_buyer(new)["exchange"]]


def new_seats_inherit_types(office):
    hold = office.offer(office.buy([1, 2], tickets={"S-A-1": "child"}), [1, 2], [3, 4])
    swap = {"release_seat_ids": ["S-A-3"], "add_seat_ids": ["S-A-5"]}
    swapped = office.ask("PATCH", f"/reservations/{hold['hold_id']}", swap)
    return hold["amount"], fares(hold), fares(swapped)


def every_payment_has_its_order(office):
    office.commit(office.offer(office.buy([1]), [1], [2]))
    paid = {row["order_id"] for row in office.rows("payments")}
    return len(paid), paid <= {row["order_id"] for row in office.rows("orders")}


def goodwill_lowers_what_seats_are_worth(office):
    old = office.buy([1, 2])
    stale = office.offer(old, [1], [4])
    office.act(old, "refunds", amount=1000)
    new = office.commit(office.offer(old, [1], [3]))
    refused = status(lambda: office.commit(stale)), status(
        lambda: office.act(new, "refunds", amount=4001))
    office.act(new, "refunds", amount=700)
    ends = [office.act(order, "cancel") for order in (old, new)]
    return refused, [end["refunded"] for end in ends], sum(office.refunds())


def goodwill_keeps_its_reason(office):
    office.act(office.commit(office.offer(office.buy([1]), [1], [2])), "refunds", amount=10)
    return [row["reason"] for row in office.rows("payments") if row["refund_id"]]


def fee_can_be_returned_later(office):
    new = office.commit(office.offer(office.buy([1]), [1], [2]))
    answers = [
        status(lambda refund=refund: office.act(new, "cancel", refund=refund))
        for refund in (3500, 3500, 500)]
    answers += [
        status(lambda amount=amount: office.act(new, "refunds", amount=amount))
        for amount in (501, 500, 1)]
    return answers, office.read(new)["refunded"], office.refunds()


ENDINGS = {
    cancelled_show_owes_the_refund: {"due": 1, "done": 0},
    late_invoice_books: ("confirmed", "I-1", "cancelled"),
    handover_hides_the_other_order: [True, False, True, False],
    new_seats_inherit_types:
        (0, [("child", 1500), ("adult", 4000)], [("adult", 4000), ("child", 1500)]),
    every_payment_has_its_order: (2, True),
    goodwill_lowers_what_seats_are_worth: ((410, 422), [4500, 4000], 8500),
    goodwill_keeps_its_reason: ["goodwill"],
    fee_can_be_returned_later: ([200, 200, 422, 422, 200, 422], 4000, [500, 3500]),
}


@pytest.mark.parametrize("scenario", ENDINGS, ids=lambda scenario: scenario.__name__)
def test_exchange_between_events_ends_like_one_within_an_event(cluster, scenario):
    within, between = (scenario(Office(cluster, is_move)) for is_move in (False, True))
    assert between == within == ENDINGS[scenario]


@pytest.fixture
def office(cluster):
    return Office(cluster, is_move=False)


def test_empty_amounts_leave_the_types_prices(office):
    hold = office.hold(office.old, [1, 2], amounts={})
    hold = office.ask("PATCH", f"/reservations/{hold['hold_id']}", {"tickets": {"S-A-2": "child"}})
    assert fares(hold) == [("adult", 4000), ("child", 1500)]


def test_added_seat_has_the_types_price_of_its_hold(office):
    hold = office.hold(office.old, [1])
    dearer = [one | {"prices": {"S": 9000}} for one in TYPES]
    office.ask("PATCH", f"/events/{office.old}", {"ticket_types": dearer})
    change = {"add_seat_ids": ids([2, 3]), "tickets": {"S-A-3": "child"}}
    hold = office.ask("PATCH", f"/reservations/{hold['hold_id']}", change)
    assert fares(hold) == [("adult", 4000), ("adult", 4000), ("child", 1500)]
    assert fares(office.hold(office.old, [4])) == [("adult", 9000)]


def test_seat_is_exchanged_for_itself_to_change_its_type(office):
    old = office.buy([1])
    given_up = office.offer(old, [1], [1, 2])
    office.cluster.client().call("DELETE", f"/reservations/{given_up['hold_id']}")
    assert status(lambda: office.hold(office.old, [1])) == 409
    new = office.commit(office.offer(old, [1], [1], tickets={"S-A-1": "child"}))
    assert (fares(new), office.refunds()) == ([("child", 1500)], [2500])
    assert [office.scan(one["tickets"][0]["code"]) for one in (old, new)] == [410, 200]


def test_kept_seat_costs_what_it_is_worth(office):
    old = office.buy([1])
    office.act(old, "refunds", amount=1000)
    office.ask("PATCH", f"/events/{office.old}", {"prices": {"S": 9000}})
    hold = office.offer(old, [1], [1, 2])
    assert (hold["amount"], fares(hold)) == (9000, [("adult", 3000), ("adult", 9000)])


def test_reissue_hides_nothing_from_a_certificate(office):
    event = f"/events/{office.old}"
    office.ask("PATCH", event, {"max_seats_per_user": 50})
    office.ask("PUT", f"{event}/queue", {"state": "paused"})
    order = office.buy([1, 2, 3])
    office.ask("PATCH", event, {"max_seats_per_user": 2, "status": "ended"})
    office.act(office.act(order, "reissue"), "reissue")
    text = run(PROGRAMS / "holdfast", "certificate", office.old, "--url", office.cluster.url,
               "--key-file", office.cluster.folder / "admin-key")
    assert " 3 0 50 seller - -" in text


def test_reissue_replaces_the_link_and_the_codes(office):
    old = office.buy([1, 2], tickets={"S-A-2": "child"})
    assert office.scan(old["tickets"][0]["code"]) == 200
    office.ask("PATCH", f"/events/{office.old}", {"status": "ended", "prices": {"S": 1}})
    path = f"/orders/{old['order_id']}/reissue"
    new, again = (office.cluster.client().call("POST", path, {}, key="k").json for _ in range(2))
    assert new == again and new["exchange"]["reissued"]
    named = {"holder": {"name": "Bob"}}
    assert status(lambda: office.cluster.client().call("POST", path, named, key="k")) == 422
    assert (fares(new), new["payment"]) == (fares(old), old["payment"])
    codes = [ticket["code"] for order in (old, new) for ticket in order["tickets"]]
    assert [office.scan(code) for code in codes] == [410, 410, 409, 200]
    assert new["order_id"] not in str(office.read_as_buyer(old))
    assert status(lambda: office.act(old, "reissue")) == 410
    assert office.act(new, "cancel")["refunded"] == sum(office.refunds()) == 5500


def test_seller_cannot_fail_the_payment_of_another(office):
    own, other = (
        office.cluster.client(office.ask("POST", "/keys", {"name": name, "role": "seller"})["key"])
        for name in ("own", "other"))
    path = f"/reservations/{office.hold(office.old, [1])['hold_id']}/commit"
    payment = own.call("POST", path, {"idempotency_key": "k", "paying": {}}).json["payment_id"]
    assert status(lambda: other.call("POST", f"/payments/{payment}", {"status": "failed"})) == 403
    office.ask("POST", f"/payments/{payment}", {"status": "failed"})
    entry = office.ask("GET", f"/events/{office.old}/log")["data"][-1]
    assert (entry["type"], entry["payment_id"]) == ("payment.failed", payment)
