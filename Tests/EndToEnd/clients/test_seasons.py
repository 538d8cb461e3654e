"""The example shop sells several shows for one charge: all of them, or all the money back."""

import contextlib
import itertools
import json
import re
import subprocess
import sys
import uuid
from pathlib import Path

import basket
import pytest
from cluster import ROOT
from commands import PROGRAMS
from dev import DAY
from example_site import STRIPE_KEY, Site

PRICE, LOCK = 4500, 900
GUIDE = (ROOT / "Sources/Documentation/Guides/SeveralShows.md").read_text()


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with contextlib.ExitStack() as stack:
        yield Site(tmp_path_factory.mktemp("seasons"), stack)


class Season:
    def __init__(self, site, count=3):
        self.site, self.admin, self.user = site, site.node.admin, uuid.uuid4().hex
        first = site.node.event()
        venue = self.admin.event(first)["venue_id"]
        self.events = [first, *(site.node.event(venue_id=venue) for _ in range(count - 1))]
        self.browser = site.log_in(self.user)

    def hold(self, quantity=1):
        self.checkout = self.site.hold_season(self.browser, self.events, quantity)
        return self

    def open_page(self):
        return self.site.check_out(self.browser, self.checkout).headers["Location"]

    def buy(self, method="visa"):
        self.site.pay(self.open_page(), method)
        self.site.settle()
        return self

    def orders(self):
        own = {order["event_id"]: order for order in self.admin.user_orders(self.user)}
        return [own[event] for event in self.events]

    def statuses(self):
        return [order["status"] for order in self.orders()]

    def at_stripe(self, name):
        charge = self.orders()[0]["payment"]["reference"]
        return self.site.stripe_list(name, f"&payment_intent={charge}")

    def refunded(self):
        return sum(one["amount"] for one in self.at_stripe("refunds"))

    def cancel(self):
        for order in self.orders():
            self.admin.cancel(order["order_id"])
        self.site.settle()


def check_books(site):
    (site.folder / "export").write_text(json.dumps(site.stripe("/charges")))
    done = site.holdfast("reconcile", site.folder / "export")
    assert (done.returncode, done.stdout, site.node.admin.owed_refunds()) == (0, "", [])


def test_the_guide_quotes_the_example():
    *quoted, _ = re.findall(r"```python\n(.*?)```", GUIDE, re.S)
    source = Path(basket.__file__).read_text()
    assert quoted and all(part in source for block in quoted for part in block.split("\n\n"))


def test_a_season_has_the_same_seats_on_all_dates_and_one_charge(site):
    season = Season(site)
    site.hold(site.log_in("ben"), season.events[2], ["S-A-20", "S-A-21"])
    orders = season.hold(2).buy().orders()
    assert season.statuses() == ["confirmed"] * 3
    assert len({(*one["seat_ids"], one["payment"]["reference"], one["metadata"]["sale_holds"])
                for one in orders}) == 1
    site.node.ask("PATCH", f"/events/{season.events[1]}", {"status": "cancelled"})
    site.node.advance(1)
    season.admin.cancel(orders[2]["order_id"])
    for _ in range(2):
        site.settle()
    assert (season.statuses()[0], season.refunded()) == ("confirmed", 4 * PRICE)
    check_books(site)


def test_a_basket_of_other_seats_is_paid_together_or_given_up(site):
    season = Season(site, 2)
    for event, seat in zip(season.events, ("S-A-1", "S-A-2"), strict=True):
        site.hold(season.browser, event, [seat])
    home = season.browser.get(site.servers[0]).text
    season.checkout = re.search(r'/holds/\w+,\w+', home)[0]
    page = season.open_page()
    assert season.open_page() == page
    site.post(f"{season.checkout}/release", None, season.browser)
    assert "has expired" in site.pay(page).text
    assert all(season.admin.live_holds(event) == [] for event in season.events)


