"""The example shop with the stand-in for Stripe: one story for each rule of its guide."""

import contextlib
import itertools
import json
import re
import sqlite3
from datetime import UTC, datetime

import money
import pytest
from cluster import ROOT
from dev import DAY
from example_site import Site
from requests import get
from standardwebhooks import Webhook

PRICE, LOCK = 4500, 900


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with contextlib.ExitStack() as stack:
        yield Site(tmp_path_factory.mktemp("example"), stack)


class Buyer:
    """A customer at the checkout, with one seat."""

    def __init__(self, site, event=None, name="ann"):
        self.site, self.browser = site, site.log_in(name)
        self.event = event or site.node.event()
        self.checkout = site.hold(self.browser, self.event, ["S-A-1"])
        assert self.checkout.startswith("/holds/")
        self.hold = self.checkout.removeprefix("/holds/")

    def see(self, path):
        return self.browser.get(self.site.servers[0] + path)

    def open_page(self, amount=PRICE, server=0):
        answer = self.site.post(self.checkout, {"amount": amount}, self.browser, server)
        return answer.headers["Location"]

    def buy(self, method="visa", amount=PRICE):
        self.site.pay(self.open_page(amount), method)
        self.site.settle()

    def change(self, **form):
        """Returns the page that the buyer sees next."""
        answer = self.site.post(f"{self.checkout}/seats", form | {"key": repr(form)}, self.browser)
        assert answer.is_redirect
        return self.see(answer.headers["Location"]).text

    def order(self):
        orders = self.site.node.admin.event_orders(self.event)
        (order_id,) = [one["order_id"] for one in orders if one["hold_id"] == self.hold]
        return self.site.node.admin.order(order_id)

    def order_page(self):
        return self.see(f"/orders/{self.order()['order_id']}").text

    def cancel(self):
        self.site.node.admin.cancel(self.order()["order_id"])

    def at_stripe(self, name):
        return self.site.stripe_list(name, f"&payment_intent={self.intent()}")

    def intent(self):
        return self.order()["payment"]["reference"]

    def refunds(self):
        return [(one["amount"], one["status"]) for one in self.at_stripe("refunds")]

    def waits(self):
        return [one["waits_for"] for one in self.order().get("open_refunds", [])]


@pytest.fixture
def ann(site):
    return Buyer(site)


def is_on_sale(site, event):
    return site.hold(site.log_in("ben"), event, ["S-A-1"]).startswith("/holds/")


def calls_of_an_idle_job(site):
    """The first two runs finish what is left."""
    site.settle()
    return [int(site.post("/job").text) for _ in range(2)][-1]


def test_the_landing_page_confirms_an_order_without_a_notice(site, ann):
    assert "is confirmed" in site.land(ann.browser, site.pay(ann.open_page())).text


@pytest.mark.parametrize("work", ["/job", "/start"])
def test_a_buyer_who_pays_and_leaves_keeps_the_seat_if_the_notice_is_late(site, ann, work):
    site.pay(ann.open_page())
    assert site.post(work, server=1).ok
    site.advance(LOCK + 60)
    assert not is_on_sale(site, ann.event)
    site.settle()
    assert (ann.order()["status"], ann.refunds()) == ("confirmed", [])


def test_nobody_can_pay_between_the_jobs_last_run_and_the_end_of_the_lock(site, ann):
    page = ann.open_page()
    for seconds, is_open in [(LOCK - 240, True), (120, False)]:
        site.advance(seconds)
        site.post("/job")
        assert ("has expired" not in get(page).text) == is_open


@pytest.mark.parametrize("action", ["release", "seats"])
def test_a_buyer_who_has_paid_in_another_tab_keeps_the_seat(site, ann, action):
    site.pay(ann.open_page())
    site.post(f"{ann.checkout}/{action}", {"key": "k", "seat": "S-A-2"}, ann.browser)
    assert (ann.order()["status"], ann.order()["seat_ids"]) == ("confirmed", ["S-A-1"])


