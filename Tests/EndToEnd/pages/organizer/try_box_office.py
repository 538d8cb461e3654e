"""A theatre sets up a run of six on /organize, and gets through a day at the till."""

import datetime
import re

import pytest
from buyers_page import choose
from controls import enter, follow, press, see
from organizers_page import check, downloaded, figure, lose_answer
from playwright.sync_api import expect

DEVICES = pytest.mark.parametrize("device", ["desktop", "phone"])


def enter_run(page):
    """Six evenings, across the night in which the clocks go forward."""
    follow(page, "New show")
    enter(page, Name="The Tempest", Starts="2087-03-27T19:30", Stalls="24", Circle="18")
    for _ in range(5):
        press(page, "Add a date")
    page.get_by_label("Currency").select_option("GBP")
    press(page, "Add a ticket type")
    enter(page, Name_of_the_type="Child", Stalls="12", Circle="9")
    press(page, "Add a presale")
    enter(page, Code="ARIEL", Sales_open_to_everybody="2087-01-10T10:00")


@pytest.mark.slow_except("desktop")
@DEVICES
def test_a_run_of_six_goes_on_sale_in_one_step(page, theatre):
    enter_run(page)
    enter(page, **{"Description (optional)": "A storm.\nAn island."})
    check(page, "a new run")
    press(page, "Save and put on sale")
    see(page, "Members can buy from now on, with the code ARIEL.")
    press(page, "Start selling")
    expect(page.locator(".badge")).to_have_text(["Presale"] * 6)
    shows = theatre.shows()
    assert [show["starts_at"][5:16] for show in shows] == [
        "03-27T19:30", "03-28T19:30", "03-29T19:30", "03-30T18:30", "03-31T18:30", "04-01T18:30"]
    for show in shows:
        assert (show["status"], show["listed"]) == ("on_sale", True), show
        assert show["off_sale_at"] == show["starts_at"], show
        assert show["description"] == "A storm.\nAn island.", show
        assert show["ticket_types"][1]["prices"] == {"STALLS": 1200, "CIRCLE": 900}, show
        (presale,) = theatre.read(f"/events/{show['event_id']}/allotments")["data"]
        assert (presale["seats"], presale["then"]) == (300, "public"), presale
        assert presale["closes_at"] == show["on_sale_at"] == "2087-01-10T10:00:00.000Z", presale
    theatre.buy(shows[1]["event_id"], "Ada", "STALLS-B-1", "CIRCLE-L-1",
                allotment="Members", code="ariel")
    page.reload()
    expect(page.locator(".sold").nth(1)).to_have_text("2 of 300 sold£42")
    check(page, "the list of shows")


@pytest.mark.slow
def test_an_interrupted_run_creates_no_date_twice(page, theatre):
    enter_run(page)
    lose_answer(page, "/events$", "Save as draft")
    lose_answer(page, "/blocks$", "Finish saving")
    page.get_by_role("button", name="Finish saving").dblclick()
    expect(page.locator(".badge")).to_have_text(["Draft"] * 6)
    press(page, "Put 6 drafts on sale")
    press(page, "Start selling")
    expect(page.locator(".badge")).to_have_text(["Presale"] * 6)
    assert [theatre.counts(show["event_id"])["blocked"] for show in theatre.shows()] == [300] * 6


@pytest.mark.slow
def test_a_copy_keeps_the_presale_and_closes_before_its_own_start(page, theatre):
    event = theatre.add_show(off_sale_at="2087-03-28T18:45:00Z")
    theatre.add_presale(event, ["STALLS-B-1", "STALLS-B-2"], closes_at="2087-01-10T10:00:00Z")
    theatre.ask("POST", f"/events/{event}/blocks", seat_ids=["STALLS-K-1"], blocked=True)
    theatre.buy(event, "Ada", "STALLS-B-1", allotment="Members", code="ARIEL")
    page.reload()
    follow(page, "Add dates")
    enter(page, Starts="2020-04-05T15:00")
    press(page, "Save as draft")
    see(page, "This date is in the past.")
    enter(page, Starts="2087-04-05T15:00")
    press(page, "Save as draft")
    see(page, "This is a draft")
    copy = theatre.shows()[1]
    assert copy["off_sale_at"] == "2087-04-05T13:15:00.000Z", copy
    (presale,) = theatre.read(f"/events/{copy['event_id']}/allotments")["data"]
    assert (presale["code"], presale["seats"], presale["then"]) == ("ARIEL", 2, "public"), presale
    assert theatre.counts(copy["event_id"])["blocked"] == 3
    follow(page, "Details")
    enter(page, Name="The Storm", Starts="2087-04-06T16:00")
    press(page, "Save changes")
    press(page, "Move the show")
    see(page, "Saved.")
    assert [(show["name"], show["off_sale_at"][:16]) for show in theatre.shows()] == [
        ("The Storm", "2087-03-28T18:45"), ("The Storm", "2087-04-06T14:15")]


