#!/usr/bin/env python3
"""The shop in Python for `scripts/bench clients`. Usage: shop.py VERB URL KEY_FILE ...

event               makes an event, and prints its id
sell EVENT COUNT    makes so many purchases
compare             prints the processor time of a read, beside that of a kept connection
"""

import http.client
import statistics
import sys
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from buyers import make_event
from holdfast import Client

BUYERS_AT_ONCE = 8
READS, ROUNDS = 200, 7


def sell(url: str, api_key: str, event: str, count: str) -> None:
    def purchase(_: int) -> str:
        client, key = Client([url], api_key), uuid.uuid4().hex
        hold = client.hold(event, key=key, user_id=key, pick={"quantity": 2})
        pending = client.buy(hold["hold_id"], key=key, paying={})
        return client.report_payment(pending["payment_id"], "succeeded")["status"]

    with ThreadPoolExecutor(BUYERS_AT_ONCE) as pool:
        if set(pool.map(purchase, range(int(count)))) != {"confirmed"}:
            sys.exit("an order isn't confirmed")


def microseconds(read: Callable[[], object]) -> float:
    read()
    began = time.process_time()
    for _ in range(READS):
        read()
    return (time.process_time() - began) / READS * 1e6


def compare(url: str, api_key: str) -> None:
    event = make_event(Client([url], api_key))
    connection = http.client.HTTPSConnection(url.removeprefix("https://"))

    def read_bare() -> bytes:
        connection.request("GET", f"/events/{event}", None, {"Authorization": f"Bearer {api_key}"})
        return connection.getresponse().read()

    rounds = [
        (microseconds(lambda: Client([url], api_key).event(event)), microseconds(read_bare))
        for _ in range(ROUNDS)
    ]
    own = statistics.median(own for own, _ in rounds)
    ratio = statistics.median(own / bare for own, bare in rounds)
    print(f"python: a read takes {own:.0f} µs, or {ratio:.1f} reads of a kept http.client")


def main(verb: str, url: str, key_file: str, *rest: str) -> None:
    api_key = Path(key_file).read_text().strip()
    if verb == "event":
        print(make_event(Client([url], api_key)))
    elif verb == "sell":
        sell(url, api_key, *rest)
    else:
        compare(url, api_key)


if __name__ == "__main__":
    main(*sys.argv[1:])
