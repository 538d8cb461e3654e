"""A manager changes a run on /organize, cancels a date, and looks after its waiting list."""

import re

import pytest
from cluster import wait_until
from controls import enter, follow, press, see
from organizers_page import downloaded, look, set_price
from playwright.sync_api import expect


@pytest.mark.slow
def test_prices_and_times_change_on_the_ticked_dates(page, theatre):
    first = theatre.add_show(ends_at="2087-03-28T21:30:00Z")
    theatre.add_show(starts_at="2087-03-29T14:00:00Z")
    theatre.add_show(starts_at="2087-03-29T19:30:00Z", status="paused",
                     prices={"STALLS": 2400, "CIRCLE": 1000})
    # The clocks have gone forward by then.
    theatre.add_show(starts_at="2087-03-30T18:30:00Z", ends_at="2087-03-30T21:30:00Z")
    theatre.open(page, f"show/{first}/details")
    set_price(page, "Stalls", "30")
    enter(page, Starts="2087-03-28T20:00", Sales_close="2087-03-28T19:00")
    press(page, "Save changes")
    see(page, "Two dates would start on Sat, 29 Mar 2087, 20:00")
    page.get_by_label("29 Mar 2087, 14:00").uncheck()
    page.reload()
    see(page, "Change other dates, too")
    look(page, "changing a run")
    press(page, "Save changes")
    press(page, "Move these dates")
    see(page, "You changed 3 dates.")
    times = ("starts_at", "ends_at", "off_sale_at")
    assert [(*((show[name] or "")[8:16] for name in times), show["prices"])
            for show in theatre.shows()] == [
        ("28T20:00", "28T22:00", "28T19:00", {"STALLS": 3000, "CIRCLE": 2400}),
        ("29T14:00", "", "", {"*": 2400}),
        ("29T20:00", "", "29T19:00", {"STALLS": 3000, "CIRCLE": 1000}),
        ("30T19:00", "30T22:00", "30T18:00", {"STALLS": 3000, "CIRCLE": 2400})]


@pytest.mark.slow
def test_the_page_asks_before_it_replaces_a_dates_own_price(page, theatre):
    first = theatre.add_show()
    theatre.add_show(starts_at="2087-03-29T14:00:00Z", prices={"*": 1500})
    theatre.open(page, f"show/{first}/details")
    set_price(page, "Stalls", "30")
    press(page, "Save changes")
    see(page, "14:00 has another price")
    assert theatre.shows()[1]["prices"] == {"*": 1500}


@pytest.mark.slow
def test_a_change_that_stops_in_the_middle_of_a_run_can_be_finished(page, theatre):
    dates = [theatre.add_show(starts_at=f"2087-03-0{day}T19:30:00Z") for day in "1234"]
    theatre.open(page, f"show/{dates[0]}/details")
    enter(page, Name="The Storm", Starts="2087-03-01T20:00")
    theatre.ask("PATCH", f"/events/{dates[2]}", status="ended")
    press(page, "Save changes")
    press(page, "Move these dates")
    see(page, "Saved so far: 2 of 4 dates. Mon, 3 Mar")
    page.reload()
    press(page, "Save changes")
    press(page, "Move these dates")
    see(page, "Saved.")
    assert [show["starts_at"][11:13] for show in theatre.shows()] == ["20", "20", "19", "20"]


@pytest.mark.slow
def test_a_type_stays_for_the_box_office_only_in_the_whole_run(page, theatre):
    first = theatre.add_show()
    theatre.add_show(starts_at="2087-03-29T19:30:00Z", ticket_types=[])
    theatre.open(page, f"show/{first}/details")
    press(page, "Add a ticket type")
    enter(page, Name_of_the_type="School", Stalls="9")
    expect(page.get_by_label("Box office only")).to_have_count(2)
    page.get_by_label("Box office only").last.check()
    press(page, "Save changes")
    page.wait_for_url(f"**/{first}")
    follow(page, "Details")
    enter(page, Name_of_the_type="Class", Stalls="8")
    press(page, "Save changes")
    page.wait_for_url(f"**/{first}")
    follow(page, "Details")
    follow(page, "Add dates")
    see(page, "More dates for")
    enter(page, Starts="2087-04-05T15:00")
    press(page, "Save as draft")
    see(page, "This is a draft")
    types = [show["ticket_types"] for show in theatre.shows()]
    assert [(one[0]["name"], one[-1]["name"], one[-1]["prices"], one[-1]["sellers_only"])
            for one in types] == [("Adult", "Class", {"STALLS": 800}, True)] * 3
    follow(page, "Details")
    page.get_by_label("Box office only").last.uncheck()
    press(page, "Save changes")
    see(page, "You changed 3 dates.")
    assert not any(show["ticket_types"][-1].get("sellers_only") for show in theatre.shows())


