"""A request's id leads from the client through the edge's log to the node's log.

The nodes and the edges run with the files that `holdfast new-cluster` writes."""

import contextlib
import json
import logging
import re
import uuid

import edges
import holdfast
import pytest
from client import Client
from cluster import ROOT, wait_until
from commands import HOLDFAST, attempt, require, run
from new_cluster import NewCluster
from shop_files import TRIAL, Shop
from wire import Server, answer

HOLD_ID = "hold_001g00000000secret00000000006"
LOG_ALL = {'"open_sales"': '"request_log": "all", "open_sales"'}


def lines_of(files, request_id):
    """Waits for the lines that have the id, because a log is written after the answer."""

    def find():
        texts = [line for file in files for line in file.read_text().splitlines(keepends=True)]
        return [json.loads(line) for line in texts if request_id in line and line.endswith("\n")]

    return wait_until(find, f"a line about {request_id}")


def node_logs(cluster):
    return [config.with_name("node.log") for config in cluster.configs]


class HastyClock(holdfast.Clock):
    """Ends a call at its first long wait, instead of waiting."""

    def sleep(self, seconds):
        if seconds >= 2:
            raise TimeoutError
        super().sleep(seconds)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("cluster")) as cluster:
        cluster.start(LOG_ALL)
        yield cluster


def test_the_client_and_the_node_say_why_a_users_holds_have_to_wait(tmp_path, caplog):
    with NewCluster(tmp_path) as cluster:
        cluster.start({'"quota": 100, "window_seconds": 300':
                       '"quota": 20, "window_seconds": 6000'})
        event = cluster.make_event()
        shop = holdfast.Client(cluster.nodes, cluster.key_of("shop"), timeout=900,
                               clock=HastyClock())
        with pytest.raises(TimeoutError):
            for _ in range(100):
                hold = shop.hold(event, key=uuid.uuid4().hex, user_id="ann", pick={"quantity": 1})
                shop.release(hold["hold_id"])
        record = caplog.records[-1]
        assert record.levelno == logging.WARNING
        assert "(limit holds-by-user: 20 per 6000 s). Retrying in" in record.getMessage()
        line = lines_of(node_logs(cluster), record.holdfast_request_id)[0]
        assert (line["code"], line["limit"]) == ("rate_limited", "holds-by-user;q=20;w=6000")
        assert not any('"status":201' in log.read_text() for log in node_logs(cluster))

        # The manual's command finds the same line.
        require("jq", "jq")
        page = (ROOT / "Sources/Documentation/Operations/Runbook/Monitoring.md").read_text()
        [recipe] = re.findall(r"journalctl -u holdfast -o cat (\| grep .*)", page)
        script = 'cat "$@" ' + recipe.replace("REQUEST_ID", line["request_id"])
        assert '"holds-by-user;' in run("sh", "-c", script, "-", *node_logs(cluster))


@pytest.mark.parametrize("given", [{}, {"X_Request_Id": "x" * 129}, {"X_Request_Id": "a b"}])
def test_a_forwarded_request_has_one_id_on_both_nodes(cluster, given):
    key = {"Authorization": f"Bearer {cluster.key}"}
    forwarded = []
    for address in cluster.addresses:
        client = Client(int(address.split(":")[1]), tls=False)
        headers = client.call("DELETE", f"/reservations/{HOLD_ID}", **key, **given)[1]
        lines = lines_of(node_logs(cluster), headers["Request-Id"])
        if follower := next((line for line in lines if "forwarded_to" in line), None):
            forwarded += [line for line in lines if line.get("forwarded_by") == follower["node"]]
    assert forwarded


def test_no_line_has_a_secret_and_an_id_cannot_forge_a_field(cluster):
    event, admin = cluster.make_event(), cluster.client("admin")
    hold = admin.hold(event, key="secret-" + uuid.uuid4().hex, user_id="secret@example.org",
                      pick={"quantity": 1})
    with cluster.running_provider():
        order = admin.buy(hold["hold_id"], key=uuid.uuid4().hex, payment_token="tok_visa")
    admin.user_orders("secret@example.org")
    admin.event_orders(event, q="secret")
    forged = 'forged","status":999,"x":"\\'
    with pytest.raises(holdfast.Problem) as refusal:
        admin.call("GET", f"/secret/{order['order_id']}", headers={"X-Request-Id": forged})
    [line] = lines_of(node_logs(cluster), "forged")
    assert (line["request_id"], line["status"]) == (refusal.value.request_id, 404)
    text = "".join(log.read_text() for log in node_logs(cluster))
    assert '"provider_ms"' in text and '"route":"/users/{id}/orders"' in text
    lines = "".join(line for line in text.splitlines() if '"message":"request"' in line)
    for secret in ["secret", "tok_visa", cluster.key, hold["hold_id"], order["order_id"]]:
        assert secret not in lines


