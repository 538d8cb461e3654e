"""After a restore, `holdfast order compare` leads back to the box office's corrections."""

import json
import re

from cluster import Cluster
from commands import PROGRAMS, attempt, run
from test_exchanges import Office, fares
from test_restore import restore_cluster


def test_corrections_since_the_backup_are_repeated(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        def holdfast(*words):
            return attempt(PROGRAMS / "holdfast", "order", *words, "--url", cluster.url,
                           "--key-file", cluster.folder / "admin-key").stdout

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
        (tmp_path / "charges").write_text('{"data": []}')
        restore_cluster(cluster, tmp_path / "backup")
        cluster.ask("PATCH", f"/events/{office.old}", {"status": "on_sale"})
        for _ in range(3):
            advice = holdfast("compare", tmp_path / "charges", "--changes", tmp_path / "changes",
                              "--keep-for", "paid", "--honour")
            for words in re.findall(r"run: holdfast order ([\w .-]+?)(?:  |$)", advice, re.M):
                holdfast(*words.split())
            for seat, order in re.findall(r"cancel (\S+) of (\S+) again", advice):
                holdfast("cancel", order, seat)
        assert worths() == before, advice
        assert "again" not in advice and "unclear" not in advice
        assert [office.scan(one["tickets"][0]["code"]) for one in (lost, handed)] == [410, 410]
