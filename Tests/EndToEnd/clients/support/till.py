"""A shop whose database and provider are served over HTTP, so that they serve every language."""

import contextlib
import itertools
import json
import queue
import shutil
import uuid

from cluster import PATIENCE_SECONDS
from remote import STUCK_SECONDS, Client
from two_groups import SELLER_KEY
from wire import answer


class Provider:
    """Like Stripe, it forgets an idempotency key after a day, and then moves the money again."""

    def __init__(self):
        self.charges, self.refunds, self.known_keys = [], [], {}

    def let_a_day_pass(self):
        self.known_keys.clear()

    def charge(self, card, amount, _currency, key):
        if key not in self.known_keys:
            self.known_keys[key] = f"ch_{uuid.uuid4().hex}" if card == "good" else None
            if card == "good":
                self.charges.append((self.known_keys[key], key, amount))
        return self.known_keys[key]

    def find_charge(self, key):
        return next((charge for charge, its_key, _ in self.charges if its_key == key), None)

    def refund(self, charge, amount, key):
        assert amount > 0 and charge in [one[0] for one in self.charges]
        if key not in self.known_keys:
            self.known_keys[key] = charge
            self.refunds.append((charge, key, amount))

    def find_refunds(self, charge):
        return {key: amount for its_charge, key, amount in self.refunds if its_charge == charge}

    def money(self):
        """The amounts that were taken, and those that went back."""
        return [[amount for _, _, amount in book] for book in (self.charges, self.refunds)]


class Shop:
    """Each step of a call is a request here. A crash is a request that is never answered."""

    def __init__(self, driver, site):
        self.driver, self.site, self.url, self.abandoned = driver, site, "", []

    def begin(self):
        """Makes a show, and a hold of two seats."""
        self.event, self.provider, self.records = self.site.show(0), Provider(), {}
        self.hold = self.site.hold(self.event, "S-A-1", "S-A-2")
        self.purchase = {"key": str(uuid.uuid4()), "user_id": "ann", "hold_id": self.hold}
        # `before` has what happens once before a request whose path ends so.
        self.card, self.before, self.interrupts = "good", {}, lambda _: False
        self.forward = self.site.forward

    def serve(self, request, connection):
        replies = self.replies
        for end in [end for end in self.before if request.path.endswith(end)]:
            interrupts, self.interrupts = self.interrupts, lambda _: False
            self.before.pop(end)(self)
            self.interrupts = interrupts
        if not self.interrupts(request):
            reply = self.perform(request)
            if not self.interrupts(request):
                connection.sendall(reply)
                return
        self.abandoned.append(type(connection)(fileno=connection.detach()))
        replies.put({"error": "Crash"})

    def perform(self, request):
        if not request.path.startswith("/till/"):
            return self.forward(request)
        name, value = request.path.removeprefix("/till/"), json.loads(request.body)
        provider = self.provider
        return answer(200, {
            "load": lambda: self.records.get(value),
            "save": lambda: self.save(value),
            "unfinished": lambda: self.unfinished(value),
            "charge": lambda: provider.charge(
                self.card, value["amount"], value["currency"], value["key"]) or "declined",
            "find_charge": lambda: provider.find_charge(value["key"]),
            "refund": lambda: provider.refund(value["charge"], value["amount"], value["key"]),
            "find_refunds": lambda: provider.find_refunds(value)}[name]())

    def save(self, record):
        is_newer = record["revision"] > self.records.get(record["key"], {}).get("revision", 0)
        if is_newer:
            self.records[record["key"]] = record
        return is_newer

    def unfinished(self, kind):
        return [one for one in self.records.values() if one["kind"] == kind and not one["done"]]

    def call(self, name, *arguments):
        # A second process's call replaces `self.replies`, perhaps before this call begins to wait.
        outer, replies = getattr(self, "replies", None), queue.SimpleQueue()
        self.replies = replies
        client = Client(self.driver, [self.url], SELLER_KEY, PATIENCE_SECONDS, strict=True)
        self.driver.send(client.name, name, arguments, replies)
        reply, self.replies = replies.get(timeout=STUCK_SECONDS), outer
        if reply.get("error") == "Crash" and self.driver.language == "swift":
            self.driver.restart()  # Its clock is real, so the caller would try again.
        return reply

    def pay(self, recheck=False, **fields):
        return self.call("takePayment", self.purchase | fields, recheck)

    def pay_refunds(self):
        return self.call("payRefunds")

    def interrupt_at(self, moment, path_end="", action=lambda: True):
        """Each request has two moments: before and after it is carried out.

        The caller crashes there if `action` returns true."""
        moments = itertools.count()
        self.interrupts = lambda request: (
            request.path.endswith(path_end) and next(moments) == moment and action())

    def charge(self):
        return self.provider.find_charge(self.purchase["key"])

    def seller(self):
        return self.site.groups[0].client(SELLER_KEY)

    def orders(self):
        return self.site.ask("GET", f"/events/{self.event}/orders")["data"]

    def booked(self):
        return {seat: order["user_id"] for order in self.orders()
                if order["status"] == "confirmed" for seat in order["seat_ids"]}

    def owed(self):
        return [row for row in self.site.groups[0].client().owed_refunds()
                if row["event_id"] == self.event]

    def payouts(self):
        """The ledger's references and amounts."""
        payments = self.site.ask("GET", f"/events/{self.event}/payments")["data"]
        rows = {row["entry_id"]: row for one in payments for row in one["movements"]}.values()
        return [(row["reference"], -row["amount"]) for row in rows if row["type"] == "payout"]

    def back_up(self):
        """Returns a function that restores the first group to its present state."""
        group = self.site.groups[0]
        node, copy = group.folder / "node-1", group.folder / f"copy-{uuid.uuid4()}"

        def while_down(action):
            group.do("kill", "1")
            try:
                action()
            finally:
                group.do("start", "1")
                group.await_ready(1)

        while_down(lambda: shutil.copytree(node, copy, ignore=shutil.ignore_patterns("pid")))
        return lambda: while_down(lambda: (shutil.rmtree(node), copy.rename(node)))

    @contextlib.contextmanager
    def lost(self):
        """The cluster forgets what happens in this block, as it does in a restore."""
        restore = self.back_up()
        yield
        restore()
