"""Random sales through a shop with a till, with crashes, late webhooks, staff and restores.

At the end, the provider's book, the ledger and every person's seats must agree with a model that
knows only what people have asked for. HOLDFAST_SALES=FIRST-LAST chooses other seeds.
"""

import contextlib
import json
import os
import random
import re
import secrets
import shutil
import subprocess
import sys
import time
from collections import Counter
from dataclasses import dataclass, field
from uuid import NAMESPACE_URL, uuid5

import pytest
import shop_process
import till_shop
from backups import await_backup, following, spans
from cluster import PATIENCE_SECONDS, Cluster, wait_until
from commands import HOLDFAST, attempt, run, running
from holdfast import Problem
from receiver import Receiver

PRICES = {"A": 4500, "B": 3000, "C": 1500}
HALL = [{"id": name, "name": name, "rows": [{"id": "1", "seats": {"from": 1, "to": 12}}]}
        for name in PRICES]
SEATS = [f"{name}-1-{number}" for name in PRICES for number in range(1, 13)]
SECRET = "whsec_" + "c2hvcA0K" * 4
STEP_COUNT = 120
FIRST_SEED, LAST_SEED = map(int, os.environ.get("HOLDFAST_SALES", "1-40").split("-"))


@dataclass(eq=False)
class Account:
    """One purchase, with all the orders that have replaced it."""

    payment_keys: list = field(default_factory=list)
    cash: int = 0
    fees: int = 0


@dataclass
class Ticket:
    user: str
    value: int
    account: Account


@dataclass
class Checkout:
    """A hold that a buyer has tried to pay for, and that the model doesn't know to be booked."""

    event: str
    seats: list
    user: str
    account: Account
    replaces: tuple | None
    payment_keys: list = field(default_factory=list)


