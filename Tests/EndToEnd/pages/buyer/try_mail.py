"""Buyers who lose their browser, change their device, or come from a shop's login."""


import pytest
from buyer_tokens import accept_tokens, token
from buyers_page import NO_ROOM, choose, open_event, see_ticket
from controls import enter, press, see
from mailed_tickets import buy, link_in_mail
from organizers_page import look, sign_in
from shows import HALL, PRICES
from visit import visit
from waiting_lists import JOIN, Show


@pytest.fixture(scope="module")
def shop(start_cluster):
    return start_cluster(node_count=1, environment={"HOLDFAST_MAIL": "yes"})


def test_a_buyer_hears_before_paying_that_mail_may_not_reach_them(browser, shop):
    event = shop.make_event("Accents", HALL, PRICES)
    with open_event(browser, shop, event) as page:
        choose(page, 3)
        page.get_by_role("button", name="Reserve 1 seat").click()
        see(page, "Time left to pay")
        enter(page, Email="JÖRG@example.org")
        press(page, "Pay €45")
        see(page, "refuse accents before the @")
        assert shop.ask("GET", f"/events/{event}/orders")["data"] == []
        press(page, "Pay €45")
        see_ticket(page, 3)
        see(page, "sent to JÖRG@example.org")


def test_a_buyer_who_has_lost_their_storage_gets_the_tickets_back(browser, shop):
    event = shop.make_event("Lost", HALL, PRICES)
    with open_event(browser, shop, event) as page:
        bearers, locale = [], page.evaluate("navigator.language")
        page.on("request", lambda one: bearers.append((one.method, "authorization" in one.headers)))
        buy(page, 3, Email="ann@example.org")
        assert ("POST", True) in bearers and ("GET", True) not in bearers
    (order,) = shop.ask("GET", f"/events/{event}/orders")["data"]
    assert order["user_id"].startswith("hfu_") and order["holder"]["language"] == locale
    link_in_mail(shop, "ann@example.org", 1)
    with open_event(browser, shop, event, phone=True) as page:
        page.get_by_text("Find my tickets").click()
        enter(page, Address_that_you_bought_with="Ann@example.org")
        press(page, "Send my tickets")
        see(page, "they are on their way")
        look(page, "the search for tickets")
        page.goto(link_in_mail(shop, "ann@example.org", 2))
        see_ticket(page, 3)
    shop.ask("PATCH", f"/orders/{order['order_id']}", {"holder": {"email": "bob@example.org"}})
    with visit(browser, f"{shop.url}/organize#order/{order['order_id']}") as page:
        sign_in(page, shop.key)
        press(page, "Send again")
        see(page, "The tickets go to bob@example.org")


@pytest.mark.slow
def test_an_offer_is_bought_from_its_mail_on_another_device(browser, shop):
    show = Show(shop)
    taken, _ = show.hold(1, 2), show.hold(3, 4)
    show.ask("PUT", "/wishes", state="open")
    with open_event(browser, shop, show.id) as page:
        see(page, "We write to this address")
        enter(page, Email="cy@example.org")
        press(page, JOIN)
        see(page, "Your position: 1")
    shop.ask("DELETE", taken)
    with visit(browser, link_in_mail(shop, "cy@example.org", 1), True, [NO_ROOM]) as page:
        press(page, "Pay €90")
        see_ticket(page, 1, 2)
        assert link_in_mail(shop, "cy@example.org", 2) == page.url


@pytest.mark.slow
def test_a_released_pages_id_keeps_its_turn(browser, shop):
    event = shop.make_event("Former", HALL, PRICES)
    shop.ask("PUT", f"/events/{event}/queue", {"state": "open"})
    ticket = shop.ask("POST", f"/events/{event}/queue", {"user_id": "former"})["ticket"]
    kept = [{"name": "holdfast/user", "value": '"former"'},
            {"name": f"holdfast/ticket/{event}", "value": f'"{ticket}"'}]
    state = {"origins": [{"origin": shop.url, "localStorage": kept}]}
    with open_event(browser, shop, event, storage_state=state) as page:
        buy(page, 1)
    assert shop.ask("GET", f"/events/{event}/orders")["data"][0]["user_id"] == "former"


def test_a_shops_token_buys_without_an_open_sale(browser, start_cluster):
    shop = accept_tokens(start_cluster(node_count=1), open_sales=False)
    event = shop.make_event("Members", HALL, PRICES)
    with open_event(browser, shop, f"{event}/token/{token('member')}", refusals=[401]) as page:
        buy(page, 2)
        page.reload()
        see_ticket(page, 2)
        page.goto(f"{shop.url}/#token/{token('member', exp=1)}")
        see(page, "Your sign-in has expired")
        assert "token" not in page.url
    assert shop.ask("GET", f"/events/{event}/orders")["data"][0]["user_id"] == "member"
