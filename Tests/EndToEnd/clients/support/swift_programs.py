"""Builds programs that use the Swift client, which takes a minute."""

import re
import shutil
from pathlib import Path

from cluster import ROOT
from commands import run

BUYER = "Tests/EndToEnd/openapi/buyer/Sources/buyer"
MANIFEST = """// swift-tools-version: 6.2
import PackageDescription
let client = Target.Dependency.product(name: "HoldfastClient", package: "holdfast")
let package = Package(
    name: "shop", dependencies: [.package(name: "holdfast", path: "{}")],
    targets: ["shop", "rush", "buyer", "guide"]
        .map {{ .executableTarget(name: $0, dependencies: [client]) }})
"""


def guides_program():
    """The example of Clients.md, with the arguments NODE EVENT. It prints the order's status."""
    page = (ROOT / "Sources/Documentation/Guides/Clients.md").read_text()
    example = re.search("(?s)```swift\n(.*?)```", page)[1]
    example = re.sub(r'"http://127.0.0.1:810\d"', "CommandLine.arguments[1]", example)
    return f"let eventID = CommandLine.arguments[2]\n{example}print(order.status)\n"


def build(folder, release, package, *options):
    shutil.copytree(Path(__file__).parents[1] / "swift", folder / "Sources")
    shutil.copytree(release / BUYER, folder / "Sources/buyer")
    (folder / "Sources/guide").mkdir()
    (folder / "Sources/guide/main.swift").write_text(guides_program())
    (folder / "Package.swift").write_text(MANIFEST.format(package))
    run("swift", "build", *options, cwd=folder)
    return folder / ".build/debug"
