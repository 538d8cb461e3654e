"""Helpers for the repair after a restore: sellers who lose sales, and `holdfast order compare`."""

import hmac
import itertools
import json
import random
import subprocess
import time
from urllib.request import Request, urlopen

from backups import restore_cluster
from cluster import wait_until
from commands import HOLDFAST, run

SEATS = [f"S-A-{number}" for number in range(1, 41)]
HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 40}}]}]
TYPES = [{"id": "adult", "name": "Adult"}, {"id": "child", "name": "Child", "prices": {"S": 1500}}]


class Theatre:
    """Sells two shows online and at the till. Each method takes an order as it is now."""

    def __init__(self, cluster):
        self.cluster, self.ask, self.numbers = cluster, cluster.ask, itertools.count(1)
        self.shows = [cluster.make_event(name, HALL, {"S": 4000}, ticket_types=TYPES)
                      for name in ("Hamlet", "Macbeth")]

    def orders(self):
        return [order for show in self.shows
                for order in self.ask("GET", f"/events/{show}/orders")["data"]]

    def guest(self):
        number = next(self.numbers)
        return {"user_id": f"u{number}", "holder": {"name": f"Guest O'{number}"}}

    def sell(self, way, show, seats, **fields):
        body = {"client_reservation_id": f"h{next(self.numbers)}", "seat_ids": seats}
        hold = self.ask("POST", f"/events/{show}/reservations", body | (fields or self.guest()))
        cash = {"method": "cash", "reference": f"R{next(self.numbers)}", "amount": hold["amount"],
                "currency": "EUR"}
        payment = {"card": {"payment_token": "tok_visa"}, "cash": {"paid": cash},
                   "reservation": {"paying": {"reservation": True}}, "checkout": {"paying": {}}}
        path, key = f"/reservations/{hold['hold_id']}/commit", {"idempotency_key": hold["hold_id"]}
        order = self.ask("POST", path, key | (payment[way] if hold["amount"] > 0 else {}))
        wait_until(lambda: "paying" in payment[way] or self.read(order)["status"] == "confirmed")
        if old := fields.get("exchange"):
            wait_until(lambda: self.read(old).get("moved_to") == order["order_id"])
        return self.read(order)

    def read(self, order):
        return self.ask("GET", f"/orders/{order['order_id']}")

    def amend(self, order, **change):
        self.ask("PATCH", f"/reservations/{order['hold_id']}", change)

    def take_money(self, order):
        body = {"status": "succeeded", "method": "cash", "reference": f"R{next(self.numbers)}"}
        return self.ask("POST", f"/payments/{order['payment']['payment_id']}", body)

    def release(self, order):
        self.ask("POST", f"/payments/{order['payment']['payment_id']}", {"status": "failed"})
        self.cluster.client().call("DELETE", f"/reservations/{order['hold_id']}")

    def act(self, order, verb, **body):
        return self.ask("POST", f"/orders/{order['order_id']}/{verb}", body)

    def hand_over(self, order, **person):
        person = person or self.guest()
        consent = {"keep_tickets": True} if "user_id" in person else {}
        self.ask("PATCH", f"/orders/{order['order_id']}", person | consent)

    def pay_out(self, refund, reference=None):
        self.ask("POST", f"/payments/{refund['refund_id']}/refunded",
                 {"reference": reference or f"P{next(self.numbers)}"})

    def dispute(self, order, status):
        """Sends the payment program's notice, once no refund can race with it."""
        self.owed()
        payment = order["payments"][0]
        data = {"object": "dispute", "dispute_id": f"dp_{payment['reference']}", "status": status,
                "payment_id": payment["reference"], "attempt_id": payment["payment_id"],
                "amount": payment["amount"], "currency": "EUR"}
        body, now = json.dumps({"data": data}), int(time.time())
        secret = (self.cluster.folder / "webhook-secret").read_bytes().strip()
        code = hmac.digest(secret, f"{now}.{body}".encode(), "sha256").hex()
        urlopen(Request(f"{self.cluster.url}/payments/webhooks/simulated", body.encode(),
                        {"Stripe-Signature": f"t={now},v1={code}"}), timeout=120).close()

    def owed(self):
        """Returns the cash that is owed, once the provider has made all its refunds."""
        def settled():
            # The ledger lists a refund only once it has reached the show that has its money.
            due = [refund for order in self.orders() for refund in order.get("open_refunds", [])]
            if any(refund["provider"] != "external" for refund in due):
                return False
            found = self.ask("GET", "/ledger/owed")["data"]
            return all(refund["provider"] == "external" for refund in found) and [found]

        return wait_until(settled, "the provider's refunds")[0]

    def changes(self):
        return self.ask("GET", "/changes?limit=1000")["data"]


class Shop(Theatre):
    """Takes cards through its own provider, with a seller's key."""

    def __init__(self, cluster):
        super().__init__(cluster)
        key = self.ask("POST", "/keys", {"name": "shop", "role": "seller"})["key"]
        self.seller, self.backup = cluster.client(key), cluster.folder / "backup.tar"

    def buy(self, *seats):
        body = {"client_reservation_id": f"h{next(self.numbers)}", "seat_ids": seats}
        path = f"/events/{self.shows[0]}/reservations"
        hold = self.seller.call("POST", path, body | self.guest()).json
        paid = {"method": "card", "reference": f"ch_{seats[0]}", "amount": hold["amount"],
                "currency": "EUR"}
        commit = {"idempotency_key": hold["hold_id"], "paid": paid}
        return self.seller.call("POST", f"/reservations/{hold['hold_id']}/commit", commit).json

    def back_up(self):
        run(HOLDFAST, "backup", self.cluster.url, "--to", self.backup,
            "--key-file", self.cluster.folder / "admin-key")

    def store_webhooks(self):
        """Writes the bodies, some of them twice, in no order."""
        bodies = [json.dumps({"type": change["type"], "timestamp": change["at"], "data": change})
                  for change in self.changes()]
        bodies += bodies[::3] + ['{"type": "webhooks.checked", "data": {}}']
        random.Random(1).shuffle(bodies)
        (self.cluster.folder / "hooks").write_text("\n".join(bodies))

    def ledger(self):
        rows = self.ask("GET", "/ledger")["data"]
        return sorted((row["reference"], row["amount"]) for row in rows)

    def refund(self, order, reference, seat=None):
        body = {"seat_ids": [seat]} if seat else {}
        self.pay_out(self.act(order, "cancel", **body)["open_refunds"][-1], reference)


def comparison(cluster, *words, key="repair-key", url=None):
    """Starts `order compare` in the cluster's folder."""
    access = ["--url", url or cluster.url, "--key-file", key]
    return subprocess.Popen([HOLDFAST, "order", "compare", *words, *access], cwd=cluster.folder,
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def compare(cluster, *words, **options):
    """Returns the exit code, the lines that are left, and the messages."""
    process = comparison(cluster, *words, "--json", **options)
    output, messages = process.communicate()
    lines = json.loads(output or '{"data": []}')["data"]
    print(messages, *(f"{line['order_id']} {line['advice']}" for line in lines), sep="\n")
    return process.returncode, lines, messages


def is_locked(cluster):
    return any(key.get("repair") for key in cluster.ask("GET", "/keys")["data"])


def restore_for_repair(cluster, source, *options):
    (cluster.folder / "repair-key").unlink(missing_ok=True)
    listed = restore_cluster(cluster, source, *options, "--repair", cluster.folder / "repair-key")
    cluster.await_ready(1)
    return listed
