"""Runs `holdfast dev`, and sells through it."""

import contextlib
import json
import subprocess
import uuid
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from commands import HOLDFAST, running
from holdfast import Client, Hold, Order

HOUR = 3600
DAY = 24 * HOUR
HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 40}}]}]


class Dev:
    """A node that is ready, with a client for each of its keys."""

    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        assert process.stdout
        self.process, self.line = process, json.loads(process.stdout.readline())
        self.url, self.keys = self.line["url"], self.line["keys"]
        self.admin, self.seller, self.buyer = (
            Client([self.url], self.keys[role], strict=True)
            for role in ("admin", "seller", "buyer"))

    def ask(self, method: str, path: str, body: object = None) -> Any:
        return self.admin.call(method, path, body, key=str(uuid.uuid4())).json

    def advance(self, seconds: int) -> datetime:
        answer = self.admin.call("POST", "/dev/clock", {"advance_seconds": seconds})
        return datetime.fromisoformat(answer.json["now"])

    def later(self, seconds: int) -> str:
        return (self.advance(0) + timedelta(seconds=seconds)).isoformat()

    def event(self, **fields: object) -> str:
        venue = self.ask("POST", "/venues", {"name": "Globe", "sections": HALL})
        terms = {"name": "Lear", "venue_id": venue["venue_id"], "starts_at": self.later(10 * DAY),
                 "currency": "EUR", "prices": {"*": 4500}}
        return str(self.ask("POST", "/events", terms | fields)["event_id"])

    def hold(self, event: str) -> Hold:
        return self.buyer.hold(event, key=str(uuid.uuid4()), user_id="ann", pick={"quantity": 1})

    def buy(self, event: str, **payment: Any) -> Order:
        """Doesn't wait for a slow provider."""
        path = f"/reservations/{self.hold(event)['hold_id']}/commit"
        return self.seller.call("POST", path, payment, key=str(uuid.uuid4())).json

    def status(self, order: Order) -> str:
        return self.admin.order(order["order_id"])["status"]

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait() == 0


@contextlib.contextmanager
def dev_node(*words: object, before: tuple[object, ...] = (), port: int = 0,
             **options: Any) -> Iterator[Dev]:
    """Starts a node, on a free port by default. `before` is a command that runs it."""
    options = {"stderr": subprocess.DEVNULL} | options
    with running(*before, HOLDFAST, "dev", "--port", port, *words, stdout=subprocess.PIPE,
                 **options) as process:
        try:
            yield Dev(process)
        finally:
            # Unlike SIGKILL, this removes the node's folder.
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(30)
