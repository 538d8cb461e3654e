#!/usr/bin/env python3
"""Usage: scripts/check-pages [--help] [--base-port P] [--origin URL] [--only NAME]

Uses the web pages as people do, in Debian's Chromium, which Playwright controls, and with a cluster
of its own. Runs `run(browser, cluster)` of each module `scripts/pages-parts/try_*.py`, and stops at
the first failure. Takes a few minutes. Playwright comes from PyPI into a temporary folder. Chromium
is installed with apt-get if it is missing.

  --base-port P   default 8700: the cluster's, as for scripts/cluster. Clusters that take cards
                  are 100 ports above
  --origin URL    address of the pages, default a node that isn't the leader. Use this for an edge
                  or a proxy in front of the nodes, and set it up for the ports of --base-port
  --only NAME     run only `try_NAME.py`

With HOLDFAST_BINARY set, the script uses it and builds nothing. Exits with 0 if all checks pass."""

import argparse
import importlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
os.environ.setdefault("HOLDFAST_BUILD", "release")
PARTS = ROOT / "scripts" / "pages-parts"
# The second one brings axe-core, which finds what people with disabilities would stumble over.
# The last three read the QR codes in screenshots and on printed tickets.
TOOLS = ["playwright", "axe-playwright-python", "zxing-cpp", "pillow", "pypdfium2"]


def step(words):
    print(f"==> {words}", flush=True)


def find_chromium():
    """Returns its path; has it installed by the function with which all scripts install."""
    if not shutil.which("chromium"):
        subprocess.run(
            ["bash", "-c", '. "$1" && install_package chromium', "-",
             ROOT / "scripts" / "prerequisites"], check=True, stdout=subprocess.DEVNULL)
    return shutil.which("chromium") or sys.exit("error: chromium is missing")


def start_again_with_tools(folder):
    """Runs this program once more, by a Python that has the tools. Returns its status."""
    tools = pathlib.Path(folder) / "tools"
    subprocess.run([sys.executable, "-m", "venv", tools], check=True)
    subprocess.run(
        [tools / "bin" / "python3", "-m", "pip", "install", "-q", "--disable-pip-version-check",
         *TOOLS], check=True)
    child = subprocess.Popen(
        [tools / "bin" / "python3", *sys.argv], env=os.environ | {"HOLDFAST_PAGES_TOOLS": folder})
    signal.signal(signal.SIGTERM, lambda *_: child.terminate())
    # A terminal interrupts both, and the cluster has to end before its folder goes.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    return child.wait()


def try_pages(folder, options):
    sys.path.insert(0, str(PARTS))
    from playwright.sync_api import sync_playwright
    from cluster import Cluster

    chromium = find_chromium()
    names = sorted(path.stem for path in PARTS.glob("try_*.py"))
    if options.only:
        names = [f"try_{options.only}"]
    step("a cluster")
    cluster = Cluster(ROOT, pathlib.Path(folder) / "cluster", options.base_port, options.origin)
    try:
        cluster.do("up")
        with sync_playwright() as playwright:
            # The scanner's checks need a camera, and an address that Chromium takes for insecure.
            flags = ["--use-fake-device-for-media-stream",
                     f"--use-file-for-fake-video-capture={folder}/camera.y4m",
                     "--host-resolver-rules=MAP plain.test 127.0.0.1", "--no-proxy-server"]
            # Root has no sandbox for its processes.
            flags += ["--no-sandbox"] if os.geteuid() == 0 else []
            browser = playwright.chromium.launch(executable_path=chromium, args=flags)
            for name in names:
                step(name.removeprefix("try_"))
                importlib.import_module(name).run(browser, cluster)
            browser.close()
    finally:
        cluster.end()


def main():
    if {"--help", "-h"} & set(sys.argv):
        sys.exit(print(__doc__))
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--base-port", type=int, default=8700)
    parser.add_argument("--origin")
    parser.add_argument("--only")
    options = parser.parse_args()
    folder = os.environ.get("HOLDFAST_PAGES_TOOLS")
    if not folder:
        with tempfile.TemporaryDirectory(prefix="holdfast-pages.") as folder:
            sys.exit(start_again_with_tools(folder))
    # So that the cluster ends, too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try_pages(folder, options)
    step("all checks passed")


main()
