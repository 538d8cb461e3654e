"""The box office corrects an order on the organizer's page."""

import pytest
from box_office import CASH, Office
from controls import enter, press, see
from organizers_page import look, sign_in
from playhouse import HALL, buy, new_key
from playwright.sync_api import expect
from visit import visit

TYPES = [{"id": "adult", "name": "Adult"}, {"id": "child", "name": "Child", "prices": {"*": 1000}}]


def test_an_order_is_corrected_and_then_refunded(browser, cluster):
    event = cluster.make_event("Lear", HALL, {"*": 3000}, ticket_types=TYPES)
    first = buy(cluster, event, "Ada", "A-1", "A-2")

    def valid():
        orders = cluster.ask("GET", f"/events/{event}/orders?status=confirmed")["data"]
        return [(seat["seat_id"], seat["ticket_type"], seat["amount"], seat.get("refunded"))
                for order in orders for seat in order["seats"]]

    with visit(browser, f"{cluster.url}/organize#order/{first['order_id']}",
               refusals=[404]) as page:
        sign_in(page, new_key(cluster, "organizer")["key"])
        press(page, "Refund an amount")
        enter(page, **{"Amount (EUR)": "4"})
        see(page, "The buyer gets €4 back. It goes to the card")
        press(page, "Refund")
        see(page, "€2 off")
        press(page, "Reissue tickets")
        press(page, "Reissue")
        see(page, "the earlier order")
        assert cluster.ask("GET", f"/orders/{first['order_id']}")["status"] == "cancelled"
        press(page, "Change ticket types")
        page.get_by_role("dialog").get_by_role("combobox").first.select_option("child")
        see(page, "The buyer gets €18 back.")
        look(page, "a change of types")
        press(page, "Change types")
        see(page, "Child · €10")
        assert valid() == [("STALLS-A-2", "adult", 3000, 200), ("STALLS-A-1", "child", 1000, None)]
        page.get_by_role("link", name="the earlier order").click()
        see(page, "the new order")
        press(page, "Refund selected seats")
        see(page, "The buyer gets €28 back.")
        press(page, "Refund")
        see(page, "1 ticket cancelled.")
    transfers = cluster.ask("GET", f"/events/{event}/payments")["data"]
    assert sum(one["amount"] for one in transfers if one["type"] == "refund") == 5000


@pytest.mark.slow
def test_cash_is_called_refunded_only_once_it_is_paid_out(browser, cluster):
    office = Office(cluster, is_move=False)
    order = office.commit(office.hold(office.old, [1]), paid=CASH)
    office.act(order, "cancel")
    link = f"{cluster.url}/#order/{order['order_id']}"
    with visit(browser, link, refusals=[404]) as page:
        see(page, "We owe you €40. Please contact the box office")
        text = page.locator("main").inner_text()
        assert "refunded" not in text.lower() and "ord_" not in text and order["number"] in text
        page.goto(link.replace("/#", "/organize#"))
        sign_in(page, new_key(cluster, "organizer")["key"])
        press(page, "Pay out")
        press(page, "Record the payout")
        expect(page.get_by_role("row", name="Paid out · Cash")).to_contain_text("-€40")
        page.goto(link)
        expect(page.locator(".stamp")).to_have_text("Refunded")


def test_first_buyer_cannot_list_tickets_that_were_handed_on(browser, cluster):
    order = Office(cluster, is_move=False).buy([1], user_id="first")
    with visit(browser, f"{cluster.url}/organize#order/{order['order_id']}",
               refusals=[404]) as page:
        sign_in(page, new_key(cluster, "organizer")["key"])
        press(page, "Reissue tickets")
        press(page, "Reissue")
        see(page, "the earlier order")
    assert [one["tickets"] for one in cluster.ask("GET", "/users/first/orders")["data"]] == [[]]


@pytest.mark.slow
def test_the_box_office_takes_the_addresses_that_the_api_takes(browser, cluster):
    event = cluster.make_event("Addresses", HALL, {"*": 3000})
    with visit(browser, f"{cluster.url}/organize#show/{event}/sell", refusals=[404]) as page:
        sign_in(page, cluster.key)
        for begin, end in (("Best 1 seat", "Sell tickets"), ("Change name or contact", "Save"),
                           ("Reissue tickets", "Reissue")):
            press(page, begin)
            page.locator(".items li").wait_for()
            address = f"JÖRG.{end[:4]}@bücher.example"
            for typed, shown in (("ann@home", "Enter an address such as"), (address, address)):
                page.get_by_role("textbox", name="Email").fill(typed)
                press(page, end)
                see(page, shown)
