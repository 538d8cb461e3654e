"""Helpers that keep a backup folder, and restore a node or a whole cluster."""

import contextlib
import json
import re
import shutil
import uuid

from cash_sales import buy
from cluster import wait_until
from commands import HOLDFAST, attempt, run, running


def state(shop, node=None):
    digest = shop.ask("GET", "/cluster/status", at=node)["state_digest"]
    return digest["index"], digest["value"]


@contextlib.contextmanager
def following(shop, folder):
    with (folder.with_suffix(".log").open("a") as log,
          running(HOLDFAST, "backup", ",".join(shop.nodes), "--follow", folder,
                  "--key-file", shop.folder / "admin-key", stderr=log) as process):
        yield process


def spans(folder):
    done = attempt(HOLDFAST, "verify", folder, "--json")
    return [] if done.returncode else json.loads(done.stdout)["spans"]


def await_backup(shop, folder):
    goal = max(state(shop, node)[0] for node in shop.nodes)
    wait_until(lambda: any(span["last_index"] >= goal for span in spans(folder)), "the backup")


def with_repair_key(shop, options, locked):
    """Several members need `--repair`, unless the test is about that."""
    is_chosen = locked or "--open" in options or "--repair" in options
    return options if is_chosen else (*options, "--repair", shop.folder / "unused-repair-key")


def restore(shop, source, *options, locked=False):
    """Restores a node of a new cluster. Returns its directory and what the command printed."""
    data = shop.folder / f"restored-{uuid.uuid4().hex}"
    config = shop.folder / "node-1/restored.json"
    text = (shop.folder / "node-1/config.json").read_text()
    config.write_text(with_new_id(re.sub(r'("data_dir": ")[^"]*', rf"\g<1>{data}", text)))
    options = with_repair_key(shop, options, locked)
    return data, attempt(HOLDFAST, "restore", source, "--config", config, *options)


def with_new_id(config):
    return re.sub(r'("cluster_id": ")\w+', r"\g<1>" + "5" * 32, config)


def restore_cluster(shop, source, *chosen, locked=False):
    """Deletes every node's data, and starts a new cluster in the old one's place. Its lock ends at
    once, unless the test has asked for one."""
    options = with_repair_key(shop, chosen, locked)
    for number in shop.numbers:
        shop.attempt("kill", str(number))
    for number in shop.numbers:
        node = shop.folder / f"node-{number}"
        for name in ["wal", "shards"]:
            shutil.rmtree(node / name)
        (node / "identity").unlink()
        (node / "config.json").write_text(with_new_id((node / "config.json").read_text()))
        output = run(HOLDFAST, "restore", source, "--config", node / "config.json", *options)
    for number in shop.numbers:
        shop.do("start", str(number))
    if options != chosen:
        shop.await_ready(1)
        for key in shop.ask("GET", "/keys")["data"]:
            if key.get("repair"):
                shop.client().call("DELETE", f"/keys/{key['key_id']}")
    return output


def add_file(shop, folder, sales=2):
    """Sells while the program runs, and stops it. Returns the folder's last index."""
    with following(shop, folder) as program:
        await_backup(shop, folder)
        for _ in range(sales):
            buy(shop)
        await_backup(shop, folder)
        program.terminate()
        assert program.wait() == 0
    return spans(folder)[-1]["last_index"]


def restored_index(shop, source):
    data, done = restore(shop, source, "--open")
    assert done.returncode == 0, done.stdout
    shutil.rmtree(data)
    return int(re.search(r"^restored .*?entry (\d+)", done.stdout, re.MULTILINE)[1])
