"""A shop with its own login and checkout. Documentation/Guides/OwnShop.md walks through it."""

import os
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from uuid import NAMESPACE_URL, uuid4, uuid5

import holdfast
from flask import Flask, abort, flash, redirect, render_template, request, session, wrappers
from flask.typing import ResponseReturnValue as Response

FOLDER = Path(os.environ["SHOP_FOLDER"])
NODES = os.environ["SHOP_NODES"].split()
SEATS_MAX = 6
REFUSALS = {
    "seats_unavailable": "Someone else has taken one of these seats. Please choose again.",
    "hold_expired": "Your time ran out. Please choose again.",
    "not_on_sale": "These seats aren't on sale right now.",
    "amount_changed": "Your seats or their price have changed. Please check, and pay again.",
    "payment_declined": "Your card was declined. Please try another one.",
}


def secret(name: str) -> str:
    return (FOLDER / name).read_text().strip()


client = holdfast.Client(NODES, secret("buyer-key"), strict=True)
cashier = holdfast.Client(NODES, secret("seller-key"), strict=True)
app = Flask(__name__)
app.config.update(SECRET_KEY=secret("cookie-secret"), SESSION_COOKIE_SAMESITE="Lax")
app.jinja_env.globals.update(holdfast_url=NODES[0], seats_max=SEATS_MAX, new_key=uuid4)


@contextmanager
def transaction() -> Iterator[sqlite3.Connection]:
    with closing(sqlite3.connect(FOLDER / "shop.db")) as database, database:
        database.row_factory = sqlite3.Row
        database.executescript("""
            CREATE TABLE IF NOT EXISTS payments (
                key PRIMARY KEY, open_hold UNIQUE, card, id, amount);
            CREATE TABLE IF NOT EXISTS webhooks (id PRIMARY KEY);
            CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY, user_id, number, status);""")
        with suppress(sqlite3.OperationalError):  # Only the file of an earlier version lacks it.
            database.execute("ALTER TABLE payments ADD amount")
        yield database


def sql(query: str, *values: str | int | None) -> list[sqlite3.Row]:
    with transaction() as database:
        return database.execute(query, values).fetchall()


@app.before_request
def require_login() -> Response | None:
    is_allowed = "user_id" in session or request.endpoint in ("log_in", "receive_webhook")
    return None if is_allowed else render_template("login.html")


@app.after_request
def forbid_storing(response: wrappers.Response) -> wrappers.Response:
    """After "Back", a stored page would lack the buyer's latest hold."""
    response.cache_control.no_store = True
    return response


@app.post("/login")
def log_in() -> Response:
    """Stands in for your login, and believes anybody."""
    session["user_id"] = request.form["customer"]
    return redirect("/")


@app.get("/")
def show_home() -> Response:
    orders = sql("SELECT id, number, status FROM orders WHERE user_id = ?", session["user_id"])
    return render_template("home.html", events=client.read_all("/events"), orders=orders)


@app.get("/events/<event_id>/holds")
def own_holds(event_id: str) -> dict[str, list[str]]:
    """The seats of each hold that the buyer has for this event."""
    holds = client.live_holds(event_id, session["user_id"])
    return {hold["hold_id"]: hold["seat_ids"] for hold in holds}


@app.get("/events/<event_id>")
def show_map(event_id: str) -> Response:
    return render_template("event.html", event=client.event(event_id), holds=own_holds(event_id))


@app.post("/events/<event_id>")
def hold_seats(event_id: str) -> Response:
    seat_ids = request.form.getlist("seat")
    if not 0 < len(seat_ids) <= SEATS_MAX:
        abort(400)
    # A form that is sent twice gets the same hold. After "Back", other seats get another one.
    key = str(uuid5(NAMESPACE_URL, repr([request.form["key"], seat_ids])))
    try:
        hold = client.hold(event_id, key=key, user_id=session["user_id"], seat_ids=seat_ids)
    except holdfast.Problem as problem:
        taken = {conflict["seat_id"] for conflict in problem.body.get("conflicts", [])}
        if not taken or taken.difference(*own_holds(event_id).values()):
            raise
        flash("You have already reserved some of these seats.")
        return redirect(request.path)
    return redirect(f"/holds/{hold['hold_id']}")


def require_owner(record: holdfast.Hold | holdfast.Order) -> None:
    if record["user_id"] != session["user_id"]:
        abort(404)


@app.get("/holds/<hold_id>")
def show_checkout(hold_id: str) -> Response:
    require_owner(hold := client.read_hold(hold_id))
    return render_template("checkout.html", hold=hold)


def charge(card: str, amount: int, currency: str, idempotency_key: str) -> bool:
    """Stands in for your payment provider."""
    app.logger.info("Charging %d %s for %s", amount, currency, idempotency_key)
    return card == "good"


def pay_back(payment_id: str, amount: int, idempotency_key: str) -> None:
    """Stands in for your payment provider, too."""
    app.logger.info("Paying back %d of %s for %s", amount, payment_id, idempotency_key)


