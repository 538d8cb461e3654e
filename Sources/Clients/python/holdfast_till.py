"""Takes money with your own provider, and pays refunds. Both calls need a seller's key.

Any number of processes may make them at once, and may crash at any line. The manual's
Reference/MoneySteps.md explains the steps.
"""

import contextlib
import copy
import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Literal, NotRequired, Protocol, TypedDict, cast

import holdfast_basket as baskets
from holdfast import (
    AsyncClient,
    Client,
    Hold,
    HoldfastError,
    Order,
    OutcomeUnknown,
    OwedRefund,
    Problem,
    Unavailable,
    _log,
)
from holdfast_basket import (
    Basket,
    Declined,
    _Failure,
    _MaybeAwaitable,
    _paid_by,
    _read_order,
    _refusal_fails,
    _run_async,
)

__all__ = ["AsyncTill", "Declined", "Purchase", "Record", "Refund", "Sale", "Till", "pay_refunds",
           "pay_refunds_async", "take_payment", "take_payment_async"]

# JSON, with at least a `key`, a `kind`, a `revision` and `done`.
Record = dict[str, Any]

# How long `pay_refunds` looks for the charge of a sale that has ended. A debit can take two weeks.
_LATE_CHARGE_SECONDS = 14 * 24 * 3600


class Purchase(TypedDict):
    """One attempt to pay for a hold."""

    key: str  # as hard to guess as a UUID. After a decline, take a new one
    user_id: str
    hold_id: str
    expected_amount: NotRequired[int | None]  # the price that the buyer was shown
    reference: NotRequired[str]  # of the order
    lock_seconds: NotRequired[int | None]  # how long the seats wait for the charge
    details: NotRequired[Any]  # saved for your `charge`, such as the token of a card


class Sale(baskets.Sale):
    kind: Literal["sale"]
    revision: int
    done: bool
    hold_id: NotRequired[str]  # unless it is a basket
    late_charge: NotRequired[bool]  # the charge came after another process had ended the sale
    details: NotRequired[Any]


class Refund(TypedDict):
    key: str
    charge: str
    amount: int
    currency: str


class Till(Protocol):
    """Your database and your payment provider. After any exception, the step is repeated later."""

    def load(self, key: str, /) -> Record | None: ...

    def save(self, record: Record, /) -> bool:
        """Stores it for good, unless its `key` has this `revision` or a higher one already."""

    def unfinished(self, kind: str, /) -> list[Record]:
        """The records of this `kind` that aren't `done`."""

    def charge(self, sale: Sale, /) -> str:
        """Takes `amount` with `key` as the idempotency key. Returns the charge's id."""

    def find_charge(self, sale: Sale, /) -> str | None:
        """The id of the charge that has succeeded for this `key`, however long ago.

        Raise an exception while a payment is pending. None means that no money is on its way.
        """

    def refund(self, refund: Refund, /) -> object:
        """Gives `amount` of `charge` back, with `key` as the idempotency key."""

    def find_refunds(self, charge: str, /) -> Mapping[str, int]:
        """The amount of each refund of this charge by its `key`, unless it has failed."""


class AsyncTill(Protocol):
    """A `Till` whose methods may be coroutines. The others run on the call's own thread."""

    def load(self, key: str, /) -> _MaybeAwaitable[Record | None]: ...
    def save(self, record: Record, /) -> _MaybeAwaitable[bool]: ...
    def unfinished(self, kind: str, /) -> _MaybeAwaitable[list[Record]]: ...
    def charge(self, sale: Sale, /) -> _MaybeAwaitable[str]: ...
    def find_charge(self, sale: Sale, /) -> _MaybeAwaitable[str | None]: ...
    def refund(self, refund: Refund, /) -> object: ...
    def find_refunds(self, charge: str, /) -> _MaybeAwaitable[Mapping[str, int]]: ...


