#!/usr/bin/env python3
"""Usage: scripts/check-webhooks [--help] [--base-port P]

Tests `holdfast webhooks` over HTTPS against the official Standard Webhooks library, which comes
from PyPI into a temporary folder. During a sale, the receiver rejects some deliveries, and the
command and the leader are killed. Takes less than a minute.

  --base-port P   default 8900: the cluster's, as for scripts/cluster. The receiver is on P+11

With HOLDFAST_BINARY set, the script uses it and builds nothing. Exits with 0 if all checks pass,
and with 77 if this machine can't install the library or make a mount namespace."""

import argparse
import base64
import contextlib
import itertools
import json
import os
import signal
import socket
import subprocess
import sys
import sysconfig
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
os.environ.setdefault("HOLDFAST_BUILD", "release")
sys.path += [str(ROOT / part)
             for part in ("scripts/clients-parts", "scripts/pages-parts", "Sources/Clients")]
# ruff: noqa: E402
from cluster import Cluster
from commands import attempt, cannot, make_certificate, step
from sale import HALL, PRICE, TIMEOUT_SECONDS, kill_leader
from wire import Request, Server, answer

LIBRARY, BUYERS = "standardwebhooks==1.4.2", 12
SECRET, OTHER_SECRET = (f"whsec_{base64.b64encode(os.urandom(32)).decode()}" for _ in range(2))
# By the number of the delivery, from 0. The command is killed while it waits for STALLED's answer.
REJECTIONS, STALLED = {0: 500, 3: 401, 9: 500}, 6
# Foundation ignores SSL_CERT_FILE, so the command gets a mount namespace in which the receiver's
# certificate replaces the machine's list. Each program replaces the last, so the pid stays.
TRUSTING = ["unshare", "--mount", *(["--map-root-user"] if os.geteuid() else []), "sh", "-c",
            'mount --bind certificate.pem /etc/ssl/certs/ca-certificates.crt && exec "$@"', "-"]


def install_library(folder: Path) -> None:
    if (attempt(sys.executable, "-m", "venv", folder).returncode or attempt(
            folder / "bin" / "python3", "-m", "pip", "install", "-q", LIBRARY).returncode):
        cannot(f"{LIBRARY} can't be installed in a virtual environment")
    sys.path.insert(0, sysconfig.get_path("purelib", "venv", {"base": folder}))


def is_signed(request: Request, secret: str) -> bool:
    from standardwebhooks import Webhook, WebhookVerificationError

    with contextlib.suppress(WebhookVerificationError):
        Webhook(secret).verify(request.body, request.headers)
        return True
    return False


class Receiver:
    def __init__(self) -> None:
        self.deliveries: list[Request] = []
        self.has_bad_signature, self.may_answer = False, threading.Event()

    def serve(self, request: Request, connection: socket.socket) -> None:
        self.has_bad_signature |= not is_signed(request, SECRET)
        number = len(self.deliveries)
        self.deliveries.append(request)
        if number == STALLED:
            self.may_answer.wait()
        status = REJECTIONS.get(number, 200)
        challenge = {"WWW_Authenticate": 'Basic realm="shop"'} if status == 401 else {}
        connection.sendall(answer(status, {}, **challenge))


class Sender:
    """`holdfast webhooks`. Every start uses the same cursor file and log."""

    def __init__(self, folder: Path, cluster: Cluster, url: str) -> None:
        self.folder, self.log = folder, folder / "webhooks.log"
        (folder / "secret").write_text(SECRET)
        # The leader comes first, so that its death interrupts the command's reads.
        nodes = sorted(cluster.nodes, key=lambda node: cluster.ask(
            "GET", "/cluster/status", at=node)["role"] != "leader")
        self.command = [
            cluster.folder / "holdfast", "webhooks", "--to", url, "--secret-file", "secret",
            "--key-file", cluster.folder / "admin-key", "--cursor-file", "cursor",
            *(word for node in nodes for word in ("--url", node))]

    def start(self, stack: contextlib.ExitStack, prefix: list[str]) -> None:
        with self.log.open("a") as log:
            self.process = stack.enter_context(subprocess.Popen(
                prefix + self.command, cwd=self.folder, stderr=log,
                env=os.environ | {"no_proxy": "*"}))
        stack.callback(self.process.kill)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def wait_for(self, what: str, has_happened: Callable[[], object]) -> None:
        end = time.monotonic() + TIMEOUT_SECONDS
        while not has_happened():
            self.expect(self.process.poll() is None and time.monotonic() < end, what)
            time.sleep(0.05)

    def expect(self, is_true: bool, what: str) -> None:
        if not is_true:
            sys.exit(f"{self.log.read_text()}error: expected {what}")


