"""A client for Holdfast, for Python 3.11 or later. Install it with pip, or copy this file.

    client = Client(["http://127.0.0.1:8101", "http://127.0.0.1:8102"], api_key)
    hold = client.hold(event_id, key=basket_id, user_id="u-1", pick={"quantity": 2})
    order = client.buy(hold["hold_id"], key=f"pay-1-{basket_id}", payment_token="tok_visa")

Each call repeats its request, unchanged, until a node answers or the time is up. Save `key` before
you make the call, so that you can make it again after `OutcomeUnknown` or a crash.
"""

import base64
import contextlib
import hmac
import http.client
import itertools
import json
import logging
import math
import queue
import re
import socket
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NotRequired, Protocol, TypedDict, TypeVar, Unpack, cast
from urllib.parse import parse_qsl, quote, urlsplit

ANSWER_SECONDS_MAX = 10.0
PAUSE_SECONDS_MIN, PAUSE_SECONDS_MAX = 0.1, 2.0
# When an answer is late, how long a probe may go unanswered, and how often a node is probed.
LATE_SECONDS, SILENT_SECONDS, PROBE_EVERY_SECONDS = 0.25, 0.5, 1.0
PROBE_SECONDS_MAX = 2.0
GROUPS_FRESH_SECONDS = 5.0
WEBHOOK_AGE_SECONDS_MAX = 300

_Result = TypeVar("_Result")


class Holder(TypedDict, total=False):
    name: str
    email: str
    language: str


class Annotations(TypedDict, total=False):
    """Your own facts about a hold and its order. In a change, None removes one."""

    reference: str | None
    metadata: dict[str, str] | None
    holder: Holder | None


class HoldFields(Annotations, total=False):
    seat_ids: list[str]
    pick: dict[str, Any]
    ttl_seconds: int
    queue_ticket: str
    allotment: str
    code: str
    tickets: dict[str, str]  # the ticket type of each seat
    amounts: dict[str, int]
    exchange: dict[str, Any]


class ChangeFields(Annotations, total=False):
    extend_seconds: int
    add_seat_ids: list[str]
    release_seat_ids: list[str]
    tickets: dict[str, str]
    amounts: dict[str, int]


class PaymentFields(Annotations, total=False):
    payment_token: str
    payment_signature: str
    paid: dict[str, Any]
    paying: dict[str, Any]
    expected_amount: int | None  # what the buyer was shown


class OrderFields(Annotations, total=False):
    user_id: str


class ReissueFields(TypedDict, total=False):
    user_id: str
    holder: Holder | None


class PricedSeat(TypedDict):
    seat_id: str
    amount: int | None
    ticket_type: str | None
    refunded: NotRequired[int]


class Payment(TypedDict):
    payment_id: str
    provider: str
    status: Literal["pending", "cancelling", "succeeded", "declined", "cancelled"]
    method: NotRequired[str]
    reference: NotRequired[str]
    amount: NotRequired[int]
    created_at: NotRequired[str]
    reason: NotRequired[str]
    reservation: NotRequired[bool]
    disputes: NotRequired[list[dict[str, Any]]]


class OpenRefund(TypedDict):
    """Money that hasn't reached the buyer. Only sellers see the fields from `refund_id` on."""

    amount: int
    waits_for: Literal["provider", "balance", "review", "payout", "dispute"]
    former_holder: NotRequired[bool]
    refund_id: NotRequired[str]
    provider: NotRequired[str]
    method: NotRequired[str | None]
    seller: NotRequired[str]
    user_id: NotRequired[str]
    holder: NotRequired[Holder]


class ExchangedSeats(TypedDict):
    seat_ids: list[str]
    order_id: NotRequired[str]
    reissued: NotRequired[bool]


# Programs make holds and orders for their tests, so a field that a type gains is NotRequired.
class Seats(Annotations):
    hold_id: str
    event_id: str
    user_id: str
    seat_ids: list[str]
    seats: list[PricedSeat]
    amount: int  # in the minor unit of `currency`
    currency: str
    exchange: NotRequired[ExchangedSeats]


class Hold(Seats):
    status: Literal["held", "payment_pending", "booked", "released", "expired"]
    expires_at: str
    order_id: NotRequired[str]
    client_reservation_id: NotRequired[str]
    created_at: NotRequired[str]
    ttl_seconds: NotRequired[int]
    revision: NotRequired[int]
    allotment: NotRequired[str]


class Order(Seats):
    order_id: str
    status: Literal["pending", "confirmed", "failed", "cancelled"]
    refunded: int
    tickets: NotRequired[list[dict[str, str]]]  # each seat_id with its code, while confirmed
    moved_to: NotRequired[str]  # the order that has replaced seats of this one
    reason: NotRequired[Literal["exchanged"]]
    payments: NotRequired[list[dict[str, Any]]]
    action: NotRequired[dict[str, Any]]  # what the buyer must do first, such as 3-D Secure
    payment_id: NotRequired[str]  # after `paying`
    pay_by: NotRequired[str | None]
    number: NotRequired[str]
    confirmed_at: NotRequired[str | None]
    payment: NotRequired[Payment | None]
    refund_owed: NotRequired[int]
    open_refunds: NotRequired[list[OpenRefund]]
    disputed: NotRequired[bool]
    dispute_lost: NotRequired[bool]


