#!/usr/bin/env python3
"""Contends for seats, and writes down what was asked and answered, for `holdfast-sim check`.

Sessions hold, pay, release, drop seats, extend, cancel and read, at the same few seats and at each
other's holds, through any node. A request is made once: after a redirect it goes where it is sent,
and without an answer its outcome is unknown. After the load, once no payment or refund is under way
any more, every event and hold is read once more.

The report goes to standard error, and as one line of JSON to standard output. Ends with status 0 if
the money that the payment provider kept is what the confirmed orders cost, and every node's seat
maps show the seats of these orders.
"""

import argparse
import concurrent.futures
import http.client
import itertools
import json
import random
import sys
import threading
import time
from collections import Counter, deque
from dataclasses import dataclass, field

sys.dont_write_bytecode = True

from calls import Answer, Caller, Fields, Request, Unreachable

# Few enough that sessions get in each other's way.
SECTIONS, ROWS, SEATS = 2, 2, 12
SEAT_NAMES = [
    f"S{section:02}-{row}-{seat}"
    for section in range(1, SECTIONS + 1)
    for row in range(1, ROWS + 1)
    for seat in range(1, SEATS + 1)
]
# After so long the sessions move on to the next event, so that there are always free seats.
SECONDS_PER_EVENT = 2
THINK_MAX = 0.08
SETTLING_MAX = 90.0
# How far the log's clock may be from this machine's, in milliseconds.
CLOCK_TOLERANCE = 1_000

WRITES = {"hold", "commit", "release", "amend", "cancel"}
# Nobody waits for these but the nodes: a payment may take its time.
QUICK_WRITES = WRITES - {"commit"}


@dataclass
class Gaps:
    """The longest time without a successful write while somebody waited for one."""

    longest: float = 0.0
    waiting: int = 0
    since: float | None = None

    def begin(self) -> None:
        self.waiting += 1
        self.since = self.since or time.monotonic()

    def end(self, *, is_answered: bool) -> None:
        """An answer ends the waiting, a refusal too. Without one the cluster is waited for until
        somebody knows more."""
        self.waiting -= 1
        if is_answered and self.waiting == 0:
            self.succeed()
            self.since = None

    def succeed(self) -> None:
        if self.since:
            now = time.monotonic()
            self.longest = max(self.longest, now - self.since)
            self.since = now


@dataclass
class Known:
    """The last of what sessions were told, so that they meet at the same seats and holds."""

    random: random.Random
    items: deque[Fields] = field(default_factory=lambda: deque(maxlen=24))

    def add(self, item: Fields) -> None:
        if item not in self.items:
            self.items.append(item)

    def draw(self) -> Fields | None:
        """One of them, rather a late one than an early one."""
        if not self.items:
            return None
        count = len(self.items)
        return self.items[max(self.random.randrange(count), self.random.randrange(count))]


