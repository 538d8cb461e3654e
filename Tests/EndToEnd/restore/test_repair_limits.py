"""What the repair must not read, repeat, or put on public sale."""

import json

import pytest
from cluster import Cluster, wait_until
from commands import HOLDFAST, run
from repairs import SEATS, Shop, compare, comparison, is_locked, restore_for_repair

APPLY = ("--changes", "hooks", "--apply")
pytestmark = pytest.mark.slow


@pytest.fixture
def shop(tmp_path):
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        yield Shop(cluster)


def lose(shop):
    shop.store_webhooks()
    restore_for_repair(shop.cluster, shop.backup)


def test_a_shops_own_types_get_no_all_clear(shop):
    shop.back_up()
    shop.buy(SEATS[0])
    changes = shop.changes()
    lose(shop)
    last, odd = changes[-1], shop.cluster.folder / "odd"
    for row in (last | {"type": "ORDER_CONFIRMED"}, last | {"type": "shop.order.confirmed"},
                {"type": "webhook", "cursor": last["cursor"], "payload": last}):
        odd.write_text(json.dumps([changes[0], row]))
        assert compare(shop.cluster, "--changes", "odd", "--apply")[0] == 1
    odd.write_text(json.dumps({"type": "hook.stored", "cursor": last["cursor"], "payload": last}))
    code, lines, _ = compare(shop.cluster, "--changes", "odd", "--apply")
    assert (code, [line["reference"] for line in lines]) == (3, ["odd"])

    odd.write_text(json.dumps([*changes, last | {"type": "order.gift_wrapped"}]))
    process = comparison(shop.cluster, "--changes", "odd", "--apply")
    output = process.communicate()[0]
    assert (process.returncode, "1 of unknown types skipped" in output) == (0, True)
    assert "Admissions since the backup are lost" in output


def test_seats_return_to_their_allotments(shop):
    event = f"/events/{shop.shows[0]}"

    def allot(name, seats):
        shop.ask("POST", f"{event}/blocks", {"seat_ids": seats, "allotment": name})

    def sell(name, seat):
        return shop.sell("cash", shop.shows[0], [seat], user_id="u", allotment=name, code="X")

    for name, seat in (("house", SEATS[0]), ("press", SEATS[1])):
        allot(name, [seat])
        shop.ask("PUT", f"{event}/allotments/{name}", {"code": "X"})
    shop.back_up()
    allot("house", SEATS[2:3])
    shop.act(sell("house", SEATS[0]), "cancel")
    sell("press", SEATS[1])
    sell("house", SEATS[2])
    shop.buy(SEATS[3])
    lose(shop)
    staff = shop.cluster.client((shop.cluster.folder / "repair-key").read_text().strip())
    staff.call("PUT", f"{event}/allotments/press", {"closes_at": "2020-01-01T00:00:00Z"})
    assert compare(shop.cluster, *APPLY)[:2] == (0, [])
    for order in shop.orders():
        if order["status"] == "confirmed":
            shop.act(order, "cancel")

    def free():
        rows = shop.ask("GET", f"{event}/allotments")["data"]
        return {row["allotment"]: row["available"] for row in rows if row["available"]}

    wait_until(lambda: "repair" not in free(), "the public's seat to go on sale")
    assert free() == {"house": 2, "repair-aside": 1}


def test_honour_leaves_the_mistake_out(shop):
    cancelled, owed = shop.buy(SEATS[0]), shop.act(shop.buy(SEATS[1]), "cancel")
    first, second = (f"/events/{show}" for show in shop.shows)
    shop.ask("PATCH", second, {"status": "paused"})
    shop.back_up()
    shop.ask("PATCH", second, {"status": "on_sale", "prices": {"S": 0}})
    shop.act(cancelled, "cancel")
    shop.pay_out(owed["open_refunds"][0], "re_1")
    shop.buy(SEATS[2])
    lose(shop)
    code, lines, messages = compare(shop.cluster, *APPLY, "--honour")
    assert (code, [line["advice"].split()[0] for line in lines]) == (3, ["cancel", "change"])
    assert "your mistake" in messages
    assert compare(shop.cluster, *APPLY, "--honour", "--unlock")[0] == 0
    seats = [order["seat_ids"] for order in shop.orders() if order["status"] == "confirmed"]
    assert (sorted(seats), shop.owed()) == ([SEATS[:1], SEATS[2:3]], [])
    shows = [shop.ask("GET", path) for path in (first, second)]
    assert [(show["status"], show["prices"]["S"]) for show in shows] == [
        ("on_sale", 4000), ("paused", 4000)]


def test_an_open_payment_gets_a_line_and_a_served_wish_ends(shop):
    show = shop.cluster.make_event(
        "Lear", [{"id": "S", "name": "S", "rows": [{"id": "A", "seats": {"from": 1, "to": 1}}]}],
        {"S": 4000})
    event, sold = f"/events/{show}", shop.sell("cash", show, SEATS[:1])
    shop.ask("PUT", f"{event}/wishes", {"state": "open", "order": "arrival"})
    for user in ("first", "second"):
        shop.ask("POST", f"{event}/wishes", {"user_id": user, "pick": {"quantity": 1}})
    unpaid = shop.sell("checkout", shop.shows[0], SEATS[:1])
    shop.back_up()
    shop.release(unpaid)
    shop.act(sold, "cancel")
    wait_until(lambda: shop.ask("GET", f"{event}/reservations")["data"], "the offer")
    hold = shop.ask("GET", f"{event}/reservations")["data"][0]["hold_id"]
    paid = {"method": "cash", "reference": "wished", "amount": 4000, "currency": "EUR"}
    shop.ask("POST", f"/reservations/{hold}/commit", {"idempotency_key": hold, "paid": paid})
    lose(shop)
    code, (line,), _ = compare(shop.cluster, *APPLY)
    assert code == 3
    run(HOLDFAST, *line["advice"].split("run: holdfast ")[1].split(), "--url", shop.cluster.url,
        "--key-file", shop.cluster.folder / "repair-key")
    assert (compare(shop.cluster, *APPLY)[:2], is_locked(shop.cluster)) == ((0, []), False)
    assert shop.read(unpaid)["status"] == "failed"
    waiting = shop.ask("GET", f"{event}/wishes/open")["data"]
    assert [wish["user_id"] for wish in waiting] == ["second"]
