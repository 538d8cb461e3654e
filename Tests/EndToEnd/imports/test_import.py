"""`holdfast order import`, finding orders by their numbers, and the guide "Moving in"."""

import csv
import io
import json
import os
import random
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from calls import refused
from cluster import ROOT, Cluster, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, released_program, require, run, running
from imported_shows import Show, all_rows, seat_of, stalling
from letters import TYPES, Theatre
from new_cluster import NewCluster
from repairs import compare, restore_for_repair

HEADER = "Order,Seats,Amount,Name,Email\n"


@pytest.fixture(scope="module")
def cluster(start_cluster: Callable[..., Cluster]) -> Cluster:
    return start_cluster(node_count=1)


def numbered(numbers: range) -> str:
    """A table in which order N has seat N. The balcony begins at 61."""
    return HEADER + "".join(
        f"{n},{seat_of(n)},{n}.50,Guest {n},g{n}@example.org\n" for n in numbers)


def test_imported_orders_keep_their_prices_and_charge_no_card(
        cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path, ticket_types=TYPES)
    table = ("Verkäufe;;\r\n\r\nOrder No.;Section;Row;Seat;Qty;Price;Type;Name;E-Mail;Gate\r\n"
             "7;Stalls;A;1;;39,50 €;Child;Jürgen Groß;j@example.org;2\r\n"
             "8;stalls;a;3;;0;;;;\r\n7;S;A;2;;1.045,00;adult;;;\r\n9 000;Pit;;;2;0;;;;\r\n"
             ";;;;;;;;;\r\nTotal;;;;;1.084,50\r\n").encode()
    before, charges = show.state(), cluster.provider.call("GET", "/charges").json
    output = show.load(table, "--dry-run")
    assert "1084.50 EUR" in output and 'ignored "Gate"' in output and show.state() == before
    assert "booked 3 of 3 orders" in show.load(table)
    orders = show.orders()
    assert [list(seat.values()) for seat in orders["7"]["seats"]] == [
        ["S-A-1", 3950, "child"], ["S-A-2", 104500, "adult"]]
    assert orders["7"]["holder"] == {"name": "Jürgen Groß", "email": "j@example.org"}
    assert orders["8"]["amount"] == 0 and orders["9000"]["seat_ids"] == ["PIT-1", "PIT-2"]
    assert cluster.provider.call("GET", "/charges").json == charges
    show.buy("S-A-4")
    ledger = [(row["method"], row["reference"], row["amount"])
              for row in all_rows(cluster.client(), "/ledger")
              if row["event_id"] == show.id and row["amount"]]
    assert ledger[0] == ("import", "import-7", 108450) and ledger[1][0] is None
    # A repetition leaves later changes alone, and doesn't sell cancelled seats again.
    run(*show.command("order", "cancel", "7", "S-A-2"))
    run(*show.command("order", "cancel", "8", "--yes"))
    assert re.search(r"already imported +3", show.load(table))
    (refund,) = show.orders()["7"]["open_refunds"]
    assert (refund["waits_for"], refund["method"], refund["amount"]) == ("payout", "import", 104500)
    wait_until(lambda: show.letters().startswith("BAABA"), "the cancelled seats")


def test_each_bad_line_is_named_before_anything_is_booked(cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path)
    show.buy("S-A-9")
    show.hold("S-A-10")
    many = " ".join(f"B-A-{number}" for number in range(1, 102))
    lines = {
        "2,S-Z-1,5,,": "no seat S-Z-1", "3,S-A-1,5,,": "also in line 2", "4,S-A-9,5,,": "sold",
        "5,S-A-10,5,,": "somebody is buying", "6,S-A-11,-5,,": "not an amount",
        "7,S-A-12,,,": "write 0", "8,S-A-13,5,,ann@": "not an email",
        f"10,{many},5,,": "can have 100",
        "1.2E+11,S-A-18,5,,": "scientific", ",S-A-19,5,,": "is empty",
        "11,S-A-20,5,50,Ann,a@example.org": "more cells", "12,S-A-21,$5,,": "not an amount",
        "1,S-A-22,5,,b@example.org": "differs from line 2", f"13,S-A-23,{2**63},,": "not an amount"}
    output = show.refusal(f"{HEADER}1,S-A-1,5.00,,a@example.org\n" + "\n".join(lines))
    for number, message in enumerate(lines.values(), 3):
        assert re.search(rf"line {number}\b.*{message}", output), output
    assert f"errors in {len(lines)} places" in output
    assert "Price=seat_price" in show.refusal("Seats,Price\nS-A-1 S-A-2,90.00\n")
    assert "Total=order_total" in show.refusal("Order,Seat,Total\n1,S-A-1,90.00\n1,S-A-2,90.00\n")
    assert "price_minor" in show.refusal("Seat,Price\nS-A-1,4500\n")
    assert "what was paid" in show.refusal("Order,Seat\n1,S-A-1\n")