class Change(TypedDict):
    cursor: str
    type: str
    at: str
    order: NotRequired[Order]
    refund: NotRequired[dict[str, Any]]
    event: NotRequired[dict[str, Any]]
    wish: NotRequired[dict[str, Any]]  # for wish.offered: who was offered which hold
    payment_id: NotRequired[str]
    outcome: NotRequired[str]
    reason: NotRequired[Literal["exchanged"]]
    moved_to: NotRequired[str]
    refunded_order_id: NotRequired[str]
    creditor: NotRequired[dict[str, Any]]
    tickets_changed: NotRequired[bool]
    former_starts_at: NotRequired[str]
    seat_ids: NotRequired[list[str]]
    blocked: NotRequired[bool]
    allotment: NotRequired[str]


class ChangePage(TypedDict):
    data: list[Change]
    next: str


class TicketType(TypedDict):
    id: str
    name: str
    prices: NotRequired[dict[str, int] | None]
    sellers_only: NotRequired[bool | None]


class Event(TypedDict):
    event_id: str
    name: str
    description: str | None
    image_url: str | None
    venue_id: str
    venue_address: str | None
    time_zone: str | None
    starts_at: str
    ends_at: str | None
    on_sale_at: str | None
    off_sale_at: str | None
    cancel_at: str | None
    status: Literal["on_sale", "paused", "ended", "cancelled"]
    listed: bool
    waiting_room: bool
    currency: str
    prices: dict[str, int]
    ticket_types: list[TicketType]
    hold_ttl_seconds: dict[str, int]
    max_seats_per_user: int | None
    refunds: NotRequired[dict[str, int]]
    revision: int
    group: int


class SeatRow(TypedDict):
    id: str
    seats: list[Any]  # labels, objects with an `id`, and nulls for aisles


class Section(TypedDict):
    id: str
    name: str
    color: NotRequired[str]
    rows: NotRequired[list[SeatRow]]
    standing: NotRequired[int]


class Layout(TypedDict):
    hash: str
    sections: list[Section]


class Availability(TypedDict):
    as_of: str
    counts: dict[str, int]
    sections: dict[str, dict[str, str]]  # by section and row, one of A, H, B and X for each seat


class SeatMap(TypedDict):
    event_id: str
    revision: int
    layout: NotRequired[Layout]
    availability: Availability
    allotment: NotRequired[str]


class WaitingRoom(TypedDict):
    state: Literal["open", "paused", "off", "sold_out"]
    serving: int
    joined: int
    rate_per_second: int
    remaining: int
    rejoin: bool
    prices: list[dict[str, int]]
    draw: NotRequired[dict[str, Any]]
    active_max: NotRequired[int | None]
    session_seconds: NotRequired[int]
    admitted: NotRequired[int]


class QueueTicket(TypedDict):
    ticket: str
    state: Literal["lobby", "waiting", "admitted", "over"]
    number: int | None
    ahead: int | None
    wait_seconds: list[int] | None  # the shortest and the longest wait
    admitted_until: str | None
    queue_state: Literal["open", "paused", "off", "sold_out"]


class BuyerSession(TypedDict):
    token: str
    user_id: str


class PaymentForm(TypedDict):
    provider: str
    script: NotRequired[str]
    publishable_key: NotRequired[str]
    methods: NotRequired[str]


class LedgerEntry(TypedDict):
    entry_id: str
    at: str
    type: Literal["payment", "refund", "refund_returned", "payout", "dispute_lost", "dispute_won"]
    amount: int  # negative if the money went out
    currency: str
    provider: str
    method: str | None
    reference: str | None
    payment_id: str
    order_number: str
    event_id: str
    seller: str | None


class OwedRefund(OpenRefund):
    currency: str
    event_id: str
    order_id: str
    order_number: str


class Admission(TypedDict):
    seat_id: str
    ticket_type: str | None
    holder: dict[str, str] | None
    admitted_at: str
    gate: str | None


class FoundTicket(TypedDict):
    code: str
    seat_id: str
    ticket_type: str | None
    holder: dict[str, str] | None
    admitted_at: str | None
    gate: str | None
    last_admitted_at: str | None


class Attendance(TypedDict):
    tickets: int
    admitted: int
    checked_out: int
    sections: list[dict[str, Any]]
    duplicates: list[dict[str, Any]]
    cancelled: list[dict[str, Any]]


class Webhook(TypedDict):
    id: str  # stays the same if the change arrives again
    type: str
    timestamp: str
    data: Change


@dataclass(frozen=True)
class Answer:
    status: int
    headers: Mapping[str, str]  # with names in lower case
    content: bytes
    json: Any  # None if the content isn't JSON

    @property
    def code(self) -> str:
        """The problem's code. Empty for a success, or for an error page of a proxy."""
        is_problem = self.status >= 400 and isinstance(self.json, dict)
        return str(self.json.get("code", "")) if is_problem else ""

    @property
    def retry_after(self) -> float:
        seconds = self.headers.get("retry-after", "")
        return float(seconds) if seconds.isdecimal() else 0


