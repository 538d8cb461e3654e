"""A theatre with two shows, whose mail is written to files."""

import contextlib
import email
import email.policy
import itertools
import re
import uuid

import icalendar
from cluster import wait_until
from commands import PROGRAMS, require, running

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 300}}]}]
TYPES = [{"id": "adult", "name": "Adult"}, {"id": "child", "name": "Child", "prices": {"S": 1500}}]
SHOP = {"name": "Globe Theatre", "color": "#7a1f2b", "price_note": "Prices include VAT",
        "contact": "Phone 020 7946 0000\nWrite to help@globe.example."}


def parse(content):
    message = email.message_from_bytes(content, policy=email.policy.default)
    for part in message.walk():
        assert not part.defects and not any(value.defects for value in part.values()), content
    return message


def text_of(message, kind="plain"):
    return message.get_body([kind]).get_content()


def parts_of(message, kind):
    return [part for part in message.walk() if part.get_content_type() == kind]


def codes_in(message):
    codes = set(re.findall(r"\b[0-9A-Z]{20}\b", text_of(message)))
    assert codes == set(re.findall(r">([0-9A-Z]{20})<", text_of(message, "html").replace(" ", "")))
    return codes


def codes_of(*orders):
    return {ticket["code"] for order in orders for ticket in order["tickets"]}


def entries_in(message):
    """The calendar entries by their methods."""
    entries = {}
    for part in parts_of(message, "text/calendar"):
        calendar = icalendar.Calendar.from_ical(part.get_content())
        (entry,) = calendar.walk("VEVENT")
        assert not entry.errors and part.get_param("method") == calendar["METHOD"]
        entries[str(calendar["METHOD"])] = entry
    return entries


def person(name):
    return {"user_id": name, "holder": {"name": name.title(), "email": f"{name}@example.org"}}


class Theatre:
    def __init__(self, cluster, folder):
        require("qrencode", "qrencode")
        self.cluster, self.ask, self.folder = cluster, cluster.ask, folder
        self.seats, self.count = (f"S-A-{number}" for number in itertools.count(1)), 0
        self.outbox = folder / "cursor.outbox"
        self.ask("PUT", "/shop", SHOP | {"language": None})
        self.hamlet, self.tosca = (
            cluster.make_event(name, HALL, {"S": price}, ticket_types=TYPES)
            for name, price in (("Hamlet", 4000), ("Tosca", 3000)))
        self.venue = f"/venues/{self.ask('GET', f'/events/{self.hamlet}')['venue_id']}"
        self.ask("PATCH", self.venue, {"address": "21 Bankside, London"})
        key = self.ask("POST", "/keys", {"name": uuid.uuid4().hex, "role": "seller"})["key"]
        (folder / "key").write_text(key)
        (folder / "sendmail").write_text(
            f'#!/bin/sh\nPATH=/usr/bin:/bin\nname="{folder}/$(date +%s%N)"\n'
            'cat >"$name" && mv "$name" "$name.eml"\n')
        (folder / "sendmail").chmod(0o755)

    @contextlib.contextmanager
    def mailing(self, **options):
        with (self.folder / "mail.log").open("a") as log, running(
                PROGRAMS / "holdfast", "mail", "--url", self.cluster.url,
                "--key-file", self.folder / "key", "--cursor-file", self.folder / "cursor",
                "--from", "box@localhost", "--shop-url", "https://shop.example",
                "--sendmail", self.folder / "sendmail", stderr=log, **options):
            wait_until((self.folder / "cursor").exists, "the cursor")
            yield self

    def buy(self, name="ann", count=1, event=None, pay="tok_visa", **fields):
        hold = self.ask("POST", f"/events/{event or self.hamlet}/reservations", person(name) | {
            "client_reservation_id": uuid.uuid4().hex,
            "seat_ids": list(itertools.islice(self.seats, count))} | fields)
        cash = {"method": "cash", "reference": "R", "amount": hold["amount"], "currency": "EUR"}
        payment = {"paid": cash} if pay == "cash" else {"payment_token": pay}
        order = self.ask("POST", f"/reservations/{hold['hold_id']}/commit",
                         payment if hold["amount"] > 0 else {})
        wait_until(lambda: self.read(order)["status"] == "confirmed", "the payment")
        return self.read(order)

    def exchange(self, order, event=None, name=None, **fields):
        """Exchanges the order's first seat."""
        old = {"order_id": order["order_id"], "seat_ids": order["seat_ids"][:1]}
        return self.buy(name or order["user_id"], event=event, exchange=old, **fields)

    def act(self, order, verb, **body):
        return self.ask("POST", f"/orders/{order['order_id']}/{verb}", body)

    def read(self, order):
        return self.ask("GET", f"/orders/{order['order_id']}")

    def pay_out(self, order):
        for refund in self.read(order)["open_refunds"]:
            self.ask("POST", f"/payments/{refund['refund_id']}/refunded", {"reference": "R"})

    def has_read_all(self):
        cursor = (self.folder / "cursor").read_text().split()[1]
        return not self.ask("GET", f"/changes?after={cursor}&limit=1")["data"]

    def new_files(self):
        """Waits until all changes are dealt with. Returns the messages since the last call."""
        wait_until(lambda: self.has_read_all() and not list(self.outbox.iterdir()), "the mail")
        files = sorted(self.folder.glob("*.eml"))[self.count:]
        self.count += len(files)
        return files

    def news(self):
        return [parse(file.read_bytes()) for file in self.new_files()]

    def only(self, subject, *passages):
        """The one new message."""
        (message,) = self.news()
        expect(message, subject, *passages)
        return message


def expect(message, subject, *passages):
    assert message["Subject"] == subject
    for kind, passage in itertools.product(("plain", "html"), passages):
        # "€4" must not pass for "€40" or "€4.50".
        end = r"(?!\.?\d)" if passage[-1].isdigit() else ""
        assert re.search(re.escape(passage) + end, text_of(message, kind))
