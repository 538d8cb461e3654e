"""Two of three nodes confirm a sale, and then one of them loses the end of its log."""

import itertools
import re
import shutil
import struct
import time

import pytest
from cluster import ROOT, Cluster, wait_until
from commands import PROGRAMS, attempt, require, run
from holdfast import Client, HoldfastError
from ports import free_port
from problems import await_problems
from test_restore import HALL, HOLDFAST, buy, hold

RUNBOOK = ROOT / "Sources/Documentation/Operations/Runbook"
RECORD_HEAD_BYTES = 20


def recipe(page, heading):
    text = (RUNBOOK / page).read_text()
    return re.search(rf"(?s)## {heading}\n.*?```sh\n(.*?) *```", text)[1]


def record_with(text, segment):
    """Returns the offset of the first record that contains the text."""
    end = segment.index(text)
    for offset in range(end // 8 * 8, 0, -8):
        size, kind, zero = struct.unpack_from("<IBB", segment, offset + 4)
        if (kind, zero) == (1, 0) and end < offset + RECORD_HEAD_BYTES + size <= len(segment):
            return offset
    raise AssertionError("no record has the text")


class Outage:
    """`order` is in the log of node `keeper` alone. The two other nodes have just been started."""

    def __init__(self, shop, sell=buy, keeper_writes_rows=False):
        self.shop = shop
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(7001)
        self.keeper = int(shop.ask("GET", "/cluster/status")["leader_id"])
        self.torn, behind = (number for number in shop.numbers if number != self.keeper)
        # Rows that were written after the sale would show the node that its log is damaged.
        rows, earlier_rows = self.data(self.torn) / "shards", shop.folder / "earlier-rows"
        shop.do("stop", str(self.torn))
        shutil.copytree(rows, earlier_rows)
        shop.do("start", str(self.torn))
        shop.await_ready(self.torn)
        shop.do("kill", str(behind))
        self.order = sell(shop)
        shop.do("kill", str(self.torn))
        if keeper_writes_rows:
            shop.ask("POST", "/cluster/flush", at=shop.nodes[self.keeper - 1])
        shop.do("kill", str(self.keeper))
        shutil.rmtree(rows)
        earlier_rows.rename(rows)
        path = max((self.data(self.torn) / "wal").glob("*.wal"))
        segment = path.read_bytes()
        path.write_bytes(segment[: record_with(b"h7001", segment)])
        for number in (self.torn, behind):
            shop.do("start", str(number))
        self.others = [shop.nodes[number - 1] for number in (self.torn, behind)]

    def data(self, number):
        return self.shop.folder / f"node-{number}"

    def log(self, number):
        return (self.data(number) / "node.log").read_text()


@pytest.fixture
def outage(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        yield Outage(shop)


def test_sale_survives_if_the_other_copy_returns_within_a_minute(outage):
    wait_until(lambda: "may have lost its last entries" in outage.log(outage.torn), "the doubt")
    with pytest.raises(HoldfastError):
        buy(outage.shop, Client(outage.others, outage.shop.key, timeout=4))
    outage.shop.do("start", str(outage.keeper))
    assert outage.shop.ask("GET", f"/orders/{outage.order}")["status"] == "confirmed"
    wait_until(lambda: "the log is complete again" in outage.log(outage.torn), "its end")


@pytest.mark.slow
def test_node_that_returns_too_late_keeps_the_sale_and_the_runbook_finds_it(outage, tmp_path):
    shop, data = outage.shop, outage.data(outage.keeper)
    buy(shop)
    problems = await_problems(shop, "member_down", nodes=outage.others)
    assert "may have the only copy" in problems[0]["detail"]
    shop.attempt("start", str(outage.keeper))
    command = wait_until(
        lambda: re.search(r"`holdfast (log dump \S+ --from \d+)`", outage.log(outage.keeper)))[1]
    assert outage.order in run(HOLDFAST, *command.split())
    again = attempt(HOLDFAST, "serve", "--config", data / "config.json", timeout=60)
    assert again.returncode and "Sales that the cluster lacks" in again.stdout

    require("jq", "jq")
    http, raft = free_port(), free_port()
    drill = (ROOT / "cluster-configs/drill/node-1.json").read_text()
    (tmp_path / "template").write_text(drill.replace("8190", str(http)).replace("9190", str(raft)))
    columns = "id,Amount,Amount Refunded,Currency,holdfast_attempt (metadata)\n"
    (tmp_path / "payments.csv").write_text(columns)
    (tmp_path / "webhook-secret").write_text((shop.folder / "webhook-secret").read_text())
    (tmp_path / "admin-key").write_text(shop.key)
    script = "\n".join([
        f'PATH={PROGRAMS}:$PATH USER=$(id -un); sudo() {{ "$@"; }}; trap "kill %1" EXIT',
        recipe("Cluster.md", "A second cluster").replace("/var/lib/holdfast", str(data)),
        recipe("Backups.md", "Look at a backup").replace("SOURCE", "second").replace(
            "/usr/share/holdfast/cluster-configs/drill/node-1.json", "template"),
        "URL=http://127.0.0.1:8190 KEY=$DRILL_KEY",
        recipe("Restore.md", "Save what a cluster has sold").split("\n", 1)[1],
    ]).replace(":8190", f":{http}")
    run("bash", "-c", script, cwd=tmp_path)
    compare = recipe("Restore.md", r"Who has paid since the backup\?")
    command = compare.replace("http://NODE:8101", outage.others[0]).replace("repair-", "admin-")
    report = run("bash", "-c", f"PATH={PROGRAMS}:$PATH\n{command}", cwd=tmp_path)
    assert re.search(rf"{outage.order} +/#order/", report), report


@pytest.mark.slow
@pytest.mark.parametrize("has_rows", [False, True])
def test_node_that_returns_too_late_with_only_a_hold_drops_it_and_rejoins(tmp_path, has_rows):
    with Cluster(tmp_path / "cluster") as shop:
        outage = Outage(shop, sell=hold, keeper_writes_rows=has_rows)
        order = buy(shop)
        shop.do("start", str(outage.keeper))
        shop.await_ready(outage.keeper)
        keeper = shop.nodes[outage.keeper - 1]
        wait_until(lambda: "because they only made holds" in outage.log(outage.keeper), "its line")
        assert shop.ask("GET", f"/orders/{order}", at=keeper)["status"] == "confirmed"
        with pytest.raises(HoldfastError, match="not_found"):
            shop.ask("GET", f"/reservations/{outage.order['hold_id']}", at=keeper)


def tear_a_write_beside_a_dead_node(shop):
    """Returns the seconds from the torn node's start to the next sale, and that node's log."""
    shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
    leader = int(shop.ask("GET", "/cluster/status")["leader_id"])
    torn, dead = (number for number in shop.numbers if number != leader)
    shop.do("kill", str(dead))
    buy(shop)
    shop.do("kill", str(torn))
    path = max((shop.folder / f"node-{torn}/wal").glob("*.wal"))
    segment = path.read_bytes()
    end = -(-len(segment.rstrip(b"\0")) // 8) * 8
    path.write_bytes(segment[:end] + b"unfinished write" * 4 + segment[end + 64 :])
    leader_log = shop.folder / f"node-{leader}/node.log"
    wait_until(lambda: "no longer leads" in leader_log.read_text(), "the leader's resignation")
    begin = time.monotonic()
    shop.do("start", str(torn))
    buy(shop, shop.client(node=shop.nodes[leader - 1]))
    return time.monotonic() - begin, (shop.folder / f"node-{torn}/node.log").read_text()


def test_torn_write_does_not_stop_a_cluster_whose_leader_kept_running(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        seconds, log = tear_a_write_beside_a_dead_node(shop)
    print(f"sales resumed after {seconds:.2f} s")
    assert "may have lost its last entries" in log
    assert "no longer waits" not in log and "only copy" not in log
