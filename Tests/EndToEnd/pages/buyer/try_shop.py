"""The shop's face, a run of performances, and what a buyer needs before and after paying."""

import datetime
import re

import pytest
from buyers_page import (
    NO_ROOM,
    basket,
    buy,
    choose,
    on_both,
    open_event,
    press,
    reserve_best,
    see_seats,
    see_ticket,
    see_uncovered,
)
from controls import see
from network import Network
from playwright.sync_api import expect
from qr_codes import decode
from shows import HALL, PRICES, codes_of, make_show, sell
from visit import check_accessibility, visit


@pytest.fixture(scope="module")
def theatre(start_cluster):
    """The demo, as `scripts/cluster up` opens it for people."""
    return start_cluster(
        node_count=1, environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})


def in_hours(hours):
    time = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours)
    return f"{time:%Y-%m-%dT%H:%M:%SZ}"


@pytest.mark.slow_except("phone")
@on_both
def test_a_buyer_sees_the_seller_and_the_play_and_leaves_an_address(browser, theatre, phone):
    with visit(browser, theatre.url, phone, [NO_ROOM]) as page:
        expect(page.get_by_role("banner")).to_have_text("The Lantern Theatre")
        expect(page.locator(".events h2")).to_have_text([
            "Ghost Stories Till Dawn", "The Tempest", "The Importance of Being Earnest",
            "The Snow Queen"])
        expect(page.get_by_role("link", name="boxoffice@")).to_have_attribute(
            "href", "mailto:boxoffice@lantern.example")
        for picture in (page.locator("#shop img"), page.locator(".play img").first):
            assert picture.evaluate("one => one.decode().then(() => one.naturalWidth)")
        check_accessibility(page, "the theatre's plays")
        dates = page.get_by_role("link", name="The Tempest")
        expect(dates).to_have_count(6)
        dates.nth(1 + phone).click()
        for text in ("A storm, a shipwreck", "12 Harbour Street", "Prices include VAT"):
            see(page.locator("main"), text)
        expect(page.locator(".fares div")).to_have_text(["Adult€30 – €45", "Under 16€15 – €22"])
        expect(page.locator(".others a")).to_have_count(5)
        press(page, "Read more")
        check_accessibility(page, "a play")
        assert page.evaluate("document.documentElement.scrollWidth") == page.viewport_size["width"]
        press(page, "Reserve the best 2 seats")
        for name in ("Terms and conditions", "Privacy policy"):
            link = basket(page).get_by_role("link", name=name).get_attribute("href")
            assert page.request.get(theatre.url + link).ok
        press(page, "Pay €90")
        see(page, "Please enter your email address")
        check_accessibility(page, "the checkout that needs an address")
        page.get_by_label("Email", exact=True).fill("ann@example.org")
        press(page, "Pay €90")
        see(page.locator(".ticket"), "12 Harbour Street")
        page.reload()
        expect(page.get_by_role("banner")).to_contain_text("The Lantern Theatre")
        order = theatre.ask("GET", f"/orders/{page.url.split('/')[-1]}")
        assert order["holder"]["email"] == "ann@example.org"


@pytest.mark.slow
def test_any_colour_of_a_shop_stays_readable(browser, cluster):
    event = cluster.make_event("Colours", HALL, PRICES)
    for colour, scheme in (("#ffee00", "light"), ("#777777", "light"), ("#000033", "dark")):
        cluster.ask("PUT", "/shop", {"name": colour, "color": colour, "terms_url": "/terms"})
        with open_event(browser, cluster, event, color_scheme=scheme) as page:
            see(page, colour)
            press(page, "Reserve the best 2 seats")
            see(page, "Pay €90")
            check_accessibility(page, f"a shop in {colour}")
    cluster.ask("PUT", "/shop", {})


