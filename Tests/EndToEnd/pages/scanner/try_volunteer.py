"""An evening at the door, as a volunteer with a link for one show gets through it."""

import datetime
import re

import pytest
from cluster import wait_until
from controls import follow, press
from organizers_page import figure, sign_in
from playhouse import new_key
from playwright.sync_api import expect
from qr_codes import decode_frame, film
from scanner_page import REFUSALS, check_looks, inside, reconnect, scan, scanner, see
from shows import TYPES, codes_of, make_show, sell, show_with_tickets, soon
from visit import visit

ROW = {"id": "A", "seats": [{"id": "1", "accessible": True}, *map(str, range(2, 10))]}
HALL = [{"id": "STALLS", "name": "Stalls", "rows": [ROW]},
        {"id": "PIT", "name": "Pit", "standing": 5}]
# The keys on which a scanner's layout differs from QWERTY.
QWERTZ = {"Y": "KeyZ", "Z": "KeyY"}
AZERTY = {"A": "KeyQ", "Q": "KeyA", "Z": "KeyW", "W": "KeyZ", "M": "Semicolon"}
# The text that a computer makes of the keys of QWERTY.
LETTERS = "QWERTYUIOPASDFGHJKL;ZXCVBNM1234567890"
COMPUTERS = {"US": LETTERS, "German": "QWERTZUIOPASDFGHJKLÖYXCVBNM1234567890",
             "French": "AZERTYUIOPQSDFGHJKLMWXCVBN?&é\"'(-è_çà",
             "Russian": "ЙЦУКЕНГШЩЗФЫВАПРОЛДЖЯЧСМИТЬ1234567890"}  # noqa: RUF001
# Has the interface of jsQR, and hands each picture to a real decoder.
JSQR = b"""window.jsQR = (pixels, width, height) => {
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  canvas.getContext("2d").putImageData(new ImageData(pixels, width, height), 0, 0);
  decodeFrame(canvas.toDataURL("image/jpeg").split(",")[1]).then(([code]) => {
    window.found = code && { data: code[0] };
  });
  return window.found ?? null;
};"""


def link_key(cluster, event):
    return new_key(cluster, "door", event_id=event)["key"]


def find(page, name):
    page.get_by_label("Ticket code or name").fill(name)
    page.keyboard.press("Enter")


@pytest.mark.slow
@pytest.mark.parametrize("device", ["desktop", "phone"])
def test_an_evening_at_the_door(browser, cluster, device):
    phone, tomorrow = device == "phone", soon(hours=30)
    event = make_show(cluster, "Hamlet", hall=HALL, starts_at=soon(), ticket_types=TYPES)
    later = make_show(cluster, "Hamlet", "UTC", starts_at=tomorrow)
    [wrong] = codes_of(cluster, sell(cluster, later, 1))
    sell(cluster, event, 1, 2, holder={"name": "Jörg Müller"})
    smoker, refunded = (sell(cluster, event, seat) for seat in (3, 4))
    [[smoking], [void]] = (codes_of(cluster, order) for order in (smoker, refunded))
    with visit(browser, f"{cluster.url}/organize#show/{event}", phone, REFUSALS) as office:
        sign_in(office, new_key(cluster, "admin")["key"])
        follow(office, "Door")
        see(office, "this site has no QR decoder")
        press(office, "Create a door key")
        see(office, "It works only for this show")
        key = office.get_by_label("Link for the door staff").input_value().partition("key=")[2]
        with scanner(browser, cluster, event, "Foyer", key, phone) as (page, network):
            day = datetime.datetime.fromisoformat(tomorrow)
            scan(page, wrong, "Wrong date", re.compile(rf"Hamlet,\s{day:%a},? {day.day} {day:%b}"))

            find(page, "Nobody")
            see(page, "No ticket for “Nobody”")
            find(page, "muller")
            expect(page.locator(".guests li:not(.party)")).to_have_count(2)
            check_looks(page, f"guests found on a {device}")
            page.get_by_role("button", name="Admit: Stalls, row A, seat 1").click()
            expect(page.locator(".verdict")).to_contain_text("Wheelchair space · Adult · Jörg")
            expect(page.locator(".guests li").first).to_contain_text("In since")

            # The guest comes in at a gate without a network, and goes out at another.
            network.set("down")
            cluster.ask("POST", f"/orders/{refunded}/cancel", {})
            scan(page, smoking, "Admit", "without the network")
            scan(page, void, "Admit", "without the network")
            cluster.ask("DELETE", f"/events/{event}/admissions/{smoking}")
            reconnect(page, network)
            see(page, "1 of 3 inside, 1 checked out")
            figure(office, "Admitted", "2")
            figure(office, "Conflicts", "1")
            expect(office.get_by_role("row", name="Cancelled")).to_contain_text("at Foyer")
            office.goto(f"{cluster.url}/organize#order/{smoker}")
            press(office, "Refund selected seats")
            expect(office.get_by_role("dialog")).to_contain_text("Already used at the door")
            scan(page, smoking, "Admit")

            page.goto(f"{network.url}/door#event={later}")
            see(page, "This key is for another show")
            expect(page.locator(".shows li")).to_have_text([re.compile("Hamlet.*Today")])