def test_an_idle_shop_does_not_call_stripe(site, ann):
    ann.buy()
    Buyer(site).open_page()
    Buyer(site).buy("debit")
    site.advance(LOCK)
    assert calls_of_an_idle_job(site) == 0


def test_the_job_forgets_a_page_that_stripe_does_not_know(site):
    """As after a change from a test key to a live one."""
    with contextlib.closing(sqlite3.connect(site.folder / "shop.db")) as database, database:
        database.execute("INSERT INTO pages VALUES ('cs_other', 'ord_1', 'pay_1', 0)")
    site.advance(LOCK)
    assert calls_of_an_idle_job(site) == 0


def test_a_pending_refund_is_looked_up_once_a_night(site, ann):
    ann.buy("pendingRefund")
    site.advance(LOCK)
    site.stripe("/dashboard/balance", {"available": 0})
    ann.cancel()
    calls = calls_of_an_idle_job(site)
    site.stripe("/dashboard/balance", {"available": 10**9})
    assert (calls, ann.waits()) == (0, ["provider"])
    # Stripe counts these notices as delivered, so `missed` doesn't find them.
    site.take_notices()
    assert site.post("/commands/missed").ok and site.post("/job").ok
    assert ann.waits() == []


def test_the_job_leaves_refunds_for_its_next_run_after_a_minute(site, ann):
    for buyer in (buyers := [ann, Buyer(site)]):
        buyer.buy()
    for buyer in buyers:
        buyer.cancel()
    for count in (1, 2):
        site.post("/job", headers={"Clock-Step": "60"})
        assert sum(len(buyer.refunds()) for buyer in buyers) == count


def test_a_buyer_comes_back_changes_the_seats_and_pays(site, ann):
    first = ann.open_page()
    assert "Pay 135.00" in ann.change(seat=["S-A-2", "S-A-3"])
    second = ann.open_page(3 * PRICE)
    assert "Pay 90.00" in ann.change(remove="S-A-1")
    site.land(ann.browser, site.pay(ann.open_page(2 * PRICE)))
    assert (ann.order()["status"], ann.order()["seat_ids"]) == ("confirmed", ["S-A-2", "S-A-3"])
    assert all("has expired" in site.pay(page).text for page in (first, second))


def test_a_buyer_pays_again_after_a_payment_has_failed(site, ann):
    first = ann.open_page()
    site.node.seller.report_payment(ann.order()["payment"]["payment_id"], "failed")
    second = ann.open_page()
    assert second.startswith(site.stripe_url) and second == ann.open_page(server=1)
    site.settle()
    assert "has expired" in site.pay(first).text
    ann.buy()
    assert ann.order()["status"] == "confirmed"


def test_the_seats_do_not_change_while_a_debit_is_under_way(site, ann):
    ann.buy("debit")
    assert "is under way" in ann.change(seat="S-A-2")
    assert (ann.order()["status"], ann.order()["seat_ids"]) == ("pending", ["S-A-1"])


def test_added_seats_count_for_the_shops_limit(site, ann):
    form = {"key": "k", "seat": [f"S-A-{number}" for number in range(2, 8)]}
    assert site.post(f"{ann.checkout}/seats", form, ann.browser).status_code == 400


def unusual_decimals():
    table = (ROOT / "Sources/Core/Primitives/Currency.swift").read_text()
    return {code: int(count) for code, count in re.findall(r'"([A-Z]{3})": (\d)', table)}


DECIMALS = unusual_decimals() | {"MGA": 2, "HUF": 2, "TWD": 2}
NOT_SOLD = {"ISK", "UGX", "MGA", "IQD", "LYD", "UYI", "CLF", "UYW"}


@pytest.mark.slow_except("JPY-450000", "KWD-450000", "ISK-450000", "KWD-4505")
@pytest.mark.parametrize(("currency", "price"), [
    *((code, 450_000) for code in DECIMALS), ("KWD", 4505), ("EUR", 49)])
