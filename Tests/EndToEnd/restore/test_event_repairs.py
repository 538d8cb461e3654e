"""What the repair after a restore does for events and venues. All shows share one restore."""

import json
from types import SimpleNamespace

import backups
import pytest
from backups import restore_cluster
from cluster import Cluster, wait_until
from commands import HOLDFAST, run
from repairs import HALL, SEATS, TYPES, compare, restore_for_repair

pytestmark = pytest.mark.slow

LATER = "2086-06-01T10:00:00.000Z"
DRAFT = {"status": "paused", "listed": False}
WORDS = ["--changes", "feed", "--apply"]
SHOWS = ["plain", "left", "kept", "spared", "due", "late", "ended", "types", "limit", "moved",
         "renamed"]


def hold(client, show, seats, **fields):
    body = {"client_reservation_id": seats[0], "user_id": "ann", "seat_ids": seats} | fields
    return client.call("POST", f"/events/{show}/reservations", body).json


def pay(client, held):
    paid = {"method": "cash", "reference": held["hold_id"], "amount": held["amount"],
            "currency": "EUR"}
    client.call("POST", f"/reservations/{held['hold_id']}/commit", {"paid": paid},
                key=held["hold_id"])


def back_up(cluster, name):
    path = cluster.folder / name
    run(HOLDFAST, "backup", cluster.url, "--to", path, "--key-file", cluster.folder / "admin-key")
    return path


def play(cluster):
    """Returns ids of shows and venues, a backup, the lost shows, and an organization's client."""
    ask, admin = cluster.ask, cluster.client()
    shows = {}

    def change(name, **fields):
        return ask("PATCH", f"/events/{shows[name]}", fields)

    shows["left"] = cluster.make_event("left", HALL, {"S": 4000})
    with pytest.MonkeyPatch.context() as patch:
        renew = backups.with_new_id
        patch.setattr(backups, "with_new_id", lambda c: renew(c).replace("5" * 32, "6" * 32))
        restore_cluster(cluster, back_up(cluster, "earlier"))
    cluster.await_ready(1)
    shows |= {name: cluster.make_event(name, HALL, {"S": 4000}) for name in SHOWS if name != "left"}
    venues = {name: ask("GET", f"/events/{show}")["venue_id"] for name, show in shows.items()}
    key = {"name": "ann", "role": "admin", "organization": "globe"}
    globe = cluster.client(ask("POST", "/keys", key)["key"])
    hall = globe.call("POST", "/venues", {"name": "Globe", "sections": HALL}, key="v").json
    change("spared", cancel_at=LATER)
    change("spared", cancel_at=None)
    change("due", cancel_at=LATER)
    change("limit", max_seats_per_user=1)
    held = hold(admin, shows["ended"], SEATS[:1])
    change("ended", status="ended")
    backup = back_up(cluster, "backup")

    pay(admin, held)
    pay(admin, hold(admin, shows["spared"], SEATS[:1]))
    change("late", cancel_at=LATER)
    change("types", ticket_types=TYPES)
    pay(admin, hold(admin, shows["types"], SEATS[:1], tickets={SEATS[0]: "child"}))
    change("types", ticket_types=TYPES[:1])
    change("limit", max_seats_per_user=4)
    pay(admin, hold(admin, shows["limit"], SEATS[:2]))
    change("limit", max_seats_per_user=1)
    ask("PATCH", f"/venues/{venues['moved']}", {"address": "Bankside", "time_zone": "Asia/Tokyo"})
    ask("PATCH", f"/venues/{venues['renamed']}", {"name": "Rose"})
    lost = {}
    for name, client, venue in [("new", admin, venues["plain"]), ("off", admin, venues["plain"]),
                                ("globe", globe, hall["venue_id"])]:
        lost[name] = {"name": name, "venue_id": venue, "starts_at": "2087-01-16T19:30:00Z",
                      "currency": "EUR", "prices": {"*": 4000}}
        shows[name] = client.call("POST", "/events", lost[name], key=name).json["event_id"]
        pay(client, hold(client, shows[name], SEATS[:1]))
    change("new", on_sale_at=LATER, max_seats_per_user=2)
    ask("POST", f"/events/{shows['new']}/blocks", {"seat_ids": SEATS[1:3], "blocked": True})
    ask("PUT", f"/events/{shows['new']}/queue", {"state": "open"})
    change("off", status="cancelled")
    wait_until(lambda: ask("GET", "/ledger/owed")["data"])
    return shows, venues, backup, lost, globe