class HoldfastError(Exception):
    code = ""
    group: int | None = None  # the group that failed, if the call went to several

    def __str__(self) -> str:
        return ("" if self.group is None else f"Group {self.group}: ") + super().__str__()


class Problem(HoldfastError):
    """The request was refused. Decide by `code`. `body` has the rest, such as `conflicts`."""

    def __init__(self, answer: Answer, after_lost_answer: bool) -> None:
        self.code, self.status = answer.code, answer.status
        self.body: dict[str, Any] = answer.json if answer.code else {}
        # An earlier attempt of this call got no answer, and may still take effect.
        self.after_lost_answer = after_lost_answer
        super().__init__(f"{self.status} {self.code}: {self.body.get('detail', 'no details')}")


class Unavailable(HoldfastError):
    """The time is up, and this call did nothing. `code` is the last reason that a node gave."""

    def __init__(self, reason: str, refusal: Answer | None) -> None:
        self.code = refusal.code if refusal else ""
        self.retry_after = refusal.retry_after if refusal else 0
        super().__init__(f"Nothing was done. Last attempt: {reason}")


class OutcomeUnknown(HoldfastError):
    """The time is up, and the request may take effect. Make the same call with the same key."""

    code = "outcome_unknown"


class InvalidWebhook(HoldfastError):
    """The request isn't signed with your secret, or is too old. Answer it with 400."""

    code = "invalid_webhook"


class Clock:
    """Time in seconds. Tests replace it."""

    def now(self) -> float:
        return time.monotonic()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def alarm(self, seconds: float, action: Callable[[], None]) -> Callable[[], None]:
        """Returns a function that cancels the alarm."""
        timer = threading.Timer(seconds, action)
        timer.daemon = True
        timer.start()
        return timer.cancel


