"""Tests the configurations in cluster-configs/edge with a cluster of its own: first nginx, as
`scripts/cluster up --edge` starts it, then HAProxy. Both must cache seat maps and compress them,
hide internal paths from outside clients, and limit how often these call. They must lose no request
while each node is stopped in turn, and while leaders are killed or hang."""

import collections
import concurrent.futures
import contextlib
import gzip
import http.server
import json
import re
import shutil
import socketserver
import subprocess
import threading
import time
import typing
import uuid

import pytest
from client import OWN, STRANGER, Client
from cluster import ROOT, wait_until
from commands import require, running

EDGE = ROOT / "cluster-configs" / "edge"
WORKERS = 8
SEATS = 200


def expect(condition, words, what=""):
    assert condition, f"failed: {words}{f': {what}' if what else ''}"
    print(f"ok: {words}", flush=True)


def node(cluster, number):
    return Client(cluster.base_port + number, tls=False)


def answered(cluster, route, status):
    """How often all nodes together have given this answer."""
    pattern = re.compile(
        r'request_duration_seconds_count\{.*"' + re.escape(route) + r'".*"'
        + str(status) + r'".*\} (\d+)')
    return sum(
        int(count) for number in (1, 2, 3)
        for count in pattern.findall(node(cluster, number).call("GET", "/metrics")[2].decode()))


def create_event(cluster, name):
    """A hall with a section for each worker. Returns the event's id."""
    key = "Bearer " + cluster.key

    def create(path, body):
        status, _, answer = Client(cluster.base_port + 3000).call(
            "POST", path, body, Authorization=key, Idempotency_Key=name)
        expect(status == 201, f"POST {path} through the edge makes one", answer)
        return json.loads(answer)

    venue = create("/venues", {"name": name, "sections": [
        {"id": str(worker), "name": "Section", "rows": [
            {"id": "A", "seats": {"from": 1, "to": SEATS}}]} for worker in range(WORKERS)]})
    return create("/events", {
        "name": name, "venue_id": venue["venue_id"], "starts_at": "2099-01-01T20:00:00Z",
        "currency": "EUR", "prices": {"*": 1000}})["event_id"]


class Sale:
    """Buyers who hardly rest. Whatever is not answered as it should be counts as lost."""

    def __init__(self, port, event):
        self.port, self.event = port, event
        self.over = threading.Event()
        self.leader_dies = threading.Event()
        self.repeaters = set()
        self.lost = []
        self.answers = collections.Counter()
        self.sold = 0
        self.slowest = 0
        self.lock = threading.Lock()
        self.threads = [
            threading.Thread(target=self.buy, args=[number]) for number in range(WORKERS)]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.over.set()
        for thread in self.threads:
            thread.join()

    def buy(self, number):
        client = Client(self.port)

        def call(wanted, method, path, body=None):
            start = time.monotonic()
            status, _, answer = client.call(method, path, body)
            # Both followers may forward a request before they notice that the leader has died.
            # That can only happen to the request that is under way at that moment.
            if status == 504 and self.leader_dies.is_set() and number not in self.repeaters:
                self.repeaters.add(number)
                # The first request may have used the hold's only extension.
                wanted = wanted | {422} if method == "PATCH" else wanted
                status, _, answer = client.call(method, path, body)
            with self.lock:
                self.answers[method] += 1
                self.slowest = max(self.slowest, time.monotonic() - start)
                if status not in wanted:
                    self.lost.append((method, path, status, answer[:300]))
            return json.loads(answer) if status in wanted and answer else {}

        attempt = bought = 0
        while not self.over.wait(0.1):
            attempt += 1
            # What is bought stays so; the last seat is held and released again and again.
            buys = attempt % 5 == 0 and bought < SEATS - 1
            seat = f"{number}-A-{bought + 1 if buys else SEATS}"
            key = f"{number}-{attempt}"
            hold = call({201}, "POST", f"/events/{self.event}/reservations", {
                "client_reservation_id": key, "user_id": f"user-{number}", "seat_ids": [seat]})
            path = f"/reservations/{hold.get('hold_id')}"
            if not hold:
                continue
            call({200}, "GET", f"/events/{self.event}/seatmap?include=availability")
            call({200}, "PATCH", path, {"extend_seconds": 1})
            if buys:
                bought += 1
                order = call({200}, "POST", path + "/commit", {
                    "payment_token": "tok_visa", "idempotency_key": key})
                with self.lock:
                    self.sold += order.get("status") == "confirmed"
            else:
                call({204}, "DELETE", path)


