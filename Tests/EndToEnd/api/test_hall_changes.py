"""A hall changes while it sells: seats go and come, and categories own theirs."""

import csv
import io
import json
import urllib.request
import uuid

import pytest
from backups import restore_cluster
from calls import in_days, read, refused
from cluster import Cluster, wait_until
from commands import HOLDFAST, attempt, run
from holdfast import Problem

STALLS = {"id": "S", "name": "Stalls",
          "rows": [{"id": row, "seats": {"from": 1, "to": 4}} for row in "AB"]}
PIT = {"id": "PIT", "name": "Pit", "standing": 3}
GALLERY = {"id": "G", "name": "Gallery", "rows": [{"id": "A", "seats": {"from": 1, "to": 2}}]}
PRICES = {"S": 4500, "S-A": 7500, "PIT": 2000}
CATEGORIES = [{"name": "Premium", "price": 7500}, {"name": "Standard", "price": 4500},
              {"name": "Floor", "price": 2000}]
ROW_A = [f"S-A-{seat}" for seat in range(1, 5)]


class Show:
    def __init__(self, cluster, **fields):
        self.cluster, self.ask = cluster, cluster.ask
        fields = {"price_categories": CATEGORIES} | fields
        self.id = cluster.make_event("Lear", [STALLS, PIT], PRICES, **fields)
        self.path = f"/events/{self.id}"

    def read(self, path=""):
        return read(self.cluster.client(), self.path + path)

    def change(self, **fields):
        return self.ask("PATCH", self.path, fields)

    def hold(self, *seats, user="ann", client=None, **fields):
        body = {"client_reservation_id": uuid.uuid4().hex, "user_id": user, **fields}
        body |= {"seat_ids": seats} if seats else {}
        return (client or self.cluster.client()).call(
            "POST", f"{self.path}/reservations", body).json

    def pay(self, hold):
        token = {"payment_token": "tok_visa"} if hold["amount"] > 0 else {}
        return self.ask("POST", f"/reservations/{hold['hold_id']}/commit",
                        token | {"expected_amount": hold["amount"]})

    def buy(self, *seats, **fields):
        return self.pay(self.hold(*seats, **fields))

    def move(self, order, *seats, **fields):
        given = {"order_id": order["order_id"], "seat_ids": order["seat_ids"]}
        return self.hold(*seats, user=order["user_id"], exchange=given, **fields)

    def take_out(self, *seats):
        body = {"seat_ids": seats, "blocked": True, "include_taken": True}
        return self.ask("POST", f"{self.path}/blocks", body)["order_ids"]

    def grow(self, *sections, **fields):
        venue = self.ask("POST", "/venues", {"name": "Larger", "sections": sections})
        return self.change(venue_id=venue["venue_id"], **fields)

    def add_gallery(self):
        return self.grow(STALLS, PIT | {"standing": 5}, GALLERY, prices=PRICES | {"G": 1500})

    def letters(self, section="S", row="A"):
        return self.read("/seatmap")["availability"]["sections"][section][row]

    def is_archived(self):
        try:
            return not self.letters()
        except Problem as problem:
            return problem.code == "event_archived"

    def scan(self, order):
        return self.ask("POST", f"{self.path}/admissions", {"code": order["tickets"][0]["code"]})

    def sold(self):
        return {one["category_id"]: (one["sold"], one["revenue"])
                for one in self.read("/totals")["categories"]}

    def command(self, *words):
        key = self.cluster.folder / "admin-key"
        return attempt(HOLDFAST, *words, "--url", self.cluster.url, "--key-file", key)

    def do(self, verb, *words):
        done = self.command("event", verb, self.id, *words)
        assert done.returncode == 0, done.stdout
        return done.stdout


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture
def show(cluster):
    return Show(cluster)


def categories(document):
    return [seat["category"] for seat in document["seats"]]