def test_a_party_is_admitted_with_one_tap(browser, cluster):
    hall = [HALL[0] | {"rows": [{"id": "A", "seats": {"from": 1, "to": 20}}]}, HALL[1]]
    event = make_show(cluster, "Parties", hall=hall, starts_at=soon(), ticket_types=TYPES)
    sell(cluster, event, *range(1, 11), holder={"name": "Ann Lee"})
    namesake = codes_of(cluster, sell(cluster, event, 11, 12, 13, holder={"name": "Ann Lee"}))
    nameless = codes_of(cluster, sell(cluster, event, 14, 15, 16))
    with scanner(browser, cluster, event, "North", link_key(cluster, event)) as (page, network):
        verdict = page.locator(".verdict")
        page.evaluate("navigator.audioSession = {type: 'auto'}")
        find(page, "lee")
        press(page, "Admit all 10: Ann Lee")
        expect(verdict).to_contain_text("Admit 10Stalls, row A, seat 1, and 9 more")
        assert inside(cluster, event) == (10, 0)
        assert page.evaluate("navigator.audioSession.type") == "playback"

        expect(page.get_by_text("In since")).to_have_count(10)
        cluster.ask("POST", f"/events/{event}/admissions", {"code": namesake[1]})
        press(page, "Admit all 3: Ann Lee")
        expect(verdict).to_contain_text(re.compile("Already in.*seat 12.*Let 2 of these 3"))

        scan(page, nameless[0], "Admit")
        see(page, "Admit 2 more of this party")
        check_looks(page, "the rest of a party")
        network.set("down")
        press(page, "Admit 2 more of this party")
        expect(verdict).to_contain_text(re.compile("Admit 2.*without the network"))
        reconnect(page, network)
        wait_until(lambda: inside(cluster, event) == (16, 0))


@pytest.mark.slow
def test_a_scanner_for_another_day_warns_and_still_reports_yesterdays_scans(browser, cluster):
    event, _, [code] = show_with_tickets(cluster, "Tonight", 1)
    later = make_show(cluster, "Tomorrow", starts_at=soon(hours=30))
    [early] = codes_of(cluster, sell(cluster, later, 1))
    with scanner(browser, cluster, event, "North", link_key(cluster, event)) as (page, network):
        network.set("down")
        scan(page, code, "Admit")
        page.goto(f"{network.url}/door#event={later}&key={link_key(cluster, later)}")
        see(page, "There’s no network")
        network.set("up")
        page.reload()
        expect(page.get_by_role("alert")).to_contain_text("which isn’t today")
        scan(page, early, "Admit", "which isn’t today")
        expect(page.locator(".network")).not_to_contain_text("not sent")
        assert inside(cluster, event) == (1, 0)


