"""After a restore, `holdfast order compare` leads back to the box office's corrections."""

import json

from backups import restore_cluster
from box_office import Office, fares
from cluster import Cluster
from commands import PROGRAMS, run


def test_corrections_since_the_backup_are_repeated(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        def worths():
            orders = cluster.ask("GET", f"/events/{office.old}/orders?status=confirmed")["data"]
            return sorted(
                (seat["seat_id"], order["user_id"], kind, amount - seat.get("refunded", 0))
                for order in orders
                for seat, (kind, amount) in zip(order["seats"], fares(order), strict=True))

        office = Office(cluster, is_move=False)
        given, halved, lost, handed, retyped = map(office.buy, ([1], [2, 3], [4], [5], [6]))
        run(PROGRAMS / "holdfast", "backup", cluster.url, "--to", tmp_path / "backup",
            "--key-file", cluster.folder / "admin-key")
        for order in (given, halved, office.buy([7]), office.act(lost, "reissue")):
            office.act(order, "refunds", amount=1000)
        office.act(halved, "cancel", seat_ids=["S-A-2"])
        office.act(handed, "reissue", user_id="bob")
        office.commit(office.offer(retyped, [6], [6], tickets={"S-A-6": "child"}))
        before = worths()
        (tmp_path / "changes").write_text(json.dumps(cluster.ask("GET", "/changes?limit=1000")))
        restore_cluster(cluster, tmp_path / "backup")
        cluster.ask("PATCH", f"/events/{office.old}", {"status": "on_sale"})
        advice = run(PROGRAMS / "holdfast", "order", "compare", "--changes", tmp_path / "changes",
                     "--apply", "--url", cluster.url, "--key-file", cluster.folder / "admin-key")
        assert worths() == before, advice
        assert [office.scan(one["tickets"][0]["code"]) for one in (lost, handed)] == [410, 410]
