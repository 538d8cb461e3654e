"""`holdfast draw beacon`, with a relay on this machine that stands in for drand."""

import datetime
import hashlib
import http.server
import json
import threading
import time

import pytest
from cluster import wait_until
from commands import PROGRAMS, attempt, run, running

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
GENESIS = 1692803367
SIGNATURE = b"signature"
VALUE = hashlib.sha256(SIGNATURE).hexdigest()


class Relay(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests.append((self.path.split("/")[1], self.headers["Authorization"]))
        if self.path.startswith("/down/"):
            self.send_error(503)
            return
        fields = {"signature": SIGNATURE.hex(), "randomness": VALUE}
        body = json.dumps(fields | {"round": int(self.path.rpartition("/")[2])}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def courier(cluster):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Relay) as relay:
        relay.requests = []
        url = f"http://127.0.0.1:{relay.server_port}"
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        yield [PROGRAMS / "holdfast", "draw", "beacon", "--url", cluster.url, "--key-file",
               cluster.folder / "admin-key", "--drand", f"{url}/down", "--drand", f"{url}/up"]
        relay.shutdown()
    assert relay.requests == [("down", None), ("up", None)], "one try, and once for both draws"


def open_lobbies(cluster, name):
    """A waiting room and a ballot, whose sale opens now. Their round appears a little later."""
    event = cluster.make_event(name, HALL, {"S": 100}, on_sale_at="2086-01-01T00:00:00Z")
    terms = {"state": "open", "beacon": {
        "chain": "drand-quicknet", "round": (int(time.time()) - GENESIS) // 3 + 4}}
    cluster.ask("PUT", f"/events/{event}/queue", terms | {"draw": True})
    cluster.ask("PUT", f"/events/{event}/wishes", terms | {"order": "lot"})
    cluster.ask("POST", f"/events/{event}/queue", {"user_id": "ann"})
    cluster.ask("POST", f"/events/{event}/wishes", {"user_id": "ann", "pick": {"quantity": 1}})
    saved = cluster.ask("GET", f"/events/{event}/wishes")
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")
    cluster.ask("PATCH", f"/events/{event}", {"on_sale_at": now})
    return event, saved


def have_values(cluster, event):
    draws = [cluster.ask("GET", f"/events/{event}/{name}")["draw"] for name in ("queue", "wishes")]
    return all(draw["beacon"].get("value") == VALUE for draw in draws)


def test_command_serves_one_event(cluster, courier, tmp_path):
    event, saved = open_lobbies(cluster, "One")
    run(*courier, event)
    wait_until(lambda: have_values(cluster, event), "the values")
    wait_until(lambda: cluster.ask("GET", f"/events/{event}/wishes")["ballot"]["ended_at"])
    for change, finding in [({"wishes": 2}, "more than the list"), ({"hall_digest": "00"}, "hall")]:
        (tmp_path / "saved").write_text(json.dumps(saved | change))
        check = attempt(
            PROGRAMS / "holdfast", "ballot", "check", cluster.url, event, "--value", VALUE,
            "--saved", tmp_path / "saved", "--key-file", cluster.folder / "admin-key")
        assert any(finding in line and "WRONG" in line for line in check.stdout.splitlines())


def test_command_without_an_event_serves_all(cluster, courier):
    event, _ = open_lobbies(cluster, "All")
    with running(*courier):
        wait_until(lambda: have_values(cluster, event), "the values")


def test_ballot_that_was_off_until_its_beacon_is_unproven_but_not_wrong(cluster):
    event = cluster.make_event("Off", HALL, {"S": 100}, on_sale_at="2086-01-01T00:00:00Z")
    path, opening = f"/events/{event}/wishes", int(time.time()) - 60
    beacon = {"chain": "drand-quicknet", "round": (opening - GENESIS) // 3 + 4}
    cluster.ask("PUT", path, {"state": "open", "order": "lot", "beacon": beacon})
    cluster.ask("POST", path, {"user_id": "ann", "pick": {"quantity": 1}})
    cluster.ask("PUT", path, {"state": "off"})
    cluster.ask("PATCH", f"/events/{event}", {
        "on_sale_at": datetime.datetime.fromtimestamp(opening, datetime.UTC).isoformat()})
    cluster.ask("PUT", path, {"state": "open", "beacon": {"value": VALUE}})
    wait_until(lambda: cluster.ask("GET", path).get("ballot", {}).get("ended_at"))
    check = attempt(PROGRAMS / "holdfast", "ballot", "check", cluster.url, event, "--value", VALUE,
                    "--key-file", cluster.folder / "admin-key")
    assert check.returncode == 3 and "switched off" in check.stdout, check.stdout