@pytest.fixture(scope="module")
def repaired(tmp_path_factory):
    """Compares three times. The operator creates the lost shows, then follows the other lines."""
    with Cluster(tmp_path_factory.mktemp("events") / "cluster", 1) as cluster:
        shows, venues, backup, lost, globe = play(cluster)
        (cluster.folder / "feed").write_text(json.dumps(cluster.ask("GET", "/changes?limit=1000")))
        restore_for_repair(cluster, backup)
        call = cluster.client((cluster.folder / "repair-key").read_text().strip()).call
        runs = []

        def run_again(*words):
            lines = compare(cluster, *WORDS, *words)[1]
            names = {one: name for ids in (shows, venues) for name, one in ids.items()}
            runs.append({})
            for line in lines:
                name = names.get(line["event_id"] or line["reference"], "other")
                runs[-1][name] = runs[-1].get(name, "") + line["advice"] + "\n"

        def create(name, key, **headers):
            body = lost[name] | DRAFT | {"prices": {"*": 100}}
            return call("POST", "/events", body, key=key, headers=headers).json["event_id"]

        shows["stray"] = create("globe", "stray")
        run_again()
        shows["globe"] = create(
            "globe", "2", **{"Holdfast-Seller": "repair", "Holdfast-Organization": "globe"})
        shows |= {name: create(name, f"{name}-2") for name in ("new", "off")}
        run_again()
        call("PUT", f"/events/{shows['new']}/queue", {"state": "open"})
        call("PATCH", f"/events/{shows['off']}", {"status": "cancelled"})
        call("PATCH", f"/venues/{venues['renamed']}", {"name": "Rose"})
        for name in ("due", "late"):
            call("PATCH", f"/events/{shows[name]}", {"cancel_at": LATER})
        run_again("--unlock", "--keep-paused", shows["kept"])

        def read(name, part=""):
            return cluster.ask("GET", f"/events/{shows[name]}{part}")

        yield SimpleNamespace(read=read, runs=runs, globe=globe, ask=cluster.ask)


def test_a_show_that_is_created_again_gets_its_settings_before_it_opens(repaired):
    show = repaired.read("new")
    fields = ["status", "listed", "on_sale_at", "max_seats_per_user", "prices"]
    assert [show[field] for field in fields] == ["on_sale", True, LATER, 2, {"*": 4000}]
    assert repaired.read("new", "/seatmap")["availability"]["counts"]["blocked"] == 2
    assert repaired.runs[1]["new"].startswith("set the waiting room again")


def test_only_the_sales_that_the_restore_has_paused_are_resumed(repaired):
    names = ["plain", "spared", "left", "kept", "stray"]
    assert [repaired.read(name)["status"] for name in names] == 2 * ["on_sale"] + 3 * ["paused"]


def test_a_scheduled_cancellation_has_a_line_until_it_is_set_again(repaired):
    for name in ("due", "late"):
        assert f"was to be cancelled at {LATER}" in repaired.runs[1][name]
        assert repaired.read(name)["cancel_at"] == LATER
    assert "spared" not in repaired.runs[0]


def test_a_lost_show_goes_back_to_its_organization(repaired):
    assert '"Holdfast-Organization: globe"' in repaired.runs[0]["globe"]
    assert [row["amount"] for row in repaired.globe.call("GET", "/ledger").json["data"]] == [4000]


def test_a_lost_show_that_was_cancelled_still_owes_its_refunds(repaired):
    assert "create this event again" in repaired.runs[0]["off"]
    assert "40.00 EUR is still owed" in repaired.runs[0]["off"]
    assert "holdfast event cancel" in repaired.runs[1]["off"]
    assert [refund["amount"] for refund in repaired.ask("GET", "/ledger/owed")["data"]] == [4000]


def test_only_an_order_of_an_ended_sale_is_left_to_refund(repaired):
    assert list(repaired.runs[2]) == ["ended"]
    assert repaired.runs[2]["ended"].startswith("refund, or admit")


def test_an_order_is_sold_again_on_terms_that_its_show_no_longer_has(repaired):
    (order,) = repaired.read("types", "/orders")["data"]
    assert (order["seats"][0]["ticket_type"], order["amount"]) == ("child", 1500)
    assert [kind["id"] for kind in repaired.read("types")["ticket_types"]] == ["adult"]
    assert repaired.read("limit", "/orders")["data"][0]["seat_ids"] == SEATS[:2]
    assert repaired.read("limit")["max_seats_per_user"] == 1


def test_a_change_to_a_venue_is_repeated_or_listed(repaired):
    show = repaired.read("moved")
    assert (show["venue_address"], show["time_zone"]) == ("Bankside", "Asia/Tokyo")
    assert "moved" not in repaired.runs[0]
    assert repaired.runs[0]["renamed"].startswith("set the name of this venue again")
