"""Ways to ask a cluster and to check its answers."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from typing import Any

from cluster import ROOT
from holdfast import Client, Problem

Json = dict[str, Any]


def expect(found: object, wanted: object) -> None:
    if found != wanted:
        raise AssertionError(f"expected {wanted!r}, found {found!r}")


@contextmanager
def refused(code: str) -> Iterator[None]:
    try:
        yield
    except Problem as problem:
        expect(problem.code, code)
    else:
        raise AssertionError(f"expected {code}, but the request succeeded")


def in_days(days: int) -> str:
    return (datetime.now(UTC) + timedelta(days)).strftime("%Y-%m-%dT%H:%M:%SZ")


def read(client: Client, path: str) -> Any:
    return client.call("GET", f"{path}{'&' if '?' in path else '?'}consistency=linearizable").json


def rows(client: Client, path: str) -> list[Json]:
    """Reads a whole list, in pages so small that most lists need several."""
    page = read(client, f"{path}?limit=10")
    found: list[Json] = page["data"]
    while page["has_more"]:
        page = read(client, f"{path}?limit=10&cursor={page['next_cursor']}")
        found += page["data"]
    return found


def all_writes() -> list[tuple[str, str]]:
    """The method and a path of each write, from the page that is generated from the routes."""
    page = (ROOT / "Sources/Documentation/Reference/API/Calls.md").read_text()
    routes = re.findall(r"^\| `(?!GET)([A-Z]+) (\S+)`", page, re.MULTILINE)
    assert ("PATCH", "/orders/{id}") in routes
    return [(method, re.sub("{.*?}", "x", path)) for method, path in routes]
