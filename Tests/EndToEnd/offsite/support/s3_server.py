"""SeaweedFS as an S3 server, and a gate before it that enforces a key's permissions."""

import contextlib
import http.client
import json
import shutil
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest
from cluster import wait_until
from commands import attempt, run, running
from offsite_site import Site
from ports import free_port


def from_conda_forge(package: str, folder: Path) -> Path:
    """Returns the folder that has the package's programs."""
    if not shutil.which("micromamba"):
        pytest.skip(f"micromamba is needed to install {package}")
    install = ["micromamba", "create", "-yq", "-r", folder / "cache", "-c", "conda-forge"]
    run(*install, "-p", folder / "tools", package)
    return folder / "tools/bin"


@pytest.fixture(scope="module")
def weed(tmp_path_factory: pytest.TempPathFactory) -> str | Path:
    folder = tmp_path_factory.mktemp("seaweedfs")
    return shutil.which("weed") or from_conda_forge("seaweedfs", folder) / "weed"


def s3_remote(port: int) -> list[str]:
    account = ["access_key_id=a", "secret_access_key=s", f"endpoint=http://127.0.0.1:{port}"]
    return ["s3", "provider=SeaweedFS", *account]


@contextlib.contextmanager
def s3_server(weed: str | Path, data: Path) -> Iterator[int]:
    """Yields the port of a server that has the bucket `bucket`."""
    port = free_port()
    data.mkdir(exist_ok=True)
    user = {"name": "test", "credentials": [{"accessKey": "a", "secretKey": "s"}]}
    (data / "s3.json").write_text(json.dumps({"identities": [user | {"actions": ["Admin"]}]}))
    words = ["-ip=127.0.0.1", "-dir=.", "-master.telemetry=false", "-master.volumeSizeLimitMB=500"]
    words += ["-s3", "-s3.config=s3.json", f"-s3.port={port}", "-s3.port.iceberg=0"]
    words += ["-volume.max=100"]
    words += [f"-{part}.port={free_port()}" for part in ("master", "volume", "filer")]
    words += [f"-{part}.port.grpc={free_port()}" for part in ("master", "volume", "filer", "s3")]
    with (data / "log").open("w") as log, running(weed, "server", *words, cwd=data, stderr=log):
        settings = Site(data, s3_remote(port)).settings
        write = ["rclone", "copyto", data / "s3.json", "storage:bucket/first"]
        wait_until(lambda: attempt(*write, **settings).returncode == 0, "the S3 server")
        yield port


def action_of(method: str, target: str) -> str:
    """The action that S3's policies name for a request."""
    url = urlsplit(target)
    query = parse_qs(url.query, keep_blank_values=True)
    if "/" not in url.path.strip("/"):
        reads = {"versioning": "GetBucketVersioning", "versions": "ListBucketVersions"}
        reads["uploads"] = "ListBucketMultipartUploads"
        read = next((reads[word] for word in reads if word in query), "ListBucket")
        return "CreateBucket" if method == "PUT" else read
    if method == "DELETE" and "uploadId" in query:
        return "AbortMultipartUpload"
    action = {"GET": "GetObject", "HEAD": "GetObject", "DELETE": "DeleteObject"}.get(method)
    return action + "Version" * ("versionId" in query) if action else "PutObject"


class Gate(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, port: int) -> None:
        super().__init__(("127.0.0.1", 0), GateHandler)
        self.port = port
        # None allows everything.
        self.allowed: set[str] | None = None
        # SeaweedFS would create a missing bucket for any upload.
        self.has_bucket = True


class GateHandler(BaseHTTPRequestHandler):
    server: Gate
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        gate, action = self.server, action_of(self.command, self.path)
        if gate.allowed is not None and f"s3:{action}" not in gate.allowed:
            self.refuse(403, "AccessDenied")
        elif not gate.has_bucket and action != "CreateBucket":
            self.refuse(404, "NoSuchBucket")
        else:
            gate.has_bucket = True
            self.forward(body)

    do_HEAD = do_PUT = do_POST = do_DELETE = do_GET

    def refuse(self, status: int, code: str) -> None:
        error = f"<Error><Code>{code}</Code><Message>Refused</Message></Error>".encode()
        self.reply(status, {"Content-Length": str(len(error))}, error)

    def forward(self, body: bytes) -> None:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.server.port)) as s3:
            s3.request(self.command, self.path, body or None, dict(self.headers))
            answer = s3.getresponse()
            headers, body = dict(answer.headers), answer.read()
        headers.pop("Transfer-Encoding", None)
        headers.setdefault("Content-Length", str(len(body)))
        # In a versioned bucket, SeaweedFS 4.18 answers HEAD for a folder as for an empty file.
        is_folder = self.command == "HEAD" and headers["Content-Length"] == "0"
        self.reply(404 if is_folder else answer.status, headers, body)

    def reply(self, status: int, headers: dict[str, str], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


@contextlib.contextmanager
def gate_before(port: int) -> Iterator[Gate]:
    with Gate(port) as gate:
        threading.Thread(target=gate.serve_forever, daemon=True).start()
        try:
            yield gate
        finally:
            gate.shutdown()