def finish_payment(key: str, hold_id: str, card: str, payment_id: str | None,
                   amount: int | None) -> holdfast.Order:
    """Takes a row of `payments`. Every step can be repeated after a crash."""
    is_paid, close = False, "UPDATE payments SET open_hold = NULL WHERE key = ?"
    try:
        if not payment_id:
            # This locks the seats until the report, so the hold can't expire during the charge.
            order = cashier.buy(hold_id, key=key, paying={}, expected_amount=amount)
            if order["status"] == "pending":
                payment_id = order["payment_id"]
                sql("UPDATE payments SET id = ? WHERE key = ?", payment_id, key)
        if payment_id:
            hold = client.read_hold(hold_id)
            is_paid = charge(card, hold["amount"], hold["currency"], payment_id)
            order = cashier.report_payment(payment_id, "succeeded" if is_paid else "failed")
    except holdfast.Problem as problem:
        # Any other refusal of a report says nothing about the payment, which may even be booked.
        is_final = (problem.status in (404, 409, 410) if payment_id
                    else problem.status not in (401, 403))
        if problem.code and is_final:  # Otherwise, try again later.
            if payment_id and is_paid:
                pay_back(payment_id, hold["amount"], f"refused-{payment_id}")
            sql(close, key)
        raise
    sql(close, key)
    return order


@app.post("/holds/<hold_id>")
def pay(hold_id: str) -> Response:
    require_owner(client.read_hold(hold_id))
    # If the hold has an unfinished payment, that one goes on, because only its key fits the lock.
    key = str(uuid5(NAMESPACE_URL, hold_id + request.form["key"]))
    query = """INSERT INTO payments VALUES (?, ?, ?, NULL, ?)
        ON CONFLICT DO UPDATE SET key = key RETURNING *"""
    (row,) = sql(query, key, hold_id, request.form["card"], request.form.get("amount", type=int))
    payment_id = row["open_hold"] and row["id"]
    order = finish_payment(row["key"], hold_id, row["card"], payment_id, row["amount"])
    if order["status"] in ("confirmed", "cancelled"):
        return redirect(f"/orders/{order['order_id']}")
    flash(REFUSALS["payment_declined"])
    return redirect(request.path)


@app.get("/orders/<order_id>")
def show_tickets(order_id: str) -> Response:
    require_owner(order := client.order(order_id))
    return render_template("tickets.html", order=order)


def is_still_owed(change: holdfast.Change) -> bool:
    """Staff may have paid a refund out since it fell due, or reissued its order."""
    ids = [change["order"]["order_id"], change.get("refunded_order_id")]
    for order in (cashier.order(one) for one in ids if one):
        if any(refund["refund_id"] == change["refund"]["refund_id"]
               for refund in order.get("open_refunds", [])):
            return True
        ids.append(order.get("moved_to"))
    return False


def settle_money(change: holdfast.Change) -> None:
    """Acts only on this shop's own payments, because webhooks also tell of the box office's."""
    if change["type"] in ("payment.overdue", "order.confirmed"):
        for row in sql("SELECT * FROM payments WHERE open_hold = ?", change["order"]["hold_id"]):
            try:
                finish_payment(*row)
            except holdfast.Problem as problem:
                if problem.status not in (409, 410):  # Otherwise, the money has gone back.
                    raise
    if change["type"] == "refund.due":
        refund, payment_id = change["refund"], change["refund"]["payment_id"]
        if sql("SELECT 1 FROM payments WHERE id = ?", payment_id) and is_still_owed(change):
            pay_back(payment_id, refund["amount"], refund["refund_id"])
            cashier.report_refund(refund["refund_id"])


@app.post("/hooks")
def receive_webhook() -> Response:
    try:
        hook = holdfast.verify_webhook(secret("hook-secret"), request.get_data(), request.headers)
    except holdfast.InvalidWebhook:
        abort(400)
    settle_money(hook["data"])
    with transaction() as database:
        added = database.execute("INSERT OR IGNORE INTO webhooks VALUES (?)", [hook["id"]])
        if added.rowcount and hook["type"].startswith("order."):
            query = "REPLACE INTO orders VALUES (:order_id, :user_id, :number, :status)"
            database.execute(query, hook["data"]["order"])
    return "", 204


@app.errorhandler(holdfast.Problem)
def explain_refusal(problem: holdfast.Problem) -> Response:
    app.logger.warning("Holdfast refused: %s", problem)
    flash(REFUSALS.get(problem.code, "Sorry, that didn't work."))
    if request.method == "POST":
        return redirect(request.path)
    return render_template("page.html"), problem.status


@app.errorhandler(holdfast.HoldfastError)
def ask_to_repeat(error: holdfast.HoldfastError) -> Response:
    """A reload sends the same form with the same key, so nothing happens twice."""
    app.logger.warning("Holdfast didn't answer: %s", error)
    flash("This is taking longer than usual. Please reload this page.")
    return render_template("page.html"), 503
