"""Staff deal with the payouts and second charges that a shop has reported."""

import pytest
from box_office import Office, Sale
from calls import in_days
from controls import follow, press, see
from organizers_page import look, sign_in
from playhouse import new_key
from playwright.sync_api import expect
from visit import visit


@pytest.fixture
def sale(cluster):
    return Sale(cluster, holder={"name": "Ann"})


@pytest.fixture
def page(browser, cluster):
    with visit(browser, f"{cluster.url}/organize#orders", refusals=[403, 422, 503]) as page:
        sign_in(page, new_key(cluster, "organizer")["key"])
        yield page


def find(page, text):
    page.get_by_role("searchbox").fill(text)
    press(page, "Search")
    page.get_by_role("link", name="Ann").click()


def lacks(page, text):
    expect(page.get_by_text(text, exact=True)).to_have_count(0)


def test_a_stuck_payout_is_failed_and_then_paid_by_hand_twice(page, sale):
    sale.office.act(sale.order, "cancel")
    sale.report_payout("re_stuck", "pending")
    find(page, "re_stuck")
    see(page, "“re_stuck” is pending")
    lacks(page, "Pay out")
    for _ in range(2):
        press(page, "Mark as failed")
        press(page, "It has failed")
        see(page, "has failed. Look the charge up before you pay")
        lacks(page, "Refunded")
        press(page, "Pay out")
        press(page, "Record the payout")
        see(page, "Recorded. Now pay €80 to Ann")
        see(page, "Refunded")
    rows = sale.cluster.ask("GET", "/ledger")["data"]
    assert [row["amount"] for row in rows[-4:]] == [8000, -8000, 8000, -8000]


def settle(page, choice):
    press(page, "Pay out")
    page.get_by_label("Paid out by").select_option(label=choice)
    press(page, "Record the payout")


def last_row(cluster):
    row = cluster.ask("GET", "/ledger")["data"][-1]
    return row["type"], row["amount"], row["method"]


@pytest.mark.slow_except("stripe")
@pytest.mark.parametrize("method", ["stripe", "card", None])
def test_a_refund_from_the_dashboard_is_recorded_with_the_payments_method(page, cluster, method):
    office = Office(cluster, False)
    order = office.commit(office.hold(office.old, [1], holder={"name": "Ann"}), paying={})
    cluster.ask("POST", f"/payments/{order['payment']['payment_id']}",
                {"status": "succeeded", "method": method})
    office.act(order, "refunds", amount=1000)
    find(page, order["number"])
    settle(page, "Already refunded at the provider")
    see(page, "Recorded. Pay nothing.")
    assert last_row(cluster) == ("payout", -1000, method)


def test_a_payment_that_was_recorded_twice_is_settled_without_paying(page, sale):
    find(page, sale.report_charge_with_another_key())
    see(page, "choose “It was the same money”")
    settle(page, "It was the same money")
    see(page, "Recorded. Pay nothing.")
    see(page, "Paid out · Recorded twice")
    assert last_row(sale.cluster) == ("payout", -8000, "same_money")


@pytest.mark.slow
def test_a_pending_payout_is_not_failed_if_it_has_succeeded_meanwhile(page, sale):
    sale.office.act(sale.order, "cancel")
    sale.report_payout(f"re_{'1' * 60}", "pending")
    find(page, sale.charge)
    see(page, "is pending")
    look(page, "a pending payout")
    press(page, "Mark as failed")
    sale.report_payout(f"re_{'1' * 60}", "succeeded")
    press(page, "It has failed")
    see(page, "no longer pending")
    look(page, "a recorded payout")
    assert sale.office.read(sale.order)["refund_owed"] == 0


@pytest.mark.slow
def test_a_past_shows_second_charge_is_found_and_says_why_it_waits(page, sale):
    second = sale.report_charge_with_another_key()
    sale.cluster.ask("PATCH", f"/events/{sale.office.old}", {"starts_at": in_days(-3)})
    page.get_by_label("Include past shows").check()
    find(page, second)
    see(page, "Pay only if the buyer has paid twice.")
    follow(page, "Takings")
    see(page, "Open the order to find out before you pay.")


@pytest.mark.slow
def test_a_reissue_does_not_make_an_owed_refund_look_refunded(page, sale):
    sale.office.act(sale.order, "refunds", amount=500)
    order = sale.office.act(sale.order, "reissue")
    sale.office.act(order, "cancel")
    see(page, "Find an order")
    for address in ("organize", ""):
        page.goto(f"{sale.cluster.url}/{address}#order/{order['order_id']}")
        see(page, order["number"])
        lacks(page, "Refunded")


@pytest.mark.slow
def test_the_operators_page_warns_of_overdue_payouts(browser, cluster):
    with visit(browser, "about:blank") as page:
        page.route("**/metrics", lambda route: route.fulfill(body=route.fetch().text().replace(
            "\nholdfast_payouts_overdue 0", "\nholdfast_payouts_overdue 2")))
        page.goto(f"{cluster.url}/operate")
        see(page, "Overdue payouts: 2")
        page.unroute_all(behavior="ignoreErrors")
