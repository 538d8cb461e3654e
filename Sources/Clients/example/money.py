"""The shop's money, with Stripe Checkout. Documentation/Guides/OwnShop.md explains each step."""

from contextlib import suppress
from typing import Literal

import stripe
from holdfast import Client, Order, OwedRefund, Problem

# Holdfast counts in the minor units of ISO 4217, which gives all other currencies two decimals.
DECIMALS = {0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF",
            3: "BHD IQD JOD KWD LYD OMR TND", 4: "CLF UYW"}
# Stripe counts these in other units, so it would be wrong by a factor of 100.
# See docs.stripe.com/currencies.
OTHER_UNITS = {"ISK", "MGA", "UGX"}
PAYOUT_STATUS: dict[str | None, Literal["pending", "succeeded", "failed"]] = {
    "succeeded": "succeeded", "failed": "failed", "canceled": "failed"}
DISPUTE_STATUS: dict[str, Literal["open", "won", "lost"]] = {
    "won": "won", "warning_closed": "won", "block": "won", "lost": "lost", "resolution": "lost"}


def price(amount: int, currency: str) -> str:
    """For example, 4500 is "45.00 EUR", "4500 JPY" or "4.500 KWD"."""
    decimals = next((count for count, codes in DECIMALS.items() if currency in codes), 2)
    return f"{amount / 10 ** decimals:.{decimals}f} {currency}"


def lock_seats(cashier: Client, hold_id: str, amount: int | None, attempt: int = 1) -> Order:
    """A repetition gets the same payment. If that has failed, the next key begins a new one."""
    try:
        return cashier.buy(
            hold_id, key=f"{hold_id}-{attempt}", paying={"seconds": 900}, expected_amount=amount)
    except Problem as problem:
        if problem.code != "payment_declined":
            raise
    return lock_seats(cashier, hold_id, amount, attempt + 1)


def describe(order: Order) -> dict[str, str]:
    """The charge's metadata. After a restore, the repair books a lost order from it."""
    metadata = {"payment_id": order["payment_id"]}
    seats = " ".join(order["seat_ids"])
    # Stripe takes 500 characters for a value. An exchange isn't a plain purchase of its seats.
    if len(seats) <= 500 and not order.get("exchange"):
        metadata |= {"event_id": order["event_id"], "seat_ids": seats, "user_id": order["user_id"]}
    return metadata


def open_page(order: Order, shop_url: str) -> stripe.checkout.Session:
    """A repetition gets the same page."""
    if order["currency"] in OTHER_UNITS:
        raise ValueError(f"This shop doesn't convert {order['currency']} to Stripe's units")
    return stripe.checkout.Session.create(
        mode="payment", success_url=f"{shop_url}/orders/{order['order_id']}/paid",
        cancel_url=f"{shop_url}/holds/{order['hold_id']}",
        line_items=[{"quantity": 1, "price_data": {
            "unit_amount": order["amount"], "currency": order["currency"].lower(),
            "product_data": {"name": ", ".join(order["seat_ids"])}}}],
        # An account may have these on by default. Stripe would then refuse the page, or add tax.
        managed_payments={"enabled": False}, automatic_tax={"enabled": False},
        payment_intent_data={"metadata": describe(order)},
        client_reference_id=order["order_id"], idempotency_key=order["payment_id"])


def has_lock(cashier: Client, order_id: str, payment_id: str) -> bool:
    """Whether the seats still wait for this payment. After a restore, the order may be unknown."""
    try:
        payment = cashier.order(order_id)["payment"]
    except Problem as problem:
        if problem.status != 404:
            raise
        return False
    return bool(payment and payment["payment_id"] == payment_id and payment["status"] == "pending")


def check_page(cashier: Client, page_id: str, payment_id: str, must_close: bool) -> bool:
    """Reports what has become of a page, and returns whether you can forget it."""
    page = stripe.checkout.Session.retrieve(page_id)
    is_locked = has_lock(cashier, str(page.client_reference_id), payment_id)
    if page.status == "open" and (must_close or not is_locked):
        with suppress(stripe.InvalidRequestError):  # The buyer may have just paid.
            page.expire()
        page = stripe.checkout.Session.retrieve(page_id)
    if page.payment_status == "paid":
        report_charge(cashier, str(page.payment_intent))
    elif page.status == "expired" and is_locked:
        cashier.report_payment(payment_id, "failed")
    else:
        return not is_locked
    return True


def find_payment(cashier: Client, intent_id: str) -> str:
    """After a restore, the repair gives a lost payment a new id. Empty if there is none."""
    orders = cashier.read_all(f"/orders/search?q={intent_id}")
    payments = [payment for order in orders for payment in order["payments"]]
    return next((one["payment_id"] for one in payments if one.get("reference") == intent_id), "")


def report_charge(cashier: Client, intent_id: str) -> None:
    """Reports the charge as it is now, so notices may come late, twice or out of order."""
    intent = stripe.PaymentIntent.retrieve(intent_id)
    if intent.status != "succeeded" or "payment_id" not in intent.metadata:
        return
    payment_id = intent.metadata["payment_id"]
    try:
        cashier.report_payment(payment_id, "succeeded", intent_id, method="stripe",
                               expected_amount=intent.amount_received, refund_if_unused=True)
    except Problem as problem:
        if problem.status != 404 or not (payment_id := find_payment(cashier, intent_id)):
            raise
    for dispute in stripe.Dispute.list(payment_intent=intent_id).auto_paging_iter():
        outcome = dispute.status
        if outcome in ("warning_needs_response", "warning_under_review"):
            continue  # An inquiry takes no money, and a refund settles it.
        if outcome == "prevented":
            outcome = dispute["payment_method_details"]["card"]["case_type"]
        status = DISPUTE_STATUS.get(outcome, "open")
        cashier.report_dispute(payment_id, status, dispute.id, dispute.amount, intent_id)
    for refund in stripe.Refund.list(payment_intent=intent_id).auto_paging_iter():
        if refund_id := getattr(refund.metadata, "refund_id", None):
            cashier.report_payout(refund_id, PAYOUT_STATUS.get(refund.status, "pending"), refund_id)


def pay_refund(cashier: Client, owed: OwedRefund) -> None:
    """Looks for the refund before making it, because Stripe forgets keys after a day."""
    refund_id, intent_id = owed["refund_id"], owed.get("payment_reference") or ""
    is_our_turn = owed["waits_for"] == "payout" or owed.get("payout_reference") == refund_id
    if not is_our_turn or not intent_id.startswith("pi_"):
        return
    refunds = list(stripe.Refund.list(payment_intent=intent_id).auto_paging_iter())
    payout = cashier.report_payout(refund_id, "pending", refund_id)
    if payout["status"] != "pending":
        return
    own = [one for one in refunds if getattr(one.metadata, "refund_id", None) == refund_id]
    refunded = sum(one.amount for one in refunds if PAYOUT_STATUS.get(one.status) != "failed")
    if own:
        status = own[0].status
    elif refunded > payout["other_payouts"]:  # Somebody has refunded in Stripe's dashboard.
        status = "failed"
    else:
        try:
            status = stripe.Refund.create(
                payment_intent=intent_id, amount=payout["amount"],
                metadata={"refund_id": refund_id}, idempotency_key=refund_id).status
        except (stripe.InvalidRequestError, stripe.CardError):  # Other errors leave it pending.
            status = "failed"
    cashier.report_payout(refund_id, PAYOUT_STATUS.get(status, "pending"), refund_id)
