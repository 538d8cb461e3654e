"""What `holdfast order` tells support about money that a shop has taken itself."""

from typing import Any

import pytest
from box_office import Sale
from cluster import Cluster


@pytest.fixture(scope="module")
def cluster(start_cluster: Any) -> Cluster:
    return start_cluster(node_count=1)


def test_commands_say_refunded_only_while_the_buyer_has_the_money(cluster: Cluster) -> None:
    sale = Sale(cluster)
    text = sale.type("cancel", sale.id, "--yes")
    assert "refunded" not in text and "owed 80.00 EUR ref_" in text
    assert "refunded" not in sale.type("list", sale.office.old).lower()
    for status, passage in [("pending", "re_1 is pending"), ("succeeded", "refunded 80.00 EUR"),
                            ("failed", "review: payout re_1 has failed")]:
        sale.report_payout("re_1", status)
        text = sale.type("show", sale.id)
        assert passage in text and ("refunded" in text) == (status == "succeeded")


def test_a_reissued_order_shows_the_refund_that_its_former_order_owes(cluster: Cluster) -> None:
    sale = Sale(cluster)
    for text in (sale.type("refund", sale.id, "20.00"), sale.type("reissue", sale.id)):
        assert "refunded" not in text and "owed 20.00 EUR" in text
    assert sale.office.read(sale.order)["moved_to"] in sale.type("show", sale.charge)


def test_cancel_asks_about_the_money_that_is_left(cluster: Cluster) -> None:
    sale = Sale(cluster)
    for words, left in [(("refund", sale.id, "20.00"), 60), (("cancel", sale.id, "S-A-1"), 30),
                        (("cancel", sale.id, "--yes"), 0)]:
        sale.type(*words)
        assert f"refund {left}.00 EUR?" in sale.type("cancel", sale.id, code=1)


def test_show_finds_the_order_of_any_charge_or_payout(cluster: Cluster) -> None:
    sale = Sale(cluster, reference="1001", holder={"name": "Ann Lee"})
    second = sale.report_charge_with_another_key()
    assert "review: two sellers may have" in sale.type("show", second)
    sale.report_payout("re_old", "failed")
    sale.report_payout("re_new", "pending")
    for reference in (sale.charge, "re_old", "re_new", sale.payment):
        assert sale.id in sale.type("show", reference)
    for text in ("100", "Lee", "s-a-1", sale.charge[:-1]):
        assert "no order has" in sale.type("show", text, code=1)
    assert "no order has" in sale.type("cancel", second, "--yes", code=1)


def test_only_a_providers_dispute_needs_the_secret(cluster: Cluster) -> None:
    sale = Sale(cluster)
    in_cents = sale.type("dispute", sale.id, sale.payment, "dp_1", "lost", "4500", code=1)
    assert "more than the payment" in in_cents
    text = sale.type("dispute", sale.id, sale.payment, "dp_1", "lost", "45.00")
    assert "dispute dp_1 lost 45.00 EUR" in text
    assert "less what their bank has taken back" in sale.type("cancel", sale.id, code=1)
    assert "owed 35.00 EUR" in sale.type("cancel", sale.id, "--yes")
    online = sale.office.buy([3])
    words = ("dispute", online["order_id"], online["payment"]["payment_id"], "dp_2", "open", "1")
    assert "--secret-file" in sale.type(*words, code=2)
    assert "dp_2 open" in sale.type(*words, "--secret-file", f"{cluster.folder}/webhook-secret")
