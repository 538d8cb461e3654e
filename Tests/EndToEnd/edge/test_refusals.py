"""What an edge does with refusals and slow answers, from three scripted nodes."""

import contextlib
import http.server
import threading
import time

import pytest
from client import STRANGER, Client
from cluster import wait_until
from edges import in_front_of
from ports import free_port

OK, FAILING = b'{"status":"ok"}', b'{"status":"failing"}'
LONG = "public, max-age=600"


class Node(http.server.BaseHTTPRequestHandler):
    def answer(self):
        is_failing = self.path in self.server.failing
        if self.path != "/readyz":
            self.server.calls.append((self.command, self.path, self.headers["Authorization"]))
        is_slow = "evt_slow" in self.path
        if is_slow:
            self.server.may_answer.wait(60)
        body = FAILING if is_failing else OK
        with contextlib.suppress(ConnectionError):
            self.send_response(503 if is_failing else 200)
            self.send_header("Cache-Control", self.server.lifetime if is_slow else LONG)
            if is_failing and "evt_hot" in self.path:
                self.send_header("Retry-After", "10")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(b"" if self.command == "HEAD" else body)

    do_GET = do_HEAD = do_POST = answer

    def log_message(self, *_):
        pass


@pytest.fixture
def nodes():
    with contextlib.ExitStack() as stack:
        nodes = [http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Node) for _ in "123"]
        may_answer = threading.Event()
        for node in nodes:
            node.calls, node.failing, node.may_answer = [], set(), may_answer
            threading.Thread(target=node.serve_forever, args=[0.01], daemon=True).start()
            stack.callback(node.shutdown)
        yield nodes


@pytest.fixture(params=["nginx", "haproxy"])
def client(request, nodes, tmp_path):
    """An outside client."""
    with in_front_of([node.server_port for node in nodes], request.param, tmp_path) as port:
        for node in nodes:
            node.calls.clear()
        yield Client(port, STRANGER, tls=False)


def test_health_is_public_gets_its_key_and_is_never_cached(client, nodes):
    calls = [("GET", "/health"), ("HEAD", "/health"), ("POST", "/health/reports")]
    for key in (None, None, "Bearer secret"):
        for method, path in calls:
            assert client.call(method, path, **({"Authorization": key} if key else {}))[0] == 200
            assert [node.calls.pop() for node in nodes if node.calls] == [(method, path, key)]
    assert [client.call("GET", path)[0] for path in ("/healthz", "/health/other")] == [404, 404]


@pytest.mark.parametrize("path", ["/health", "/events/evt_1/stream"])
def test_a_503_is_not_retried_and_the_node_stays_in_use(client, nodes, path):
    nodes[0].failing.add(path)
    answers = [client.call("GET", path)[::2] for _ in range(9)]
    assert sorted(answers) == [(200, OK)] * 6 + [(503, FAILING)] * 3
    assert [len(node.calls) for node in nodes] == [3, 3, 3]


def test_the_edge_repeats_the_refusal_of_a_stream_for_a_moment(client, nodes):
    path = "/events/evt_hot/stream"
    for node in nodes:
        node.failing.add(path)
    start = time.monotonic()
    for _ in range(30):
        status, headers, _ = client.call("GET", path)
        assert (status, headers["Retry-After"]) == (503, "10")
    assert sum(len(node.calls) for node in nodes) <= 2 + time.monotonic() - start
    assert client.call("GET", "/events/evt_quiet/stream")[0] == 200
    for node in nodes:
        node.failing.clear()
    wait_until(lambda: client.call("GET", path)[0] == 200, "a stream")


@pytest.mark.parametrize("client", ["nginx"], indirect=True)
@pytest.mark.parametrize("path", ["/events/evt_slow/seatmap", "/events/evt_slow?cached=true"])
@pytest.mark.parametrize(("stale", "status"), [(600, 200), (0, 504)])
@pytest.mark.slow_except(
    "0-504-/events/evt_slow/seatmap-nginx", "600-200-/events/evt_slow/seatmap-nginx"
)
def test_polls_get_a_stale_answer_only_as_long_as_it_allows(client, nodes, path, stale, status):
    for node in nodes:
        node.lifetime = f"public, max-age=1, stale-while-revalidate={stale}"
    may_answer = nodes[0].may_answer
    may_answer.set()
    assert client.call("GET", path)[0] == 200
    may_answer.clear()

    def poll():
        first = Client(client.connection.port, tls=False)
        while not may_answer.wait(0.05):
            first.call("GET", path)

    threading.Thread(target=poll, daemon=True).start()
    try:
        wait_until(lambda: sum(len(node.calls) for node in nodes) > 1, "a poll at a node")
        assert client.call("GET", path)[0] == status
    finally:
        may_answer.set()
