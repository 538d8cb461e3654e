"""Usage: shop_server.py FOLDER

The shop of GoLive.md, which runs in a network of its own. FOLDER has the certificate and `tickets`.
It knows only the domain, and trusts the system's certificate authorities. It sells all the time,
and answers each line of its input with a line of JSON."""

import itertools
import json
import ssl
import sys
import threading
import time
from pathlib import Path

import holdfast
from receiver import Receiver

EDGE = ["https://tickets.example.org"]
ROWS, SEATS = 300, 100
FOLDER = Path(sys.argv[1])
KEYS = {name: (FOLDER / f"tickets/{name}-key").read_text().strip() for name in ("shop", "seller")}


def secret(name):
    return (FOLDER / "tickets" / name).read_text().strip()


def connect():
    return [holdfast.Client(EDGE, KEYS[name], strict=True) for name in ("shop", "seller")]


def tell(**facts):
    print(json.dumps(facts), flush=True)


def put_on_sale():
    admin = holdfast.Client(EDGE, secret("admin-key"), strict=True)
    rows = [{"id": str(row), "seats": {"from": 0, "to": SEATS - 1}} for row in range(ROWS)]
    hall = {"name": "Globe", "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
    event = {"name": "Hamlet", "currency": "EUR", "prices": {"*": 4500}}
    event["starts_at"] = time.strftime("%Y-%m-%dT19:30:00Z", time.gmtime(time.time() + 30 * 86400))
    event["venue_id"] = admin.call("POST", "/venues", hall, key="hall").json["venue_id"]
    return admin.call("POST", "/events", event, key="hamlet").json["event_id"]


class Sale:
    def __init__(self):
        self.event, self.numbers, self.is_over = put_on_sale(), itertools.count(), threading.Event()
        self.sold, self.seconds, self.failures = [], [], []

    def hold(self, buyer):
        number = next(self.numbers)
        seats = [f"S-{number // SEATS}-{number % SEATS}"]
        hold = buyer.hold(self.event, key="basket", user_id=f"u-{number}", seat_ids=seats)
        return hold["hold_id"]

    def try_free_ticket(self):
        buyer, code = connect()[0], None
        hold_id = self.hold(buyer)
        try:
            buyer.buy(hold_id, key="free", payment_token="x")
        except holdfast.Problem as problem:
            code = problem.code
        tell(code=code, hold=buyer.read_hold(hold_id)["status"])

    def sell(self, clients):
        """Without `clients`, it makes new ones for each buyer."""
        while not self.is_over.wait(0.2):
            start = time.monotonic()
            try:
                buyer, cashier = clients or connect()
                order = cashier.buy(self.hold(buyer), key="pay", paying={})
                order = cashier.report_payment(order["payment_id"], "succeeded")
                assert order["status"] == "confirmed"
                self.sold.append(order["order_id"])
            except Exception as error:
                self.failures.append(repr(error))
            self.seconds.append(time.monotonic() - start)


def make_receiver():
    receiver = Receiver(("10.0.0.9", 443), secret("hook-secret"))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(FOLDER / "certificate.pem", FOLDER / "key.pem")
    # A sender that loses power during its handshake must not hold up the others.
    receiver.socket = tls.wrap_socket(
        receiver.socket, server_side=True, do_handshake_on_connect=False
    )
    return receiver


def main():
    receiver = make_receiver()

    def announced():
        confirmed = [one for one in receiver.messages if one["type"] == "order.confirmed"]
        return sorted({one["data"]["order"]["order_id"] for one in confirmed})

    with receiver.serving():
        sale, kept = Sale(), connect()
        sale.try_free_ticket()
        tills = [threading.Thread(target=sale.sell, args=[one]) for one in (kept, kept, None, None)]
        for till in tills:
            till.start()
        for line in sys.stdin:
            listed = None
            if line == "close\n":
                sale.is_over.set()
                for till in tills:
                    till.join()
                listed = sorted(order["order_id"] for order in kept[1].event_orders(sale.event))
            tell(
                sold=sale.sold[:],
                seconds=sale.seconds[:],
                failures=sale.failures[:],
                announced=announced(),
                listed=listed,
            )


if __name__ == "__main__":
    main()
