"""Helpers that read one value of a node's `GET /metrics`."""

import re
import subprocess
from urllib.request import Request, urlopen


def metric(node, name):
    text = subprocess.check_output(["curl", "-sS", f"{node}/metrics"], text=True)
    return float(re.search(rf"^holdfast_{name} (\S+)", text, re.MULTILINE)[1])


def gauge(shop, node, name):
    request = Request(f"{node}/metrics", headers={"Authorization": f"Bearer {shop.key}"})
    with urlopen(request, timeout=120) as answer:
        lines = answer.read().decode().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(f"holdfast_{name} "))
