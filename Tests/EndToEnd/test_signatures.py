#!/usr/bin/env python3
"""Usage: scripts/check-signatures [--help]

Tests the stand-ins' signatures with the payment providers' own Python libraries. The libraries pay
at the stand-ins as a shop would, verify every webhook that follows, and sign one themselves. They
come from PyPI into a temporary folder. Everything listens on 127.0.0.1 only.

Exits with 0 if all checks pass."""

import http.server
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request

SECRET, FORMER = "whsec_current", "whsec_former"
KEY_ID, KEY_SECRET = "rzp_test_check", "key_secret"


class Receiver(http.server.BaseHTTPRequestHandler):
    """Takes webhooks and keeps them."""

    webhooks = []

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.webhooks.append((body, self.headers))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


def expect(condition, words):
    if not condition:
        sys.exit(f"error: {words}")
    print(f"ok: {words}")


def refuses(verify, *arguments):
    """Whether a verification fails as it should."""
    try:
        verify(*arguments)
    except Exception as error:
        return type(error).__name__ == "SignatureVerificationError"
    return False


def webhooks(count):
    """Waits for so many, and takes them."""
    deadline = time.monotonic() + 20
    while len(Receiver.webhooks) < count and time.monotonic() < deadline:
        time.sleep(0.05)
    taken = list(Receiver.webhooks)
    Receiver.webhooks.clear()
    expect(len(taken) == count, f"{count} webhooks have come")
    return taken


def start(program, provider, folder, url):
    """Starts a stand-in. Returns its process and address."""
    process = subprocess.Popen(
        [program, provider, "--listen", "127.0.0.1:0", "--dir", f"{folder}/{provider}",
         "--key-file", f"{folder}/{provider}.key", "--webhook-secret-file", f"{folder}/secret",
         "--webhook-url", url], stderr=subprocess.PIPE, text=True)
    return process, "http://" + json.loads(process.stderr.readline())["address"]


def check_stripe(program, folder, address):
    import stripe

    client = stripe.StripeClient("sk_test_check", base_addresses={"api": address})
    intent = client.v1.payment_intents.create(
        {"amount": 4500, "currency": "eur", "payment_method_types": ["card"]})
    paid = client.v1.payment_intents.confirm(intent.id, {"payment_method": "pm_card_visa"})
    expect(paid.status == "succeeded", "Stripe's library pays at the stand-in")
    client.v1.refunds.create({"payment_intent": intent.id, "amount": 100})
    for body, headers in webhooks(2):
        header = headers["Stripe-Signature"]
        for secret in (SECRET, FORMER):
            event = stripe.Webhook.construct_event(body, header, secret)
            expect(event.id.startswith("evt_"), f"Stripe's library accepts {event.type}")
        verify = stripe.Webhook.construct_event
        expect(refuses(verify, body + " ", header, SECRET), "and refuses another body")
        expect(refuses(verify, body, header, "whsec_other"), "and another secret")
    body = '{"id":"evt_1","name":"Čapek"}'
    theirs = stripe.WebhookSignature.generate_signature_header(body, SECRET, 1_800_000_000)
    ours = subprocess.run(
        [program, "sign", "stripe", "--time", "1800000000", "--webhook-secret-file",
         f"{folder}/one"], input=body, capture_output=True, text=True, check=True).stdout
    expect(ours.strip() == theirs, "Stripe's library signs as the stand-in does")


def check_razorpay(address):
    import razorpay

    client = razorpay.Client(auth=(KEY_ID, KEY_SECRET), base_url=address)
    order = client.order.create(
        {"amount": 45000, "currency": "INR", "receipt": "pay_1", "payment": {"capture": "manual"}})
    window = urllib.request.Request(
        f"{address}/checkout", json.dumps({"order_id": order["id"]}).encode())
    proof = json.load(urllib.request.urlopen(window))
    verify = client.utility.verify_payment_signature
    expect(verify(proof), "Razorpay's library accepts the proof of a payment")
    expect(refuses(verify, proof | {"razorpay_order_id": "order_2"}), "and refuses another order")
    captured = client.payment.capture(proof["razorpay_payment_id"], 45000, {"currency": "INR"})
    expect(captured["status"] == "captured", "Razorpay's library captures at the stand-in")
    for body, headers in webhooks(3):
        verify = client.utility.verify_webhook_signature
        signature = headers["X-Razorpay-Signature"]
        expect(verify(body, signature, SECRET), f"it accepts {json.loads(body)['event']}")
        expect(refuses(verify, body + " ", signature, SECRET), "and refuses another body")


def install(folder):
    """Installs the libraries into the folder, and makes them known here."""
    subprocess.run(
        [sys.executable, "-m", "venv", f"{folder}/libraries"], check=True)
    python = f"{folder}/libraries/bin/python3"
    subprocess.run(
        [python, "-m", "pip", "install", "-q", "--disable-pip-version-check", "stripe",
         "razorpay", "setuptools<80"], check=True)
    path = subprocess.run(
        [python, "-c", "import site; print(site.getsitepackages()[0])"], check=True,
        capture_output=True, text=True).stdout.strip()
    sys.path.insert(0, path)


def main():
    os.chdir(pathlib.Path(__file__).resolve().parent.parent)
    build = ["swift", "build", "--product", "holdfast-stand-in"]
    subprocess.run(build, check=True, stdout=sys.stderr)
    shown = subprocess.run(
        ["swift", "build", "--show-bin-path"], check=True, capture_output=True, text=True)
    program = f"{shown.stdout.strip()}/holdfast-stand-in"
    receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{receiver.server_port}/webhooks"
    with tempfile.TemporaryDirectory() as folder:
        install(folder)
        for name, text in {
            "stripe.key": "sk_test_check", "razorpay.key": f"{KEY_ID}:{KEY_SECRET}",
            "secret": f"{SECRET}\n{FORMER}\n", "one": SECRET,
        }.items():
            pathlib.Path(folder, name).write_text(text)
        for provider in ("stripe", "razorpay"):
            process, address = start(program, provider, folder, url)
            try:
                if provider == "stripe":
                    check_stripe(program, folder, address)
                else:
                    check_razorpay(address)
            finally:
                process.kill()
                process.wait()


if len(sys.argv) > 1:
    print(__doc__, file=sys.stdout if sys.argv[1] == "--help" else sys.stderr)
    sys.exit(0 if sys.argv[1] == "--help" else 2)
main()
