"""A seller passes on what their own provider says, to the nodes that `new-cluster` sets up."""

import uuid
from urllib.request import urlopen

import pytest
from calls import read, refused, rows
from cluster import wait_until
from commands import HOLDFAST, run
from dev import DAY, HOUR, dev_node
from holdfast import Client
from new_cluster import NewCluster, commit, hold


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("own"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


class Sale:
    """A checkout of 10.00 that has begun."""

    def __init__(self, cluster, held=None):
        self.cluster, self.seller = cluster, cluster.client("seller")
        self.held = held or hold(cluster, cluster.make_event(), 1)
        begun = commit(cluster, "seller", self.held, paying={})[1]
        self.event, self.payment = self.held["event_id"], begun["payment_id"]
        self.order = f"/orders/{begun['order_id']}"

    def report(self, path, by=None, **body):
        return (by or self.seller).call("POST", f"/payments/{path}", body).json

    def charge(self, reference, **fields):
        fields = {"refund_if_unused": True, "method": "card"} | fields
        return self.report(self.payment, status="succeeded", reference=reference, **fields)

    def dispute(self, status, amount=1000, **fields):
        self.report(f"{self.payment}/disputes", reference="dp", status=status, amount=amount,
                    **fields)

    def payout(self, refund, status, reference="re_1", **fields):
        return self.report(f"{refund}/payout", status=status, reference=reference, **fields)

    def abandon(self):
        self.report(self.payment, status="failed")
        self.seller.call("DELETE", f"/reservations/{self.held['hold_id']}")
        hold(self.cluster, self.event, 1)

    def refund(self, amount=1000):
        self.charge("pi_1")
        order = self.seller.call("POST", f"{self.order}/refunds", {"amount": amount},
                                 key=uuid.uuid4().hex).json
        return order["open_refunds"][-1]["refund_id"]

    def listed(self, path, *fields):
        return [tuple(map(row.get, fields)) for row in rows(self.cluster.client("admin"), path)
                if row["event_id"] == self.event]

    def owed(self, field="amount"):
        return self.listed("/ledger/owed", "waits_for", field)

    def ledger(self):
        return self.listed("/ledger", "type", "amount")


def test_a_refund_that_comes_back_is_owed_again_and_can_be_paid_by_transfer(own):
    sale = Sale(own)
    refund = sale.refund()
    cursor = read(sale.seller, "/changes?after=latest")["next"]
    assert sale.payout(refund, "pending") == {
        "refund_id": refund, "amount": 1000, "currency": "EUR", "status": "pending",
        "other_payouts": 0}
    assert sale.owed("payout_reference") == [("provider", "re_1")]
    with refused("refund_paid"):
        sale.report(f"{refund}/refunded", reference="by hand")
    sale.payout(refund, "succeeded")
    assert sale.owed() == []
    sale.payout(refund, "failed")

    own.client("admin").call("POST", "/cluster/flush")
    own.start()
    assert sale.owed() == [("review", 1000)]
    with refused("refund_paid"):
        sale.report(f"{refund}/refunded", reference="re_1")
    sale.report(f"{refund}/refunded", reference="by hand", method="transfer")
    assert sale.payout(refund, "succeeded")["status"] == "failed"
    assert sale.listed("/ledger", "type", "amount", "method") == [
        ("payment", 1000, "card"), ("payout", -1000, "card"), ("refund_returned", 1000, "card"),
        ("payout", -1000, "transfer")]
    payouts = read(sale.seller, f"{sale.order}?expand=history")["payouts"]
    assert [payout["reference"] for payout in payouts] == ["by hand"]
    changes = read(sale.seller, f"/changes?after={cursor}")["data"]
    assert [change["type"] for change in changes] == [
        "refund.succeeded", "refund.failed", "refund.succeeded"]


def test_the_files_stay_sound_when_a_failed_payout_is_tried_again(tmp_path):
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        cluster.start()
        sale = Sale(cluster)
        refund = sale.refund()
        for status, shown in (("failed", "failed"), ("pending", "due")):
            sale.payout(refund, status, reference=status)
            assert rows(cluster.client("admin"), f"/events/{sale.event}/payments")[-1][
                "status"] == shown
            cluster.client("admin", cluster.nodes[0]).call("POST", "/cluster/flush")
        cluster.processes.close()
        run(HOLDFAST, "verify", next(cluster.folder.glob("node-1/**/identity")).parent)


def test_a_chargeback_covers_other_refunds_before_a_pending_payout(own):
    sale = Sale(own)
    refund = sale.refund(300)
    sale.payout(refund, "pending")
    sale.dispute("lost", 700)
    sale.refund(700)
    assert sale.owed() == [("provider", 300)]
    sale.dispute("won", 700)
    assert sale.owed() == [("provider", 300), ("payout", 700)]
    assert sale.payout(refund, "succeeded")["amount"] == 300


def test_other_payouts_count_only_what_the_provider_has_seen(own):
    sale = Sale(own)
    sale.payout(sale.refund(1), "pending")
    sale.payout(sale.refund(2), "succeeded")
    sale.payout(sale.refund(4), "succeeded", method="cash")
    sale.payout(sale.refund(8), "failed")
    assert sale.payout(sale.refund(16), "pending")["other_payouts"] == 3


def test_a_lost_chargeback_is_not_refunded_again(own):
    sale = Sale(own)
    refund = sale.refund()
    sale.dispute("open")
    with refused("payment_disputed"):
        sale.payout(refund, "pending")
    for status in ("lost", "open", "lost"):
        sale.dispute(status)
    assert (sale.owed(), sale.ledger()) == ([], [("payment", 1000), ("dispute_lost", -1000)])
    sale.dispute("won")
    assert sale.owed() == [("payout", 1000)]


def test_money_for_a_taken_seat_is_owed_unless_it_was_refused_before(own):
    sale = Sale(own)
    sale.abandon()
    for flag in (False, True):
        with refused("seats_unavailable"):
            sale.charge("pi_1", refund_if_unused=flag)
    assert [sale.charge("pi_2")["status"] for _ in range(2)] == ["failed"] * 2
    assert sale.owed("payment_reference") == [("payout", "pi_2")]
    assert sale.ledger() == [("payment", 1000)]


def test_money_for_a_cancelled_show_books_no_seats(own):
    sale = Sale(own)
    own.client("admin").call("PATCH", f"/events/{sale.event}", {"status": "cancelled"})
    assert sale.charge("pi_1")["status"] == "failed"
    assert sale.owed() == [("payout", 1000)]


def test_a_second_charge_is_owed_once_and_has_its_own_chargeback(own):
    sale = Sale(own)
    for reference in ("pi_1", "pi_2", "pi_2", "pi_1"):
        assert sale.charge(reference)["status"] == "confirmed"
    assert sale.owed("payment_reference") == [("payout", "pi_2")]
    sale.dispute("lost", 300, payment_reference="pi_2")
    assert sale.owed() == [("payout", 700)]


@pytest.mark.parametrize(("reference", "method", "owed"), [
    ("", "card", []), ("", "cash", [("payout", 1000)]), ("", None, [("review", 1000)]),
    ("R-1", "card", [("review", 1000)]), ("R-1", "cash", [("payout", 1000)])])
def test_money_that_staff_may_have_reported_is_not_refunded_unseen(own, reference, method, owed):
    sale = Sale(own)
    sale.charge(reference, by=own.client("admin"), method=method, refund_if_unused=False)
    sale.charge("pi_1")
    assert sale.owed() == owed


@pytest.mark.parametrize("method", ["card", None])
def test_refunds_reach_a_charge_that_staff_have_reported_without_its_reference(own, method):
    sale, admin = Sale(own), own.client("admin")
    sale.report(sale.payment, admin, status="succeeded", method=method)
    ledger = sale.listed("/ledger", "amount", "reference")
    for refund in sale.charge("pi_1").get("open_refunds", []):
        sale.report(f"{refund['refund_id']}/refunded", admin, method="same_money")
        ledger += [(1000, "pi_1"), (-1000, None)]
    assert sale.listed("/ledger", "amount", "reference") == ledger
    assert rows(admin, f"/events/{sale.event}/payments")[0]["reference"] == "pi_1"
    assert len(read(admin, f"/events/{sale.event}/orders?q=pi_1")["data"]) == 1
    refund = sale.refund()
    assert sale.owed("payment_reference") == [("payout", "pi_1")]
    with refused("invalid_field"):
        sale.report(f"{refund}/refunded", method="same_money")
    assert sale.payout(refund, "pending")["other_payouts"] == 0


def test_a_seller_cannot_claim_a_colleagues_sale_as_the_same_money(own):
    sale = Sale(own)
    sale.report(sale.payment, status="failed")
    paid = {"method": "card", "reference": "R-1", "amount": 1000, "currency": "EUR"}
    commit(own, "admin", sale.held, idempotency_key="desk", paid=paid)
    path = f"{sale.charge('pi_1')['open_refunds'][0]['refund_id']}/refunded"
    with refused("forbidden"):
        sale.report(path, method="same_money")
    sale.report(path, own.client("admin"), method="same_money")
    sale.dispute("lost", payment_reference="pi_1")
    assert read(sale.seller, sale.order)["dispute_lost"]


def test_a_dispute_of_cash_is_refused_and_one_above_its_payment_gets_a_warning(own):
    sale = Sale(own)
    sale.charge("R-1", method="cash")
    sale.charge("pi_alone")
    with refused("hold_committed"):
        sale.dispute("lost")
    warnings = [
        sale.seller.call("POST", f"/payments/{sale.payment}/disputes", {
            "reference": f"dp_{amount}", "status": "open", "amount": amount,
            "payment_reference": "pi_alone"}).headers.get("holdfast-warning")
        for amount in (1000, 1001, 1001)]
    above = "the dispute's amount is above the payment's 1000 EUR (in minor units)"
    assert warnings == [None, above, above]
    entries = rows(own.client("admin"), f"/events/{sale.event}/log")[1:]
    seller = sale.listed("/ledger", "seller")[0][0]
    assert [(one["type"], one["key_name"]) for one in entries] == [("payment.disputed", seller)] * 2


def test_a_report_books_a_released_hold_but_not_one_whose_price_has_changed(own):
    released, changed = Sale(own), Sale(own)
    for sale in (released, changed):
        sale.report(sale.payment, status="failed")
    path = f"/reservations/{changed.held['hold_id']}"
    changed.seller.call("PATCH", path, {"add_seat_ids": ["S-A-2"]}, key="change")
    for sale in (released, changed):
        sale.seller.release(sale.held["hold_id"])
    assert released.charge("pi_1", refund_if_unused=False)["status"] == "confirmed"
    with refused("hold_released"):
        changed.charge("pi_1", refund_if_unused=False)


def test_a_debit_for_an_exchange_between_shows_buys_nothing_after_the_show():
    with dev_node() as dev:
        paid = {"method": "cash", "reference": "R-1", "amount": 4500, "currency": "EUR"}
        old = dev.buy(dev.event(), paid=paid)
        new = dev.event(starts_at=dev.later(DAY), prices={"*": 6000})
        held = dev.seller.hold(new, key="move", seat_ids=["S-A-1"], user_id="ann", exchange={
            "order_id": old["order_id"], "seat_ids": old["seat_ids"]})
        late = dev.seller.buy(held["hold_id"], key="late", paying={"seconds": 60})
        dev.advance(HOUR)
        wait_until(lambda: dev.status(late) == "failed", "the end of the lock")
        dev.advance(3 * DAY)
        with refused("hold_released"):
            dev.seller.report_payment(late["payment_id"], "succeeded", "pi_0")
        order = dev.seller.report_payment(late["payment_id"], "succeeded", "pi_1",
                                          refund_if_unused=True)
        assert (order["status"], dev.status(old)) == ("failed", "confirmed")
        assert [one["amount"] for one in dev.seller.owed_refunds()] == [1500]


def test_a_late_charge_waits_for_review_if_staff_have_booked_the_hold_by_card(own):
    sale = Sale(own)
    sale.report(sale.payment, status="failed")
    paid = {"method": "card", "reference": "R-1", "amount": 1000, "currency": "EUR"}
    commit(own, "admin", sale.held, idempotency_key="desk", paid=paid)
    sale.charge("pi_1")
    assert sale.owed() == [("review", 1000)]


def test_only_an_organizer_reports_about_another_sellers_money(own):
    sale, admin = Sale(own), own.client("admin")
    key = admin.call("POST", "/keys", {"name": "other", "role": "seller"}).json["key"]
    other, refund = Client(own.nodes, key), sale.refund()
    sale.payout(refund, "pending")
    for report in (lambda: sale.charge("pi_2", by=other), lambda: sale.dispute("lost", by=other),
                   lambda: sale.payout(refund, "failed", by=other)):
        with refused("forbidden"):
            report()
    assert sale.payout(refund, "failed", by=admin)["status"] == "failed"


def test_a_hold_names_its_open_payment_and_a_reference_finds_its_order(own):
    sale = Sale(own)
    path = f"/reservations/{sale.held['hold_id']}"
    assert read(sale.seller, path)["payment_id"] == sale.payment
    assert "payment_id" not in read(own.client("shop"), path)
    refund = sale.refund()
    sale.payout(refund, "pending")
    assert [len(read(sale.seller, f"/events/{sale.event}/orders?q={reference}")["data"])
            for reference in ("pi_1", "re_1", "pi_2")] == [1, 1, 0]
    status, problem, _ = own.post("seller", f"/payments/{refund}", {"status": "succeeded"})
    assert status == 404 and "/payout" in problem["detail"]


def test_a_late_payment_for_an_exchange_between_shows_keeps_its_method(own):
    old = Sale(own)
    order = old.charge("pi_1", refund_if_unused=False)
    exchange = {"order_id": order["order_id"], "seat_ids": ["S-A-1"]}
    held = old.seller.hold(own.make_event(prices={"*": 3000}), key="move", seat_ids=["S-A-1"],
                           user_id=order["user_id"], exchange=exchange)
    late = old.seller.buy(held["hold_id"], key="late", paying={"seconds": 1})["payment_id"]
    wait_until(lambda: old.seller.read_hold(held["hold_id"])["status"] == "expired", "pay_by")
    old.report(late, own.client("admin"), status="succeeded", reference="R-2", method="transfer")
    ledger = rows(own.client("admin"), "/ledger")
    assert [row["method"] for row in ledger if row["payment_id"] == late] == ["transfer"]
    order = old.report(late, status="succeeded", reference="pi_2", refund_if_unused=True)
    assert [refund["waits_for"] for refund in order["open_refunds"]] == ["review"]


def test_a_payout_is_overdue_after_a_day_unless_it_is_cash():
    def await_gauges(by_hand, overdue):
        lines = {f"holdfast_refunds_due_by_hand {by_hand}", f"holdfast_payouts_overdue {overdue}"}
        wait_until(lambda: lines <= set(urlopen(f"{dev.url}/metrics").read().decode().split("\n")))

    def owe(method):
        paid = {"method": method, "reference": method, "amount": 4500, "currency": "EUR"}
        order = dev.seller.cancel(dev.buy(event, paid=paid)["order_id"])
        return f"/payments/{order['open_refunds'][0]['refund_id']}/payout"

    with dev_node() as dev:
        event = dev.event()
        payouts = [owe("cash"), owe("card")]
        dev.advance(23 * HOUR)
        payouts.append(owe("transfer"))
        await_gauges(3, 0)
        dev.advance(HOUR)
        await_gauges(3, 1)
        for payout in payouts:
            dev.ask("POST", payout, {"status": "succeeded", "reference": "re_1"})
        await_gauges(0, 0)
