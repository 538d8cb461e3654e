"""Reads `GET /health`, whose 503 the client would retry."""

import json
import urllib.error
import urllib.request

from cluster import wait_until


def health(node, key=None):
    """Returns the status and the body."""
    headers = {"Authorization": f"Bearer {key}"} if key else {}
    try:
        answer = urllib.request.urlopen(urllib.request.Request(f"{node}/health", headers=headers))
    except urllib.error.HTTPError as error:
        answer = error
    with answer:
        return answer.status, json.load(answer)


def await_problems(cluster, *codes, key=None, nodes=None):
    """Waits until every node lists exactly these codes. Returns the problems."""

    def agreed():
        lists = [health(node, key or cluster.key)[1]["problems"] for node in nodes or cluster.nodes]
        return all({one["code"] for one in found} == set(codes) for found in lists) and lists

    return wait_until(agreed, f"the problems {codes}")[0]
