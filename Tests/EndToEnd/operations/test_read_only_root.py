"""Upgrades released data as in a container, where only the data can be written."""

import contextlib
import functools
import re
import sqlite3

import pytest
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, released_program, run, running
from holdfast import Client
from ports import free_port

# The feature levels of the last release whose files need a conversion, and of one whose conversion
# indexes every row.
LEVELS = {"8ba0282": 12, "15d7e71": 9}
# The format that a refused report needs. Orders of archived events need a later one.
FILE_FORMAT = 21
# With `bind`, a remount changes only this namespace. The folders for temporary files may be
# separate mounts.
READ_ONLY = """mount --bind "$0" "$0"
for folder in / /tmp /var/tmp; do
    mount -o remount,bind,ro "$(stat -c %m "$folder")"
    [ ! -w "$folder" ]
done
exec env -i -C / "$@"
"""


def format_of(file):
    with contextlib.closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as shard:
        return shard.execute("PRAGMA user_version").fetchone()[0]


def move_to_free_ports(config):
    """Returns the node's address."""
    port = functools.cache(lambda _: str(free_port()))
    config.write_text(re.sub(r"(?<=127.0.0.1:)\d+", lambda old: port(old[0]), config.read_text()))
    return re.search(r'"http_listen": "(.*)"', config.read_text())[1]


def refuse_a_late_payment(client):
    """A file takes the newest format with the first field that needs it, such as this refusal."""
    section = {"id": "S", "name": "S", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}

    def post(path, **body):
        return client.call("POST", path, body, key="once").json

    venue = post("/venues", name="Globe", sections=[section])["venue_id"]
    terms = {"starts_at": "2099-01-16T19:30:00Z", "currency": "EUR", "prices": {"S": 900}}
    event = post("/events", name="Hamlet", venue_id=venue, **terms)["event_id"]
    hold = client.hold(event, key="hold", user_id="ada", seat_ids=["S-A-1"])["hold_id"]
    order = post(f"/reservations/{hold}/commit", idempotency_key="once", paying={"seconds": 600})
    report = f"/payments/{order['payment']['payment_id']}"
    post(report, status="failed")
    client.call("DELETE", f"/reservations/{hold}")
    client.hold(event, key="rival", user_id="bob", seat_ids=["S-A-1"])
    with pytest.raises(Exception, match="seats_unavailable|hold_released"):
        post(report, status="succeeded")


@contextlib.contextmanager
def serving(program, config, client, level):
    limited = config.with_name("limited.json")
    limit = f'"feature_level_max": {level}, "shards"'
    limited.write_text(config.read_text().replace('"shards"', limit))
    enclosed = ["unshare", "--mount", "sh", "-ec", READ_ONLY, config.with_name("data")]
    with running(*enclosed, program, "serve", "--config", limited) as node:
        wait_until(lambda: client.call("GET", "/cluster/status").json["feature_level"] == level)
        yield
        client.call("POST", "/cluster/flush")
        node.terminate()
        assert node.wait() == 0


@pytest.mark.parametrize(("release", "has_grown"), [
    ("15d7e71", False), *(pytest.param(one, True, marks=pytest.mark.slow) for one in LEVELS)])
def test_released_data_is_upgraded_under_a_read_only_root(release, has_grown, tmp_path):
    if attempt("unshare", "--mount", "true").returncode:
        pytest.skip("a read-only root needs a mount namespace")
    level = int(re.search(r"commands (\d+)", run(HOLDFAST, "version"))[1])
    [archive] = ROOT.glob(f"Tests/**/Releases/{release}.tar.gz")
    run("tar", "-xzf", archive, "-C", tmp_path)
    config, data = tmp_path / "node-1/config.json", tmp_path / "node-1/data"
    shards = list(data.glob("shards/[0-9]*.sqlite"))
    address, key = move_to_free_ports(config), tmp_path / "key"
    client = Client([f"http://{address}"], key.read_text(), timeout=PATIENCE_SECONDS)
    sell = [PROGRAMS / "holdfast-bench", "commit", "--nodes", address, "--key-file", key, "--cash"]
    sell += ["--events", 8, "--event-seats", 5000]

    if has_grown:
        # SQLite keeps small temporary data in memory anyway. 0.7.0 can write the old levels.
        with serving(released_program(), config, client, LEVELS[release]):
            run(*sell, "--count", 10_000)
    assert max(map(format_of, shards)) < FILE_FORMAT
    with serving(HOLDFAST, config, client, level):
        run(*sell, "--count", 100, "--named")
        refuse_a_late_payment(client)
    assert max(map(format_of, shards)) >= FILE_FORMAT
    run(HOLDFAST, "verify", data)
