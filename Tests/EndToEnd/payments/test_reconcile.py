"""`holdfast reconcile`, and the repair of what a shop has passed on from its own provider."""

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cluster import ROOT, Cluster
from commands import PROGRAMS, attempt
from repairs import SEATS, Shop, compare, restore_for_repair

Document = dict[str, Any]
HEADER = "reference,amount,currency,refund_of"


class Checkout:
    """A shop that reports what its provider says. A seat costs 40.00."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.staff = cluster, Shop(cluster)
        self.seats = iter(SEATS)
        # Each change as it was when its webhook was sent, by its cursor.
        self.webhooks: dict[str, Document] = {}

    def post(self, path: str, **body: object) -> Any:
        self.receive_webhooks()
        return self.staff.seller.call("POST", path, body).json

    def receive_webhooks(self) -> None:
        self.webhooks = {one["cursor"]: one for one in self.staff.changes()} | self.webhooks

    def begin(self, *seats: str) -> Any:
        hold = self.post(f"/events/{self.staff.shows[0]}/reservations", **self.staff.guest(),
                         client_reservation_id=f"h{next(self.staff.numbers)}",
                         seat_ids=seats or [next(self.seats)])["hold_id"]
        return self.post(f"/reservations/{hold}/commit", idempotency_key=hold, paying={})

    def charge(self, reference: str, order: Document | None = None) -> Any:
        payment = (order or self.begin())["payment"]["payment_id"]
        return self.post(f"/payments/{payment}", status="succeeded", reference=reference,
                         method="card", refund_if_unused=True)

    def abandon(self, order: Document) -> None:
        self.post(f"/payments/{order['payment']['payment_id']}", status="failed")
        self.cluster.ask("DELETE", f"/reservations/{order['hold_id']}")

    def refund(self, order: Document, amount: int) -> str:
        return str(self.staff.act(order, "refunds", amount=amount)["open_refunds"][-1]["refund_id"])

    def refund_of(self, charge: str) -> str:
        return next(str(row["refund_id"]) for row in self.staff.owed()
                    if row["payment_reference"] == charge)

    def payout(self, refund: str, reference: str, *statuses: str, **fields: str) -> None:
        for status in statuses:
            self.post(f"/payments/{refund}/payout", status=status, reference=reference, **fields)

    def dispute(self, order: Document, amount: int, status: str = "lost") -> None:
        self.post(f"/payments/{order['payment']['payment_id']}/disputes", status=status,
                  reference=f"dp_{order['payment']['reference']}", amount=amount)

    def export(self, *rows: str) -> None:
        (self.cluster.folder / "payments.csv").write_text("\n".join(rows))

    def type(self, command: str) -> tuple[int, str]:
        variables = {"HOLDFAST_URL": self.cluster.url, "HOLDFAST_KEY_FILE": "admin-key",
                     "PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
        done = attempt("bash", "-c", command, cwd=self.cluster.folder, env=os.environ | variables)
        return done.returncode, done.stdout

    def books(self) -> Document:
        """Each charge's net, what is owed, and who has seats."""
        ledger = self.cluster.ask("GET", "/ledger")["data"]
        return {
            "nets": {paid["reference"]: sum(row["amount"] for row in ledger
                                            if row["payment_id"] == paid["payment_id"])
                     for paid in ledger if paid["type"] == "payment"},
            "owed": sorted((row["payment_reference"], row["amount"], row["waits_for"])
                           for row in self.staff.owed()),
            "seats": sorted((order["user_id"], order["seat_ids"]) for order in self.staff.orders()
                            if order["status"] == "confirmed")}

    def restore(self, changes: list[Document], *words: str) -> list[Document]:
        """Restores the backup, repairs, and returns the lines that are left."""
        (self.cluster.folder / "changes").write_text(json.dumps(changes))
        restore_for_repair(self.cluster, self.staff.backup)
        code, lines, _ = compare(
            self.cluster, *words, "--changes", "changes", "--apply", "--unlock")
        assert code == (3 if lines else 0)
        return list(lines)


@pytest.fixture
def shop(tmp_path: Path) -> Iterator[Checkout]:
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        yield Checkout(cluster)


