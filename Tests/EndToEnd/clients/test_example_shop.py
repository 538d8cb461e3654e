"""The example shop's money, when a payment is interrupted or has to go back."""

import importlib.util
import re
import uuid

import holdfast
import pytest
from cluster import ROOT, wait_until
from two_groups import PRICE, SELLER_KEY


class Checkout:
    """A customer with a hold, and the shop's payment provider."""

    def __init__(self, site, shop):
        self.site, self.browser = site, shop.app.test_client()
        self.event, self.charges, self.refunds, self.meanwhile = site.show(0), {}, {}, None
        self.hold = site.hold(self.event, "S-A-1")
        self.cursor = site.ask("GET", "/changes?after=latest")["next"]
        self.cashier = shop.cashier
        shop.charge = self.charge
        shop.pay_back = lambda _, amount, key: self.refunds.update({key: amount})
        self.browser.post("/login", data={"customer": "ann"})

    def charge(self, _card, amount, _currency, key):
        self.charges[key] = amount
        if self.meanwhile:
            self.meanwhile()
        return True

    def pay(self, meanwhile=None):
        self.meanwhile = meanwhile
        form = {"key": uuid.uuid4().hex, "card": "good"}
        page = self.browser.post(f"/holds/{self.hold}", data=form, follow_redirects=True)
        self.meanwhile = None
        return page

    def order(self):
        return self.site.ask("GET", f"/events/{self.event}/orders")["data"][0]

    def deliver(self, change):
        hook = {"id": uuid.uuid4().hex, "type": change["type"], "data": change}
        assert self.browser.post("/hooks", json=hook).status_code == 204

    def due_refunds(self):
        changes = self.site.ask("GET", f"/changes?after={self.cursor}")["data"]
        return [change for change in changes if change["type"] == "refund.due"]

    def money(self):
        return list(self.charges.values()), list(self.refunds.values())


@pytest.fixture
def checkout(site, tmp_path, monkeypatch):
    for name in ("buyer-key", "seller-key", "cookie-secret", "hook-secret"):
        (tmp_path / name).write_text(SELLER_KEY)
    monkeypatch.setenv("SHOP_FOLDER", str(tmp_path))
    monkeypatch.setenv("SHOP_NODES", site.url)
    monkeypatch.chdir(ROOT / "Sources/Clients/example")
    spec = importlib.util.spec_from_file_location("example_shop", "shop.py")
    spec.loader.exec_module(shop := importlib.util.module_from_spec(spec))
    monkeypatch.setattr(shop.holdfast, "verify_webhook", lambda *_: shop.request.json)
    return Checkout(site, shop)


def crash():
    raise TimeoutError


def test_the_shop_charges_only_what_its_checkout_has_shown(checkout, site):
    def submit(page):
        form = dict(re.findall(r'name="(\w+)" value="(.*?)"', page.text), card="good")
        return checkout.browser.post(page.request.path, data=form, follow_redirects=True)

    page = checkout.browser.get(f"/holds/{checkout.hold}")
    site.ask("PATCH", f"/reservations/{checkout.hold}", {"add_seat_ids": ["S-A-2"]})
    page = submit(page)
    assert "have changed" in page.text and "Pay 90.00" in page.text and not checkout.charges
    assert "is confirmed" in submit(page).text
    assert checkout.money() == ([2 * PRICE], [])


def test_a_new_checkout_finishes_an_interrupted_payment(checkout):
    assert checkout.pay(crash).status_code == 500
    assert "is confirmed" in checkout.pay().text
    assert checkout.money() == ([PRICE], [])


def test_an_overdue_payment_is_finished_without_its_buyer(checkout):
    checkout.pay(crash)
    for hold in ["hold_of_another_till", checkout.hold]:
        checkout.deliver({"type": "payment.overdue", "order": {"hold_id": hold}})
    assert (checkout.order()["status"], checkout.money()) == ("confirmed", ([PRICE], []))


def test_money_for_seats_that_staff_have_given_away_goes_back(checkout, site):
    checkout.pay(crash)
    site.ask("POST", f"/payments/{next(iter(checkout.charges))}", {"status": "failed"})
    site.ask("DELETE", f"/reservations/{checkout.hold}")
    site.hold(checkout.event, "S-A-1", user_id="ben")
    assert "Someone else" in checkout.pay().text
    assert checkout.money() == ([PRICE], [PRICE])


def test_an_interrupted_charge_goes_back_if_the_guest_then_pays_cash(checkout, site):
    checkout.pay(crash)
    site.ask("POST", f"/payments/{next(iter(checkout.charges))}", {"status": "failed"})
    order = site.ask("POST", f"/reservations/{checkout.hold}/commit", {
        "paid": {"method": "cash", "reference": "R", "amount": PRICE, "currency": "EUR"}})
    checkout.deliver({"type": "order.confirmed", "order": order})
    assert checkout.money() == ([PRICE], [PRICE])


@pytest.mark.parametrize(("status", "code"), [(408, "request_timeout"), (421, "wrong_group")])
def test_booked_money_stays_if_a_repeated_report_is_refused_unread(checkout, status, code):
    report = checkout.cashier.report_payment

    def lose_answer(*arguments):
        report(*arguments)
        raise holdfast.Problem(holdfast.Answer(status, {}, b"", {"code": code}), True)

    checkout.cashier.report_payment = lose_answer
    checkout.pay()
    checkout.cashier.report_payment = report
    assert "is confirmed" in checkout.pay().text
    assert checkout.money() == ([PRICE], [])


def test_a_refund_is_paid_although_its_order_was_reissued(checkout, site):
    checkout.pay()
    order = checkout.order()["order_id"]
    checkout.cashier.refund(order, key="a", amount=500)
    checkout.cashier.reissue(order, key="b")
    checkout.deliver(*wait_until(checkout.due_refunds))
    assert checkout.money() == ([PRICE], [500])


def test_a_show_that_is_cancelled_during_the_charge_is_paid_back_once(checkout, site):
    checkout.pay(lambda: site.ask("PATCH", f"/events/{checkout.event}", {"status": "cancelled"}))
    for change in wait_until(checkout.due_refunds) * 2:
        checkout.deliver(change)
    assert (checkout.order()["refund_owed"], checkout.money()) == (0, ([PRICE], [PRICE]))
    assert "card was declined" not in checkout.pay().text


@pytest.mark.parametrize("staff_have", ["taken", "paid-out"])
def test_the_shop_does_not_pay_back_money_that_staff_handle(checkout, site, staff_have):
    if staff_have == "taken":
        site.ask("POST", f"/reservations/{checkout.hold}/commit", {
            "paid": {"method": "cash", "reference": "R", "amount": PRICE, "currency": "EUR"}})
    checkout.pay()
    order = site.ask("POST", f"/orders/{checkout.order()['order_id']}/cancel", {})
    if staff_have == "paid-out":
        site.ask("POST", f"/payments/{order['open_refunds'][0]['refund_id']}/refunded", {})
    checkout.deliver(*wait_until(checkout.due_refunds))
    assert not checkout.refunds
