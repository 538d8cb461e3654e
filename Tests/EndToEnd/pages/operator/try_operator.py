"""The operator's page."""

import contextlib
import datetime
import itertools
import re
import threading

import pytest
from calls import in_days
from large_shops import in_parallel
from operators_page import fits, sign_in
from playwright.sync_api import expect
from visit import check_accessibility, visit

NODE_COUNT = 3
SECTIONS = [{"id": "STALLS", "name": "Stalls", "rows": [
    {"id": row, "seats": {"from": 1, "to": 100}} for row in "ABCDEFGHIJ"]}]


def see_all_is_well(browser, url, phone):
    device = "phone" if phone else "desk"
    with visit(browser, url, phone) as page:
        page.get_by_role("heading", name="All is well").wait_for()
        page.get_by_text(re.compile("nodes have the same buyer for every seat")).wait_for()
        page.get_by_role("row", name=re.compile("Node 3 .*GB in sync")).wait_for()
        page.locator("#seats", has_text="1,000").wait_for()
        assert page.locator("#oversell").text_content() == "0"
        assert fits(page), device
        check_accessibility(page, f"the operator's page, {device}")
    with visit(browser, url.replace("#", "?lang=de#"), phone, color_scheme="dark") as page:
        page.get_by_role("heading", name="Alles in Ordnung").wait_for()
        page.locator("#seats", has_text="1.000").wait_for()
        assert fits(page), device
        check_accessibility(page, f"the operator's page, {device}, dark, in German")


def begin_with_the_next_event(browser, cluster):
    yesterday = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days=1)
    over = cluster.make_event("Over", SECTIONS, {"STALLS": 4500},
                              starts_at=f"{yesterday:%Y-%m-%dT%H:%M:%SZ}")
    with visit(browser, f"{cluster.url}/operate") as page:
        page.locator("#seats", has_text="Sold").wait_for()
        assert page.get_by_label("Event", exact=True).input_value() not in ("", over)


def use_keys(browser, url, key):
    with visit(browser, url, refusals={401}) as page:
        page.get_by_role("button", name="Open the waiting room").click()
        page.get_by_text("This needs a key").wait_for()
        sign_in(page, "wrong")
        page.get_by_text("The cluster doesn't know this key").wait_for()
        check_accessibility(page, "a wrong key")
        sign_in(page, key)
        page.get_by_text("Key accepted").wait_for()
        page.reload()
        page.get_by_text("Key accepted").wait_for()
        assert key not in page.url
        page.get_by_role("button", name="Forget key").click()
        page.get_by_label("Operator's key").wait_for()


def buy(cluster, event, seat, user):
    """Returns the order's id."""
    hold = cluster.ask("POST", f"/events/{event}/reservations", {
        "client_reservation_id": f"{user}-{seat}", "user_id": user, "seat_ids": [seat]})
    return cluster.ask("POST", f"/reservations/{hold['hold_id']}/commit", {
        "payment_token": "tok_visa"})["order_id"]


@contextlib.contextmanager
def load(cluster, event):
    """Buyers who hold and pay, one after the other, until the end of the block."""
    ended = threading.Event()

    def buy_all():
        for row, number in itertools.product("CDEFGHIJ", range(1, 101)):
            if ended.is_set():
                return
            buy(cluster, event, f"STALLS-{row}-{number}", "crowd")

    buyers = threading.Thread(target=buy_all)
    buyers.start()
    try:
        yield
    finally:
        ended.set()
        buyers.join()


def see_load(browser, url, cluster, event):
    with visit(browser, url) as page, load(cluster, event):
        for rate in ("holds", "payments"):
            tile = page.locator(f"#rate-{rate}")
            tile.get_by_text(re.compile("99% are answered within")).wait_for()
            tile.locator("strong", has_text=re.compile("[1-9]")).wait_for()
        page.locator("#seats div", has_text="Sold").get_by_text(re.compile("^[1-9]")).wait_for()
        check_accessibility(page, "load")


def see_the_day(browser, url):
    """The load is over before this page opens."""
    with visit(browser, url) as page:
        # Earlier checks may have killed a leader, whose counts are then missing.
        some = re.compile(r"^(at least\s)?[1-9]")
        for name in ("holds", "payments"):
            page.locator(f"#day-{name} strong", has_text=some).wait_for()
        page.get_by_text("The records begin at").wait_for()


def made_up_day(node):
    """Node 1 led until 08:00, died, and came back at 08:10. Sales opened at 10:00."""
    minutes = []
    for minute in range(490 if node == 1 else 0, 1440):
        leader, gap = (1 if minute < 480 else 2), (1200 if minute == 480 else 0)
        holds = 900 // (1 + (minute - 600) // 4) if minute >= 600 else 0
        own = holds if node == leader else 0
        minutes.append({
            "at": f"2087-01-16T{minute // 60:02}:{minute % 60:02}:00.000Z",
            "led_ms": {leader: 60000 - gap}, "leaderless_ms": gap, "holds": own,
            "refusals": own // 3, "payments": holds // 2,
            "hold_p99_ms": (50 if own > 200 else 5) if own else None})
    return minutes


