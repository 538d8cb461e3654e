"""A cluster on this machine, run by scripts/cluster. scripts/ballot uses it too."""

import contextlib
import os
import subprocess
import time
import uuid
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, Self, TypeVar

from holdfast import Client, HoldfastError
from ports import reserve_base_port

ROOT = Path(__file__).resolve().parents[3]
# Long enough for any election on a busy machine. Only a test that fails waits so long.
PATIENCE_SECONDS = 120

Result = TypeVar("Result")

# These variables would lead a command to the developer's own cluster, or give it a foreign key.
os.environ.pop("HOLDFAST_URL", None)
os.environ.pop("HOLDFAST_KEY_FILE", None)


def wait_until(condition: Callable[[], Result], what: str = "a condition") -> Result:
    """Returns the condition's first result that is true."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {PATIENCE_SECONDS} s for {what}")
        time.sleep(0.1)
    return result


class Cluster:
    """Runs inside a `with` block. `options` and `environment` go to `scripts/cluster up`."""

    def __init__(
        self,
        folder: Path,
        node_count: int = 3,
        options: Sequence[str] = (),
        base_port: int | None = None,
        environment: dict[str, str] | None = None,
    ) -> None:
        self.folder = folder
        plain = {"HOLDFAST_MAIL": "no", "HOLDFAST_THEATRE": "no"}
        self.first, self.group_options = self, list[str]()
        self.environment = os.environ | plain | (environment or {})
        self.cleanup = contextlib.ExitStack()
        self.base_port = base_port or self.cleanup.enter_context(reserve_base_port())
        self.options = ["--base-port", str(self.base_port), "--nodes", str(node_count), *options]
        self.numbers = range(1, node_count + 1)
        self.nodes = [f"http://127.0.0.1:{self.base_port + number}" for number in self.numbers]
        self.provider = Client([f"http://127.0.0.1:{self.base_port + 2000}"])

    def __enter__(self) -> Self:
        with self.cleanup:
            self.cleanup.callback(self.attempt, "down")
            self.do("up")
            self.cleanup = self.cleanup.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self.cleanup.close()

    def group(self, number: int) -> "Cluster":
        """A later group of a running cluster that has `--groups`."""
        group = Cluster(
            self.folder / f"group-{number}", len(self.nodes), base_port=self.base_port + 10 * number
        )
        group.first, group.group_options = self, ["--group", str(number)]
        return group

    # Processes

    def attempt(self, *words: str) -> subprocess.CompletedProcess[str]:
        options = self.first.options if words == ("up",) else self.group_options
        return subprocess.run(
            [ROOT / "scripts/cluster", *words, "--dir", self.first.folder, *options],
            env=self.first.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )

    def do(self, *words: str) -> str:
        """Runs a command of scripts/cluster, such as `do("kill", "leader")`. Returns its output."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (done := self.attempt(*words)).returncode:
            # On a busy machine, the nodes may be electing a leader just now.
            if "is the leader now" not in done.stdout or time.monotonic() > deadline:
                raise AssertionError(f"scripts/cluster {' '.join(words)}: {done.stdout}")
            time.sleep(0.2)
        return done.stdout

    def await_ready(self, number: int) -> None:
        self.ask("GET", "/readyz", at=self.nodes[number - 1])

    def reconfigure(self, old: str, new: str) -> None:
        """Replaces a text in each node's configuration, and restarts the nodes in turn."""
        for number in self.numbers:
            config = self.folder / f"node-{number}/config.json"
            config.write_text(config.read_text().replace(old, new))
            self.do("stop", str(number))
            self.do("start", str(number))
            self.await_ready(number)

    # Calls

    @property
    def key(self) -> str:
        """The administrator's API key."""
        return (self.folder / "admin-key").read_text().strip()

    @property
    def demo_event(self) -> str:
        return (self.folder / "demo-event").read_text().strip()

    @property
    def url(self) -> str:
        """A node that doesn't lead, so that a page outlives the leader. Or the only node."""
        return wait_until(self.follower, "a follower") if self.nodes[1:] else self.nodes[0]

    def follower(self) -> str:
        for node in self.nodes:
            with contextlib.suppress(HoldfastError):
                status = Client([node], self.key, timeout=1).call("GET", "/cluster/status")
                if status.json["role"] == "follower":
                    return node
        return ""

    def client(self, key: str | None = None, node: str | None = None) -> Client:
        return Client([node] if node else self.nodes, key or self.key, timeout=PATIENCE_SECONDS)

    def ask(
        self, method: str, path: str, body: dict[str, Any] | None = None, at: str | None = None
    ) -> Any:
        """Makes a call as the administrator, until a node has an answer. Returns its JSON."""
        key = None if "idempotency_key" in (body or {}) else uuid.uuid4().hex
        return self.client(node=at).call(method, path, body, key=key).json

    def make_event(
        self, name: str, sections: list[Any], prices: dict[str, int], **fields: object
    ) -> str:
        """Makes a venue of these sections, and an event there. Returns the event's id."""
        venue = self.ask("POST", "/venues", {"name": f"{name} Hall", "sections": sections})
        event = {"name": name, "venue_id": venue["venue_id"], "starts_at": "2087-01-16T19:30:00Z"}
        terms = {"currency": "EUR", "prices": prices}
        return str(self.ask("POST", "/events", event | terms | fields)["event_id"])
