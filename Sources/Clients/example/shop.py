"""A shop with its own login and checkout. Documentation/Guides/OwnShop.md walks through it."""

import os
import secrets
import sqlite3
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from datetime import datetime
from pathlib import Path
from time import time
from uuid import NAMESPACE_URL, uuid4, uuid5

import basket
import holdfast
import money
import stripe
from flask import Flask, abort, flash, redirect, render_template, request, session, wrappers
from flask.typing import ResponseReturnValue as Response

FOLDER = Path(os.environ["SHOP_FOLDER"])
NODES = os.environ["SHOP_NODES"].split()
SHOP_URL = os.environ["SHOP_URL"]
SEATS_MAX, DATES_MAX = 6, 30
PAGE_SECONDS = 900
JOB_PAUSE_SECONDS = 60
# Stripe's page closes this long before the lock ends, so that the job has time to report it.
CLOSING_MARGIN_SECONDS = 3 * JOB_PAUSE_SECONDS
# Late money can still confirm an order that has failed.
STATUSES = {"pending": "not confirmed", "failed": "not confirmed", "confirmed": "confirmed",
            "cancelled": "cancelled"}
REFUSALS = {
    "seats_unavailable": "Someone else has taken one of these seats. Please choose again.",
    "hold_expired": "Your time ran out. Please choose again.",
    "not_on_sale": "These seats aren't on sale right now.",
    "amount_changed": "Your seats or their price have changed. Please check, and pay again.",
    "hold_released": "These seats are no longer reserved. Please choose again.",
    "hold_committed": "You have already paid for these seats.",
    "payment_pending": "Your payment is under way, so these seats can't change now.",
}


def secret(name: str) -> str:
    return (FOLDER / name).read_text().strip()


def sql(query: str, *values: object) -> list[sqlite3.Row]:
    with closing(sqlite3.connect(FOLDER / "shop.db", timeout=30)) as database, database:
        database.row_factory = sqlite3.Row
        return database.execute(query, values).fetchall()


sql("CREATE TABLE IF NOT EXISTS hooks (id PRIMARY KEY, body)")
sql("CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY, user_id, number, status)")
sql("CREATE TABLE IF NOT EXISTS guests (id PRIMARY KEY, user_id)")
# The job asks Stripe about these pages, but not about these debits and refunds.
sql("CREATE TABLE IF NOT EXISTS pages (id PRIMARY KEY, order_id, payment_id, closes_at)")
sql("CREATE TABLE IF NOT EXISTS debits (id PRIMARY KEY)")
sql("CREATE TABLE IF NOT EXISTS pending_refunds (id PRIMARY KEY)")
client = holdfast.Client(NODES, secret("shop-key"))
cashier = holdfast.Client(NODES, secret("seller-key"))
stripe.api_key = secret("stripe-key")
stripe.api_base = os.environ.get("SHOP_STRIPE_URL", stripe.api_base)
if not (FOLDER / "cookie-secret").exists():
    (FOLDER / "cookie-secret").touch(0o600)
    (FOLDER / "cookie-secret").write_text(secrets.token_hex())
app = Flask(__name__)
app.config.update(SECRET_KEY=secret("cookie-secret"), SESSION_COOKIE_SAMESITE="Lax")
app.jinja_env.globals.update(
    holdfast_url=NODES[0], seats_max=SEATS_MAX, new_key=uuid4, statuses=STATUSES, price=money.price)


@contextmanager
def logging_errors() -> Iterator[None]:
    try:
        yield
    except Exception:
        app.logger.exception("The job will try this again")


def is_final(error: Exception) -> bool:
    """Whether Holdfast would refuse the same report again. `holdfast reconcile` then finds it."""
    return isinstance(error, holdfast.Problem) and error.status in (404, 409, 410)