def test_a_sold_row_is_taken_out_and_its_guests_are_moved_during_a_pause(show, cluster):
    ann, bob, basket = show.buy("S-A-1"), show.buy("S-A-2", user="bob"), show.hold("S-A-3")
    with refused("seats_unavailable"):
        show.ask("POST", f"{show.path}/blocks", {"seat_ids": ROW_A, "blocked": True})
    assert show.take_out(*ROW_A) == show.take_out(*ROW_A) == [ann["order_id"], bob["order_id"]]
    assert show.letters() == "BBHX"
    show.scan(bob)
    show.change(status="paused")
    seller = cluster.client(cluster.ask("POST", "/keys", {"name": "s", "role": "seller"})["key"])
    for seats, client in ((["S-B-1", "S-B-2"], None), (["S-B-1"], seller)):
        with refused("not_on_sale"):
            show.move(ann, *seats, client=client)
    show.pay(show.move(ann, "S-B-1"))
    show.change(status="on_sale")
    show.ask("POST", f"/orders/{bob['order_id']}/cancel")
    cluster.client().release(basket["hold_id"])
    assert show.letters() == "XXXX"
    with refused("seats_unavailable"):
        show.hold(pick={"quantity": 1, "category": "Premium"})


def test_a_seat_that_was_taken_out_goes_to_no_wish_or_allotment_unless_it_is_unblocked(show):
    show.ask("PUT", f"{show.path}/allotments/fans", {"code": "SNOW"})
    show.ask("POST", f"{show.path}/blocks", {"seat_ids": ["S-A-1"], "allotment": "fans"})
    fan = show.buy("S-A-1", allotment="fans", code="SNOW")
    others = [show.buy(seat) for seat in ROW_A[1:]]
    show.buy("S-B-1", "S-B-2", "S-B-3", "S-B-4")
    show.ask("PUT", f"{show.path}/wishes", {"state": "open", "order": "arrival"})
    wish = show.ask("POST", f"{show.path}/wishes", {"user_id": "w", "pick": {"quantity": 1}})
    show.take_out(*ROW_A)
    show.ask("POST", f"{show.path}/blocks", {"seat_ids": ["S-A-4"], "blocked": False})
    for order in (fan, *others):
        show.ask("POST", f"/orders/{order['order_id']}/cancel")
    offered = wait_until(lambda: show.read(f"/wishes/{wish['wish_id']}").get("seat_ids"))
    assert (offered, show.letters()) == (["S-A-4"], "XXXH")
    with refused("seats_unavailable"):
        show.hold("S-A-1", allotment="fans", code="SNOW")


def test_the_command_takes_out_a_row_and_names_its_guests(show):
    order = show.buy("S-A-2", "S-B-2", holder={"name": "Ida Moor"})
    done = show.command("event", "block", show.id, "S-A")
    assert done.returncode == 1 and "--include-taken" in done.stdout and show.letters() == "ABAA"
    output = show.do("block", "S-A", "S-B-3..4", "--include-taken")
    assert all(text in output for text in (order["order_id"], "Ida Moor", "S-A-2"))
    assert (show.letters(), show.letters(row="B")) == ("XBXX", "ABXX")
    show.do("unblock", "S", "--include-taken")
    show.ask("POST", f"/orders/{order['order_id']}/cancel")
    assert show.letters() == "AAAA"


def test_added_seats_sell_and_earlier_tickets_and_holds_still_work(show, cluster):
    order, inside, basket = show.buy("S-A-1"), show.buy("PIT-3"), show.hold("S-B-1")
    show.scan(inside)
    request = urllib.request.Request(
        f"{cluster.url}{show.path}/stream", headers={"Authorization": f"Bearer {cluster.key}"})
    with urllib.request.urlopen(request, timeout=60) as stream:
        data = (json.loads(line[5:]) for line in stream if line.startswith(b"data:"))
        next(data)
        grown = show.add_gallery()
        assert next(one for one in data if "venue_id" in one)["venue_id"] == grown["venue_id"]
        assert next(data)["availability"]["sections"]["PIT"] == {"": "AABAA"}
    show.scan(order)
    show.scan(show.buy("G-A-2"))
    with refused("already_admitted"):
        show.scan(inside)
    more = show.ask("PATCH", f"/reservations/{basket['hold_id']}", {"add_seat_ids": ["G-A-1"]})
    show.change(prices=PRICES | {"G": 9900})
    assert show.pay(more)["amount"] == 4500 + 1500
    assert categories(show.hold("PIT-5")) == ["Floor"]


