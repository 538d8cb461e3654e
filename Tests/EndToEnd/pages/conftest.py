"""Uses the web pages as people do, in Debian's headless Chromium, which Playwright controls."""

import os

import pytest
from commands import require
from playwright.sync_api import expect, sync_playwright
from visit import PATIENCE_MS


@pytest.fixture(scope="module")
def cluster(request, start_cluster):
    """One node is cheaper and holds no elections. A file that needs more sets NODE_COUNT."""
    return start_cluster(node_count=getattr(request.module, "NODE_COUNT", 1))


@pytest.fixture(scope="session")
def camera(tmp_path_factory):
    """The film that the browser's camera shows."""
    return tmp_path_factory.mktemp("camera") / "camera.y4m"


@pytest.fixture(scope="session")
def browser(camera):
    chromium = require("chromium-headless-shell", "chromium-headless-shell")
    expect.set_options(timeout=PATIENCE_MS)
    with sync_playwright() as playwright:
        # The scanner's checks need a camera, and an address that Chromium takes for insecure.
        flags = ["--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream",
                 f"--use-file-for-fake-video-capture={camera}",
                 "--host-resolver-rules=MAP plain.test 127.0.0.1", "--no-proxy-server",
                 "--disable-gpu"]
        # Root has no sandbox for its processes.
        flags += ["--no-sandbox"] if os.geteuid() == 0 else []
        browser = playwright.chromium.launch(executable_path=chromium, args=flags)
        yield browser
        browser.close()


@pytest.fixture(scope="module")
def demo(start_cluster):
    environment = {"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"}
    return start_cluster(node_count=1, environment=environment)
