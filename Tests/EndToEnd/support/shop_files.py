"""The files of `holdfast new-cluster --shop` and Debian's nginx.conf, with other ports and folders.

nginx has one worker, as on a machine with one core."""

import contextlib
import os
import re
import shlex
import ssl
import urllib.error
import urllib.request
import uuid

from calls import in_days
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import HOLDFAST, PROGRAMS, attempt, make_certificate, require, run, running
from holdfast import Client
from ports import free_port

SHOP = ["--shop", "tickets.example.org"]
TRIAL = [*SHOP, "--payments", "simulated"]
STRIPE = [*SHOP, "--payments", "stripe", "--publishable-key", "pk_live_1"]


def arguments(folder, service):
    settings = folder / f"shop/etc/{service}/settings"
    return shlex.split(run("sh", "-c", '. "$0" && printf %s "$ARGUMENTS"', settings))


class Shop:
    """`options` go to `new-cluster`. `files_max` is the machine's hard limit on open files."""

    def __init__(self, folder, *options, files_max=1500):
        require("nginx", "nginx")
        run(HOLDFAST, "new-cluster", "--dir", folder / "shop", *options)
        self.folder, self.etc = folder, folder / "shop/etc/nginx"
        self.port, self.plain_port, node_port = free_port(), free_port(), free_port()
        self.url, self.node = f"https://127.0.0.1:{self.port}", f"http://127.0.0.1:{node_port}"
        self.key = (folder / "shop/admin-key").read_text().strip()
        # The soft limit is systemd's.
        self.limited = ["prlimit", f"--nofile=1024:{files_max}"]
        if os.geteuid() == 0:
            self.limited += ["setpriv", "--bounding-set", "-sys_resource"]
        self.nginx = ["nginx", "-e", folder / "error.log", "-c", self.etc / "nginx.conf"]
        run("cp", "-r", ROOT / "cluster-configs/edge", folder)
        run("cp", "/etc/nginx/nginx.conf", "/etc/nginx/mime.types", self.etc)
        make_certificate(folder)
        self.move_ports_and_folders(node_port)
        (self.etc / "conf.d").mkdir()
        (self.etc / "conf.d/temporary.conf").write_text(
            f"client_body_temp_path {folder}/body; proxy_temp_path {folder}/proxy;"
        )
        (self.etc / "sites-enabled").mkdir()
        for site in self.etc.glob("sites-available/*"):
            (self.etc / "sites-enabled" / site.name).symlink_to(site)

    def move_ports_and_folders(self, node_port):
        folder = self.folder
        changes = {f"127.0.0.1:{old}": f"127.0.0.1:{free_port()}" for old in (8180, 9101, 10100)}
        changes |= {
            "127.0.0.1:8101": f"127.0.0.1:{node_port}",
            "listen 443": f"listen 127.0.0.1:{self.port}",
            "listen 80": f"listen 127.0.0.1:{self.plain_port}",
            "listen [::]": "# ",
            "user www-data;": "user root;" if os.geteuid() == 0 else "",
            "worker_processes auto": "worker_processes 1",
            "/run/nginx": f"{folder}/nginx",
            "/usr/share/holdfast/cluster-configs": str(folder),
            "/usr/local/share/holdfast": str(folder),
            "/etc/nginx/holdfast-certificate-key": f"{folder}/key",
            "/etc/nginx/holdfast-certificate": f"{folder}/certificate",
            "/etc/": f"{folder}/shop/etc/",
            "/var/www/": f"{folder}/",
            "/var/lib/holdfast-": f"{folder}/holdfast-",
            "/var/lib/holdfast": f"{folder}/data",
            "/var/log/nginx/": f"{folder}/",
            "/run/nginx-": f"{folder}/nginx-",
        }
        pattern = re.compile("|".join(map(re.escape, changes)))
        for file in [*folder.glob("shop/etc/**/*"), *folder.glob("edge/*.conf")]:
            if file.is_file():
                file.write_text(pattern.sub(lambda found: changes[found[0]], file.read_text()))

    def raise_limits(self, **options):
        script = ROOT / "cluster-configs/edge/raise-nginx-limits"
        return attempt(*self.limited, script, self.etc / "nginx.conf", **options)

    def fit_site(self, **options):
        script = ROOT / "cluster-configs/edge/fit-nginx-site"
        site = self.etc / "sites-enabled/holdfast"
        return attempt(script, site, self.etc / "nginx.conf", **options)

    def open(self, url):
        tls = ssl.create_default_context(cafile=self.folder / "certificate.pem")
        return urllib.request.urlopen(url, context=tls)

    def status(self, url):
        try:
            with self.open(url) as response:
                return response.status
        except OSError as error:
            return error.code if isinstance(error, urllib.error.HTTPError) else None

    @contextlib.contextmanager
    def running_nginx(self):
        with running(*self.limited, *self.nginx, "-g", "daemon off;") as master:
            wait_until(lambda: master.poll() or self.status(f"{self.url}/none"), "nginx")
            assert master.poll() is None
            yield master

    @contextlib.contextmanager
    def running_node(self, *payment_options):
        """Also runs the payment program."""
        config = self.folder / "shop/etc/holdfast/node.json"
        if not (self.folder / "data").exists():
            run(HOLDFAST, "init", "--new-cluster", "--config", config)
        payments = [PROGRAMS / "holdfast-payments", *arguments(self.folder, "holdfast-payments")]
        with running(*payments, *payment_options), running(HOLDFAST, "serve", "--config", config):
            wait_until(lambda: self.status(f"{self.node}/readyz") == 200, "the node")
            yield

    def ask(self, method, path, body=None):
        """Calls the node directly, as the administrator."""
        client = Client([self.node], self.key, timeout=PATIENCE_SECONDS)
        return client.call(method, path, body, key=uuid.uuid4().hex).json

    def make_event(self):
        """Its seats are S-A-1 to S-J-100."""
        rows = [{"id": row, "seats": {"from": 1, "to": 100}} for row in "ABCDEFGHIJ"]
        hall = {"name": "Globe", "sections": [{"id": "S", "name": "Stalls", "rows": rows}]}
        event = {"name": "Hamlet", "venue_id": self.ask("POST", "/venues", hall)["venue_id"]}
        event |= {"starts_at": in_days(30), "currency": "EUR", "prices": {"*": 1000}}
        return self.ask("POST", "/events", event)["event_id"]
