"""One charge pays for a season, on a cluster with the files of `new-cluster`."""

import pytest
from calls import in_days, read, refused, rows
from new_cluster import NewCluster, buy


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("shared"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


def dates(site, count, **fields):
    admin = site.client("admin")
    first = admin.event(site.make_event())
    terms = {name: first[name] for name in ("name", "venue_id", "currency", "prices")}
    return [first["event_id"]] + [
        admin.call("POST", "/events", terms | {"starts_at": in_days(31 + day)} | fields,
                   key=f"{first['event_id']}-{day}").json["event_id"] for day in range(count - 1)]


def season(site, events, charge, seat="S-A-1"):
    orders = []
    for event in events:
        # No retries, so that a 429 shows.
        body = {"client_reservation_id": charge, "user_id": events[0], "seat_ids": [seat]}
        status, hold, _ = site.post("shop", f"/events/{event}/reservations", body)
        assert status == 201, hold
        seller = site.client("seller")
        locked = seller.buy(hold["hold_id"], key=charge, paying={"seconds": 900})
        orders.append(seller.report_payment(locked["payment_id"], "succeeded", charge))
    return orders


def dispute(site, order, status, amount):
    site.client("seller").report_dispute(order["payment"]["payment_id"], status, "dp", amount)


def shares(site, orders):
    found = (site.client("admin").order(one["order_id"])["payments"][0] for one in orders)
    return [next(((one["status"], one["amount"]) for one in payment.get("disputes", [])), None)
            for payment in found]


def owed_after_cancelling(site, orders):
    for order in orders:
        site.client("admin").cancel(order["order_id"])
    ids = {order["order_id"] for order in orders}
    return sum(row["amount"] for row in rows(site.client("admin"), "/ledger/owed")
               if row["order_id"] in ids)


def test_one_user_buys_two_seasons_of_30_dates_without_a_429(site):
    events = dates(site, 30)
    for seat in ("S-A-1", "S-A-2"):
        assert len(season(site, events, f"ch_{seat}", seat)) == 30


def test_a_lost_dispute_covers_every_date_once_and_a_win_owes_it_again(site):
    events = dates(site, 10)
    orders, other = season(site, events, "ch_ten"), season(site, events[:1], "ch_x", "S-A-2")
    for status, named in (("open", 3), ("lost", 3), ("lost", 3), ("lost", 7), ("open", 0)):
        dispute(site, orders[named], status, 10_000)
    assert shares(site, orders + other) == [("lost", 1000)] * 10 + [None]
    with refused("amount_changed"):
        dispute(site, orders[3], "lost", 9_000)
    assert owed_after_cancelling(site, orders) == 0
    for status in ("won", "lost"):
        dispute(site, orders[3], status, 10_000)
    assert owed_after_cancelling(site, orders) == 10_000


def test_a_dispute_takes_the_money_that_was_not_refunded(site):
    orders = season(site, dates(site, 4), "ch_part")
    (refund,) = site.client("admin").cancel(orders[0]["order_id"])["open_refunds"]
    site.client("seller").report_refund(refund["refund_id"], "re_1")
    dispute(site, orders[0], "open", 4000)
    dispute(site, orders[0], "lost", 3000)
    assert shares(site, orders) == [("won", 1000)] + [("lost", 1000)] * 3
    assert owed_after_cancelling(site, orders) == 0


def test_what_exceeds_the_charge_stays_with_the_named_payment(site):
    orders = season(site, dates(site, 2), "ch_over")
    body = {"reference": "dp", "status": "lost", "amount": 2500}
    path = f"/payments/{orders[1]['payment']['payment_id']}/disputes"
    assert "2000 EUR" in site.post("seller", path, body)[2]["Holdfast-Warning"]
    assert shares(site, orders) == [("lost", 1000), ("lost", 1500)]


def test_the_command_takes_a_whole_charges_dispute(site):
    orders = season(site, dates(site, 3), "ch_typed")
    words = ["order", "dispute", orders[0]["order_id"], orders[0]["payment"]["payment_id"], "dp",
             "lost"]
    assert [site.command(*words, amount).returncode for amount in ("300.00", "30.00")] == [1, 0]
    assert shares(site, orders) == [("lost", 1000)] * 3


def test_seats_are_suggested_only_if_every_date_has_them_at_their_price(site):
    events, seller = dates(site, 3, prices={"*": 1000, "S-A-1..500": 3000}), site.client("seller")
    blocked = [f"S-A-{number}" for number in range(501, 997)]
    site.client("admin").call(
        "POST", f"/events/{events[2]}/blocks", {"seat_ids": blocked, "blocked": True})
    buy(site, events[1], 998)
    assert seller.suggest_seats(events, 2, price_max=1000) == ["S-A-999", "S-A-1000"]
    assert len(seller.suggest_seats(events, 3, price_max=1000, together=False)) == 3
    with refused("seats_unavailable"):
        seller.suggest_seats(events, 3, price_max=1000)
    with refused("invalid_field"):
        seller.suggest_seats(events * 11, 1)
    with refused("forbidden"):
        site.client("shop").suggest_seats(events, 1)
    site.client("admin").call("PATCH", f"/events/{events[1]}", {"status": "cancelled"})
    with refused("not_on_sale"):
        seller.suggest_seats(events, 1)


def test_a_charge_finds_its_order_after_a_reissue(site):
    (order,), admin = season(site, dates(site, 1), "ch_reissued"), site.client("admin")
    new = admin.reissue(order["order_id"], key="k")
    for path in ("/orders/search", f"/events/{order['event_id']}/orders"):
        assert {one["order_id"] for one in read(admin, f"{path}?q=ch_reissued")["data"]} == {
            order["order_id"], new["order_id"]}
