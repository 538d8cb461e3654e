"""A shop that sends no optional field loses no money on a cluster of `new-cluster`."""

import json
import urllib.request

import pytest
from calls import in_days, read, refused, rows
from cluster import wait_until
from commands import PROGRAMS, running
from new_cluster import NewCluster, buy, commit, hold
from ports import free_port


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """Holdfast charges cards at Stripe's stand-in."""
    folder, address = tmp_path_factory.mktemp("defaults"), f"127.0.0.1:{free_port()}"
    with NewCluster(folder, "--payments", "stripe", "--publishable-key", "pk_test_1",
                    "--return-url", "https://shop.example.org") as cluster:
        key, secret = (cluster.folder / "node-1/holdfast-payments" / name
                       for name in ("key", "provider-secret"))
        for file, text in ((key, "sk_test_1"), (secret, "whsec_1")):
            file.write_text(text)
            file.chmod(0o600)
        cluster.stripe = f"http://{address}"
        log = cluster.enter_context((folder / "stand-in.log").open("w"))
        cluster.enter_context(running(
            PROGRAMS / "holdfast-stand-in", "stripe", "--listen", address, "--key-file", key,
            "--webhook-secret-file", secret, "--dir", folder / "stripe", stderr=log))
        cluster.enter_context(cluster.running_provider("--provider-url", cluster.stripe))
        cluster.start()
        yield cluster


def at_stripe(site, path, body=None):
    request = urllib.request.Request(
        site.stripe + path, body and body.encode(), {"Authorization": "Bearer sk_test_1"})
    with urllib.request.urlopen(request) as answer:
        return json.load(answer)


def owed(site, event):
    return [(row["waits_for"], row["amount"]) for row in rows(site.client("admin"), "/ledger/owed")
            if row["event_id"] == event]


def lock(site, event, seat, **paying):
    held = site.client("seller").hold(event, key=f"{seat}", user_id="u", seat_ids=[f"S-A-{seat}"])
    return commit(site, "seller", held, idempotency_key=f"{seat}", paying=paying)[1]


def report(site, begun, **fields):
    body = {"status": "succeeded", "reference": "ch_1", **fields}
    return site.post("seller", f"/payments/{begun['payment_id']}", body)[:2]


def charge(site, held, **fields):
    def settled():
        status, answer, _ = commit(site, "shop", held, payment_token="pm_card_visa", **fields)
        return status != 202 and (status, answer)

    return wait_until(settled, "the end of the payment")


def test_money_after_the_show_buys_nothing_unless_it_pays_an_invoice(site):
    event = site.make_event(starts_at=in_days(-3), ends_at=in_days(-2))
    lapsed, lasting, invoice = (
        lock(site, event, seat, **paying)
        for seat, paying in ((1, {"seconds": 1}), (2, {"seconds": 3600}), (3, {})))
    path = f"/orders/{lapsed['order_id']}"
    wait_until(lambda: read(site.client("seller"), path)["status"] == "failed", "the lock's end")
    status, problem = report(site, lapsed)
    assert (status, problem.get("code")) == (409, "seats_unavailable")
    assert report(site, lasting, refund_if_unused=True)[1]["status"] == "failed"
    assert report(site, invoice)[1]["status"] == "confirmed"
    assert owed(site, event) == [("payout", 1000)]


def test_a_second_charge_is_recorded_once_and_waits_for_a_review(site):
    event = site.make_event()
    begun = lock(site, event, 1)
    for reference in ("ch_1", "ch_2", "ch_2", "ch_1"):
        status, order = report(site, begun, reference=reference)
        assert (status, order["status"]) == (200, "confirmed")
    assert owed(site, event) == [("review", 1000)]


def test_a_repeated_commit_with_another_reference_is_a_second_charge(site):
    event = site.make_event()
    held = hold(site, event, 1)
    for reference in ("ch_1", "ch_2", "ch_2"):
        paid = {"amount": 1000, "currency": "EUR", "method": "card", "reference": reference}
        assert commit(site, "seller", held, paid=paid)[0] == 200
    assert owed(site, event) == [("review", 1000)]


