"""Renders each overlay of cluster-configs/kubernetes. Checks all objects against Kubernetes' schemas,
and that everything they refer to exists."""

import shutil
import subprocess

import manifests
import pytest
from commands import PROGRAMS, require
from manifests import FOLDER


def make_files(folder):
    """What an operator has before he begins."""
    (folder / "stripe-key").write_text("sk_test_check\n")
    (folder / "stripe-webhook-secret").write_text("whsec_check\n")
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
         "-nodes", "-days", "2", "-subj", "/CN=localhost", "-keyout", "certificate-key.pem",
         "-out", "certificate.pem"], cwd=folder, check=True, stderr=subprocess.DEVNULL)
    (folder / "programs").mkdir()
    shutil.copy(PROGRAMS / "holdfast", folder / "programs/holdfast")


@pytest.fixture(scope="module")
def by_hand(tmp_path_factory):
    manifests.require_tools()
    require("openssl", "openssl")
    folder = tmp_path_factory.mktemp("kubernetes")
    make_files(folder)
    return manifests.objects_by_hand(folder)


@pytest.mark.parametrize("overlay", ["trial", "production", "blue-green"])
def test_overlay_matches_the_schemas_and_its_references_resolve(overlay, by_hand):
    rendered = manifests.render(FOLDER / overlay)
    assert rendered.objects
    assert manifests.Checker(rendered, by_hand).run() == []
