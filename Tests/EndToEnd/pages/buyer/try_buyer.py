"""The buyer's page: whole purchases, and what may come between."""

import datetime
import re

import pytest
from buyers_page import NO_ROOM, basket, choose, open_event, pay_with, see_seats, see_ticket
from shows import HALL, PRICES
from visit import check_accessibility, visit

NODE_COUNT = 3
WAIT_TEXTS = """async (pairs) => {
  const { waitText } = await import("/pages/buyer/queue.js");
  return pairs.map(([least, most]) => waitText(least, most));
}"""


def buy(browser, cluster, phone):
    """A whole purchase, with a reload after each step."""
    event = cluster.make_event(f"Concert {phone}", HALL, PRICES)
    device = "phone" if phone else "desktop"
    with visit(browser, cluster.url, phone=phone, refusals=[NO_ROOM]) as page:
        link = page.get_by_role("link", name=f"Concert {phone}")
        page.locator("a.play").first.wait_for()
        with page.expect_response(lambda one: "/events?" in one.url) as blank:
            page.get_by_label("Search events").fill(" ")
        assert "q=" not in blank.value.url
        page.get_by_label("Search events").fill(f"concert {phone}")
        link.wait_for()
        check_accessibility(page, f"the events ({device})")
        link.click()
        choose(page, 5, 6)
        page.reload()
        page.get_by_role("button", name="Remove Stalls, row A, seat 6").wait_for()
        check_accessibility(page, f"the map ({device})")
        page.get_by_role("button", name="Reserve 2 seats · €90").click()
        see_seats(page, 5, 6)
        page.reload()
        see_seats(page, 5, 6)
        check_accessibility(page, f"the basket ({device})")
        choose(page, 7)
        page.get_by_role("button", name="Add 1 seat · €45").click()
        page.get_by_text("€135", exact=True).wait_for()
        page.get_by_role("button", name="Remove Stalls, row A, seat 5").click()
        page.get_by_role("button", name="Pay €90").wait_for()
        see_seats(page, 6, 7)
        page.get_by_role("button", name="I need more time").click()
        page.get_by_role("timer").filter(has_text=re.compile("^1[45]:")).wait_for()
        page.get_by_role("button", name="Pay €90").click()
        see_ticket(page, 6, 7)
        check_accessibility(page, f"the ticket ({device})")
        # The order's id is long, and some phones are narrow.
        size = page.viewport_size
        page.set_viewport_size({"width": 320, "height": 640})
        assert page.locator(".order").evaluate("one => one.scrollWidth <= one.clientWidth")
        page.set_viewport_size(size)
        page.reload()
        see_ticket(page, 6, 7)
        page.get_by_role("link", name="All events").click()
        page.get_by_role("link", name="view your ticket").wait_for()
    return event


def buy_on_map(browser, cluster):
    """A finger comes nearer first, a mouse chooses at once."""
    event = cluster.make_event("Map", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        canvas = page.locator("canvas")
        canvas.wait_for()
        box = canvas.bounding_box()
        tip = page.locator(".tip")
        # Down the middle of the hall there are the stage, the rows and the pit.
        for share in range(0, 100, 2):
            x, y = box["x"] + box["width"] * 0.48, box["y"] + box["height"] * share / 100
            page.mouse.move(x, y)
            if tip.is_visible() and "row B" in tip.inner_text():
                break
        name = tip.inner_text().removesuffix(", €45, available")
        page.mouse.click(x, y)
        page.get_by_role("button", name=f"Remove {name}").wait_for()
        page.mouse.click(x, y)
        page.get_by_role("button", name=f"Remove {name}").wait_for(state="detached")


def choose_by_finger(browser, cluster):
    """Two fingers come nearer, one chooses."""
    event = cluster.make_event("Finger", HALL, PRICES)
    with open_event(browser, cluster, event, phone=True) as page:
        page.locator("canvas.whole").wait_for()
        page.locator("canvas").scroll_into_view_if_needed()
        box = page.locator("canvas").bounding_box()
        x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] * 0.4
        touch = page.context.new_cdp_session(page)
        for kind, apart in (("touchStart", 20), ("touchMove", 40), ("touchMove", 70)):
            touch.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": [
                {"x": x - apart, "y": y, "id": 1}, {"x": x + apart, "y": y, "id": 2}]})
        touch.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})
        page.locator("canvas:not(.whole)").wait_for()
        # Seats are larger now than the steps between these points.
        for step in range(12):
            page.touchscreen.tap(x, box["y"] + box["height"] * (0.2 + step * 0.05))
            if page.get_by_role("button", name="Reserve 1 seat").is_visible():
                return
        raise AssertionError("no seat was under the finger")


