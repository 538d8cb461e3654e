"""What a cluster with the files of `new-cluster` shows to callers who have no right to it."""

import urllib.request

import pytest
from new_cluster import NewCluster, commit, hold


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("leaks"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


def issue(site, name, role):
    return site.post("admin", "/keys", {"name": name, "role": role})[1]["key"]


def test_metrics_show_the_takings_only_to_a_key_for_monitoring(site):
    def has_money(key):
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        text = urllib.request.urlopen(
            urllib.request.Request(f"{site.nodes[0]}/metrics", headers=headers)).read()
        assert b"holdfast_raft_term" in text
        return b"holdfast_money" in text

    assert [has_money(key) for key in (None, "a-guess", site.key_of("shop"))] == [False] * 3
    assert has_money(site.key) and has_money(issue(site, "prometheus", "monitoring"))


def test_no_sellers_key_refunds_anothers_sale_by_an_exchange(site):
    event = site.make_event()
    (site.folder / "cashier-key").write_text(issue(site, "cashier", "seller"))
    held = hold(site, event, 1)
    paid = {"amount": 1000, "currency": "EUR", "method": "cash", "reference": "desk-1"}
    status, order, _ = commit(site, "cashier", held, paid=paid)
    assert status == 200, order
    exchange = {"client_reservation_id": "free", "user_id": order["user_id"],
                "seat_ids": ["S-A-2"], "amounts": {"S-A-2": 0},
                "exchange": {"order_id": order["order_id"], "seat_ids": ["S-A-1"]}}
    assert site.post("seller", f"/events/{event}/reservations", exchange)[0] == 403
    assert site.post("cashier", f"/events/{event}/reservations", exchange)[0] == 201
