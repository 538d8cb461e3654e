"""A backup folder through wrong clocks, rolled-back disks and interrupted copies."""

import json
import os
import re
import shutil
from pathlib import Path

import pytest
from backups import (
    add_file,
    await_backup,
    following,
    restore,
    restore_cluster,
    restored_index,
    spans,
    state,
)
from cash_sales import buy
from cash_sales import shop as shop
from cluster import wait_until
from commands import HOLDFAST, PROGRAMS, attempt, require, run, running, with_clock
from holdfast import Problem
from metrics import metric
from problems import await_problems


@pytest.fixture
def folder(tmp_path):
    return tmp_path / "backup"


def follow(shop, folder):
    key = shop.folder / "admin-key"
    return [HOLDFAST, "backup", shop.nodes[0], "--follow", folder, "--key-file", key]


def days_ahead(days):
    return with_clock(f"+{days}d")


def test_a_clock_that_is_40_days_ahead_deletes_no_history(shop, folder):
    add_file(shop, folder)
    first, [snapshot] = spans(folder)[0]["first_index"], folder.glob("*.tar")
    with running(*days_ahead(40), *follow(shop, folder)):
        wait_until(lambda: set(folder.glob("*.tar")) - {snapshot}, "the next snapshot")
        for _ in range(3):
            buy(shop)
            await_backup(shop, folder)
    assert spans(folder)[0]["first_index"] == first
    assert "newest entry is 40 days old" in run(*days_ahead(40), HOLDFAST, "verify", folder)
    with running(*follow(shop, folder), "--keep-days", 0):
        wait_until(lambda: not snapshot.exists(), "old files to go")


def test_a_node_does_not_believe_the_folder_from_before_a_restore(shop, folder):
    kept = add_file(shop, folder)
    add_file(shop, folder)
    restore_cluster(shop, folder, "--before", kept + 1)
    assert attempt(*follow(shop, folder), timeout=120).returncode == 1
    assert metric(shop.nodes[0], "backup_complete_timestamp_seconds") == 0
    assert "another log" in await_problems(shop, "backup_stale")[0]["detail"]


@pytest.mark.slow_except("2")
@pytest.mark.parametrize("later_sales", [0, 2, 5])
def test_a_folder_does_not_join_the_log_of_a_rolled_back_disk(shop, folder, later_sales):
    node, image = shop.folder / "node-1", shop.folder / "image"
    shop.do("stop", "1")
    shutil.copytree(node, image)
    shop.do("start", "1")
    add_file(shop, folder)
    # Both logs may then end with the same first entry of a term.
    shop.reconfigure("", "")
    last = add_file(shop, folder, 0)
    cursor = shop.ask("GET", "/changes")["next"]
    shop.do("stop", "1")
    shutil.rmtree(node)
    image.rename(node)
    shop.do("start", "1")
    with pytest.raises(Problem, match="changes_gone"):
        shop.ask("GET", f"/changes?after={cursor}")
    cursor = shop.ask("GET", f"/changes?after={cursor}&rewind=restore")["next"]
    for _ in range(later_sales):
        buy(shop)
    assert len(shop.ask("GET", f"/changes?after={cursor}")["data"]) == later_sales
    shop.reconfigure("", "")
    refused = attempt(*follow(shop, folder), timeout=60)
    assert (refused.returncode, "rolled back" in refused.stdout) == (1, True)
    assert spans(folder)[-1]["last_index"] == last
    assert metric(shop.nodes[0], "backup_complete_timestamp_seconds") == 0


def test_snapshots_that_find_no_room_are_a_problem(shop, folder):
    add_file(shop, folder)
    cramped = ["sh", "-c", 'trap "" XFSZ; ulimit -f 100; exec "$@"', "-"]
    with running(*cramped, *days_ahead(2), *follow(shop, folder)) as program:
        assert "snapshot" in await_problems(shop, "backup_stale")[0]["detail"]
        assert ".part (deleted)" not in attempt("ls", "-l", f"/proc/{program.pid}/fd").stdout
        buy(shop)
        await_backup(shop, folder)
    with following(shop, folder):
        await_problems(shop)


def test_only_the_open_file_changes_and_a_damaged_one_is_replaced(shop, folder):
    with following(shop, folder):
        await_backup(shop, folder)
        buy(shop)
        await_backup(shop, folder)
        closed = {file: file.read_bytes() for file in folder.glob("0*") if file.suffix != ".part"}
        buy(shop)
        await_backup(shop, folder)
    last = add_file(shop, folder)
    assert all(file.read_bytes() == content for file, content in closed.items())
    assert not list(folder.glob("*.part"))
    os.truncate(max(folder.glob("*.log")), 100)
    assert add_file(shop, folder, 0) >= last


def test_a_copy_in_part_is_not_sound_but_restores_what_is_whole(shop, folder):
    ends = [add_file(shop, folder) for _ in range(3)]
    *_, middle, newest = sorted(folder.glob("*.log"))
    os.truncate(newest, newest.stat().st_size - 8)
    assert attempt(HOLDFAST, "verify", folder).returncode == 1
    assert restored_index(shop, folder) == ends[1]
    middle.unlink()
    assert restored_index(shop, folder) == ends[0]
    output = restore(shop, folder, "--open")[1].stdout
    assert "is MISSING" in output and "Sales are paused" in output


