"""Runs the files that `holdfast new-cluster` writes for GoLive.md, and `holdfast check-shop`.

Only their ports and folders differ. package/test_three_machines.py also installs them."""

import functools
import re

import pytest
from client import STRANGER, Client
from cluster import wait_until
from commands import HOLDFAST, attempt, run
from live_site import ORIGIN, PUBLIC, log_length
from ports import free_port

WEBHOOKS = ["--webhooks", f"{ORIGIN}/hooks"]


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

    two = ["--node", "10.0.0.1", "--node", "10.0.0.2", "--payments", "own"]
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
