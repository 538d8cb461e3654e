"""Helpers that run `holdfast order import` for a show, and interrupt it."""

import contextlib
import subprocess
import threading
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from calls import Json
from cluster import Cluster, wait_until
from commands import HOLDFAST, attempt, run, running
from holdfast import Client

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 60}}]},
        {"id": "B", "name": "Balcony", "rows": [{"id": "A", "seats": {"from": 1, "to": 101}}]},
        {"id": "PIT", "name": "Pit", "standing": 5}]


def seat_of(number: int) -> str:
    return f"S-A-{number}" if number <= 60 else f"B-A-{number - 60}"


def all_rows(client: Client, path: str) -> list[Json]:
    page = client.call("GET", path).json
    found: list[Json] = page["data"]
    while page["has_more"]:
        page = client.call("GET", f"{path}?cursor={page['next_cursor']}").json
        found += page["data"]
    return found


class Show:
    def __init__(self, cluster: Cluster, folder: Path, event: str = "", **fields: object) -> None:
        self.cluster, self.ask, self.file = cluster, cluster.ask, folder / "sold.csv"
        self.id = event or cluster.make_event("Lear", HALL, {"*": 4500}, **fields)
        self.path = f"/events/{self.id}"

    def command(self, *words: object, url: str = "") -> list[object]:
        key = self.cluster.folder / "admin-key"
        return [HOLDFAST, *words, "--url", url or self.cluster.url, "--key-file", key]

    def importing(self, table: str | bytes, *flags: str, url: str = "") -> list[object]:
        consent = [] if "--yes" in flags else ["--yes"]
        return self.asking(table, *consent, *flags, url=url)

    def asking(self, table: str | bytes, *flags: str, url: str = "") -> list[object]:
        """An import that may ask whether the figures are right."""
        self.file.write_bytes(table if isinstance(table, bytes) else table.encode())
        return self.command("order", "import", self.id, self.file, *flags, url=url)

    def load(self, table: str | bytes, *flags: str) -> str:
        return str(run(*self.importing(table, *flags)))

    def refusal(self, table: str, *flags: str) -> str:
        """The output of an import that must fail without any change."""
        before = self.state()
        done = attempt(*self.importing(table, *flags))
        assert done.returncode == 1 and self.state() == before, done.stdout
        return str(done.stdout)

    def state(self) -> list[object]:
        return [self.ask("GET", self.path), self.ask("GET", f"{self.path}/allotments"),
                self.letters()]

    def orders(self) -> dict[str, Json]:
        orders = all_rows(self.cluster.client(), f"{self.path}/orders")
        by_reference = {order.get("reference", ""): order for order in orders}
        assert len(by_reference) == len(orders)
        return by_reference

    def letters(self) -> str:
        seats = self.ask("GET", f"{self.path}/seatmap?consistency=linearizable")
        return str(seats["availability"]["sections"]["S"]["A"])

    def hold(self, *seats: str, **fields: object) -> Any:
        return self.ask("POST", f"{self.path}/reservations", {
            "client_reservation_id": uuid.uuid4().hex, "user_id": "public", "seat_ids": seats,
            **fields})

    def buy(self, seat: str, **fields: object) -> Any:
        hold = self.hold(seat, **fields)
        return self.ask("POST", f"/reservations/{hold['hold_id']}/commit",
                        {"payment_token": "tok_visa"})

    def crash(self, table: str, after_writes: int, *flags: str, program: object = HOLDFAST) -> bool:
        """Kills an import once so many writes have arrived. False if it needed fewer."""
        return self._kill(after_writes, lambda url: [
            program, *self.importing(table, *flags, url=url)[1:]])

    def interrupt(self, after_writes: int, *words: object) -> bool:
        """Like `crash`, for any command."""
        return self._kill(after_writes, lambda url: self.command(*words, url=url))

    def _kill(self, after_writes: int, command: Callable[[str], list[object]]) -> bool:
        with stalling(self.cluster.url, after_writes) as (url, stalled), running(
                *command(url), stderr=subprocess.DEVNULL) as process:
            wait_until(lambda: stalled.is_set() or process.poll() is not None, "the import")
            assert stalled.is_set() or process.returncode == 0
            return stalled.is_set()


@contextlib.contextmanager
def stalling(node: str, writes: int) -> Iterator[tuple[str, threading.Event]]:
    """A proxy that passes on so many writes, and withholds the answer to the last one."""
    lock, stalled, ended = threading.Lock(), threading.Event(), threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def forward(self) -> None:
            nonlocal writes
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            request = urllib.request.Request(
                node + self.path, body or None, dict(self.headers), method=self.command)
            with lock:
                if not stalled.is_set():
                    try:
                        answer = urllib.request.urlopen(request)
                    except urllib.error.HTTPError as error:
                        answer = error
                    with answer:
                        content = answer.read()
                    writes -= self.command != "GET"
                    if writes:
                        self.send_response(answer.status)
                        self.send_header("Content-Length", str(len(content)))
                        self.send_header("Connection", "close")
                        self.end_headers()
                        self.wfile.write(content)
                        return
                    stalled.set()
            ended.wait()

        def log_message(self, *_: object) -> None:
            pass

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = forward

    class Server(ThreadingHTTPServer):
        request_queue_size = 64

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", stalled
        finally:
            ended.set()
            server.shutdown()
