"""A cluster whose buyers pay at Stripe or Razorpay: at a stand-in that behaves as these do."""

import contextlib
import os
import pathlib
import subprocess

from cluster import Cluster

KEYS = {"stripe": "sk_test_pages", "razorpay": "rzp_test_pages:secret"}
FORM = {"stripe": ["--publishable-key", "pk_test_pages"], "razorpay": []}


def find_stand_in(root):
    """Builds the program, unless others were given that it lies beside."""
    given = os.environ.get("HOLDFAST_BINARY")
    if given:
        return pathlib.Path(given).resolve().parent / "holdfast-stand-in"
    subprocess.run(["swift", "build", "--package-path", root, "-c", "release", "--product",
                    "holdfast-stand-in"], check=True, stdout=subprocess.DEVNULL)
    return root / ".build/release/holdfast-stand-in"


@contextlib.contextmanager
def open_shop(cluster, provider):
    """Gives a cluster of one node beside `cluster`, on ports from 100 above. Banks send buyers back
    to its first node, so the pages have to be used there."""
    base_port = cluster.base_port + 100
    address = f"127.0.0.1:{base_port + 50}"
    folder = cluster.folder.parent / provider
    folder.mkdir(mode=0o700)
    secrets = {"--key-file": KEYS[provider], "--webhook-secret-file": "whsec_pages"}
    words = []
    for flag, secret in secrets.items():
        file = folder / flag.strip("-")
        file.write_text(secret + "\n")
        file.chmod(0o600)
        words += [flag, str(file)]
    with open(folder / "stand-in.log", "wb") as log:
        stand_in = subprocess.Popen(
            [find_stand_in(cluster.root), provider, "--listen", address, "--dir",
             folder / "ledger", *words, "--webhook-url",
             f"http://127.0.0.1:{base_port + 2000}/webhooks"], stderr=log)
    payments = [provider, *words, "--provider-url", f"http://{address}", *FORM[provider]]
    shop = Cluster(cluster.root, folder / "cluster", base_port, f"http://127.0.0.1:{base_port + 1}",
                   node_count=1, options=["--payments", " ".join(payments)])
    try:
        shop.do("up")
        yield shop
    finally:
        shop.end()
        stand_in.terminate()
        stand_in.wait()
