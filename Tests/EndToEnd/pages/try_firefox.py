"""A purchase in Debian's Firefox, which Playwright controls through WebDriver BiDi."""

import pytest
from commands import require
from playwright.sync_api import expect, sync_playwright
from visit import PATIENCE_MS


@pytest.mark.slow
def test_a_ticket_can_be_bought_in_firefox(start_cluster):
    shop = start_cluster(
        node_count=1, environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})
    program = require("firefox-esr", "firefox-esr")
    with sync_playwright() as playwright:
        firefox = playwright.firefox.launch(channel="moz-firefox", executable_path=program)
        page, errors = firefox.new_page(), []
        page.set_default_timeout(PATIENCE_MS)
        page.on("pageerror", errors.append)
        page.goto(shop.url)
        page.get_by_role("link", name="The Tempest").first.click()
        page.locator("canvas.whole").wait_for()
        page.get_by_role("button", name="Reserve the best 2 seats").click()
        page.get_by_label("Ticket type for").last.select_option("child")
        page.get_by_label("Email", exact=True).fill("ann@example.org")
        page.get_by_role("button", name="Pay €67").click()
        expect(page.locator(".ticket .qr")).to_have_count(2, timeout=PATIENCE_MS)
        assert not errors
        firefox.close()
