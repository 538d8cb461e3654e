"""Buyers and tills pay the amount that the page has shown, or nothing."""


import pytest
from buyers_page import basket, choose, open_event, see_ticket
from controls import enter, press, see
from organizers_page import sign_in
from playhouse import TYPES, Theatre
from playwright.sync_api import expect
from shows import HALL
from visit import check_accessibility, visit

ADULT = {"tickets": {"STALLS-A-1": "adult"}}


def hold_for_child(page):
    choose(page, 1)
    page.click("#hold")
    basket(page).get_by_role("combobox").select_option("child")


def make_event(cluster, child_price=2500):
    types = [TYPES[0], {"id": "child", "name": "Child", "prices": {"*": child_price}}]
    return cluster.make_event("Lear", HALL, {"*": 4000}, ticket_types=types)


def only_hold(cluster, event):
    (hold,) = cluster.ask("GET", f"/events/{event}/reservations")["data"]
    return f"/reservations/{hold['hold_id']}"


def charged(cluster, event):
    orders = cluster.ask("GET", f"/events/{event}/orders?consistency=linearizable")["data"]
    return [order["amount"] for order in orders]


@pytest.mark.slow_except(r"2500-Pay \u20ac25")
@pytest.mark.parametrize(("price", "label"), [(2500, "Pay €25"), (0, "Book for free")])
def test_a_basket_that_another_device_has_changed_needs_a_new_press(browser, cluster, price, label):
    event = make_event(cluster, price)
    with open_event(browser, cluster, event, refusals=[409], phone=True) as page:
        hold_for_child(page)
        expect(page.locator("#pay")).to_have_text(label)
        cluster.ask("PATCH", only_hold(cluster, event), ADULT)
        # The answer to a new name has the new price, which the buyer hasn't seen.
        basket(page).locator(".holder summary").click()
        basket(page).get_by_label("Name").fill("Ann")
        press(page, label)
        see(page, "New total: €40. Nothing was charged.")
        expect(basket(page).get_by_role("combobox")).to_have_value("adult")
        check_accessibility(page, "a changed basket")
        assert charged(cluster, event) == []
        press(page, "Pay €40")
        see_ticket(page, 1)
    assert charged(cluster, event) == [4000]


@pytest.mark.slow
def test_a_payment_that_is_resumed_after_a_reload_keeps_its_amount(browser, cluster):
    event = make_event(cluster)
    with open_event(browser, cluster, event, refusals=[409, 503]) as page:
        hold_for_child(page)
        page.route("**/commit", lambda route: route.abort())
        with page.expect_request("**/commit"):
            press(page, "Pay €25")
        page.goto("about:blank")
        page.unroute("**/commit")
        cluster.ask("PATCH", only_hold(cluster, event), ADULT)
        page.go_back()
        see(page, "New total: €40.")
        expect(page.locator("#pay")).to_have_text("Pay €40")
    assert charged(cluster, event) == []


def test_every_language_names_the_new_total(browser, cluster):
    texts = """() => Promise.all(["de", "en", "es", "fr", "it"].map(async (language) =>
      (await import(`/pages/buyer/strings.${language}.js`)).default.amountChanged("€40")))"""
    with visit(browser, cluster.url) as page:
        assert len({text for text in page.evaluate(texts) if "€40" in text}) == 5


def open_till(browser, theatre, event, refusals):
    return visit(browser, f"{theatre.cluster.url}/organize#show/{event}/sell", refusals=refusals)


def choose_at_till(page, theatre):
    sign_in(page, theatre.key)
    choose(page, 1)
    see(page, "The buyer pays £24.")


def reserve(page):
    press(page, "Reserve")
    enter(page, Name="Ann")
    press(page, "Reserve seats")


@pytest.mark.slow_except("sale")
@pytest.mark.parametrize("kind", ["sale", "reservation"])
def test_a_till_books_nothing_if_the_hold_changes_just_before_its_commit(browser, cluster, kind):
    theatre = Theatre(cluster)
    event = theatre.add_show()

    def overtake(route):
        theatre.ask("PATCH", only_hold(cluster, event), amounts={"STALLS-A-1": 3000})
        route.continue_()

    with open_till(browser, theatre, event, [404, 409]) as page:
        choose_at_till(page, theatre)
        page.route("**/commit", overtake)
        reserve(page) if kind == "reservation" else press(page, "Sell tickets")
        see(page, "it now comes to £30.")
    assert charged(cluster, event) == []


@pytest.mark.slow
def test_a_till_does_not_reserve_at_a_price_that_it_has_not_shown(browser, cluster):
    theatre = Theatre(cluster)
    event = theatre.add_show()
    with open_till(browser, theatre, event, [404, 409, 410]) as page:
        choose_at_till(page, theatre)
        theatre.ask("DELETE", only_hold(cluster, event))
        theatre.ask("PATCH", f"/events/{event}", prices={"*": 3000})
        reserve(page)
        see(page, "Check the new total of £30")
        assert charged(cluster, event) == []
        press(page, "Reserve seats")
        see(page, "Reserved. 1 seat · £30 to pay")
