"""What can be checked without a cluster."""

import ast
import hashlib
import os
import re
import shutil

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt, run
from desk import BLOCKS, lines
from images import SUITE

OVERLAYS = ["production", "blue-green", "two-groups/group-0", "two-groups/group-1"]
NODES = ROOT / "cluster-configs/kubernetes/base/nodes"
OWN = r"s|# (.*\.\./own)|\1|"

# Replaces the paths and names that exist only in a pod.
LOCAL = r"s#/etc/holdfast/secrets/|/var/lib/##; s#holdfast-(.)\.holdfast-nodes#127.0.0.\1#g; "
LOCAL += "s#holdfast-payments#127.0.0.1#"


def render(overlay, folder, edits=""):
    """The overlay's manifests, after sed has edited the settings."""
    if not shutil.which("kubectl"):
        pytest.skip("kubectl is missing")
    copy = shutil.copytree(ROOT / "cluster-configs", folder / "configs") / "kubernetes"
    settings = [copy / name / "kustomization.yaml" for name in ("settings", "trial")]
    run("sed", "-Ei", edits, *settings)
    return run("kubectl", "kustomize", copy / overlay)


def new_cluster(folder, *options):
    """Returns the output, and the values in kubernetes.yaml."""
    output = run(PROGRAMS / "holdfast", "new-cluster", "--kubernetes", "--dir", folder, *options)
    return output, dict(re.findall(r'  (\S+): "(.*)"', (folder / "kubernetes.yaml").read_text()))


def prepare(folder, manifests, values):
    """Runs a pod's script, and then `holdfast check` on the node.json that it writes."""
    [node] = [one for one in manifests.split("\n---\n") if "\nkind: StatefulSet" in one]
    environment = values | dict(re.findall(r'name: ([A-Z_]+)\n +value: "?(\w+)', node))
    environment |= {"POD_NAME": "holdfast-1", "MEMORY": str(2**30)}
    environment["CLUSTER_SECRET"] = values["cluster-secret"]
    environment["PATH"] = f"{PROGRAMS}:{os.environ['PATH']}"
    for secret in ("cluster-secret", "webhook-secret"):
        (folder / secret).touch(0o600)
        (folder / secret).write_text(values[secret])
    script = ["sh", NODES / "prepare-node.sh", NODES / "node.json", "node.json"]
    check = ["sh", "-ec", 'sed -E "$1" node.json >local.json; "$0" check --config local.json']
    check += [PROGRAMS / "holdfast", LOCAL]
    return attempt(*script, *check, cwd=folder, env=environment)


def configuration(folder, *arguments):
    done = prepare(folder, *arguments)
    assert done.returncode == 0, done.stdout
    return (folder / "node.json").read_text()


@pytest.mark.parametrize("overlay", OVERLAYS)
def test_one_file_sets_the_image_and_the_number_of_edges(overlay, tmp_path):
    edits = r"s|registry.example|mine.example|; s|value: 2\}|value: 7}|; /own/!s|# - |- |"
    text = render(overlay, tmp_path, edits)
    assert set(re.findall(r"image: (?!nginx:)(.*)", text)) == {"mine.example/holdfast:1"}
    assert text.count("minReplicas: 7") == text.count("kind: HorizontalPodAutoscaler")


@pytest.mark.parametrize("overlay", [*OVERLAYS, "trial"])
def test_own_needs_no_payment_program_and_gives_no_warning(overlay, tmp_path):
    output, values = new_cluster(tmp_path / "tickets", "--payments", "own")
    manifests = render(overlay, tmp_path, OWN)
    assert not re.search("name: holdfast-(payments|provider)", manifests, re.IGNORECASE)
    done = prepare(tmp_path, manifests, values)
    assert done.returncode == 0 and "warning" not in output + done.stdout, done.stdout
    text = (tmp_path / "node.json").read_text()
    assert re.search(r'"payment_provider": \{\s*"kind": "own",\s*\}', text)
    digest = hashlib.sha256((tmp_path / "tickets/seller-key").read_bytes().strip()).hexdigest()
    assert f'"{digest}", "role": "seller"' in text and '"calls": "orders"' in text


@pytest.mark.parametrize("overlay", ["production", "trial"])
def test_own_keeps_a_payment_program_only_for_its_former_work(overlay, tmp_path):
    _, values = new_cluster(tmp_path / "tickets", "--payments", "own")
    text = configuration(tmp_path, render(overlay, tmp_path), values)
    assert re.search(r'"kind": "own",\s*"url": "http://holdfast-payments', text)


@pytest.mark.parametrize(
    ("payments", "overlay", "edits"),
    [("stripe", "trial", ""), ("simulated", "production", ""), ("stripe", "production", OWN)],
)
def test_node_does_not_start_with_a_provider_that_was_not_chosen(
    payments, overlay, edits, tmp_path
):
    _, values = new_cluster(tmp_path / "tickets", "--payments", payments)
    done = prepare(tmp_path, render(overlay, tmp_path, edits), values)
    assert done.returncode == 1 and f"kubernetes.yaml is {payments}, but" in done.stdout


@pytest.mark.parametrize(("overlay", "kind"), [("production", "stripe"), ("trial", "simulated")])
def test_overlay_decides_if_the_file_names_no_provider(overlay, kind, tmp_path):
    output, values = new_cluster(tmp_path / "tickets")
    assert "Production uses Stripe. In the trial, payments are simulated" in output
    # Now it is a file of version 0.3.
    del values["SELLER_KEY_SHA256"]
    assert f'"kind": "{kind}"' in configuration(tmp_path, render(overlay, tmp_path), values)


def test_second_group_has_the_keys_and_the_provider_of_the_first(tmp_path):
    _, first = new_cluster(tmp_path / "first", "--payments", "own")
    _, second = new_cluster(tmp_path / "second", "--beside", tmp_path / "first/kubernetes.yaml")
    differing = {name for name, _ in first.items() ^ second.items()}
    assert differing == {"CLUSTER_ID", "cluster-secret", "webhook-secret"}
    assert second["PAYMENT_PROVIDER"] == "own"


def test_offsite_joins_the_backups_pod_and_is_watched(tmp_path):
    _, values = new_cluster(tmp_path / "tickets", "--payments", "stripe")
    manifests = render("production", tmp_path, r"s|# (.*\.\./offsite)|\1|")
    [pod] = [one for one in manifests.split("\n---\n") if "name: offsite" in one]
    assert "\n  name: holdfast-backup\n" in pod
    assert pod.count("--follow=/var/lib/holdfast/$(CLUSTER_ID)") == 2
    assert '"watch": ["backup","offsite",]' in configuration(tmp_path, manifests, values)


def test_every_block_of_commands_in_the_manual_has_a_test():
    source = (SUITE / "test_manual_on_kubernetes.py").read_text()
    source += (SUITE / "support/desk.py").read_text()
    named = re.findall(r"""\blines\(("[^"]+")\)""", source)
    assert {lines(ast.literal_eval(words)) for words in named} == set(BLOCKS)


def test_edges_file_for_two_groups_is_what_new_cluster_writes(tmp_path):
    text = (ROOT / "cluster-configs/kubernetes/two-groups/group-0/holdfast-groups.conf").read_text()
    nodes = [f"--node={host}" for host in dict.fromkeys(re.findall(r"server (\S+):8101", text))]
    options = ["--groups", 2, "--payments", "own", "--dir", tmp_path / "new"]
    run(PROGRAMS / "holdfast", "new-cluster", *nodes, *options)
    assert (tmp_path / "new/edge/holdfast-groups.conf").read_text() == text
