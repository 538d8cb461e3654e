"""`holdfast new-node`, and what `holdfast cluster` does with nodes that start or can't join."""

import contextlib
import os
import re
import subprocess

import holdfast
import pytest
from cluster import PATIENCE_SECONDS, wait_until
from commands import HOLDFAST, PATIENT, attempt, released_program, run, running
from node_configs import MACHINES, TWO, change, read
from ports import reserve_base_port

OWN_SETTINGS = {"node_id", "data_dir", "http_listen", "raft_listen", "http_url", "members"}


def shared(config):
    return {key: value for key, value in read(config).items() if key not in OWN_SETTINGS}


def new_cluster(folder, *options):
    run(HOLDFAST, "new-cluster", *options, "--dir", folder / "first")
    return max((folder / "first").rglob("node.json"))


def new_node(model, folder, address="10.0.0.9", node=9):
    return attempt(HOLDFAST, "new-node", address, "--like", model, "--id", node, "--dir", folder)


@pytest.mark.parametrize(
    "options",
    [
        TWO,
        [*MACHINES, "--payments", "own"],
        [*MACHINES, "--payments", "stripe", "--groups", "2"],
        ["--shop", "example.org", "--payments", "razorpay"],
        [*TWO, *(f"--node=10.0.1.{number}" for number in range(1, 6))],
    ],
    ids=["simulated", "own", "groups", "shop", "seven"],
)
def test_a_new_node_has_the_members_settings_and_secrets(tmp_path, options):
    model = new_cluster(tmp_path, *options)
    done = new_node(model, tmp_path)
    assert done.returncode == 0, done.stdout
    folder = tmp_path / "node-9"
    config = folder / "holdfast/node.json"
    assert shared(config) == shared(model)
    assert read(config)["data_dir"] == "/var/lib/holdfast"
    assert ("can't reach" in done.stdout) == ("--shop" in options)
    for secret in model.parent.glob("*-secret"):
        assert (config.parent / secret.name).read_bytes() == secret.read_bytes()
    has_program = bool({"stripe", "razorpay"} & set(options))
    assert (folder / "holdfast-payments/settings").exists() == has_program
    assert ("enable --now holdfast holdfast-payments" in done.stdout) == has_program
    assert folder.stat().st_mode & 0o777 == 0o700
    assert {file.stat().st_mode & 0o777 for file in folder.glob("*/*")} == {0o640}


def test_a_new_node_gets_added_settings_and_files_from_other_folders(tmp_path):
    model = new_cluster(tmp_path, *TWO)
    secrets = {tmp_path / "cluster-secret": bytes(range(128, 160)), tmp_path / ".shop": b"s" * 32}
    for file, secret in secrets.items():
        file.write_bytes(secret)
    tokens = [{"kid": "shop", "secret_file": "../../../.shop"}]
    other = str(tmp_path / "cluster-secret")
    change(model, history_days=900, other_cluster_secret_file=other, buyer_tokens=tokens)
    done = new_node(model, tmp_path / "new", "127.0.0.1")
    assert done.returncode == 0, done.stdout
    config = tmp_path / "new/node-9/holdfast/node.json"
    settings = read(config)
    assert settings["history_days"] == 900
    names = [settings["other_cluster_secret_file"], settings["buyer_tokens"][0]["secret_file"]]
    assert names == ["cluster-secret-2", "shop"]
    assert [(config.parent / name).read_bytes() for name in names] == list(secrets.values())
    assert "tolerate" not in run(HOLDFAST, "check", "--config", config)


def test_new_node_refuses_what_is_taken_and_overwrites_nothing(tmp_path):
    model = new_cluster(tmp_path, *TWO)
    for address, node in [("10.0.0.9", 1), ("10.0.0.2", 9), ("10.0.0.2:7101", 9)]:
        done = new_node(model, tmp_path / "new", address, node)
        assert done.returncode == 1 and "is taken" in done.stdout
    for address, node in [("10.0.0.300", 9), ("10.0.0.9", 0), ("10.0.0.9", 65_536)]:
        assert new_node(model, tmp_path / "new", address, node).returncode == 2
    assert not (tmp_path / "new").exists()
    assert new_node(model, tmp_path / "new").returncode == 0
    assert "already exists" in new_node(model, tmp_path / "new", "10.0.0.8").stdout
    assert "10.0.0.8" not in (tmp_path / "new/node-9/holdfast/node.json").read_text()


