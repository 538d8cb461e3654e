"""The box office's calls: reservations, its own ticket types, and groups."""

import uuid

import pytest
from calls import in_days, read, refused
from cluster import wait_until
from test_tokens import call

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 120}}]}]
TYPES = [{"id": "adult", "name": "Adult"},
         {"id": "school", "name": "School", "prices": {"*": 900}, "sellers_only": True}]


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture(scope="module")
def tills(cluster):
    keys = [cluster.ask("POST", "/keys", {"name": name, "role": "seller"}) for name in "ab"]
    return [cluster.client(key["key"]) for key in keys]


@pytest.fixture
def event(cluster):
    return cluster.make_event(uuid.uuid4().hex, HALL, {"S": 2000}, ticket_types=TYPES)


def hold(till, event, quantity=2):
    return till.hold(event, key=uuid.uuid4().hex, user_id="u", pick={"quantity": quantity})


def reserve(till, held, **paying):
    body = {"idempotency_key": held["hold_id"], "paying": {"reservation": True} | paying}
    return till.call("POST", f"/reservations/{held['hold_id']}/commit", body).json


def report(till, reservation, status, **fields):
    path = f"/payments/{reservation['payment_id']}"
    return till.call("POST", path, {"status": status} | fields).json


def test_any_till_takes_the_money_once_or_releases_the_seats(cluster, tills, event):
    first, second = tills
    paid, dropped = (reserve(first, hold(first, event)) for _ in range(2))
    waiting = read(second, f"/events/{event}/orders?status=pending")["data"]
    assert [order["payments"][0]["reservation"] for order in waiting] == [True, True]
    assert report(second, dropped, "failed")["status"] == "failed"
    for _ in range(2):
        order = report(second, paid, "succeeded", method="cash", reference="1")
    for till, reference in [(first, "1"), (second, "2")]:
        with refused("hold_committed"):
            report(till, paid, "succeeded", method="cash", reference=reference)
    rows = [row for row in cluster.ask("GET", "/ledger")["data"] if row["event_id"] == event]
    assert [(row["seller"], row["method"], row["amount"]) for row in rows] == [("b", "cash", 4000)]
    assert second.call("POST", f"/orders/{order['order_id']}/cancel", {}).json["refunded"] == 4000


def test_reservation_follows_its_show_through_a_restart(cluster, tills, event):
    till, path = tills[0], f"/events/{event}"
    held = hold(till, event)

    def deadline_after(**change):
        cluster.ask("PATCH", path, change)
        return reserve(till, held)["pay_by"][:16]

    assert deadline_after(name="Hamlet") == "2031-01-17T01:30"
    assert deadline_after(status="paused") > "2035"
    assert deadline_after(status="on_sale", starts_at="2021-02-01T19:00:00Z") > "2035"
    cluster.ask("POST", "/cluster/flush")
    cluster.reconfigure("", "")
    times = {"starts_at": "2031-02-01T19:00:00Z", "ends_at": "2031-02-01T21:00:00Z"}
    assert deadline_after(**times) == "2031-02-01T21:00"
    order = reserve(till, held)["order_id"]
    cluster.ask("PATCH", path, {"status": "cancelled"})
    wait_until(lambda: read(till, f"/orders/{order}")["status"] == "failed")


def test_only_a_reservation_lasts_longer_than_a_week(tills, event):
    held = hold(tills[0], event)
    with refused("invalid_field"):
        reserve(tills[0], held, seconds=700_000, reservation=False)
    assert held["expires_at"] < reserve(tills[0], held, seconds=700_000)["pay_by"] < "2031-01-17"


def test_buyers_cannot_choose_the_sellers_type_or_hold_for_a_group(cluster, tills, event):
    path, school = f"/events/{event}/reservations", {"tickets": {"S-A-1": "school"}}
    body = {"client_reservation_id": "k", "user_id": "u"}
    assert call(cluster, None, "POST", path, body | {"pick": {"quantity": 11}})[0] in (400, 422)
    assert len(hold(tills[0], event, 100)["seat_ids"]) == 100
    body |= {"seat_ids": ["S-A-1"]}
    assert call(cluster, None, "POST", path, body | school)[0] == 422
    held = f"/reservations/{call(cluster, None, 'POST', path, body)[1]['hold_id']}"
    assert call(cluster, None, "PATCH", held, school)[0] == 422
    assert tills[0].call("PATCH", held, school).json["amount"] == 900


def test_mark_stays_until_it_is_removed_and_spares_the_default(cluster, event):
    path = f"/events/{event}"
    unaware = [TYPES[0], {name: TYPES[1][name] for name in ("id", "name", "prices")}]
    assert cluster.ask("PATCH", path, {"ticket_types": unaware})["ticket_types"] == TYPES
    assert call(cluster, cluster.key, "PATCH", path, {"ticket_types": unaware[::-1]})[0] == 422
    public = [TYPES[0], TYPES[1] | {"sellers_only": False}]
    changed = cluster.ask("PATCH", path, {"ticket_types": public})
    assert "sellers_only" not in changed["ticket_types"][1]


def test_shop_keeps_its_language_until_it_is_removed(cluster):
    bodies = [{"language": "de"}, {"name": "Globe"}, {"language": None}]
    shops = [cluster.ask("PUT", "/shop", body) for body in bodies]
    assert [shop.get("language") for shop in shops] == ["de", "de", None]


def test_reservation_for_a_past_date_does_not_lapse_at_once(cluster, tills):
    event = cluster.make_event("Past", HALL, {"S": 2000}, starts_at=in_days(-1))
    held = hold(tills[0], event)
    assert reserve(tills[0], held)["pay_by"] > held["expires_at"]


def test_exchange_cannot_be_reserved(cluster, tills, event):
    till, dearer = tills[0], cluster.make_event("Gala", HALL, {"S": 5000})
    order = report(till, reserve(till, hold(till, event)), "succeeded")
    exchange = {name: order[name] for name in ("order_id", "seat_ids")}
    for target in (dearer, event):
        held = till.hold(target, key="k", user_id="u", pick={"quantity": 3}, exchange=exchange)
        with refused("invalid_field"):
            reserve(till, held)
