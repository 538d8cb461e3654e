"""Helpers that sell through relays that lose answers.

Both today's clients and the last release's programs play these sales.
"""

import collections
import concurrent.futures
import contextlib
import functools
import http.client
import json
import threading
import uuid

from cluster import PATIENCE_SECONDS
from remote import Client, expect
from wire import Server, answer

BUYERS, PRICE = 24, 4500
HALL = [{"id": "S", "name": "Stalls",
         "rows": [{"id": row, "seats": {"from": 1, "to": 20}} for row in "ABCDEF"]}]
# Plain, with an answer that the provider loses, and slower than a node waits for it.
TOKENS = ["tok_visa"] * 6 + ["tok_unknown", "tok_slow_2500"]


class Relays:
    """One before each node. They lose the first successful answer to every write, so the client
    has to repeat what was done. With the third one whose path has `fatal_end`, the leader dies."""

    def __init__(self, stack, cluster, fatal_end=None):
        self.cluster, self.fatal_end = cluster, fatal_end
        self.lost, self.has_killed, self.lock = set(), False, threading.Lock()
        self.urls = [stack.enter_context(Server(functools.partial(self.serve, node))).url
                     for node in cluster.nodes]

    def serve(self, node, request, connection):
        with contextlib.closing(http.client.HTTPConnection(node.removeprefix("http://"))) as link:
            try:
                link.request(request.method, request.path, request.body or None, request.headers)
                response = link.getresponse()
                content = response.read()
            except http.client.HTTPException:
                return
        if request.method == "GET" or response.status >= 300 or not self.loses(request):
            headers = {name: value for name, value in response.getheaders()
                       if name in ("Retry-After", "Location")}
            kind = response.getheader("Content-Type", "")
            connection.sendall(answer(response.status, content, kind, **headers))

    def loses(self, request):
        # Not by the key, because a client with a bug would send a new one.
        write = (request.path, request.method, json.loads(request.body or "{}").get("user_id"))
        with self.lock:
            if write in self.lost:
                return False
            self.lost.add(write)
            alike = [path for path, *_ in self.lost if path.split("/")[-1] == self.fatal_end]
            if len(alike) == 3 and not self.has_killed:
                self.cluster.do("kill", "leader")
                self.has_killed = True
        return True


def charges(cluster):
    return {one["payment_id"]: one for one in cluster.provider.call("GET", "/charges").json["data"]}


def follow(client, after, count):
    """The changes after a cursor, until there are so many."""
    changes = []
    for _ in range(count + 10):
        (page,) = client.do("changes", 1, after, 5)
        changes, after = changes + page["data"], page["next"]
        if len(changes) >= count:
            break
    return changes