@pytest.mark.parametrize("sections", [
    [PIT, STALLS, GALLERY], [STALLS], [STALLS, PIT | {"standing": 2}], [STALLS, PIT, GALLERY],
    [STALLS | {"rows": STALLS["rows"] + [{"id": "C", "seats": ["1"]}]}, PIT]])
def test_another_hall_or_a_seat_without_a_price_is_refused(show, sections):
    before = show.read()
    with refused("invalid_field"):
        show.grow(*sections)
    assert show.read() == before


def test_a_new_section_cannot_take_over_the_key_of_a_row(show):
    with refused("invalid_field"):
        show.grow(STALLS, PIT, GALLERY | {"id": "S-A", "rows": [{"id": "X", "seats": ["1"]}]})


def test_a_seats_price_is_not_lost_beside_its_categorys(show):
    done = show.command("event", "set", show.id, "--price", "Premium=95", "--price", "S-A-1=20")
    assert (done.returncode, show.read()["prices"]) == (1, PRICES)


def test_a_replacing_hold_keeps_the_price_lists_of_its_first_hold(cluster):
    def types(child):
        return [{"id": "adult", "name": "Adult"},
                {"id": "child", "name": "Child", "prices": {"*": child}}]

    show = Show(cluster, ticket_types=types(500))
    guest = show.hold("S-B-1", user="guest")
    show.change(prices={"*": 9900}, ticket_types=types(1500))
    path = "/reservations/" + show.hold(replaces=guest["hold_id"])["hold_id"]
    changes = [{"tickets": {"S-B-1": "child"}}, {"tickets": {"S-B-1": "adult"}},
               {"add_seat_ids": ["S-B-2"]}]
    assert [show.ask("PATCH", path, one)["amount"] for one in changes] == [500, 4500, 9000]


def test_a_ballot_keeps_its_seats_and_a_certificate_its_text(show, cluster):
    drawn = Show(cluster, on_sale_at=in_days(9))
    drawn.ask("PUT", f"{drawn.path}/wishes", {"state": "open", "order": "lot"})
    with refused("not_on_sale"):
        drawn.add_gallery()
    show.buy("S-A-1")
    show.change(off_sale_at=in_days(-1))
    files = [cluster.folder / name for name in ("before.txt", "after.txt")]

    def certify(file):
        run("sh", "-c", '"$@" > "$0"', file, HOLDFAST, "certificate", show.id,
            "--url", cluster.url, "--key-file", cluster.folder / "admin-key")

    certify(files[0])
    show.add_gallery()
    show.change(off_sale_at=None)
    show.buy("G-A-1")
    show.change(status="ended")
    certify(files[1])
    for file, count in zip(files, (11, 15), strict=True):
        assert f"\nseats {count}\n" in file.read_text()
        run(HOLDFAST, "certificate", "check", file, "--url", cluster.url)


def test_commands_add_seats_and_set_a_capacity(show, tmp_path):
    show.buy("PIT-2")
    (file := tmp_path / "more.csv").write_text("Section,Row,Seat\nGallery,A,1-6\n")
    done = show.command("venue", "extend", show.read()["venue_id"], file, "--json")
    venue = json.loads(done.stdout[done.stdout.index("{"):])["venue_id"]
    show.do("set", "--venue", venue, "--price", "Gallery=15")
    assert show.hold("Gallery-A-6")["amount"] == 1500
    for count, letters in ((1, "XBX"), (2, "XBA"), (3, "ABA")):
        show.do("capacity", "PIT", count)
        assert show.letters("PIT", "") == letters
    assert [show.command("event", "capacity", show.id, "PIT", n).returncode
            for n in (0, 4)] == [1, 1]


