"""A node that has missed a change of keys does no harm when it returns."""

import hashlib

from cluster import Cluster, wait_until
from problems import await_problems, health, status_of

NEW_KEY = "a-new-key-that-replaces-the-leaked-one"


def digest(key):
    return hashlib.sha256(key.encode()).hexdigest()


def install(cluster, number, old_key):
    """Does to one node what `holdfast-install` does."""
    config = cluster.folder / f"node-{number}/config.json"
    config.write_text(config.read_text().replace(digest(old_key), digest(NEW_KEY)))
    config.with_suffix(".json.keys").write_text("1\n")
    cluster.attempt("stop", str(number))
    cluster.do("start", str(number))


def test_a_node_with_outdated_keys_refuses_the_revoked_key_and_passes_the_new_one_on(tmp_path):
    with Cluster(tmp_path / "cluster", 3, ["--payments", "own"]) as cluster:
        leaked, third = cluster.key, cluster.nodes[2]
        cluster.do("kill", "3")
        (cluster.folder / "admin-key").write_text(NEW_KEY)
        for number in (1, 2):
            install(cluster, number, leaked)
        cluster.do("start", "3")
        # Not even its first answers may show anything to the old key, or make a shop give up.
        assert wait_until(lambda: status_of(third, "/changes", leaked)) in (401, 503)
        assert wait_until(lambda: status_of(third, "/changes", NEW_KEY)) == 503

        wait_until(lambda: status_of(third, "/changes", leaked) == 401, "the revocation")
        statuses = [status_of(third, "/changes", key) for key in (NEW_KEY, "a-guess")]
        assert statuses == [503, 401]
        (problem,) = await_problems(cluster, "keys_outdated", nodes=cluster.nodes[:2])
        assert problem["detail"].startswith("Node 3: ")
        status, answer = health(third, path="/readyz")
        assert status == 503 and "needs the current settings" in answer["detail"]

        install(cluster, 3, leaked)
        cluster.await_ready(3)
        assert status_of(third, "/changes", NEW_KEY) == 200
