"""The example shop's money, when a payment is interrupted or has to go back."""

import importlib.util
import json
import re
import threading
import uuid

import pytest
from cluster import ROOT, wait_until
from till import Provider
from two_groups import PRICE, SELLER_KEY

EXAMPLE = ROOT / "Sources/Clients/example"


class Checkout:
    """A customer with a hold, and the shop's payment provider."""

    def __init__(self, site, shop):
        self.site, self.shop, self.browser = site, shop, shop.app.test_client()
        self.event, self.provider = site.show(0), Provider()
        self.hold = site.hold(self.event, "S-A-1")
        self.cursor = site.ask("GET", "/changes?after=latest")["next"]
        shop.till.provider = self.provider
        self.browser.post("/login", data={"customer": "ann"})

    def pay(self):
        form = {"key": uuid.uuid4().hex, "card": "good"}
        return self.browser.post(f"/holds/{self.hold}", data=form, follow_redirects=True)

    def crash_after_charge(self):
        def charge(*arguments):
            del self.provider.charge
            self.provider.charge(*arguments)
            raise TimeoutError

        self.provider.charge = charge
        assert self.pay().status_code == 500
        self.provider.let_a_day_pass()

    def order(self):
        return self.site.ask("GET", f"/events/{self.event}/orders")["data"][0]

    def changes(self):
        return self.site.ask("GET", f"/changes?after={self.cursor}")["data"]

    def deliver(self, changes):
        for change in changes:
            hook = {"id": change["cursor"], "type": change["type"], "data": change}
            assert self.browser.post("/hooks", json=hook).status_code == 204
            if self.shop.has_news.is_set():
                self.run_job()

    def run_job(self):
        assert self.shop.money.finish(self.shop.cashier, self.shop.till)


@pytest.fixture
def checkout(site, tmp_path, monkeypatch):
    for name in ("shop-key", "seller-key", "cookie-secret", "hook-secret"):
        (tmp_path / name).write_text(SELLER_KEY)
    monkeypatch.setenv("SHOP_FOLDER", str(tmp_path))
    monkeypatch.setenv("SHOP_NODES", site.url)
    monkeypatch.chdir(EXAMPLE)
    monkeypatch.syspath_prepend(EXAMPLE)
    spec = importlib.util.spec_from_file_location("example_shop", "shop.py")
    with monkeypatch.context() as patch:
        patch.setattr(threading.Thread, "start", lambda _: None)  # The tests run the job.
        spec.loader.exec_module(shop := importlib.util.module_from_spec(spec))
    monkeypatch.setattr(shop.holdfast, "verify_webhook", lambda *_: shop.request.json)
    return Checkout(site, shop)


def test_the_guides_code_for_money_is_the_examples():
    guide = (ROOT / "Sources/Documentation/Guides/OwnShop.md").read_text()
    blocks = re.findall("```python\n(.*?)```", guide.partition("### 4. Take the money")[2], re.S)
    source = (EXAMPLE / "money.py").read_text()
    assert len(blocks) == 3 and [block for block in blocks if f"\n{block}\n" not in source] == []


def test_the_shop_charges_only_what_its_checkout_has_shown(checkout, site):
    def submit(page):
        form = dict(re.findall(r'name="(\w+)" value="(.*?)"', page.text), card="good")
        return checkout.browser.post(page.request.path, data=form, follow_redirects=True)

    page = checkout.browser.get(f"/holds/{checkout.hold}")
    site.ask("PATCH", f"/reservations/{checkout.hold}", {"add_seat_ids": ["S-A-2"]})
    page = submit(page)
    assert "have changed" in page.text and "Pay 90.00" in page.text
    assert "is confirmed" in submit(page).text
    assert checkout.provider.money() == [[2 * PRICE], []]


