"""The example shop, started with the commands of its guide."""

import contextlib
import json
import re
import subprocess
from urllib.request import urlopen

import pytest
from cluster import ROOT, wait_until
from commands import require, run, running
from embedding import HALL, hold, map_in, seats
from example_site import stand_in
from first_build import make_first_build, shell_blocks
from holdfast import HoldfastError
from marionette import firefox
from playwright.sync_api import expect
from ports import free_port
from visit import visit

GUIDE = (ROOT / "Sources/Documentation/Guides/OwnShop.md").read_text()
DEV, SHOW, STRIPE, FLASK, NIGHT = shell_blocks("OwnShop.md")
_, CLOCKS, CLUSTER_UP, CLUSTER_FLASK, KILL, _ = shell_blocks("TestYourShop.md")
# The later blocks run in the terminals of earlier ones.
SECOND_TERMINAL = SHOW.partition("printf")[0]
THIRD_TERMINAL = FLASK.partition("flask run")[0]
NODE_COUNT = 3
TO_ROW = [".list > summary", ".section > summary", ".section details > summary"]


def replace_all(commands, replacements):
    pattern = "|".join(map(re.escape, replacements))
    return re.sub(pattern, lambda found: str(replacements[found[0]]), commands)


@contextlib.contextmanager
def example(command, port, clone):
    def address():
        with contextlib.suppress(OSError), urlopen(f"http://localhost:{port}", timeout=60) as got:
            return got.url

    with running("bash", "-ec", command, cwd=clone):
        yield wait_until(address, "the shop")


def type_for(cluster, command):
    """Runs a guide's `scripts/cluster` for this cluster."""
    run("bash", "-ec", f"{command.strip()} --dir {cluster.folder}", cwd=ROOT,
        env=cluster.environment)


@pytest.fixture(scope="module")
def cluster(start_cluster):
    """The first guide's cluster, but holds need a key, as in production."""
    cluster = start_cluster(environment={"HOLDFAST_THEATRE": "yes"})
    for config in cluster.folder.glob("node-*/config.json"):
        closed = re.sub('(?<="open_sales": )true', 'false, "open_reads": true', config.read_text())
        config.write_text(closed)
    cluster.do("down")
    return cluster


@pytest.fixture(scope="module")
def shop(cluster, tmp_path_factory):
    """The example with three nodes, started as in "Try a failover"."""
    port, folder = free_port(), tmp_path_factory.mktemp("shop")
    type_for(cluster, CLUSTER_UP.replace("5000", str(port)))
    with stand_in(folder, f"http://127.0.0.1:{port}/stripe") as stripe:
        own = {"5000": port, ".holdfast-shop": folder, ".holdfast": cluster.folder,
               "http://127.0.0.1:8901": stripe}
        own |= {f"http://127.0.0.1:810{n}": url for n, url in enumerate(cluster.nodes, 1)}
        with example(replace_all(THIRD_TERMINAL + CLUSTER_FLASK, own), port, ROOT) as url:
            yield url


@pytest.fixture
def event(cluster, shop):
    return cluster.make_event("Lear", HALL, {"*": 4500})


@contextlib.contextmanager
def dead_leader(cluster):
    """Kills the leader, which is then also the node that the map came from."""
    def leads():
        return cluster.ask("GET", "/cluster/status", at=cluster.nodes[0])["role"] == "leader"

    def hand_over():
        with contextlib.suppress(HoldfastError):
            cluster.ask("POST", "/cluster/transfer", {"to": "1"})

    wait_until(lambda: leads() or hand_over(), "node 1 to lead")
    cluster.do(*KILL.split()[1:])
    try:
        yield
    finally:
        cluster.do("up")
        cluster.await_ready(1)


def log_in(page, customer):
    page.get_by_label("Customer number").fill(customer)
    page.get_by_role("button").click()
    page.get_by_text("Your orders").wait_for()


def pay(page, method):
    page.get_by_label("Payment method").select_option(label=method)
    page.click("#submit")


def await_text(page, url, text):
    wait_until(lambda: text in page.request.get(url).text(), text)


