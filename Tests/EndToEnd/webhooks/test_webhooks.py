"""`holdfast webhooks` over HTTPS, checked with the official Standard Webhooks library. During a
sale, the receiver rejects some deliveries, and the command and the leader are killed."""

import base64
import contextlib
import itertools
import json
import os
import threading

import pytest
from backups import restore_cluster
from cluster import wait_until
from commands import PROGRAMS, make_certificate, run, running, trusting
from holdfast import InvalidWebhook, verify_webhook
from standardwebhooks import Webhook, WebhookVerificationError
from wire import Server, answer

BUYERS = 12
HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 40}}]}]
SECRET, OTHER_SECRET = (f"whsec_{base64.b64encode(os.urandom(32)).decode()}" for _ in range(2))
# By the number of the delivery, from 0. The command is killed while it waits for STALLED's answer.
REJECTIONS, STALLED = {0: 500, 3: 401, 9: 500}, 6


def is_signed(request, secret):
    with contextlib.suppress(WebhookVerificationError, InvalidWebhook):
        message = Webhook(secret).verify(request.body, request.headers)
        return verify_webhook(secret, request.body, request.headers)["data"] == message["data"]
    return False


class Receiver:
    def __init__(self):
        self.deliveries, self.has_bad_signature, self.may_answer = [], False, threading.Event()

    def serve(self, request, connection):
        # A signature expires, so it is verified on arrival.
        self.has_bad_signature |= not is_signed(request, SECRET) or is_signed(request, OTHER_SECRET)
        number = len(self.deliveries)
        self.deliveries.append(request)
        if number == STALLED:
            self.may_answer.wait()
        status = REJECTIONS.get(number, 200)
        challenge = {"WWW_Authenticate": 'Basic realm="shop"'} if status == 401 else {}
        connection.sendall(answer(status, {}, **challenge))


class Sender:
    """`holdfast webhooks`. Every start uses the same cursor file and log."""

    def __init__(self, stack, folder, cluster, url):
        self.stack, self.folder, self.log = stack, folder, folder / "webhooks.log"
        self.process = None
        (folder / "secret").write_text(SECRET)
        # The leader comes first, so that its death interrupts the command's reads.
        nodes = sorted(cluster.nodes, key=lambda node: cluster.ask(
            "GET", "/cluster/status", at=node)["role"] != "leader")
        self.command = [
            PROGRAMS / "holdfast", "webhooks", "--to", url, "--secret-file", "secret",
            "--key-file", cluster.folder / "admin-key", "--cursor-file", "cursor",
            *(word for node in nodes for word in ("--url", node))]

    def restart(self, prefix):
        if self.process:
            self.process.kill()
            self.process.wait()
        with self.log.open("a") as log:
            self.process = self.stack.enter_context(
                running(*prefix, *self.command, cwd=self.folder, stderr=log))

    def wait_for(self, what, has_happened):
        wait_until(lambda: self.process.poll() is not None or has_happened(), what)
        assert self.process.poll() is None, f"the command ended before {what}"


@pytest.fixture
def shop():
    return Receiver()


@pytest.fixture
def sender(tmp_path, cluster, shop):
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(Server(shop.serve, make_certificate(tmp_path)))
        yield Sender(stack, tmp_path, cluster, server.url)


def sell(cluster, sender, shop):
    client, trust = cluster.client(), trusting(sender.folder / "certificate.pem")
    event = cluster.make_event("Concert", HALL, {"*": 4500})
    sender.restart([])
    for number in range(BUYERS):
        hold = client.hold(event, key=f"hold-{number}", user_id=f"u-{number}", pick={"quantity": 2})
        if number == STALLED + 1:
            sender.wait_for("the stalled delivery", lambda: len(shop.deliveries) > STALLED)
            sender.restart(trust)
            shop.may_answer.set()
        if number == STALLED + 3:
            sender.wait_for("a delivery after the restart", lambda: shop.deliveries[STALLED + 1:])
            cluster.do("kill", "leader")
        client.buy(hold["hold_id"], key=f"pay-{number}", payment_token="tok_visa")
        if number == 0:
            sender.wait_for("an attempt", lambda: shop.deliveries or (
                "SSL certificate problem" in sender.log.read_text()))
            assert not shop.deliveries, "an unknown certificate was trusted"
            sender.restart(trust)
    # The signature covers every byte of the body, whatever its encoding.
    client.call("PATCH", f"/events/{event}", {"name": 'Zoë\'s "Finale" \\ 🎻'}, key="rename")
    sender.wait_for("the last change", lambda: b'"event.changed"' in shop.deliveries[-1].body)


def test_every_change_is_delivered_signed_and_in_order_despite_failures(cluster, sender, shop):
    sell(cluster, sender, shop)
    changes = cluster.ask("GET", "/changes?consistency=linearizable")["data"]
    ids = [request.headers["webhook-id"] for request in shop.deliveries]
    bodies = [json.loads(request.body) for request in shop.deliveries]
    distinct = [body for (_, body), _ in itertools.groupby(zip(ids, bodies, strict=True))]
    assert not shop.has_bad_signature
    for number in [*REJECTIONS, STALLED]:
        assert ids[number] == ids[number + 1], f"delivery {number} was not repeated with its id"
    for number, status in REJECTIONS.items():
        assert f"{ids[number]} failed: the receiver answered {status}" in sender.log.read_text()
    # The demo event and this one were created, and this one was renamed.
    assert len(set(ids)) == len(changes) == BUYERS + 3
    # A change shows its event as it is when it is read.
    for change in changes + [body["data"] for body in distinct]:
        if change["type"] == "event.created":
            change["event"] = change["event"]["event_id"]
    assert distinct == [
        {"type": one["type"], "timestamp": one["at"], "data": one} for one in changes]


def test_webhooks_go_on_after_a_restore_only_if_asked(cluster, tmp_path):
    types = []

    def receive(request, connection):
        types.append(json.loads(request.body)["type"])
        connection.sendall(answer(200, {}))

    cluster.do("up")
    with contextlib.ExitStack() as stack:
        sender = Sender(stack, tmp_path, cluster, stack.enter_context(Server(receive)).url)
        sender.command += ["--from", "latest"]
        run(PROGRAMS / "holdfast", "backup", cluster.url, "--to", tmp_path / "file",
            "--key-file", cluster.folder / "admin-key")
        sender.restart([])
        sender.wait_for("its cursor", (tmp_path / "cursor").exists)
        cluster.make_event("Lost", HALL, {"*": 1})
        sender.wait_for("the lost change", lambda: types)
        restore_cluster(cluster, tmp_path / "file", "--open")
        cluster.ask("PATCH", f"/events/{cluster.demo_event}", {"name": "Later"})
        assert sender.process.wait() == 1
        sender.command += ["--after-restore", "continue"]
        sender.restart([])
        sender.wait_for("the later change", lambda: types[2:])
    assert types == ["event.created", "cluster.restored", "event.changed"]
