"""Runs the examples of the API's pages and of the short guides. Longer guides have tests beside
their subjects."""

import base64
import hmac
import json
import os
import re
import textwrap
import time
import uuid
from datetime import UTC, datetime
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import jwt
import pytest
from calls import in_days, read
from cluster import PATIENCE_SECONDS, ROOT, Cluster, wait_until
from commands import HOLDFAST, PROGRAMS, run, running
from dev import DAY, dev_node
from holdfast import Client
from metrics import gauge
from ports import free_port
from standardwebhooks import Webhook
from wire import Server, answer

MANUAL = ROOT / "Sources/Documentation"


def blocks(page, language):
    found = re.findall(f"(?s)```{language}\n(.*?) *```", (MANUAL / f"{page}.md").read_text())
    return [textwrap.dedent(block) for block in found]


def bodies(page):
    """The JSON examples that aren't shortened answers."""
    return [json.loads(block) for block in blocks(page, "json") if "…}" not in block]


class Reader:
    """Types the examples into a shell, and keeps the ids of the answers in its variables."""

    def __init__(self, url, key, folder):
        self.admin, self.folder = Client([url], key, timeout=PATIENCE_SECONDS), folder
        self.variables = {"URL": url, "KEY": key, "PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
        (folder / "organizer-key").write_text(key)
        venue = blocks("Reference/API/Venues", "sh")[0]
        event = blocks("Reference/API/Events", "sh")[0]
        for block in (venue, event):
            own = block.replace("Idempotency-Key: ", f"Idempotency-Key: {folder.name}-")
            self.remember(json.loads(self.type(own)))

    def type(self, block):
        strict = 'curl() { command curl --fail-with-body "$@"; }\n'
        return run("bash", "-euc", strict + block, cwd=self.folder, env=os.environ | self.variables)

    def call(self, page, index=0):
        return self.remember(json.loads(self.type(blocks(page, "sh")[index])))

    def send(self, method, path, body):
        path = path.format_map(self.variables)
        key = None if "idempotency_key" in body else str(uuid.uuid4())
        return self.remember(self.admin.call(method, path, body, key=key).json)

    def remember(self, fields):
        self.variables |= {name.upper(): value for name, value in fields.items()
                           if name.endswith("_id") and isinstance(value, str)}
        return fields

    def hold(self, *seats):
        return self.send("POST", "/events/{EVENT_ID}/reservations", {
            "client_reservation_id": seats[0], "user_id": "u-2", "seat_ids": seats})

    def buy(self):
        self.call("Reference/API/Holds")
        return self.call("Reference/API/Payments")


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture
def reader(cluster, tmp_path):
    return Reader(cluster.url, cluster.key, tmp_path)


def test_a_sale_through_the_pages_of_the_api(reader):
    order = reader.buy()
    assert (order["status"], order["amount"]) == ("confirmed", 7500)
    assert reader.call("Reference/API/Orders")["seat_ids"] == ["Z-1"]
    assert reader.call("Reference/API/Orders", 1)["seat_ids"] == ["Z-2"]
    [stated] = bodies("Reference/API/Orders")
    reader.send("POST", "/events/{EVENT_ID}/orders", stated)
    assert read(reader.admin, "/users/u-17/orders")["data"][0]["seat_ids"] == ["STALLS-A-1"]
    [ledger] = blocks("Reference/API/Ledger", "sh")
    assert order["payment"]["payment_id"] in reader.type(ledger.replace("to=2026", "to=2126"))


def test_money_that_a_seller_takes(reader):
    paid, paying = bodies("Reference/API/Payments")
    reader.hold("STALLS-A-3")
    reader.send("POST", "/reservations/{HOLD_ID}/commit", paying)
    assert reader.call("Reference/API/Payments", 1)["status"] == "confirmed"
    reader.hold("STALLS-A-1", "STALLS-A-2")
    assert reader.send("POST", "/reservations/{HOLD_ID}/commit", paid)["status"] == "confirmed"
    order = reader.send("POST", "/orders/{ORDER_ID}/cancel", {"refund": 4000})
    reader.remember(order["open_refunds"][0])
    [payout] = bodies("Reference/API/Ledger")
    reader.send("POST", "/payments/{REFUND_ID}/refunded", payout)
    assert reader.admin.order(order["order_id"])["refund_owed"] == 0


def test_the_door(reader):
    first, second = (ticket["code"] for ticket in reader.buy()["tickets"])
    [scan], [scans] = blocks("Reference/API/Door", "sh"), blocks("Reference/API/Door", "json")
    code = re.search(r'"code": "(\w+)"', scan)[1]
    assert "STALLS-A-1" in reader.type(scan.replace(code, first))
    scans = json.loads(scans.replace(code, second))
    scans["admissions"][0]["admitted_at"] = in_days(0)
    assert reader.send("POST", "/events/{EVENT_ID}/admissions", scans)["admitted"] == 1


def test_prices_categories_and_ticket_types(reader):
    rows = [{"id": row, "seats": {"from": 1, "to": 12}} for row in "BC"]
    reader.send("POST", "/venues", {"name": "Large Hall", "sections": [
        {"id": name, "name": name, "rows": rows} for name in ("STALLS", "BOX")]})
    prices, categories = bodies("Reference/API/Events")
    types, pick = bodies("Reference/API/Holds")
    reader.send("POST", "/events", categories | types | {
        "name": "Lear", "venue_id": reader.variables["VENUE_ID"], "currency": "EUR",
        "starts_at": in_days(1), "prices": prices})
    assert reader.hold("STALLS-C-7", "STALLS-C-8", "STALLS-C-1")["amount"] == 15500
    assert len(reader.send("POST", "/events/{EVENT_ID}/reservations", pick)["seat_ids"]) == 3


@pytest.mark.parametrize(("page", "index", "expected"), [
    ("Reference/API/Events", 1, {"code": "SNOW"}),
    ("Reference/API/Shop", 0, {"name": "Globe Theatre"}),
    ("Reference/API/WaitingRoom", 0, {"active_max": 2000}),
    ("Guides/Keys", 0, {"role": "seller"}),
    ("Guides/Keys", 1, {"organization": "globe"})])
def test_a_single_call(reader, page, index, expected):
    assert expected.items() <= reader.call(page, index).items()


def test_a_waiting_list(reader):
    assert reader.call("Guides/Wishes")["state"] == "open"
    assert reader.call("Guides/Wishes", 1)["pick"]["quantity"] == 4


def test_a_certificate(reader):
    reader.buy()
    reader.send("PATCH", "/events/{EVENT_ID}", {"status": "ended"})
    [lines] = blocks("Guides/Certificates", "sh")
    assert "has the same certificate" in reader.type(lines)


def test_a_sale_with_more_buyers_than_seats(reader):
    [fields] = blocks("Operations/Capacity", "json")
    reader.send("PATCH", "/events/{EVENT_ID}", json.loads(f"{{{fields}}}"))
    assert reader.call("Operations/Capacity")["active_max"] == 200


@pytest.fixture
def node():
    with dev_node() as node:
        yield node


def test_a_draw_and_its_check_without_the_program(node, tmp_path, capsys):
    reader, value = Reader(node.url, node.keys["admin"], tmp_path), "5a" * 32
    reader.variables["ON_SALE_AT"] = node.later(DAY)
    reader.send("PATCH", "/events/{EVENT_ID}", {"on_sale_at": reader.variables["ON_SALE_AT"]})
    reader.call("Guides/Draws")
    queue = f"/events/{reader.variables['EVENT_ID']}/queue"
    tickets = [node.ask("POST", queue, {"user_id": f"u-{n}"})["ticket"] for n in range(20)]
    node.advance(DAY + 20)
    node.ask("PUT", queue, {"beacon": {"value": value}})
    draw = node.ask("GET", queue)["draw"]
    [program] = blocks("Guides/Draws", "python")
    for place, ticket in enumerate(tickets):
        exec(program, draw | {"beacon_value": value, "place": place})
        number = node.ask("GET", f"{queue}/{ticket}")["number"]
        assert capsys.readouterr().out == f"number {number}\n"


def test_a_token_of_another_library(cluster, monkeypatch):
    monkeypatch.chdir(cluster.folder / "node-1")
    (cluster.folder / "node-1/shop-1-secret").write_text("5a" * 32 + "\n")
    (cluster.folder / "node-1/shop-1-secret").chmod(0o600)
    [setting], [program] = blocks("Guides/Buyers", "json"), blocks("Guides/Buyers", "python")
    cluster.reconfigure('"data_dir"', f'{setting}"data_dir"')
    names = {"jwt": jwt, "time": time}
    exec(program, names)
    hold = cluster.client(names["token"]).hold(cluster.demo_event, key="k", pick={"quantity": 1})
    assert hold["user_id"] == "customer-17"


def test_the_first_sale_in_python(cluster, capsys):
    program = blocks("Guides/Clients", "python")[0]
    names = {"api_key": cluster.key, "event_id": cluster.demo_event}
    exec(re.sub(r"http://127.0.0.1:810\d", cluster.url, program), names)
    assert capsys.readouterr().out.startswith("confirmed [")


def test_the_check_of_a_webhook():
    secret, now = f"whsec_{base64.b64encode(bytes(32)).decode()}", datetime.now(UTC)
    body = '{"type": "order.confirmed"}'
    names = {"secret": secret, "raw_body": body.encode(), "headers": {
        "webhook-id": "m-1", "webhook-timestamp": str(int(now.timestamp())),
        "webhook-signature": Webhook(secret).sign("m-1", now, body)}}
    [program] = blocks("Guides/Webhooks", "python")
    exec(program, names)
    assert names["message"] == {"type": "order.confirmed", "id": "m-1"}


def test_tables_of_seats_and_prices(cluster, tmp_path):
    def add(*words):
        return run(HOLDFAST, *words, "--url", cluster.url, "--key-file",
                   cluster.folder / "admin-key", cwd=tmp_path)

    hall, prices = re.findall("(?s)```\n(Section,.*?)```",
                              (MANUAL / "Reference/SeatingPlans.md").read_text())
    (tmp_path / "hall.csv").write_text(hall)
    (tmp_path / "prices.csv").write_text(prices)
    venue = re.search(r"ven_\w+", add("venue", "add", "hall.csv", "--name", "Hall"))[0]
    event = re.search(r"evt_\w+", add(
        "event", "add", "--venue", venue, "--name", "Lear", "--starts", "2099-01-16T19:30Z",
        "--currency", "EUR", "--prices", "prices.csv", "--price", "*=30"))[0]
    seats = ["Stalls-A-4", "Stalls-A-5", "Stalls-C-21"]
    assert cluster.client().hold(event, key="k", user_id="u-1", seat_ids=seats)["amount"] == 15000


def test_limits_on_callers(tmp_path):
    [settings] = blocks("Operations/Limits", "json")
    with Cluster(tmp_path, 1, environment={"HOLDFAST_SETTINGS": settings.rstrip(",\n")}) as cluster:
        url = f"{cluster.url}/events/{cluster.demo_event}/reservations"
        with pytest.raises(HTTPError, match="429") as refusal:
            for number in range(200):
                body = {"client_reservation_id": f"k-{number}", "user_id": "u-1",
                        "pick": {"quantity": 1}}
                hold = Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
                urlopen(hold, timeout=PATIENCE_SECONDS).close()
        assert "q=100;w=300" in refusal.value.headers["RateLimit-Policy"]


def test_a_trial_of_card_payments(tmp_path):
    cluster, stand_in = Cluster(tmp_path / ".holdfast", 1), free_port()
    script = blocks("Guides/CardPayments", "sh")[0]
    for old, new in {
        "scripts/build holdfast-stand-in\n": "", ".build/release": PROGRAMS, "8901": stand_in,
        "10100": cluster.base_port + 2000,
        "scripts/cluster up": f"{ROOT}/scripts/cluster up --dir .holdfast "
                              + " ".join(cluster.options),
    }.items():
        assert old in script
        script = script.replace(old, str(new))
    with cluster.cleanup, running("bash", "-ec", f"{script}touch started; wait", cwd=tmp_path,
                                  env=cluster.environment) as shell:
        cluster.cleanup.callback(cluster.attempt, "down")
        wait_until(lambda: shell.poll() or (tmp_path / "started").exists(), "the cluster")
        assert shell.poll() is None
        hold = cluster.client().hold(cluster.demo_event, key="k", user_id="u", pick={"quantity": 1})
        order = cluster.client().buy(hold["hold_id"], key="k", payment_token="pm_card_visa")
        assert (order["status"], order["payment"]["provider"]) == ("confirmed", "stripe")


def test_a_payment_program_that_sends_the_protocols_examples(tmp_path):
    def filled(example):
        return json.loads(re.sub('"(pay|ref)_001g…"', lambda id: f'"{ids[id[1]]}"', example))

    def serve(request, connection):
        body = json.loads(request.body or "{}")
        ids.update({id[:3]: id for name, id in body.items() if name in ("attempt_id", "refund_id")})
        if request.path == "/v1/refunds":
            connection.sendall(answer(200, filled(refund)))
        elif request.path.startswith("/v1/payments"):
            connection.sendall(answer(200, filled(payment)))

    payment, refund, _, notice = blocks("Reference/PaymentProtocol", "json")
    ids = {}
    with Server(serve) as program, Cluster(tmp_path, 1) as cluster:
        cluster.reconfigure(f"http://127.0.0.1:{cluster.base_port + 2000}", program.url)
        shop = cluster.client()
        hold = shop.hold(cluster.demo_event, key="k", user_id="u-1", seat_ids=["STALLS-A-3"])
        order = shop.buy(hold["hold_id"], key="k", payment_token="tok")
        assert order["status"] == "confirmed"

        body, now = json.dumps(filled(notice)), int(time.time())
        secret = (tmp_path / "webhook-secret").read_bytes().strip()
        signature = hmac.new(secret, f"{now}.{body}".encode(), "sha256").hexdigest()
        headers = {"Content-Type": "application/json",
                   "Stripe-Signature": f"t={now},v1={signature}"}
        url = f"{cluster.url}/payments/webhooks/{order['payment']['provider']}"
        with urlopen(Request(url, body.encode(), headers), timeout=PATIENCE_SECONDS) as taken:
            assert taken.status == 200

        cluster.ask("POST", f"/orders/{order['order_id']}/cancel", {})
        wait_until(lambda: shop.order(order["order_id"])["refunded"] == 4500, "the refund")
        assert gauge(cluster, cluster.url, "webhooks_unmatched_total") == 0