def check_reading(cluster, port, event, revalidates):
    route, path = "/events/{id}/seatmap", f"/events/{event}/seatmap"

    def read(_):
        return Client(port).call("GET", path, Accept_Encoding="gzip")

    before = answered(cluster, route, 200)
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(20) as pool:
        answers = list(pool.map(read, range(400)))
    asked = answered(cluster, route, 200) - before
    expect({status for status, _, _ in answers} == {200}, "400 readers have a map")
    # HAProxy asks for each that comes before the first answer is there.
    limit = (2 + time.monotonic() - start) * (1 if revalidates else 20)
    expect(asked <= limit, f"and cost the nodes {asked} requests")
    _, headers, body = answers[0]
    plain = Client(port).call("GET", path)
    expect(
        headers["Content-Encoding"] == "gzip" and not plain[1]["Content-Encoding"]
        and gzip.decompress(body) == plain[2], "a client that accepts gzip gets a compressed map")
    # The reader that refills HAProxy's cache gets the whole map.
    wait_until(
        lambda: Client(port).call("GET", path, If_None_Match=headers["ETag"])[0] == 304,
        "304 for a client that already has the map")
    if revalidates:
        before = answered(cluster, route, 304)
        deadline = time.monotonic() + 120
        while answered(cluster, route, 304) == before and time.monotonic() < deadline:
            expect_quietly(read(0)[0] == 200)
            time.sleep(0.5)
        expect(answered(cluster, route, 304) > before, "an old map is kept if it is still valid")

    key = "Bearer " + cluster.key
    before = answered(cluster, route, 200)
    for _ in range(5):
        Client(port).call("GET", path, Authorization=key)
    expect(answered(cluster, route, 200) == before + 5, "requests with a key reach a node")


def expect_quietly(condition):
    assert condition, "a read has failed"


def check_strangers(port):
    for path in ["/metrics", "/cluster/status", "/payments/webhooks/simulated", "/%6detrics"]:
        status, _, answer = Client(port, STRANGER).call("GET", path)
        expect(
            status == 404 and json.loads(answer)["code"] == "not_found",
            f"{path} is 404 for outside clients", (status, answer))
    expect(Client(port).call("GET", "/cluster/status")[0] == 200, "operators can use it")
    paths = json.loads(Client(port).call("GET", "/openapi.json")[2])["paths"]
    inside = ("/cluster/", "/metrics", "/keys", "/healthz", "/readyz", "/leaderz", "/pages/")
    for path in paths.keys() - {"/", "/operate", "/organize", "/door"}:
        if "get" in paths[path] and "{" not in path and not path.startswith(inside):
            answers = [Client(port, source).call("GET", path)[0] for source in (OWN, STRANGER)]
            expect(answers[0] == answers[1], f"{path} is open to outside clients", answers)
    for method, path in [("PUT", "/venues/ven_1/drawing"), ("POST", "/seating-plans")]:
        status = Client(port, STRANGER).call(method, path, "{}" + " " * 70_000)[0]
        expect(status == 401, f"{method} {path} reaches a node, which asks for a key", status)
    status, _, answer = Client(port, STRANGER).call(
        "POST", "/reservations/hold_1/commit", " " * 70_000)
    expect(
        status == 413 and json.loads(answer)["code"] == "content_too_large",
        "a body that is too large is refused", (status, answer))

    client = Client(port, STRANGER)
    for count in range(1, 1_000):
        status, headers, answer = client.call("DELETE", "/reservations/hold_1")
        if status == 429:
            break
    expect(
        status == 429 and json.loads(answer)["code"] == "rate_limited"
        and headers["Retry-After"] == "1", f"a client that writes too often gets 429, at {count}",
        (status, answer))
    expect(Client(port).call("DELETE", "/reservations/hold_1")[0] == 404, "other clients are not")


