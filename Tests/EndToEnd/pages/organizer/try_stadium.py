"""The staff's everyday tasks cost the same at a stadium among 1,400 shows as at a small theatre.
With `-s`, this prints their requests and bytes."""

import collections
import json
import re

import pytest
from calls import in_days
from cluster import wait_until
from controls import press, see
from everyday_tasks import desk, reading_tasks, search, selling_tasks
from holdfast import Problem
from large_shops import in_parallel, limit_like_a_new_cluster
from organizers_page import check
from playhouse import new_key
from playwright.sync_api import expect

Size = collections.namedtuple("Size", "sections rows orders shows price_changes")
SMALL, STADIUM = Size(2, 5, 130, 60, 2), Size(40, 50, 39_000, 1_400, 500)
SEATS_PER_ROW, PRICE_RUNS_MAX = 40, 1_500
REQUESTS_MAX, BYTES_MAX = 15, 1_000_000


class Site:
    """A node with a large hall, and with many shows in a small one."""

    def __init__(self, cluster, size):
        self.cluster, self.size = cluster, size
        self.rows = [f"S{section}-R{row}" for section in range(size.sections)
                     for row in range(size.rows)]
        self.hall = self.add_hall(size.sections, size.rows)
        studio = self.add_hall(1, 1)
        in_parallel(cluster, range(size.shows), lambda ask, number: ask(
            "POST /events", f"show-{number}", name=f"Show {number}", venue_id=studio,
            currency="EUR", prices={"*": 9000}, starts_at=in_days(1 + number // 2)))
        twin = self.add_hall(size.sections, size.rows)
        # They come after all other shows, so an exchange has to search for them.
        self.others = [self.add_show("Encore"), self.add_show("Elsewhere", venue_id=twin)]

    def add_hall(self, section_count, row_count):
        rows = [{"id": f"R{row}", "seats": {"from": 1, "to": SEATS_PER_ROW}}
                for row in range(row_count)]
        sections = [{"id": f"S{number}", "name": f"Block {number}", "rows": rows}
                    for number in range(section_count)]
        hall = self.cluster.ask("POST", "/venues", {"name": "Hall", "sections": sections})
        return hall["venue_id"]

    def prices(self, amount):
        return {"*": amount} | {f"{row}-1..20": amount for row in self.rows[:PRICE_RUNS_MAX]}

    def add_show(self, name, **fields):
        show = self.cluster.ask("POST", "/events", {
            "name": name, "venue_id": self.hall, "currency": "EUR", "prices": self.prices(9000),
            "starts_at": in_days(800)} | fields)
        # A blocked seat may be a presale's, so the till has more to ask.
        self.cluster.ask("POST", f"/events/{show['event_id']}/blocks",
                         {"seat_ids": [f"{self.rows[-1]}-1"], "blocked": True})
        return show

    def add_sold_show(self, name):
        """Returns one of its orders, whose first guest has come in."""
        event, orders = self.add_show(name)["event_id"], {}

        async def sell(ask, number):
            row, first = divmod(2 * number, SEATS_PER_ROW)
            guest = f"{name}-{number}".lower()
            hold = await ask(
                f"POST /events/{event}/reservations", guest, client_reservation_id=guest,
                user_id=guest, holder={"name": f"Guest {number}", "email": f"{guest}@example.org"},
                seat_ids=[f"{self.rows[row]}-{first + seat}" for seat in (1, 2)])
            paid = {"method": "card", "reference": f"ch_{guest}", "amount": hold["amount"],
                    "currency": "EUR"}
            order = await ask(f"POST /reservations/{hold['hold_id']}/commit", guest, paid=paid)
            orders[number] = order["order_id"]

        in_parallel(self.cluster, range(self.size.orders), sell)
        for change in range(self.size.price_changes):
            self.cluster.ask("PATCH", f"/events/{event}", {"prices": self.prices(5000 + change)})
        order = self.cluster.ask("GET", f"/orders/{orders[self.size.orders // 2]}")
        code = order["tickets"][0]["code"]
        self.cluster.ask("POST", f"/events/{event}/admissions", {"code": code})
        return order


def is_archived(cluster, event):
    try:
        cluster.ask("GET", f"/events/{event}/seatmap?include=availability")
    except Problem as problem:
        return problem.code == "event_archived"
    return False


def too_costly(title, costs, bytes_max):
    for task, cost in costs.items():
        print(f"{title}: {task:34} {cost.requests:4} requests {cost.bytes:10,} bytes")
    return {f"{title}: {task}": cost for task, cost in costs.items()
            if cost.requests > REQUESTS_MAX or cost.bytes > bytes_max(task)}


def test_no_everyday_task_reads_all_orders_or_asks_every_show(browser, cluster):
    site = Site(cluster, SMALL)
    order = site.add_sold_show("Final")
    event = order["event_id"]
    whole = len(json.dumps(cluster.ask("GET", f"/events/{event}/orders"), separators=",:"))
    with desk(browser, cluster.url, new_key(cluster, "organizer")["key"]) as page:
        costs = reading_tasks(page, order) | selling_tasks(page, event, site.others[1:])
    # The tab with the orders shows 100 of them.
    assert not too_costly(
        "organizer", costs, lambda task: whole if task == "open its orders" else whole // 2)


@pytest.mark.slow
@pytest.mark.timeout(3_600)
@pytest.mark.parametrize("size", [SMALL, STADIUM], ids=["small", "full"])
def test_each_task_takes_15_requests_and_1_mb_also_if_cancelled_or_archived(
    browser, start_cluster, size
):
    cluster = start_cluster(node_count=1)
    site = Site(cluster, size)
    orders = {state: site.add_sold_show(state) for state in ("Live", "Cancelled", "Archived")}
    live, cancelled, archived = (order["event_id"] for order in orders.values())
    cluster.ask("PATCH", f"/events/{cancelled}", {"status": "cancelled"})
    wait_until(lambda: cluster.ask("GET", f"/events/{cancelled}/totals")["sold"] == 0)
    orders["Cancelled"] = cluster.ask("GET", f"/orders/{orders['Cancelled']['order_id']}")
    cluster.ask("PATCH", f"/events/{archived}", {"starts_at": in_days(-1)})
    cluster.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
    wait_until(lambda: is_archived(cluster, archived))
    limit_like_a_new_cluster(cluster)
    failed = {}
    for role in ("organizer", "seller"):
        with desk(browser, cluster.url, new_key(cluster, role)["key"]) as page:
            for state, order in orders.items():
                costs = reading_tasks(page, order)
                costs |= selling_tasks(page, live, site.others) if state == "Live" else {}
                failed |= too_costly(f"{role}, {state.lower()}", costs, lambda _: BYTES_MAX)
    assert not failed


def test_a_search_by_name_goes_newest_first_waits_after_a_429_and_can_be_stopped(till, theatre):
    shows = [theatre.add_show(name=f"Night {day}", starts_at=in_days(day)) for day in (1, 2, 3)]
    for show in shows:
        theatre.buy(show, "Ann Lee", "STALLS-A-1")
    page, held = till("orders"), []
    refusal = {"status": 429, "headers": {"Retry-After": "0.05"}, "json": {"code": "rate_limited"}}
    page.route(f"**/{shows[1]}/orders?*", lambda route: route.fulfill(**refusal))
    page.route(f"**/{shows[0]}/orders?*", lambda route: held.append(route))
    search(page, "lee")
    see(page, "Waiting, because your key has made many requests")
    page.unroute(f"**/{shows[1]}/orders?*")
    see(page, "Searching show 3 of 3")
    press(page, "Stop")
    see(page, "Stopped. Orders found so far: 2")
    expect(page.locator("#progress")).to_be_empty()
    expect(page.locator("main h2")).to_contain_text(["Night 3", "Night 2"])


@pytest.mark.slow
def test_an_order_is_found_by_a_scan_if_the_index_does_not_answer(till, theatre):
    event = theatre.add_show()
    order = theatre.read(f"/orders/{theatre.buy(event, 'Ann', 'STALLS-A-1', 'CIRCLE-L-1')}")
    page = till("orders", key=theatre.key)
    page.route("**/search?*", lambda route: route.fulfill(status=503, json={"code": "no_leader"}))
    search(page, order["number"])
    see(page, "1 order found")


@pytest.mark.slow
def test_a_regulars_orders_come_a_few_shows_at_a_time(till, theatre):
    for day in range(1, 11):
        event = theatre.add_show(name=f"Night {day}", starts_at=in_days(day))
        order = theatre.buy(event, "Ann", "STALLS-A-1")
        theatre.ask("PATCH", f"/orders/{order}", holder={"name": "Ann", "email": "ann@example.org"})
    page = till("orders")
    search(page, "ANN@example.org")
    see(page, "10 orders found")
    check(page, "a regular's orders")
    press(page, "Show 2 more shows")
    expect(page.locator("main h2")).to_contain_text([f"Night {day}" for day in range(10, 0, -1)])


@pytest.mark.slow
def test_long_lists_begin_with_a_part_and_show_progress_for_the_rest(till, start_cluster):
    cluster = start_cluster(node_count=1)
    site = Site(cluster, Size(2, 15, 510, 60, 0))
    event = site.add_sold_show("Final")["event_id"]
    cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
    wait_until(lambda: cluster.ask("GET", f"/events/{event}/totals")["sold"] == 0)
    page, held, asked = till("orders"), [], []
    page.on("request", lambda request: asked.append(request.url))
    page.goto(f"{cluster.url}/organize#shows")
    page.get_by_label("Your key").fill(cluster.key)
    press(page, "Sign in")
    see(page, "0 of 40 sold")
    assert sum("/seatmap" in url for url in asked) < 20
    page.goto(f"{cluster.url}/organize#show/{event}")
    page.route(re.compile("/ledger/owed.*cursor"), lambda route: held.append(route))
    press(page, "Read all refunds")
    see(page, "Reading page 2 of a long list")
    wait_until(lambda: page.wait_for_timeout(10) or held)[0].continue_()
    see(page, "310 more refunds")
    page.goto(f"{cluster.url}/organize#show/{event}/orders")
    press(page, "Read all orders")
    expect(page.get_by_role("button", name="Read all orders")).to_have_count(0)
    for count in (100, 150):
        press(page, "Show 50 more orders")
        expect(page.get_by_role("link", name="Guest")).to_have_count(count)