def test_a_crashed_import_keeps_its_seats_off_sale_and_is_continued(
        cluster: Cluster, tmp_path: Path) -> None:
    show, table = Show(cluster, tmp_path), numbered(range(2, 152))
    assert show.crash(table, after_writes=2)
    booked = show.orders()
    assert 0 < len(booked) < 150 and "A" not in show.letters()[1:]
    with refused("seats_unavailable"):
        show.hold(seat_of(min(n for n in range(2, 152) if str(n) not in booked)))
    number = min(booked)
    assert "is already imported, as" in show.refusal(table.replace(f",{number}.50", ",1.00"))
    show.load(numbered(range(151, 1, -1)))
    orders = show.orders()
    assert len(orders) == 150 and show.letters() == "A" + "B" * 59
    assert all(order["amount"] == int(n) * 100 + 50 for n, order in orders.items())
    show.ask("POST", f"/orders/{orders['2']['order_id']}/cancel", {})
    wait_until(lambda: show.letters()[1] == "A", "the cancelled seat")


def test_a_blocked_seat_is_booked_and_stays_off_sale_after_a_cancellation(
        cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path, max_seats_per_user=1)
    show.ask("POST", f"{show.path}/blocks", {"seat_ids": ["S-A-1"], "blocked": True})
    run(*show.command("event", "allot", show.id, "fans", "S-A-3", "--code", "c"))
    assert "blocked or allotted" in show.load("Order,Seats,Amount\n1,S-A-1 S-A-2 S-A-3,9.00\n")
    show.ask("POST", f"/orders/{show.orders()['1']['order_id']}/cancel", {})
    wait_until(lambda: show.letters().startswith("XAX"), "the cancelled seats")
    assert show.ask("GET", f"{show.path}/allotments")["data"][0]["available"] == 1


def test_allotted_seats_that_were_taken_back_return_to_their_allotment(
        cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path)
    run(*show.command("event", "allot", show.id, "fans", "S-A-1", "S-A-2", "--code", "c"))
    show.load("Order,Seats,Amount\n1,S-A-1 S-A-2 S-A-3,9.00\n")
    run(*show.command("order", "unimport", show.id, "--yes"))
    assert "go on sale: S-A-1, S-A-3" in show.load("Order,Seats,Amount\n1,S-A-2 S-A-4,9.00\n")
    show.ask("POST", f"/orders/{show.orders()['1']['order_id']}/cancel", {})
    wait_until(lambda: show.letters().startswith("XXAA"), "the cancelled seats")
    assert show.ask("GET", f"{show.path}/allotments")["data"][0]["available"] == 2


def test_a_large_table_whose_seats_were_all_blocked_keeps_them_so(
        cluster: Cluster, tmp_path: Path) -> None:
    show, seats = Show(cluster, tmp_path), [seat_of(number) for number in range(1, 121)]
    show.ask("POST", f"{show.path}/blocks", {"seat_ids": seats, "blocked": True})
    assert "120 of the seats are blocked" in show.load(numbered(range(1, 121)))
    show.ask("POST", f"/orders/{show.orders()['1']['order_id']}/cancel", {})
    wait_until(lambda: show.letters()[0] == "X", "the cancelled seat")


