"""How `holdfast venue check` reads a table's columns, and how `--column` overrides that."""

import json
import re
import subprocess

import pytest
from commands import PROGRAMS
from seat_tables import seat_ids


def flags(columns: str) -> list[str]:
    return [word for column in columns.split("|") if column for word in ("--column", column)]


def check(table: str, columns: str = "", *options: str) -> subprocess.CompletedProcess[str]:
    """`¶` ends a line of the table, and `|` separates the values of `--column`."""
    return subprocess.run([PROGRAMS / "holdfast", "venue", "check", "-", *flags(columns), *options],
                          input=table.replace("¶", "\n"), text=True, capture_output=True,
                          check=False)


def ids(table: str, columns: str = "") -> str:
    return seat_ids(PROGRAMS / "holdfast", table, *flags(columns))


def readings(output: str) -> list[str]:
    return [" ".join(line) for line in re.findall(r"^(\d+)  +(\S+)  +(\w+)$", output, re.M)]


def test_each_column_is_shown_with_its_role():
    table = "Level,section_id,Row,Seat,Type,,¶Stalls,7,A,1-2,,,¶Stalls,7,A,3-3,Wheelchair,,door"
    expected = ["1 Level section", "2 section_id ignored", "3 Row row", "4 Seat seat",
                "5 Type accessible", "7 - ignored"]
    assert readings(check(table).stdout) == expected
    result = check(table, "", "--json")
    assert readings(result.stderr) == expected
    assert list(json.loads(result.stdout)) == ["name", "sections"]


@pytest.mark.parametrize(("table", "columns", "expected"), [
    ("Level,section_id,Row,Seat¶Stalls,7,A,1-2", "section_id=section", "7-A-{1..2}"),
    ("section_id,section_name,Row,Seat¶7,Stalls,A,1-2", "section_id=section", "7-A-{1..2}"),
    ("Row,Chair ref¶A,1-2", "Chair ref=seat", "A-{1..2}"),
    ("Plan¶Part;Line;Spot¶S;A;1,3", "part=Section|LINE=row|Spot=seat", "S-A-{1,3}"),
    ("Row,Seat¶1-2,A", "Row=seat|Seat=row", "A-{1..2}"),
    ("Row,a=b¶A,1-2", "a=b=seat", "A-{1..2}"),
    ("Section,Heads¶Pit,40", "Heads=standing", "Pit-{1..40}"),
    ("Rang,Row,Place¶1,A,1-2", "Rang=ignore", "A-{1..2}"),
    # An ignored column isn't checked.
    ("Row,Seat,Wing¶A,1-2,East¶A,3-4,West", "Wing=ignore", "A-{1..4}"),
    ("Row,Seat,Last,Sectoin¶A,1-2,9,x", "Last=ignore|Sectoin=ignore", "A-{1..2}"),
    (",Row,Seat¶x,A,1-2¶y,B,1-2", "1=ignore", "A-{1..2} B-{1..2}"),
    # Names that are doubled, empty, unknown or missing.
    ("Row,Seat,Seat¶A,1-2,5-6", "3=seat", "A-{5..6}"),
    (",Row,Seat¶S,A,1-2", "1=section", "S-A-{1..2}"),
    ("Row,¶A,1-2", "2=seat", "A-{1..2}"),
    ("Line,Spot¶A,1-2", "1=row|2=seat", "A-{1..2}"),
    ("A;1,3,5¶B;1-2", "1=row|2=seat", "A-{1,3,5} B-{1..2}"),
    ("S,A,1-2,¶S,B,1-1,wheelchair", "1=section|2=row|3=seat", "S-A-{1..2} S-B-{1}"),
    ("Pit,,,40¶S,A,1-2,", "1=section|2=row|3=seat|4=standing", "Pit-{1..40} S-A-{1..2}"),
])
def test_a_column_gets_the_role_that_the_user_names(table, columns, expected):
    assert ids(table, columns) == expected


