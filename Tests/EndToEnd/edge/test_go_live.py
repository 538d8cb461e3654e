"""Runs the files that `holdfast new-cluster` writes for GoLive.md, and `holdfast check-shop`.

Only their ports and folders differ. package/test_three_machines.py also installs them."""

import contextlib
import functools
import json
import re
import shlex
import subprocess
import uuid

import holdfast
import pytest
from calls import in_days
from client import OWN, STRANGER, Client
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import PROGRAMS, attempt, make_certificate, require, run, running, trusting
from ports import free_port, reserve_base_port
from receiver import Receiver

HOLDFAST = PROGRAMS / "holdfast"
PUBLIC = ["--payments", "own", "--domain", "tickets.example.org"]
ORIGIN = "https://shop.example.org"
WEBHOOKS = ["--webhooks", f"{ORIGIN}/hooks"]
NGINX = """daemon off; master_process off; pid {0}/nginx.pid; events {{}}
http {{
    client_body_temp_path {0}/body; proxy_temp_path {0}/proxy;
    include {0}/tickets/edge/etc/nginx/sites-available/holdfast;
}}"""


class Site:
    """Three nodes, an edge, the webhooks and the backup."""

    def __init__(self, folder, base_port, hosts=("127.0.0.1",) * 3):
        self.folder, self.dir, self.programs = folder, folder / "tickets", {}
        self.port, hooks = free_port(), free_port()
        self.nodes = [f"http://{host}:{base_port + number}" for number, host in enumerate(hosts, 1)]
        options = [word for url in self.nodes for word in ("--node", url.removeprefix("http://"))]
        self.hooks = f"http://127.0.0.1:{hooks}"
        options += ["--origin", ORIGIN, "--inside", OWN, "--webhooks", self.hooks]
        self.output = run(HOLDFAST, "new-cluster", *PUBLIC, *options, "--dir", self.dir)
        self.receiver = Receiver(("127.0.0.1", hooks), self.secret("hook-secret"))
        self.admin = holdfast.Client(self.nodes, self.secret("admin-key"), timeout=PATIENCE_SECONDS)
        self.move_edge()

    def secret(self, name):
        return (self.dir / name).read_text().strip()

    def move_edge(self):
        """Also lowers the limit on writes, so that a few calls reach it."""
        folder = self.folder
        run("cp", "-r", ROOT / "cluster-configs/edge", folder)
        make_certificate(folder)
        changes = {
            "127.0.0.1:8180": f"127.0.0.1:{free_port()}",
            "listen 443": f"listen 127.0.0.1:{self.port}",
            "listen [::]": "# ",
            "/usr/share/holdfast/cluster-configs": str(folder),
            "/etc/nginx/holdfast-certificate-key": f"{folder}/key",
            "/etc/nginx/holdfast-certificate": f"{folder}/certificate",
            "/var/log/nginx/": f"{folder}/",
            "/run/nginx-": f"{folder}/nginx-",
            "rate=500r/s": "rate=1r/m",
            "holdfast_writes burst=5000": "holdfast_writes burst=5",
        }
        pattern = re.compile("|".join(map(re.escape, changes)))
        for file in [*self.dir.glob("edge/etc/nginx/*/*"), *folder.glob("edge/*.conf")]:
            file.write_text(pattern.sub(lambda found: changes[found[0]], file.read_text()))
        (folder / "nginx.conf").write_text(NGINX.format(folder))
        (self.dir / "edge/domain").write_text(f"127.0.0.1:{self.port}\n")

    def command(self, name):
        if name == "nginx":
            return ["nginx", "-e", self.folder / "error.log", "-c", self.folder / "nginx.conf"]
        if name.startswith("node"):
            return [HOLDFAST, "serve", "--config", f"{name}/holdfast/node.json"]
        settings = self.dir / f"{name}/holdfast-{name}/settings"
        arguments = run("sh", "-c", '. "$0" && printf %s "$ARGUMENTS"', settings)
        return [HOLDFAST, name, *shlex.split(arguments)]

    def start(self, name):
        self.stop(name)
        stack = self.programs[name] = contextlib.ExitStack()
        with (self.folder / f"{name}.log").open("a") as log:
            stack.enter_context(
                running(*self.command(name), cwd=self.dir, stdout=log, stderr=subprocess.STDOUT)
            )

    def stop(self, name):
        self.programs.pop(name, contextlib.ExitStack()).close()

    def check(self, trusts_edge=True):
        """Returns the lines of the checks that have failed, by their names."""
        trust = trusting(self.folder / "certificate.pem") if trusts_edge else []
        settings = ["--webhooks-settings", "webhooks/holdfast-webhooks/settings"]
        done = attempt(*trust, HOLDFAST, "check-shop", ".", *settings, cwd=self.dir)
        failed = dict(re.findall(r"(?m)^FAILED +(\w+): (.*)", done.stdout))
        assert len(re.findall(r"(?m)^ok ", done.stdout)) + len(failed) == 9, done.stdout
        assert done.returncode == (1 if failed else 0)
        return failed

    def await_failures(self, fixes, others=False, **options):
        """Waits until the checks in `fixes` fail with these words, and unless `others` no more.
        On a busy machine, a check can also fail because of an election or a slow start."""

        def is_expected():
            print(failed := self.check(**options))
            has_fixes = all(fix in failed.get(name, "") for name, fix in fixes.items())
            return has_fixes and (others or failed.keys() == fixes.keys())

        wait_until(is_expected, f"the failures {fixes}")

    def call(self, method, path, body=None, key="seller-key", **headers):
        """Calls through the edge, and repeats the call while its outcome is unknown."""
        headers["Authorization"] = f"Bearer {self.secret(key)}"

        def answer():
            client = Client(self.port)
            with contextlib.closing(client.connection):
                status, _, text = client.call(method, path, body, **headers)
            if isinstance(status, str) or status >= 500 or b"idempotency_in_progress" in text:
                return None
            assert status < 300, text
            return json.loads(text)

        return wait_until(answer, f"an answer to {method} {path}")

    def make_event(self):
        row = {"id": "A", "seats": {"from": 1, "to": 20}}
        hall = {"name": "Globe", "sections": [{"id": "S", "name": "Stalls", "rows": [row]}]}
        venue = self.admin.call("POST", "/venues", hall, key="hall").json["venue_id"]
        event = {"name": "Hamlet", "venue_id": venue, "starts_at": in_days(30), "currency": "EUR"}
        event["prices"] = {"*": 1000}
        return self.admin.call("POST", "/events", event, key=uuid.uuid4().hex).json["event_id"]


