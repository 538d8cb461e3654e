"""Several shows, all or nothing. The shows are in two real groups."""

import hashlib
import itertools
import json
import queue
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster import PATIENCE_SECONDS
from remote import STUCK_SECONDS, Client, expect
from scripted_nodes import problem
from two_groups import PRICE, SELLER_KEY
from wire import Server, answer


class Shop:
    """The edge, the database and the payment provider, so each step of a sale is a request here.

    A crash is a request that is never answered: its caller does nothing ever again."""

    def __init__(self, driver, site):
        self.driver, self.site, self.url, self.abandoned = driver, site, "", []

    def begin(self, *shows):
        """Makes a basket. `shows` has the fields of each show."""
        self.events = [self.site.show(number % 2, **fields)
                       for number, fields in enumerate(shows or [{}, {}])]
        self.basket = {"key": str(uuid.uuid4()), "reference": "Season 7", "user_id": "ann"}
        self.basket["parts"] = [
            {"event_id": event, "hold": {"pick": {"quantity": 1}}} for event in self.events]
        self.saved, self.charges, self.charge_id = None, {}, "ch_1"
        # `before` has what happens once a step is saved.
        self.before, self.refusals, self.crashes = {}, {}, lambda _: False

    def serve(self, request, connection):
        if not self.crashes(request):
            reply = self.perform(request)
            if not self.crashes(request):
                connection.sendall(reply)
                return
        self.abandoned.append(type(connection)(fileno=connection.detach()))
        self.replies.put({"error": "Crash"})

    def perform(self, request):
        if not request.path.startswith("/till/"):
            refusal = self.refusals.get(self.site.group_for(request.path))
            return refusal or self.site.forward(request)
        sale = json.loads(request.body)
        if request.path == "/till/save":
            self.saved = sale
            self.before.pop(sale["step"], lambda _: None)(self)
        if request.path != "/till/charge":
            return answer(200, self.saved)
        # The provider is asked only while the saved sale doesn't know its answer.
        is_due = self.saved["step"] == "charging"
        if self.charge_id != "declined":
            self.charges[sale["key"] if is_due else uuid.uuid4()] = sale["amount"], sale["currency"]
        return answer(200, self.charge_id)

    def sell(self, key=SELLER_KEY, give_up=False, timeout=PATIENCE_SECONDS):
        self.replies = queue.SimpleQueue()
        client = Client(self.driver, [self.url], key, timeout, strict=True)
        self.driver.send(client.name, "sellBasket", [self.basket, give_up], self.replies)
        return self.replies.get(timeout=STUCK_SECONDS)

    def crash_at(self, moment, path_end=""):
        """Each request has two moments: before and after it is carried out."""
        moments = itertools.count()
        self.crashes = lambda request: request.path.endswith(path_end) and next(moments) == moment

    def taken(self):
        """The letters of each show's seats that aren't free."""
        maps = [self.site.ask("GET", f"/events/{event}/seatmap?consistency=linearizable")
                for event in self.events]
        return [one["availability"]["sections"]["S"]["A"].replace("A", "") for one in maps]

    def orders(self):
        return [order for event in self.events
                for order in self.site.ask("GET", f"/events/{event}/orders")["data"]]


@pytest.fixture
def shop(driver, site):
    shop = Shop(driver, site)
    with Server(shop.serve) as server:
        shop.url = server.url
        shop.begin()
        yield shop
        if shop.abandoned:
            driver.restart()
    for connection in shop.abandoned:
        connection.close()


def set_status(status):
    return lambda shop: shop.site.ask("PATCH", f"/events/{shop.events[1]}", {"status": status})


def decline(shop):
    shop.charge_id = "declined"


def lose_hold(shop):
    shop.site.ask("DELETE", f"/reservations/{shop.saved['parts'][1]['hold_id']}")


