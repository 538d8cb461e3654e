"""What happens to an order or a refund while the till waits, or is interrupted."""

import json

import pytest
from cluster import wait_until
from remote import expect
from till_stories import (
    BOTH_SEATS,
    TOTAL,
    assert_warned,
    cancel,
    cancel_show,
    check_refund,
    check_sale,
    end_lock,
    make_basket,
    pay_in_other_tab,
    pay_out,
    problem,
    record_paths,
    reissue,
    report,
    sell,
    take_cash,
    with_baskets,
)
from two_groups import PRICE


def refuse(shop, *path_ends, status=400, code="pending"):
    """Refuses these requests until the next call of this function."""
    shop.perform = lambda request: (
        problem(status, code) if request.path.split("?")[0].endswith(path_ends)
        else type(shop).perform(shop, request))


def stop_before(shop, path_end, call):
    refuse(shop, path_end)
    expect(call(), code="pending")
    refuse(shop)


def take_card(shop):
    report(shop, status="succeeded", method="card", reference="R-1")


def lock_again(shop):
    end_lock(shop)
    shop.seller().buy(shop.hold, key="desk", paying={})


def sell_at_desk(shop):
    lock_again(shop)
    take_card(shop)


# What ends a lock, the sale's failure, and the order's status afterwards.
ENDINGS = {
    "failed": (end_lock, "order_failed", "failed"),
    "cash": (take_cash, "hold_committed", "confirmed"),
    "card": (take_card, "hold_committed", "confirmed"),
    "other-payment": (sell_at_desk, "hold_committed", "confirmed"),
    "other-lock": (lock_again, "payment_pending", "pending"),
    "show-cancelled": (cancel_show, "event_cancelled", "failed"),
}


@pytest.mark.slow_except("python-card", "typescript-failed")
@pytest.mark.parametrize("ending", ENDINGS)
def test_no_charge_begins_for_an_order_that_is_paid_or_has_ended(shop, ending):
    end, failure, status = ENDINGS[ending]
    stop_before(shop, "/till/charge", shop.pay)
    end(shop)
    expect(shop.pay()["result"], step="undone", failure=failure)
    assert (shop.provider.money(), shop.orders()[0]["status"]) == ([[], []], status)


@pytest.mark.slow
@with_baskets
def test_no_charge_begins_for_a_basket_whose_last_lock_has_ended(shop):
    make_basket(shop)
    shop.purchase["parts"].reverse()
    stop_before(shop, "/till/charge", shop.pay)
    end_lock(shop)
    expect(shop.pay()["result"], failure="order_failed", failed_part=1, charge=None)


@pytest.mark.slow_except("python-card", "typescript-card")
@pytest.mark.parametrize("ending", ENDINGS)
def test_a_charge_goes_back_if_another_process_ends_its_sale_meanwhile(shop, ending):
    end, failure, status = ENDINGS[ending]
    shop.before = {"/till/charge": lambda _: (end(shop), shop.pay())}
    for recheck in (False, True):
        expect(shop.pay(recheck)["result"], step="undone", failure=failure)
        assert (shop.provider.money(), shop.orders()[0]["status"]) == ([[TOTAL], [TOTAL]], status)


@pytest.mark.slow_except("python-failed", "typescript-cash")
@pytest.mark.parametrize("ending", ENDINGS)
def test_late_money_goes_back_if_the_till_finds_nothing_while_a_payment_is_pending(shop, ending):
    """A till that was written for 0.5.0 does so."""
    end, _, status = ENDINGS[ending]
    stop_before(shop, "/till/charge", shop.pay)
    end(shop)
    expect(shop.pay()["result"], step="undone")
    shop.pay_refunds()
    shop.provider.charge("good", TOTAL, "EUR", shop.purchase["key"])
    for _ in range(2):
        shop.pay_refunds()
        assert (shop.provider.money(), shop.orders()[0]["status"]) == ([[TOTAL], [TOTAL]], status)
    assert not shop.unfinished("sale") + shop.unfinished("payment")


@pytest.mark.slow_except("python-paid")
@pytest.mark.parametrize("is_paid", [True, False], ids=["paid", "abandoned"])
def test_a_pending_payment_outlasts_its_lock_and_is_not_begun_again(shop, is_paid):
    refuse(shop, "/till/charge")
    shop.pay(lock_seconds=1)
    wait_until(lambda: shop.orders()[0]["status"] == "failed", "the lock's end")
    stop_before(shop, "/till/find_charge", shop.pay)
    if is_paid:
        shop.provider.charge("good", TOTAL, "EUR", shop.purchase["key"])
    shop.provider.let_a_day_pass()
    expect(shop.pay()["result"], step="sold" if is_paid else "undone")
    assert shop.provider.money() == [[TOTAL] * is_paid, []]


@pytest.mark.slow
@pytest.mark.parametrize("seconds", [0, 7 * 24 * 3600 + 1])
def test_a_lock_that_is_too_short_or_too_long_is_not_begun(shop, seconds):
    shop.pay(lock_seconds=seconds)
    assert not shop.orders() + shop.unfinished("sale")


