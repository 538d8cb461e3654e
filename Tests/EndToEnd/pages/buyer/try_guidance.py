"""The buyer's page says where things stand, and fits a phone."""

import re

import pytest
from buyers_page import NO_ROOM, choose, open_event, press
from controls import enter, see
from letters import parse, text_of
from mailed_tickets import buy, link_in_mail
from playwright.sync_api import expect
from shows import HALL, PRICES, TYPES, make_show, sell
from visit import check_accessibility, visit

POSTER = """<svg xmlns="http://www.w3.org/2000/svg" width="400" height="600">
    <path d="M0 0h400v600H0z" fill="teal"/>
    <text x="40" y="80" font-size="70">TEMPEST</text></svg>"""
# The part of a phone's screen that its browser's bars leave.
SMALL = {"width": 390, "height": 664}


@pytest.fixture(scope="module")
def theatre(start_cluster):
    return start_cluster(
        node_count=1, environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})


def test_the_page_thanks_and_names_the_address_and_the_print_names_the_theatre(browser, theatre):
    event = make_show(theatre, "Thanks")
    with open_event(browser, theatre, event, phone=True) as page:
        buy(page, 1, Email="ann@example.org")
        see(page, re.compile(r"Thank you! Your order is paid. Your order number is \w{4}-\w{4}\."))
        see(page, "sent to ann@example.org")
        assert "ann@" not in page.evaluate("JSON.stringify([localStorage, sessionStorage])")
        page.goto(f"{theatre.url}/#order/{sell(theatre, event, 2)}")
        see(page, re.compile("We don.t email it"))
        expect(page.locator(".thanks")).to_have_count(0)
        page.emulate_media(media="print")
        see(page.locator(".ticket .seller"), "The Lantern Theatre")


@pytest.mark.slow
def test_a_shop_without_mail_promises_none(browser, cluster):
    order = sell(cluster, make_show(cluster, "Mute"), 1, holder={"email": "ann@example.org"})
    with visit(browser, f"{cluster.url}/#order/{order}") as page:
        see(page, re.compile("We don.t email it"))
        expect(page.locator("main")).not_to_contain_text("sent to")
        page.get_by_role("link", name="Find my tickets").click()
        see(page, "The box office can also find them")
        expect(page.locator("input")).to_have_count(0)


@pytest.mark.slow
def test_an_unpaid_basket_is_no_booking_and_its_end_is_reported(browser, cluster):
    first, second = make_show(cluster, "Hamlet"), make_show(cluster, "Tosca")
    with open_event(browser, cluster, first, phone=True) as page:
        page.clock.install()
        with page.expect_response("**/reservations") as held:
            press(page, "Reserve the best")
        see(page, "Pay €90")
        reminder = re.compile(r"not paid yet.*Hamlet.*Time left to pay: \d")
        page.goto(f"{cluster.url}/#event/{second}")
        expect(page.locator(".unpaid")).to_have_text(reminder)
        choose(page, 1)
        press(page, "Reserve 1 seat")
        press(page, "Pay €45")
        expect(page.locator(".order .unpaid")).to_have_text(reminder)
        page.get_by_role("link", name="All events").click()
        expect(page.locator(".shelf", has_text="Your bookings").locator("strong")).to_have_text(
            ["Tosca"])
        check_accessibility(page, "an unpaid basket and a booking")
        cluster.ask("DELETE", f"/reservations/{held.value.json()['hold_id']}")
        page.clock.fast_forward("20:00")
        see(page.locator(".unpaid"), "no longer reserved")


def test_lost_tickets_are_found_for_all_coming_shows_despite_a_rate_limit(browser, theatre):
    events = [make_show(theatre, name) for name in ("Lost", "Found")]
    orders = {sell(theatre, one, 1, holder={"email": "bo@example.org"}) for one in events}
    link_in_mail(theatre, "bo@example.org", 2)
    with visit(browser, theatre.url, True, [429]) as page:
        accepted = []
        page.on("response", lambda one: one.status == 202 and accepted.append(one.url))
        page.route(f"**/{events[1]}/resend", lambda route: route.fulfill(
            status=429, headers={"Retry-After": "90"}, json={"code": "rate_limited"}), times=1)
        page.get_by_role("link", name="Find my tickets").click()
        enter(page, Address_that_you_bought_with="bo@example.org")
        press(page, "Send my tickets")
        see(page, "try again in 2 minutes")
        press(page, "Send my tickets")
        see(page, "they are on their way")
        assert len(accepted) == len(set(accepted))
    link_in_mail(theatre, "bo@example.org", 4)
    texts = [text_of(parse(file.read_bytes())) for file in theatre.folder.glob("mail/*")]
    assert [sum(order in text for text in texts) for order in orders] == [2, 2]


