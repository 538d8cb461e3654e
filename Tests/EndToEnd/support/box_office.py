"""Helpers that sell, exchange and refund orders through the API, as a box office does."""

import csv
import io
import re
import uuid
from urllib.request import Request, urlopen

from cluster import Cluster
from commands import PROGRAMS, attempt
from holdfast import Problem

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
TYPES = [{"id": "adult", "name": "Adult"}, {"id": "child", "name": "Child", "prices": {"S": 1500}}]
CASH = {"method": "cash", "reference": "R", "amount": 4000, "currency": "EUR"}


class Office:
    """A box office with an old show and a new one, which may be the same."""

    def __init__(self, cluster, is_move):
        self.cluster, self.ask = cluster, cluster.ask
        self.old, other = (
            cluster.make_event(uuid.uuid4().hex, HALL, {"S": 4000}, ticket_types=TYPES)
            for _ in range(2))
        self.new = other if is_move else self.old

    def hold(self, event, seats, **fields):
        body = {"client_reservation_id": uuid.uuid4().hex, "user_id": "ann", "seat_ids": ids(seats)}
        return self.ask("POST", f"/events/{event}/reservations", body | fields)

    def commit(self, hold, **payment):
        body = {"idempotency_key": hold["hold_id"]} | (payment or {"payment_token": "tok_visa"})
        return self.ask("POST", f"/reservations/{hold['hold_id']}/commit", body)

    def buy(self, seats, **fields):
        return self.commit(self.hold(self.old, seats, **fields))

    def offer(self, order, old, new, **fields):
        exchange = {"order_id": order["order_id"], "seat_ids": ids(old)}
        return self.hold(self.new, new, exchange=exchange, **fields)

    def act(self, order, verb, **body):
        return self.ask("POST", f"/orders/{order['order_id']}/{verb}", body)

    def read(self, order):
        return self.ask("GET", f"/orders/{order['order_id']}")

    def read_as_buyer(self, order):
        key = self.ask("POST", "/keys", {"name": uuid.uuid4().hex, "role": "buyer"})["key"]
        return self.cluster.client(key).call("GET", f"/orders/{order['order_id']}").json

    def rows(self, name):
        tables = []
        for event in {self.old, self.new}:
            headers = {"Authorization": f"Bearer {self.cluster.key}", "Accept": "text/csv"}
            request = Request(f"{self.cluster.url}/events/{event}/{name}", headers=headers)
            with urlopen(request, timeout=120) as answer:
                tables += csv.DictReader(io.StringIO(answer.read().decode()))
        return tables

    def refunds(self):
        return sorted(int(row["amount"]) for row in self.rows("payments") if row["refund_id"])

    def scan(self, code):
        return status(lambda: self.ask("POST", f"/events/{self.old}/admissions", {"code": code}))


def ids(seats):
    return [f"S-A-{seat}" for seat in seats]


def status(call):
    try:
        call()
    except Problem as problem:
        return problem.status
    return 200


def fares(document):
    return [(seat["ticket_type"], seat["amount"]) for seat in document["seats"]]


class Sale:
    """An order of 80.00 EUR, which was paid at the shop's own provider."""

    def __init__(self, cluster: Cluster, **fields: object) -> None:
        self.cluster, self.office = cluster, Office(cluster, False)
        self.order = self.office.commit(
            self.office.hold(self.office.old, [1, 2], **fields), paying={})
        self.id, self.payment = self.order["order_id"], self.order["payment"]["payment_id"]
        self.charge = self.report_charge()

    def report_charge(self, key: str | None = None) -> str:
        charge = f"pi_{uuid.uuid4().hex}"
        self.cluster.client(key).call("POST", f"/payments/{self.payment}", {
            "status": "succeeded", "reference": charge, "refund_if_unused": True})
        return charge

    def report_charge_with_another_key(self) -> str:
        return self.report_charge(
            self.cluster.ask("POST", "/keys", {"name": "desk", "role": "organizer"})["key"])

    def report_payout(self, reference: str, status: str) -> None:
        refund = self.cluster.ask("GET", f"/orders/{self.id}?expand=history")["refunds"][0]
        self.cluster.ask("POST", f"/payments/{refund['refund_id']}/payout",
                         {"reference": reference, "status": status})

    def type(self, *words: str, code: int = 0) -> str:
        done = attempt(PROGRAMS / "holdfast", "order", *words, "--url", self.cluster.url,
                       "--key-file", self.cluster.folder / "admin-key", input="")
        assert done.returncode == code, done.stdout
        return re.sub(" +", " ", done.stdout)