class Client:
    """Threads can share a client. `timeout` is the seconds for one call with all its retries.

    `api_key` may be a buyer's token. Fields that the cluster ignores are warnings of the logger
    `holdfast`. With `strict`, the cluster refuses them instead.
    """

    def __init__(self, nodes: Sequence[str], api_key: str | None = None, *,
                 timeout: float = 30, strict: bool = False, clock: Clock | None = None) -> None:
        self._nodes = [_origin(node) for node in nodes]
        if not nodes or not all(self._nodes) or any(urlsplit(n).path.strip("/") for n in nodes):
            raise ValueError("nodes must be a list of addresses such as http://127.0.0.1:8101")
        if api_key is not None and not re.fullmatch("[!-~]+", api_key):
            raise ValueError("api_key must be visible ASCII characters, without a line break")
        self._api_key, self._timeout, self._clock = api_key, timeout, clock or Clock()
        self._first, self._strict = self._nodes[0], strict
        self._silence = _Silence() if clock else _SHARED_SILENCE

    # Before a hold

    def begin_session(self) -> BuyerSession:
        """Makes an anonymous user for an open sale. Its `token` can be a client's `api_key`."""
        return cast(BuyerSession, self.call("POST", "/sessions", {}).json)

    def event(self, event_id: str) -> Event:
        return cast(Event, self.call("GET", _path("events", event_id)).json)

    def seat_map(self, event_id: str, *, include: Literal["availability"] | None = None,
                 allotment: str | None = None, code: str | None = None) -> SeatMap:
        path = _path("events", event_id, "seatmap", include=include, allotment=allotment, code=code)
        return cast(SeatMap, self.call("GET", path).json)

    def waiting_room(self, event_id: str) -> WaitingRoom:
        return cast(WaitingRoom, self.call("GET", _path("events", event_id, "queue")).json)

    def join_queue(self, event_id: str, user_id: str | None = None) -> QueueTicket:
        path = _path("events", event_id, "queue")
        return cast(QueueTicket, self.call("POST", path, _given(user_id=user_id)).json)

    def queue_ticket(self, event_id: str, ticket: str) -> QueueTicket:
        return cast(QueueTicket, self.call("GET", _path("events", event_id, "queue", ticket)).json)

    # Holds

    def hold(self, event_id: str, *, key: str, user_id: str | None = None,
             **fields: Unpack[HoldFields]) -> Hold:
        """Holds all the seats, or none. `key` must be as hard to guess as a UUID.

        A client with a buyer's token needs no `user_id`.
        """
        body = {**fields, **_given(user_id=user_id), "client_reservation_id": key}
        return cast(Hold, self.call("POST", _path("events", event_id, "reservations"), body).json)

    def read_hold(self, hold_id: str) -> Hold:
        return cast(Hold, self.call("GET", _path("reservations", hold_id)).json)

    def live_holds(self, event_id: str, user_id: str | None = None) -> list[Hold]:
        """Without `user_id`, a token gets its user's holds, and an organizer gets everybody's."""
        path = _path("events", event_id, "reservations", user_id=user_id)
        return cast(list[Hold], self.read_all(path))

    def change(self, hold_id: str, *, key: str, **fields: Unpack[ChangeFields]) -> Hold:
        """Extends a hold, or changes its seats or fields. Each change needs its own key."""
        return cast(Hold, self.call("PATCH", _path("reservations", hold_id), fields, key=key).json)

    def release(self, hold_id: str) -> None:
        self.call("DELETE", _path("reservations", hold_id))

    # Payments

    def payment_form(self, event_id: str) -> PaymentForm:
        """What your page needs to show the provider's form for this event."""
        group = group_of(event_id) or None
        return cast(PaymentForm, self.call("GET", "/payment-form", group=group).json)

    def buy(self, hold_id: str, *, key: str, **fields: Unpack[PaymentFields]) -> Order:
        """Pays for a hold, and waits for the provider. Check the order's `status`.

        It is `pending` if the buyer must follow an `action`, after `paying`, or if the time is up.
        Then make the same call later. After a declined payment, take a new key.

        If the hold doesn't cost `expected_amount`, nothing is charged. The `Problem` then has the
        code `amount_changed`, and the present price in `body["amount"]`.
        """
        if fields.get("expected_amount") is None:
            fields.pop("expected_amount", None)  # An older cluster doesn't know the field.
        path, body = _path("reservations", hold_id, "commit"), {**fields, "idempotency_key": key}
        end = self._clock.now() + self._timeout
        answer = self._repeat("POST", path, body, {}, end)
        while answer.status == 202 and "action" not in answer.json and "paying" not in fields:
            pause = answer.retry_after or 1
            if self._clock.now() + pause >= end:
                break
            self._clock.sleep(pause)
            try:
                answer = self._repeat("POST", path, body, {}, end)
            except (Unavailable, OutcomeUnknown):
                break  # The payment has begun, so "nothing was done" would be wrong.
        return cast(Order, answer.json)

    def report_payment(self, payment_id: str, status: Literal["succeeded", "failed"],
                       reference: str | None = None, method: str | None = None,
                       expected_amount: int | None = None) -> Order:
        """Ends a payment that you began with `buy(..., paying={...})`."""
        body = _given(status=status, reference=reference, method=method,
                      expected_amount=expected_amount)
        return cast(Order, self.call("POST", _path("payments", payment_id), body).json)

    def report_refund(self, refund_id: str, reference: str | None = None,
                      method: str | None = None) -> None:
        """Records that you have paid out a refund."""
        self.call("POST", _path("payments", refund_id, "refunded"),
                  _given(reference=reference, method=method))

    def ledger(self, start: str | None = None, end: str | None = None) -> list[LedgerEntry]:
        """The movements of money in all groups, from `start` until before `end` (RFC 3339)."""
        return cast(list[LedgerEntry], self.read_all(_path("ledger", **{"from": start, "to": end})))

    def owed_refunds(self) -> list[OwedRefund]:
        return cast(list[OwedRefund], self.read_all("/ledger/owed"))

    # Orders

    def order(self, order_id: str) -> Order:
        return cast(Order, self.call("GET", _path("orders", order_id)).json)

    def event_orders(self, event_id: str, *, status: str | None = None,
                     q: str | None = None) -> list[Order]:
        path = _path("events", event_id, "orders", status=status, q=q)
        return cast(list[Order], self.read_all(path))

    def user_orders(self, user_id: str) -> list[Order]:
        return cast(list[Order], self.read_all(_path("users", user_id, "orders")))

    def change_order(self, order_id: str, **fields: Unpack[OrderFields]) -> Order:
        return cast(Order, self.call("PATCH", _path("orders", order_id), fields).json)

    def cancel(self, order_id: str, seat_ids: list[str] | None = None,
               refund: int | None = None) -> Order:
        """Cancels an order, or only some of its seats. Refunds their price, or else `refund`."""
        body = _given(seat_ids=seat_ids, refund=refund)
        return cast(Order, self.call("POST", _path("orders", order_id, "cancel"), body).json)

    def refund(self, order_id: str, *, key: str, amount: int) -> Order:
        """Gives money back without cancelling a seat."""
        path = _path("orders", order_id, "refunds")
        return cast(Order, self.call("POST", path, {"amount": amount}, key=key).json)

    def reissue(self, order_id: str, *, key: str, **fields: Unpack[ReissueFields]) -> Order:
        """Returns a new order for the same seats. The old ticket codes stop working."""
        path = _path("orders", order_id, "reissue")
        return cast(Order, self.call("POST", path, fields, key=key).json)

    # The door

    def admit(self, event_id: str, *, key: str, code: str, gate: str | None = None) -> Admission:
        """Admits a ticket once. Each scan needs its own key."""
        path, body = _path("events", event_id, "admissions"), _given(code=code, gate=gate)
        return cast(Admission, self.call("POST", path, {**body, "scan_id": key}).json)

    def check_out(self, event_id: str, code: str) -> None:
        """Lets a guest go out, so that the ticket admits them again."""
        self.call("DELETE", _path("events", event_id, "admissions", code))

    def attendance(self, event_id: str) -> Attendance:
        return cast(Attendance, self.call("GET", _path("events", event_id, "admissions")).json)

    def find_tickets(self, event_id: str, q: str) -> list[FoundTicket]:
        path = _path("events", event_id, "admissions", "search", q=q)
        return cast(list[FoundTicket], self.read_all(path))

    # All groups, and any other call

    def groups(self) -> list[int]:
        """The groups that exist now."""
        try:
            return list(self.call("GET", "/groups").json["groups"])
        except Problem as problem:
            if problem.status != 404:
                raise
            return [0]  # The nodes or the edge are older than groups.
        except (Unavailable, OutcomeUnknown):
            # An edge may have asked only group 0.
            end = self._clock.now() + min(self._timeout, PAUSE_SECONDS_MAX)
            with contextlib.suppress(HoldfastError):
                return list(self._repeat("GET", "/groups?group=1", None, {}, end).json["groups"])
            raise

    def read_all(self, path: str) -> list[dict[str, Any]]:
        """Reads all pages of a list such as `/events?q=lear` from all groups, and merges them."""
        is_in_one_group = re.match(r"/events/|.*[?&]group=", path)
        groups = [0] if is_in_one_group else self.groups()

        def read(group: int) -> list[tuple[str, dict[str, Any]]]:
            first = _with(path, "group", group) if groups[1:] else path
            pages = [self.call("GET", first).json]
            while pages[-1].get("has_more"):
                following = _with(first, "cursor", pages[-1]["next_cursor"])
                pages.append(self.call("GET", following).json)
            rows = [row for page in pages for row in page["data"]]
            # The times never fall, so sorting by them keeps the group's own order.
            return list(zip(itertools.accumulate(map(_time_of, rows), max), rows, strict=True))

        lists, failure = _in_each(groups, read, groups)
        if failure:
            raise failure
        return [row for _, row in sorted(itertools.chain(*lists.values()), key=lambda one: one[0])]

    def erase(self, user_id: str) -> list[int]:
        """Erases a user's personal data in all groups. Returns the groups that have done it."""
        path, groups = _path("users", user_id, "personal-data"), self.groups()
        answers, failure = _in_each(
            groups, lambda group: self.call("DELETE", path, group=group if groups[1:] else None),
            groups)
        if failure:
            raise failure
        return list(answers)

    def changes(self, after: str = "", wait_seconds: int = 20) -> Iterator[ChangePage]:
        """Yields pages without end, also empty ones. Save `data` and `next` in one transaction.

        `next` has a cursor for each group, with dots between them.
        """
        clock, cursors = self._clock, dict(enumerate(after.split(".")))
        groups = asked = self.groups()
        fresh_until = clock.now() + GROUPS_FRESH_SECONDS
        data: list[Change] = []
        failure: HoldfastError | None = None

        def position() -> str:
            return ".".join(cursors.get(group, "") for group in range(max(cursors) + 1))

        def read(group: int, cursor: str, wait: int) -> ChangePage:
            path = _with(f"/changes?wait_seconds={wait}", "after", cursor)
            path = _with(path, "group", group) if groups[1:] else path
            end = clock.now() + self._timeout + wait
            return cast(ChangePage, self._repeat("GET", path, None, {}, end, wait).json)

        def advance(group: int) -> None:
            # Waiting at one group delays the others, so only the last waits, and only briefly.
            may_wait = group == asked[-1] and not data and not failure
            wait = min(wait_seconds, 1) if asked[1:] else wait_seconds
            page = read(group, cursors.get(group, ""), wait if may_wait else 0)
            for change in page["data"]:
                cursors[group] = change["cursor"]
                data.append({**change, "cursor": position()})
            cursors[group] = page["next"]

        if after == "latest" and groups[1:]:
            ends, failure = _in_each(groups, lambda group: read(group, after, 0), groups)
            if failure:
                raise failure
            cursors = {group: page["next"] for group, page in ends.items()}
        while True:
            data = []
            answers, error = _in_each(asked, advance, groups)
            asked = list(answers)
            if error and not failure:
                # The other groups' changes still arrive, until they run out or this time is up.
                failure, fresh_until = error, clock.now() + GROUPS_FRESH_SECONDS
            if failure and (not data or clock.now() >= fresh_until):
                raise failure
            yield {"data": data, "next": position()}
            if not failure and clock.now() >= fresh_until:
                groups = asked = max(groups, self.groups(), key=len)
                fresh_until = clock.now() + GROUPS_FRESH_SECONDS

    def call(self, method: str, path: str, body: object = None, *, key: str | None = None,
             headers: Mapping[str, str] | None = None, group: int | None = None) -> Answer:
        """Makes any call. `key` is the `Idempotency-Key`. Set `Accept` if you expect no JSON.

        `group` is for a call that names no id, such as `POST /venues`.
        """
        sent = {name.lower(): value for name, value in (headers or {}).items()}
        if key is not None:
            sent["idempotency-key"] = key
        group = _implied_group(path, body) if group is None else group
        path = path if group is None else _with(path, "group", group)
        return self._repeat(method, path, body, sent, self._clock.now() + self._timeout)

    def _repeat(self, method: str, path: str, body: object, headers: dict[str, str], end: float,
                wait_seconds: float = 0) -> Answer:
        """The rules of "Any node may be asked" in the API's reference."""
        if not re.fullmatch("/[!-~]*", path):
            raise ValueError("path must begin with / and be percent-encoded")
        content = None if body is None else json.dumps(body).encode()
        headers = {"accept": "application/json", "content-type": "application/json", **headers}
        if self._strict:
            headers.setdefault("prefer", "handling=strict")
        if self._api_key:
            headers["authorization"] = f"Bearer {self._api_key}"
        clock, pause = self._clock, PAUSE_SECONDS_MIN
        may_leave = _is_read_or_keyed(method, headers, body)
        not_before: dict[str, float] = {}
        left_early: set[str] = set()

        def is_avoided(node: str) -> bool:
            # A call that gets nowhere at the other nodes tries the silent ones too.
            return self._silence.covers(node) and pause < PAUSE_SECONDS_MAX

        node = min([self._first, *self._nodes], key=is_avoided)
        turn = self._nodes.index(node)
        may_be_done, refusal, reason = False, None, "none"
        while (left := end - clock.now()) > 0:
            seconds = min(left, ANSWER_SECONDS_MAX + wait_seconds)
            # A call leaves each node only once, so it also ends if a node is merely far away.
            others = [] if node in left_early else [one for one in self._nodes if one != node]
            attempt = _Attempt(node, method, path, content, headers)
            answer = self._await(attempt, seconds, others, may_leave)
            leader, rest, is_only_this_node = "", pause, False
            if isinstance(answer, _Failure):
                may_be_done, reason = may_be_done or answer.was_sent, f"{node}: {answer.reason}"
                if answer.reason == _SILENT:
                    left_early.add(node)
                    is_only_this_node = True
            elif answer.status == 307:
                leader = self._redirect(node, answer.headers.get("location", ""))
                reason = f"{node}: 307 to {leader or 'an address that is not among the nodes'}"
                is_only_this_node = True
            elif answer.status == 429 or answer.code == "idempotency_in_progress" or (
                    answer.status == 503 and answer.code):  # A proxy's 503 promises nothing.
                refusal, reason = answer, f"{node}: {answer.status} {answer.code}"
                rest = max(pause, answer.retry_after)
                is_only_this_node = answer.status == 503 and answer.code != "overloaded"
            elif answer.status >= 500 and answer.status not in (501, 505):
                may_be_done, reason = True, f"{node}: {answer.status} {answer.code}"
                # The node may have lost its leader. That is no reason to spare the others.
                not_before[node] = clock.now() + answer.retry_after
            else:
                self._first = node if node in self._nodes else self._first
                _log_warning(method, path, answer)
                if answer.status < 300 or answer.status == 304:
                    return answer
                raise Problem(answer, may_be_done)
            now = clock.now()
            for resting in [node] if is_only_this_node else [node, *self._nodes]:
                not_before[resting] = max(not_before.get(resting, now), now + rest)
            # The leader, or else the node that can be asked soonest. Equals take turns.
            turn = self._nodes.index(node) if node in self._nodes else turn
            in_turn = self._nodes[turn + 1:] + self._nodes[:turn + 1]
            self._first = min(in_turn, key=lambda other: (
                is_avoided(other), max(now, not_before.get(other, now))))
            node = leader if leader and not is_avoided(leader) else self._first
            start = not_before.get(node, now)
            if start >= end:
                break
            if start > now:
                clock.sleep(start - now)
                pause = min(2 * pause, PAUSE_SECONDS_MAX)
        if may_be_done:
            raise OutcomeUnknown(f"Repeat the call with the same key. Last attempt: {reason}")
        raise Unavailable(reason, refusal)

    def _redirect(self, node: str, location: str) -> str:
        """The API key goes only to listed nodes, and no redirect leads from HTTPS to HTTP."""
        target = _origin(location)
        is_downgrade = node.startswith("https:") and target.startswith("http:")
        return target if target in self._nodes or not (self._api_key or is_downgrade) else ""

    def _await(self, attempt: "_Attempt", seconds: float, others: list[str],
               may_leave: bool) -> "Answer | _Failure":
        """Makes the attempt. It ends early if its node is silent while one of `others` isn't."""
        def watch() -> None:
            # The answer may be late because the leader is silent. That is good to know for a retry.
            for other in others:
                self._silence.check(other, [one for one in self._nodes if one != other])
            while not attempt.is_over.is_set():
                self._silence.check(attempt.node, others)
                if self._silence.covers(attempt.node):
                    attempt.give_up(_SILENT, unless_sent=not may_leave)
                attempt.is_over.wait(PAUSE_SECONDS_MIN / 2)

        with contextlib.ExitStack() as stack:
            stack.callback(attempt.give_up, "the call has ended")
            if others:
                stack.callback(self._clock.alarm(LATE_SECONDS, lambda: _spawn(watch)))
            # A socket's timeout starts again with every byte, so it can't limit an answer.
            stack.callback(self._clock.alarm(seconds, lambda: attempt.give_up("no answer in time")))
            return attempt.make(seconds)


