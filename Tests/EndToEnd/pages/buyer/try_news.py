"""Buyers learn at once of a lost seat, a changed show, and a browser that is too old."""

import json

import pytest
from buyers_page import await_poll, basket, choose, open_event, reserve, see_seats, see_ticket
from embedding import Site, await_event, element
from playwright.sync_api import expect
from seat_maps import FIND_PATCHES, SEAT_COLOUR
from shows import HALL, PRICES, take
from visit import check_accessibility, visit

CHOSEN_COLOUR = "#111827"
SAFARI_16_4 = "delete Map.groupBy; delete Object.groupBy;"
SAFARI_16_3 = SAFARI_16_4 + """delete Document.prototype.adoptedStyleSheets;
    delete ShadowRoot.prototype.adoptedStyleSheets;
    window.CSSStyleSheet = function () { throw new TypeError("Illegal constructor"); };"""


@pytest.fixture(scope="module")
def site():
    with Site() as site:
        yield site


@pytest.fixture(scope="module")
def cluster(start_cluster, site):
    cluster = start_cluster(node_count=1)
    settings = {"open_sales": True, "cors_origins": [site.origin]}
    cluster.reconfigure('"open_sales": true', json.dumps(settings)[1:-1])
    return cluster


@pytest.fixture
def event(cluster):
    return cluster.make_event("Lear", HALL, PRICES)


def move(cluster, event, **fields):
    cluster.ask("PATCH", f"/events/{event}", {"starts_at": "2087-02-20T12:00:00Z", **fields})


def news(page):
    return page.get_by_role("alert").filter(has_text="20 Feb")


def test_a_lost_seat_is_replaced_at_once_and_above_a_phones_sheet(browser, cluster):
    event = cluster.make_event("Lear", HALL[:1], {"*": 4500})
    with open_event(browser, cluster, event, phone=True) as page:
        page.set_viewport_size({"width": 375, "height": 600})

        def patch(colour):
            return page.wait_for_function(
                f"() => ({FIND_PATCHES})(document.querySelector('canvas'), '{colour}')[0]"
            ).json_value()

        page.locator("canvas.whole").wait_for()
        (left, top), (right, bottom) = patch(SEAT_COLOUR)
        page.mouse.click((left + right) / 2, (top + bottom) / 2)
        page.get_by_label("Remove Stalls, row A, seat 1").wait_for()
        take(cluster, event, 1)
        page.get_by_text("No longer available: Stalls, row A, seat 1.").wait_for()
        (_, top), (_, bottom) = patch(CHOSEN_COLOUR)
        assert 0 < top < bottom < page.locator(".chosen").bounding_box()["y"]


@pytest.mark.slow
def test_a_buyers_own_hold_is_not_taken_for_a_lost_seat(browser, cluster, event):
    with open_event(browser, cluster, event) as page:
        choose(page, 1)
        other = page.context.new_page()
        other.goto(page.url)
        reserve(other, 1)
        see_seats(page, 1)
        expect(page.locator(".chosen")).to_be_hidden()


def test_a_basket_follows_its_show_and_keeps_the_payment_form(browser, cluster, event):
    with open_event(browser, cluster, event, phone=True) as page:
        reserve(page, 1)
        card = basket(page).get_by_role("radio").last
        card.check()
        move(cluster, event, name="Hamlet", prices={"*": 5000}, max_seats_per_user=2)
        expect(news(page)).to_be_in_viewport(ratio=1)
        expect(news(page)).to_contain_text("prices have changed")
        expect(basket(page)).to_contain_text("20 Feb")
        expect(page.locator("h1")).to_have_text("Hamlet")
        expect(card).to_be_checked()
        check_accessibility(page, "a changed show")
        page.get_by_role("button", name="OK", exact=True).click()
        expect(news(page)).to_be_hidden()
        choose(page, 2, 3)
        expect(page.locator("#hold")).to_have_text("Add 1 seat · €50")


