"""Sells seats of several shows for one payment, all or nothing. It needs a seller's key.

This is a two-phase commit: `paying` locks each show's seats, and your charge decides. Each step is
saved before it begins and can be repeated, so another call continues after a crash.
"""

import contextlib
import copy
import functools
import hashlib
import json
import re
from collections.abc import Awaitable, Callable, Iterator
from typing import Any, Literal, NotRequired, Protocol, TypeAlias, TypedDict, TypeVar, cast

from holdfast import (
    AsyncClient,
    Client,
    Hold,
    HoldfastError,
    HoldFields,
    Order,
    Payment,
    PaymentFields,
    Problem,
    Unavailable,
    _Job,
    _path,
)

Step = Literal["holding", "locking", "charging", "booking", "undoing", "sold", "undone"]
_Result = TypeVar("_Result")
_MaybeAwaitable: TypeAlias = _Result | Awaitable[_Result]
_LOCK_SECONDS_MAX = 7 * 24 * 3600


class StaffReport(TypedDict):
    """How the ledger knows a charge that staff have reported first."""

    reference: str
    seat_ids: list[str]


class Part(TypedDict, total=False):
    """Give `event_id` and `hold`, or the `hold_id` of a hold that exists. The rest is filled in."""

    event_id: str
    hold: HoldFields
    hold_id: str
    expected_amount: int  # optional: the price that the buyer was shown for this part
    order_id: str
    payment_id: str
    amount: int
    staff_report: StaffReport


class Basket(TypedDict):
    key: str  # as hard to guess as a UUID
    reference: str  # of all its orders
    user_id: str
    parts: list[Part]
    subscription: NotRequired[bool]  # each order's metadata then names the holds of all parts
    lock_seconds: NotRequired[int | None]  # how long the seats wait for the charge


class Sale(Basket):
    step: Step
    amount: int
    currency: str
    charge: NotRequired[str]  # your payment's id, once you have the money
    failure: NotRequired[str]  # why the sale is undone
    failed_part: NotRequired[int]
    owed: int  # what you must give back, once the sale is undone
    refund_ids: list[str]  # for `report_refund`, after you have given it back
    unbooked: int  # the part of `owed` that has no refund in the ledger


class Declined(Exception):
    """Raise it in `charge` if no money was taken, and none will be."""


class Till(Protocol):
    """Your database and your payment provider."""

    def load(self, key: str, /) -> Sale | None: ...

    def save(self, sale: Sale, /) -> None:
        """Returns once the sale is stored for good."""

    def charge(self, sale: Sale, /) -> str:
        """Takes `amount`, unless it was taken for this `key` before. Returns the payment's id."""


class AsyncTill(Protocol):
    """A `Till` whose methods may be coroutines. The others run on the call's own thread."""

    def load(self, key: str, /) -> _MaybeAwaitable[Sale | None]: ...
    def save(self, sale: Sale, /) -> _MaybeAwaitable[None]: ...
    def charge(self, sale: Sale, /) -> _MaybeAwaitable[str]: ...


def sell_basket(client: Client, till: Till, basket: Basket, *, give_up: bool = False) -> Sale:
    """Returns a sale that is `sold` or `undone`. After an exception or a crash, call it again.

    `give_up` undoes a sale whose charge hasn't begun.
    """
    sale = copy.deepcopy(till.load(basket["key"]) or _new_sale(basket))
    if _contents(sale) != _contents(basket):
        raise ValueError("this key belongs to another basket")
    _Seller(client, till, sale).run(give_up)
    return sale


async def sell_basket_async(client: AsyncClient, till: AsyncTill, basket: Basket, *,
                            give_up: bool = False) -> Sale:
    """`sell_basket` for asyncio. After a cancellation, call it again."""
    return await _run_async(sell_basket, client, till, basket, give_up=give_up)


async def _run_async(function: Callable[..., _Result], client: AsyncClient, till: object,
                     *arguments: object, **keywords: object) -> _Result:
    job = _Job()
    return await job.run(
        lambda: function(client._client, _BlockingTill(job, till), *arguments, **keywords))


class _BlockingTill:
    """Makes an `AsyncTill` look like a `Till` to the job's thread."""

    def __init__(self, job: _Job, till: object) -> None:
        self._job, self._till = job, till

    def __getattr__(self, name: str) -> Callable[..., Any]:
        return functools.partial(self._job.call_back, getattr(self._till, name))


