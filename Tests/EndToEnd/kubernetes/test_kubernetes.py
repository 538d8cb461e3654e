#!/usr/bin/env python3
"""Usage: scripts/check-kubernetes [--help]

Renders each overlay of cluster-configs/kubernetes. Checks all objects against Kubernetes' schemas,
and that everything they refer to exists. Takes seconds once holdfast is built.

The script installs kubectl, the schemas and openssl with apt-get and pip if they are missing. With
HOLDFAST_BINARY set, it uses that program and builds nothing.

Exits with 0 if all checks pass."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "kubernetes-parts"))

import manifests
from manifests import FOLDER, ROOT, fail

PREPARE = """
set -e
. scripts/prerequisites
command -v openssl >/dev/null || install_package openssl
[ -n "${HOLDFAST_BINARY:-}" ] || { require_build_tools; swift build -c release --product holdfast; }
"""


def make_files(folder):
    """What an operator has before he begins."""
    (folder / "stripe-key").write_text("sk_test_check\n")
    (folder / "stripe-webhook-secret").write_text("whsec_check\n")
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
         "-nodes", "-days", "2", "-subj", "/CN=localhost", "-keyout", "certificate-key.pem",
         "-out", "certificate.pem"], cwd=folder, check=True, stderr=subprocess.DEVNULL)
    (folder / "programs").mkdir()
    program = os.environ.get("HOLDFAST_BINARY") or ROOT / ".build/release/holdfast"
    shutil.copy(program, folder / "programs/holdfast")


def check_manifests(by_hand):
    flawed = False
    for overlay in ("trial", "production", "blue-green"):
        rendered = manifests.render(FOLDER / overlay)
        findings = manifests.Checker(rendered, by_hand).run()
        for finding in findings:
            print(f"{overlay}: {finding}")
        flawed |= bool(findings)
        if not findings:
            print(f"ok: the {len(rendered.objects)} objects of {overlay}", flush=True)
    if flawed:
        fail("the manifests are wrong")


def main(arguments):
    if arguments and arguments[0] in ("--help", "-h"):
        return print(__doc__)
    if arguments:
        fail("see scripts/check-kubernetes --help")
    if subprocess.run(["bash", "-c", PREPARE], cwd=ROOT, stdin=subprocess.DEVNULL).returncode:
        fail("something is missing")
    manifests.require_tools()
    with tempfile.TemporaryDirectory(prefix="holdfast-kubernetes-") as name:
        folder = pathlib.Path(name)
        make_files(folder)
        check_manifests(manifests.objects_by_hand(folder))


main(sys.argv[1:])
