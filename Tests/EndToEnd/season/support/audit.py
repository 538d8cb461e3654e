"""Compares an organization's books with everything that Holdfast and the provider say."""

import csv
import io
import json
from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import Any

from books import Mirror, Organization
from calls import Json, expect, read, refused, rows
from cluster import wait_until
from stories import ERASED, holder

# By figure, then by seat or user. A source has only the figures that it knows.
Figures = dict[str, dict[str, Any]]
BY_SEAT = ("booked", "blocked", "held", "tickets")
BY_USER = ("worth", "card", "cash", "declined", "refunded", "to cards")


def totals(entries: Iterable[tuple[str, str, int]], *figures: str) -> Figures:
    found: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for figure, user, amount in entries:
        found[figure][user] += amount
    return {figure: dict(+found[figure]) for figure in figures}


def tickets(orders: Iterable[Json]) -> Figures:
    seats, worth = defaultdict(list), []
    for order in orders:
        for seat in order["seats"] if order["status"] == "confirmed" else []:
            seats[f"{order['event_id']} {seat['seat_id']}"].append((
                order["user_id"], order["order_id"], seat["ticket_type"], seat["amount"],
                *(order.get(note) or None for note in ("reference", "metadata", "holder"))))
            worth.append(("worth", order["user_id"], seat["amount"]))
    return {"tickets": dict(seats)} | totals(worth, "worth")


def paid(user: str, payment: Json) -> tuple[str, str, int]:
    means = "cash" if payment["provider"] == "external" else "card"
    return means if payment["status"] == "succeeded" else payment["status"], user, payment["amount"]


def refunds(refunded: list[Json]) -> Figures:
    done = [row for row in refunded if row["status"] == "succeeded"]
    return totals([("refunded", row["user_id"], row["amount"]) for row in done] + [
        ("to cards", row["user_id"], row["amount"]) for row in done
        if row["provider"] != "external"], "refunded", "to cards")


def from_books(seller: Organization) -> Figures:
    figures = tickets(sale.notes | {
        "event_id": sale.show.id, "order_id": sale.order_id, "user_id": sale.user,
        "status": "confirmed", "seats": [{"seat_id": seat, "ticket_type": kind, "amount": price}
                                         for seat, (kind, price) in sale.seats.items()],
    } for sale in seller.sales)
    return figures | {name: dict(+seller.money[name]) for name in BY_USER if name != "worth"} | {
        "booked": dict.fromkeys(figures["tickets"], True), "held": {},
        "blocked": {f"{show.id} {seat}": True for show in seller.shows for seat in show.blocked}}


def from_maps(seller: Organization, node: str) -> Figures:
    client = seller.cluster.client(seller.admin_key, node)
    seats: Figures = {letter: {} for letter in "ABXH"}
    for show in seller.shows:
        sections = read(client, f"{show.path}/seatmap")["availability"]["sections"]
        for section, letters_by_row in sections.items():
            for row, letters in letters_by_row.items():
                for number, letter in enumerate(letters, 1):
                    seats[letter][f"{show.id} {section}-{row}-{number}"] = True
    return {"booked": seats["B"], "blocked": seats["X"], "held": seats["H"]}


def from_orders(orders: list[Json]) -> Figures:
    money = [paid(order["user_id"], payment) for order in orders for payment in order["payments"]]
    money += [("refunded", order["user_id"], order["refunded"]) for order in orders]
    return tickets(orders) | totals(money, "card", "cash", "refunded")


def table(seller: Organization, path: str) -> str:
    return seller.office.call("GET", f"{path}consistency=linearizable",
                              headers={"Accept": "text/csv"}).content.decode()


def from_door_lists(seller: Organization) -> Figures:
    return tickets(row | {
        "event_id": show.id, "seats": [row | {"amount": int(row["price"])}],
        "metadata": json.loads(row["metadata"] or "{}"),
        "holder": row["holder_name"] and {"name": row["holder_name"], "email": row["holder_email"]},
    } for show in seller.shows for row in csv.DictReader(io.StringIO(
        table(seller, f"{show.path}/orders?status=confirmed&"))))


def from_ledger(ledger: list[Json]) -> Figures:
    payments = [paid(row["user_id"], row) for row in ledger if row["type"] == "payment"]
    return totals(payments, "card", "cash", "declined") | refunds(
        [row for row in ledger if row["type"] == "refund"])


def from_changes(mirror: Mirror) -> Figures:
    return from_orders(list(mirror.follow().orders.values())) | refunds(mirror.refunds)