def follow_page(page: sqlite3.Row, must_close: bool = False) -> None:
    try:
        state = money.check_page(cashier, page["id"], must_close)
        if state == "debit":
            sql("INSERT OR IGNORE INTO debits VALUES (?)", page["id"])
        if state != "over":
            return
    except (holdfast.Problem, stripe.InvalidRequestError) as error:
        if isinstance(error, holdfast.Problem) and not is_final(error):
            raise
        app.logger.error("Could not report %s: %s", page["id"], error)
    sql("DELETE FROM debits WHERE id = ?", page["id"])
    sql("DELETE FROM pages WHERE id = ?", page["id"])


def follow_refund(owed: holdfast.OwedRefund) -> None:
    """A refund may be pending for days, and a notice announces its end."""
    is_pending = owed["waits_for"] == "provider"
    if is_pending and sql("SELECT id FROM pending_refunds WHERE id = ?", owed["refund_id"]):
        return
    money.pay_refund(cashier, owed)
    if is_pending:
        sql("INSERT OR IGNORE INTO pending_refunds VALUES (?)", owed["refund_id"])


def run_job() -> None:
    """Any number of servers may run this at once."""
    # A debit takes days, and a notice announces its end.
    query = "SELECT * FROM pages WHERE id NOT IN debits OR closes_at <= ? ORDER BY closes_at"
    for page in sql(query, now := time()):
        with logging_errors():
            follow_page(page, must_close=now >= page["closes_at"])
    next_run_at = time() + JOB_PAUSE_SECONDS
    for owed in cashier.owed_refunds():
        with logging_errors():
            follow_refund(owed)
        if time() >= next_run_at:  # A cancelled show's refunds must not delay the pages.
            has_news.set()
            return


def keep_working() -> None:
    while True:
        has_news.clear()
        with logging_errors():
            run_job()
        has_news.wait(JOB_PAUSE_SECONDS)


has_news = threading.Event()
threading.Thread(target=keep_working, daemon=True).start()


@app.cli.command()
def webhooks() -> None:
    """Prints the stored webhooks, for `holdfast order compare`."""
    for hook in sql("SELECT body FROM hooks ORDER BY rowid"):
        print(hook["body"])


@app.cli.command()
def close() -> None:
    """Closes Stripe's open pages, so that nobody pays after the export for a restore."""
    for page in sql("SELECT id FROM pages"):
        with suppress(stripe.InvalidRequestError):  # The page is paid, or already closed.
            stripe.checkout.Session.expire(page["id"])


@app.cli.command()
def missed() -> None:
    """Relays the notices of the last 30 days that Stripe couldn't deliver.

    It also has the job look at each pending refund once more.
    """
    sql("DELETE FROM pending_refunds")
    notices = stripe.Event.list(delivery_success=False).auto_paging_iter()
    if left := [notice.id for notice in notices if not relay(notice)]:
        raise SystemExit(f"Please run this again, for {', '.join(left)}")


@app.before_request
def require_login() -> Response | None:
    is_public = request.endpoint in ("log_in", "receive_webhook", "receive_notice")
    return None if is_public or "user_id" in session else render_template("login.html")


@app.after_request
def forbid_storing(response: wrappers.Response) -> wrappers.Response:
    """After "Back", a stored page would lack the buyer's latest hold."""
    response.cache_control.no_store = True
    return response


@app.post("/login")
def log_in() -> Response:
    """Stands in for your login, and believes anybody."""
    user_id = request.form["customer"] or f"guest-{uuid4()}"
    if session.get("user_id", "").startswith("guest-") and request.form["customer"]:
        sql("INSERT OR IGNORE INTO guests VALUES (?, ?)", session["user_id"], user_id)
    session["user_id"] = user_id
    if not (hold_id := request.form.get("hold")):
        return redirect("/")
    require_owner(hold := client.read_hold(hold_id))
    try:
        hold = cashier.hold(hold["event_id"], key=hold_id, user_id=user_id, replaces=hold_id)
    except holdfast.Problem as problem:
        # Otherwise the guest has begun to pay, and the basket stays theirs.
        if problem.code == "limit_exceeded":
            client.release(hold_id)
            flash("With these seats, you would have more than one customer may buy.")
    return redirect(f"/holds/{hold['hold_id']}")


