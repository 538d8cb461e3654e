"""A box-office manager takes a sold row out, adds seats and raises prices."""

import pytest
from buyers_page import choose, open_event
from controls import enter, follow, press, see
from organizers_page import look
from playwright.sync_api import expect

on_both = pytest.mark.parametrize("device", ["desktop", "phone"])


def letters(theatre, show, section, row):
    return theatre.read(f"/events/{show}/seatmap")["availability"]["sections"][section][row]


@pytest.mark.slow_except("desktop")
@on_both
def test_a_sold_row_is_taken_out_and_its_guest_is_moved_during_a_pause(page, theatre, device):
    show = theatre.add_show(ticket_types=[])
    theatre.buy(show, "Ida Moor", "STALLS-D-3")
    theatre.ask("PATCH", f"/events/{show}", status="paused")
    theatre.open(page, f"show/{show}/presales")
    follow(page, "Block or unblock seats")
    page.get_by_label("Section or row").select_option(label="Stalls, row D")
    press(page, "Select")
    see(page, "20 seats selected, of which 1 held or sold")
    press(page, "Save seats")
    see(page, "1 blocked seat still held or sold, in 1 order")
    look(page, "guests to move")
    page.get_by_role("link", name="Ida Moor").click()
    press(page, "Exchange selected seats")
    choose(page, 1)
    press(page, "Exchange seats")
    see(page, "the earlier order")
    assert letters(theatre, show, "STALLS", "D") == "X" * 20


def test_an_imported_seat_is_not_taken_out_by_a_visit(page, theatre):
    show, seat = theatre.add_show(ticket_types=[]), "STALLS-D-1"
    theatre.ask("POST", f"/events/{show}/blocks", seat_ids=[seat], blocked=True, until_booked=True)
    facts = {"user_id": "ida", "status": "confirmed", "seats": [{"seat_id": seat, "amount": 0}]}
    order = theatre.ask("POST", f"/events/{show}/orders", orders=[facts])["data"][0]
    theatre.open(page, f"show/{show}/presales")
    see(page, "More seats")
    theatre.ask("POST", f"/orders/{order['order_id']}/cancel")
    assert letters(theatre, show, "STALLS", "D") == "A" * 20


@pytest.mark.slow_except("desktop")
@on_both
def test_an_open_map_gets_added_seats_and_the_date_stays_in_its_run(browser, page, theatre, device):
    show = theatre.add_show(ticket_types=[])
    theatre.add_show(ticket_types=[], starts_at="2087-03-29T19:30:00Z")
    with open_event(browser, theatre.cluster, show) as buyer:
        choose(buyer, 1)
        theatre.open(page, f"show/{show}/presales")
        press(page, "Add seats")
        dialog = page.get_by_role("dialog")
        for label, text in (("Section", "Gallery"), ("Rows", "AA, BB"), ("Seats in each", "6"),
                            ("Price", "11")):
            dialog.get_by_label(label).first.fill(text)
        look(page, "new seats")
        press(dialog, "Add seats")
        see(page, "The seats are added.")
        expect(buyer.locator(".legend")).to_contain_text("£11")
        see(buyer, "Stalls, row A, seat 1")
    assert letters(theatre, show, "Gallery", "BB") == "AAAAAA"
    follow(page, "Details")
    enter(page, Name="Lear")
    press(page, "Save changes")
    see(page, "You changed 2 dates.")


def test_categories_keep_their_seats_in_a_price_rise_and_show_their_sales(page, theatre):
    named = [{"name": "Standard", "price": 4500}, {"name": "Premium", "price": 7500}]
    show = theatre.add_show(
        ticket_types=[], prices={"STALLS": 7500, "CIRCLE": 4500}, price_categories=named)
    theatre.open(page, f"show/{show}/details")
    for number, price in ((1, "75"), (2, "95")):
        page.get_by_label(f"Category {number}").get_by_label("Price of its seats").fill(price)
        page.keyboard.press("Tab")
    press(page, "Save changes")
    see(page, "Saved.")
    assert [(one["name"], one["price"], one["seats"])
            for one in theatre.shows()[0]["price_categories"]] == [
        ("Standard", 7500, ["CIRCLE"]), ("Premium", 9500, ["STALLS"])]
    theatre.buy(show, "Ann", "STALLS-B-1", "STALLS-B-2")
    follow(page, "Sales")
    expect(page.get_by_role("row", name="Premium")).to_contain_text("£190")
    look(page, "sales by category")
