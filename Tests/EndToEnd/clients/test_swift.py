"""The Swift client on two real groups. Building it takes a minute."""

import shutil
from pathlib import Path

import pytest
from cluster import ROOT
from commands import run
from two_groups import TOKEN_SECRET

pytestmark = pytest.mark.slow

BUYER = "Tests/EndToEnd/openapi/buyer/Sources/buyer"
MANIFEST = f"""// swift-tools-version: 6.2
import PackageDescription
let client = Target.Dependency.product(name: "HoldfastClient", package: "holdfast")
let package = Package(
    name: "shop", dependencies: [.package(name: "holdfast", path: "{ROOT}")],
    targets: ["shop", "buyer"].map {{ .executableTarget(name: $0, dependencies: [client]) }})
"""


@pytest.fixture(scope="module")
def programs(folder, release):
    shutil.copytree(Path(__file__).parent / "swift", folder / "Sources/shop")
    shutil.copytree(release / BUYER, folder / "Sources/buyer")
    (folder / "Package.swift").write_text(MANIFEST)
    run("swift", "build", cwd=folder)
    return folder / ".build/debug"


def test_swift_does_a_shops_work_and_logs_a_warning(programs, site):
    output = run(programs / "shop", site.url, site.key, TOKEN_SECRET, site.show(0), site.show(1))
    [warning] = output.splitlines()
    assert warning.startswith("Holdfast: POST /events/{id}/reservations: ignored field")


def test_the_released_swift_program_runs_on_the_current_client(programs, site):
    assert run(programs / "buyer", site.url, site.key, site.show(1), "S-A-1").startswith("ord_")


def test_the_released_swift_client_sells_seats(release, site, tmp_path):
    run("swiftc", "-wmo", "-module-name", "HoldfastClient", "-o", tmp_path / "buyer",
        *release.glob("Sources/Clients/HoldfastClient/**/*.swift"), release / BUYER / "Buyer.swift")
    assert run(tmp_path / "buyer", site.url, site.key, site.show(1), "S-A-1").startswith("ord_")
