"""Helpers that run a Prometheus with the files of cluster-configs/monitoring."""

import json
import math
import subprocess
import time
import urllib.error
import urllib.parse
import urllib.request

import pytest
from cluster import ROOT

MONITORING = ROOT / "cluster-configs" / "monitoring"
PATIENCE_SECONDS = 90


def expect(condition, words, what=""):
    assert condition, f"failed: {words}{f': {what}' if what else ''}"
    print(f"ok: {words}", flush=True)


def request(url, body=None, method=None, **headers):
    """Returns status and body; 0 and the reason when nobody answers."""
    data = None if body is None else json.dumps(body).encode()
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    headers = {"Content-Type": "application/json", **headers}
    call = urllib.request.Request(url, data, headers, method=method)
    try:
        # No proxy reaches these servers.
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(call, timeout=30) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()
    except OSError as error:
        return 0, str(error).encode()


def await_status(url, words):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while (answer := request(url))[0] != 200 and time.monotonic() < deadline:
        time.sleep(0.1)
    expect(answer[0] == 200, words, answer)


def local(file, folder, replacements):
    """A copy for this cluster and this folder."""
    text = (MONITORING / file).read_text()
    for old, new in replacements.items():
        if old not in text:
            pytest.fail(f"{file} has no '{old}' any more")
        text = text.replace(old, new)
    (folder / file).write_text(text)
    return folder / file


class Prometheus:
    def __init__(self, folder, config, port):
        self.url = f"http://127.0.0.1:{port}"
        self.log = folder / "prometheus.log"
        self.process = subprocess.Popen(
            ["prometheus", f"--config.file={config}", f"--storage.tsdb.path={folder / 'data'}",
             f"--web.listen-address=127.0.0.1:{port}", "--log.level=warn"],
            stdout=self.log.open("w"), stderr=subprocess.STDOUT)

    def get(self, path, **parameters):
        status, body = request(f"{self.url}/api/v1/{path}?{urllib.parse.urlencode(parameters)}")
        if status != 200:
            pytest.fail(f"Prometheus answers {status} to {parameters}: {body.decode()}")
        return json.loads(body)["data"]

    def values(self, expression):
        """The series that it has now, without those that are no number."""
        return [
            (sample["metric"], value) for sample in self.get("query", query=expression)["result"]
            if not math.isnan(value := float(sample["value"][1]))]

    def rules(self):
        return [rule for group in self.get("rules")["groups"] for rule in group["rules"]]

    def end(self):
        self.process.terminate()
        self.process.wait()
