"""An edge whose disk is full still serves maps."""

import os
from pathlib import Path
from typing import Any

import pytest
from client import Client
from commands import require
from edges import EDGE, serving
from ports import free_port
from wire import Request, Server, answer

pytestmark = pytest.mark.slow

# Larger than the buffers of nginx and of the sockets.
MAP = {"seats": "a" * 12_000_000}
MACHINE = """mount -t tmpfs none /run && mount -t tmpfs -o size=4k none /var &&
mkdir -p /var/cache /var/lib/nginx && echo full >/var/full && exec nginx -e stderr -c "$0"
"""
NGINX = """daemon off; master_process off; user root; pid /run/nginx.pid; events {{}}
http {{
    access_log off;
    upstream holdfast {{ server {node}; }}
    geo $holdfast_inside {{ default 1; }}
    {cache}
    include {edge}/holdfast-http.conf;
    server {{ listen 127.0.0.1:8180; include {edge}/holdfast-compressor.conf; }}
    server {{ listen 127.0.0.1:{port}; include {edge}/holdfast-server.conf; }}
}}"""


def serve(_: Request, connection: Any) -> None:
    connection.sendall(answer(200, MAP, Cache_Control="public, max-age=60"))


@pytest.mark.parametrize("headers", [{}, {"Authorization": "Bearer a"}], ids=["cached", "private"])
def test_a_full_disk_aborts_no_map(tmp_path: Path, headers: dict[str, str]) -> None:
    if os.geteuid():
        pytest.skip("a private /var needs root")
    require("nginx", "nginx")
    port, config = free_port(), tmp_path / "nginx.conf"
    with Server(serve) as node:
        text = NGINX.format(
            node=node.url.removeprefix("http://"), edge=EDGE, port=port,
            cache=(EDGE / "cache.conf").read_text())
        config.write_text(text.replace(":8180", f":{free_port()}"))
        with serving(tmp_path, port, "unshare", "--mount", "sh", "-c", MACHINE, config):
            for path in ["/events/a/seatmap", "/layouts/a", "/venues/a/drawing"]:
                status, _, body = Client(port, tls=False).call("GET", path, **headers)
                assert status == 200 and len(body) > len(MAP["seats"]), path