def log_length(nodes):
    clients = [holdfast.Client([node], timeout=PATIENCE_SECONDS) for node in nodes]
    return max(client.call("GET", "/cluster/status").json["commit_index"] for client in clients)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    require("nginx", "nginx")
    with reserve_base_port() as base_port, contextlib.ExitStack() as stack:
        site = Site(tmp_path_factory.mktemp("site"), base_port)
        stack.enter_context(site.receiver.serving())
        for config in site.dir.glob("node-*/holdfast/node.json"):
            run(HOLDFAST, "init", "--new-cluster", "--config", config)
        for name in ("node-1", "node-2", "node-3", "nginx", "backup", "webhooks"):
            stack.callback(site.stop, name)
            site.start(name)
        yield site


def test_a_new_cluster_passes_the_check_which_leaves_nothing_in_it(site):
    def leaves_nothing():
        before = log_length(site.nodes)
        site.receiver.messages.clear()
        return site.check() == {} and log_length(site.nodes) == before

    assert "payment" not in site.output and not list(site.dir.rglob("*payments*"))
    # The cluster's start and each election add entries too.
    wait_until(leaves_nothing, "a check that passes and adds no entry")
    assert [message["type"] for message in site.receiver.messages] == ["webhooks.checked"]


def test_the_edge_limits_strangers_but_never_the_shops_server(site):
    event, seller = site.make_event(), {"Authorization": f"Bearer {site.secret('seller-key')}"}
    post = functools.partial(site.call, "POST")
    for seat in range(1, 9):
        hold = {"client_reservation_id": "h", "user_id": f"u{seat}", "seat_ids": [f"S-A-{seat}"]}
        path = f"/reservations/{post(f'/events/{event}/reservations', hold)['hold_id']}/commit"
        payment = post(path, {"paying": {}, "idempotency_key": "k"})["payment_id"]
        assert post(f"/payments/{payment}", {"status": "succeeded"})["status"] == "confirmed"
    stranger = Client(site.port, STRANGER)
    assert 429 in [stranger.call("POST", "/sessions", {}, **seller)[0] for _ in range(8)]
    wait_until(lambda: Client(site.port).call("GET", "/readyz")[0] == 200, "a ready node")
    assert Client(site.port, STRANGER).call("GET", "/readyz")[0] == 404


