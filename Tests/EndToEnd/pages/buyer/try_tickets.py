"""What a ticket says: its code, the show's local time, the seat's type, a name, and whether it is
still valid."""

import datetime
import random
import re

import pypdfium2
import pytest
import zxingcpp
from buyers_page import NO_ROOM, choose, open_event, see_seats, see_ticket
from PIL import Image, ImageOps
from playwright.sync_api import expect
from qr_codes import decode
from shows import BERLIN, HALL, NEW_YORK, TYPES, codes_of, make_show, sell
from visit import check_accessibility, visit


@pytest.mark.slow
def test_qr_codes_decode_without_error_correction(browser, cluster):
    alphabet, dice = "0123456789ABCDEFGHJKMNPQRSTVWXYZ", random.Random(1)
    codes = [letter * 20 for letter in alphabet]
    codes += ["".join(dice.choices(alphabet, k=20)) for _ in range(1000)]
    with visit(browser, cluster.url) as page:
        symbols = page.evaluate("""async (codes) => {
            const { modules } = await import("/pages/buyer/qr.js");
            return codes.map((code) => modules(code).flat().join(""));
        }""", codes)
    masks = set()
    for code, symbol in zip(codes, symbols, strict=True):
        picture = Image.frombytes("L", (21, 21), bytes(255 * (bit == "0") for bit in symbol))
        [read] = zxingcpp.read_barcodes(
            ImageOps.expand(picture, 4, 255).resize((87, 87), Image.NEAREST), zxingcpp.QRCode)
        # The decoder would repair a few wrong modules. UEC is the share of repairs left unused.
        assert (read.text, read.extra["UEC"]) == (code, 1), (code, read.text, read.extra)
        masks.add(read.extra["DataMask"])
    assert len(masks) == 8, masks


def test_tickets_can_be_scanned_from_screen_and_paper(browser, cluster):
    """The link opens the tickets in any browser, and their codes can be read in any form."""
    event = make_show(cluster, "Paper", ticket_types=TYPES)
    order = sell(cluster, event, *range(1, 8), holder={"name": "Ann Example"})
    codes, link = codes_of(cluster, order), f"{cluster.url}/#order/{order}"
    for phone, scheme in ((False, "light"), (True, "dark")):
        with visit(browser, link, phone=phone, color_scheme=scheme,
                   permissions=["clipboard-read", "clipboard-write"]) as page:
            expect(page.locator(".code")).to_have_text(
                [" ".join(re.findall("....", code)) for code in codes])
            assert decode(page.screenshot(full_page=True)) == sorted(codes)
            check_accessibility(page, f"the tickets (phone: {phone}, {scheme})")
            page.get_by_role("button", name="Copy link").click()
            page.get_by_role("button", name="Link copied").wait_for()
            assert page.evaluate("navigator.clipboard.readText()") == link
            read_printout(page.pdf(format="Letter" if phone else "A4"), codes)


def read_printout(pdf, codes):
    """Each sheet has whole tickets: as many first lines as last lines and codes."""
    found = []
    for sheet in pypdfium2.PdfDocument(pdf):
        text, read = sheet.get_textpage().get_text_range(), decode(sheet.render(2).to_pil())
        assert text.count("The Hall") == text.count("Ann Example") == len(read), (text, read)
        assert all(code in re.sub(r"\s", "", text) for code in read), (text, read)
        found += read
    assert sorted(found) == sorted(codes), found


def test_refunded_cancelled_and_expired_tickets_lose_their_codes(browser, cluster):
    event = make_show(cluster, "Called Off")
    refunded, kept, last = (sell(cluster, event, *seats) for seats in ((1, 2), (3,), (4,)))
    with visit(browser, f"{cluster.url}/#order/{refunded}", refusals=[410]) as page:
        def see_after_a_while(count, *stamps):
            page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
            expect(page.locator(".stamp")).to_have_text(list(stamps))
            expect(page.locator(".qr")).to_have_count(count)
            expect(page.locator(".code")).to_have_count(count)

        see_after_a_while(2)
        cluster.ask("POST", f"/orders/{refunded}/cancel", {"seat_ids": ["STALLS-A-2"]})
        see_after_a_while(1)
        see(page, "€45 has been refunded. The tickets below are still valid")
        cluster.ask("POST", f"/orders/{refunded}/cancel", {})
        see_after_a_while(0, "Refunded", "Refunded")
        check_accessibility(page, "a refunded ticket")
        cluster.ask("POST", f"/orders/{kept}/cancel", {"refund": 0})
        page.goto(f"{cluster.url}/#order/{kept}")
        see_after_a_while(0, "Cancelled")

        page.goto(f"{cluster.url}/#order/{last}")
        see_after_a_while(1)
        cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
        see_after_a_while(0, re.compile("Cancelled|Refunded"))
        see(page, "This event has been cancelled")

        past = make_show(cluster, "Long Ago", starts_at="2020-01-01T19:00:00Z")
        page.goto(f"{cluster.url}/#order/{sell(cluster, past, 1)}")
        see_after_a_while(1)
        page.route("**/seatmap", lambda route: route.fulfill(
            status=410, content_type="application/problem+json"))
        see_after_a_while(0, "Expired")