class _Attempt:
    """Sends a request once. Unlike urllib, http.client follows no redirects or proxies."""

    def __init__(self, node: str, method: str, path: str, content: bytes | None,
                 headers: dict[str, str]) -> None:
        self.node, self.is_over = node, threading.Event()
        self._method, self._path, self._content, self._headers = method, path, content, headers
        self._outcomes: queue.SimpleQueue[Answer | _Failure | Exception] = queue.SimpleQueue()
        self._lock = threading.Lock()
        # Set just before the request is sent.
        self._link: socket.socket | None = None

    def make(self, connect_seconds: float) -> "Answer | _Failure":
        def work() -> None:
            try:
                self._outcomes.put(self._exchange(connect_seconds))
            except (OSError, http.client.HTTPException, json.JSONDecodeError,
                    UnicodeDecodeError) as error:
                self.give_up(repr(error))
            except Exception as mistake:
                self._outcomes.put(mistake)

        # On another thread, because nothing portable interrupts a socket that is connecting.
        _spawn(work)
        outcome = self._outcomes.get()
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    def give_up(self, reason: str, *, unless_sent: bool = False) -> None:
        with self._lock:
            if unless_sent and self._link:
                return
            self.is_over.set()
            self._outcomes.put(_Failure(reason, was_sent=self._link is not None))
            if self._link:
                # Not `link.shutdown`, which would take TLS away under the thread that uses it.
                with contextlib.suppress(OSError):
                    socket.socket.shutdown(self._link, socket.SHUT_RDWR)

    def _exchange(self, connect_seconds: float) -> "Answer | _Failure":
        with contextlib.closing(_connection(self.node, connect_seconds)) as connection:
            connection.connect()
            connection.sock.settimeout(None)
            with self._lock:
                if self.is_over.is_set():
                    return _Failure("connected too late", was_sent=False)
                self._link = connection.sock
            connection.request(self._method, self._path, self._content, {
                name: value.encode() for name, value in self._headers.items()})
            with connection.getresponse() as response:
                has_length, received = response.length is not None, response.read()
        fields = {name.lower(): value for name, value in response.getheaders()}
        # http.client takes the end of the connection for the end of the headers.
        if not (has_length or received or response.chunked):
            return _Failure("the answer is incomplete", was_sent=True)
        is_due = (response.status in (200, 201, 202)
                  and self._headers["accept"] == "application/json")
        is_json = self._method != "HEAD" and (is_due or "json" in fields.get("content-type", ""))
        document = json.loads(received) if is_json and (received or is_due) else None
        return Answer(response.status, fields, received, document)