def test_reconcile_prints_each_difference_and_nothing_else(shop: Checkout) -> None:
    guide = (ROOT / "Sources/Documentation/Guides/Reconcile.md").read_text()
    (sample,) = re.findall(r"(?s)```csv\n(.*?)\n```", guide)
    command = "holdfast reconcile payments.csv --seller shop"
    shop.payout(shop.refund(shop.charge("ch_1", shop.begin(*SEATS[-2:])), 4000), "a", "succeeded")
    order = shop.charge("ch_2")
    shop.charge("ch_3", order)
    shop.payout(shop.refund(order, 100), "b", "succeeded", method="cash")
    shop.payout(shop.refund(order, 200), "c", "pending")
    shop.payout(shop.refund(order, 400), "d", "succeeded", "failed")
    shop.dispute(shop.charge("ch_4"), 4000)
    shop.staff.sell("cash", shop.staff.shows[1], SEATS[:1])
    disputed = ["ch_4,40,EUR,", "dp_1,40,EUR,ch_4"]
    # The last one is a second export that overlaps the first.
    for pending in ("", "re_2,2,EUR,ch_2", "re_2,-2,EUR,ch_2", f"\ufeff{sample}"):
        shop.export(sample, "ch_2,40,EUR,", "ch_3,40,EUR,", *disputed, pending)
        assert shop.type(command) == shop.type("holdfast reconcile payments.csv") == (0, "")

    shop.export(HEADER, "ch_1,80,EUR,", "ch_2,0.40,EUR,", "ch_9,40,EUR,", *disputed)
    lines = [("ch_1", "80.00", "40.00"), ("ch_2", "0.40", "40.00"), ("ch_9", "40.00", "0.00"),
             ("ch_3", "0.00", "40.00")]
    for words, count in [("", 4), ("--to 2020-01-01T00:00Z", 3), ("--from 2999-01-01T00:00Z", 3)]:
        code, text = shop.type(f"{command} {words}")
        assert re.findall(r"(?m)^(\w+).* provider (\S+) EUR, ledger (\S+)", text) == lines[:count]
        assert (code, text.count("\n")) == (3, count)
    assert json.loads(shop.type(f"{command} --json")[1])["data"][3]["kind"] == "missing"
    shop.export(f"{HEADER},status", "ch_1,80,EUR,,paid", "re_1,40,EUR,ch_1,failed")
    assert "provider 80.00 EUR, ledger 40.00" in shop.type(command)[1]
    # A refund that was made twice under one key, beside a refund of last month's charge.
    shop.export(f"{HEADER},date", "ch_1,80,EUR,,1 May", "a,40,EUR,ch_1,2 May",
                "a,40,EUR,ch_1,4 May", "re_0,5,EUR,ch_0,4 May")
    text = shop.type(command)[1]
    assert "provider 0.00 EUR, ledger 40.00" in text and "such as ch_0" in text
    shop.export("id,Amount,Amount Refunded,Currency,Status", "ch_1,80,40,eur,Disputed")
    assert "Dispute Status; export all" in shop.type(f"{command} --from 2999-01-01T00:00Z")[1]
    shop.export()
    assert shop.type(command)[0] == 1


# Each story yields at two moments at which the backup may be taken.

def second_charges(shop: Checkout) -> Iterator[None]:
    order = shop.begin()
    yield
    for reference in ("ch_first", "ch_second", "ch_third"):
        shop.charge(reference, order)
    shop.staff.act(order, "cancel")
    yield
    shop.payout(shop.refund_of("ch_third"), "re_third", "pending", "succeeded")


def money_that_staff_have_reported(shop: Checkout) -> Iterator[None]:
    order = shop.begin()
    yield
    shop.cluster.ask("POST", f"/payments/{order['payment']['payment_id']}",
                     {"status": "succeeded", "reference": "desk", "method": "card"})
    yield
    shop.charge("ch_same", order)


def bounced_payouts(shop: Checkout) -> Iterator[None]:
    order = shop.charge("ch_bounced")
    yield
    refunds = [shop.refund(order, amount) for amount in (100, 200, 400, 800, 1600)]
    for refund, status in zip(refunds, ["succeeded"] * 2 + ["pending"] * 3, strict=True):
        shop.payout(refund, refund, status)
    yield
    for refund, status in zip(refunds, ["failed"] * 4 + ["succeeded"], strict=True):
        shop.payout(refund, refund, status)
    for refund in refunds[1:3]:
        shop.payout(refund, f"T-{refund}", "succeeded", method="transfer")


def chargebacks(shop: Checkout) -> Iterator[None]:
    whole, rest, part, undecided, won = (shop.charge(f"ch_{number}") for number in range(5))
    yield
    shop.payout(shop.refund(rest, 1000), "re_before", "succeeded")
    shop.payout(shop.refund(undecided, 1000), "re_undecided", "succeeded")
    shop.dispute(won, 4000)
    yield
    for order, amount in [(whole, 4000), (rest, 3000), (part, 1000)]:
        shop.dispute(order, amount)
    shop.dispute(undecided, 3000, "open")
    for order in (whole, rest, part, undecided, won):
        shop.staff.act(order, "cancel")
    shop.payout(shop.refund_of("ch_2"), "re_after", "succeeded")
    shop.dispute(won, 4000, "won")