def reserve(theatre, event, name, seat):
    hold = theatre.ask("POST", f"/events/{event}/reservations", client_reservation_id=name,
                       user_id=name, seat_ids=[seat], holder={"name": name},
                       metadata={"phone": "020 7946 0123"})["hold_id"]
    return theatre.ask("POST", f"/reservations/{hold}/commit", idempotency_key=hold,
                       paying={"reservation": True})["payment_id"]


@pytest.mark.slow
def test_a_cancelled_show_keeps_its_people_to_contact(page, theatre):
    event = theatre.add_show()
    partly = theatre.buy(event, "Ann", "STALLS-B-1", "STALLS-B-2")
    theatre.ask("POST", f"/orders/{partly}/cancel", seat_ids=["STALLS-B-2"])
    theatre.ask("POST", f"/orders/{theatre.buy(event, 'Refunded', 'STALLS-B-3')}/cancel")
    theatre.ask("POST", f"/orders/{theatre.buy(event, 'Former', 'STALLS-B-4')}/reissue",
                holder={"name": "Bo", "email": "bo.with.a.long.address@theatre.example.org"})
    reserve(theatre, event, "Cy", "STALLS-B-5")
    released = reserve(theatre, event, "Released", "STALLS-B-6")
    theatre.ask("POST", f"/payments/{released}", status="failed")
    theatre.open(page, f"show/{event}")
    press(page, "Cancel show")
    see(page, "It also ends 1 reservation.")
    theatre.ask("PATCH", f"/events/{event}", status="cancelled")
    wait_until(lambda: {order["status"] for order in theatre.read(
        f"/events/{event}/orders")["data"]} == {"cancelled", "failed"})
    page.reload()
    follow(page, "Lists")
    expect(page.locator(".sheet tbody tr")).to_have_text([
        "AnnStalls, row B: 1", re.compile("Bo.*example.org"), re.compile("Cy020.*not paid")])
    look(page, "people to contact")
    assert [(row["Name"], row["Seat"], row["Phone"])
            for row in downloaded(page, "Download orders (CSV)")] == [
        ("Ann", "1", ""), ("Bo", "4", ""), ("Cy", "5", "020 7946 0123")]


@pytest.mark.slow
def test_a_waiting_list_has_names_and_its_offers_outlast_a_night(page, theatre):
    event = theatre.add_show()
    theatre.open(page, f"show/{event}/wishes")
    page.get_by_label("Open: buyers can join").check()
    press(page, "Save")
    see(page, "Saved.")
    assert theatre.read(f"/events/{event}/wishes")["offer_seconds"] == 86_400
    theatre.buy(event, "First", "STALLS-A-12")
    wishes = [theatre.ask("POST", f"/events/{event}/wishes", user_id=name, holder={"name": name},
                          pick={"quantity": 1, "accessible": name != "Ann"})["wish_id"]
              for name in ("Ann", "Gone", "Bo")]
    theatre.ask("DELETE", f"/events/{event}/wishes/{wishes[1]}")
    expect(page.locator("tbody tr")).to_have_text([re.compile("Ann1Has an offer until"), "Bo11"])
    look(page, "who is waiting")


@pytest.mark.slow
def test_lists_count_free_tickets_in_a_show_without_types(page, theatre):
    event = theatre.add_show(ticket_types=[])
    theatre.buy(event, "Critic", "STALLS-B-1", "STALLS-B-2", amounts={"STALLS-B-1": 0})
    theatre.open(page, f"show/{event}/lists/summary")
    expect(page.get_by_role("row", name="Free ticket")).to_have_text("Free ticket1£0")
    rows = downloaded(page, "Download orders (CSV)")
    assert [row["Ticket type"] for row in rows] == ["Free ticket", ""]
