"""`scripts/cluster`, with real nodes."""

import pytest
from cluster import Cluster
from holdfast import Problem


def test_own_payments_run_no_provider_in_any_group(tmp_path):
    folder, options = tmp_path / "cluster", ["--payments", "own", "--groups", "2"]
    with Cluster(folder, 1, options, environment={"HOLDFAST_THEATRE": "yes"}) as first:
        assert "payments" not in first.do("status")
        assert not list(folder.rglob("provider"))
        for group in (first, first.group(1)):
            shop = group.client()
            hold = shop.hold(group.demo_event, key="a", user_id="a", pick={"quantity": 1})
            with pytest.raises(Problem, match="no_provider"):
                shop.buy(hold["hold_id"], key="a", payment_token="tok_visa")
        first.do("wipe")
        assert not folder.exists()


def test_the_leader_is_found_when_its_status_needs_a_key(tmp_path):
    with Cluster(tmp_path / "cluster", 1) as cluster:
        cluster.reconfigure('"open_sales": true', '"open_sales": false, "open_monitoring": false')
        cluster.do("up")
        assert "leader" in cluster.do("status")
        assert "1" in cluster.do("kill", "leader")