def own_ids() -> list[str]:
    """The customer's id, and the ids that they had as a guest."""
    guests = sql("SELECT id FROM guests WHERE user_id = ?", session["user_id"])
    return [session["user_id"], *(guest["id"] for guest in guests)]


@app.get("/")
def show_home() -> Response:
    query = "SELECT id, number, status FROM orders WHERE user_id = ?"
    orders = [order for user_id in own_ids() for order in sql(query, user_id)]
    pending = basket.pending_orders(cashier, session["user_id"])
    unpaid = sorted(hold_id for hold_id, order in pending.items() if basket.is_pay_later(order))
    return render_template("home.html", events=client.read_all("/events"), orders=orders,
                           unpaid=unpaid[:DATES_MAX], held=open_holds())


def open_holds() -> list[str]:
    """The holds that this browser has made for single shows, and can still pay for."""
    held = []
    for hold_id in session.get("holds", []):
        with suppress(holdfast.Problem):
            held += [hold_id] * (client.read_hold(hold_id)["status"] == "held")
    session["holds"] = held
    return held


@app.get("/season")
def suggest_season() -> Response:
    event_ids, quantity = request.args.getlist("event"), request.args.get("quantity", 0, int)
    if not (0 < len(event_ids) <= DATES_MAX and 0 < quantity <= SEATS_MAX):
        abort(400)
    seat_ids = cashier.suggest_seats(event_ids, quantity)
    return render_template("season.html", event_ids=event_ids, seat_ids=seat_ids)


@app.post("/season")
def hold_season() -> Response:
    event_ids, seat_ids = sorted({*request.form.getlist("event")}), request.form.getlist("seat")
    if not (0 < len(event_ids) <= DATES_MAX and 0 < len(seat_ids) <= SEATS_MAX):
        abort(400)
    holds = basket.hold_season(client, event_ids, seat_ids, session["user_id"], key_of_form())
    return redirect("/holds/" + ",".join(hold["hold_id"] for hold in holds))


@app.get("/events/<event_id>/holds")
def own_holds(event_id: str) -> dict[str, list[str]]:
    """The seats of each hold that the buyer has for this event."""
    holds = [hold for user_id in own_ids() for hold in client.live_holds(event_id, user_id)]
    return {hold["hold_id"]: hold["seat_ids"] for hold in holds}


@app.get("/events/<event_id>")
def show_map(event_id: str) -> Response:
    return render_template("event.html", event=client.event(event_id), holds=own_holds(event_id))


def key_of_form() -> str:
    """A form that is sent twice gets the same key. After "Back", other seats get another one."""
    return str(uuid5(NAMESPACE_URL, repr(list(request.form.lists()))))


@app.post("/events/<event_id>")
def hold_seats(event_id: str) -> Response:
    seat_ids = request.form.getlist("seat")
    if not 0 < len(seat_ids) <= SEATS_MAX:
        abort(400)
    key = key_of_form()
    try:
        hold = client.hold(event_id, key=key, user_id=session["user_id"], seat_ids=seat_ids)
    except holdfast.Problem as problem:
        taken = {conflict["seat_id"] for conflict in problem.body.get("conflicts", [])}
        if not taken or taken.difference(*own_holds(event_id).values()):
            raise
        flash("You have already reserved some of these seats.")
        return redirect(request.path)
    session["holds"] = [*session.get("holds", []), hold["hold_id"]][-DATES_MAX:]
    return redirect(f"/holds/{hold['hold_id']}")


def require_owner(record: holdfast.Hold | holdfast.Order) -> None:
    if record["user_id"] not in own_ids():
        abort(404)


def own_basket(hold_ids: str) -> list[holdfast.Hold]:
    """A checkout's address has the ids of its holds, with commas between them."""
    if len(ids := dict.fromkeys(hold_ids.split(","))) > DATES_MAX:
        abort(404)
    holds = [cashier.read_hold(hold_id) for hold_id in ids]
    for hold in holds:
        require_owner(hold)
    return holds