@pytest.mark.slow
def test_times_are_shown_in_the_venues_time_zone(browser, cluster):
    event = make_show(cluster, "Broadway")
    later = make_show(cluster, "Broadway Late", ends_at="2087-01-18T03:00:00Z",
                      on_sale_at="2086-12-02T15:00:00Z")
    nowhere = make_show(cluster, "Broadway Nowhere", zone=None)
    order, friday = sell(cluster, event, 1), r"Friday,? 17 January 2087"
    for zone, name in ((BERLIN, " Eastern Standard Time"), (NEW_YORK, "")):
        with visit(browser, cluster.url, refusals=[NO_ROOM], timezone_id=zone) as page:
            page.get_by_label("Search events").fill("broadway")
            see(page, r"17 Jan 2087, 19:00" + (" (GMT-5|EST)" if name else "(?! )"))
            for view in (f"event/{event}", f"order/{order}"):
                page.goto(f"{cluster.url}/#{view}")
                page.get_by_role("heading", name="Broadway", exact=True).wait_for()
                see(page, rf"{friday} at 19:00{name}(?! )")
            page.goto(f"{cluster.url}/#event/{later}")
            see(page, rf"On sale from Monday,? 2 December 2086 at 10:00{name}\.")
            see(page, rf"{friday}\D+19:00\s?–\s?22:00" + (r" \w" if name else r"(?! )"))
    with open_event(browser, cluster, nowhere, timezone_id=BERLIN) as page:
        see(page, "Saturday,? 18 January 2087 at 0?1:00 Central European Standard Time")
    with visit(browser, f"{cluster.url}/operate#{later}", refusals=[NO_ROOM],
               timezone_id=BERLIN) as page:
        expect(page.locator(f"option[value={later}]")).to_have_text(
            re.compile(r"17 Jan 2087, 19:00 (GMT-5|EST)"))


@pytest.mark.slow
def test_an_open_ticket_follows_its_halls_zone_and_address(browser, cluster):
    event = make_show(cluster, "On the Move")
    venue = f"/venues/{cluster.ask('GET', f'/events/{event}')['venue_id']}"
    cluster.ask("PATCH", venue, {"address": "1 Old Road"})
    with visit(browser, f"{cluster.url}/#order/{sell(cluster, event, 1)}") as page:
        see(page, "1 Old Road")
        # The browser may keep the venue's document, but not the event's.
        cluster.ask("PATCH", venue, {"address": "2 New Road", "time_zone": "America/Chicago"})
        page.evaluate("dispatchEvent(new Event('online'))")
        see(page, "2 New Road")
        # The show keeps the hour that it was sold for, which is no longer the zone's.
        see(page, "at 19:00 GMT-0?5")
        cluster.ask("PATCH", venue, {"name": "The Rose"})
        page.evaluate("venue => fetch(venue, {cache: 'reload'}).then(one => one.text())", venue)
        page.evaluate("dispatchEvent(new Event('online'))")
        see(page, "The Rose")


def see(page, pattern):
    expect(page.locator("main")).to_contain_text(re.compile(pattern), use_inner_text=True)


@pytest.mark.slow
def test_a_show_is_listed_until_it_ends(browser, cluster):
    def in_hours(hours):
        time = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours)
        return f"{time:%Y-%m-%dT%H:%M:%SZ}"

    make_show(cluster, "Festival Running", starts_at=in_hours(-48), ends_at=in_hours(24))
    make_show(cluster, "Festival Over", starts_at=in_hours(-3), ends_at=in_hours(-1))
    with visit(browser, cluster.url) as page:
        page.get_by_label("Search events").fill("festival")
        expect(page.locator(".events h2")).to_have_text(["Festival Running"])


def test_ticket_types_and_a_name_reach_the_order(browser, cluster):
    make_show(cluster, "Family", ticket_types=TYPES)
    with visit(browser, cluster.url, phone=True, refusals=[NO_ROOM, 402]) as page:
        page.get_by_label("Search events").fill("family")
        page.get_by_role("link", name="Family").get_by_text("from €25").click()
        choose(page, 1, 2, 3)
        page.get_by_role("button", name="Reserve 3 seats · €150").click()
        choose_types(page)
        pay_with_name(page)
        see_ticket(page, 1, 2, 3)
        expect(page.locator(".ticket .type")).to_have_text(["Adult", "Under 14", "Companion"])
        expect(page.locator(".ticket .price")).to_have_text(["€50", "€20", "Free"])
        expect(page.locator(".ticket .name")).to_have_text(["Zoë <b>Ng</b>"] * 3)
        check_accessibility(page, "the family's ticket")
        order = cluster.ask("GET", f"/orders/{page.url.split('/')[-1]}")
        assert (order["amount"], order["holder"]) == (7000, {"name": "Zoë <b>Ng</b>"}), order
        assert "Zoë" not in page.evaluate("JSON.stringify(localStorage)")


