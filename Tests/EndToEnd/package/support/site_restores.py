"""Helpers that follow Restore.md on a site of GoLive.md, and repair its sales afterwards."""

import json
import re
import shutil
import textwrap

from cluster import ROOT, wait_until

RUNBOOK = (ROOT / "Sources/Documentation/Operations/Runbook/Restore.md").read_text()
CLOSE, FROM_BACKUP, FROM_SURVIVOR, FROM_OFF_SITE, SAVE, REPAIR, CATCH_UP, RECONCILE = (
    textwrap.dedent(block).strip() for block in re.findall(r"(?s)```sh\n(.*?)```", RUNBOOK)[:8]
)
REMOTE = "[offsite]\ntype = webdav\nurl = http://10.0.0.9:8080\n"


class Shop:
    def __init__(self, process, folder):
        self.process, self.folder = process, folder
        # The rows of its payment provider's export.
        self.charges = []

    def ask(self, line=""):
        print(line, file=self.process.stdin, flush=True)
        answer = json.loads(self.process.stdout.readline())["answer"]
        if line and answer.startswith("ord_"):
            self.charges.append(f"ch_{line},45.00,EUR,")
        return answer

    def restores(self):
        return {one["data"]["cursor"] for one in self.ask() if one["type"] == "cluster.restored"}

    def announced(self):
        """The seat of each order that a webhook has confirmed."""
        orders = [one["data"]["order"] for one in self.ask() if one["type"] == "order.confirmed"]
        return {order["order_id"]: order["seat_ids"] for order in orders}

    def sell(self, seat):
        order = self.ask(seat)
        assert order.startswith("ord_"), order
        wait_until(lambda: order in self.announced(), f"the webhook of seat {seat}")
        return order

    def take_keys(self, machine):
        shutil.copytree(machine.root / "root/tickets", self.folder / "tickets", dirs_exist_ok=True)
        self.ask()


def call(machine, number, path, key="tickets/admin-key", options=""):
    header = f'-H "Authorization: Bearer $(cat {key})"'
    return json.loads(machine.run(f"curl -sS {header} {options} 10.0.0.{number}:8101{path}"))


def repair(machine, shop, output):
    """The shop is kept out until the printed command has run."""
    assert "not_ready" in shop.ask(99)
    lines = [json.dumps(message) for message in shop.ask()]
    (machine.root / "root/CHANGES").write_text("\n".join(lines))
    export = ["reference,amount,currency,refund_of", *shop.charges]
    (machine.root / "root/PAYMENTS").write_text("\n".join(export))
    count = len(shop.restores())
    machine.run(re.search(r"holdfast order compare --apply .*PAYMENTS.*", output)[0])
    wait_until(lambda: len(shop.restores()) > count, "the webhook cluster.restored")
    machine.run(re.search(r"holdfast reconcile .*", output)[0])


def undo_a_mistake(first, shop):
    kept = shop.sell(1)
    moment = first.run("date -u +%FT%T.%3NZ").strip()
    mistake = call(first, 1, "/keys", options="--json '" + '{"name":"slip","role":"seller"}' + "'")
    assert mistake["key_id"]
    keys = first.run("cat tickets/shop-key tickets/hook-secret")
    for slip in (re.sub(r"\S+$", "last-week", FROM_BACKUP), "holdfast-install tickets --restore ."):
        assert "Nothing was stopped" in first.attempt(slip).stdout
    first.run("systemctl is-active holdfast")

    restore = re.sub(r"\S+$", moment, FROM_BACKUP)
    assert "Confirm with --yes" in first.attempt(restore).stdout
    first.run("systemctl is-active holdfast")
    output = first.run(f"{restore} --yes")
    print(output)
    assert first.run("cat tickets/shop-key tickets/hook-secret") == keys
    assert "compare --apply --honour " in output
    repair(first, shop, output)
    assert call(first, 2, f"/orders/{kept}")["status"] == "confirmed"
    assert call(first, 2, "/keys")["data"] == []
    shop.sell(2)


def last_index(machine, copy):
    """How far a copy off site is sound."""
    shutil.rmtree(machine.root / "root/copy", ignore_errors=True)
    shutil.copytree(copy, machine.root / "root/copy")
    report = machine.attempt("holdfast verify --json copy")
    found = map(int, re.findall(r'"last_index":(\d+)', report.stdout))
    return 0 if report.returncode else max(found)
