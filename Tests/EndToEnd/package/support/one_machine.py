"""Helpers that follow OneMachine.md on a Debian, and use its shop through nginx."""

import contextlib
import datetime
import json
import re
import shlex
import sys

from cluster import ROOT, wait_until
from commands import PROGRAMS, running
from debian_machine import PARTS, boot

GUIDE = (ROOT / "Sources/Documentation/Operations/OneMachine.md").read_text()
BLOCKS = re.findall(r"```sh\n(.*?)```", GUIDE, re.DOTALL)
*APT, NEW_CLUSTER, INSTALL = BLOCKS[0].replace("\\\n", "").splitlines()
DOMAIN = "tickets.example.org"
URL = f"https://{DOMAIN}"
MAIL_PASSWORD = "a $ecret with \\ in it"
OWN_CERTIFICATE = "--certificate certificate.pem --certificate-key key.pem"
WITH_STAND_IN = f"""{NEW_CLUSTER}
    sed -i 's|"$| --provider-url http://127.0.0.1:8901"|' shop/etc/holdfast-payments/settings"""
HALL = {
    "name": "Globe",
    "sections": [{"id": "S", "name": "S", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}],
}


@contextlib.contextmanager
def switched_on(root):
    """It trusts /root/certificate.pem, and its mail arrives in /root."""
    with boot(root) as machine:
        names = f"DNS:{DOMAIN},DNS:smtp.example.org,DNS:localhost"
        machine.run(f"""[ ! -e key.pem ] || exit 0
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -out certificate.pem \
                -keyout key.pem -addext subjectAltName={names}
            cat certificate.pem >>/etc/ssl/certs/ca-certificates.crt
            systemctl start nginx""")
        home = root / "root"
        (home / "stripe-key").write_text("sk_live_1\n")
        (home / "stripe-hook").write_text("whsec_1\n")
        stripe = [PROGRAMS / "holdfast-stand-in", "stripe", "--listen", "127.0.0.1:8901"]
        stripe += ["--dir", root.parent / "stripe", "--key-file", home / "stripe-key"]
        stripe += ["--webhook-url", "http://127.0.0.1:10100/webhooks"]
        stripe += ["--webhook-secret-file", home / "stripe-hook"]
        mail = [sys.executable, PARTS / "mail_provider.py", home]
        with (
            running(*machine.network, *stripe),
            running(*machine.network, *mail, "office@example.org", MAIL_PASSWORD),
        ):
            probe = ": </dev/tcp/127.0.0.1/587 </dev/tcp/127.0.0.1/8901"
            wait_until(lambda: machine.attempt(probe).returncode == 0, "the providers")
            yield machine


def call(machine, path, body=None, as_admin=False, options="--fail-with-body"):
    """Calls the shop's public address with curl, which checks the certificate."""
    words = f"curl -sS {options} {URL}{path}"
    if as_admin:
        words += ' -H "Authorization: Bearer $(cat shop/admin-key)" -H "Idempotency-Key: first"'
    if body:
        words += f" --json {shlex.quote(json.dumps(body))}"
    return json.loads(machine.run(words))


def status(machine, path):
    return int(machine.run(f"curl -sS -o /dev/null -w '%{{http_code}}' {URL}{path}"))


def put_on_sale(ask):
    starts = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=30)
    show = {"name": "Tempest", "starts_at": f"{starts:%Y-%m-%dT%H:%M:%SZ}", "currency": "EUR"}
    show |= {"venue_id": ask("/venues", HALL)["venue_id"], "prices": {"*": 2400}}
    return ask("/events", show)["event_id"]


def pay_by_card(machine, event, seat):
    """Returns the order's id."""
    hold = {"client_reservation_id": str(seat), "user_id": "ada", "seat_ids": [f"S-A-{seat}"]}
    hold["holder"] = {"email": f"buyer{seat}@example.org"}
    path = f"/reservations/{call(machine, f'/events/{event}/reservations', hold)['hold_id']}/commit"
    payment = {"payment_token": "pm_card_visa", "idempotency_key": str(seat)}
    wait_until(lambda: call(machine, path, payment)["status"] == "confirmed", "the payment")
    return call(machine, path, payment)["order_id"]
