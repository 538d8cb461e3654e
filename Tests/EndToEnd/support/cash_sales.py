"""Helpers that sell a large hall seat by seat, for tests that only need entries in the log."""

import itertools

import pytest
from cluster import Cluster

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 50000}}]}]


def hold(shop, user="ann", client=None):
    seat = next(shop.seats)
    body = {"client_reservation_id": f"h{seat}", "user_id": user, "seat_ids": [f"S-A-{seat}"]}
    return (client or shop.client()).call("POST", f"/events/{shop.event}/reservations", body).json


def buy(shop, client=None):
    """Returns the id of an order that was paid in cash."""
    held = hold(shop, client=client)["hold_id"]
    paid = {"method": "cash", "reference": "till", "amount": 1000, "currency": "EUR"}
    body = {"idempotency_key": held, "paid": paid}
    client = client or shop.client()
    return client.call("POST", f"/reservations/{held}/commit", body).json["order_id"]


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster", 1) as cluster:
        cluster.event = cluster.make_event("Show", HALL, {"S": 1000})
        cluster.seats = itertools.count(1)
        yield cluster