class Careless(socketserver.StreamRequestHandler):
    """A node that answers reads, and ends without a word when it is told to do something."""

    orders: typing.ClassVar = []

    def handle(self):
        # Whoever only asks for its health hangs up.
        with contextlib.suppress(ConnectionError):
            self.answer()

    def answer(self):
        while line := self.rfile.readline():
            length = 0
            while (header := self.rfile.readline()) not in (b"\r\n", b""):
                if header.lower().startswith(b"content-length:"):
                    length = int(header.split(b":")[1])
            self.rfile.read(length)
            if not line.startswith(b"GET "):
                self.orders.append(line.decode())
                return
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")


def check_orders(cluster, folder, port):
    """HAProxy would have clients of HTTP/2 repeat what a node may have done."""
    # Unlike a plain TCP server, this one can bind a port that an earlier test has just left.
    servers = [
        http.server.ThreadingHTTPServer(("127.0.0.1", port + 2 + number), Careless)
        for number in (1, 2, 3)]
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()
    with contextlib.ExitStack() as stack:
        for server in servers:
            stack.enter_context(server)
            stack.callback(server.shutdown)
        stack.enter_context(start_haproxy(cluster, port + 2, folder, port))
        for method, path in (("POST", "/cluster/transfer"), ("PATCH", "/events/evt_1")):
            Careless.orders.clear()
            url = f"https://127.0.0.1:{port}{path}"
            answer = subprocess.run(
                ["curl", "-sSk", "--http2", url, "--next", "-sSk", "--http2", "-X", method, "-d",
                 "{}", url], text=True, capture_output=True, check=False)
            expect(
                len(Careless.orders) == 1 and "outcome_unknown" in answer.stdout,
                f"{method} {path} reaches one node, once", (Careless.orders, answer))


def check_stream(port, event):
    """What happens to a seat is seen at once by whoever listens."""
    connection = Client(port).connection
    connection.request("GET", f"/events/{event}/stream")
    stream = connection.getresponse()

    def await_event(name):
        while (line := stream.readline().decode()) and line != f"event: {name}\n":
            pass
        return bool(line)

    expect(await_event("snapshot"), "a stream begins with the seats")
    status = Client(port).call("POST", f"/events/{event}/reservations", {
        "client_reservation_id": "heard", "user_id": "heard", "seat_ids": ["0-A-1"]})[0]
    expect(status == 201 and await_event("seats"), "and reports a hold while it lasts", status)
    connection.close()


def check_sale(cluster, port, event):
    with Sale(port, event) as sale:
        for number in (1, 2, 3):
            time.sleep(1)
            cluster.do("stop", str(number))
            cluster.do("start", str(number))
            cluster.await_ready(number)
        time.sleep(2)
        sale.leader_dies.set()
        killed = re.search(r"\d", cluster.do("kill", "leader"))[0]
        time.sleep(1)
        sale.leader_dies.clear()
        cluster.do("start", killed)
        cluster.await_ready(int(killed))
        hanging = re.search(r"\d", cluster.do("pause", "leader"))[0]
        time.sleep(8)
        cluster.do("resume", hanging)
        time.sleep(1)
    expect(
        not sale.lost, f"none of {sum(sale.answers.values())} requests was lost meanwhile; the"
        f" slowest took {sale.slowest:.1f} s", sale.lost[:5])
    _, _, answer = node(cluster, 1).call(
        "GET", f"/events/{event}/seatmap?include=availability&consistency=linearizable")
    booked = json.loads(answer)["availability"]["counts"]["booked"]
    expect(booked == sale.sold > 0, f"all {booked} seats that were paid for are booked")


def check_without_nodes(cluster, ports, event):
    """What comes when no node answers is told in the API's words."""
    for number in (1, 2, 3):
        cluster.do("kill", str(number))
    for port in ports:
        for method, path, body in (
                ("POST", f"/events/{event}/queue", {"user_id": "u"}),
                ("POST", f"/events/{event}/reservations", {"user_id": "u"}),
                ("GET", f"/events/{event}/seatmap?include=layout", None)):
            status, headers, answer = Client(port).call(method, path, body)
            expect(
                status == 504 and headers["Retry-After"] == "1"
                and json.loads(answer)["code"] == "outcome_unknown",
                f"{method} without a node is answered with outcome_unknown", (status, answer))
    for number in (1, 2, 3):
        cluster.do("start", str(number))
    for number in (1, 2, 3):
        cluster.await_ready(number)


