"""Reads requests.txt, and fills in the `$names` of its requests."""

import json
import re
from collections.abc import Callable
from pathlib import Path
from string import Template
from typing import Any

from dev_process import Request
from everyday import email_of
from seller import HALL_ROWS, PAID, ROW_SEATS, Seller

LINES = Path(__file__).with_name("requests.txt").read_text().splitlines()
SAMPLES = [line for line in LINES if line[:1].isupper()]
LEFT_OUT = {line.removeprefix("- ") for line in LINES if line.startswith("- ")}


class Routes:
    """The routes in a node's `/openapi.json`, with the names of their parameters."""

    def __init__(self, description: Any) -> None:
        shared = description["components"].get("parameters", {})
        self.parameters = {
            f"{method.upper()} {path}": {
                (shared[one["$ref"].rpartition("/")[2]] if "$ref" in one else one)["name"]
                for one in operation.get("parameters", [])
            }
            for path, operations in description["paths"].items()
            for method, operation in operations.items()
        }

    def find(self, sample: str) -> str | None:
        """Returns None if the node lacks the sample's route, or one of its query's parameters."""
        target, _, query = title_of(sample).partition("?")
        shape, names = re.sub(r"\$\w+", "{}", target), set(re.findall(r"(\w+)=", query))
        for route, parameters in self.parameters.items():
            if re.sub(r"{\w+}", "{}", route) == shape and names <= parameters:
                return route
        return None

    def forgotten(self) -> list[str]:
        return sorted(self.parameters.keys() - LEFT_OUT - {self.find(one) for one in SAMPLES})


def title_of(sample: str) -> str:
    return " ".join(sample.split()[:2])


def request_of(sample: str, seller: Seller) -> Request:
    """Makes whatever the sample uses up, such as a hold, so the request can be sent once."""
    template, known, makers = Template(sample), constants(seller), makers_of(seller)
    made = {name: makers[name]() for name in template.get_identifiers() if name not in known}
    method, path, *body = template.substitute(known | made).split(maxsplit=2)
    return f"{method} {path}", json.loads(body[0]) if body else None


def constants(seller: Seller) -> dict[str, object]:
    order, archived = seller.order, seller.archived_order
    return {
        "stadium": seller.stadium,
        "venue": seller.venue["venue_id"],
        "layout": seller.venue["layout_hash"],
        "hall": seller.halls[0],
        "tour": seller.tour[0],
        "show": seller.shows[0],
        "order": order["order_id"],
        "number": order["number"],
        "user": order["user_id"],
        "email": email_of(order),
        "seat": order["seat_ids"][0],
        "code": order["tickets"][0]["code"],
        "archived": archived["event_id"],
        "archived_order": archived["order_id"],
        "archived_email": email_of(archived),
        "today": seller.now.strftime("%Y-%m-%dT%H:%M:%SZ"),
        "paid": json.dumps(PAID | {"reference": "till"}),
        "places": json.dumps({row: [[9, row]] * ROW_SEATS for row in range(HALL_ROWS)}),
        "two": json.dumps({"quantity": 2}),
        "too_cheap": json.dumps({"quantity": 2, "price_max": 1}),
        "allotment": "fans",
        "folder": "organizer",
        "file": "app.js",
    }


def makers_of(seller: Seller) -> dict[str, Callable[[], object]]:
    ask, stadium = seller.node.ask, f"/events/{seller.stadium}"

    def made_by(sample: str) -> Any:
        return ask(*request_of(sample, seller))

    def admitted_code() -> object:
        code = seller.new_order()["tickets"][0]["code"]
        ask(f"POST {stadium}/admissions", {"code": code})
        return code

    def refund() -> object:
        return made_by("POST /orders/$new_order/cancel {}")["open_refunds"][0]["refund_id"]

    paying = 'POST /reservations/$hold/commit {"paying": {}}'
    wish = 'POST /events/$stadium/wishes {"user_id": "$new", "pick": $too_cheap}'
    return {
        "new": lambda: f"new{next(seller.node.serials)}",
        "event": lambda: json.dumps(seller.event(seller.halls[0], days=200)),
        "prices": lambda: json.dumps(seller.prices()),
        "free_seat": lambda: next(seller.free_seats[seller.stadium]),
        "hold": lambda: ask(*seller.hold(seller.stadium))["hold_id"],
        "new_order": lambda: seller.new_order()["order_id"],
        "new_user": lambda: seller.new_order()["user_id"],
        "new_email": lambda: email_of(seller.new_order()),
        "new_code": lambda: seller.new_order()["tickets"][0]["code"],
        "admitted_code": admitted_code,
        "payment": lambda: seller.new_order()["payment"]["payment_id"],
        "open_payment": lambda: made_by(paying)["payment_id"],
        "refund": refund,
        "ticket": lambda: made_by('POST /events/$stadium/queue {"user_id": "$new"}')["ticket"],
        "wish": lambda: made_by(wish)["wish_id"],
        "certificate": lambda: made_by("POST /events/$tour/certificates")["certificate_id"],
        "key": lambda: made_by('POST /keys {"name": "$new", "role": "door"}')["key_id"],
    }