# Changelog.md advises users of 0.3.0 to ignore these kinds of columns.
@pytest.mark.parametrize(("table", "column", "former"), [
    ("section_id,Row,Seat¶MAIN,A,1-2", "section_id", "A-{1..2}"),
    ("zone_code,Row,Seat¶11,A,1-2¶12,B,1-2", "zone_code", "A-{1..2} B-{1..2}"),
    ("section_title,Row,Seat¶Stalls,A,1-2", "section_title", "A-{1..2}"),
    ("Level,section_id,Row,Seat¶S,17,A,1-2¶S,18,A,3-4", "section_id", "S-A-{1..4}"),
    ("Row,Number,seat_nbr¶A,1,11¶A,2,12", "seat_nbr", "A-{1..2}"),
    ("Rang,row_code,Place¶1,A,1-2", "row_code", "1-{1..2}"),
    ("Category,section_id,Row,Seat¶X,7,A,1-2¶Y,7,A,1-2", "section_id", "X-A-{1..2} Y-A-{1..2}"),
])
def test_ignoring_a_column_gives_the_seat_ids_of_version_0_3(table, column, former):
    assert ids(table) != former
    assert ids(table, f"{column}=ignore") == former


@pytest.mark.parametrize(("table", "columns", "reason"), [
    ("Row,Seat¶A,1-2", "Seat", "must be NAME=ROLE"),
    ("Row,Seat¶A,1-2", "Seat=price", "unknown role; use one of section, section_name, row"),
    ("Row,Seat¶A,1-2", "Seat=", "unknown role"),
    ("Row,Seat¶A,1-2", "Row=seat|Seat=seat", 'already given to "Row"'),
    ("Row,Seat¶A,1-2", "Row=row|1=ignore", "two roles"),
    ("Row,Seat¶A,1-2", "Part=section", '"Part": is not a column; use a number from 1 to 2, or one'),
    ("Row,Seat¶A,1-2", "0=section", "is not a column"),
    ("A,1-2", "1=row|99999999999=seat", "is not a column"),
    ("A,1-2", "Spot=seat", 'no line names the columns with "Spot"'),
    ("A,1-2¶B,?", "1=row|2=seat", 'line 2, column 2 "?"'),
    ("Row,Seat,Seat¶A,1,2", "Seat=seat", "may be column 2 or 3"),
    ('{"sections": [{"id": "P", "name": "P", "standing": 9}]}', "1=row", "not a table"),
])
def test_a_wrong_override_is_refused_with_the_reason(table, columns, reason):
    result = check(table, columns)
    assert result.returncode in (1, 2) and reason in result.stderr


@pytest.mark.parametrize("table", [
    "A,1-2", "Row,Spot¶A,1-2", "Row,Seat,Platz¶A,1,1", ",Row,Seat¶x,A,1-2¶y,B,1-2",
    "Part,Row,Seat¶Stalls,A,1-2¶Circle,A,1-2", "Row,Seat,Wing¶A,1-2,East¶A,3-4,West",
])
def test_an_error_about_columns_suggests_the_flag(table):
    result = check(table, "", "--json")
    assert "--column NAME=ROLE" in result.stderr
    assert list(json.loads(result.stdout)["errors"][0]) == ["line", "field", "value", "message"]


@pytest.mark.parametrize("table", [
    "Category,section_id,Row,Seat¶Full,MAIN,K,1-6¶Reduced,MAIN,K,5-9",
    'Category,section_id,Row,Seat¶Front,7,K,1 to 6¶Rear,7,k,"05,06,07"',
    "Tier,section_code,Row,Seat¶Gold,MAIN,K,1-6¶Silver,,K,5-9",
    "Level,block_id,Row,Seat¶Gold,3,K,1-6¶Silver,3,K,5-9",
    "Zone,section_id,Row,Seat¶Gold,3,K,1-6¶Silver,3,K,5-9",
    *(f'Category,section_id,Row,Seat¶Adult,1,K,1-6¶Child,"{key}",K,5-9'
      for key in ["1.0", "1,00", "01", "1E+00"]),
    "Kategorie,Reihe,Platz¶PK 1,K,1-6¶PK 2,K,5-9",
    "Section,Row,Seat¶Stalls,K,1-6¶Stalls (child),K,5-9",
])
def test_seats_that_are_listed_for_two_prices_are_named(table):
    assert re.search("sold twice: K-0?5, K-0?6;", check(table).stdout, re.I)


@pytest.mark.parametrize("table", [
    "Section,Row,Seat¶Block 1,K,1-6¶Block 2,K,1-6", "Level,Row,Seat¶1,K,1-6¶2,K,1-6",
    "Category,Row,Seat¶Stalls,K,1-6¶Balcony,K,1-6", "Category,Row,Seat¶X,K,1-6¶Y,K,7-9",
    "Category,section_id,Row,Seat¶X,1,K,1-6¶Y,2,K,1-6",
    "Section,Level,Row,Seat¶North,1,K,1-6¶South,1,K,1-6",
])
def test_equal_seat_numbers_in_different_places_get_no_note(table):
    result = check(table)
    assert result.returncode == 0 and "twice" not in result.stdout