@pytest.mark.slow
def test_a_show_moves_only_after_a_confirmation(page, theatre):
    theatre.open(page, f"show/{theatre.add_show()}")
    follow(page, "Details")
    enter(page, Starts="2087-04-06T16:00")
    press(page, "Save changes")
    see(page, "to Sun, 6 Apr 2087, 16:00")
    check(page, "moving a show")
    assert theatre.shows()[0]["starts_at"][:16] == "2087-03-28T19:30"
    press(page, "Move the show")
    see(page, "Saved.")
    assert theatre.shows()[0]["starts_at"][:16] == "2087-04-06T15:00"


@pytest.mark.slow
def test_a_date_at_which_the_hall_is_taken_needs_a_confirmation(page, theatre):
    event = theatre.add_show(starts_at="2999-01-16T19:30:00Z")
    theatre.open(page, f"new/{theatre.hall}/{event}")
    enter(page, Starts="2999-01-16T19:30")
    for action in ("Save and put on sale", "Go back", "Save as draft"):
        press(page, action)
    see(page, "The Tempest is in this hall on")
    assert len(theatre.shows()) == 1
    press(page, "Continue anyway")
    see(page, "This is a draft")
    follow(page, "Details")
    enter(page, Starts="2999-01-16T20:00")
    press(page, "Save changes")
    see(page, "The Tempest is in this hall on")


@pytest.mark.slow
def test_a_time_in_the_past_needs_a_confirmation(page, theatre):
    event = theatre.add_show(starts_at="2999-01-16T19:30:00Z")
    theatre.add_presale(event, ["STALLS-B-1"])
    before = theatre.shows()
    theatre.open(page, f"show/{event}/details")
    for label, year in (("Starts", 2020), ("Sales open", 2018), ("Sales close", 2019)):
        enter(page, **{label: f"{year}-01-16T19:30"})
        press(page, "Save changes")
        see(page, f"{year}, 19:30, which is in the past")
        press(page, "Go back")
    follow(page, "Presales")
    press(page, "Code and times")
    enter(page, Closes="2020-01-16T19:30")
    press(page, "Save")
    see(page, "which is in the past")
    assert theatre.shows() == before


@pytest.mark.slow
def test_resuming_a_show_after_its_date_needs_a_confirmation(page, theatre):
    event = theatre.add_show(starts_at="2020-01-16T19:30:00Z", status="paused")
    theatre.open(page, f"show/{event}")
    press(page, "Resume sales")
    see(page, "enter its new date first")
    press(page, "Continue anyway")
    see(page, "Sales have resumed.")


@pytest.mark.slow
def test_a_closed_presale_offers_to_release_its_seats(page, theatre):
    event = theatre.add_show()
    theatre.add_presale(event, ["STALLS-B-1", "STALLS-B-2"], closes_at="2020-01-10T10:00:00Z")
    theatre.open(page, f"show/{event}")
    see(page, "has closed, and keeps 2 seats")
    press(page, "Put them on general sale")
    figure(page, "Available", "300")


@pytest.mark.slow
def test_a_past_show_is_over_and_passes_on_its_currency(page, theatre):
    start = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=6)
    event = theatre.add_show(starts_at=f"{start:%Y-%m-%dT%H:%M:%SZ}")
    press(page, "Past shows")
    expect(page.locator(".badge")).to_have_text(["Over"])
    follow(page, "New show")
    expect(page.get_by_label("Currency")).to_have_value("GBP")
    theatre.open(page, f"show/{event}/sell")
    see(page, "This show is over.")


@pytest.mark.slow
def test_the_list_of_orders_goes_on_after_fifty(page, theatre):
    event = theatre.add_show(prices={"*": 0}, ticket_types=[])
    for index in range(52):
        theatre.buy(event, f"Guest {index}", f"STALLS-{'BCD'[index // 20]}-{index % 20 + 1}")
    theatre.open(page, f"show/{event}/orders")
    press(page, "Show 2 more orders")
    expect(page.get_by_role("link", name="Guest")).to_have_count(52)


def test_the_shop_and_the_hall_get_their_details(page, theatre):
    follow(page, "Add your name, logo and terms")
    enter(page, Name="Harbour Playhouse", Contact="box@example.org", Colour="#7a1f3d",
          Link_to_your_terms="example.org/terms")
    press(page, "Save")
    see(page, "Enter an address that begins with https://")
    enter(page, Link_to_your_terms="https://example.org/terms")
    page.get_by_label("Buyers must give an email address").check()
    check(page, "the shop")
    press(page, "Save")
    see(page, "Saved.")
    assert theatre.read("/shop") == {
        "name": "Harbour Playhouse", "contact": "box@example.org", "color": "#7a1f3d",
        "terms_url": "https://example.org/terms", "privacy_url": None, "price_note": None,
        "logo_url": None, "email_required": True}
    follow(page, "Halls")
    press(page, "Name and address")
    enter(page, Address="1 Quay Street, Whitby")
    press(page, "Save")
    see(page, "Europe/London · 1 Quay Street, Whitby")