class _Silence:
    """Tells a silent node from a slow one, which still answers a probe. No caller waits for one."""

    def __init__(self) -> None:
        self._silent: set[str] = set()
        self._checked_at: dict[str, float] = {}
        self._heard_at: dict[str, float] = {}

    def covers(self, node: str) -> bool:
        """Whether the node is silent. If so, this also begins to find out whether it is back."""
        if node in self._silent:
            self.check(node, [])
        return node in self._silent

    def check(self, node: str, others: list[str]) -> None:
        """The node is silent if a later probe of another node overtakes its own.

        So a slow network, or a pause of this process, silences nobody.
        """
        began = time.monotonic()
        if began < self._checked_at.get(node, -math.inf) + PROBE_EVERY_SECONDS:
            return
        self._checked_at[node] = began

        def is_unheard() -> bool:
            return self._heard_at.get(node, -math.inf) < began

        def compare(other: str) -> None:
            time.sleep(SILENT_SECONDS)
            if is_unheard() and self._probe(other) and is_unheard():
                self._silent.add(node)

        _spawn(self._probe, node)
        for other in others:
            _spawn(compare, other)

    def _probe(self, node: str) -> bool:
        """Any status will do, because an edge hides this path."""
        try:
            with contextlib.closing(_connection(node, PROBE_SECONDS_MAX)) as connection:
                connection.request("GET", "/healthz")
                connection.getresponse().close()
        except (OSError, http.client.HTTPException):
            return False
        self._heard_at[node] = time.monotonic()
        self._silent.discard(node)
        return True