def take_payment(client: Client, till: Till, purchase: Purchase | Basket | Record, *,
                 give_up: bool = False, recheck: bool = False) -> Sale:
    """Returns a sale that is `sold` or `undone`. Money that has bought nothing has gone back.

    After an exception or a crash, call it again with the purchase or with the saved sale. `give_up`
    undoes a sale whose charge hasn't begun. `recheck` is for every sale after a restore.
    """
    basket = _as_basket(purchase)
    charge = None
    while True:
        saved = till.load(basket["key"]) or _new_sale(basket)
        # A sale that `sell_basket` has saved lacks these fields.
        defaults = {"kind": "sale", "revision": 0, "done": False}
        sale = cast(Sale, copy.deepcopy({**defaults, **saved}))
        if sale["kind"] != "sale" or baskets._contents(sale) != baskets._contents(basket):
            raise ValueError("this key belongs to another purchase")
        with contextlib.suppress(_OutdatedError):
            cashier = _Cashier(client, till, sale)
            if charge:
                cashier.keep_late_charge(charge)
            cashier.finish(give_up, recheck)
            return sale
        charge = sale.get("charge", charge)
        _log.info("Holdfast: take_payment: another process has saved the sale. Retrying now")


def pay_refunds(client: Client, till: Till) -> None:
    """Pays what is owed for this till's charges. Call it every minute, and after `refund.due`.

    If a refund fails, the others are still paid, and the first error is raised at the end.
    """
    payer, errors = _Payer(client, till), []

    def for_each(items: Iterable[Any], work: Callable[[Any], None]) -> None:
        for item in items:
            try:
                work(item)
            except (Unavailable, OutcomeUnknown):
                raise
            except Exception as error:
                errors.append(error)
                # The till's own messages may contain secrets.
                reason = (f"{error.code} (request {error.request_id})"
                          if isinstance(error, Problem) else type(error).__name__)
                _log.warning("Holdfast: pay_refunds: %s. Retrying in the next call", reason)

    if unfinished := till.unfinished("refund"):
        # Since a refund was saved, a dispute may have begun, or another payout may have failed.
        waiting = {row["refund_id"] for row in client.owed_refunds()
                   if row["waits_for"] != "payout"}
        for_each([one for one in unfinished if one["refund_id"] not in waiting], payer.finish)
    for_each(client.owed_refunds(), payer.begin)
    for_each(till.unfinished("payment"), lambda search: _return_late_charge(client, till, search))
    if errors:
        raise errors[0]


async def take_payment_async(client: AsyncClient, till: AsyncTill,
                             purchase: Purchase | Basket | Record, *,
                             give_up: bool = False, recheck: bool = False) -> Sale:
    """`take_payment` for asyncio. After a cancellation, call it again."""
    return await _run_async(take_payment, client, till, purchase, give_up=give_up, recheck=recheck)


async def pay_refunds_async(client: AsyncClient, till: AsyncTill) -> None:
    """`pay_refunds` for asyncio."""
    await _run_async(pay_refunds, client, till)


def _return_late_charge(client: Client, till: Till, search: Record) -> None:
    """Gives back money that has arrived after its sale ended."""
    sale = cast("Sale | None", till.load(search["sale"]) if "sale" in search else None)
    if not sale or "charge" in sale or time.time() > search["until"]:
        _save(till, {**search, "done": True})
    elif sale["done"] and (charge := till.find_charge(copy.deepcopy(sale))):
        with contextlib.suppress(_OutdatedError):
            cashier = _Cashier(client, till, copy.deepcopy(sale))
            cashier.keep_late_charge(charge)
            cashier.complete(give_up=False)


def _as_basket(purchase: Mapping[str, Any]) -> Basket:
    fields: Record = dict(purchase)
    if "parts" not in fields:
        amount = fields.pop("expected_amount", None)
        part = {"hold_id": fields["hold_id"], "expected_amount": amount}
        fields = {"reference": "", **fields, "parts": [part]}
    return cast(Basket, fields)


def _new_sale(basket: Basket) -> baskets.Sale:
    if "hold_id" in basket and not basket["reference"]:  # The order keeps its hold's reference.
        return {**baskets._new_sale({**basket, "reference": "none"}), "reference": ""}
    return baskets._new_sale(basket)


