"""What an edge makes of the several attempts of a write, at scripted nodes."""

import collections
import contextlib
import http.server
import json
import select
import socket
import threading
import time

import pytest
from client import Client
from cluster import PATIENCE_SECONDS, wait_until
from edges import in_front_of
from ports import free_port

LOST = "Holdfast-Lost-Attempt"
ORIGIN = "https://shop.example"
CANCEL = "/orders/ord_1/cancel"
# One for each way that a write can take through an edge, if it may have several attempts.
WRITES = [
    ("POST", "/events/evt_1/reservations"),
    ("POST", "/events/evt_1/wishes"),
    ("PUT", "/shop"),
    ("POST", "/venues"),
    ("POST", "/health/reports"),
]
# A node reads the request, and then closes the connection or says nothing.
BREAK, HANG = "break", "hang"


def has_closed(connection, seconds=0):
    poll = select.poll()
    poll.register(connection, select.POLLRDHUP)
    return bool(poll.poll(seconds * 1000))


class Script:
    """The nodes' next answers, of which the last repeats. It also records the attempts."""

    def play(self, *steps):
        self.steps, self.ids, self.hanging, self.overlaps = list(steps), [], [], 0

    def next_step(self, call_id, connection):
        self.ids.append(call_id)
        self.overlaps += sum(not has_closed(earlier) for earlier in self.hanging)
        step = self.steps.pop(0) if self.steps[1:] else self.steps[0]
        if step == HANG:
            self.hanging.append(connection.dup())
        return step


