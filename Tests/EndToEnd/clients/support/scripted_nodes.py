"""Helpers that play a script of answers to a client, and record what the client asks."""

import functools
import socket

from ports import free_port
from remote import Client
from wire import Server, Unanswered, answer

API_KEY = "the-api-key"
HOLD = {"hold_id": "hold_1", "status": "held"}
PENDING, CONFIRMED = {"status": "pending"}, {"status": "confirmed"}
HELD, BOOKED, DROP = answer(201, HOLD), answer(200, CONFIRMED), b""
WAIT = answer(202, PENDING, Retry_After=1)
HOLDING = ("hold", "evt_1", "key-1", {"user_id": "u-1", "seat_ids": ["A-1"]})
BUYING = ("buy", "hold_1", "key-1", {"payment_token": "tok_visa"})


class Hang(bytes):
    """The beginning of an answer, after which the node says nothing."""


def problem(status, code, fields=None, **headers):
    body = {"code": code, "detail": "Words.", **(fields or {})}
    return answer(status, body, "application/problem+json", **headers)


NO_LEADER, UNKNOWN = problem(503, "no_leader", Retry_After=1), problem(504, "outcome_unknown")


class Stage:
    """Nodes A, B and C, node T with TLS, the dead node D, and the stranger S."""

    def __init__(self, stack, driver, proxy_port, tls):
        self.urls, self.driver, self.is_time_still = {}, driver, True
        self.client, self.script, self.asked, self.requests = None, [], "", []
        self.unanswered = Unanswered()
        for name in "SABCT":
            server = Server(functools.partial(self.serve, name), tls if name == "T" else None,
                            proxy_port if name == "S" else None)
            self.urls[name] = stack.enter_context(server).url
        # Bound, so that nobody else can listen there.
        dead_port = free_port()
        stack.enter_context(socket.socket()).bind(("127.0.0.1", dead_port))
        self.urls["D"] = f"http://127.0.0.1:{dead_port}"

    def serve(self, name, request, connection):
        if request.path == "/groups":
            connection.sendall(answer(200, {"groups": [0]}))
            return
        self.unanswered.count_overlaps()
        self.asked += name
        self.requests.append(request)
        reply = self.script.pop(0) if len(self.script) > 1 else self.script[0]
        connection.sendall(reply)
        if isinstance(reply, Hang):
            self.unanswered.add(connection)
            if self.is_time_still:
                self.client.ring()
            connection.recv(1)

    def to(self, name, status=307):
        return answer(status, Location=f"{self.urls[name]}/events/evt_1/reservations")

    def play(self, *script, call=HOLDING, nodes="ABC", api_key=API_KEY, timeout=30,
             is_time_still=True, strict=False):
        """Makes a call with a new client. The last answer of the script is repeated."""
        self.is_time_still = is_time_still
        urls = [self.urls[name] for name in nodes]
        self.client = Client(self.driver, urls, api_key, timeout, is_time_still, strict)
        return self.again(*script, call=call)

    def again(self, *script, call=HOLDING):
        """Makes a call with the same client. `asked` in the reply names the nodes in order."""
        self.script, self.asked, self.requests = list(script), "", []
        self.unanswered = Unanswered()
        reply = self.client.attempt(*call)
        self.unanswered.count_overlaps()
        assert not self.unanswered.overlap_count, "an abandoned attempt's connection stayed open"
        sent = {(one.method, one.path, one.body, one.headers.get("idempotency-key"),
                 one.headers.get("authorization")) for one in self.requests}
        assert len(sent) <= 1 or call[0] == "changes", f"the attempts differ: {sent}"
        return reply | {"asked": self.asked, "waits": [round(wait, 3) for wait in reply["waits"]]}

    def call_ids(self):
        return [one.headers.get("holdfast-call", "") for one in self.requests]
