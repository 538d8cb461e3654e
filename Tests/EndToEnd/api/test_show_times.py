"""On a cluster of `new-cluster`, a show sells until it is over, and keeps its hour."""

import pytest
from calls import in_days, read, refused
from new_cluster import NewCluster, hold
from problems import await_problems

SUMMER = "2087-07-01T18:30:00.000Z"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("times"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


def change(site, event, **fields):
    return site.client("admin").call("PATCH", f"/events/{event}", fields).json


@pytest.mark.parametrize("has_end", [False, True])
def test_a_show_that_is_over_sells_only_at_the_box_office(site, has_end):
    event = site.make_event(starts_at=in_days(-3), **{"ends_at": in_days(-2)} if has_end else {})
    with refused("not_on_sale"):
        hold(site, event, 1)
    with refused("not_on_sale"):
        read(site.client("seller"), f"/seat-suggestions?event_ids={event}&quantity=1")
    site.client("seller").hold(event, key="desk", user_id="desk", seat_ids=["S-A-1"])
    change(site, event, off_sale_at=in_days(1))
    hold(site, event, 2)


def test_a_postponement_must_say_when_the_sale_ends(site):
    event = site.make_event(starts_at=in_days(30), off_sale_at=in_days(29))
    with refused("invalid_field"):
        change(site, event, starts_at=in_days(60))
    done = site.command("event", "set", event, "--starts", in_days(60), "--yes")
    assert done.returncode == 1 and "--off-sale" in done.stdout, done.stdout
    assert change(site, event, starts_at=in_days(60), off_sale_at=None)["off_sale_at"] is None


def test_a_show_keeps_its_hour_when_its_halls_zone_is_corrected(site):
    event, admin = site.make_event("Europe/London", starts_at=SUMMER), site.client("admin")
    venue = read(admin, f"/events/{event}")["venue_id"]
    edit = ["venue", "edit", venue, "--time-zone", "Europe/Berlin"]
    asked = site.command(*edit)
    assert asked.returncode == 1 and "19:30" in asked.stdout, asked.stdout
    assert read(admin, f"/events/{event}")["time_zone"] == "Europe/London"

    admin.call("PATCH", f"/venues/{venue}", {"time_zone": "Europe/Berlin"})
    assert read(admin, f"/events/{event}")["utc_offset_seconds"] == 3600
    assert "holdfast venue edit" in await_problems(site, "show_hour_differs")[0]["detail"]
    assert site.command(*edit, "--yes").returncode == 0
    moved = read(admin, f"/events/{event}")
    assert (moved["starts_at"], moved["utc_offset_seconds"]) == ("2087-07-01T17:30:00.000Z", 7200)
    await_problems(site)
