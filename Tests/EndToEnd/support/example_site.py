"""Two servers of the example shop, a node, and the stand-in for Stripe.

The test decides when Stripe's notices arrive, when the job runs, and how much time passes.
"""

import contextlib
import csv
import hashlib
import hmac
import io
import json
import os
import re
import shutil
import subprocess
import sys
import threading
import time
import uuid
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import requests
from cluster import PATIENCE_SECONDS, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, run, running
from dev import dev_node
from ports import free_port

STRIPE_KEY, STRIPE_SECRET = "sk_test_demo", "whsec_demo"
SHOP_URL = "http://localhost"


@contextlib.contextmanager
def stand_in(folder, webhook_url=None):
    """Writes the shop's two files for Stripe, and yields the stand-in's URL."""
    (folder / "stripe-key").write_text(STRIPE_KEY)
    (folder / "stripe-secret").write_text(STRIPE_SECRET)
    webhooks = ["--webhook-url", webhook_url] if webhook_url else []
    with running(PROGRAMS / "holdfast-stand-in", "stripe", "--listen", "127.0.0.1:0",
                 "--dir", "stripe", "--key-file", "stripe-key", "--calls-per-second", 10_000,
                 "--webhook-secret-file", "stripe-secret", *webhooks,
                 cwd=folder, stderr=subprocess.PIPE) as process:
        yield f"http://{json.loads(process.stderr.readline())['address']}"


def stripes_export(url):
    """The stand-in's charges, in the columns of Stripe's dashboard."""
    keys = ["payment_id", "event_id", "seat_ids", "user_id"]
    rows = [["id", "Amount", "Amount Refunded", "Currency", "Status", "PaymentIntent ID",
             "Dispute Status", *(f"{key} (metadata)" for key in keys)]]
    for one in requests.get(f"{url}/charges").json()["data"]:
        sums = [f"{one[name] / 100:.2f}" for name in ("amount", "amount_refunded")]
        rows.append([one["payment_id"].replace("pi_", "ch_"), *sums, one["currency"].lower(),
                     "Paid", one["payment_id"], "",
                     *(one["metadata"].get(key, "") for key in keys)])
    csv.writer(text := io.StringIO(), lineterminator="\n").writerows(rows)
    return text.getvalue()


def fields_of(page):
    fields = defaultdict(list)
    for name, value in re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', page):
        fields[name].append(value)
    return fields


class Mailbox(BaseHTTPRequestHandler):
    """Accepts a notice for later delivery, or rejects it every time if it is to be lost."""

    def do_POST(self):
        site = self.server.site
        notice = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if notice["id"] not in site.is_lost:
            if not (is_lost := site.loses_notice()):
                site.notices.append(notice)
            site.is_lost[notice["id"]] = is_lost
        self.send_response(503 if site.is_lost[notice["id"]] else 204)
        self.end_headers()

    def log_message(self, *_):
        pass


class Mailboxes(HTTPServer):
    request_queue_size = 64


