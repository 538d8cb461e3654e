"""Tables keep the seat ids that the newest release gave them, because shops store those ids.

Each line of `seat_ids.txt` has a table and its ids. To add a table, append a line without ids, and
let the released program fill them in:

    python3 Tests/EndToEnd/imports/support/seat_tables.py RELEASED_PROGRAM
"""

import os
from pathlib import Path
from urllib.parse import unquote

from seat_tables import ARROW, GOLDEN, read_again


def is_utf8(table: str) -> bool:
    return "\ufffd" not in unquote(table) and "%00" not in table


def test_tables_keep_the_seat_ids_of_the_newest_release() -> None:
    lines = GOLDEN.read_text().splitlines()
    assert sum(ARROW in line and "refused:" not in line for line in lines) > 200
    # A table in another encoding needs --encoding.
    lines = [line for line in lines if is_utf8(line.split(ARROW)[0])]
    assert read_again(Path(os.environ["HOLDFAST_BINARY"]), lines) == lines