@pytest.mark.slow
@pytest.mark.parametrize("status", ["on_sale", "paused"])
@pytest.mark.parametrize("is_undone", [False, True])
def test_an_import_that_the_last_release_left_half_done_is_finished_or_undone(
        cluster: Cluster, tmp_path: Path, status: str, is_undone: bool) -> None:
    show = Show(cluster, tmp_path, status=status, on_sale_at="2020-01-01T00:00:00Z")
    before, table = show.ask("GET", show.path), numbered(range(1, 51))
    assert show.crash(table, 60, program=released_program()) and 0 < len(show.orders()) < 50
    if is_undone:
        run(*show.command("order", "unimport", show.id, "--yes"))
        assert balance(show) == 0 and "B" not in show.letters() and "H" not in show.letters()
    else:
        show.load(table)
        assert len(show.orders()) == 50 and show.letters() == "B" * 50 + "A" * 10
    after = show.ask("GET", show.path)
    assert (after["status"], after["on_sale_at"]) == (before["status"], before["on_sale_at"])
    if not is_undone:
        show.ask("PATCH", show.path, {"status": "on_sale"})
        show.ask("POST", f"/orders/{show.orders()['1']['order_id']}/cancel", {})
        wait_until(lambda: show.letters()[0] == "A", "the cancelled seat")


def test_no_sold_seat_of_a_table_is_left_out_in_silence(cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path)
    assert "name each" in show.refusal("Order,Seat,Qty,Amount\n1,S-A-1,3,90.00\n")
    show.load("Surname,Order,Seat,Qty,Price\nSum,s1,S-A-1,2,4\nLee,s1,S-A-2,2,4\nSum,,2,4,8\n")
    assert show.letters().startswith("BBA")
    output = show.load("Order,Seat,Price,Status\ns1,S-A-1,4,refunded\ns2,S-A-3,4,paid\n")
    assert "line 2: order s1 is already imported, and keeps its seats" in output


def balance(show: Show) -> int:
    """What the ledger has for the show, which must owe nothing."""
    rows, owed = ([row for row in all_rows(show.cluster.client(), path)
                   if row["event_id"] == show.id] for path in ("/ledger", "/ledger/owed"))
    assert not owed
    return sum(row["amount"] for row in rows)


@pytest.mark.parametrize("status", ["on_sale", "paused"])
def test_the_ledger_has_what_was_paid_after_the_advised_correction(
        cluster: Cluster, tmp_path: Path, status: str) -> None:
    show = Show(cluster, tmp_path, status=status)
    show.load("Order,Seats,Amount\n1,S-A-1 S-A-2,270.00\n2,S-A-4,0\n")
    table = "Order,Seats,Amount\n1,S-A-2 S-A-3,90.00\n3,S-A-4,5.00\n"
    for advice in re.findall(r"`holdfast (.*)`", show.refusal(table)):
        run(*show.command(*advice.split(), "--yes"))
    assert balance(show) == 0 and show.letters().startswith("XXAX")
    assert "blocked" not in show.load(table)
    assert re.search(r"already imported +2", show.load(table)) and balance(show) == 9500
    show.ask("PATCH", show.path, {"status": "on_sale"})
    wait_until(lambda: show.letters().startswith("ABBB"), "the seat that wasn't sold")


@pytest.mark.parametrize("writes", [
    pytest.param(count, marks=[] if count == 3 else pytest.mark.slow) for count in range(1, 5)])
def test_an_interrupted_unimport_is_finished_by_the_next_one(
        cluster: Cluster, tmp_path: Path, writes: int) -> None:
    show, table = Show(cluster, tmp_path), numbered(range(1, 2))
    show.load(table)
    words = ("order", "unimport", show.id, "--yes")
    with stalling(cluster.url, writes) as (url, stalled), running(*show.command(*words, url=url)):
        wait_until(stalled.is_set, "the write")
    output = attempt(*show.importing(table, "--dry-run")).stdout
    assert ("only partly taken back" in output) == (writes in (2, 3))
    run(*show.command(*words))
    assert "booked 1 of 1" in show.load(table) and balance(show) == 150


def test_seats_stay_off_sale_if_their_table_is_not_imported_again(
        cluster: Cluster, tmp_path: Path) -> None:
    show, first, second = Show(cluster, tmp_path), numbered(range(1, 3)), numbered(range(3, 5))
    show.load(first)
    show.load(second)
    run(*show.command("order", "unimport", show.id, "--yes"))
    assert show.load(first) and show.letters().startswith("BBXXA")
    assert show.load(second) and show.letters().startswith("BBBBA")


