"""`take_payment` and `pay_refunds`, in Python, TypeScript and Swift."""

import itertools
import uuid

import pytest
from cluster import wait_until
from remote import expect
from till_stories import (
    BOTH_SEATS,
    CALLS,
    ENDED_LOCKS,
    TOTAL,
    begin_sale,
    cancel,
    check_refund,
    check_sale,
    decline,
    exchange,
    make_basket,
    pay_out,
    problem,
    report,
    sell,
    with_baskets,
)
from two_groups import PRICE


@pytest.mark.parametrize("story", CALLS)
def test_money_moves_once(shop, story):
    begin, call, check = CALLS[story]
    begin(shop, story)
    expect(call(shop), error=None)
    check(shop, story)


@pytest.mark.slow_except("python-crash-sold")
@pytest.mark.parametrize("story", CALLS)
@pytest.mark.parametrize("interruption", ["crash", "second-process"])
def test_money_moves_once_after_an_interruption_at_any_step(shop, story, interruption):
    begin, call, check = CALLS[story]

    def interrupt():
        interrupted.append(moment)
        if story in ENDED_LOCKS and not shop.before and not shop.charge():
            return False  # The sale then ends differently, which test_till_waiting.py checks.
        if interruption == "second-process":
            expect(call(shop), error=None)
        return interruption == "crash"

    interrupted = []
    for moment in itertools.count():
        shop.begin()
        begin(shop, story)
        shop.interrupt_at(moment, action=interrupt)
        reply = call(shop)
        if moment not in interrupted:
            break
        assert reply.get("error") in (None, "Crash")
        check(shop, story)
    assert moment >= 16


def test_a_second_tab_is_not_charged_during_or_after_the_first_payment(shop):
    def pay_again(failure):
        expect(shop.pay(key=str(uuid.uuid4()))["result"], step="undone", failure=failure)

    shop.before = {"/till/charge": lambda _: pay_again("payment_pending")}
    sell(shop)
    pay_again("hold_committed")
    check_sale(shop, "sold")


def test_the_buyer_keeps_the_hold_after_a_decline_or_a_new_price(shop):
    shop.site.ask("PATCH", f"/reservations/{shop.hold}", {"reference": "mine"})
    expect(shop.pay(key="1", expected_amount=PRICE)["result"], failure="amount_changed")
    decline(shop)
    expect(shop.pay(key="2")["result"], failure="declined")
    shop.card = "good"
    check_sale(shop, "sold")
    assert shop.orders()[0]["reference"] == "mine"


def test_a_hold_that_staff_were_paid_for_during_the_lock_is_not_charged(shop):
    shop.interrupt_at(1, "/commit")
    expect(shop.pay(), error="Crash")
    report(shop, status="succeeded", method="transfer")
    expect(shop.pay()["result"], failure="hold_committed")
    assert (shop.provider.money(), shop.booked()) == ([[], []], BOTH_SEATS)


def test_a_charge_that_staff_have_reported_under_another_name_stays_the_shops(shop):
    shop.before = {"/till/charge": lambda _: report(shop, status="succeeded", reference="R-1")}
    cancel(shop, sell(shop))
    check_refund(shop, "cancelled", reviews=1)


@pytest.mark.parametrize(("seats", "money"), [
    (["S-A-4", "S-A-5", "S-A-6"], [[TOTAL, PRICE], []]), (["S-A-6"], [[TOTAL], [PRICE]])])
def test_an_exchange_charges_or_refunds_the_difference(shop, seats, money):
    hold = shop.site.hold(shop.event, *seats,
                          exchange={"order_id": sell(shop), "seat_ids": list(BOTH_SEATS)})
    expect(shop.pay(key="exchange", hold_id=hold)["result"], step="sold")
    shop.pay_refunds()
    assert (shop.provider.money(), list(shop.booked())) == (money, seats)