@pytest.mark.slow_except("python-401-unauthenticated", "typescript-401-unauthenticated")
@pytest.mark.parametrize(("status", "code"), [(401, "unauthenticated"), (403, "forbidden")])
def test_a_refused_key_does_not_end_a_sale(shop, status, code):
    for path_end in (shop.hold, "/commit"):
        refuse(shop, path_end, status=status, code=code)
        expect(shop.pay(), code=code)
    refuse(shop)
    check_sale(shop, "sold")


@pytest.mark.slow
def test_a_payment_record_in_the_manuals_form_is_refunded(shop):
    charge = shop.provider.charge("good", TOTAL, "EUR", "elsewhere")
    order = shop.seller().buy(shop.hold, key="k", paid={
        "method": "card", "reference": charge, "amount": TOTAL, "currency": "EUR"})
    record = {"key": f"payment:{order['payment']['payment_id']}", "kind": "payment", "revision": 1,
              "done": True, "charge": charge, "charge_amount": TOTAL, "event_id": shop.event,
              "order_id": order["order_id"]}
    shop.save(record | {"json": json.dumps(record)})
    shop.provider.refund(charge, 500, "dashboard")
    cancel(shop, order["order_id"])
    assert_warned(shop.pay_refunds(), f"gets {TOTAL - 500} of {TOTAL}")
    assert shop.provider.money()[1] == [500, TOTAL - 500]


def test_a_refund_that_another_server_has_paid_reads_no_list_of_orders(shop):
    cancel(shop, sell(shop))
    paths = record_paths(shop)
    shop.before = {"/till/find_refunds": lambda _: shop.pay_refunds()}
    check_refund(shop, "cancelled")
    assert not [path for path in paths if "/orders?" in path]


@pytest.mark.slow_except("python-review", "typescript-dispute")
@pytest.mark.parametrize("wait", ["provider", "review", "dispute"])
def test_a_saved_refund_is_not_paid_while_it_waits_for_somebody_else(shop, wait):
    cancel(shop, sell(shop))
    stop_before(shop, "/refunded", shop.pay_refunds)
    [owed] = shop.owed()
    if wait == "dispute":
        shop.seller().report_dispute(owed["payment_id"], "open", "dp_1", TOTAL)
    else:
        status = "pending" if wait == "provider" else "failed"
        shop.seller().report_payout(owed["refund_id"], status, "re_1")
    expect(shop.pay_refunds(), error=None)
    assert (shop.provider.refunds, [row["waits_for"] for row in shop.owed()]) == ([], [wait])


@pytest.mark.slow
def test_a_rejected_refund_is_given_up_once_it_is_reported_as_failed(shop):
    cancel(shop, sell(shop))
    stop_before(shop, "/till/refund", shop.pay_refunds)
    [(key, _)] = shop.payouts()
    shop.seller().report_payout(key.split("-")[0], "failed", key)
    for _ in range(2):
        expect(shop.pay_refunds(), error=None)
        pay_out(shop)
    assert not shop.provider.refunds + shop.unfinished("refund")


def test_a_failed_payout_that_the_provider_still_lists_is_no_credit(shop):
    cancel(shop, order := reissue(shop, sell(shop)), "S-A-1")
    shop.pay_refunds()
    [(key, _)] = shop.payouts()
    shop.seller().report_payout(key.split("-")[0], "failed", key)
    cancel(shop, reissue(shop, order))
    expect(shop.pay_refunds(), error=None)
    assert shop.provider.money()[1] == [PRICE, PRICE]
    assert [row["waits_for"] for row in shop.owed()] == ["review"]


def report_charge_as_unused_after(shop, other_money):
    """The shop's handler of the provider's notices reports the charge before the sale does."""
    stop_before(shop, "/till/charge", shop.pay)
    payment = shop.orders()[0]["payment"]["payment_id"]
    other_money(payment)
    charge = shop.provider.charge("good", TOTAL, "EUR", shop.purchase["key"])
    shop.seller().report_payment(payment, "succeeded", charge, refund_if_unused=True)


@pytest.mark.slow
def test_a_charge_that_is_recorded_as_unused_leaves_the_other_tabs_order_alone(shop):
    report_charge_as_unused_after(shop, lambda _: pay_in_other_tab(shop))
    check_sale(shop, "other-tab")


@pytest.mark.slow
def test_a_refund_of_the_first_charge_stays_owed_if_the_tills_was_the_second(shop):
    report_charge_as_unused_after(
        shop, lambda payment: shop.seller().report_payment(payment, "succeeded", "ch_first"))
    order = sell(shop)
    shop.pay_refunds()
    assert (shop.provider.money(), shop.booked()) == ([[TOTAL], [TOTAL]], BOTH_SEATS)
    cancel(shop, order)
    assert_warned(shop.pay_refunds(), "is left to staff")
    assert [row["payment_reference"] for row in shop.owed()] == ["ch_first"]
