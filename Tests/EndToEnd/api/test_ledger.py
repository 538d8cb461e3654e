"""What the API says about money, and about orders that have a successor."""

import csv
import io
from urllib.request import Request, urlopen

import pytest
from box_office import CASH, Office, ids, status
from calls import rows
from cluster import wait_until
from commands import PROGRAMS, run
from holdfast import Problem

TWINS = pytest.mark.parametrize("is_move", [False, True], ids=["within", "between"])


@pytest.fixture(scope="module")
def cluster(start_cluster):
    cluster = start_cluster(node_count=1)
    cluster.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
    return cluster


def refusal(call, *arguments, **options):
    with pytest.raises(Problem) as caught:
        call(*arguments, **options)
    return caught.value.status, caught.value.code, caught.value.body.get("moved_to")


def ledger(office):
    return [row for row in rows(office.cluster.client(), "/ledger")
            if row["event_id"] in (office.old, office.new)]


def certificate(cluster, event):
    return run(PROGRAMS / "holdfast", "certificate", event, "--url", cluster.url,
               "--key-file", cluster.folder / "admin-key")


@pytest.mark.parametrize("way", ["reissue", "exchange", "move"])
def test_calls_about_a_replaced_order_name_its_successor(cluster, way):
    office = Office(cluster, way == "move")
    old = office.buy([1, 2])
    office.act(old, "cancel", seat_ids=ids([1]))
    new = (office.act(old, "reissue") if way == "reissue"
           else office.commit(office.offer(old, [2], [3])))["order_id"]
    for body in ({}, {"seat_ids": ids([2])}, {"seat_ids": ids([1, 2])}):
        assert refusal(office.act, old, "cancel", **body) == (409, "order_replaced", new)
    assert refusal(office.act, old, "reissue") == (410, "hold_released", new)
    assert refusal(office.act, old, "refunds", amount=1) == (422, "invalid_field", new)
    assert refusal(office.ask, "PATCH", f"/orders/{old['order_id']}", {"user_id": "b"})[2] == new
    assert refusal(office.offer, old, [2], [4])[2] == new
    assert office.act(old, "cancel", seat_ids=ids([1]))["refunded"] == 4000


def test_a_fee_can_be_given_back_after_a_reissue(cluster):
    office = Office(cluster, False)
    old = office.buy([1, 2])
    office.act(old, "cancel", seat_ids=ids([1]), refund=3500)
    new = office.act(old, "reissue")
    office.act(new, "refunds", amount=500)
    office.act(new, "cancel")
    assert office.refunds() == [500, 3500, 4000]
    assert refusal(office.act, old, "refunds", amount=500)[0] == 422


@TWINS
def test_a_link_never_leads_to_another_holders_order(cluster, is_move):
    office = Office(cluster, is_move)
    first = office.buy([1, 2], holder={"name": "Ann"})
    part = office.commit(office.offer(first, [2], [3]))
    assert office.read_as_buyer(part)["exchange"]["order_id"] == first["order_id"]
    office.ask("PATCH", f"/orders/{part['order_id']}", {"holder": {"name": "Bob"}})
    assert "moved_to" not in office.read_as_buyer(first)
    buyer = cluster.client(office.ask("POST", "/keys", {"name": "b", "role": "buyer"})["key"])
    offer = office.offer(first, [1], [4], holder={"name": "Cy"})["hold_id"]
    assert "order_id" not in buyer.call("GET", f"/reservations/{offer}").json["exchange"]
    cluster.client().call("DELETE", "/users/ann/personal-data")
    for order in (part, office.act(part, "reissue")):
        for path in (f"/orders/{order['order_id']}", f"/reservations/{order['hold_id']}"):
            assert "order_id" not in buyer.call("GET", path).json["exchange"], path