def lose_lock(shop):
    """Staff end the payment, and somebody else takes the seats."""
    shop.site.ask("POST", f"/payments/{shop.saved['parts'][1]['payment_id']}", {"status": "failed"})
    lose_hold(shop)
    shop.site.hold(shop.events[1], *(f"S-A-{seat}" for seat in range(1, 7)), user_id="ben")


# What happens before which step, the sale's failure, and whether the buyer is charged.
STORIES = {
    "sold": ({}, None, True),
    "cancelled-after-charge": ({"booking": set_status("cancelled")}, "event_cancelled", True),
    "cancelled-before-lock": ({"locking": set_status("cancelled")}, "hold_released", False),
    "paused-before-hold": ({"holding": set_status("paused")}, "not_on_sale", False),
    "ended-after-hold": ({"locking": set_status("ended")}, None, True),
    "declined": ({"charging": decline}, "declined", False),
    "hold-lost": ({"locking": lose_hold}, "hold_released", False),
    "lock-lost": ({"booking": lose_lock}, "seats_unavailable", True),
}


def check_end(shop, story, sale):
    _, failure, is_charged = STORIES[story]
    assert sale == shop.saved
    expect(sale, step="undone" if failure else "sold", failure=failure,
           failed_part=None if failure in (None, "declined") else 1,
           owed=2 * PRICE if failure and is_charged else 0)
    assert list(shop.charges.values()) == [(2 * PRICE, "EUR")] * is_charged
    others = "HHHHHH" if story == "lock-lost" else ""
    assert shop.taken() == (["", others] if failure else ["B", "B"])
    orders = shop.orders()
    refunds = [refund for order in orders for refund in order.get("open_refunds", [])]
    assert sale["refund_ids"] == [refund["refund_id"] for refund in refunds]
    assert sale["unbooked"] == sale["owed"] - sum(refund["amount"] for refund in refunds)
    if not failure:
        assert [(one["order_id"], one["reference"], one["payment"]["reference"]) for one in orders
                ] == [(part["order_id"], "Season 7", "ch_1") for part in sale["parts"]]


@pytest.mark.parametrize("story", STORIES)
def test_a_basket_is_sold_or_undone_and_stays_so(shop, story):
    shop.before = dict(STORIES[story][0])
    for _ in range(2):
        check_end(shop, story, shop.sell()["result"])


@pytest.mark.parametrize("story", [
    story if story == "cancelled-after-charge" else pytest.param(story, marks=pytest.mark.slow)
    for story in STORIES])
def test_a_crash_before_or_after_any_step_leads_to_the_same_end(shop, story):
    for moment in itertools.count():
        shop.begin()
        shop.before = dict(STORIES[story][0])
        shop.crash_at(moment)
        if "result" in (reply := shop.sell()):
            break
        expect(reply, error="Crash")
        check_end(shop, story, shop.sell()["result"])
    print(f"{story}: {moment} crashes")
    assert moment >= 16


def test_a_subscription_names_all_its_holds_beside_the_callers_metadata_after_a_crash(shop):
    shop.basket["subscription"] = True
    shop.basket["parts"][0]["hold"]["metadata"] = {"phone": "0161", "z": "1"}
    shop.crashes = lambda request: request.path == "/till/save" and b'"locking"' in request.body
    expect(shop.sell(), error="Crash")
    shop.crashes = lambda _: False
    check_end(shop, "sold", shop.sell()["result"])
    orders = shop.orders()
    form = {"sale_holds": " ".join(order["hold_id"] for order in orders)}
    assert [order["metadata"] for order in orders] == [{"phone": "0161", "z": "1"} | form, form]