def test_stripe_charges_the_price_that_the_checkout_shows_or_nothing(site, currency, price):
    ann = Buyer(site, site.node.event(currency=currency, prices={"*": price}))
    decimals = DECIMALS.get(currency, 2)
    shown = f"{price / 10 ** decimals:.{decimals}f} {currency}"
    page = ann.open_page(price)
    if currency in NOT_SOLD or price != 450_000:
        assert page == ann.checkout and "take this amount" in ann.see(page).text
        assert site.node.admin.read_hold(ann.hold)["status"] == "held"
    else:
        assert f"<b>{shown}</b>" in get(page).text and f"Pay {shown}" in ann.see(ann.checkout).text
        ann.buy(amount=price)
        ann.cancel()
        site.settle()
        assert ann.refunds() == [(price, "succeeded")] and shown in ann.order_page()


def test_back_and_a_decline_lead_to_the_same_page_on_either_server(site, ann):
    page = ann.open_page()
    ann.buy("chargeDeclined")
    assert ann.open_page(server=1) == page
    ann.buy()
    assert ann.intent().startswith("pi_") and "is confirmed" in ann.see(ann.checkout).text
    assert ann.open_page() == f"/orders/{ann.order()['order_id']}/paid"


def test_the_shop_charges_only_what_its_checkout_has_shown(site, ann):
    site.node.ask("PATCH", f"/reservations/{ann.hold}", {"add_seat_ids": ["S-A-2"]})
    page = ann.see(ann.open_page()).text
    assert "have changed" in page and "Pay 90.00" in page
    assert "90.00 EUR" in ann.browser.get(ann.open_page(2 * PRICE)).text


def test_a_free_seat_needs_no_page(site):
    ann = Buyer(site, site.node.event(prices={"*": 0}))
    assert "/orders/" in ann.open_page(0) and ann.order()["status"] == "confirmed"


@pytest.mark.parametrize(("seconds", "gives_up"), [(LOCK, False), (0, True), (700, True)])
def test_an_abandoned_page_frees_its_seat_and_is_closed(site, ann, seconds, gives_up):
    page = ann.open_page()
    site.advance(seconds)
    if gives_up:
        assert ann.event in site.post(f"{ann.checkout}/release", None, ann.browser).text
    site.settle()
    assert "has expired" in site.pay(page).text
    assert "no longer reserved" in ann.see(ann.checkout).text
    Buyer(site, ann.event, "ben")


@pytest.mark.parametrize("is_taken", [False, True])
def test_a_late_debit_books_a_free_seat_or_goes_back(site, ann, is_taken):
    ann.buy("debit")
    assert ann.order()["status"] == "pending"
    site.advance(LOCK)
    assert "on sale again" in ann.order_page() and ann.order()["number"] in ann.see("/").text
    if is_taken:
        Buyer(site, ann.event, "ben").buy()
    site.advance(3 * DAY)
    site.settle()
    assert (ann.order()["status"], ann.refunds()) == (
        ("failed", [(PRICE, "succeeded")]) if is_taken else ("confirmed", []))
    assert ("too late" in ann.order_page()) == is_taken


def test_a_late_payer_reads_what_the_shop_owes(site, ann):
    page = ann.open_page()
    site.advance(LOCK)
    assert is_on_sale(site, ann.event)
    assert "still owe you 45.00 EUR" in site.land(ann.browser, site.pay(page)).text
    assert not ann.order().get("refund_owed")
    assert "`open_refunds`" in (ROOT / "Sources/Documentation/Guides/OwnShop.md").read_text()
    site.settle()


def test_a_refund_has_an_idempotency_key_that_both_servers_would_choose(site, ann):
    ann.buy()
    ann.cancel()
    (owed,) = ann.order()["open_refunds"]
    site.settle()
    events = site.stripe_list("events", "&type=refund.created")
    assert owed["refund_id"] in [event["request"]["idempotency_key"] for event in events]


