"""Collects a node's answers from most of its routes, and makes those of a later version."""

import re
import uuid
from typing import Any

from dev import Dev
from holdfast import Problem

Part = dict[str, Any]
NEW_WORD = "order.teleported"


def later(value: Any, schema: Part, document: Part, *, has_new_words: bool) -> Any:
    """The value with a new field in each object, and optionally a new word for each of a list."""
    def inner(part: Any, its_schema: Part) -> Any:
        return later(part, its_schema, document, has_new_words=has_new_words)

    if "$ref" in schema:
        return inner(value, document["components"]["schemas"][schema["$ref"].split("/")[-1]])
    if value is None:
        return None
    if "oneOf" in schema:
        return inner(value, schema["oneOf"][0]) if isinstance(value, dict) else value
    if "items" in schema:
        return [inner(one, schema["items"]) for one in value]
    if "properties" in schema:
        fields = {key: inner(one, schema["properties"][key]) for key, one in value.items()}
        return fields | {"new_field": {"of": ["any", 1, None]}}
    is_word = "enum" in schema or "x-extensible-enum" in schema
    return NEW_WORD if is_word and has_new_words else value


def schema_of(document: Part, method: str, target: str, status: int) -> Part:
    """The schema of an answer. It is empty unless the answer is JSON."""
    path = target.partition("?")[0]
    # A fixed path wins over one with variables.
    for template in sorted(document["paths"], key=lambda one: one.count("{")):
        operation = document["paths"][template].get(method.lower())
        if operation and re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", template), path):
            content = operation["responses"][str(status)].get("content", {})
            return next((one["schema"] for kind, one in content.items() if "json" in kind), {})
    raise AssertionError(f"{method} {path} isn't described")


