"""The scanner: verdicts, the camera, and gates that lose their network."""

import hashlib
import json
import re

import pytest
from network import Network
from playwright.sync_api import expect
from qr_codes import DETECTOR, decode_frame, film
from scanner_page import REFUSALS, check_looks, inside, new_key, reconnect, scan, scanner, see
from shows import codes_of, make_show, sell, show_with_tickets
from visit import visit

# Notes each beep's pitch.
EARS = """window.beeps = [];
const start = OscillatorNode.prototype.start;
OscillatorNode.prototype.start = function (time) {
  beeps.push(this.frequency.value);
  start.call(this, time);
}"""


def test_each_kind_of_ticket_gets_its_verdict(browser, cluster):
    event, order, codes = show_with_tickets(cluster, "Opening Night", 3)
    foreign = show_with_tickets(cluster, "Another Night", 1)[2][0]
    cluster.ask("POST", f"/orders/{order}/cancel", {"seat_ids": ["STALLS-A-3"]})
    cluster.ask("PATCH", f"/events/{event}", {"status": "paused", "listed": False})
    with visit(browser, f"{cluster.url}/door", refusals=REFUSALS) as page:
        page.evaluate(EARS + "; 0")
        page.get_by_label("Door key").fill("wrong")
        page.keyboard.press("Enter")
        see(page, "This key isn’t valid")
        check_looks(page, "signing in")
        page.get_by_label("Door key").fill(new_key(cluster)["key"])
        page.get_by_role("button", name="Sign in").click()
        page.get_by_label("Name of this gate").fill("North\u200b " + "é" * 60)
        page.get_by_label("Search shows").fill("opening")
        expect(page.locator(".shows strong")).to_have_text(["Opening Night"])
        check_looks(page, "the choice of a show")
        page.get_by_role("button", name="Opening Night").click()
        see(page, "This browser can’t read QR codes")
        scan(page, codes[0], "Admit", "Stalls, row A, seat 1", "Adult · Zoë <b>Ng</b>")
        see(page, "1 of 2 inside")
        typed = "-".join(re.findall("....", codes[0])).lower().replace("0", "o").replace("1", "l")
        scan(page, typed, "Already in", "seat 1", re.compile(r"at \d+:\d\d .*\sGate: North é{29}$"))
        assert page.evaluate("beeps") == [1320, 220, 220, 220]
        check_looks(page, "the scanner on a desktop")
        scan(page, codes[2], "Not valid", "seat 3", "cancelled or exchanged")
        scan(page, foreign, "Wrong show", "Another Night")
        scan(page, "7" * 20, "Unknown ticket")
        scan(page, "https://example.com/?a", "Not a ticket")
        page.get_by_label("Check out").check()
        scan(page, codes[0], "Checked out", "seat 1")
        see(page, "0 of 2 inside")
        page.get_by_label("Check in").check()
        scan(page, codes[0], "Admit")
        cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
        page.reload()
        see(page, "This show is cancelled. No ticket is valid.")
        scan(page, codes[1], "Not valid", "This show is cancelled")
        page.goto(f"{cluster.url}/door#event=evt_forgotten")
        see(page, "This show doesn’t exist")


def test_the_camera_admits_one_visible_code_once(browser, cluster, camera):
    event, order, _ = show_with_tickets(cluster, "Camera", 2)
    with visit(browser, f"{cluster.url}/#order/{order}") as page:
        first, second = (page.locator(".ticket").nth(number).screenshot() for number in (0, 1))

    def watch(page, ms):
        page.evaluate("ms => { window.until = performance.now() + ms; window.frameCount = 0; }", ms)
        page.wait_for_function("() => performance.now() > until && (frameCount > 5)")
        count = page.evaluate("frameCount")
        page.wait_for_function("count => frameCount > count + 1", arg=count)

    with scanner(browser, cluster, event, "North", permissions=["camera"]) as (page, _):
        page.expose_function("decodeFrame", decode_frame)
        page.add_init_script(DETECTOR)
        film(camera, (first, 510), (second, 780))
        page.reload()
        page.get_by_text("only one code shows").wait_for()
        assert inside(cluster, event) == (0, 0)
        page.get_by_role("button", name="Change").click()
        # The page cuts off the top of the picture.
        film(camera, (first, 640), (second, 200))
        page.reload()
        expect(page.locator(".verdict")).to_contain_text("AdmitStalls, row A, seat 1")
        check_looks(page, "the scanner with a camera")
        watch(page, 2500)
        expect(page.locator(".verdict")).to_contain_text("Admit")
        page.evaluate("window.isCovered = true")
        watch(page, 2100)
        page.evaluate("window.isCovered = false")
        expect(page.locator(".verdict")).to_contain_text("Already in")
        page.evaluate("document.querySelector('video').srcObject.getTracks()[0].stop()")
        page.get_by_role("button", name="Try the camera again").click()
        page.locator("video").wait_for()


