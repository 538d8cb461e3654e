"""The shop's money, with Stripe Checkout. Documentation/Guides/OwnShop.md explains each step."""

import json
from contextlib import suppress
from typing import Literal
from uuid import NAMESPACE_URL, uuid5

import basket
import stripe
from holdfast import Client, Order, OwedRefund, Problem, group_of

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


def payment_of(order: Order) -> str:
    return order["payment"]["payment_id"] if order["payment"] else ""


def describe(orders: list[Order]) -> dict[str, str]:
    """The charge's metadata. After a restore, the repair books a single lost order from it."""
    if orders[1:]:
        return {payment_of(order): str(order["amount"]) for order in orders}
    [order] = orders
    metadata = {"payment_id": payment_of(order)}
    seats = json.dumps(order["seat_ids"], ensure_ascii=False)
    # Stripe takes 500 characters for a value. An exchange isn't a plain purchase of its seats.
    if len(seats) <= 500 and not order.get("exchange"):
        metadata |= {"event_id": order["event_id"], "seat_ids": seats, "user_id": order["user_id"]}
    return metadata


def open_page(orders: list[Order], shop_url: str, checkout: str,
              form_key: str) -> stripe.checkout.Session:
    """A repetition gets the same page."""
    first = orders[0]
    if first["currency"] in OTHER_UNITS:
        raise ValueError(f"This shop doesn't convert {first['currency']} to Stripe's units")
    # Holdfast spreads a dispute over a charge's payments only within one group.
    if len({(order["currency"], group_of(order["order_id"])) for order in orders}) > 1:
        raise ValueError("A basket must have one currency and one group")
    # A pay-later order keeps its payment, so only the form tells a new attempt from the last.
    names = [payment_of(one) + form_key * basket.is_pay_later(one) for one in orders]
    return stripe.checkout.Session.create(
        mode="payment", success_url=f"{shop_url}/orders/{first['order_id']}/paid",
        cancel_url=shop_url + checkout,
        line_items=[{"quantity": 1, "price_data": {
            "unit_amount": order["amount"], "currency": order["currency"].lower(),
            "product_data": {"name": ", ".join(order["seat_ids"])}}} for order in orders],
        # An account may have these on by default. Stripe would then refuse the page, or add tax.
        managed_payments={"enabled": False}, automatic_tax={"enabled": False},
        payment_intent_data={"metadata": describe(orders)},
        metadata={payment_of(order): order["order_id"] for order in orders},
        idempotency_key=uuid5(NAMESPACE_URL, " ".join(names)).hex)


def payments_of_page(page_id: str) -> set[str]:
    metadata = stripe.checkout.Session.retrieve(page_id).metadata
    return set(metadata.to_dict() if metadata else ())


def waiting_orders(cashier: Client, page: stripe.checkout.Session) -> list[Order]:
    """The orders that still wait for this page's payments. A restore may have lost some."""
    orders = []
    for payment_id, order_id in (page.metadata.to_dict() if page.metadata else {}).items():
        try:
            order = cashier.order(order_id)
        except Problem as problem:
            if problem.status != 404:
                raise
            continue
        if order["status"] == "pending" and payment_of(order) == payment_id:
            orders.append(order)
    return orders


def check_page(cashier: Client, page_id: str, must_close: bool) -> Literal["open", "debit", "over"]:
    """Reports what has become of a page. Once it is over, you can forget it."""
    page = stripe.checkout.Session.retrieve(page_id)
    waiting = [] if page.payment_status == "paid" else waiting_orders(cashier, page)
    is_whole = page.metadata and len(waiting) == len(page.metadata.to_dict())
    if page.status == "open" and (must_close or not is_whole):
        with suppress(stripe.InvalidRequestError):  # The buyer may have just paid.
            page.expire()
        page = stripe.checkout.Session.retrieve(page_id)
    if page.payment_status == "paid":
        report_charge(cashier, str(page.payment_intent))
    elif page.status == "expired":
        basket.unlock_all(cashier, waiting)
    elif page.status == "open":
        return "open"
    elif any(not basket.is_pay_later(order) for order in waiting):
        return "debit"
    return "over"


def report_money(cashier: Client, intent: stripe.PaymentIntent) -> str:
    """Returns a payment that has the charge. Empty if the charge isn't this shop's."""
    metadata = intent.metadata.to_dict()
    if amounts := {name: int(text) for name, text in metadata.items() if name.startswith("pay_")}:
        return min(basket.report_all(cashier, intent.id, amounts), default="")
    if payment_id := str(metadata.get("payment_id", "")):
        try:
            cashier.report_payment(payment_id, "succeeded", intent.id, method="stripe",
                                   expected_amount=intent.amount_received, refund_if_unused=True)
        except Problem as problem:
            # After a restore, staff may have sold the seats again by hand, for this charge.
            if problem.status != 404 or not (found := basket.orders_of(cashier, intent.id)):
                raise
            return min(found)
    return payment_id


def report_charge(cashier: Client, intent_id: str) -> None:
    """Reports the charge as it is now, so notices may come late, twice or out of order."""
    intent = stripe.PaymentIntent.retrieve(intent_id)
    if intent.status != "succeeded" or not (payment_id := report_money(cashier, intent)):
        return
    for dispute in stripe.Dispute.list(payment_intent=intent_id).auto_paging_iter():
        outcome = dispute.status
        if outcome in ("warning_needs_response", "warning_under_review"):
            continue  # An inquiry takes no money, and a refund settles it.
        if outcome == "prevented":
            outcome = dispute["payment_method_details"]["card"]["case_type"]
        status = DISPUTE_STATUS.get(outcome, "open")
        named = basket.disputed_payment(cashier, intent_id, dispute.id, dispute.amount)
        cashier.report_dispute(named or payment_id, status, dispute.id, dispute.amount, intent_id)


def report_refund(cashier: Client, stripes_id: str) -> None:
    refund = stripe.Refund.retrieve(stripes_id)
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
    # The charge may have paid for other dates too, and their refunds aren't this payment's.
    others = basket.orders_of(cashier, intent_id).keys() - {owed["payment_id"]} if refunds else ()
    refunded = sum(one.amount for one in refunds if PAYOUT_STATUS.get(one.status) != "failed"
                   and getattr(one.metadata, "payment_id", None) not in others)
    if own:
        status = own[0].status
    elif refunded > payout["other_payouts"]:  # Somebody has refunded in Stripe's dashboard.
        status = "failed"
    else:
        try:
            status = stripe.Refund.create(
                payment_intent=intent_id, amount=payout["amount"],
                metadata={"refund_id": refund_id, "payment_id": owed["payment_id"]},
                idempotency_key=refund_id).status
        except (stripe.InvalidRequestError, stripe.CardError):  # Other errors leave it pending.
            status = "failed"
    cashier.report_payout(refund_id, PAYOUT_STATUS.get(status, "pending"), refund_id)
