"""A cluster forgives its operator: a setting on one node, a deleted file, a forgotten node."""

import contextlib
import itertools
import os
import shutil
import time

import pytest
from cash_sales import HALL, buy
from cluster import Cluster, wait_until
from commands import HOLDFAST, running
from holdfast import Problem
from problems import await_problems, health


def configure(cluster, number, settings):
    config = cluster.folder / f"node-{number}/config.json"
    config.write_text(config.read_text().replace('"data_dir"', f'{settings}, "data_dir"'))
    cluster.do("stop", str(number))
    cluster.do("start", str(number))
    cluster.await_ready(number)


def sell(cluster, **fields):
    cluster.event = cluster.make_event("Show", HALL, {"S": 1000}, **fields)
    cluster.seats = itertools.count(1)
    return buy(cluster)


def test_one_nodes_short_history_deletes_nothing_while_it_leads(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        order = sell(shop, starts_at="2020-01-16T19:30:00Z")
        configure(shop, 2, '"archive_after_days": 0, "history_days": 0')

        def leads():
            # The call is refused if node 2 leads already.
            with contextlib.suppress(Problem):
                shop.ask("POST", "/cluster/transfer", {"to": "2"})
            return shop.ask("GET", "/cluster/status", at=shop.nodes[1])["role"] == "leader"

        wait_until(leads, "node 2 to lead")
        # The leader looks for past events as often as for holds that have expired.
        hold = shop.client().hold(shop.demo_event, key="a", user_id="a", pick={"quantity": 1},
                                  ttl_seconds=2)
        path = f"/reservations/{hold['hold_id']}"
        wait_until(lambda: shop.ask("GET", path)["status"] == "expired")
        assert shop.ask("GET", f"/orders/{order}")["status"] == "confirmed"
        assert shop.ask("GET", f"/events/{shop.event}/seatmap?consistency=linearizable")


@pytest.mark.parametrize("pattern", ["wal/*", "wal"])
@pytest.mark.slow_except("wal/*")
def test_a_lone_node_names_its_deleted_log_and_loses_nothing(tmp_path, pattern):
    with Cluster(tmp_path / "cluster", 1) as shop:
        orders, data = [sell(shop)], shop.folder / "node-1"
        # The node must not find half of the files.
        shop.do("pause", "1")
        for path in data.glob(pattern):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        shop.do("resume", "1")
        assert "Nothing is lost" in await_problems(shop, "files_damaged")[0]["detail"]
        orders.append(buy(shop))
        shop.do("kill", "1")
        shop.do("up")
        assert {shop.ask("GET", f"/orders/{order}")["status"] for order in orders} == {"confirmed"}
        await_problems(shop)
        (data / "identity").rename(tmp_path / "identity")
        assert "can't start again" in await_problems(shop, "files_damaged")[0]["detail"]
        (tmp_path / "identity").rename(data / "identity")
        wait_until(lambda: "Nothing is lost" in str(health(shop.nodes[0], shop.key)))


@pytest.mark.slow
def test_health_names_a_dead_member_and_a_differing_setting_after_three_minutes(tmp_path):
    with Cluster(tmp_path / "cluster") as shop:
        shop.do("kill", "3")
        configure(shop, 1, '"history_days": 90')
        configure(shop, 2, '"history_days": 400')
        began = time.monotonic()
        while time.monotonic() < began + 120:
            assert health(shop.nodes[0])[0] == 200
            time.sleep(1)
        found = await_problems(shop, "member_down", "settings_differ", nodes=shop.nodes[:2])
        assert len(found) == 2
        details = {problem["code"]: problem["detail"] for problem in found}
        assert "Node 3" in details["member_down"]
        assert "wait to be archived" in details["member_down"]
        assert "`history_days` has one value on node 1" in details["settings_differ"]
        shop.do("start", "3")
        await_problems(shop, "settings_differ")


@pytest.mark.slow
@pytest.mark.parametrize("part", [".", "identity", "wal", "shards"])
def test_files_without_permissions_are_not_called_deleted(tmp_path, part):
    with Cluster(tmp_path / "cluster", 1) as shop:
        shop.do("stop", "1")
        # With these capabilities, root may use any file.
        drop = ["setpriv", "--bounding-set", "-dac_override,-dac_read_search"]
        serve = [HOLDFAST, "serve", "--config", shop.folder / "node-1/config.json"]
        with running(*(drop if os.geteuid() == 0 else []), *serve):
            shop.await_ready(1)
            path = shop.folder / "node-1" / part
            mode = path.stat().st_mode
            path.chmod(0)
            try:
                detail = await_problems(shop, "files_damaged")[0]["detail"]
            finally:
                path.chmod(mode)
            assert ": Permission denied" in detail and "deleted" not in detail
            await_problems(shop)