def test_money_for_an_exchange_whose_old_seats_are_gone_goes_back_once(shop):
    order = sell(shop)
    hold = shop.site.hold(shop.event, "S-A-4", "S-A-5", "S-A-6",
                          exchange={"order_id": order, "seat_ids": list(BOTH_SEATS)})
    shop.before = {"/till/charge": lambda _: cancel(shop, order)}
    expect(shop.pay(key="exchange", hold_id=hold)["result"], step="undone")
    shop.pay_refunds()
    assert [sorted(book) for book in shop.provider.money()] == [[PRICE, TOTAL]] * 2


def test_an_order_that_was_cancelled_with_a_fee_during_its_sale_keeps_the_fee(shop):
    shop.interrupt_at(3, "linearizable")
    expect(shop.pay(), error="Crash")
    shop.site.ask("POST", f"/orders/{shop.orders()[0]['order_id']}/cancel", {"refund": 100})
    expect(shop.pay()["result"], failure="order_cancelled")
    shop.pay_refunds()
    assert shop.provider.money() == [[TOTAL], [100]]


def test_a_refund_for_seats_that_moved_to_another_show_is_paid(shop):
    cancel(shop, exchange(shop, sell(shop), shop.site.show(0)))
    wait_until(lambda: shop.pay_refunds() and shop.provider.refunds, "the refund")
    check_refund(shop, "cancelled")


@pytest.mark.parametrize("method", ["cash", "card"])
def test_refunds_of_other_tills_payments_are_left_alone(shop, method):
    order = shop.seller().buy(shop.hold, key="till", paid={
        "method": method, "reference": "R-1", "amount": TOTAL, "currency": "EUR"})
    cancel(shop, order["order_id"])
    expect(shop.pay_refunds(), error=None)
    assert len(shop.owed()) == 1 and not shop.records
    pay_out(shop)


def test_a_refund_that_the_provider_rejects_holds_up_no_other(shop):
    order, perform, rejections = sell(shop), shop.perform, [problem(400, "rejected")]
    for seat in BOTH_SEATS:
        cancel(shop, order, seat)
    shop.perform = lambda request: (
        rejections.pop() if request.path == "/till/refund" and rejections else perform(request))
    expect(reply := shop.pay_refunds(), code="rejected")
    assert reply["warnings"][-1].endswith(
        f": rejected (request {reply['request_id']}). Retrying in the next call")
    assert shop.provider.money()[1] == [PRICE]
    expect(shop.pay_refunds(), error=None)
    assert shop.provider.money()[1] == [PRICE, PRICE]


def test_nodes_that_list_no_payment_ids_get_a_clear_error(shop):
    cancel(shop, sell(shop))
    shop.forward = lambda request: shop.site.forward(request).replace(b"payment_id", b"unheard_of")
    assert "0.5.0" in shop.pay_refunds()["message"] and not shop.provider.refunds
    shop.forward = shop.site.forward
    check_refund(shop, "cancelled")


def test_a_used_key_is_refused_for_another_hold(shop):
    sell(shop)
    expect(shop.pay(hold_id=shop.site.hold(shop.event, "S-A-3")), error="Misuse")


@with_baskets
def test_a_basket_returns_its_refused_part_and_refunds_the_other(shop):
    make_basket(shop)
    begin_sale(shop, "too-late")
    expect(shop.pay()["result"], step="undone", unbooked=TOTAL, owed=TOTAL + PRICE)
    # As `sell_basket` has saved it, after the released guide has given the money back.
    sale = shop.records["season"]
    shop.records = {"season": {name: sale[name] for name in sale.keys() - {
        "kind", "revision", "done"}}}
    shop.provider.let_a_day_pass()
    expect(shop.pay()["result"], done=True)
    shop.pay_refunds()
    assert shop.provider.money() == [[TOTAL + PRICE], [TOTAL, PRICE]]
    assert shop.provider.refunds[0][1] == "back-season"
