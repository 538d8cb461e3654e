"""Tests the stand-ins' signatures with the payment providers' own Python libraries. The libraries
pay at the stand-ins as a shop would, verify every webhook that follows, and sign one themselves."""

import contextlib
import http.server
import json
import pathlib
import subprocess
import threading
import time
import urllib.request

import pytest
from commands import PROGRAMS, running
from ports import free_port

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
    assert condition, words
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
    deadline = time.monotonic() + 120
    while len(Receiver.webhooks) < count and time.monotonic() < deadline:
        time.sleep(0.05)
    taken = list(Receiver.webhooks)
    Receiver.webhooks.clear()
    expect(len(taken) == count, f"{count} webhooks have come")
    return taken


@contextlib.contextmanager
def start(program, provider, folder, url):
    """Starts a stand-in. Gives its address."""
    with running(
        program, provider, "--listen", f"127.0.0.1:{free_port()}", "--dir", f"{folder}/{provider}",
        "--key-file", f"{folder}/{provider}.key", "--webhook-secret-file", f"{folder}/secret",
        "--webhook-url", url, stderr=subprocess.PIPE, text=True) as process:
        yield "http://" + json.loads(process.stderr.readline())["address"]


def check_stripe(program, folder, address):
    import stripe

    client = stripe.StripeClient("sk_test_check", base_addresses={"api": address})
    intent = client.v1.payment_intents.create(
        {"amount": 4500, "currency": "eur", "allowed_payment_method_types": ["card"]})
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


@pytest.fixture
def url(tmp_path):
    for name, text in {
        "stripe.key": "sk_test_check", "razorpay.key": f"{KEY_ID}:{KEY_SECRET}",
        "secret": f"{SECRET}\n{FORMER}\n", "one": SECRET,
    }.items():
        pathlib.Path(tmp_path, name).write_text(text)
    with http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Receiver) as receiver:
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{receiver.server_port}/webhooks"
        receiver.shutdown()


def test_stripes_library_pays_and_verifies_the_stand_ins_webhooks(tmp_path, url):
    with start(PROGRAMS / "holdfast-stand-in", "stripe", tmp_path, url) as address:
        check_stripe(PROGRAMS / "holdfast-stand-in", tmp_path, address)


def test_razorpays_library_pays_and_verifies_the_stand_ins_webhooks(tmp_path, url):
    with start(PROGRAMS / "holdfast-stand-in", "razorpay", tmp_path, url) as address:
        check_razorpay(address)
