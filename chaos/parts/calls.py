"""Calls to the nodes of a cluster, each made once and on a connection of its own."""

import http.client
import json
import sys
import time
from dataclasses import dataclass
from typing import Any

Fields = dict[str, Any]

STATES = ["available", "held", "booked", "blocked"]
# Longer than a node waits for a payment.
PATIENCE = 4.0
REDIRECTS_MAX = 4


@dataclass
class Request:
    """A call, with its fields in the history and what it takes to make it."""

    operation: str
    fields: Fields
    method: str
    path: str
    body: Fields | None = None
    needs_key: bool = False
    # The seat map has a short form.
    accept: str = "application/json"


@dataclass
class Answer:
    status: int
    body: bytes
    location: str | None = None
    is_replay: bool = False

    def json(self) -> Fields:
        try:
            value = json.loads(self.body)
        except ValueError:
            return {}
        return value if isinstance(value, dict) else {}

    def seats(self, names: list[str]) -> list[Fields]:
        """A seat map: revision and count, then two bits a seat."""
        states = self.body[12:]
        return [
            {"seat_id": name, "state": STATES[states[place // 4] >> place % 4 * 2 & 3]}
            for place, name in enumerate(names)
        ]


class Unreachable(Exception):
    """No connection: nothing was sent."""


class Caller:
    """Unlike a client, it retries only in `insist`, because a history records every attempt."""

    def __init__(self, nodes: list[str], key: str) -> None:
        self.nodes = nodes
        self.key = key
        self.leader = nodes[0]

    def send(self, node: str, request: Request, key: str | None = None) -> Answer:
        """Makes a request at one node. An `OSError` or an `HTTPException` means that it was sent,
        and that nobody knows what became of it."""
        headers = {"Accept": request.accept, "Connection": "close"}
        if request.needs_key:
            headers["Authorization"] = f"Bearer {self.key}"
        if key:
            headers["Idempotency-Key"] = key
        if request.body is not None:
            headers["Content-Type"] = "application/json"
        connection = http.client.HTTPConnection(node, timeout=PATIENCE)
        try:
            connection.connect()
        except OSError as error:
            raise Unreachable from error
        try:
            body = None if request.body is None else json.dumps(request.body)
            connection.request(request.method, request.path, body, headers)
            answer = connection.getresponse()
            return Answer(
                answer.status,
                answer.read(),
                answer.headers.get("Location"),
                answer.headers.get("Idempotent-Replayed") == "true",
            )
        finally:
            connection.close()

    def ask(self, node: str | None, request: Request, key: str | None = None) -> Answer:
        """Makes a request once, at a node or at whoever leads, and follows redirects."""
        target = node or self.leader
        try:
            for attempt in range(REDIRECTS_MAX):
                answer = self.send(target, request, key)
                if answer.status != 307 or not answer.location:
                    break
                target = answer.location.split("/")[2]
                if target in self.nodes:
                    self.leader = target
                # Nodes may point at each other for a moment.
                time.sleep(0.02 if attempt > 1 else 0)
        except (OSError, http.client.HTTPException, Unreachable):
            self.suspect(target)
            raise
        if answer.status == 503:
            self.suspect(target)
        return answer

    def suspect(self, node: str) -> None:
        """The node doesn't lead: the next one is asked from now on."""
        if node == self.leader:
            self.leader = self.nodes[(self.nodes.index(node) + 1) % len(self.nodes)]

    def insist(self, request: Request, node: str | None = None, key: str | None = None) -> Answer:
        """Repeats a request that may be repeated until it is done."""
        deadline = time.monotonic() + 60
        words: object = None
        while time.monotonic() < deadline:
            try:
                answer = self.ask(node, request, key)
                if answer.status < 300:
                    return answer
                words = answer.status, answer.body
            except (OSError, http.client.HTTPException, Unreachable) as error:
                words = error
            time.sleep(0.1)
        sys.exit(f"error: {request.method} {request.path}: {words}")
