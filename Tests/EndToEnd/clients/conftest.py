"""Each test runs once with the client in Python, and once with the client in TypeScript."""

import os
import sys
from pathlib import Path

import pytest
from cluster import ROOT
from commands import attempt, make_certificate, require, run
from ports import free_port
from remote import Driver

CLIENTS, HERE = ROOT / "Sources/Clients", Path(__file__).parent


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


def compile_typescript(folder):
    """Returns the path of the module."""
    require("node", "nodejs")
    require("tsc", "node-typescript")
    if attempt("node", "-e", "fetch").returncode:
        pytest.skip("Node.js is older than version 18")
    run("tsc", "--strict", "--skipLibCheck", "--target", "es2022", "--module", "es2020",
        "--lib", "es2022,dom", "--outDir", folder, CLIENTS / "typescript/holdfast.ts", cwd=folder,
        env=os.environ | {"NODE_PATH": "/usr/share/nodejs"})
    return (folder / "holdfast.js").rename(folder / "holdfast.mjs")


@pytest.fixture(scope="module", params=["python", "typescript"])
def driver(request, folder, tls, proxy_port):
    command = [sys.executable, HERE / "driver.py"]
    if request.param == "typescript":
        command = ["node", HERE / "driver.mjs", compile_typescript(folder)]
    certificate = str(folder / "certificate.pem")
    environment = {name: value for name, value in os.environ.items()
                   if not name.lower().endswith("_proxy")} | {
        "PYTHONPATH": str(CLIENTS / "python"), "SSL_CERT_FILE": certificate,
        "NODE_EXTRA_CA_CERTS": certificate, "http_proxy": f"http://127.0.0.1:{proxy_port}"}
    driver = Driver(command, environment)
    yield driver
    driver.end()
