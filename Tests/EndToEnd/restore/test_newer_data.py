"""A restore of data that a later version has written."""

import contextlib
import re
import sqlite3
from pathlib import Path

from backups import restore
from cash_sales import HALL
from cluster import Cluster


def edit(node: Path, statement: str) -> None:
    with contextlib.closing(sqlite3.connect(node / "shards/system.sqlite")) as database, database:
        assert database.execute(statement).rowcount == 1


def test_a_restore_of_a_later_level_blames_the_version_and_no_setting(tmp_path: Path) -> None:
    with Cluster(tmp_path / "cluster", node_count=1) as cluster:
        cluster.make_event("Show", HALL, {"S": 1000})
        cluster.ask("POST", "/cluster/flush")
        cluster.do("stop", "1")
        node = cluster.folder / "node-1"
        edit(node, "UPDATE agreement SET feature_level = 150")
        # A later version would have stored the sums that belong to this level.
        for name in ("digest", "seal"):
            found = re.search(rf"rows have the {name} (\w+)", restore(cluster, node)[1].stdout)
            assert found
            edit(node, f"UPDATE meta SET {name} = '{found[1]}'")
        _, done = restore(cluster, node)
    assert done.returncode == 1 and "a newer version of holdfast wrote" in done.stdout, done.stdout
