"""Usage: buyers.py URL ADMIN_KEY SHOP_KEY FUNCTION [JSON]...
Runs a function in the pod `outside`, and prints its result as JSON."""

import asyncio
import json
import os
import sys
import time
import uuid
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import holdfast
from sale import Sale

os.environ["SSL_CERT_FILE"] = "certificate.pem"
URL, ADMIN_KEY, SHOP_KEY = sys.argv[1:4]
admin, shop = (holdfast.Client([URL], key, timeout=300) for key in (ADMIN_KEY, SHOP_KEY))


def ask(method, path, node=URL):
    """Makes one attempt. The status is 0 without an answer."""
    request = Request(node + path, method=method, headers={"Authorization": f"Bearer {ADMIN_KEY}"})
    try:
        answer = urlopen(request, timeout=5)
    except HTTPError as refusal:
        answer = refusal
    except (OSError, HTTPException):
        return [0, None]
    with answer:
        is_json = "json" in answer.headers.get("Content-Type", "")
        return [answer.status, json.load(answer) if is_json else None]


def new_event(row_count, group=None):
    rows = [{"id": str(row), "seats": {"from": 1, "to": 1000}} for row in range(row_count)]
    hall = {"name": "Hall", "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
    venue = admin.call("POST", "/venues", hall, key=uuid.uuid4().hex, group=group).json
    show = {"name": "Lear", "venue_id": venue["venue_id"], "currency": "EUR", "prices": {"*": 900}}
    show["starts_at"] = time.strftime("%FT%TZ", time.gmtime(time.time() + 1e6))
    return admin.call("POST", "/events", show, key=uuid.uuid4().hex).json["event_id"]


def buy(event=None, group=None):
    key, holder = uuid.uuid4().hex, {"name": "Ada", "email": "ada@example.org"}
    event = event or new_event(1, group)
    hold = shop.hold(event, key=key, user_id=key, pick={"quantity": 1}, holder=holder)
    return shop.buy(hold["hold_id"], key=key, payment_token="tok_visa")


def check_out(seller_key):
    """Tries a card, then takes the money as a shop does. Returns how each attempt ended."""
    hold = shop.hold(new_event(1), key="hold", user_id="ada", pick={"quantity": 1})["hold_id"]
    try:
        by_card = shop.buy(hold, key="card", payment_token="tok_visa")["status"]
    except holdfast.Problem as problem:
        by_card = problem.code
    seller = holdfast.Client([URL], seller_key, timeout=300)
    payment = seller.buy(hold, key="own", paying={})["payment_id"]
    return [by_card, seller.report_payment(payment, "succeeded")["status"]]


def knock():
    """Keeps the edges busy with TLS handshakes for ten seconds."""
    end = time.monotonic() + 10
    while time.monotonic() < end:
        ask("GET", "/")


def charges():
    return len(holdfast.Client(["http://127.0.0.1:443"]).call("GET", "/charges").json["data"])


def sell(rate):
    sale, charged = Sale(URL.removeprefix("https://"), SHOP_KEY, new_event(200)), charges()
    report = asyncio.run(sale.run(rate))
    listed = admin.read_all(f"/events/{sale.event}/orders?limit=1000&consistency=linearizable")
    kept = {one["order_id"]: one["seat_ids"][0] for one in listed if one["status"] == "confirmed"}
    return report | {
        "lost": len(sale.orders.items() - kept.items()),
        "sold_twice": len(kept) - len(set(kept.values())),
        "charges_without_order": charges() - charged - len(kept),
    }


print(json.dumps(globals()[sys.argv[4]](*map(json.loads, sys.argv[5:]))))