def check_quotas(cluster, ports):
    """The nodes' own limits count the edges' clients, and not the edges."""
    cluster.reconfigure(
        '"open_sales"', '"limits": [{"calls": "commits", "by": "address", "quota": 1,'
        ' "window_seconds": 86400}],\n    "open_sales"')
    path = "/reservations/hold_1"
    for port, source in zip(ports, (OWN, STRANGER)):
        # Each node has a quota for him.
        answers = [Client(port, source).call("DELETE", path) for _ in range(12)]
        expect(
            answers[0][0] == 404 and answers[11][0] == 429
            and answers[11][1]["RateLimit-Policy"] == '"commits-by-address";q=1;w=86400',
            f"the nodes limit {source}, no matter how often others call", answers)


def local(text, base, folder, replacements):
    """An example's text for this cluster and folder."""
    for old, new in replacements.items():
        expect_quietly(old in text)
        text = text.replace(old, new)
    for number in (1, 2, 3):
        text = text.replace(f"127.0.0.1:{8100 + number}", f"127.0.0.1:{base + number}")
    return text


# Small enough to be reached.
LIMITS = {
    "rate=1000r/s": "rate=100r/s", "rate=500r/s": "rate=20r/s", "burst=5000": "burst=40",
    "gt 15000": "gt 1000", "gt 10000": "gt 200"}


def copy_edge_files(folder):
    """What nginx includes, with limits that a test reaches."""
    folder.mkdir()
    for file in EDGE.glob("holdfast-*.conf"):
        text = file.read_text()
        for old, new in LIMITS.items():
            text = text.replace(old, new)
        (folder / file.name).write_text(text)
    return folder


def check_nginx_site(cluster, folder):
    """The cluster's own file differs from the site: this one must load beside the machine's."""
    own, etc = cluster.folder / "edge", folder / "nginx"
    shutil.copytree("/etc/nginx", etc, symlinks=True)
    for file in EDGE.glob("holdfast-*.conf"):
        shutil.copy(file, etc)
    (etc / "conf.d/holdfast.conf").write_text(
        local((EDGE / "holdfast.conf").read_text(), cluster.base_port, folder, {
            "/var/log/nginx/": f"{folder}/", "/run/nginx-holdfast": f"{folder}/cache",
            " certificate": f" {own}/certificate"}))
    (main := etc / "nginx.conf").write_text(main.read_text().replace("/etc/nginx/", f"{etc}/"))
    subprocess.run([EDGE / "fit-nginx-site", etc / "conf.d/holdfast.conf", main], check=True)
    result = subprocess.run(["nginx", "-t", "-c", main], text=True, stderr=subprocess.PIPE)
    expect(result.returncode == 0, "nginx takes the site beside the machine's own", result.stderr)