def _save(till: Till, record: Record) -> bool:
    """Returns False if another process has saved the record since it was loaded."""
    record["revision"] += 1
    is_saved = till.save(copy.deepcopy(record))
    if not isinstance(is_saved, bool):
        raise ValueError("save must return whether it has stored the record")
    return is_saved


class _OutdatedError(Exception):
    """Another process has saved the sale, so this one must load it again."""


class _Cashier(baskets._Seller):
    """A basket's steps, and what follows them. A single hold stays with its buyer if they fail."""

    sale: Sale

    def __init__(self, client: Client, till: Till, sale: Sale) -> None:
        super().__init__(client, cast(baskets.Till, till), sale)
        self.shop, self.is_basket = till, "hold_id" not in sale
        self.may_have_charged = sale["step"] == "charging"

    def keep_late_charge(self, charge: str) -> None:
        """Another process may have ended the sale during this charge, which must then go back."""
        if "charge" not in self.sale and self.sale["step"] in ("undoing", "undone"):
            self.sale.update(
                {"charge": charge, "late_charge": True, "step": "undoing", "done": False})
            self.save()

    def finish(self, give_up: bool, recheck: bool) -> None:
        if not self.sale["done"]:
            self.complete(give_up)
        # A sale that wasn't done may still have reached its last step before the restore.
        if recheck and self.reopen():
            self.complete(give_up)

    def complete(self, give_up: bool) -> None:
        sale = self.sale
        self.run(give_up)
        if sale["unbooked"]:
            self.give_back()
        if "charge" in sale:
            self.remember_payments()
        sale["done"] = True
        self.save()

    def save(self) -> None:
        if not _save(self.shop, cast(Record, self.sale)):
            raise _OutdatedError

    def reopen(self) -> bool:
        """Goes back to the step that a restore may have lost. Returns False if there is none."""
        for number, part in enumerate(self.parts):
            if "order_id" not in part:
                continue
            try:
                with _refusal_fails(number):
                    self.client.call("GET", f"/events/{part['event_id']}")
            except _Failure:
                return False  # The orders of a forgotten show only look lost.
        if self.sale["step"] == "undone":
            self.sale["step"] = "undoing"
        elif "charge" in self.sale and self.unbooked_parts():
            self.sale["step"] = "booking"
        self.sale["done"] = False
        self.save()
        return True

    def unbooked_parts(self) -> list[baskets.Part]:
        return [part for number, part in enumerate(self.parts)
                if part["amount"] and not self.find_booking(number)]

    def check_hold(self, hold: Hold, number: int) -> None:
        if self.is_basket:
            super().check_hold(hold, number)
        elif code := _payment_by_other(hold):
            raise _Failure(code, number)

    def charge(self) -> baskets.Step:
        if self.may_have_charged:
            # During a repair, this read fails, so no money moves.
            orders = [_read_order(self.client, part["order_id"]) for part in self.parts]
            if charge := self.shop.find_charge(copy.deepcopy(self.sale)):
                self.sale["charge"] = charge
                return "booking"
            try:
                self.require_shows()
                for number, order in enumerate(orders):
                    self.require_lock(order, number)
            except _Failure:
                self.keep_searching()
                raise
        return super().charge()

    def keep_searching(self) -> None:
        """A till for 0.5.0 finds no charge while one is pending, so money may still come."""
        if not self.sale.get("lock_seconds"):
            key, until = self.sale["key"], int(time.time()) + _LATE_CHARGE_SECONDS
            _save(self.shop, {"key": f"late:{key}", "kind": "payment", "revision": 0,
                              "done": False, "sale": key, "until": until})

    def require_lock(self, order: Order | None, number: int) -> None:
        """Ends the sale unless the order still waits for this part's payment."""
        if not order:
            raise _Failure("not_found", number)
        self.require_seats(order, number)
        part = self.parts[number]
        pending = [one["payment_id"] for one in baskets._payments(order)
                   if one["status"] == "pending"]
        if part["amount"] and part.get("payment_id") not in pending:
            raise _Failure("payment_pending" if pending else "hold_committed", number)

    def is_paid_by_staff(self, order: Order, number: int) -> bool:
        payment = self.booked_payment(order, number)
        if payment and self.parts[number]["amount"]:
            if "charge" not in self.sale:
                return True
            if self.sale.get("late_charge"):
                return payment.get("reference") != self.sale["charge"]
        return super().is_paid_by_staff(order, number)

    def release(self, number: int) -> str:
        if self.is_basket:
            return super().release(number)
        # Only a sale that was interrupted while locking can have a lock that it doesn't know.
        if self.sale["failure"] not in ("payment_pending", "hold_committed"):
            with contextlib.suppress(_Failure), _refusal_fails(number):
                return _payment_by_other(self.client.read_hold(self.sale["hold_id"]))
        return ""

    def give_back(self) -> None:
        """Returns money that the ledger has refused or lost, and so will never list as owed."""
        sale = self.sale
        key, made = f"back-{sale['key']}", self.shop.find_refunds(sale["charge"])
        # A repair may have booked it meanwhile. But once money has gone back, the sale is over.
        if key not in made and _total(self.unbooked_parts()) < sale["unbooked"]:
            sale["step"], sale["owed"], sale["unbooked"] = "booking", 0, 0
            sale.pop("failure", None)
            sale.pop("failed_part", None)
            self.save()
            self.run(give_up=False)
        due = min(sale["unbooked"], self.unrefunded_amount(made)) if made else sale["unbooked"]
        # A restore can lose another part of a basket after the first part's money has gone back.
        while key in made:
            due, key = due - made[key], key + "+"
        if (amount := min(due, sale["amount"] - sum(made.values()))) > 0:
            self.shop.refund({"key": key, "charge": sale["charge"], "amount": amount,
                              "currency": sale["currency"]})

    def unrefunded_amount(self, made: Mapping[str, int]) -> int:
        """The amount of the parts without an order, less what `pay_refunds` has paid for them."""
        # The search works on a copy, because the sale must not take the ids of an order that it
        # finds now. Other money may have paid for that order, and the next recheck would cancel it.
        search = _Cashier(self.client, self.shop, copy.deepcopy(self.sale))
        unbooked = search.unbooked_parts()
        lost_shows = {part["event_id"] for part in unbooked} - {
            part["event_id"] for part in search.parts if part not in unbooked}
        return _total(unbooked) - sum(
            amount for key, amount in made.items()
            if (self.shop.load(key) or {}).get("event_id") in lost_shows)

    def remember_payments(self) -> None:
        """Saves the names by which `pay_refunds` recognizes this sale's money."""
        charge = self.sale["charge"]
        names: dict[str, Record] = {charge: {}}
        for part in self.parts:
            if "payment_id" in part and not self.sale.get("late_charge"):
                fields = {"event_id": part["event_id"], "order_id": part["order_id"]}
                if "staff_report" in part:
                    fields["reference"] = part["staff_report"]["reference"]
                names[part["payment_id"]] = fields
        for name, fields in names.items():
            _save(self.shop, {"key": f"payment:{name}", "kind": "payment", "revision": 0,
                              "done": True, "charge": charge, "charge_amount": self.sale["amount"],
                              **fields})