@pytest.mark.slow
def test_a_long_poll_is_not_slow(cluster):
    path = "/changes?after=latest&wait_seconds=3"
    page = cluster.client("admin").call("GET", path)
    [line] = lines_of(node_logs(cluster), page.headers["request-id"])
    assert line["poll_ms"] > 0 and "reason" not in line


@contextlib.contextmanager
def edge_before(ports, name, folder):
    """Yields the edge's port and its log."""
    with edges.in_front_of(ports, name, folder, blames=False) as port:
        yield port, folder / ("access.log" if name == "nginx" else "haproxy.log")


@pytest.mark.parametrize("name", ["nginx", "haproxy"])
def test_an_errors_id_is_in_the_logs_of_the_edge_and_the_node(cluster, name, tmp_path):
    ports = [int(address.split(":")[1]) for address in cluster.addresses]
    with edge_before(ports, name, tmp_path) as (port, log):
        shop = holdfast.Client([f"http://127.0.0.1:{port}"], cluster.key)
        with pytest.raises(holdfast.Problem) as refusal:
            shop.release(HOLD_ID)
        for logs in [log], node_logs(cluster):
            assert lines_of(logs, refusal.value.request_id)[-1]["status"] == refusal.value.status

        # Without a usable id, the edge makes one. The last path comes from its cache.
        client = Client(port, tls=False)
        for path in ["/users/secret@example.org/orders", f"/v1/reservations/{HOLD_ID}",
                     '/events/a","status":"b', "/events?q=secret", "/groups", "/groups"]:
            for given in {}, {"X_Request_Id": 'a"\\'}:
                status, headers, _ = client.call("GET", path, **given)
                [found] = headers.get_all("Request-Id")
                assert [line["status"] for line in lines_of([log], found)] == [status]
        assert "secret" not in log.read_text()


@pytest.mark.parametrize("name", ["nginx", "haproxy"])
def test_an_edges_own_answer_has_the_requests_id(name, tmp_path):
    def check(method, path, expected):
        request_id = uuid.uuid4().hex
        status, headers, body = Client(port, tls=False).call(
            method, path, X_Request_Id=request_id, Holdfast_Call=request_id)
        assert (status, headers["Request-Id"]) == (expected, request_id), path
        assert json.loads(body)["request_id"] == request_id
        assert lines_of([log], request_id)[0]["status"] == expected

    # The node stays ready, because HAProxy's answer changes once its health checks have failed.
    def answer_only_checks(request, connection):
        if request.path in ("/healthz", "/readyz"):
            connection.sendall(answer(200))

    with (
        Server(answer_only_checks) as node,
        edge_before([node.server_address[1]], name, tmp_path) as (port, log),
    ):
        for call in ["GET /events", "GET /ledger", "POST /sessions", "POST /keys"]:
            check(*call.split(), 504)

        # Nothing listens for group 1.
        if name == "haproxy":
            wait_until(lambda: "'slow-1' has no server available" in log.read_text(), "the checks")
        check("POST", "/keys?group=1", 503 if name == "haproxy" else 504)


def test_a_shops_own_site_logs_a_call_that_no_node_has_answered(tmp_path):
    shop = Shop(tmp_path, *TRIAL)
    with shop.running_nginx():
        assert Client(shop.plain_port, tls=False).call("GET", f"/reservations/{HOLD_ID}")[0] == 308
        body = Client(shop.port).call("GET", f"/reservations/{HOLD_ID}")[2]
        [line] = lines_of([tmp_path / "holdfast.log"], json.loads(body)["request_id"])
        assert line["status"] == 504
    assert HOLD_ID not in (tmp_path / "access.log").read_text()


def test_a_command_names_the_request_that_has_failed():
    ids = []

    def serve(request, connection):
        ids.append(request.headers.get("x-request-id"))
        connection.sendall(answer(500))

    with Server(serve) as server:
        done = attempt(HOLDFAST, "event", "list", "--url", server.url)
    assert done.returncode and f"(request {ids[-1]})" in done.stdout
