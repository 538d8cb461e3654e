"""Prices from a seat list, their names, and warnings about prices without effect."""

import json
import subprocess

import pytest
from commands import PROGRAMS
from holdfast import HoldfastError

SEATS = """section,row,seat,category,price,currency
S,A,1-4,Standard,"45,50 €",EUR
S,A,5-8,Premium,75,EUR
S,A,9-12,Standard,45.50,EUR
S,B,1-12,Standard,45.50,EUR
"""
PRICES = {"S": 4550, "S-A-5..8": 7500}
NAMES = [{"id": "Standard", "name": "Standard", "price": 4550, "seats": ["S"]},
         {"id": "Premium", "name": "Premium", "price": 7500, "seats": ["S-A-5..8"]}]


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


def run(cluster, *words, status=0):
    done = subprocess.run(
        [PROGRAMS / "holdfast", *words, "--url", cluster.url,
         "--key-file", cluster.folder / "admin-key"],
        stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == status, done.stderr
    return done


def add_show(cluster, path, table, status=0):
    path.write_text(table)
    venue = run(cluster, "venue", "add", path, "--name", path.parent.name, "--json")
    return run(
        cluster, "event", "add", "--venue", json.loads(venue.stdout)["venue_id"], "--name", "Lear",
        "--starts", "2999-01-16T19:30Z", "--currency", "EUR", "--prices", path, "--json",
        status=status)


def test_a_colour_may_have_capitals(cluster):
    names = [{"name": "Premium", "price": 7500, "color": "#7A0A8C"}]
    hall = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": ["1"]}]}]
    event = cluster.make_event("Capitals", hall, {"S": 7500}, price_categories=names)
    assert cluster.ask("GET", f"/events/{event}")["price_categories"][0]["color"] == "#7A0A8C"


def hold(cluster, event, key, **pick):
    body = {"client_reservation_id": key, "user_id": "ann", "pick": {"quantity": 2} | pick}
    return cluster.ask("POST", f"/events/{event['event_id']}/reservations", body)


def refusal(call, *arguments, **options):
    with pytest.raises(HoldfastError) as caught:
        call(*arguments, **options)
    return caught.value.status


def test_a_seat_list_becomes_named_prices_that_buyers_can_ask_for(cluster, tmp_path):
    event = json.loads(add_show(cluster, tmp_path / "seats.csv", SEATS).stdout)
    path = f"/events/{event['event_id']}"
    assert (event["prices"], event["price_categories"]) == (PRICES, NAMES)
    assert "75.00 EUR  Premium" in run(cluster, "event", "show", event["event_id"]).stdout
    logged = cluster.ask("GET", f"{path}/log")["data"][0]["changes"]["price_categories"]
    assert [one["seats"] for one in logged] == [one["seats"] for one in NAMES]
    hold(cluster, event, "plain", price_max=4550)
    assert hold(cluster, event, "best", price_min=7500)["amount"] == 15000
    assert refusal(hold, cluster, event, "best", price_min=7000) in (409, 422)
    assert refusal(hold, cluster, event, "none", price_min=2, price_max=1) == 422

    venue = json.dumps(cluster.ask("GET", f"/venues/{event['venue_id']}"))
    draft = {"currency": "EUR", "seat_list": SEATS}
    page = cluster.ask("POST", "/seating-plans", {"text": venue, "event": draft})["event"]
    assert (page["prices"], page["price_categories"], page["warnings"]) == (PRICES, NAMES, [])


def test_a_price_without_effect_gets_a_warning(cluster, tmp_path):
    event = json.loads(add_show(cluster, tmp_path / "seats.csv", SEATS).stdout)["event_id"]
    types = [{"id": "adult", "name": "Adult"}, {"id": "child", "name": "C", "prices": {"S": 2000}}]
    cluster.ask("PATCH", f"/events/{event}", {"ticket_types": types})
    said = run(cluster, "event", "set", event, "--price", "S-A-5..8=10", "--yes").stderr
    assert "child overrides the price for S-A-5..8" in said


def test_an_invalid_list_of_categories_changes_nothing(cluster, tmp_path):
    event = json.loads(add_show(cluster, tmp_path / "seats.csv", SEATS).stdout)["event_id"]
    path, one = f"/events/{event}", NAMES[0]
    for names in (
        [one, one | {"id": "Other", "name": "Other"}], [one, one | {"seats": ["S-A"]}],
        [one | {"color": "red"}],
        [{"name": str(price), "price": price} for price in range(33)], "VIP",
    ):
        assert refusal(cluster.ask, "PATCH", path, {"price_categories": names}) in (400, 422)
    assert cluster.ask("PATCH", path, {"name": "Hamlet"})["price_categories"] == NAMES
    assert cluster.ask("PATCH", path, {"price_categories": None})["price_categories"] == []


@pytest.mark.slow
def test_a_stadium_takes_one_command(cluster, tmp_path):
    lines = [
        f"{block},{row},{seat},{90 if row < 5 and 10 < seat < 31 else 40 + row // 20 * 10}"
        for block in range(101, 151) for row in range(1, 41) for seat in range(1, 41)]
    done = add_show(cluster, tmp_path / "seats.csv", "\n".join(["block,row,seat,price", *lines]))
    assert json.loads(done.stdout)["prices"]["150-4-11..30"] == 9000


@pytest.mark.slow
def test_too_many_prices_are_explained(cluster, tmp_path):
    lines = [f"{row},{seat},{seat}" for row in range(1, 101) for seat in range(1, 101)]
    done = add_show(cluster, tmp_path / "seats.csv", "\n".join(["row,seat,price", *lines]), 1)
    assert "too many for one request" in done.stderr
