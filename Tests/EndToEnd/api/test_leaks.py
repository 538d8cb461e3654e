"""What a cluster with the files of `new-cluster` shows to callers who have no right to it."""

import urllib.request

import pytest
from new_cluster import NewCluster, commit, hold


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with NewCluster(tmp_path_factory.mktemp("leaks"), "--payments", "own") as cluster:
        cluster.start()
        yield cluster


def issue(site, name, role):
    return site.post("admin", "/keys", {"name": name, "role": role})[1]["key"]


def test_metrics_show_the_takings_only_to_a_key_for_monitoring(site):
    def has_money(key):
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        text = urllib.request.urlopen(
            urllib.request.Request(f"{site.nodes[0]}/metrics", headers=headers)).read()
        assert b"holdfast_raft_term" in text
        return b"holdfast_money" in text

    assert [has_money(key) for key in (None, "a-guess", site.key_of("shop"))] == [False] * 3
    assert has_money(site.key) and has_money(issue(site, "prometheus", "monitoring"))
