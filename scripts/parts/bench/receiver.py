"""Usage: receiver.py http|https|closing COUNT FOLDER COMMAND...

The receiver of `scripts/bench webhooks`. It runs the command with its own address as `--to`, and
prints the rate of the first COUNT webhooks. FOLDER has certificate.pem and key.pem."""

import asyncio
import contextlib
import re
import resource
import ssl
import sys
import time
import uuid
from pathlib import Path

ANSWER_SECONDS = 0.05
MEASURE_SECONDS = 10
START_SECONDS_MAX = 60


class Receiver:
    def __init__(self, count: int, closes: bool) -> None:
        self.count, self.closes = count, closes
        self.ids: set[bytes] = set()
        self.has_begun, self.has_all = asyncio.Event(), asyncio.Event()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        connection = b"close" if self.closes else b"keep-alive"
        ends = (OSError, asyncio.IncompleteReadError, asyncio.CancelledError)
        with contextlib.closing(writer), contextlib.suppress(*ends):
            while True:
                head = (await reader.readuntil(b"\r\n\r\n")).lower()
                fields = dict(re.findall(rb"\n([a-z-]+): (\S+)", head))
                await reader.readexactly(int(fields[b"content-length"]))
                self.has_begun.set()
                await asyncio.sleep(ANSWER_SECONDS)
                writer.write(b"HTTP/1.1 204 No Content\r\nConnection: %s\r\n\r\n" % connection)
                self.ids.add(fields[b"webhook-id"])
                if len(self.ids) >= self.count:
                    self.has_all.set()
                if self.closes:
                    return


async def measure(transport: str, count: int, folder: Path, command: list[str]) -> None:
    receiver, tls = Receiver(count, closes=transport == "closing"), None
    if transport != "http":
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
    server = await asyncio.start_server(receiver.serve, "127.0.0.1", 0, ssl=tls, backlog=1024)
    port = server.sockets[0].getsockname()[1]
    # With the address of an earlier measurement, the sender would continue at that one's cursor.
    url = f"{'https' if tls else 'http'}://127.0.0.1:{port}/{uuid.uuid4().hex}"
    with (folder / "sender.log").open("w") as log:
        sender = await asyncio.create_subprocess_exec(*command, "--to", url, stderr=log)
    try:
        await asyncio.wait_for(receiver.has_begun.wait(), START_SECONDS_MAX)
        start = time.monotonic()
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(receiver.has_all.wait(), MEASURE_SECONDS)
        rate = len(receiver.ids) / (time.monotonic() - start)
    finally:
        sender.terminate()
        await sender.wait()
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    milliseconds = 1000 * (usage.ru_utime + usage.ru_stime) / len(receiver.ids)
    print(f"{rate:.0f} webhooks a second, {milliseconds:.2f} ms of the sender's processor each")


if __name__ == "__main__":
    asyncio.run(measure(sys.argv[1], int(sys.argv[2]), Path(sys.argv[3]), sys.argv[4:]))