def test_offline_gates_report_a_ticket_admitted_twice(browser, cluster):
    event, order, codes = show_with_tickets(cluster, "Two Gates", 4)
    with (scanner(browser, cluster, event, "North") as (north, north_network),
          scanner(browser, cluster, event, "South") as (south, south_network)):
        scan(north, codes[3], "Admit")
        north_network.set("down")
        south_network.set("down")
        cluster.ask("POST", f"/orders/{order}/cancel", {"seat_ids": ["STALLS-A-2"]})
        [late] = codes_of(cluster, sell(cluster, event, 9))
        for page in (north, south):
            scan(page, codes[0], "Admit", "seat 1", "Adult", "without the network")
        scan(south, codes[1], "Admit")
        north.reload()
        see(north, re.compile(r"Offline\. The list is from \d+:\d\d.*1 scan not sent yet"))
        scan(north, codes[0], "Already in", "North")
        scan(north, codes[3], "Already in", "North")
        scan(north, late, "Not on the list", "sold after")
        check_looks(north, "the scanner without a network")
        north.get_by_label("Check out").check()
        scan(north, codes[0], "Not checked out")
        north.get_by_label("Check in").check()

        reconnect(north, north_network)
        expect(north.locator(".network")).not_to_contain_text("not sent")
        assert inside(cluster, event) == (2, 0)
        reconnect(south, south_network)
        twice = r"seat 1: admitted here at \d+:\d\d, and at {} at \d+:\d\d"
        see(south, re.compile(twice.format("North")))
        see(south, re.compile("seat 2: admitted here at .*, but the ticket is cancelled"))
        see(south, "2 conflicts")
        see(north, re.compile(twice.format("South")))
        assert inside(cluster, event) == (2, 1)
        check_looks(north, "a conflict")
        north.get_by_role("button", name="Got it").click()
        north.locator("summary", has_text="1 conflict").wait_for()
        north.reload()
        see(north, "2 of 4 inside")
        expect(north.locator(".conflicts")).to_have_count(0)
        scan(north, late, "Admit", "seat 9")


@pytest.mark.slow
def test_a_scan_whose_answer_is_lost_counts_once(browser, cluster):
    """The cluster admits a ticket, but its answer never arrives."""
    event, _, codes = show_with_tickets(cluster, "Hanging", 2)
    with scanner(browser, cluster, event, "North") as (page, network):
        # A listener in the page takes the time, because Playwright looks less and less often.
        page.evaluate("""() => {
            addEventListener("keydown", () => { window.typedAt = performance.now(); });
            new MutationObserver(() => { window.waitedMs = performance.now() - window.typedAt; })
                .observe(document.querySelector(".verdict"), { childList: true });
        }""")
        network.set("deaf")
        scan(page, codes[0], "Admit", "without the network")
        assert page.evaluate("waitedMs") > 1900, "the cluster gets two seconds to answer"
        assert inside(cluster, event) == (1, 0)
        page.reload()
        scan(page, codes[0], "Already in")
        reconnect(page, network)
        see(page, "Online")
        expect(page.locator(".network")).not_to_contain_text("not sent")
        assert inside(cluster, event) == (1, 0)

        network.set("deaf")
        [late] = codes_of(cluster, sell(cluster, event, 9))
        scan(page, late, "Not on the list")
        assert inside(cluster, event) == (2, 0)
        reconnect(page, network)
        see(page, "Online")
        scan(page, late, "Admit")


