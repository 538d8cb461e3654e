#!/usr/bin/env python3
"""Makes every kind of write with the Python client through an edge, and judges the calls.

Each buyer plays the stories of Tests/EndToEnd/support/writes.py, and looks at the result twice:
once after the story, and again when abandoned attempts have had time to arrive. A call that got an
answer must change nothing in between. A call that raised `Unavailable` must have done nothing.

The report goes to standard error, and as one line of JSON to standard output.
"""

import argparse
import concurrent.futures
import contextlib
import itertools
import json
import random
import sys
import threading
import time
from collections import Counter, deque
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path += [str(ROOT / "Sources/Clients/python"), str(ROOT / "Tests/EndToEnd/support")]

from holdfast import (  # noqa: E402
    Client,
    Clock,
    HoldfastError,
    OutcomeUnknown,
    Problem,
    Unavailable,
)
from writes import HOLD_ROUTE, STORIES, Author, Call, Stage, Story  # noqa: E402

BUYERS = 8
# A buyer prepares so many stories at once, so that most faults meet a call through the edge.
BATCH = 8
# A cluster has room for a limited number of keys and events, so a long run makes longer pauses.
PAUSE_SECONDS_MIN, STORIES_PER_BUYER_MAX = 0.2, 1000
# Longer than any fault, and shorter than a story's holds last.
REVIEW_AFTER_SECONDS = 60
CALL_SECONDS_MAX = 30


class ImpatientClock(Clock):
    """Ends a call at its first pause. Otherwise the client's retries would hide most 503s."""

    skipped = 0.0

    def now(self) -> float:
        return super().now() + self.skipped

    def sleep(self, seconds: float) -> None:
        self.skipped += CALL_SECONDS_MAX


@dataclass(frozen=True)
class Claim:
    """What a story's `look` must show from now on, according to the answer that its call got."""

    name: str
    outcome: str
    story: Story
    state: object
    at: float