def test_a_machine_that_is_set_up_again_keeps_its_address(tmp_path):
    assert new_node(new_cluster(tmp_path, *TWO), tmp_path / "new", "10.0.0.1").returncode == 0
    config = tmp_path / "new/node-9/holdfast/node.json"
    assert [member["node_id"] for member in read(config)["members"]] == [2, 9]


def test_a_new_node_never_founds_a_cluster(tmp_path):
    assert new_node(new_cluster(tmp_path, *TWO), tmp_path, "127.0.0.1").returncode == 0
    init = [HOLDFAST, "init", "--config", tmp_path / "node-9/holdfast/node.json"]
    assert "already exists" in attempt(*init, "--new-cluster").stdout
    assert "get its data from the other members" in run(*init)


class Pair(contextlib.ExitStack):
    """The files of a cluster of one node, and of a second node."""

    def __init__(self, folder):
        super().__init__()
        self.port = self.enter_context(reserve_base_port())
        # A connection from this node comes from 127.0.0.1, so it doesn't reveal the node's address.
        self.url = f"http://127.0.0.2:{self.port}"
        self.new_url = f"http://127.0.0.1:{self.port + 2}"
        self.first = new_cluster(folder, "--node", self.url[7:], "--payments", "own")
        change(self.first, data_dir="data")
        done = new_node(self.first, folder, self.new_url[7:], 2)
        assert done.returncode == 0, done.stdout
        self.second = folder / "node-2/holdfast/node.json"
        self.options = ["--url", self.url, "--key-file", folder / "first/admin-key"]

    def start(self, config, program=HOLDFAST):
        mode = "--new-cluster" if config == self.first else "--join"
        run(program, "init", mode, "--config", config)
        log = self.enter_context(config.with_name("node.log").open("a"))
        return self.enter_context(running(program, "serve", "--config", config, stderr=log))

    def start_both(self, program=HOLDFAST):
        self.start(self.first)
        node = self.start(self.second, program)
        assert self.members() == {"1": "leader"}
        wait_until(lambda: "not a member" in self.status_of_second(), "the second node")
        return node

    def status_of_second(self):
        return attempt(HOLDFAST, "cluster", "status", "--url", self.new_url, "--wait", 0).stdout

    def begin(self, *words):
        output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return self.enter_context(running(HOLDFAST, *words, **output))

    def members(self):
        output = run(HOLDFAST, "cluster", "status", *self.options, *PATIENT)
        return dict(re.findall(r"(?m)^(\d+) +(\w+)", output))

    def refusal(self, *words, seconds=1):
        done = attempt(HOLDFAST, "cluster", *words, self.new_url, *self.options, "--wait", seconds)
        assert done.returncode == 1, done.stdout
        assert self.members() == {"1": "leader"}
        return done.stdout


@pytest.fixture
def pair(tmp_path):
    with Pair(tmp_path) as pair:
        yield pair


def finish(command):
    output = command.communicate()[0]
    assert command.returncode == 0, output
    return output


def test_commands_wait_for_what_is_starting_and_print_the_new_lists(pair, tmp_path):
    backup, key = tmp_path / "backup", pair.options[2:]
    pair.begin("backup", pair.url, "--follow", backup, *key)
    wait_until(lambda: (backup / "lock").exists() and (backup / "lock").read_text(), "the lock")
    commands = [
        pair.begin("verify", backup),
        pair.begin("cluster", "status", *pair.options, *PATIENT),
        pair.begin("cluster", "add", pair.new_url, *pair.options, *PATIENT),
    ]
    for command in commands:
        assert command.stdout.readline().startswith("waiting")
    pair.start(pair.second)
    pair.start(pair.first)
    verified, status, added = map(finish, commands)
    assert "is sound" in verified and re.search(r"node \d leads", status)
    assert f"payments/settings\n      --node {pair.url} --node {pair.new_url}\n" in added
    assert f"prometheus.yml\n      {pair.url[7:]} {pair.new_url[7:]}\n" in added
    removed = run(HOLDFAST, "cluster", "remove", 2, *pair.options)
    assert f"webhooks/settings\n      --url {pair.url}\n" in removed


