"""Several machines that each keep a backup, and copy it to one remote."""

import contextlib
import itertools
import os
import shutil
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest
from backups import add_file, await_backup, restore, restore_cluster, restored_index, spans
from cash_sales import HALL, buy
from cash_sales import shop as shop
from cluster import Cluster, wait_until
from commands import HOLDFAST, attempt, run, running
from offsite_site import BRING_ALL_BACK, Site, contents
from ports import free_port
from problems import await_problems, health

pytestmark = pytest.mark.slow


@pytest.fixture
def site(shop: Cluster, tmp_path: Path) -> Site:
    site = Site(tmp_path)
    site.shop = shop
    add_file(shop, site.folder)
    return site


def write_days(folder: Path, ages: Iterable[int]) -> list[str]:
    """Writes a snapshot and a log file for each age in days. Returns the names, oldest first."""
    folder.mkdir(parents=True, exist_ok=True)
    names = []
    for age in sorted(ages, reverse=True):
        for hours, suffix in [(2, "a.tar"), (1, "b.log")]:
            file = folder / f"{0:020}-{100 - age:03}{suffix}"
            file.write_text(file.name)
            os.utime(file, (time.time() - age * 86_400 - hours * 3_600,) * 2)
            names.append(file.name)
    return names


def put(site: Site, place: str, ages: Iterable[int]) -> list[str]:
    names = write_days(site.path / "other", ages)
    site.rclone("move", site.path / "other", f"offsite:{place}")
    return names


def names_in(site: Site, place: str) -> list[str]:
    return sorted(site.rclone("lsf", "--files-only", f"offsite:{place}").split())


def fetch_all(site: Site) -> Path:
    shutil.rmtree(site.path / "backup", ignore_errors=True)
    run("sh", "-ec", BRING_ALL_BACK, **site.settings)
    return site.path / "backup"


def test_only_a_retired_machines_files_expire(site: Site) -> None:
    options = ["--machine", "node-1", "--keep-days", 10]
    untouched = {"machines/live/now": range(13), "1/machines/node-1/now": [40]}
    kept = {place: put(site, place, ages) for place, ages in untouched.items()}
    retired = put(site, "machines/retired/now", range(3, 13))
    gone = ["machines/long-gone/now", "machines/retired/removed/history", "now"]
    before = {place: put(site, place, [11, 12]) for place in gone}
    # Nobody may have restored these yet.
    site.copy(*options)
    assert {place: names_in(site, place) for place in gone} == before
    write_days(site.folder, range(1, 11))
    shutil.rmtree(site.state)
    site.copy(*options)
    # The snapshot that is ten days old stays, and the log file that may reach past it.
    kept |= {"machines/retired/now": retired[3:]} | {place: [] for place in gone}
    assert {place: names_in(site, place) for place in kept} == kept


def test_the_old_copies_of_a_cluster_without_changes_all_stay(site: Site) -> None:
    for machine, age in [("node-1", 41), ("node-2", 40)]:
        for file in site.folder.glob("0*"):
            os.utime(file, (time.time() - age * 86_400,) * 2)
        site.copy("--machine", machine, "--keep-days", 0)
    for machine in ["node-1", "node-2"]:
        assert names_in(site, f"machines/{machine}/now") == sorted(contents(site.folder))


def test_a_restore_takes_the_copy_that_is_sound_furthest(site: Site) -> None:
    ends = {}
    for machine in ["node-3", "node-1", "node-2"]:
        ends[machine] = add_file(site.shop, site.folder)
        site.copy("--machine", machine)
    backup = fetch_all(site)
    assert restored_index(site.shop, backup) == ends["node-2"]
    _, done = restore(site.shop, backup, "--before", ends["node-3"])
    assert f"using {backup}/node-2/now" in done.stdout and done.returncode == 0
    # The names of a flawed copy's files don't tell how far its last log goes.
    shutil.copytree(backup / "node-3", backup / "node-4")
    os.truncate(next(backup.glob("node-4/now/*.tar")), 100)
    assert "Sales are paused" in restore(site.shop, backup, "--open")[1].stdout
    os.truncate(next(backup.glob("node-2/now/*.tar")), 100)
    assert restored_index(site.shop, backup) == ends["node-1"]
    output = restore(site.shop, backup, "--open")[1].stdout
    assert "MISSING" in output and "Sales are paused" in output
    for machine in ["node-1", "node-3"]:
        next(backup.glob(f"{machine}/now/*.tar")).unlink()
    assert "none of the copies" in restore(site.shop, backup)[1].stdout


