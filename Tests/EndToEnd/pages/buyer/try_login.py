"""The buyer's page behind a shop's login and rate limits."""

import json
import re

import pytest
from buyer_tokens import accept_tokens, token
from buyers_page import buy, choose, open_event, press, see_ticket
from controls import see
from playwright.sync_api import expect
from shows import HALL, PRICES
from visit import visit

UNPAID = {"calls": "unpaid_seats", "by": "user", "quota": 3, "window_seconds": 86400}


@pytest.fixture(scope="module")
def closed(start_cluster):
    return accept_tokens(start_cluster(node_count=1), open_sales=False)


@pytest.fixture(scope="module")
def readable(start_cluster):
    shop = accept_tokens(start_cluster(node_count=1), open_sales=False)
    settings = '"open_reads": true, "sends_mail": true'
    shop.reconfigure('"limits": [', f'{settings}, "limits": [{json.dumps(UNPAID)},')
    return shop


def signed_in(browser, shop, user, refusals=()):
    event = shop.make_event(user, HALL, PRICES)
    return open_event(browser, shop, f"{event}/token/{token(user)}", refusals)


def begin_payment(page):
    choose(page, 1)
    press(page, "Reserve 1 seat")
    page.get_by_label("Test card that needs approval").check()
    press(page, "Pay €45")


def bank_of(page):
    return page.get_by_role("link", name="Approve payment").evaluate("link => link.href")


def expire_token(page):
    """From now on, the server gets an expired token in place of the page's."""
    def swap(route):
        headers = route.request.headers
        if "authorization" in headers:
            headers["authorization"] = f"Bearer {token(exp=1)}"
        route.continue_(headers=headers)
    with page.expect_response(lambda one: one.status == 401 and one.url.endswith("/commit")):
        page.route("**/*", swap)


def test_open_reads_carry_no_token_and_a_ticket_opens_without_one(browser, readable):
    event = readable.make_event("Open", HALL, PRICES)
    with visit(browser, "about:blank") as page:
        requests = []
        page.on("request", lambda one: requests.append(one))
        page.goto(f"{readable.url}/#token/{token()}")
        page.locator(f"a.play[href$={event}]").click()
        order = buy(page, 1)
        signed = [one.url for one in requests if "authorization" in one.headers]
        assert signed and all(re.search("/reservations|/payment-form", one) for one in signed)
    with visit(browser, f"{readable.url}/#order/{order}", refusals=[401]) as page:
        see_ticket(page, 1)
        page.goto(f"{readable.url}/#event/{event}")
        press(page, "Reserve the best")
        see(page, "Please sign in on the seller")


def test_the_box_office_prints_a_ticket_that_nobody_can_open_without_a_key(browser, closed):
    event = closed.make_event("Printed", HALL, PRICES)
    hold = closed.client().hold(event, key="print", user_id="ann", pick={"quantity": 1})
    order = closed.ask("POST", f"/reservations/{hold['hold_id']}/commit",
                       {"idempotency_key": "print", "payment_token": "tok_visa"})["order_id"]
    with visit(browser, "about:blank") as page:
        page.goto(f"{closed.url}/organize")
        page.evaluate("key => sessionStorage.setItem('holdfast-organizer-key', key)", closed.key)
        page.goto(f"{closed.url}/organize#order/{order}")
        page.reload()
        with page.context.expect_page() as opened:
            page.get_by_role("link", name="View or print").click()
        see_ticket(opened.value, int(hold["seat_ids"][0].split("-")[-1]))


@pytest.mark.parametrize("reloads", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_open_reads_show_the_ticket_after_the_token_has_expired(browser, readable, reloads):
    with signed_in(browser, readable, f"late-{reloads}", [401]) as page:
        begin_payment(page)
        bank = bank_of(page)
        expire_token(page)
        if reloads:
            page.reload()
            see(page, "still being processed")
        page.request.get(bank)
        see_ticket(page, 1)
        see(page, "Your order is paid")


@pytest.mark.slow
def test_a_payment_that_outlives_its_token_is_not_offered_again(browser, closed):
    with signed_in(browser, closed, "late", [401]) as page:
        begin_payment(page)
        bank = bank_of(page)
        expire_token(page)
        page.request.get(bank)
        see(page, "Your sign-in")
        expect(page.locator("#pay")).to_have_count(0)
        page.reload()
        see(page, "pay a second time")
        page.unroute_all()
        page.goto(f"{page.url}/token/{token('late')}")
        see_ticket(page, 1)


@pytest.mark.slow
def test_rate_limits_during_a_payment_only_delay_the_ticket(browser, closed):
    def refuse(route):
        route.fulfill(status=429, headers={"Retry-After": "1"}, json={"code": "rate_limited"})

    with signed_in(browser, closed, "crowded", [401, 429]) as page:
        page.route("**/commit", refuse)
        begin_payment(page)
        see(page, "This is taking a little longer")
        page.unroute_all()
        bank = bank_of(page)
        for path in ("**/commit", "**/reservations/*", "**/orders/*"):
            page.route(path, refuse, times=1)
        page.reload()
        assert bank_of(page) == bank
        expect(page.locator(".alert:visible")).to_have_count(0)
        page.request.get(bank)
        see_ticket(page, 1)


@pytest.mark.slow
def test_each_seat_costs_the_quota_once_and_the_limit_is_explained(browser, readable):
    with signed_in(browser, readable, "many", [429]) as page:
        choose(page, 7, 7, 1, 2)
        press(page, "Reserve 2 seats")
        see(page, "Pay €90")
        page.reload()
        choose(page, 3)
        press(page, "Add 1 seat")
        see(page, "Pay €135")
        choose(page, 4)
        press(page, "Add 1 seat")
        see(page, "many seats without paying")
        press(page, "Pay €135")
        see_ticket(page, 1, 2, 3)
        page.go_back()
        press(page, "Reserve 1 seat")
        see(page, "Pay €45")