@pytest.mark.parametrize("is_taken", [False, True])
def test_late_money_buys_all_dates_or_goes_back_whole(site, is_taken):
    season = Season(site).hold().buy("debit")
    site.advance(LOCK)
    if is_taken:
        season.admin.call("POST", f"/events/{season.events[1]}/blocks",
                          {"seat_ids": season.orders()[1]["seat_ids"], "blocked": True})
    site.advance(3 * DAY)
    for _ in range(2):
        site.settle()
    assert (season.statuses().count("confirmed"), season.refunded()) == (
        (0, 3 * PRICE) if is_taken else (3, 0))
    check_books(site)


@pytest.mark.slow_except("9")
@pytest.mark.parametrize("step", [9, 1])
def test_a_shop_that_dies_at_any_line_leaves_no_half_season(site, step):
    for lines in itertools.count(1, step):
        season = Season(site, 2).hold()
        site.pay(season.open_page())
        site.node.ask("PATCH", f"/events/{season.events[lines % 2]}", {"status": "cancelled"})
        has_survived = site.post("/job", lines=lines)
        for _ in range(2):
            site.post("/job", server=1)
        assert ("confirmed" in season.statuses(), season.refunded()) == (False, 2 * PRICE), lines
        site.take_notices()
        if has_survived:
            break
    assert lines > 40
    check_books(site)


@pytest.mark.parametrize(("evidence", "refunded"), [
    ("losing_evidence", 0), ("winning_evidence", 3 * PRICE)])
def test_a_chargeback_reaches_every_date(site, evidence, refunded):
    season = Season(site).hold().buy("createDispute")
    site.advance(5)
    site.settle()
    assert all(order.get("disputed") for order in season.orders())
    site.decide(season.at_stripe("disputes")[0], evidence)
    site.settle()
    season.cancel()
    assert season.refunded() == refunded
    check_books(site)


def test_the_guides_renewal_is_paid_like_a_season(site):
    season = Season(site)
    exec(re.findall(r"```python\n(.*?)```", GUIDE, re.S)[-1].replace("30 * ", "9 * "), {
        "hold_season": basket.hold_season, "cashier": site.node.seller, "user_id": season.user,
        "event_ids": season.events, "seat_ids": ["S-A-7"], "notes_of": basket.notes_of})
    season.checkout = re.search(r"/holds/[\w,]+", season.browser.get(site.servers[0]).text)[0]
    abandoned = season.open_page()
    site.advance(2 * LOCK)
    site.settle()
    assert "has expired" in site.pay(abandoned).text and season.statuses() == ["pending"] * 3
    assert season.buy().statuses() == ["confirmed"] * 3
    assert len({order["metadata"]["sale_holds"] for order in season.orders()}) == 1
    check_books(site)


def test_a_basket_is_refused_at_once_while_another_window_pays_for_a_part(site):
    season = Season(site).hold()
    whole = season.checkout
    season.checkout = "/holds/" + whole.split(",")[1]
    season.open_page()
    season.checkout = whole
    assert season.open_page().endswith(whole)
    holds = [hold for event in season.events for hold in season.admin.live_holds(event)]
    assert sorted(hold["status"] for hold in holds) == ["held", "held", "payment_pending"]
    site.post(f"{whole}/release", None, season.browser)
    assert all(season.admin.live_holds(event) == [] for event in season.events)


def test_a_free_date_goes_with_its_season(site):
    season = Season(site)
    site.node.ask("PATCH", f"/events/{season.events[0]}", {"prices": {"*": 0}})
    assert season.hold().open_page() == season.open_page()
    site.post(f"{season.checkout}/release", None, season.browser)
    assert "confirmed" not in season.statuses()


def test_a_small_dispute_goes_to_a_date_that_has_its_money(site):
    season = Season(site, 2).hold().buy()
    first, second = sorted(season.orders(), key=lambda order: order["payment"]["payment_id"])
    season.admin.cancel(first["order_id"])
    site.settle()
    named = [basket.disputed_payment(site.node.seller, first["payment"]["reference"], "dp", amount)
             for amount in (PRICE, PRICE + 1)]
    assert named == [second["payment"]["payment_id"], first["payment"]["payment_id"]]


def test_a_debit_is_not_polled_and_its_failure_ends_the_locks(site):
    season = Season(site).hold().buy("debitFail")
    assert int(site.post("/job").text) == 0 and season.statuses() == ["pending"] * 3
    page = site.stripe_list("events", "&type=checkout.session.completed")[-1]["data"]
    assert site.deliver({"id": "e", "type": "checkout.session.async_payment_failed", "data": page})
    assert season.statuses() == ["failed"] * 3


