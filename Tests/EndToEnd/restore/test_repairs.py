"""After a restore, `holdfast order compare --apply` puts everything right."""

import contextlib
import itertools
import json
import random
import re
import threading
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from backups import await_backup, following, restore_cluster, state
from cluster import Cluster, wait_until
from commands import HOLDFAST, run
from holdfast import Problem
from repairs import SEATS, Theatre, compare, comparison, is_locked, restore_for_repair

DOUBT = r"unclear: has somebody else changed (\S+) since .*? If not, "


def crash(cluster, words, writes):
    """Kills the command before it hears the answer to this write. False if it ends earlier."""
    counted = itertools.count(1)

    class Relay(BaseHTTPRequestHandler):
        def relay(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            with contextlib.closing(HTTPConnection(cluster.url.removeprefix("http://"))) as node:
                node.request(self.command, self.path, body, dict(self.headers))
                answer = node.getresponse()
                body = answer.read()
            if self.command != "GET" and next(counted) == writes:
                process.kill()
                return
            self.send_response(answer.status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = relay

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Relay) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        process = comparison(cluster, *words, url=f"http://127.0.0.1:{server.server_port}")
        process.communicate()
        server.shutdown()
    return process.returncode < 0


def repair(cluster, *words, crashes=False):
    """Returns the lines that need a person."""
    charges = cluster.provider.call("GET", "/charges").json
    (cluster.folder / "charges").write_text(json.dumps(charges))
    words = ["charges", *words, "--apply", "--secret-file", "webhook-secret"]
    for writes in itertools.count(1) if crashes else []:
        if not crash(cluster, words, writes) or not is_locked(cluster):
            break
    if not is_locked(cluster):
        return []
    code, lines, messages = compare(cluster, *words)
    assert (code, is_locked(cluster)) == ((3, True) if lines else (0, False))
    if lines:
        assert messages.endswith(" --unlock\n")
        code, again, messages = compare(cluster, *words, "--unlock")
        assert (code, len(again), is_locked(cluster)) == (0, len(lines), False)
    return lines


def lose_and_repair(theatre, play, from_feed=False, crashes=False, twice=False):
    """Restores to before `play`, repairs, and checks. Returns the restore's list and the lines."""
    cluster, folder = theatre.cluster, theatre.cluster.folder.parent / "backup"
    theatre.owed()
    with following(cluster, folder):
        await_backup(cluster, folder)
        kept = state(cluster)[0]
        play()
        (seats, owed, refunded), disputes = theatre.books(), theatre.disputes()
        takings, changes = theatre.takings(), theatre.changes()
        await_backup(cluster, folder)
    for _ in range(2 if twice else 1):
        (cluster.folder / "feed").write_text(json.dumps(changes))
        listed = restore_for_repair(cluster, folder, "--before", kept + 1)
        source = "feed" if from_feed else re.search(r"--changes (\S+json)", listed)[1]
        remaining, told = repair(cluster, "--changes", source, crashes=crashes), {}
        for line in remaining:
            if bank := re.match(r"note that the buyer's bank (has|may)", line["advice"]):
                told[line["reference"]] = {"has": "lost", "may": "open"}[bank[1]]
            else:
                assert line["advice"].startswith("set "), line
        found = theatre.books()
        assert (found[0] - seats, seats - found[0]) == (set(), set())
        assert found[1:] == (owed, refunded)
        assert theatre.takings() == takings
        found = theatre.disputes() | told
        assert {name: found.get(name, "won") for name in disputes} == disputes
        for show in theatre.shows:
            assert theatre.ask("GET", f"/events/{show}")["status"] == "on_sale"
        changes += theatre.changes()
    return listed, [line["advice"] for line in remaining]


@pytest.fixture
def theatre(tmp_path):
    with Cluster(tmp_path / "cluster", 1) as cluster:
        yield Theatre(cluster)


def test_restore_and_comparison_name_reservations_disputes_payouts_and_blocks(theatre):
    show, seats, tickets = theatre.shows[0], iter(SEATS), []

    def sell(way, count=2):
        return theatre.sell(way, show, list(itertools.islice(seats, count)))

    paid, shrunk, grown, released = (sell("reservation") for _ in range(4))
    abandoned, lost, won, handed = sell("checkout"), sell("card"), sell("card"), sell("cash")
    theatre.dispute(won, "lost")
    theatre.act(won, "cancel")

    def play():
        theatre.amend(shrunk, release_seat_ids=shrunk["seat_ids"][:1], holder={"name": "Three"},
                      tickets={shrunk["seat_ids"][1]: "child"})
        for order in (paid, shrunk):
            tickets.extend(theatre.take_money(order)["tickets"])
        theatre.amend(grown, add_seat_ids=[next(seats)])
        for order in (released, abandoned):
            theatre.release(order)
            theatre.sell("card", show, order["seat_ids"])
        sell("reservation")
        theatre.dispute(won, "won")
        for order in (lost, sell("card")):
            theatre.dispute(order, "lost")
            theatre.act(order, "cancel")
        theatre.pay_out(theatre.act(handed, "refunds", amount=500)["open_refunds"][0])
        theatre.act(handed, "cancel", seat_ids=handed["seat_ids"][:1])
        theatre.hand_over(handed)
        theatre.act(sell("cash"), "cancel")
        theatre.ask("POST", f"/events/{show}/blocks", {"seat_ids": SEATS[-2:], "blocked": True})
        theatre.ask("PUT", f"/events/{show}/allotments/fans", {"code": "SNOW"})
        theatre.ask("PATCH", f"/events/{show}", {"prices": {"S": 4500}, "name": "Hamlet II"})

    listed, lines = lose_and_repair(theatre, play)
    for words in [
        rf"order.confirmed  {paid['order_id']} .*80.00 EUR",
        rf"order.reserved  {grown['order_id']}",
        rf"order.released  {released['order_id']}", rf"ENDED UNPAID.*{abandoned['order_id']}",
        rf"lost  {lost['order_id']} .*80.00 EUR  dp_", rf"won  {won['order_id']}",
        rf"refund.succeeded  {handed['order_id']}  {handed['user_id']} .*5.00 EUR .* P\d+",
    ]:
        assert re.search(words, listed), words
    for ticket in tickets:
        theatre.ask("POST", f"/events/{show}/admissions", {"code": ticket["code"]})
    assert theatre.ask("GET", f"/events/{show}")["prices"] == {"S": 4500}
    # The seats of the orders that were sold and cancelled again are back on sale.
    seatmap = f"/events/{show}/seatmap"
    wait_until(lambda: theatre.ask("GET", seatmap)["availability"]["counts"]["blocked"] == 2)
    assert any(line.startswith("set the allotment fans again") for line in lines)


def exchange(theatre, order, way, show, seat, kind="adult"):
    old = {"order_id": order["order_id"], "seat_ids": order["seat_ids"]}
    return theatre.sell(way, show, [seat], exchange=old, user_id=order["user_id"],
                        tickets={seat: kind})


def sell_in_two_payments(theatre, seat, first="cash", second="cash"):
    """A child's ticket for 15.00 becomes an adult's for 25.00 more."""
    show = theatre.shows[0]
    child = theatre.sell(first, show, [seat], tickets={seat: "child"}, **theatre.guest())
    return exchange(theatre, child, second, show, seat)


def test_a_lost_payout_settles_only_its_own_creditors_refund(theatre):
    show = theatre.shows[0]
    theatre.act(sell_in_two_payments(theatre, SEATS[0]), "cancel")
    reserved = theatre.sell("reservation", show, SEATS[1:2])
    handed, twice = (theatre.sell("cash", show, [seat]) for seat in SEATS[2:4])
    split, shifted = (sell_in_two_payments(theatre, seat) for seat in SEATS[4:6])

    def pay_out(order, amount, reference=None):
        due = [one for one in order["open_refunds"] if one["amount"] == amount]
        theatre.pay_out(due[-1], reference)

    def play():
        # It is due only after the second comparison, and the first order owes as much.
        pay_out(theatre.act(theatre.take_money(reserved), "cancel"), 4000)
        theatre.act(handed, "refunds", amount=500)
        theatre.hand_over(handed)
        pay_out(theatre.act(handed, "refunds", amount=500), 500)
        pay_out(theatre.act(twice, "refunds", amount=300), 300, "box office: cash")
        pay_out(theatre.act(theatre.act(split, "reissue"), "cancel"), 2500)
        pay_out(theatre.act(theatre.act(shifted, "reissue"), "cancel", refund=700), 700)

    pay_out(theatre.act(twice, "refunds", amount=500), 500, "box office: cash")
    lose_and_repair(theatre, play)


@pytest.mark.slow
def test_a_lost_dispute_covers_the_refund_of_a_lost_exchange(theatre):
    order = theatre.sell("card", theatre.shows[0], SEATS[:1])

    def play():
        theatre.dispute(order, "lost")
        exchange(theatre, order, "card", theatre.shows[0], SEATS[1], "child")

    lose_and_repair(theatre, play)


@pytest.mark.slow
def test_a_waiting_list_gets_no_seats_that_a_lost_order_needs(theatre):
    show = theatre.shows[0]
    theatre.ask("POST", f"/events/{show}/blocks", {"seat_ids": SEATS[2:], "blocked": True})
    orders = [theatre.sell("cash", show, [seat]) for seat in SEATS[:2]]
    theatre.ask("PUT", f"/events/{show}/wishes", {"state": "open"})
    wishes = [
        theatre.ask("POST", f"/events/{show}/wishes", {"user_id": user, "pick": {"quantity": 1}})
        for user in ("paul", "olga", "yan")]

    def read(wish):
        return theatre.ask("GET", f"/events/{show}/wishes/{wish['wish_id']}")

    def play():
        for order, wish in zip(orders, wishes, strict=False):
            theatre.act(order, "cancel")
            hold = wait_until(lambda wish=wish: read(wish).get("hold_id"))
            cash = {"method": "cash", "reference": hold, "amount": 4000, "currency": "EUR"}
            theatre.ask("POST", f"/reservations/{hold}/commit", {"paid": cash})

    lose_and_repair(theatre, play)
    assert read(wishes[2])["state"] == "waiting"


@pytest.mark.slow
def test_a_repeated_payout_keeps_its_method(theatre):
    order = theatre.act(theatre.sell("cash", theatre.shows[0], SEATS[:1]), "cancel")
    path = f"/payments/{order['open_refunds'][0]['refund_id']}/refunded"
    lose_and_repair(
        theatre, lambda: theatre.ask("POST", path, {"reference": "S-1", "method": "transfer"}))
    entries = theatre.ask("GET", "/ledger")["data"]
    assert [one["method"] for one in entries if one["reference"] == "S-1"] == ["transfer"]


@pytest.mark.slow
def test_a_refund_on_its_way_to_another_show_is_owed_once(theatre):
    order = theatre.sell("cash", theatre.shows[0], SEATS[:1])
    for step in (1, 2, 3):
        order = exchange(theatre, order, "cash", theatre.shows[step % 2], SEATS[step])
    lose_and_repair(theatre, lambda: theatre.act(order, "refunds", amount=500))


@pytest.mark.slow
def test_a_repeated_refund_goes_to_the_payment_that_it_went_to(theatre):
    orders = [sell_in_two_payments(theatre, SEATS[0], "card", "cash"),
              sell_in_two_payments(theatre, SEATS[1], "cash", "card")]
    lose_and_repair(theatre, lambda: [
        theatre.act(theatre.act(order, "reissue"), "cancel", refund=700) for order in orders])


@pytest.mark.slow
def test_comparison_doubts_only_the_lines_that_would_undo_a_change_since_the_restore(theatre):
    cluster, show = theatre.cluster, theatre.shows[0]
    shrunk, renamed, untouched = (
        theatre.sell("reservation", show, SEATS[first:first + 2]) for first in (0, 2, 4))
    handed, reissued = (theatre.sell("cash", show, [seat]) for seat in SEATS[6:8])
    backup = cluster.folder / "backup"
    run(HOLDFAST, "backup", cluster.url, "--to", backup, "--key-file", cluster.folder / "admin-key")
    theatre.release(untouched)
    theatre.act(reissued, "reissue")
    for order in (shrunk, renamed):
        theatre.amend(order, holder={"name": "Yan"})
    theatre.hand_over(handed)
    theatre.ask("PATCH", f"/events/{show}", {"prices": {"S": 4200}})
    (cluster.folder / "feed").write_text(json.dumps(theatre.changes()))
    restore_cluster(cluster, backup)
    cluster.await_ready(1)
    theatre.amend(shrunk, tickets={SEATS[0]: "child"})
    theatre.amend(renamed, holder={"name": "Zoe"})
    for order in (handed, reissued):
        theatre.hand_over(order)
    theatre.ask("PATCH", f"/events/{show}", {"prices": {"S": 4500}})
    changed = [show, *(order["order_id"] for order in (shrunk, renamed, handed, reissued))]
    code, lines, _ = compare(cluster, "--changes", "feed", "--apply", key="admin-key")
    doubted = {re.match(DOUBT, line["advice"])[1] for line in lines}
    assert (code, doubted) == (3, set(changed))
    assert theatre.read(untouched)["status"] == "failed"


def play_step(theatre, chance, moves):
    orders = theatre.orders()
    live = [order for order in orders if order["status"] in ("confirmed", "pending")]
    taken = {(order["event_id"], seat) for order in live for seat in order["seat_ids"]}

    def free(show, count):
        """Prefers the first seats, so that returned ones are sold again."""
        return chance.sample([seat for seat in SEATS if (show, seat) not in taken][:5], count)

    show, way = chance.choice(theatre.shows), chance.choice(["card", "cash", "reservation"])
    roll = chance.random()
    cards = [order for order in orders if "exchange" not in order
             and (order.get("payment") or {}).get("provider") == "simulated"]
    if len(live) < 4 or roll < 0.2 and len(live) < 12:
        return theatre.sell(way, show, free(show, chance.randint(1, 3)))
    if roll > 0.9 and (owed := theatre.owed()):
        ids = [order["order_id"] for order in orders]
        owed.sort(key=lambda refund: (ids.index(refund["order_id"]), refund["amount"]))
        return theatre.pay_out(chance.choice(owed))
    if roll > 0.83 and cards:
        return theatre.dispute(chance.choice(cards), chance.choice(["open", "lost", "lost", "won"]))
    order = chance.choice(live)
    seat, own = chance.choice(order["seat_ids"]), order["event_id"]
    name = {"holder": theatre.guest()["holder"]}
    exchange = {"exchange": {"order_id": order["order_id"], "seat_ids": [seat]},
                "user_id": order["user_id"]}
    show = show if moves else own
    (new,) = free(show, 1)
    steps = {
        "pending": [
            lambda: theatre.take_money(order), lambda: theatre.take_money(order),
            lambda: theatre.release(order), lambda: theatre.amend(order, **name),
            lambda: theatre.amend(order, release_seat_ids=[seat]),
            lambda: theatre.amend(order, add_seat_ids=free(own, 1)),
            lambda: theatre.amend(order, tickets={seat: "child"}),
        ],
        "confirmed": [
            lambda: theatre.act(order, "cancel"),
            lambda: theatre.act(order, "cancel", seat_ids=[seat]),
            lambda: theatre.act(order, "cancel", seat_ids=[seat], refund=700),
            lambda: theatre.act(order, "refunds", amount=chance.choice([300, 500])),
            lambda: theatre.hand_over(order), lambda: theatre.hand_over(order, **name),
            lambda: theatre.act(order, "reissue", **chance.choice([{}, theatre.guest()])),
            lambda: theatre.sell(chance.choice(["card", "cash"]), show, [new], **exchange,
                                 tickets={new: chance.choice(["adult", "child"])}),
        ],
    }
    return chance.choice(steps[order["status"]])()


@pytest.mark.parametrize(
    "seed", [1, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(2, 41))])
def test_everybody_has_their_seats_or_their_money_after_a_random_restore(theatre, seed):
    chance = random.Random(seed)

    def play():
        for _ in range(chance.randint(20, 40 if seed == 1 else 100)):
            with contextlib.suppress(Problem):
                # A move to another show takes several steps, so its sale depends on timing.
                play_step(theatre, chance, moves=seed > 1)

    play()
    lose_and_repair(
        theatre, play, from_feed=seed % 2 == 0, crashes=seed % 5 == 0, twice=seed % 4 == 0)