@TWINS
@pytest.mark.parametrize("way", ["erasure", "correction"])
def test_two_holders_do_not_become_one_when_their_names_are_removed(cluster, is_move, way):
    office = Office(cluster, is_move)
    first = office.buy([1, 2], holder={"name": "Ann"})
    part = office.commit(office.offer(first, [2], [3], holder={"name": "Bob"}))
    office.ask("PATCH", f"/orders/{part['order_id']}", {"holder": None})
    if way == "erasure":
        cluster.client().call("DELETE", "/users/ann/personal-data")
    else:
        office.ask("PATCH", f"/orders/{first['order_id']}", {"holder": {"language": "de"}})
    assert "moved_to" not in office.read_as_buyer(first)
    assert "order_id" not in office.read_as_buyer(part)["exchange"]


@TWINS
def test_cash_is_owed_to_the_right_order_until_it_is_paid_out(cluster, is_move):
    office = Office(cluster, is_move)
    first = office.commit(office.hold(office.old, [1, 2]), paid=CASH | {"amount": 8000})
    part = office.commit(office.offer(first, [2], [3]))
    (refund,) = office.act(part, "cancel")["open_refunds"]
    office.act(first, "cancel", refund=3000)
    assert [office.read(one)["refund_owed"] for one in (first, part)] == [3000, 4000]
    owed = {row["refund_id"]: row["order_id"] for row in rows(cluster.client(), "/ledger/owed")}
    assert owed[refund["refund_id"]] == part["order_id"]
    till = cluster.client(office.ask("POST", "/keys", {"name": "b2", "role": "organizer"})["key"])
    till.call("POST", f"/payments/{refund['refund_id']}/refunded", {"reference": "R"}, key="k")
    assert [office.read(one)["refund_owed"] for one in (first, part)] == [3000, 0]
    assert [(row["type"], row["amount"], row["method"], row["seller"] == "b2")
            for row in ledger(office)] == [
        ("payment", 8000, "cash", False), ("payout", -4000, "cash", True)]


def creditor_of(office, refund):
    (row,) = [row for row in rows(office.cluster.client(), "/ledger/owed")
              if row["refund_id"] == refund["refund_id"]]
    return row["order_id"], row.get("holder")


@pytest.mark.parametrize("way", ["user", "name", "reissue"])
def test_a_debt_stays_with_its_creditor_until_their_name_is_erased(cluster, way):
    office = Office(cluster, False)
    ann = {"name": "Ann", "email": "ann@example.org"}
    order = office.commit(office.hold(office.old, [1, 2], holder=ann | {"email": "an@example.org"}),
                          paid=CASH | {"amount": 8000})
    path, bob = f"/orders/{order['order_id']}", {"user_id": "bob", "holder": {"name": "Bob"}}
    (refund,) = office.act(order, "refunds", amount=500)["open_refunds"]
    office.ask("PATCH", path, {"holder": ann})
    new = (office.act(order, "reissue", **bob) if way == "reissue"
           else office.ask("PATCH", path, bob | {"keep_tickets": True} if way == "user"
                           else {"holder": bob["holder"]}))
    later = office.act(new, "cancel", seat_ids=ids([2]))["open_refunds"][-1]
    assert "ann" not in str(office.read_as_buyer(new)).lower().replace("'user_id': 'ann'", "")
    cluster.ask("POST", "/cluster/flush")
    cluster.reconfigure("", "")
    assert creditor_of(office, refund) == (order["order_id"], ann)
    assert creditor_of(office, later) == (new["order_id"], bob["holder"])
    assert [office.read(one)["refund_owed"] for one in (order, new)] == (
        [500, 3750] if way == "reissue" else [4250] * 2)
    if way == "name":
        office.ask("PATCH", path, {"holder": None})
    else:
        cluster.client().call("DELETE", "/users/ann/personal-data")
    assert creditor_of(office, refund) == (order["order_id"], None)
    assert creditor_of(office, later)[1] == (None if way == "name" else bob["holder"])


