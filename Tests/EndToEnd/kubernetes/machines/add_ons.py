#!/usr/bin/env python3
"""Stands in for the metrics server and for a network plugin that enforces policies."""

import contextlib
import http.server
import json
import os
import ssl
import subprocess
import threading
import time
import urllib.request
from urllib.parse import urlsplit

IDENTITY = "/etc/admin.pem", "/etc/admin.key"
CLIENT = ssl.create_default_context(cafile=IDENTITY[0])
CLIENT.load_cert_chain(*IDENTITY)


def read(path):
    with urllib.request.urlopen(f"https://10.77.0.100:6443{path}", None, 5, context=CLIENT) as page:
        return json.load(page)


def usage(pods):
    """What the kubelets have measured for these pods."""
    wanted = {pod["metadata"]["uid"] for pod in pods}
    for machine in {pod["spec"].get("nodeName") for pod in pods} - {None}:
        with contextlib.suppress(OSError, LookupError):
            summary = read(f"/api/v1/nodes/{machine}/proxy/stats/summary?only_cpu_and_memory=true")
            for pod in (pod for pod in summary["pods"] if pod["podRef"]["uid"] in wanted):
                used = {"cpu": f"{pod['cpu']['usageNanoCores']}n"}
                yield {
                    "metadata": pod["podRef"],
                    "timestamp": pod["cpu"]["time"],
                    "window": "15s",
                    "containers": [{"name": pod["containers"][0]["name"], "usage": used}],
                }


class Metrics(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        version, path = "metrics.k8s.io/v1beta1", urlsplit(self.path).path
        if path.endswith("/pods"):
            pods = read(self.path.replace(f"/apis/{version}", "/api/v1"))["items"]
            body = {"kind": "PodMetricsList", "apiVersion": version, "items": list(usage(pods))}
        else:
            kind = {"name": "pods", "namespaced": True, "kind": "PodMetrics", "verbs": ["list"]}
            body = {"kind": "APIResourceList", "groupVersion": version, "resources": [kind]}
        self.send_response(200 if version in path else 404)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


def addresses(pods, peer, home):
    """Knows only `matchLabels`, and of a namespace's labels only its name."""
    name = "kubernetes.io/metadata.name"
    spaces = peer.get("namespaceSelector", {"matchLabels": {name: home}}).get("matchLabels", {})
    return [
        pod["status"]["podIP"]
        for pod in pods
        if "podIP" in pod["status"]
        and spaces.items() <= {name: pod["metadata"]["namespace"]}.items()
        and peer["podSelector"]["matchLabels"].items() <= pod["metadata"].get("labels", {}).items()
    ]


def chain(pods, policies, direction):
    side, near, far = ("from", "d", "s") if direction == "Ingress" else ("to", "s", "d")
    rules = []
    for policy in policies:
        spec, home = policy["spec"], policy["metadata"]["namespace"]
        if direction not in spec["policyTypes"] or not (own := addresses(pods, spec, home)):
            continue
        match = f"ip {near}addr {{ {','.join(own)} }}"
        rules.append(f"{match} drop")
        for rule in spec.get(direction.lower(), []):
            ports = ",".join(f"{one['protocol'].lower()} . {one['port']}" for one in rule["ports"])
            peers = [one for peer in rule.get(side, []) for one in addresses(pods, peer, home)]
            for peer in peers if side in rule else ["0.0.0.0/0"]:
                target = f"meta l4proto . th dport {{ {ports} }}"
                rules.insert(0, f"{match} ip {far}addr {peer} {target} accept")
    head = [f"chain {direction} {{ type filter hook forward priority 0;", "ct state != new accept"]
    return "\n".join([*head, *rules, "}\n"])


def enforce(loaded):
    pods = read("/api/v1/pods")["items"]
    policies = read("/apis/networking.k8s.io/v1/networkpolicies")["items"]
    chains = chain(pods, policies, "Ingress") + chain(pods, policies, "Egress")
    table = f"table ip pods\ndelete table ip pods\ntable ip pods {{\n{chains}}}\n"
    for machine in os.scandir("/run/netns"):
        if loaded.get(machine.name) != table:
            subprocess.run(["nsenter", f"--net={machine.path}", "nft", table], check=True)
            loaded[machine.name] = table


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 4443), Metrics)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(*IDENTITY)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever).start()
    tables = {}
    while True:
        # A machine may be starting.
        with contextlib.suppress(OSError, subprocess.CalledProcessError):
            enforce(tables)
        time.sleep(1)