def _new_sale(basket: Basket) -> Sale:
    parts = basket["parts"]
    holds = [part["hold_id"] for part in parts if "hold_id" in part]
    if not parts or len(set(holds)) < len(holds) or any(
            set(part) - {"expected_amount"} not in ({"hold_id"}, {"event_id", "hold"})
            for part in parts):
        raise ValueError("each part needs an event_id and a hold, or a hold_id of its own")
    if not basket["key"] or not _is_reference(basket["reference"]):
        raise ValueError("a basket needs a key, and a reference of 1 to 128 ASCII characters")
    seconds = basket.get("lock_seconds")
    if seconds is not None and not (type(seconds) is int and 1 <= seconds <= _LOCK_SECONDS_MAX):
        raise ValueError(f"lock_seconds must be a whole number from 1 to {_LOCK_SECONDS_MAX}")
    # Each part is copied, because the list may have the same dictionary twice.
    return cast(Sale, {**basket, "parts": [part.copy() for part in parts], "step": "holding",
                       "amount": 0, "currency": "", "owed": 0, "unbooked": 0, "refund_ids": []})


def _contents(basket: Basket) -> str:
    """Leaves out what a sale fills in, and the order of fields, which a database may change."""
    parts = [[part.get("event_id"), part["hold"]] if "hold" in part else part.get("hold_id")
             for part in basket["parts"]]
    return json.dumps([basket["user_id"], parts], sort_keys=True)


def _in_turn(parts: list[Part]) -> list[tuple[int, Part]]:
    """The parts with their places, in an order that is the same for all baskets and both clients.

    Otherwise two baskets could each get one show, fail at the other, and both be undone.
    """
    def rank(part: Part) -> str:
        if "hold" not in part:
            return part["hold_id"]
        # A pick comes after the named seats, because it could choose them.
        seats = sorted(part["hold"].get("seat_ids") or [])
        return " ".join([part["event_id"], "named" if seats else "picked", *seats])

    return sorted(enumerate(parts), key=lambda one: rank(one[1]))


def _is_reference(text: object) -> bool:
    return isinstance(text, str) and re.fullmatch("[ -~]{1,128}", text) is not None


class _Failure(Exception):
    """The sale can't succeed any more."""

    def __init__(self, code: str, part: int | None = None) -> None:
        self.code, self.part = code, part


def _early_refusals(part: Part) -> tuple[int, ...]:
    """Further statuses that end a sale before its charge.

    If the sale makes the hold itself, 403 may be about a presale's code or a waiting room.
    """
    return (400, 403, 413) if "hold" in part else (400, 413)


@contextlib.contextmanager
def _refusal_fails(part: int, also: tuple[int, ...] = ()) -> Iterator[None]:
    """A refused key or address says nothing about a part's state, so it is passed on."""
    try:
        yield
    except Problem as problem:
        if problem.code and problem.status in (402, 404, 409, 410, 422, *also):
            raise _Failure(problem.code, part) from problem
        raise
    except Unavailable as error:
        if error.code == "idempotency_in_progress":  # Somebody else is paying for the hold.
            raise _Failure("payment_pending", part) from error
        raise


def _read_order(client: Client, order_id: str) -> Order | None:
    """The order with its history. None if the cluster doesn't know it."""
    try:
        return cast(Order, client.call("GET", f"/orders/{order_id}?expand=history").json)
    except Problem as problem:
        if problem.code != "not_found":
            raise
        return None


def _payments(order: Order) -> list[Payment]:
    """The answer to a commit or a report has only the deciding payment."""
    deciding, payments = order.get("payment"), cast(list[Payment], order.get("payments", []))
    return payments or ([deciding] if deciding else [])


def _is_paid_otherwise(order: Order, part: Part) -> bool:
    """Whether another payment than the part's has bought the order's seats."""
    payment = order.get("payment")
    return (order["status"] == "confirmed" and payment is not None
            and payment["payment_id"] != part.get("payment_id"))


