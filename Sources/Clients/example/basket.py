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


def lock_all(cashier: Client, holds: list[Hold], amounts: list[int]) -> list[Order]:
    """Locks all holds or none. A pay-later order waits for its money already."""
    ids = " ".join(hold["hold_id"] for hold in holds)
    key, notes = uuid5(NAMESPACE_URL, ids).hex, Annotations()
    if holds[1:] and all(hold["seat_ids"] == holds[0]["seat_ids"] for hold in holds):
        notes = {"reference": f"Season {key[:8]}", "metadata": {"sale_holds": ids}}
    has_orders = any(hold["status"] != "held" for hold in holds)
    waiting = {order["hold_id"]: order for order in cashier.user_orders(holds[0]["user_id"])
               if is_pay_later(order)} if has_orders else {}
    orders: list[Order] = []
    try:
        for hold, amount in zip(holds, amounts, strict=True):
            orders.append(waiting.get(hold["hold_id"])
                          or lock_seats(cashier, hold["hold_id"], amount, key, **notes))
    except Problem:
        unlock_all(cashier, orders)
        raise
    return orders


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