def sell_while_the_leader_dies(driver, cluster, fatal_end):
    """Half of the buyers go through the relays. The others have no API key, so they get 307."""
    event = cluster.make_event("Concert", HALL, {"*": PRICE})
    start = cluster.ask("GET", "/changes?after=latest&consistency=linearizable")["next"]
    earlier = charges(cluster)
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.do, "up")
        relays = Relays(stack, cluster, fatal_end)
        shop = Client(driver, relays.urls, cluster.key, PATIENCE_SECONDS, is_time_still=False)
        public = Client(driver, cluster.nodes, None, PATIENCE_SECONDS, is_time_still=False)

        def buy(number):
            client, key = (shop, public)[number % 2], str(uuid.uuid4())
            wish = {"user_id": f"u-{number}", "pick": {"quantity": 2}}
            hold = client.do("hold", event, key, wish)
            token = TOKENS[number // 2 % len(TOKENS)]
            return client.do("buy", hold["hold_id"], f"pay-{key}", {"payment_token": token})

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            told = list(pool.map(buy, range(BUYERS)))
        assert relays.has_killed
        changes = follow(shop, start, BUYERS)

    def summary(orders):
        return sorted((one["user_id"], one["order_id"], one["status"], one["seat_ids"])
                      for one in orders)

    orders = cluster.ask("GET", f"/events/{event}/orders?consistency=linearizable")["data"]
    assert summary(orders) == summary(told) == summary(change["order"] for change in changes)
    assert collections.Counter((one["user_id"], one["status"]) for one in orders) == {
        (f"u-{number}", "confirmed"): 1 for number in range(BUYERS)}, orders
    charged = [(one["attempt_id"], one["amount"], one["amount_refunded"])
               for name, one in charges(cluster).items() if name not in earlier]
    assert sorted(charged) == sorted(
        (one["payment"]["payment_id"], 2 * PRICE, 0) for one in orders), charged
    seats = cluster.ask("GET", f"/events/{event}/seatmap?consistency=linearizable")
    expect(seats["availability"]["counts"], held=0, booked=2 * BUYERS)


def make_every_call(driver, cluster):
    event = cluster.make_event("Play", HALL, {"*": PRICE})
    with contextlib.ExitStack() as stack:
        urls = Relays(stack, cluster).urls
        shop = Client(driver, urls, cluster.key, PATIENCE_SECONDS, is_time_still=False)

        def hold(user, *seats):
            return shop.attempt("hold", event, user, {"user_id": user, "seat_ids": seats})

        first = hold("anna", "S-A-1", "S-A-2")["result"]["hold_id"]
        expect(hold("ben", "S-A-2"), error="Problem", code="seats_unavailable")
        # Without its key, the repetition of an extension would be refused.
        shop.do("change", first, "länger", {"extend_seconds": 60})
        expect(shop.do("change", first, "more", {"add_seat_ids": ["S-A-3"]}), amount=3 * PRICE)
        shown = {"expected_amount": 3 * PRICE}
        expect(shop.attempt("buy", first, "pay-1", {"payment_token": "tok_declined"} | shown),
               error="Problem", code="payment_declined", status=402)
        order = shop.do("buy", first, "pay-2", {"payment_token": "tok_visa"} | shown)["order_id"]
        expect(shop.do("cancel", order, ["S-A-3"]), status="confirmed", refunded=PRICE)
        expect(shop.do("cancel", order), status="cancelled", refunded=3 * PRICE)
        expect(shop.do("order", order), status="cancelled", user_id="anna")
        shop.do("release", hold("ben", "S-A-2")["result"]["hold_id"])
        expect(hold("ben", "S-A-2"), error="Problem", code="hold_released")
        third = hold("cleo", "S-A-2")["result"]["hold_id"]
        assert "action" in shop.do("buy", third, "pay-1", {"payment_token": "tok_3ds"})
        table = shop.do("call", "GET", f"/events/{event}/orders?consistency=linearizable",
                        {"headers": {"Accept": "text/csv"}})
        assert order in table["text"] and table["json"] is None, table


def sell_refund_and_exchange(driver, cluster):
    types = [{"id": "adult", "name": "Adult"},
             {"id": "child", "name": "Child", "prices": {"S": 2000}}]
    event = cluster.make_event("Matinee", HALL, {"*": PRICE}, ticket_types=types)
    with contextlib.ExitStack() as stack:
        urls = Relays(stack, cluster).urls
        shop = Client(driver, urls, cluster.key, PATIENCE_SECONDS, is_time_still=False)
        hold = shop.do("hold", event, "dora", {
            "user_id": "dora", "seat_ids": ["S-A-1", "S-A-2", "S-A-3"], "reference": "basket-7",
            "tickets": {"S-A-2": "child"}})["hold_id"]
        shop.do("change", hold, "notes", {"metadata": {"club": "7"}, "tickets": {"S-A-3": "child"}})
        holder = {"name": "Dora", "email": "dora@example.com"}
        order = shop.do("buy", hold, "pay-1", {"payment_token": "tok_visa", "holder": holder})
        expect(order, reference="basket-7", metadata={"club": "7"}, holder=holder, amount=8500)
        expect(order["seats"][2], seat_id="S-A-3", ticket_type="child", amount=2000)
        old = order["order_id"]
        expect(shop.do("cancel", old, ["S-A-3"], 500), refunded=500)
        expect(shop.do("cancel", old, ["S-A-2"], 0), refunded=500, seat_ids=["S-A-1"])
        hold = shop.do("hold", event, "swap", {"user_id": "dora", "seat_ids": ["S-B-1"],
                       "exchange": {"order_id": old, "seat_ids": ["S-A-1"]}})["hold_id"]
        new = shop.do("buy", hold, "pay-2", {})["order_id"]
        moved = shop.do("call", "GET", f"/orders/{old}?consistency=linearizable", {})["json"]
        expect(moved, moved_to=new, reason="exchanged")
