#!/usr/bin/env python3
"""Usage: buyers.py HOST:PORT,... KEY_FILE SECONDS

Holds seats through the Python client, beginning at each node in turn. Prints an empty line when the
holds begin, and at the end how long they took, as JSON. Fails if a request gets no hold.
"""

import json
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from holdfast import Client

PAUSE_SECONDS = 0.02


def make_event(client: Client, hold_seconds: int = 600) -> str:
    rows = [{"id": f"R{row}", "seats": {"from": 1, "to": 100}} for row in range(50)]
    hall = {"name": "Hall", "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
    venue = client.call("POST", "/venues", hall, key=uuid.uuid4().hex).json
    event = {
        "name": "Failover",
        "venue_id": venue["venue_id"],
        "starts_at": "2099-01-01T20:00:00Z",
        "currency": "EUR",
        "prices": {"*": 1000},
        "hold_ttl_seconds": dict.fromkeys(("min", "default", "max"), hold_seconds),
    }
    return str(client.call("POST", "/events", event, key=uuid.uuid4().hex).json["event_id"])


def hold_until(end: float, client: Client, event: str) -> list[float]:
    """Returns the seconds that each hold took."""
    durations = []
    while (began := time.monotonic()) < end:
        key = uuid.uuid4().hex
        client.hold(event, key=key, user_id=key, pick={"quantity": 1})
        durations.append(time.monotonic() - began)
        time.sleep(PAUSE_SECONDS)
    return durations


def main(addresses: str, key_file: str, seconds: str) -> None:
    nodes = [f"http://{address}" for address in addresses.split(",")]
    key = Path(key_file).read_text().strip()
    clients = [Client(nodes[first:] + nodes[:first], key) for first in range(len(nodes))]
    # Its holds expire soon, so it never sells out.
    event = make_event(clients[0], hold_seconds=5)
    print(flush=True)
    end = time.monotonic() + float(seconds)
    with ThreadPoolExecutor(len(clients)) as pool:
        lists = pool.map(lambda client: hold_until(end, client, event), clients)
        durations = [duration for one in lists for duration in one]
    report = {
        "holds": len(durations),
        "over_a_second": sum(duration > 1 for duration in durations),
        "longest_ms": round(1000 * max(durations)),
    }
    print(json.dumps(report, separators=(",", ":")))


if __name__ == "__main__":
    main(*sys.argv[1:])
