"""`take_payment` and `pay_refunds` during a repair, and after a restore has lost their work."""

import json
import re

import pytest
from remote import expect
from till_stories import (
    BOTH_SEATS,
    CALLS,
    TOTAL,
    assert_warned,
    begin_sale,
    cancel,
    check_refund,
    check_sale,
    make_basket,
    pay_out,
    problem,
    record_paths,
    reissue,
    report,
    sell,
    with_baskets,
)
from two_groups import PRICE


@pytest.mark.parametrize(("story", "path_end"), [
    ("sold", "/till/charge"), ("too-late", "/till/refund"), ("cancelled", "/till/refund")])
def test_no_money_moves_during_a_repair(shop, story, path_end):
    begin, call, check = CALLS[story]
    begin(shop, story)
    shop.interrupt_at(0, path_end)
    expect(call(shop), error="Crash")
    money = shop.provider.money()
    shop.forward = lambda _: problem(503, "not_ready", Retry_After=3600)
    expect(call(shop), code="not_ready")
    assert shop.provider.money() == money
    shop.forward = shop.site.forward
    check(shop, story)


def book_again(shop, reference=None):
    """The repair books a lost order with new ids, and with its payment's reference."""
    shop.site.ask("DELETE", f"/reservations/{shop.hold}")
    return shop.seller().buy(shop.site.hold(shop.event, *BOTH_SEATS), key="repair", paid={
        "method": "card", "reference": reference or shop.provider.charges[0][0], "amount": TOTAL,
        "currency": "EUR"})["order_id"]


@pytest.mark.slow
@pytest.mark.parametrize("is_repaired", [True, False], ids=["repaired", "not-repaired"])
@pytest.mark.parametrize("is_finished", [True, False], ids=["finished", "interrupted"])
def test_a_lost_sale_keeps_its_money_only_if_the_repair_has_booked_it(
        shop, is_finished, is_repaired):
    with shop.lost():
        if not is_finished:
            shop.interrupt_at(1, "/till/charge")
        shop.pay()
    order = is_repaired and book_again(shop)
    shop.provider.let_a_day_pass()
    for _ in range(2):
        sale = shop.pay(recheck=is_finished)["result"]
        assert shop.provider.money() == [[TOTAL], [] if is_repaired else [TOTAL]]
    if is_repaired:
        assert (sale["step"], sale["parts"][0]["order_id"]) == ("sold", order)
        cancel(shop, order)
        check_refund(shop, "cancelled")


@pytest.mark.slow
def test_a_recheck_finds_a_lost_sale_that_crashed_just_before_it_was_done(shop):
    with shop.lost():
        shop.interrupts = lambda request: (
            request.path == "/till/save" and json.loads(request.body)["done"])
        expect(shop.pay(), error="Crash")
    shop.interrupts = lambda _: False
    expect(shop.pay(recheck=True)["result"], step="undone")
    assert shop.provider.money() == [[TOTAL], [TOTAL]]


def sell_with_staff_report(shop, **fields):
    shop.before = {"/till/charge": lambda _: report(shop, status="succeeded", **fields)}
    return sell(shop)


@pytest.mark.slow
@pytest.mark.parametrize("is_repaired", [True, False], ids=["repaired", "not-repaired"])
@pytest.mark.parametrize("fields", [{"reference": "R-1"}, {}], ids=["named", "unnamed"])
def test_a_lost_sale_that_staff_have_reported_is_found_by_their_reference(
        shop, fields, is_repaired):
    with shop.lost():
        lost = sell_with_staff_report(shop, **fields)
    # The same buyer's other seats have the same reference and the same price.
    shop.seller().buy(shop.site.hold(shop.event, "S-A-5", "S-A-6"), key="till", paid={
        "method": "card", "reference": "R-1", "amount": TOTAL, "currency": "EUR"})
    order = is_repaired and book_again(shop, fields.get("reference", lost))
    for _ in range(2):
        sale = shop.pay(recheck=True)["result"]
        assert shop.provider.money() == [[TOTAL], [] if is_repaired else [TOTAL]]
    if is_repaired:
        assert (sale["step"], sale["parts"][0]["order_id"]) == ("sold", order)
        cancel(shop, order)
        check_refund(shop, "cancelled")