def _paid_by(client: Client, event_id: str, references: list[str],
             accepts: Callable[[Order, Payment], bool] = lambda *_: True,
             ) -> list[tuple[Order, Payment]]:
    """The payments with one of these references, which a repair keeps when it gives new ids.

    A payment without a reference gets the id of its lost order as one.
    """
    def read(event: str, text: str | None) -> list[tuple[Order, Payment]]:
        path = _path("events", event, "orders", q=text, consistency="linearizable")
        try:
            orders = cast(list[Order], client.read_all(path))
        except Problem as problem:
            if text is None or problem.code != "invalid_field":
                raise
            return []  # The reference has too many words for a search.
        return [(order, payment) for order in orders for payment in _payments(order)
                if payment["status"] == "succeeded" and payment.get("reference") in references
                and accepts(order, payment)]

    def search(events: list[str]) -> list[tuple[Order, Payment]]:
        found = [one for event in events for text in dict.fromkeys(references)
                 for one in read(event, text)]
        # Nodes before 0.6.0 don't search payments, and an empty result makes money go back.
        return found or [one for event in events for one in read(event, None)]

    try:
        return search([event_id])
    except Problem as problem:
        if problem.code != "not_found":
            raise
        # The event itself may have been lost, and created again.
        events = client.read_all("/events?consistency=linearizable")
        return search([event["event_id"] for event in events])


