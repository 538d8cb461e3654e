"""Usage: shop_server.py FOLDER

The shop of GoLive.md, which runs in a network of its own. FOLDER has the certificate and `tickets`.
It prints a line of JSON after each part of its work."""

import json
import ssl
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import holdfast
from receiver import Receiver

EDGE = ["https://tickets.example.org"]
PURCHASES = 800
FOLDER = Path(sys.argv[1])


def secret(name):
    return (FOLDER / "tickets" / name).read_text().strip()


buyer, cashier, admin = (
    holdfast.Client(EDGE, secret(f"{name}-key"), strict=True, timeout=120)
    for name in ("shop", "seller", "admin")
)


def tell(**facts):
    print(json.dumps(facts), flush=True)


def put_on_sale():
    rows = [{"id": str(row), "seats": {"from": 0, "to": 99}} for row in range(9)]
    hall = {"name": "Globe", "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
    event = {"name": "Hamlet", "currency": "EUR", "prices": {"*": 4500}}
    event["starts_at"] = time.strftime("%Y-%m-%dT19:30:00Z", time.gmtime(time.time() + 30 * 86400))
    event["venue_id"] = admin.call("POST", "/venues", hall, key="hall").json["venue_id"]
    return admin.call("POST", "/events", event, key="hamlet").json["event_id"]


def hold(event, number):
    seats = [f"S-{number // 100}-{number % 100}"]
    return buyer.hold(event, key="basket", user_id=f"u-{number}", seat_ids=seats)["hold_id"]


def try_free_ticket(event):
    hold_id, code = hold(event, PURCHASES), None
    try:
        buyer.buy(hold_id, key="free", payment_token="x")
    except holdfast.Problem as problem:
        code = problem.code
    tell(code=code, hold=buyer.read_hold(hold_id)["status"])


def sell(event):
    """Purchases go on while the leader is being killed. The last quarter waits for its death."""
    killed = threading.Event()

    def purchase(number):
        if number == PURCHASES // 4:
            tell(selling=True)
            input()
            killed.set()
        if number >= PURCHASES * 3 // 4:
            killed.wait()
        order = cashier.buy(hold(event, number), key="pay", paying={})
        order = cashier.report_payment(order["payment_id"], "succeeded")
        assert order["status"] == "confirmed"
        return order["order_id"]

    with ThreadPoolExecutor(8) as pool:
        return sorted(pool.map(purchase, range(PURCHASES)))


def main():
    receiver = Receiver(("10.0.0.9", 443), secret("hook-secret"))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(FOLDER / "certificate.pem", FOLDER / "key.pem")
    receiver.socket = tls.wrap_socket(receiver.socket, server_side=True)

    def announced():
        confirmed = [one for one in receiver.messages if one["type"] == "order.confirmed"]
        return sorted({one["data"]["order"]["order_id"] for one in confirmed})

    with receiver.serving():
        event = put_on_sale()
        try_free_ticket(event)
        sold = sell(event)
        end = time.monotonic() + 300
        while announced() != sold and time.monotonic() < end:
            time.sleep(0.5)
        listed = sorted(order["order_id"] for order in cashier.event_orders(event))
        tell(sold=sold, listed=listed, announced=announced())
        input()


main()