@contextlib.contextmanager
def start_haproxy(cluster, base, folder, port):
    require("haproxy", "haproxy")
    own = cluster.folder / "edge"
    certificate = folder / "certificate-and-key.pem"
    certificate.write_text(
        (own / "certificate.pem").read_text() + (own / "certificate-key.pem").read_text())
    file = folder / "haproxy.cfg"
    limits = {old: new for old, new in LIMITS.items() if old.startswith("gt")}
    file.write_text(local((EDGE / "haproxy.cfg").read_text(), base, folder, limits | {
        ":::443 v4v6": f"127.0.0.1:{port}", ":::80 v4v6": f"127.0.0.1:{port + 1}",
        "/etc/haproxy/certificate-and-key.pem": str(certificate),
        "abns@": f"abns@{port}-"}))
    result = subprocess.run(
        ["haproxy", "-c", "-f", file], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    expect(result.returncode == 0, "HAProxy takes the example", result.stdout)
    with (folder / "haproxy.log").open("w") as log, running(
            "haproxy", "-db", "-f", file, stdout=log, stderr=subprocess.STDOUT):
        wait_until(lambda: Client(port).call("GET", "/healthz")[0] == 200, "HAProxy")
        yield port


@pytest.fixture(scope="module")
def cluster(start_cluster, tmp_path_factory):
    require("nginx", "nginx")
    require("openssl", "openssl")
    files = copy_edge_files(tmp_path_factory.mktemp("edge") / "files")
    return start_cluster(options=["--edge"], environment={"HOLDFAST_EDGE_FILES": str(files)})


@pytest.fixture(scope="module")
def ports(cluster, tmp_path_factory):
    base = cluster.base_port
    with start_haproxy(cluster, base, tmp_path_factory.mktemp("haproxy"), base + 3002) as port:
        yield {"nginx": base + 3000, "haproxy": port}


@pytest.fixture(params=["nginx", "haproxy"])
def port(request, ports):
    return ports[request.param]


@pytest.fixture
def event(cluster):
    return create_event(cluster, uuid.uuid4().hex)


def test_nginx_loads_the_site_beside_the_machines_own(cluster, tmp_path):
    check_nginx_site(cluster, tmp_path)


def test_seat_maps_are_cached_and_compressed(cluster, ports, port, event):
    check_reading(cluster, port, event, revalidates=port == ports["nginx"])


def test_each_events_shop_is_public_and_cached(cluster, port, event):
    before = answered(cluster, "/shop", 200)
    for path in [f"/shop?event_id={event}", f"/shop?event_id={cluster.demo_event}"] * 3:
        assert Client(port, STRANGER).call("GET", path)[0] == 200
    assert 2 <= answered(cluster, "/shop", 200) - before < 6


def test_seat_maps_with_a_presale_code_are_not_cached(cluster, port, event):
    cluster.ask("PUT", f"/events/{event}/allotments/members", {"code": "SNOW"})
    route, path = "/events/{id}/seatmap", f"/events/{event}/seatmap?code=SNOW"
    wait_until(lambda: all(node(cluster, one).call("GET", path)[0] == 200 for one in (1, 2, 3)))
    before = answered(cluster, route, 200)
    for _ in range(3):
        assert Client(port, STRANGER).call("GET", path)[0] == 200
    assert answered(cluster, route, 200) == before + 3


@pytest.mark.parametrize(("path", "accept", "status"), [
    ("/seatmap?include=availability", "application/octet-stream", 200),
    ("/seatmap?include=availability", "application/json", 200),
    ("?cached=true", "application/json", 200),
    ("/wishes", "application/problem+json", 404),
])
def test_the_edge_answers_what_open_pages_repeat(cluster, port, event, path, accept, status):
    route, client = "/events/{id}" + path.split("?")[0], Client(port)

    def asked():
        return answered(cluster, route, status) + answered(cluster, route, 304)

    path, sent = f"/events/{event}{path}", {"Accept": accept, "Cache_Control": "max-age=0"}
    tag = node(cluster, 1).call("GET", path, **sent)[1]["ETag"] or '"none"'
    before, start = asked(), time.monotonic()
    for _ in range(40):
        assert client.call("GET", path, If_None_Match=tag, **sent)[0] in (status, 304)
    assert asked() - before <= 2 + time.monotonic() - start
    answer = client.call("GET", path, **sent)
    assert (answer[0], answer[1]["Content-Type"]) == (status, accept)
    if "seatmap" in path:
        assert "s-maxage=1, stale-while-revalidate=3" in answer[1]["Cache-Control"]


def test_event_streams_are_not_buffered(port, event):
    check_stream(port, event)


def test_outside_clients_see_no_internal_paths_and_are_rate_limited(port):
    check_strangers(port)


def test_haproxy_never_repeats_a_call_that_is_not_idempotent(cluster, tmp_path):
    check_orders(cluster, tmp_path, cluster.base_port + 3010)


@pytest.mark.slow_except("nginx")
def test_no_request_is_lost_while_nodes_stop_die_and_hang(cluster, port, event):
    check_sale(cluster, port, event)


def test_the_answer_is_outcome_unknown_when_no_node_runs(cluster, ports, event):
    check_without_nodes(cluster, ports.values(), event)


# This test comes last, because the quota stays.
def test_nodes_count_quotas_by_client_and_not_by_edge(cluster, ports):
    check_quotas(cluster, ports.values())
