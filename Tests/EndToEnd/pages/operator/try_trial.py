"""The crowd, the kill and the bank, on a cluster that `scripts/cluster up` has just started."""

import os
import re
import signal
from urllib.request import Request, urlopen

import organizers_page
import pytest
from buyers_page import open_event
from cluster import wait_until
from operators_page import REFUSALS, await_sales, fits, sign_in, sold_on_the_map, start_crowd
from playwright.sync_api import expect
from visit import check_accessibility, visit

RED, GREEN = "rgb(180, 35, 24)", "rgb(23, 112, 63)"


@pytest.fixture(scope="module")
def demo(start_cluster):
    return start_cluster(environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})


def at_localhost(url):
    return url.replace("127.0.0.1", "localhost")


def figure(page, name):
    return page.locator("#crowd-figures div", has_text=name).locator("dd")


def kill_the_leader(page):
    page.get_by_role("button", name=re.compile(r"Kill the leader, node \d")).click()
    confirm = page.get_by_role("button", name=re.compile(r"Kill node \d"))
    victim = confirm.text_content()[-1]
    confirm.click()
    page.get_by_text(f"Node {victim} was killed").wait_for()
    return victim


def await_verdict(page, colour):
    verdict = page.locator("#crowd-verdict:is(.well, .wrong, .minor)")
    verdict.wait_for(timeout=600_000)
    expect(verdict, verdict.inner_text()).to_have_css("color", colour)


def pid_of(cluster, node):
    return (cluster.folder / f"node-{node}/pid").read_text()


