"""`holdfast dev`: its process, its folder and its clock."""

import base64
import contextlib
import http.client
import json
import os
import pty
import re
import signal
import socket
import subprocess
import threading
import time
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime

import pytest
from cluster import ROOT, wait_until
from commands import HOLDFAST, attempt, run, running
from dev import DAY, HALL, HOUR, dev_node
from holdfast import Client, Problem, sign_token
from ports import free_port
from receiver import Receiver

YEAR = 365 * DAY
CASH = {"method": "cash", "reference": "R-1", "amount": 4500, "currency": "EUR"}


@pytest.fixture(scope="module")
def dev():
    with dev_node("--payments", "simulated") as node:
        yield node


def refusal(call, *arguments, **fields):
    with pytest.raises(Problem) as raised:
        call(*arguments, **fields)
    return raised.value


def send(dev, method, path, headers=None, body=None):
    with contextlib.closing(http.client.HTTPConnection(dev.url.removeprefix("http://"))) as link:
        link.request(method, path, body, headers or {})
        answer = link.getresponse()
        answer.text = answer.read().decode()
        return answer


# The process


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_ends_open_requests_and_removes_the_files(tmp_path, stop):
    with dev_node(env=os.environ | {"TMPDIR": str(tmp_path)}) as dev:
        assert list(dev.line) == ["url", "keys"] and list(dev.keys) == ["admin", "seller", "buyer"]
        assert re.fullmatch(r"http://127\.0\.0\.1:\d+", dev.url) and list(tmp_path.iterdir())
        assert send(dev, "GET", "/readyz").status == 200
        assert refusal(dev.buy, dev.event(), payment_token="tok_visa").status == 422
        assert refusal(Client([dev.url]).hold, dev.event(), key="k", user_id="ann").status == 401
        with socket.create_connection(("127.0.0.1", dev.url.split(":")[-1])) as unfinished:
            unfinished.sendall(b"POST /venues HTTP/1.1\r\n")
            dev.process.send_signal(stop)
            assert (dev.process.wait(), dev.process.stdout.read()) == (0, b"")
    assert not list(tmp_path.iterdir())


@pytest.mark.timing
def test_it_is_ready_within_a_second_and_stops_at_once():
    receiver, start = f"http://127.0.0.1:{free_port()}", time.monotonic()
    with dev_node("--payments", "simulated", "--webhooks", receiver) as dev:
        ready = time.monotonic()
        dev.stop()
        print(f"ready in {ready - start:.3f} s, stopped in {time.monotonic() - ready:.3f} s")
        assert ready - start < 1 and time.monotonic() - ready < 0.5


def test_a_terminal_gets_the_keys_as_text():
    reader, terminal = pty.openpty()
    with running(HOLDFAST, "dev", "--port", 0, stdout=terminal) as process, open(reader) as screen:
        os.close(terminal)
        text = "".join(screen.readline() for _ in range(7))
        process.terminate()
        process.wait()
    assert "is ready at http://127.0.0.1:" in text and re.search(r"hook-secret +whsec_", text)


def test_each_request_is_logged_and_an_unread_log_stops_nothing():
    with dev_node(stderr=subprocess.PIPE) as dev:
        dev.admin.call("POST", "/dev/clock", {"advance_seconds": 1},
                       headers={"X-Request-Id": "r-1"})
        line = next(line for line in dev.process.stderr if b"r-1" in line)
        assert b"/dev/clock" in line and dev.keys["admin"].encode() not in line
        # These lines are several times what a pipe holds.
        for _ in range(1000):
            dev.admin.call("GET", "/healthz")
        dev.stop()


@pytest.mark.parametrize("words", [["--port", "65536"], ["--payments", "stripe"], ["--dir", ""],
                                   ["--webhooks", "shop"], ["--host", ""]])
def test_a_bad_option_is_named(words):
    done = attempt(HOLDFAST, "dev", *words)
    assert done.returncode == 2 and words[0] in done.stdout


def test_a_port_in_use_is_refused(dev):
    done = attempt(HOLDFAST, "dev", "--port", dev.url.split(":")[-1])
    assert done.returncode == 1 and "0 takes a free port" in done.stdout


