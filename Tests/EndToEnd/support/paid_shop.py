"""A cluster whose buyers pay at Stripe or Razorpay: at a stand-in that behaves as these do."""

import contextlib
import json
from urllib.request import Request, urlopen

from cluster import Cluster, wait_until
from commands import PROGRAMS, running
from ports import free_port, reserve_base_port

KEYS = {"stripe": "sk_test_pages", "razorpay": "rzp_test_pages:secret"}
FORM = {"stripe": ["--publishable-key", "pk_test_pages"], "razorpay": []}


@contextlib.contextmanager
def open_shop(folder, provider):
    """Gives a cluster of one node, because banks send buyers back to the first node."""
    address, words = f"127.0.0.1:{free_port()}", []
    secrets = {"--key-file": KEYS[provider], "--webhook-secret-file": "whsec_pages"}
    for flag, secret in secrets.items():
        file = folder / flag.strip("-")
        file.write_text(secret + "\n")
        file.chmod(0o600)
        words += [flag, str(file)]
    payments = " ".join([provider, *words, "--provider-url", f"http://{address}", *FORM[provider]])
    with (reserve_base_port() as port,
          open(folder / "stand-in.log", "wb") as log,
          running(PROGRAMS / "holdfast-stand-in", provider, "--listen", address, *words,
                  "--dir", folder / "ledger",
                  "--webhook-url", f"http://127.0.0.1:{port + 2000}/webhooks", stderr=log),
          Cluster(folder, 1, ["--payments", payments], port) as shop):
        shop.stand_in, shop.provider_name = f"http://{address}", provider
        yield shop


def at_provider(shop, path, body=None):
    request = Request(shop.stand_in + path, body and body.encode(),
                      {"Authorization": f"Bearer {KEYS['stripe']}"})
    with urlopen(request, timeout=120) as answer:
        return json.load(answer)


def end_dispute(office, order, evidence="losing"):
    def disputes():
        return office.read(order)["payments"][0].get("disputes")

    reference = wait_until(disputes)[0]["reference"]
    if office.cluster.provider_name == "stripe":
        at_provider(office.cluster, f"/v1/disputes/{reference}",
                    f"evidence[uncategorized_text]={evidence}_evidence")
    wait_until(lambda: disputes()[0]["status"] != "open")
    return reference


def await_wait(office, order, *wanted):
    """Returns the order's open refunds, once they wait for these things."""
    wait_until(lambda: wanted == tuple(
        one["waits_for"] for one in office.read(order).get("open_refunds", [])), f"{wanted}")
    return office.read(order).get("open_refunds")
