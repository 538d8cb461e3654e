"""The box office's calls: reservations, its own ticket types, and groups."""

import uuid

import pytest
from buyer_tokens import call
from calls import in_days, read, refused, rows
from cluster import wait_until

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 120}}]}]
TYPES = [{"id": "adult", "name": "Adult"},
         {"id": "school", "name": "School", "prices": {"*": 900}, "sellers_only": True}]
# No reservation lasts longer than ten years.
YEAR = int(in_days(0)[:4]) + 4


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture(scope="module")
def tills(cluster):
    keys = [cluster.ask("POST", "/keys", {"name": name, "role": "seller"}) for name in "ab"]
    return [cluster.client(key["key"]) for key in keys]


@pytest.fixture
def event(cluster):
    return cluster.make_event(uuid.uuid4().hex, HALL, {"S": 2000}, ticket_types=TYPES,
                              starts_at=f"{YEAR}-01-16T19:30:00Z")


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


def changes_after(till, cursor):
    found = read(till, f"/changes?after={cursor}")["data"]
    return [(one["type"], one["order"]["amount"]) for one in found if "order" in one]


def test_any_till_changes_a_reservation_and_nobody_takes_the_old_amount(cluster, tills, event):
    first, second = tills
    cursor = read(first, "/changes?after=latest")["next"]
    held = hold(first, event, 4)
    made, path = reserve(first, held), f"/reservations/{held['hold_id']}"
    seats = held["seat_ids"]
    cluster.ask("POST", "/cluster/flush")
    assert call(cluster, None, "PATCH", path, {"release_seat_ids": seats[:1]})[0] == 409
    change = {"release_seat_ids": seats[2:], "add_seat_ids": ["S-A-1"],
              "tickets": {"S-A-1": "school"}}
    for _ in range(2):
        assert second.call("PATCH", path, change).json["status"] == "payment_pending"
    person = {"holder": {"name": "Ann"}, "metadata": {"phone": "020 7946-0018"}}
    order = second.call("PATCH", f"/orders/{made['order_id']}", person).json
    assert (order["seat_ids"], order["tickets"]) == ([*seats[:2], "S-A-1"], [])
    assert [(one["payment_id"], one["amount"]) for one in order["payments"]] == [
        (made["payment_id"], 4900)]
    for typed, count in [("4600", 1), ("%2B44%2020%2079460018", 1), ("460", 0), ("4601", 0)]:
        assert len(read(first, f"/events/{event}/orders?q={typed}")["data"]) == count, typed
    cluster.ask("POST", "/cluster/flush")
    cluster.reconfigure("", "")
    with refused("amount_changed"):
        report(first, made, "succeeded", expected_amount=8000)
    for amount in (4900, 8000):
        assert len(report(first, made, "succeeded", expected_amount=amount)["tickets"]) == 3
    with refused("forbidden"):
        second.call("PATCH", f"/orders/{made['order_id']}", person)
    assert changes_after(first, cursor) == [
        ("order.reserved", 8000), *[("order.reserved", 4900)] * 2, ("order.confirmed", 4900)]


def test_a_reservation_from_a_closed_allotment_gains_only_public_seats(cluster, tills, event):
    till = tills[0]
    cluster.ask("POST", f"/events/{event}/blocks",
                {"seat_ids": ["S-A-1", "S-A-2"], "blocked": True, "allotment": "club"})
    held = till.hold(event, key="k", user_id="u", seat_ids=["S-A-1"], allotment="club")
    made, path = reserve(till, held), f"/reservations/{held['hold_id']}"
    cluster.ask("PUT", f"/events/{event}/allotments/club", {"closes_at": in_days(-1)})
    with refused("not_on_sale"):
        till.call("PATCH", path, {"add_seat_ids": ["S-A-2", "S-A-3"]})
    for change in ({"add_seat_ids": ["S-A-3"]}, {"tickets": {"S-A-1": "school"}}):
        till.call("PATCH", path, change)
    order = report(till, made, "succeeded", expected_amount=2900)
    order = till.call("POST", f"/orders/{order['order_id']}/reissue", {}, key="r").json
    exchange = {name: order[name] for name in ("order_id", "seat_ids")}
    offer = till.hold(event, key="x", user_id="u", seat_ids=["S-A-1", "S-A-4"], exchange=exchange)
    assert (order["seat_ids"], offer["status"]) == (["S-A-1", "S-A-3"], "held")


