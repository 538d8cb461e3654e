"""Real payment forms: Stripe's with cards, 3-D Secure and iDEAL, and Razorpay's window. Stand-ins
take the providers' place, and `holdfast-payments` speaks to them as it would to the real ones."""

import re

import pytest
from buyers_page import (
    choose,
    on_both,
    open_event,
    reserve_best,
    see_seats,
    see_ticket,
    see_uncovered,
)
from paid_shop import open_shop
from playwright.sync_api import expect
from shows import HALL, PRICES
from visit import check_accessibility

PAYS, HAS_NO_MONEY, ASKS = "Card 4242", "Card 9995", "Card 3220"
WAYS_TO_PAY = "Secure payment input frame"
# The browser looks for an icon at the stand-in's bank, and needs a key there.
NO_ICON = 401


@pytest.fixture(scope="module")
def shop(request, tmp_path_factory):
    provider = getattr(request, "param", "stripe")
    with open_shop(tmp_path_factory.mktemp(provider), provider) as shop:
        yield shop


def stripe_form(page):
    return page.frame_locator(f"iframe[title='{WAYS_TO_PAY}']")


def reserve(page, *seats):
    choose(page, *seats)
    page.get_by_role("button", name=f"Reserve {len(seats)} seat").click()
    see_seats(page, *seats)


def pay_with(page, way):
    stripe_form(page).get_by_label(way).check()
    page.get_by_role("button", name="Pay €").click()


def see_clean_address(page):
    """What names the payment has left the address and the history."""
    assert "payment_intent" not in page.url, page.url
    assert page.evaluate("performance.getEntriesByType('navigation').length") == 1


@pytest.mark.slow
def test_stripes_form_keeps_its_input_while_the_basket_changes(browser, shop):
    """The form keeps what was entered while seats come and go."""
    event = shop.make_event("Card", HALL, PRICES)
    scripts = []
    with open_event(browser, shop, event) as page:
        page.on("request", lambda request: scripts.append(request.url)
                if request.resource_type == "script" and shop.url not in request.url else None)
        choose(page, 1, 2)
        assert not scripts, f"loaded before anybody pays: {scripts}"
        page.get_by_role("button", name="Reserve 2 seats").click()
        stripe_form(page).get_by_label(PAYS).check()
        check_accessibility(page, "Stripe's form")
        page.get_by_role("button", name="Remove Stalls, row A, seat 2").click()
        page.get_by_role("button", name="Pay €45").wait_for()
        choose(page, 3)
        page.get_by_role("button", name="Add 1 seat").click()
        assert stripe_form(page).get_by_label(PAYS).is_checked()
        page.get_by_text("Name and email (optional)").click()
        page.get_by_label("Email", exact=True).fill("ann@example.com")
        page.get_by_role("button", name="Pay €90").click()
        see_ticket(page, 1, 3)


@pytest.mark.slow
@pytest.mark.parametrize("shop", ["stripe", "razorpay"], indirect=True)
@on_both
def test_pay_is_in_view_with_each_providers_form(browser, shop, phone):
    event = shop.make_event("Fold", HALL, PRICES)
    with open_event(browser, shop, event, phone=phone, locale="de-DE") as page:
        reserve_best(page, phone, 10)
        expect(page.locator(".form > .hint[role=status]")).to_have_count(0)
        see_uncovered(page.locator("#pay"))


def test_a_declined_card_is_explained_and_another_one_pays(browser, shop):
    """The buyer reads why, and pays with another card."""
    event = shop.make_event("Declined", HALL, PRICES)
    with open_event(browser, shop, event, refusals=[402]) as page:
        reserve(page, 1)
        stripe_form(page).get_by_label(PAYS).wait_for()
        page.get_by_role("button", name="Pay €45").click()
        page.get_by_text("Please choose a way to pay").wait_for()
        for _ in range(2):
            pay_with(page, HAS_NO_MONEY)
            page.get_by_text("there isn’t enough money on the card").wait_for()
            see_seats(page, 1)
        check_accessibility(page, "a declined payment")
        other = page.context.new_page()
        other.goto(page.url)
        see_seats(other, 1)
        pay_with(other, HAS_NO_MONEY)
        other.get_by_text("there isn’t enough money on the card").wait_for()
        # Each payment has a key of its own, and this tab knows of the other's.
        page.bring_to_front()
        pay_with(page, PAYS)
        see_ticket(page, 1)
        see_ticket(other, 1)


def test_3d_secure_can_fail_be_resumed_and_succeed(browser, shop):
    """The first time the buyer fails to prove who he is; he also comes back without an answer."""
    event = shop.make_event("Secure", HALL, PRICES)
    with open_event(browser, shop, event, refusals=[402, NO_ICON]) as page:
        reserve(page, 1)
        pay_with(page, ASKS)
        page.get_by_role("link", name="Fail test payment").click()
        page.get_by_text("The payment wasn’t approved").wait_for()
        see_clean_address(page)
        pay_with(page, ASKS)
        page.get_by_role("heading", name="Test bank").wait_for()
        page.goto(f"{shop.url}/#event/{event}")
        page.get_by_text("Please approve this payment").wait_for()
        page.get_by_text("Don’t want to pay this way?").click()
        page.get_by_text("To keep these seats and pay another way").wait_for()
        check_accessibility(page, "a payment to approve")
        page.get_by_role("link", name="Approve payment").click()
        page.get_by_role("link", name="Authorize test payment").click()
        see_ticket(page, 1)
        see_clean_address(page)


