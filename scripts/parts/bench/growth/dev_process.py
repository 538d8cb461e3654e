"""Runs `holdfast dev`, sends it requests, and reads what its thread has spent."""

import itertools
import json
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

# A node handles the writes of one connection in turn, so it takes many to share a disk's sync.
CONNECTIONS = 200
PATIENCE_SECONDS = 120

# The method and path, such as "GET /events", and the body.
Request = tuple[str, object]


class Refusal(Exception):
    """The node has answered with a problem."""


class Connection:
    """Speaks just enough HTTP, because `http.client` would take longer than the node."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
        self.input = self.socket.makefile("rb")

    def receive(self) -> tuple[bytes, bytes]:
        """Returns the head in lower case, and the body, or the beginning of an endless one."""
        head = b"".join(iter(self.read_line, b"\r\n")).lower()
        if b"transfer-encoding: chunked" not in head:
            length = head.partition(b"content-length:")[2].partition(b"\r")[0]
            return head, self.input.read(int(length or 0))
        chunks = iter(self.read_chunk, b"")
        return head, next(chunks) if b"text/event-stream" in head else b"".join(chunks)

    def read_line(self) -> bytes:
        if not (line := self.input.readline()):
            raise ConnectionError("the node has closed the connection")
        return line

    def read_chunk(self) -> bytes:
        return self.input.read(int(self.read_line(), 16) + 2)[:-2]


class DevProcess:
    def __init__(self, program: str) -> None:
        self.log = tempfile.TemporaryFile()  # noqa: SIM115 (`stop` reads it)
        self.program = program
        command = [program, "dev", "--port", "0"]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=self.log)
        self.thread = Path(f"/proc/{self.process.pid}/task/{self.process.pid}")
        self.serials = itertools.count()

    def connect(self) -> None:
        assert self.process.stdout
        ready = json.loads(self.process.stdout.readline())
        self.port, self.key = int(ready["url"].rpartition(":")[2]), ready["keys"]["admin"]
        self.connections = [Connection(self.port) for _ in range(CONNECTIONS)]

    def stop(self) -> None:
        if self.process.poll() is not None:
            self.log.seek(0)
            print("A node has ended:", self.log.read()[-3000:].decode("latin-1"), file=sys.stderr)
        # Unlike SIGKILL, this removes the node's folder.
        self.process.terminate()
        self.process.wait()

    def send_all(self, requests: Sequence[Request]) -> list[bytes]:
        """Sends the requests side by side, and returns the bodies of their answers."""
        bodies = []
        for start in range(0, len(requests), CONNECTIONS):
            messages = [self.encode(*one) for one in requests[start : start + CONNECTIONS]]
            for connection, message in zip(self.connections, messages, strict=False):
                connection.socket.sendall(message)
            bodies += [self.await_body(*one) for one in enumerate(messages)]
        return bodies

    def send(self, line: str, body: object = None) -> bytes:
        return self.send_all([(line, body)])[0]

    def ask(self, line: str, body: object = None) -> Any:
        return json.loads(self.send(line, body))

    def encode(self, line: str, body: object) -> bytes:
        text = "" if body is None else json.dumps(body, separators=(",", ":"))
        return (
            f"{line} HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer {self.key}\r\n"
            f"Idempotency-Key: {next(self.serials)}\r\nContent-Type: application/json\r\n"
            f"Content-Length: {len(text)}\r\n\r\n{text}"
        ).encode()

    def await_body(self, place: int, message: bytes) -> bytes:
        """Repeats the message while the node is overloaded."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            head, body = self.connections[place].receive()
            if b"text/event-stream" in head or b"connection: close" in head:
                self.connections[place] = Connection(self.port)
            if b"application/problem+json" not in head:
                return body
            problem = json.loads(body)
            if problem["status"] not in (503, 504) or time.monotonic() > deadline:
                raise Refusal(f"{problem['code']}: {problem.get('detail')}")
            time.sleep(0.01)
            self.connections[place].socket.sendall(message)

    def gauge(self, name: str) -> int:
        lines = self.send("GET /metrics").decode().splitlines()
        return next(int(line.split()[-1]) for line in lines if line.startswith(f"holdfast_{name} "))

    def memory_mib(self) -> float:
        return int((self.thread / "status").read_text().split("VmRSS:")[1].split()[0]) / 1024

    def spent_ms(self) -> float:
        """Waits until the thread sleeps, because Linux updates a running one's time only rarely."""
        deadline = time.monotonic() + 1
        while ") R " in (self.thread / "stat").read_text() and time.monotonic() < deadline:
            time.sleep(0.0002)
        return int((self.thread / "schedstat").read_text().split()[0]) / 1e6

    def time_ms(self, work: Callable[[], object]) -> float:
        before = self.spent_ms()
        work()
        return self.spent_ms() - before

    def settle(self) -> None:
        """Lets work in the background end, and the node give memory back, which takes a second."""
        self.send("POST /cluster/flush")
        wait_until(lambda: self.time_ms(lambda: time.sleep(1.2)) < 400, seconds=20)


def wait_until(condition: Callable[[], bool], seconds: int = PATIENCE_SECONDS) -> None:
    """Gives up silently, because the table shows what went wrong."""
    deadline = time.monotonic() + seconds
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.1)