@pytest.mark.parametrize("shows", [(0, 1), (0, 0)], ids=["two-shows", "one-show"])
def test_one_of_two_baskets_with_the_same_seats_in_opposite_order_is_sold(shop, shows):
    rival, in_step = Shop(shop.driver, shop.site), threading.Barrier(2, timeout=STUCK_SECONDS)
    rival.begin()
    parts = [{"event_id": shop.events[show], "hold": {"seat_ids": [f"S-A-{seat}"]}}
             for seat, show in enumerate(shows, 1)]
    shop.basket["parts"] = parts
    rival.basket |= {"parts": parts[::-1], "user_id": "ben"}

    def sell(one):
        """A sale is saved after each hold. Neither goes on before both have had that answer."""
        saves = itertools.count()

        def serve(request, connection):
            if request.path == "/till/save" and next(saves) in (1, 2):
                in_step.wait()
            one.serve(request, connection)

        with Server(serve) as server:
            one.url = server.url
            return one.sell()["result"]

    with ThreadPoolExecutor() as pool:
        sales = list(pool.map(sell, [shop, rival]))
    assert sorted(sale["step"] for sale in sales) == ["sold", "undone"]
    assert [[part["hold"] for part in sale["parts"]] for sale in sales] == [
        [part["hold"] for part in one.basket["parts"]] for one in (shop, rival)]


def test_a_pick_leaves_the_baskets_named_seats_alone_and_null_expects_no_amount(shop):
    event = shop.events[0]
    best = shop.site.groups[0].client(SELLER_KEY).hold(
        event, key="best", user_id="ben", pick={"quantity": 1})
    shop.site.ask("DELETE", f"/reservations/{best['hold_id']}")
    shop.basket["parts"] = [
        {"event_id": event, "hold": {"seat_ids": best["seat_ids"]}, "expected_amount": None},
        {"event_id": event, "hold": {"pick": {"quantity": 1}}}]
    expect(shop.sell()["result"], step="sold")


def test_a_basket_that_was_begun_in_the_callers_order_is_finished(shop):
    """Version 0.3.0 has held the first part, and has crashed before it could save the answer."""
    shop.basket["parts"].reverse()
    shop.saved = shop.basket | {"step": "holding", "amount": 0, "currency": "", "owed": 0,
                                "unbooked": 0, "refund_ids": []}
    key = hashlib.sha256(f"{shop.basket['key']}/0".encode()).hexdigest()
    first = shop.site.groups[1].client(SELLER_KEY).hold(
        shop.events[1], key=key, user_id="ann", pick={"quantity": 1})
    sale = shop.sell()["result"]
    assert sale["parts"][0]["hold_id"] == first["hold_id"]
    assert (sale["step"], shop.taken()) == ("sold", ["B", "B"])


@pytest.mark.parametrize("change", [None, "holding", "locking"])
def test_a_basket_is_charged_only_at_the_expected_amount(shop, change):
    def add_seat(_):
        shop.site.ask("PATCH", f"/reservations/{holds[1]}", {"add_seat_ids": ["S-A-2"]})

    holds = [shop.site.hold(event, "S-A-1") for event in shop.events]
    shop.basket["parts"] = [{"hold_id": hold, "expected_amount": PRICE} for hold in holds]
    if change == "locking":  # The sale has read the hold's price by then.
        shop.basket["parts"] = [{"hold_id": hold} for hold in holds]
    shop.before = {change: add_seat}
    sale = shop.sell()["result"]
    if change:
        expect(sale, step="undone", failure="amount_changed", failed_part=1, owed=0)
        assert (shop.taken(), shop.charges) == (["", ""], {})
    else:
        check_end(shop, "sold", sale)


def test_a_show_that_is_cancelled_while_locked_is_not_charged_for(shop):
    shop.crash_at(3, "/commit")
    expect(shop.sell(), error="Crash")
    set_status("cancelled")(shop)
    expect(shop.sell()["result"], failure="event_cancelled", owed=0)
    assert (shop.taken(), shop.charges) == (["", ""], {})


def test_giving_up_frees_unsaved_locks_even_while_a_group_is_down(shop):
    shop.crash_at(3, "/commit")
    expect(shop.sell(), error="Crash")
    shop.refusals = {0: problem(503, "no_leader", Retry_After=60)}
    expect(shop.sell(give_up=True), error="Unavailable")
    assert shop.taken() == ["H", ""]
    shop.refusals = {}
    expect(shop.sell()["result"], step="undone", failure="given_up", owed=0)
    assert (shop.taken(), shop.charges) == (["", ""], {})


