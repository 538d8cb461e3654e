"""Helpers that fill a node with many shows and orders, and give it a real shop's rate limits."""

import asyncio
import json
import re
from concurrent.futures import ThreadPoolExecutor

from cluster import ROOT


def in_parallel(cluster, things, work):
    """Runs `work(ask, thing)` on many connections, because the client would take an hour."""
    things, key = iter(things), cluster.key

    async def serve():
        reader, writer = await asyncio.open_connection("127.0.0.1", cluster.base_port + 1)

        async def ask(line, name, /, **body):
            text = json.dumps(body)
            writer.write(
                f"{line} HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer {key}\r\n"
                f"Idempotency-Key: {name}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
            head = await reader.readuntil(b"\r\n\r\n")
            answer = await reader.readexactly(int(re.search(rb"Length: (\d+)", head)[1]))
            if head[9:12] == b"503":
                await asyncio.sleep(0.5)
                return await ask(line, name, **body)
            assert head[9:10] == b"2", answer
            return json.loads(answer)

        for thing in things:
            await work(ask, thing)
        writer.close()

    async def serve_all():
        await asyncio.gather(*(serve() for _ in range(100)))

    # Playwright has an event loop on this thread.
    with ThreadPoolExecutor() as pool:
        pool.submit(asyncio.run, serve_all()).result()


def limit_like_a_new_cluster(cluster):
    template = (ROOT / "Sources/Tools/Sites/NewCluster/NewCluster.swift").read_text()
    limits = ",".join(re.findall(r'\{ "calls": .*\}', template))
    assert "back_office" in limits
    cluster.reconfigure('"data_dir"', f'"limits": [{limits}], "data_dir"')
