"""The buyer's page judges events by the server's clock, and not by the buyer's."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from dev import DAY, dev_node
from playwright.sync_api import expect
from visit import visit

CASH = {"method": "cash", "reference": "R-1", "amount": 4500, "currency": "EUR"}


@pytest.fixture
def dev():
    with dev_node() as node:
        yield node


def sign_in(page, dev):
    page.set_extra_http_headers({"Authorization": f"Bearer {dev.keys['buyer']}"})


def remember(page, order):
    purchase = {"key": "k", "event": order["event_id"], "order": order["order_id"]}
    page.evaluate("import('/pages/buyer/memory.js').then((memory) => "
                  f"memory.remember({json.dumps(purchase)}))")


def test_the_list_the_shelf_and_the_ticket_follow_an_advanced_clock(browser, dev):
    order = dev.buy(dev.event(), paid=CASH)
    dev.event(name="Hamlet", on_sale_at=dev.later(DAY), starts_at=dev.later(90 * DAY))
    dev.advance(41 * DAY)
    url = f"{dev.url}/#order/{order['order_id']}"
    with visit(browser, "about:blank", refusals=[404, 410]) as page:
        sign_in(page, dev)
        page.goto(url)
        expect(page.locator("main")).to_contain_text("This event is over.")
        remember(page, order)
        page.goto(dev.url)
        expect(page.locator(".shelf .void")).to_contain_text("Over")
        expect(page.locator(".events .price")).to_contain_text("45")


def test_a_buyers_wrong_clock_does_not_void_their_ticket(browser, dev):
    order = dev.buy(dev.event(), paid=CASH)
    with visit(browser, dev.url, refusals=[404]) as page:
        sign_in(page, dev)
        remember(page, order)
        page.clock.set_system_time(datetime.now(UTC) + timedelta(days=30))
        page.reload()
        expect(page.locator(".shelf .card")).to_have_class("card")