def choose_types(page):
    second, third = (page.get_by_label(f"Ticket type for Stalls, row A, seat {n}") for n in (2, 3))
    expect(second.locator("option")).to_have_text(
        ["Adult · €50", "Under 14 · €20", "Companion · Free"])
    # The first change is held up, so the others and the payment have to wait for it.
    held_up = []
    page.route("**/reservations/*", lambda route: held_up.append(route), times=1)
    second.select_option("child")
    third.focus()
    page.keyboard.press("ArrowDown")
    page.keyboard.press("ArrowDown")
    page.get_by_role("button", name="Pay €150").dispatch_event("click")
    held_up[0].continue_()
    page.get_by_role("button", name="Pay €70").wait_for()
    expect(third).to_be_focused()
    page.reload()
    see_seats(page, 1, 2, 3)
    expect(third).to_have_value("companion")


def pay_with_name(page):
    """A mistyped email stops the payment. After a declined card, the buyer takes it back."""
    pay, email = page.get_by_role("button", name="Pay €70"), page.get_by_label("Email", exact=True)
    page.get_by_text("Name and email (optional)").click()
    page.get_by_label("Name", exact=True).fill("Zoë <b>Ng</b>")
    email.fill("zoe@example")
    pay.click()
    page.get_by_text("Please check your email address").wait_for()
    expect(email).to_be_focused()
    check_accessibility(page, "the basket with ticket types and a name")
    email.fill("zoe@example.com")
    page.get_by_label("Test card that is declined").check()
    pay.click()
    page.get_by_text("Your payment was declined").wait_for()
    page.reload()
    expect(email).to_have_value("zoe@example.com")
    email.fill("")
    pay.click()


@pytest.mark.slow
def test_an_old_link_leads_to_the_exchanged_tickets(browser, cluster):
    friday, sunday = make_show(cluster, "Friday Show"), make_show(cluster, "Sunday Show")
    first = sell(cluster, friday, 1, 2)
    with visit(browser, f"{cluster.url}/#order/{first}") as page:
        def see_now(note, shows, *seats):
            page.reload()
            page.get_by_text(note).wait_for()
            expect(page.locator(".ticket h2")).to_have_text(shows)
            expect(page.locator(".ticket .where")).to_have_text(
                [f"Stalls, row A, seat {seat}" for seat in seats])
            expect(page.locator("main")).not_to_contain_text("cancelled")
            check_accessibility(page, f"an exchanged order with {len(shows)} tickets")

        second = sell(cluster, friday, 5, 6, replacing=(first, 1, 2))
        see_now("Your seats were exchanged", ["Friday Show"] * 2, 5, 6)
        third = sell(cluster, sunday, 7, 8, replacing=(second, 5, 6))
        see_now("Your seats were exchanged", ["Sunday Show"] * 2, 7, 8)
        page.goto(f"{cluster.url}/#order/{third}")
        sell(cluster, friday, 9, replacing=(third, 8))
        see_now("Some of your seats were exchanged", ["Sunday Show", "Friday Show"], 7, 9)
        cluster.ask("POST", f"/orders/{third}/cancel", {})
        see_now("These seats were returned", ["Friday Show", "Sunday Show"], 9, 7)
        expect(page.locator(".stub")).to_have_text([re.compile(r"(\w{4} ){4}"), "Refunded"])
        given = sell(cluster, friday, 11)
        page.goto(f"{cluster.url}/#order/{given}")
        sell(cluster, friday, 12, replacing=(given, 11), user="ben")
        see_now("no longer valid for entry", [])


@pytest.mark.slow
def test_a_party_gets_one_wheelchair_space_with_seats_beside_it(browser, cluster):
    """There are two wheelchair spaces side by side, and a party needs only one of them."""
    spaces = [{"id": "1", "accessible": True}, {"id": "2", "accessible": True}]
    hall = [{"id": "STALLS", "name": "Stalls", "rows": [{"id": "A", "seats": [*spaces, "3", "4"]}]},
            HALL[1]]
    event = make_show(cluster, "Access", hall=hall)
    with open_event(browser, cluster, event, refusals=[409]) as page:
        page.get_by_text("Price, section and more").click()
        page.get_by_label("One wheelchair space").check()
        for _ in range(3):
            page.get_by_role("button", name="One more seat").click()
        page.get_by_role("button", name="Reserve the best 5 seats").click()
        page.get_by_text("no wheelchair space with that many seats").wait_for()
        for _ in range(2):
            page.get_by_role("button", name="One fewer seat").click()
        page.get_by_role("button", name="Reserve the best 3 seats").click()
        see_seats(page, "2, wheelchair space", 3, 4)


def test_every_language_has_the_same_strings(browser, cluster):
    with visit(browser, cluster.url) as page:
        keys = page.evaluate("""() => Promise.all(["en", "de", "fr", "es", "it"].map(async (tag) =>
            Object.keys((await import(`/pages/buyer/strings.${tag}.js`)).default).sort()))""")
        assert all(one == keys[0] for one in keys), [set(one) ^ set(keys[0]) for one in keys]
