"""Nodes lose the end of their log, with sales or votes that they had confirmed."""

import itertools
import os
import re
import shutil
import signal
import struct
import subprocess
import time
import urllib.request

import pytest
from cash_sales import HALL, buy, hold
from cluster import ROOT, Cluster, wait_until
from commands import HOLDFAST, PATIENT, PROGRAMS, attempt, require, run
from holdfast import Client, HoldfastError
from ports import free_port
from problems import await_problems, health
from torn_logs import tear_a_write

RUNBOOK = ROOT / "Sources/Documentation/Operations/Runbook"
RECORD_HEAD_BYTES = 20
SEGMENT_HEADER_BYTES = 512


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


def first_record_after_term(term, segment):
    """Returns the offset of the first record of a later term and its vote."""
    offset = SEGMENT_HEADER_BYTES
    while True:
        size, kind = struct.unpack_from("<IB", segment, offset + 4)
        if kind == 2 and struct.unpack_from("<Q", segment, offset + RECORD_HEAD_BYTES)[0] > term:
            return offset
        offset += -(-(RECORD_HEAD_BYTES + size) // 8) * 8


def set_wait(folder, value):
    config = folder / "config.json"
    text = re.sub(r'"doubt_wait_seconds": [^,]+,', "", config.read_text())
    config.write_text(text.replace('"node_id"', f'"doubt_wait_seconds": {value}, "node_id"', 1))


def status(shop, number):
    return shop.ask("GET", "/cluster/status", at=shop.nodes[number - 1])


def await_wait(shop, number, silent):
    node = shop.nodes[number - 1]
    wait_until(lambda: f"waits for node {silent}" in str(health(node, shop.key)), "/health")


class Outage:
    """`order` is in the log of node `keeper` alone. The two other nodes have just been started."""

    def __init__(self, shop, sell=buy, keeper_writes_rows=False, wait=None):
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
        if wait is not None:
            set_wait(self.data(self.torn), wait)
        for number in (self.torn, behind):
            shop.do("start", str(number))
        self.others = [shop.nodes[number - 1] for number in (self.torn, behind)]

    def data(self, number):
        return self.shop.folder / f"node-{number}"

    def log(self, number):
        return (self.data(number) / "node.log").read_text()


@pytest.fixture
def outage(tmp_path, request):
    with Cluster(tmp_path / "cluster") as shop:
        yield Outage(shop, wait=getattr(request, "param", None))


def test_sale_survives_when_the_other_copy_returns(outage):
    wait_until(lambda: "may have lost its last entries" in outage.log(outage.torn), "the doubt")
    with pytest.raises(HoldfastError):
        buy(outage.shop, Client(outage.others, outage.shop.key, timeout=4))
    outage.shop.do("start", str(outage.keeper))
    assert outage.shop.ask("GET", f"/orders/{outage.order}")["status"] == "confirmed"
    wait_until(lambda: "the log is complete again" in outage.log(outage.torn), "its end")


@pytest.mark.slow
@pytest.mark.parametrize("outage", [2], indirect=True)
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
    compare = recipe("Restore.md", "The repair")
    command = compare.replace("http://NODE:8101", outage.others[0]).replace("repair-", "admin-")
    report = run("bash", "-c", f"PATH={PROGRAMS}:$PATH\n{command}", cwd=tmp_path)
    assert re.search(rf"lost +{outage.order} ", report), report


@pytest.mark.slow
@pytest.mark.parametrize("has_rows", [False, True])
def test_node_that_returns_too_late_with_only_a_hold_drops_it_and_rejoins(tmp_path, has_rows):
    with Cluster(tmp_path / "cluster") as shop:
        outage = Outage(shop, sell=hold, keeper_writes_rows=has_rows, wait=2)
        order = buy(shop)
        shop.do("start", str(outage.keeper))
        shop.await_ready(outage.keeper)
        keeper = shop.nodes[outage.keeper - 1]
        wait_until(lambda: "because they only made holds" in outage.log(outage.keeper), "its line")
        assert shop.ask("GET", f"/orders/{order}", at=keeper)["status"] == "confirmed"
        with pytest.raises(HoldfastError, match="not_found"):
            shop.ask("GET", f"/reservations/{outage.order['hold_id']}", at=keeper)


def test_node_in_doubt_says_whom_it_waits_for_until_the_loss_is_accepted(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        outage = Outage(shop)
        await_wait(shop, outage.torn, outage.keeper)
        torn, other = outage.others
        metrics = urllib.request.urlopen(f"{torn}/metrics").read().decode()
        assert f'holdfast_waits_for_member{{member="{outage.keeper}"}} 1' in metrics
        shown = attempt(HOLDFAST, "cluster", "status", "--url", other, "--wait", 0).stdout
        assert re.search(rf"(?m)^{outage.torn} +\w+ +in doubt", shown), shown
        assert f"waits for node {outage.keeper}" in shown and "accept-loss" in shown

        kept = outage.data(outage.keeper)
        for name in ("wal", "shards"):
            shutil.rmtree(kept / name)
        shop.attempt("start", str(outage.keeper))
        wait_until(lambda: "runs without its data" in str(health(torn, shop.key)), "/health")
        shown = attempt(HOLDFAST, "cluster", "status", "--url", other, "--wait", 0).stdout
        assert f"without data: node {outage.keeper}" in shown

        accept = [HOLDFAST, "cluster", "accept-loss", "--url", other, *PATIENT,
                  "--key-file", shop.folder / "admin-key"]
        asked = attempt(*accept, stdin=subprocess.DEVNULL)
        assert asked.returncode == 1 and f"waits for node {outage.keeper}" in asked.stdout
        assert status(shop, outage.torn)["waits_for"] == [str(outage.keeper)]
        run(*accept, "--yes")
        buy(shop)
        assert "no loss to accept" in attempt(*accept, "--yes").stdout
        assert "may have the only copy of the last sales; keep its disk" in outage.log(outage.torn)


@pytest.mark.slow
def test_revision_names_another_seat_map_after_a_forced_election(tmp_path):
    """Promises.md must say so."""

    def read(shop):
        path = f"/events/{shop.event}/seatmap?include=availability&consistency=linearizable"
        return shop.ask("GET", path)

    with Cluster(tmp_path / "cluster") as shop:
        lost = Outage(shop, sell=lambda shop: hold(shop) and read(shop), wait=1).order
        hold(shop)
        kept = read(shop)
    assert lost["revision"] == kept["revision"] and lost["availability"] != kept["availability"]
    promises = (RUNBOOK / "../../Reference/Promises.md").read_text()
    assert re.search(r"revision identifies one seat map[^.]*forced\s+election", promises)


@pytest.mark.parametrize("old_leader", ["frozen", "resigned"])
def test_node_that_lost_its_vote_does_not_help_the_deposed_leader(tmp_path, old_leader):
    with Cluster(tmp_path / "cluster") as shop:
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
        before = shop.ask("GET", "/cluster/status")
        first = int(before["leader_id"])
        folders = {number: shop.folder / f"node-{number}" for number in shop.numbers}
        others = [number for number in shop.numbers if number != first]
        if old_leader == "frozen":
            shop.do("pause", str(first))
        # Their next processes can't connect to a paused one, so it never learns of the election.
        for number in others:
            shop.do("kill", str(number))
            shutil.copytree(folders[number] / "shards", tmp_path / f"rows-{number}")
        if old_leader == "resigned":
            wait_until(lambda: "no longer leads" in (folders[first] / "node.log").read_text())
            shop.do("pause", str(first))
        for number in others:
            shop.do("start", str(number))
        order = buy(shop, Client([shop.nodes[n - 1] for n in others], shop.key, timeout=120))
        after = status(shop, others[0])
        keeper = int(after["leader_id"])
        (torn,) = (number for number in others if number != keeper)
        for number in others:
            shop.do("kill", str(number))
        shutil.rmtree(folders[torn] / "shards")
        (tmp_path / f"rows-{torn}").rename(folders[torn] / "shards")
        path = max((folders[torn] / "wal").glob("*.wal"))
        segment = path.read_bytes()
        path.write_bytes(segment[: first_record_after_term(before["term"], segment) + 12])

        shop.do("start", str(torn))
        term = status(shop, torn)["term"]
        shop.do("resume", str(first))
        shop.seats = itertools.count(1)
        with pytest.raises(HoldfastError):
            hold(shop, "ben", Client([shop.nodes[first - 1]], shop.key, timeout=4))
        assert term == after["term"] + 1
        await_wait(shop, torn, keeper)
        shop.do("start", str(keeper))
        assert shop.ask("GET", f"/orders/{order}")["status"] == "confirmed"


@pytest.mark.slow
def test_late_node_in_doubt_does_not_prolong_the_wait(tmp_path):
    with Cluster(tmp_path / "cluster", node_count=5) as shop:
        shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
        leader = int(shop.ask("GET", "/cluster/status")["leader_id"])
        *early, dead = (number for number in shop.numbers if number != leader)
        for number in [dead, early[0]]:
            shop.do("kill", str(number))
        buy(shop)
        # The leader's log becomes the newest, by a hold that reaches no other node.
        for number in early[1:]:
            pid = (shop.folder / f"node-{number}/pid").read_text().split()[0]
            os.kill(int(pid), signal.SIGSTOP)
        with pytest.raises(HoldfastError):
            hold(shop, client=Client([shop.nodes[leader - 1]], shop.key, timeout=2))
        for number in early[1:]:
            shop.do("kill", str(number))
        shop.do("kill", str(leader))
        for number in [*early[1:], leader]:
            tear_a_write(shop.folder / f"node-{number}")
        for number in [*early, leader]:
            set_wait(shop.folder / f"node-{number}", 60)
        for number in early:
            shop.do("start", str(number))
        begin = time.monotonic()
        time.sleep(35)
        shop.do("start", str(leader))
        buy(shop)
        assert 55 < time.monotonic() - begin < 75


def tear_a_write_beside_a_dead_node(shop):
    """Returns the seconds from the torn node's start to the next sale, and that node's log."""
    shop.event, shop.seats = shop.make_event("Show", HALL, {"S": 1000}), itertools.count(1)
    leader = int(shop.ask("GET", "/cluster/status")["leader_id"])
    torn, dead = (number for number in shop.numbers if number != leader)
    shop.do("kill", str(dead))
    buy(shop)
    shop.do("kill", str(torn))
    tear_a_write(shop.folder / f"node-{torn}")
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
