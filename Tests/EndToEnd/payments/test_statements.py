"""The ledger against the books of the stand-ins for Stripe and Razorpay, and `--rehearse`."""

import json

import pytest
from box_office import Office
from calls import rows
from cluster import wait_until
from commands import PROGRAMS, attempt
from paid_shop import KEYS, at_provider, await_wait, end_dispute, open_shop

CARDS = {"plain": "visa", "bounces": "refundFail", "disputed": "createDispute"}
WINDOWS = {"plain": {}, "bounces": {"refund": "failure"}, "disputed": {"dispute": "lost"}}
BUYERS_FIELDS = {"stripe": ["confirmation_token=", "receipt_email=", "description=", "event_id"],
                 "razorpay": ["event_id"]}
ONLY_STRIPE = pytest.mark.parametrize("shop", ["stripe"], indirect=True)


@pytest.fixture(scope="module", params=["stripe", "razorpay"])
def shop(request, tmp_path_factory):
    with open_shop(tmp_path_factory.mktemp(request.param), request.param) as shop:
        yield shop


def set_balance(shop, amount):
    at_provider(shop, "/dashboard/balance", f"available={amount}")


def buy(office, seat, fate):
    hold = office.hold(office.old, [seat])
    if office.cluster.provider_name == "stripe":
        order = office.commit(hold, payment_token=f"pm_card_{CARDS[fate]}")
    else:
        path, body = f"/reservations/{hold['hold_id']}/commit", {"idempotency_key": f"k{seat}"}
        action = wait_until(lambda: office.ask("POST", path, body).get("action"))
        at_provider(office.cluster, "/checkout", json.dumps(
            {"order_id": action["provider_order_id"], "outcome": "success"} | WINDOWS[fate]))
        order = office.ask("POST", path, body)
    wait_until(lambda: office.read(order)["status"] == "confirmed")
    return office.read(order)


def story(shop, order, disputed=0):
    """Returns the types of the order's rows. The provider has their sum, less an open dispute."""
    own = [row for row in rows(shop.client(), "/ledger") if row["order_number"] == order["number"]]
    (charge,) = (one for one in at_provider(shop, "/charges")["data"]
                 if one["attempt_id"] == own[0]["payment_id"])
    assert sum(row["amount"] for row in own if row["provider"] == shop.provider_name) == (
        charge["amount"] - charge["amount_refunded"] - charge.get("amount_lost", 0)
        - charge.get("amount_withheld", 0) + disputed)
    return [row["type"] for row in own]


def test_ledger_matches_the_provider_and_only_grows(shop):
    office = Office(shop, is_move=True)
    plain, bounces, disputed = (buy(office, *sale) for sale in enumerate(CARDS, 1))
    moved = office.commit(office.offer(bounces, [2], [2]))
    office.act(moved, "cancel")
    office.act(plain, "cancel", refund=3000)
    await_wait(office, plain)
    earlier = rows(shop.client(), "/ledger")
    (refund,) = await_wait(office, moved, "payout")
    office.ask("POST", f"/payments/{refund['refund_id']}/refunded", {"reference": "transfer"})
    reference = end_dispute(office, disputed)
    cancelled = office.act(office.act(disputed, "reissue"), "cancel")
    assert cancelled["dispute_lost"] and cancelled["refund_owed"] == 0
    # The manual of 6a18edf2 asks for this confirmation.
    (refund,) = (row for row in office.rows("payments") if row["reference"] == reference)
    office.ask("POST", f"/payments/{refund['refund_id']}/refunded", {"reference": reference})
    assert story(shop, plain) == ["payment", "refund"]
    assert story(shop, disputed) == ["payment", "dispute_lost"]
    # A refund that fails before a node has heard of its success has never left.
    assert story(shop, bounces) in (
        ["payment", "refund", "refund_returned", "payout"], ["payment", "payout"])
    assert rows(shop.client(), "/ledger")[:len(earlier)] == earlier


def test_refund_says_that_it_waits_for_the_balance(shop):
    office = Office(shop, is_move=False)
    order = buy(office, 1, "plain")
    set_balance(shop, 0)
    assert office.act(order, "cancel")["refund_owed"] == 4000
    await_wait(office, order, "balance")
    assert office.read_as_buyer(order)["open_refunds"] == [{"amount": 4000, "waits_for": "review"}]
    set_balance(shop, 10**9)


@ONLY_STRIPE
def test_refund_that_a_dispute_has_failed_is_paid_out_only_if_the_shop_wins(shop):
    office = Office(shop, is_move=False)
    set_balance(shop, 0)
    lost, won = (office.act(buy(office, seat, "disputed"), "cancel") for seat in (1, 2))
    for order, evidence in ((lost, "losing"), (won, "winning")):
        await_wait(office, order, "dispute")
        (dispute,) = wait_until(lambda one=order: office.read(one)["payments"][0].get("disputes"))
        assert story(shop, order, dispute["amount"]) == ["payment"]
        end_dispute(office, order, evidence)
    set_balance(shop, 10**9)
    assert [office.read(one)["refund_owed"] for one in (lost, won)] == [0, 4000]
    assert [story(shop, one) for one in (lost, won)] == [["payment", "dispute_lost"], ["payment"]]


def rehearse(shop, key_file):
    return attempt(PROGRAMS / "holdfast-payments", shop.provider_name, "--rehearse",
                   "--key-file", key_file, "--provider-url", shop.stand_in)


def test_rehearsal_passes_and_refuses_a_live_key(shop, tmp_path):
    book = shop.folder / "ledger/ledger.jsonl"
    before = len(book.read_text())
    done = rehearse(shop, shop.folder / "key-file")
    assert done.returncode == 0 and done.stdout.count("\nok ") >= 3, done.stdout
    for field in BUYERS_FIELDS[shop.provider_name]:
        assert field in book.read_text()[before:]
    (tmp_path / "key").write_text(KEYS[shop.provider_name].replace("test", "live"))
    done = rehearse(shop, tmp_path / "key")
    assert done.returncode == 1 and "needs a test key" in done.stdout


@ONLY_STRIPE
def test_rehearsal_prints_a_difference(shop):
    set_balance(shop, 2500)
    done = rehearse(shop, shop.folder / "key-file")
    set_balance(shop, 10**9)
    assert done.returncode == 1 and done.stdout.count("DIFFERS") == 1, done.stdout
    assert "should give 'succeeded 500', but gave 'pending 500'" in done.stdout