def test_unimport_sends_no_mail_and_keeps_sold_and_changed_orders(
        cluster: Cluster, tmp_path: Path) -> None:
    with Theatre(cluster, tmp_path).mailing() as globe:
        show = Show(cluster, tmp_path, globe.hamlet)
        show.load(numbered(range(1, 5)))
        ids = {number: order["order_id"] for number, order in show.orders().items()}
        price = show.buy("S-A-5")["amount"]
        run(*show.command("order", "reissue", ids["2"]))
        run(*show.command("order", "cancel", ids["3"], "--refund", "0", "--yes"))
        globe.news()
        unimport = show.command("order", "unimport", show.id)
        for words in ([], ["1", "2", "--yes"], ["1", "9", "--yes"]):
            assert attempt(*unimport, *words).returncode == 1 and balance(show) == price + 1200
        assert "order 3 stays" in run(*unimport, "--yes") and balance(show) == price + 600
        assert "event unblock" in run(*unimport, "3", "--yes")
        assert balance(show) == price + 250 and globe.news() == []
    run(*show.command("event", "unblock", show.id, "S-A-1", "S-A-4"))
    wait_until(lambda: show.letters().startswith("ABAAB"), "the seats")


def test_repeated_errors_and_notes_are_counted(cluster: Cluster, tmp_path: Path) -> None:
    lines = "".join(f"{n},S-Z-{n},4,{('odd', 'pending', 'paid')[n % 3]}\n" for n in range(300))
    output = Show(cluster, tmp_path).refusal(f"Order,Seat,Price,Status\n{lines}x,S-A-1,,paid\n")
    assert output.count("and 95 more like this") == 2 and "write 0" in output
    assert len(output.splitlines()) < 25


def test_column_options_name_the_roles_and_the_dry_run_shows_the_orders(
        cluster: Cluster, tmp_path: Path) -> None:
    show, table = Show(cluster, tmp_path), "注文;座席;金額;Refund\n7;S-A-1 S-A-2;90;5\n"

    def columns(*choices: str) -> list[str]:
        return [word for choice in choices for word in ("--column", choice)]

    flags = columns("注文=order", "2=seat", "金額=amount", "refund=ignore")
    output = show.load(table, "--dry-run", *flags)
    assert re.search(r"7 +90.00 +S-A-1 \(45.00\), S-A-2 \(45.00\)", output)
    for choice, message in {"9=name": "is not a column", "1=name": "two roles", "x": "NAME=ROLE",
                            "1=colour": "NAME=ROLE"}.items():
        done = attempt(*show.importing(table, *flags, *columns(choice)))
        assert done.returncode > 0 and message in done.stdout
    flags = columns("1=seat", "Prix=seat_price")
    table = "Place,Prix,Payé\nS-A-1,45.00,36.00\n"
    assert "Payé: 36.00" in show.load(table, "--dry-run", *flags)
    assert "36.00 EUR" in show.load(table, *flags, *columns("Payé=amount"))
    headless = show.importing("S-A-1,4\nS-A-2,4\n", *columns("1=seat", "2=amount"))
    assert "no header" in attempt(*headless).stdout


def test_orders_with_one_number_in_two_events_have_different_users(
        cluster: Cluster, tmp_path: Path) -> None:
    users = set()
    for show in Show(cluster, tmp_path), Show(cluster, tmp_path):
        show.load("Order,Seat,Price\ntwin,S-A-1,4\n")
        users.add(show.ask("GET", f"{show.path}/orders")["data"][0]["user_id"])
    assert len(users) == 2


def test_the_output_names_a_missing_column_unpaid_lines_and_the_holder(
        cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path)
    assert "no column has what was paid" in show.refusal("Order,Seat,Cost\nh1,S-A-1,4\n")
    table = "Order,Seat,Price,Status,Name\nh1,S-A-1,4,paid,Ann Lee\nh2,S-A-2,4,cancelled,Bob\n"
    assert "lines that aren't paid: 1" in show.load(table)
    assert "Ann Lee" in run(*show.command("order", "show", "h1"))


def test_the_old_number_finds_an_order_after_its_reissue(cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path)
    show.load("Order,Seat,Price\nlost-1,S-A-1,4\n")
    reissued = json.loads(run(*show.command("order", "reissue", "lost-1", "--json")))
    assert reissued["order_id"] in run(*show.command("order", "show", "lost-1"))