@pytest.mark.parametrize("sells_out", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_the_sale_goes_on_while_the_pages_node_is_killed_and_comes_back(browser, demo, sells_out):
    leader = wait_until(lambda: demo.ask("GET", "/cluster/status").get("leader_url"), "a leader")
    shows = demo.ask("GET", "/events?consistency=linearizable")["data"]
    pids = {str(node): pid_of(demo, node) for node in demo.numbers}
    with visit(browser, f"{at_localhost(leader)}/operate", refusals=REFUSALS) as page:
        page.get_by_text("3 of 3 nodes are responding").wait_for()
        page.get_by_role("button", name="Start the crowd").click()
        expect(page.get_by_label("Operator's key")).to_be_focused()
        event = start_crowd(page, demo)
        victim = kill_the_leader(page)
        await_sales(page)
        if not sells_out:
            page.get_by_role("button", name="Stop the crowd").click()
        await_verdict(page, GREEN)
        seats = demo.ask("GET", f"/events/{event}/seatmap?consistency=linearizable")
        sold = seats["availability"]["counts"]["booked"]
        assert (sold == 4_800) == sells_out
        names = ("Seats sold", "Sold twice", "Lost")
        assert [figure(page, name).inner_text() for name in names] == [f"{sold:,}", "0", "0"]
        expect(figure(page, "Longest pause")).to_have_text(re.compile(r"^[1-9][\d.]* m?s$"))
        expect(page.locator("#changes li", has_text="became the leader").last).to_have_text(
            re.compile(r"became the leader$"))
        expect(page.locator("#day-story li", has_text="no leader").last).to_contain_text(
            "longest pause is shown above")
        wait_until(lambda: sold_on_the_map(page) == sold, "the map to show every sold seat")
        check_accessibility(page, "the crowd's verdict")

        demo.await_ready(int(victim))
        assert [node for node in pids if pid_of(demo, node) != pids[node]] == [victim]
        page.reload()
        expect(page.locator("#day-holds strong")).to_have_text(re.compile(r"\d"))
        page.goto(f"{leader}/organize#new")
        organizers_page.sign_in(page, demo.key)
        expect(page.locator("option:checked", has_text="Main House")).to_have_count(1)
    assert demo.ask("GET", "/events?consistency=linearizable")["data"] == shows


@pytest.mark.slow
def test_the_pause_grows_while_nobody_can_pay(browser, demo):
    provider = int((demo.folder / "provider/pid").read_text())
    with visit(browser, f"{demo.url}/operate", refusals=REFUSALS) as page:
        start_crowd(page, demo)
        os.kill(provider, signal.SIGSTOP)
        try:
            page.get_by_text("Buyers are waiting.").wait_for()
            expect(figure(page, "Longest pause")).to_have_text(re.compile(r"^([3-9]|\d\d).* s$"))
        finally:
            os.kill(provider, signal.SIGCONT)
        await_sales(page)
        page.get_by_role("button", name="Stop the crowd").click()
        await_verdict(page, GREEN)


@pytest.mark.slow
def test_a_kill_before_any_sale_leaves_the_days_holds_known(browser, start_cluster):
    cluster = start_cluster(node_count=1)
    with visit(browser, f"{cluster.url}/operate", phone=True, refusals=REFUSALS) as page:
        sign_in(page, cluster.key)
        # The page ignores a gap of up to three seconds in a node's records.
        wait_until(lambda: any(minute["led_ms"].get("1", 0) > 4_000
                               for minute in cluster.ask("GET", "/metrics/day")["minutes"]))
        before = pid_of(cluster, 1)
        kill_the_leader(page)
        wait_until(lambda: pid_of(cluster, 1) != before, "the node to start again")
        cluster.await_ready(1)
        page.reload()
        expect(page.locator("#day-holds strong")).to_have_text("0")
        assert fits(page)


@pytest.mark.slow
def test_a_node_that_the_script_kills_stays_dead(demo):
    """A later kill by the page shows that the first node has had its chance to come back."""
    demo.do("kill", "3")
    before = pid_of(demo, 2)
    demo.ask("POST", "/cluster/kill", at=demo.nodes[1])
    wait_until(lambda: pid_of(demo, 2) != before, "node 2 to start again")
    demo.await_ready(2)
    assert re.search(r"^3 +- +ended", demo.attempt("status").stdout, re.MULTILINE)
    demo.do("up")


@pytest.mark.slow
def test_a_buyers_page_at_localhost_outlives_its_node(browser, demo):
    url = f"{at_localhost(demo.nodes[2])}/#event/{demo.demo_event}"
    with visit(browser, url, refusals={404, *REFUSALS}) as page:
        page.locator("canvas").wait_for()
        demo.do("kill", "3")
        try:
            page.get_by_role("button", name="Reserve the best").click()
            page.get_by_role("button", name="Pay €90").wait_for()
        finally:
            demo.do("up")


def sell_twice(orders):
    orders.append({**orders[0], "order_id": "ord_2", "seat_ids": orders[0]["seat_ids"][:1]})


def lose_a_seat(orders):
    orders[0]["seat_ids"].pop()


@pytest.mark.slow_except("sell_twice-counts0")
@pytest.mark.parametrize(("plant", "counts"), [(sell_twice, ["1", "0"]), (lose_a_seat, ["0", "1"])])
def test_a_fault_in_the_clusters_orders_turns_the_verdict_red(browser, demo, plant, counts):
    def answer(route):
        body = route.fetch().json()
        if "cursor" not in route.request.url:
            plant(body["data"])
        route.fulfill(json=body)

    with visit(browser, f"{demo.url}/operate", refusals=REFUSALS) as page:
        start_crowd(page, demo)
        page.route("**/orders?*", answer)
        page.get_by_role("button", name="Stop the crowd").click()
        await_verdict(page, RED)
        assert [figure(page, name).inner_text() for name in ("Sold twice", "Lost")] == counts


@pytest.mark.slow
def test_an_order_that_is_cancelled_behind_its_buyers_back_counts_as_lost(browser, demo):
    with visit(browser, f"{demo.url}/operate", refusals=REFUSALS) as page:
        event = start_crowd(page, demo)
        orders = f"/events/{event}/orders?status=confirmed&consistency=linearizable"
        order = demo.ask("GET", orders)["data"][0]
        demo.ask("POST", f"/orders/{order['order_id']}/cancel")
        page.get_by_role("button", name="Stop the crowd").click()
        await_verdict(page, RED)
        assert figure(page, "Lost").inner_text() == str(len(order["seat_ids"]))


@pytest.mark.slow
def test_without_the_simulated_provider_the_crowd_pays_nothing(browser, start_cluster):
    own = start_cluster(node_count=1, options=["--payments", "own"])
    with visit(browser, f"{own.url}/operate?lang=de", refusals=REFUSALS) as page:
        page.locator("#key").fill(own.key)
        page.keyboard.press("Enter")
        page.locator("#signed-in").wait_for()
        page.get_by_role("button", name="Ansturm starten").click()
        await_sales(page)
        page.get_by_role("button", name="Ansturm stoppen").click()
        await_verdict(page, GREEN)
        own.reconfigure('"may_be_killed": true', '"may_be_killed": false')
        page.reload()
        page.get_by_role("heading", name="Alles in Ordnung").wait_for()
        expect(page.locator("#trial")).to_be_hidden()


def open_bank(page):
    page.get_by_label("Test card that needs approval").check()
    page.locator("#pay").click()
    with page.expect_popup() as opened:
        page.get_by_role("link", name="Approve payment").click()
    opened.value.get_by_role("heading", name="Do you want to pay €90.00?").wait_for()
    return opened.value


@pytest.mark.slow
def test_the_banks_page_declines_or_approves_and_leads_back(browser, demo):
    with open_event(browser, demo, demo.demo_event, [402]) as page:
        page.get_by_role("button", name="Reserve the best").click()
        page.get_by_label("Email", exact=True).fill("ann@example.org")
        for decision, outcome in (("Decline", "was declined"), ("Approve", "have approved")):
            bank = open_bank(page)
            # Only looking at the page decides nothing.
            bank.reload()
            check_accessibility(bank, "the bank")
            assert bank.get_by_role("button").all_inner_texts() == ["Approve", "Decline"]
            bank.get_by_role("button", name=decision).click()
            bank.get_by_role("heading", name=outcome).wait_for()
            with bank.expect_event("close"):
                bank.get_by_role("button", name="Back to the shop").evaluate(
                    "button => setTimeout(() => button.click())")
        expect(page.locator(".ticket")).to_have_count(2)


def test_a_program_approves_a_payment_by_fetching_the_banks_address(demo):
    shop = demo.client()
    hold = shop.hold(demo.demo_event, key="program", user_id="program", pick={"quantity": 1})
    path = f"/reservations/{hold['hold_id']}/commit"
    body = {"payment_token": "tok_3ds", "idempotency_key": "program"}
    action = wait_until(lambda: demo.ask("POST", path, body).get("action"))
    for accept, given in (("text/html, */*", "text/html"), ("*/*", "application/json")):
        assert demo.ask("POST", path, body)["status"] == "pending"
        with urlopen(Request(action["url"], headers={"Accept": accept})) as answer:
            assert answer.headers.get_content_type() == given
    wait_until(lambda: demo.ask("POST", path, body)["status"] == "confirmed")