def test_a_price_rise_moves_no_seat_to_another_category(show):
    early = show.buy("S-A-1", "S-B-1")
    risen = show.change(prices={"S": 7500, "S-A": 9500, "PIT": 2000})
    assert [(one["id"], one["price"], one["seats"]) for one in risen["price_categories"]] == [
        ("Premium", 9500, ["S-A"]), ("Standard", 7500, ["S"]), ("Floor", 2000, ["PIT"])]
    show.do("set", "--price", "Premium=75")
    assert show.hold("S-A-4")["amount"] == 7500
    standing = show.buy(pick={"quantity": 2, "category": "Floor"})
    assert standing["seat_ids"] == ["PIT-1", "PIT-2"]
    with refused("invalid_field"):
        show.hold(pick={"quantity": 1, "category": "Gold"})
    with refused("invalid_field"):
        show.change(price_categories=[{"name": name, "seats": ["S-A"]} for name in "XY"])
    show.change(price_categories=[{"name": "Gold", "seats": ["S"]}])
    reissued = show.ask("POST", f"/orders/{early['order_id']}/reissue", {})
    assert (categories(reissued), categories(show.buy("S-A-2"))) == (
        ["Premium", "Standard"], ["Gold"])
    assert show.sold() == {
        "Gold": (1, 7500), "Premium": (1, 7500), "Standard": (1, 4500), "Floor": (2, 4000)}
    table = show.command("order", "list", show.id, "--csv", "--status", "confirmed").stdout
    assert sorted(row["category"] for row in csv.DictReader(io.StringIO(table))) == [
        "Floor", "Floor", "Gold", "Premium", "Standard"]


def test_a_seat_list_names_only_the_seats_that_have_a_category(cluster, tmp_path):
    show = Show(cluster, price_categories=[])
    (file := tmp_path / "few.csv").write_text(
        "Section,Row,Seat,Category,Price\nS,A,1-4,,45.00\nS,B,1-4,Box with dinner,45.00\n")
    show.do("set", "--prices", file)
    assert categories(show.hold("S-A-1", "S-B-1")) == [None, "Box with dinner"]


def test_a_guest_who_logs_in_keeps_the_basket_within_the_limit(cluster):
    show = Show(cluster, max_seats_per_user=2)
    guest = show.hold("S-A-1", "S-A-2", user="guest", amounts={"S-A-2": 100})
    show.buy("S-B-1", user="bob")
    show.change(prices={"*": 9900}, price_categories=[])
    with refused("limit_exceeded"):
        show.hold(user="bob", replaces=guest["hold_id"])
    own = show.hold(replaces=guest["hold_id"], client_reservation_id="again")
    assert show.hold(replaces=guest["hold_id"], client_reservation_id="again") == own
    assert (own["seats"], own["expires_at"]) == (guest["seats"], guest["expires_at"])
    assert cluster.client().read_hold(guest["hold_id"])["status"] == "released"
    with refused("hold_released"):
        show.hold(user="cat", replaces=guest["hold_id"])
    with refused("limit_exceeded"):
        show.hold("S-B-2")
    assert (show.pay(own)["amount"], show.letters()) == (7600, "BBAA")


def test_the_changes_outlast_a_restart_a_snapshot_a_restore_and_archiving(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        show, key = Show(cluster, starts_at=in_days(-0.1)), cluster.folder / "admin-key"
        first, stays = show.buy("S-A-1"), show.buy("S-A-2")
        show.take_out("S-A-1", "S-A-2")
        show.pay(show.move(first, "S-B-1"))
        guest = show.hold("S-B-2", user="guest")
        show.add_gallery()
        show.change(price_categories=[{"name": "Gold", "seats": ["S-B", "G"]}],
                    category_prices={"Gold": 8000})
        show.pay(show.hold(replaces=guest["hold_id"]))
        show.buy("G-A-1")

        def facts():
            orders = [order["seats"] for order in show.read("/orders")["data"]]
            return orders, show.sold(), show.read()["price_categories"]

        before = facts()
        assert before[1] == {"Gold": (1, 8000), "Premium": (1, 7500), "Standard": (2, 9000)}
        cluster.ask("POST", "/cluster/flush")
        cluster.reconfigure('"data_dir"', '"data_dir"')
        assert facts() == before
        run(HOLDFAST, "backup", cluster.url, "--to", tmp_path / "backup.tar", "--key-file", key)
        restore_cluster(cluster, tmp_path / "backup.tar")
        cluster.await_ready(1)
        assert facts() == before
        show.ask("POST", f"/orders/{stays['order_id']}/cancel")
        assert (show.letters(), show.letters("G")) == ("XXAA", "BA")
        before = facts()
        cluster.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
        wait_until(show.is_archived, "archiving")
        cluster.reconfigure('"data_dir"', '"data_dir"')
        assert facts() == before