@app.get("/holds/<hold_ids>")
def show_checkout(hold_ids: str) -> Response:
    holds = own_basket(hold_ids)
    # A free date is booked at once, while the others still wait for their money.
    priced = [hold for hold in holds if hold["amount"]] or holds
    if booked := [hold for hold in priced if hold["status"] == "booked"]:
        return redirect(f"/orders/{booked[0]['order_id']}")
    if not holds[1:]:
        return render_template("checkout.html", hold=holds[0])
    events = [client.event(hold["event_id"]) for hold in holds]
    return render_template("basket.html", holds=holds, events=events)


@app.post("/holds/<hold_ids>")
def pay(hold_ids: str) -> Response:
    holds, amounts = own_basket(hold_ids), request.form.getlist("amount", type=int)
    if len(amounts) != len(holds):
        abort(400)
    if not (locked := basket.lock_all(cashier, holds, amounts)):
        flash("You are already paying for some of these seats, perhaps in another window.")
        return redirect(request.path, 303)
    orders = [order for order in locked if order["amount"] > 0]
    if not orders or any(order["status"] != "pending" for order in orders):
        return redirect(f"/orders/{(orders or locked)[0]['order_id']}/paid", 303)
    if [order["amount"] for order in locked] != amounts:  # Staff have changed a pay-later order.
        flash(REFUSALS["amount_changed"])
        return redirect(request.path, 303)
    try:
        page = money.open_page(orders, SHOP_URL, request.path, request.form.get("key", ""))
    except (ValueError, stripe.InvalidRequestError, stripe.APIError) as error:
        # Stripe repeats even a 500 for its key, so the next attempt needs new payments.
        is_passing = isinstance(error, stripe.APIError)
        if isinstance(error, stripe.APIError) and (error.http_status or 0) < 500:
            raise
        app.logger.error("Could not charge %s: %s", money.payment_of(orders[0]), error)
        basket.unlock_all(cashier, orders)
        flash("The payment couldn't begin. Please try again." if is_passing
              else "Sorry, we can't take this amount online. Please ask the box office.")
        return redirect(request.path, 303)
    ends = [datetime.fromisoformat(str(order["pay_by"])).timestamp() - CLOSING_MARGIN_SECONDS
            for order in orders if not basket.is_pay_later(order)]
    sql("INSERT OR IGNORE INTO pages VALUES (?, ?, ?, ?)", page.id, orders[0]["order_id"],
        money.payment_of(orders[0]), min(ends, default=time() + PAGE_SECONDS))
    return redirect(str(page.url), 303)


def stop_payment(holds: list[holdfast.Hold]) -> None:
    """Unlocks the holds, unless the buyer has paid or a debit is under way."""
    locked = {hold["payment_id"] for hold in holds if hold["status"] == "payment_pending"}
    if not locked:
        return
    orders = basket.pending_orders(cashier, holds[0]["user_id"]).values()
    # A page is stored with its first payment, which may be that of another hold of its basket.
    for order in orders:
        for page in sql("SELECT * FROM pages WHERE payment_id = ?", money.payment_of(order)):
            if locked & (own := money.payments_of_page(page["id"])):
                follow_page(page, must_close=True)
                locked -= own
    basket.unlock_all(cashier, [order for order in orders if money.payment_of(order) in locked])


@app.post("/holds/<hold_id>/seats")
def change_seats(hold_id: str) -> Response:
    require_owner(hold := cashier.read_hold(hold_id))
    added, removed = request.form.getlist("seat"), request.form.getlist("remove")
    if not (added or removed) or len({*hold["seat_ids"], *added}) > SEATS_MAX:
        abort(400)
    stop_payment([hold])
    if added:
        client.change(hold_id, key=key_of_form(), add_seat_ids=added)
    else:
        client.change(hold_id, key=key_of_form(), release_seat_ids=removed)
    return redirect(f"/holds/{hold_id}")