class Site:
    def __init__(self, folder, stack):
        self.folder, self.stack, self.port = folder, stack, free_port()
        self.notices, self.is_lost, self.loses_notice = [], {}, lambda: False
        self.lead_seconds = 0
        self.start_node(folder)
        mailbox = stack.enter_context(Mailboxes(("127.0.0.1", 0), Mailbox))
        mailbox.site = self
        threading.Thread(target=mailbox.serve_forever, args=[0.05], daemon=True).start()
        stack.callback(mailbox.shutdown)
        self.stripe_url = stack.enter_context(
            stand_in(folder, f"http://127.0.0.1:{mailbox.server_port}/"))
        self.servers = [self.start_server() for _ in range(2)]

    def start_node(self, folder):
        self.node_folder = folder
        self.node = self.stack.enter_context(dev_node("--dir", folder, port=self.port))

    def back_up(self):
        run(HOLDFAST, "backup", self.node.url, "--to", self.folder / "backup",
            "--key-file", self.folder / "admin-key")

    def restore(self):
        """Restores the file `backup`, and writes `repair-key`."""
        old, new = self.folder, self.folder / "restored"
        self.node.stop()
        # `holdfast dev` derives its cluster's id from the admin's key.
        key = "restored" * 6
        (old / "restored.json").write_text(json.dumps({
            "cluster_id": hashlib.sha256(f"cluster {key}".encode()).hexdigest()[:32],
            "node_id": 1, "data_dir": str(new), "cluster_secret_file": "admin-key",
            "http_listen": f"127.0.0.1:{self.port}", "http_url": self.node.url,
            "raft_listen": "127.0.0.1:1", "payment_provider": {"kind": "own"},
            "members": [{"node_id": 1, "raft_address": "127.0.0.1:1", "http_url": self.node.url}]}))
        run(HOLDFAST, "restore", old / "backup", "--config", old / "restored.json",
            "--repair", old / "repair-key")
        for name in ("dev-clock", "seller-key", "shop-key"):
            shutil.copy(old / name, new)
        (new / "admin-key").write_text(key)
        self.start_node(new)

    def start_server(self):
        environment = os.environ | {
            "PYTHONPATH": os.pathsep.join(sys.path), "SHOP_FOLDER": str(self.folder),
            "SHOP_NODES": self.node.url, "SHOP_URL": SHOP_URL,
            "SHOP_STRIPE_URL": self.stripe_url}
        with (self.folder / "shop.log").open("a") as log:
            server = self.stack.enter_context(running(
                sys.executable, Path(__file__).with_name("example_server.py"), env=environment,
                stdout=subprocess.PIPE, stderr=log))
        return f"http://127.0.0.1:{int(server.stdout.readline())}"

    def post(self, path, data=None, browser=requests, server=0, lines=0, headers=()):
        """Returns None if the server has died, as `lines` told it to."""
        own = {"Die-After": str(lines), "Clock-Lead": str(self.lead_seconds)}
        try:
            return browser.post(self.servers[server] + path, data, allow_redirects=False,
                                headers=own | dict(headers), timeout=PATIENCE_SECONDS)
        except requests.ConnectionError:
            assert lines
            return None

    def log_in(self, customer):
        self.post("/login", {"customer": customer}, browser := requests.Session())
        return browser

    def hold(self, browser, event, seats):
        """Returns the path of the checkout, or of the event if the seats are taken."""
        form = {"key": uuid.uuid4().hex, "seat": seats}
        return self.post(f"/events/{event}", form, browser).headers["Location"]

    def hold_season(self, browser, events, quantity):
        """Returns the path of the checkout, or another one if there are no such seats."""
        query = {"event": events, "quantity": quantity}
        page = browser.get(f"{self.servers[0]}/season", params=query)
        form = fields_of(page.text)
        return self.post("/season", form, browser).headers["Location"] if "seat" in form else "/"

    def check_out(self, browser, checkout, **options):
        """Presses "Pay"."""
        form = fields_of(browser.get(self.servers[0] + checkout).text)
        return self.post(checkout, form, browser, **options)

    def pay(self, page, method="visa"):
        assert page.startswith(self.stripe_url)
        answer = requests.post(page, {"payment_method": f"pm_{method}"}, allow_redirects=False)
        assert answer.ok
        return answer

    def land(self, browser, payment):
        """Follows the answer of `pay` back to the shop."""
        return browser.get(self.servers[0] + payment.headers["Location"].removeprefix(SHOP_URL))

    def stripe(self, path, form=None):
        return requests.request("POST" if form else "GET", self.stripe_url + path, data=form,
                                auth=(STRIPE_KEY, "")).json()

    def stripe_list(self, name, query=""):
        """Oldest first."""
        page = self.stripe(path := f"/v1/{name}?limit=100{query}")
        rows = page["data"]
        while page["has_more"]:
            page = self.stripe(f"{path}&starting_after={rows[-1]['id']}")
            rows += page["data"]
        return rows[::-1]

    def decide(self, dispute, evidence):
        self.stripe(f"/v1/disputes/{dispute['id']}", {"evidence[uncategorized_text]": evidence})

    def advance(self, seconds):
        self.lead_seconds += seconds
        self.node.advance(seconds)
        assert self.stripe("/dashboard/clock", {"advance_seconds": seconds})["now"]

    def take_notices(self):
        unsent = {event["id"] for event in self.stripe_list("events", "&delivery_success=false")}
        wait_until(lambda: unsent <= self.is_lost.keys(), "Stripe's notices")
        return [self.notices.pop(0) for _ in range(len(self.notices))]

    def deliver(self, notice, **options):
        """Returns whether the shop has acknowledged the notice."""
        body, now = json.dumps(notice), int(time.time())
        code = hmac.digest(STRIPE_SECRET.encode(), f"{now}.{body}".encode(), "sha256").hex()
        headers = {"Stripe-Signature": f"t={now},v1={code}", "Content-Type": "application/json"}
        answer = self.post("/stripe", body, headers=headers, **options)
        return answer is not None and answer.status_code < 300

    def settle(self):
        for notice in self.take_notices():
            assert self.deliver(notice)
        assert self.post("/job").ok

    def holdfast(self, *words, key_file=None):
        key_file = key_file or self.node_folder / "admin-key"
        return attempt(HOLDFAST, *words, "--url", self.node.url, "--key-file", key_file)