class Buyers:
    def __init__(self, edge: str, nodes: list[str], key: str, seed: int, seconds: int) -> None:
        self.edge, self.nodes, self.key = edge, nodes, key
        self.random = random.Random(seed)
        self.authors = itertools.cycle(self.random.sample(list(STORIES), len(STORIES)))
        self.pause = max(PAUSE_SECONDS_MIN, seconds / STORIES_PER_BUYER_MAX)
        self.lock = threading.Lock()
        self.counts: Counter[str] = Counter()
        self.judged = 0
        self.findings: list[str] = []
        self.last_answer = time.monotonic()
        self.longest_gap = 0.0
        self.end = time.monotonic() + seconds

    def make(self, call: Call, stage: Stage, clock: Clock | None = None) -> tuple[str, Any]:
        """Returns the outcome, and the answer's JSON or the refusal."""
        client = Client([self.edge], stage.api_key, timeout=CALL_SECONDS_MAX, clock=clock)
        answer: Any = None
        try:
            outcome, answer = "done", call.make(client)
        except Problem as problem:
            outcome, answer = "refused", problem
        except Unavailable:
            outcome = "turned away"
        except OutcomeUnknown:
            outcome = "unknown"
        with self.lock:
            self.counts[outcome] += 1
            if outcome == "done":
                self.longest_gap = max(self.longest_gap, time.monotonic() - self.last_answer)
                self.last_answer = time.monotonic()
        return outcome, answer

    def play(self, author: Author, stage: Stage, story: Story, before: object) -> Claim | None:
        """Returns None if the answers promise nothing."""
        clock = ImpatientClock() if self.random.randrange(2) else None
        outcome, answer = self.make(story.call, stage, clock)
        if outcome == "turned away":
            return Claim(author.__name__, outcome, story, before, time.monotonic())
        if outcome == "unknown":
            return None
        if outcome == "refused" and STORIES[author] == HOLD_ROUTE and answer.after_lost_answer:
            return None
        # A new leader carries a call out again, and may then refuse what the old one has done.
        sequel = story.sequel(answer) if story.is_refused == (outcome == "refused") else None
        if sequel and self.make(sequel, stage)[0] == "unknown":
            return None
        return Claim(author.__name__, outcome, story, story.look(), time.monotonic())

    def prepare(self) -> list[tuple[Author, Stage, Story, object]]:
        with self.lock:
            authors = list(itertools.islice(self.authors, BATCH))
        prepared = []
        for author in authors:
            stage = Stage(self.nodes, self.key)
            try:
                story = author(stage)
            except Problem as problem:
                if not problem.after_lost_answer:
                    raise
            else:
                prepared.append((author, stage, story, story.look()))
        return prepared

    def review(self, claim: Claim) -> None:
        state = claim.story.look()
        with self.lock:
            self.judged += 1
            if state != claim.state:
                self.findings.append(
                    f"{claim.name} was {claim.outcome}, but {claim.state!r} became {state!r}:"
                    f" {claim.story.call.method} {claim.story.call.path}"
                )

    def buy(self) -> deque[Claim]:
        """Returns the claims that are too young to review."""
        claims: deque[Claim] = deque()
        while time.monotonic() < self.end:
            for prepared in self.prepare():
                if claim := self.play(*prepared):
                    claims.append(claim)
                time.sleep(self.pause)
            while claims and claims[0].at < time.monotonic() - REVIEW_AFTER_SECONDS:
                self.review(claims.popleft())
        return claims

    def follow_leader(self) -> None:
        """Keeps the leader first among the nodes. A look that waited at a cut-off follower until
        the cut ends would already see the abandoned attempts."""
        for node in itertools.cycle(list(self.nodes)):
            with contextlib.suppress(HoldfastError):
                Client([node], timeout=0.2).call("GET", "/leaderz")
                self.nodes[:] = [node, *(other for other in self.nodes if other != node)]
            time.sleep(0.1)

    def run(self) -> None:
        threading.Thread(target=self.follow_leader, daemon=True).start()
        with concurrent.futures.ThreadPoolExecutor(BUYERS) as pool:
            buyers = [pool.submit(self.buy) for _ in range(BUYERS)]
            claims = [claim for buyer in buyers for claim in buyer.result()]
            # A follower forwards in order, so these writes come after all that it has held back.
            for node in list(self.nodes):
                Stage([node], self.key).do("PUT", "/shop", {"name": "The end"})
            list(pool.map(self.review, claims))

    def report(self) -> str:
        outcomes = ("done", "refused", "turned away", "unknown")
        counts = ", ".join(f"{self.counts[outcome]:,} {outcome}" for outcome in outcomes)
        return (
            f"calls            {self.counts.total():,}: {counts}\n"
            f"stories          {self.judged:,} judged, {len(self.findings):,} of them wrong\n"
            + "".join(f"OFF: {finding}\n" for finding in self.findings[:10])
        )


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--edge", required=True, help="its host:port, without TLS")
    parser.add_argument("--nodes", required=True, help="host:port of every node, with commas")
    parser.add_argument("--key-file", required=True, type=Path, help="an administrator's key")
    parser.add_argument("--seconds", type=int, default=20, help="of load")
    parser.add_argument("--seed", type=int, default=1, help="decides the order of the stories")
    options = parser.parse_args()
    nodes = [f"http://{node}" for node in options.nodes.split(",")]
    key = options.key_file.read_text().strip()
    buyers = Buyers(f"http://{options.edge}", nodes, key, options.seed, options.seconds)
    buyers.run()
    figures = {"wrong": len(buyers.findings), "longest_gap_us": int(buyers.longest_gap * 1e6)}
    print(json.dumps(figures))
    print(buyers.report(), end="", file=sys.stderr)
    return 1 if buyers.findings else 0


if __name__ == "__main__":
    sys.exit(main())
