"""How `holdfast order import` checks the old system's totals, skips lines, and asks."""

import contextlib
import json
import os
import pty
import random
import re
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from cluster import Cluster
from commands import attempt, run, running
from imported_shows import Show, seat_of

NIGHTS = ("Order,Seats,Amount,Night\n1,S-A-1 S-A-2,90.00,Thu\n2,S-A-3,40.00,Wed\n"
          "3,S-A-4,45.00,Thu\n")
THURSDAY = ("--expect-seats", "3", "--expect-total", "135.00")


@pytest.fixture(scope="module")
def cluster(start_cluster: Callable[..., Cluster]) -> Cluster:
    return start_cluster(node_count=1)


@pytest.fixture
def show(cluster: Cluster, tmp_path: Path) -> Show:
    return Show(cluster, tmp_path)


@contextlib.contextmanager
def at_terminal(command: list[object]) -> Iterator[tuple[str, Callable[[str], int]]]:
    """Yields the screen up to the question or the end, and a function that types the answer."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "r+b", buffering=0) as keys, running(
            *command, stdin=terminal, stdout=terminal, stderr=terminal) as process:
        os.close(terminal)
        screen = b""
        # Reading fails once the program has ended.
        with contextlib.suppress(OSError):
            while b"Type yes" not in screen:
                screen += keys.read(4096)

        def answer(text: str) -> int:
            keys.write(text.encode())
            return int(process.wait())

        yield screen.decode(), answer


def test_an_import_books_nothing_if_a_figure_differs(show: Show) -> None:
    output = show.refusal(NIGHTS, *THURSDAY)
    assert "4 seats for 175.00 EUR, but --expect-seats is 3 and --expect-total is 135.00" in output
    assert "Night: Thu 2, Wed 1" in output and "--skip" not in output
    for flags in (THURSDAY[:2], THURSDAY[2:], (*THURSDAY[:3], "175", "--yes", "--dry-run")):
        assert "the table has 4 seats" in show.refusal(NIGHTS, *flags)
    for flags in (("--expect-seats", "-1"), ("--expect-total", "1,350"), ("--skip", "Night")):
        assert attempt(*show.importing(NIGHTS, *flags)).returncode == 2


def test_only_both_figures_outweigh_an_unknown_status(show: Show) -> None:
    table = "Order,Seats,Amount,Status\n1,S-A-1 S-A-2,90.00,paid\n2,S-A-3,45.00,Attending\n"
    for flags in ((), THURSDAY[:2], THURSDAY[2:], ("--yes",)):
        assert "is unknown" in show.refusal(table, *flags)
    show.load(table, *THURSDAY)
    assert sorted(show.orders()) == ["1", "2"]


def test_a_mistyped_skip_is_refused_and_a_split_order_is_named(show: Show) -> None:
    assert "The table has Night: Thu 2, Wed 1" in show.refusal(NIGHTS, "--skip", "Night=Wen")
    assert "is not a column" in show.refusal(NIGHTS, "--skip", "Day=Wed")
    output = show.load(NIGHTS + "3,no seat,?,Wed\n", "--skip", "Night=Wed")
    assert "(leaves out 2 lines)" in output and "order 3 is booked without its skipped" in output


def test_skipping_a_return_does_not_book_its_sale(show: Show) -> None:
    show.load("Order,Seat,Price,Status\n1,S-A-1,45,paid\n1,S-A-1,-45,refunded\n2,S-A-2,45,paid\n",
              "--skip", "Status=refunded")
    assert sorted(show.orders()) == ["2"]


def test_a_mostly_empty_column_is_shown_but_barcodes_are_not(show: Show) -> None:
    lines = "".join(f"{n},S-A-{n},45,b{n},{f'r{n}' * (n > 45)}\n" for n in range(1, 61))
    command = show.importing(f"Order,Seat,Price,Barcode,Claim\n{lines}", "--dry-run", "--json")
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=True)
    assert "\nClaim: empty 45, and 15 other values, such as r60\n" in done.stderr
    assert "Barcode:" not in done.stderr and json.loads(done.stdout)["seats"] == 60


def test_an_import_asks_once_at_a_terminal_and_checks_the_seats_again(show: Show) -> None:
    before = show.state()
    for refusal in ("no\n", "\x04", "\n"):
        with at_terminal(show.asking(NIGHTS)) as (screen, answer):
            assert re.search(r"(?s)Night: Thu 2, Wed 1.*4 seats for 175.00 EUR", screen)
            assert answer(refusal) == 1 and show.state() == before
    with at_terminal(show.asking(NIGHTS, *THURSDAY[:1], "4")) as (_, answer):
        show.hold("S-A-3")
        assert answer("yes\n") == 1 and show.letters().startswith("AAHA")
    with at_terminal(show.asking(NIGHTS, "--skip", "Night=Wed")) as (screen, answer):
        assert "3 seats for 135.00 EUR" in screen and answer("yes\n") == 0
    assert sorted(show.orders()) == ["1", "3"]


def test_a_script_books_nothing_without_both_figures_or_a_yes(show: Show) -> None:
    before = show.state()
    done = attempt(*show.asking(NIGHTS), stdin=subprocess.DEVNULL)
    assert done.returncode == 1 and show.state() == before
    assert "4 seats for 175.00 EUR" in done.stdout and "Confirm with --yes" in done.stdout
    run(*show.asking(NIGHTS, "--skip", "Night=Wed", *THURSDAY), stdin=subprocess.DEVNULL)
    assert sorted(show.orders()) == ["1", "3"]


@pytest.mark.parametrize("flags", [("--yes",), ("--dry-run",), THURSDAY])
def test_an_import_asks_nothing_after_these_options(show: Show, flags: tuple[str, ...]) -> None:
    with at_terminal(show.asking(NIGHTS, "--skip", "Night=Wed", *flags)) as (screen, _):
        assert "Type yes" not in screen and re.search(r"amount +135.00 EUR", screen)


def test_the_same_figures_hold_after_a_crash_a_repetition_and_an_unimport(show: Show) -> None:
    table = "Order,Seat,Price,Night\n" + "".join(
        f"{n},{seat_of(n)},10,{'Wed' if n > 140 else 'Thu'}\n" for n in range(1, 143))
    flags = ("--skip", "Night=Wed", "--expect-seats", "140", "--expect-total", "1400")
    assert show.crash(table, 2, *flags) and 0 < len(show.orders()) < 140
    with at_terminal(show.asking(table, *flags[:2])) as (screen, _):
        assert "140 seats for 1400.00 EUR, including orders that are already imported" in screen
    show.load(table, *flags)
    show.load(table)
    for advice in re.findall(r"`holdfast (order unimport .*?)`", show.load(table, *flags)):
        run(*show.command(*advice.split(), "--yes"))
    assert re.search(r"already imported +140", show.load(table, *flags))
    assert sum(order["status"] == "confirmed" for order in show.ask(
        "GET", f"{show.path}/orders?consistency=linearizable")["data"]) == 140


HEADERS = ["Remark", "Paid", "Event", "Ticket status", "Date", "Refund", "Guests", "Old seat",
           "Balance", "Total paid", "Discount", "Cancelled", "Devise", "Ω"]
VALUES = ["", "yes", "no", "paid", "cancelled", "closed", "✓", "Lear", "Tosca", "19:30", "14:00",
          "2087-01-16", "2087-01-17", "0", "2", "9.00", "-45.00", "B-A-7", "USD", "at the door"]


@pytest.mark.parametrize("seed", [
    pytest.param(seed, marks=[] if seed < 4 else pytest.mark.slow) for seed in range(60)])
def test_true_figures_refuse_a_planted_difference_and_no_harmless_table(
        show: Show, seed: int) -> None:
    """Any column may be harmless, and any may be all that marks a line that isn't sold."""
    dice = random.Random(seed)
    header, (usual, odd) = dice.choice(HEADERS), dice.sample(VALUES, 2)
    seats = iter(range(1, 61))
    orders = [([f"S-A-{next(seats)}" for _ in range(dice.randint(1, 3))],
               dice.choice([0, 2250, 4500, 9000])) for _ in range(dice.randint(2, 12))]
    planted = dice.randrange(len(orders))
    table = f"Order,Seats,Amount,{header}\n" + "".join(
        f"{n},{' '.join(ids)},{amount / 100:.2f},{odd if n == planted else usual}\n"
        for n, (ids, amount) in enumerate(orders))

    def figures(sold: list[tuple[list[str], int]], refund: int = 0) -> list[str]:
        return ["--expect-seats", str(sum(len(ids) for ids, _ in sold)),
                "--expect-total", f"{(sum(amount for _, amount in sold) - refund) / 100:.2f}"]

    show.load(table, "--dry-run", *figures(orders))
    if orders[planted][1]:
        assert "but --expect" in show.refusal(table, *figures(orders, refund=1))
    sold = {str(n): order for n, order in enumerate(orders) if n != planted}
    assert "but --expect" in show.refusal(table, *figures(list(sold.values())))
    show.load(table, "--skip", f"{header}={odd}", *figures(list(sold.values())))
    assert {n: (order["seat_ids"], order["amount"]) for n, order in show.orders().items()} == sold
