"""Names as people type them into a search, and as spreadsheets open them."""

import csv
import io
import subprocess
from urllib.parse import quote

import pytest
from commands import PROGRAMS

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 20}}]}]
NAMES = [
    "Seán O\u2019Dwyer", "Anne-Marie van der Berg", "Jens Mueller", "山田太郎", "علي کريمی",
    "Ka\u02bbiulani Oneill", 'a;"=1+1;b', "Ann", "Bob", "Cat", "Dan", "Eve"]


@pytest.fixture(scope="module")
def event(cluster):
    event = cluster.make_event("Names", HALL, {"S": 0})
    for number, name in enumerate(NAMES, 1):
        body = {"client_reservation_id": "h", "user_id": f"u{number}",
                "seat_ids": [f"S-A-{number}"],
                "holder": {"name": name, "email": f"guest{number}@example.org"}}
        hold = cluster.ask("POST", f"/events/{event}/reservations", body)["hold_id"]
        cluster.ask("POST", f"/reservations/{hold}/commit", {"idempotency_key": "k"})
    return event


@pytest.mark.parametrize(("text", "place"), [
    ("odwyer", 0), ("Guest1@example.org", 0), ("guest1@", 0), ("annemarie vanderberg", 1),
    ("Müller", 2), ("太郎", 3), ("كريمي", 4), ("kaiulani", 5), ("O'Neill", 5)])
def test_search_finds_the_one_order(cluster, event, text, place):
    found = cluster.ask("GET", f"/events/{event}/orders?q={quote(text)}")["data"]
    assert [order["holder"]["name"] for order in found] == [NAMES[place]]


def table(cluster, event, flag):
    command = [PROGRAMS / "holdfast", "order", "list", event, flag, "--url", cluster.url,
               "--key-file", cluster.folder / "admin-key"]
    return subprocess.run(command, capture_output=True, check=True).stdout


@pytest.mark.parametrize("separator", ",;\t")
def test_no_cell_is_a_formula(cluster, event, separator):
    rows = csv.reader(io.StringIO(table(cluster, event, "--csv").decode()), delimiter=separator)
    assert [cell for row in rows for cell in row if cell.startswith("=")] == []


def test_table_for_excel_has_a_byte_order_mark(cluster, event):
    assert table(cluster, event, "--excel") == b"\xef\xbb\xbf" + table(cluster, event, "--csv")