def buy_best(browser, cluster):
    """The server chooses, places to stand, too; a keyboard is enough."""
    event = cluster.make_event("Best", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        page.get_by_role("button", name="One more seat").focus()
        page.keyboard.press("Enter")
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
        see_seats(page, 5, 6, 7)
        page.get_by_role("button", name="Release these seats").focus()
        page.keyboard.press("Enter")
        page.get_by_text("Your seats have been released").wait_for()
        page.get_by_text("Price, section and more").click()
        page.get_by_label("Section", exact=True).select_option("Pit")
        page.get_by_role("button", name="Reserve the best 3 seats").click()
        basket(page).get_by_text("Pit, place 1", exact=True).wait_for()
        page.get_by_role("button", name="Pay €60").wait_for()


def lose_leader(browser, cluster):
    """Killed before the hold is asked for, and then another node before the payment."""
    event = cluster.make_event("Leader", HALL, PRICES)
    # Until there is a new leader the page hears 503, and asks again.
    with open_event(browser, cluster, event, refusals=[502, 503, 504]) as page:
        choose(page, 3, 4)
        cluster.do("kill", "leader")
        page.get_by_role("button", name="Reserve 2 seats").click()
        see_seats(page, 3, 4)
        cluster.do("up")
        # Now the node that the page came from: another one answers.
        own = [page.url.startswith(node) for node in cluster.nodes]
        cluster.do("kill", str(own.index(True) + 1) if any(own) else "leader")
        page.get_by_role("button", name="Pay €90").click()
        see_ticket(page, 3, 4)
    cluster.do("up")


def lose_answer(browser, cluster):
    """The hold is made, but the page never hears of it; then it is reloaded."""
    event = cluster.make_event("Answer", HALL, PRICES)
    answers = []

    def swallow(route):
        answers.append(route.fetch().status)
        route.fulfill(status=504)

    with open_event(browser, cluster, event, refusals=[504]) as page:
        choose(page, 8, 9)
        page.route("**/reservations", swallow)
        with page.expect_response("**/reservations"):
            page.get_by_role("button", name="Reserve 2 seats").click()
        page.unroute("**/reservations")
        page.reload()
        assert answers[0] == 201, answers
        see_seats(page, 8, 9)
        counts = cluster.ask("GET", f"/events/{event}/seatmap?consistency=linearizable")
        assert counts["availability"]["counts"]["held"] == 2, counts["availability"]["counts"]


def pay_badly(browser, cluster):
    """Declined, then a slow one across a reload; and a bank that asks."""
    event = cluster.make_event("Cards", HALL, PRICES)
    with open_event(browser, cluster, event, refusals=[402]) as page:
        choose(page, 1)
        page.get_by_role("button", name="Reserve 1 seat").click()
        pay_with(page, "Test card that is declined")
        page.get_by_text("Your payment was declined").wait_for()
        assert page.evaluate("document.activeElement.id") == "basket", "a keyboard is lost"
        check_accessibility(page, "the declined card")
        pay_with(page, "Test card with a slow bank")
        page.get_by_text("Processing your payment").wait_for()
        page.reload()
        page.get_by_text("Processing your payment").wait_for()
        check_accessibility(page, "the slow payment")
        see_ticket(page, 1)
    with open_event(browser, cluster, event) as page:
        choose(page, 2)
        page.get_by_role("button", name="Reserve 1 seat").click()
        pay_with(page, "Test card that needs approval")
        page.get_by_role("link", name="Approve payment").wait_for()
        page.reload()
        with page.expect_popup() as bank:
            page.get_by_role("link", name="Approve payment").click()
        bank.value.get_by_role("button", name="Approve").click()
        see_ticket(page, 2)


def run_out_of_time(browser, cluster):
    event = cluster.make_event("Time", HALL, PRICES, hold_ttl_seconds={
        "min": 1, "default": 3, "max": 3})
    with open_event(browser, cluster, event) as page:
        choose(page, 4)
        page.get_by_role("button", name="Reserve 1 seat").click()
        page.get_by_text("Your time ran out").wait_for()
        page.get_by_role("button", name="Reserve 1 seat").wait_for()


def use_two_tabs(browser, cluster):
    event = cluster.make_event("Tabs", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        other = page.context.new_page()
        other.goto(page.url)
        other.locator("canvas").wait_for()
        # Only the tab in front can be clicked.
        page.bring_to_front()
        choose(page, 1, 2)
        page.get_by_role("button", name="Reserve 2 seats").click()
        see_seats(other, 1, 2)
        other.bring_to_front()
        other.get_by_role("button", name="Remove Stalls, row A, seat 1").click()
        basket(page).get_by_text("seat 1").wait_for(state="detached")
        see_seats(page, 2)
        other.get_by_role("button", name="Pay €45").click()
        see_ticket(other, 2)
        see_ticket(page, 2)


def wait_in_line(browser, cluster):
    """One buys at a time, and somebody else is first."""
    event = cluster.make_event("Queue", HALL, PRICES)
    cluster.ask("PUT", f"/events/{event}/queue", {
        "state": "open", "rate_per_second": 1, "active_max": 1, "session_seconds": 12})
    cluster.ask("POST", f"/events/{event}/queue", {"user_id": "first"})
    with open_event(browser, cluster, event) as page:
        page.get_by_role("button", name="Join the queue").wait_for()
        check_accessibility(page, "the waiting room")
        page.get_by_role("button", name="Join the queue").click()
        page.get_by_text("You’re next").wait_for()
        page.reload()
        page.get_by_role("row", name="€45 24").wait_for()
        standing = [f"PIT-{place}" for place in range(1, 51)]
        cluster.ask("POST", f"/events/{event}/blocks", {"seat_ids": standing, "blocked": True})
        page.get_by_role("row", name="€20 sold out").wait_for()
        page.get_by_text("Keep this page open, or you may miss your turn").wait_for()
        check_accessibility(page, "the line")
        page.get_by_text("It’s your turn").wait_for()
        choose(page, 1)
        page.get_by_role("button", name="Reserve 1 seat").click()
        see_seats(page, 1)
        # His turn ends, and the basket stays.
        page.get_by_text("Your turn is over").wait_for()
        see_seats(page, 1)


def miss_turn(browser, cluster):
    """A second chance is offered only if the waiting room gives one."""
    event = cluster.make_event("Missed", HALL, PRICES)
    queue = f"/events/{event}/queue"
    cluster.ask("PUT", queue, {"state": "open", "session_seconds": 5})
    with open_event(browser, cluster, event) as page:
        page.get_by_role("button", name="Join the queue").click()
        again = page.get_by_role("button", name="Join the queue again")
        again.wait_for()
        check_accessibility(page, "the second chance")
        again.click()
        page.get_by_text("It’s your turn").wait_for()
        assert cluster.ask("PUT", queue, {"rejoin": False})["joined"] == 2
        page.get_by_text("Your turn is over").wait_for()
        assert again.count() == 0


def read_waits(browser, cluster):
    """No language names a range with equal ends, a wait of zero, or “1 minutes”."""
    event = cluster.make_event("Waits", HALL, PRICES)
    seconds = [0, 0.4, 1, 59, 60, 89, 90, 110, 130, 3599, 7169, 7171, 7300, 86400]
    pairs = [(least, most) for least in seconds for most in seconds if least <= most]
    for language in ("en", "de", "es", "fr", "it"):
        with visit(browser, f"{cluster.url}/#event/{event}", locale=language) as page:
            page.get_by_role("heading", name="Waits").wait_for()
            texts = page.evaluate(WAIT_TEXTS, pairs)
            assert page.evaluate("document.documentElement.lang") == language
            for text in texts:
                spans = re.findall(r"(\d+)\s(\w+)", text)
                assert len(spans) == len(set(spans)), text
                for count, unit in spans:
                    is_plural = unit.endswith(("s", "en", "i")) or unit == "ore"
                    assert int(count) > 0 and is_plural == (count != "1"), text
            assert len(set(texts)) > 10, texts


def await_sale(browser, cluster):
    """Seats can be chosen before they are on sale."""
    begin = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=8)
    event = cluster.make_event("Soon", HALL, PRICES, on_sale_at=f"{begin:%Y-%m-%dT%H:%M:%SZ}")
    with open_event(browser, cluster, event) as page:
        page.get_by_text("Sales start in 0:0").wait_for()
        choose(page, 1)
        check_accessibility(page, "the time before the sale")
        page.get_by_text("On sale from").wait_for(state="hidden")
        page.get_by_role("button", name="Reserve 1 seat").click()
        see_seats(page, 1)


def come_too_late(browser, cluster):
    """Nothing is offered that can't be had."""
    event = cluster.make_event("Late", HALL, PRICES)
    best = "Reserve the best 2 seats"
    with open_event(browser, cluster, event) as page:
        page.get_by_role("button", name=best).wait_for()
        seats = [f"STALLS-{row}-{seat}" for row in "AB" for seat in range(1, 13)]
        seats += [f"PIT-{place}" for place in range(1, 51)]
        cluster.ask("POST", f"/events/{event}/blocks", {"seat_ids": seats, "blocked": True})
        page.get_by_role("heading", name="No seats on sale right now").wait_for()
        cluster.ask("PATCH", f"/events/{event}", {"status": "paused"})
        page.get_by_text("Ticket sales are paused").wait_for()
        cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
        page.get_by_text("This event has been cancelled").wait_for()
        page.get_by_role("button", name=best).wait_for(state="hidden")
        page.goto(f"{cluster.url}/#event/evt_unknown")
        page.get_by_text("We couldn’t find this page").wait_for()


def buy_for_a_class(browser, cluster):
    """Ten seats leave the button in view with which they are paid; an eleventh is explained."""
    event = cluster.make_event("Class", HALL, PRICES)
    for phone in (False, True):
        with open_event(browser, cluster, event, phone=phone) as page:
            for _ in range(9):
                page.get_by_role("button", name="One more seat").click()
            page.get_by_text("You can buy up to 10 seats at a time").wait_for()
            page.get_by_role("button", name="Reserve the best 10 seats").click()
            pay = page.get_by_role("button", name="Pay €450")
            pay.wait_for()
            box = pay.bounding_box()
            assert box["y"] + box["height"] <= page.viewport_size["height"], box
            # A keyboard stays where it was.
            page.get_by_role("button", name="seat 5").press("Enter")
            page.get_by_role("button", name="Pay €405").wait_for()
            assert page.evaluate("document.activeElement.className") == "remove"
    event = cluster.make_event("Pair", HALL, PRICES, max_seats_per_user=2)
    with open_event(browser, cluster, event) as page:
        page.get_by_role("button", name="One more seat").click()
        page.get_by_text("You can buy up to 2 seats for this event").wait_for()


def read_german(browser, cluster):
    with visit(browser, cluster.url, locale="de-DE") as page:
        page.get_by_role("heading", name="Programm").wait_for()
        assert page.locator("html").get_attribute("lang") == "de"
    with visit(browser, cluster.url, color_scheme="dark") as page:
        page.locator(".events a").first.wait_for()
        check_accessibility(page, "the events in the dark")


@pytest.mark.slow_except("phone")
@pytest.mark.parametrize("phone", [False, True], ids=["desktop", "phone"])
def test_a_purchase_survives_a_reload_after_each_step(browser, cluster, phone):
    buy(browser, cluster, phone)


test_a_click_on_the_map_chooses_a_seat = buy_on_map
test_a_pinch_zooms_and_a_tap_chooses_a_seat = choose_by_finger
test_the_best_seats_are_reserved_by_keyboard = buy_best
test_a_hold_whose_answer_is_lost_is_made_once = pytest.mark.slow(lose_answer)
test_declined_slow_and_approved_payments_are_explained = pay_badly
test_seats_can_be_chosen_before_the_sale_starts = pytest.mark.slow(await_sale)
test_sold_out_paused_and_cancelled_events_offer_no_seats = come_too_late
test_the_limit_on_seats_is_explained = pytest.mark.slow(buy_for_a_class)
test_an_expired_hold_is_explained = run_out_of_time
test_two_tabs_share_one_basket = pytest.mark.slow(use_two_tabs)
test_a_buyer_waits_in_the_queue_and_then_reserves = wait_in_line
test_a_missed_turn_offers_to_rejoin_only_if_allowed = pytest.mark.slow(miss_turn)
test_waiting_times_are_grammatical_in_every_language = pytest.mark.slow(read_waits)
test_the_list_of_events_follows_language_and_colour_scheme = read_german
test_a_purchase_survives_the_death_of_two_nodes_in_turn = pytest.mark.slow(lose_leader)