@pytest.mark.slow
def test_a_streaming_page_learns_of_its_halls_new_time_zone_and_address(browser, cluster, event):
    venue = f"/venues/{cluster.ask('GET', f'/events/{event}')['venue_id']}"
    with open_event(browser, cluster, event) as page:
        # Only an open stream brings this.
        choose(page, 1)
        take(cluster, event, 1)
        page.get_by_text("No longer available").wait_for()
        cluster.ask("PATCH", venue, {"time_zone": "Asia/Tokyo", "address": "1 Dairy Lane"})
        for text in ("17 Jan", "1 Dairy Lane"):
            expect(page.locator(".changed")).to_contain_text(text)


def test_a_move_that_the_page_has_missed_stops_the_payment_once(browser, cluster, event):
    with visit(browser, "about:blank", refusals=[404, 503]) as page:
        page.route("**/stream", lambda route: route.abort())
        page.goto(f"{cluster.url}/#event/{event}")
        reserve(page, 1)
        move(cluster, event)
        page.locator("#pay").click()
        basket(page).get_by_text("check the new date").wait_for()
        assert not cluster.ask("GET", f"/events/{event}/orders")["data"]
        page.locator("#pay").click()
        see_ticket(page, 1)
        expect(news(page)).to_be_visible()


@pytest.mark.slow_except("crowd")
@pytest.mark.parametrize("place", ["crowd", "line", "presale"])
def test_a_page_without_a_stream_learns_of_a_move(browser, cluster, event, place):
    address = f"{cluster.url}/#event/{event}"
    if place == "line":
        cluster.ask("PUT", f"/events/{event}/queue", {"state": "open", "rate_per_second": 1})
    if place == "presale":
        cluster.ask("PUT", f"/events/{event}/allotments/club", {"code": "FRIENDS-2087"})
        address += "/presale/club/FRIENDS-2087"
    with visit(browser, "about:blank", refusals=[404, 429]) as page:
        page.clock.install()
        page.route("**/stream", lambda route: route.fulfill(status=429, json={}))
        page.goto(address)
        page.locator("#join, canvas").wait_for()
        move(cluster, event)
        await_poll(page, news(page))


@pytest.mark.slow
def test_enter_leads_through_the_checkout_and_a_held_key_does_not_pay(browser, cluster, event):
    with open_event(browser, cluster, event) as page:
        reserve(page, 1)
        basket(page).locator("summary").click()
        basket(page).locator("[autocomplete=name]").focus()
        page.keyboard.type("Ada\nada@\n")
        expect(basket(page).locator("[aria-invalid=true]")).to_be_focused()
        page.keyboard.type("example.org")
        for _ in range(2):
            page.keyboard.down("Enter")
        page.keyboard.up("Enter")
        expect(page.locator("#pay:not([aria-busy])")).to_be_focused()
        page.keyboard.press("Enter")
        see_ticket(page, 1)


@pytest.mark.slow
def test_the_embedded_map_works_in_the_oldest_browser_and_tells_of_a_move(
        browser, cluster, site, event):
    with site.showing(browser, cluster.url, "") as (page, frame):
        page.add_init_script(SAFARI_16_4)
        page.goto(site.publish(cluster.url, element(event)))
        frame.locator("canvas.whole").wait_for()
        move(cluster, event, prices={"*": 5000})
        expect(frame.locator(".legend")).to_contain_text("€50")
        expect(news(frame)).to_contain_text("prices have changed")


@pytest.mark.slow
def test_an_older_browser_is_told_so(browser, cluster, site, event):
    with visit(browser, "about:blank", phone=True) as page:
        page.add_init_script(SAFARI_16_3)
        page.goto(site.publish(cluster.url, element(event)))
        await_event(page, "error", code="unsupported_browser")
        expect(page.get_by_role("alert")).to_contain_text("too old")
        page.goto(cluster.url)
        expect(page.get_by_role("alert")).to_contain_text("too old")