def test_it_runs_as_a_containers_first_process(tmp_path):
    """Like the image, this has no root, no home, no variables, and only /tmp to write to."""
    if os.geteuid() or attempt("unshare", "--pid", "--fork", "true").returncode:
        pytest.skip("needs root and namespaces")
    container = """mount -t tmpfs tmpfs /tmp; exec 9<"$0"; mount -o remount,bind,ro /
        exec env -i -C / setpriv --reuid 10001 --regid 10001 --clear-groups /proc/self/fd/9 "$@" """
    before = ("unshare", "--pid", "--fork", "--mount-proc", "sh", "-ec", container)
    guide = (ROOT / "Sources/Documentation/Guides/TestYourShop.md").read_text()
    words = re.search("docker run .* holdfast holdfast dev (.*)", guide)[1].split()
    with dev_node(*words, "--payments", "simulated", before=before) as dev:
        other_address = Client([dev.url.replace("127.0.0.1", "127.0.0.2")], dev.keys["admin"])
        order = dev.buy(dev.event(), payment_token="tok_visa")
        assert other_address.order(order["order_id"])["status"] == "confirmed"
        with open(f"/proc/{dev.process.pid}/task/{dev.process.pid}/children") as children:
            os.kill(int(children.read()), signal.SIGTERM)
        assert dev.process.wait() == 0


def test_a_hold_needs_a_key_also_if_payments_are_simulated(dev):
    assert refusal(Client([dev.url]).hold, dev.event(), key="k", user_id="ann").status == 401


def test_a_terminal_gets_a_link_with_which_the_buyers_page_sells():
    reader, terminal = pty.openpty()
    command = [HOLDFAST, "dev", "--port", 0, "--payments", "simulated"]
    with running(*command, stdout=terminal) as process, open(reader) as screen:
        os.close(terminal)
        text = "".join(screen.readline() for _ in range(10))
        link = re.search(r"(http://\S+)/#token/(\S+)", screen.readline())
        assert link
        admin = Client([link[1]], re.search(r"admin-key +(\S+)", text)[1])
        venue = admin.call("POST", "/venues", {"name": "Globe", "sections": HALL}, key="v").json
        terms = {"name": "Lear", "venue_id": venue["venue_id"], "starts_at": "2099-01-16T19:30:00Z",
                 "currency": "EUR", "prices": {"*": 4500}}
        event = admin.call("POST", "/events", terms, key="e").json["event_id"]
        buyer = Client([link[1]], link[2])
        assert buyer.payment_form(event)["provider"] == "simulated"
        hold = buyer.hold(event, key="k", pick={"quantity": 1})
        order = buyer.buy(hold["hold_id"], key="k", payment_token="tok_visa")
        process.terminate()
        process.wait()
    assert order["status"] == "confirmed"


def test_one_user_has_no_rate_limit(dev):
    event = dev.event()
    for _ in range(30):
        answer = dev.buyer.call("POST", f"/events/{event}/reservations", {
            "client_reservation_id": os.urandom(8).hex(), "user_id": "ann",
            "pick": {"quantity": 1}})
        assert "ratelimit" not in {name.lower() for name in answer.headers}


@pytest.mark.parametrize(("origin", "is_allowed"), [
    ("http://localhost:5173", True), ("http://127.0.0.1:3000", True), ("https://localhost", True),
    ("http://[::1]:8000", True), ("http://localhost.example.org", False), ("null", False)])
def test_only_pages_on_localhost_may_call(dev, origin, is_allowed):
    headers = {"Origin": origin, "Access-Control-Request-Method": "POST"}
    for call in ["OPTIONS /events/evt_1/reservations", "GET /events", "GET /pages/buyer/embed.js"]:
        allowed = send(dev, *call.split(), headers).getheader("Access-Control-Allow-Origin")
        assert allowed == (origin if is_allowed else None)


# The folder


def test_a_restart_keeps_keys_data_and_clock(tmp_path):
    folder = tmp_path / "new/dev"
    with dev_node("--dir", folder) as first:
        first.advance(YEAR)
        hold = first.hold(first.event())
        assert "is locked" in attempt(HOLDFAST, "dev", "--port", 0, "--dir", folder).stdout
        first.process.kill()
    with dev_node("--dir", folder) as dev:
        assert dev.keys == first.keys and dev.buyer.read_hold(hold["hold_id"])["status"] == "held"
        assert dev.advance(600) > datetime.fromisoformat(hold["expires_at"])
        assert dev.buyer.read_hold(hold["hold_id"])["status"] == "expired"
        assert dev.ask("GET", "/readyz") == {"status": "ready"}


