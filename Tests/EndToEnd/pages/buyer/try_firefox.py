"""A purchase in Debian's Firefox. Playwright controls only its own build of Firefox, so this speaks
Marionette, which is WebDriver's commands over a socket."""

import contextlib
import json
import socket
import subprocess

import pytest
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


@pytest.mark.slow
def test_a_ticket_can_be_bought_in_firefox(start_cluster, tmp_path):
    shop = start_cluster(
        node_count=1, environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})
    with firefox(tmp_path) as send:
        def find(selector):
            using = "xpath" if selector.startswith("//") else "css selector"
            (element,) = send("FindElement", using=using, value=selector).values()
            return element

        send("Navigate", url=shop.url)
        send("ElementClick", id=find("a.date"))
        find("canvas.whole")
        send("ElementClick", id=find("#find"))
        send("ElementClick", id=find("#type-1 [value=child]"))
        pay = find("//button[. = 'Pay €67']")
        send("ElementSendKeys", id=find(".basket [inputmode=email]"), text="ann@example.org")
        find("#tok_visa")
        send("ElementClick", id=pay)
        find(".ticket + .ticket .qr")
        send("ExecuteScript", script="return navigator.serviceWorker.ready.then(() => true)")
        (order,) = shop.ask("GET", f"/events/{shop.demo_event}/orders")["data"]
        assert (order["amount"], order["holder"]["email"]) == (6700, "ann@example.org")
        shop.do("down")
        # Marionette's `Refresh` is a forced reload, which passes the service worker by.
        for url in ("about:blank", f"{shop.url}/#order/{order['order_id']}"):
            send("Navigate", url=url)
        find(".ticket + .ticket .qr")