def test_a_guest_who_logs_in_at_the_checkout_keeps_the_hold_and_gets_the_order(checkout):
    guest = checkout.shop.app.test_client()
    guest.post("/login", data={"customer": ""})
    path = guest.post(f"/events/{checkout.event}", data={"key": "k", "seat": "S-A-2"}).location
    hold = re.search(r'name="hold" value="(.*?)"', guest.get(path).text)[1]
    assert guest.post("/login", data={"customer": "ben", "hold": hold}).location == path
    assert guest.get(f"/events/{checkout.event}/holds").json == {hold: ["S-A-2"]}
    order = guest.post(path, data={"key": "k", "card": "good"}).location
    checkout.deliver(wait_until(checkout.changes))

    other_device = checkout.shop.app.test_client()
    other_device.post("/login", data={"customer": "ben"})
    assert order in other_device.get("/").text
    assert "is confirmed" in other_device.get(order).text
    assert [checkout.browser.get(one).status_code for one in (path, order)] == [404, 404]


def test_the_job_finishes_an_interrupted_payment_and_a_new_checkout_is_not_charged(checkout):
    checkout.crash_after_charge()
    assert "under way" in checkout.pay().text
    checkout.run_job()
    assert "is confirmed" in checkout.pay().text
    assert checkout.provider.money() == [[PRICE], []]


def test_money_for_seats_that_staff_have_given_away_goes_back(checkout, site):
    checkout.crash_after_charge()
    site.ask("POST", f"/payments/{checkout.order()['payment']['payment_id']}", {"status": "failed"})
    site.ask("DELETE", f"/reservations/{checkout.hold}")
    site.hold(checkout.event, "S-A-1", user_id="ben")
    checkout.run_job()
    assert checkout.provider.money() == [[PRICE], [PRICE]]


def test_the_till_refuses_an_outdated_record(checkout):
    till, record = checkout.shop.till, {"key": "k", "kind": "sale", "revision": 2, "done": False}
    assert [till.save(record | {"revision": one}) for one in (1, 2, 2, 1)] == [
        True, True, False, False]
    assert till.unfinished("sale") == [record]


def test_the_refund_of_a_reissued_order_is_paid_once_after_repeated_webhooks(checkout, site):
    checkout.pay()
    order = site.ask("POST", f"/orders/{checkout.order()['order_id']}/reissue", {})
    site.ask("POST", f"/orders/{order['order_id']}/cancel", {})
    for _ in range(2):
        checkout.deliver(checkout.changes())
        checkout.provider.let_a_day_pass()
    assert checkout.provider.money() == [[PRICE], [PRICE]]


def test_a_stale_webhook_pays_nothing_after_staff_have_paid_out(checkout, site):
    checkout.pay()
    order = site.ask("POST", f"/orders/{checkout.order()['order_id']}/cancel", {})
    stale = checkout.changes()
    site.ask("POST", f"/payments/{order['open_refunds'][0]['refund_id']}/refunded", {})
    checkout.deliver(stale)
    assert checkout.shop.has_news.is_set() and checkout.provider.money() == [[PRICE], []]


def test_the_commands_print_each_webhook_once_and_recheck_the_sales(checkout):
    checkout.pay()
    changes = wait_until(checkout.changes)
    checkout.deliver(changes * 2)
    commands = checkout.shop.app.test_cli_runner()
    lines = commands.invoke(args="webhooks").output.splitlines()
    assert [json.loads(line)["data"] for line in lines] == changes
    assert commands.invoke(args="recheck").exit_code == 0
    assert checkout.provider.money() == [[PRICE], []]


def test_the_job_rechecks_the_sales_once_after_a_restore(checkout, monkeypatch):
    rechecks = []
    monkeypatch.setattr(checkout.shop.money, "recheck_sales", lambda *_: rechecks.append(1))
    checkout.deliver([{"cursor": "1", "type": "cluster.restored"}])
    checkout.run_job()
    assert rechecks == [1]


def test_a_sale_whose_recheck_fails_does_not_block_the_others(checkout, monkeypatch):
    shop, rechecked = checkout.shop, []
    for key in ("first", "second"):
        shop.till.save({"key": key, "kind": "sale", "revision": 1, "done": True})

    def take_payment(_cashier, _till, sale, recheck):
        rechecked.append((sale["key"], recheck))
        raise RuntimeError("the provider refuses the refund")

    monkeypatch.setattr(shop.money, "take_payment", take_payment)
    with pytest.raises(RuntimeError):
        shop.money.recheck_sales(shop.cashier, shop.till)
    assert sorted(rechecked) == [("first", True), ("second", True)]
