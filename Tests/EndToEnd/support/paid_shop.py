"""A cluster whose buyers pay at Stripe or Razorpay: at a stand-in that behaves as these do."""

import contextlib

from cluster import Cluster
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
