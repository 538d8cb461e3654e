"""While the repair's lock is on, nodes archive nothing, and nothing slows the repair down."""

import pytest
from backups import restore_cluster
from cluster import Cluster, wait_until
from edges import in_front_of
from problems import health, status_of
from repairs import SEATS, Shop, compare

LIMITS = ", ".join(
    f'{{"calls": "{calls}", "by": "{caller}", "quota": 3, "window_seconds": 3600}}'
    for calls, caller in [("back_office", "key"), ("holds", "key"), ("holds", "user"),
                          ("commits", "key"), ("orders", "key"), ("reads", "key")]
)


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        yield Shop(cluster)


def restore_with(shop, settings):
    """Returns the repair's key."""
    shop.back_up()
    config, key_file = shop.cluster.folder / "node-1/config.json", shop.cluster.folder / "key"
    config.write_text(config.read_text().replace('"data_dir"', f'{settings}, "data_dir"'))
    restore_cluster(shop.cluster, shop.backup, "--open", "--repair", key_file)
    shop.cluster.await_ready(1)
    return key_file.read_text().strip()


def test_a_past_show_is_archived_only_after_the_repair(shop):
    show = f"/events/{shop.shows[0]}"
    shop.buy(SEATS[0])
    shop.ask("PATCH", show, {"starts_at": "2020-01-16T19:30:00Z", "status": "ended"})
    key = restore_with(shop, '"archive_after_days": 0')
    repair = shop.cluster.client(key)
    # The leader looks for due expiries and for old shows at the same moments.
    body = {"client_reservation_id": "h", "user_id": "u", "seat_ids": SEATS[:1], "ttl_seconds": 2}
    hold = repair.call("POST", f"/events/{shop.shows[1]}/reservations", body).json["hold_id"]
    wait_until(lambda: repair.call("GET", f"/reservations/{hold}").json["status"] == "expired")
    assert status_of(shop.cluster.url, f"{show}/seatmap", key) == 200

    (lock,) = [one for one in shop.ask("GET", "/keys")["data"] if one.get("repair")]
    repair.call("DELETE", f"/keys/{lock['key_id']}")
    wait_until(lambda: status_of(shop.cluster.url, f"{show}/seatmap", shop.cluster.key) == 410)


def test_the_repairs_key_has_no_rate_limit(shop):
    key = restore_with(shop, f'"limits": [{LIMITS}]')
    node, event = shop.cluster.url, f"/events/{shop.shows[0]}"
    for path in (event, f"{event}/orders", f"{event}/allotments", "/changes"):
        assert [status_of(node, path, key) for _ in range(5)] == [200] * 5
    shop.seller = shop.cluster.client(key)
    shop.guest = lambda: {"user_id": "the-same-user"}
    assert [shop.buy(seat)["status"] for seat in SEATS[:5]] == ["confirmed"] * 5
    assert 429 in [status_of(node, "/keys", shop.cluster.key) for _ in range(5)]


@pytest.mark.parametrize("edge", ["nginx", "haproxy"])
def test_the_lock_stays_a_503_through_an_edge_and_blames_no_node(shop, tmp_path, edge):
    key = restore_with(shop, '"log_level": "info"')
    with in_front_of([shop.cluster.base_port + 1], edge, tmp_path) as port:
        url = f"http://127.0.0.1:{port}"
        for _ in range(10):
            status, problem = health(url, shop.cluster.key, "/changes")
            assert (status, "being repaired" in problem["detail"]) == (503, True)
            assert status_of(url, "/changes", key) == 200
    assert edge != "nginx" or "429 : 503" in (tmp_path / "access.log").read_text()


def test_an_admins_key_compares_more_charges_than_the_back_office_may_call(shop):
    restore_with(shop, """"limits": [
        {"calls": "back_office", "by": "key", "quota": 20, "window_seconds": 3600},
        {"calls": "orders", "by": "key", "quota": 360000, "window_seconds": 60}]""")
    rows = "".join(f"ch_{number},40.00,EUR,\n" for number in range(100))
    (shop.cluster.folder / "charges.csv").write_text(f"reference,amount,currency,refund_of\n{rows}")
    assert compare(shop.cluster, "charges.csv", "--apply", "--unlock", key="key")[0] == 3
    status, lines, _ = compare(shop.cluster, "charges.csv", key="admin-key")
    assert (status, len(lines)) == (0, 100)
