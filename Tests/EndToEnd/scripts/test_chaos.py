"""Two scenarios of `chaos`. One judges the whole history of a sale, and one judges calls."""

import os

from cluster import ROOT
from commands import PROGRAMS, run_script
from ports import reserve_base_port

# Larger machines have HTTP threads by default, and nodes behind an edge forward all writes.
SETTINGS = '"http_loops": 2, "leader_routing": "forward"'


def test_a_sale_stays_linearizable_while_leaders_are_killed(tmp_path):
    with reserve_base_port() as port:
        run_script(ROOT / "chaos/kill-leader", "--seconds", 15, "--base-port", port,
                   "--dir", tmp_path / "cluster",
                   env=os.environ | {"HOLDFAST_SIM_BINARY": str(PROGRAMS / "holdfast-sim"),
                                     "HOLDFAST_SETTINGS": SETTINGS})


def test_answers_through_nginx_are_final_while_nodes_are_frozen_and_cut(tmp_path):
    with reserve_base_port() as port:
        run_script(ROOT / "chaos/through-nginx", "--seconds", 15, "--base-port", port,
                   "--dir", tmp_path / "cluster")