def press_keys(page, code, layout, computer):
    """Scans as a scanner with this layout does, on a computer with another."""
    devtools = page.context.new_cdp_session(page)
    for sign in code:
        key = layout.get(sign, f"Digit{sign}" if sign.isdigit() else f"Key{sign}")
        text = COMPUTERS[computer][LETTERS.index(";" if key == "Semicolon" else key[-1])]
        devtools.send("Input.dispatchKeyEvent",
                      {"type": "keyDown", "code": key, "key": text, "text": text})
    page.keyboard.press("Enter")


@pytest.mark.slow
def test_hand_scanners_work_with_any_keyboard_layout(browser, cluster):
    event = make_show(cluster, "Layouts", starts_at=soon(), hall=[
        {"id": "STALLS", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 90}}]},
        HALL[1]])
    orders = [sell(cluster, event, *range(first, first + 10)) for first in range(1, 91, 10)]
    codes = enumerate((code for order in orders for code in codes_of(cluster, order)), 1)
    # Each layout has Z on another key.
    awkward = ((seat, code) for seat, code in codes if "Z" in code)
    with scanner(browser, cluster, event, "North") as (page, network):
        for computer in COMPUTERS:
            network.set("down" if computer == "Russian" else "up")
            for layout in ({}, QWERTZ, AZERTY):
                seat, code = next(awkward)
                page.get_by_role("heading", name="Layouts").click()
                press_keys(page, code, layout, computer)
                expect(page.locator(".verdict")).to_contain_text(f"AdmitStalls, row A, seat {seat}")


@pytest.mark.slow
def test_the_camera_uses_an_installed_decoder_even_offline(browser, cluster, camera):
    event, order, _ = show_with_tickets(cluster, "iPhone", 2)
    with visit(browser, f"{cluster.url}/#order/{order}") as page:
        first, second = (page.locator(".ticket").nth(number).screenshot() for number in (0, 1))
    with scanner(browser, cluster, event, "North", permissions=["camera"]) as (page, network):
        see(page, "Type the guest’s name")
        page.expose_function("decodeFrame", decode_frame)
        network.reroute = lambda path: path.replace("jsQR.js", "words.js")
        network.edit = lambda path, body: JSQR if path.endswith("jsQR.js") else body
        film(camera, (first, 640))
        page.reload()
        expect(page.locator(".verdict")).to_contain_text("AdmitStalls, row A, seat 1")
        page.get_by_role("button", name="Change").click()
        network.set("down")
        film(camera, (second, 640))
        page.reload()
        expect(page.locator(".verdict")).to_contain_text("AdmitStalls, row A, seat 2")


@pytest.mark.slow
def test_a_long_search_by_name_shows_progress_and_ends_when_the_name_changes(browser, cluster):
    event, _, _ = show_with_tickets(cluster, "Stadium", 1)
    with scanner(browser, cluster, event, "North", link_key(cluster, event)) as (page, network):
        asked = []

        def never_end(path, body):
            asked.append(path)
            return b'{"data":[],"has_more":true,"next_cursor":"x"}' if "q=smith" in path else body

        network.edit, network.reroute = never_end, lambda path: path.removesuffix("&cursor=x")
        find(page, "smith")
        see(page, "of the guest list…")
        find(page, "zoe")
        see(page, "Zoë")
        expect(page.get_by_text("of the guest list…")).to_have_count(0)
        count = sum("q=smith" in path for path in asked)
        find(page, "nobody")
        see(page, "No ticket for")
        assert sum("q=smith" in path for path in asked) <= count + 1


@pytest.mark.slow
def test_an_orders_number_finds_its_tickets(browser, cluster):
    event, order, _ = show_with_tickets(cluster, "Numbered", 1)
    with scanner(browser, cluster, event, "North", link_key(cluster, event)) as (page, _):
        page.keyboard.type(cluster.ask("GET", f"/orders/{order}")["number"] + "\n")
        said = page.locator(".guests > :is(.note, ul)").inner_text()
        assert "Zoë" in said, said