def see_a_whole_day(browser, url, cluster):
    def answer(route):
        address = route.request.url.removesuffix("/metrics/day")
        route.fulfill(json={"minutes": made_up_day(cluster.nodes.index(address) + 1)},
                      headers={"Access-Control-Allow-Origin": "*"})

    for phone, scheme in ((False, "light"), (True, "dark")):
        with visit(browser, "about:blank", phone, color_scheme=scheme, timezone_id="UTC") as page:
            page.route("**/metrics/day", answer)
            page.goto(url)
            page.get_by_text("Peak: 900 per minute at 10:00").wait_for()
            reason = "Node 1 counted them, and has restarted since."
            page.get_by_text(reason).wait_for()
            assert page.locator("#day-story li").all_text_contents() == [
                "00:00 Node 1 was the leader.",
                f"00:00 Holds are missing until 08:00. {reason}",
                "08:00 There was no leader for about 1.2 s.", "08:00 Node 2 was the leader."]
            # Three nodes know each payment.
            payments = sum(minute["payments"] for minute in made_up_day(2))
            assert page.locator("#day-payments strong").text_content() == f"{payments:,}"
            assert page.locator("#day-holds strong").text_content().startswith("at least")
            assert fits(page)
            check_accessibility(page, f"a whole day, {scheme}")


def lead_a_queue(browser, url, cluster, event):
    with visit(browser, url) as page:
        sign_in(page, cluster.key)
        page.get_by_text("Key accepted").wait_for()
        answer = page.locator("#queue-answer")
        drag_to_the_right(page, page.get_by_role("slider"))
        rate = int(page.get_by_role("spinbutton").input_value())
        assert rate > 50, rate
        page.get_by_text(f"Buyers will wait in line. {rate:,} people per second").wait_for()
        page.get_by_role("button", name="Open the waiting room").click()
        answer.get_by_text(f"Done. Open. {rate:,} people per second can enter.").wait_for()
        assert cluster.ask("GET", f"/events/{event}/queue")["rate_per_second"] == rate
        for user in range(3):
            cluster.ask("POST", f"/events/{event}/queue", {"user_id": f"waits-{user}"})
        people = page.locator("#queue-people div")
        people.filter(has_text="Let in").get_by_text("3", exact=True).wait_for()

        page.get_by_role("button", name="Pause").click()
        answer.get_by_text("Done. Paused. Nobody else can enter").wait_for()
        cluster.ask("POST", f"/events/{event}/queue", {"user_id": "comes-late"})
        people.filter(has_text="Waiting").get_by_text("1", exact=True).wait_for()
        check_accessibility(page, "a paused waiting room")
        page.get_by_role("button", name="Resume").click()
        answer.get_by_text("Done. Open").wait_for()
        people.filter(has_text="Let in").get_by_text("4", exact=True).wait_for()
        page.get_by_role("button", name="Let everybody in").click()
        answer.get_by_text("Done. Not in use").wait_for()


def drag_to_the_right(page, slider):
    slider.scroll_into_view_if_needed()
    box = slider.bounding_box()
    height = box["y"] + box["height"] / 2
    page.mouse.move(box["x"] + box["width"] / 2, height)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] * 0.7, height, steps=5)
    page.mouse.up()


def ask_for_a_seat(browser, url, cluster, event):
    order = buy(cluster, event, "STALLS-A-7", "first")
    cluster.ask("POST", f"/orders/{order}/cancel")
    buy(cluster, event, "STALLS-A-7", "second")
    with visit(browser, url, refusals={404}) as page:
        sign_in(page, cluster.key)
        page.get_by_text("Key accepted").wait_for()
        page.get_by_label("Seat", exact=True).fill("STALLS-A-7")
        page.get_by_role("button", name="Show").click()
        page.get_by_text("STALLS-A-7 is sold.").wait_for()
        story = page.locator("#history li").all_text_contents()
        wanted = ["sold to first, order", "first's order cancelled", "sold to second, order"]
        lines = iter(story)
        assert all(any(words in line for line in lines) for words in wanted), story
        check_accessibility(page, "a seat's history")
        page.get_by_label("Seat", exact=True).fill("NOWHERE-1")
        page.get_by_role("button", name="Show").click()
        page.get_by_text("This event has no seat NOWHERE-1").wait_for()


@contextlib.contextmanager
def visit_while_one_is_dead(browser, url, phone=False):
    """Chromium writes an error for each question that a dead node leaves without an answer."""
    try:
        with visit(browser, url, phone) as page:
            yield page
    except AssertionError as error:
        if not all("net::ERR_" in line for line in str(error).splitlines()):
            raise