@pytest.mark.slow
def test_a_copy_with_files_from_before_and_after_a_restore_has_both(shop, folder, tmp_path):
    old = add_file(shop, folder)
    restore_cluster(shop, folder, "--open")
    new = add_file(shop, tmp_path / "later")
    shutil.copytree(tmp_path / "later", folder, dirs_exist_ok=True)
    choices = re.findall(r"--cluster (\w+)", restore(shop, folder)[1].stdout)
    config = shop.folder / "node-1/restored.json"
    text = config.read_text().replace("5" * 32, "6" * 32)
    for choice, last in zip(choices, [old, new], strict=True):
        config.write_text(text.replace("restored-", choice))
        output = run(HOLDFAST, "restore", folder, "--config", config, "--cluster", choice)
        assert f"entry {last}," in output


def test_a_restore_beyond_the_folders_end_says_that_later_sales_are_missing(shop, folder):
    add_file(shop, folder)
    output = restore(shop, folder, "--until", "2999-01-01T00:00:00Z")[1].stdout
    assert "Any later sale is missing" in output and "none" not in output


def test_the_log_of_a_folder_can_be_dumped(shop, folder):
    first, last = add_file(shop, folder) + 1, add_file(shop, folder)
    indexes = ["--from", first - 1, "--to", last]
    lines = run(HOLDFAST, "log", "dump", folder, *indexes, "--json").splitlines()
    assert [json.loads(line)["index"] for line in lines] == list(range(first - 1, last + 1))
    assert attempt(HOLDFAST, "log", "dump", folder, "--from", last + 1).returncode == 1


def test_a_restore_lists_seats_buyers_erasures_and_keys_for_the_comparison(shop, folder):
    def buy_by_card(user, seat):
        hold = {"client_reservation_id": seat, "user_id": user, "seat_ids": [seat]}
        hold["holder"] = {"name": user.title(), "email": f"{user}@example.org"}
        held = shop.ask("POST", f"/events/{shop.event}/reservations", hold)["hold_id"]
        return shop.ask("POST", f"/reservations/{held}/commit", {"payment_token": "tok_visa"})

    key = shop.ask("POST", "/keys", {"name": "lost phone", "role": "door"})["key_id"]
    buy_by_card("eve", "S-A-700")
    kept = add_file(shop, folder, 0)
    lost = buy_by_card("bob", "S-A-701")["order_id"]
    shop.ask("DELETE", "/users/eve/personal-data")
    shop.ask("DELETE", f"/keys/{key}")
    add_file(shop, folder, 0)
    output = restore_cluster(shop, folder, "--before", kept + 1)
    assert f"order.confirmed  {lost}  bob  Bob  bob@example.org  S-A-701" in output
    assert re.search("lost phone.*stays revoked", output) and re.search("eve.*stays erased", output)
    shop.await_ready(1)
    charges = shop.folder / "charges.json"
    charges.write_text(json.dumps(shop.provider.call("GET", "/charges").json))
    changes = re.search(r"--changes (\S+)", output)[1]
    access = ["--url", shop.nodes[0], "--key-file", shop.folder / "admin-key"]
    compared = run(HOLDFAST, "order", "compare", charges, "--changes", changes, *access)
    assert re.search(r"lost .*bob .*S-A-701", compared)


def test_a_restore_never_suggests_deleting_data(shop, folder):
    add_file(shop, folder)
    data, _ = restore(shop, folder)
    (data / "identity").unlink()
    refused = attempt(HOLDFAST, "restore", folder, "--config", shop.folder / "node-1/restored.json")
    assert (refused.returncode, "delete" in refused.stdout) == (1, False)


def test_the_backups_of_two_groups_can_share_a_machine(tmp_path):
    hosts = ["--node", "10.0.0.1", "--node", "10.0.0.2", "--payments", "own"]
    steps = run(HOLDFAST, "new-cluster", *hosts, "--groups", 2, "--dir", tmp_path / "new")
    files = list(tmp_path.glob("new/group-*/backup/holdfast-backup/settings*"))
    assert sorted(file.name for file in files) == ["settings", "settings@1"]
    assert len({re.search(r"--follow (\S+)", file.read_text())[1] for file in files}) == 2
    assert "enable --now holdfast-backup@1" in steps


@pytest.mark.slow
def test_a_restore_of_80_000_orders_needs_no_more_memory_than_their_node(shop, folder):
    with following(shop, folder):
        await_backup(shop, folder)
        run(
            *(PROGRAMS / "holdfast-bench", "commit", "--count", 80_000, "--named"),
            *("--nodes", shop.nodes[0].removeprefix("http://")),
            *("--key-file", shop.folder / "admin-key"),
        )
        await_backup(shop, folder)
    status = Path(f"/proc/{(shop.folder / 'node-1/pid').read_text().strip()}/status").read_text()
    node = int(re.search(r"VmRSS:\s*(\d+)", status)[1])
    data, _ = restore(shop, folder)
    words = [HOLDFAST, "restore", folder, "--config", shop.folder / "node-1/restored.json"]
    for options in [[], ["--before", state(shop)[0] * 9 // 10]]:
        shutil.rmtree(data)
        peak = int(run(require("time", "time"), "-f", "%M", *words, *options).split()[-1])
        print(f"the node has {node >> 10} MiB, and the restore needs {peak >> 10} MiB")
        assert peak <= node
