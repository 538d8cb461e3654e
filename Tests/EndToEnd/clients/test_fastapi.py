"""The guide's FastAPI shop sells while the leader dies, and answers while the cluster is down."""

import contextlib
import json
import os
import re
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import running
from ports import free_port
from relayed_sales import PRICE, Relays, charges
from remote import expect

HALL = [{"id": "PIT", "name": "Pit", "standing": 200}]
# FastAPI has 40 threads for routes that aren't `async`.
EARLY_BUYERS, LATE_BUYERS = 6, 50
# Follows the guide's example. Its route needs both the event loop and one of FastAPI's threads.
UNRELATED_ROUTE = f"""
import logging
client, retried = AsyncClient(nodes, api_key, timeout={PATIENCE_SECONDS}), set()
logging.getLogger("holdfast").addFilter(
    lambda record: retried.add(getattr(record, "holdfast_request_id", "")))

@app.get("/retried")
def count_retried_calls():
    return len(retried)
"""


@contextlib.contextmanager
def running_shop(folder, nodes, api_key):
    """Gives a function that calls the shop, and returns the JSON of its answer."""
    def ask(path, body=None):
        request = urllib.request.Request(
            f"http://127.0.0.1:{port}{path}", body and json.dumps(body).encode(),
            {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE_SECONDS) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{error.code}: {error.read().decode()}") from None

    def is_up():
        assert shop.poll() is None
        with contextlib.suppress(OSError):
            return ask("/retried") == 0

    guide, port = (ROOT / "Sources/Documentation/Guides/Clients.md").read_text(), free_port()
    [example] = [one for one in re.findall("```python\n(.*?)```", guide, re.S) if "FastAPI" in one]
    (folder / "shop.py").write_text(
        f"nodes, api_key = {nodes!r}, {api_key!r}\n{example}{UNRELATED_ROUTE}")
    with running("uvicorn", "shop:app", "--host", "127.0.0.1", "--port", port, cwd=folder,
                 env=os.environ | {"PYTHONPATH": str(ROOT / "Sources/Clients/python")}) as shop:
        wait_until(is_up, "the shop")
        yield ask


def test_fastapi_sells_while_the_leader_dies_and_answers_without_a_majority(cluster, tmp_path):
    def buy(number):
        return ask("/purchases", {"event_id": event, "user_id": f"u-{number}",
                                  "key": f"basket-{number}", "payment_token": "tok_visa"})

    event, earlier = cluster.make_event("Concert", HALL, {"*": PRICE}), charges(cluster)
    with contextlib.ExitStack() as stack:
        buyers = stack.enter_context(ThreadPoolExecutor(LATE_BUYERS))
        relays = Relays(stack, cluster, fatal_end="commit")
        ask = stack.enter_context(running_shop(tmp_path, relays.urls, cluster.key))
        told = list(buyers.map(buy, range(EARLY_BUYERS)))
        assert relays.has_killed

        cluster.do("kill", "leader")
        retried = ask("/retried")
        waiting = [buyers.submit(buy, EARLY_BUYERS + number) for number in range(LATE_BUYERS)]
        wait_until(lambda: ask("/retried") == retried + LATE_BUYERS, "all buyers to wait")
        assert not any(buyer.done() for buyer in waiting)
        cluster.do("up")
        told += [buyer.result() for buyer in waiting]
        assert buy(0) == told[0]

    orders = cluster.client().read_all(f"/events/{event}/orders?consistency=linearizable")
    assert {order["user_id"]: {"status": "confirmed", "seats": order["seat_ids"]}
            for order in orders} == {f"u-{number}": one for number, one in enumerate(told)}
    seats = cluster.ask("GET", f"/events/{event}/seatmap?consistency=linearizable")
    expect(seats["availability"]["counts"], held=0, booked=2 * len(told))
    assert len(orders) == len(charges(cluster)) - len(earlier) == EARLY_BUYERS + LATE_BUYERS
