"""What can happen to a sale and to its refunds, and where the seats and the money must end up."""

import uuid

import pytest
from remote import expect
from till import Shop
from two_groups import PRICE
from wire import answer

TOTAL, BOTH_SEATS = 2 * PRICE, {"S-A-1": "ann", "S-A-2": "ann"}


def problem(status, code, **headers):
    return answer(status, {"status": status, "code": code, "detail": ""}, **headers)


def report(shop, **body):
    """Staff report the shop's payment."""
    shop.site.ask("POST", f"/payments/{shop.orders()[0]['payment']['payment_id']}", body)


def end_lock(shop):
    report(shop, status="failed")


def give_seat_away(shop):
    end_lock(shop)
    shop.site.ask("DELETE", f"/reservations/{shop.hold}")
    shop.site.hold(shop.event, "S-A-1", user_id="ben")


def pay_in_other_tab(shop):
    end_lock(shop)
    expect(shop.pay(key=str(uuid.uuid4()))["result"], step="sold")


def take_cash(shop):
    report(shop, status="succeeded", method="cash", reference="R-1")


def cancel_show(shop):
    shop.site.ask("PATCH", f"/events/{shop.event}", {"status": "cancelled"})


def decline(shop):
    shop.card = "bad"


# What happens before the charge, the sale's failure, the provider's book, and who has seats.
SALES = {
    "sold": (lambda _: None, None, [[TOTAL], []], BOTH_SEATS),
    "declined": (decline, "declined", [[], []], {}),
    "late": (end_lock, None, [[TOTAL], []], BOTH_SEATS),
    "too-late": (give_seat_away, "seats_unavailable", [[TOTAL], [TOTAL]], {}),
    "other-tab": (pay_in_other_tab, "hold_committed", [[TOTAL] * 2, [TOTAL]], BOTH_SEATS),
    "cash": (take_cash, "hold_committed", [[TOTAL], [TOTAL]], BOTH_SEATS),
    "show-cancelled": (cancel_show, "event_cancelled", [[TOTAL], [TOTAL]], {}),
}
ENDED_LOCKS = SALES.keys() - {"sold", "declined"}


def begin_sale(shop, story):
    shop.before = {"/till/charge": SALES[story][0]}


def check_sale(shop, story):
    _, failure, money, seats = SALES[story]
    shop.interrupts = lambda _: False
    shop.provider.let_a_day_pass()
    sale = shop.pay()["result"]
    expect(sale, step="undone" if failure else "sold", failure=failure)
    expect(shop.pay_refunds(), error=None)
    assert (shop.provider.money(), shop.booked()) == (money, seats)
    # The nodes can't know that the till has returned its second charge.
    assert [one["waits_for"] for one in shop.owed()] == ["review"] * (story == "cash")
    assert not shop.unfinished("sale") + shop.unfinished("refund")
    if not failure:
        assert shop.orders()[0]["payment"]["reference"] == sale["charge"]


def sell(shop):
    return shop.pay()["result"]["parts"][0]["order_id"]


def cancel(shop, order, *seats):
    return shop.site.ask("POST", f"/orders/{order}/cancel", {"seat_ids": seats} if seats else {})


def exchange(shop, order, event=None):
    hold = shop.site.hold(event or shop.event, "S-A-5", "S-A-6",
                          exchange={"order_id": order, "seat_ids": list(BOTH_SEATS)})
    return shop.site.ask("POST", f"/reservations/{hold}/commit", {})["order_id"]


def reissue(shop, order):
    return shop.site.ask("POST", f"/orders/{order}/reissue", {})["order_id"]


def pay_out(shop):
    for row in shop.owed():
        shop.site.ask("POST", f"/payments/{row['refund_id']}/refunded", {"reference": "staff"})


def assert_warned(reply, text):
    expect(reply, error=None)
    assert any(text in warning for warning in reply["warnings"]), reply


def record_paths(shop):
    """Returns a list that gets the path of each further request to the cluster."""
    paths = []
    shop.forward = lambda request: paths.append(request.path) or shop.site.forward(request)
    return paths


def cancel_after_paid_refund(shop, order):
    shop.seller().refund(order, key="goodwill", amount=500)
    shop.pay_refunds()
    cancel(shop, reissue(shop, order))


def cancel_and_pay_out(shop, order):
    cancel(shop, order)
    shop.before = {"/refunded": pay_out}


# What happens to a sold order, and the provider's refunds.
REFUNDS = {
    "cancelled": (cancel, [TOTAL]),
    "exchanged": (lambda shop, order: cancel(shop, exchange(shop, order)), [TOTAL]),
    "reissued": (lambda shop, order: cancel(shop, reissue(shop, order)), [TOTAL]),
    "second-refund": (cancel_after_paid_refund, [500, TOTAL - 500]),
    "paid-out": (cancel_and_pay_out, []),
}


def begin_refund(shop, story):
    REFUNDS[story][0](shop, sell(shop))


def check_refund(shop, story, reviews=0):
    shop.interrupts = lambda _: False
    for _ in range(2):
        shop.provider.let_a_day_pass()
        expect(shop.pay_refunds(), error=None)
    assert shop.provider.money() == [[TOTAL], REFUNDS[story][1]]
    assert shop.payouts() == ([one[1:] for one in shop.provider.refunds] or [("staff", TOTAL)])
    assert [one["waits_for"] for one in shop.owed()] == ["review"] * reviews
    assert not shop.unfinished("refund")


CALLS = {story: (begin_sale, Shop.pay, check_sale) for story in SALES} | {
    story: (begin_refund, Shop.pay_refunds, check_refund) for story in REFUNDS}


# Swift has no baskets.
with_baskets = pytest.mark.parametrize("till_driver", ["python", "typescript"], indirect=True)


def make_basket(shop, group=1):
    """Adds a seat of a second show to the purchase. `lost` resets only the shows of group 0."""
    holds = [shop.hold, shop.site.hold(shop.site.show(group), "S-A-1")]
    shop.purchase = {"key": "season", "user_id": "ann", "reference": "Season",
                     "parts": [{"hold_id": hold} for hold in holds]}
