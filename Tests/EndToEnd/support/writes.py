"""A short story for each kind of write, in which a late attempt would do harm.

Most stories either undo their call afterwards, or have it refused and then remove the obstacle. If
an abandoned attempt were carried out after that, the story's `look` would change. The edges' tests
and the scenarios in `chaos` play these stories.
"""

import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from holdfast import Client, Problem

SEAT, OTHER_SEAT, PRICE = "S-A-1", "S-A-2", 1000
SECTIONS = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 2}}]}]
CASH = {"method": "cash", "reference": "R-1", "amount": PRICE, "currency": "EUR"}
PAID = {"status": "succeeded"}
HOLD_SECONDS = 900


@dataclass(frozen=True)
class Call:
    method: str
    path: str
    body: dict[str, Any] | None = None
    key: str | None = None

    def make(self, client: Client) -> Any:
        return client.call(self.method, self.path, self.body, key=self.key).json


@dataclass(frozen=True)
class Story:
    call: Call
    # Returns what the call changes.
    look: Callable[[], object]
    # The call that follows, which may depend on the first one's answer.
    then: Call | Callable[[Any], Call] | None = None
    is_refused: bool = False

    def sequel(self, answer: Any) -> Call | None:
        return self.then(answer) if callable(self.then) else self.then


def new_key() -> str:
    return uuid.uuid4().hex


class Stage:
    """The things that one story needs. Each is created when the story first asks for it."""

    def __init__(self, nodes: Sequence[str], api_key: str) -> None:
        self.nodes, self.api_key, self.user = nodes, api_key, new_key()

    @property
    def client(self) -> Client:
        return Client(self.nodes, self.api_key, timeout=120)

    def found_organization(self) -> None:
        """Gives the story lists and a shop of its own."""
        terms = {"name": "owner", "role": "admin", "organization": new_key()}
        self.api_key = self.do("POST", "/keys", terms)["key"]

    def do(self, method: str, path: str, body: dict[str, Any] | None = None) -> Any:
        return Call(method, path, body, new_key()).make(self.client)

    def watch(self, path: str, field: str) -> Callable[[], object]:
        """Reads a field, or the code of the refusal."""

        def look() -> object:
            try:
                return self.client.call("GET", f"{path}?consistency=linearizable").json.get(field)
            except Problem as problem:
                return problem.code

        return look

    def count(self, path: str) -> Callable[[], object]:
        rows = self.watch(path, "data")
        return lambda: len(found) if isinstance(found := rows(), list) else found

    @cached_property
    def venue(self) -> str:
        venue = self.do("POST", "/venues", {"name": "Hall", "sections": SECTIONS})
        return f"/venues/{venue['venue_id']}"

    def event_terms(self) -> dict[str, Any]:
        return {
            "name": "Show",
            "venue_id": self.venue.removeprefix("/venues/"),
            "starts_at": "2099-01-01T20:00:00Z",
            "currency": "EUR",
            "prices": {"*": PRICE},
            "hold_ttl_seconds": dict.fromkeys(("min", "default", "max"), HOLD_SECONDS),
        }

    @cached_property
    def event(self) -> str:
        return f"/events/{self.do('POST', '/events', self.event_terms())['event_id']}"

    def holding(self, user: str, seat: str) -> Call:
        body = {"client_reservation_id": new_key(), "user_id": user, "seat_ids": [seat]}
        return Call("POST", f"{self.event}/reservations", body)

    def hold(self, user: str = "", seat: str = SEAT) -> str:
        hold = self.holding(user or self.user, seat).make(self.client)
        return f"/reservations/{hold['hold_id']}"

    def commit(self, hold: str, **fields: object) -> tuple[str, Any]:
        """Returns the order's path, and the order."""
        order = self.do("POST", f"{hold}/commit", fields)
        return f"/orders/{order['order_id']}", order

    def order(self) -> tuple[str, Any]:
        return self.commit(self.hold(), paid=CASH, holder={"name": "Ann", "email": "a@example.com"})

    def unpaid_order(self) -> tuple[str, Call]:
        """Returns the order's path, and the call that reports its payment."""
        path, order = self.commit(self.hold(), paying={})
        return path, Call("POST", f"/payments/{order['payment_id']}", PAID)

    def overwrite(self, method: str, path: str, field: str, first: object, then: object,
                  **others: object) -> Story:
        calls = [Call(method, path, {field: value, **others}) for value in (first, then)]
        return Story(calls[0], self.watch(path, field), calls[1])


