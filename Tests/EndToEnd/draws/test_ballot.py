"""scripts/ballot, which recomputes a ballot's result from public answers."""

from cluster import ROOT
from commands import run_script
from ports import reserve_base_port


def test_a_ballot_that_loses_its_leader_can_be_recomputed():
    with reserve_base_port() as port:
        output = run_script(
            ROOT / "scripts/ballot", "--small", "--kill-leader", "--base-port", port)
    assert "all results agree" in output
