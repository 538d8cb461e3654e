"""Files that a node of `new-cluster` has lost, or must lose."""

import contextlib
import re

from calls import in_days
from cluster import wait_until
from commands import HOLDFAST, attempt, run, running
from holdfast import Client
from ports import reserve_base_port


class Node:
    """A cluster of one node."""

    def __init__(self, folder, port, settings=""):
        site = folder / "tickets"
        run(HOLDFAST, "new-cluster", "--node", f"127.0.0.1:{port}", "--payments", "own",
            "--dir", site)
        self.config, self.data = site / "node-1/holdfast/node.json", folder / "data"
        self.log = folder / "node.log"
        self.config.write_text(re.sub(
            r'"data_dir": "[^"]*",', f'"data_dir": "{self.data}", {settings}',
            self.config.read_text()))
        run(HOLDFAST, "init", "--new-cluster", "--config", self.config)
        self.admin = Client([f"http://127.0.0.1:{port}"], (site / "admin-key").read_text().strip(),
                            timeout=120)

    @contextlib.contextmanager
    def running(self):
        command = [HOLDFAST, "serve", "--config", self.config]
        with self.log.open("a") as log, running(*command, stderr=log):
            yield

    def add_venue(self, name, seats=1):
        rows = [{"id": "A", "seats": [f"{name}.{number}" for number in range(seats)]}]
        hall = {"name": name, "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
        return self.admin.call("POST", "/venues", hall, key=name).json["venue_id"]

    def log_files(self):
        return sorted(self.data.glob("wal/*.wal"))


def test_a_node_without_its_newest_log_file_does_not_start(tmp_path):
    with reserve_base_port() as base:
        node = Node(tmp_path, base + 1, '"log_segment_bytes": 65536,')
        with node.running():
            names = (f"hall-{number}" for number in range(1000))
            while len(node.log_files()) < 2:
                node.add_venue(next(names), seats=500)
        newest = node.log_files()[-1]
        newest.unlink()
        for words in (["verify", node.data], ["check", "--config", node.config],
                      ["serve", "--config", node.config]):
            done = attempt(HOLDFAST, *words, timeout=60)
            assert done.returncode and f"{newest.name} is missing" in done.stdout, done.stdout


def test_check_refuses_damage_to_an_entry_that_the_shards_have(tmp_path):
    with reserve_base_port() as base:
        node = Node(tmp_path, base + 1)
        with node.running():
            for name in ("first-hall", "second-hall"):
                node.add_venue(name)
                node.admin.call("POST", "/cluster/flush")
        run(HOLDFAST, "check", "--config", node.config)
        (file,) = node.log_files()
        file.write_bytes(file.read_bytes().replace(b"first-hall", b"first-mall"))
        for verb in ("check", "serve"):
            done = attempt(HOLDFAST, verb, "--config", node.config, timeout=60)
            assert done.returncode and "is damaged" in done.stdout, done.stdout


def test_damaged_vote_files_are_reported_and_written_again(tmp_path):
    with reserve_base_port() as base:
        node = Node(tmp_path, base + 1)
        with node.running():
            node.add_venue("hall")
        for name in ("vote.1", "vote.2"):
            assert attempt(HOLDFAST, "verify", node.data).returncode == 0
            (node.data / "wal" / name).write_bytes(b"x" * 1024)
        done = attempt(HOLDFAST, "verify", node.data)
        assert done.returncode and "vote.1 and vote.2 are damaged" in done.stdout
        with node.running():
            node.add_venue("other")
        assert node.log.read_text().count("vote.1 and vote.2 are damaged") == 1
        run(HOLDFAST, "verify", node.data)


def test_an_erased_name_leaves_every_file(tmp_path):
    def files_with(text):
        found = []
        for file in node.data.rglob("*"):
            with contextlib.suppress(OSError):
                found += [file.name] * (text.encode() in file.read_bytes())
        return found

    with reserve_base_port() as base:
        node = Node(tmp_path, base + 1, '"log_retention_seconds": 4,')
        with node.running():
            show = {"name": "Lear", "venue_id": node.add_venue("hall", seats=2), "currency": "EUR",
                    "starts_at": in_days(30), "prices": {"*": 0}}
            event = node.admin.call("POST", "/events", show, key="lear").json["event_id"]
            for user in ("ann", "ben"):
                held = node.admin.hold(event, key=user, user_id=user, pick={"quantity": 1},
                                       holder={"email": f"{user}@example.org"})["hold_id"]
                order = node.admin.call("POST", f"/reservations/{held}/commit",
                                        {"idempotency_key": user}).json["order_id"]
            wait_until(lambda: any("sqlite" in name for name in files_with("ann@example.org")))
            node.admin.call("DELETE", "/users/ann/personal-data")
            wait_until(lambda: not files_with("ann@example.org"), "the end of Ann's address")
        with node.running():
            assert node.admin.order(order)["holder"]["email"] == "ben@example.org"
