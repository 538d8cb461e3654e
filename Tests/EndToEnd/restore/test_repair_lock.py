"""While a restored cluster has the repair's key, it serves only the repair and the door."""

import json
import re
import urllib.error
import urllib.request

import pytest
from backups import restore, restore_cluster
from cluster import ROOT, Cluster, wait_until
from commands import HOLDFAST, run

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
PAID = {"method": "card", "reference": "ch_1", "amount": 1000, "currency": "EUR"}


def send(node, key, method, path, body=None, **headers):
    """Makes one attempt. Returns its status and its JSON."""
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    headers |= {"Content-Type": "application/json"}
    if key:
        headers["Authorization"] = f"Bearer {key}"
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(node + path, data, headers, method=method)
    try:
        with urllib.request.urlopen(request) as response:
            return response.status, json.loads(response.read()) if is_json(response) else {}
    except urllib.error.HTTPError as error:
        return error.code, json.loads(error.read())


def is_json(response):
    return "json" in response.headers.get("Content-Type", "")


def sell(shop, key, seat, **headers):
    hold = {"client_reservation_id": seat, "user_id": "ann", "seat_ids": [seat]}
    path = f"/events/{shop.event}/reservations"
    held = send(shop.url, key, "POST", path, hold, **headers)[1]["hold_id"]
    commit = {"idempotency_key": seat, "paid": PAID}
    return send(shop.url, key, "POST", f"/reservations/{held}/commit", commit, **headers)[1]


def await_nodes(shop):
    for number in shop.numbers:
        shop.await_ready(number)


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    """A cluster under repair, with one order from before the restore."""
    folder = tmp_path_factory.mktemp("lock")
    with Cluster(folder / "cluster") as shop:
        shop.event = shop.make_event("Show", HALL, {"S": 1000})
        shop.keys = {
            role: shop.ask("POST", "/keys", {"name": role, "role": role})["key"]
            for role in ["seller", "door", "organizer", "buyer"]
        }
        shop.order = sell(shop, shop.keys["seller"], "S-A-1")
        shop.backup, shop.key_file = folder / "backup", folder / "repair-key"
        run(HOLDFAST, "backup", shop.url, "--to", shop.backup,
            "--key-file", shop.folder / "admin-key")
        restore_cluster(shop, shop.backup, "--open", "--repair", shop.key_file)
        shop.keys["repair"] = shop.key_file.read_text().strip()
        await_nodes(shop)
        yield shop


def test_a_repair_ends_only_when_its_key_is_revoked(shop):
    seller, door, repair = (shop.keys[name] for name in ["seller", "door", "repair"])
    assert shop.key_file.stat().st_mode & 0o077 == 0
    page = (ROOT / "Sources/Documentation/Reference/API/Calls.md").read_text()
    routes = re.findall(r"\n\| `([A-Z]+) (/(?:ev|res|ord|pay|led|ch|us|ven)\S+)`", page)
    served = {
        f"{method} {path}" for method, path in routes if "admissions" not in path
        and send(shop.url, shop.key, method, re.sub("{.*?}", "x", path))[0] != 503
    }
    assert len(routes) > 40
    public_reads = re.compile("GET /events/{id}/(queue|wishes|certificates)")
    assert {route for route in served if not public_reads.match(route)} == {
        "POST /payments/webhooks/{provider}", "POST /payments/window/return",
        "GET /events", "GET /events/{id}", "GET /venues/{id}"}

    shop.do("kill", "1")
    shop.do("start", "1")
    await_nodes(shop)
    for node in shop.nodes:
        for key, path in [(seller, "/changes"), (seller, "/ledger/owed"), (None, "/payment-form")]:
            status, problem = send(node, key, "GET", path)
            assert (status, problem["code"]) == (503, "not_ready")
    problems = send(shop.url, shop.key, "GET", "/health")[1]["problems"]
    assert "under_repair" in [problem["code"] for problem in problems]

    # A guest opens their ticket, and the door admits them.
    order = send(shop.url, None, "GET", f"/orders/{shop.order['order_id']}")[1]
    scan = {"code": order["tickets"][0]["code"]}
    admitted = send(shop.url, door, "POST", f"/events/{shop.event}/admissions", scan)
    assert admitted[0] == 200, admitted

    # The door's page reads its show with any key that may admit guests.
    venue = send(shop.url, door, "GET", f"/events/{shop.event}")[1]["venue_id"]
    for path in ["/events?listed=any", f"/events/{shop.event}", f"/venues/{venue}"]:
        statuses = {role: send(shop.url, key, "GET", path)[0] for role, key in shop.keys.items()}
        assert statuses == {
            "door": 200, "organizer": 200, "repair": 200, "seller": 503, "buyer": 503}
    assert send(shop.url, shop.keys["organizer"], "GET", f"/orders/{order['order_id']}")[0] == 503

    own = sell(shop, repair, "S-A-2")
    honoured = sell(shop, repair, "S-A-3", Holdfast_Seller="seller")
    assert send(shop.url, repair, "GET", "/changes", Holdfast_Seller="x" * 999)[0] == 400

    (key,) = [key for key in shop.ask("GET", "/keys")["data"] if key.get("repair")]
    assert send(shop.url, repair, "DELETE", f"/keys/{key['key_id']}")[0] == 204
    for node in shop.nodes:
        wait_until(lambda node=node: send(node, seller, "GET", "/changes")[0] == 200)
    assert send(shop.url, repair, "GET", "/changes")[0] == 401
    cancel = "/orders/{order_id}/cancel".format
    assert send(shop.url, seller, "POST", cancel(**own), {}, Holdfast_Seller="repair")[0] == 403
    assert send(shop.url, seller, "POST", cancel(**honoured), {})[0] == 200


def test_a_restore_refuses_a_file_that_has_no_repair_key(shop):
    data, done = restore(shop, shop.backup, "--repair", shop.folder / "admin-key")
    assert done.returncode == 1 and "has no repair's key" in done.stdout
    assert not data.exists()
