"""The buyer's page claims only what it knows, in words that are meant for buyers."""

import re

import pytest
from buyers_page import (
    NO_NETWORK,
    basket,
    check_looks,
    choose,
    open_event,
    pay_with,
    reserve,
    see_seats,
    see_ticket,
)
from cluster import ROOT
from playwright.sync_api import expect
from shows import HALL, PRICES, take
from visit import visit

LONG = "Donaudampfschifffahrtsgesellschaftskapitänsmützenausstellung"
UNDER_WAY = "Processing your payment"


@pytest.mark.slow
def test_a_payment_made_offline_is_not_sent_later(browser, cluster):
    """A payment that never left isn't under way, and isn't sent later by itself."""
    event = cluster.make_event("Offline", HALL, PRICES)
    with open_event(browser, cluster, event, refusals=[NO_NETWORK]) as page:
        reserve(page, 1)
        page.get_by_label("Test card", exact=True).wait_for()
        page.context.set_offline(True)
        pay_with(page, "Test card")
        page.get_by_text("your payment wasn’t sent").wait_for()
        page.context.set_offline(False)
        page.reload()
        see_seats(page, 1)
        assert not cluster.ask("GET", f"/events/{event}/orders")["data"]


@pytest.mark.slow
def test_coming_back_does_not_send_an_abandoned_payment(browser, cluster):
    """A buyer who leaves before the payment is sent doesn't pay by coming back."""
    event = cluster.make_event("Second thoughts", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        reserve(page, 1)
        held_up, sent = [], []
        page.on("request", lambda request: sent.append(request.url))
        page.route("**/reservations/*", lambda route: held_up.append(route), times=1)
        with page.expect_request("**/reservations/*"):
            pay_with(page, "Test card")
        page.get_by_role("link", name="All events").click()
        page.get_by_role("link", name="Go to your basket").wait_for()
        with page.expect_request_finished(lambda request: request == held_up[0].request):
            held_up[0].continue_()
        page.get_by_role("link", name="Go to your basket").click()
        see_seats(page, 1)
        # A page that is paying has no such button.
        expect(page.get_by_role("button", name=re.compile("^Pay"))).to_be_enabled()
        assert not [url for url in sent if url.endswith("/commit")]
        assert not cluster.ask("GET", f"/events/{event}/orders?consistency=linearizable")["data"]


def test_a_payment_without_an_answer_is_called_unknown_and_made_once(browser, cluster):
    """The connection breaks during the commit. The page can't tell whether it has arrived."""
    event = cluster.make_event("Unknown", HALL, PRICES)
    with open_event(browser, cluster, event, refusals=[NO_NETWORK]) as page:
        reserve(page, 1)
        page.route("**/commit", lambda route: route.abort())
        with page.expect_request("**/commit") as first:
            pay_with(page, "Test card with a slow bank")
        page.get_by_text("We don’t know yet whether your payment went through").wait_for()
        later = page.wait_for_event("request", lambda request: request.url.endswith("/commit"))
        assert later.headers["holdfast-call"] == first.value.headers["holdfast-call"]
        check_looks(page, "a payment without an answer")
        page.reload()
        page.get_by_text("keep this page open").wait_for()
        expect(page.get_by_text(UNDER_WAY)).to_be_hidden()
        page.unroute("**/commit")
        page.get_by_text(UNDER_WAY).wait_for()
        address = basket(page).get_by_role("link").inner_text()
        check_looks(page, "a payment under way")
    # That browser is gone, with all that it remembered.
    with visit(browser, address) as page:
        see_ticket(page, 1)
    assert len(cluster.ask("GET", f"/events/{event}/payments")["data"]) == 1


@pytest.mark.slow
def test_a_buyer_can_give_up_a_payment_that_awaits_approval(browser, cluster):
    event = cluster.make_event("Way back", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        reserve(page, 1)
        pay_with(page, "Test card that needs approval")
        page.get_by_text("Don’t want to pay this way?").click()
        check_looks(page, "the way back")
        page.get_by_role("button", name="Give up these seats").click()
        page.get_by_role("button", name="Pay for them after all").click()
        page.get_by_role("link", name="Approve payment").wait_for()
        page.get_by_text("Don’t want to pay this way?").click()
        page.get_by_role("button", name="Give up these seats").click()
        page.reload()
        page.get_by_text(re.compile(r"go back on sale at \d")).wait_for()
        check_looks(page, "seats that were given up")
        reserve(page, 2)
        pay_with(page, "Test card")
        see_ticket(page, 2)
    orders = cluster.ask("GET", f"/events/{event}/orders?status=confirmed")["data"]
    assert [order["seat_ids"] for order in orders] == [["STALLS-A-2"]], orders


@pytest.mark.slow
def test_a_party_that_loses_a_seat_is_offered_seats_together(browser, cluster):
    """A party stays together and doesn't sit across an aisle, for as long as that is possible."""
    hall = [{"id": "STALLS", "name": "Stalls", "rows": [
        {"id": "A", "seats": ["1", "2", "3", "4", None, "5", "6", "7", "8", "9"]}]}]
    event = cluster.make_event("Race", hall, {"*": 4500})
    with open_event(browser, cluster, event) as page:
        reserve_three = page.get_by_role("button", name="Reserve 3 seats · €135")
        choose(page, 1, 2, 3)
        take(cluster, event, 2)
        page.get_by_text("No longer available: Stalls, row A, seat 2.").wait_for()
        page.get_by_text("closest 3 seats side by side").wait_for()
        expect(page.locator(".chosen li > span:first-child")).to_have_text(
            [f"Stalls, row A, seat {seat}" for seat in (5, 6, 7)])
        check_looks(page, "the lost race")
        page.set_viewport_size({"width": 320, "height": 640})
        expect(reserve_three).to_be_in_viewport(ratio=1)
        take(cluster, event, 7)
        page.get_by_text("aren’t enough seats left side by side").wait_for()
        reserve_three.click()
        see_seats(page, 5, 6, 8)


def test_the_best_seats_never_cost_more_than_the_button_said(browser, cluster):
    """The best seats never cost more than the button said, even if the page's map is behind."""
    event = cluster.make_event("Quote", HALL, PRICES | {"STALLS-B": 9000})
    with visit(browser, "about:blank", refusals=[404, 409, NO_NETWORK]) as page:
        page.route("**/stream", lambda route: route.abort())
        page.goto(f"{cluster.url}/#event/{event}")
        best = page.locator("#find")
        expect(best).to_have_text("Reserve the best 2 seats · €90")
        take(cluster, event, *range(2, 12))
        best.click()
        page.get_by_text("the seats at that price have just been taken").wait_for()
        expect(best).to_have_text("Reserve the best 2 seats · €180")
        page.get_by_text("Price, section and more").click()
        page.get_by_label("Seats together").uncheck()
        page.get_by_label("Maximum price per seat").select_option("€45")
        expect(best).to_have_text("Reserve the best 2 seats · €90")
        best.click()
        see_seats(page, 1, 12)


@pytest.mark.slow
def test_no_problem_code_shows_the_apis_text(browser, cluster):
    """Every code of the API, as the answer to a change of the basket."""
    source = next((ROOT / "Sources").rglob("ProblemCode.swift")).read_text()
    codes = re.findall(r'case \w+ = "(\w+)"|^    case (\w+)$', source, re.MULTILINE)
    assert len(codes) > 30, codes
    event = cluster.make_event("Codes", HALL, PRICES)
    with open_event(browser, cluster, event, refusals=[422]) as page:
        reserve(page, 1)
        problem = {"detail": "FOR PROGRAMMERS", "title": "FOR PROGRAMMERS"}
        page.route("**/reservations/*", lambda route: route.fulfill(status=422, json=problem))
        alert = basket(page).get_by_role("alert")
        for code in map("".join, codes):
            problem["code"] = code
            with page.expect_response("**/reservations/*"):
                page.locator("#extend").dispatch_event("click")
            expect(alert).to_have_text(re.compile(r"^[A-Z][^_]+\.$"))
            assert "PROGRAMMERS" not in alert.inner_text(), code


@pytest.mark.slow
def test_sold_out_free_paused_and_refunded_are_labelled(browser, cluster):
    """Sold out, free and refunded, in the list, at the event and in the basket."""
    full = cluster.make_event("Label Full", [HALL[1] | {"standing": 1}], {"*": 0})
    paid = cluster.make_event("Label Paid", HALL, PRICES)
    cluster.make_event("Label Paused", HALL, PRICES, status="paused")
    with visit(browser, cluster.url, refusals=[404]) as page:
        def see_in_list(name, text):
            page.get_by_label("Search events").fill(name)
            expect(page.locator(".events a")).to_have_text([re.compile(f"{name}.*{text}$")])

        see_in_list("Label Paused", "Sales paused")
        see_in_list("Label Full", "Free")
        page.locator(".events a").click()
        page.get_by_role("button", name="One fewer seat").click()
        page.get_by_role("button", name="Reserve the best seat · Free").click()
        expect(basket(page).locator(".total strong")).to_have_text("Free")
        page.get_by_role("button", name="Book for free").click()
        page.locator(".ticket").wait_for()
        page.goto(f"{cluster.url}/#event/{full}")
        page.get_by_role("heading", name="Sold out").wait_for()
        expect(page.locator("#find")).to_be_hidden()
        page.goto(f"{cluster.url}/#event/{paid}")
        reserve(page, 1)
        pay_with(page, "Test card")
        page.locator(".ticket").wait_for()
        cluster.ask("POST", f"/orders/{page.url.split('/')[-1]}/cancel", {})
        page.goto(f"{cluster.url}/#")
        see_in_list("Label Full", "Sold out")
        expect(page.locator(".shelf a", has_text="Label Paid")).to_contain_text("Refunded")
        check_looks(page, "the list with labels")


@pytest.mark.slow
def test_a_draft_can_be_previewed_until_it_goes_on_sale(browser, cluster):
    event = cluster.make_event("Draft", HALL, PRICES, status="paused", listed=False)
    cluster.ask("PUT", f"/events/{event}/queue", {"state": "open"})
    with open_event(browser, cluster, event) as page:
        page.get_by_text("isn’t on sale yet").wait_for()
        page.locator("canvas").wait_for()
        expect(page.locator(".legend")).to_contain_text("€45")
        check_looks(page, "a draft")
        cluster.ask("PATCH", f"/events/{event}", {"status": "on_sale", "listed": True})
        page.get_by_role("button", name="Join the queue").wait_for()


@pytest.mark.slow
def test_a_cancelled_event_empties_the_basket(browser, cluster):
    """A basket goes when its event is cancelled, and nobody is told that their time ran out."""
    event = cluster.make_event("Called off", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        reserve(page, 1)
        cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
        basket(page).wait_for(state="detached")
        expect(page.locator(".note:visible")).to_have_text([re.compile("has been cancelled")])


@pytest.mark.slow
def test_long_names_fit_a_narrow_phone(browser, cluster):
    types = [{"id": "a", "name": LONG}, {"id": "b", "name": "Child"}]
    cluster.make_event(LONG, [HALL[0] | {"name": LONG}], {"*": 4500}, ticket_types=types)
    with visit(browser, cluster.url, refusals=[404]) as page:
        page.get_by_label("Search events").fill("donau")
        expect(page.locator(".events h2")).to_have_text([LONG])
        check_looks(page, "a long name in the list")
        page.locator(".events a").click()
        page.locator(".list > summary").click()
        page.locator("#find").click()
        basket(page).wait_for()
        check_looks(page, "long names in the basket")


@pytest.mark.slow
def test_links_and_buttons_react_to_the_mouse(browser, cluster):
    event = cluster.make_event("Mouse", HALL, PRICES)
    look = "one => ['color', 'background', 'border'].map((name) => getComputedStyle(one)[name])"
    with visit(browser, cluster.url, refusals=[404], reduced_motion="reduce") as page:
        for view, things in (("", [".events a"]),
                             (f"event/{event}", ["#home", "#find", ".round", "summary"])):
            page.goto(f"{cluster.url}/#{view}")
            for thing in (page.locator(one).first for one in things):
                page.mouse.move(0, 0)
                before = thing.evaluate(look)
                thing.hover()
                assert thing.evaluate(look) != before, f"{thing} ignores the mouse"
