"""The pages of a cluster whose shop takes all money in its own checkout."""

import pytest
from buyers_page import basket, choose, open_event, see_ticket
from controls import press, see
from embedding import hold, seats
from organizers_page import sign_in
from playwright.sync_api import expect
from shows import HALL
from visit import check_accessibility, visit

NOT_SOLD = "These tickets aren’t sold on this page."
ONLY_FREE = "Only free tickets can be booked on this page."
# What the operator's page finds after buyers have tried in vain to pay for two minutes.
FINDINGS = """async (status) => {
  const { findings } = await import("/pages/operator/verdict.js");
  const node = { id: "1", status, readings: [] };
  return findings({ nodes: new Map(), answering: [node], leader: node, members: [],
    paidInVainMs: 120_000 }).map(({ what }) => what);
}"""


@pytest.fixture(scope="module")
def cluster(start_cluster):
    cluster = start_cluster(node_count=1)
    cluster.reconfigure('"kind": "simulated"', '"kind": "own"')
    return cluster


def test_seats_that_cost_money_are_shown_but_not_offered(browser, cluster):
    with open_event(browser, cluster, cluster.make_event("Lear", HALL, {"*": 4500})) as page:
        see(page, NOT_SOLD)
        choose(page, 1)
        see(page, "Your selection")
        expect(page.locator("#find:visible, #hold:visible")).to_have_count(0)
        check_accessibility(page, "an event that is sold elsewhere")


@pytest.mark.slow
def test_only_the_free_seats_of_an_event_can_be_held(browser, cluster):
    event = cluster.make_event("Lear", HALL, {"*": 4500, "STALLS-B": 0})
    with open_event(browser, cluster, event) as page:
        see(page, ONLY_FREE)
        page.click("#find")
        expect(page.locator(".picker .alert")).to_contain_text(ONLY_FREE)
        choose(page, 1)
        page.click("#hold")
        expect(page.locator(".chosen .alert")).to_contain_text(ONLY_FREE)
        assert cluster.ask("GET", f"/events/{event}/reservations")["data"] == []
        press(page, "Remove Stalls, row A, seat 1")
        page.locator(".picker summary").click()
        page.locator("#price-max").select_option("0")
        page.click("#find")
        press(page, "Book for free")
        page.get_by_role("heading", name="Your ticket").first.wait_for()


@pytest.mark.slow
def test_a_basket_has_no_checkout_until_its_tickets_are_free(browser, cluster):
    types = [{"id": "adult", "name": "Adult"}, {"id": "baby", "name": "Baby", "prices": {"*": 0}}]
    event = cluster.make_event("Lear", HALL, {"*": 4500}, ticket_types=types)
    with open_event(browser, cluster, event, phone=True) as page:
        choose(page, 1)
        page.click("#hold")
        expect(basket(page)).to_contain_text(NOT_SOLD)
        expect(basket(page).locator("input:visible, #pay:visible")).to_have_count(0)
        check_accessibility(page, "a basket without a checkout")
        basket(page).get_by_role("combobox").select_option("baby")
        press(page, "Book for free")
        see_ticket(page, 1)


@pytest.mark.slow
def test_the_box_office_sells_and_promises_no_automatic_refund(browser, cluster):
    event = cluster.make_event("Lear", HALL, {"*": 4500})
    with visit(browser, f"{cluster.url}/organize#show/{event}/sell", refusals=[404]) as page:
        sign_in(page, cluster.key)
        choose(page, 1)
        see(page, "The buyer pays €45.")
        press(page, "Sell tickets")
        see(page, "Sold. 1 ticket · €45 · Cash")
        page.goto(f"{cluster.url}/organize#show/{event}")
        press(page, "Cancel show")
        expect(page.get_by_role("dialog")).to_contain_text("for you to pay out")
        expect(page.get_by_role("dialog")).not_to_contain_text("automatically")
        expect(page.get_by_text("simulated")).to_be_hidden()


def test_the_operators_page_blames_no_provider(browser, cluster):
    event, shop = cluster.make_event("Lear", HALL, {"*": 4500}), cluster.client()
    _, paid = [shop.buy(hold(cluster, event, seats(seat))["hold_id"], key=f"k{seat}", paying={})
               for seat in (1, 2)]
    shop.cancel(shop.report_payment(paid["payment_id"], "succeeded")["order_id"])
    with visit(browser, f"{cluster.url}/operate") as page:
        expect(page.locator("#refunds-note")).to_contain_text("Your shop or box office pays")
        expect(page.locator("#verdict")).not_to_contain_text("provider")
        expect(page.get_by_text("simulated")).to_be_hidden()
        status = cluster.ask("GET", "/cluster/status")
        assert page.evaluate(FINDINGS, status) == []
        assert page.evaluate(FINDINGS, status | {"payment_provider": "stripe"}) == ["nobodyPays"]
