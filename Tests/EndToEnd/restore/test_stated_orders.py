"""`POST /events/{id}/orders` books orders as they were."""

import itertools
from types import SimpleNamespace

import pytest
from cluster import Cluster
from holdfast import Problem
from repairs import HALL, SEATS, Theatre

NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("stated") / "cluster", node_count=1) as cluster:
        yield cluster


@pytest.fixture
def show(cluster):
    return cluster.make_event(f"Show {next(NUMBERS)}", HALL, {"S": 4000}, max_seats_per_user=1)


def order(*seats, paid=None, **fields):
    payment = {"method": "cash", "amount": 1000 * len(seats) if paid is None else paid}
    return {"user_id": "ann", "status": "confirmed", "payments": [payment],
            "seats": [{"seat_id": seat, "amount": 1000} for seat in seats]} | fields


def book(cluster, show, *orders, key=None, caller=None):
    """Returns the answer, also if it is a refusal."""
    try:
        return cluster.client(caller).call(
            "POST", f"/events/{show}/orders", {"orders": orders}, key=key or f"k{next(NUMBERS)}")
    except Problem as problem:
        return SimpleNamespace(status=problem.status, json=problem.body)


def restated(shown, **fields):
    facts = {key: shown[key] for key in ["order_id", "user_id", "status", "seats", "tickets"]}
    return facts | {"payments": [{"payment_id": one["payment_id"], "amount": one["amount"]}
                                 for one in shown["payments"]]} | fields


def test_pauses_limits_and_blocks_do_not_apply_and_a_key_books_once(cluster, show):
    cluster.ask("PATCH", f"/events/{show}", {"status": "paused"})
    cluster.ask("POST", f"/events/{show}/blocks", {"seat_ids": SEATS[:1], "blocked": True})
    first, again = (book(cluster, show, order(*SEATS[:3]), key="a") for _ in range(2))
    assert (first.status, again.json) == (200, first.json)
    assert first.json["data"][0]["seat_ids"] == SEATS[:3]
    other = book(cluster, show, order(SEATS[4], user_id="bob"), key="a")
    assert other.json["code"] == "idempotency_key_reused"


def test_a_taken_seat_or_too_little_money_refuses_all_orders(cluster, show):
    book(cluster, show, order(SEATS[0]))
    taken = book(cluster, show, order(SEATS[1]), order(SEATS[0]))
    assert (taken.status, taken.json["code"]) == (409, "seats_unavailable")
    short = book(cluster, show, order(SEATS[1]), order(SEATS[2], paid=999))
    assert short.status == 422 and "orders[1].payments" in str(short.json)
    assert len(cluster.ask("GET", f"/events/{show}/orders")["data"]) == 1


def test_a_paid_order_only_loses_seats_and_keeps_the_rest_as_a_fee(cluster, show):
    shown = book(cluster, show, order(*SEATS[:2])).json["data"][0]
    refund = {"amount": 900, "status": "succeeded", "reference": "re_1"}
    later = restated(shown, seats=shown["seats"][:1], refunds=[refund])
    for facts in (later, later, restated(shown)):
        merged = book(cluster, show, facts).json["data"][0]
        assert merged["seat_ids"] == SEATS[:1]
        assert (merged["refunded"], merged["refund_owed"]) == (900, 0)
    path = f"/orders/{shown['order_id']}"
    assert cluster.ask("POST", f"{path}/refunds", {"amount": 100})["seats"] == shown["seats"][:1]
    assert cluster.ask("POST", f"{path}/cancel", {})["refunded"] == 2000


def test_facts_that_do_not_fit_are_refused(cluster, show):
    shown, other = book(cluster, show, order(SEATS[0]), order(SEATS[1])).json["data"]
    wrong = [{"tickets": [shown["tickets"][0] | {"code": other["tickets"][0]["code"]}]},
             {"seats": [{"seat_id": SEATS[0], "amount": 1}]},
             {"payments": restated(other)["payments"]},
             {"refunds": [{"amount": 1, "status": "due"}]},
             {"seats": []}, {"seats": shown["seats"] * 2}]
    assert [book(cluster, show, restated(shown, **one)).status for one in wrong] == [422] * 6
    assert book(cluster, show, *[order(SEATS[2])] * 101).status == 422


def test_an_order_with_a_dispute_is_refused(cluster):
    theatre = Theatre(cluster)
    shown = theatre.sell("card", theatre.shows[0], SEATS[:1])
    theatre.dispute(shown, "open")
    refused = book(cluster, theatre.shows[0], restated(shown, status="cancelled"))
    assert refused.status == 422 and "dispute" in str(refused.json)


def test_an_organizer_names_no_id_seller_or_provider(cluster, show):
    key = cluster.ask("POST", "/keys", {"name": "olga", "role": "organizer"})["key"]
    shown = book(cluster, show, order(SEATS[0]), caller=key).json["data"][0]
    named = [restated(shown)] + [order(SEATS[1], payments=[{"amount": 1000, field: "stripe"}])
                                 for field in ("seller", "provider")]
    assert [book(cluster, show, one, caller=key).status for one in named] == [403] * 3


def test_a_cancelled_event_takes_no_orders(cluster, show):
    cluster.ask("PATCH", f"/events/{show}", {"status": "cancelled"})
    assert book(cluster, show, order(SEATS[0])).json["code"] == "not_on_sale"


def test_a_stated_category_stays_with_the_order(cluster, show):
    categories = [{"id": "front", "name": "Front", "seats": SEATS[:1]},
                  {"id": "back", "name": "Back", "seats": ["*"]}]
    cluster.ask("PATCH", f"/events/{show}", {"price_categories": categories})
    seats = [{"seat_id": SEATS[1], "amount": 1000, "category": "front"}]
    shown = book(cluster, show, order(SEATS[1]) | {"seats": seats}).json["data"][0]
    assert shown["seats"][0]["category"] == "front"
