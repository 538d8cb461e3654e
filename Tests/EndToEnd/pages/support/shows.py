"""Helpers that set up shows and sales through the API, before a test opens a page."""

import datetime
import uuid

ROWS = [{"id": "A", "seats": {"from": 1, "to": 12}}, {"id": "B", "seats": {"from": 1, "to": 12}}]
HALL = [{"id": "STALLS", "name": "Stalls", "rows": ROWS},
        {"id": "PIT", "name": "Pit", "standing": 50}]
PRICES = {"STALLS": 4500, "PIT": 2000}
TYPES = [{"id": "adult", "name": "Adult", "prices": {"STALLS-A": 5000, "PIT": 2500}},
         {"id": "child", "name": "Under 14", "prices": {"STALLS": 2000}},
         {"id": "companion", "name": "Companion", "prices": {"*": 0}}]
# 19:00 on a Friday in New York is 1:00 on Saturday in Berlin.
FRIDAY_NIGHT = "2087-01-18T00:00:00Z"
NEW_YORK, BERLIN = "America/New_York", "Europe/Berlin"
TONIGHT = "Ghost Stories Till Dawn"


def make_show(cluster, name, zone=NEW_YORK, hall=HALL, **fields):
    venue = cluster.ask("POST", "/venues", {"name": "The Hall", "sections": hall}
                        | ({"time_zone": zone} if zone else {}))["venue_id"]
    return cluster.make_event(name, hall, PRICES, **{
        "venue_id": venue, "starts_at": FRIDAY_NIGHT} | fields)


def sell(cluster, event, *seats, replacing=None, user="ann", **fields):
    """Sells seats of row A. `replacing` is an order, followed by seats of it. Returns the order."""
    def ids(numbers):
        return [f"STALLS-A-{number}" for number in numbers]

    wish = {"client_reservation_id": uuid.uuid4().hex, "user_id": user, "seat_ids": ids(seats)}
    if replacing:
        wish["exchange"] = {"order_id": replacing[0], "seat_ids": ids(replacing[1:])}
    hold = cluster.ask("POST", f"/events/{event}/reservations", wish | fields)["hold_id"]
    payment = {} if replacing else {"payment_token": "tok_visa"}
    return cluster.ask("POST", f"/reservations/{hold}/commit", payment)["order_id"]


def codes_of(cluster, order):
    return [ticket["code"] for ticket in cluster.ask("GET", f"/orders/{order}")["tickets"]]


def take(cluster, event, *seats):
    """Somebody else is faster."""
    cluster.ask("POST", f"/events/{event}/reservations", {
        "client_reservation_id": f"other-{seats}", "user_id": "other",
        "seat_ids": [f"STALLS-A-{seat}" for seat in seats]})


def soon(hours=1):
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours)).isoformat()


def show_with_tickets(cluster, name, count):
    event = make_show(cluster, name, starts_at=soon(), ticket_types=TYPES)
    order = sell(cluster, event, *range(1, count + 1), holder={"name": "Zoë <b>Ng</b>"})
    return event, order, codes_of(cluster, order)


def nights(demo):
    shows = demo.ask("GET", "/events?consistency=linearizable")["data"]
    return [show for show in shows if show["name"] == TONIGHT]
