"""`--check` and the installer, with the restricted key that the guide to card payments asks for."""

import re
import shlex
from urllib.parse import urlencode

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt
from paid_shop import KEYS, at_provider, open_shop

GUIDE = (ROOT / "Sources/Documentation/Guides/CardPayments.md").read_text()
PERMISSIONS = dict(re.findall(r"\| ([\w ]+) \| (Read|Write) \|", GUIDE))
TOO_LITTLE = [(row, None) for row in PERMISSIONS] + [
    (row, "Read") for row, level in PERMISSIONS.items() if level == "Write"]


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    with open_shop(tmp_path_factory.mktemp("stripe"), "stripe") as shop:
        (shop.folder / "restricted").write_text(KEYS["stripe"].replace("sk_", "rk_"))
        yield shop


def with_key(shop, permissions, flag="--check"):
    granted = {row: level for row, level in permissions.items() if level}
    at_provider(shop, "/dashboard/permissions", urlencode(granted))
    return [str(PROGRAMS / "holdfast-payments"), "stripe", flag, "--provider-url", shop.stand_in,
            "--key-file", str(shop.folder / "restricted")]


def test_key_with_the_guides_permissions_passes_and_no_money_moves(shop):
    done = attempt(*with_key(shop, PERMISSIONS))
    assert done.returncode == 0, done.stdout
    (intent,) = at_provider(shop, "/v1/payment_intents?limit=1")["data"]
    assert (intent["status"], intent["amount_received"], intent["metadata"]) == ("canceled", 0, {})


@pytest.mark.parametrize(("row", "level"), TOO_LITTLE)
def test_check_names_the_permission_that_the_key_lacks(shop, row, level):
    done = attempt(*with_key(shop, PERMISSIONS | {row: level}))
    assert done.returncode == 1
    assert re.findall(r'"(.*?)" to (\w+)', done.stdout) == [(row, PERMISSIONS[row])]


def test_installer_asks_for_another_key_and_stops_if_the_key_only_reads_events(shop):
    parts = ROOT / "scripts/parts/package"
    done = attempt("bash", "-c", f"""
        . "{parts}/install-secrets"
        eval "$(sed -n '/^note_flaw()/,/^}}/p' "{parts}/holdfast-install")"
        runuser() {{ {shlex.join(with_key(shop, {"Events": "Read"}))}; }}
        is_used() {{ true; }}
        type_secret() {{ echo asked again; false; }}
        fail() {{ echo "$*"; exit 1; }}
        is_first_time=yes check_secret key call_provider stopped""")
    assert done.returncode == 1
    assert re.search(r'(?s)"Payment Intents".*asked again.*stopped', done.stdout)


def test_rehearsal_names_the_permission_that_only_it_needs(shop):
    done = attempt(*with_key(shop, PERMISSIONS, "--rehearse"))
    assert done.returncode == 1 and '"Client Confirmation Tokens" to Write' in done.stdout


def test_the_guides_permissions_are_enough_to_pay_and_refund(shop):
    permissions = PERMISSIONS | {"Client Confirmation Tokens": "Write"}
    done = attempt(*with_key(shop, permissions, "--rehearse"))
    assert done.returncode == 0 and re.search(r"(?m)^ok .*refund", done.stdout), done.stdout