def test_a_run_longer_than_a_page_of_events_is_one_play(browser, cluster):
    venue = cluster.ask("POST", "/venues", {"name": "Long", "sections": HALL})["venue_id"]
    for day in range(1, 24):
        cluster.ask("POST", "/events", {"name": "Mousetrap", "venue_id": venue, "currency": "EUR",
                                        "prices": PRICES, "starts_at": in_hours(24 * day)})
    make_show(cluster, "Mousetrap")
    with visit(browser, cluster.url) as page:
        expect(page.locator(".events h2", has_text="Mousetrap")).to_have_count(2)
        press(page, "Show all 23 dates")
        expect(page.locator(".dates a")).to_have_count(23)


@pytest.mark.slow
def test_the_page_stops_selling_when_a_show_is_over(browser, cluster):
    for text, times in (("This event is over", {"starts_at": -6 * 24}),
                        ("This event is over", {"starts_at": -2, "ends_at": -1}),
                        ("Ticket sales have ended", {"starts_at": -3}),
                        (None, {"starts_at": -3, "off_sale_at": 1}),
                        (None, {"starts_at": -48, "ends_at": 1})):
        event = make_show(cluster, "Late", **{key: in_hours(one) for key, one in times.items()})
        with open_event(browser, cluster, event) as page:
            see(page, text or "Reserve the best")
            expect(page.locator("#find")).to_have_count(1)
            expect(page.locator("#find")).to_be_visible(visible=not text)
            expect(page.locator(".hall")).to_be_visible(visible=not text)
        assert sell(cluster, event, 1)


@pytest.mark.slow
def test_a_wheelchair_space_is_named_in_list_basket_and_ticket(browser, cluster):
    rows = [{"id": "A", "seats": [{"id": "1", "accessible": True}, "2"]}]
    event = make_show(cluster, "Access", hall=[HALL[0] | {"rows": rows}, HALL[1]])
    with open_event(browser, cluster, event) as page:
        choose(page, 1, 2)
        expect(page.locator(".seat")).to_have_text(["1, wheelchair space", "2"])
        press(page, "Reserve 2 seats")
        see_seats(page, "1, wheelchair space", 2)
        press(page, "Pay €90")
        see_ticket(page, "1, wheelchair space", 2)


def formats_of(dates):
    """The dates with every number as 0, and every word as x."""
    dates.first.wait_for()
    return {re.sub(r"\d+", "0", re.sub(r"[^\W\d]+\.?", "x", text))
            for text in dates.all_text_contents()}


@pytest.mark.slow_except("de-DE")
@pytest.mark.parametrize("locale", ["en-US", "de-DE", "es-ES", "fr-FR", "it-IT"])
def test_a_list_has_one_format_for_dates(browser, theatre, locale):
    """The demo has runs, a single date and a night with an end. One more show is years away."""
    far = make_show(theatre, "Far")
    try:
        with visit(browser, "about:blank", refusals=[NO_ROOM], locale=locale,
                   timezone_id="Asia/Tokyo") as page:
            page.goto(f"{theatre.url}/#event/{far}")
            page.click("#find")
            page.locator("#pay").wait_for()
            page.goto(f"{theatre.url}/#")
            page.locator(".unpaid a").wait_for()
            page.locator(".play", has_text="Far").wait_for()
            formats = formats_of(page.locator(".date strong, .unpaid a > span:first-of-type"))
            assert len({re.sub(r"x(\W0)?$", "", one) for one in formats}) == 1, formats
    finally:
        theatre.ask("PATCH", f"/events/{far}", {"listed": False})


@pytest.mark.slow_except("phone-de-DE-2")
@pytest.mark.parametrize(("locale", "count"), [("de-DE", 2), ("fr-FR", 10)])
@on_both
def test_pay_is_in_view_and_covers_no_message(browser, theatre, phone, locale, count):
    event = theatre.ask("GET", "/events?q=snow")["data"][0]["event_id"]
    with open_event(browser, theatre, event, phone=phone, locale=locale) as page:
        reserve_best(page, phone, count)
        for _ in range(2):
            page.locator("#tok_visa").wait_for()
            see_uncovered(page.locator("#pay"))
            see_uncovered(page.locator(".basket .links"))
            page.reload()
        page.click("#pay")
        see_uncovered(page.locator(".basket .holder .alert"))
        see_uncovered(page.locator(".basket input[required]"))
        page.locator(".basket input[required]").fill("ann@example.org")
        page.check("#tok_3ds")
        page.evaluate("scrollTo(0, 0)")
        page.click("#pay")
        see_uncovered(page.locator(".basket a.main"))


