"""The box office when the network fails, a ticket was used, or a show is private or archived."""


import pytest
from buyers_page import choose
from controls import follow, press, see
from organizers_page import look, outage, sign_in
from playhouse import HALL, buy
from playwright.sync_api import expect
from visit import visit

PRICES = {"*": 2000}


@pytest.fixture
def page(browser, cluster):
    with visit(browser, f"{cluster.url}/organize", refusals=[404, 409, 410, 503]) as page:
        sign_in(page, cluster.key)
        page.get_by_role("button", name="Sign out").wait_for()
        yield page


def sold(cluster, event):
    orders = cluster.ask("GET", f"/events/{event}/orders?consistency=linearizable")["data"]
    return [order["seat_ids"] for order in orders]


def sell_without_answer(page, cluster, name, arrives):
    event = cluster.make_event(name, HALL, PRICES)
    page.goto(f"{cluster.url}/organize#show/{event}/sell")
    page.get_by_role("heading", name=name).wait_for()
    choose(page, 1)
    with outage(page, "**/commit", arrives):
        press(page, "Sell tickets")
        see(page, "Holdfast didn’t answer")
    return event


@pytest.mark.slow
def test_an_unanswered_sale_is_not_booked_by_a_reload(page, cluster):
    """The buyer has left without paying, so opening the box office again must not book."""
    event = sell_without_answer(page, cluster, "Gone", arrives=False)
    with page.expect_response("**/seatmap*"):
        page.reload()
    page.get_by_role("heading", name="Unfinished sale").or_(page.get_by_text("Sold.")).wait_for()
    assert sold(cluster, event) == []
    look(page, "an unfinished sale")
    press(page, "Discard")
    see(page, "Nothing was booked")
    choose(page, 1, 2)
    press(page, "Sell tickets")
    see(page, "Order number")
    assert sold(cluster, event) == [["STALLS-A-1", "STALLS-A-2"]]


def test_an_unanswered_sale_is_retried_or_found_booked(page, cluster):
    """Until the outcome is known, no other seats can be chosen in place of the booking's."""
    for action, arrives in (("Try again", False), ("Discard", True)):
        event = sell_without_answer(page, cluster, f"Then {action}", arrives)
        expect(page.get_by_role("button", name="Sell tickets")).to_have_count(0)
        see(page, "The buyer pays €20.")
        press(page, action)
        see(page, "had already gone through" if arrives else "Sold.")
        see(page, "Order number")
        assert sold(cluster, event) == [["STALLS-A-1"]]


@pytest.mark.slow
def test_refunding_a_used_ticket_warns_first(page, cluster):
    event = cluster.make_event("Used", HALL, PRICES)
    order = buy(cluster, event, "Ina Side", "A-1", "A-2")
    cluster.ask("POST", f"/events/{event}/admissions", {"code": order["tickets"][0]["code"]})
    page.goto(f"{cluster.url}/organize#order/{order['order_id']}")
    expect(page.locator(".items li", has_text="Admitted")).to_contain_text(["seat 1"])
    press(page, "Refund selected seats")
    see(page, "Already used at the door: Stalls, row A: 1.")
    press(page, "Go back")
    press(page, "Exchange selected seats")
    see(page, "Already used at the door: Stalls, row A: 1. A new ticket admits")


@pytest.mark.slow
def test_a_private_show_stays_private_after_a_pause(page, cluster):
    event = cluster.make_event("Private", HALL, PRICES, listed=False)
    buy(cluster, event, "Guest", "A-1")
    page.goto(f"{cluster.url}/organize#show/{event}")
    for action in ("Pause sales", "Put on sale", "Start selling"):
        press(page, action)
    page.get_by_role("button", name="Pause sales").wait_for()
    assert not cluster.ask("GET", f"/events/{event}?consistency=linearizable")["listed"]


@pytest.mark.slow
def test_an_archived_show_offers_only_reading_and_refunds(page, cluster):
    event = cluster.make_event("Past", HALL, PRICES, starts_at="2020-01-16T19:30:00Z")
    buy(cluster, event, "Old Friend", "A-1")
    for part in ("seatmap", "admissions", "admissions/list"):
        page.route(f"**/events/{event}/{part}?*",
                   lambda route: route.fulfill(status=410, json={"code": "event_archived"}))
    page.goto(f"{cluster.url}/organize#show/{event}/details")
    see(page, "This show is archived")
    expect(page.get_by_label("This show").get_by_role("link")).to_have_text(
        ["Sales", "Orders", "Lists"])
    expect(page.get_by_role("main").get_by_role("button")).to_have_count(0)
    look(page, "an archived show")
    follow(page.get_by_label("This show"), "Orders")
    page.get_by_role("link", name="Old Friend").click()
    page.get_by_role("button", name="Refund selected seats").wait_for()
    expect(page.get_by_role("button", name="Exchange")).to_have_count(0)