def test_a_restore_asks_which_cluster_if_a_copy_is_from_before_a_restore(site: Site) -> None:
    end = add_file(site.shop, site.folder, sales=8)
    site.copy("--machine", "retired")
    restore_cluster(site.shop, site.folder, "--open", "--before", end - 8)
    shutil.rmtree(site.folder)
    site.shop.seats = itertools.count(50)
    new_end = add_file(site.shop, site.folder, sales=1)
    site.copy("--machine", "node-1")
    backup = fetch_all(site)
    new_id = "5" * 32
    _, refusal = restore(site.shop, backup)
    assert refusal.returncode == 1 and f"--cluster {new_id}" in refusal.stdout
    # `restore` has left this configuration of a node without data.
    third = site.shop.folder / "node-1/restored.json"
    third.write_text(third.read_text().replace(new_id, "6" * 32))
    output = run(HOLDFAST, "restore", backup, "--config", third, "--cluster", new_id)
    assert f"using {backup}/node-1/now" in output and f"entry {new_end}" in output


@pytest.mark.parametrize("name", ["../now", "x" * 65])
def test_a_machines_name_must_suit_a_folder(tmp_path: Path, name: str) -> None:
    done = Site(tmp_path).attempt("--machine", name)
    assert done.returncode == 2 and "--machine needs" in done.stdout


@contextlib.contextmanager
def programs_of(site: Site, cluster: Cluster, machine: str) -> Iterator[None]:
    """As on real machines, the programs have the same paths."""
    home = site.path / machine
    home.mkdir()
    shared = [",".join(cluster.nodes), "--follow", "live", "--machine", machine]
    shared += ["--key-file", cluster.folder / "admin-key"]
    copying = ["--to", "offsite:", "--state", "state", "--every", 2]
    with (home / "programs.log").open("w") as log:
        settings = site.settings | {"cwd": home, "stderr": log}
        with (
            running(HOLDFAST, "backup", *shared, **settings),
            running(HOLDFAST, "offsite", *shared, *copying, **settings),
        ):
            yield


@pytest.mark.timeout(600)
def test_losing_a_machine_loses_no_backup_and_no_copy(tmp_path: Path) -> None:
    site = Site(tmp_path)

    def problems() -> list[tuple[str, str]]:
        found = health(cluster.nodes[1], cluster.key)[1]["problems"]
        return [(one["code"], one["detail"]) for one in found if one["code"] != "member_down"]

    def has_everything(machine: str) -> bool:
        place = f"offsite:machines/{machine}/now"
        attempt("rclone", "copy", place, tmp_path / "probe" / machine, **site.settings)
        return any(span["last_index"] >= end for span in spans(tmp_path / "probe" / machine))

    with Cluster(tmp_path / "cluster") as cluster, contextlib.ExitStack() as survivors:
        cluster.reconfigure('"data_dir"', '"watch": ["backup", "offsite"], "data_dir"')
        cluster.event = cluster.make_event("Show", HALL, {"S": 1000})
        cluster.seats = itertools.count(1)
        for machine in ["node-2", "node-3"]:
            survivors.enter_context(programs_of(site, cluster, machine))
        with programs_of(site, cluster, "node-1"):
            for number in cluster.numbers:
                await_backup(cluster, tmp_path / f"node-{number}/live")
            wait_until(lambda: (tmp_path / "node-1/state/sent").exists(), "a first run")
            wait_until(lambda: not problems(), "all copies")
            # The others' good reports don't hide this failure.
            (tmp_path / "node-1/state/sent.new/in-the-way").mkdir(parents=True)
            wait_until(lambda: "On node-1: The copy off site fails" in str(problems()))
            for _ in range(24):
                time.sleep(0.5)
                assert [code for code, _ in problems()] == ["offsite_stale"]
            cluster.do("kill", "1")
        shutil.rmtree(tmp_path / "node-1")
        cluster.nodes = cluster.nodes[1:]
        buy(cluster)
        await_backup(cluster, tmp_path / "node-2/live")
        end = spans(tmp_path / "node-2/live")[-1]["last_index"]
        wait_until(lambda: has_everything("node-2") and has_everything("node-3"), "both copies")
        wait_until(lambda: not problems(), "the lost machine to be forgotten")
        assert restored_index(cluster, fetch_all(site)) >= end


def test_the_advice_about_lost_nodes_names_the_file_that_has_them(tmp_path: Path) -> None:
    site = Site(tmp_path)
    with Cluster(tmp_path / "cluster") as cluster:
        cluster.event = cluster.make_event("Show", HALL, {"S": 1000})
        add_file(cluster, site.folder, sales=0)
        nodes = f"{cluster.nodes[0]},http://127.0.0.1:{free_port()}"
        command = site.command("--key-file", cluster.folder / "admin-key", nodes=nodes)
        with running(*command, **site.settings):
            [problem] = await_problems(cluster, "offsite_stale")
    assert "Change its URLs in /etc/holdfast-backup/settings" in problem["detail"]