def kill_the_leader(browser, url, cluster):
    german = url.replace("#", "?lang=de#")
    with (visit_while_one_is_dead(browser, url) as page,
          visit_while_one_is_dead(browser, german, phone=True) as phone):
        button = page.get_by_role("button", name=re.compile(r"Kill the leader, node \d"))
        button.click()
        page.get_by_text("Enter your key here first.").wait_for()
        assert page.get_by_role("alertdialog").count() == 0
        sign_in(page, cluster.key)
        page.get_by_text("Key accepted").wait_for()
        leader = button.text_content()[-1]
        question = page.get_by_role("alertdialog", name=f"Kill node {leader}?")
        kills = []
        page.on("request", lambda sent: sent.url.endswith("/kill") and kills.append(sent))
        button.click()
        question.get_by_text("until another node takes over").wait_for()
        check_accessibility(page, "the question before a kill")
        page.keyboard.press("Enter")
        question.wait_for(state="hidden")
        assert not kills, "Enter must cancel"
        # A node that the page kills comes back by itself, which try_demo.py checks.
        cluster.do("kill", leader)
        page.get_by_role("heading", name=f"Node {leader} isn't responding").wait_for()
        page.get_by_text("Sales continue.").wait_for()
        page.get_by_text(re.compile(r"Node \d became the leader$")).first.wait_for()
        page.get_by_text("There was no leader for about").last.wait_for()
        page.get_by_role("button", name="Runbook: A dead node").click()
        page.get_by_role("dialog").get_by_text("read the end of its log").wait_for()
        check_accessibility(page, "the runbook")
        page.evaluate("""import("/pages/operator/runbook.js")
            .then(({ showRunbook }) => showRunbook("Restore a backup"))""")
        page.get_by_role("dialog").get_by_text("The restore starts a new cluster").wait_for()
        page.get_by_role("button", name="Close").click()
        check_accessibility(page, "a dead node")
        phone.get_by_role("heading", name=f"Knoten {leader} antwortet nicht").wait_for()
        assert fits(phone), "a dead node, phone"
        button.click()
        page.get_by_text("Sales will stop because too few nodes will be left.").wait_for()
        page.get_by_role("button", name="Cancel").click()
        cluster.do("up")
        page.get_by_role("heading", name="All is well").wait_for()
        page.get_by_text(f"Node {leader} is responding again").first.wait_for()
        page.reload()
        page.get_by_text(f"Node {leader} counted them, and has restarted since").first.wait_for()


@pytest.fixture(scope="module")
def event(cluster):
    event = cluster.make_event("Operated", SECTIONS, {"STALLS": 4500})
    cluster.make_event("An evening with a name that no phone has room for", SECTIONS,
                       {"STALLS": 4500})
    return event


@pytest.fixture
def url(cluster, event):
    return f"{cluster.url}/operate#{event}"


@pytest.mark.slow_except("desktop")
@pytest.mark.parametrize("phone", [False, True], ids=["desktop", "phone"])
def test_a_healthy_cluster_shows_all_is_well(browser, url, phone):
    see_all_is_well(browser, url, phone)


@pytest.mark.slow
def test_under_another_name_the_page_does_not_call_nodes_silent(browser, url):
    with browser.new_page() as page:
        page.goto(url.replace("127.0.0.1", "plain.test"))
        expect(page.locator("#facts")).to_contain_text(re.compile(r"Only node \d is visible"))


def test_a_key_is_checked_remembered_and_forgotten(browser, url, cluster):
    use_keys(browser, url, cluster.key)


def test_a_sale_shows_in_the_rates_and_in_the_days_record(browser, url, cluster, event):
    see_load(browser, url, cluster, event)
    see_the_day(browser, url)


test_the_page_opens_with_the_next_event = begin_with_the_next_event
test_a_whole_day_tells_of_peaks_leaders_and_gaps = pytest.mark.slow(see_a_whole_day)
test_the_waiting_room_is_opened_paused_and_closed = lead_a_queue
test_a_seats_history_is_shown = ask_for_a_seat
test_killing_the_leader_asks_first_and_shows_the_failover = pytest.mark.slow(kill_the_leader)


@pytest.mark.slow
def test_the_next_event_is_offered_after_200_past_ones(browser, start_cluster):
    cluster = start_cluster(node_count=1)
    venue = cluster.ask("POST", "/venues", {"name": "Hall", "sections": SECTIONS})["venue_id"]
    show = {"venue_id": venue, "currency": "EUR", "prices": {"*": 100}}
    in_parallel(cluster, range(200), lambda ask, number: ask(
        "POST /events", number, name="Past", starts_at=in_days(-3), **show))
    cluster.ask("POST", "/events", show | {"name": "Tonight", "starts_at": in_days(0.01)})
    with visit(browser, f"{cluster.url}/operate", refusals=[404]) as page:
        expect(page.locator("#event option:checked")).to_contain_text("Tonight")