# A program may make a client for each buyer, and each shouldn't have to find out again.
_SHARED_SILENCE = _Silence()
_SILENT = "the node is silent"


def sign_token(secret: str, *, kid: str, user_id: str, seconds: int = 3600,
               event: str | None = None, audience: str | None = None) -> str:
    """A buyer's token. `secret` is the text of the file that `buyer_tokens` names for `kid`."""
    def encode(part: bytes) -> bytes:
        return base64.urlsafe_b64encode(part).rstrip(b"=")

    claims = _given(sub=user_id, exp=int(time.time()) + seconds, event=event, aud=audience)
    parts = [encode(json.dumps(part).encode()) for part in ({"alg": "HS256", "kid": kid}, claims)]
    signature = hmac.digest(secret.lstrip("\ufeff").strip().encode(), b".".join(parts), "sha256")
    return b".".join([*parts, encode(signature)]).decode()


class _Headers(Protocol):
    def items(self) -> Iterable[tuple[str, str]]: ...


def verify_webhook(secret: str, body: bytes | str, headers: _Headers,
                   now: float | None = None) -> Webhook:
    """Checks a request from `holdfast webhooks`, and raises `InvalidWebhook` if it isn't one.

    `body` must be exactly as it arrived. `secret` may have several secrets, one on each line.
    """
    secrets = secret.lstrip("\ufeff").split()
    if not secrets or not all(re.fullmatch("whsec_[A-Za-z0-9+/]{32,}=*", one) for one in secrets):
        raise ValueError("secret must be whsec_ and at least 24 bytes in Base64")
    fields = {name.lower(): value for name, value in headers.items() if value.isascii()}
    message_id, sent_at, signatures = (
        fields.get(f"webhook-{name}", "") for name in ("id", "timestamp", "signature"))
    content = f"{message_id}.{sent_at}.".encode() + (
        body.encode(errors="replace") if isinstance(body, str) else body)
    keys = [base64.b64decode(one.removeprefix("whsec_") + "==") for one in secrets]
    right = ["v1," + base64.b64encode(hmac.digest(key, content, "sha256")).decode() for key in keys]
    if not any(hmac.compare_digest(one, given) for one in right for given in signatures.split()):
        raise InvalidWebhook("The signature is wrong or missing.")
    now = time.time() if now is None else now
    if not sent_at.isdecimal() or abs(now - float(sent_at)) > WEBHOOK_AGE_SECONDS_MAX:
        raise InvalidWebhook("The timestamp is too far from this machine's clock.")
    return cast(Webhook, {**json.loads(body), "id": message_id})


