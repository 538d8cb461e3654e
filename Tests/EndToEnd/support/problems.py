"""Reads `GET /health` and other routes, whose 503 the client would retry."""

import json
import urllib.error
import urllib.request

from cluster import wait_until


def health(node, key=None, path="/health"):
    """Returns the status and the body."""
    headers = {"Authorization": f"Bearer {key}"} if key else {}
    try:
        answer = urllib.request.urlopen(urllib.request.Request(node + path, headers=headers))
    except urllib.error.HTTPError as error:
        answer = error
    with answer:
        return answer.status, json.load(answer)


def status_of(node, path, key=None):
    """None if the node doesn't listen."""
    try:
        return health(node, key, path)[0]
    except OSError:
        return None


def await_problems(cluster, *codes, key=None, nodes=None):
    """Waits until every node lists exactly these codes. Returns the problems."""

    def agreed():
        lists = [health(node, key or cluster.key)[1]["problems"] for node in nodes or cluster.nodes]
        return all({one["code"] for one in found} == set(codes) for found in lists) and lists

    return wait_until(agreed, f"the problems {codes}")[0]
