"""The example shop loses sales whose webhooks never came, and the repair finds them at Stripe."""

import contextlib
import csv
import io
import json
from pathlib import Path

import pytest
import requests
from example_site import Site, stripes_export


class Sale:
    def __init__(self, site: Site) -> None:
        self.site, self.event = site, site.node.event()
        self.browsers: dict[str, requests.Session] = {}

    def check_out(self, user: str, *numbers: int) -> str:
        browser = self.browsers[user] = self.site.log_in(user)
        checkout = self.site.hold(browser, self.event, [f"S-A-{number}" for number in numbers])
        page = self.site.post(checkout, {"amount": 4500 * len(numbers)}, browser)
        return str(page.headers["Location"])

    def buyers(self) -> list[tuple[str, list[str]]]:
        orders = self.site.node.admin.event_orders(self.event, status="confirmed")
        return sorted((order["user_id"], order["seat_ids"]) for order in orders)


def export_as(form: str, site: Site) -> str:
    charges = site.stripe("/charges")
    if form != "own":
        return str(stripes_export(site.stripe_url) if form == "dashboard" else json.dumps(charges))
    keys = ["payment_id", "event_id", "seat_ids", "user_id"]
    rows = [["reference", "amount", "currency", "refund_of", *keys]]
    for one in charges["data"]:
        names = [one["metadata"][key] for key in keys]
        rows.append([one["payment_id"], f"{one['amount'] / 100:.2f}", "EUR", "", *names])
        if refunded := one["amount_refunded"]:
            rows.append(["re_1", f"{refunded / 100:.2f}", "EUR", one["payment_id"]])
    csv.writer(text := io.StringIO()).writerows(rows)
    return text.getvalue()


@pytest.mark.slow_except("dashboard")
@pytest.mark.parametrize("form", ["dashboard", "stand-in", "own"])
def test_paid_seats_come_back_from_stripes_export_alone(tmp_path: Path, form: str) -> None:
    with contextlib.ExitStack() as stack:
        site = Site(tmp_path, stack)
        sale, export = Sale(site), tmp_path / "payments"
        pages = {"ann": sale.check_out("ann", 1)}
        site.back_up()
        pages |= {"bob": sale.check_out("bob", 2, 3), "cy": sale.check_out("cy", 4)}
        payments = {user: site.pay(page) for user, page in pages.items()}
        assert "is confirmed" in site.land(sale.browsers["bob"], payments["bob"]).text
        refunded = site.stripe_list("payment_intents")[2]["id"]
        site.stripe("/v1/refunds", {"payment_intent": refunded})
        unpaid = sale.check_out("dee", 5)

        assert site.post("/commands/close").ok
        site.restore()
        export.write_text(export_as(form, site))
        assert "has expired" in site.pay(unpaid).text
        repair = ["order", "compare", export, "--apply", "--seller", "seller"]
        key = tmp_path / "repair-key"
        done = site.holdfast(*repair, key_file=key)
        assert done.returncode == 3 and "1 line needs" in done.stdout, done.stdout
        assert "of it was refunded" in done.stdout and "Send its tickets" in done.stdout
        assert site.holdfast(*repair, "--unlock", key_file=key).returncode == 3

        for user, payment in payments.items():
            site.land(sale.browsers[user], payment)
        site.settle()
        assert sale.buyers() == [("ann", ["S-A-1"]), ("bob", ["S-A-2", "S-A-3"])]
        assert [one["payment_intent"] for one in site.stripe_list("refunds")] == [refunded]
        answers = [site.hold(site.log_in("eve"), sale.event, [seat]) for seat in ("S-A-4", "S-A-5")]
        assert [answer.startswith("/holds/") for answer in answers] == [False, True]
        done = site.holdfast("reconcile", export)
        assert (done.returncode, done.stdout) == (0, "")

        assert site.holdfast("event", "unblock", sale.event, "S-A-4").returncode == 0
        assert site.hold(site.log_in("eve"), sale.event, ["S-A-4"]).startswith("/holds/")

        orders = site.node.admin.event_orders(sale.event)
        (bob,) = [one for one in orders if one["user_id"] == "bob"]
        site.node.admin.cancel(bob["order_id"])
        site.settle()
        assert [one["amount"] for one in site.stripe_list("refunds")] == [4500, 9000]


def test_disputes_and_refunds_reach_an_order_that_was_booked_again(tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        site = Site(tmp_path, stack)
        sale, export = Sale(site), tmp_path / "payments"
        site.back_up()
        site.pay(sale.check_out("ann", 1), "createDispute")
        site.pay(sale.check_out("bob", 2))
        site.restore()
        export.write_text(export_as("dashboard", site))
        key = tmp_path / "repair-key"
        repair = ["order", "compare", export, "--apply", "--seller", "seller"]
        assert site.holdfast(*repair, key_file=key).returncode == 0

        def waits() -> list[str]:
            site.settle()
            return sorted(refund["waits_for"] for refund in site.node.seller.owed_refunds())

        site.advance(5)
        site.stripe("/dashboard/balance", {"available": 0})
        for order in site.node.admin.event_orders(sale.event):
            site.node.admin.cancel(order["order_id"])
        assert waits() == waits() == ["dispute", "provider"]
        site.stripe("/dashboard/balance", {"available": 10**9})
        assert waits() == ["dispute"]


def test_a_charge_without_seats_is_listed_with_its_reference(tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        site = Site(tmp_path, stack)
        sale, export = Sale(site), tmp_path / "payments"
        site.back_up()
        site.pay(sale.check_out("ann", 1))
        site.restore()
        export.write_text(export_as("dashboard", site).replace('"[""S-A-1""]"', ""))
        done = site.holdfast("order", "compare", export, key_file=tmp_path / "repair-key")
        (intent,) = site.stripe_list("payment_intents")
        assert f"not_restored  {intent['id']}" in done.stdout and "ask the buyer" in done.stdout


def test_the_shop_refunds_an_order_that_was_booked_after_the_lock(tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        site = Site(tmp_path, stack)
        sale, export = Sale(site), tmp_path / "payments"
        sale.check_out("ann", 1)
        site.back_up()
        (hold,) = site.node.seller.live_holds(sale.event, "ann")
        site.post(f"/holds/{hold['hold_id']}/release", None, sale.browsers["ann"])
        site.pay(sale.check_out("bob", 1))
        site.restore()
        export.write_text(export_as("dashboard", site))
        repair = ["order", "compare", export, "--apply", "--seller", "seller"]
        done = site.holdfast(*repair, "--unlock", key_file=tmp_path / "repair-key")
        assert done.returncode == 3 and "not_restored" in done.stdout

        site.holdfast("order", "release", site.node.admin.user_orders("ann")[0]["order_id"])
        assert site.holdfast(*repair).returncode == 0
        site.node.admin.cancel(site.node.admin.user_orders("bob")[0]["order_id"])
        site.settle()
        assert [one["amount"] for one in site.stripe_list("refunds")] == [4500]