@pytest.mark.slow
def test_the_repair_of_a_restore_brings_imported_orders_back(tmp_path: Path) -> None:
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        shows = [Show(cluster, tmp_path, status=status) for status in ("on_sale", "paused")]
        shows[0].load(numbered(range(1, 3)))
        run(HOLDFAST, "backup", cluster.url, "--to", tmp_path / "backup.tar",
            "--key-file", cluster.folder / "admin-key")
        for show in shows:
            show.load(numbered(range(1, 5)))
        (cluster.folder / "lost").write_text(json.dumps(cluster.ask("GET", "/changes?limit=1000")))
        restore_for_repair(cluster, tmp_path / "backup.tar")
        assert compare(cluster, "--changes", "lost", "--apply")[:2] == (0, [])
        for show, status in zip(shows, ("on_sale", "paused"), strict=True):
            event = show.ask("GET", show.path)
            assert (event["status"], event["on_sale_at"]) == (status, None)
            assert sorted(show.orders()) == ["1", "2", "3", "4"]
            show.ask("PATCH", show.path, {"status": "on_sale"})
            show.ask("POST", f"/orders/{show.orders()['4']['order_id']}/cancel", {})
        wait_until(lambda: all(show.letters().startswith("BBBA") for show in shows), "the seats")


@pytest.mark.slow
def test_a_lost_unimport_is_repaired_and_the_table_imported_again(tmp_path: Path) -> None:
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        show, table = Show(cluster, tmp_path), numbered(range(1, 4))
        run(*show.command("event", "allot", show.id, "fans", "S-A-2", "--code", "c"))
        show.load(numbered(range(1, 5)))
        run(*show.command("order", "unimport", show.id, "4", "--yes"))
        run(HOLDFAST, "backup", cluster.url, "--to", tmp_path / "backup.tar",
            "--key-file", cluster.folder / "admin-key")
        run(*show.command("event", "unblock", show.id, "*", "--until-booked"))
        run(*show.command("order", "unimport", show.id, "--yes"))
        (cluster.folder / "lost").write_text(json.dumps(cluster.ask("GET", "/changes?limit=1000")))
        restore_for_repair(cluster, tmp_path / "backup.tar")
        assert compare(cluster, "--changes", "lost", "--apply")[:2] == (0, [])
        assert show.letters().startswith("XXXA")
        with refused("seats_unavailable"):
            show.hold("S-A-2", allotment="fans", code="c")
        assert "booked 3 of 3" in show.load(table) and show.letters().startswith("BBBA")


@pytest.mark.parametrize("starts_at", ["2099-01-01T00:00:00Z", "2020-01-01T00:00:00Z"])
def test_an_import_changes_nothing_about_its_event(
        cluster: Cluster, tmp_path: Path, starts_at: str) -> None:
    show = Show(cluster, tmp_path, status="paused", listed=False, starts_at=starts_at,
                on_sale_at="2019-01-01T00:00:00Z")
    before, table = show.ask("GET", show.path) | {"revision": 0}, numbered(range(2, 152))
    assert show.crash(table, after_writes=2)
    assert show.ask("GET", show.path) | {"revision": 0} == before
    show.load(table)
    assert show.ask("GET", show.path) | {"revision": 0} == before
    assert show.ask("GET", f"{show.path}/allotments")["data"] == []
    log = all_rows(cluster.client(), f"{show.path}/log")
    assert "event.changed" not in {entry["type"] for entry in log}
    show.ask("PATCH", show.path, {"status": "ended"})
    assert "the event is ended" in show.refusal(numbered(range(1, 3)))


def test_an_exported_table_is_imported_with_a_box_offices_many_orders(
        cluster: Cluster, tmp_path: Path) -> None:
    old, new = (Show(cluster, tmp_path, ticket_types=TYPES) for _ in range(2))
    sold = [old.buy(f"S-A-{n}", holder={"name": "=Ann"}, metadata={"phone": "12345"},
                    tickets={f"S-A-{n}": "child"}) for n in range(1, 14)]
    old.ask("POST", f"/orders/{sold[0]['order_id']}/cancel", {})
    old.ask("POST", f"/orders/{sold[1]['order_id']}/refunds", {"amount": 500})
    new.load(run(*old.command("order", "list", old.id, "--excel")))
    orders = new.orders()
    assert len(orders) == 12 and orders[sold[1]["number"]]["amount"] == 1000
    for order in sold[2:]:
        for field in ("user_id", "seats", "holder", "metadata"):
            assert orders[order["number"]][field] == order[field]


