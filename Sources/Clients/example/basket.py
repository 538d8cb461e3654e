"""Several shows for one charge. Documentation/Guides/SeveralShows.md explains each step."""

from typing import Unpack, cast
from urllib.parse import quote
from uuid import NAMESPACE_URL, uuid5

from holdfast import Annotations, Client, Hold, Order, Problem


def hold_season(client: Client, event_ids: list[str], seat_ids: list[str], user_id: str,
                key: str) -> list[Hold]:
    """Holds all dates or none. Everybody takes them in one order, so one of two buyers wins."""
    holds: list[Hold] = []
    try:
        for event_id in sorted(event_ids):
            holds.append(client.hold(event_id, key=key, user_id=user_id, seat_ids=seat_ids))
    except Problem:
        for hold in holds:
            client.release(hold["hold_id"])
        raise
    return holds


def lock_seats(cashier: Client, hold_id: str, amount: int | None, key: str, attempt: int = 1,
               **notes: Unpack[Annotations]) -> Order:
    """A repetition gets the same payment. If that has failed, the next key begins a new one."""
    try:
        return cashier.buy(hold_id, key=f"{key}-{attempt}", paying={"seconds": 900},
                           expected_amount=amount, **notes)
    except Problem as problem:
        if problem.code != "payment_declined":
            raise
    return lock_seats(cashier, hold_id, amount, key, attempt + 1, **notes)


def notes_of(holds: list[Hold]) -> Annotations:
    """The reference names the basket. With the same seats in all holds, it is a subscription."""
    ids = " ".join(hold["hold_id"] for hold in holds)
    is_season = holds[1:] and all(hold["seat_ids"] == holds[0]["seat_ids"] for hold in holds)
    reference = uuid5(NAMESPACE_URL, ids).hex[:16]
    return {"reference": reference, "metadata": {"sale_holds": ids} if is_season else {}}


def lock_all(cashier: Client, holds: list[Hold], amounts: list[int]) -> list[Order]:
    """Locks all holds, or none if another basket has locked one. Pay-later orders need no lock."""
    notes, orders = notes_of(holds), list[Order]()
    key = str(notes["reference"])
    is_locked = any(hold["status"] == "payment_pending" for hold in holds)
    waiting = pending_orders(cashier, holds[0]["user_id"]) if is_locked else {}
    try:
        for hold, amount in zip(holds, amounts, strict=True):
            order = waiting.get(hold["hold_id"])
            if not (order and is_pay_later(order)):
                if order and order.get("reference") != notes["reference"]:
                    unlock_all(cashier, orders)
                    return []
                order = lock_seats(cashier, hold["hold_id"], amount, key, **notes)
            orders.append(order)
    except Problem:
        unlock_all(cashier, orders)
        raise
    return orders


def pending_orders(cashier: Client, user_id: str) -> dict[str, Order]:
    """The user's orders that wait for money, by their holds' ids."""
    found = cast(list[Order], cashier.read_all(f"/orders/search?q={quote(user_id)}"))
    return {order["hold_id"]: order for order in found
            if (order["user_id"], order["status"]) == (user_id, "pending")}


def is_pay_later(order: Order) -> bool:
    return bool((payment := order.get("payment")) and payment.get("reservation"))


def unlock_all(cashier: Client, orders: list[Order]) -> None:
    for order in reversed(orders):
        payment = order.get("payment")
        if payment and order["status"] == "pending" and not is_pay_later(order):
            cashier.report_payment(payment["payment_id"], "failed")


def orders_of(cashier: Client, charge: str) -> dict[str, Order]:
    """The orders whose payments have this charge, by those payments' ids."""
    orders = cast(list[Order], cashier.read_all(f"/orders/search?q={quote(charge)}"))
    return {payment["payment_id"]: order for order in orders for payment in order["payments"]
            if payment.get("reference") == charge}


def report_all(cashier: Client, charge: str, amounts: dict[str, int]) -> dict[str, Order]:
    """Books all dates, or owes all the money back. Call it again after any error or crash."""
    orders = orders_of(cashier, charge)
    for payment_id, amount in amounts.items():
        try:
            orders[payment_id] = orders.get(payment_id) or cashier.report_payment(
                payment_id, "succeeded", charge, "stripe", amount, refund_if_unused=True)
        except Problem as problem:
            if problem.status not in (404, 409, 410):  # `holdfast reconcile` lists these.
                raise
    if not all(order["confirmed_at"] for order in orders.values()):
        for order in orders.values():
            payment = order.get("payment")
            if order["status"] == "confirmed" and payment and payment.get("reference") == charge:
                cashier.cancel(order["order_id"])
    return orders


def disputed_payment(cashier: Client, charge: str, dispute_id: str, amount: int) -> str:
    """A dispute is spread only if it exceeds its payment. Otherwise that must have the money."""
    ranks = []
    for payment_id, order in orders_of(cashier, charge).items():
        payment = next(one for one in order["payments"] if one["payment_id"] == payment_id)
        taken = {one["reference"]: one["amount"] * (one["status"] != "won")
                 for one in payment.get("disputes", [])}
        rank = (dispute_id not in taken, order["refunded"] + sum(taken.values()))
        ranks.append((() if amount > payment["amount"] else rank, payment_id))
    return min(ranks)[1] if ranks else ""
