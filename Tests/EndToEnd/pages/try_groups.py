"""The pages and the Python client with two groups behind one address."""

import re
import socket
import uuid
from urllib.parse import parse_qsl, urlsplit

import pytest
from buyers_page import choose, see_ticket
from controls import enter, follow, press, see
from editor_page import name_and_save
from holdfast import Client, group_of
from organizers_page import sign_in
from playwright.sync_api import expect
from shows import HALL, PRICES
from visit import check_accessibility, visit
from wire import Server, answer

# Another group's key, no waiting room or drawing, and a group that is down.
REFUSALS = [401, 404, 503, 504]


class Site:
    """The least that an edge does. The groups in `down` don't answer."""

    def __init__(self, nodes, key):
        self.nodes, self.key, self.down, self.url = nodes, key, set(), ""

    def serve(self, request, connection):
        url = urlsplit(request.path)
        named = re.match(r"/(?:venues|events|reservations|orders|payments)/([a-z]+_\w+)", url.path)
        group = group_of(named[1]) if named else int(dict(parse_qsl(url.query)).get("group", 0))
        if group in self.down and re.fullmatch("/|/pages/.*", url.path):
            group = 1 - group
        if group in self.down:
            connection.sendall(answer(504, {"code": "outcome_unknown"}, "application/problem+json"))
            return
        headers = request.headers | {"connection": "close", "accept-encoding": "identity"}
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        head = f"{request.method} {request.path} HTTP/1.1\r\n{lines}\r\n"
        self.relay(group, head.encode() + request.body, connection)

    def relay(self, group, request, connection):
        with socket.create_connection(("127.0.0.1", urlsplit(self.nodes[group]).port)) as node:
            node.sendall(request)
            while part := node.recv(65536):
                connection.sendall(part)

    @property
    def client(self):
        return Client([self.url], self.key)

    def post(self, path, body, group=None):
        return self.client.call("POST", path, body, key=uuid.uuid4().hex, group=group).json

    def make_shows(self, group, **days):
        hall = self.post("/venues", {"name": f"Hall {group}", "sections": HALL}, group)["venue_id"]
        return [self.post("/events", {
            "name": name, "venue_id": hall, "starts_at": f"2087-01-{day:02}T19:30:00Z",
            "currency": "EUR", "prices": PRICES})["event_id"] for name, day in days.items()]

    def sell(self, event, user, seat):
        hold = self.client.hold(event, key=uuid.uuid4().hex, user_id=user, holder={"name": user},
                                seat_ids=[f"STALLS-B-{seat}"])
        return self.client.buy(hold["hold_id"], key=uuid.uuid4().hex, payment_token="tok_visa")


@pytest.fixture(scope="module")
def groups(start_cluster):
    cluster = start_cluster(node_count=1, options=["--groups", "2"])
    return Site([cluster.nodes[0], f"http://127.0.0.1:{cluster.base_port + 11}"], cluster.key)


@pytest.fixture(scope="module")
def shows(groups):
    with Server(groups.serve) as server:
        groups.url = server.url
        yield groups.make_shows(0, PlayA=1, PlayC=3), groups.make_shows(1, PlayB=2, PlayD=4)


@pytest.fixture
def site(groups, shows):
    yield groups
    groups.down.clear()


def test_the_client_merges_orders_and_changes_and_erases_everywhere(site, shows):
    start = next(site.client.changes("latest", 0))["next"]
    orders = [site.sell(shows[group][1], "Eve", seat)["order_id"]
              for seat, group in enumerate([1, 0, 1], 1)]
    merged = site.client.read_all("/users/Eve/orders?limit=1")
    assert sorted(one["order_id"] for one in merged) == sorted(orders)
    # Orders of the same millisecond may come in any sequence.
    times = [one["payments"][0]["created_at"] for one in merged]
    assert times == sorted(times)
    page = next(site.client.changes(start))
    assert {change["order"]["order_id"] for change in page["data"]} == set(orders)
    assert site.client.erase("Eve") == [0, 1]
    assert not any(one.get("holder") for one in site.client.read_all("/users/Eve/orders"))