def test_imported_buyers_get_later_news_but_tickets_only_on_request(
        cluster: Cluster, tmp_path: Path) -> None:
    with Theatre(cluster, tmp_path).mailing() as globe:
        show = Show(cluster, tmp_path, globe.hamlet)
    regular = "".join(f"r{n},S-A-{n},1.00,r@example.org,regular\n" for n in range(20, 31))
    Show(cluster, tmp_path, globe.tosca).load("Order,Seat,Price,Email,User id\n" + regular)
    show.load(numbered(range(1, 2)))
    with globe.mailing():
        assert globe.news() == []
        show.load(numbered(range(2, 3)), "--mail")
        assert globe.only("Your tickets: Hamlet")["To"] == "g2@example.org"
        show.ask("PATCH", show.path, {"starts_at": "2087-07-01T18:00:00Z"})
        assert [message["Subject"] for message in globe.news()] == ["New date: Hamlet"] * 2
        show.load(numbered(range(1, 3)), "--mail")
        assert globe.only("Your tickets: Hamlet")["To"] == "g1@example.org"
        show.load(numbered(range(3, 4)))
        run(*show.command("order", "reissue", show.orders()["3"]["order_id"]))
        assert [message["To"] for message in globe.news()] == ["g3@example.org"]
        show.ask("PATCH", show.path, {"status": "cancelled"})
        wait_until(lambda: show.ask("GET", show.path)["refunds"]["due"] == 3, "the refunds")
        assert {message["To"][:2] for message in globe.news()} == {"g1", "g2", "g3"}


def test_order_commands_take_the_number_that_buyers_quote(cluster: Cluster, tmp_path: Path) -> None:
    show = Show(cluster, tmp_path, listed=False)
    order = show.buy("S-A-1", reference="twice")
    number, typed = order["number"], "#" + order["number"].lower().replace("-", "")
    for words in (["show", typed], ["refund", number, "1.00"],
                  ["change", number, '{"holder": {"name": "Bob"}}']):
        assert order["order_id"] in run(*show.command("order", *words))
    reissued = json.loads(run(*show.command("order", "give", number, "bob", "--json")))
    assert "cancelled" in run(*show.command("order", "cancel", reissued["number"], "--yes"))
    show.buy("S-A-2", reference="twice")
    for word, message in (("twice", "2 orders have"), ("0000-0000", "no order has")):
        done = attempt(*show.command("order", "show", word))
        assert done.returncode == 1 and message in done.stdout


def test_event_list_has_drafts_and_unlisted_shows_only_with_all(
        cluster: Cluster, tmp_path: Path) -> None:
    for fields in ({"status": "paused"}, {}):
        show = Show(cluster, tmp_path, listed=False, **fields)
        assert show.id not in run(*show.command("event", "list"))
        assert show.id in run(*show.command("event", "list", "--all"))


def test_the_guides_commands_move_a_sale_in_and_all_data_out(
        start_cluster: Callable[..., Cluster], tmp_path: Path) -> None:
    require("jq", "jq")
    cluster = start_cluster(node_count=1)
    guide = (ROOT / "Sources/Documentation/Guides/MovingIn.md").read_text()
    (tmp_path / "sold.csv").write_text(re.findall(r"(?s)```csv\n(.*?)```", guide)[0])
    (tmp_path / "hall.csv").write_text("Section,Row,Seat\nStalls,A,1-5\n")
    draft = Show(cluster, tmp_path, status="paused", listed=False)
    draft.ask("POST", f"{draft.path}/blocks", {"seat_ids": ["S-A-1"], "blocked": True})
    run(*draft.command("event", "allot", draft.id, "fans", "S-A-2", "--code", "SNOW & ICE"))
    row = {"id": "A", "seats": ["1"]}
    drawn = cluster.ask("POST", "/venues", {
        "name": "Drawn", "sections": [{"id": "S", "name": "S", "rows": [row]}]})["venue_id"]
    cluster.ask("PUT", f"/venues/{drawn}/drawing",
                {"size": [9, 9], "seats": {"S": {"A": [[1, 2]]}}})
    script = "".join(re.findall(r"(?s)```sh\n(.*?)```", guide)) + f"""
        holdfast venue check {drawn}.json > drawn.txt; cp "$EVENT.csv" orders.csv
        list paged.jsonl "/events/$EVENT/orders?limit=1"; cmp paged.jsonl "$EVENT-orders.jsonl"
        """
    output = run("bash", "-euo", "pipefail", "-c", script, cwd=tmp_path, env=os.environ | {
        "PATH": f"{PROGRAMS}:{os.environ['PATH']}", "HOLDFAST_URL": cluster.url,
        "HOLDFAST_KEY_FILE": str(cluster.folder / "admin-key")})
    assert re.findall(r"(?s)```text\n(.*?)```", guide)[0] in output
    orders, ledger = (list(csv.DictReader(io.StringIO((tmp_path / name).read_text())))
                      for name in ("orders.csv", "ledger.csv"))
    sold = [row for row in orders if row["status"] == "confirmed"]
    assert sorted((row["seat_id"], row["price"]) for row in sold) == [
        ("Stalls-A-1", "3950"), ("Stalls-A-2", "3950"), ("Stalls-A-3", "0")]
    references = {row["payment_id"]: row["reference"] for row in orders}
    assert [(references[row["payment_id"]], row["amount"]) for row in ledger
            if row["amount"] != "0"] == [
        ("unimported", "7900"), ("unimported", "-7900"), ("1001", "7900")]
    for name, text in {
            "drawn.txt": "has a drawing", "paged.jsonl": '"code":', f"{draft.id}.csv": "order_id",
            f"{draft.id}-allotments.jsonl": "SNOW", f"{draft.id}-seatmap.json": '"XXA',
            f"{draft.id}-seatmap-fans.json": '"XAA'}.items():
        assert text in (tmp_path / name).read_text()


