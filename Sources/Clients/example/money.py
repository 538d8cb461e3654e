"""The shop's money, with Stripe Checkout. Documentation/Guides/OwnShop.md explains each step."""

from typing import Literal

import stripe
from holdfast import Client, OwedRefund

PAYOUT_STATUS: dict[str | None, Literal["pending", "succeeded", "failed"]] = {
    "succeeded": "succeeded", "failed": "failed", "canceled": "failed"}
DISPUTE_STATUS: dict[str, Literal["open", "won", "lost"]] = {
    "won": "won", "warning_closed": "won", "block": "won", "lost": "lost", "resolution": "lost"}


def open_page(cashier: Client, hold_id: str, amount: int | None, shop_url: str) -> str:
    """Locks the seats, and returns where the buyer goes next. A repetition gets the same page."""
    order = cashier.buy(hold_id, key=hold_id, paying={"seconds": 900}, expected_amount=amount)
    order_url = f"{shop_url}/orders/{order['order_id']}"
    if order["status"] != "pending":
        return order_url
    page = stripe.checkout.Session.create(
        mode="payment", success_url=order_url, cancel_url=f"{shop_url}/holds/{hold_id}",
        line_items=[{"quantity": 1, "price_data": {
            "unit_amount": order["amount"], "currency": order["currency"].lower(),
            "product_data": {"name": ", ".join(order["seat_ids"])}}}],
        payment_intent_data={"metadata": {"payment_id": order["payment_id"]}},
        client_reference_id=order["order_id"], idempotency_key=order["payment_id"])
    return str(page.url)


def close_if_abandoned(cashier: Client, page: stripe.checkout.Session) -> None:
    """Stripe would keep the page open for a day, long after its seats were freed."""
    order_id = page.client_reference_id or ""
    if order_id.startswith("ord_") and cashier.order(order_id)["status"] != "pending":
        page.expire()


def report_charge(cashier: Client, intent_id: str) -> None:
    """Reports the charge as it is now, so notices may come late, twice or out of order."""
    intent = stripe.PaymentIntent.retrieve(intent_id)
    if intent.status != "succeeded" or "payment_id" not in intent.metadata:
        return
    payment_id = intent.metadata["payment_id"]
    cashier.report_payment(payment_id, "succeeded", intent_id, method="stripe",
                           expected_amount=intent.amount_received, refund_if_unused=True)
    for dispute in stripe.Dispute.list(payment_intent=intent_id).auto_paging_iter():
        outcome = dispute.status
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
