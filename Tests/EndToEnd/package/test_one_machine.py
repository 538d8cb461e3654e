"""Follows OneMachine.md on an empty Debian, and uses the shop through nginx.

HOLDFAST_PACKAGE names a package that is already built, or its folder. The certificate authority,
the mail provider and Stripe are stand-ins in the machine's own network."""

import json
import re
import shlex

import pytest
from cluster import wait_until
from commands import require, run
from one_machine import (
    APT,
    BLOCKS,
    DOMAIN,
    INSTALL,
    MAIL_PASSWORD,
    NEW_CLUSTER,
    OWN_CERTIFICATE,
    URL,
    WITH_STAND_IN,
    call,
    pay_by_card,
    put_on_sale,
    status,
    switched_on,
)
from playwright.sync_api import sync_playwright

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]

SIMULATED = re.sub(r"stripe --publishable-key \S+", "simulated", NEW_CLUSTER)
SERVICES = "holdfast holdfast-payments holdfast-mail holdfast-backup nginx"


@pytest.fixture
def machine(debian, tmp_path):
    run("cp", "-a", debian, tmp_path / "debian")
    with switched_on(tmp_path / "debian") as machine:
        yield machine


@pytest.fixture
def browser(machine, tmp_path):
    """Runs in the machine's network."""
    chromium = require("chromium-headless-shell", "chromium-headless-shell")
    launcher = tmp_path / "chromium"
    launcher.write_text(f'#!/bin/sh\nexec {shlex.join([*machine.network, chromium])} "$@"\n')
    launcher.chmod(0o755)
    public_key = machine.run(
        "openssl pkey -in key.pem -pubout -outform der | openssl dgst -sha256 -binary | base64"
    )
    flags = ["--no-sandbox", "--no-proxy-server", "--disable-gpu"]
    flags += [f"--host-resolver-rules=MAP {DOMAIN} 127.0.0.1"]
    flags += [f"--ignore-certificate-errors-spki-list={public_key.strip()}"]
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=launcher, args=flags)


def open_page(browser, path, faults):
    """Notes in `faults` what throws, and what the edge hides from the page."""

    def note(response):
        # The node's own refusals have a `detail`. The QR decoder is optional.
        if response.status == 404 and not response.url.endswith(("/jsQR.js", "/favicon.ico")):
            if "detail" not in response.json():
                faults.append(response.url)
        elif response.status >= 500:
            faults.append(f"{response.status} {response.url}")

    page = browser.new_page()
    page.set_default_timeout(60_000)
    page.on("response", note)
    page.on("pageerror", lambda error: faults.append(str(error)))
    page.goto(URL + path)
    return page


def asker(page, key):
    """Makes the organizer's calls from within the page."""
    script = """async ([path, body, key]) => {
      const answer = await fetch(path, { method: body ? "POST" : "GET",
        body: body && JSON.stringify(body), headers: { Authorization: `Bearer ${key}`,
          "Content-Type": "application/json", "Idempotency-Key": crypto.randomUUID() } });
      if (!answer.ok) throw new Error(await answer.text());
      return answer.json();
    }"""
    return lambda path, body=None: page.evaluate(script, [path, body, key])


def buy(page):
    """Returns the order's id."""
    page.get_by_role("link", name="Tempest").first.click()
    page.locator("#find").click()
    page.locator("input[autocomplete=name]").fill("Ada Byron")
    page.locator("input[inputmode=email]:visible").fill("ada@example.org")
    page.locator("#pay").click()
    page.wait_for_url(re.compile("#order/"))
    return page.url.split("#order/")[1].split("/")[0]


def look_at_every_tab(office, event):
    office.goto(f"{URL}/organize#show/{event}")
    office.reload()
    office.get_by_text("Ada Byron").first.wait_for()
    tabs = office.locator(f'a[href^="#show/{event}/"]')
    with office.expect_response(lambda one: "/keys" in one.url and one.ok):
        for address in set(tabs.evaluate_all("all => all.map((link) => link.href)")):
            office.goto(address)
            office.locator(f'a[aria-current][href$="{address.split("#")[1]}"]').wait_for()
            office.wait_for_timeout(500)


def scan(door, code):
    door.locator("#code, button.main").first.wait_for()
    if not door.locator("#code").count():
        door.locator("button.main").click()
    door.locator("#code").fill(code)
    with door.expect_response(lambda one: one.request.method == "POST" and one.ok):
        door.locator("#code").press("Enter")