def test_a_buyer_can_pay_after_a_500_that_stripe_repeats(site):
    season = Season(site, 1).hold()
    refused = site.check_out(season.browser, season.checkout, headers={"Stripe-Fails": "1"})
    assert refused.headers["Location"] == season.checkout and season.statuses() == ["failed"]
    assert season.buy().statuses() == ["confirmed"]


OLD_SHOP = """
import json, os, sqlite3, sys
import holdfast, holdfast_till, stripe
url, key, stripe.api_base, stripe.api_key, left, *events = sys.argv[1:]
left, database = int(left), sqlite3.connect("till.db", isolation_level=None)
database.execute("CREATE TABLE IF NOT EXISTS till (key PRIMARY KEY, json)")

class Till:
    def load(self, key):
        row = database.execute("SELECT json FROM till WHERE key = ?", [key]).fetchone()
        return row and json.loads(row[0])
    def save(self, record):
        global left
        if (left := left - 1) == 0:
            os._exit(9)
        database.execute("REPLACE INTO till VALUES (?, ?)", [record["key"], json.dumps(record)])
        return True
    def unfinished(self, kind):
        records = [json.loads(row[0]) for row in database.execute("SELECT json FROM till")]
        return [one for one in records if one["kind"] == kind and not one["done"]]
    def charge(self, sale):
        return stripe.PaymentIntent.create(
            amount=sale["amount"], currency="eur", payment_method="pm_card_visa", confirm=True,
            allowed_payment_method_types=["card"], metadata={"key": sale["key"]},
            idempotency_key=sale["key"]).id
    def find_charge(self, sale):
        return next((one.id for one in stripe.PaymentIntent.list(limit=100)
                     if getattr(one.metadata, "key", "") == sale["key"]), None)
    def refund(self, refund):
        stripe.Refund.create(payment_intent=refund["charge"], amount=refund["amount"],
                             metadata={"key": refund["key"]}, idempotency_key=refund["key"])
    def find_refunds(self, charge):
        refunds = stripe.Refund.list(payment_intent=charge)
        return {one.metadata["key"]: one.amount for one in refunds}

client, till = holdfast.Client([url], key), Till()
if events:
    holdfast_till.take_payment(client, till, {
        "key": events[0], "user_id": events[0], "reference": "Season", "parts": [
            {"event_id": event, "hold": {"pick": {"quantity": 1}}} for event in events]})
for sale in till.unfinished("sale"):
    holdfast_till.take_payment(client, till, sale)
holdfast_till.pay_refunds(client, till)
assert not any(till.unfinished(kind) for kind in ("sale", "refund", "payment"))
"""


def test_a_till_of_the_last_release_finishes_its_records_as_the_changelog_says(tmp_path, release):
    with contextlib.ExitStack() as stack:
        site = Site(tmp_path, stack)

        def old_shop(saves, *events):
            return subprocess.run(
                [sys.executable, "-c", OLD_SHOP, site.node.url, site.node.keys["seller"],
                 site.stripe_url, STRIPE_KEY, str(saves), *events], cwd=tmp_path, check=False,
                env={"PYTHONPATH": release / "Sources/Clients/python", "PATH": PROGRAMS}).returncode

        sold = []
        for saves in itertools.count(2):
            events = Season(site, 2).events
            has_died = old_shop(saves, *events)
            assert has_died in (0, 9) and old_shop(0) == 0
            sold += [order for event in events for order in site.node.admin.event_orders(event)]
            if not has_died:
                break
        assert saves > 4 and {order["status"] for order in sold} == {"confirmed"}
        # The till records a payout before it makes it, so only its record knows of this one.
        site.node.admin.cancel(sold[0]["order_id"])
        assert [old_shop(2), old_shop(0)] == [9, 0]
        for order in sold[2:]:
            site.node.admin.cancel(order["order_id"])
        assert site.post("/job").ok
        assert len(site.stripe_list("refunds")) == len(sold) - 1
        check_books(site)
