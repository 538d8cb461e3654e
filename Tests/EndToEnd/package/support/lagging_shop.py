"""The example shop on the shop's server of a site, with Stripe's stand-in and its buyers."""

import contextlib
import ctypes
import itertools
import json
import os
import shutil
import sqlite3
import ssl
import subprocess
import sys
import threading
import uuid
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import requests
from cluster import ROOT, wait_until
from commands import run, running
from example_site import stand_in, stripes_export
from three_machines import Network

SHOP_URL = "http://127.0.0.1:5000"


@contextlib.contextmanager
def inside(network: Network) -> Iterator[None]:
    """Moves this thread, and all that it starts, to the network of the shop's server."""

    def enter(namespace: int) -> None:
        assert ctypes.CDLL(None).setns(namespace, 0) == 0

    network.configure("link set lo up")
    with open("/proc/thread-self/ns/net") as own, open(f"/proc/{network.shop[2]}/ns/net") as other:
        enter(other.fileno())
        try:
            yield
        finally:
            enter(own.fileno())


class LaggingShop(contextlib.ExitStack):
    """While it `lags`, the webhooks of Holdfast and of Stripe get 503."""

    def __init__(self, network: Network, folder: Path) -> None:
        super().__init__()
        self.folder, self.lags, self.numbers = folder, False, itertools.count()
        # The seats that each buyer has chosen.
        self.choices: dict[str, list[str]] = {}
        home = network.roots[1] / "root"
        folder.mkdir()
        self.take_keys(home / "tickets")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(home / "certificate.pem", home / "key.pem")
        self.pass_webhooks_on(("10.0.0.9", 443), tls)
        self.pass_webhooks_on(("127.0.0.1", 5001))
        self.stripe_url = self.enter_context(stand_in(folder, "http://127.0.0.1:5001/stripe"))
        variables = {
            "PATH": os.environ["PATH"],
            "PYTHONPATH": ROOT / "Sources/Clients/python",
            "FLASK_APP": ROOT / "Sources/Clients/example/shop.py",
            "SHOP_FOLDER": folder,
            "SHOP_NODES": "https://tickets.example.org",
            "SHOP_URL": SHOP_URL,
            "SHOP_STRIPE_URL": self.stripe_url,
        }
        self.shell = [*network.shop, "env", "-i", "-C", folder]
        self.shell += [f"{name}={value}" for name, value in variables.items()]
        self.server = self.enter_context(contextlib.ExitStack())
        self.start()

    def pass_webhooks_on(self, address: tuple[str, int], tls: ssl.SSLContext | None = None) -> None:
        shop = self

        class Front(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body, status = self.rfile.read(int(self.headers["Content-Length"])), 503
                with contextlib.suppress(requests.ConnectionError):
                    if not shop.lags:
                        url, headers = SHOP_URL + self.path, dict(self.headers)
                        status = requests.post(url, body, headers=headers).status_code
                self.send_response(status)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        server = self.enter_context(ThreadingHTTPServer(address, Front))
        if tls:
            server.socket = tls.wrap_socket(
                server.socket, server_side=True, do_handshake_on_connect=False
            )
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.shutdown)

    def take_keys(self, tickets: Path) -> None:
        for name in ("shop-key", "seller-key", "hook-secret"):
            shutil.copy(tickets / name, self.folder)

    def start(self) -> None:
        log = self.server.enter_context((self.folder / "shop.log").open("a"))
        flask = [sys.executable, "-m", "flask", "run", "--port", 5000]
        self.server.enter_context(
            running(*self.shell, *flask, stdout=log, stderr=subprocess.STDOUT)
        )

        def answers() -> bool:
            with contextlib.suppress(requests.ConnectionError):
                return requests.get(SHOP_URL).ok
            return False

        wait_until(answers, "the shop")

    def stop(self) -> None:
        self.server.close()

    def type(self, command: str) -> None:
        run(*self.shell, "bash", "-ec", command)

    def check_out(self, show: str, browser: requests.Session | None = None) -> str:
        """A new buyer chooses one or two seats. Returns their page at Stripe."""
        number, browser = next(self.numbers), browser or requests.Session()
        places = range(2 * number, 2 * number + 1 + number % 2)
        seats = self.choices[f"u-{number}"] = [f"S-{one // 100}-{one % 100}" for one in places]

        def send(path: str, form: dict[str, Any]) -> str:
            return browser.post(SHOP_URL + path, form, allow_redirects=False).headers["Location"]

        send("/login", {"customer": f"u-{number}"})
        checkout = send(f"/events/{show}", {"key": uuid.uuid4().hex, "seat": seats})
        return send(checkout, {"amount": 4500 * len(seats)})

    def pay(self, page: str) -> requests.Response:
        assert page.startswith(self.stripe_url)
        return requests.post(page, {"payment_method": "pm_card_visa"}, allow_redirects=False)

    def buy(self, show: str, lands: bool = True) -> None:
        with requests.Session() as browser:
            landing_page = self.pay(self.check_out(show, browser)).headers["Location"]
            assert not lands or "is confirmed" in browser.get(landing_page).text

    def confirmed_count(self) -> int:
        """How many `order.confirmed` webhooks the shop has stored."""
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db", timeout=30)) as database:
            query = "SELECT count(*) FROM hooks WHERE body LIKE '%\"order.confirmed\"%'"
            return int(database.execute(query).fetchone()[0])

    def announced_codes(self, show: str) -> list[str]:
        """The tickets that those webhooks have."""
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db", timeout=30)) as database:
            hooks = [json.loads(body) for (body,) in database.execute("SELECT body FROM hooks")]
        orders = [hook["data"]["order"] for hook in hooks if hook["type"] == "order.confirmed"]
        tickets = [one for order in orders if order["event_id"] == show for one in order["tickets"]]
        return sorted({ticket["code"] for ticket in tickets})

    def charges(self) -> list[Any]:
        return list(requests.get(f"{self.stripe_url}/charges").json()["data"])

    def export(self) -> str:
        return str(stripes_export(self.stripe_url))
