"""The box office's fields are in view, and its orders say whose they are and what has happened."""

import pytest
from buyers_page import see_uncovered
from controls import see
from organizers_page import downloaded
from playwright.sync_api import expect


@pytest.mark.slow_except("6")
@pytest.mark.parametrize("count", [1, 2, 6])
def test_the_total_does_not_cover_the_name_fields(page, theatre, count):
    page.set_viewport_size({"width": 1280, "height": 800})
    theatre.open(page, f"show/{theatre.add_show()}/sell")
    page.get_by_role("button", name=f"Best {count} seat").click()
    see(page, "The buyer pays")
    assert page.evaluate("scrollY") == 0
    for part in ("#holder-name", "#holder-email", ".due [type=submit]", ".items select >> nth=0"):
        see_uncovered(page.locator(part))


def sell_without_name(theatre, event, user, seat):
    hold = theatre.ask("POST", f"/events/{event}/reservations", client_reservation_id=user,
                       user_id=user, seat_ids=[seat])["hold_id"]
    paid = {"method": "cash", "reference": user, "amount": 2400, "currency": "GBP"}
    return theatre.ask("POST", f"/reservations/{hold}/commit", paid=paid)["order_id"]


def test_an_order_without_a_name_shows_the_shops_customer(page, theatre):
    event = theatre.add_show()
    sell_without_name(theatre, event, "box-office-1", "STALLS-A-1")
    order = sell_without_name(theatre, event, "c-4711", "STALLS-A-2")
    theatre.open(page, f"show/{event}/orders")
    see(page, "2 orders")
    assert sorted(page.locator(".lines strong").all_inner_texts()) == ["Customer c-4711", "No name"]
    theatre.ask("PATCH", f"/orders/{order}", holder={"name": "Ann"})
    theatre.open(page, f"order/{order}")
    expect(page.locator(".terms")).to_contain_text("Customer IDc-4711")


@pytest.mark.slow
def test_an_order_says_who_owes_a_refund(page, theatre):
    order = sell_without_name(theatre, theatre.add_show(), "c-1", "STALLS-A-1")
    theatre.ask("POST", f"/orders/{order}/cancel", refund=2400)
    theatre.open(page, f"order/{order}")
    assert "You have yet to refund\n£24" in page.inner_text(".terms")


@pytest.mark.slow
def test_lists_and_downloads_show_a_lost_dispute(page, theatre):
    event = theatre.add_show()
    theatre.buy(event, "Ann", "STALLS-A-1")
    orders = theatre.read(f"/events/{event}/orders")
    orders["data"][0]["dispute_lost"] = True
    page.route("**/events/*/orders?*", lambda route: route.fulfill(json=orders))
    for name in ("names", "seats"):
        theatre.open(page, f"show/{event}/lists/{name}")
        see(page, f"Door list by {name[:-1]}:")
        assert "Dispute lost" in page.inner_text(".sheet tbody")
    assert downloaded(page, "Download orders (CSV)")[0]["Status"] == "Dispute lost"