def from_provider(seller: Organization) -> Figures:
    """The organizations have different currencies, so a charge that nobody expects shows up too."""
    return totals([
        (figure, seller.payers.get(charge["attempt_id"], "nobody"), charge[amount])
        for charge in seller.cluster.provider.call("GET", "/charges").json["data"]
        for figure, amount in (("card", "amount"), ("to cards", "amount_refunded"))
        if charge["currency"] == seller.currency], "card", "to cards")


def settle(seller: Organization) -> bool:
    """Pays out the cash that is due. Returns whether all expected refunds have arrived."""
    ledger = seller.ledger()
    due = [row for row in ledger if row["type"] == "refund" and row["status"] == "due"]
    for row in due:
        if row["provider"] == "external":
            seller.seller.call("POST", f"/payments/{row['refund_id']}/refunded", {"reference": "r"})
    arrived: int = sum(from_ledger(ledger)["refunded"].values())
    return not due and arrived >= seller.money["refunded"].total()


def compare(seller: Organization) -> list[str]:
    """Prints each source's totals, and returns the differences by seat and by user."""
    wait_until(lambda: settle(seller), "all refunds")
    books, faults = from_books(seller), []
    sources = {
        "expected": books,
        **{f"maps, node {number}": from_maps(seller, node)
           for number, node in enumerate(seller.cluster.nodes, 1)},
        "orders": from_orders(seller.orders()), "door lists": from_door_lists(seller),
        "ledger": from_ledger(seller.ledger()), "provider": from_provider(seller),
        "/changes": from_changes(seller.mirror),
        "/changes anew": from_changes(Mirror(seller.seller))}
    columns = BY_SEAT + BY_USER
    print(f"{seller.name + ', ' + seller.currency:14}", *(f"{name:>8}" for name in columns))
    for source, figures in sources.items():
        cells = {name: len(found) if name in BY_SEAT else f"{sum(found.values()) / 100:.2f}"
                 for name, found in figures.items()}
        print(f"{source:14}", *(f"{cells.get(name, '-'):>8}" for name in columns))
        for name, found in figures.items():
            faults += [f"{seller.name}, {source}, {name} of {key}: "
                       f"expected {books[name].get(key)}, found {found.get(key)}"
                       for key in sorted({*found, *books[name]})
                       if found.get(key) != books[name].get(key)]
    card, cash, back = (sum(sources["ledger"][name].values())
                        for name in ("card", "cash", "refunded"))
    fees = card + cash - back - sum(sources["orders"]["worth"].values())
    print(f"card + cash - refunded - worth = {fees / 100:.2f}, kept from cancellations\n")
    if fees != seller.fees:
        faults.append(f"{seller.name}, fees: expected {seller.fees}, found {fees}")
    return faults


def everything(seller: Organization) -> str:
    """All that an organization can read, as one text."""
    lists = ["/venues", "/events", "/keys", f"/users/{ERASED}/orders"] + [
        f"{show.path}/{part}" for show in seller.shows for part in ("orders", "payments", "log")]
    singles = [path for sale in seller.sales if sale.user == ERASED for path in (
        f"/orders/{sale.order_id}", f"/reservations/{sale.hold_id}",
        *(f"{sale.show.path}/seats/{seat}/history" for seat in sale.seats))]
    return json.dumps([
        [rows(seller.admin, path) for path in lists],
        [read(seller.admin, path) for path in singles],
        [table(seller, f"{show.path}/{part}?")
         for show in seller.shows for part in ("orders", "payments")],
        Mirror(seller.seller).follow().changes])


def check_apart(one: Organization, other: Organization) -> None:
    secrets = [other.name, other.venue["venue_id"], *(show.id for show in other.shows),
               *(sale.order_id for sale in other.sales), *other.payers]
    seen, sale = everything(one), other.sales[0]
    expect([secret for secret in secrets if secret in seen], [])
    order = f"/orders/{sale.order_id}"
    for method, path in [
            ("GET", f"/venues/{other.venue['venue_id']}"), ("GET", order),
            ("POST", f"{order}/cancel"), ("DELETE", f"/reservations/{sale.hold_id}"),
            *(("GET", show.path + part) for show in other.shows
              for part in ("", "/seatmap", "/orders", "/payments", "/log"))]:
        with refused("not_found"):
            one.admin.call(method, path)


def check_erased(shop: Organization, theatre: Organization) -> None:
    """Other buyers must keep their names, even the theatre's buyer with the same user id."""
    seen = everything(shop) + json.dumps(shop.mirror.orders)
    for user, is_kept in (ERASED, False), ("buyer-4", True):
        for text in *holder(shop.name, user).values(), f"Address (shop {user})":
            expect((text, text in seen), (text, is_kept))
    expect(holder(theatre.name, ERASED)["name"] in everything(theatre), True)
