"""Helpers that open the hall editor, and save a hall."""

import contextlib

from visit import visit

NO_DRAWING, CHANGED, UNREADABLE, DEAD_NODE = 404, 412, 422, 503


@contextlib.contextmanager
def editor(browser, cluster, venue="new", refusals=(), **options):
    with visit(browser, f"{cluster.url}/organize#hall/{venue}", refusals=[NO_DRAWING, *refusals],
               **options) as page:
        page.get_by_label("Your key").fill(cluster.key)
        press(page, "Sign in")
        page.locator(".editor, .note").wait_for()
        yield page


def press(page, *names):
    for name in names:
        page.get_by_role("button", name=name, exact=True).click()


def field(page, label):
    return page.get_by_label(label, exact=True)


def enter(page, label, value):
    field(page, label).fill(str(value))
    field(page, label).blur()


def name_and_save(page, name):
    press(page, "Save")
    field(page, "Name of the hall").fill(name)
    press(page, "Save hall")
