"""Helpers that use the organizer's page, check its looks, and lose its answers."""

import contextlib
import csv
import io
import re

from controls import enter, press, see
from playwright.sync_api import expect
from visit import check_accessibility

COUNT_CLICKS = "window.clicks = 0; addEventListener('pointerdown', () => { clicks += 1; }, true)"


def sign_in(page, key):
    enter(page, Your_key=key)
    press(page, "Sign in")


def figure(page, label, value):
    shown = page.locator(".figures div").filter(has=page.get_by_text(label, exact=True))
    expect(shown.locator("dd")).to_have_text(value)


def set_price(page, section, amount):
    page.get_by_label(section, exact=True).first.fill(amount)


def reserve(page, name):
    press(page, "Reserve")
    enter(page, Name=name, **{"Phone (optional)": "0161 496", "Note (optional)": "Comes late"})
    press(page, "Reserve seats")
    see(page, "Reserved. ")


def downloaded(page, label):
    with page.expect_download() as download:
        press(page, label)
    return list(csv.DictReader(io.StringIO(download.value.path().read_text("utf-8-sig"))))


def check(page, view):
    check_accessibility(page, view)
    width = page.evaluate("document.documentElement.scrollWidth")
    assert width <= page.viewport_size["width"], f"{view} is too wide"


def look(page, view):
    """Checks the view on a desktop in light colours, and on a phone in dark ones."""
    size = page.viewport_size
    check_accessibility(page, view)
    page.emulate_media(color_scheme="dark")
    page.set_viewport_size({"width": 360, "height": 740})
    check_accessibility(page, f"{view}, narrow and dark")
    assert page.evaluate("document.documentElement.scrollWidth") <= 360, f"{view} is too wide"
    page.emulate_media(color_scheme="light")
    page.set_viewport_size(size)


def withhold_answer(page, path, button):
    """Lets the next POST to `path` happen, but never gives the page its answer."""
    with page.expect_request(lambda one: one.method == "POST" and re.search(path, one.url)):
        page.evaluate("""(path) => {
          const send = fetch;
          window.fetch = (url, options) => options?.method === "POST" && url.match(path)
            ? send(url, options).then(() => new Promise(() => { window.isLost = true; }))
            : send(url, options);
        }""", path)
        press(page, button)
    page.wait_for_function("() => window.isLost")


def lose_answer(page, path, button):
    withhold_answer(page, path, button)
    page.reload()


@contextlib.contextmanager
def outage(page, path, arrives):
    """Calls to `path` get no answer, and the page's clock jumps so that it gives up at once."""
    def drop(route):
        if arrives:
            route.fetch()
        page.evaluate("""() => {
          const now = performance.now.bind(performance);
          performance.now = () => now() + 30_000;
        }""")
        route.abort()

    page.route(path, drop)
    yield
    page.unroute(path)
