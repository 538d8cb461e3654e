"""The reads that spare a back office from going through all orders."""

from urllib.parse import quote

import pytest
from box_office import Sale
from cash_sales import HALL


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


def ids(cluster, path):
    return [order["order_id"] for order in cluster.ask("GET", path)["data"]]


def search(cluster, text):
    return ids(cluster, f"/orders/search?q={quote(text)}")


def book(cluster, event, seat, **fields):
    body = {"client_reservation_id": f"h{seat}", "user_id": "desk", "seat_ids": [f"S-A-{seat}"]}
    hold = cluster.ask("POST", f"/events/{event}/reservations", body | fields)
    paid = {"method": "cash", "reference": "till", "amount": hold["amount"], "currency": "EUR"}
    body = {"idempotency_key": hold["hold_id"], "paid": paid}
    return cluster.ask("POST", f"/reservations/{hold['hold_id']}/commit", body)


def test_each_whole_name_finds_its_order_until_it_is_erased(cluster):
    sale = Sale(cluster, reference="Web 1001", holder={"email": "Zoë@Example.org"})
    order = cluster.ask("GET", f"/orders/{sale.id}")
    sale.type("cancel", sale.id, "S-A-1")
    sale.report_payout("re_7", "pending")
    refund = cluster.ask("GET", f"/ledger/owed?order_id={sale.id}")["data"][0]["refund_id"]
    names = [sale.id, order["number"].lower().replace("-", " "), sale.payment, refund, sale.charge,
             "re_7", " Web 1001 ", "ZOË@example.ORG", order["user_id"],
             *(ticket["code"] for ticket in order["tickets"])]
    assert [search(cluster, name) for name in names] == [[sale.id]] * len(names)
    assert sale.id in sale.type("show", order["tickets"][1]["code"])
    assert [search(cluster, part) for part in ["1001", "web 1001", "zoë@", "S-A-2"]] == [[]] * 4
    cluster.ask("PATCH", f"/orders/{sale.id}", {"holder": {"email": "new@example.org"}})
    assert search(cluster, "zoë@example.org") == []
    assert search(cluster, "new@example.org") == [sale.id]
    cluster.ask("DELETE", f"/users/{order['user_id']}/personal-data")
    assert search(cluster, "new@example.org") == []


def test_pages_of_several_events_go_from_the_newest_order_to_the_oldest(cluster):
    events = [cluster.make_event(f"Show {number}", HALL, {"S": 1000}) for number in range(3)]
    orders = [book(cluster, events[seat % 3], seat)["order_id"] for seat in range(1, 8)]
    found, cursor = [], ""
    while cursor is not None:
        page = cluster.ask("GET", f"/orders/search?q=desk&limit=3{cursor and '&cursor=' + cursor}")
        found, cursor = found + page["data"], page["next_cursor"]
    assert sorted(order["order_id"] for order in found) == sorted(orders)
    # Orders of the same millisecond may come in any sequence.
    times = [order["confirmed_at"] for order in found]
    assert times == sorted(times, reverse=True)


def test_totals_and_filters_follow_a_sale(cluster):
    event = cluster.make_event("Totals", HALL, {"S": 1000})
    path = f"/events/{event}"
    first, second = (book(cluster, event, seat, user_id="u")["order_id"] for seat in (1, 2))
    assert cluster.ask("GET", f"{path}/totals")["revenue"] == 2000
    cluster.ask("PATCH", path, {"prices": {"S": 1500}})
    third = book(cluster, event, 3, user_id="u")["order_id"]
    cluster.ask("POST", f"/orders/{first}/cancel", {})
    totals = cluster.ask("GET", f"{path}/totals?latest=2")
    assert totals["sections"] == [{"section_id": "S", "sold": 2, "revenue": 2500}]
    assert [order["order_id"] for order in totals["latest_orders"]] == [third, second]
    assert ids(cluster, f"{path}/orders?seat_id=S-A-2") == [second]
    assert ids(cluster, f"{path}/orders?seat_id=S-A-1") == []
    assert ids(cluster, f"{path}/payments?order_id={first}") == [first, first]
    assert ids(cluster, f"/ledger/owed?event_id={event}") == [first]
    tickets = cluster.ask("GET", f"{path}/admissions/list?order_id={third}")["data"]
    assert [ticket["seat_id"] for ticket in tickets] == ["S-A-3"]
