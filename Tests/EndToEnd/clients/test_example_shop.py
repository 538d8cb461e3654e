"""The example shop with the stand-in for Stripe: one story for each rule of its guide."""

import contextlib
import itertools
import json
from datetime import UTC, datetime

import pytest
from cluster import ROOT
from dev import DAY
from example_site import Site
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

    def buy(self, method="visa"):
        self.site.pay(self.open_page(), method)
        self.site.settle()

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


def test_the_money_code_fits_in_80_lines():
    assert len((ROOT / "Sources/Clients/example/money.py").read_text().splitlines()) <= 80


def test_back_and_a_decline_lead_to_the_same_page_on_either_server(site, ann):
    page = ann.open_page()
    ann.buy("chargeDeclined")
    assert ann.open_page(server=1) == page
    ann.buy()
    assert ann.intent().startswith("pi_") and "is confirmed" in ann.see(ann.checkout).text
    assert ann.open_page().endswith(ann.order()["order_id"])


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
    assert site.post("/stripe", "{}").status_code == 400


def test_a_guest_who_logs_in_at_the_checkout_keeps_the_hold_and_gets_the_order(site, ann):
    cursor = site.node.ask("GET", "/changes?after=latest")["next"]
    guest = Buyer(site, name="")
    assert f'name="hold" value="{guest.hold}"' in guest.see(guest.checkout).text
    answer = site.post("/login", {"customer": "cat", "hold": guest.hold}, guest.browser)
    assert answer.headers["Location"] == guest.checkout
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
