"""Helpers that open the scanner on a phone, and scan tickets."""

import contextlib
import re

from network import Network
from playwright.sync_api import expect
from visit import check_accessibility, visit

REFUSALS = [401, 403, 404, 409, 410, 503]


def new_key(cluster, role="door"):
    return cluster.ask("POST", "/keys", {"name": "Door", "role": role})


@contextlib.contextmanager
def scanner(browser, cluster, event, gate, key=None, phone=True, **options):
    """Gives a phone that is ready to work offline, and its own network."""
    link = f"/door#event={event}&key={key or new_key(cluster)['key']}"
    with Network(cluster.url) as network, visit(
            browser, network.url + link, phone=phone, refusals=REFUSALS, **options) as page:
        page.get_by_label("Name of this gate").fill(gate)
        assert page.url == f"{network.url}/door", page.url
        page.get_by_role("button", name=re.compile("^Scan ")).click()
        see(page, re.compile("Online.*saved for offline use"))
        page.evaluate("navigator.serviceWorker.ready")
        yield page, network


def see(page, text):
    expect(page.locator("main")).to_contain_text(text)


def scan(page, code, title, *details):
    """Types as a hand scanner does, wherever the focus is."""
    page.locator(".verdict").evaluate("verdict => verdict.replaceChildren()")
    page.keyboard.type(f"{code}\n")
    expect(page.locator(".verdict h2")).to_have_text(re.compile(f"^.{title}$"))
    for detail in details:
        expect(page.locator(".verdict")).to_contain_text(detail)


def reconnect(page, network):
    network.set("up")
    page.evaluate("dispatchEvent(new Event('online'))")


def inside(cluster, event):
    counts = cluster.ask("GET", f"/events/{event}/admissions")
    return counts["admitted"], len(counts["duplicates"])


def check_looks(page, view):
    for scheme in ("dark", "light"):
        page.emulate_media(color_scheme=scheme)
        check_accessibility(page, f"{view} ({scheme})")
