"""Following what `holdfast reconcile` and the manual say, and the commands that record money."""

import itertools
import json
import os
import re
import subprocess
from collections import Counter

import pytest
from box_office import status as status_of
from calls import rows
from cluster import ROOT, wait_until
from commands import PROGRAMS
from new_cluster import NewCluster

MANUAL = ROOT / "Sources/Documentation"
HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
OWN = "reference,amount,currency,refund_of,status"
STRIPE = "id,Amount,Amount Refunded,Currency,Status,PaymentIntent ID,Disputed Amount,Dispute Status"
RAZORPAY = "id,amount,currency,status,order_id,amount_refunded"
numbers = itertools.count(1)


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


class Books:
    """One show's sales, and a terminal with the administrator's key. A seat costs 40.00."""

    def __init__(self, admin, seller, event, folder, url):
        self.admin, self.seller, self.event = admin, seller, event
        self.folder, self.url = folder, url
        self.seats, self.options = itertools.count(1), ""
        self.charge = f"pi_{next(numbers)}"

    def post(self, path, by=None, **body):
        key = None if "idempotency_key" in body else f"k{next(numbers)}"
        return (by or self.seller).call("POST", path, body, key=key).json

    def commit(self, by=None, **payment):
        name = f"h{next(numbers)}"
        hold = (by or self.seller).hold(
            self.event, key=name, user_id=name, seat_ids=[f"S-A-{next(self.seats)}"])["hold_id"]
        return self.post(f"/reservations/{hold}/commit", by, idempotency_key=name, **payment)

    def report(self, order, **fields):
        charge = {"reference": self.charge, "method": "stripe", "refund_if_unused": True}
        path = f"/payments/{order['payment']['payment_id']}"
        return self.post(path, status="succeeded", **charge | fields)

    def sell(self, **fields):
        return self.report(self.commit(paying={}), **fields)

    def sell_by_card(self, token="tok_visa"):
        """Holdfast's own provider takes this money."""
        order = self.commit(payment_token=token)
        wait_until(lambda: self.read(order)["status"] == "confirmed")
        self.charge = self.read(order)["payments"][0]["reference"]
        return order

    def exchange(self, order, event=None, **payment):
        """Exchanges the seat S-A-1 for S-A-9."""
        name = f"h{next(numbers)}"
        hold = self.post(
            f"/events/{event or self.event}/reservations", client_reservation_id=name,
            user_id=order["user_id"], seat_ids=["S-A-9"],
            exchange={"order_id": order["order_id"], "seat_ids": ["S-A-1"]})["hold_id"]
        return self.post(f"/reservations/{hold}/commit", idempotency_key=name, **payment)

    def read(self, order):
        return self.admin.order(order["order_id"])

    def refund(self, order, amount):
        answer = self.post(f"/orders/{order['order_id']}/refunds", self.admin, amount=amount)
        return answer["open_refunds"][-1]["refund_id"]

    def payout(self, refund, status, reference="re_1"):
        self.post(f"/payments/{refund}/payout", status=status, reference=reference)

    def fail_last_payout(self, refund):
        """Sends what the page's "Mark as failed" sends."""
        self.post(f"/payments/{refund}/payout", self.admin, status="failed",
                  reference=self.ledger()[-1]["reference"])

    def dispute(self, order, status, amount=4000):
        self.post(f"/payments/{order['payment']['payment_id']}/disputes",
                  reference="dp_1", status=status, amount=amount)

    def ledger(self):
        return [row for row in rows(self.admin, "/ledger") if row["event_id"] == self.event]

    def sums(self):
        """The show's takings, and what it owes."""
        owed = [row for row in rows(self.admin, "/ledger/owed") if row["event_id"] == self.event]
        return sum(row["amount"] for row in self.ledger()), sum(row["amount"] for row in owed)

    def type(self, command, code=0, **placeholders):
        for word, value in placeholders.items():
            command = re.sub(rf"\b{word}\b", value, command)
        variables = {"HOLDFAST_URL": self.url, "HOLDFAST_KEY_FILE": "admin-key",
                     "PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
        done = subprocess.run(
            ["bash", "-ec", command], cwd=self.folder, env=os.environ | variables, input="",
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        assert done.returncode == code, f"{command}\n{done.stdout}"
        return done.stdout

    def export(self, *lines):
        """`$` stands for the charge's id."""
        (self.folder / "payments.csv").write_text("\n".join(lines).replace("$", self.charge))

    def line(self, words):
        """Returns the only line, which must have these words."""
        (line,) = self.type(f"holdfast reconcile payments.csv {self.options}", 3).splitlines()
        assert words in line
        return line

    def follow(self, words, choice=0, **placeholders):
        """Runs one of the commands in the only line."""
        commands = re.findall("`(.*?)`", line := self.line(words))
        assert commands, line
        self.type(commands[choice], **placeholders)

    def assert_settled(self, takings, owed=0):
        assert self.type(f"holdfast reconcile payments.csv {self.options}") == ""
        assert self.sums() == (takings, owed)


@pytest.fixture
def books(cluster):
    name = f"shop-{next(numbers)}"
    seller = cluster.client(cluster.ask("POST", "/keys", {"name": name, "role": "seller"})["key"])
    event = cluster.make_event(name, HALL, {"S": 4000})
    books = Books(cluster.client(), seller, event, cluster.folder, cluster.url)
    books.options = f"--seller {name}"
    return books


def blocks(page):
    return re.findall(r"(?s)```sh\n(.*?)\n *```", page)


# The manual

def test_each_command_of_the_guide_works_with_the_keys_of_a_new_cluster(tmp_path):
    first, selections, period, record, statuses = blocks(
        (MANUAL / "Guides/Reconcile.md").read_text())
    by_provider, *by_shop = selections.splitlines()
    with NewCluster(tmp_path, "--payments", "simulated") as cluster, cluster.running_provider():
        cluster.start({'"simulated"': '"stripe"'})
        books = Books(cluster.client("admin"), cluster.client("seller"),
                      cluster.make_event(prices={"*": 4000}), cluster.folder, cluster.nodes[0])
        order = books.sell()
        books.export(OWN, "$,40,EUR,", "tr_1,40,EUR,,expired")
        assert books.type(statuses) == ""
        books.export(OWN)
        assert "missing from the file" in books.type(first, 3)
        books.export(OWN, "$,40,EUR,", "re_1,5,EUR,$")
        books.type(record.replace("46DS-9KQ2", order["number"]),
                   PAYMENT_ID=order["payment"]["payment_id"])
        assert books.type(first) == ""

        for method in ("card", "transfer", "cash"):
            paid = {"method": method, "reference": method, "amount": 4000, "currency": "EUR"}
            books.commit(books.admin, paid=paid)
        assert [books.type(command) for command in by_shop] == ["", ""]
        books.export(OWN)
        assert [books.type(command, 3).count("\n") for command in by_shop] == [1, 1]

        order = books.sell_by_card()
        assert books.type(by_provider, 3).count("\n") == 1
        books.export(STRIPE, "ch_1,40,0,eur,Paid,$")
        assert books.type(by_provider) == books.type(period) == ""
        books.options = "--provider stripe"
        books.assert_settled(5 * 4000 - 500)


def test_a_name_that_no_payment_has_narrows_nothing(books):
    books.sell()
    books.export(OWN)
    for column in ("provider", "method", "seller"):
        text = books.type(f"holdfast reconcile payments.csv --{column} shopp", 3)
        assert f"no payment has a {column} named shopp" in text and f"{books.charge} (" in text


@pytest.mark.parametrize("is_same_money", [True, False])
def test_the_runbook_settles_a_payment_that_may_be_recorded_twice(books, is_same_money):
    runbook = (MANUAL / "Operations/Runbook/Payments.md").read_text()
    recipes = blocks(runbook.split("## One payment, recorded twice")[1])
    order = books.commit(paying={})
    books.type(f"holdfast order paid {order['order_id']} 40.00 --method card")
    (refund,) = books.report(order)["open_refunds"]
    assert refund["waits_for"] == "review"
    # Staff first choose wrongly.
    for choice in (not is_same_money, is_same_money):
        books.type(recipes[choice].replace("http://NODE:8101", books.url),
                   REFUND_ID=refund["refund_id"], AMOUNT="40.00")
        if choice != is_same_money:
            books.fail_last_payout(refund["refund_id"])
    books.export(STRIPE, f"ch_1,40,{0 if is_same_money else 40},eur,Paid,$")
    books.assert_settled(4000)
    if is_same_money:
        books.export(STRIPE, "ch_1,40,5,eur,Paid,$")
        books.follow("provider has less")
        books.assert_settled(3500)


def test_the_runbook_records_the_payout_of_a_refund_that_the_provider_has_failed(books):
    runbook = (MANUAL / "Operations/Runbook/Payments.md").read_text()
    recipe = blocks(runbook.split("## Refunds due")[1])[0].replace("http://NODE:8101", books.url)
    books.type(recipe, REFUND_ID=fail_a_refund(books), AMOUNT="5.00")
    books.export(STRIPE, "ch_1,40,0,eur,Paid,$")
    books.assert_settled(3500)


def fail_a_refund(books):
    order = books.sell_by_card("tok_refund_fails")
    books.post(f"/orders/{order['order_id']}/refunds", amount=500)
    return wait_until(lambda: [one["refund_id"] for one in books.read(order).get("open_refunds", [])
                               if one["waits_for"] == "payout"])[0]


# Each kind of line

def test_a_lost_report_is_recorded_under_the_id_that_the_shop_reports(books):
    books.sell(reference="pi_other")
    order = books.commit(paying={})
    books.export(STRIPE, "ch_0,40,0,eur,Paid,pi_other", "ch_1,40,0,eur,Paid,$")
    books.follow("unknown to the ledger", ORDER=order["number"])
    books.report(order)
    books.assert_settled(8000)


def test_a_charge_is_matched_once_the_shop_reports_what_staff_have_recorded(books):
    order = books.sell(reference=None, refund_if_unused=None)
    books.export(STRIPE, "ch_1,40,0,eur,Paid,$")
    books.line("send its notice to your shop again")
    books.report(order)
    books.assert_settled(4000)
    books.export(STRIPE)
    books.line("missing from the file")


@pytest.mark.slow
def test_a_charge_that_staff_have_recorded_under_their_own_reference_is_not_recorded_again(books):
    books.sell(reference=f"R-{books.charge}")
    books.export(STRIPE, "ch_1,40,0,eur,Paid,$")
    assert "put that in the file" in books.type("holdfast reconcile payments.csv", 3)
    books.export(STRIPE, "ch_1,40,0,eur,Paid,R-$")
    books.assert_settled(4000)


def test_a_failed_debit_is_recorded_as_a_loss_and_never_refunded(books):
    order = books.sell()
    books.export(OWN, "$,40,EUR,,failed")
    books.follow("missing from the file")
    books.type(f"holdfast order cancel {order['number']} --yes")
    books.assert_settled(0)


def test_a_sale_in_the_wrong_currency_is_undone(books):
    books.sell()
    books.export(OWN, "$,40,USD,")
    books.follow("currencies differ")
    books.export(OWN, "$,40,USD,", "re_1,40,USD,$")
    books.assert_settled(0)


def test_only_what_the_file_proves_as_overcharged_is_refunded(books):
    order = books.sell()
    books.export(OWN, "$,45,EUR,")
    books.line("charged 5.00 more than the ledger has")
    books.export(OWN, "$,45,EUR,", "re_0,5,EUR,$")
    books.assert_settled(4000)
    refund = books.refund(order, 700)
    books.payout(refund, "succeeded")
    assert "refund it" not in books.line('press "Mark as failed"')
    books.fail_last_payout(refund)
    books.assert_settled(4000, owed=700)


def test_equal_refunds_from_the_dashboard_are_each_recorded_also_after_a_reissue(books):
    order = books.sell()
    for refunded in (5, 10, 15):
        if refunded == 15:
            books.post(f"/orders/{order['order_id']}/reissue")
        books.export(STRIPE, f"ch_1,40,{refunded},eur,Paid,$")
        books.follow("provider has less")
        books.assert_settled(4000 - 100 * refunded)


@pytest.mark.slow_except("7-3300-300")
@pytest.mark.parametrize(("refunded", "takings", "owed"), [
    (7, 3300, 300), (10, 3000, 0), (12, 2800, 0), (1, 3000, 0)])
def test_a_refund_from_the_dashboard_closes_due_refunds(books, refunded, takings, owed):
    order = books.sell()
    books.refund(order, 300)
    books.payout(books.refund(order, 700), "failed")
    books.export(STRIPE, f"ch_1,40,{refunded},eur,Paid,$")
    books.follow("refund that there too" if refunded == 1 else "pay nothing")
    books.export(STRIPE, f"ch_1,40,{40 - takings // 100},eur,Paid,$")
    books.assert_settled(takings, owed)


def upgrade(books, cluster, is_move=False):
    """A charge of 40.00 buys a seat, and 20.00 in cash pay for a better one."""
    prices = {"S": 4000, "S-A-9": 6000}
    books.event = cluster.make_event(f"Upgrade {next(numbers)}", HALL, prices)
    order = books.sell()
    other = cluster.make_event(f"Other {next(numbers)}", HALL, prices) if is_move else None
    cash = {"method": "cash", "reference": "till-1", "amount": 2000, "currency": "EUR"}
    new = books.exchange(order, other, paid=cash)
    wait_until(lambda: "moved_to" in books.read(order))
    return order, new


@pytest.mark.slow_except("False-None")
@pytest.mark.parametrize(("is_move", "kept"), [(False, None), (False, 50), (True, None)])
def test_a_refund_from_the_dashboard_stays_on_its_charge_after_an_upgrade(
        books, cluster, is_move, kept):
    order, new = upgrade(books, cluster, is_move)
    if kept:
        books.type(f"holdfast order cancel {new['number']} --refund {60 - kept} --yes\n"
                   f"holdfast order payout {new['number']} {60 - kept}")
    for refunded in (30, 40):
        books.export(STRIPE, f"ch_1,40,{refunded},eur,Paid,$,,")
        books.follow("provider has less")
        assert books.type(f"holdfast reconcile payments.csv {books.options}") == ""
        assert books.sums()[1] == 0
    charge = order["payment"]["payment_id"]
    assert sum(row["amount"] for row in books.ledger() if row["payment_id"] == charge) == 0


@pytest.mark.slow
def test_a_refund_takes_no_more_than_the_payment_that_it_names_holds(books, cluster):
    order, new = upgrade(books, cluster)
    charge, cash = (one["payment"]["payment_id"] for one in (order, new))
    foreign = books.sell(reference="pi_foreign")["payment"]["payment_id"]
    command = f"holdfast order refund {new['number']}"
    for payment, held in ((charge, 4000), (cash, 2000), (foreign, 0)):
        assert f"at most {held}" in books.type(f"{command} 40.01 --payment {payment}", 1)
    assert "payment_id" in books.type(f"{command} 5 --payment pi_1", 1)
    books.type(f"{command} 5 --payment {charge} --key k")
    assert "already used" in books.type(f"{command} 5 --payment {cash} --key k", 1)
    books.type(f"{command} 20 --payment {cash}\nholdfast order cancel {new['number']} --yes")
    owed = [(one["payment_id"], one["amount"]) for one in rows(books.admin, "/ledger/owed")
            if one["event_id"] == books.event]
    assert sorted(owed) == sorted([(charge, 500), (cash, 2000), (charge, 3500)])


@pytest.mark.slow
@pytest.mark.parametrize(("refunded", "lost"), [(5, 35), (30, 10)])
def test_a_refund_from_the_dashboard_is_recorded_after_a_chargeback(books, refunded, lost):
    order = books.sell()
    books.export(STRIPE, f"ch_1,40,{refunded},eur,Paid,$,{lost},lost")
    books.follow("have lost", DISPUTE_ID="dp_1")
    books.follow("provider has less")
    books.assert_settled(0)
    books.dispute(order, "won", 100 * lost)
    assert books.sums() == (100 * lost, 0)


@pytest.mark.slow
def test_a_refund_from_the_dashboard_leaves_a_second_charges_refund_open(books):
    books.report(books.sell(), reference="pi_second")
    books.export(STRIPE, "ch_1,40,40,eur,Refunded,$,,", "ch_2,40,0,eur,Paid,pi_second,,")
    books.follow("provider has less")
    books.assert_settled(4000, owed=4000)


@pytest.mark.slow
@pytest.mark.parametrize("staff_method", ["cash", "card", None])
def test_a_lost_report_of_money_that_buys_nothing_makes_it_due(books, staff_method):
    books.sell(reference=f"{books.charge}b")
    order = books.commit(paying={})
    if staff_method:
        books.type(f"holdfast order paid {order['number']} 40 --method {staff_method}")
    else:
        books.type(f"holdfast order release {order['number']}")
        books.seller.hold(books.event, key="rival", user_id="rival", seat_ids=["S-A-2"])
    books.export(STRIPE, "ch_0,40,0,eur,Paid,$b", "ch_1,40,0,eur,Paid,$")
    books.follow("unknown to the ledger", ORDER=order["number"])
    for _ in range(2):
        books.assert_settled(12000 if staff_method else 8000, owed=4000)
        books.report(order)


@pytest.mark.slow
@pytest.mark.parametrize("outcome", ["won", "lost"])
def test_the_runbook_settles_a_disputed_payment_that_was_recorded_twice(books, outcome):
    runbook = (MANUAL / "Operations/Runbook/Payments.md").read_text()
    _, same_money, loss = blocks(runbook.split("## One payment, recorded twice")[1])[:3]
    order = books.commit(paying={})
    books.type(f"holdfast order paid {order['order_id']} 40.00 --method card")
    (refund,) = books.report(order)["open_refunds"]
    payment = order["payment"]["payment_id"]

    def notify(status):
        books.post(f"/payments/{payment}/disputes", reference="dp_1", status=status, amount=4000,
                   payment_reference=books.charge)

    def follow(recipe, code=0):
        books.type(recipe.replace("http://NODE:8101", books.url), code, AMOUNT="40.00",
                   REFUND_ID=refund["refund_id"], ORDER_ID=order["order_id"], PAYMENT_ID=payment,
                   DISPUTE_ID="dp_1")

    notify("open")
    follow(same_money, 1)
    notify(outcome)
    follow(same_money if outcome == "won" else loss)
    for late in ("open", "lost"):
        notify(late)
    books.export(STRIPE, f"ch_1,40,0,eur,Paid,$,40,{outcome}")
    books.assert_settled(4000 if outcome == "won" else 0)
    assert "disputed" not in books.read(order)


def test_a_refund_from_the_dashboard_of_holdfasts_provider_is_never_made_due(books):
    order = books.sell_by_card()
    books.export(STRIPE, "ch_1,40,40,eur,Refunded,$")
    books.follow("pay nothing")
    assert (books.read(order)["status"], books.read(order)["refunded"]) == ("confirmed", 4000)
    assert books.sums() == (0, 0)


@pytest.mark.slow
def test_razorpays_fee_or_offer_gets_no_line_but_a_refund_does(tmp_path):
    with NewCluster(tmp_path, "--payments", "simulated") as cluster, cluster.running_provider():
        cluster.start({'"simulated"': '"razorpay"'})
        books = Books(cluster.client("admin"), cluster.client("seller"),
                      cluster.make_event(prices={"*": 4000}), cluster.folder, cluster.nodes[0])
        books.sell_by_card()
        for charged in (41, 36):
            books.export(OWN, f"$,{charged},EUR,")
            books.assert_settled(4000)
        books.export(OWN, "$,36,EUR,", "re_1,5,EUR,$")
        books.line("provider has less")


def test_a_failed_refund_of_holdfasts_provider_can_be_made_in_the_dashboard(books):
    fail_a_refund(books)
    books.export(STRIPE, "ch_1,40,5,eur,Paid,$")
    books.follow("pay nothing")
    books.assert_settled(3500)


@pytest.mark.parametrize("sell", [Books.sell, Books.sell_by_card])
def test_a_dispute_is_recorded_as_lost_and_then_as_won(books, sell):
    sell(books)
    for status, words, takings in [("lost", "have lost", 1000), ("won", "have won", 4000)]:
        books.export(STRIPE, f"ch_1,40,0,eur,Paid,$,30,{status}")
        books.follow(words, DISPUTE_ID="dp_1", SECRET_FILE="webhook-secret")
        books.assert_settled(takings)


@pytest.mark.slow_except("won-0-4000")
@pytest.mark.parametrize(("status", "choice", "takings"), [
    ("won", 0, 4000), ("warning_closed", 0, 4000), ("lost", 0, 0),
    ("prevented", 0, 4000), ("prevented", 1, 0)])
def test_a_dispute_that_has_ended_only_in_the_file_is_closed(books, status, choice, takings):
    order = books.sell()
    books.dispute(order, "open")
    books.export(STRIPE, "ch_1,40,0,eur,Paid,$,40,under_review")
    books.assert_settled(4000)
    books.export(STRIPE, f"ch_1,40,0,eur,Paid,$,40,{status}")
    books.follow("dispute", choice)
    books.assert_settled(takings)
    assert "disputed" not in books.read(order)


def test_a_chargeback_in_our_own_columns_is_recorded_and_won_back(books):
    books.sell()
    books.export(OWN, "$,40,EUR,", "cb_1,40,EUR,$")
    books.follow("If it is a chargeback", DISPUTE_ID="cb_1")
    books.assert_settled(0)
    books.export(OWN, "$,40,EUR,")
    books.follow("lacks a chargeback")
    books.assert_settled(4000)


@pytest.mark.slow
def test_too_small_a_charge_is_recorded_as_a_lower_price(books):
    books.sell()
    books.export(OWN, "$,0.40,EUR,")
    books.follow("never charged", 1)
    books.assert_settled(40)


@pytest.mark.slow
def test_a_buyer_who_was_paid_twice_is_recorded_as_a_loss(books):
    order = books.sell()
    books.type(f"holdfast order cancel {order['number']} --yes\n"
               f"holdfast order payout {order['number']} 40 --method cash")
    books.export(OWN, "$,40,EUR,", "re_1,40,EUR,$")
    books.follow("provider has less", DISPUTE_ID="re_1")
    books.assert_settled(-4000)


@pytest.mark.slow
def test_a_payment_without_a_reference_is_matched_by_its_id_in_the_file(books):
    order = books.sell(reference=None, refund_if_unused=None)
    books.export(OWN, f"{order['payment']['payment_id']},40,EUR,")
    books.assert_settled(4000)


@pytest.mark.slow
def test_a_refund_from_the_dashboard_is_recorded_after_a_move_to_another_show(books, cluster):
    exchange = {"order_id": books.sell()["order_id"], "seat_ids": ["S-A-1"]}
    other = cluster.make_event("Other", HALL, {"S": 4000})
    hold = books.post(f"/events/{other}/reservations", client_reservation_id="move",
                      user_id=books.read(exchange)["user_id"], seat_ids=["S-A-1"],
                      exchange=exchange)
    books.post(f"/reservations/{hold['hold_id']}/commit", idempotency_key="move")
    wait_until(lambda: "moved_to" in books.read(exchange))
    books.export(STRIPE, "ch_1,40,5,eur,Paid,$")
    books.follow("provider has less")
    books.assert_settled(3500)


@pytest.mark.slow
def test_lines_of_an_archived_show_are_settled(start_cluster):
    cluster = start_cluster(node_count=1)
    cluster.reconfigure('"data_dir"', '"archive_after_days": 0, "data_dir"')
    event = cluster.make_event("Past", HALL, {"S": 4000})
    books = Books(cluster.client(), cluster.client(), event, cluster.folder, cluster.url)
    books.dispute(books.sell(), "open")
    cluster.ask("PATCH", f"/events/{event}", {"starts_at": "2020-01-01T20:00:00Z"})
    wait_until(lambda: status_of(lambda: books.admin.seat_map(event)) == 410)
    books.export(STRIPE, "ch_1,40,0,eur,Paid,$,40,won")
    books.follow("dispute has ended")
    books.export(STRIPE, "ch_1,40,5,eur,Paid,$,40,won")
    books.follow("provider has less")
    books.assert_settled(3500)


@pytest.mark.slow
def test_one_charge_for_several_orders_is_settled_by_their_shares(books):
    orders = [books.sell() for _ in range(3)]
    books.export(STRIPE, "ch_1,120,5,eur,Paid,$")
    books.follow("provider has less", ORDER=orders[1]["number"], SHARE="5.00",
                 PAYMENT=orders[1]["payment"]["payment_id"])
    books.export(STRIPE, "ch_1,120,5,eur,Paid,$,115,lost")
    books.follow("have lost", DISPUTE_ID="dp_1")
    books.assert_settled(0)


def test_an_export_that_cannot_show_a_chargeback_is_compared_without_it(books):
    books.charge = f"order_{next(numbers)}"
    books.dispute(books.sell(), "lost", 3000)
    for export in [(RAZORPAY, "pay_1,40,EUR,captured,$,0"),
                   (STRIPE, "ch_1,40,0,eur,Paid,$,30,prevented"),
                   (STRIPE, "ch_1,40,30,eur,Paid,$,30,prevented")]:
        books.export(*export)
        books.assert_settled(1000)
    books.export(RAZORPAY, "pay_1,40,EUR,captured,$,5")
    books.line("provider 35.00 EUR, ledger 40.00 EUR")


@pytest.mark.parametrize(("export", "column"), [
    (("id,Amount,Amount Refunded,Currency,PaymentIntent ID", "ch_1,40,0,eur,$"), "Dispute Status"),
    (("id,amount,currency,status,order_id", "pay_1,40,EUR,captured,$"), "Amount Refunded")])
def test_an_export_without_the_columns_for_lost_money_is_no_agreement(books, export, column):
    books.charge = f"order_{next(numbers)}"
    books.sell()
    books.export(*export)
    books.line(f"lacks {column}; export all columns")


@pytest.mark.parametrize(("export", "choice"), [
    ((OWN, "$,40,EUR,,Charged back"), 0), ((OWN, "$,40,EUR,", "tr_1,40,EUR,,expired"), 1),
    ((OWN, "$,40,EUR,", "re_1,5,EUR,$,pending"), 1), ((STRIPE, "ch_1,40,0,eur,Bezahlt,$"), 0),
    ((STRIPE, "ch_1,40,0,eur,Paid,$,40,gewonnen"), 0)])
def test_an_unknown_status_gets_a_line_until_an_option_explains_it(books, export, choice):
    books.sell()
    books.export(*export)
    books.options += " " + re.findall("`(.*?)`", books.line("isn't known"))[choice]
    books.assert_settled(4000)


def test_a_row_without_an_id_stops_neither_the_comparison_nor_the_repair(books):
    books.sell()
    for export in [(OWN, ",40,EUR,", "$,40,EUR,"),
                   (f"{STRIPE},holdfast_attempt (metadata)", ",40,0,eur,Paid", "ch_1,40,0,eur,,$")]:
        books.export(*export)
        warning = "warning: payments.csv, line 2 has no id, and isn't compared\n"
        assert books.type(f"holdfast reconcile payments.csv {books.options}", 3) == warning
        text = books.type("holdfast order compare payments.csv")
        assert warning in text and "0 lines need your attention" in text


def test_the_repair_closes_no_refund_whose_status_it_does_not_know(books):
    books.refund(books.sell(), 500)
    books.export(OWN, "$,40,EUR,", "re_1,5,EUR,$,queued")
    repair = "holdfast order compare payments.csv --apply"
    assert "status queued isn't known" in books.type(repair, 3)
    assert books.sums() == (4000, 500)
    assert "holdfast order payout" in books.type(f"{repair} --status queued=arrived", 3)


# The commands

def test_a_payout_needs_one_refund_and_the_amount_that_is_owed(books):
    order = books.sell()
    command = f"holdfast order payout {order['number']}"
    assert "no open refund" in books.type(f"{command} 5.00", 1)
    first, second = books.refund(order, 500), books.refund(order, 700)
    text = books.type(f"{command} 5.00", 1)
    assert first in text and second in text
    assert "5.00 EUR is owed" in books.type(f"holdfast order payout {first} 7.00", 1)
    books.type(f"holdfast order payout {first} 5.00 --method cash --reference R-1")
    assert "recorded already" in books.type(f"holdfast order payout {first} 5.00", 1)
    assert json.loads(books.type(f"{command} 7 --json"))["refund_owed"] == 0
    books.fail_last_payout(second)
    books.type(f"{command} 7")
    payouts = [row for row in books.ledger() if row["type"] == "payout"]
    assert Counter((row["amount"], row["method"]) for row in payouts) == {
        (-500, "cash"): 1, (-700, "stripe"): 2}
    assert payouts[0]["reference"] == "R-1"


def test_no_payout_is_recorded_beside_one_that_is_under_way(books):
    order = books.sell()
    books.payout(books.refund(order, 500), "pending")
    assert "Pay nothing" in books.type(f"holdfast order payout {order['order_id']} 5", 1)
    order = books.sell_by_card("tok_refund_slow_600000")
    books.refund(order, 500)
    assert "provider still" in books.type(f"holdfast order payout {order['order_id']} 5", 1)


@pytest.mark.parametrize("sell", [Books.sell, Books.sell_by_card])
def test_a_second_chargeback_needs_a_new_reference(books, sell):
    order = sell(books)
    command = (f"holdfast order dispute {order['order_id']} {order['payment']['payment_id']} "
               "--secret-file webhook-secret")
    for status in ("lost", "won", "won"):
        assert "warning" not in books.type(f"{command} dp_1 {status} 40")
    assert "needs a new reference" in books.type(f"{command} dp_1 lost 40", 1)
    assert "needs a new reference" in books.type(f"{command} dp_1 open 40")
    books.type(f"{command} dp_1-2 lost 40")
    assert books.sums() == (0, 0)


def test_the_commands_say_what_is_odd_about_money(books):
    order = books.sell()
    assert "paid already" in books.type(
        f"holdfast order paid {order['order_id']} 40 --reference R-1", 1)
    assert "warning: the dispute's amount is above" in books.type(
        f"holdfast order dispute {order['order_id']} {order['payment']['payment_id']} dp_1 lost 50")
