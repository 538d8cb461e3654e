"""What `holdfast order import` makes of other systems' tables.

Each case in `tables/*.txt` is a table between marked lines:

    # its name, and @ with its hall unless that is the usual one
    ! a part of the refusal. If orders follow, the refusal's advice must give them
    > a part of a note
    + options without which the table needs a yes, and then gives other orders
    = an order, with its seats, their prices and its holder

Version 0.5.0 gives the same orders for `harmless.txt`.
"""

import re
import shlex
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from calls import Json
from cluster import Cluster
from commands import attempt
from imported_shows import Show


def section(name: str, rows: str) -> Json:
    return {"id": name, "name": name or "Hall",
            "rows": [{"id": row, "seats": {"from": 1, "to": 12}} for row in rows]}


HALLS = {
    "": [section("Stalls", "AB"), {"id": "Pit", "name": "Pit", "standing": 50}],
    "numbered": [section("", "123456789")], "lettered": [section("", "AB")],
    "split": [section("Stalls Front", "A"), section("Stalls Rear", "B")]}
CASES = [
    pytest.param(case, id=f"{file.stem}-{case.split()[1]}",
                 marks=pytest.mark.slow if file.stem == "variations" else [])
    for file in sorted((Path(__file__).parent / "tables").glob("*.txt"))
    for case in file.read_text().split("\n\n")]


@pytest.fixture(scope="module")
def cluster(start_cluster: Callable[..., Cluster]) -> Cluster:
    return start_cluster(node_count=1)


def describe(order: Json) -> str:
    seats = ", ".join(f"{seat['seat_id']} {seat['amount'] / 100:g}" for seat in order["seats"])
    name = order.get("holder", {}).get("name")
    return f"{order['reference']}: {seats}" + (f" ({name})" if name else "")


@pytest.mark.parametrize("case", CASES)
def test_a_table_gives_its_orders_at_once_or_as_its_refusal_advises(
        cluster: Cluster, tmp_path: Path, case: str) -> None:
    title, *lines = case.splitlines()
    table = "".join(f"{line}\n" for line in lines if line[0] not in "!>+=")
    refusals, notes, options, orders = (
        [line[2:] for line in lines if line[0] == mark] for mark in "!>+=")
    event = cluster.make_event("Lear", HALLS[title.partition("@")[2]], {"*": 4500})
    show = Show(cluster, tmp_path, event)
    done = attempt(*show.importing(table, *["--dry-run"] * len(options)))
    assert done.returncode == (1 if refusals else 0), done.stdout
    assert all(text in done.stdout for text in refusals + notes), done.stdout
    if options:
        assert attempt(*show.asking(table), stdin=subprocess.DEVNULL).returncode == 1
        show.load(table, *shlex.split(options[0]))
    if refusals and orders:
        assert not show.orders()
        advice = re.findall(r"(?m)^.*?`(--(?:column|skip) .*?)`", done.stdout)
        show.load(table, *shlex.split(" ".join(advice)))
    assert sorted(map(describe, show.orders().values())) == orders
