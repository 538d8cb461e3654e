"""`take_payment` and `pay_refunds`, in Python, TypeScript and Swift."""

import itertools
import json
import uuid

import pytest
from cluster import wait_until
from remote import expect
from till import Shop
from two_groups import PRICE
from wire import Server, answer

TOTAL, BOTH_SEATS = 2 * PRICE, {"S-A-1": "ann", "S-A-2": "ann"}


@pytest.fixture
def shop(till_driver, site):
    shop = Shop(till_driver, site)
    with Server(shop.serve) as server:
        shop.url = server.url
        shop.begin()
        yield shop
        if shop.abandoned:
            till_driver.restart()
    for connection in shop.abandoned:
        connection.close()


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


def begin_sale(shop, story):
    shop.before = {"/till/charge": SALES[story][0]}


def check_sale(shop, story):
    _, failure, money, seats = SALES[story]
    shop.interrupts = lambda _: False
    shop.provider.let_a_day_pass()
    sale = shop.pay()["result"]
    expect(sale, step="undone" if failure else "sold", failure=failure)
    expect(shop.pay_refunds(), error=None)
    assert (shop.provider.money(), shop.booked(), shop.owed()) == (money, seats, [])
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


def check_refund(shop, story):
    shop.interrupts = lambda _: False
    for _ in range(2):
        shop.provider.let_a_day_pass()
        expect(shop.pay_refunds(), error=None)
    assert shop.provider.money() == [[TOTAL], REFUNDS[story][1]]
    assert shop.payouts() == ([one[1:] for one in shop.provider.refunds] or [("staff", TOTAL)])
    assert not shop.owed() + shop.unfinished("refund")


CALLS = {story: (begin_sale, Shop.pay, check_sale) for story in SALES} | {
    story: (begin_refund, Shop.pay_refunds, check_refund) for story in REFUNDS}


@pytest.mark.parametrize("story", CALLS)
def test_money_moves_once(shop, story):
    begin, call, check = CALLS[story]
    begin(shop, story)
    expect(call(shop), error=None)
    check(shop, story)


@pytest.mark.slow
@pytest.mark.parametrize("story", CALLS)
@pytest.mark.parametrize("interruption", ["crash", "second-process"])
def test_money_moves_once_after_an_interruption_at_any_step(shop, story, interruption):
    begin, call, check = CALLS[story]

    def interrupt():
        interrupted.append(moment)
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
        expect(reply, error="Crash" if interruption == "crash" else None)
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
    check_refund(shop, "cancelled")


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
    # Swift's driver leaves its warnings on standard error.
    if "warnings" in reply:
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


def test_a_strict_client_pays_while_the_nodes_ignore_the_expected_amount(shop):
    cancel(shop, sell(shop))
    names = b"expected_amount", b"unheard_of_name"
    shop.forward = lambda request: shop.site.forward(
        request._replace(body=request.body.replace(*names))).replace(*names[::-1])
    check_refund(shop, "cancelled")


def test_a_used_key_is_refused_for_another_hold(shop):
    sell(shop)
    expect(shop.pay(hold_id=shop.site.hold(shop.event, "S-A-3")), error="Misuse")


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
    for seats in later:
        cancel(shop, order, *seats)
        shop.provider.let_a_day_pass()
        expect(shop.pay_refunds(), error=None)
    assert (shop.provider.money(), shop.owed()) == ([[TOTAL], [PRICE, PRICE]], [])


def test_a_basket_returns_its_refused_part_and_refunds_the_other(shop):
    if shop.driver.language == "swift":
        pytest.skip("Swift has no baskets")
    holds = [shop.hold, shop.site.hold(shop.site.show(1), "S-A-1")]
    shop.purchase = {"key": "season", "user_id": "ann", "reference": "Season",
                     "parts": [{"hold_id": hold} for hold in holds]}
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
