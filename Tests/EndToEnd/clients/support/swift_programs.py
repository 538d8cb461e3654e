"""Builds programs that use the Swift client, which takes a minute."""

import shutil
from pathlib import Path

from commands import run

BUYER = "Tests/EndToEnd/openapi/buyer/Sources/buyer"
MANIFEST = """// swift-tools-version: 6.2
import PackageDescription
let client = Target.Dependency.product(name: "HoldfastClient", package: "holdfast")
let package = Package(
    name: "shop", dependencies: [.package(name: "holdfast", path: "{}")],
    targets: ["shop", "rush", "buyer"]
        .map {{ .executableTarget(name: $0, dependencies: [client]) }})
"""


def build(folder, release, package, *options):
    shutil.copytree(Path(__file__).parents[1] / "swift", folder / "Sources")
    shutil.copytree(release / BUYER, folder / "Sources/buyer")
    (folder / "Package.swift").write_text(MANIFEST.format(package))
    run("swift", "build", *options, cwd=folder)
    return folder / ".build/debug"
