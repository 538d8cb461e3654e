"""Shops are locked out while the repair runs, so it must book about as fast as the import."""

import json
import time
from pathlib import Path

import pytest
from cluster import Cluster
from commands import HOLDFAST, run
from repairs import comparison, is_locked, restore_for_repair

ORDER_COUNT = 12_000


def save_changes(cluster: Cluster) -> None:
    after = ""
    with (cluster.folder / "changes").open("w") as file:
        while (page := cluster.ask("GET", f"/changes?limit=1000&after={after}"))["data"]:
            orders = [change for change in page["data"] if "order" in change]
            file.writelines(json.dumps(change) + "\n" for change in orders)
            after = page["next"]


@pytest.mark.timing
def test_the_repair_books_lost_orders_about_as_fast_as_the_import(tmp_path: Path) -> None:
    """The repair also reads each order three times: from the shop, the event and the feed."""
    rows = [{"id": f"R{row}", "seats": {"from": 1, "to": 100}} for row in range(ORDER_COUNT // 100)]
    table = tmp_path / "orders.csv"
    table.write_text(
        "order,seat,name,price\n"
        + "".join(
            f"N{number},S-R{number // 100}-{number % 100 + 1},Guest {number},40.00\n"
            for number in range(ORDER_COUNT)
        )
    )
    with Cluster(tmp_path / "cluster", 1, ["--payments", "own"]) as cluster:
        show = cluster.make_event("Show", [{"id": "S", "name": "S", "rows": rows}], {"S": 4000})
        backup, key = cluster.folder / "backup.tar", ["--key-file", cluster.folder / "admin-key"]
        run(HOLDFAST, "backup", cluster.url, "--to", backup, *key)
        start = time.monotonic()
        run(HOLDFAST, "order", "import", show, table, "--yes", "--url", cluster.url, *key)
        imported = time.monotonic() - start
        save_changes(cluster)
        restore_for_repair(cluster, backup)

        start = time.monotonic()
        repair = comparison(cluster, "--changes", "changes", "--apply")
        _, messages = repair.communicate()
        repaired = time.monotonic() - start
        assert (repair.returncode, is_locked(cluster)) == (0, False), messages
        assert cluster.ask("GET", f"/events/{show}/totals")["sold"] == ORDER_COUNT
    print(f"{ORDER_COUNT} orders: import {imported:.1f} s, repair {repaired:.1f} s")
    assert repaired < 3 * imported
