"""Random sales through two servers of the example shop and the stand-in for Stripe.

Servers die at random lines, notices are lost, late and repeated, debits take three days, refunds
fail, buyers change their seats, and banks send inquiries and take money back. Some buy a season of
three dates, of which one is cancelled. Staff reissue and exchange tickets. Even seeds add refunds
from the dashboard and one restore.

A buyer who pays in time must keep the seats without any notice. At the end, `holdfast reconcile`
must name exactly the charges on which Stripe and the ledger disagree.

HOLDFAST_SALES=FIRST-LAST chooses other seeds. A seed fixes the steps, but not who wins a race.
"""

import contextlib
import json
import os
import random
import re
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest
from cluster import wait_until
from dev import DAY
from example_site import Site
from holdfast import Problem

FIRST_SEED, LAST_SEED = map(int, os.environ.get("HOLDFAST_SALES", "1-20").split("-"))
PRICE, GOODWILL = 4500, 300
METHODS = ["visa", "debit", "debit", "refundFail", "refundFail", "createDispute", "pendingRefund",
           "debitFail", "chargeDeclined", "createDisputeInquiry"]
EVIDENCE = ["winning_evidence", "losing_evidence", "escalate_inquiry_evidence"]


class Sale:
    def __init__(self, site, seed):
        self.site, self.random = site, random.Random(seed)
        losses = random.Random(f"losses {seed}")
        site.loses_notice = lambda: losses.random() < 0.15
        self.event = site.node.event(starts_at=site.node.later(999 * DAY))
        venue = site.node.admin.event(self.event)["venue_id"]
        self.events = [self.event] + [
            site.node.event(venue_id=venue, starts_at=site.node.later(999 * DAY)) for _ in range(2)]
        self.dates = list(self.events)
        self.browsers = [site.log_in(f"customer-{number}") for number in range(4)]
        self.open_pages, self.notices, self.delivered = [], [], []
        self.seats = [f"S-A-{number}" for number in range(1, 41)]
        self.methods = []
        self.counts = Counter()
        # The orders that were paid during their locks, since time has last passed.
        self.paid_in_time = []
        # Seats whose money may come late, and which other buyers therefore try to take.
        self.wanted = []
        # By charge: the goodwill that was promised for each seat, and staff's transfers.
        self.promised, self.transfers = Counter(), Counter()
        # Only charges with a dashboard refund, and payments that the restore set back, may differ.
        self.excused, self.lost_payments = set(), set()

    @property
    def admin(self):
        return self.site.node.admin

    def on_servers(self, call, lines_max):
        """Calls one server, or both at once. Each may die."""
        servers = self.random.choice([[0], [1], [0, 1]])
        deaths = [self.random.choice([0, self.random.randint(1, lines_max)]) for _ in servers]
        with ThreadPoolExecutor() as pool:
            answers = list(pool.map(lambda one, n: call(server=one, lines=n), servers, deaths))
        for answer, lines in zip(answers, deaths, strict=True):
            assert answer or lines, "the shop has failed; see shop.log"
            self.counts["kills"] += not answer
        return [answer for answer in answers if answer]

    def some(self, things):
        """A list with one of them, unless there are none."""
        return self.random.sample(things, min(1, len(things)))

    # Buyers

    def check_out(self):
        browser = self.random.choice(self.browsers)
        seats = self.random.sample(self.seats, self.random.randint(1, 2))
        if self.wanted and self.random.random() < 0.4:
            seats = self.wanted.pop(0)
        checkout = self.site.hold(browser, self.event, seats)
        if not checkout.startswith("/holds/"):
            return
        self.open_page(browser, checkout)
        if self.random.random() < 0.2:
            form = {"key": "back", "seat": self.random.choice(self.seats)}
            self.on_servers(partial(self.site.post, f"{checkout}/seats", form, browser), 50)
            self.open_page(browser, checkout)
            self.counts["changes of seats"] += 1
        if self.random.random() < 0.15:
            self.on_servers(partial(self.site.post, f"{checkout}/release", None, browser), 50)
            self.wanted.append(seats)
        if self.random.random() < 0.15 or self.pay() == "debit":
            self.wanted.append(seats)

    def check_out_a_season(self):
        browser = self.random.choice(self.browsers)
        checkout = self.site.hold_season(browser, self.dates, self.random.randint(1, 2))
        if checkout.startswith("/holds/"):
            self.open_page(browser, checkout)
            self.counts["seasons"] += 1
            if self.random.random() < 0.15 or self.pay() == "debit":
                hold = self.admin.read_hold(checkout.removeprefix("/holds/").split(",")[0])
                self.wanted.append(hold["seat_ids"])

    def open_page(self, browser, checkout):
        holds = checkout.removeprefix("/holds/").split(",")
        amounts = [self.admin.read_hold(hold)["amount"] for hold in holds]
        post = partial(self.site.post, checkout, {"amount": amounts}, browser)
        answers = self.on_servers(post, 45 * len(holds)) or [post()]
        (page,) = {answer.headers["Location"] for answer in answers}
        if (browser, page) not in self.open_pages:
            self.open_pages.append((browser, page))

    def pay(self):
        # Like cards from a deck, so that even a short sale has them all.
        self.methods = self.methods or self.random.sample(METHODS, len(METHODS))
        method = self.methods.pop()
        if self.open_pages:
            browser, page = self.open_pages[-1]
            if method != "chargeDeclined":
                self.open_pages.pop()
            if (payment := self.site.pay(page, method)).is_redirect:
                self.counts["debits"] += method == "debit"
                self.leave_page(browser, payment, is_paid=not method.startswith("debit"))
        return method

    def leave_page(self, browser, payment, is_paid):
        """Half of the buyers never reach the shop's landing page."""
        order_id = re.search(r"ord_\w+", payment.headers["Location"])[0]
        locked = [one["order_id"] for one in self.all_orders("pending")]
        is_in_time = is_paid and order_id in locked and self.is_single(order_id)
        if self.random.random() < 0.5:
            landing = self.site.land(browser, payment)
            assert "is confirmed" in landing.text or not is_in_time
        elif is_in_time:
            self.paid_in_time.append(order_id)

    def is_single(self, order_id):
        """A season that is paid in time is still undone if one of its dates is cancelled."""
        return "metadata" not in self.admin.order(order_id)

    # Stripe, the shop and time

    def deliver_notices(self):
        notices = self.notices + self.site.take_notices() + self.some(self.delivered)
        self.notices = []
        for notice in self.random.sample(notices, len(notices)):
            if not notice["type"].startswith("payment_intent."):  # As the guide subscribes.
                is_late = self.random.random() < 0.25
                is_done = not is_late and self.on_servers(partial(self.site.deliver, notice), 30)
                (self.delivered if is_done else self.notices).append(notice)

    def run_job(self):
        self.on_servers(partial(self.site.post, "/job"), 150)

    def advance(self, seconds):
        """Unless both servers are down for all that time, the job runs first."""
        is_up = self.random.random() < 0.6
        assert not is_up or self.site.post("/job").ok
        self.site.advance(seconds)
        for order_id in self.paid_in_time * is_up:
            assert self.admin.order(order_id)["confirmed_at"]
            self.counts["kept their seats"] += 1
        self.paid_in_time = []

    def pass_minutes(self):
        self.advance(self.random.choice([10, 750, 1000]))

    def pass_days(self):
        self.advance(self.random.choice([1, 3]) * DAY + 1)
        assert self.site.post("/commands/missed").ok

    def decide_a_dispute(self):
        for dispute in self.some(self.site.stripe_list("disputes")):
            self.site.decide(dispute, self.random.choice(EVIDENCE))

    # Staff

    def all_orders(self, status=None):
        return [order for event in self.events
                for order in self.admin.event_orders(event, status=status)]

    def orders(self):
        return self.all_orders("confirmed")

    def charge_of(self, order):
        while "exchange" in order:
            order = self.admin.order(order["exchange"]["order_id"])
        return order["payment"]["reference"]

    def cancel_a_date(self):
        if self.dates[2:]:
            self.admin.call("PATCH", f"/events/{self.dates.pop()}", {"status": "cancelled"})
            wait_until(lambda: not self.admin.event_orders(self.events[2], status="confirmed"))

    def replace_tickets(self):
        for order in self.some([one for one in self.orders() if not one["refunded"]]):
            key = order["order_id"]
            returned = {"order_id": key, "seat_ids": order["seat_ids"]}
            if self.random.random() < 0.5:
                self.admin.reissue(order["order_id"], key=key, user_id=f"friend-{key}")
            else:
                hold = self.admin.hold(
                    order["event_id"], key=key, user_id=order["user_id"], exchange=returned,
                    pick={"quantity": len(order["seat_ids"]), "together": False})
                self.admin.buy(hold["hold_id"], key=key)
            self.counts["replaced orders"] += 1

    def give_back(self):
        for order in self.some(self.orders()):
            charge, seats = self.charge_of(order), order["seat_ids"]
            is_plain = "metadata" not in order and "exchange" not in order
            if is_plain and self.promised[charge] == 0 and self.random.random() < 0.4:
                self.admin.refund(order["order_id"], key="goodwill", amount=GOODWILL)
                self.promised[charge] = GOODWILL // len(seats)
            else:
                self.admin.cancel(order["order_id"], seats[:1] if seats[1:] else None)

    def transfer(self, refunds=None):
        """Staff pay by hand, and even try that while the shop's payout is pending."""
        for owed in refunds or self.some(self.admin.owed_refunds()):
            if owed["waits_for"] != "dispute":
                try:
                    self.admin.report_refund(owed["refund_id"], "bank", "transfer", owed["amount"])
                    self.transfers[owed["payment_reference"]] += owed["amount"]
                except Problem as problem:
                    assert (problem.code, owed["waits_for"]) == ("refund_paid", "provider")

    def refund_in_dashboard(self):
        for charge in self.some(list(self.stripes_nets())):
            if "id" in self.site.stripe("/v1/refunds", {"payment_intent": charge, "amount": 700}):
                self.excused.add(charge)
                self.counts["dashboard refunds"] += 1

    # A disaster

    def back_up(self):
        self.site.back_up()
        self.saved = self.histories()
        self.saved_change_count = len(self.changes())

    def changes(self):
        return self.site.node.ask("GET", "/changes?limit=1000")["data"]

    def histories(self):
        """What the cluster knows about each payment."""
        histories = {order["payment"]["payment_id"]: [self.admin.order(order["order_id"])]
                     for order in self.all_orders() if order["payment"]}
        for row in self.admin.ledger():
            histories.setdefault(row["payment_id"], []).append(row)
        return histories

    def restore(self):
        """Follows the runbook, with a shop that lacks the last changes."""
        site, old = self.site, self.site.folder
        self.lost_payments = {payment for payment, history in self.histories().items()
                              if history != self.saved.get(payment)}
        self.paid_in_time = []
        changes = self.changes()
        stored = changes[:self.random.randint(self.saved_change_count, len(changes))]
        (old / "changes.json").write_text(json.dumps(stored))
        site.restore()
        repair = site.holdfast("order", "compare", "--changes", old / "changes.json", "--apply",
                               "--unlock", key_file=old / "repair-key")
        print(repair.stdout)
        assert repair.returncode in (0, 3) and "The lock has ended" in repair.stdout

    def play(self, step_count, has_disasters):
        steps = {self.check_out: 30, self.pay: 3, self.deliver_notices: 16, self.run_job: 14,
                 self.give_back: 18, self.transfer: 3, self.pass_minutes: 6, self.pass_days: 4,
                 self.decide_a_dispute: 4, self.refund_in_dashboard: 2 * has_disasters,
                 self.check_out_a_season: 10, self.replace_tickets: 4, self.cancel_a_date: 1}
        plan = self.random.choices(list(steps), list(steps.values()), k=step_count)
        if has_disasters:
            moment = self.random.randrange(step_count // 2, step_count)
            plan[moment:moment] = [self.refund_in_dashboard, self.restore]
            plan.insert(moment - self.random.randrange(step_count // 4), self.back_up)
        for number, step in enumerate(plan):
            print("step", number, step.__name__)
            step()

    def finish(self):
        site = self.site
        site.notices += self.notices
        for _ in range(3):
            site.advance(3 * DAY)
            for dispute in site.stripe_list("disputes"):
                site.decide(dispute, "losing_evidence")
            assert site.post("/commands/missed").ok
            site.settle()
        owed = self.admin.owed_refunds()
        for refund in owed:
            # After a restore, the end of a dispute may name a payment that the cluster has lost.
            is_stuck = refund["waits_for"] == "dispute"
            assert refund["waits_for"] == "review" or (
                is_stuck and refund["payment_reference"] in self.excuses())
        self.transfer(owed)

    # The judges

    def stripes_rows(self):
        """Each movement as its id, its amount, and the charge that it takes money from."""
        rows = [(one["id"], one["amount"], "") for one in self.site.stripe_list("payment_intents")
                if one["status"] == "succeeded"]
        return rows + [(one["id"], one["amount"], one["payment_intent"])
                       for name in ("refunds", "disputes") for one in self.site.stripe_list(name)
                       if one["status"] in ("succeeded", "lost")]

    def stripes_nets(self):
        nets = Counter()
        for name, amount, charge in self.stripes_rows():
            nets[charge or name] += -amount if charge else amount
        return nets

    def excuses(self):
        return self.excused | {one["id"] for one in self.site.stripe_list("payment_intents")
                               if self.lost_payments & set(sum(one["metadata"].items(), ()))}

    def differences(self):
        ledger, nets = self.admin.ledger(), self.stripes_nets()
        charges = {one["payment_id"]: one["reference"] for one in ledger
                   if one["type"] == "payment"}
        for row in ledger:
            if row["reference"] != "bank":
                nets[charges[row["payment_id"]]] -= row["amount"]
        return {charge for charge, rest in nets.items() if rest}

    def check_buyers(self):
        """Without reading the ledger: everybody has paid for exactly the seats that they have."""
        seats = defaultdict(list)
        for order in self.orders():
            own = [(order["event_id"], seat) for seat in order["seat_ids"]]
            seats[self.charge_of(order)] += own
        sold = sum(seats.values(), [])
        assert len(sold) == len(set(sold))
        assert self.all_orders("pending") == []
        # A charge that has failed to buy a date has kept none of the others.
        for order in self.all_orders("failed"):
            charge = order["payment"].get("reference")
            assert charge in self.excuses() or charge not in seats, charge
        nets = self.stripes_nets()
        charged_back = {charge for name, _, charge in self.stripes_rows() if name[:3] == "dp_"}
        assert seats.keys() <= nets.keys()
        for charge in nets.keys() - self.excuses() - charged_back:
            due = (PRICE - self.promised[charge]) * len(seats[charge])
            assert nets[charge] - self.transfers[charge] == due, charge

    def check_reconcile(self, differences):
        table = "".join(f"{name},{amount / 100:.2f},EUR,{charge}\n"
                        for name, amount, charge in self.stripes_rows())
        for export in ("reference,amount,currency,refund_of\n" + table,
                       json.dumps(self.site.stripe("/charges"))):
            (self.site.folder / "export").write_text(export)
            done = self.site.holdfast("reconcile", self.site.folder / "export")
            print(done.stdout)
            assert set(re.findall(r"pi_\w+", done.stdout)) == differences
            assert bool(done.returncode) == bool(done.stdout) == bool(differences)

    def check(self):
        differences = self.differences()
        assert differences <= self.excuses()
        self.check_buyers()
        self.counts.update(row["type"] for row in self.admin.ledger())
        self.counts.update({
            "lost notices": sum(self.site.is_lost.values()), "differences": len(differences),
            "excused": len(self.excuses()),
            "too late": sum(order["payment"]["status"] == "succeeded"
                            for order in self.all_orders("failed"))})
        print("summary", json.dumps(self.counts))
        self.check_reconcile(differences)
        assert self.counts["kills"] and self.counts["payment"]


@pytest.mark.parametrize(("seed", "step_count"), [(1, 50), (2, 50)] + [
    pytest.param(seed, 150, marks=pytest.mark.slow) for seed in range(FIRST_SEED, LAST_SEED + 1)])
def test_each_charge_agrees_with_the_ledger_or_is_a_line_of_reconcile(tmp_path, seed, step_count):
    with contextlib.ExitStack() as stack:
        sale = Sale(Site(tmp_path, stack), seed)
        sale.play(step_count, has_disasters=seed % 2 == 0)
        sale.finish()
        sale.check()