@pytest.mark.slow
def test_a_payout_that_the_repair_has_booked_under_staffs_reference_is_paid(shop):
    with shop.lost():
        cancel(shop, sell_with_staff_report(shop, reference="R-1"))
        shop.interrupt_at(0, "/till/refund")
        expect(shop.pay_refunds(), error="Crash")
        [(key, _)] = shop.payouts()
    cancel(shop, book_again(shop, "R-1"))
    shop.site.ask("POST", f"/payments/{shop.owed()[0]['refund_id']}/refunded", {"reference": key})
    check_refund(shop, "cancelled")


@pytest.mark.slow
def test_money_that_was_about_to_go_back_stays_if_the_repair_has_booked_it(shop):
    with shop.lost():
        begin_sale(shop, "too-late")
        shop.interrupt_at(0, "/till/refund")
        expect(shop.pay(), error="Crash")
    book_again(shop)
    check_sale(shop, "sold")


@pytest.mark.slow
@pytest.mark.parametrize("story", ["sold", "declined"])
def test_a_recheck_ends_a_lock_that_a_restore_has_brought_back(shop, story):
    shop.interrupt_at(0, "/till/charge")
    shop.pay()
    with shop.lost():
        begin_sale(shop, story)
        shop.pay()
    shop.pay(recheck=True)
    check_sale(shop, story)
    assert shop.orders()[0]["status"] != "pending"


def test_a_recheck_returns_nothing_for_a_forgotten_show(shop):
    sell(shop)
    shop.forward = lambda _: problem(404, "not_found")
    expect(shop.pay(recheck=True)["result"], step="sold")
    assert not shop.provider.refunds


@pytest.mark.slow
@pytest.mark.parametrize("is_closed", [True, False], ids=["closed", "left-open"])
@pytest.mark.parametrize("moment", [0, 1, None], ids=["unpaid", "paid", "done"])
@pytest.mark.parametrize("is_order_lost", [True, False], ids=["new-ids", "same-ids"])
def test_a_lost_refund_is_paid_once(shop, is_order_lost, moment, is_closed):
    order = None if is_order_lost else sell(shop)
    with shop.lost():
        cancel(shop, reissue(shop, order or sell(shop)))
        shop.interrupt_at(moment, "/till/refund")
        shop.pay_refunds()
        [(reference, _)] = shop.payouts()
    cancel(shop, reissue(shop, order or book_again(shop)))
    if is_closed:
        shop.site.ask("POST", f"/payments/{shop.owed()[0]['refund_id']}/refunded",
                      {"reference": reference})
    check_refund(shop, "cancelled")


@pytest.mark.slow
def test_a_refund_that_staff_pay_out_after_its_report_was_lost_is_not_paid(shop):
    cancel(shop, sell(shop))
    with shop.lost():
        shop.interrupt_at(0, "/till/refund")
        expect(shop.pay_refunds(), error="Crash")
    pay_out(shop)
    check_refund(shop, "paid-out")


@pytest.mark.slow
@pytest.mark.parametrize("later", [[()], [("S-A-2",), ("S-A-1",)]], ids=["all", "one-by-one"])
def test_a_paid_refund_that_no_repair_knows_counts_towards_later_ones(shop, later):
    order = sell(shop)
    with shop.lost():
        cancel(shop, order, "S-A-1")
        shop.pay_refunds()
    for number, seats in enumerate(later):
        cancel(shop, order, *seats)
        shop.provider.let_a_day_pass()
        expect(reply := shop.pay_refunds(), error=None)
        assert any(" before" in warning for warning in reply["warnings"]) == (number == 0)
    assert (shop.provider.money(), shop.owed()) == ([[TOTAL], [PRICE, PRICE]], [])


@pytest.mark.slow
@pytest.mark.parametrize("is_order_lost", [True, False], ids=["new-ids", "same-ids"])
def test_a_payout_under_the_providers_id_does_not_swallow_the_next_refund(shop, is_order_lost):
    order = None if is_order_lost else sell(shop)
    with shop.lost():
        cancel(shop, order or sell(shop), "S-A-1")
        shop.pay_refunds()
    cancel(shop, order := order or book_again(shop), "S-A-1")
    shop.seller().report_refund(shop.owed()[0]["refund_id"], "re_1")
    cancel(shop, order)
    reply = shop.pay_refunds()
    if is_order_lost:
        assert_warned(reply, f"{shop.owed()[0]['refund_id']} is left to staff")
    assert shop.provider.money()[1] == [PRICE] * (1 if is_order_lost else 2)