Author = Callable[[Stage], Story]
# Each story's route, as Calls.md names it.
STORIES: dict[Author, str] = {}


def story(route: str) -> Callable[[Author], Author]:
    def register(author: Author) -> Author:
        STORIES[author] = route
        return author

    return register


# Venues and events


@story("POST /venues")
def create_a_venue(stage: Stage) -> Story:
    stage.found_organization()
    call = Call("POST", "/venues", {"name": "Hall", "sections": SECTIONS}, new_key())
    return Story(call, stage.count("/venues"))


@story("PATCH /venues/{id}")
def rename_a_venue(stage: Stage) -> Story:
    return stage.overwrite("PATCH", stage.venue, "name", "First", "Second")


@story("PUT /venues/{id}/drawing")
def replace_a_drawing(stage: Stage) -> Story:
    path, seats = f"{stage.venue}/drawing", {"S": {"A": [[10, 10], [40, 10]]}}
    small, large = (Call("PUT", path, {"size": [side, side], "seats": seats}) for side in (99, 999))
    return Story(small, stage.watch(path, "size"), large)


@story("POST /events")
def create_an_event(stage: Stage) -> Story:
    stage.found_organization()
    return Story(Call("POST", "/events", stage.event_terms(), new_key()), stage.count("/events"))


@story("PATCH /events/{id}")
def rename_an_event(stage: Stage) -> Story:
    return stage.overwrite("PATCH", stage.event, "name", "First", "Second")


@story("POST /events/{id}/blocks")
def block_a_seat(stage: Stage) -> Story:
    block, unblock = (
        Call("POST", f"{stage.event}/blocks", {"seat_ids": [SEAT], "blocked": is_blocked})
        for is_blocked in (True, False)
    )
    return Story(block, stage.watch(f"{stage.event}/seatmap", "revision"), unblock)


@story("PUT /events/{id}/allotments/{name}")
def change_an_allotment(stage: Stage) -> Story:
    first, second = (
        Call("PUT", f"{stage.event}/allotments/club", {"opens_at": f"{year}-01-01T00:00:00Z"})
        for year in (2097, 2098)
    )
    return Story(first, stage.watch(f"{stage.event}/allotments", "data"), second)


@story("PUT /shop")
def rename_the_shop(stage: Stage) -> Story:
    stage.found_organization()
    return stage.overwrite("PUT", "/shop", "name", "First", "Second")


@story("POST /events/{id}/certificates")
def certify_too_early(stage: Stage) -> Story:
    call = Call("POST", f"{stage.event}/certificates", {})
    end = Call("PATCH", stage.event, {"status": "ended"})
    # No call lists certificates, so only the answer to a late attempt would show one.
    return Story(call, stage.count(f"{stage.event}/log"), end, is_refused=True)


# Waiting


@story("PUT /events/{id}/queue")
def open_a_waiting_room(stage: Stage) -> Story:
    return stage.overwrite("PUT", f"{stage.event}/queue", "state", "open", "paused")


@story("POST /events/{id}/queue")
def join_a_line_too_early(stage: Stage) -> Story:
    line = f"{stage.event}/queue"
    join, begin = Call("POST", line, {"user_id": "ann"}), Call("PUT", line, {"state": "paused"})
    return Story(join, stage.watch(line, "joined"), begin, is_refused=True)


@story("PUT /events/{id}/wishes")
def open_a_waiting_list(stage: Stage) -> Story:
    return stage.overwrite("PUT", f"{stage.event}/wishes", "state", "open", "closed")


def wishing(stage: Stage) -> Call:
    """Opens a waiting list without a free seat, so that a wish keeps waiting."""
    stage.do("POST", f"{stage.event}/blocks", {"seat_ids": [SEAT, OTHER_SEAT], "blocked": True})
    stage.do("PUT", f"{stage.event}/wishes", {"state": "open"})
    return Call("POST", f"{stage.event}/wishes", {"user_id": "ann", "pick": {"quantity": 1}})


