"""Prices for single seats and runs, from the command line to the files."""

import json
import re
import uuid

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt
from holdfast import Problem

ROWS = [{"id": row, "seats": {"from": 1, "to": 16}} for row in "BC"]
HALL = [
    {"id": "STALLS", "name": "Stalls", "rows": ROWS},
    {"id": "PIT", "name": "Pit", "standing": 9},
]


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


def hold(cluster, event, **fields):
    buyer = {"client_reservation_id": uuid.uuid4().hex, "user_id": uuid.uuid4().hex}
    return cluster.client().call("POST", f"/events/{event}/reservations", buyer | fields).json


def set_prices(cluster, event, *prices):
    return attempt(
        PROGRAMS / "holdfast", "event", "set", event, *(f"--price={one}" for one in prices),
        "--url", cluster.url, "--key-file", cluster.folder / "admin-key")


def test_manuals_price_list_prices_each_seat_by_its_most_specific_key(cluster):
    page = (ROOT / "Sources/Documentation/Reference/API/Events.md").read_text()
    event = cluster.make_event("Manual", HALL, json.loads(re.search('{"STALLS-C-7.*', page)[0]))
    seats = ["STALLS-C-7", "STALLS-C-12", "STALLS-C-13", "STALLS-B-7", "PIT-1"]
    amounts = [hold(cluster, event, seat_ids=[seat])["amount"] for seat in seats]
    assert amounts == [2000, 7500, 6000, 4500, 3000]


def test_holds_grow_at_their_own_seat_prices_after_changes_and_a_restart(cluster):
    event, holds = cluster.make_event("Changes", HALL, {"*": 100}), {}
    for euros in (2, 3, 4):
        assert set_prices(cluster, event, f"STALLS-C-2..4={euros}").returncode == 0
        holds[euros] = hold(cluster, event, seat_ids=[f"STALLS-B-{euros}"])["hold_id"]
        cluster.do("flush")
    cluster.do("stop", "1")
    cluster.do("start", "1")
    for euros, held in holds.items():
        change = {"add_seat_ids": [f"STALLS-C-{euros}"]}
        assert cluster.ask("PATCH", f"/reservations/{held}", change)["amount"] == 100 + 100 * euros


@pytest.mark.parametrize(("key", "reason"), [
    ("STALLS-C-17", "is not a section, row or seat"), ("PIT-3", "standing places"),
    ("STALLS-B-9..2", "row's order"), ("STALLS-C-12..14", "the run STALLS-C-5..12")])
def test_invalid_key_of_seats_is_refused_with_its_reason(cluster, key, reason):
    event = cluster.make_event("Refusals", HALL, {"*": 100, "STALLS-C-5..12": 200})
    done = set_prices(cluster, event, f"{key}=5")
    assert done.returncode and key in done.stdout and reason in done.stdout


def test_long_price_lists_shorten_the_feeds_pages_until_no_log_entry_holds_them(cluster):
    cluster.reconfigure('"data_dir"', '"body_bytes_max": 1000000, "data_dir"')
    rows = [{"id": f"{row}", "seats": {"from": 1, "to": 100}} for row in range(200)]
    event = cluster.make_event("Long", [{"id": "S", "name": "S", "rows": rows}], {"*": 1})

    def set_type(count):
        prices = {f"S-{seat // 100}-{seat % 100 + 1}": 2 for seat in range(count)}
        types = [{"id": "a", "name": "A", "prices": prices}]
        cluster.ask("PATCH", f"/events/{event}", {"ticket_types": types})

    for count in [*range(30), 7_000]:
        set_type(count)
    assert len(cluster.ask("GET", "/changes?limit=1000")["data"]) < 30
    with pytest.raises(Problem, match="too many keys"):
        set_type(20_000)
