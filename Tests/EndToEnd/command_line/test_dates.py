"""The organizer's commands, with dates that are probably mistakes."""

import json
import os
import subprocess

import pytest
from commands import PROGRAMS

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
START, PAST = "2999-01-16T19:30:00.000Z", "2020-01-16T19:30:00.000Z"


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


def event_command(cluster, *words, answer=None, is_refused=False):
    """Runs `holdfast event`. With an answer, it runs at a terminal."""
    keyboard, terminal = os.openpty()
    with open(keyboard, "wb", buffering=0) as keys, open(terminal, "rb") as typed:
        keys.write(f"{answer}\n".encode())
        done = subprocess.run(
            [PROGRAMS / "holdfast", "event", *words, "--json", "--url", cluster.url,
             "--key-file", cluster.folder / "admin-key"],
            stdin=typed if answer else subprocess.DEVNULL, capture_output=True, text=True,
            check=False)
    assert done.returncode == (1 if answer == "no" or is_refused else 0), done.stderr
    return done


def read(cluster, event):
    return cluster.ask("GET", f"/events/{event}?consistency=linearizable")


def test_a_second_show_in_a_hall_at_one_time_is_pointed_out(cluster):
    first = cluster.make_event("Lear", HALL, {"S": 1}, starts_at=START, listed=False,
                               ends_at="2999-01-16T22:00:00Z")
    add = ["add", "--venue", read(cluster, first)["venue_id"], "--name", "Hamlet",
           "--currency", "EUR", "--price", "S=1", "--starts"]
    cluster.make_event("Elsewhere", HALL, {"S": 1}, starts_at="2999-01-16T22:00:00Z")
    assert first in event_command(cluster, *add, START, answer="no").stderr
    assert first in event_command(cluster, *add, START, is_refused=True).stderr
    assert cluster.ask("GET", "/events?q=hamlet&consistency=linearizable")["data"] == []
    assert first in event_command(cluster, *add, "2999-01-16T21:00Z", "--yes").stderr
    for _ in range(2):
        late = event_command(cluster, *add, "2999-01-16T22:00Z")
        assert "warning" not in late.stderr
    late = json.loads(late.stdout)["event_id"]
    for other in (["--max-seats", "2"], ["--key", "second"]):
        asked = event_command(cluster, *add, "2999-01-16T22:00Z", *other, is_refused=True)
        assert late in asked.stderr
    assert first in event_command(cluster, "set", late, "--starts", START, "--yes").stderr
    for edge in ("1970-01-01T00:00Z", "9999-12-31T23:59Z"):
        event_command(cluster, *add, edge, "--yes")


def test_postponing_is_refused_if_sales_would_close_on_the_old_day(cluster):
    event = cluster.make_event("Later", HALL, {"S": 1}, starts_at=START,
                               off_sale_at="2999-01-16T19:00:00Z")
    moved = event_command(cluster, "set", event, "--starts", "2999-02-16T19:30Z", "--yes",
                          is_refused=True)
    assert "--off-sale 2999-02-16T19:00" in moved.stderr
    both = ["--starts", "2999-03-16T19:30Z", "--off-sale", "2999-03-16T19:00Z"]
    assert event_command(cluster, "set", event, *both).stderr == ""


@pytest.mark.parametrize("words", [
    ["set", "--starts"], ["set", "--on-sale"], ["set", "--off-sale"],
    ["allot", "fans", "S-A-1", "--closes-at"]])
def test_a_time_in_the_past_needs_a_yes(cluster, words):
    event = cluster.make_event("Mistyped", HALL, {"S": 1}, starts_at=START)
    line, before = [words[0], event, *words[1:], PAST], read(cluster, event)
    assert "in the past" in event_command(cluster, *line, answer="no").stderr
    assert "Confirm with --yes" in event_command(cluster, *line, is_refused=True).stderr
    assert read(cluster, event) == before
    event_command(cluster, *line, answer="yes")
    assert read(cluster, event) != before


def test_resuming_a_show_long_after_its_date_needs_a_yes(cluster):
    event = cluster.make_event("Postponed", HALL, {"S": 1}, starts_at=PAST, status="paused")
    event_command(cluster, "resume", event, answer="no")
    event_command(cluster, "resume", event, is_refused=True)
    assert "archived" in event_command(cluster, "resume", event, "--yes").stderr
    assert read(cluster, event)["status"] == "on_sale"


def test_a_time_without_an_offset_is_the_venues_local_time(cluster):
    venue = read(cluster, cluster.make_event("Zoned", HALL, {"S": 1}, starts_at=START))["venue_id"]
    add = ["add", "--venue", venue, "--name", "Local", "--currency", "EUR", "--price", "S=1",
           "--starts", "2999-07-16T19:30"]
    assert "has no time zone" in event_command(cluster, *add, is_refused=True).stderr
    cluster.ask("PATCH", f"/venues/{venue}", {"time_zone": "Europe/Berlin"})
    event = json.loads(event_command(cluster, *add).stdout)
    assert event["starts_at"] == "2999-07-16T17:30:00.000Z"
    for (verb, *words), field in [(["set", "--on-sale"], "on_sale_at"),
                                  (["cancel", "--at"], "cancel_at")]:
        changed = event_command(cluster, verb, event["event_id"], *words, "2999-03-31 01:59:30")
        assert json.loads(changed.stdout)[field] == "2999-03-31T00:59:30.000Z"
    allot = ["allot", event["event_id"], "fans", "S-A-1", "--closes-at"]
    assert "19:30:00.000Z is in the past" in event_command(
        cluster, *allot, "2020-01-16T20:30", answer="no").stderr
    for time, reason in [("2999-03-31T02:30", "is skipped"), ("2999-10-27T02:30", "comes twice")]:
        assert reason in event_command(cluster, *allot, time, is_refused=True).stderr