class Node(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def answer(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        step = 200
        if self.command != "GET":
            step = self.server.script.next_step(self.headers["Holdfast-Call"], self.connection)
        elif self.path.endswith("?slow"):
            # Longer than an edge waits for a quick call.
            time.sleep(3)
        if self.request_version == "HTTP/1.1" and not self.headers["Host"]:
            step = 400
        if step in (BREAK, HANG):
            has_closed(self.connection, PATIENCE_SECONDS if step == HANG else 0)
            self.close_connection = True
            return
        body = json.dumps({"code": f"node_{step}"}).encode()
        self.send_response(step)
        self.send_header("Retry-After", "7")
        self.send_header("Cache-Control", "public, max-age=60")
        self.send_header("Access-Control-Allow-Origin", ORIGIN)
        self.send_header("Access-Control-Expose-Headers", LOST)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def script():
    return Script()


@pytest.fixture(scope="module")
def nodes(script):
    with contextlib.ExitStack() as stack:
        nodes = [http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Node) for _ in "123"]
        for node in nodes:
            node.script = script
            threading.Thread(target=node.serve_forever, args=[0.01], daemon=True).start()
            stack.callback(node.shutdown)
        yield [node.server_port for node in nodes]


@pytest.fixture(scope="module", params=["nginx", "haproxy"])
def edge(request):
    return request.param


@pytest.fixture(scope="module")
def port(edge, nodes, tmp_path_factory):
    with in_front_of(nodes, edge, tmp_path_factory.mktemp(edge), blames=False) as port:
        yield port


def only(edge):
    return pytest.mark.parametrize("edge", [edge], indirect=True)


def call(port, method="POST", path=CANCEL, **headers):
    """Returns the status, the code and the headers."""
    status, headers, body = Client(port, tls=False).call(method, path, {}, **headers)
    return status, json.loads(body)["code"], headers


def send(port, method, path, *headers):
    connection = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
    lines = [f"{method} {path} HTTP/1.1", "Host: edge", "Content-Length: 0", *headers, "", ""]
    connection.sendall("\r\n".join(lines).encode())
    return connection


def test_each_call_gets_a_new_id_unless_it_has_its_own(port, script):
    script.play(504, 200, 504, 200, 504, 200)
    for headers in ({"X_Request_Id": "same"}, {"X_Request_Id": "same"}, {"Holdfast_Call": "own"}):
        assert call(port, **headers)[0] == 200
    assert list(collections.Counter(script.ids).values()) == [2, 2, 2]
    assert script.ids[-1] == "own"


@pytest.mark.parametrize(("method", "path"), WRITES)
@pytest.mark.parametrize("steps", [(504, 503), (BREAK, 503), (503, 503, 504, 503)], ids=str)
def test_a_503_after_a_lost_attempt_is_an_unknown_outcome(edge, port, script, method, path, steps):
    script.play(*steps)
    status, code, headers = call(port, method, path)
    # HAProxy can't tell why it has retried.
    assert (status, code) == ((504, "outcome_unknown") if edge == "nginx" else (503, "node_503"))
    assert headers[LOST] == "true"
    assert headers["Access-Control-Allow-Origin"] == ORIGIN
    assert headers["Access-Control-Expose-Headers"] == LOST


@pytest.mark.parametrize("path", ["/keys/key_1", "/cluster/members/4"])
def test_an_operators_lost_delete_is_an_unknown_outcome(port, script, path):
    script.play(BREAK, 503)
    assert call(port, "DELETE", path)[:2] == (504, "outcome_unknown")


@pytest.mark.parametrize(("method", "path"), [*WRITES, ("PATCH", "/events/evt_1")])
def test_the_caller_gets_the_nodes_503_if_no_attempt_is_lost(edge, port, script, method, path):
    script.play(503)
    status, code, headers = call(port, method, path)
    assert (status, code, headers["Retry-After"]) == (503, "node_503", "7")
    assert headers[LOST] == ("true" if edge == "haproxy" and script.ids[1:] else None)


@only("nginx")
def test_an_attempt_that_was_never_sent_is_not_lost(edge, nodes, script, tmp_path):
    with in_front_of([free_port(), nodes[0], free_port()], edge, tmp_path) as port:
        for _ in range(4):
            script.play(503)
            status, code, headers = call(port, "PUT", "/shop")
            assert (status, code, headers[LOST]) == (503, "node_503", None)


@only("nginx")
def test_a_loss_of_any_one_attempt_is_an_unknown_outcome(edge, nodes, script, tmp_path):
    with in_front_of([nodes[0], free_port(), nodes[1]], edge, tmp_path, blames=False) as port:
        for refusals in range(8):
            script.play(*[503] * refusals, BREAK, 503)
            status = call(port, "PUT", "/shop")[0]
            assert status == (504 if len(script.ids) > refusals else 503), refusals


@pytest.mark.parametrize("status", [200, 400, 404, 405, 408, 409, 413, 414, 429])
def test_a_nodes_answer_passes_unchanged_and_tells_of_a_lost_attempt(port, script, status):
    for steps, lost in ([status], None), ([504, status], "true"):
        script.play(*steps)
        answer = call(port, "POST", "/events/evt_1/reservations")
        assert (*answer[:2], answer[2][LOST]) == (status, f"node_{status}", lost)


@only("nginx")
def test_a_chunked_body_that_is_too_large_reaches_no_node(port, script):
    script.play(200)
    connection = Client(port, tls=False).connection
    connection.request("POST", CANCEL, iter([b" " * 70_000]))
    assert json.load(connection.getresponse())["code"] == "content_too_large"
    assert not script.ids


def test_the_edge_closes_an_attempts_connection_before_it_makes_the_next(port, script):
    script.play(200, 200, 200, HANG, 200)
    client = Client(port, tls=False)
    # The first calls leave a connection to each node open, for the last call to reuse.
    answers = [client.call("POST", CANCEL, {}) for _ in range(4)]
    assert (answers[-1][0], answers[-1][1][LOST], script.overlaps) == (200, "true", 0)


@pytest.mark.parametrize(
    ("method", "path"), [("POST", CANCEL), ("POST", "/venues"), ("PATCH", "/events/evt_1")]
)
def test_the_edge_withdraws_an_attempt_when_its_caller_does(port, script, method, path):
    script.play(HANG, 200)
    with send(port, method, path, "Holdfast-Call: withdrawn"):
        wait_until(lambda: script.hanging, "the attempt")
    assert has_closed(script.hanging[0], PATIENCE_SECONDS / 10)
    assert call(port, Holdfast_Call="next")[0] == 200
    assert script.ids == ["withdrawn", "next"]


# nginx takes a half-closed connection for a caller that has gone.
@only("haproxy")
@pytest.mark.parametrize(
    ("method", "path"), [("POST", CANCEL), ("PATCH", "/events/evt_1"), ("GET", "/events")]
)
def test_a_caller_that_closes_its_half_is_served(port, script, method, path):
    script.play(200)
    # The close races with the answer.
    for _ in range(500):
        with send(port, method, path) as connection:
            connection.shutdown(socket.SHUT_WR)
            assert connection.recv(12) == b"HTTP/1.1 200"


@only("haproxy")
@pytest.mark.parametrize("call", ["GET /events?{}", f"POST {CANCEL}"])
@pytest.mark.parametrize(
    "rest",
    # Java's client asks for this upgrade by default.
    ["HTTP/1.1\r\nHost: edge\r\nConnection: Upgrade\r\nUpgrade: h2c", "HTTP/1.0"],
    ids=["upgrade", "no host"],
)
def test_requests_that_http2_cannot_carry_are_served(port, script, call, rest):
    script.play(200)
    head = f"{call.format(len(rest))} {rest}\r\nHoldfast-Call: 1\r\nContent-Length: 0\r\n\r\n"
    with socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS) as connection:
        connection.sendall(head.encode())
        assert connection.recv(12).endswith(b" 200")


@pytest.mark.slow
def test_long_lists_get_more_time_than_quick_calls(port):
    paths = ["/ledger", "/ledger/owed", "/changes", "/venues", "/users/ada/orders"]
    paths += ["/events/evt_1/orders", "/events/evt_1/payments"]
    connections = {path: send(port, "GET", f"{path}?slow") for path in paths}
    for path, connection in connections.items():
        with connection:
            assert connection.recv(12) == b"HTTP/1.1 200", path
