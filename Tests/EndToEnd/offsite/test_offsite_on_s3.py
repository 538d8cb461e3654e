"""`holdfast offsite` against SeaweedFS. Two variables make the long test smaller."""

import contextlib
import os
import random
import re
import shutil
import signal
import socket
import socketserver
import subprocess
import threading
import time

import pytest
from backups import add_file, restored_index, spans
from cash_sales import shop as shop
from commands import run, running
from offsite_site import BRING_BACK, Site, contents
from s3_server import s3_remote, s3_server, weed  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.timeout(7200)]

FILES = int(os.environ.get("HOLDFAST_OFFSITE_FILES", "40000"))
KILLS = int(os.environ.get("HOLDFAST_OFFSITE_KILLS", "50"))


@pytest.fixture
def site(weed, shop, tmp_path):  # noqa: F811
    with s3_server(weed, tmp_path / "s3") as port:
        site = Site(tmp_path, s3_remote(port))
        site.shop, site.port = shop, port
        add_file(shop, site.folder)
        yield site


@contextlib.contextmanager
def relayed(site):
    """Yields the methods of the requests. In a versioned bucket, SeaweedFS 4.18 answers HEAD for a
    folder as for an empty file, which stops rclone. The relay makes that S3's 404."""
    methods = []

    class Relay(socketserver.BaseRequestHandler):
        def handle(self):
            with socket.create_connection(("127.0.0.1", site.port)) as server:
                threading.Thread(target=carry, args=(server, self.request), daemon=True).start()
                carry(self.request, server)

    def carry(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                methods.extend(re.findall(rb"([A-Z]+) /\S* HTTP/1.1\r\n", data))
                if b"Content-Length: 0\r" in data and b"application/octet-stream" in data:
                    data = data.replace(b"HTTP/1.1 200 OK", b"HTTP/1.1 404 Not Found")
                target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay) as relay:
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        setting = "RCLONE_CONFIG_STORAGE_ENDPOINT"
        site.environment[setting] = f"http://127.0.0.1:{relay.server_address[1]}"
        try:
            yield methods
        finally:
            del site.environment[setting]
            relay.shutdown()


def count_requests(site, action):
    began = time.monotonic()
    with relayed(site) as methods:
        action()
    kinds = {method.decode(): methods.count(method) for method in sorted(set(methods))}
    print(f"{len(methods)} requests in {time.monotonic() - began:.1f} s: {kinds}")
    return len(methods)


def reach(site):
    """Fetches and verifies the copy without its fillers. Returns its last index."""
    shutil.rmtree(site.path / "backup", ignore_errors=True)
    without_fillers = site.environment | {"RCLONE_EXCLUDE": "0" * 20 + "-*.log"}
    run("sh", "-ec", BRING_BACK, cwd=site.path, env=without_fillers)
    return spans(site.path / "backup")[-1]["last_index"]


def test_a_large_copy_is_continued_cheaply_and_survives_kills(site):
    site.add_fillers(range(FILES))
    # The recipe's own `sync`, only with more uploads at a time.
    site.rclone("sync", site.folder, "offsite:now", "--transfers=16", "--s3-no-head")
    if FILES <= 1_000:
        assert count_requests(site, site.copy_by_recipe) > FILES
    assert count_requests(site, site.copy) < 60 + FILES / 500
    assert count_requests(site, site.copy) < 20
    goal = add_file(site.shop, site.folder)
    began = time.monotonic()
    assert count_requests(site, site.copy) < 30
    seconds = time.monotonic() - began

    reaches, kills, fillers, window = [reach(site)], 0, FILES, seconds
    while kills < KILLS:
        # A run without its memory lists the remote first, and so takes several times as long.
        window *= 1.5
        if reaches[-1] == goal:
            goal, window = add_file(site.shop, site.folder), 1.3 * seconds
        # Some runs have old files to set aside, and some have lost their memory.
        if random.random() < 0.3 and fillers:
            fillers -= 1
            site.add_fillers([fillers])[0].unlink()
        if random.random() < 0.1:
            shutil.rmtree(site.state, ignore_errors=True)
        began = time.monotonic()
        with (
            running(*site.command("--once"), **site.settings) as copy,
            contextlib.suppress(subprocess.TimeoutExpired),
        ):
            copy.wait(random.uniform(0, window))
        assert copy.returncode in (0, -signal.SIGKILL)
        kills += copy.returncode != 0
        # The first run may have been slowed by other tests. Most kills would then come too late.
        if copy.returncode == 0:
            seconds = min(seconds, time.monotonic() - began)
        reaches.append(reach(site))
    print(reaches)
    assert reaches == sorted(reaches) and len(set(reaches)) > KILLS // 20
    site.copy()
    assert reach(site) == restored_index(site.shop, site.path / "backup") == goal
    names = {name for name in site.rclone("lsf", "offsite:now").split() if name != "lock"}
    assert names == set(contents(site.folder))


def test_no_version_of_an_expired_file_stays_in_a_versioned_bucket(site):
    def count_versions():
        listing = ["lsf", "-R", "--files-only", "--s3-versions", "storage:bucket/holdfast"]
        return len(site.rclone(*listing).splitlines())

    site.rclone("backend", "versioning", "storage:bucket", "Enabled")
    [expired] = site.add_fillers([1], days_old=32)
    with relayed(site):
        site.copy()
        site.rclone("copy", "--ignore-times", expired, "offsite:now")
        expired.unlink()
        site.copy_by_recipe()
        kept = len(contents(site.folder)) + len(["lock"])
        assert count_versions() > kept
        shutil.rmtree(site.state)
        site.copy()
        assert count_versions() == kept and site.is_complete()
