"""The fixture that the tests of the mail's delivery share."""

import socket

import pytest
from aiosmtpd.controller import Controller
from commands import require
from mail_server import Post


@pytest.fixture
def post(cluster, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    (tmp_path / "sendmail").write_text(
        f"#!/bin/sh\nexec {require('msmtp', 'msmtp')} --host=127.0.0.1 --port={port} "
        '--read-envelope-from "$@"\n')
    (tmp_path / "sendmail").chmod(0o755)
    post = Post(cluster, tmp_path, port)
    server = Controller(post, "127.0.0.1", port, ready_timeout=120,
                        authenticator=post.log_in, auth_require_tls=False)
    server.start()
    yield post
    server.stop()
