"""Commands read a file as it is, or say why they can't."""

import json
import os
import shutil
import subprocess
import zipfile

import pytest
from commands import HOLDFAST, attempt, run
from imported_shows import Show

TABLES = {
    "venue": "Section,Row,Seat\nPřízemí,A,1-4\n",
    "prices": "Section,Category,Price\nS,Přízemí,45.00\n",
    "orders": "Order,Seat,Price,Name\n1,S-A-1,45.00,Přízemí\n",
    "charges": "reference,amount,currency,refund_of\nPřízemí,45.00,EUR,\n",
}


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture
def show(cluster, tmp_path):
    return Show(cluster, tmp_path)


def give(show, kind, *options):
    """Gives the show's file to a command, under a cap of 1 GiB, and without a terminal."""
    command = {
        "venue": [HOLDFAST, "venue", "check", show.file],
        "prices": show.command("event", "set", show.id, "--prices", show.file, "--json"),
        "orders": show.command("order", "import", show.id, show.file, "--dry-run"),
        "charges": show.command("reconcile", show.file),
    }[kind]
    return attempt("prlimit", f"--data={1 << 30}", *command, *options, stdin=subprocess.DEVNULL)


def prices(show):
    return show.ask("GET", f"{show.path}?consistency=linearizable")["prices"]


@pytest.mark.parametrize("kind", TABLES)
def test_a_file_is_utf_8_unless_its_encoding_is_named(show, kind):
    for encoding, line in (("WINDOWS-1250", 2), ("UTF-16", 1)):
        show.file.write_bytes(TABLES[kind].encode(encoding))
        done = give(show, kind)
        assert done.returncode == 1, done.stdout
        assert all(text in done.stdout for text in (f"line {line}:", "CSV UTF-8", "--encoding"))
        assert "Přízemí" in give(show, kind, "--encoding", encoding).stdout
    assert "line 1: this isn't text in ASCII" in give(show, kind, "--encoding", "ASCII").stdout
    assert give(show, kind, "--encoding", "KLINGON").returncode == 2
    with zipfile.ZipFile(show.file, "w") as workbook:
        workbook.writestr("xl/worksheets/sheet1.xml", "\namount\n")
    assert "CSV UTF-8" in give(show, kind).stdout


@pytest.mark.parametrize("kind", TABLES)
def test_a_file_beyond_a_limit_is_refused_in_words(show, kind):
    header = TABLES[kind].splitlines()[0]
    with show.file.open("w") as file:
        file.truncate(3 << 30)
    assert "whose limit is" in give(show, kind).stdout
    show.file.write_text(header + "\nS,A,1" * 1_100_000)
    assert "lines; the limit is" in give(show, kind).stdout
    show.file.write_text(header + "," * 100_000)
    assert "more than 16384 columns" in give(show, kind).stdout


def test_json_that_is_cut_off_or_huge_is_refused_in_words(show):
    for text, reason in (('{"data": [{"amount": 4', "line 1"),
                         ('{"data": [' + "0," * 10**7, "values")):
        show.file.write_text(text)
        for kind in ("venue", "charges"):
            done = give(show, kind)
            assert done.returncode == 1 and reason in done.stdout, done.stdout


@pytest.mark.parametrize("name", ["price_multiplier", "extra_price", "unit_amount", "line_total"])
def test_a_column_that_is_not_named_price_sets_no_price(show, name):
    show.file.write_text(f"Section,Row,Seat,{name}\nS,A,1-4,150\n")
    done = give(show, "prices", "--yes")
    assert done.returncode == 1 and f": {name}. " in done.stdout, done.stdout
    assert prices(show) == {"*": 4500}
    assert "1.50 EUR for 4 seats" in give(show, "prices", "--column", f"{name}=price_cents").stdout
    assert prices(show)["S-A-1..4"] == 150


@pytest.mark.parametrize(("table", "key"), [
    ("Section,Price\nBalcony,30.00\n", "B"), ("Section;Row;Price\nB;A;30,00\n", "B"),
    ("seat_id,Price\nS-A-7,30\n", "S-A-7"), ("Section,Row,Seat,Price\nS,A,7,30\n", "S-A-7")])
def test_ordinary_price_lists_are_read_by_the_command_and_for_the_page(show, table, key):
    show.file.write_text(table)
    done = give(show, "prices")
    assert done.returncode == 0 and prices(show)[key] == 3000, done.stdout
    venue = show.ask("GET", f"/venues/{show.ask('GET', show.path)['venue_id']}")
    event = {"currency": "EUR", "prices": {"*": 4500}, "seat_list": table}
    answer = show.ask("POST", "/seating-plans", {"text": json.dumps(venue), "event": event})
    assert answer["event"]["prices"] == prices(show)


def test_a_free_seat_needs_a_yes(show):
    show.file.write_text(
        "section,row,seat,price,status\nS,A,1-3,30,Available\nS,A,4-4,0,Blocked\n")
    done = give(show, "prices")
    assert done.returncode == 1 and "S-A-4 for nothing" in done.stdout, done.stdout
    assert prices(show) == {"*": 4500}
    assert give(show, "prices", "--yes").returncode == 0 and prices(show)["S-A-4"] == 0


@pytest.mark.parametrize(("header", "value"), [
    ("User", "Ida"), ("User id", "Ida Marlowe"), ("Customer ID", "ida@example.org")])
def test_a_name_or_an_address_is_not_taken_for_a_user_id(show, header, value):
    table = f"Order,{header},Seat,Amount\n71,{value},S-A-1,50.00\n"
    assert f"`--column '{header}=name'`" in show.refusal(table)
    show.load(table, "--column", f"{header}=name")
    (order,) = show.orders().values()
    assert order["holder"]["name"] == value != order["user_id"]


def test_an_export_is_imported_as_it_was(show, cluster, tmp_path):
    people = [("1,001", "a; -b"), ("12.0", "NULL"), ("null", "=1+1"), ("@x", "'t Hooft"),
              ("1E+5", "-"), ("'q", "Ａ")]
    for number, (user, name) in enumerate(people, 1):
        show.buy(f"S-A-{number}", user_id=user, holder={"name": name}, reference=f"+{name}")
    copy = Show(cluster, tmp_path)
    copy.load(run(*show.command("order", "list", show.id, "--csv")))

    def facts(one):
        return {key: (order["user_id"], order["holder"], order["seats"])
                for key, order in one.orders().items()}

    assert facts(copy) == facts(show)


def test_a_local_time_is_read_in_a_zone_with_a_former_name(show, tmp_path):
    """Debian 13 has no file for `Asia/Calcutta`, which is the name that Chromium gives."""
    (tmp_path / "Asia").mkdir()
    shutil.copy("/usr/share/zoneinfo/Asia/Kolkata", tmp_path / "Asia")
    shutil.copy("/usr/share/zoneinfo/tzdata.zi", tmp_path)
    show.ask("PATCH", f"/venues/{show.ask('GET', show.path)['venue_id']}",
             {"time_zone": "Asia/Calcutta"})
    run(*show.command("event", "set", show.id, "--starts", "2087-02-01T19:30"),
        env=os.environ | {"TZDIR": str(tmp_path)})
    assert show.ask("GET", show.path)["starts_at"] == "2087-02-01T14:00:00.000Z"