@story("POST /events/{id}/wishes")
def make_a_wish(stage: Stage) -> Story:
    wish = wishing(stage)
    return Story(
        wish,
        stage.count(f"{wish.path}/open"),
        lambda answer: Call("DELETE", f"{wish.path}/{answer['wish_id']}"),
    )


@story("DELETE /events/{id}/wishes/{wish}")
def withdraw_a_wish(stage: Stage) -> Story:
    wish = wishing(stage)
    withdraw = Call("DELETE", f"{wish.path}/{wish.make(stage.client)['wish_id']}")
    return Story(withdraw, stage.count(f"{wish.path}/open"))


# Holds and payments

HOLD_ROUTE = "POST /events/{id}/reservations"


@story(HOLD_ROUTE)
def hold_a_seat(stage: Stage) -> Story:
    return Story(stage.holding("ann", SEAT), stage.count(f"{stage.event}/reservations"))


@story(HOLD_ROUTE)
def hold_a_rivals_seat(stage: Stage) -> Story:
    release = Call("DELETE", stage.hold("rival"))
    holds = stage.count(f"{stage.event}/reservations")
    return Story(stage.holding("ann", SEAT), holds, release, is_refused=True)


@story("PATCH /reservations/{id}")
def add_a_rivals_seat(stage: Stage) -> Story:
    hold, release = stage.hold(), Call("DELETE", stage.hold("rival", OTHER_SEAT))
    add = Call("PATCH", hold, {"add_seat_ids": [OTHER_SEAT]}, new_key())
    return Story(add, stage.watch(hold, "seat_ids"), release, is_refused=True)


@story("DELETE /reservations/{id}")
def release_during_a_payment(stage: Stage) -> Story:
    hold = stage.hold()
    payment = stage.commit(hold, paying={})[1]["payment_id"]
    fail = Call("POST", f"/payments/{payment}", {"status": "failed"})
    return Story(Call("DELETE", hold), stage.watch(hold, "status"), fail, is_refused=True)


@story("POST /reservations/{id}/commit")
def pay_in_cash(stage: Stage) -> Story:
    hold = stage.hold()
    pay = Call("POST", f"{hold}/commit", {"paid": CASH}, new_key())
    return Story(pay, stage.watch(hold, "status"))


@story("POST /reservations/{id}/commit")
def pay_the_wrong_amount(stage: Stage) -> Story:
    hold, terms = stage.hold(), {"payment_token": "tok_visa", "expected_amount": 500}
    pay = Call("POST", f"{hold}/commit", terms, new_key())
    discount = Call("PATCH", hold, {"amounts": {SEAT: 500}}, new_key())
    return Story(pay, stage.watch(hold, "status"), discount, is_refused=True)


@story("POST /payments/{id}")
def report_the_wrong_amount(stage: Stage) -> Story:
    hold = stage.hold()
    payment = stage.commit(hold, paying={"reservation": True})[1]["payment_id"]
    report = Call("POST", f"/payments/{payment}", {**PAID, "expected_amount": 500})
    discount = Call("PATCH", hold, {"amounts": {SEAT: 500}}, new_key())
    return Story(report, stage.watch(hold, "status"), discount, is_refused=True)


@story("POST /payments/{id}/refunded")
def report_a_payout(stage: Stage) -> Story:
    order, _ = stage.order()
    refund = stage.do("POST", f"{order}/cancel", {})["open_refunds"][0]["refund_id"]
    report = Call("POST", f"/payments/{refund}/refunded", {"reference": "P-1"})
    return Story(report, stage.watch(order, "refund_owed"))


@story("POST /payments/{id}/payout")
def begin_a_payout(stage: Stage) -> Story:
    order, _ = stage.order()
    refund = stage.do("POST", f"{order}/cancel", {})["open_refunds"][0]["refund_id"]
    report = Call("POST", f"/payments/{refund}/payout", {"status": "pending", "reference": "P-1"})
    return Story(report, stage.watch(order, "open_refunds"))


