"""The organizer's commands, through nginx in front of two groups."""

import json
import re

import pytest
from commands import PROGRAMS, attempt, require

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 5}}]}]


@pytest.fixture(scope="module")
def cluster(start_cluster):
    require("nginx", "nginx")
    require("openssl", "openssl")
    return start_cluster(node_count=1, options=["--groups", "2", "--edge"])


def holdfast(cluster, *words, port=3004, key=None):
    url = f"http://127.0.0.1:{cluster.base_port + port}"
    key = key or cluster.folder / "admin-key"
    return attempt(PROGRAMS / "holdfast", *words, "--url", url, "--key-file", key, timeout=120)


def test_a_venue_and_its_events_are_in_the_chosen_group_and_in_the_lists(cluster, tmp_path):
    (tmp_path / "hall.csv").write_text("section,row,seat\nStalls,A,1-5\n")
    added = holdfast(cluster, "venue", "add", tmp_path / "hall.csv", "--group", 1)
    [venue] = re.findall(r"ven_\w+", added.stdout)
    event = holdfast(cluster, "event", "add", "--venue", venue, "--name", "Lear", "--starts",
                     "2087-01-16T19:30:00Z", "--currency", "EUR", "--price", "*=10", "--json")
    assert json.loads(event.stdout)["group"] == 1
    events = holdfast(cluster, "event", "list").stdout
    assert "Lear" in events and cluster.demo_event in events
    assert venue in holdfast(cluster, "venue", "list").stdout


def test_a_draft_in_a_later_group_is_listed_and_takes_imported_orders(cluster, tmp_path):
    event = cluster.group(1).make_event("Draft", HALL, {"S": 1000}, status="paused", listed=False)
    assert event in holdfast(cluster, "event", "list", "--all").stdout
    (tmp_path / "sold.csv").write_text("Order,Seat,Price\nT-1,S-A-1,9.00\n")
    imported = holdfast(cluster, "order", "import", event, tmp_path / "sold.csv", "--yes")
    assert imported.returncode == 0
    order = json.loads(holdfast(cluster, "order", "show", "T-1", "--json").stdout)
    assert order["order_id"] in holdfast(cluster, "order", "show", order["number"]).stdout


def test_an_issued_key_lists_its_own_group(cluster, tmp_path):
    second = cluster.group(1)
    issued = second.ask("POST", "/keys", {"name": "office", "role": "organizer"})
    (tmp_path / "key").write_text(issued["key"])
    events = holdfast(cluster, "event", "list", key=tmp_path / "key").stdout
    assert second.demo_event in events and cluster.demo_event not in events


def test_a_comparison_says_which_charges_it_cannot_reach(cluster, tmp_path):
    charge = {"attempt_id": "pay_04" + "0" * 27, "payment_id": "pi_1", "amount": 900,
              "currency": "EUR", "amount_refunded": 0}
    (tmp_path / "charges.json").write_text(json.dumps({"data": [charge]}))
    words = ["order", "compare", tmp_path / "charges.json"]
    assert "1 of the charges are NOT compared" in holdfast(cluster, *words, port=1).stdout
    assert "1 line needs your attention" in holdfast(cluster, *words).stdout


def test_a_user_is_erased_in_every_group_or_the_command_names_the_rest(cluster):
    holds = []
    for group in (cluster, cluster.group(1)):
        event = group.make_event("Show", HALL, {"S": 1000})
        body = {"client_reservation_id": "h", "user_id": "ann", "seat_ids": ["S-A-1"],
                "holder": {"name": "Ann"}}
        hold = group.client().call("POST", f"/events/{event}/reservations", body).json
        holds.append((group, f"/reservations/{hold['hold_id']}"))

    def named():
        return ["Ann" in json.dumps(group.ask("GET", path)) for group, path in holds]

    at_a_node = holdfast(cluster, "order", "erase", "ann", "--yes", port=1)
    assert at_a_node.returncode == 1 and "nothing is erased in group 1" in at_a_node.stdout
    assert named() == [False, True]
    assert holdfast(cluster, "order", "erase", "ann", "--yes").returncode == 0
    assert named() == [False, False]


def test_reconcile_reads_the_ledgers_of_all_groups(cluster, tmp_path):
    for group in (cluster, cluster.group(1)):
        event = group.make_event("Basket", HALL, {"S": 1000})
        hold = group.ask("POST", f"/events/{event}/reservations", {
            "client_reservation_id": "h", "user_id": "ann", "seat_ids": ["S-A-1"]})["hold_id"]
        paid = {"method": "card", "reference": "ch_1", "amount": 1000, "currency": "EUR"}
        group.ask("POST", f"/reservations/{hold}/commit", {"idempotency_key": "k", "paid": paid})
    (tmp_path / "own.csv").write_text("reference,amount,currency,refund_of\nch_1,20,EUR,\n")
    done = holdfast(cluster, "reconcile", tmp_path / "own.csv")
    assert (done.returncode, done.stdout) == (0, "")
    assert "1 of 2 groups" in holdfast(cluster, "reconcile", tmp_path / "own.csv", port=1).stdout
