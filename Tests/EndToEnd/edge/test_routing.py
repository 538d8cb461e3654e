"""Which group nginx and HAProxy choose. Each group is a mock that tells its number."""

import contextlib
import http.server
import json
import re
import threading

import pytest
from client import STRANGER, Client
from cluster import wait_until
from commands import PROGRAMS, run
from edges import EDGE, haproxy, nginx
from ports import free_port

ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz"
# The last two stand for the highest digits, which would take 256 mocks.
GROUPS = [*range(10), 171, 255]


def an_id(prefix, group, low_bits=3):
    return f"{prefix}_{ALPHABET[group >> 3]}{ALPHABET[(group & 7) << 2 | low_bits]}{'z0' * 13}7"


class Node(http.server.BaseHTTPRequestHandler):
    def answer(self):
        node = self.server
        if node.is_silent:
            return
        is_missing = self.path.startswith("/layouts/") and f"/of-{node.group}-" not in self.path
        node.paths.append(self.path)
        self.send_response(404 if is_missing else 200)
        self.send_header("Cache-Control", "no-store" if is_missing else "public, max-age=60")
        self.send_header("Content-Length", "3")
        self.end_headers()
        self.wfile.write(b"%3d" % node.group)

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()
            # Keeps the connection until the edge gives up.
            if self.server.is_silent:
                self.rfile.read()

    def log_message(self, *_):
        pass


for method in ("GET", "POST", "PATCH", "DELETE"):
    setattr(Node, f"do_{method}", Node.answer)


@pytest.fixture(scope="module")
def nodes():
    with contextlib.ExitStack() as stack:
        nodes = {}
        for group in GROUPS:
            node = nodes[group] = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Node)
            node.group, node.paths, node.is_silent = group, [], False
            threading.Thread(target=node.serve_forever, args=[0.05], daemon=True).start()
            stack.callback(node.shutdown)
        yield nodes


@pytest.fixture(scope="module", params=["nginx", "haproxy"])
def port(request, nodes, tmp_path_factory):
    folder = tmp_path_factory.mktemp(request.param)
    addresses = [f"127.0.0.1:{node.server_port}" for node in nodes.values()]
    options = ["--groups", len(GROUPS), *(f"--node={address}" for address in addresses)]
    run(PROGRAMS / "holdfast", "new-cluster", *options, "--dir", folder / "new")

    def read(name):
        text = (folder / "new/edge" / name).read_text()
        return re.sub(r"(?<=[ _-])1[01]\b(?!\.)", lambda found: str(GROUPS[int(found[0])]), text)

    for node in nodes.values():
        node.paths.clear()
    is_nginx = request.param == "nginx"
    with (
        nginx(folder, read("holdfast-groups.conf"), addresses[0])
        if is_nginx
        else haproxy(folder, read("haproxy-groups.cfg"))
    ) as port:
        yield port


def group_of(port, path, method="GET"):
    """The group that answers, or else the status as text."""
    status, _, body = Client(port, tls=False).call(method, path)
    return json.loads(body) if status == 200 else str(status)


def test_nginx_has_every_group_in_its_table():
    table = re.findall(r"\b(\w[0-7]) (\d+);", (EDGE / "holdfast-http.conf").read_text())
    assert {(f"{ALPHABET[n >> 3]}{n & 7}", str(n)) for n in range(256)} <= set(table)


@pytest.mark.parametrize(
    ("method", "pattern", "prefix"),
    [
        ("GET", "/venues/{}", "ven"),
        ("GET", "/venues/{}/drawing", "ven"),
        ("PATCH", "/events/{}", "evt"),
        ("GET", "/events/{}/seatmap", "evt"),
        ("GET", "/events/{}/stream", "evt"),
        ("GET", "/events/{}/orders?group=4", "evt"),
        ("POST", "/reservations/{}/commit", "hold"),
        ("GET", "/orders/{}", "ord"),
        ("POST", "/payments/{}/refunded", "pay"),
        ("DELETE", "/keys/{}", "key"),
        ("GET", "/shop?event_id={}", "evt"),
    ],
)
def test_an_id_chooses_its_group(port, method, pattern, prefix):
    for low_bits in range(4):
        paths = [pattern.format(an_id(prefix, group, low_bits)) for group in GROUPS]
        assert [group_of(port, path, method) for path in paths] == GROUPS


@pytest.mark.parametrize(
    ("method", "path"),
    [
        ("GET", "/events"),
        ("GET", "/shop"),
        ("GET", "/changes"),
        ("GET", "/groups"),
        ("GET", "/health"),
        ("POST", "/health/reports"),
        ("POST", "/venues"),
        ("POST", "/keys"),
        ("POST", "/payments/webhooks/stripe"),
        ("GET", f"/users/{an_id('evt', 3)}/orders"),
        ("GET", "/events/evt_04"),
    ],
)
def test_other_calls_go_by_their_parameter_also_from_the_cache(port, method, path):
    for _ in range(2):
        assert [group_of(port, f"{path}?group={group}", method) for group in GROUPS] == GROUPS
        assert group_of(port, path, method) == 0


def test_group_0_answers_for_unknown_groups(port):
    paths = [f"/events?group={text}" for text in ("99", "256", "any", "-1", "")]
    for path in [*paths, f"/events/{an_id('evt', 99)}", f"/events/{an_id('evt', 99)}/stream"]:
        assert group_of(port, path) == 0, path


def test_the_list_of_groups_is_public(port):
    assert Client(port, STRANGER, tls=False).call("GET", "/groups")[0] == 200


def test_a_layout_is_found_in_any_group_and_cached(port, nodes):
    for group in [0, 1, 9, 9]:
        assert group_of(port, f"/layouts/of-{group}-a") == group
    assert nodes[9].paths.count("/layouts/of-9-a") == 1
    assert group_of(port, "/layouts/none") == "404"


# This test comes last, because the edge remembers the silent node.
def test_a_silent_group_0_is_skipped(port, nodes):
    nodes[0].is_silent = True
    try:
        wait_until(lambda: group_of(port, "/layouts/of-2-b") == 2, "the layout")
        assert group_of(port, "/layouts/of-5-b") == 5
        assert group_of(port, "/pages/buyer/app.js") in GROUPS[1:]
        assert group_of(port, "/layouts/of-0-b") == "504"
    finally:
        nodes[0].is_silent = False