def test_a_start_removes_the_temporary_folders_of_killed_nodes_only(tmp_path):
    env = os.environ | {"TMPDIR": str(tmp_path)}
    with dev_node(env=env) as alive:
        [in_use] = tmp_path.iterdir()
        with dev_node(env=env) as killed:
            killed.process.kill()
        [adopted] = set(tmp_path.iterdir()) - {in_use}
        with dev_node("--dir", adopted, env=env) as killed:
            killed.process.kill()
        with dev_node(env=env) as killed:
            killed.process.kill()
        with dev_node(env=env):
            pass
        assert set(tmp_path.iterdir()) == {in_use, adopted} and alive.event()


def test_only_one_of_several_starts_writes_to_a_new_folder(tmp_path):
    words = [HOLDFAST, "dev", "--port", 0, "--dir", tmp_path / "dev"]
    with contextlib.ExitStack() as stack:
        starts = [stack.enter_context(running(*words, stdout=subprocess.PIPE,
                                              stderr=subprocess.PIPE)) for _ in range(4)]
        lines = {process: process.stdout.readline() for process in starts}
        [keys] = [json.loads(line)["keys"] for line in lines.values() if line]
        assert (tmp_path / "dev/admin-key").read_text().strip() == keys["admin"]
        assert all(line or b"is locked" in process.stderr.read() for process, line in lines.items())


def test_dev_and_real_nodes_refuse_each_others_folders(tmp_path):
    run(HOLDFAST, "new-cluster", "--dir", tmp_path / "site", "--node", "127.0.0.1")
    [config] = tmp_path.rglob("node.json")
    text, count = re.subn(r'(?<="data_dir": )".*"', '"data"', config.read_text())
    assert count == 1
    config.write_text(text)
    run(HOLDFAST, "init", "--config", config)
    [identity] = tmp_path.rglob("identity")
    files = sorted(tmp_path.rglob("*"))
    for folder in (identity.parent, identity.parent.parent, tmp_path / "site"):
        done = attempt(HOLDFAST, "dev", "--port", 0, "--dir", folder)
        assert done.returncode == 1 and "may belong to a real node" in done.stdout
    assert sorted(tmp_path.rglob("*")) == files

    identity.parent.rename(tmp_path / "real")
    with dev_node("--dir", identity.parent) as dev:
        dev.stop()
    for command in ("serve", "check", "init"):
        done = attempt(HOLDFAST, command, "--config", config)
        assert done.returncode == 1 and "was made by `holdfast dev`" in done.stdout


# The clock


def test_other_nodes_have_no_clock(start_cluster):
    cluster = start_cluster(node_count=1)
    for key in (cluster.key, None):
        call = Client([cluster.url], key).call
        assert refusal(call, "POST", "/dev/clock", {"advance_seconds": 1}).status == 404
    assert "/dev/clock" not in str(cluster.ask("GET", "/openapi.json")["paths"])


def test_only_the_admin_advances_the_clock(dev):
    clients = [Client([dev.url]), dev.buyer, dev.seller]
    assert [refusal(client.call, "POST", "/dev/clock", {"advance_seconds": 1}).status
            for client in clients] == [401, 403, 403]


@pytest.mark.parametrize("seconds", [-1, 2**63, 10**30, 51 * YEAR, 1.5, "soon", None])
def test_a_bad_number_of_seconds_is_refused(dev, seconds):
    problem = refusal(dev.advance, seconds)
    assert problem.status == 400 and "advance_seconds" in str(problem.body)


def test_a_repeated_call_advances_the_clock_once(dev):
    start = dev.advance(0)
    headers = {"Authorization": f"Bearer {dev.keys['admin']}", "Holdfast-Call": "call-1"}
    for _ in range(2):
        answer = send(dev, "POST", "/dev/clock", headers, json.dumps({"advance_seconds": DAY}))
    assert (dev.advance(0) - start).days == 1
    assert parsedate_to_datetime(answer.getheader("Date")) > start + timedelta(hours=23)