class Sale:
    def __init__(self, cluster, folder, seed, stack):
        self.cluster, self.folder, self.random = cluster, folder, random.Random(seed)
        self.admin, self.node = cluster.client(), cluster.nodes[0]
        self.keys = {name: cluster.ask("POST", "/keys", {"name": name, "role": "seller"})["key"]
                     for name in ("shop", "counter", "webhooks")}
        self.cashier, self.counter = (cluster.client(self.keys[n]) for n in ("shop", "counter"))
        self.events = [cluster.make_event(name, HALL, PRICES) for name in ("Matinee", "Evening")]
        self.on_sale = list(self.events)
        self.provider = shop_process.Provider(folder / "provider.sqlite")
        self.till = till_shop.Till(folder / "shop.sqlite", self.provider)
        self.tickets, self.accounts, self.checkouts = {}, [], []
        self.staff_payouts, self.counts = Counter(), Counter()
        self.source = self.random.choice(["webhooks", "webhooks", "feed", "left-out"])
        self.saved_files, self.delivered, self.certain = [], 0, 0
        self.shop = stack.enter_context(running(
            sys.executable, shop_process.__file__, folder, self.node, self.keys["shop"],
            env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=(folder / "shop.log").open("w")))
        self.receiver = stack.enter_context(Receiver(("127.0.0.1", 0), SECRET).serving())
        self.programs = stack.enter_context(contextlib.ExitStack())
        self.start_programs()

    def start_programs(self):
        self.backup = self.folder / f"backup-{self.counts['restores']}"
        (self.folder / "secret").write_text(SECRET)
        (self.folder / "webhooks-key").write_text(self.keys["webhooks"])
        self.programs.enter_context(following(self.cluster, self.backup))
        # The cursor shares its folder with the shop's database, whose journal comes and goes.
        self.programs.enter_context(running(
            HOLDFAST, "webhooks", "--to", f"http://127.0.0.1:{self.receiver.server_port}/",
            "--url", self.node, "--key-file", "webhooks-key", "--secret-file", "secret",
            "--cursor-file", "cursor", "--after-restore", "continue",
            cwd=self.folder, stderr=(self.folder / "webhooks.log").open("a")))
        await_backup(self.cluster, self.backup)

    def new_key(self):
        return f"{self.random.getrandbits(128):032x}"

    def new_user(self):
        return f"user-{self.random.randrange(30)}"

    # The shop

    def job(self, call, *arguments, may_die=True, timeout=PATIENCE_SECONDS):
        dies = may_die and self.random.random() < 0.5
        lines = self.random.randint(1, self.random.choice([150, 400, 900])) if dies else 0
        return {"call": call, "arguments": arguments, "lines": lines, "timeout": timeout}

    def run_jobs(self, *jobs, may_fail=False):
        print(json.dumps(jobs), file=self.shop.stdin, flush=True)
        codes = json.loads(self.shop.stdout.readline())
        print("shop", jobs, codes)
        self.counts["kills"] += codes.count(shop_process.KILLED)
        assert may_fail or 1 not in codes, "the shop has raised an exception; see shop.log"

    def check_out(self, hold, account, replaces=None):
        checkout = Checkout(hold["event_id"], hold["seat_ids"], hold["user_id"], account, replaces)
        self.checkouts.append(checkout)
        # A buyer may click twice, or pay in two tabs.
        first, second = self.new_key(), self.new_key()
        forms = self.random.choice([[first]] * 4 + [[first, first], [first, second]])
        for form in set(forms):
            key = str(uuid5(NAMESPACE_URL, hold["hold_id"] + form))
            checkout.payment_keys.append(key)
            account.payment_keys.append(key)
        card = self.random.choice(["good"] * 9 + ["declined"])
        # One tab waits for the other's payment until its time is up.
        has_tabs = second in forms
        self.run_jobs(*(
            self.job("pay", hold["user_id"], hold["hold_id"], form, hold["amount"], card,
                     timeout=1.5 if has_tabs else PATIENCE_SECONDS)
            for form in forms), may_fail=has_tabs)

    def hold(self, client, seat_count, **fields):
        fields = {"user_id": self.new_user(), **fields}
        event, seats = self.random.choice(self.on_sale), self.random.sample(SEATS, seat_count)
        return client.hold(event, key=self.new_key(), seat_ids=seats, **fields)

    def buy(self):
        self.accounts.append(Account())
        self.check_out(self.hold(self.cashier, self.random.randint(1, 3)), self.accounts[-1])

    def run_shops_job(self):
        self.run_jobs(*(self.job("finish") for _ in range(self.random.choice([1, 1, 2]))))

    def end_day(self):
        self.provider.end_day()

    def deliver_webhooks(self, until=None):
        """The shop stores them late, some twice, and not in order."""
        sent = self.receiver.messages
        until = self.random.randint(self.delivered, len(sent)) if until is None else until
        batch = sent[max(0, self.delivered - 3):until]
        for message in self.random.sample(batch, len(batch)):
            body = {name: value for name, value in message.items() if name != "id"}
            till_shop.store_webhook(self.till, message["id"], json.dumps(body).encode())
        self.delivered = max(self.delivered, until)

    # The model

    def orders(self):
        return [order for event in self.events
                for order in self.admin.event_orders(event, status="confirmed")]

    def learn_of_purchases(self):
        orders = self.orders()
        paid = {row["reference"] for row in self.admin.ledger() if row["type"] == "payment"}
        for checkout in list(self.checkouts):
            is_paid = any(self.provider.find_charge(key) in paid for key in checkout.payment_keys)
            if is_paid and any(
                    (order["event_id"], order["user_id"], sorted(order["seat_ids"]))
                    == (checkout.event, checkout.user, sorted(checkout.seats)) for order in orders):
                self.checkouts.remove(checkout)
                self.book(checkout)

    def book(self, checkout):
        self.tickets.pop(checkout.replaces, None)
        for seat in checkout.seats:
            assert (checkout.event, seat) not in self.tickets, "a seat was sold twice"
            self.tickets[checkout.event, seat] = Ticket(
                checkout.user, PRICES[seat[0]], checkout.account)

    def feed(self):
        pages = [self.admin.call("GET", "/changes?limit=1000&consistency=linearizable").json]
        while pages[-1]["data"]:
            pages.append(self.admin.call("GET", f"/changes?after={pages[-1]['next']}").json)
        return pages

    def make_certain(self):
        """What has happened so far will reach the shop before the next disaster.

        No program could repair a cancellation or a cash payment of which no record is left. So only
        the webhooks of the shop's own purchases and refunds get lost.
        """
        self.learn_of_purchases()
        last = [change for page in self.feed() for change in page["data"]][-1]["cursor"]
        wait_until(lambda: any(m["data"]["cursor"] == last for m in self.receiver.messages))
        self.certain = len(self.receiver.messages)

    # Staff. Each step gets a confirmed order, and its seats as keys of `tickets`.

    def cancel(self, order, seats):
        seats = self.random.choice([seats, seats[:1]])
        self.admin.cancel(order["order_id"], [seat for _, seat in seats])
        for seat in seats:
            del self.tickets[seat]

    def cancel_for_fee(self, order, seats):
        self.admin.cancel(order["order_id"], refund=sum(self.tickets[s].value for s in seats) - 100)
        self.tickets[seats[0]].account.fees += 100
        for seat in seats:
            del self.tickets[seat]

    def refund_goodwill(self, order, seats):
        if len(seats) == 1 and self.tickets[seats[0]].value > 500:
            self.admin.refund(order["order_id"], key=self.new_key(), amount=250)
            self.tickets[seats[0]].value -= 250

    def reissue(self, order, _seats):
        self.admin.reissue(order["order_id"], key=self.new_key())

    def hand_over(self, order, seats):
        user = self.admin.change_order(
            order["order_id"], user_id=self.new_user(), keep_tickets=True)["user_id"]
        for seat in seats:
            self.tickets[seat].user = user

    def exchange(self, order, seats):
        old, account = seats[0], self.tickets[seats[0]].account
        hold = self.hold(self.cashier, 1, user_id=order["user_id"],
                         exchange={"order_id": order["order_id"], "seat_ids": [old[1]]})
        if (hold["event_id"], *hold["seat_ids"]) == old:
            self.cashier.release(hold["hold_id"])
        elif hold["amount"] > 0:
            self.check_out(hold, account, replaces=old)
        else:
            self.cashier.buy(hold["hold_id"], key=self.new_key())
            self.book(Checkout(hold["event_id"], hold["seat_ids"], hold["user_id"], account, old))

    def change_an_order(self):
        self.make_certain()
        if orders := self.orders():
            order = self.random.choice(orders)
            change = self.random.choice([
                self.cancel, self.cancel, self.cancel_for_fee, self.refund_goodwill, self.reissue,
                self.hand_over, self.exchange, self.exchange, self.exchange])
            print(change.__name__, order["order_id"], order["seat_ids"])
            change(order, [(order["event_id"], seat) for seat in order["seat_ids"]])
            self.make_certain()

    def sell_for_cash(self):
        hold = self.hold(self.counter, 2)
        paid = {"method": "cash", "reference": "box office: cash", "amount": hold["amount"],
                "currency": "EUR"}
        self.counter.buy(hold["hold_id"], key=self.new_key(), paid=paid)
        self.accounts.append(Account(cash=hold["amount"]))
        self.learn_of_purchases()
        self.book(Checkout(hold["event_id"], hold["seat_ids"], hold["user_id"],
                           self.accounts[-1], None))
        self.make_certain()

    def pay_out(self, refund=None):
        if refund is None and (owed := self.admin.owed_refunds()):
            refund = self.random.choice(owed)
        if refund:
            self.admin.report_refund(refund["refund_id"], f"desk-{self.new_key()}", "transfer")
            self.staff_payouts[self.charges()[refund["payment_id"]]] += refund["amount"]
            self.make_certain()

    def charges(self):
        """The provider's charge of each payment, or "cash"."""
        return {row["payment_id"]: "cash" if row["method"] == "cash" else row["reference"]
                for row in self.admin.ledger() if row["type"] == "payment"}

    def cancel_a_show(self):
        if self.on_sale[1:]:
            self.run_jobs(self.job("finish", may_die=False))
            self.learn_of_purchases()
            event = self.on_sale.pop()
            self.cluster.ask("PATCH", f"/events/{event}", {"status": "cancelled"})
            wait_until(lambda: not self.admin.event_orders(event, status="confirmed"))
            self.tickets = {seat: one for seat, one in self.tickets.items() if seat[0] != event}
            self.make_certain()

    # A disaster

    def save(self, text):
        path = self.folder / f"saved-{secrets.token_hex(4)}"
        path.write_text(text)
        return path

    def restore(self):
        if self.source != "webhooks":
            self.learn_of_purchases()
        if self.source == "feed":
            self.saved_files.append(self.save("\n".join(map(json.dumps, self.feed()))))
        await_backup(self.cluster, self.backup)
        self.programs.close()
        self.cluster.do("kill", "1")
        sent = self.receiver.messages
        self.deliver_webhooks(self.random.randint(max(self.certain, self.delivered), len(sent)))
        del sent[self.delivered:]

        (span,) = spans(self.backup)
        index = self.random.randint(span["first_index"], span["last_index"]) + 1
        node = self.cluster.folder / "node-1"
        for name in ["wal", "shards"]:
            shutil.rmtree(node / name)
        for name in ["identity", "left-out.json"]:
            (node / name).unlink(missing_ok=True)
        config = node / "config.json"
        config.write_text(re.sub(r'(?<="cluster_id": ")\w+', self.new_key(), config.read_text()))
        self.counts["restores"] += 1
        key_file = self.folder / f"repair-key-{self.counts['restores']}"
        print(run(HOLDFAST, "restore", self.backup, "--config", config, "--before", index,
                  "--repair", key_file))
        if self.source == "left-out":
            left_out = node / "left-out.json"
            self.saved_files.append(self.save(left_out.read_text() if left_out.exists() else "[]"))
        if self.source == "webhooks":
            self.saved_files = [self.save("\n".join(till_shop.webhook_bodies(self.till)) or "[]")]
        self.cluster.do("start", "1")
        self.cluster.await_ready(1)
        self.start_programs()
        self.repair(key_file)
        self.make_certain()
        self.run_jobs(self.job("recheck_sales"))
        self.run_jobs(self.job("recheck_sales", may_die=False))
        if self.source == "webhooks":
            # Only the shop knows of refunds whose webhooks were lost, so it goes before the staff.
            self.run_jobs(self.job("finish", may_die=False))

    def repair(self, key_file):
        book = self.provider.book()
        command = [HOLDFAST, "order", "compare", "--apply", "--json", "--url", self.node,
                   "--key-file", key_file]
        command += [word for path in self.saved_files for word in ("--changes", path)]
        if self.random.random() < 0.5:
            command.append(self.save(self.provider.export()))
        print(*command)
        with running(*command, stdout=subprocess.DEVNULL):
            time.sleep(self.random.random() * 0.2)
        if not any(key.get("repair") for key in self.admin.read_all("/keys")):
            return
        self.run_jobs(self.job("finish", may_die=False, timeout=0.5), may_fail=True)
        assert self.provider.book() == book, "the shop has moved money during the repair"
        done = attempt(*command)
        print(done.stdout)
        if line := re.search(r"run: holdfast (event cancel \w+)", done.stdout):
            run(HOLDFAST, *line[1].split(), "--yes", "--url", self.node, "--key-file", key_file)
            done = attempt(*command)
            print(done.stdout)
        if done.returncode == 3:
            # The export may have charges whose purchases only the shop can finish.
            lines = json.loads(done.stdout[done.stdout.index('{"data"'):].splitlines()[0])["data"]
            open_charges = {self.provider.find_charge(key) for checkout in self.checkouts
                            for key in checkout.payment_keys} - {None}
            assert all(line.get("new_order_id") or line["reference"] in open_charges
                       or "a seller had begun this payment" in line["advice"] for line in lines)
            done = attempt(*command, "--unlock")
        assert done.returncode == 0

    def play(self):
        steps = {self.buy: 34, self.change_an_order: 28, self.run_shops_job: 14, self.pay_out: 5,
                 self.deliver_webhooks: 6, self.sell_for_cash: 3, self.end_day: 7,
                 self.restore: 2, self.cancel_a_show: 0.4}
        plan = self.random.choices(list(steps), list(steps.values()), k=STEP_COUNT)
        plan.insert(self.random.randrange(STEP_COUNT // 2, STEP_COUNT), self.restore)
        for number, step in enumerate(plan):
            print("step", number, step.__name__)
            try:
                step()
            except Problem as problem:
                print("refused:", problem.code)
                if problem.code not in ("seats_unavailable", "payment_pending"):
                    raise

    def check(self):
        self.end_day()
        for _ in range(2):
            self.run_jobs(self.job("finish", may_die=False))
        self.learn_of_purchases()
        for refund in self.admin.owed_refunds():
            assert refund["method"] == "cash", "the shop has skipped one of its refunds"
            self.pay_out(refund)
        assert not self.till.unfinished("sale") + self.till.unfinished("refund")

        seats = [((order["event_id"], seat), order["user_id"])
                 for order in self.orders() for seat in order["seat_ids"]]
        assert sorted(seats) == sorted((seat, one.user) for seat, one in self.tickets.items())

        kept, ledger, charges = Counter(), Counter(), self.charges()
        for charge, _, amount in self.provider.book():
            kept[charge] += amount
        kept["cash"] = sum(account.cash for account in self.accounts)
        kept.subtract(self.staff_payouts)
        for row in self.admin.ledger():
            ledger[charges[row["payment_id"]]] += row["amount"]
        assert {charge: (kept[charge], ledger[charge])
                for charge in {*kept, *ledger} if kept[charge] != ledger[charge]} == {}

        # Cash has no charge, so all the accounts that began with cash are checked together.
        differences = Counter({"cash": kept["cash"]})
        for account in self.accounts:
            own = {charge for charge, key, _ in self.provider.book() if key in account.payment_keys}
            differences["cash" if account.cash else " ".join(own)] += (
                sum(kept[charge] for charge in own) - account.fees
                - sum(one.value for one in self.tickets.values() if one.account is account))
        assert {name: amount for name, amount in differences.items() if amount} == {}
        assert self.tickets and self.counts["kills"]
        print("summary", self.source, dict(self.counts), len(self.provider.book()), "movements")


@pytest.mark.slow_except(FIRST_SEED)
@pytest.mark.parametrize("seed", range(FIRST_SEED, LAST_SEED + 1))
def test_the_providers_book_the_ledger_and_the_seats_agree(tmp_path, seed):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Cluster(tmp_path / "cluster", 1, ["--payments", "own"]))
        sale = Sale(cluster, tmp_path, seed, stack)
        sale.play()
        sale.check()
