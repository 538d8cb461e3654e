"""Helpers that use any page by the names of its buttons, links and fields."""

from playwright.sync_api import expect


def press(page, name):
    page.get_by_role("button", name=name, exact=True).click()


def follow(page, name):
    page.get_by_role("link", name=name, exact=True).click()


def enter(page, **texts):
    for label, text in texts.items():
        page.get_by_label(label.replace("_", " "), exact=True).last.fill(text)


def see(page, text):
    expect(page.get_by_text(text).locator("visible=true").first).to_be_visible()
