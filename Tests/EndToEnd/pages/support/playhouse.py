"""Helpers that set up halls, staff and orders for the tests of the organizer's page."""

import uuid

HALL = [{"id": "STALLS", "name": "Stalls", "rows": [
            {"id": row, "seats": {"from": 1, "to": 12}} for row in "ABCD"]},
        {"id": "PIT", "name": "Pit", "standing": 20}]
WHEELCHAIR = {"id": "12", "accessible": True}
HOUSE = [
    {"id": "STALLS", "name": "Stalls", "rows": [
        {"id": "A", "seats": [*map(str, range(1, 12)), WHEELCHAIR]},
        *({"id": row, "seats": {"from": 1, "to": 20}} for row in "BCDEFGHJK")]},
    {"id": "CIRCLE", "name": "Circle", "rows": [
        {"id": row, "seats": {"from": 1, "to": 18}} for row in "LMNPQR"]}]
TYPES = [{"id": "adult", "name": "Adult"},
         {"id": "type-08a5e6", "name": "Child", "prices": {"*": 1250}}]
SCHOOL = {"id": "school", "name": "School", "prices": {"*": 900}, "sellers_only": True}


def new_key(cluster, role, **fields):
    return cluster.ask("POST", "/keys", {"name": role, "role": role} | fields)


def buy(cluster, event, name, *seats):
    """Buys seats online. Returns the order."""
    hold = cluster.ask("POST", f"/events/{event}/reservations", {
        "client_reservation_id": uuid.uuid4().hex, "user_id": name, "holder": {"name": name},
        "seat_ids": [f"STALLS-{seat}" for seat in seats]})["hold_id"]
    return cluster.ask("POST", f"/reservations/{hold}/commit", {"payment_token": "tok_visa"})


class Theatre:
    """An organization of its own, so that the takings of other tests don't count."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.key = new_key(cluster, "admin", organization=uuid.uuid4().hex[:12])["key"]
        self.hall = self.ask("POST", "/venues", name="Playhouse", sections=HOUSE,
                             time_zone="Europe/London")["venue_id"]

    def ask(self, method, path, **body):
        key = None if "idempotency_key" in body else uuid.uuid4().hex
        client = self.cluster.client(key=self.key)
        return client.call(method, path, body or None, key=key).json

    def read(self, path):
        return self.ask("GET", f"{path}{'&' if '?' in path else '?'}consistency=linearizable")

    def shows(self):
        return self.read("/events?listed=any")["data"]

    def add_show(self, **fields):
        usual = {"name": "The Tempest", "venue_id": self.hall, "currency": "GBP",
                 "starts_at": "2087-03-28T19:30:00Z", "prices": {"*": 2400}, "ticket_types": TYPES}
        return self.ask("POST", "/events", **usual | fields)["event_id"]

    def add_presale(self, event, seats, **terms):
        self.ask("PUT", f"/events/{event}/allotments/Members", code="ARIEL", **terms)
        self.ask("POST", f"/events/{event}/blocks", seat_ids=seats, allotment="Members")

    def buy(self, event, name, *seats, **options):
        key = uuid.uuid4().hex
        hold = self.ask("POST", f"/events/{event}/reservations", client_reservation_id=key,
                        user_id=key, holder={"name": name}, seat_ids=seats, **options)["hold_id"]
        return self.ask("POST", f"/reservations/{hold}/commit", payment_token="tok_visa",
                        idempotency_key=key)["order_id"]

    def counts(self, event):
        return self.read(f"/events/{event}/seatmap")["availability"]["counts"]

    def open(self, page, address):
        page.goto(f"{self.cluster.url}/organize#{address}")


def cashier(theatre, name):
    return theatre.ask("POST", "/keys", name=name, role="seller")["key"]


def orders(theatre, *events):
    return [order for event in events for order in theatre.read(f"/events/{event}/orders")["data"]]


def ledger(theatre):
    rows = theatre.read("/ledger")["data"]
    return [(row["seller"], row["method"], row["amount"]) for row in rows]
