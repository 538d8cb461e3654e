"""`holdfast check-shop` and the alerts on a site whose machines are three loopback addresses."""

import contextlib
import os
import pty
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cluster import wait_until
from commands import HOLDFAST, attempt, require, run, running, trusting
from live_site import Site, issue
from ports import free_port, reserve_base_port
from prometheus_server import Prometheus, await_status, local

pytestmark = pytest.mark.slow

DOMAIN = "tickets.example.org"
HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
SETTINGS = "webhooks/holdfast-webhooks/settings"


class Machines(Site):
    """`backup-2` and `webhooks-2` are programs as `holdfast-install` starts them on machine 2."""

    def command(self, name: str) -> list[Any]:
        program, _, number = name.partition("-")
        if program == "node" or not number:
            return list(super().command(name))
        words = list(super().command(program))
        if number != "1":
            words[words.index("--follow" if program == "backup" else "--cursor-file") + 1] += number
        return words + (["--machine", f"node-{number}"] if program == "backup" else [])

    def start_node(self, number: int, mode: str) -> None:
        config = self.dir / f"node-{number}/holdfast/node.json"
        config.write_text(config.read_text().replace("/var/lib/holdfast", "data"))
        run(HOLDFAST, "init", mode, "--config", config)
        self.start(f"node-{number}")

    def start_programs(self) -> None:
        file = self.dir / SETTINGS
        file.write_text(file.read_text().replace("--key-file", "--standby --key-file"))
        for number in (1, 2, 3):
            self.start(f"backup-{number}")
            self.start(f"webhooks-{number}")

    def serve_at(self, hosts: list[str]) -> None:
        file = self.dir / "edge/etc/nginx/sites-available/holdfast"
        lines = "".join(f"listen {host}:{self.port} ssl;" for host in hosts)
        file.write_text(re.sub(r"listen \S+ ssl.*", lines, file.read_text()))
        self.start("nginx")

    def verdict(self, published: list[str] = HOSTS) -> tuple[int, set[str]]:
        """Returns the exit code, and the beginnings of the lines that aren't "ok"."""
        (hosts := self.folder / "hosts").write_text("".join(f"{a} {DOMAIN}\n" for a in published))
        done = attempt(
            "unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts,
            *trusting(self.folder / "certificate.pem"), "no_proxy=*", HOLDFAST, "check-shop", ".",
            "--webhooks-settings", SETTINGS, cwd=self.dir)
        print(done.stdout)
        lines = re.findall(r"(?m)^(warning|FAILED) +(\w+):", done.stdout)
        return done.returncode, {" ".join(line) for line in lines}


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Machines]:
    if os.geteuid():
        pytest.skip("a private /etc/hosts needs root")
    with reserve_base_port() as base_port, contextlib.ExitStack() as stack:
        site = Machines(tmp_path, base_port, HOSTS)
        stack.enter_context(site.receiver.serving())
        stack.callback(lambda: [site.stop(name) for name in list(site.programs)])
        for name in ("backup", "webhooks"):
            file = site.dir / f"{name}/holdfast-{name}/settings"
            text = file.read_text().replace("/var/lib/holdfast-backup", "copy")
            file.write_text(re.sub("/etc/|/var/lib/", f"{name}/", text).replace(" --standby", ""))
        for number in (1, 2, 3):
            site.start_node(number, "--new-cluster")
        issue(tmp_path)
        (site.dir / "edge/domain").write_text(f"{DOMAIN}:{site.port}\n")
        site.serve_at(HOSTS)
        site.make_event()
        yield site


def test_the_check_fails_as_soon_as_one_machine_has_lost_its_programs(site: Machines) -> None:
    site.start_programs()
    wait_until(lambda: site.verdict() == (0, set()), "a healthy site")
    site.serve_at(HOSTS[:2])
    site.stop("backup-3")
    site.stop("webhooks-3")
    status, lines = site.verdict()
    assert status == 1 and lines >= {"FAILED edge", "FAILED backup", "FAILED webhooks"}


