"""The installer's step for the QR decoder, with a mirror on loopback."""

import functools
import hashlib
import http.server
import os
import threading
from pathlib import Path

import pytest
from commands import run

STEP = Path(__file__).parents[3] / "scripts/parts/package/install-decoder"
SCRIPT = b"window.jsQR = () => null;"


@pytest.fixture
def target(tmp_path):
    return tmp_path / "share/jsQR.js"


@pytest.fixture
def install(tmp_path, target):
    def fetch(name, pinned=None):
        pin = f"decoder_sha256={hashlib.sha256(pinned).hexdigest()};" if pinned else ""
        url = f"http://127.0.0.1:{mirror.server_port}/{name}"
        commands = f'umask 077; . "$0"; decoder=$1; {pin} set_up_decoder 2>&1'
        return run("bash", "-euc", commands, STEP, target,
                   env={"PATH": os.environ["PATH"], "HOLDFAST_DECODER_URL": url})

    (tmp_path / "served.js").write_bytes(SCRIPT)
    files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.HTTPServer(("127.0.0.1", 0), files) as mirror:
        threading.Thread(target=mirror.serve_forever, args=[0.01]).start()
        yield fetch
        mirror.shutdown()


def test_the_pinned_decoder_is_installed_once_and_nginx_can_read_it(install, target):
    assert install("served.js", SCRIPT) == install("gone.js", SCRIPT) == ""
    assert target.read_bytes() == SCRIPT
    assert [path.stat().st_mode & 0o777 for path in (target, target.parent)] == [0o644, 0o755]


@pytest.mark.parametrize(("name", "reason"), [("served.js", "checksum"), ("gone.js", "downloaded")])
def test_a_wrong_or_missing_decoder_leaves_only_advice(install, target, name, reason):
    advice = install(name)
    assert reason in advice
    assert f"as {target}" in advice
    assert not target.parent.exists()


def test_an_operators_own_decoder_is_kept(install, target):
    target.parent.mkdir()
    target.write_text("mine")
    assert "isn't jsQR 1.4.0" in install("served.js", SCRIPT)
    assert target.read_text() == "mine"