@pytest.mark.slow
def test_a_stadiums_orders_are_imported_with_a_kill_in_the_middle(tmp_path: Path) -> None:
    """Three nodes with the limits of a new cluster, and without a payment provider."""
    count = int(os.environ.get("HOLDFAST_IMPORT_ORDERS", "40000"))
    seats = (f"N-{index // 100}-{index % 100 + 1}" for index in range(2 * count))
    sold = {f"T{n}": ([next(seats) for _ in range(1 + n % 2)], 1000 + n) for n in range(count)}
    lines = [f"{number},{' '.join(ids)},{amount / 100:.2f},Fan,{number}@example.org\n"
             for number, (ids, amount) in sold.items()]
    rows = [{"id": str(row), "seats": {"from": 1, "to": 100}} for row in range(count // 60 + 1)]
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        cluster.start()
        admin = cluster.client("admin")
        hall = {"name": "Stadium", "sections": [{"id": "N", "name": "North", "rows": rows}]}
        event = cluster.make_event(
            venue_id=admin.call("POST", "/venues", hall, key="hall").json["venue_id"])
        command = [HOLDFAST, "order", "import", event, tmp_path / "sold.csv", "--yes", "--url",
                   cluster.nodes[0], "--key-file", cluster.folder / "admin-key"]

        def counts() -> Any:
            path = f"/events/{event}/seatmap?include=availability&consistency=linearizable"
            return admin.call("GET", path).json["availability"]["counts"]

        seat_count = sum(len(ids) for ids, _ in sold.values())
        free = 100 * len(rows) - seat_count
        (tmp_path / "sold.csv").write_text(HEADER + "".join(lines))
        start = time.monotonic()
        with running(*command):
            wait_until(lambda: counts()["booked"] > seat_count // 2, "half of the seats")
        seconds = time.monotonic() - start
        assert counts()["available"] == free and counts()["booked"] < seat_count
        cluster.start()
        random.Random(1).shuffle(lines)
        (tmp_path / "sold.csv").write_text(HEADER + "".join(lines))
        start = time.monotonic()
        run(*command)
        print(f"{count} orders: {seconds:.1f} s until the kill, and "
              f"{time.monotonic() - start:.1f} s for the rest")

        assert counts() == {"available": free, "held": 0, "booked": seat_count, "blocked": 0}
        orders = all_rows(admin, f"/events/{event}/orders")
        assert len(orders) == count and {order["status"] for order in orders} == {"confirmed"}
        assert {each["reference"]: (each["seat_ids"], each["amount"]) for each in orders} == sold
        ledger = [(row["method"], row["reference"], row["amount"])
                  for row in all_rows(admin, "/ledger")]
        assert sorted(ledger) == sorted(
            ("import", f"import-{number}", amount) for number, (_, amount) in sold.items())
