"""The programs around the nodes, while nodes fall silent or are removed."""

import contextlib
import itertools

import pytest
from backups import spans
from cash_sales import HALL, buy
from cluster import Cluster, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, run, running
from ports import free_port
from problems import await_problems
from receiver import Receiver

SECRET = f"whsec_{'A' * 43}="


class Programs:
    """Starts programs that know only `nodes`. Each has a log in the folder."""

    def __init__(self, stack, folder, shop, nodes):
        self.stack, self.folder, self.shop, self.nodes = stack, folder, shop, nodes
        self.key = ["--key-file", shop.folder / "admin-key"]
        self.receiver = Receiver(("127.0.0.1", free_port()), SECRET)
        stack.enter_context(self.receiver.serving())
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)

    def start(self, name, *command):
        log = self.stack.enter_context((self.folder / f"{name}.log").open("w"))
        self.stack.enter_context(running(*command, cwd=self.folder, stderr=log))

    def log(self, name):
        return (self.folder / f"{name}.log").read_text()

    def repeat(self, option):
        return [word for node in self.nodes for word in (option, node)]

    def start_webhooks(self):
        (self.folder / "secret").write_text(SECRET)
        self.start("webhooks", HOLDFAST, "webhooks", "--secret-file", "secret", *self.key,
                   "--to", f"http://127.0.0.1:{self.receiver.server_port}",
                   "--cursor-file", "hooks", *self.repeat("--url"))

    def start_backup(self):
        self.start("backup", HOLDFAST, "backup", ",".join(self.nodes), "--follow", "b", *self.key)

    def await_webhook(self, order):
        wait_until(lambda: order in str(self.receiver.messages), "the order's webhook")


def test_webhooks_leave_a_silent_node_in_the_middle_of_a_long_poll(tmp_path):
    with Cluster(tmp_path / "cluster") as shop, contextlib.ExitStack() as stack:
        programs = Programs(stack, tmp_path, shop, shop.nodes)
        programs.start_webhooks()
        programs.await_webhook(buy(shop))
        shop.do("pause", "1")
        stack.callback(shop.do, "resume", "1")
        shop.nodes = shop.nodes[1:]
        programs.await_webhook(buy(shop))
        assert "no answer in time" not in programs.log("webhooks")


@pytest.mark.parametrize(
    "is_stopped", [False, pytest.param(True, marks=pytest.mark.slow)], ids=["running", "stopped"])
def test_programs_work_and_warn_when_one_of_their_two_nodes_is_removed(tmp_path, is_stopped):
    with Cluster(tmp_path / "cluster") as shop, contextlib.ExitStack() as stack:
        programs = Programs(stack, tmp_path, shop, shop.nodes[:2])
        remove = [HOLDFAST, "cluster", "remove", "1", "--url", shop.nodes[1], *programs.key]
        # The leader refuses while another member seems to be down.
        wait_until(lambda: attempt(*remove).returncode == 0, "the removal")
        wait_until(lambda: "not_ready" in run("curl", "-s", f"{shop.nodes[0]}/readyz"))
        shop.nodes = shop.nodes[1:]
        if is_stopped:
            shop.do("stop", "1")
        programs.start_webhooks()
        programs.start_backup()
        programs.start("mail", HOLDFAST, "mail", "--from", "a@example.org", "--sendmail", "true",
                       "--shop-url", "https://shop.example", "--cursor-file", "mail",
                       *programs.key, *programs.repeat("--url"))
        payments = f"127.0.0.1:{free_port()}"
        programs.start("payments", PROGRAMS / "holdfast-payments", "simulated", "--dir", "ledger",
                       "--listen", payments, "--node-secret-file", "secret",
                       *programs.repeat("--node"))

        programs.await_webhook(buy(shop))
        wait_until(lambda: spans(tmp_path / "b"), "a backup that can be restored")
        assert f"snapshot from {programs.nodes[0]}" not in programs.log("backup")

        members = " ".join(shop.nodes)

        def warnings():
            """A program may report a failed call first."""
            problems = await_problems(shop, "backup_stale", "mail_failing", "webhooks_failing")
            details = {problem["code"].split("_")[0]: problem["detail"] for problem in problems}
            return all(members in detail for detail in details.values()) and details

        details = wait_until(warnings, "the members in each problem")
        wait_until(lambda: members in programs.log("payments"), "the payment program's warning")
        details["payments"] = run("curl", "-si", f"http://{payments}/v1/form")
        for name, detail in details.items():
            for text in (detail, programs.log(name)):
                assert members in text
                assert f"/etc/holdfast-{name}/settings" in text
        assert "has a gap" not in programs.log("backup")