@pytest.mark.slow
def test_an_equal_payout_by_staff_does_not_make_a_lost_refund_be_paid_again(shop):
    cancel(shop, order := sell(shop), "S-A-1")
    pay_out(shop)
    cancel(shop, order)
    with shop.lost():
        shop.pay_refunds()
    assert_warned(shop.pay_refunds(), "is only recorded")
    assert (shop.provider.money()[1], shop.owed()) == ([PRICE], [])


@pytest.mark.slow
@pytest.mark.parametrize("search", [None, "unknown", "a-b-c-d-e-f-g-h-i"],
                         ids=["found", "old-nodes", "too-many-words"])
def test_a_recheck_reads_all_orders_only_if_the_search_finds_none(shop, search):
    with shop.lost():
        sell(shop)
    order, paths = book_again(shop), record_paths(shop)
    if search:
        forward = shop.forward
        shop.forward = lambda request: forward(
            request._replace(path=re.sub("q=[^&]*", f"q={search}", request.path)))
    assert shop.pay(recheck=True)["result"]["parts"][0]["order_id"] == order
    assert any("/orders?" in path and "q=" not in path for path in paths) == bool(search)


@pytest.mark.slow
@pytest.mark.parametrize("is_repaired", [True, False], ids=["repaired", "restored-again"])
def test_a_charge_that_went_back_is_not_refunded_again_when_its_order_returns(shop, is_repaired):
    with shop.lost():
        sell(shop)
        bring_back = shop.back_up()
    expect(shop.pay(recheck=True)["result"], step="undone")
    if is_repaired:
        cancel(shop, book_again(shop))
    else:
        bring_back()
    assert (recheck_twice(shop), shop.booked(), shop.owed()) == (TOTAL, {}, [])


@pytest.mark.slow
def test_a_recheck_leaves_the_next_buyers_order_with_staffs_reference_alone(shop):
    with shop.lost():
        sell_with_staff_report(shop, reference="R-1")
    expect(shop.pay(recheck=True)["result"], step="undone")
    shop.site.ask("DELETE", f"/reservations/{shop.hold}")
    shop.seller().buy(shop.site.hold(shop.event, *BOTH_SEATS, user_id="ben"), key="till", paid={
        "method": "card", "reference": "R-1", "amount": TOTAL, "currency": "EUR"})
    assert (recheck_twice(shop), shop.booked()) == (TOTAL, dict.fromkeys(BOTH_SEATS, "ben"))


def recheck_twice(shop):
    """Returns all that the buyer has got back."""
    for _ in range(2):
        shop.provider.let_a_day_pass()
        expect(shop.pay(recheck=True)["result"], step="undone")
        expect(shop.pay_refunds(), error=None)
    return sum(shop.provider.money()[1])


@pytest.mark.slow
@pytest.mark.parametrize("is_paid", [True, False], ids=["refund-paid", "refund-due"])
@with_baskets
def test_a_basket_that_partly_went_back_returns_the_rest_if_its_other_order_is_lost(shop, is_paid):
    make_basket(shop, group=0)
    with shop.lost():
        begin_sale(shop, "too-late")
        expect(shop.pay()["result"], step="undone", unbooked=TOTAL)
        if is_paid:
            shop.pay_refunds()
    assert recheck_twice(shop) == TOTAL + PRICE


@pytest.mark.slow
@pytest.mark.parametrize("fee", [0, 500])
@with_baskets
def test_a_basket_does_not_return_a_lost_order_that_was_refunded_before(shop, fee):
    make_basket(shop)
    with shop.lost():
        lost, kept = (part["order_id"] for part in shop.pay()["result"]["parts"])
        cancel(shop, lost)
        shop.pay_refunds()
    shop.site.ask("POST", f"/orders/{kept}/cancel", {"refund": PRICE - fee})
    assert recheck_twice(shop) == TOTAL + PRICE - fee
