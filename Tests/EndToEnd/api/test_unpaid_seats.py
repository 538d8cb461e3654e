"""The limit on unpaid seats, with each call sent to another node, and the list of live holds."""

import itertools
import json
import uuid
from concurrent.futures import ThreadPoolExecutor
from urllib.request import urlopen

import pytest
from calls import rows
from cluster import wait_until
from visitor import Visitor

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 99}}]}]
QUOTAS = [("unpaid_seats", "address", 6), ("unpaid_seats", "user", 8), ("commits", "address", 5),
          ("payments", "address", 2)]
addresses = (f"127.0.0.{number}" for number in itertools.count(2))


@pytest.fixture(scope="module")
def cluster(start_cluster):
    cluster = start_cluster()
    limits = [{"calls": calls, "by": by, "quota": quota, "window_seconds": 86400}
              for calls, by, quota in QUOTAS]
    settings = {"open_sales": True, "leader_routing": "forward", "limits": limits}
    # Only the leader knows the quotas, so a busy machine mustn't elect another one.
    settings |= {"election_timeout_min_ms": 4000, "election_timeout_max_ms": 5000}
    cluster.reconfigure('"open_sales": true', json.dumps(settings)[1:-1])
    return cluster


def visitor(cluster, price=1000):
    event = cluster.make_event(uuid.uuid4().hex, HALL, {"S": price})
    return Visitor(cluster.nodes, next(addresses), event)


def quota_left(ann):
    return [ann.hold(1)[0] for _ in range(7)].count(201)


def test_simultaneous_holds_share_one_quota_on_all_nodes(cluster):
    ann = visitor(cluster)
    with ThreadPoolExecutor(9) as pool:
        answers = list(pool.map(ann.hold, [2] * 9))
    assert sorted(status for status, _ in answers) == [201] * 3 + [429] * 6
    ann.headers = {"Holdfast-Sender": "1 2", "X-Forwarded-For": "127.0.1.1"}
    assert quota_left(ann) == 0


def test_refusals_and_repetitions_are_free_but_releasing_gives_nothing_back(cluster):
    ann = visitor(cluster)
    first = {"client_reservation_id": "k", "user_id": "ann", "seat_ids": ["S-A-1", "S-A-2"]}
    path = f"/reservations/{ann.hold(**first)[1]['hold_id']}"
    assert ann.hold(seat_ids=["S-A-2", "S-A-3"])[0] == 409
    more = {"add_seat_ids": ["S-A-3"]}
    assert [ann.call("PATCH", path, more)[0] for _ in range(3)] == [200] * 3
    assert quota_left(ann) == 3
    assert (ann.hold(**first)[0], ann.call("PATCH", path, more)[0]) == (201, 200)
    assert ann.call("PATCH", path, {"release_seat_ids": ["S-A-3"]})[0] == 200
    assert ann.call("PATCH", path, more)[0] == 429
    assert (ann.call("DELETE", path)[0], quota_left(ann)) == (204, 0)


@pytest.mark.parametrize(("price", "left"), [(1000, 5), (0, 2)])
def test_only_seats_that_were_paid_for_come_back_and_only_once(cluster, price, left):
    ann = visitor(cluster, price)
    hold = ann.hold(4)[1]
    fewer = {"release_seat_ids": hold["seat_ids"][:1]}
    ann.call("PATCH", f"/reservations/{hold['hold_id']}", fewer)
    for _ in range(3):
        wait_until(lambda: ann.pay(hold)[0] == 200)
    assert quota_left(ann) == left


def test_a_wish_counts_only_if_it_gets_its_offer_at_once(cluster):
    ann = visitor(cluster)
    path = f"/events/{ann.event}/wishes"
    cluster.ask("PUT", path, {"state": "open"})

    def wish():
        return ann.call("POST", path, {"user_id": uuid.uuid4().hex, "pick": {"quantity": 4}})

    (_, offer), *others = [wish() for _ in range(4)]
    assert (offer["state"], [status for status, _ in others]) == ("offered", [429] * 3)
    cluster.ask("PATCH", f"/events/{ann.event}", {"status": "paused"})
    assert wish()[1]["state"] == "waiting"
    cluster.ask("PATCH", f"/events/{ann.event}", {"status": "on_sale"})
    assert quota_left(ann) == 2


def test_payment_that_the_shop_takes_itself_gives_seats_back(cluster):
    ann = visitor(cluster)
    order = cluster.ask("POST", f"/reservations/{ann.hold(6)[1]['hold_id']}/commit", {"paying": {}})
    assert quota_left(ann) == 0
    report = {"status": "succeeded", "reference": "r"}
    cluster.ask("POST", f"/payments/{order['payment_id']}", report)
    assert quota_left(ann) == 6


def test_waiting_for_a_bank_is_free_and_needs_no_last_commit(cluster):
    ann = visitor(cluster)
    hold = ann.hold(6)[1]
    assert {ann.pay(hold, "tok_3ds")[0] for _ in range(30)} == {202}
    action = wait_until(lambda: ann.pay(hold, "tok_3ds")[1].get("action"))
    urlopen(action["url"]).close()
    wait_until(lambda: cluster.ask("GET", f"/reservations/{hold['hold_id']}")["status"] == "booked")
    assert quota_left(ann) == 6


def test_users_quota_follows_the_user_but_spares_sellers(cluster):
    ann, elsewhere = visitor(cluster), visitor(cluster)
    assert ann.hold(6, user_id="eve")[0] == 201
    hold = elsewhere.hold(2, user_id="eve")[1]
    change = ("PATCH", f"/reservations/{hold['hold_id']}", {"add_seat_ids": ["S-A-1"]})
    assert elsewhere.call(*change)[0] == 429
    ann.headers = {"Authorization": f"Bearer {cluster.key}"}
    assert (ann.call(*change)[0], ann.hold(10)[0]) == (200, 201)


def test_only_organizers_list_everybodys_live_holds(cluster):
    ann = visitor(cluster)
    ann.headers = {"Authorization": f"Bearer {cluster.key}"}
    released, paid, paying, *held = [ann.hold(2)[1] for _ in range(25)]
    ann.call("DELETE", f"/reservations/{released['hold_id']}")
    wait_until(lambda: ann.pay(paid)[0] == 200)
    cluster.ask("POST", f"/reservations/{paying['hold_id']}/commit", {"paying": {}})
    path = f"/events/{ann.event}/reservations"
    listed = [hold["hold_id"] for hold in rows(cluster.client(), path)]
    assert listed == [hold["hold_id"] for hold in [paying, *held]]
    stranger = {"role": "organizer", "organization": "globe"}
    for key, status in [({"role": "seller"}, 400), (stranger, 404)]:
        secret = cluster.ask("POST", "/keys", {"name": key["role"]} | key)["key"]
        ann.headers = {"Authorization": f"Bearer {secret}"}
        assert ann.call("GET", path)[0] == status
