"""A helper that controls Debian's Firefox through Marionette, its remote protocol."""

import contextlib
import json
import socket
import subprocess

from cluster import wait_until
from commands import require, running
from ports import free_port
from visit import PATIENCE_MS


@contextlib.contextmanager
def firefox(profile):
    """Gives a function that sends one command, and returns its value."""
    port = free_port()
    (profile / "user.js").write_text(f'user_pref("marionette.port", {port});\n')

    def connect():
        with contextlib.suppress(ConnectionError):
            return socket.create_connection(("127.0.0.1", port))

    with (running(require("firefox-esr", "firefox-esr"), "--headless", "--marionette",
                  "--profile", profile, stderr=subprocess.DEVNULL),
          wait_until(connect, "Firefox") as connection, connection.makefile("rb") as answers):
        def read():
            length = b"".join(iter(lambda: answers.read(1) or b":", b":"))
            return json.loads(answers.read(int(length)))

        def send(command, **parameters):
            message = json.dumps([0, 1, f"WebDriver:{command}", parameters]).encode()
            connection.sendall(b"%d:%b" % (len(message), message))
            _, _, error, result = read()
            assert not error, (command, parameters, error)
            return result.get("value")

        read()
        send("NewSession", timeouts={"implicit": PATIENCE_MS})
        yield send
