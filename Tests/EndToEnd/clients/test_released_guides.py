"""The programs of the last release's three guides, with that release's clients, on today's nodes.

Nothing in them changes but the ports."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys

import pytest
import requests
from cluster import PATIENCE_SECONDS, wait_until
from commands import PROGRAMS, require, run, running
from holdfast import Client
from ports import free_port

pytestmark = pytest.mark.slow


@pytest.fixture
def blocks(release):
    def read(guide, language, ports=None):
        text = (release / "Sources/Documentation/Guides" / guide).read_text()
        text = re.sub(r"\b\d{4}\b", lambda found: str((ports or {}).get(found[0], found[0])), text)
        return re.findall(f"```{language}\n(.*?)```", text, re.S)

    return read


@pytest.fixture
def clone(release, tmp_path):
    """The release's clients, and today's programs where `scripts/cluster up` links them."""
    shutil.copytree(release / "Sources/Clients", tmp_path / "Sources/Clients")
    (tmp_path / ".holdfast").mkdir()
    for name in ("holdfast", "holdfast-stand-in"):
        (tmp_path / ".holdfast" / name).symlink_to(PROGRAMS / name)
    return tmp_path


def test_first_sale(blocks, cluster, clone):
    ports = {f"810{n}": url.rpartition(":")[2] for n, url in enumerate(cluster.nodes, 1)}
    (clone / "sell.py").write_text("".join(blocks("FirstSale.md", "python", ports)))
    shutil.copy(cluster.folder / "admin-key", clone / ".holdfast")
    # Each `print` has its output as a comment.
    printed = re.findall(r"(?m)^print\(.*# (.*)", (clone / "sell.py").read_text())
    assert printed and run(sys.executable, "sell.py", cwd=clone).splitlines() == printed


def test_own_shop(blocks, clone):
    ports = {name: free_port() for name in ("5000", "8101", "8901")}
    dev, show, stripe, flask, night = blocks("OwnShop.md", "sh", ports)
    shop, browser = f"http://localhost:{ports['5000']}", requests.Session()

    def see(path, form=None):
        """Follows redirects, also to Stripe's page."""
        url = path if "//" in path else shop + path
        page = browser.request("POST" if form else "GET", url, data=form, timeout=PATIENCE_SECONDS)
        assert page.ok, page.text
        return page

    def is_open():
        with contextlib.suppress(requests.ConnectionError):
            return see("/").ok

    with contextlib.ExitStack() as stack:
        # The later blocks run in the terminals of earlier ones.
        for commands, errors in [(f"{dev.strip()} --port {ports['8101']}", None),
                                 (show.partition("printf")[0] + stripe, subprocess.STDOUT)]:
            program = stack.enter_context(running(
                "bash", "-ec", commands, stdout=subprocess.PIPE, stderr=errors, cwd=clone))
            assert json.loads(program.stdout.readline())
        run("bash", "-ec", show, cwd=clone)
        stack.enter_context(running("bash", "-ec", flask, cwd=clone))
        wait_until(is_open, "the shop")

        [event] = re.findall(r'href="(/events/\w+)"', see("/login", {"customer": "17"}).text)
        see(event)
        checkout = see(event, {"key": "a", "seat": ["Stalls-A-1", "Stalls-A-2"]}).url
        see(f"{checkout}/seats", {"key": "b", "remove": "Stalls-A-2"})
        tickets = see(see(checkout, {"amount": 4500}).url, {"payment_method": "pm_card_visa"})
        assert "is confirmed" in tickets.text
        wait_until(lambda: "is confirmed" in see("/").text, "Holdfast's webhook")

        key = (clone / ".holdfast-shop/admin-key").read_text().strip()
        admin = Client([f"http://127.0.0.1:{ports['8101']}"], key)
        assert admin.cancel(tickets.url.rpartition("/")[2])["refund_owed"] == 4500
        wait_until(lambda: not admin.owed_refunds(), "the shop's refund")
        assert run("bash", "-ec", flask.partition("flask run")[0] + night, cwd=clone) == ""


def run_tests(blocks, clone, *command, **variables):
    export = blocks("TestYourShop.md", "sh")[0]
    return run("bash", "-ec", export + 'exec "$@"', "-", *command, cwd=clone,
               env=os.environ | variables)


def test_test_your_shop_with_pytest(blocks, clone):
    for name, block in zip(["conftest.py", "test_shop.py"], blocks("TestYourShop.md", "python"),
                           strict=True):
        (clone / name).write_text(block)
    assert "3 passed" in run_tests(
        blocks, clone, sys.executable, "-m", "pytest", "--disable-plugin-autoload", "test_shop.py",
        PYTHONPATH="Sources/Clients/python")


def test_test_your_shop_with_node(blocks, clone):
    package = shutil.copytree(clone / "Sources/Clients/typescript",
                              clone / "node_modules/holdfast-client")
    require("node", "nodejs")
    run(require("tsc", "node-typescript"), cwd=package,
        env=os.environ | {"NODE_PATH": "/usr/share/nodejs"})
    [program] = blocks("TestYourShop.md", "js")
    (clone / "shop.test.mjs").write_text(program)
    assert "pass 1\n" in run_tests(blocks, clone, "node", "--test")
