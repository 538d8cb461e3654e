"""`GET /health` on real nodes, while the programs around them fail."""

import itertools
import re

import pytest
from backups import following
from calls import refused
from cash_sales import HALL, buy, hold
from cluster import Cluster, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, require, run, running
from metrics import metric
from paid_shop import open_shop
from ports import free_port
from problems import await_problems, health


def issue(cluster, role, **fields):
    return cluster.ask("POST", "/keys", {"name": role, "role": role} | fields)["key"]


def test_every_node_shows_a_report_to_the_keys_that_may_see_it(cluster):
    def report(key, **fields):
        body = {"program": "mail", "name": "one"} | fields
        cluster.client(key, cluster.nodes[0]).call("POST", "/health/reports", body)

    globe, rose = (issue(cluster, "admin", organization=name) for name in ("globe", "rose"))
    seller, node = issue(cluster, "seller"), cluster.nodes[2]
    assert health(node) == (200, {"status": "ok"})
    for key in (globe, seller):
        with refused("forbidden"):
            report(key, program="backup")
        with refused("forbidden"):
            report(key, program="offsite")
    report(globe, problem="Do this.")
    report(rose)
    for key in (globe, issue(cluster, "monitoring"), issue(cluster, "organizer")):
        assert await_problems(cluster, "mail_failing", key=key)[0]["detail"] == "Do this."
    for key in (None, seller, "unknown"):
        assert health(node, key) == (503, {"status": "failing"})
    assert health(node, rose) == (200, {"status": "ok", "problems": []})
    wait_until(lambda: metric(node, 'problems{code="mail_failing"}') == 1, "the metric")
    report(globe)
    await_problems(cluster)


def test_silent_and_failing_programs_are_listed_until_they_work(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        shop.reconfigure('"data_dir"', '"watch": ["backup", "mail", "offsite"], "data_dir"')
        (tmp_path / "secret").write_text(f"whsec_{'A' * 44}\n")
        access = ["--url", shop.nodes[0], "--key-file", shop.folder / "admin-key"]
        hooks = ["webhooks", "--to", f"http://127.0.0.1:{free_port()}", "--secret-file", "secret"]
        mail = ["mail", "--from", "a@example.org", "--shop-url", "https://shop.example"]
        mail += ["--sendmail", "true", "--cursor-file", "mail"]
        require("rclone", "rclone")
        offsite = ["offsite", shop.nodes[0], "--follow", "b", "--to", tmp_path / "remote"]
        offsite += ["--state", "offsite", "--every", 2]
        with running(HOLDFAST, *hooks, *access, "--cursor-file", "hooks", cwd=tmp_path):
            await_problems(
                shop, "backup_stale", "mail_failing", "offsite_stale", "webhooks_failing"
            )
            with (
                following(shop, tmp_path / "b"),
                running(HOLDFAST, *mail, *access, cwd=tmp_path),
                running(HOLDFAST, *offsite, "--key-file", access[-1], cwd=tmp_path),
            ):
                await_problems(shop, "webhooks_failing")
        for number in ("2", "3"):
            shop.do("kill", number)
        wait_until(lambda: "no leader" in str(health(shop.nodes[0], shop.key)), "the problem")


def test_a_low_balance_blocks_refunds_but_uncollected_cash_is_normal(tmp_path):
    with open_shop(tmp_path, "stripe") as shop:
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
        shop.ask("POST", f"/orders/{buy(shop)}/cancel", {})
        wait_until(lambda: metric(shop.nodes[0], "refunds_due_by_hand") == 1, "the cash")
        assert health(shop.nodes[0])[0] == 200
        path = f"/reservations/{hold(shop)['hold_id']}/commit"
        payment = {"payment_token": "pm_card_visa", "idempotency_key": "1"}
        wait_until(lambda: shop.ask("POST", path, payment)["status"] == "confirmed")
        stripe = re.search(r"--provider-url (\S+)", shop.options[-1])[1]
        run("curl", "-f", f"{stripe}/dashboard/balance", "-d", "available=0")
        shop.ask("POST", f"/orders/{shop.ask('POST', path, payment)['order_id']}/cancel", {})
        await_problems(shop, "refunds_blocked")
        run("curl", "-f", f"{stripe}/dashboard/balance", "-d", "available=9000")
        await_problems(shop)


@pytest.mark.parametrize("provider", ["stripe", "razorpay"])
@pytest.mark.slow_except("stripe")
def test_the_check_names_a_wrong_key_and_a_silent_provider(tmp_path, provider):
    with open_shop(tmp_path, provider) as shop:
        check = [PROGRAMS / "holdfast-payments", *shop.options[-1].split(), "--check"]
        check += ["--listen", "127.0.0.1:1", "--node", shop.nodes[0]]
        check += ["--node-secret-file", tmp_path / "cluster-secret"]
        run(*check)
        key = tmp_path / "key-file"
        key.write_text(key.read_text().strip() + "x")
        wrong = attempt(*check)
        assert (wrong.returncode, "refuses the API key" in wrong.stdout) == (1, True)
    silent = attempt(*check)
    assert (silent.returncode, "doesn't answer" in silent.stdout) == (1, True)


def test_a_sold_show_with_last_years_date_is_listed_until_it_moves_back(cluster):
    cluster.event, cluster.seats = cluster.make_event("Lear", HALL, {"S": 1000}), itertools.count(1)
    buy(cluster)
    cluster.ask("PATCH", f"/events/{cluster.event}", {"starts_at": "2021-01-16T19:30:00Z"})
    assert "Lear" in await_problems(cluster, "show_in_past")[0]["detail"]
    cluster.ask("PATCH", f"/events/{cluster.event}", {"starts_at": "2999-01-16T19:30:00Z"})
    await_problems(cluster)