@pytest.mark.slow
def test_the_scanner_asks_to_stay_open_while_scans_are_unsent(browser, cluster):
    event, _, [code] = show_with_tickets(cluster, "Private Window", 1)
    with scanner(browser, cluster, event, "North") as (page, network):
        asked = []
        page.on("dialog", lambda dialog: (asked.append(dialog.type), dialog.accept()))
        network.set("down")
        scan(page, code, "Admit")
        see(page, "1 scan not sent yet.")
        assert "Keep this page open" in page.locator(".network").inner_text()
        page.reload()
        see(page, "1 scan not sent yet.")
        reconnect(page, network)
        expect(page.locator(".network")).not_to_contain_text("Keep this page open")
        page.reload()
        assert asked == ["beforeunload"]


@pytest.mark.slow
def test_unsent_scans_survive_a_revoked_key_and_signing_out(browser, cluster):
    event, _, codes = show_with_tickets(cluster, "Revoked", 2)
    other, key = make_show(cluster, "The Next Show"), new_key(cluster)
    with scanner(browser, cluster, event, "North", key["key"]) as (page, network):
        network.set("down")
        scan(page, codes[0], "Admit")
        page.evaluate("""() => {
            IDBObjectStore.prototype.add = function () { this.transaction.abort(); };
        }""")
        scan(page, codes[1], "Not saved")
        cluster.ask("DELETE", f"/keys/{key['key_id']}")
        reconnect(page, network)
        see(page, re.compile("This key isn’t valid.*1 scan not sent yet"))
        page.get_by_label("Door key").fill(new_key(cluster, "buyer")["key"])
        page.keyboard.press("Enter")
        see(page, re.compile("This key can’t scan tickets.*1 scan not sent yet"))
        network.set("down")
        page.goto(f"{network.url}/door#key={new_key(cluster)['key']}")
        page.get_by_role("button", name="Change").click()
        page.get_by_role("button", name="Sign out").click()
        page.reload()
        see(page, re.compile("Door key.*1 scan not sent yet"))
        assert inside(cluster, event) == (0, 0)
        network.set("up")
        page.goto(f"{network.url}/door#event={other}&key={new_key(cluster)['key']}")
        see(page, re.compile("The Next Show.*0 of 0 inside"))
        assert inside(cluster, event) == (1, 0)


@pytest.mark.slow
def test_a_new_version_and_a_stadiums_list_work_offline(browser, cluster):
    event = make_show(cluster, "Stadium")

    def edit(path, body):
        if "/admissions/list" not in path:
            return body.replace(b"Scan a ticket.", b"A new version.")
        first = int(path.partition("cursor=")[2] or 0)
        end = min(first + 2000, 82_500)
        return json.dumps({"has_more": end < 82_500, "next_cursor": str(end), "data": [
            {"digest": hashlib.sha256(b"%020d" % seat).hexdigest()[:16], "seat_id": f"PIT-{seat}",
             "ticket_type": None, "admitted_at": None, "gate": None}
            for seat in range(first, end)]}).encode()

    with scanner(browser, cluster, event, "North") as (page, network):
        network.edit, network.reroute = edit, lambda path: path.partition("?cursor=")[0]
        page.reload()
        see(page, "A new version.")
        expect(page.locator(".network")).to_contain_text("82,500 tickets")
        network.set("down")
        page.reload()
        see(page, "A new version.")
        scan(page, f"{82_499:020}", "Admit", "place 82499")
        size = page.evaluate("navigator.storage.estimate()")["usage"]
        print(f"82,500 tickets take {size / 1e6:.1f} MB", flush=True)


@pytest.mark.slow
def test_the_scanner_works_online_without_https(browser, cluster):
    event, _, codes = show_with_tickets(cluster, "Plain", 2)
    with Network(cluster.url) as network:
        link = f"http://plain.test:{network.server_port}/door#key={new_key(cluster)['key']}"
        with visit(browser, "about:blank", refusals=REFUSALS) as page:
            # Chromium logs an error about a header that it ignores without HTTPS.
            network.hidden_headers += ["cross-origin-opener-policy"]
            page.goto(f"{link}&event={event}")
            page.get_by_role("button", name="Scan Plain").click()
            see(page, re.compile("Without HTTPS, this page can’t.*The camera needs HTTPS"))
            scan(page, codes[0], "Admit")
            page.route("**/admissions", lambda route: route.fulfill(body="Welcome to our Wi-Fi"))
            scan(page, codes[1], "Not checked")
            page.route("**/admissions", lambda route: route.fulfill(
                status=410, json={"code": "event_archived"}))
            scan(page, codes[1], "Not valid", "This show is over")
            see(page, "can’t be scanned any more")
