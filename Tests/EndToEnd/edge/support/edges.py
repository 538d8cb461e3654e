"""Runs the examples of cluster-configs/edge on a loopback port, without TLS."""

import contextlib
import re
import shutil
import subprocess

from client import Client
from cluster import ROOT, wait_until
from commands import PROGRAMS, require, run, running
from ports import free_port

EDGE = ROOT / "cluster-configs/edge"
NGINX = """daemon off; master_process off; pid {0}/nginx.pid; error_log {0}/error.log; events {{}}
http {{
    client_body_temp_path {0}/body; proxy_temp_path {0}/proxy;
    upstream holdfast {{ server {1}; }}
    upstream holdfast_compressor {{ server 127.0.0.1:{3}; }}
    geo $holdfast_inside {{ default 0; 127.0.0.1 1; }}
    proxy_cache_path {0}/cache keys_zone=holdfast:1m;
    include holdfast-http.conf;
    access_log {0}/access.log holdfast;
    server {{ listen 127.0.0.1:{3}; include holdfast-compressor.conf; }}
    server {{ listen 127.0.0.1:{2}; include holdfast-pages.conf; include holdfast-server.conf; }}
}}"""


@contextlib.contextmanager
def serving(folder, port, *command):
    with (
        (folder / f"{command[0]}.log").open("w") as log,
        running(*command, stdout=log, stderr=subprocess.STDOUT) as edge,
    ):
        client = Client(port, tls=False)
        wait_until(lambda: edge.poll() or client.call("GET", "/healthz")[0] == 200, command[0])
        assert edge.poll() is None
        yield port


def nginx(folder, groups, first_node):
    """`groups` is the text of holdfast-groups.conf. `first_node` is the site's own upstream."""
    require("nginx", "nginx")
    for file in EDGE.glob("holdfast-*.conf"):
        shutil.copy(file, folder)
    (folder / "holdfast-groups.conf").write_text(groups)
    port = free_port()
    (config := folder / "nginx.conf").write_text(
        NGINX.format(folder, first_node, port, free_port())
    )
    return serving(folder, port, "nginx", "-e", folder / "error.log", "-c", config)


def haproxy(folder, groups):
    """`groups` is the text of haproxy-groups.cfg."""
    require("haproxy", "haproxy")
    port = free_port()
    rules, _ = (EDGE / "haproxy.cfg").read_text().split("# --- the nodes")
    rules = re.sub(r"(?m)^ +(user|group|chroot|bind :::443|http-request redirect) .*\n", "", rules)
    rules = rules.replace(":::80 v4v6", f"127.0.0.1:{port}").replace("abns@", f"abns@{port}-")
    (config := folder / "haproxy.cfg").write_text(rules + groups)
    return serving(folder, port, "haproxy", "-db", "-f", config)


def in_front_of(ports, edge, folder, blames=True):
    """Runs "nginx" or "haproxy". The ports are group 0, and nothing listens for group 1.

    If nginx `blames` a node for a failure, the node stays out for the rest of the test."""
    addresses = [f"127.0.0.1:{port}" for port in [*ports, *(free_port() for _ in ports)]]
    options = ["--groups", 2, *(f"--node={address}" for address in addresses)]
    run(PROGRAMS / "holdfast", "new-cluster", *options, "--dir", folder / "new")
    if edge == "nginx":
        groups = (folder / "new/edge/holdfast-groups.conf").read_text()
        blame = "fail_timeout=1h" if blames else "max_fails=0"
        return nginx(folder, groups.replace("fail_timeout=10s", blame), addresses[0])
    groups = (folder / "new/edge/haproxy-groups.cfg").read_text()
    # A health check mustn't time out on a busy machine.
    return haproxy(folder, groups.replace("from nodes", "from nodes\n    timeout check 1h"))