def sell(page, amount, method="Cash"):
    total = page.get_by_text(f"The buyer pays {amount}.")
    expect(total).to_be_in_viewport(ratio=1)
    page.get_by_label("Payment").select_option(label=method)
    press(page, "Sell tickets")
    see(page, re.compile(f"Sold.*{amount}"))


def next_sale(page):
    expect(page.get_by_role("link", name="Next sale")).to_be_focused()
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="Best seats").wait_for()


def sell_all_day(page, theatre, tonight):
    theatre.open(page, f"show/{tonight}/sell")
    page.get_by_role("heading", name="Best seats").wait_for()
    page.keyboard.press("2")
    see(page, "The buyer pays £48.")
    page.keyboard.press("Enter")
    see(page, "Sold. 2 tickets · £48 · Cash")
    next_sale(page)
    choose(page)
    page.get_by_role("button", name="Stalls, row A, seat 5,").press("Enter")
    see(page, "Stalls, row A, seat 5 is sold: Zoë Adams")
    page.get_by_label("Where").select_option(label="With a wheelchair space")
    press(page, "Best 1 seat")
    page.get_by_label("seat 12 (wheelchair space)").first.select_option(label="Child")
    enter(page, **{"Name (optional)": "=1+1"})
    check(page, "the till")
    sell(page, "£12.50")
    next_sale(page)
    page.get_by_label("Sell from").select_option("Members")
    press(page, "Best 2 seats")
    see(page, "Circle, row L")
    counts = theatre.counts(tonight)
    assert counts["blocked"] + counts["held"] == 4, "the presale's seats aren't public"
    enter(page, **{"Name (optional)": "Ann Young"})
    sell(page, "£48", "Our card terminal")
    next_sale(page)
    expect(page.get_by_label("Sell from")).to_have_value("")


def sell_to_a_group(page, theatre, tomorrow):
    """Ten seats are this show's limit, and their total stays in view."""
    theatre.open(page, f"show/{tomorrow}/sell")
    page.get_by_text("29 Mar 2087").wait_for()
    choose(page, *range(1, 12))
    see(page, "A sale has at most 10 seats.")
    page.evaluate("scrollTo(0, 0)")
    sell(page, "£240")


def refund_in_cash(page):
    press(page, "Refund selected seats")
    press(page, "Refund")
    expect(page.locator(".badge")).to_have_text("Refund owed")
    follow(page, "Takings")
    figure(page, "Cash", "£300.50")
    press(page, "Pay out")
    press(page, "Record the payout")
    figure(page, "Cash", "£60.50")


@pytest.mark.slow_except("desktop")
@DEVICES
def test_a_day_at_the_till_matches_the_drawer(page, theatre):
    tonight = theatre.add_show()
    tomorrow = theatre.add_show(starts_at="2087-03-29T19:30:00Z", max_seats_per_user=10)
    theatre.add_presale(tonight, [f"CIRCLE-L-{seat}" for seat in range(1, 5)])
    theatre.buy(tonight, "Zoë Adams", "STALLS-A-5", "STALLS-A-6")
    theatre.ask("POST", f"/orders/{theatre.buy(tomorrow, 'Ill', 'STALLS-K-1')}/cancel", refund=2000)
    sell_all_day(page, theatre, tonight)
    sell_to_a_group(page, theatre, tomorrow)
    refund_in_cash(page)
    figure(page, "Card terminal", "£48")
    figure(page, "Online", "£52")
    enter(page, **{"Cash at the start of the day (GBP)": "100"})
    see(page, "The drawer should hold £160.50.")
    check(page, "the takings")
    rows = downloaded(page, "Download (CSV)")
    assert [row["Amount"] for row in rows if row["Paid by"] == "Cash"] == [
        "48.00", "12.50", "240.00", "-240.00"]
    enter(page, Day="2020-01-01")
    see(page, "No money was taken")
    enter(page, **{"Until (optional)": "2999-01-01"})
    page.get_by_role("heading", name="By day").wait_for()
    figure(page, "Cash", "£60.50")
    assert downloaded(page, "Download (CSV)") == rows
    assert all(re.fullmatch(r"\w{4}-\w{4}", row["Order number"]) and row["Seller"] for row in rows)
    theatre.open(page, f"show/{tonight}/lists")
    expect(page.locator("tbody th")).to_have_text(["=1+1", "Adams, Zoë", "Young, Ann", "No name"])
    see(page, "Stalls, row A: 12 (wheelchair space)")
    (row,) = (row for row in downloaded(page, "Download orders (CSV)") if row["Wheelchair space"])
    assert (row["Name"], row["Ticket type"], row["Price"]) == ("'=1+1", "Child", "12.50"), row