@pytest.mark.slow
def test_the_second_click_of_a_double_click_does_not_pay(browser, cluster):
    with open_event(browser, cluster, cluster.make_event("Twice", HALL, PRICES)) as page:
        page.click("#find")
        page.locator("#tok_visa").wait_for()
        page.locator("#pay").dispatch_event("click", {"detail": 2})
        press(page, "I need more time")
        expect(page.locator("#extend")).to_have_count(0)
        expect(page.locator("#pay")).to_be_visible()


@pytest.mark.slow
def test_a_phone_keeps_the_tapped_seat_and_a_declined_card_in_view(browser, theatre):
    with open_event(browser, theatre, theatre.demo_event, [402], phone=True) as page:
        page.set_viewport_size({"width": 390, "height": 664})
        choose(page)
        for number in (1, 2, 3):
            seat = page.get_by_role("button", name=f"Stalls, row A, seat {number},")
            seat.evaluate("one => one.scrollIntoView({block: 'end'})")
            seat.tap()
            box, sheet = seat.bounding_box(), page.locator(".chosen").bounding_box()
            assert box["y"] > 0 and box["y"] + box["height"] <= sheet["y"], (box, sheet)
        expect(page.get_by_role("button", name="Reserve")).to_have_count(1)
        press(page, "Reserve 3 seats")
        page.get_by_label("Email", exact=True).fill("ann@example.org")
        page.get_by_label("Test card that is declined").check()
        press(page, "Pay €135")
        see(page, "Your payment was declined")
        expect(page.get_by_text("Your payment was declined")).to_be_in_viewport(ratio=1)
        expect(page.locator("#pay")).to_be_in_viewport()


@pytest.mark.slow
def test_the_selection_moves_a_tapped_map_out_of_its_way(browser, cluster):
    hall = [HALL[0] | {"rows": [{"id": "A", "seats": ["1"]}]}]
    event = cluster.make_event("Low", hall, {"*": 4500})
    with open_event(browser, cluster, event, phone=True) as page:
        canvas = page.locator("canvas.whole")
        box = canvas.bounding_box()
        x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
        while not page.locator("#hold").count():
            y += 10
            assert y < box["y"] + box["height"], "no seat was under the finger"
            page.set_viewport_size({"width": 390, "height": int(y) + 40})
            page.touchscreen.tap(x, y)
        moved = box["y"] - canvas.bounding_box()["y"]
        assert y - moved + 20 < page.locator(".chosen").bounding_box()["y"]
        expect(basket(page)).to_have_count(0)


@pytest.mark.slow
def test_one_tab_leads_from_a_seat_to_the_button_that_reserves(browser, cluster):
    with open_event(browser, cluster, make_show(cluster, "Keys")) as page:
        choose(page)
        page.get_by_role("button", name="Stalls, row A, seat 1,").press("Enter")
        page.keyboard.press("Tab")
        expect(page.get_by_role("button", name="Go to your selection")).to_be_focused()
        page.keyboard.press("Enter")
        expect(page.locator("#hold")).to_be_focused()
        page.keyboard.press("Enter")
        see_seats(page, 1)


@pytest.mark.slow_except("desktop")
@on_both
def test_a_typed_code_opens_its_presale(browser, cluster, phone):
    event = make_show(cluster, "Members", on_sale_at=in_hours(48))
    cluster.ask("POST", f"/events/{event}/blocks",
                {"seat_ids": ["STALLS-A-4"], "blocked": True, "allotment": "Friends"})
    cluster.ask("PUT", f"/events/{event}/allotments/Friends",
                {"code": "SNOW-26", "opens_at": in_hours(-1)})
    with open_event(browser, cluster, event, [403], phone=phone) as page:
        page.get_by_text("Have a presale code?").click()
        page.get_by_label("Presale code").fill("rain")
        press(page, "Use code")
        see(page, "This code isn’t valid")
        check_accessibility(page, "the field for a presale code")
        page.get_by_label("Presale code").fill("snow 26")
        page.keyboard.press("Enter")
        see(page, "Presale: Friends")
        buy(page, 4)


