"""`scripts/cluster`, with real nodes."""

import base64
from pathlib import Path
from urllib.request import Request, urlopen
from uuid import uuid4

import pytest
from cluster import Cluster, wait_until
from dev import dev_node
from holdfast import Problem, sign_token
from receiver import Receiver

CASH = {"method": "cash", "reference": "R-1", "amount": 4500, "currency": "EUR"}


def secret(cluster, name):
    return (cluster.folder / name).read_text().strip()


def sell(cluster):
    """Holds a seat with a buyer's token, and books it with the seller's key."""
    token = sign_token(secret(cluster, "shop-key"), kid="dev", user_id="ann")
    hold = cluster.client(token).hold(cluster.demo_event, key=uuid4().hex, pick={"quantity": 1})
    seller = cluster.client(secret(cluster, "seller-key"))
    return seller.buy(hold["hold_id"], key=uuid4().hex, paid=CASH)["order_id"]


def await_webhook(receiver, order_id):
    wait_until(lambda: order_id in str(receiver.messages), "the order's webhook")


def allows(cluster, origin):
    with urlopen(Request(f"{cluster.nodes[0]}/events", headers={"Origin": origin})) as answer:
        return answer.headers["Access-Control-Allow-Origin"] == origin


def process_id(cluster, name):
    rows = [line.split() for line in cluster.do("status").splitlines()]
    return next((row[1] for row in rows if row[0] == name), None)


def test_own_payments_run_no_provider_in_any_group(tmp_path):
    folder, options = tmp_path / "cluster", ["--payments", "own", "--groups", "2"]
    with Cluster(folder, 1, options, environment={"HOLDFAST_THEATRE": "yes"}) as first:
        assert "payments" not in first.do("status")
        assert not list(folder.rglob("provider"))
        for group in (first, first.group(1)):
            shop = group.client()
            hold = shop.hold(group.demo_event, key="a", user_id="a", pick={"quantity": 1})
            with pytest.raises(Problem, match="no_provider"):
                shop.buy(hold["hold_id"], key="a", payment_token="tok_visa")
            assert sell(group) and secret(group, "shop-key") == secret(first, "shop-key")
        first.do("wipe")
        assert not folder.exists()


def test_the_leader_is_found_when_its_status_needs_a_key(tmp_path):
    with Cluster(tmp_path / "cluster", 1) as cluster:
        cluster.reconfigure('"open_sales": true', '"open_sales": false, "open_monitoring": false')
        cluster.do("up")
        assert "leader" in cluster.do("status")
        assert "1" in cluster.do("kill", "leader")


@pytest.mark.slow
def test_a_later_up_keeps_or_changes_the_shops_webhooks_and_origin(tmp_path):
    with (Receiver(("127.0.0.1", 0), "").serving() as old,
          Receiver(("127.0.0.1", 0), "").serving() as new,
          Cluster(tmp_path / "cluster", 1) as cluster):
        old_origin, new_origin = (f"http://127.0.0.1:{one.server_port}" for one in (old, new))
        assert not (cluster.folder / "shop-key").exists()
        cluster.do("up", "--origin", "http://LocalHost:80/shop")
        assert allows(cluster, "http://localhost") and not process_id(cluster, "webhooks")
        seller_key = secret(cluster, "seller-key").encode()
        old.secret = new.secret = "whsec_" + base64.b64encode(seller_key).decode()
        assert secret(cluster, "hook-secret") == old.secret

        node = process_id(cluster, "1")
        cluster.do("up", "--webhooks", f"{old_origin}/hooks?a=1&b=2")
        await_webhook(old, sell(cluster))
        assert process_id(cluster, "1") == node and not allows(cluster, old_origin)

        sender = process_id(cluster, "webhooks")
        cluster.do("down")
        assert not Path(f"/proc/{sender}/exe").exists()
        cluster.do("up")
        await_webhook(old, sell(cluster))

        cluster.do("up", f"--webhooks={new_origin}", "--origin", "none")
        order_id = sell(cluster)
        await_webhook(new, order_id)
        assert order_id not in str(old.messages)
        assert allows(cluster, new_origin) and not allows(cluster, "http://localhost")

        sender = process_id(cluster, "webhooks")
        cluster.do("up", "--webhooks", "none")
        assert not Path(f"/proc/{sender}/exe").exists() and not process_id(cluster, "webhooks")
        cluster.do("wipe")
        assert not cluster.folder.exists()


@pytest.mark.slow
def test_every_group_sends_webhooks_and_keeps_an_origin_that_was_added_by_hand(tmp_path):
    settings = {"HOLDFAST_SETTINGS": '"cors_origins": ["https://shop.example"]'}
    with (Receiver(("127.0.0.1", 0), "").serving() as receiver,
          Cluster(tmp_path / "cluster", 1, environment=settings) as first):
        first.do("up", "--webhooks", f"http://127.0.0.1:{receiver.server_port}")
        receiver.secret = secret(first, "hook-secret")
        first.do("up", "--groups", "2")
        for group in (first, first.group(1)):
            await_webhook(receiver, sell(group))
            assert allows(group, "https://shop.example")


@pytest.mark.parametrize("words", [
    ["up", "--webhooks", "localhost:5000"], ["up", "--webhooks", "http://ann@localhost"],
    ["up", "--origin", 'http://a"b'], ["up", "--origin", "http://localhost:65536"],
    ["down", "--webhooks", "none"]])
def test_a_bad_option_for_the_shop_is_named_before_anything_is_made(tmp_path, words):
    cluster = Cluster(tmp_path / "cluster", base_port=2100)
    done = cluster.attempt(*words)
    assert done.returncode == 2 and f"error: {words[1]} " in done.stdout
    assert not cluster.folder.exists()


def test_up_refuses_the_folder_of_holdfast_dev(tmp_path):
    with dev_node("--dir", tmp_path) as dev:
        dev.stop()
    with pytest.raises(AssertionError, match="belongs to 'holdfast dev'"), Cluster(tmp_path, 1):
        pass
