"""A restored cluster and the one that it came from meet at a peer's port."""

import re

import pytest
from cluster import wait_until
from commands import HOLDFAST, run, running
from new_cluster import NewCluster
from ports import free_port
from problems import await_problems, health

pytestmark = pytest.mark.slow

PAID = {"method": "cash", "reference": "till", "amount": 1000, "currency": "EUR"}


def restore_third_node(old, name, changes):
    """Returns the configuration of a new cluster's node 3, which has the old node's data."""
    model = old.configs[2]
    text = re.sub(r'("cluster_id": ")\w+', r"\g<1>" + "5" * 32, model.read_text())
    text = text.replace('"data_dir": "data"', f'"data_dir": "{name}"')
    for pattern, replacement in changes.items():
        text, count = re.subn(pattern, replacement, text)
        assert count, pattern
    config = model.with_name(f"{name}.json")
    config.write_text(text)
    run(HOLDFAST, "restore", model.with_name("data"), "--config", config, "--open")
    return config


def details(old, node):
    problems = health(node, old.key)[1]["problems"]
    return [one["detail"] for one in problems if one["code"] == "old_node_running"]


@pytest.fixture
def old(tmp_path):
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        cluster.start()
        cluster.make_event()
        cluster.processes.close()
        yield cluster


def test_health_names_a_node_from_before_the_restore_for_as_long_as_it_runs(old):
    config = restore_third_node(old, "new", {r'\{\s*"node_id": [12],[^}]*\},': ""})
    with running(HOLDFAST, "serve", "--config", config):
        old.client("admin", old.nodes[2]).call("GET", "/readyz")
        assert details(old, old.nodes[2]) == []
        with running(HOLDFAST, "serve", "--config", old.configs[0]):
            (detail,) = wait_until(lambda: details(old, old.nodes[2]), "the problem")
            assert "at 127.0.0.1." in detail
        wait_until(lambda: not details(old, old.nodes[2]), "the problem's end")


def test_a_rehearsal_that_dials_the_running_cluster_leaves_its_health_alone(old):
    port = int(old.addresses[2].split(":")[1])
    moved = {f":{port}\\b": f":{free_port()}", f":{port + 1000}\\b": f":{free_port()}"}
    config = restore_third_node(old, "rehearsal", moved)
    old.start()
    with running(HOLDFAST, "serve", "--config", config):
        log = old.configs[0].with_name("node.log")
        wait_until(lambda: f"belongs to cluster {'5' * 32}" in log.read_text(), "the meeting")
        # A problem that arises later shows that the nodes have checked their health since.
        event, admin = old.make_event(), old.client("admin")
        hold = admin.hold(event, key="hold", user_id="ann", seat_ids=["S-A-1"])
        admin.buy(hold["hold_id"], key="pay", paid=PAID)
        admin.call("PATCH", f"/events/{event}", {"starts_at": "2021-01-16T19:30:00Z"})
        await_problems(old, "show_in_past")
