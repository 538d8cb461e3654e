"""The Swift client on two real groups. Building it takes a minute."""

import shutil
from pathlib import Path

import pytest
from cluster import ROOT
from commands import run
from two_groups import TOKEN_SECRET

pytestmark = pytest.mark.slow

BUYER = "Tests/EndToEnd/openapi/buyer/Sources/buyer"
MANIFEST = """// swift-tools-version: 6.2
import PackageDescription
let client = Target.Dependency.product(name: "HoldfastClient", package: "holdfast")
let package = Package(
    name: "shop", dependencies: [.package(name: "holdfast", path: "{}")],
    targets: ["shop", "buyer"].map {{ .executableTarget(name: $0, dependencies: [client]) }})
"""


def build(folder, release, package, *options):
    shutil.copytree(Path(__file__).parent / "swift", folder / "Sources/shop")
    shutil.copytree(release / BUYER, folder / "Sources/buyer")
    (folder / "Package.swift").write_text(MANIFEST.format(package))
    run("swift", "build", *options, cwd=folder)
    return folder / ".build/debug"


@pytest.fixture(scope="module")
def programs(folder, release):
    return build(folder, release, ROOT)


def test_swift_does_a_shops_work_and_logs_a_warning(programs, site):
    output = run(programs / "shop", site.url, site.key, TOKEN_SECRET, site.show(0), site.show(1))
    [warning] = output.splitlines()
    assert warning.startswith("Holdfast: POST /events/{id}/reservations: ignored field")


def test_the_released_swift_program_runs_on_the_current_client(programs, site):
    assert run(programs / "buyer", site.url, site.key, site.show(1), "S-A-1").startswith("ord_")


def test_the_released_swift_client_sells_seats(release, site, tmp_path):
    programs = build(tmp_path, release, release, "--product", "buyer")
    assert run(programs / "buyer", site.url, site.key, site.show(1), "S-A-1").startswith("ord_")