def test_money_under_the_key_of_an_open_payment_is_refused(site):
    held = hold(site, site.make_event(), 1)
    assert commit(site, "seller", held, paying={})[0] == 202
    paid = {"amount": 1000, "currency": "EUR", "method": "cash", "reference": "till-1"}
    assert commit(site, "seller", held, paid=paid)[1].get("code") == "idempotency_key_reused"


def test_the_command_tells_a_second_cashier_that_the_order_is_paid(site):
    order = lock(site, site.make_event(), 1, reservation=True)["order_id"]
    first, second = (site.command("order", "paid", order, "10.00", "--method", "cash")
                     for _ in range(2))
    assert (first.returncode, second.returncode) == (0, 1), second.stdout
    assert "paid already" in second.stdout


def test_a_hold_that_has_grown_is_charged_only_for_an_expected_amount(site):
    held = hold(site, site.make_event(), 1)
    site.client("shop").change(held["hold_id"], key="tab", add_seat_ids=["S-A-2"])
    status, problem = charge(site, held)
    assert (status, problem.get("code"), problem["amount"]) == (409, "amount_changed", 2000)
    assert charge(site, held, expected_amount=2000)[0] == 200


def test_a_pay_later_order_that_has_grown_is_paid_only_with_an_expected_amount(site):
    begun = lock(site, site.make_event(), 1, reservation=True)
    site.client("seller").change(begun["hold_id"], key="more", add_seat_ids=["S-A-2"])
    assert report(site, begun)[1].get("code") == "amount_changed"
    assert report(site, begun, expected_amount=2000)[0] == 200


def test_a_seat_that_was_refunded_in_the_dashboard_is_not_refunded_again(site):
    event, admin = site.make_event(), site.client("admin")
    held = site.client("shop").hold(event, key="two", user_id="two", seat_ids=["S-A-1", "S-A-2"])
    order = charge(site, held)[1]
    intent = rows(admin, f"/events/{event}/payments")[0]["reference"]
    at_stripe(site, "/v1/refunds", f"payment_intent={intent}&amount=1000")

    def refunded():
        refunds = at_stripe(site, f"/v1/refunds?payment_intent={intent}")["data"]
        return sum(refund["amount"] for refund in refunds)

    admin.cancel(order["order_id"], ["S-A-1"])
    wait_until(lambda: owed(site, event) != [("provider", 1000)], "the provider's answer")
    assert (owed(site, event), refunded()) == ([("review", 1000)], 1000)
    asked = site.command("order", "refund", order["order_id"], "10.00", "--paid", "re_1")
    assert asked.returncode == 1 and "order payout" in asked.stdout, asked.stdout
    assert site.command("order", "payout", order["order_id"], "10.00").returncode == 0
    admin.cancel(order["order_id"])
    wait_until(lambda: not owed(site, event), "the other seat's refund")
    assert refunded() == 2000


def test_a_transfer_does_not_hide_a_refund_in_the_dashboard(site):
    event, admin = site.make_event(), site.client("admin")
    held = site.client("shop").hold(event, key="two", user_id="tom", seat_ids=["S-A-1", "S-A-2"])
    order = charge(site, held)[1]["order_id"]
    intent = rows(admin, f"/events/{event}/payments")[0]["reference"]
    at_stripe(site, "/v1/refunds", f"payment_intent={intent}&amount=100")
    for seat in ("S-A-1", "S-A-2"):
        admin.cancel(order, [seat])
        wait_until(lambda: owed(site, event) != [("provider", 1000)], "the provider's answer")
        assert owed(site, event) == [("review", 1000)]
        done = site.command("order", "payout", order, "10.00", "--method", "transfer")
        assert done.returncode == 0, done.stdout


def test_a_refund_that_is_recorded_as_paid_is_never_due(site):
    event, admin = site.make_event(), site.client("admin")
    order = buy(site, event, 1)["order_id"]
    for _ in range(2):
        done = site.command("order", "refund", order, "4.00", "--paid", "re_1")
        assert done.returncode == 0, done.stdout
        assert (admin.order(order)["refunded"], owed(site, event)) == (400, [])
    with refused("invalid_field"):
        admin.refund(order, key="again", amount=400, paid={"reference": "re_1"})
    admin.cancel(order)
    assert owed(site, event) == [("payout", 600)]
