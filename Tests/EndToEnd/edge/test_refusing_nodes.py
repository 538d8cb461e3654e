"""What an edge answers while all nodes refuse with 503, as they do during a repair."""

import concurrent.futures
import contextlib
import dataclasses
import http.server
import json
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from client import Client
from cluster import wait_until
from edges import in_front_of
from ports import free_port

SHOP, DOOR = "Bearer shop", "Bearer door"
# One for each way that a call can take through an edge.
READS = ["/orders/ord_1", "/changes", "/events", "/events/evt_1", "/events/evt_1/seatmap"]
READS += ["/events/evt_1/wishes", "/events/evt_1/stream", "/venues", "/keys"]
WRITES = [("POST", "/events/evt_1/reservations"), ("POST", "/venues"), ("POST", "/keys")]
WRITES += [("PATCH", "/events/evt_1"), ("PUT", "/shop"), ("DELETE", "/reservations/hold_1")]
CALLS = [*(("GET", path) for path in READS), *WRITES]


@dataclasses.dataclass
class Cluster:
    ports: list[int] = dataclasses.field(default_factory=list)
    is_ready: bool = True
    # Whether the refusal is that of the repair's lock, or one such as `no_leader`.
    is_locked: bool = False
    # So many of the next writes are read, and get no answer.
    losses: int = 0


def node_of(cluster: Cluster) -> type[http.server.BaseHTTPRequestHandler]:
    class Node(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        wbufsize = -1

        def answer(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if cluster.losses and self.command != "GET":
                cluster.losses -= 1
                self.close_connection = True
                return
            is_refused = self.headers["Authorization"] == SHOP
            if self.path == "/readyz":
                is_refused = not cluster.is_ready
            if is_refused and cluster.is_locked and self.headers["Holdfast-Redirect"]:
                self.send_response(429)
                self.send_header("X-Accel-Redirect", "@refused")
            else:
                self.send_response(503 if is_refused else 200)
            body = json.dumps({"code": "of_the_node"}).encode()
            self.send_header("Retry-After", "5")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer  # noqa: N815

        def log_message(self, *_: object) -> None:
            pass

    return Node


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    cluster = Cluster()
    with contextlib.ExitStack() as stack:
        for _ in range(3):
            node = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), node_of(cluster))
            node.socket.listen(128)
            threading.Thread(target=node.serve_forever, args=[0.01], daemon=True).start()
            stack.callback(node.shutdown)
            cluster.ports.append(node.server_port)
        yield cluster


def ask(port: int, method: str, path: str, key: str = SHOP) -> tuple[int | str, str]:
    body: dict[str, str] | None = None if method == "GET" else {}
    status, _, answer = Client(port, tls=False).call(method, path, body, Authorization=key)
    return status, json.loads(answer)["code"]


@pytest.mark.parametrize(
    ("edge", "is_locked"), [("nginx", False), ("nginx", True), ("haproxy", True)]
)
def test_every_call_gets_the_nodes_503_while_the_door_is_served(
    cluster: Cluster, tmp_path: Path, edge: str, is_locked: bool
) -> None:
    cluster.is_locked = is_locked
    with in_front_of(cluster.ports, edge, tmp_path) as port:
        for call in CALLS * 3:
            assert ask(port, *call) == (503, "of_the_node"), call
            assert ask(port, *call, DOOR) == (200, "of_the_node"), call


@pytest.mark.parametrize("is_locked", [False, True])
def test_nginx_answers_503_to_a_crowd_although_one_node_is_dead(
    cluster: Cluster, tmp_path: Path, is_locked: bool
) -> None:
    cluster.is_locked = is_locked
    ports = [*cluster.ports[:2], free_port()]
    with (
        in_front_of(ports, "nginx", tmp_path) as port,
        concurrent.futures.ThreadPoolExecutor(8) as pool,
    ):
        answers = pool.map(lambda call: (call[0], *ask(port, *call)), CALLS * 20)
        for method, status, code in answers:
            # nginx may run out of attempts for these two, and then refuses in its own words.
            assert status == 503 and (code == "of_the_node" or method in ("PUT", "DELETE")), method


def test_haproxy_answers_503_while_no_node_is_ready(cluster: Cluster, tmp_path: Path) -> None:
    cluster.is_ready = False
    log = tmp_path / "haproxy.log"
    with in_front_of(cluster.ports, "haproxy", tmp_path) as port:
        wait_until(lambda: "'slow-0' has no server available" in log.read_text(), "the checks")
        for call in CALLS:
            assert ask(port, *call)[0] == 503, call


def test_the_lock_makes_nginx_avoid_no_node_but_the_dead_one(
    cluster: Cluster, tmp_path: Path
) -> None:
    cluster.is_locked, dead = True, free_port()
    with in_front_of([*cluster.ports[:2], dead], "nginx", tmp_path) as port:
        for call in CALLS * 3:
            assert ask(port, *call) == (503, "of_the_node"), call
        for _ in range(10):
            assert ask(port, "POST", "/events/evt_1/admissions", DOOR)[0] == 200
        assert (tmp_path / "access.log").read_text().count(f":{dead}") <= 1
        # With several groups, the door's page and the layouts have an upstream of their own.
        for _ in range(10):
            assert ask(port, "GET", "/layouts/abc") == (503, "of_the_node")
            assert ask(port, "GET", "/door", DOOR)[0] == 200


@pytest.mark.parametrize("method", ["POST", "PUT", "DELETE"])
def test_the_lock_does_not_hide_a_lost_attempt_behind_nginx(
    cluster: Cluster, tmp_path: Path, method: str
) -> None:
    cluster.is_locked, cluster.losses = True, 1
    with in_front_of(cluster.ports, "nginx", tmp_path) as port:
        assert ask(port, method, "/reservations/hold_1") == (504, "outcome_unknown")
