"""Helpers that ask a program for the seat ids of a table.

As a script, this file fills in the ids of seat_ids.txt. test_seat_ids.py has the command.
"""

import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import unquote_to_bytes

GOLDEN = Path(__file__).parents[1] / "seat_ids.txt"
ARROW = " ⇒ "


def labels(seats: dict[str, int] | list[str | dict[str, str] | None]) -> str:
    """A row's labels in their order, without aisles. Consecutive numbers are written as `1..4`."""
    if isinstance(seats, dict):
        return f"{seats['from']}..{seats['to']}"
    runs: list[list[str]] = []
    for label in (seat["id"] if isinstance(seat, dict) else seat for seat in seats if seat):
        if runs and runs[-1][-1].isdecimal() and label == str(int(runs[-1][-1]) + 1):
            runs[-1][1:] = [label]
        else:
            runs.append([label])
    return ",".join("..".join(run) for run in runs)


def seat_ids(program: Path, table: str, *options: str) -> str:
    """The ids as a shell abbreviates them: `Stalls-A-{1..4} Pit-{1..40}`."""
    result = subprocess.run([program, "venue", "check", "-", "--json", *options],
                            input=unquote_to_bytes(table.replace("¶", "\n")),
                            capture_output=True, check=False)
    if result.returncode:
        return f"refused: {result.stderr.decode().splitlines()[0]}"
    ids = []
    for section in json.loads(result.stdout)["sections"]:
        prefix = section["id"] and section["id"] + "-"
        if "standing" in section:
            ids.append(f"{prefix}{{1..{section['standing']}}}")
        ids += [f"{prefix}{row['id']}-{{{labels(row['seats'])}}}"
                for row in section.get("rows", [])]
    return " ".join(ids)


def read_again(program: Path, lines: list[str]) -> list[str]:
    def read(line: str) -> str:
        table = line.split(ARROW)[0]
        return table + ARROW + seat_ids(program, table) if line[:1] not in "#" else line

    with ThreadPoolExecutor(2) as pool:
        return list(pool.map(read, lines))


if __name__ == "__main__":
    rewritten = read_again(Path(sys.argv[1]), GOLDEN.read_text().splitlines())
    GOLDEN.write_text("\n".join(rewritten) + "\n")
