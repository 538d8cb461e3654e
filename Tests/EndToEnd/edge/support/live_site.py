"""Helpers that run the site of GoLive.md on loopback, and issue its certificates."""

import contextlib
import json
import re
import shlex
import subprocess
import uuid
from pathlib import Path

import holdfast
from calls import in_days
from client import OWN, Client
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import (
    HOLDFAST,
    attempt,
    make_certificate,
    require,
    run,
    running,
    trusting,
    with_clock,
)
from ports import free_port
from receiver import Receiver

PUBLIC = ["--payments", "own", "--domain", "tickets.example.org"]
ORIGIN = "https://shop.example.org"
NGINX = """daemon off; master_process off; pid {0}/nginx.pid; events {{}}
http {{
    client_body_temp_path {0}/body; proxy_temp_path {0}/proxy;
    include {0}/tickets/edge/etc/nginx/sites-available/holdfast;
}}"""


class Site:
    """Three nodes, an edge, the webhooks and the backup."""

    def __init__(self, folder, base_port, hosts=("127.0.0.1",) * 3):
        self.folder, self.dir, self.programs = folder, folder / "tickets", {}
        self.port, hooks = free_port(), free_port()
        self.nodes = [f"http://{host}:{base_port + number}" for number, host in enumerate(hosts, 1)]
        options = [word for url in self.nodes for word in ("--node", url.removeprefix("http://"))]
        self.hooks = f"http://127.0.0.1:{hooks}"
        options += ["--origin", ORIGIN, "--inside", OWN, "--webhooks", self.hooks]
        self.output = run(HOLDFAST, "new-cluster", *PUBLIC, *options, "--dir", self.dir)
        self.receiver = Receiver(("127.0.0.1", hooks), self.secret("hook-secret"))
        self.admin = holdfast.Client(self.nodes, self.secret("admin-key"), timeout=PATIENCE_SECONDS)
        self.move_edge()

    def secret(self, name):
        return (self.dir / name).read_text().strip()

    def move_edge(self):
        """Also lowers the limit on writes, so that a few calls reach it."""
        folder = self.folder
        run("cp", "-r", ROOT / "cluster-configs/edge", folder)
        make_certificate(folder)
        changes = {
            "127.0.0.1:8180": f"127.0.0.1:{free_port()}",
            "listen 443": f"listen 127.0.0.1:{self.port}",
            "listen [::]": "# ",
            "/usr/share/holdfast/cluster-configs": str(folder),
            "/etc/nginx/holdfast-certificate-key": f"{folder}/key",
            "/etc/nginx/holdfast-certificate": f"{folder}/certificate",
            "/var/log/nginx/": f"{folder}/",
            "/run/nginx-": f"{folder}/nginx-",
            "rate=500r/s": "rate=1r/m",
            "holdfast_writes burst=5000": "holdfast_writes burst=5",
        }
        pattern = re.compile("|".join(map(re.escape, changes)))
        for file in [*self.dir.glob("edge/etc/nginx/*/*"), *folder.glob("edge/*.conf")]:
            file.write_text(pattern.sub(lambda found: changes[found[0]], file.read_text()))
        (folder / "nginx.conf").write_text(NGINX.format(folder))
        (self.dir / "edge/domain").write_text(f"127.0.0.1:{self.port}\n")

    def command(self, name):
        if name == "nginx":
            return ["nginx", "-e", self.folder / "error.log", "-c", self.folder / "nginx.conf"]
        if name.startswith("node"):
            return [HOLDFAST, "serve", "--config", f"{name}/holdfast/node.json"]
        settings = self.dir / f"{name}/holdfast-{name}/settings"
        arguments = run("sh", "-c", '. "$0" && printf %s "$ARGUMENTS"', settings)
        return [HOLDFAST, name, *shlex.split(arguments)]

    def start(self, name):
        self.stop(name)
        stack = self.programs[name] = contextlib.ExitStack()
        with (self.folder / f"{name}.log").open("a") as log:
            stack.enter_context(
                running(*self.command(name), cwd=self.dir, stdout=log, stderr=subprocess.STDOUT)
            )

    def stop(self, name):
        self.programs.pop(name, contextlib.ExitStack()).close()

    def check(self, trusts_edge=True):
        """Returns the lines of the checks that have failed, by their names."""
        trust = trusting(self.folder / "certificate.pem") if trusts_edge else []
        settings = ["--webhooks-settings", "webhooks/holdfast-webhooks/settings"]
        done = attempt(*trust, HOLDFAST, "check-shop", ".", *settings, cwd=self.dir)
        failed = dict(re.findall(r"(?m)^FAILED +(\w+): (.*)", done.stdout))
        assert len(re.findall(r"(?m)^ok ", done.stdout)) + len(failed) == 9, done.stdout
        assert done.returncode == (1 if failed else 0)
        return failed

    def await_failures(self, fixes, others=False, **options):
        """Waits until the checks in `fixes` fail with these words, and unless `others` no more.
        On a busy machine, a check can also fail because of an election or a slow start."""

        def is_expected():
            print(failed := self.check(**options))
            has_fixes = all(fix in failed.get(name, "") for name, fix in fixes.items())
            return has_fixes and (others or failed.keys() == fixes.keys())

        wait_until(is_expected, f"the failures {fixes}")

    def call(self, method, path, body=None, key="seller-key", **headers):
        """Calls through the edge, and repeats the call while its outcome is unknown."""
        headers["Authorization"] = f"Bearer {self.secret(key)}"

        def answer():
            client = Client(self.port)
            with contextlib.closing(client.connection):
                status, _, text = client.call(method, path, body, **headers)
            if isinstance(status, str) or status >= 500 or b"idempotency_in_progress" in text:
                return None
            assert status < 300, text
            return json.loads(text)

        return wait_until(answer, f"an answer to {method} {path}")

    def make_event(self):
        row = {"id": "A", "seats": {"from": 1, "to": 20}}
        hall = {"name": "Globe", "sections": [{"id": "S", "name": "Stalls", "rows": [row]}]}
        venue = self.admin.call("POST", "/venues", hall, key="hall").json["venue_id"]
        event = {"name": "Hamlet", "venue_id": venue, "starts_at": in_days(30), "currency": "EUR"}
        event["prices"] = {"*": 1000}
        return self.admin.call("POST", "/events", event, key=uuid.uuid4().hex).json["event_id"]


def log_length(nodes):
    clients = [holdfast.Client([node], timeout=PATIENCE_SECONDS) for node in nodes]
    return max(client.call("GET", "/cluster/status").json["commit_index"] for client in clients)


def issue(folder: Path, age: str = "+0", name: str = "tickets.example.org", key: str = "") -> str:
    """Overwrites certificate.pem and key.pem. Returns the certificate, which lasts 30 days."""
    require("nginx", "nginx")
    kind = [key] if key else ["ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"]
    run(
        *(*with_clock(age), "openssl", "req", "-x509", "-nodes"),
        *("-newkey", *kind, "-subj", f"/CN=own{age[1:]}", "-addext", f"subjectAltName=DNS:{name}"),
        *("-keyout", folder / "key.pem", "-out", folder / "certificate.pem"),
    )
    return (folder / "certificate.pem").read_text()