def test_a_moved_orders_refund_that_bounces_is_owed_by_its_own_show(cluster):
    office = Office(cluster, True)
    first = office.commit(office.hold(office.old, [1], holder={"name": "Ann"}),
                          payment_token="tok_refund_fails")
    moved = office.commit(office.offer(first, [1], [2], holder={"name": "Bob"}))
    office.ask("PATCH", f"/events/{office.new}", {"status": "cancelled"})
    (refund,) = wait_until(lambda: [one for one in office.read(moved).get("open_refunds", [])
                                    if one["waits_for"] == "payout"])

    def await_counts(**counts):
        wait_until(lambda: office.ask("GET", f"/events/{office.new}")["refunds"] == counts)

    await_counts(due=1, done=0)
    assert creditor_of(office, refund) == (moved["order_id"], {"name": "Bob"})
    office.ask("POST", f"/payments/{refund['refund_id']}/refunded", {})
    await_counts(due=0, done=1)


@TWINS
def test_an_exchange_gets_the_address_that_was_corrected_meanwhile(cluster, is_move):
    office = Office(cluster, is_move)
    wrong, right = ({"name": "Ann", "email": f"{name}@example.org"} for name in ("an", "ann"))
    first = office.buy([1, 2], holder=wrong)
    own = office.offer(first, [1], [3])
    gift = office.offer(first, [2], [4], holder=wrong | {"name": "Bob"})
    office.ask("PATCH", f"/orders/{first['order_id']}", {"holder": right})
    assert office.commit(own, holder=wrong)["holder"] == right
    assert office.commit(gift)["holder"] == gift["holder"]


def test_spans_pages_and_the_table_have_the_same_rows(cluster):
    office = Office(cluster, False)
    for seat in range(1, 10):
        office.act(office.buy([seat]), "cancel")
    wait_until(lambda: len(ledger(office)) == 18)
    whole = rows(cluster.client(), "/ledger")
    before, after = (office.ask("GET", f"/ledger?{bound}={whole[-9]['at']}")["data"]
                     for bound in ("to", "from"))
    assert before and before + after == whole
    headers = {"Authorization": f"Bearer {cluster.key}", "Accept": "text/csv"}
    with urlopen(Request(f"{cluster.url}/ledger?limit=4", headers=headers), timeout=120) as answer:
        text = answer.read().decode()
    assert "ord_" not in text and list(csv.DictReader(io.StringIO(text))) == [
        {name: str(value or "") for name, value in row.items()} for row in whole]


def test_an_order_is_found_by_its_number_as_people_type_it(cluster):
    office = Office(cluster, False)
    for order in [office.buy([seat]) for seat in range(1, 10)]:
        assert order["number"] == f"{order['order_id'][8:12]}-{order['order_id'][12:16]}".upper()
        for text in (order["number"], order["order_id"][8:16].replace("0", "O")):
            (found,) = office.ask("GET", f"/events/{office.old}/orders?q={text}")["data"]
            assert found["order_id"] == order["order_id"]


@TWINS
def test_an_exchange_needs_no_turn_and_is_certified_as_an_exchange(cluster, is_move):
    office = Office(cluster, is_move)
    order = office.buy([1])
    office.ask("PUT", f"/events/{office.new}/queue", {"state": "paused"})
    hold = office.offer(order, [1], [2])
    buyer = cluster.client(office.ask("POST", "/keys", {"name": "b", "role": "buyer"})["key"])
    buyer.call("PATCH", f"/reservations/{hold['hold_id']}",
               {"release_seat_ids": ids([2]), "add_seat_ids": ids([3])}, key="k")
    office.commit(hold)
    office.ask("PATCH", f"/events/{office.new}", {"status": "ended"})
    assert "sold_by_exchange 1" in certificate(cluster, office.new)


def test_a_free_order_of_an_archived_show_leaves_the_next_certificate(cluster):
    office = Office(cluster, False)
    order = office.buy([1], amounts={"S-A-1": 0})
    office.ask("PATCH", f"/events/{office.old}", {"starts_at": "2020-01-01T20:00:00Z"})
    wait_until(lambda: status(lambda: office.ask("GET", f"/events/{office.old}/seatmap")) == 410)
    assert "sold_by_open 1" in certificate(cluster, office.old)
    office.act(order, "cancel")
    assert "sold_by_open 0" in certificate(cluster, office.old)
