"""`holdfast offsite` through lost files, restores and remotes that hide what is deleted."""

import os
import shutil
import signal
import subprocess
import time

import pytest
from b2_stand_in import b2_bucket
from backups import add_file, restore_cluster
from cash_sales import shop as shop
from cluster import wait_until
from commands import running
from offsite_site import Site, contents
from problems import await_problems


@pytest.fixture
def bucket():
    with b2_bucket() as bucket:
        yield bucket


@pytest.fixture
def site(shop, bucket, tmp_path):
    site = Site(tmp_path, bucket.remote)
    site.shop = shop
    add_file(shop, site.folder)
    return site


def calls_of_a_run(site, bucket):
    bucket.calls.clear()
    site.copy()
    return bucket.calls.copy()


def empty_log(folder):
    """A whole file of the folder's history: a head of 41 bytes, no entries, and the end."""
    return max(folder.glob("*.log")).read_bytes()[:41] + b"HFCLOSED"


def test_the_recipes_copy_is_continued_with_requests_that_do_not_grow(site, bucket):
    site.copy_by_recipe()
    assert "upload" not in calls_of_a_run(site, bucket)
    few = calls_of_a_run(site, bucket)
    site.add_fillers(range(40))
    assert calls_of_a_run(site, bucket).count("upload") == 40
    many = calls_of_a_run(site, bucket)
    assert len(many) <= len(few) and not [call for call in many if "list_file" in call]
    (site.state / "sent").write_bytes((site.state / "sent").read_bytes()[:-100])
    assert "upload" not in calls_of_a_run(site, bucket)
    assert site.is_complete()


@pytest.mark.slow
def test_lost_and_damaged_copies_are_replaced_but_never_by_a_damaged_original(site, bucket):
    site.copy()
    bucket.versions.clear()
    site.copy()
    for number, body in bucket.bodies.items():
        bucket.bodies[number] = body[:-1] + bytes([body[-1] ^ 1])
    for _ in contents(site.folder):
        site.copy()
    whole = contents(site.folder)
    log = max(site.folder.glob("*.log"))
    os.truncate(log, 60)
    assert "is damaged in the folder" in site.copy()
    assert contents(site.fetch()) == whole


@pytest.mark.slow
def test_a_folder_that_has_lost_files_takes_nothing_from_the_copy(site):
    add_file(site.shop, site.folder)
    site.copy()
    whole = contents(site.folder)
    max(site.folder.glob("*.log")).unlink()
    site.copy()
    shutil.rmtree(site.folder)
    assert site.attempt().returncode == 1
    site.folder.mkdir()
    assert "has no snapshot" in site.attempt().stdout
    assert contents(site.fetch()) == whole


@pytest.mark.parametrize("has_memory", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_a_name_that_recurs_after_a_restore_is_sent_again(site, has_memory):
    [old] = site.add_fillers([1])
    written = old.stat()

    def write_the_file():
        # It has to be whole, because a damaged original never replaces a copy of unknown origin.
        old.write_bytes(empty_log(site.folder))
        # Not even the size or the time tells the two files apart.
        os.utime(old, ns=(written.st_atime_ns, written.st_mtime_ns))

    write_the_file()
    site.copy()
    before = contents(site.folder)
    restore_cluster(site.shop, site.folder, "--open")
    shutil.rmtree(site.folder)
    add_file(site.shop, site.folder)
    write_the_file()
    assert old.read_bytes() != before[old.name]
    if not has_memory:
        shutil.rmtree(site.state)
    site.copy()
    assert site.is_complete()
    [history] = site.rclone("lsf", "offsite:removed").split()
    assert contents(site.fetch(f"removed/{history}")) == before


@pytest.mark.slow
def test_a_new_folder_deletes_nothing_of_an_old_copy(site):
    for file in site.folder.glob("0*"):
        os.utime(file, (time.time() - 40 * 86_400,) * 2)
    site.copy()
    before = contents(site.folder)
    restore_cluster(site.shop, site.folder, "--open")
    shutil.rmtree(site.folder)
    add_file(site.shop, site.folder)
    site.copy()
    [history] = site.rclone("lsf", "offsite:removed").split()
    assert contents(site.fetch(f"removed/{history}")) == before


@pytest.mark.slow
def test_no_version_of_an_expired_file_stays_on_b2(site, bucket):
    expired, set_aside = site.add_fillers([1], days_old=32) + site.add_fillers([2], days_old=20)
    site.copy_by_recipe()
    site.rclone("copy", "--ignore-times", expired, "offsite:now")
    for _ in range(2):
        site.rclone("copy", "--ignore-times", expired, "storage:bucket/others")
    expired.unlink()
    set_aside.unlink()
    bucket.forbidden = {"b2_delete_file_version"}
    assert "may keep deleted files" in site.attempt().stdout
    assert site.rclone("lsf", "-R", "--files-only", "offsite:removed").count(".log") == 1
    bucket.forbidden = set()
    assert "DEBUG" not in site.copy("--keep-days", 10)
    names = [version["fileName"].partition("/")[0] for version in bucket.versions]
    # The recipe has also copied the folder's lock.
    assert (names.count("holdfast"), names.count("others")) == (len(contents(site.folder)) + 1, 2)
    assert site.is_complete()


@pytest.mark.slow
def test_an_rclone_that_outlives_its_run_keeps_the_lock(site, bucket):
    with bucket.lock, running(*site.command("--once"), **site.settings) as first:
        wait_until(lambda: (site.state / "rclone.log").exists(), "rclone to start")
        first.send_signal(signal.SIGKILL)
        first.wait()
        assert "another run has it" in site.attempt().stdout
    wait_until(lambda: site.attempt().returncode == 0, "the lock")
    assert site.is_complete()


def test_health_lists_a_copy_whose_uploads_fail_until_they_work(site, bucket):
    access = ["--key-file", site.shop.folder / "admin-key", "--every", 1]
    bucket.forbidden = {"upload"}
    command = site.command(*access, nodes=site.shop.nodes[0])
    with running(*command, stderr=subprocess.DEVNULL, **site.settings):
        wait_until(
            lambda: "access_denied" in await_problems(site.shop, "offsite_stale")[0]["detail"]
        )
        bucket.forbidden = set()
        await_problems(site.shop)
        assert site.is_complete()


@pytest.mark.slow
def test_health_lists_a_copy_that_hangs_with_old_files(site, bucket):
    access = ["--key-file", site.shop.folder / "admin-key"]
    with running(*site.command(*access, nodes=site.shop.nodes[0]), **site.settings):
        with bucket.lock:
            await_problems(site.shop, "offsite_stale")
        await_problems(site.shop)
