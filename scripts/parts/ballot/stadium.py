"""A ballot for a stadium, from the first wish to the waiting list."""

import http.client
import json
import random
import re
import secrets
import subprocess
import time
import urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256

from calls import Json, expect, in_days, read
from cluster import Cluster, wait_until
from recompute import Hall, Wish, lot

SEATS_IN_ROW = 55
PRICES = [15_000, 9_000, 6_000, 4_500, 3_000]


def text(url: str) -> str:
    with urllib.request.urlopen(url, timeout=60) as answer:
        return str(answer.read().decode())


def steps(node: str) -> Counter[float]:
    """How many steps of the node's thread took at most so many seconds."""
    found = re.findall(r'step_duration_seconds_bucket{le="(.*)"} (\d+)', text(f"{node}/metrics"))
    return Counter({float(bound): int(count) for bound, count in found})


class Stadium:
    def __init__(self, cluster: Cluster, sections: int, rows: int) -> None:
        self.cluster, self.rows = cluster, rows
        self.admin = cluster.client()
        self.prices = {f"S{n}": PRICES[n * len(PRICES) // sections] for n in range(sections)}
        seats = [{"id": f"{n}", "seats": {"from": 1, "to": SEATS_IN_ROW}} for n in range(rows)]
        layout = [{"id": name, "name": name, "rows": seats} for name in self.prices]
        venue = self.create("/venues", {"sections": layout})["venue_id"]
        # The centres of the first rows cost most, except for a seat behind a pillar.
        centres = {f"{name}-0-20..36": PRICES[0] for name in self.prices}
        pillars = {f"{name}-0-25": PRICES[-1] for name in self.prices}
        terms = {"venue_id": venue, "currency": "EUR", "prices": self.prices | centres | pillars}
        times = {"on_sale_at": in_days(1), "starts_at": in_days(30)}
        self.event = self.create("/events", terms | times)["event_id"]
        self.path = f"/events/{self.event}/wishes"
        self.wishes: list[str] = []
        beacon = {"chain": "made-up", "round": 1}
        self.admin.call("PUT", self.path, {"state": "open", "order": "lot", "beacon": beacon})

    def create(self, path: str, fields: Json) -> Json:
        return dict(self.admin.call("POST", path, {"name": "Stadium"} | fields, key=path).json)

    def leader(self) -> str:
        return self.cluster.nodes[int(read(self.admin, "/cluster/status")["leader_id"]) - 1]

    def enter(self, count: int) -> None:
        dice, bodies = random.Random(1), []
        for user in range(count):
            pick: Json = {"quantity": dice.choices(range(1, 9), [8, 45, 12, 25, 3, 5, 1, 1])[0]}
            if dice.random() < 0.5:
                pick["sections"] = dice.sample(list(self.prices), dice.randint(1, 6))
            if dice.random() < 0.7:
                pick["price_max"] = dice.choice(PRICES) + dice.randrange(1_000)
            bodies.append(json.dumps({"user_id": f"u-{user}", "pick": pick}))
        address, began = self.leader().removeprefix("http://"), time.monotonic()

        def send(share: list[str]) -> list[str]:
            connection, ids = http.client.HTTPConnection(address, timeout=60), []
            for body in share:
                connection.request("POST", self.path, body, {"Content-Type": "application/json"})
                answer = json.load(connection.getresponse())
                ids.append(answer.get("wish_id") or self.retry(body))
            return ids

        with ThreadPoolExecutor(32) as pool:
            for ids in pool.map(send, (bodies[first::32] for first in range(32))):
                self.wishes += ids
        print(f"entered      {count:,} wishes in {time.monotonic() - began:.0f} s", flush=True)

    def retry(self, body: str) -> str:
        return str(self.admin.call("POST", self.path, json.loads(body)).json["wish_id"])

    def hold_ballot(self, kills_leader: bool) -> None:
        self.admin.call("PATCH", f"/events/{self.event}", {"on_sale_at": in_days(-1)})
        self.cluster.do("flush")
        leader, before = self.leader(), [steps(node) for node in self.cluster.nodes]
        began = time.monotonic()
        self.admin.call("PUT", self.path, {"value": secrets.token_hex(32)})
        if kills_leader:
            self.cluster.do("kill", "leader")
        while not read(self.admin, self.path)["ballot"]["ended_at"]:
            expect(time.monotonic() < began + 120, True)
            time.sleep(0.02)
        print(f"ballot       {time.monotonic() - began:.2f} s from the value to the last result")
        if kills_leader:
            self.cluster.do("start", str(self.cluster.nodes.index(leader) + 1))
            self.cluster.do("up")
            return
        for node, earlier in zip(self.cluster.nodes, before, strict=True):
            counts = steps(node) - earlier
            total = counts[float("inf")]
            longest = min(bound for bound in counts if counts[bound] == total)
            print(
                f"{'leader' if node == leader else 'follower':12} {total} steps, "
                f"{total - counts[0.005]} above 5 ms, none above {longest * 1_000:g} ms"
            )

    def public(self, part: str) -> str:
        """An answer that needs no key, and is the same on every node."""
        answers = {
            text(f"{node}{self.path}{part}?consistency=linearizable") for node in self.cluster.nodes
        }
        expect(len(answers), 1)
        return answers.pop()

    def check(self) -> None:
        draw, entries = json.loads(self.public(""))["draw"], self.public("/entries")
        expect(sha256(entries.encode()).hexdigest(), draw["entries_digest"])
        expect(sha256(bytes.fromhex(draw["secret"])).hexdigest(), draw["commitment"])
        lines = entries.splitlines()
        hashes = {sha256(wish.encode()).hexdigest() for wish in self.wishes}
        expect({line[:64] for line in lines} == hashes, True)
        record, size = json.loads(self.public("/hall")), self.rows * SEATS_IN_ROW
        expect(int(record["free"], 16).bit_count(), size * len(self.prices))
        rows = [range(n, n + SEATS_IN_ROW) for n in range(0, size * len(self.prices), SEATS_IN_ROW)]
        prices = []
        for name in self.prices:
            keys = [name] * size
            keys[19:36] = [f"{name}-0-20..36"] * 17
            keys[24] = f"{name}-0-25"
            prices += [record["prices"][key] for key in keys]
        hall = Hall([rows[n : n + self.rows] for n in range(0, len(rows), self.rows)], prices)
        key = sha256(
            bytes.fromhex(draw["secret"] + draw["entries_digest"] + draw["beacon"]["value"])
        )
        won = {
            place: hall.serve(Wish.read(lines[place])) for place in lot(key.digest(), len(lines))
        }
        results = self.public("/results").splitlines()
        for line, (place, seats) in zip(results, won.items(), strict=True):
            expect(line, f"{place} {','.join(map(str, seats)) or '-'}")
        self.report(won, hall)
        program = [str(self.cluster.folder / "holdfast"), "ballot", "check", self.cluster.nodes[0]]
        done = subprocess.run([*program, self.event, "--wish", self.wishes[0]], check=False)
        # The made-up beacon proves nothing, and nothing else may be in doubt.
        expect(done.returncode, 3)

    def report(self, won: dict[int, range], hall: Hall) -> None:
        given = sum(len(seats) for seats in won.values())
        counts = read(self.admin, f"/events/{self.event}/seatmap")["availability"]["counts"]
        expect(counts["held"], given)
        print(
            f"result       {sum(map(bool, won.values())):,} parties got {given:,} seats, all "
            f"together; {counts['available']:,} seats are left. The same on every node, and when "
            f"recomputed\nsingles      {hall.singles_left:,} parties left a seat alone, because no "
            "row that they accept had another place"
        )
        tenth = len(won) // 10
        first, last = (
            sum(bool(won[place]) for place in places)
            for places in (range(tenth), range(len(won) - tenth, len(won)))
        )
        print(f"speed        {first:,} winners in the first tenth to wish, {last:,} in the last")

    def decline_offers(self) -> None:
        """Those who got nothing are now a waiting list."""
        states = (read(self.admin, f"{self.path}/{wish}") for wish in self.wishes[:500])
        winners = [wish for wish in states if wish["state"] == "offered"]
        before = read(self.admin, self.path)["waiting"]
        for wish in winners:
            self.admin.call("DELETE", f"{self.path}/{wish['wish_id']}")
        wait_until(lambda: read(self.admin, self.path)["waiting"] < before, "new offers")
        served = before - read(self.admin, self.path)["waiting"]
        print(f"waiting list {len(winners)} winners declined, and {served} others got their seats")
