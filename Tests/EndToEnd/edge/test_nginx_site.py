"""A site fits the machine: its workers, its other sites, its nginx and its pages of memory."""

import collections
import contextlib
import os
import re
import shutil
import signal
import socket
import ssl
import time
from pathlib import Path

import pytest
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import PROGRAMS, require, run
from shop_files import TRIAL, Shop

TLS = ssl._create_unverified_context()


@pytest.fixture
def shop(tmp_path: Path) -> Shop:
    return Shop(tmp_path, *TRIAL, files_max=4000)


def workers_of(master: int) -> set[str]:
    require("pgrep", "procps")
    return set(run("pgrep", "-P", master, "-f", "worker process$").split())


@pytest.mark.slow
def test_eight_workers_share_streams_that_arrive_slowly(shop: Shop) -> None:
    main, site = shop.etc / "nginx.conf", shop.etc / "sites-available/holdfast"
    main.write_text(main.read_text().replace("worker_processes 1", "worker_processes 8"))
    site.write_text(site.read_text().replace("access_log", "add_header Worker $pid; access_log"))
    assert shop.raise_limits().returncode == 0
    streams: collections.Counter[bytes] = collections.Counter()
    with shop.running_node(), shop.running_nginx() as master, contextlib.ExitStack() as stack:
        # While nginx runs, as on an edge that an earlier version has installed.
        wait_until(lambda: len(workers_of(master.pid)) == 8, "the workers")
        former = workers_of(master.pid)
        assert shop.fit_site().returncode == 0
        master.send_signal(signal.SIGHUP)
        wait_until(lambda: not any(Path("/proc", pid).exists() for pid in former), "the reload")
        request = f"GET /events/{shop.make_event()}/stream HTTP/1.1\r\nHost: shop\r\n\r\n".encode()
        for _ in range(600):
            plain = socket.create_connection(("127.0.0.1", shop.port), PATIENCE_SECONDS)
            connection = stack.enter_context(TLS.wrap_socket(plain))
            connection.sendall(request)
            streams.update(re.findall(rb"Worker: (\d+)", connection.recv(4096)))
            # Lets the worker become idle.
            time.sleep(0.001)
    print("streams of each worker:", sorted(streams.values()))
    # With an even chance for each worker, one run in ten million has more than 120.
    assert streams.total() == 600 and max(streams.values()) <= 120


def test_an_address_whose_options_another_site_sets_is_left_alone(shop: Shop) -> None:
    (shop.etc / "conf.d/own.conf").write_text(f"""server {{
        listen 127.0.0.1:{shop.port} ssl backlog=999; server_name www.example.org;
        ssl_certificate {shop.folder}/certificate.pem;
        ssl_certificate_key {shop.folder}/key.pem; }}""")
    site = shop.etc / "sites-available/holdfast"
    second = f"listen 127.0.0.2:{shop.port} ssl"
    site.write_text(site.read_text().replace("server_name", f"{second};\nserver_name"))
    done = shop.fit_site()
    assert done.returncode == 0 and f"options of `listen 127.0.0.1:{shop.port}" in done.stdout
    assert re.findall(r"(listen.*) reuseport;", text := site.read_text()) == [second]
    assert shop.fit_site().returncode == 0 and site.read_text() == text
    run(*shop.nginx, "-t")


@pytest.mark.slow
def test_the_newest_nginx_speaks_http2_without_a_warning(shop: Shop, tmp_path: Path) -> None:
    if not shutil.which("micromamba"):
        pytest.skip("micromamba is needed to install the newest nginx")
    install = ["micromamba", "create", "-yq", "-r", tmp_path / "cache", "-c", "conda-forge"]
    run(*install, "-p", tmp_path / "tools", "nginx>=1.26")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/nginx").symlink_to(tmp_path / "tools/sbin/nginx")
    shop.nginx[0] = tmp_path / "bin/nginx"
    site = shop.etc / "sites-available/holdfast"
    second = f"listen 127.0.0.2:{shop.port} ssl http2;"
    site.write_text(site.read_text().replace("server_name", f"{second}\nserver_name"))
    assert "deprecated" in run(*shop.nginx, "-t")
    done = shop.fit_site(env=os.environ | {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}"})
    assert done.returncode == 0 and "[warn]" not in run(*shop.nginx, "-t")
    with shop.running_nginx():
        assert run("curl", "-sko", os.devnull, "-w", "%{http_version}", f"{shop.url}/none") == "2"


def test_nginx_accepts_the_zones_with_pages_of_64_kib(shop: Shop, tmp_path: Path) -> None:
    source = "int getpagesize(void) { return 65536; }"
    run(require("cc", "gcc"), "-shared", "-o", tmp_path / "pages.so", "-xc", "-", input=source)
    nodes = [f"--node=127.0.0.1:{port}" for port in range(8101, 8107)]
    run(PROGRAMS / "holdfast", "new-cluster", "--groups", 2, *nodes, "--dir", tmp_path / "new")
    groups = (tmp_path / "new/edge/holdfast-groups.conf").read_text()
    others = ["edge/holdfast.conf", "kubernetes/base/edge/nginx.conf"]
    files = [ROOT / "cluster-configs" / name for name in others]
    for number, file in enumerate([*files, ROOT / "scripts/parts/cluster/edge"]):
        (size,) = re.findall(r"zone holdfast_nodes (\w+);", file.read_text())
        groups += f"upstream other_{number} {{ zone other_{number} {size}; server 127.0.0.1; }}\n"
    (shop.etc / "holdfast-groups.conf").write_text(groups)
    run("env", f"LD_PRELOAD={tmp_path}/pages.so", *shop.nginx, "-t")