@pytest.mark.parametrize("refusal", [
    problem(503, "no_leader", Retry_After=60), problem(401, "unauthenticated"),
    answer(404, b"A proxy's page", "text/html")], ids=["503", "401", "proxy"])
def test_a_paid_basket_waits_for_a_group_and_cannot_be_given_up(shop, refusal):
    shop.before = {"booking": lambda _: shop.refusals.update({1: refusal})}
    assert "error" in shop.sell() and shop.taken() == ["B", "H"]
    shop.refusals = {}
    check_end(shop, "sold", shop.sell(give_up=True)["result"])


def test_a_basket_is_finished_after_a_group_was_killed(shop):
    shop.crash_at(1, "/charge")
    expect(shop.sell(), error="Crash")
    group = shop.site.groups[1]
    group.do("kill", "1")
    group.do("start", "1")
    group.await_ready(1)
    check_end(shop, "sold", shop.sell()["result"])


def test_money_that_the_limit_per_buyer_has_refused_is_never_booked(shop):
    def reach_limit(shop):
        part = shop.saved["parts"][1]
        shop.site.ask("POST", f"/payments/{part['payment_id']}", {"status": "failed"})
        lose_hold(shop)
        others.append((shop.saved, shop.site.hold(shop.events[1], "S-A-6")))

    others = []
    shop.begin({}, {"max_seats_per_user": 1})
    shop.before = {"booking": reach_limit}
    undone = {"step": "undone", "failure": "seats_unavailable", "unbooked": PRICE}
    expect(shop.sell()["result"], **undone)
    # A worker with the outdated sale reports the payment again, when the seat could be booked.
    [(shop.saved, other)] = others
    shop.site.ask("DELETE", f"/reservations/{other}")
    expect(shop.sell()["result"], unbooked=PRICE)
    assert [order["status"] for order in shop.orders()] == ["cancelled", "failed"]


def test_a_worker_with_an_outdated_sale_does_not_undo_it(shop):
    shop.sell()
    shop.saved = None
    check_end(shop, "sold", shop.sell()["result"])


@pytest.mark.parametrize(("payment", "failure", "seat"), [
    ({"paid": {"method": "cash", "reference": "R", "amount": PRICE, "currency": "EUR"}},
     "hold_committed", "B"),
    ({"paying": {}}, "payment_pending", "H")], ids=["paid", "paying"])
def test_a_hold_that_somebody_else_pays_for_is_left_alone(shop, payment, failure, seat):
    holds = [shop.site.hold(event, "S-A-1") for event in shop.events]
    shop.basket["parts"] = [{"hold_id": hold} for hold in holds]
    shop.site.ask("POST", f"/reservations/{holds[1]}/commit", payment | {"reference": "Season 7"})
    expect(shop.sell(timeout=10)["result"], failure=failure, failed_part=1, owed=0)
    assert (shop.taken(), shop.charges) == (["", seat], {})


@pytest.mark.parametrize(("price", "charge_id", "seat", "charges"), [
    (0, "ch_1", "B", []), (PRICE, "ch_1", "B", [(PRICE, "EUR")]), (PRICE, "declined", "", [])])
def test_a_free_show_shares_the_fate_of_its_basket(shop, price, charge_id, seat, charges):
    shop.begin({"prices": {"*": 0}}, {"prices": {"*": price}})
    shop.charge_id = charge_id
    expect(shop.sell()["result"], step="sold" if seat else "undone", owed=0)
    assert (shop.taken(), list(shop.charges.values())) == ([seat, seat], charges)


