"""Helpers that sign in to the operator's page, and start its crowd."""

from cluster import wait_until

# Buyers get in each other's way, and a node is dead for a moment.
REFUSALS = {409, 503, 504}


def sign_in(page, key):
    page.get_by_label("Operator's key").fill(key)
    page.get_by_role("button", name="Use key").click()


def fits(page):
    """Whether nothing is wider than the screen. A phone's `innerWidth` would grow with it."""
    root = "document.documentElement"
    return page.evaluate(f"{root}.scrollWidth <= {root}.clientWidth")


def sold_on_the_map(page):
    return page.locator("#hall path[class^=node]").evaluate_all(
        "paths => paths.map((path) => path.getAttribute('d')).join().split('M').length - 1")


def await_sales(page):
    wanted = sold_on_the_map(page) + 50
    wait_until(lambda: sold_on_the_map(page) >= wanted, "the map to fill")


def start_crowd(page, cluster):
    """Returns the id of the crowd's event."""
    sign_in(page, cluster.key)
    page.get_by_text("Key accepted").wait_for()
    with page.expect_response(lambda got: got.url.endswith("/events") and got.ok) as created:
        page.get_by_role("button", name="Start the crowd").dblclick()
    await_sales(page)
    return created.value.json()["event_id"]