def _log_warning(method: str, path: str, answer: Answer) -> None:
    if warning := answer.headers.get("holdfast-warning"):
        # The ids of holds and orders are secrets, so they stay out of logs.
        route = re.sub(r"(?<=/)[a-z]+_\w+", "{id}", path.partition("?")[0])
        logging.getLogger("holdfast").warning("Holdfast: %s %s: %s", method, route, warning)


def group_of(resource_id: str) -> int:
    """The group of a venue, an event, a hold, an order or a key: the first 8 bits of its id."""
    digits = "0123456789abcdefghjkmnpqrstvwxyz"
    found = re.fullmatch(f"[a-z]+_([{digits}])([{digits}])[{digits}]{{27}}", resource_id)
    return digits.index(found[1]) << 3 | digits.index(found[2]) >> 2 if found else 0


def _implied_group(path: str, body: object) -> int | None:
    """The group of an id that an edge doesn't look at. None if the call needs no `?group=`."""
    route, _, text = path.partition("?")
    query, fields = dict(parse_qsl(text)), body if isinstance(body, Mapping) else {}
    named = route.removeprefix("/keys/") if route.startswith("/keys/") else {
        "/events": fields.get("venue_id"), "/keys": fields.get("event_id"),
        "/shop": query.get("event_id")}.get(route)
    return None if "group" in query else group_of(str(named)) or None


def _in_each(asked: list[int], work: Callable[[int], _Result],
             groups: list[int]) -> tuple[dict[int, _Result], HoldfastError | None]:
    """Returns the results by group, and the first failure.

    A group that doesn't know the key, or isn't behind this address, is left out. That is a failure
    only if no group remains.
    """
    results: dict[int, _Result] = {}
    errors: list[HoldfastError] = []
    for group in asked:
        try:
            results[group] = work(group)
        except HoldfastError as error:
            error.group = group if groups[1:] else None
            errors.append(error)
    harmless = {"unauthenticated": 1, "wrong_group": 2}
    worst = min(errors, key=lambda error: harmless.get(error.code, 0), default=None)
    return results, None if results and worst and worst.code in harmless else worst


def _time_of(row: dict[str, Any]) -> str:
    """The time that a list is sorted by. An order begins with its first payment."""
    start = (row.get("payments") or [row])[0].get("created_at")
    return str(row.get("starts_at") or start or row.get("confirmed_at") or row.get("at") or "")


def _with(path: str, name: str, value: object) -> str:
    return f"{path}{'&' if '?' in path else '?'}{name}={quote(str(value), safe='')}"


@dataclass(frozen=True)
class _Failure:
    reason: str
    was_sent: bool


def _is_read_or_keyed(method: str, headers: dict[str, str], body: object) -> bool:
    """Whether another node may be asked while this request may still be under way."""
    fields = body if isinstance(body, Mapping) else {}
    return method in ("GET", "HEAD") or "idempotency-key" in headers or any(
        fields.get(name) for name in ("client_reservation_id", "idempotency_key", "scan_id"))


def _connection(node: str, seconds: float) -> http.client.HTTPConnection:
    scheme, host = node.split("://")
    kind = http.client.HTTPSConnection if scheme == "https" else http.client.HTTPConnection
    return kind(host, timeout=seconds)


def _spawn(work: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def _origin(address: str) -> str:
    """Scheme, host and port. Empty if `address` is no absolute HTTP address."""
    with contextlib.suppress(ValueError, KeyError):
        url = urlsplit(address)
        default_port, host = {"http": 80, "https": 443}[url.scheme], url.hostname
        if host and "@" not in url.netloc:
            host = f"[{host}]" if ":" in host else host
            return f"{url.scheme}://{host}:{url.port or default_port}"
    return ""


def _path(*segments: str, **query: str | None) -> str:
    path = "".join("/" + quote(segment, safe="") for segment in segments)
    for name, value in _given(**query).items():
        path = _with(path, name, value)
    return path


def _given(**fields: object) -> dict[str, object]:
    return {name: value for name, value in fields.items() if value is not None}
