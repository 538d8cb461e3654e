"""A month of a large shop. With `-s`, this also prints how long a page of the ledger takes.
HOLDFAST_SHOPS=10 makes the shop ten times as large, and leaves out the browser."""

import os
import statistics
import time

import pytest
from calls import in_days
from cluster import wait_until
from large_shops import in_parallel, limit_like_a_new_cluster
from metrics import gauge
from organizers_page import downloaded, figure, sign_in
from playhouse import new_key
from visit import visit

SCALE = int(os.environ.get("HOLDFAST_SHOPS", "1"))
SHOWS, ORDERS = 1_100 * SCALE, 100_000 * SCALE
HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 100}}]}]
CASH = {"method": "cash", "reference": "R", "amount": 100, "currency": "EUR"}


def fill(cluster):
    venue, shows = cluster.ask("POST", "/venues", {"name": "Hall", "sections": HALL}), []

    async def add_show(ask, number):
        show = await ask("POST /events", number, name=f"Show {number}", currency="EUR",
                         venue_id=venue["venue_id"], starts_at=in_days(9), prices={"*": 100})
        shows.append(show["event_id"])

    async def sell(ask, number):
        hold = await ask(f"POST /events/{shows[number % SHOWS]}/reservations", number,
                         client_reservation_id=str(number), user_id=str(number),
                         seat_ids=[f"S-A-{number // SHOWS + 1}"])
        await ask(f"POST /reservations/{hold['hold_id']}/commit", number, paid=CASH)

    in_parallel(cluster, range(SHOWS), add_show)
    in_parallel(cluster, range(ORDERS), sell)
    return shows


def read_ledger(cluster, state):
    client, query, times, ids = cluster.client(), "", [], []
    while query is not None:
        began = time.perf_counter()
        page = client.call("GET", f"/ledger{query}").json
        times.append(time.perf_counter() - began)
        ids += [row["entry_id"] for row in page["data"]]
        query = page["next_cursor"] and f"?cursor={page['next_cursor']}"
    print(f"{ORDERS} orders, {state}: median page {statistics.median(times) * 1000:.0f} ms")
    return ids


@pytest.mark.timing
@pytest.mark.timeout(900 * SCALE)
def test_a_month_of_1100_shows_is_one_download_within_a_shops_limits(browser, cluster):
    cluster.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
    shows = fill(cluster)
    ids = read_ledger(cluster, "on sale")
    assert len(set(ids)) == ORDERS
    for first in range(0, SHOWS, 550):
        in_parallel(cluster, shows[first:first + 550], lambda ask, show: ask(
            f"PATCH /events/{show}", show, starts_at=in_days(-1)))
        left = ORDERS * (SHOWS - first - 550) / SHOWS * 1.01
        wait_until(lambda left=left: gauge(cluster, cluster.url, "orders_in_memory") <= left)
    assert read_ledger(cluster, "archived") == ids
    if SCALE == 1:
        download_month(browser, cluster)


def download_month(browser, cluster):
    limit_like_a_new_cluster(cluster)
    month = f"{in_days(-29)[:10]}/{in_days(1)[:10]}"
    with visit(browser, f"{cluster.url}/organize#takings/{month}") as page:
        began = time.perf_counter()
        sign_in(page, new_key(cluster, "organizer")["key"])
        figure(page, "Cash", "€100,000")
        print(f"Takings of the month: {time.perf_counter() - began:.0f} s")
        assert len(downloaded(page, "Download (CSV)")) == ORDERS
