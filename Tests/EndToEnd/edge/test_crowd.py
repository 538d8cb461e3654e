"""A crowd opens seat maps at a shop on one machine, over HTTP/2 and TLS as browsers do."""

import contextlib
import hmac
import json
import resource
import signal
import socket
import ssl
import time
from pathlib import Path

import pytest
from client import Client
from cluster import PATIENCE_SECONDS, wait_until
from commands import PROGRAMS, require, run, running
from ports import free_port
from shop_files import STRIPE, Shop

# Frame types and flags of RFC 9113.
DATA, HEADERS, SETTINGS = 0, 1, 4
END_STREAM_AND_HEADERS = 5
TLS = ssl._create_unverified_context()
TLS.set_alpn_protocols(["h2"])


class Visitor:
    """One connection from an address of its own. It reads only bodies, so it needs no HPACK."""

    def __init__(self, port, number):
        source = (f"127.1.{number // 250}.{number % 250 + 1}", 0)
        plain = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS, source)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with TLS.wrap_socket(plain) as connection:
            self.file = connection.makefile("rwb")
        self.file.write(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.send(SETTINGS, 0, 0, b"")
        self.stream = -1

    def send(self, kind, flags, stream, payload):
        self.file.write(len(payload).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4))
        self.file.write(payload)
        self.file.flush()

    def get(self, path):
        """Returns the first part of the body."""
        self.stream += 2
        fields = {":method": "GET", ":scheme": "https", ":authority": "shop", ":path": path}
        block = "".join(f"\0{len(key):c}{key}{len(text):c}{text}" for key, text in fields.items())
        self.send(HEADERS, END_STREAM_AND_HEADERS, self.stream, block.encode())
        return self.read()

    def read(self):
        while head := self.file.read(9):
            payload = self.file.read(int.from_bytes(head[:3]))
            if head[3] == DATA and int.from_bytes(head[5:]) == self.stream:
                return payload
        raise AssertionError("the edge has closed the connection")

    def await_change(self):
        text = b""
        while b"event: seats" not in text:
            text += self.read()


@contextlib.contextmanager
def open_shop(folder, files_max):
    """Raises the limits while nginx already serves the shop, as an upgrade does."""
    shop = Shop(folder, *STRIPE, files_max=files_max)
    address = f"127.0.0.1:{free_port()}"
    stripe = [PROGRAMS / "holdfast-stand-in", "stripe", "--listen", address]
    for flag, name, secret in [
        ("--key-file", "key", "sk_live_1"),
        ("--webhook-secret-file", "provider-secret", "whsec_1"),
    ]:
        (file := folder / "shop/etc/holdfast-payments" / name).touch(0o600)
        file.write_text(secret)
        stripe += [flag, file]
    with (
        running(*stripe, "--dir", folder / "stripe"),
        shop.running_node("--provider-url", f"http://{address}"),
        shop.running_nginx() as master,
    ):
        old_worker = worker_of(master)
        assert shop.raise_limits().returncode == 0
        master.send_signal(signal.SIGHUP)
        wait_until(lambda: not old_worker.exists(), "the reload")
        yield shop, master


def worker_of(master):
    require("pgrep", "procps")
    return Path("/proc", run("pgrep", "-P", master.pid, "-f", "worker process").strip())


def buy_scan_and_notify(shop, event, seat):
    def post(path, body, **headers):
        status, _, answer = Client(shop.port).call("POST", path, body, **headers)
        assert status in (200, 201, 202, 204), (path, status, answer)
        return json.loads(answer or "{}")

    hold = {"client_reservation_id": seat, "user_id": seat, "seat_ids": [seat]}
    path = f"/reservations/{post(f'/events/{event}/reservations', hold)['hold_id']}/commit"
    payment = {"payment_token": "pm_card_visa", "idempotency_key": seat}
    wait_until(lambda: post(path, payment)["status"] == "confirmed", "the payment")
    order = shop.ask("GET", f"/orders/{post(path, payment)['order_id']}")
    scan = {"code": order["tickets"][0]["code"]}
    key = f"Bearer {shop.key}"
    post(f"/events/{event}/admissions", scan, Authorization=key, Idempotency_Key=seat)
    notice = json.dumps({"id": "evt_1", "type": "customer.created", "data": {"object": {}}})
    now = int(time.time())
    signature = hmac.new(b"whsec_1", f"{now}.{notice}".encode(), "sha256").hexdigest()
    post("/webhooks", notice, Stripe_Signature=f"t={now},v1={signature}")


# The largest crowd needs more connections than nginx has, so it must close idle ones.
@pytest.mark.parametrize(
    ("files_max", "streams_max", "crowds"),
    [(1500, 468, [600]), pytest.param(20_000, 6144, [5000, 15_000], marks=pytest.mark.timing)],
)
def test_open_seat_maps_stop_no_purchase_scan_or_webhook(tmp_path, files_max, streams_max, crowds):
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    with open_shop(tmp_path, files_max) as (shop, master):
        event, visitors = shop.make_event(), []
        stream = f"/events/{event}/stream"
        for seat, crowd in enumerate(crowds, 1):
            for number in range(len(visitors), crowd):
                visitors.append(visitor := Visitor(shop.port, number))
                seats = visitor.get(f"/events/{event}/seatmap?include=availability")
                assert event.encode() in seats, number
                answer = visitor.get(stream)
                code = json.loads(answer)["code"] if answer.startswith(b"{") else None
                assert code == (None if number < streams_max else "overloaded"), number
            start = time.monotonic()
            buy_scan_and_notify(shop, event, f"S-A-{seat}")
            seconds = time.monotonic() - start
            for visitor in visitors[:streams_max]:
                visitor.await_change()
            pages = int((worker_of(master) / "statm").read_text().split()[1])
            memory = pages * resource.getpagesize() >> 20
            print(f"{crowd} maps: bought, scanned, notified in {seconds:.2f} s; nginx {memory} MiB")

        status, headers, _ = Client(shop.port).call("GET", stream)
        assert (status, headers["Retry-After"]) == (503, "10")
        visitors[0].file.close()
        wait_until(lambda: b"overloaded" not in Visitor(shop.port, 0).get(stream), "a free place")
    assert "Too many open files" not in (tmp_path / "error.log").read_text()