@pytest.mark.slow
def test_a_search_for_lost_tickets_stops_after_100_events_and_can_go_on(browser, theatre):
    show = theatre.ask("GET", f"/events/{make_show(theatre, 'Mousetrap')}")
    for _ in range(100):
        theatre.ask("POST", "/events", {
            key: show[key] for key in ("name", "venue_id", "currency", "prices", "starts_at")})
    with visit(browser, f"{theatre.url}/#tickets") as page:
        accepted = []
        page.on("response", lambda one: one.status == 202 and accepted.append(one.url))
        enter(page, Address_that_you_bought_with="cy@example.org")
        page.get_by_label("Event (leave").fill("mousetrap")
        for text, count in (("For later events", 100), ("If we found tickets", 101)):
            press(page, "Send my tickets")
            see(page, text)
            assert len(accepted) == len(set(accepted)) == count


@pytest.mark.slow
def test_a_phone_shows_the_whole_poster_the_map_and_the_way_to_more_time(browser, theatre):
    with visit(browser, "about:blank", True, [NO_ROOM]) as page:
        page.set_viewport_size(SMALL)
        page.route("**/tempest.svg",
                   lambda route: route.fulfill(content_type="image/svg+xml", body=POSTER))
        page.goto(theatre.url)
        expect(page.locator(".play img").first).to_have_css("object-fit", "contain")
        page.locator("a.date", has_text="The Tempest").first.click()
        expect(page.locator("canvas")).to_be_in_viewport(ratio=0.8)
        poster = page.locator(".billing img").evaluate(
            "one => one.decode().then(() => one.height / one.width)")
        assert poster == pytest.approx(1.5, abs=0.05)
        press(page, "Reserve the best")
        expect(page.locator("#extend")).to_be_in_viewport(ratio=1)
        page.locator("#pay").scroll_into_view_if_needed()
        expect(page.locator("#extend")).to_be_in_viewport(ratio=1)


@pytest.mark.slow
def test_typed_text_survives_a_reload_and_a_change_of_language(browser, theatre):
    with open_event(browser, theatre, theatre.make_event("Type", HALL, PRICES), phone=True) as page:
        page.get_by_text("Have a presale code?").click()
        enter(page, Presale_code="FRIENDS")
        page.reload()
        expect(page.get_by_label("Presale code")).to_have_value("FRIENDS")
        press(page, "Reserve the best")
        page.get_by_label("Name (optional)").fill("Jörg")
        enter(page, Email="jo@example.org")
        press(page, "Deutsch")
        see(page, "Ihre Plätze")
        page.locator("#pay").click()
        see(page, "Vielen Dank!")
        assert theatre.ask("GET", f"/orders/{page.url.split('/')[-1]}")["holder"] == {
            "name": "Jörg", "email": "jo@example.org", "language": "de"}


@pytest.mark.slow
@pytest.mark.parametrize("typed", ["ann@bücher.example", "mailto:a@example.org"])
def test_the_checkout_takes_the_addresses_that_the_api_takes(browser, theatre, typed):
    with open_event(browser, theatre, make_show(theatre, "Address")) as page:
        buy(page, 1, Email=typed)
        see(page, f"sent to {typed.removeprefix('mailto:')}")


@pytest.mark.slow
def test_a_sellers_ticket_type_is_not_offered_but_shows_on_a_reservation(browser, cluster):
    event = make_show(cluster, "Till", ticket_types=[*TYPES[:2], TYPES[2] | {"sellers_only": True}])
    hold = cluster.ask("POST", f"/events/{event}/reservations", {
        "client_reservation_id": "call", "user_id": "ann", "seat_ids": ["STALLS-B-1"],
        "tickets": {"STALLS-B-1": "companion"}, "amounts": {"STALLS-B-1": 500}})["hold_id"]
    order = cluster.ask("POST", f"/reservations/{hold}/commit", {"paying": {"reservation": True}})
    with open_event(browser, cluster, event) as page:
        press(page, "Reserve the best")
        expect(page.locator("#type-0 option")).to_have_count(2)
        expect(page.locator("main")).not_to_contain_text("Companion")
        page.goto(f"{cluster.url}/#order/{order['order_id']}")
        see(page, "Please pay at the box office")
        see(page.locator(".ticket"), "Companion")
