"""Imports and `unimport` leave the organizer's blocks and allotments as they were."""

import random
import re
import shlex
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from calls import refused
from cluster import Cluster, wait_until
from commands import attempt, released_program, run
from imported_shows import Show, all_rows, seat_of

TABLE = "Order,Seat,Section,Quantity,Amount\n" + "".join(
    [f"{n},{seat_of(n)},,,5.00\n" for n in range(1, 121)] + ["121,,Pit,2,9.00\n"])


@pytest.fixture(scope="module")
def cluster(start_cluster: Callable[..., Cluster]) -> Cluster:
    return start_cluster(node_count=1)


@pytest.fixture
def show(cluster: Cluster, tmp_path: Path) -> Show:
    """Seats 1, 3 and 110 are blocked, and 2 and 111 are the fans'. 3 was theirs too."""
    show = Show(cluster, tmp_path)
    run(*show.command("event", "allot", show.id, "fans", *map(seat_of, (2, 3, 111)), "--code", "c"))
    run(*show.command("event", "block", show.id, *map(seat_of, (1, 3, 110))))
    return show


def unimport(show: Show, *orders: str) -> str:
    return str(run(*show.command("order", "unimport", show.id, *orders, "--yes")))


def places(show: Show) -> str:
    seats = show.ask("GET", f"{show.path}/seatmap?consistency=linearizable")
    return str(seats["availability"]["sections"]["PIT"][""])


def blocked_after_cancelling(show: Show) -> set[str]:
    orders = all_rows(show.cluster.client(), f"{show.path}/orders")
    sold = [order["order_id"] for order in orders if order["status"] == "confirmed"]
    assert len(sold) == 121
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda order: show.ask("POST", f"/orders/{order}/cancel", {}), sold))
    assert show.ask("GET", f"{show.path}/allotments?consistency=linearizable")["data"][0][
        "available"] == 2
    sections = show.ask("GET", f"{show.path}/seatmap")["availability"]["sections"]
    assert sections["PIT"][""] == "AAAAA"
    letters = sections["S"]["A"] + sections["B"]["A"]
    return {seat_of(n) for n, letter in enumerate(letters, 1) if letter != "A"}


OWN = set(map(seat_of, (1, 2, 3, 110, 111)))


@pytest.mark.parametrize("writes", [1, 2])
@pytest.mark.parametrize("is_taken_back", [False, True])
def test_an_interrupted_import_is_repeated(show: Show, writes: int, is_taken_back: bool) -> None:
    assert show.crash(TABLE, after_writes=writes)
    if is_taken_back:
        unimport(show)
    assert "A" not in show.letters()
    assert "stay off sale" not in show.load(TABLE)
    assert blocked_after_cancelling(show) == OWN


def test_a_sold_seat_that_is_taken_out_stays_out(show: Show) -> None:
    show.load(TABLE)
    run(*show.command("event", "block", show.id, seat_of(9), "--include-taken"))
    unimport(show, "9")
    unimport(show)
    show.load(TABLE)
    assert blocked_after_cancelling(show) == OWN | {seat_of(9)}


def test_an_unimport_that_has_only_blocked_is_forgotten(show: Show) -> None:
    show.load(TABLE)
    assert show.interrupt(1, "order", "unimport", show.id, "9", "--yes")
    show.load(TABLE)
    assert blocked_after_cancelling(show) == OWN


def test_the_seats_of_another_unfinished_import_are_named(show: Show) -> None:
    assert show.crash(TABLE, after_writes=1)
    output = show.load(f"Order,Seats,Amount\n900,{seat_of(150)},1.00\n")
    assert "122 seats stay off sale" in output


@pytest.mark.parametrize("seed", range(3))
def test_random_steps_change_no_block(show: Show, seed: int) -> None:
    chance = random.Random(seed)
    for _ in range(5):
        if chance.random() < 0.6:
            show.crash(TABLE, after_writes=chance.randint(1, 3))
        elif show.interrupt(chance.randint(1, 9), "order", "unimport", show.id, "--yes"):
            unimport(show)
    show.load(TABLE)
    assert blocked_after_cancelling(show) == OWN


def test_giving_up_as_advised_leaves_the_event_as_it_was(show: Show) -> None:
    before = show.state()[1:]
    assert show.crash(TABLE, after_writes=2)
    advice = re.search(r"run `holdfast (.*)`", unimport(show))
    assert "122 seats are no longer" in run(*show.command(*shlex.split(advice[1])))
    assert show.state()[1:] == before


def test_the_organizers_changes_leave_awaited_seats_off_sale(show: Show) -> None:
    assert show.crash(TABLE, after_writes=1)
    run(*show.command("event", "allot", show.id, "fans", seat_of(5)))
    with refused("seats_unavailable"):
        show.hold(seat_of(5), allotment="fans", code="c")
    run(*show.command("event", "capacity", show.id, "PIT", "3"))
    assert places(show) == "XXAXX"
    show.load(TABLE)
    assert places(show) == "BBAXX"
    show.ask("POST", f"/orders/{show.orders()['5']['order_id']}/cancel", {})
    show.hold(seat_of(5), allotment="fans", code="c")


def test_a_later_import_leaves_blocked_standing_places_alone(show: Show) -> None:
    header = "Order,Section,Quantity,Amount\n"
    show.load(f"{header}1,Pit,5,9.00\n")
    unimport(show)
    show.load(f"{header}1,Pit,1,9.00\n")
    run(*show.command("event", "capacity", show.id, "PIT", "2"))
    show.load(f"{header}2,Pit,1,9.00\n")
    assert places(show) == "BBXXX"


def test_a_correction_is_finished_by_the_next_run(show: Show) -> None:
    show.load(f"Order,Seat,Amount\n1,{seat_of(5)},9.00\n")
    unimport(show)
    corrected = f"Order,Seat,Amount\n1,{seat_of(6)},9.00\n"
    assert show.crash(corrected, after_writes=1)
    show.load(corrected)
    assert show.letters()[4:6] == "AB"


@pytest.mark.slow
def test_an_import_of_the_last_release_is_given_up_as_advised(show: Show) -> None:
    before = show.letters()
    table = "Order,Seat,Amount\n" + "".join(f"{n},{seat_of(n)},5.00\n" for n in range(1, 31))
    assert show.crash(table, 20, program=released_program())
    for advice in re.findall(r"run `holdfast (.*?)`", unimport(show)):
        run(*show.command(*shlex.split(advice)))
    wait_until(lambda: show.letters() == before, "the seats")


def test_a_mistyped_seat_is_refused_when_a_wait_is_lifted(show: Show) -> None:
    done = attempt(*show.command("event", "unblock", show.id, "S-A-999", "--until-booked"))
    assert done.returncode == 1 and "S-A-999" in done.stdout
