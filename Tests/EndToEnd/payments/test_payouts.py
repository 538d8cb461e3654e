"""Payouts from a list that a dispute has outdated."""

import contextlib
import hmac
import json
import time
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import pytest
from box_office import Office
from calls import rows
from cluster import Cluster, wait_until
from holdfast import Problem

Document = dict[str, Any]


@pytest.fixture(scope="module")
def cluster(start_cluster: Any) -> Cluster:
    return start_cluster(node_count=1)


def decide_dispute(node: str, secret: str, payment: str, status: str, amount: int) -> None:
    """Sends a payment program's notice until it gets 200."""
    data = {"object": "dispute", "dispute_id": "dp_1", "payment_id": "pi_1", "attempt_id": payment,
            "status": status, "amount": amount, "currency": "EUR"}
    now = int(time.time())
    body = json.dumps({"id": "evt", "type": "payment.dispute_closed", "created": now, "data": data})
    signature = hmac.new(secret.strip().encode(), f"{now}.{body}".encode(), "sha256").hexdigest()
    request = Request(f"{node}/payments/webhooks/simulated", body.encode(),
                      {"Stripe-Signature": f"t={now},v1={signature}"})

    def is_taken() -> bool:
        with contextlib.suppress(HTTPError), urlopen(request, timeout=120):
            return True
        return False

    wait_until(is_taken, "the notice's 200")


def listed_before_a_dispute(cluster: Cluster, lost: int) -> str:
    """Lists a payout of 40.00, and then loses a dispute. Returns the path for its report."""
    office = Office(cluster, False)
    order = office.commit(office.hold(office.old, [1]), payment_token="tok_refund_fails")
    office.act(order, "cancel")
    (row,) = wait_until(lambda: [one for one in rows(cluster.client(), "/ledger/owed")
                                 if (one["event_id"], one["waits_for"]) == (office.old, "payout")])
    payment = office.read(order)["payments"][0]["payment_id"]
    assert (row["amount"], row["payment_id"]) == (4000, payment)
    secret = (cluster.folder / "webhook-secret").read_text()
    decide_dispute(cluster.url, secret, payment, "lost", lost)
    return f"/payments/{row['refund_id']}/refunded"


def report(cluster: Cluster, path: str, **body: object) -> tuple[int, str | None, int | None]:
    try:
        return 200, None, cluster.ask("POST", path, body)["amount"]
    except Problem as problem:
        return problem.status, problem.code, problem.body.get("amount")


def test_a_payout_from_an_older_list_is_refused_until_it_has_the_present_amount(
        cluster: Cluster) -> None:
    path = listed_before_a_dispute(cluster, lost=1000)
    assert report(cluster, path, expected_amount=4000) == (409, "amount_changed", 3000)
    assert report(cluster, path, reference="a", expected_amount=3000) == (200, None, 3000)
    cluster.ask("POST", "/cluster/flush")
    cluster.reconfigure("", "")
    for amount in (3000, 4000):
        assert report(cluster, path, reference="a", expected_amount=amount) == (200, None, 3000)
        assert report(cluster, path, reference="b", expected_amount=amount)[1] == "refund_paid"
    assert [row["amount"] for row in rows(cluster.client(), "/ledger")[-2:]] == [-1000, -3000]


def test_no_expected_amount_is_paid_out_once_a_dispute_has_covered_the_refund(
        cluster: Cluster) -> None:
    path = listed_before_a_dispute(cluster, lost=4000)
    for amount in (4000, 0, -1, 2**63 - 1):
        assert report(cluster, path, expected_amount=amount) == (409, "amount_changed", 0)
    assert rows(cluster.client(), "/ledger")[-1]["type"] == "dispute_lost"


@pytest.mark.parametrize("fields", [{}, {"expected_amount": None}])
def test_a_payout_without_an_expected_amount_is_told_what_was_recorded(
        cluster: Cluster, fields: Document) -> None:
    assert report(cluster, listed_before_a_dispute(cluster, 1000), **fields) == (200, None, 3000)