def test_a_site_with_only_one_of_each_program_gets_warnings_and_passes(site: Machines) -> None:
    site.start("backup")
    site.start("webhooks")
    site.serve_at(HOSTS[:1])
    wait_until(lambda: site.verdict(HOSTS[:1])[0] == 0, "a healthy site")
    assert site.verdict(HOSTS[:1])[1] >= {"warning edge", "warning backup", "warning webhooks"}


def test_a_dead_node_fails_no_check_of_the_others_settings(site: Machines) -> None:
    site.start("backup")
    site.start("webhooks")
    site.stop("node-1")
    _, lines = site.verdict()
    assert "FAILED nodes" in lines and not lines & {"FAILED provider", "FAILED buyers"}


def test_replacing_a_healthy_node_while_another_is_dead_needs_a_yes(site: Machines) -> None:
    site.stop("node-3")
    options = ["--url", site.nodes[0], "--key-file", site.dir / "admin-key"]
    status = [HOLDFAST, "cluster", "status", *options]
    wait_until(
        lambda: re.search(r"(?s)leads.*\n2 +\w+ +yes.*\n3 +\w+ +no", attempt(*status).stdout),
        "a dead node")
    new = site.nodes[0].replace(HOSTS[0], "127.0.0.4")
    run(HOLDFAST, "new-node", new.removeprefix("http://"), "--id", 4, "--dir", site.dir,
        "--like", site.dir / "node-1/holdfast/node.json")
    site.start_node(4, "--join")
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb", buffering=0) as keys, open(terminal, "rb") as screen:
        for words in (["replace", "2", new], ["remove", "2"]):
            keys.write(b"no\n")
            done = attempt(HOLDFAST, "cluster", *words, *options, stdin=screen)
            assert done.returncode == 1 and "Type yes" in done.stdout, done.stdout
    replace = [HOLDFAST, "cluster", "replace", 2, new, *options]
    assert "Confirm with --yes" in attempt(*replace, stdin=subprocess.DEVNULL).stdout
    output = run(*replace, "--yes")
    assert "node 3 is down" in output and "node 2 was removed" in output


def test_the_alerts_name_what_a_machine_lacks(site: Machines, tmp_path: Path) -> None:
    require("prometheus", "prometheus")
    exporter = require("prometheus-blackbox-exporter", "prometheus-blackbox-exporter")
    site.start_programs()
    issue(tmp_path, "-21d")
    site.serve_at(HOSTS[:2])
    site.stop("backup-3")
    address = f"127.0.0.1:{free_port()}"
    changes = {
        "interval: 10s": "interval: 2s", "alertmanager.example.net:9093": "",
        "/etc/prometheus/holdfast-key": str(site.dir / "admin-key"), "127.0.0.1:9115": address,
        "tickets.example.net": DOMAIN}
    for number, (host, node) in enumerate(zip(HOSTS, site.nodes, strict=True), 1):
        changes[f"holdfast-{number}.example.net:8101"] = node.removeprefix("http://")
        changes[f"holdfast-{number}.example.net/"] = f"{host}:{site.port}/"
    local("holdfast-alerts.yml", tmp_path, {})
    (modules := tmp_path / "blackbox.yml").write_text("modules: {http_2xx: {prober: http}}")
    edges = [f"https://{host}:{site.port}/groups" for host in HOSTS]
    expected = {("HoldfastProgramMissing", "backup"), ("HoldfastEdgeDown", edges[2])}
    expected |= {("HoldfastCertificateExpires", edge) for edge in edges[:2]}
    with contextlib.ExitStack() as stack:
        stack.enter_context(running(
            *trusting(tmp_path / "certificate.pem"), exporter, f"--config.file={modules}",
            f"--web.listen-address={address}"))
        prometheus = Prometheus(tmp_path, local("prometheus.yml", tmp_path, changes), free_port())
        stack.callback(prometheus.end)
        await_status(prometheus.url + "/-/ready", "Prometheus runs")

        def alerts() -> set[tuple[str, str]]:
            found = prometheus.values('ALERTS{alertname=~"Holdfast(Program|Edge|Certificate).*"}')
            return {(one["alertname"], one.get("program") or one["instance"]) for one, _ in found}

        wait_until(lambda: alerts() == expected, "the alerts")