def test_a_shop_with_its_own_certificate_sells_mails_and_admits(machine, browser):
    assert len(APT) + 2 <= 5
    machine.run(f"{SIMULATED}; {INSTALL} {OWN_CERTIFICATE}", typed=MAIL_PASSWORD + "\n")
    assert call(machine, "/shop")["email_required"]
    assert len(list(machine.root.glob("root/*.own"))) == 1
    faults = []

    key = machine.run("cat shop/admin-key").strip()
    office = open_page(browser, "/organize", faults)
    office.locator("input[type=password]").fill(key)
    office.keyboard.press("Enter")
    office.locator("input[type=password]").wait_for(state="detached")
    ask = asker(office, key)
    event = put_on_sale(ask)

    order = buy(open_page(browser, "/", faults))
    look_at_every_tab(office, event)
    door_key = ask("/keys", {"name": "door", "role": "door"})["key"]
    code = ask(f"/orders/{order}")["tickets"][0]["code"]
    scan(open_page(browser, f"/door#event={event}&key={door_key}", faults), code)
    assert ask(f"/events/{event}/admissions")["admitted"] == 1
    assert not faults

    message = wait_until(lambda: list(machine.root.glob("root/*.eml")), "mail")[0].read_text()
    assert "Globe Theatre" in message and "ada@example.org" in message and "image/png" in message
    machine.run(f"systemctl is-enabled {SERVICES}; holdfast verify /var/lib/holdfast-backup")
    assert not machine.run("find /etc/holdfast*/ -type f -perm -o=r")
    # The second field has the address and the port. 0A means listening.
    rows = [line.split() for line in machine.run("cat /proc/net/tcp*").splitlines()]
    public = {row[1] for row in rows if row[3] == "0A" and not row[1].startswith("0100007F:")}
    assert {int(address[-4:], 16) for address in public} == {80, 443}

    # As after an upgrade.
    machine.run(f"echo '# mine' >>/etc/holdfast-backup/settings; {INSTALL}")
    machine.run("grep -q mine /etc/holdfast-backup/settings")
    assert call(machine, f"/orders/{order}")["status"] == "confirmed"
    other = machine.attempt(f"{SIMULATED} --dir other; holdfast-install other")
    assert other.returncode == 1 and "another cluster" in other.stdout

    purge, remove = BLOCKS[-1].splitlines()
    machine.run(f"{purge}; nginx -t; [ ! -L /etc/msmtprc ]; {remove}")
    machine.run("ls /var/backups/holdfast-*/{holdfast-backup/*.tar,holdfast/identity,shop}")
    machine.run(f"dpkg -i holdfast_*.deb; {SIMULATED}")
    machine.run(f"{INSTALL} {OWN_CERTIFICATE}", typed=MAIL_PASSWORD + "\n")
    assert call(machine, "/events")["data"] == []


def test_a_shop_that_takes_the_money_itself_runs_no_payment_program(machine):
    own = "holdfast new-cluster --shop tickets.example.org --dir shop --payments own"
    output = machine.run(f"{own} --webhooks http://127.0.0.1:5000; {INSTALL} {OWN_CERTIFICATE}")
    assert "is open" in output and "payment" not in output
    assert machine.attempt("systemctl is-enabled holdfast-payments").returncode == 1
    machine.run("systemctl is-enabled holdfast-webhooks; systemctl is-active holdfast-webhooks")
    assert call(machine, "/payment-form") == {"provider": "own"}
    assert status(machine, "/health") == 200
    machine.run("holdfast new-cluster --node 10.0.0.1 --payments own --domain example.org")
    edge = machine.attempt("holdfast-install holdfast-cluster/edge")
    assert edge.returncode == 1 and "belongs to something else" in edge.stdout


def start_authority(machine):
    """Returns certbot's arguments for it. It checks the challenge at nginx's port 80."""
    settings = {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000"}
    settings |= {"certificate": "/root/certificate.pem", "privateKey": "/root/key.pem"}
    settings |= {"httpPort": 80, "tlsPort": 443}
    (machine.root / "root/pebble.json").write_text(json.dumps({"pebble": settings}))
    machine.run("""
        systemd-run -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 \
            pebble -config /root/pebble.json
        curl -fsS --retry 30 --retry-delay 1 --retry-all-errors -o authority.pem \
            https://localhost:15000/roots/0
        cat authority.pem >>/etc/ssl/certs/ca-certificates.crt""")
    return "--server https://localhost:14000/dir -n --agree-tos -m office@example.org"


def test_a_shop_with_certbot_and_stripe_takes_a_payment_and_renews_its_certificate(machine):
    machine.run(WITH_STAND_IN)
    install = f"{INSTALL} -- {start_authority(machine)}"
    interrupted = machine.attempt(install, typed="sk_live_1\n")
    assert interrupted.returncode == 1 and "provider-secret" in interrupted.stdout
    machine.run(install, typed=f"whsec_1\n{MAIL_PASSWORD}\n")

    pay_by_card(machine, put_on_sale(lambda *words: call(machine, *words, as_admin=True)), 1)
    assert "pk_live_YOURS" in str(call(machine, "/payment-form"))
    # The payment program itself refuses a notice without a signature.
    machine.attempt(f"curl -sS {URL}/webhooks --json {{}}")
    metrics = machine.run("curl -fsS http://127.0.0.1:10100/metrics")
    assert re.search(r'webhooks_total\{[^}]*"forged"[^}]*\} 1', metrics)

    def served():
        return machine.run(
            f"openssl s_client -connect {DOMAIN}:443 </dev/null 2>&1 | openssl x509 -noout -serial"
        )

    before = served()
    machine.run("systemctl is-enabled certbot.timer")
    machine.run("certbot renew --force-renewal --no-random-sleep-on-renew")
    wait_until(lambda: served() != before, "the new certificate")
    assert status(machine, "/") == 200
