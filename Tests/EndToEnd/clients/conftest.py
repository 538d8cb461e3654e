"""Each test runs once with the client in Python, and once with the client in TypeScript.

Among the slow tests, it also runs with Python's `AsyncClient`."""

import contextlib
import os
import sys
from pathlib import Path

import pytest
from cluster import ROOT
from commands import attempt, make_certificate, require, run
from ports import free_port
from remote import Driver
from scripted_nodes import Stage
from swift_programs import build
from two_groups import TwoGroups
from wire import Server

CLIENTS, HERE = ROOT / "Sources/Clients", Path(__file__).parent
RELEASE = "d1aa91a1"
ASYNCIO = pytest.param("asyncio", marks=pytest.mark.slow)


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("clients")


@pytest.fixture(scope="module")
def tls(folder):
    return make_certificate(folder)


@pytest.fixture(scope="module")
def proxy_port():
    """The drivers' environment names this port as a proxy, which the clients must ignore."""
    return free_port()


@pytest.fixture(scope="module")
def site(start_cluster):
    site = TwoGroups(start_cluster(node_count=1, options=["--groups", "2"]))
    with Server(lambda request, connection: connection.sendall(site.forward(request))) as server:
        site.url = server.url
        yield site


@pytest.fixture(scope="session")
def release(tmp_path_factory):
    """A folder with the last release's sources."""
    if attempt("git", "cat-file", "-e", RELEASE, cwd=ROOT).returncode:
        pytest.skip(f"this copy of the sources has no history with {RELEASE}")
    folder = tmp_path_factory.mktemp("release")
    run("git", "archive", "-o", folder / "all.tar", RELEASE, cwd=ROOT)
    run("tar", "-xf", "all.tar", cwd=folder)
    return folder


@pytest.fixture(scope="session")
def compiled(tmp_path_factory):
    """A folder with the TypeScript client as JavaScript."""
    if attempt(require("node", "nodejs"), "-e", "fetch").returncode:
        pytest.skip("Node.js is older than version 18")
    folder = tmp_path_factory.mktemp("compiled")
    run(require("tsc", "node-typescript"), "-p", CLIENTS / "typescript", "--outDir", folder,
        env=os.environ | {"NODE_PATH": "/usr/share/nodejs"})
    (folder / "package.json").write_text('{"type": "module"}')
    return folder


@pytest.fixture(scope="session")
def swift_programs(tmp_path_factory, release):
    return build(tmp_path_factory.mktemp("swift"), release, ROOT)


@pytest.fixture(scope="module")
def start_driver(request, folder, tls, proxy_port):
    certificate = str(folder / "certificate.pem")
    environment = {name: value for name, value in os.environ.items()
                   if not name.lower().endswith("_proxy")} | {
        "PYTHONPATH": str(CLIENTS / "python"), "SSL_CERT_FILE": certificate,
        "NODE_EXTRA_CA_CERTS": certificate, "http_proxy": f"http://127.0.0.1:{proxy_port}"}

    def start(language):
        command = [sys.executable, HERE / "driver.py"]
        if language == "asyncio":
            command.append("asyncio")
        if language == "typescript":
            command = ["node", HERE / "driver.mjs", request.getfixturevalue("compiled")]
        driver = Driver(command, environment)
        driver.language = language
        yield driver
        driver.end()

    return start


@pytest.fixture(scope="module", params=["python", "typescript", ASYNCIO])
def driver(request, start_driver):
    yield from start_driver(request.param)


@pytest.fixture(scope="module")
def stage(driver, proxy_port, tls):
    with contextlib.ExitStack() as stack:
        yield Stage(stack, driver, proxy_port, tls)