def test_a_refund_that_fails_later_waits_for_staff(site, ann):
    ann.buy("refundFail")
    ann.cancel()
    for _ in range(2):
        site.settle()
        site.advance(2 * DAY)
    assert (ann.waits(), ann.refunds()) == (["review"], [(PRICE, "failed")])
    assert "still owe you 45.00" in ann.order_page()


def test_without_a_balance_a_cards_refund_is_pending_and_another_is_rejected(site, ann):
    ann.buy()
    (ben := Buyer(site)).buy("link")
    site.stripe("/dashboard/balance", {"available": 0})
    for buyer in (ann, ben):
        buyer.cancel()
        site.settle()
        site.advance(2 * DAY)
    waits = ann.waits(), ben.waits()
    site.stripe("/dashboard/balance", {"available": 10**9})
    assert waits == (["provider"], ["review"])
    site.settle()
    assert (ann.waits(), ann.refunds(), ben.refunds()) == ([], [(PRICE, "succeeded")], [])


def test_a_refund_from_the_dashboard_is_not_paid_again(site, ann):
    ann.buy()
    site.stripe("/v1/refunds", {"payment_intent": ann.intent(), "amount": 500})
    site.node.admin.refund(ann.order()["order_id"], key="k", amount=500)
    site.settle()
    assert (ann.waits(), ann.refunds()) == (["review"], [(500, "succeeded")])


@pytest.mark.slow_except("losing_evidence-0")
@pytest.mark.parametrize(("evidence", "refund_count"), [
    ("losing_evidence", 0), ("resolution", 0), ("winning_evidence", 1), ("block", 1)])
def test_a_disputed_order_is_refunded_only_if_the_shop_wins(site, ann, evidence, refund_count):
    ann.buy("createDispute")
    site.advance(5)
    ann.cancel()
    site.settle()
    assert ann.waits() == ["dispute"]
    site.decide(ann.at_stripe("disputes")[0], evidence)
    site.settle()
    assert (ann.waits(), len(ann.refunds())) == ([], refund_count)


def test_an_inquiry_does_not_block_the_refund_that_settles_it(site, ann):
    ann.buy("createDisputeInquiry")
    site.advance(5)
    site.settle()
    assert ann.at_stripe("disputes")[0]["status"] == "warning_needs_response"
    ann.cancel()
    site.settle()
    assert (ann.waits(), ann.refunds()) == ([], [(PRICE, "succeeded")])


def test_an_inquiry_that_becomes_a_chargeback_blocks_refunds(site, ann):
    ann.buy("createDisputeInquiry")
    site.advance(5)
    site.settle()
    site.decide(ann.at_stripe("disputes")[0], "escalate_inquiry_evidence")
    ann.cancel()
    site.settle()
    assert (ann.waits(), ann.refunds()) == (["dispute"], [])


def test_money_that_leaves_again_is_recorded_under_a_new_reference(site, ann):
    """As OtherProviders.md advises for a second chargeback, and for a capture that fails."""
    ann.buy()
    payment = ann.order()["payment"]["payment_id"]
    for status, reference in [("lost", "psp"), ("won", "psp"), ("lost", "psp"), ("lost", "psp-2")]:
        site.node.seller.report_dispute(payment, status, reference, PRICE, ann.intent())
    ann.cancel()
    site.settle()
    rows = [row["amount"] for row in site.node.admin.ledger() if row["payment_id"] == payment]
    assert (rows, ann.waits(), ann.refunds()) == ([PRICE, -PRICE, PRICE, -PRICE], [], [])


@pytest.mark.slow
def test_a_job_that_dies_at_any_line_refunds_once_after_stripe_forgot_the_key(tmp_path):
    with contextlib.ExitStack() as stack:
        site = Site(tmp_path, stack)
        for lines in itertools.count(1):
            (ann := Buyer(site)).buy()
            site.node.admin.refund(ann.order()["order_id"], key="k", amount=500)
            has_survived = site.post("/job", lines=lines)
            site.advance(2 * DAY)
            site.post("/job", server=1)
            assert (ann.waits(), ann.refunds()) == ([], [(500, "succeeded")])
            if has_survived:
                break
        assert lines > 20


