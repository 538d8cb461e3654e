"""Nodes that run with exactly the files that `holdfast new-cluster` writes."""

import contextlib
import itertools
import json
import re
import subprocess
import urllib.error
import urllib.request
import uuid

from calls import in_days
from cluster import PATIENCE_SECONDS, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, run, running
from holdfast import Client
from ports import reserve_base_port

numbers = itertools.count(1)


class NewCluster(contextlib.ExitStack):
    """Three nodes, which `start` starts. They end with the `with` block."""

    def __init__(self, folder, *options):
        super().__init__()
        base = self.enter_context(reserve_base_port())
        self.addresses = [f"127.0.0.1:{base + number}" for number in (1, 2, 3)]
        self.nodes = [f"http://{address}" for address in self.addresses]
        self.folder = folder / "tickets"
        nodes = [word for address in self.addresses for word in ("--node", address)]
        self.output = run(HOLDFAST, "new-cluster", *nodes, "--dir", self.folder, *options)
        self.configs = sorted(self.folder.glob("node-*/holdfast/node.json"))
        self.processes = self.enter_context(contextlib.ExitStack())
        self.servers = {}
        for config in self.configs:
            run(HOLDFAST, "init", "--new-cluster", "--config", config)

    def start(self, changes=None):
        """Starts or restarts all nodes. `changes` has replacements for patterns in their files."""
        self.processes.close()
        for config in self.configs:
            for pattern, text in (changes or {}).items():
                changed, count = re.subn(pattern, text, config.read_text())
                assert count, pattern
                config.write_text(changed)
            self.serve(config)
        for node in self.nodes:
            self.client("admin", node).call("GET", "/readyz")

    def serve(self, config):
        log = self.processes.enter_context(config.with_name("node.log").open("a"))
        self.servers[config] = self.processes.enter_context(
            running(HOLDFAST, "serve", "--config", config, stderr=log))

    def kill(self, configs):
        for config in configs:
            self.servers[config].kill()
        for config in configs:
            self.servers[config].wait()

    def running_provider(self, *options):
        script = '. node-1/holdfast-payments/settings && exec $0 $ARGUMENTS "$@" 2>> payments.log'
        return running("sh", "-c", script, PROGRAMS / "holdfast-payments", *options,
                       cwd=self.folder)

    def command(self, *words, holder="admin"):
        """Runs `holdfast` as a script does, without a terminal."""
        return attempt(HOLDFAST, *words, "--url", self.nodes[0],
                       "--key-file", self.folder / f"{holder}-key", stdin=subprocess.DEVNULL)

    def key_of(self, holder):
        return (self.folder / f"{holder}-key").read_text().strip()

    @property
    def key(self):
        return self.key_of("admin")

    def client(self, holder, node=None):
        return Client([node] if node else self.nodes, self.key_of(holder), timeout=PATIENCE_SECONDS)

    def post(self, holder, path, body, **headers):
        """Makes one attempt, without a client's retries. Returns status, body and headers."""
        if holder:
            headers["Authorization"] = f"Bearer {self.key_of(holder)}"
        headers["Content-Type"] = "application/json"
        request = urllib.request.Request(self.nodes[0] + path, json.dumps(body).encode(), headers)

        def answer():
            try:
                response = urllib.request.urlopen(request)
            except urllib.error.HTTPError as error:
                response = error
            with response:
                found = response.status, json.load(response), response.headers
            # A busy machine may cause an election.
            return found[0] < 500 and found[1].get("code") != "idempotency_in_progress" and found

        return wait_until(answer, "an answer")

    def make_event(self, zone=None, **fields):
        """Its seats are S-A-1 to S-A-1000, at 10 euros."""
        admin = self.client("admin")
        rows = [{"id": "A", "seats": {"from": 1, "to": 1000}}]
        hall = {"name": "Arena", "sections": [{"id": "S", "name": "Stalls", "rows": rows}],
                "time_zone": zone}
        venue = admin.call("POST", "/venues", hall, key=uuid.uuid4().hex).json
        event = {"name": "Final", "venue_id": venue["venue_id"], "starts_at": in_days(30)}
        event |= {"currency": "EUR", "prices": {"*": 1000}, **fields}
        return admin.call("POST", "/events", event, key=uuid.uuid4().hex).json["event_id"]

    def metric(self, pattern):
        """The sum of the series that match, over all nodes."""
        texts = [urllib.request.urlopen(f"{node}/metrics").read() for node in self.nodes]
        values = re.findall(rf"(?m)^{pattern}\S* (\S+)$", b"".join(texts).decode())
        assert values, pattern
        return sum(map(float, values))


def hold(cluster, event, seat, ticket=None):
    name, seat = f"buyer-{next(numbers)}", f"S-A-{seat}"
    tickets = {"tickets": {seat: ticket}} if ticket else {}
    return cluster.client("shop").hold(event, key=name, user_id=name, seat_ids=[seat], **tickets)


def commit(cluster, holder, held, headers=None, **fields):
    path = f"/reservations/{held['hold_id']}/commit"
    return cluster.post(holder, path, {"idempotency_key": "pay", **fields}, **(headers or {}))


def buy(cluster, event, seat):
    """Returns an order that was paid with the card `ch_1` in the shop's own checkout."""
    paid = {"amount": 1000, "currency": "EUR", "method": "card", "reference": "ch_1"}
    status, order, _ = commit(cluster, "seller", hold(cluster, event, seat), paid=paid)
    assert status == 200, order
    return order