SIMULATED = '"simulated", "url": "http://127.0.0.1:1", "webhook_secret_file": "cluster-secret"'


@pytest.mark.parametrize(
    ("old", "new", "fixes"),
    [
        ('"own"', SIMULATED, {"provider": "for free", "buyers": "token"}),
        ('"open_sales": false', '"open_sales": true', {"buyers": "open_sales"}),
        ('"role": "buyer"', '"role": "seller"', {"buyers": "without paying"}),
        ('"role": "seller"', '"role": "buyer"', {"keys": "seller-key"}),
        ('"role": "buyer"', '"role": "monitoring"', {"keys": "shop-key"}),
        (ORIGIN, f"{ORIGIN}.net", {"map": "cors_origins"}),
        ('"open_reads": true', '"open_reads": false', {"map": "open_reads"}),
    ],
    ids=["simulated", "open sales", "shop sells", "seller buys", "shop key", "origin", "reads"],
)
@pytest.mark.slow_except("simulated", "shop sells")
def test_the_check_finds_a_wrong_setting_on_one_node(site, old, new, fixes):
    config = site.dir / "node-3/holdfast/node.json"
    text = config.read_text()
    try:
        config.write_text(text.replace(old, new, 1))
        site.start("node-3")
        site.await_failures(fixes)
    finally:
        config.write_text(text)
        site.start("node-3")


def test_the_check_finds_a_wrong_certificate_a_wrong_secret_and_a_reported_problem(site):
    report = {"program": "mail", "name": "check"}
    secret, site.receiver.secret = site.receiver.secret, "whsec_" + "A" * 32
    site.admin.call("POST", "/health/reports", report | {"problem": "Mail is stuck."})
    fixes = dict.fromkeys(["edge", "map", "keys"], "certificate")
    fixes |= {"webhooks": "secret", "health": "Mail is stuck."}
    site.await_failures(fixes, trusts_edge=False)
    site.receiver.secret = secret
    site.admin.call("POST", "/health/reports", report)


def test_the_check_finds_a_receiver_that_accepts_anything_and_a_wrong_address_of_the_nodes(site):
    site.receiver.status_of_forgeries = 200
    site.await_failures({"webhooks": "wrong signature"}, others=True)
    site.receiver.status_of_forgeries = 400
    settings = site.dir / "webhooks/holdfast-webhooks/settings"
    text = settings.read_text()
    settings.write_text(re.sub(r"--url [^\s\"]+", f"--url http://127.0.0.1:{free_port()}", text))
    site.await_failures({"webhooks": "--url"}, others=True)
    settings.write_text(text)


def test_the_check_finds_undelivered_webhooks_and_a_stopped_backup(site):
    site.receiver.rejected = {"event.created"}
    site.make_event()
    site.stop("backup")
    site.await_failures({"webhooks": "doesn't deliver", "backup": "holdfast-backup"}, others=True)
    site.start("backup")


