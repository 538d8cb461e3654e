"""Helpers that buy with an email address, and find the link in the mail."""

import re

from buyers_page import choose, see_ticket
from cluster import wait_until
from controls import enter, press, see
from letters import parse, text_of


def link_in_mail(shop, address, count):
    """The link in the address's latest mail, once it has so many."""
    def texts():
        files = [file.read_bytes() for file in sorted(shop.folder.glob("mail/*"))]
        messages = [parse(file) for file in files if address.encode() in file]
        return [text_of(one) for one in messages if one["To"] == address][count - 1:]
    return re.search(r"http\S+", wait_until(texts, "the mail")[-1])[0]


def buy(page, seat, **texts):
    choose(page, seat)
    page.get_by_role("button", name="Reserve 1 seat").click()
    see(page, "Time left to pay")
    enter(page, **texts)
    press(page, "Pay €45")
    see_ticket(page, seat)