class Recorder:
    """Makes calls as the administrator, and keeps each answer with its schema's name."""

    def __init__(self, node: Dev, document: Part) -> None:
        self.node, self.document = node, document
        self.answers: list[tuple[str, Part]] = []

    def ask(self, method: str, path: str, body: object = None) -> Any:
        answer = self.node.admin.call(method, path, body, key=str(uuid.uuid4()))
        schema = schema_of(self.document, method, path, answer.status)
        self.answers.append((schema["$ref"].split("/")[-1], answer.json))
        return answer.json

    def refuse(self, method: str, path: str, body: object = None) -> None:
        try:
            self.ask(method, path, body)
        except Problem as problem:
            self.answers.append(("Problem", dict(problem.body)))
        else:
            raise AssertionError(f"{method} {path} wasn't refused")

    def read(self, prefix: str, paths: str) -> None:
        for path in paths.split():
            self.ask("GET", f"{prefix}{path}".removesuffix("/"))

    def examples(self, method: str, template: str, path: str = "") -> list[Any]:
        """Sends each example of the description."""
        media = self.document["paths"][template][method.lower()]["requestBody"]["content"]
        return [self.ask(method, path or template, example["value"])
                for example in media["application/json"]["examples"].values()]

    def make_event(self, venue: str) -> str:
        event = self.ask("POST", "/events", {
            "name": "Größe 🎭", "description": "One\n\tTwo", "venue_id": venue, "currency": "EUR",
            "starts_at": "2087-01-16T19:30:00Z", "prices": {"*": 5_000_000_000}})
        return f"/events/{event['event_id']}"

    def buy(self, event: str, payment: Part, **fields: object) -> Any:
        wanted = {"client_reservation_id": str(uuid.uuid4()), "user_id": "Weiß"} | fields
        hold = f"/reservations/{self.ask('POST', f'{event}/reservations', wanted)['hold_id']}"
        self.read("", f"{hold} {event}/reservations?user_id=Wei%C3%9F")
        return self.ask("POST", f"{hold}/commit", payment)

    def sell(self, event: str) -> None:
        holder = {"name": "Jürgen Weiß", "email": "j@example.com", "language": "de"}
        order = self.buy(event, {"payment_token": "tok_visa"}, holder=holder, metadata={"a": "b"},
                         seat_ids=["STALLS-A-1", "STALLS-A-2"])
        self.refuse("POST", f"{event}/reservations", {
            "client_reservation_id": "taken", "user_id": "u", "seat_ids": ["STALLS-A-1"]})
        self.refuse("POST", f"{event}/reservations", {"user_id": 1.5})
        # A cheaper seat makes the amount negative.
        self.buy(event, {}, seat_ids=["STALLS-A-3"], amounts={"STALLS-A-3": 0},
                 exchange={"order_id": order["order_id"], "seat_ids": ["STALLS-A-2"]})
        code = order["tickets"][0]["code"]
        self.ask("POST", f"{event}/admissions", {"code": code, "gate": "North"})
        self.refuse("POST", f"{event}/admissions", {"code": code})
        self.read("", f"{event}/admissions/{code} /orders/{order['order_id']}?expand=history")
        pending = self.buy(event, {"paying": {"seconds": 600}}, pick={"quantity": 1})
        payment, path = f"/payments/{pending['payment_id']}", f"/orders/{pending['order_id']}"
        self.examples("POST", "/payments/{id}", payment)
        self.examples("POST", "/orders/{id}/refunds", f"{path}/refunds")
        refund = self.ask("GET", f"/ledger/owed?order_id={pending['order_id']}")["data"][0]
        self.examples("POST", "/payments/{id}/payout", f"/payments/{refund['refund_id']}/payout")
        self.examples("POST", "/payments/{id}/disputes", f"{payment}/disputes")
        self.ask("POST", f"{path}/cancel", {})

    def wait_in_line(self, event: str) -> None:
        self.examples("PUT", "/events/{id}/wishes", f"{event}/wishes")
        pick = {"quantity": 1, "accessible": True}
        wish = self.ask("POST", f"{event}/wishes", {"user_id": "u-2", "pick": pick})
        self.ask("PUT", f"{event}/queue", {"state": "open", "rate_per_second": 1})
        [ticket] = self.examples("POST", "/events/{id}/queue", f"{event}/queue")
        self.read(event, f"/queue /queue/{ticket['ticket']} /wishes /wishes/{wish['wish_id']}")

    def record(self) -> list[tuple[str, Part]]:
        hall, club = self.examples("POST", "/venues")
        venue, event = f"/venues/{hall['venue_id']}", self.make_event(hall["venue_id"])
        rows = {"A": [[30 * seat, 100] for seat in range(6)], "B": [[100, 200], [124.5, 200]]}
        self.ask("PUT", f"{venue}/drawing", {
            "size": [400, 300], "seats": {"STALLS": rows},
            "shapes": [{"points": [[80, 20]], "text": "Stage"}]})
        self.sell(event)
        self.examples("PUT", "/events/{id}/allotments/{name}", f"{event}/allotments/fanclub")
        self.ask("POST", f"{event}/blocks", {"seat_ids": ["STALLS-A-6"], "blocked": True})
        self.examples("POST", "/events/{id}/resend", f"{event}/resend")
        self.examples("PATCH", "/events/{id}", event)
        self.wait_in_line(self.make_event(club["venue_id"]))
        self.examples("POST", "/seating-plans")
        self.ask("POST", "/seating-plans", {"text": "Row,Seat\nA,1\nA,2a\nA,7"})
        self.examples("PUT", "/shop")
        self.examples("POST", "/keys")
        self.read(event, """/ /seatmap /allotments /orders /payments /totals /log /admissions
            /admissions/list /admissions/search?q=Wei /seats/STALLS-A-2/history""")
        self.read("", f"""/venues {venue} /layouts/{club["layout_hash"]} /events /ledger /changes
            /orders/search?q=j@example.com /keys /payment-form /health /healthz /groups
            /metrics/day /cluster/status
            /seat-suggestions?quantity=1&event_ids={event.removeprefix("/events/")}""")
        return self.answers