def test_a_buyer_sees_all_groups_and_buys_while_group_0_is_down(browser, site):
    with visit(browser, site.url, refusals=REFUSALS) as page:
        plays = page.locator(".events h2", has_text="Play")
        expect(plays).to_have_text(["PlayA", "PlayB", "PlayC", "PlayD"])
        site.down.add(0)
        page.get_by_label("Search events").fill("play")
        see(page, "Some events can’t be shown right now.")
        expect(plays).to_have_text(["PlayB", "PlayD"])
        check_accessibility(page, "the events of one group")
        page.get_by_role("link", name="PlayB").click()
        choose(page, 5)
        press(page, "Reserve 1 seat · €45")
        press(page, "Pay €45")
        see_ticket(page, 5)


@pytest.mark.slow
def test_an_organizer_works_in_the_chosen_group(browser, site, shows):
    site.sell(shows[1][0], "Zoe", 9)
    with visit(browser, f"{site.url}/organize#hall/new", refusals=REFUSALS) as page:
        sign_in(page, site.key)
        press(page, "Add rows of seats")
        press(page, "Save")
        page.get_by_label("Group of servers").select_option("1")
        enter(page, Name_of_the_hall="Annex")
        press(page, "Save hall")
        enter(page, Name="Encore", Starts="2087-03-01T19:30", Stalls="40")
        press(page, "Save as draft")
        see(page, "This is a draft")
        assert group_of(page.url.partition("#show/")[2][:33]) == 1
        follow(page, "Shop")
        enter(page, Name="Globe")
        press(page, "Save")
        see(page, "Saved.")
        for group in (0, 1):
            shop = site.client.call("GET", "/shop?consistency=linearizable", group=group).json
            assert shop["name"] == "Globe"
        follow(page, "Orders")
        page.get_by_role("searchbox").fill("zoe")
        press(page, "Search")
        page.get_by_role("link", name="Zoe").click()
        press(page, "Exchange selected seats")
        offers = page.get_by_label("Show for the new seats").locator("option", has_text="Play")
        expect(offers).to_have_text([re.compile("^PlayB"), re.compile("^PlayD")])
        site.down.add(0)
        follow(page, "Takings")
        see(page, "Group 0 isn’t answering")
        see(page, "PlayB")
        check_accessibility(page, "the takings of one group")


@pytest.mark.slow
def test_keys_of_one_group_work_with_its_shows(browser, site, shows):
    key = site.post("/keys", {"name": "second", "role": "admin"}, group=1)["key"]
    with visit(browser, f"{site.url}/organize#hall/new", refusals=REFUSALS) as page:
        sign_in(page, key)
        press(page, "Add rows of seats")
        name_and_save(page, "Cellar")
        page.wait_for_url(re.compile("#new/ven_0[4-7]"))
        page.goto(f"{site.url}/organize#show/{shows[0][0]}")
        see(page, "Your key belongs to another group")
        follow(page, "Shows")
        expect(page.locator(".play h2", has_text="Play")).to_have_text(["PlayB", "PlayD"])
        expect(page.locator("#missing")).to_be_empty()
        page.goto(f"{site.url}/organize#show/{shows[1][0]}")
        follow(page, "Door")
        press(page, "Create a door key")
        see(page, "It works only for this show")
        door_key = page.get_by_label("Link for the door staff").input_value().partition("key=")[2]
        page.goto(f"{site.url}/door")
        page.get_by_label("Door key").fill(door_key)
        press(page, "Sign in")
        page.get_by_role("button", name="PlayB").click()
        see(page, "saved for offline use")


@pytest.mark.slow
def test_the_operators_page_names_its_group(browser, site):
    with visit(browser, f"{site.url}/operate", refusals=REFUSALS) as page:
        see(page, "Showing group 0")
        follow(page, "Group 1")
        see(page, "Showing group 1")
        expect(page.locator("#event")).to_contain_text("PlayB")
        expect(page.locator("#event")).not_to_contain_text("PlayA")


@pytest.mark.slow
def test_a_cashier_of_the_second_group_reserves_and_takes_the_money(browser, groups, shows):
    groups.make_shows(1, Matinee=28)
    with visit(browser, f"{groups.url}/organize#cashiers", refusals=[*REFUSALS, 403]) as page:
        sign_in(page, groups.key)
        enter(page, Name="Cas")
        page.get_by_label("Group").select_option("1")
        press(page, "Create key")
        key = page.get_by_label("Key for Cas").input_value()
        press(page, "Sign out")
        sign_in(page, key)
        page.get_by_role("link", name="Matinee").click()
        choose(page, 1)
        press(page, "Reserve")
        enter(page, Name="Ann")
        press(page, "Reserve seats")
        press(page, "Mark as paid")
        see(page, "Sold. 1 ticket")
