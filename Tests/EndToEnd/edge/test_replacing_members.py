"""Replaces members under a sale, by the lines of Runbook/Maintenance.md.

All machines are folders on this one, and the test plays systemd and `holdfast-install`.
package/test_three_machines.py has the real ones."""

import concurrent.futures
import contextlib
import fnmatch
import json
import os
import re
import signal
import threading

from calls import in_days
from cluster import ROOT, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, require, run
from live_site import Site, log_length
from ports import reserve_base_port

RUNBOOK = (ROOT / "Sources/Documentation/Operations/Runbook/Maintenance.md").read_text()
UNIT = (ROOT / "cluster-configs/systemd/holdfast.service").read_text()
CONFIRMED = "order.confirmed"
STAND_INS = """set -e
holdfast-install() { :; }
systemctl() { echo "systemctl $*"; }
"""


def recipe(heading):
    return re.search(rf"(?s)## {heading}\n.*?```sh\n(.*?) *```", RUNBOOK)[1]


class Machines(Site):
    def __init__(self, folder, base_port):
        super().__init__(folder, base_port)
        self.base_port = base_port
        # Only an nginx with a master process can reload.
        nginx = folder / "nginx.conf"
        nginx.write_text(nginx.read_text().replace("master_process off", "user root"))
        (folder / "etc").mkdir()
        for name in ("backup", "webhooks"):
            (folder / f"etc/holdfast-{name}").symlink_to(self.dir / f"{name}/holdfast-{name}")
        for node in (1, 2, 3):
            run("cp", "-r", self.dir / f"node-{node}/holdfast", folder / f"machine-{node}")
            run(HOLDFAST, "init", "--new-cluster", "--config", folder / f"machine-{node}/node.json")

    def address(self, node):
        return f"127.0.0.1:{self.base_port + node}"

    def command(self, name):
        if not name.startswith("node-"):
            return super().command(name)
        lines = " && ".join(re.findall(r"(?m)^ExecStart(?:Pre)?=/usr/bin/(.*)", UNIT))
        machine = self.folder / name.replace("node", "machine")
        lines = lines.replace("/etc/holdfast", str(machine))
        return ["env", f"PATH={PROGRAMS}", "/bin/sh", "-c", lines]

    def type(self, lines, old, new):
        """Types on the old member's machine, so `--url` names the member that is removed."""
        words = {
            "OLD_ID": old,
            "NEW_ID": new,
            "OLD:8101": self.address(old),
            "NODE:8101": self.address(old),
            "NEW:8101": self.address(new),
            "new-node NEW": f"new-node {self.address(new)}",
            "/etc/holdfast/": f"machine-{old}/",
            "/etc/": "etc/",
        }
        lines = re.sub("|".join(words), lambda found: str(words[found[0]]), lines)
        path = {"PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
        return run("bash", "-c", STAND_INS + lines, cwd=self.folder, env=os.environ | path)

    def replace(self, old, new, by_hand):
        """`by_hand` leaves `--dir` out, and changes the lists with the runbook's other lines."""
        *write, replace, _ = recipe("Add, remove, replace a member").splitlines()
        self.type("\n".join(write), old, new)
        run("cp", "-r", self.dir / f"node-{new}/holdfast", self.folder / f"machine-{new}")
        self.start(f"node-{new}")
        output = self.type(replace.removesuffix("--dir tickets") if by_hand else replace, old, new)
        patterns = ["*"]
        if by_hand:
            patterns = self.type(recipe("Update the lists of addresses"), old, new).split()[2:]
        for name in ("backup", "webhooks"):
            if any(fnmatch.fnmatch(f"holdfast-{name}.service", each) for each in patterns):
                self.start(name)
        if any(fnmatch.fnmatch("nginx.service", each) for each in patterns):
            os.kill(int((self.folder / "nginx.pid").read_text()), signal.SIGHUP)
        self.stop(f"node-{old}")
        return output

    def sell(self, orders, is_over):
        rows = [{"id": row, "seats": {"from": 1, "to": 1000}} for row in "ABCDEFGHIJ"]
        hall = {"name": "Arena", "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
        venue = self.call("POST", "/venues", hall, "admin-key", Idempotency_Key="hall")["venue_id"]
        show = {"name": "Final", "venue_id": venue, "starts_at": in_days(30), "currency": "EUR"}
        show["prices"] = {"*": 1000}
        event = self.call("POST", "/events", show, "admin-key", Idempotency_Key="show")["event_id"]
        while not is_over.wait(0.1):
            seat = f"S-{rows[len(orders) // 1000]['id']}-{len(orders) % 1000 + 1}"
            hold = {"client_reservation_id": "h", "user_id": seat, "seat_ids": [seat]}
            held = self.call("POST", f"/events/{event}/reservations", hold)["hold_id"]
            commit = {"paying": {}, "idempotency_key": "k"}
            payment = self.call("POST", f"/reservations/{held}/commit", commit)["payment_id"]
            report = self.call("POST", f"/payments/{payment}", {"status": "succeeded"})
            orders.append(report["order_id"])

    def backed_up_index(self):
        done = attempt(HOLDFAST, "verify", "--json", self.dir / "backup/holdfast-backup/data")
        return max(map(int, re.findall(r'"last_index":(\d+)', done.stdout)), default=0)


def test_the_edge_the_backup_and_the_webhooks_outlive_all_three_first_nodes(tmp_path):
    require("nginx", "nginx")
    with reserve_base_port() as base_port, contextlib.ExitStack() as stack:
        site, orders, is_over = Machines(tmp_path, base_port), [], threading.Event()
        stack.enter_context(site.receiver.serving())
        stack.callback(lambda: [site.stop(name) for name in list(site.programs)])
        for name in ("node-1", "node-2", "node-3", "nginx", "backup", "webhooks"):
            site.start(name)
        # The program begins at the latest change.
        wait_until((site.dir / "webhooks/holdfast-webhooks/cursor").exists, "the webhooks")
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor())
        sale = pool.submit(site.sell, orders, is_over)
        stack.callback(is_over.set)

        def await_more_orders():
            count = len(orders) + 3
            wait_until(lambda: len(orders) >= count or sale.done() and sale.result(), "orders")

        for old in (1, 2, 3):
            await_more_orders()
            output = site.replace(old, old + 3, by_hand=old == 1)
            urls = [f"http://{site.address(node)}" for node in range(old + 1, old + 4)]
            backups_list = f"/etc/holdfast-backup/settings\n      {','.join(urls)}\n"
            assert (backups_list if old == 1 else "Run `holdfast-install tickets`") in output
            assert set(site.command("backup")[2].split(",")) == set(urls)
        await_more_orders()
        is_over.set()
        sale.result()

        for order in orders:
            assert site.call("GET", f"/orders/{order}")["status"] == "confirmed"

        def announced():
            messages = [each for each in site.receiver.messages if each["type"] == CONFIRMED]
            return set(re.findall(r'"order_id": "(\w+)"', json.dumps(messages)))

        wait_until(lambda: announced() == set(orders), "a webhook for each order")
        end = log_length(urls)
        wait_until(lambda: site.backed_up_index() >= end, "the backup")

        site.await_failures({})
        folders = sorted(folder.name for folder in site.dir.glob("node-*"))
        assert folders == ["node-4", "node-5", "node-6"]
        for file in [*site.dir.glob("node-*/*/node.json"), *site.dir.glob("*/*/settings")]:
            assert set(re.findall(r"http://[\d.:]+", file.read_text())) - {site.hooks} == set(urls)