class History:
    def __init__(self, caller: Caller, out: str, seed: int, seconds: int) -> None:
        self.caller = caller
        self.random = random.Random(seed)
        self.run = f"{random.SystemRandom().getrandbits(32):x}"
        self.numbers = itertools.count(1)
        self.clients = itertools.count(1)
        self.lock = threading.Lock()
        self.file = open(out, "x", encoding="utf-8")  # noqa: SIM115
        # Times never step, as the wall clock may.
        self.epoch = time.time_ns() - time.monotonic_ns()
        self.write(history="holdfast", version=1, clock_tolerance_ms=CLOCK_TOLERANCE)
        self.asked, self.paying, self.holds, self.orders = (Known(self.random) for _ in range(4))
        self.hold_ids: set[str] = set()
        self.counts: dict[str, Counter[str]] = {}
        self.gaps = Gaps()
        self.findings: list[str] = []
        self.events = self.create_events(seconds // SECONDS_PER_EVENT + 2)
        self.began = time.monotonic()
        self.end = self.began + seconds

    def write(self, **fields: object) -> None:
        self.file.write(json.dumps(fields) + "\n")

    def create_events(self, count: int) -> list[str]:
        rows = [{"id": str(row + 1), "seats": {"from": 1, "to": SEATS}} for row in range(ROWS)]
        names = [f"S{number:02}" for number in range(1, SECTIONS + 1)]
        venue: Fields = {"name": f"Hall {self.run}"}
        venue["sections"] = [{"id": name, "name": name, "rows": rows} for name in names]
        request = Request("", {}, "POST", "/venues", venue, needs_key=True)
        made = self.caller.insist(request, key=f"{self.run}-venue").json()
        events = []
        for number in range(count):
            event = {
                "name": f"Night {number} {self.run}",
                "venue_id": made["venue_id"],
                "starts_at": time.strftime("%Y-%m-%dT00:00:00Z", time.gmtime(time.time() + 3e6)),
                "currency": "EUR",
                # By section, so that a mixed-up seat shows in the sum.
                "prices": {name: 3_500 + 125 * place for place, name in enumerate(names)},
                "hold_ttl_seconds": {"min": 1, "default": 1, "max": 60},
            }
            request = Request("", {}, "POST", "/events", event, needs_key=True)
            answer = self.caller.insist(request, key=f"{self.run}-event-{number}")
            events.append(answer.json()["event_id"])
        return events

    # What sessions ask for

    def user(self, session: int) -> str:
        return f"chaos-{self.run}-{session}"

    def draw(self, session: int) -> Request:
        """The next call of a session."""
        today = min(
            int((time.monotonic() - self.began) / SECONDS_PER_EVENT) + 1, len(self.events) - 1
        )
        event = self.events[max(today - 1, 0) if self.random.randrange(4) == 0 else today]
        point = self.random.randrange(100)
        if 40 <= point < 46 and (request := self.asked.draw()):
            return self.hold(request)
        if 57 <= point < 68:
            return self.read_seats(event)
        if 92 <= point < 97 and (payment := self.paying.draw()):
            return self.pay(payment)
        if point >= 97 and (order := self.orders.draw()):
            path = f"/orders/{order['order_id']}/cancel"
            return Request("cancel", order, "POST", path, needs_key=True)
        if 46 <= point < 92 and (hold := self.holds.draw()):
            return self.touch(hold["hold_id"], hold["seat_ids"], point)
        seats = {self.draw_seat(): None for _ in range(self.random.randint(1, 4))}
        request = {
            "event_id": event,
            "user_id": self.user(session),
            "client_reservation_id": f"{self.run}-{next(self.numbers)}",
            "seat_ids": list(seats),
            # Most of them lapse while others still look at them.
            "ttl_seconds": self.random.choice([1, 1, 1, 2, 2, 2, 10, 10]),
        }
        self.asked.add(request)
        return self.hold(request)

    def draw_seat(self) -> str:
        """Everybody wants the front rows."""
        count = len(SEAT_NAMES)
        return SEAT_NAMES[min(self.random.randrange(count), self.random.randrange(count))]

    def touch(self, hold: str, seats: list[str], point: int) -> Request:
        """Does something with a hold that some session was told of."""
        path = f"/reservations/{hold}"
        if point < 57:
            return self.read_hold(hold)
        if point < 74:
            return Request("release", {"hold_id": hold}, "DELETE", path)
        if point < 80:
            extension = {"extend_seconds": self.random.randint(1, 20)}
            change: Fields = {"release_seat_ids": seats[-1:]} if point < 77 else extension
            return Request("amend", {"hold_id": hold, **change}, "PATCH", path, change)
        slow = f"tok_slow_{self.random.randint(1, 30) * 100}"
        tokens = ["tok_visa"] * 11 + ["tok_declined"] * 3 + ["tok_unknown"] * 3 + [slow] * 3
        payment = {
            "hold_id": hold,
            "idempotency_key": f"{self.run}-pay-{next(self.numbers)}",
            "payment_token": self.random.choice(tokens),
        }
        self.paying.add(payment)
        return self.pay(payment)

    @staticmethod
    def hold(request: Fields) -> Request:
        body = {name: value for name, value in request.items() if name != "event_id"}
        return Request("hold", request, "POST", f"/events/{request['event_id']}/reservations", body)

    @staticmethod
    def pay(payment: Fields) -> Request:
        body = {name: value for name, value in payment.items() if name != "hold_id"}
        path = f"/reservations/{payment['hold_id']}/commit"
        return Request("commit", payment, "POST", path, body)

    @staticmethod
    def read_hold(hold: str) -> Request:
        return Request("read_hold", {"hold_id": hold}, "GET", f"/reservations/{hold}")

    @staticmethod
    def read_seats(event: str) -> Request:
        path = f"/events/{event}/seatmap?include=availability&consistency=linearizable"
        accept = "application/octet-stream"
        return Request("read_seats", {"event_id": event}, "GET", path, accept=accept)

    # What they are told

    def perform(self, client: int, request: Request, node: str | None) -> str:
        """Makes a call and writes it down. Returns its outcome: `ok`, `refused`, `unavailable` when
        nothing was done, or `unknown`."""
        called = time.monotonic_ns()
        answer: Answer | None = None
        shown: Fields = {}
        try:
            answer = self.caller.ask(node, request)
            outcome, shown = self.judge(request, answer)
        except Unreachable:
            outcome, shown = "unavailable", {"code": "unreachable"}
        except (OSError, http.client.HTTPException):
            outcome = "unknown"
        returned = time.monotonic_ns()
        line: Fields = {
            "process": client,
            "call": self.epoch + called,
            "return": self.epoch + returned,
            "op": request.operation,
            **request.fields,
            "outcome": "refused" if outcome == "unavailable" else outcome,
        }
        if outcome != "unknown":
            line["answer"] = shown
            if request.operation == "hold" and answer:
                line["replayed"] = answer.is_replay
        with self.lock:
            self.write(**line)
            if outcome == "ok":
                self.learn(request, shown)
            if answer and answer.status == 410:
                # Most later calls are for other holds.
                ended = request.fields.get("hold_id")
                for hold in [hold for hold in self.holds.items if hold["hold_id"] == ended]:
                    self.holds.items.remove(hold)
        return outcome

    def judge(self, request: Request, answer: Answer) -> tuple[str, Fields]:
        body = answer.json()
        match answer.status:
            case 504:
                return "unknown", {}
            case 307 | 429 | 503:
                return "unavailable", {"code": body.get("code", "unavailable")}
            case 200 if request.operation == "read_seats":
                return "ok", {"seats": answer.seats(SEAT_NAMES)}
            case 200 | 201 | 202 if "hold_id" in body:
                return "ok", body
            case 204:
                return "ok", {}
            case status if 400 <= status < 500 and "code" in body:
                return "refused", body
        self.findings.append(f"an answer that makes no sense: {request}: {answer}")
        return "unknown", {}

    def learn(self, request: Request, shown: Fields) -> None:
        if request.operation == "hold":
            self.hold_ids.add(shown["hold_id"])
            self.holds.add({"hold_id": shown["hold_id"], "seat_ids": shown["seat_ids"]})
        if request.operation == "commit":
            self.orders.add({"order_id": shown["order_id"]})

    # The phases of a run

    def contend(self, session: int) -> None:
        client = next(self.clients)
        while time.monotonic() < self.end:
            with self.lock:
                request = self.draw(session)
                if request.operation in QUICK_WRITES:
                    self.gaps.begin()
                is_anywhere = request.operation not in WRITES or self.random.randrange(5) == 0
                node = self.random.choice(self.caller.nodes) if is_anywhere else None
                pause = self.random.uniform(0, THINK_MAX)
            outcome = self.perform(client, request, node)
            # A client does nothing more while its last call may still be under way.
            if outcome == "unknown":
                client = next(self.clients)
            with self.lock:
                self.counts.setdefault(request.operation, Counter())[outcome] += 1
                if outcome == "ok" and request.operation in WRITES:
                    self.gaps.succeed()
                if request.operation in QUICK_WRITES:
                    self.gaps.end(is_answered=outcome in ("ok", "refused"))
            time.sleep(pause)

    def read_back(self, request: Request) -> None:
        """Shows what became of the calls without an answer."""
        deadline = time.monotonic() + SETTLING_MAX
        while self.perform(next(self.clients), request, None) in ("unavailable", "unknown"):
            if time.monotonic() > deadline:
                self.findings.append(f"not everything was read at the end: {request.path}")
                return
            time.sleep(THINK_MAX)

    def figures(self, provider: str, sessions: int) -> Fields:
        """What nodes and provider say of all orders."""
        charges = self.caller.insist(Request("", {}, "GET", "/charges"), provider).json()["data"]
        orders: list[Fields] = []
        for session in range(sessions):
            path = f"/users/{self.user(session)}/orders?consistency=linearizable"
            orders += self.caller.insist(Request("", {}, "GET", path, needs_key=True)).json()[
                "data"
            ]
        confirmed = [order for order in orders if order["status"] == "confirmed"]
        # One whose payment was declined can be cancelled, too.
        cancelled = [
            order
            for order in orders
            if order["status"] == "cancelled"
            and any(payment["status"] == "succeeded" for payment in order["payments"])
        ]
        maps = {
            node: sorted(
                (event, seat["seat_id"], seat["state"])
                for event in self.events
                for seat in self.caller.insist(self.read_seats(event), node).seats(SEAT_NAMES)
                if seat["state"] != "available"
            )
            for node in self.caller.nodes
        }
        owned = sorted(
            (order["event_id"], seat, "booked") for order in confirmed for seat in order["seat_ids"]
        )
        return {
            "orders_confirmed": len(confirmed),
            "orders_cancelled": len(cancelled),
            "orders_open": sum(order["status"] == "pending" for order in orders),
            "seats_booked": len(owned),
            "nodes_that_differ": [node for node in maps if maps[node] != owned],
            "charges": len(charges),
            "refunds": sum(charge["amount_refunded"] > 0 for charge in charges),
            "amount_kept": sum(charge["amount"] - charge["amount_refunded"] for charge in charges),
            "amount_of_orders": sum(order["amount"] for order in confirmed),
        }

    def settle(self, provider: str, sessions: int) -> Fields:
        """Waits until no payment, refund or hold is under way any more."""
        deadline = time.monotonic() + SETTLING_MAX
        while True:
            figures = self.figures(provider, sessions)
            is_even = figures["amount_kept"] == figures["amount_of_orders"]
            if is_even and not figures["nodes_that_differ"] and not figures["orders_open"]:
                return figures
            if time.monotonic() > deadline:
                self.findings.append(f"orders, seat maps and charges differ: {figures}")
                return figures
            time.sleep(1)

    def play(self, provider: str, sessions: int) -> Fields:
        with concurrent.futures.ThreadPoolExecutor(sessions) as pool:
            # An exception in a session ends the run.
            list(pool.map(self.contend, range(sessions)))
            figures = self.settle(provider, sessions)
            reads = [self.read_seats(event) for event in self.events]
            reads += [self.read_hold(hold) for hold in sorted(self.hold_ids)]
            list(pool.map(self.read_back, reads))
        self.file.close()
        return figures | {"longest_gap_us": int(self.gaps.longest * 1e6)}


def report(history: History, figures: Fields) -> str:
    def line(counts: Counter[str]) -> str:
        return (
            f"{counts.total():,}: {counts['ok']:,} done, {counts['refused']:,} refused, "
            f"{counts['unavailable']:,} turned away, {counts['unknown']:,} unknown"
        )

    kinds = [f"  {name}: {line(counts)}\n" for name, counts in sorted(history.counts.items())]
    return f"""\
calls            {line(sum(history.counts.values(), Counter()))}
{"".join(kinds)}\
longest gap      {figures["longest_gap_us"] / 1_000:.2f} ms without a successful write
orders           {figures["orders_confirmed"]:,} confirmed, {figures["orders_cancelled"]:,} \
cancelled; {figures["seats_booked"]:,} seats booked
charges          {figures["charges"]:,}, of which {figures["refunds"]:,} refunded
history          {history.file.name}
""" + "".join(f"OFF: {finding}\n" for finding in history.findings[:10])


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--nodes", required=True, help="host:port of every node, with commas")
    parser.add_argument("--key-file", required=True, help="holds an administrator's key")
    parser.add_argument("--provider", required=True, help="the simulated payment provider")
    parser.add_argument("--out", required=True, help="where the history goes; must not exist")
    parser.add_argument("--seconds", type=int, default=20, help="of load")
    parser.add_argument("--sessions", type=int, default=12, help="at the same time")
    parser.add_argument("--seed", type=int, default=1, help="decides what sessions ask for")
    options = parser.parse_args()
    with open(options.key_file, encoding="utf-8") as file:
        caller = Caller(options.nodes.split(","), file.read().strip())
    history = History(caller, options.out, options.seed, options.seconds)
    figures = history.play(options.provider, options.sessions)
    print(json.dumps(figures))
    print(report(history, figures), end="", file=sys.stderr)
    return 1 if history.findings else 0


if __name__ == "__main__":
    sys.exit(main())