@pytest.mark.parametrize(("moment", "is_read_late"), [
    (0, False),
    *(pytest.param(*case, marks=pytest.mark.slow)
      for case in [(1, False), (2, False), (0, True), (1, True), (2, True)]),
])
def test_the_repair_names_each_charge_whose_reports_it_leaves_out(
        shop: Checkout, moment: int, is_read_late: bool) -> None:
    stories = [story(shop) for story in (
        second_charges, money_that_staff_have_reported, bounced_payouts, chargebacks)]
    for step in range(3):
        if step == moment:
            shop.staff.back_up()
        for story in stories:
            next(story, None)
    shop.receive_webhooks()
    books = shop.books()
    changes = shop.staff.changes() if is_read_late else list(shop.webhooks.values())
    lines, after = json.dumps(shop.restore(changes)), shop.books()
    different = {name for name, net in books["nets"].items() if after["nets"].get(name) != net}
    different |= {row[0] for row in set(books["owed"]) ^ set(after["owed"])}
    assert [name for name in different if name not in lines] == []


def unused_charges(lines: list[Document]) -> list[str]:
    return sorted(re.findall(r"The charge (\w+) has bought nothing", json.dumps(lines)))


@pytest.mark.slow
def test_the_repair_books_no_seats_with_late_money(shop: Checkout) -> None:
    orders = [shop.begin(), shop.begin()]
    shop.staff.back_up()
    for number, order in enumerate([*orders, shop.begin()]):
        shop.abandon(order)
        other = shop.begin(*order["seat_ids"])
        assert shop.charge(f"ch_late{number}", order)["status"] == "failed"
        if number == 0:
            shop.charge("ch_other", other)
            shop.payout(shop.refund_of("ch_late0"), "re_0", "succeeded")
    seats = shop.books()["seats"]
    assert unused_charges(shop.restore(shop.staff.changes())) == [f"ch_late{n}" for n in range(3)]
    assert shop.books() == {"nets": {"ch_other": 4000}, "owed": [], "seats": seats}


@pytest.mark.slow
def test_the_repair_does_not_keep_money_that_came_after_a_cancellation(shop: Checkout) -> None:
    first = shop.begin()
    shop.staff.back_up()
    for number, order in enumerate([first, shop.begin()]):
        shop.abandon(order)
        shop.staff.act(order, "cancel")
        shop.charge(f"ch_{number}", order)
    assert unused_charges(shop.restore(shop.staff.changes())) == ["ch_0", "ch_1"]
    assert shop.books() == {"nets": {}, "owed": [], "seats": []}


@pytest.mark.slow
def test_the_shop_can_fail_the_payouts_that_the_repair_has_repeated(shop: Checkout) -> None:
    order = shop.charge("ch_1")
    pending, paid = shop.refund(order, 100), shop.refund(order, 200)
    shop.staff.back_up()
    shop.payout(pending, pending, "pending")
    shop.payout(paid, paid, "succeeded")
    shop.payout(shop.refund(shop.charge("ch_2"), 400), "re_2", "pending")
    lines = shop.restore(shop.staff.changes())
    assert [line["advice"].count("was on its way") for line in lines] == [1]
    shop.payout(paid, paid, "failed")


@pytest.mark.slow
def test_a_payout_that_only_the_export_shows_gets_a_line(shop: Checkout) -> None:
    order = shop.charge("ch_1")
    shop.payout(shop.refund(order, 500), "our-key", "succeeded")
    shop.refund(order, 500)
    lost = shop.refund(order, 2000)
    shop.dispute(shop.charge("ch_2"), 4000)
    shop.staff.back_up()
    shop.payout(lost, lost, "succeeded")
    shop.export(HEADER, "ch_1,40,EUR,", "re_1,5,EUR,ch_1", "re_2,20,EUR,ch_1",
                "ch_2,40,EUR,", "chargeback,40,EUR,ch_2")
    (line,) = shop.restore([], "payments.csv")
    assert line["result"] == "check_money" and "refunded 20.00 EUR more" in line["advice"]


@pytest.mark.slow
def test_a_refunded_second_charge_does_not_cancel_the_order(shop: Checkout) -> None:
    payment = shop.charge("ch_1")["payment"]["payment_id"]
    shop.staff.back_up()
    shop.export("id,Amount,Amount Refunded,Currency,holdfast_attempt (metadata)",
                f"ch_2,40,40,eur,{payment}", f"ch_1,40,0,eur,{payment}")
    books = shop.books()
    assert (shop.restore([], "payments.csv"), shop.books()) == ([], books)