def _total(parts: Iterable[baskets.Part]) -> int:
    return sum(part["amount"] for part in parts)


def _payment_by_other(hold: Hold) -> str:
    """The code that a new payment for this hold would be refused with."""
    codes = {"payment_pending": "payment_pending", "booked": "hold_committed"}
    return codes.get(hold["status"], "")


class _Payer:
    """Saves a refund, reports it, pays it, and marks it done.

    A saved refund has the `event_id` and the `order_id` of the order that was paid. Its `key` is
    also its reference in the ledger, and its idempotency key at the provider.
    """

    def __init__(self, client: Client, till: Till) -> None:
        self.client, self.till = client, till

    def begin(self, owed: OwedRefund) -> None:
        if owed["waits_for"] != "payout" or owed.get("method") == "cash":
            return
        if not (payment := self.own_payment(owed)):
            return
        names = ("charge", "charge_amount", "event_id", "order_id", "reference")
        refund = {name: payment[name] for name in names if name in payment} | {
            "kind": "refund", "done": False, "refund_id": owed["refund_id"],
            "owed_order_id": owed["order_id"], "amount": owed["amount"],
            "currency": owed["currency"]}
        at_provider = self.till.find_refunds(payment["charge"])
        # All processes choose the same key. After a restore, a refund's id can be used again.
        key = f"{owed['refund_id']}-{owed['amount']}"
        credit = 0
        if made := self.siblings(at_provider, refund):
            payouts, others = self.payouts(refund, made)
            credit = max(0, _unpaid(payouts, made)[1])
            lost = [name for name in made if name not in payouts]
            # Such a payout may be the lost one under the provider's id, or other money from staff.
            is_unclear = refund["charge"] in others or any(
                made[name] in others.values() for name in lost)
            if credit and is_unclear and key not in lost:
                _warn(refund, "is left to staff, because it may have been paid before a restore")
                return
            same = [name for name in lost if made[name] == owed["amount"]]
            if same and credit >= owed["amount"]:
                if self.report(refund, key if key in same else min(same)):
                    _warn(refund, "is only recorded, because it was paid before a restore")
                return
        may_be_other_money = owed.get("payment_reference", refund["charge"]) != refund["charge"]
        if may_be_other_money and _payable(refund, at_provider) + credit < owed["amount"]:
            _warn(refund, "is left to staff, because too little of the charge remains")
            return
        while key in made:
            key += "+"
        revision = (self.till.load(key) or {}).get("revision", 0)
        self.finish(refund | {"key": key, "revision": revision}, at_provider)

    def finish(self, refund: Record, at_provider: Mapping[str, int] | None = None) -> None:
        # This save also keeps a slower process from marking the refund done.
        if not _save(self.till, refund):
            return
        if at_provider is None:
            at_provider = self.till.find_refunds(refund["charge"])
        key, made = refund["key"], self.siblings(at_provider, refund)
        if key not in made:
            # Even a report that was accepted is repeated, because a restore may have lost it.
            recorded = amount = self.report(refund, key) or 0
            if not recorded or made:
                payouts, _ = self.payouts(refund, made)
                recorded = payouts.get(key, recorded)
                amount = _unpaid(payouts, made)[0].get(key, 0)
            # `give_back` may have returned the money while a restore had lost this order.
            amount = _payable(refund | {"amount": amount}, at_provider)
            if amount < recorded:
                _warn(refund, f"gets {amount} of {recorded}, because the rest has gone back before")
            if amount > 0:
                self.till.refund({"key": key, "charge": refund["charge"], "amount": amount,
                                  "currency": refund["currency"]})
        _save(self.till, refund | {"done": True})

    def own_payment(self, owed: OwedRefund) -> Record | None:
        """The charge and the paid order behind a refund. None for other people's money."""
        if "payment_id" not in owed:
            raise HoldfastError(_NODES_TOO_OLD)
        if saved := self.till.load(f"payment:{owed['payment_id']}"):
            return saved
        # A repair has given the payment a new id. Exchanges lead back to the order that has it.
        order_id: str | None = owed["order_id"]
        while order_id and (order := _read_order(self.client, order_id)):
            for payment in order.get("payments", []):
                if payment["payment_id"] == owed["payment_id"]:
                    saved = self.till.load(f"payment:{payment.get('reference', '')}")
                    return saved and saved | {"event_id": order["event_id"], "order_id": order_id}
            order_id = order["exchange"].get("order_id") if "exchange" in order else None
        return None

    def report(self, refund: Record, reference: str) -> int | None:
        """Returns the amount that the ledger has recorded, or None after a refusal."""
        body = {"reference": reference, "expected_amount": refund["amount"]}
        try:
            answer = self.client.call("POST", f"/payments/{refund['refund_id']}/refunded", body)
        except Problem as problem:
            if problem.code not in ("not_found", "refund_paid", "amount_changed"):
                raise
            return None
        return int(answer.json.get("amount", refund["amount"]))

    def is_sibling(self, key: str, refund: Record) -> bool:
        """Whether `key` names a saved refund of the same charge and the same show."""
        saved = self.till.load(key) or {}
        return all(saved.get(name) == refund[name] for name in ("kind", "charge", "event_id"))

    def siblings(self, at_provider: Mapping[str, int], refund: Record) -> dict[str, int]:
        """Ask the provider before you read `payouts`, or new refunds would look lost."""
        return {key: amount for key, amount in at_provider.items() if self.is_sibling(key, refund)}

    def payouts(self, refund: Record, made: Mapping[str, int],
                ) -> tuple[dict[str, int], dict[str, int]]:
        """The ledger's payouts by reference, oldest first: the till's own, and all others."""
        own: dict[str, int] = {}
        others: dict[str, int] = {}
        rows = [row for order in self.paid_orders(refund, made) for row in order["payouts"]]
        for row in sorted(rows, key=lambda row: row["at"]):
            if key := row["reference"]:
                amounts = own if key in made or self.is_sibling(key, refund) else others
                amounts[key] = amounts.get(key, 0) - row["amount"]
        # A payout wasn't lost if it has failed, or if a repair has given it the provider's id.
        for key in sorted(made.keys() - own.keys()):
            for row in self.movements(self.till.load(key) or {}):
                if row["reference"] == key or others.get(row["reference"]) == made[key]:
                    own[key] = others.pop(row["reference"], abs(row["amount"]))
                    break
        return own, others

    def movements(self, saved: Record) -> list[Record]:
        """The ledger's rows for a saved refund's id."""
        order = _read_order(self.client, saved.get("owed_order_id") or saved["order_id"])
        return [row for one in cast(Record, order or {}).get("refunds", [])
                if one["refund_id"] == saved["refund_id"] for row in one["movements"]]

    def paid_orders(self, refund: Record, made: Mapping[str, int]) -> list[Record]:
        """The refund's order. If that isn't paid or lacks a payout, also the charge's others."""
        def read(order_ids: Iterable[str]) -> list[Record]:
            orders = [cast(Record, order) for order_id in order_ids
                      if (order := _read_order(self.client, order_id))]
            if any("payouts" not in order for order in orders):
                raise HoldfastError(_NODES_TOO_OLD)
            return orders

        own = read([refund["order_id"]])
        if own and own[0]["confirmed_at"] and made.keys() <= {
                row["reference"] for row in own[0]["payouts"]}:
            return own
        references = [refund[name] for name in ("charge", "order_id", "reference")
                      if refund.get(name)]
        paid = _paid_by(self.client, refund["event_id"], references)
        return own + read(sorted({order["order_id"] for order, _ in paid} - {refund["order_id"]}))


def _payable(refund: Record, at_provider: Mapping[str, int]) -> int:
    """The refund's amount, but at most what remains of its charge."""
    amount: int = refund["amount"]
    if "charge_amount" in refund:
        amount = min(amount, refund["charge_amount"] - sum(at_provider.values()))
    return max(0, amount)


def _warn(refund: Record, text: str) -> None:
    _log.warning("Holdfast: pay_refunds: %s %s", refund["refund_id"], text)


_NODES_TOO_OLD = "pay_refunds needs nodes of version 0.5.0 or later"


def _unpaid(payouts: dict[str, int], made: dict[str, int]) -> tuple[dict[str, int], int]:
    """Returns what the provider must still pay for each payout, and the credit that is left.

    A refund that the provider has made and a restore has lost is a credit. If 15 EUR were lost, and
    the ledger then gets a payout of 45 EUR, only 30 EUR are unpaid.
    """
    credit, unpaid = sum(amount - payouts.get(key, 0) for key, amount in made.items()), {}
    for key, amount in payouts.items():
        if key not in made:
            covered = min(max(0, credit), amount)
            unpaid[key], credit = amount - covered, credit - covered
    return unpaid, credit