def test_the_guide_quotes_the_example():
    files = ["shop.py", "money.py", "basket.py", "templates/event.html"]
    source = "".join((ROOT / "Sources/Clients/example" / file).read_text() for file in files)
    lines = "".join(re.findall(r"```(?:python|js)\n([^`]+)", GUIDE)).splitlines()
    assert lines and not [line for line in lines if line.strip() not in source]


def test_the_guides_commands_start_a_shop_that_sells(browser, tmp_path):
    own = {name: free_port() for name in ("5000", "8101", "8901")}
    dev, show, stripe, flask, night, clocks = (
        replace_all(commands, own) for commands in (
            f"{DEV.strip()} --port 8101", SHOW, SECOND_TERMINAL + STRIPE, FLASK,
            THIRD_TERMINAL + NIGHT, CLOCKS))
    make_first_build(tmp_path)
    with contextlib.ExitStack() as stack:
        for commands in (dev, stripe):
            program = stack.enter_context(running(
                "bash", "-ec", commands, stdout=subprocess.PIPE, cwd=tmp_path,
                stderr=subprocess.STDOUT if commands == stripe else None))
            assert json.loads(program.stdout.readline())
        run("bash", "-ec", show, cwd=tmp_path)
        shop = stack.enter_context(example(flask, own["5000"], tmp_path))
        page = stack.enter_context(visit(browser, shop))
        log_in(page, "17")
        select_seats(page, shop + page.get_by_text("Lear").get_attribute("href"), 1, 2)
        page.click("#reserve")
        page.click("#pay")
        page.get_by_text("Back to the shop").click()
        select_seats(page, shop + page.get_by_text("Add seats").get_attribute("href"), 3)
        page.click("#reserve")
        page.get_by_label("Remove STALLS-A-1").click()
        page.get_by_text("Pay 90.00 EUR").click()
        pay(page, "Debit that takes three days")
        page.get_by_text("waiting for your money").wait_for()
        run("bash", "-ec", clocks, cwd=tmp_path)
        page.get_by_text("is confirmed").wait_for()
        expect(page.locator("code")).to_have_count(2)
        await_text(page, shop, "is confirmed")
        assert run("bash", "-ec", night, cwd=tmp_path) == ""


def test_the_example_sells_in_chromium_while_the_leader_dies(browser, cluster, shop, event):
    with visit(browser, shop, refusals=[503]) as page:
        log_in(page, "17")
        page.click(f"[href$={event}]")
        frame = map_in(page)
        expect(frame.locator("body")).to_have_css("background-color", "rgb(253, 248, 240)")
        for selector in [*TO_ROW, ".seat:text-is('3')", ".seat:text-is('4')"]:
            frame.locator(selector).first.press("Enter")
        expect(page.locator("#reserve")).to_be_in_viewport(ratio=1)
        with dead_leader(cluster):
            hold(cluster, event, seats(1))
            page.get_by_text("Move my seats").click()
            expect(page.locator("#gap")).to_be_hidden()
            page.click("#reserve")
            page.click("#pay")
            pay(page, "Card that is declined")
            expect(page.get_by_role("alert")).to_contain_text("declined")
            pay(page, "Card with 3-D Secure")
            page.get_by_text("Authorize").click()
            expect(page.locator("code")).to_have_count(2)
            order = cluster.client().order(page.url.split("/")[-1])
            assert (order["user_id"], order["seat_ids"]) == ("17", seats(2, 3))
            await_text(page, shop, "is confirmed")
            cluster.client().cancel(order["order_id"])
            await_text(page, shop, "is cancelled")


def select_seats(page, url, *numbers):
    page.goto(url)
    for selector in [*TO_ROW, *(f".seat:text-is('{number}')" for number in numbers)]:
        map_in(page).locator(selector).first.press("Enter")
    expect(page.locator("[name=seat]")).to_have_count(len(numbers))


def see_own_hold(page):
    link = page.get_by_role("link", name="Pay for STALLS-A-1, STALLS-A-2")
    expect(link).to_be_visible()
    assert page.locator("holdfast-seats").evaluate("map => map.mine") == seats(1, 2)
    expect(map_in(page).get_by_text("Someone else")).to_be_hidden()
    link.click()
    expect(page.locator("#pay")).to_have_text("Pay 90.00 EUR")


