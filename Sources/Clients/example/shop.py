"""A shop with its own login and checkout. Documentation/Guides/OwnShop.md walks through it."""

import os
import secrets
import threading
from contextlib import suppress
from pathlib import Path
from uuid import NAMESPACE_URL, uuid4, uuid5

import holdfast
import money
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
    "declined": "Your card was declined. Please try another one.",
    "payment_pending": "A payment for these seats is under way. Please reload in a minute.",
}


def secret(name: str) -> str:
    return (FOLDER / name).read_text().strip()


till = money.Till(FOLDER / "shop.db", money.Provider())
money.sql(till.path, "CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY, user_id, number, status)")
money.sql(till.path, "CREATE TABLE IF NOT EXISTS guests (id PRIMARY KEY, user_id)")
client = holdfast.Client(NODES, secret("shop-key"), strict=True)
cashier = holdfast.Client(NODES, secret("seller-key"), strict=True)
if not (FOLDER / "cookie-secret").exists():
    (FOLDER / "cookie-secret").touch(0o600)
    (FOLDER / "cookie-secret").write_text(secrets.token_hex())
app = Flask(__name__)
app.config.update(SECRET_KEY=secret("cookie-secret"), SESSION_COOKIE_SAMESITE="Lax")
app.jinja_env.globals.update(holdfast_url=NODES[0], seats_max=SEATS_MAX, new_key=uuid4)


def keep_finishing() -> None:
    while True:
        has_news.wait(60)
        has_news.clear()
        money.finish(cashier, till)


has_news = threading.Event()
threading.Thread(target=keep_finishing, daemon=True).start()


@app.cli.command()
def webhooks() -> None:
    """Prints the stored webhooks, for `holdfast order compare`."""
    print(*money.webhook_bodies(till), sep="\n")


@app.cli.command()
def recheck() -> None:
    """Compares all sales with a cluster that was restored and repaired."""
    money.recheck_sales(cashier, till)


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
    user_id = request.form["customer"] or f"guest-{uuid4()}"
    if session.get("user_id", "").startswith("guest-") and request.form["customer"]:
        money.sql(till.path, "INSERT OR IGNORE INTO guests VALUES (?, ?)",
                  session["user_id"], user_id)
    session["user_id"] = user_id
    hold_id = request.form.get("hold")
    return redirect(f"/holds/{hold_id}" if hold_id else "/")


def own_ids() -> list[str]:
    """The customer's id, and the ids that they had as a guest."""
    guests = money.sql(till.path, "SELECT id FROM guests WHERE user_id = ?", session["user_id"])
    return [session["user_id"], *(guest["id"] for guest in guests)]


@app.get("/")
def show_home() -> Response:
    query = "SELECT id, number, status FROM orders WHERE user_id = ?"
    orders = [order for user_id in own_ids() for order in money.sql(till.path, query, user_id)]
    return render_template("home.html", events=client.read_all("/events"), orders=orders)


@app.get("/events/<event_id>/holds")
def own_holds(event_id: str) -> dict[str, list[str]]:
    """The seats of each hold that the buyer has for this event."""
    holds = [hold for user_id in own_ids() for hold in client.live_holds(event_id, user_id)]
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
    if record["user_id"] not in own_ids():
        abort(404)


@app.get("/holds/<hold_id>")
def show_checkout(hold_id: str) -> Response:
    require_owner(hold := client.read_hold(hold_id))
    return render_template("checkout.html", hold=hold)


@app.post("/holds/<hold_id>")
def pay(hold_id: str) -> Response:
    require_owner(hold := client.read_hold(hold_id))
    sale = money.pay(cashier, till, hold["user_id"], hold_id, request.form["key"],
                     request.form.get("amount", type=int), request.form["card"])
    # Another tab may have paid for the hold.
    if sale["step"] == "sold" or sale["failure"] == "hold_committed":
        order_id = sale["parts"][0].get("order_id") or client.read_hold(hold_id)["order_id"]
        return redirect(f"/orders/{order_id}")
    flash(REFUSALS.get(sale["failure"], "Sorry, that didn't work."))
    return redirect(request.path)


@app.get("/orders/<order_id>")
def show_tickets(order_id: str) -> Response:
    require_owner(order := client.order(order_id))
    return render_template("tickets.html", order=order)


@app.post("/hooks")
def receive_webhook() -> Response:
    try:
        hook = holdfast.verify_webhook(secret("hook-secret"), request.get_data(), request.headers)
    except holdfast.InvalidWebhook:
        abort(400)
    money.store_webhook(till, hook["id"], request.get_data())
    if hook["type"] in ("refund.due", "cluster.restored"):
        has_news.set()
    if hook["type"].startswith("order."):
        # A webhook may be late or repeated, so the shop reads the order as it is now.
        with suppress(holdfast.Problem):
            order = client.order(hook["data"]["order"]["order_id"])
            money.sql(till.path, "REPLACE INTO orders VALUES (?, ?, ?, ?)",
                      order["order_id"], order["user_id"], order["number"], order["status"])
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