@pytest.mark.parametrize(("seats", "others", "expected"), [
    ("1,2,4,6,8,10", "9,7,5,3", "1 2 4 6 8 10"), ("7,5,3,1,2", "4,6", "7 5 3 1 2"),
    ("1,2,4", "3,5", "1 2 4"), ("9,7,4,6", "5,3,1,2,12", "9 7 4 6"),
    ("1-4,6,8", "7,5,10,12", "1 2 3 4 6 8"), ("K1,K2,K4,K6", "K5,K3", "K1 K2 K4 K6"),
    # The other section's seats do lie in between.
    ("1,2,4,10,12", "3,5,6,8", "1 2 4 | 10 12"), ("1,2,4,6,7", "3,5", "1 2 | 4 | 6 7"),
    ("1,3,4,6", "2,5", "1 | 3 4 | 6"), ("1,3-5,7", "2,6", "1 | 3 4 5 | 7"),
])
def test_only_seats_of_the_same_side_divide_a_row(seats, others, expected):
    venue = json.loads(check(f"Block;Row;Seat¶S;K;{seats}¶T;K;{others}", "", "--json").stdout)
    assert " ".join(seat or "|" for seat in venue["sections"][0]["rows"][0]["seats"]) == expected


@pytest.mark.parametrize("code", ["R04-S0#", "R4-#", "4-#", "S2-R4-#", "R4/S#", "4.#", "4-10#"])
def test_a_column_of_codes_gets_one_error_whose_advice_works(code):
    def table(code: str) -> str:
        return "row,seat_number" + "".join(f"¶4,{code.replace('#', seat)}" for seat in "123")

    [error] = json.loads(check(table(code), "", "--json").stdout)["errors"]
    advised = error["message"].split("write the code as ")[1][:-1]
    assert ids(table(advised + "#")) == f"4-{{{advised}1,{advised}2,{advised}3}}"


def test_codes_hide_no_other_error():
    result = check("Row,Seat¶A,R1-S1¶B,R2-S1¶C,12-Jan¶D,1-4¶D,1-6", "", "--json")
    assert [error["line"] for error in json.loads(result.stdout)["errors"]] == [2, 4, 6]


@pytest.mark.parametrize("header", [
    "Row,Seat,,2 seats", "Row,seat_nbr,2 seats,", "Row,Seat,,1 row", "Row,Seat,Seats,2",
    "Row,Seat,1 section,Seats:", "Reihe,Platz,,Plätze",
])
def test_a_total_beside_the_header_is_no_column(header):
    assert ids(f"{header}¶K,1,,¶K,2,,") == "K-{1..2}"


@pytest.mark.parametrize(("value", "last_row", "expected"), [
    ("NULL", "M", "K-{1..2} L-{1..2} M-{1..2}"), ("#N/A", "M", "K-{1..2} L-{1..2} M-{1..2}"),
    ("None", "K", "14-K-{1..2} L-{1..2} 15-K-{1..2}"),
    ("\\N", "M", "14-K-{1..2} \\N-L-{1..2} 15-M-{1..2}"),
    ("(null)", "K", "14-K-{1..2} (null)-L-{1..2} 15-K-{1..2}"),
])
def test_a_missing_key_is_read_with_a_note(value, last_row, expected):
    table = f"block_id,row,seat¶14,K,1-2¶{value},L,1-2¶15,{last_row},1-2"
    assert ids(table) == expected
    assert f'missing value "{value}" in line 3' in check(table).stdout


@pytest.mark.parametrize("table", [
    "Section,Row,Seat¶\\N,K,1-2", "Section,Row,Seat¶S,\\N,1-2",
    "Block,Section name,Row,Seat¶S,NULL,K,1-2", "section_id,Row,Seat¶,K,1-2¶S,L,1-2",
    "Level,section_id,Row,Seat¶\\N,7,K,1-2",
    "zone_id,section_title,Row,Seat¶7,NULL,K,1-2¶7,S,L,1-2",
])
def test_a_missing_name_gets_a_note_with_its_line(table):
    assert re.search("note: .*line 2", check(table).stdout)
