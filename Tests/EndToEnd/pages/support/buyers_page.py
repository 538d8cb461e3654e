"""Helpers that choose seats and buy them on the buyer's page."""

import pytest
from cluster import wait_until
from playwright.sync_api import expect
from visit import check_accessibility, visit

# Chromium writes to the console that an event has no waiting room.
NO_ROOM = 404
# Failed requests are expected wherever 503 is.
NO_NETWORK = 503
on_both = pytest.mark.parametrize("phone", [False, True], ids=["desktop", "phone"])


def open_event(browser, cluster, event, refusals=(), **options):
    return visit(browser, f"{cluster.url}/#event/{event}", refusals=[NO_ROOM, *refusals], **options)


def choose(page, *seats):
    """Seats of row A, by the list."""
    row = page.locator(".list details details", has_text="Row A").first
    for summary in (page.locator(".list > summary"), page.locator(".section > summary").first,
                    row.locator("summary")):
        if summary.locator("xpath=..").get_attribute("open") is None:
            summary.click()
    for seat in seats:
        page.get_by_role("button", name=f"Stalls, row A, seat {seat},").click()


def basket(page):
    return page.get_by_role("region", name="Your seats")


def see_seats(page, *seats):
    """The basket has these seats, and no others."""
    basket(page).get_by_text("Time left to pay").wait_for()
    shown = basket(page).locator(".seats li > span").all_inner_texts()
    assert shown == [f"Stalls, row A, seat {seat}" for seat in seats], shown


def see_ticket(page, *seats):
    page.get_by_role("heading", name="Your ticket").wait_for()
    shown = page.locator(".ticket .where").all_inner_texts()
    assert shown == [f"Stalls, row A, seat {seat}" for seat in seats], shown


def pay_with(page, card):
    page.get_by_label(card, exact=True).check()
    page.get_by_role("button", name="Pay €45").click()


def press(page, name):
    page.get_by_role("button", name=name).click()


def buy(page, seat):
    choose(page, seat)
    press(page, "Reserve 1 seat")
    press(page, "Pay €45")
    see_ticket(page, seat)
    return page.url.split("/")[-1]


def see_uncovered(element):
    expect(element).to_be_in_viewport(ratio=1)
    assert element.evaluate("""(one) => {
        const { x, y, width, height } = one.getBoundingClientRect();
        return [y + 2, y + height - 2].every(
            (top) => one.contains(document.elementFromPoint(x + width / 2, top)));
    }""")


def reserve_best(page, phone, count):
    if not phone:
        page.set_viewport_size({"width": 1366, "height": 768})
    for _ in range(count - 2):
        page.locator(".stepper button").last.click()
    page.click("#find")
    expect(page.locator(".basket .seats li")).to_have_count(count)


def check_looks(page, view):
    """At a desk in the light, and on a narrow phone in the dark."""
    size = page.viewport_size
    page.set_viewport_size({"width": 320, "height": 640})
    page.emulate_media(color_scheme="dark", reduced_motion="reduce")
    assert page.evaluate("document.documentElement.scrollWidth") <= 320, f"{view} is too wide"
    check_accessibility(page, f"{view} (phone, dark)")
    page.set_viewport_size(size)
    page.emulate_media(color_scheme="light")
    check_accessibility(page, view)


def reserve(page, seat):
    choose(page, seat)
    page.get_by_role("button", name="Reserve 1 seat").click()
    see_seats(page, seat)


def await_poll(page, locator):
    """Skips the page's pauses until it shows this."""
    wait_until(lambda: page.clock.fast_forward(5_000) or locator.count(), str(locator))