@story("POST /payments/{id}/disputes")
def report_a_chargeback(stage: Stage) -> Story:
    order, _ = stage.commit(stage.hold(), paid=CASH | {"method": "card"})
    payment = stage.do("GET", order)["payments"][0]["payment_id"]
    dispute = {"status": "lost", "reference": "D-1", "amount": 100}
    report = Call("POST", f"/payments/{payment}/disputes", dispute)
    return Story(report, stage.watch(order, "payments"))


# Orders


@story("PATCH /orders/{id}")
def hand_an_order_over(stage: Stage) -> Story:
    return stage.overwrite("PATCH", stage.order()[0], "user_id", "bob", "cy", keep_tickets=True)


@story("POST /orders/{id}/cancel")
def cancel_during_a_payment(stage: Stage) -> Story:
    order, pay = stage.unpaid_order()
    cancel = Call("POST", f"{order}/cancel", {})
    return Story(cancel, stage.watch(order, "status"), pay, is_refused=True)


@story("POST /orders/{id}/reissue")
def reissue_during_a_payment(stage: Stage) -> Story:
    order, pay = stage.unpaid_order()
    reissue = Call("POST", f"{order}/reissue", {}, new_key())
    return Story(reissue, stage.watch(order, "status"), pay, is_refused=True)


@story("POST /orders/{id}/refunds")
def refund_during_a_payment(stage: Stage) -> Story:
    order, pay = stage.unpaid_order()
    refund = Call("POST", f"{order}/refunds", {"amount": 100}, new_key())
    return Story(refund, stage.watch(order, "refunded"), pay, is_refused=True)


@story("POST /events/{id}/orders")
def import_a_seat_that_is_held(stage: Stage) -> Story:
    release = Call("DELETE", stage.hold())
    order = {"user_id": "ann", "status": "confirmed", "seats": [{"seat_id": SEAT, "amount": 0}]}
    book = Call("POST", f"{stage.event}/orders", {"orders": [order]}, new_key())
    return Story(book, stage.count(f"{stage.event}/orders"), release, is_refused=True)


@story("DELETE /users/{id}/personal-data")
def erase_a_name(stage: Stage) -> Story:
    order, _ = stage.order()
    erase = Call("DELETE", f"/users/{stage.user}/personal-data")
    rename = Call("PATCH", order, {"holder": {"name": "Anne"}})
    return Story(erase, stage.watch(order, "holder"), rename)


@story("POST /events/{id}/resend")
def resend_to_an_unknown_address(stage: Stage) -> Story:
    stage.found_organization()
    order, _ = stage.order()
    resend = Call("POST", f"{stage.event}/resend", {"email": "b@example.com"})
    correct = Call("PATCH", order, {"holder": {"name": "Ann", "email": "b@example.com"}})
    return Story(resend, stage.count("/changes"), correct)


# The door and keys


def scans(stage: Stage) -> tuple[Call, Call, Callable[[], object]]:
    """Returns the calls that let a guest in and out, and a count of the guests inside."""
    door, code = f"{stage.event}/admissions", stage.order()[1]["tickets"][0]["code"]
    enter, leave = Call("POST", door, {"code": code}), Call("DELETE", f"{door}/{code}")
    return enter, leave, stage.watch(door, "admitted")


@story("POST /events/{id}/admissions")
def admit_a_guest(stage: Stage) -> Story:
    enter, leave, inside = scans(stage)
    return Story(enter, inside, leave)


@story("DELETE /events/{id}/admissions/{code}")
def check_a_guest_out(stage: Stage) -> Story:
    enter, leave, inside = scans(stage)
    enter.make(stage.client)
    return Story(leave, inside, enter)


@story("POST /keys")
def create_a_key(stage: Stage) -> Story:
    stage.found_organization()
    return Story(Call("POST", "/keys", {"name": "till", "role": "seller"}), stage.count("/keys"))


@story("DELETE /keys/{id}")
def revoke_a_key(stage: Stage) -> Story:
    stage.found_organization()
    key = stage.do("POST", "/keys", {"name": "till", "role": "seller"})["key_id"]
    return Story(Call("DELETE", f"/keys/{key}"), stage.count("/keys"))
