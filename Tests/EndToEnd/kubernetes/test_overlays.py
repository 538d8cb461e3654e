"""What can be checked without a cluster."""

import ast
import re
import shutil

import pytest
from cluster import ROOT
from commands import PROGRAMS, run
from desk import BLOCKS, lines
from images import HERE


@pytest.mark.parametrize(
    "overlay", ["production", "blue-green", "two-groups/group-0", "two-groups/group-1"]
)
def test_one_file_sets_the_image_and_the_number_of_edges(overlay, tmp_path):
    if not shutil.which("kubectl"):
        pytest.skip("kubectl is missing")
    folder = shutil.copytree(ROOT / "cluster-configs", tmp_path / "configs") / "kubernetes"
    edits = "s|registry.example|mine.example|; s|value: 2}|value: 7}|; s|# - |- |"
    run("sed", "-i", edits, folder / "settings/kustomization.yaml")
    text = run("kubectl", "kustomize", folder / overlay)
    assert set(re.findall(r"image: (?!nginx:)(.*)", text)) == {"mine.example/holdfast:1"}
    assert text.count("minReplicas: 7") == text.count("kind: HorizontalPodAutoscaler")


def test_every_block_of_commands_in_the_manual_has_a_test():
    source = (HERE / "test_manual_on_kubernetes.py").read_text() + (HERE / "desk.py").read_text()
    named = re.findall(r"""\blines\(("[^"]+")\)""", source)
    assert {lines(ast.literal_eval(words)) for words in named} == set(BLOCKS)


def test_edges_file_for_two_groups_is_what_new_cluster_writes(tmp_path):
    text = (ROOT / "cluster-configs/kubernetes/two-groups/group-0/holdfast-groups.conf").read_text()
    nodes = [f"--node={host}" for host in dict.fromkeys(re.findall(r"server (\S+):8101", text))]
    run(PROGRAMS / "holdfast", "new-cluster", "--groups", 2, *nodes, "--dir", tmp_path / "new")
    assert (tmp_path / "new/edge/holdfast-groups.conf").read_text() == text