@app.post("/holds/<hold_ids>/release")
def give_up(hold_ids: str) -> Response:
    stop_payment(holds := own_basket(hold_ids))
    for hold in sorted(holds, key=lambda hold: not hold["amount"]):
        if holds[1:] and hold["status"] == "booked" and not hold["amount"]:
            cashier.cancel(hold["order_id"])
        elif client.read_hold(hold["hold_id"])["status"] != "expired":
            client.release(hold["hold_id"])
    return redirect("/" if holds[1:] else f"/events/{holds[0]['event_id']}")


@app.get("/orders/<order_id>/paid")
def land(order_id: str) -> Response:
    """Stripe sends the buyer here. Its notice may come much later."""
    require_owner(client.order(order_id))
    for page in sql("SELECT * FROM pages WHERE order_id = ?", order_id):
        follow_page(page)
    return redirect(f"/orders/{order_id}")


@app.get("/orders/<order_id>")
def show_tickets(order_id: str) -> Response:
    require_owner(order := client.order(order_id))
    # No webhook announces an order that waits for a debit.
    sql("INSERT OR IGNORE INTO orders VALUES (?, ?, ?, ?)",
        order_id, order["user_id"], order["number"], order["status"])
    return render_template("tickets.html", order=order)


@app.post("/stripe")
def receive_notice() -> Response:
    signature = request.headers.get("Stripe-Signature", "")
    try:
        notice = stripe.Webhook.construct_event(request.data, signature, secret("stripe-secret"))
    except (ValueError, stripe.SignatureVerificationError) as error:
        app.logger.error("Refused a notice: %s", error)
        abort(400)
    return "", 204 if relay(notice) else 503


def relay(notice: stripe.Event) -> bool:
    """Returns whether the notice is dealt with. If it isn't, Stripe must send it again."""
    subject = notice.data.object.to_dict()
    try:
        if subject.get("object") == "refund":
            money.report_refund(cashier, subject["id"])
        elif getattr(notice, "type", "") == "checkout.session.async_payment_failed":
            page = stripe.checkout.Session.retrieve(subject["id"])
            basket.unlock_all(cashier, money.waiting_orders(cashier, page))
        elif intent_id := subject.get("payment_intent"):
            money.report_charge(cashier, intent_id)
    except (holdfast.HoldfastError, stripe.StripeError) as error:
        app.logger.error("Could not report %s: %s", subject.get("payment_intent"), error)
        return is_final(error)
    return True


@app.post("/hooks")
def receive_webhook() -> Response:
    try:
        hook = holdfast.verify_webhook(secret("hook-secret"), request.get_data(), request.headers)
    except holdfast.InvalidWebhook as error:
        app.logger.error("Refused a webhook: %s", error)
        abort(400)
    sql("INSERT OR IGNORE INTO hooks VALUES (?, ?)", hook["id"], request.get_data(as_text=True))
    if hook["type"] == "refund.due":
        has_news.set()
    if hook["type"].startswith("order."):
        # A webhook may be late or repeated, so the shop reads the order as it is now.
        with suppress(holdfast.Problem):
            order = client.order(hook["data"]["order"]["order_id"])
            sql("REPLACE INTO orders VALUES (?, ?, ?, ?)",
                order["order_id"], order["user_id"], order["number"], order["status"])
    return "", 204


@app.errorhandler(holdfast.Problem)
def explain_refusal(problem: holdfast.Problem) -> Response:
    app.logger.warning("Holdfast refused: %s", problem)
    flash(REFUSALS.get(problem.code, "Sorry, that didn't work."))
    if request.path == "/season":
        return redirect("/")
    if request.method == "POST":
        return redirect(request.path.removesuffix("/release").removesuffix("/seats"))
    return render_template("page.html"), problem.status


@app.errorhandler(holdfast.HoldfastError)
@app.errorhandler(stripe.StripeError)
def ask_to_repeat(error: Exception) -> Response:
    """A reload sends the same form with the same key, so nothing happens twice."""
    app.logger.warning("A call has failed: %s", error)
    flash("This is taking longer than usual. Please reload this page.")
    return render_template("page.html"), 503
