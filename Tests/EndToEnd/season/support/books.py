"""An organization that sells through the API, and writes down what it expects.

Prices and refunds in the books come from the test's own price lists, never from an answer."""

import uuid
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import Any

from calls import Json, expect, in_days, read, rows
from cluster import Cluster
from holdfast import Client

CHILD_PRICE = 1200


class Mirror:
    """All that a seller stores: the orders and refunds that /changes has described."""

    def __init__(self, client: Client) -> None:
        self.client, self.after = client, ""
        self.changes: list[Json] = []
        self.orders: dict[str, Json] = {}
        self.refunds: list[Json] = []

    def follow(self) -> "Mirror":
        while True:
            page = read(self.client, f"/changes?after={self.after}")
            self.changes += page["data"]
            for change in page["data"]:
                if change["type"].startswith("order."):
                    self.orders[change["order"]["order_id"]] = change["order"]
                elif change["type"] == "refund.succeeded":
                    self.refunds.append(change["refund"] | {"user_id": change["order"]["user_id"]})
            if not page["data"] and page["next"] == self.after:
                return self
            self.after = page["next"]


@dataclass
class Show:
    name: str
    id: str
    prices: dict[str, int]
    blocked: set[str] = field(default_factory=set)

    @property
    def path(self) -> str:
        return f"/events/{self.id}"

    def price(self, seat: str, kind: str) -> int:
        section = seat.split("-")[0]
        if kind == "child" and section == "STALLS":
            return CHILD_PRICE
        return 0 if kind == "companion" else self.prices[section]


@dataclass
class Sale:
    """A hold, and later its order."""

    show: Show
    user: str
    seats: dict[str, tuple[str, int]]  # type and price
    notes: Json  # reference, metadata and holder
    hold_id: str
    due: int
    returns: "Sale | None" = None  # whose seats it replaces
    order_id: str = ""
    means: str = "card"


class Organization:
    def __init__(self, cluster: Cluster, name: str, currency: str, venue: Json) -> None:
        self.cluster, self.name, self.currency = cluster, name, currency
        self.admin = cluster.client()
        self.admin_key = self.new_key("owner", "admin")["key"]
        self.admin = cluster.client(self.admin_key)
        # Both organizations use the same key names, user ids and idempotency keys.
        self.office, self.seller, self.buyer = (
            cluster.client(self.new_key(role, role)["key"])
            for role in ("organizer", "seller", "buyer"))
        self.venue = self.office.call("POST", "/venues", venue, key="venue").json
        self.mirror = Mirror(self.seller)
        self.shows: list[Show] = []
        self.sales: list[Sale] = []
        self.money: defaultdict[str, Counter[str]] = defaultdict(Counter)  # by figure and user
        self.payers: dict[str, str] = {}  # by payment id
        self.fees = 0  # kept from cancellations

    def new_key(self, name: str, role: str) -> Any:
        body = {"name": name, "role": role, "organization": self.name}
        return self.admin.call("POST", "/keys", body).json

    def draft(self, name: str, days: int, prices: dict[str, int], **fields: object) -> Show:
        event = self.office.call("POST", "/events", {
            "name": name, "venue_id": self.venue["venue_id"], "starts_at": in_days(days),
            "currency": self.currency, "prices": prices, "status": "paused", "listed": False,
            "ticket_types": [
                {"id": "adult", "name": "Adult"},
                {"id": "child", "name": "Under 14", "prices": {"STALLS": CHILD_PRICE}},
                {"id": "companion", "name": "Companion", "prices": {"*": 0}}],
            **fields}, key=f"show-{len(self.shows)}").json
        expect(event["time_zone"], self.venue["time_zone"])
        self.shows.append(Show(name, event["event_id"], prices))
        return self.shows[-1]

    def edit(self, show: Show, **fields: object) -> None:
        self.office.call("PATCH", show.path, fields)

    def block(self, by: Client, show: Show, seats: list[str], blocked: bool, **more: str) -> None:
        by.call("POST", f"{show.path}/blocks", {"seat_ids": seats, "blocked": blocked, **more})
        show.blocked = show.blocked | set(seats) if blocked else show.blocked - set(seats)

    def hold(self, by: Client, show: Show, user: str, kinds: list[str],
             returns: Sale | None = None, **fields: Any) -> Sale:
        """Holds a seat for each of `kinds`. Without `seat_ids`, Holdfast picks the seats."""
        notes = {name: fields[name] for name in fields.keys() & {"reference", "metadata", "holder"}}
        if "seat_ids" in fields:
            fields["tickets"] = dict(zip(fields["seat_ids"], kinds, strict=True))
        else:
            fields["pick"] = {"quantity": len(kinds), **fields.get("pick", {})}
        if returns:
            fields["exchange"] = {"order_id": returns.order_id, "seat_ids": list(returns.seats)}
        hold = by.call("POST", f"{show.path}/reservations", {
            "client_reservation_id": str(uuid.uuid4()), "user_id": user, **fields}).json
        tickets = fields.get("tickets") or dict(zip(hold["seat_ids"], kinds, strict=True))
        if "pick" in fields:
            hold = by.call("PATCH", f"/reservations/{hold['hold_id']}", {"tickets": tickets}).json
        seats = {seat: (kind, fields.get("amounts", {}).get(seat, show.price(seat, kind)))
                 for seat, kind in tickets.items()}
        due = value(seats) - (value(returns.seats) if returns else 0)
        expect(hold["amount"], due)
        return Sale(show, user, seats, dict(returns.notes) if returns else notes, hold["hold_id"],
                    due, returns)

    def pay(self, by: Client, sale: Sale, token: str = "tok_visa") -> Sale:
        """The token `cash` stands for money that the till takes."""
        payment: Json = {"payment_token": token} if sale.due > 0 else {}
        if payment and token == "cash":
            payment = {"paid": {"method": "cash", "reference": f"receipt-{len(self.sales)}",
                                "amount": sale.due, "currency": self.currency}}
        order = by.buy(sale.hold_id, key=f"{token}-{sale.hold_id}", **payment)
        return self.enter(sale, dict(order), "cash" if token == "cash" else "card")

    def enter(self, sale: Sale, order: Json, means: str) -> Sale:
        expect(order["status"], "confirmed")
        sale.order_id, sale.means = order["order_id"], sale.returns.means if sale.returns else means
        if sale.returns:
            sale.returns.seats = {}
        if sale.due > 0:
            self.money[means][sale.user] += sale.due
            self.payers[order["payment"]["payment_id"]] = sale.user
        self.give_back(sale, max(0, -sale.due))
        self.sales.append(sale)
        return sale

    def cancel(self, by: Client, sale: Sale, **fields: Any) -> None:
        by.call("POST", f"/orders/{sale.order_id}/cancel", fields)
        gone = {seat: sale.seats.pop(seat) for seat in fields.get("seat_ids", list(sale.seats))}
        self.give_back(sale, fields.get("refund", value(gone)))
        self.fees += value(gone) - fields.get("refund", value(gone))

    def give_back(self, sale: Sale, amount: int) -> None:
        self.money["refunded"][sale.user] += amount
        self.money["to cards"][sale.user] += amount if sale.means == "card" else 0

    def ledger(self) -> list[Json]:
        return [row for show in self.shows for row in rows(self.office, f"{show.path}/payments")]

    def orders(self) -> list[Json]:
        return [row for show in self.shows for row in rows(self.seller, f"{show.path}/orders")]


def value(seats: dict[str, tuple[str, int]]) -> int:
    return sum(price for _, price in seats.values())