@pytest.mark.slow
def test_an_ideal_payment_returns_to_the_ticket_in_every_tab(browser, shop):
    """Another tab looks on, and hears of the order first. Another browser is told where the ticket
    is."""
    event = shop.make_event("Redirect", HALL, PRICES)
    with open_event(browser, shop, event, refusals=[NO_ICON]) as page:
        reserve(page, 1)
        other = page.context.new_page()
        other.goto(page.url)
        see_seats(other, 1)
        page.bring_to_front()
        pay_with(page, "iDEAL")
        other.get_by_text("Please approve this payment").wait_for()

        def wait_for_other(route):
            see_ticket(other, 1)
            route.continue_()

        page.route(f"**/events/{event}", wait_for_other)
        page.get_by_role("link", name="Authorize test payment").click()
        see_ticket(page, 1)
        see_ticket(other, 1)
    with open_event(browser, shop, event) as page:
        page.goto(f"{shop.url}/?payment_intent=pi_1&payment_intent_client_secret=pi_1_secret_2")
        page.get_by_text("your ticket is in the browser where you chose your seats").wait_for()
        see_clean_address(page)


@pytest.mark.slow
def test_a_payment_form_that_fails_to_load_can_be_retried(browser, shop):
    """The provider's script doesn't come at first."""
    event = shop.make_event("Blocked", HALL, PRICES)
    # The page has a module of the same name.
    provider_script = re.compile("(?<!/pages/payment)/stripe.js$")
    with open_event(browser, shop, event, refusals=[503]) as page:
        page.route(provider_script, lambda route: route.fulfill(status=503))
        reserve(page, 1)
        page.get_by_text("The payment form isn’t available right now").wait_for()
        check_accessibility(page, "a form that is missing")
        page.unroute(provider_script)
        page.get_by_role("button", name="Try again").click()
        pay_with(page, PAYS)
        see_ticket(page, 1)


@pytest.mark.slow
def test_a_rejected_request_is_not_called_a_declined_card(browser, shop):
    """The provider has rejected the request, so nobody says that the card was declined."""
    event = shop.make_event("Refused", HALL, PRICES)
    with open_event(browser, shop, event, refusals=[422]) as page:
        page.route("**/commit", lambda route: route.fulfill(
            status=422, json={"code": "payment_refused", "detail": "Rejected."}))
        reserve(page, 1)
        pay_with(page, PAYS)
        page.get_by_text("because of a problem on our side").wait_for()
        see_seats(page, 1)
        page.unroute("**/commit")
        pay_with(page, PAYS)
        see_ticket(page, 1)


@pytest.mark.parametrize("shop", ["razorpay"], indirect=True)
def test_razorpays_window_can_be_closed_fail_and_succeed(browser, shop):
    """Razorpay's window is closed at first, then a payment fails in it, then one succeeds."""
    event = shop.make_event("Window", HALL, PRICES, currency="INR")
    with open_event(browser, shop, event, refusals=[400]) as page:
        reserve(page, 1)
        window = page.frame_locator("iframe[title='Razorpay Checkout']")
        page.get_by_text("You’ll pay in a secure Razorpay window").wait_for()
        page.get_by_role("button", name=re.compile("^Pay ")).click()
        window.get_by_role("button", name="Close").click()
        page.get_by_text("Your seats are reserved until").wait_for()
        check_accessibility(page, "a closed payment window")
        page.reload()
        page.get_by_role("button", name="Open the payment window").click()
        window.get_by_role("button", name="Let the payment fail").click()
        window.get_by_role("button", name="Pay", exact=True).click()
        see_ticket(page, 1)


@pytest.mark.slow
@pytest.mark.parametrize("shop", ["razorpay"], indirect=True)
def test_razorpay_brings_buyers_back_in_instagrams_browser(browser, shop):
    event = shop.make_event("In an app", HALL, PRICES, currency="INR")
    with open_event(browser, shop, event, user_agent="Mozilla/5.0 Instagram 309.0") as page:
        reserve(page, 1)
        page.get_by_role("button", name=re.compile("^Pay ")).click()
        window = page.frame_locator("iframe[title='Razorpay Checkout']")
        with page.expect_response("**/payments/window/return"):
            window.get_by_role("button", name="Pay", exact=True).click()
        see_ticket(page, 1)
        see_clean_address(page)


@pytest.mark.slow
def test_stripes_form_leaves_out_vouchers_and_blik(browser, shop):
    with open_event(browser, shop, shop.make_event("Vouchers", HALL, PRICES)) as page:
        reserve(page, 1)
        page.locator(f"iframe[title='{WAYS_TO_PAY}']").wait_for()
        excluded = page.locator("html").get_attribute("data-excluded-methods").split()
        assert {"blik", "boleto", "oxxo"} <= set(excluded)
