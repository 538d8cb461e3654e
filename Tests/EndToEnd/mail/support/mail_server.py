"""A helper that receives what `holdfast mail` sends over SMTP."""

import asyncio
import contextlib
import itertools
import uuid

from aiosmtpd.smtp import AuthResult
from cluster import wait_until
from commands import PROGRAMS, running
from letters import parse

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 99}}]}]
TITLE = "Œdipe, =?utf-8?q?x?=; <b> 劇場 " * 3


class Post:
    """An SMTP server, and a show whose buyers it gets mail for."""

    def __init__(self, cluster, folder, port):
        self.cluster, self.ask, self.folder = cluster, cluster.ask, folder
        self.messages, self.refused, self.seats = [], set(), itertools.count(1)
        # Providers refuse an account at its login, or only after a message's text.
        self.port, self.login_refusal, self.text_refusal = port, None, None
        self.id = cluster.make_event(TITLE.strip(), HALL, {"S": 2550})
        self.event = f"/events/{self.id}"
        venue = self.ask("GET", self.event)["venue_id"]
        self.ask("PATCH", f"/venues/{venue}", {"time_zone": "Europe/Berlin"})

    def log_in(self, *call):
        is_right = call[-1].password == b"right" and not self.login_refusal
        return AuthResult(success=is_right, handled=False, message=self.login_refusal)

    async def handle_RCPT(self, _server, _session, envelope, address, _options):  # noqa: N802
        if address.startswith("slow"):
            await asyncio.Event().wait()
        if address in self.refused:
            return "550 no such user"
        if not address.isascii() and not envelope.smtp_utf8:
            return "553 5.6.7 Must declare SMTPUTF8 to send unicode address"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server, _session, envelope):  # noqa: N802
        if self.text_refusal:
            return self.text_refusal
        self.messages.append((envelope.rcpt_tos, envelope.content))
        return "250 OK"

    @contextlib.contextmanager
    def mailing(self, sender="Théâtre, Globe <box@example.org>"):
        nodes = [word for node in self.cluster.nodes for word in ("--url", node)]
        with (self.folder / "mail.log").open("a") as log, running(
                PROGRAMS / "holdfast", "mail", *nodes, "--key-file",
                self.cluster.folder / "admin-key", "--cursor-file", self.folder / "cursor",
                "--from", sender, "--shop-url", "https://shop.example/",
                "--sendmail", self.folder / "sendmail", stderr=log):
            wait_until((self.folder / "cursor").exists, "the cursor")
            yield

    def buy(self, user, language=None, **fields):
        holder = {"name": "A\u202e, <x@example.net>", "email": f"{user}@example.org"}
        hold = self.ask("POST", f"{self.event}/reservations", {
            "client_reservation_id": uuid.uuid4().hex, "user_id": user,
            "holder": holder | {"language": language}, "seat_ids": [f"S-A-{next(self.seats)}"],
        } | fields)["hold_id"]
        return self.ask("POST", f"/reservations/{hold}/commit", {"payment_token": "tok_visa"})

    def of(self, user):
        return [parse(content) for to, content in self.messages if to == [f"{user}@example.org"]]

    def wait(self, user, subject):
        def found():
            return [one for one in self.of(user) if one["Subject"].startswith(subject)]
        return wait_until(found, subject)[-1]

    def drain(self):
        """Tickets are sent in the order of their changes."""
        user = uuid.uuid4().hex
        self.buy(user)
        self.wait(user, "Your tickets")
