"""What cluster-configs/edge/raise-nginx-limits does to a machine's configuration."""

import os
import re
import shutil

import pytest
from client import Client
from cluster import ROOT
from commands import run
from shop_files import TRIAL, Shop

LONGEST_DOMAIN = ".".join(["a" * 63] * 3 + ["b" * 57, "org"])


@pytest.fixture
def shop(tmp_path):
    return Shop(tmp_path, *TRIAL, files_max=2400)


def files(shop):
    return {file: file.read_text() for file in shop.etc.rglob("*") if file.is_file()}


def limits(text):
    names = ["worker_connections", "worker_rlimit_nofile", "server_names_hash_bucket_size"]
    text = re.sub("#.*", "", text)
    return [int(re.search(rf"{name}\W+(\d+)", text)[1]) for name in [*names, "n holdfast_streams"]]


@pytest.mark.parametrize("length", [47, 253])
@pytest.mark.parametrize("setting", ["", "server_names_hash_bucket_size 64;"])
@pytest.mark.slow_except("-253")
def test_a_long_domain_works_beside_the_owners_sites(tmp_path, length, setting):
    domain = LONGEST_DOMAIN[-length:]
    shop = Shop(tmp_path, "--shop", domain, "--payments", "simulated")
    for link in shop.etc.glob("sites-enabled/*"):
        link.unlink()
    (shop.etc / "sites-available/www").write_text(f"""{setting} server {{
        listen 127.0.0.1:{shop.plain_port} default_server; listen 127.0.0.1:{shop.port} ssl;
        ssl_certificate {tmp_path}/certificate.pem; ssl_certificate_key {tmp_path}/key.pem;
        server_name www.example.org *.org; return 204; }}""")
    (own := shop.etc / "sites-enabled/www").symlink_to("../sites-available/www")
    assert shop.raise_limits().returncode == 0 and own.is_symlink()
    for site in ("holdfast-redirect", "holdfast"):
        (shop.etc / "sites-enabled" / site).symlink_to(f"../sites-available/{site}")
        assert "_hash" not in run(*shop.nginx, "-t")
    with shop.running_nginx():
        client = Client(shop.plain_port, tls=False)
        assert [client.call("GET", "/", Host=host)[0] for host in (domain, "a.org")] == [308, 204]


@pytest.mark.parametrize(
    "events",
    [
        "events {}",
        "events\n{\n# worker_connections 9000;\n}",
        'worker_rlimit_nofile 99; events { worker_connections\n"64" ; } # worker_connections 9000;',
    ],
)
def test_limits_are_raised_once_however_they_are_written(shop, events):
    main = shop.etc / "nginx.conf"
    main.write_text(re.sub(r"events \{[^}]*\}", events, main.read_text()))
    done = shop.raise_limits()
    assert done.returncode == 0 and "only 2400 open files" in done.stdout
    assert limits(run(*shop.nginx, "-Tq")) == [2000, 2400, 512, 750]
    assert "\tmulti_accept on;" in main.read_text() and "\tepoll_events 2000;" in main.read_text()
    before = files(shop)
    assert shop.raise_limits().returncode == 0 and files(shop) == before


def test_the_owners_higher_limits_stay(shop):
    main = shop.etc / "nginx.conf"
    text = "worker_rlimit_nofile 99999;\n" + main.read_text().replace(" 768;", " 40000;")
    text = text.replace("events {", "events { multi_accept off; epoll_events 50000;")
    main.write_text(text := text.replace("http {", "http { server_names_hash_bucket_size 1024;"))
    done = shop.raise_limits()
    assert done.returncode == 0 and main.read_text() == text
    assert "worker_rlimit_nofile 99999 has no effect" in done.stdout


def test_a_broken_configuration_is_left_alone(shop):
    (shop.etc / "conf.d/own.conf").write_text("nonsense;")
    before, done = files(shop), shop.raise_limits()
    assert done.returncode == 1 and "nonsense" in done.stdout and files(shop) == before


def test_changes_that_nginx_rejects_are_undone(shop, tmp_path):
    (tmp_path / "bin").mkdir()
    (picky := tmp_path / "bin/nginx").touch(0o755)
    picky.write_text(f"""#!/bin/sh
        [ ! -e "{shop.etc}/holdfast-streams.conf" ] && exec "{shutil.which("nginx")}" "$@"
    """)
    before = files(shop)
    done = shop.raise_limits(env=os.environ | {"PATH": f"{picky.parent}:{os.environ['PATH']}"})
    assert done.returncode == 1 and "new limits" in done.stdout and files(shop) == before


def test_streams_leave_a_quarter_of_the_connections_on_kubernetes():
    edge = ROOT / "cluster-configs/kubernetes/base/edge"
    assert "- holdfast-streams.conf" in (edge / "kustomization.yaml").read_text()
    connections = re.search(r"worker_connections (\d+)", (edge / "nginx.conf").read_text())
    streams = re.search(r"holdfast_streams (\d+)", (edge / "holdfast-streams.conf").read_text())
    assert 2 * int(streams[1]) <= int(connections[1]) * 3 // 4