@pytest.mark.slow
def test_the_check_finds_a_stopped_webhook_program_and_a_dead_node(site):
    # A new cluster needs all of its nodes before it takes its first write.
    site.make_event()
    site.stop("webhooks")
    site.stop("node-2")
    site.await_failures({"webhooks": "isn't running", "nodes": "Start the node"}, others=True)


def new_cluster(folder, *options):
    """Returns the first node's `watch`."""
    run(HOLDFAST, "new-cluster", *options, "--dir", folder)
    config = min(folder.rglob("node.json")).read_text()
    return re.findall(r'"(\w+)"', "".join(re.findall(r'"watch": \[([^]]*)', config)))


def test_only_a_cluster_with_webhooks_watches_them(tmp_path):
    assert new_cluster(tmp_path / "plain", "--node", "10.0.0.1", *PUBLIC) == []
    shop = ["--shop", "example.org", "--payments", "own"]
    assert new_cluster(tmp_path / "shop", *shop) == ["backup"]
    assert new_cluster(tmp_path / "hooks", *shop, *WEBHOOKS) == ["backup", "webhooks"]
    assert (tmp_path / "hooks/etc/holdfast-webhooks/secret").exists()
    beside = ["--node", "10.0.0.2", "--beside", tmp_path / "hooks/etc/holdfast/node.json"]
    assert new_cluster(tmp_path / "without", *beside) == ["backup"]
    assert new_cluster(tmp_path / "with", *beside, *WEBHOOKS) == ["backup", "webhooks"]


def test_webhooks_have_standbys_and_are_sent_one_at_a_time_unless_you_ask(tmp_path):
    def options(name, *words):
        new_cluster(tmp_path / name, *words, *WEBHOOKS)
        settings = next((tmp_path / name).rglob("holdfast-webhooks/settings")).read_text()
        return settings.split("/cursor")[1].strip('"\n').split()

    two = ["--node", "10.0.0.1", "--node", "10.0.0.2"]
    assert options("two", *two) == ["--standby"]
    assert options("asked", *two, "--at-once", 50) == ["--standby", "--at-once", "50"]
    assert options("shop", "--shop", "example.org", "--payments", "own") == []


def test_the_webhooks_of_two_groups_can_share_a_machine(tmp_path):
    hosts = ["--node", "10.0.0.1", "--node", "10.0.0.2", "--groups", 2]
    steps = run(HOLDFAST, "new-cluster", *hosts, *PUBLIC, *WEBHOOKS, "--dir", tmp_path / "new")
    first, second = sorted(tmp_path.glob("new/group-*/webhooks/holdfast-webhooks"))
    assert "/var/lib/holdfast-webhooks@1/cursor" in (second / "settings@1").read_text()
    assert (first / "key").read_text() == (second / "key").read_text()
    assert "enable --now holdfast-webhooks@1" in steps and "holdfast-install edge" in steps


@pytest.mark.parametrize(
    "options",
    [
        ["--domain", "example.org"],
        ["--payments", "own", "--domain", "example.org;"],
        [*PUBLIC, "--inside", "shop.example.org"],
        [*PUBLIC, "--inside", "0.0.0.0/0"],
        ["--inside", "10.0.0.9"],
        ["--origin", f"{ORIGIN}/"],
        ["--webhooks", "shop.example.org"],
        ["--webhooks", f"{ORIGIN}/$HOME"],
        ["--webhooks", f"{ORIGIN}/it's"],
        ["--at-once", "5"],
        [*WEBHOOKS, "--at-once", "0"],
        [*WEBHOOKS, "--at-once", "1001"],
    ],
    ids=" ".join,
)
def test_wrong_options_for_a_checkout_are_refused(tmp_path, options):
    done = attempt(HOLDFAST, "new-cluster", "--node", "10.0.0.1", *options, "--dir", tmp_path / "a")
    assert done.returncode == 2 and not (tmp_path / "a").exists()
    assert "unknown argument" not in done.stdout