class _Seller:
    """Each step returns the next one, or raises `_Failure`. holdfast_till.py builds on them."""

    def __init__(self, client: Client, till: Till, sale: Sale) -> None:
        self.client, self.till, self.sale, self.parts = client, till, sale, sale["parts"]

    def run(self, give_up: bool) -> None:
        sale = self.sale
        steps = {"holding": self.hold, "locking": self.lock, "charging": self.charge,
                 "booking": self.book, "undoing": self.undo}
        while sale["step"] in steps:
            try:
                if give_up and sale["step"] in ("holding", "locking"):
                    raise _Failure("given_up")
                sale["step"] = steps[sale["step"]]()
            except _Failure as failure:
                sale["step"], sale["failure"] = "undoing", failure.code
                if failure.part is not None:
                    sale["failed_part"] = failure.part
            self.save()

    def save(self) -> None:
        self.till.save(copy.deepcopy(self.sale))

    def key(self, number: int) -> str:
        """A hash, because a hold shows its key, and one order must not lead to the others."""
        return hashlib.sha256(f"{self.sale['key']}/{number}".encode()).hexdigest()

    def hold(self) -> Step:
        holds = {}
        for number, part in _in_turn(self.parts):
            self.save()
            with _refusal_fails(number, _early_refusals(part)):
                if "hold_id" in part:
                    hold = self.client.read_hold(part["hold_id"])
                else:
                    hold = self.client.hold(part["event_id"], key=self.key(number),
                                            user_id=self.sale["user_id"], **part["hold"])
            if hold["user_id"] != self.sale["user_id"]:
                raise _Failure("other_user", number)
            part["hold_id"], part["event_id"] = hold["hold_id"], hold["event_id"]
            part["amount"] = hold["amount"]
            self.sale["currency"] = self.sale["currency"] or hold["currency"]
            if hold["currency"] != self.sale["currency"]:
                raise _Failure("mixed_currencies", number)
            self.check_hold(hold, number)
            holds[number] = hold
        if self.sale.get("subscription"):
            ids = " ".join(part["hold_id"] for part in self.parts)
            for number, hold in holds.items():
                metadata = (hold.get("metadata") or {}) | {"sale_holds": ids}
                with _refusal_fails(number, _early_refusals(self.parts[number])):
                    self.client.change(hold["hold_id"], key=self.key(number), metadata=metadata)
        return "locking"

    def check_hold(self, hold: Hold, number: int) -> None:
        if "exchange" in hold:  # Cancelling its order wouldn't bring the old seats back.
            raise _Failure("exchange", number)

    def lock(self) -> Step:
        # Locking books a free part at once, so those come last.
        for number, part in sorted(_in_turn(self.parts), key=lambda one: one[1]["amount"] == 0):
            shown = part.get("expected_amount")
            expected = part["amount"] if shown is None else shown
            with _refusal_fails(number, _early_refusals(part)):
                order = self.lock_part(number, expected)
            self.require_seats(order, number)
            # A cluster that is being upgraded locks the seats at any price.
            if order["status"] == "pending" and order["amount"] != expected:
                raise _Failure("amount_changed", number)
        self.require_shows()
        self.sale["amount"] = sum(part["amount"] for part in self.parts)
        return "charging" if self.sale["amount"] > 0 else "booking"

    def lock_part(self, number: int, expected: int | None = None) -> Order:
        part, key = self.parts[number], self.key(number)
        seconds = self.sale.get("lock_seconds")
        fields: PaymentFields = {"paying": {"seconds": seconds} if seconds else {}}
        if self.sale["reference"]:
            fields["reference"] = self.sale["reference"]
        if expected is not None:
            fields["expected_amount"] = expected
        order = self.client.buy(part["hold_id"], key=key, **fields)
        if order["status"] != "pending":
            # Any key gets a booked hold's order. But `paid` is refused if another key booked it.
            self.client.buy(part["hold_id"], key=key, paid={
                "method": "none", "reference": key, "amount": 0, "currency": order["currency"]})
        part["order_id"] = order["order_id"]
        if "exchange" in order and order["status"] != "pending":
            # Its order now shows the new seats' whole price, and not the difference.
            part["amount"] = max(0, part["amount"] if expected is None else expected)
        else:
            part["amount"] = order["amount"]
        if payment := order.get("payment"):
            part["payment_id"] = payment["payment_id"]
        return order

    def require_shows(self) -> None:
        """A cancelled show keeps its locks, and even confirms their orders for a moment."""
        for number, part in enumerate(self.parts):
            with _refusal_fails(number):
                path = f"/events/{part['event_id']}?consistency=linearizable"
                if self.client.call("GET", path).json["status"] == "cancelled":
                    raise _Failure("event_cancelled", number)

    def charge(self) -> Step:
        try:
            self.sale["charge"] = self.till.charge(copy.deepcopy(self.sale))
        except Declined as error:
            raise _Failure("declined") from error
        if not _is_reference(self.sale["charge"]):
            raise ValueError("charge must return the payment's id, in 1 to 128 ASCII characters")
        return "booking"

    def book(self) -> Step:
        failures = []
        # All parts hear of the money even if one fails, so that the ledger has it.
        for number in range(len(self.parts)):
            try:
                order = self.book_part(number)
                self.note_staff_report(order, number)
                self.require_seats(order, number)
            except _Failure as failure:
                failures.append(failure)
        self.require_shows()
        if failures:
            raise failures[0]
        return "sold"

    def book_part(self, number: int) -> Order:
        part = self.parts[number]
        try:
            with _refusal_fails(number):
                if "payment_id" not in part:
                    return self.client.order(part["order_id"])
                return self.client.report_payment(
                    part["payment_id"], "succeeded", self.sale.get("charge"))
        except _Failure:
            if order := self.find_booking(number):
                return order
            raise

    def note_staff_report(self, order: Order, number: int) -> None:
        payment = self.booked_payment(order, number)
        if (payment and payment.get("reference") != self.sale.get("charge")
                and not self.is_paid_by_staff(order, number)):
            self.parts[number].setdefault("staff_report", {
                "reference": payment.get("reference") or order["order_id"],
                "seat_ids": order["seat_ids"]})

    def find_booking(self, number: int) -> Order | None:
        """The order that has a part's money. If a repair has booked it, the part gets its ids."""
        part = self.parts[number]
        if "charge" not in self.sale or not part["amount"]:
            return None
        order = _read_order(self.client, part["order_id"])
        if order and self.booked_payment(order, number):
            return None if self.is_paid_by_staff(order, number) else order
        others = [other.get("payment_id") for other in self.parts if other is not part]
        references = [self.sale["charge"], part["order_id"]]
        if "staff_report" in part:
            references.append(part["staff_report"]["reference"])
        found = _paid_by(self.client, part["event_id"], references, lambda order, payment: (
            payment["payment_id"] not in others and self.is_own(order, payment, part)))
        if not found:
            return None
        order, payment = min(found, key=lambda one: (
            one[1].get("amount") != part["amount"], one[0]["user_id"] != self.sale["user_id"]))
        part["event_id"], part["order_id"] = order["event_id"], order["order_id"]
        part["payment_id"] = payment["payment_id"]
        return order

    def is_own(self, order: Order, payment: Payment, part: Part) -> bool:
        """Staff may use one reference for many sales, so the amount and seats must agree too."""
        if payment.get("reference") == self.sale["charge"]:
            return True
        if payment.get("method") == "cash" or payment.get("amount") != part["amount"]:
            return False
        report = part.get("staff_report")
        if not report or payment.get("reference") != report["reference"]:
            return True
        if not order["seat_ids"]:  # They were all exchanged.
            return order["user_id"] == self.sale["user_id"]
        return not set(order["seat_ids"]).isdisjoint(report["seat_ids"])

    def booked_payment(self, order: Order, number: int) -> Payment | None:
        """The part's own payment, if it has succeeded."""
        own = self.parts[number].get("payment_id")
        return next((payment for payment in _payments(order)
                     if payment["payment_id"] == own and payment["status"] == "succeeded"), None)

    def is_paid_by_staff(self, order: Order, number: int) -> bool:
        """Staff can report the part's payment too. Only cash is surely not this sale's charge."""
        payment = self.booked_payment(order, number)
        return payment is not None and payment.get("method") == "cash"

    def require_seats(self, order: Order, number: int) -> None:
        if self.is_paid_by_staff(order, number) or _is_paid_otherwise(order, self.parts[number]):
            raise _Failure("hold_committed", number)
        if order["status"] in ("failed", "cancelled") and order.get("reason") != "exchanged":
            raise _Failure(f"order_{order['status']}", number)

    def undo(self) -> Step:
        errors = []
        self.sale["owed"], self.sale["unbooked"], self.sale["refund_ids"] = 0, 0, []
        # A group that is down must not keep the other groups' seats locked.
        for number, part in enumerate(self.parts):
            try:
                order = self.undo_part(number) if self.has_own_hold(number) else None
            except HoldfastError as error:
                errors.append(error)
                continue
            if order:
                self.sale["owed"] += order.get("refund_owed", order["refunded"])
                self.sale["refund_ids"] += [
                    refund["refund_id"] for refund in order.get("open_refunds", [])]
            elif "charge" in self.sale:
                self.sale["owed"] += part["amount"]
                self.sale["unbooked"] += part["amount"]
        if errors:
            raise errors[0]
        return "undone"

    def has_own_hold(self, number: int) -> bool:
        """A part has an `amount` once its hold is known to be the buyer's."""
        part = self.parts[number]
        if "hold_id" in part and "amount" not in part:
            with contextlib.suppress(_Failure), _refusal_fails(number):
                return self.client.read_hold(part["hold_id"])["user_id"] == self.sale["user_id"]
        return "amount" in part

    def undo_part(self, number: int) -> Order | None:
        """Frees a part's seats. Returns its order if that has this sale's money."""
        part = self.parts[number]
        if "order_id" not in part:
            if self.release(number) not in ("payment_pending", "hold_committed"):
                return None
            # The lock may be this sale's, with an answer that was lost.
            with contextlib.suppress(_Failure), _refusal_fails(number):
                self.lock_part(number)
            if "order_id" not in part:
                return None
        order = _read_order(self.client, part["order_id"])
        if order and "payment_id" in part and not self.booked_payment(order, number):
            is_booked = self.unlock(number) == "hold_committed"
            order = _read_order(self.client, part["order_id"]) if is_booked else None
        if not order:
            self.release(number)
            return None
        if self.is_paid_by_staff(order, number):
            return None
        if order["status"] != "confirmed" or _is_paid_otherwise(order, part):
            return order
        try:
            return self.client.cancel(part["order_id"])
        except Problem as problem:
            if problem.code == "order_replaced":  # Staff have given the buyer other tickets.
                return self.client.order(part["order_id"])
            raise

    def release(self, number: int) -> str:
        """Returns the code of a refusal."""
        try:
            with _refusal_fails(number):
                self.client.release(self.parts[number]["hold_id"])
        except _Failure as failure:
            return failure.code
        return ""

    def unlock(self, number: int) -> str:
        """Returns the code of a refusal: `hold_committed` if this payment has succeeded."""
        try:
            with _refusal_fails(number):
                self.client.report_payment(self.parts[number]["payment_id"], "failed")
        except _Failure as failure:
            return failure.code
        return ""