def test_money_that_staff_have_paid_out_is_not_owed_again(shop):
    shop.crash_at(4, "linearizable")
    expect(shop.sell(), error="Crash")
    order = shop.site.ask("POST", f"/orders/{shop.saved['parts'][1]['order_id']}/cancel", {})
    shop.site.ask("POST", f"/payments/{order['open_refunds'][0]['refund_id']}/refunded", {})
    expect(shop.sell()["result"], failure="order_cancelled", owed=PRICE)
    assert shop.taken() == ["", ""]


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_tickets_that_staff_have_reissued_stay_with_the_buyer(shop, is_cancelled):
    shop.crash_at(4, "linearizable")
    expect(shop.sell(), error="Crash")
    shop.site.ask("POST", f"/orders/{shop.saved['parts'][0]['order_id']}/reissue", {})
    if is_cancelled:
        set_status("cancelled")(shop)
    expect(shop.sell()["result"], owed=PRICE * is_cancelled)
    assert shop.taken() == ["B", "" if is_cancelled else "B"]


@pytest.mark.parametrize(("second", "key", "failure"), [
    ({"currency": "USD"}, SELLER_KEY, "mixed_currencies"), ({}, None, "forbidden"),
    ({"on_sale_at": "2087-01-16T00:00:00Z"}, SELLER_KEY, "not_on_sale")])
def test_a_basket_that_cannot_be_sold_keeps_no_seats(shop, second, key, failure):
    shop.begin({}, second)
    expect(shop.sell(key)["result"], failure=failure)
    assert (shop.taken(), shop.charges) == (["", ""], {})


@pytest.mark.parametrize("part", [{"hold_id": "gone"}, {"event_id": "gone", "hold": {}}])
def test_a_basket_with_an_unknown_id_is_undone(shop, part):
    shop.basket["parts"][1] = part
    expect(shop.sell()["result"], step="undone", failure="not_found")
    assert shop.taken() == ["", ""]


def test_a_basket_refuses_an_exchange(shop):
    order = shop.site.pay(shop.site.hold(shop.events[1], "S-A-1"))["order_id"]
    shop.basket["parts"][1]["hold"]["exchange"] = {"order_id": order, "seat_ids": ["S-A-1"]}
    expect(shop.sell()["result"], failure="exchange")
    assert shop.taken() == ["", "B"]


def test_a_charge_that_returns_no_id_is_neither_a_success_nor_a_decline(shop):
    shop.charge_id = None
    expect(shop.sell(), error="Misuse")
    shop.charge_id = "ch_1"
    check_end(shop, "sold", shop.sell()["result"])


def test_a_malformed_basket_is_not_begun(shop):
    good = shop.basket
    for fields in [{"parts": []}, {"parts": [{"hold_id": "h"}] * 2}, {"parts": [{"event_id": "e"}]},
                   {"key": ""}, {"reference": "r" * 129}]:
        shop.basket = good | fields
        expect(shop.sell(), error="Misuse")
    assert shop.saved is None


@pytest.mark.parametrize("failure", ["other_user", "given_up"])
def test_another_users_hold_is_neither_bought_nor_released(shop, failure):
    shop.basket["parts"] = [{"hold_id": shop.site.hold(event, "S-A-1", user_id=user)}
                            for event, user in zip(shop.events, ["ann", "ben"], strict=True)]
    expect(shop.sell(give_up=failure == "given_up")["result"], failure=failure)
    assert (shop.taken(), shop.charges) == (["", "H"], {})


def test_another_basket_with_a_used_key_is_not_reported_as_sold(shop):
    sale, good = shop.sell()["result"], shop.basket
    first, second = good["parts"]
    for fields in [{"user_id": "ben"}, {"parts": [first]}, {"parts": [first, first]},
                   {"parts": [first, second | {"hold": {"pick": {"quantity": 2}}}]}]:
        shop.basket = good | fields
        expect(shop.sell(), error="Misuse")
    shop.basket = json.loads(json.dumps(sale, sort_keys=True))
    check_end(shop, "sold", shop.sell()["result"])