def test_holds_expire_and_the_map_shows_it(dev):
    event = dev.event()
    holds = [dev.hold(event) for _ in range(3)]
    dev.advance(60)
    assert dev.buyer.seat_map(event)["availability"]["counts"]["held"] == 3
    dev.advance(540)
    assert dev.buyer.seat_map(event)["availability"]["counts"]["held"] == 0
    assert {dev.buyer.read_hold(hold["hold_id"])["status"] for hold in holds} == {"expired"}


def test_the_deadlines_of_sellers_payments_pass(dev):
    event = dev.event()
    limited, unlimited, later = (
        dev.buy(event, paying=terms) for terms in ({"seconds": 600}, {}, {"reservation": True}))
    cursor = dev.ask("GET", "/changes?after=latest")["next"]
    dev.advance(DAY)
    assert [dev.status(one) for one in (limited, unlimited, later)] == ["failed", *["pending"] * 2]
    dev.advance(10 * DAY)
    assert dev.status(later) == "failed"
    assert [change["payment_id"] for change in dev.ask("GET", f"/changes?after={cursor}")["data"]
            if change["type"] == "payment.overdue"] == [unlimited["payment"]["payment_id"]]


def test_the_provider_follows_the_clock(dev):
    event = dev.event()
    slow = dev.buy(event, payment_token="tok_slow_100000")
    abandoned = dev.buy(event, payment_token="tok_3ds")
    assert [dev.status(slow), dev.status(abandoned)] == ["pending", "pending"]
    dev.advance(100)
    assert [dev.status(slow), dev.status(abandoned)] == ["confirmed", "pending"]
    dev.advance(600)
    assert dev.status(abandoned) == "failed"


def test_a_scheduled_cancellation_refunds_its_orders(dev):
    event = dev.event()
    orders = [dev.buy(event, payment_token="tok_visa") for _ in range(20)]
    dev.ask("PATCH", f"/events/{event}", {"cancel_at": dev.later(HOUR)})
    dev.advance(HOUR)
    assert dev.admin.owed_refunds() == []
    assert {dev.status(order) for order in orders} == {"cancelled"}


def test_the_clients_benchmark_keeps_its_holds_through_a_stall(dev, tmp_path):
    (tmp_path / "key").write_text(dev.keys["admin"])
    event = run(ROOT / "scripts/parts/bench/shop.py", "event", dev.url, tmp_path / "key",
                env=os.environ | {"PYTHONPATH": str(ROOT / "Sources/Clients/python")})
    hold = dev.hold(event.strip())
    dev.advance(60)
    assert dev.buyer.read_hold(hold["hold_id"])["status"] == "held"


def test_cancel_in_counts_from_the_nodes_clock(dev, tmp_path):
    dev.advance(DAY)
    event = dev.event()
    (tmp_path / "key").write_text(dev.keys["admin"])
    before = dev.advance(0).replace(microsecond=0)
    answer = run(HOLDFAST, "event", "cancel", event, "--in", 10, "--json", "--url", dev.url,
                 "--key-file", tmp_path / "key")
    start = datetime.fromisoformat(json.loads(answer)["cancel_at"]) - timedelta(minutes=10)
    assert before - timedelta(seconds=1) <= start <= dev.advance(0)


def test_slow_refunds_that_were_due_before_an_advance_end_during_it(dev):
    event = dev.event()
    for _ in range(20):
        dev.buy(event, payment_token="tok_refund_slow_60000")
    dev.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
    dev.advance(60)
    assert dev.admin.owed_refunds() == []


def test_a_sale_opens_and_its_waiting_room_admits_at_its_rate(dev):
    event = dev.event(on_sale_at=dev.later(DAY))
    assert refusal(dev.hold, event).code == "not_on_sale"
    room = {"state": "open", "rate_per_second": 1, "active_max": 10}
    dev.ask("PUT", f"/events/{event}/queue", room)
    for user in range(25):
        dev.buyer.join_queue(event, f"user-{user}")
    dev.advance(DAY + 60)
    assert dev.buyer.waiting_room(event)["serving"] == 10
    dev.advance(600)
    assert dev.buyer.waiting_room(event)["serving"] == 20
    dev.ask("PUT", f"/events/{event}/queue", {"state": "paused"})
    dev.advance(YEAR)