def test_a_notice_is_acknowledged_only_if_repeating_it_would_not_help(site, ann):
    def deliver(intent):
        return site.deliver({"id": "evt_1", "data": {"object": {"payment_intent": intent}}})

    ann.open_page()
    form = {"amount": 90, "currency": "eur", "confirm": "true", "payment_method": "pm_card_visa",
            "payment_method_types[]": "card"}
    for payment in (None, "17", ann.order()["payment"]["payment_id"]):
        assert deliver(
            site.stripe("/v1/payment_intents", form | {"metadata[payment_id]": payment})["id"])
    assert ann.order()["status"] == "pending"
    assert not deliver("pi_unreadable")


def test_the_log_says_why_a_notice_or_a_webhook_is_refused(site):
    assert not site.deliver({"id": "evt_1", "object": "v2.core.event"})
    assert [site.post(path, "{}").status_code for path in ("/stripe", "/hooks")] == [400, 400]
    log = (site.folder / "shop.log").read_text()
    reasons = re.findall("Refused a (?:notice|webhook): (.+)", log)
    assert len(reasons) == 3 and "thin event" in reasons[0]


def test_a_guest_who_logs_in_at_the_checkout_keeps_the_hold_and_gets_the_order(site, ann):
    cursor = site.node.ask("GET", "/changes?after=latest")["next"]
    guest = Buyer(site, name="")
    assert f'name="hold" value="{guest.hold}"' in guest.see(guest.checkout).text
    answer = site.post("/login", {"customer": "cat", "hold": guest.hold}, guest.browser)
    assert site.node.ask("GET", f"/reservations/{guest.hold}")["status"] == "released"
    guest.checkout = answer.headers["Location"]
    guest.hold = guest.checkout.removeprefix("/holds/")
    assert site.node.ask("GET", f"/reservations/{guest.hold}")["user_id"] == "cat"
    assert guest.see(f"/events/{guest.event}/holds").json() == {guest.hold: ["S-A-1"]}
    guest.buy()
    signer, now = Webhook((site.folder / "hook-secret").read_text().strip()), datetime.now(UTC)
    changes = site.node.ask("GET", f"/changes?after={cursor}")["data"]
    for change in changes * 2:
        body = json.dumps({"type": change["type"], "data": change})
        assert site.post("/hooks", body, headers={
            "webhook-id": change["cursor"], "webhook-timestamp": str(int(now.timestamp())),
            "webhook-signature": signer.sign(change["cursor"], now, body)}).ok
    stored = site.post("/commands/webhooks").text.splitlines()
    assert [json.loads(line)["data"] for line in stored] == changes

    guest.browser, order = site.log_in("cat"), f"/orders/{guest.order()['order_id']}"
    assert order in guest.see("/").text and "is confirmed" in guest.order_page()
    assert [ann.see(path).status_code for path in (guest.checkout, order)] == [404, 404]
    assert site.post(f"{guest.checkout}/release", None, ann.browser).status_code == 404


@pytest.mark.parametrize(("count", "exchange", "names_seats"), [
    (38, None, True), (39, None, False), (1, {"order_id": "ord_1"}, False)])
def test_a_charge_names_its_seats_if_stripe_takes_them(count, exchange, names_seats):
    seats = [f"STALLS-{number:02}" for number in range(count)]
    metadata = money.describe([{"payment": {"payment_id": "pay_1"}, "event_id": "evt_1",
                                "user_id": "ann", "seat_ids": seats, "exchange": exchange}])
    named = {"event_id": "evt_1", "user_id": "ann", "seat_ids": json.dumps(seats)}
    assert metadata == {"payment_id": "pay_1"} | (named if names_seats else {})