@pytest.mark.parametrize("way", ["report", "last seat", "lapse", "cancellation"])
def test_the_end_of_a_reservation_is_announced(cluster, tills, event, way):
    till = tills[0]
    cursor, held = read(till, "/changes?after=latest")["next"], hold(till, event)
    made = reserve(till, held, **({"seconds": 1} if way == "lapse" else {}))
    if way == "report":
        report(till, made, "failed")
    elif way == "last seat":
        till.call("PATCH", f"/reservations/{held['hold_id']}",
                  {"release_seat_ids": held["seat_ids"]})
    elif way == "cancellation":
        cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
        with refused("seats_unavailable"):
            report(till, made, "succeeded")
    wait_until(lambda: read(till, f"/orders/{made['order_id']}")["status"] == "failed")
    assert changes_after(till, cursor) == [("order.reserved", 4000), ("order.released", 4000)]


def test_any_till_pays_out_cash_but_only_once(cluster, tills, event):
    first, second = tills
    for method in ("cash", "card"):
        order = report(first, reserve(first, hold(first, event)), "succeeded", method=method)
        first.call("POST", f"/orders/{order['order_id']}/cancel", {})

    def owed(till):
        return {row["method"]: f"/payments/{row['refund_id']}/refunded"
                for row in rows(till, "/ledger/owed") if row["event_id"] == event}

    paths = owed(first)
    assert list(owed(second)) == ["cash"]
    with refused("forbidden"):
        second.call("POST", paths["card"], {})
    for body in [{"reference": "1", "method": "voucher"}] * 2 + [{}]:
        second.call("POST", paths["cash"], body)
    for till, body in [(second, {"reference": "2"}), (first, {"reference": "1"}), (first, {})]:
        with refused("refund_paid"):
            till.call("POST", paths["cash"], body)
    first.call("POST", paths["card"], {"reference": "box office: transfer"})
    assert [(row["seller"], row["method"]) for row in rows(cluster.client(), "/ledger")
            if (row["event_id"], row["type"]) == (event, "payout")] == [
        ("b", "voucher"), ("a", "transfer")]


def test_only_its_seller_exchanges_an_order_for_the_sellers_type(tills, event):
    first, second = tills
    order = report(first, reserve(first, hold(first, event, 1)), "succeeded")
    seats, school = order["seat_ids"], {"tickets": {order["seat_ids"][0]: "school"}}
    same = {"user_id": "u", "seat_ids": seats,
            "exchange": {"order_id": order["order_id"], "seat_ids": seats}}
    with refused("forbidden"):
        second.hold(event, key="a", **same, **school)
    path = f"/reservations/{second.hold(event, key='b', **same)['hold_id']}"
    with refused("forbidden"):
        second.call("PATCH", path, school)
    assert first.call("PATCH", path, school).json["amount"] == -1100


def test_reservation_follows_its_show_through_a_restart(cluster, tills, event):
    till, path = tills[0], f"/events/{event}"
    held = hold(till, event)

    def deadline_after(**change):
        cluster.ask("PATCH", path, change)
        return reserve(till, held)["pay_by"][:16]

    assert deadline_after(name="Hamlet") == f"{YEAR}-01-17T01:30"
    assert deadline_after(status="paused") > f"{YEAR + 4}"
    assert deadline_after(status="on_sale", starts_at="2021-02-01T19:00:00Z") > f"{YEAR + 4}"
    cluster.ask("POST", "/cluster/flush")
    cluster.reconfigure("", "")
    times = {"starts_at": f"{YEAR}-02-01T19:00:00Z", "ends_at": f"{YEAR}-02-01T21:00:00Z"}
    assert deadline_after(**times) == f"{YEAR}-02-01T21:00"
    order = reserve(till, held)["order_id"]
    cluster.ask("PATCH", path, {"status": "cancelled"})
    wait_until(lambda: read(till, f"/orders/{order}")["status"] == "failed")


def test_only_a_reservation_lasts_longer_than_a_week(tills, event):
    held = hold(tills[0], event)
    with refused("invalid_field"):
        reserve(tills[0], held, seconds=700_000, reservation=False)
    pay_by = reserve(tills[0], held, seconds=700_000)["pay_by"]
    assert held["expires_at"] < pay_by < f"{YEAR}-01-17"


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