def test_events_are_archived_and_their_books_are_kept_and_the_node_stays_healthy():
    with dev_node() as dev:
        event = dev.event()
        order = dev.buy(event, paid=CASH)
        dev.advance(41 * DAY)
        assert refusal(dev.buyer.seat_map, event).code == "event_archived"
        assert dev.status(order) == "confirmed"
        dev.advance(49 * YEAR)
        assert dev.status(order) == "confirmed"
        assert [row["amount"] for row in dev.ask("GET", "/ledger")["data"]] == [4500]
        assert "must be at most" in str(refusal(dev.advance, YEAR).body)
        assert dev.status(dev.buy(dev.event(), paid=CASH)) == "confirmed"
        assert dev.ask("GET", "/readyz") == {"status": "ready"}
        assert send(dev, "GET", "/health").status == 200


def test_the_clock_advances_while_others_write(dev):
    event, is_over = dev.event(starts_at=dev.later(YEAR)), threading.Event()
    past = dev.event()

    def keep_holding():
        while not is_over.is_set():
            with contextlib.suppress(Problem):  # The hold may expire in between.
                dev.buyer.release(dev.hold(event)["hold_id"])

    writers = [threading.Thread(target=keep_holding) for _ in range(3)]
    for writer in writers:
        writer.start()
    try:
        dev.advance(41 * DAY)
        assert refusal(dev.buyer.seat_map, past).code == "event_archived"
    finally:
        is_over.set()
        for writer in writers:
            writer.join()


def test_keys_expire_by_the_clock_but_tokens_keep_real_time(dev):
    terms = {"name": "temporary", "role": "buyer", "expires_at": dev.later(HOUR)}
    keyed = Client([dev.url], dev.ask("POST", "/keys", terms)["key"])
    signed = Client([dev.url], sign_token(dev.keys["buyer"], kid="dev", user_id="ben"))
    event = dev.event()
    dev.advance(DAY)
    assert refusal(keyed.hold, event, key="a", user_id="cy", pick={"quantity": 1}).status == 401
    assert signed.hold(event, key="b", pick={"quantity": 1})["user_id"] == "ben"


def test_webhooks_keep_real_signatures_and_survive_jumps_and_restarts(tmp_path):
    def sell_and_await(dev):
        order = dev.buy(dev.event(), paid=CASH)
        dev.advance(30 * DAY)
        receiver.rejected.clear()
        wait_until(lambda: order["order_id"] in str(receiver.messages), "the order's webhook")

    with Receiver(("127.0.0.1", 0), "").serving() as receiver:
        words = ["--dir", tmp_path, "--webhooks", f"http://127.0.0.1:{receiver.server_port}/hooks"]
        for _ in range(2):
            receiver.rejected.add("order.confirmed")
            with dev_node(*words) as dev:
                receiver.secret = "whsec_" + base64.b64encode(dev.keys["seller"].encode()).decode()
                assert (tmp_path / "hook-secret").read_text().strip() == receiver.secret
                sell_and_await(dev)
    assert datetime.fromisoformat(receiver.messages[-1]["timestamp"]) > datetime.now(UTC)


def test_an_advance_answers_after_its_webhooks(tmp_path):
    with Receiver(("127.0.0.1", 0), "").serving() as receiver, dev_node(
            "--dir", tmp_path, "--webhooks", f"http://127.0.0.1:{receiver.server_port}/") as dev:
        receiver.secret = (tmp_path / "hook-secret").read_text().strip()
        event = dev.event()
        for count in (5, 10):
            for _ in range(5):
                dev.buy(event, paying={})
            dev.advance(DAY)
            assert [one["type"] for one in receiver.messages].count("payment.overdue") == count


def test_the_sender_of_webhooks_reports_no_failure_at_a_stop(tmp_path):
    with (tmp_path / "log").open("w") as log, dev_node(
            "--webhooks", f"http://127.0.0.1:{free_port()}/", stderr=log) as dev:
        dev.advance(0)
    assert '"stopped"' in (tmp_path / "log").read_text().splitlines()[-1]


@pytest.mark.slow
def test_a_silent_receiver_does_not_fail_an_advance():
    with socket.create_server(("127.0.0.1", 0)) as silent, dev_node(
            "--webhooks", f"http://127.0.0.1:{silent.getsockname()[1]}/") as dev:
        hold = dev.hold(dev.event())
        dev.advance(600)
        assert dev.buyer.read_hold(hold["hold_id"])["status"] == "expired"