def test_a_node_with_a_wrong_setting_is_refused_with_the_reason(pair):
    original = pair.second.read_text()
    first = {"node_id": 1, "members": [read(pair.second)["members"][1] | {"node_id": 1}]}
    cases = [
        ({"feature_level_max": 15}, ["replace", 1], "has feature_level_max 15"),
        ({"cluster_id": "1" * 32}, ["add"], "belongs to cluster"),
        ({"group": 1, "groups": 2}, ["add"], "belongs to group 1, not 0"),
        ({"shards": 3}, ["add"], "`shards` is 3"),
        (first, ["add"], "1 belongs to a running member"),
        (first, ["replace", 3], "the id 1 belongs to the member at"),
    ]
    pair.start(pair.first)
    leader = holdfast.Client([pair.url], timeout=PATIENCE_SECONDS)
    wait_until(lambda: leader.call("GET", "/cluster/status").json["feature_level"] > 15, "a level")
    for number, (settings, words, reason) in enumerate(cases):
        pair.second.write_text(original)
        change(pair.second, data_dir=f"data-{number}", **settings)
        node = pair.start(pair.second)
        assert reason in pair.refusal(*words, seconds=PATIENCE_SECONDS)
        node.kill()
        node.wait()


@pytest.mark.slow
def test_a_node_of_an_earlier_release_is_refused(pair):
    change(pair.second, payment_provider={"kind": "none"}, limits=[])
    pair.start_both(released_program())
    assert "is too old: it supports feature level" in pair.refusal("replace", 1)


def test_a_node_with_another_secret_is_refused_and_joins_once_that_is_corrected(pair):
    secret = pair.second.with_name("cluster-secret")
    text = secret.read_text()
    secret.write_text("x" * 32)
    node = pair.start_both()
    wait_until(lambda: "cluster secret" in pair.refusal("replace", 1), "the reason")
    node.kill()
    node.wait()
    secret.write_text(text)
    pair.start(pair.second)
    # The repetition asks the member that has been removed.
    for _ in range(2):
        output = run(HOLDFAST, "cluster", "replace", 1, pair.new_url, *pair.options, *PATIENT)
        assert output.endswith("node 2 now votes\nnode 1 was removed; stop its process\n")


def test_a_node_that_cannot_reach_the_members_is_refused(pair):
    change(pair.second, members=read(pair.second)["members"][1:])
    pair.start_both()
    wait_until(lambda: "can't reach the members" in pair.refusal("add"), "the reason")


def test_a_node_that_cannot_be_reached_or_exits_is_refused(pair):
    # If it knew the members, it would tell them where it really listens.
    own = read(pair.second)["members"][1:]
    change(pair.second, raft_listen=f"127.0.0.1:{pair.port + 1003}", members=own)
    node = pair.start_both()
    wait_until(lambda: "can't be reached by" in pair.refusal("replace", 1), "the reason")

    def is_exit_reported():
        nonlocal node
        command = pair.begin("cluster", "replace", 1, pair.new_url, *pair.options, "--wait", 2)
        for line in command.stdout:
            if "has 0 of" in line:
                node.kill()
            elif "has stopped while it was catching up" in line:
                return command.wait() == 1
        node.kill()
        node.wait()
        node = pair.start(pair.second)
        return False

    wait_until(is_exit_reported, "the reason")
    assert pair.members() == {"1": "leader"}


@pytest.mark.slow
def test_a_slow_snapshot_counts_as_progress(pair):
    """The transfer takes 40 s, which is twice as long as the command waits for progress."""
    change(pair.first, log_retention_seconds=0, log_segment_bytes=65_536)
    change(pair.second, snapshot_bytes_per_second_max=65_536)
    pair.start_both()
    admin = holdfast.Client([pair.url], pair.options[3].read_text().strip())
    first_segment = min(pair.first.parent.glob("data/wal/0*"))
    for number in range(20):
        seats = [{"id": os.urandom(8).hex()} for _ in range(1_000)]
        section = {"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": seats}]}
        admin.call("POST", "/venues", {"name": "Arena", "sections": [section]}, key=f"{number}")
        admin.call("POST", "/cluster/flush")
    wait_until(lambda: not first_segment.exists(), "a shorter log")
    output = run(HOLDFAST, "cluster", "add", pair.new_url, *pair.options, "--wait", 5)
    assert "node 2 has received" in output and output.endswith("node 2 now votes\n"), output