def sell(stack: contextlib.ExitStack, cluster: Cluster, sender: Sender, shop: Receiver) -> None:
    from holdfast import Client

    client = Client(cluster.nodes, cluster.key, timeout=TIMEOUT_SECONDS)
    event = cluster.make_event("Concert", HALL, {"*": PRICE})
    sender.start(stack, [])
    for number in range(BUYERS):
        hold = client.hold(event, key=f"hold-{number}", user_id=f"u-{number}", pick={"quantity": 2})
        if number == STALLED + 1:
            step("kill the command during a delivery")
            sender.wait_for("the stalled delivery", lambda: len(shop.deliveries) > STALLED)
            sender.kill()
            sender.start(stack, TRUSTING)
            shop.may_answer.set()
        if number == STALLED + 3:
            step("kill the leader")
            sender.wait_for("a delivery after the restart", lambda: shop.deliveries[STALLED + 1:])
            kill_leader(cluster)
        client.buy(hold["hold_id"], key=f"pay-{number}", payment_token="tok_visa")
        if number == 0:
            step("refuse an unknown certificate, then trust it")
            sender.wait_for("an attempt", lambda: shop.deliveries or (
                "SSL certificate problem" in sender.log.read_text()))
            sender.expect(not shop.deliveries, "no delivery with an unknown certificate")
            sender.kill()
            sender.start(stack, TRUSTING)
    # The body passes through the relay as a JSON string, and the signature covers every byte.
    client.call("PATCH", f"/events/{event}", {"name": 'Zoë\'s "Finale" \\ 🎻'}, key="rename")
    sender.wait_for("the last change", lambda: b'"event.changed"' in shop.deliveries[-1].body)


def judge(cluster: Cluster, sender: Sender, shop: Receiver) -> None:
    changes = cluster.ask("GET", "/changes?consistency=linearizable")["data"]
    ids = [request.headers["webhook-id"] for request in shop.deliveries]
    bodies = [json.loads(request.body) for request in shop.deliveries]
    distinct = [body for (_, body), _ in itertools.groupby(zip(ids, bodies, strict=True))]
    sender.expect(not shop.has_bad_signature, "the library to accept every signature")
    sender.expect(not any(is_signed(request, OTHER_SECRET) for request in shop.deliveries),
                  "a receiver with another secret to reject every delivery")
    for number in [*REJECTIONS, STALLED]:
        sender.expect(ids[number] == ids[number + 1], f"delivery {number} again, with the same id")
    for number, status in REJECTIONS.items():
        line = f"{ids[number]} failed: the receiver answered {status}"
        sender.expect(line in sender.log.read_text(), f"the log to say: {line}")
    # The demo event and this one were created, and this one was renamed.
    sender.expect(len(set(ids)) == len(changes) == BUYERS + 3, "one id for each change")
    # A change shows its event as it is when it is read.
    for change in changes + [body["data"] for body in distinct]:
        if change["type"] == "event.created":
            change["event"] = change["event"]["event_id"]
    sender.expect(
        distinct == [{"type": one["type"], "timestamp": one["at"], "data": one} for one in changes],
        f"the deliveries to equal /changes:\n{distinct}\n{changes}")
    step(f"all checks passed: {len(changes)} changes in {len(ids)} deliveries")


def main() -> None:
    if {"--help", "-h"} & set(sys.argv):
        return print(__doc__)
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--base-port", type=int, default=8900)
    base_port = parser.parse_args().base_port
    if sys.version_info < (3, 11):  # noqa: UP036
        cannot("Python is older than version 3.11")
    # So that the cluster ends, too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-webhooks.")))
        step(f"install {LIBRARY}, and start a cluster")
        tls, shop = make_certificate(folder), Receiver()
        if (trial := attempt("env", *TRUSTING, "true", cwd=folder)).returncode:
            cannot(f"the certificate can't be mounted in a namespace: {trial.stdout.strip()}")
        install_library(folder / "library")
        cluster = Cluster(ROOT, folder / "cluster", base_port)
        stack.callback(cluster.end)
        cluster.do("up")
        sender = Sender(folder, cluster, stack.enter_context(
            Server(base_port + 11, shop.serve, tls)).url)
        sell(stack, cluster, sender, shop)
        return judge(cluster, sender, shop)


main()
