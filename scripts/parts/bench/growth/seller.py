"""Fills a node with a ticket seller's events and orders."""

import itertools
import json
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from dev_process import DevProcess, Request

PRICE = 4500
# Unlike cash, a card's refund becomes overdue, which the health check looks for.
PAID = {"method": "card", "amount": 2 * PRICE, "currency": "EUR"}
ROW_SEATS, HALL_ROWS, SECTION_ROWS = 50, 4, 40
TOUR_SHOWS = 3
# Two are for goodwill, and the cancellation makes the third.
REFUNDS_PER_TOUR_ORDER = 3


def seat_id(number: int) -> str:
    row, place = divmod(number, ROW_SEATS)
    return f"S{row // SECTION_ROWS}-{row % SECTION_ROWS}-{place + 1}"


def hall(sections: int, rows: int) -> dict[str, object]:
    layout = [{"id": str(row), "seats": {"from": 1, "to": ROW_SEATS}} for row in range(rows)]
    parts = [{"id": f"S{one}", "name": f"Block {one}", "rows": layout} for one in range(sections)]
    return {"name": "Hall", "sections": parts}


class Seller:
    """Has `scale` times the `orders`. Its halls and its changes of prices don't depend on `scale`.

    Half of the orders are archived. The stadium and the tour have a fifth each, and small shows
    have the rest."""

    def __init__(self, node: DevProcess, orders: int, scale: int) -> None:
        self.node, self.orders = node, orders * scale
        self.events = max(10, orders * 3 // 200) * scale
        self.price_changes, self.priced_seats = orders // 40, orders * 3 // 20
        # The large stadium is nearly sold out, and keeps some seats for the measurements.
        self.sections = (4 * orders + 1500) // (ROW_SEATS * SECTION_ROWS) + 1
        self.owed = self.orders // 5 * REFUNDS_PER_TOUR_ORDER
        self.free_seats: dict[str, Iterator[str]] = {}

    def fill(self) -> None:
        self.advance(days=0)
        halls = self.node.send_all([("POST /venues", hall(1, HALL_ROWS))] * (self.events // 10))
        self.halls = [json.loads(one)["venue_id"] for one in halls]
        past = self.add_events(self.events // 2, self.halls, days=1)
        self.archived_order = middle(self.sell(past, self.orders // 2))
        self.advance(days=33)
        self.venue = self.node.ask("POST /venues", hall(self.sections, SECTION_ROWS))
        self.stadium, *self.tour = self.add_events(1 + TOUR_SHOWS, [self.venue["venue_id"]])
        self.shows = self.add_events(self.events - len(past) - 1 - TOUR_SHOWS, self.halls)
        self.sell(self.shows, self.orders // 10)
        self.cancel_tour()
        self.advance(days=2)
        # `change_prices` sells the rest.
        orders = self.sell([self.stadium], self.orders // 5 - self.price_changes)
        self.order = middle(orders)
        self.admit(orders[: len(orders) // 2])

    def advance(self, days: int) -> None:
        answer = self.node.ask("POST /dev/clock", {"advance_seconds": days * 86_400})
        self.now = datetime.fromisoformat(answer["now"])

    def event(self, venue: str, days: int) -> dict[str, object]:
        start = (self.now + timedelta(days=days)).isoformat()
        terms = {"currency": "EUR", "prices": {"*": PRICE}}
        return {"name": "Twelfth Night", "venue_id": venue, "starts_at": start, **terms}

    def add_events(self, count: int, venues: list[str], days: int = 200) -> list[str]:
        bodies = [self.event(venues[one % len(venues)], days) for one in range(count)]
        answers = self.node.send_all([("POST /events", body) for body in bodies])
        events = [json.loads(one)["event_id"] for one in answers]
        self.free_seats |= {event: map(seat_id, itertools.count()) for event in events}
        return events

    def hold(self, event: str, **fields: object) -> Request:
        guest = f"guest{next(self.node.serials)}"
        return f"POST /events/{event}/reservations", {
            "client_reservation_id": guest,
            "user_id": guest,
            "seat_ids": list(itertools.islice(self.free_seats[event], 2)),
            "reference": f"cart-{guest}",
            "holder": {"name": f"Ann {guest}", "email": f"{guest}@example.com"},
            **fields,
        }

    def sell(self, events: list[str], count: int) -> list[bytes]:
        """Spreads orders of two seats over the events."""
        orders = []
        for start in range(0, count, 2000):
            numbers = range(start, min(count, start + 2000))
            holds = self.node.send_all([self.hold(events[one % len(events)]) for one in numbers])
            orders += self.node.send_all([commit(json.loads(hold)) for hold in holds])
        return orders

    def new_order(self) -> Any:
        return json.loads(self.sell([self.stadium], 1)[0])

    def cancel_tour(self) -> None:
        ids = [json.loads(one)["order_id"] for one in self.sell(self.tour, self.orders // 5)]
        for _ in range(REFUNDS_PER_TOUR_ORDER - 1):
            self.node.send_all([(f"POST /orders/{one}/refunds", {"amount": 100}) for one in ids])
        self.node.send_all([(f"PATCH /events/{one}", {"status": "cancelled"}) for one in self.tour])

    def admit(self, orders: list[bytes]) -> None:
        codes = [ticket["code"] for order in orders for ticket in json.loads(order)["tickets"]]
        scans = [{"code": code, "admitted_at": self.now.isoformat()} for code in codes]
        for start in range(0, len(scans), 500):
            report = {"admissions": scans[start : start + 500]}
            self.node.send(f"POST /events/{self.stadium}/admissions", report)

    def prices(self) -> dict[str, int]:
        """A new price for each of the stadium's first seats, which are sold."""
        step = next(self.node.serials)
        seats = range(self.priced_seats)
        return {"*": PRICE} | {seat_id(one): 1000 + (one + step) % 8999 for one in seats}

    def change_prices(self, times: int) -> None:
        for _ in range(times):
            self.node.send(f"PATCH /events/{self.stadium}", {"prices": self.prices()})
            self.new_order()


def commit(hold: Any) -> Request:
    paid = PAID | {"reference": f"charge-{hold['user_id']}"}
    return f"POST /reservations/{hold['hold_id']}/commit", {"paid": paid} if hold["amount"] else {}


def middle(orders: list[bytes]) -> Any:
    """A scan from either end has to go far for this order."""
    return json.loads(orders[len(orders) // 2])
