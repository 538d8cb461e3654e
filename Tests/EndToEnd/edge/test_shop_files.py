"""Runs the node, the payment program and nginx with the files of `holdfast new-cluster --shop`.

Only their ports and folders differ. package/test_one_machine.py also installs them."""

import gzip
import json
import os

import pytest
from client import Client
from cluster import ROOT, wait_until
from commands import HOLDFAST, attempt, run, running
from shop_files import SHOP, STRIPE, TRIAL, Shop, arguments


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("shop")


@pytest.fixture(scope="module")
def port(folder):
    shop = Shop(folder, *TRIAL, "--smtp", "me@example.org@smtp.example.org")
    with shop.running_nginx(), shop.running_node():
        yield shop.port


def test_the_pages_and_all_their_files_are_public(port):
    pages = [ROOT / "Sources/Web" / name for name in os.listdir(ROOT / "Sources/Web")]
    pages = [page for page in pages if page.is_dir() and page.name not in ("CPages", "operator")]
    files = [file for page in pages for file in page.iterdir() if file.suffix in (".js", ".css")]
    client = Client(port)
    for path in ["/", "/organize", "/door", *(f"/pages/{f.parent.name}/{f.name}" for f in files)]:
        assert client.call("GET", path)[0] == 200, path
    settings = client.call("GET", "/pages/common/settings.js")[2].decode()
    assert "isOpenSale = true" in settings and "sendsMail = true" in settings
    page = client.call("GET", "/", Accept_Encoding="gzip")
    assert "127.0.0.1" not in page[1]["Content-Security-Policy"]
    assert gzip.decompress(page[2]).lower().startswith(b"<!doctype html>")


@pytest.mark.parametrize(
    "path", ["/operate", "/pages/operator/app.js", "/metrics", "/cluster/status", "/webhooks"]
)
def test_internal_paths_are_hidden_even_from_loopback(port, path):
    assert Client(port).call("GET", path)[0] == 404


def test_only_an_admin_makes_and_revokes_keys(folder, port):
    admin = {"Authorization": "Bearer " + (folder / "shop/admin-key").read_text().strip()}
    client, door = Client(port), {"name": "door", "role": "door"}
    assert client.call("POST", "/keys", door)[0] == 401
    key = json.loads(client.call("POST", "/keys", door, **admin)[2])
    assert client.call("DELETE", f"/keys/{key['key_id']}", **admin)[0] == 204


def test_nginx_serves_the_operators_pictures_and_decoder(folder, port):
    client = Client(port)
    assert client.call("GET", "/pages/door/jsQR.js")[0] == 404
    (folder / "jsQR.js").write_text("// decoder")
    (folder / "holdfast/pictures").mkdir(parents=True)
    (folder / "holdfast/pictures/logo.svg").write_text("<svg/>")
    _, headers, body = client.call("GET", "/pages/door/jsQR.js")
    assert (headers["Content-Type"], body) == ("text/javascript", b"// decoder")
    _, headers, body = client.call("GET", "/pictures/logo.svg")
    assert (headers["Content-Type"], body) == ("image/svg+xml", b"<svg/>")
    assert "sandbox" in headers["Content-Security-Policy"]
    assert [client.call("GET", f"/pictures/{name}")[0] for name in ("", "none.png")] == [404, 404]


@pytest.mark.parametrize(
    ("service", "file"), [("holdfast-mail", "cursor"), ("holdfast-backup", "*.tar")]
)
def test_mail_and_the_backup_start_with_their_settings(folder, port, service, file):
    (state := folder / service).mkdir()
    command = [HOLDFAST, service.removeprefix("holdfast-"), *arguments(folder, service)]
    if service == "holdfast-mail":
        command = [word if word != "/usr/bin/msmtp" else "/bin/true" for word in command]
        command += ["--key-file", folder / "shop/etc/holdfast-mail/key"]
        command += ["--cursor-file", state / "cursor"]
    with running(*command):
        wait_until(lambda: list(state.rglob(file)), f"the first file of {service}")


def test_a_shop_with_stripe_has_a_form_a_way_back_and_webhooks(tmp_path):
    run(*Shop(tmp_path, *STRIPE).nginx, "-t")
    settings = " ".join(arguments(tmp_path, "holdfast-payments"))
    assert "--return-url https://tickets.example.org/ --publishable-key pk_live_1" in settings
    assert "= /webhooks" in (tmp_path / "shop/etc/nginx/sites-available/holdfast").read_text()
    assert '"sends_mail": false' in (tmp_path / "shop/etc/holdfast/node.json").read_text()


@pytest.mark.parametrize(
    ("account", "lines"),
    [
        ("a@b.org@smtp.b.org", {"user a@b.org", "host smtp.b.org", "port 587", "tls on"}),
        ("a@smtp.b.org:465", {"user a", "tls on", "tls_starttls off"}),
        ("a@localhost:25", {"auth on", "tls on"}),
        ("localhost:25", {"port 25", "tls off"}),
    ],
)
def test_the_mail_account_uses_tls_unless_it_is_local_and_has_no_login(tmp_path, account, lines):
    run(HOLDFAST, "new-cluster", *TRIAL, "--smtp", account, "--dir", tmp_path / "shop")
    assert lines <= set((tmp_path / "shop/etc/holdfast-mail/msmtprc").read_text().splitlines())


@pytest.mark.parametrize(
    "options",
    [
        SHOP,
        [*SHOP, "--payments", "stripe"],
        [*SHOP, "--payments", "stripe", "--publishable-key", "sk_live_1"],
        [*TRIAL, "--node", "127.0.0.1"],
        [*TRIAL, "--from", "a@example.org"],
        [*TRIAL, "--smtp", "me@"],
        [*TRIAL, "--smtp", "localhost", "--from", "Globe"],
        [*TRIAL, "--smtp", "localhost", "--from", 'The "Globe" <a@example.org>'],
        ["--node", "127.0.0.1", "--smtp", "localhost"],
        *(
            ["--payments", "simulated", "--shop", name]
            for name in ("https://example.org", "example.org;", "tickets", "127.0.0.1", "a..org")
        ),
    ],
    ids=" ".join,
)
def test_wrong_options_are_refused_before_anything_is_written(tmp_path, options):
    assert attempt(HOLDFAST, "new-cluster", *options, "--dir", tmp_path / "shop").returncode == 2
    assert not (tmp_path / "shop").exists()
