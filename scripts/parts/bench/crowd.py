#!/usr/bin/env python3
"""500 buyers at once for `scripts/bench clients`. Usage: crowd.py URL KEY_FILE

Compares `AsyncClient` with aiohttp by hand, in alternating rounds.
"""

import asyncio
import statistics
import sys
import time
import uuid
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import aiohttp
from buyers import make_event
from holdfast import AsyncClient, Client

BUYERS, ROUNDS = 500, 7
Post = Callable[[str, dict[str, Any]], Awaitable[Any]]


async def buy(post: Post, event: str) -> None:
    key = uuid.uuid4().hex
    hold = await post(f"/events/{event}/reservations",
                      {"client_reservation_id": key, "user_id": key, "pick": {"quantity": 1}})
    order = await post(f"/reservations/{hold['hold_id']}/commit",
                       {"idempotency_key": key, "paying": {}})
    await post(f"/payments/{order['payment_id']}", {"status": "succeeded", "reference": key})


async def measure(post: Post, event: str) -> tuple[float, float]:
    """The processor time, and the longest time for which the loop didn't run a timer."""
    began, stall = time.process_time(), 0.0
    crowd = asyncio.gather(*(buy(post, event) for _ in range(BUYERS)))
    while not crowd.done():
        before = time.monotonic()
        await asyncio.sleep(0.001)
        stall = max(stall, time.monotonic() - before)
    await crowd
    return time.process_time() - began, stall


async def with_client(url: str, key: str, event: str) -> tuple[float, float]:
    async def post(path: str, body: dict[str, Any]) -> Any:
        return (await client.call("POST", path, body)).json

    client = AsyncClient([url], key)
    return await measure(post, event)


async def by_hand(url: str, key: str, event: str) -> tuple[float, float]:
    async def post(path: str, body: dict[str, Any]) -> Any:
        async with session.post(url + path, json=body, raise_for_status=True) as response:
            return await response.json()

    async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0),
                                     headers={"Authorization": f"Bearer {key}"}) as session:
        return await measure(post, event)


def main(url: str, key_file: str) -> None:
    key = Path(key_file).read_text().strip()
    rounds = [[asyncio.run(way(url, key, make_event(Client([url], key))))
               for way in (with_client, by_hand)] for _ in range(ROUNDS)]
    for index, name in enumerate(("processor time", "longest stall")):
        own, plain = (statistics.median(one[way][index] for one in rounds) for way in (0, 1))
        print(f"asyncio, {name}: {own:.3f} s, which is {own / plain:.2f} times aiohttp's by hand")


if __name__ == "__main__":
    main(*sys.argv[1:])