@pytest.mark.slow
def test_a_presale_code_is_kept_for_the_plays_other_dates(browser, cluster):
    first = make_show(cluster, "Two evenings", on_sale_at=in_hours(48), starts_at=in_hours(100))
    venue = cluster.ask("GET", f"/events/{first}")["venue_id"]
    second = make_show(cluster, "Two evenings", on_sale_at=in_hours(48), venue_id=venue,
                       starts_at=in_hours(124))
    for event in (first, second):
        cluster.ask("POST", f"/events/{event}/blocks",
                    {"seat_ids": ["STALLS-A-4"], "blocked": True, "allotment": "Friends"})
        cluster.ask("PUT", f"/events/{event}/allotments/Friends",
                    {"code": "SNOW", "opens_at": in_hours(-1)})
    with open_event(browser, cluster, f"{first}/presale/Friends/SNOW", [403]) as page:
        page.locator(".others a.date").wait_for()
        page.goto(f"{cluster.url}/#event/{first}/presale/Friends/SNO")
        see(page, "This presale link isn’t valid")
        page.goto(f"{cluster.url}/#event/{second}")
        expect(page.get_by_label("Presale code")).to_have_value("SNOW")
        press(page, "Use code")
        see(page, "Presale: Friends")
        assert second in page.url


def test_a_hall_that_is_mostly_held_back_is_not_sold_out(browser, cluster):
    rows = [{"id": "A", "seats": {"from": 1, "to": 5}}]
    hall = [{"id": "STALLS", "name": "Stalls", "rows": rows}]
    event = cluster.make_event("Held back", hall, {"STALLS": 4500})
    sell(cluster, event, 1)
    cluster.ask("POST", f"/events/{event}/reservations",
                {"client_reservation_id": "kept", "user_id": "bo", "seat_ids": ["STALLS-A-5"]})
    cluster.ask("POST", f"/events/{event}/blocks",
                {"seat_ids": [f"STALLS-A-{seat}" for seat in (2, 3, 4)], "blocked": True})
    with open_event(browser, cluster, event) as page:
        expect(page.get_by_role("heading", name="No seats on sale right now")).to_be_visible()


@pytest.mark.slow
def test_bookings_follow_exchanges_and_cancellations(browser, cluster):
    friday, sunday = make_show(cluster, "Friday Show"), make_show(cluster, "Sunday Show")
    with open_event(browser, cluster, friday) as page:
        order = cluster.ask("GET", f"/orders/{buy(page, 1)}")
        page.get_by_role("link", name="All events").click()

        def see_booking(pattern):
            page.reload()
            expect(page.locator(".shelf a")).to_have_text([re.compile(pattern)])

        see_booking("Friday Show.*View your ticket")
        sell(cluster, sunday, 2, replacing=(order["order_id"], 1), user=order["user_id"])
        see_booking("Sunday Show.*View your ticket")
        cluster.ask("PATCH", f"/events/{sunday}", {"status": "cancelled"})
        see_booking("Sunday Show.*Event cancelled")


def test_a_ticket_opens_without_a_network(browser, cluster):
    event = make_show(cluster, "Cellar")
    order = sell(cluster, event, 1, holder={"name": "Ann Example"})
    with (Network(cluster.url) as network,
          visit(browser, f"{network.url}/#order/{order}", True, [503]) as page):
        see(page, "Ann Example")
        page.evaluate("navigator.serviceWorker.ready.then(() => {})")
        for state in ("deaf", "down"):
            network.set(state)
            page.reload()
            see(page, "No connection")
            assert decode(page.screenshot(full_page=True)) == codes_of(cluster, order)
        expect(page.locator("main")).not_to_contain_text("Ann Example")
        cluster.ask("POST", f"/orders/{order}/cancel", {})
        network.set("up")
        page.evaluate("dispatchEvent(new Event('online'))")
        expect(page.locator(".stamp")).to_have_text("Refunded")
        expect(page.get_by_text("No connection")).to_have_count(0)
