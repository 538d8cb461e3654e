"""The cluster, and the ways to ask it and to check its answers."""

import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from holdfast import Client, Problem

Json = dict[str, Any]
WAIT_SECONDS_MAX = 60  # enough for any election on a busy machine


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


def wait_until(is_done: Callable[[], bool]) -> bool:
    end = time.monotonic() + WAIT_SECONDS_MAX
    while not (done := is_done()) and time.monotonic() < end:
        time.sleep(0.1)
    return done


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


class Cluster:
    def __init__(self, script: Path, folder: Path, base_port: int) -> None:
        self.folder = folder
        self.command = [str(script), "--dir", str(folder), "--base-port", str(base_port)]
        self.nodes = [f"http://127.0.0.1:{base_port + node}" for node in (1, 2, 3)]
        self.provider = Client([f"http://127.0.0.1:{base_port + 2000}"])

    def do(self, *words: str, check: bool = True) -> bool:
        done = subprocess.run([*self.command, *words], capture_output=True, text=True, timeout=900)
        if check and done.returncode:
            raise SystemExit(done.stdout + done.stderr)
        return done.returncode == 0

    def client(self, key: str, node: str | None = None) -> Client:
        return Client([node] if node else self.nodes, key, timeout=WAIT_SECONDS_MAX)