@pytest.mark.slow
def test_the_example_knows_the_buyers_hold_after_back(browser, shop, event):
    # Playwright turns the back/forward cache off, which people's browsers have.
    options = {"executable_path": require("chromium-headless-shell", "chromium-headless-shell"),
               "ignore_default_args": ["--disable-back-forward-cache"],
               "args": ["--enable-bfcache", "--no-proxy-server", "--disable-gpu"]}
    with browser.browser_type.launch(**options) as caching, visit(caching, shop) as page:
        log_in(page, "21")
        select_seats(page, f"{shop}/events/{event}", 1, 2)
        page.click("#reserve")
        page.locator("#pay").wait_for()
        page.go_back(wait_until="commit")
        see_own_hold(page)


@pytest.mark.slow
@pytest.mark.parametrize("selected", [[1, 2], [5]], ids=["same-seats", "other-seats"])
def test_the_example_learns_of_the_buyers_hold_in_another_tab(
        browser, cluster, shop, event, selected):
    with visit(browser, shop) as page:
        log_in(page, "21")
        select_seats(page, f"{shop}/events/{event}", *selected)
        cluster.client().hold(event, key="other-tab", user_id="21", seat_ids=seats(1, 2))
        if selected == [5]:
            # The buyer comes back to this tab. Under Playwright, it was never hidden.
            page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
        see_own_hold(page)


def test_the_example_repeats_nothing_and_refuses_strangers(browser, cluster, shop, event):
    with visit(browser, shop) as page:
        def post(url, **form):
            return page.request.post(url, form=form)

        log_in(page, "18")
        show = f"{shop}/events/{event}"
        (checkout,) = {post(show, key="a", seat="STALLS-A-1").url for _ in range(2)}
        assert "You have already" in post(show, key="b", seat="STALLS-A-1").text()
        hold(cluster, event, seats(2))
        assert "Someone else" in post(show, key="b", seat="STALLS-A-2").text()
        amount = re.search(r'name="amount" value="(\d+)"', page.request.get(checkout).text())[1]
        (stripes_page,) = {post(checkout, amount=amount).url for _ in range(2)}
        (tickets,) = {post(stripes_page, payment_method="pm_card_visa").url for _ in range(2)}
        assert "/orders/" in tickets
        post(f"{shop}/login", customer="19")
        assert [page.request.get(url).status for url in (checkout, tickets)] == [404, 404]
        assert post(f"{shop}/hooks", type="order.confirmed").status == 400


@pytest.mark.slow
def test_the_example_sells_in_firefox_while_the_leader_dies(cluster, shop, event, tmp_path):
    with firefox(tmp_path) as send:
        def find(selector):
            (element,) = send("FindElement", using="css selector", value=selector).values()
            return element

        send("Navigate", url=shop)
        send("ElementSendKeys", id=find("input"), text="20")
        send("ElementClick", id=find("button"))
        send("ElementClick", id=find(f"[href$={event}]"))
        script = """return document.querySelector("holdfast-seats")?.shadowRoot
            ?.querySelector("iframe:not([hidden])")"""
        (frame,) = wait_until(lambda: send("ExecuteScript", script=script)).values()
        send("SwitchToFrame", element=frame)
        find("canvas.whole")
        for selector in [*TO_ROW, ".seat:nth-child(3)"]:
            send("ElementSendKeys", id=find(selector), text=" ")
        send("SwitchToParentFrame")
        with dead_leader(cluster):
            hold(cluster, event, seats(1))
            find("#gap:not([hidden])")
            send("ElementClick", id=find("#reserve"))
            send("ElementClick", id=find("#pay"))
            send("ElementClick", id=find("#submit"))
            code = send("GetElementText", id=find("code"))
            order = cluster.client().order(send("GetCurrentURL").split("/")[-1])
            assert order["tickets"] == [{"seat_id": "STALLS-A-3", "code": code}]
