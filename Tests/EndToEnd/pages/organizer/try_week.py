"""A box office's first week: cashiers, callers, a school, free tickets and subscribers."""

import json

import pytest
from buyers_page import choose
from calls import refused
from cluster import wait_until
from controls import enter, follow, press, see
from organizers_page import COUNT_CLICKS, check, outage, reserve, sign_in, withhold_answer
from playhouse import SCHOOL, TYPES, cashier, ledger, orders
from playwright.sync_api import expect


def test_a_cashier_gets_a_key_sees_only_the_till_and_loses_the_key(till, theatre):
    theatre.add_show()
    office = till("cashiers", key=theatre.key)
    enter(office, Name="Zoë M")
    press(office, "Create key")
    page = till("takings", key=office.get_by_label("Key for Zoë M").input_value())
    check(office, "the cashiers")
    page.get_by_role("link", name="The Tempest").click()
    expect(page.get_by_role("navigation").get_by_role("link")).to_have_text(
        ["Shows", "Orders", "Refunds", "Box office", "Reservations", "Orders"])
    see(page, "Best seats")
    page.keyboard.press("2")
    see(page, "The buyer pays £48.")
    page.keyboard.press("Enter")
    see(page, "Sold. 2 tickets · £48 · Cash")
    assert ledger(theatre) == [("Zoë M", "cash", 4800)]
    press(office, "Revoke")
    press(office, "Revoke key")
    expect(office.get_by_role("dialog")).to_have_count(0)
    page.keyboard.press("Enter")
    see(page, "Your key has expired or was revoked")


@pytest.mark.slow
def test_the_till_holds_its_seats_while_it_names_their_price(till, theatre):
    event = theatre.add_show()
    page = till(f"show/{event}/sell", key=theatre.key)
    press(page, "Best 2 seats")
    see(page, "The buyer pays £48.")
    (hold,) = theatre.read(f"/events/{event}/reservations")["data"]
    page.clock.install()
    page.reload()
    choose(page, 1)
    see(page, "The buyer pays £72.")
    for seat in (*hold["seat_ids"], "STALLS-A-1"):
        with refused("seats_unavailable"):
            theatre.buy(event, "Quick", seat)
    page.clock.fast_forward("14:00")
    see(page, "Time is up.")
    theatre.ask("DELETE", f"/reservations/{hold['hold_id']}")
    theatre.buy(event, "Quick", "STALLS-A-1")
    theatre.ask("PATCH", f"/events/{event}", prices={"*": 3000})
    press(page, "Hold again")
    see(page, "just taken (Stalls, row A: 1)")
    see(page, "The buyer pays £60.")
    assert theatre.counts(event)["held"] == 2
    follow(page, "Shows")
    wait_until(lambda: theatre.counts(event)["held"] == 0)


def test_any_till_releases_a_reservation_or_takes_its_money_once(till, theatre):
    event = theatre.add_show()
    first = till(f"show/{event}/sell")
    press(first, "Best 3 seats")
    see(first, "£72.")
    reserve(first, "Gone Away")
    follow(first, "Leave reserved")
    press(first, "Best 2 seats")
    see(first, "£48.")
    reserve(first, "Ann Caller")
    check(first, "a reservation")
    door_list = till(f"show/{event}/lists", key=theatre.key)
    expect(door_list.get_by_role("row", name="Caller, Ann")).to_contain_text("Not paid")
    second = till(f"show/{event}/reservations", "Eve")
    see(second, "5 seats reserved · £120 to pay")
    second.get_by_role("link", name="Gone Away").click()
    press(second, "Release seats")
    press(second, "Release them")
    expect(second.locator(".badge")).to_have_text("Released")
    assert theatre.counts(event)["available"] == 298
    second.go_back()
    second.get_by_role("link", name="0161 496 · Comes late").click()
    second.get_by_label("Payment").select_option("card")
    press(second, "Mark as paid")
    see(second, "Sold. 2 tickets · £48 · Card terminal")
    press(first, "Mark as paid")
    see(first, "already paid for at another till. If you took £48, give it back.")
    assert ledger(theatre) == [("Eve", "card", 4800)]
    for order in orders(theatre, event):
        theatre.ask("DELETE", f"/users/{order['user_id']}/personal-data")
    assert "0161 496" not in json.dumps(orders(theatre, event))


@pytest.mark.slow
def test_a_school_of_60_takes_at_most_12_clicks(till, theatre):
    event = theatre.add_show(ticket_types=[*TYPES, SCHOOL])
    page = till("shows")
    page.evaluate(COUNT_CLICKS)
    page.get_by_role("link", name="The Tempest").click()
    page.get_by_text("Groups and whole rows").click()
    for row in "CDE":
        press(page, f"All of row {row}")
    page.get_by_label("Ticket type for all seats").select_option("school")
    expect(page.get_by_text("The buyer pays £540.")).to_be_in_viewport(ratio=1)
    check(page, "a group")
    reserve(page, "Hill School")
    # Playwright needs no clicks for the menu, the phone number and the note.
    assert page.evaluate("clicks") + 4 <= 12
    (order,) = orders(theatre, event)
    assert [seat["ticket_type"] for seat in order["seats"]] == ["school"] * 60


@pytest.mark.slow
def test_free_tickets_count_as_free_and_stay_free_in_an_exchange(till, theatre):
    event = theatre.add_show()
    page = till(f"show/{event}/sell", key=theatre.key)
    press(page, "Best 2 seats")
    page.get_by_label("Payment").select_option("free")
    press(page, "Sell tickets")
    press(page, "Exchange selected seats")
    choose(page, 1, 2)
    see(page, "Nothing to pay.")
    choose(page, 3)
    see(page, "The buyer pays £24.")
    press(page, "Exchange seats")
    see(page, "the earlier order")
    theatre.open(page, f"show/{event}/lists/summary")
    expect(page.get_by_role("row", name="Free ticket").locator("td")).to_have_text(["2", "£0"])


@pytest.fixture
def season(theatre):
    """Three plays before their public sale."""
    events = [theatre.add_show(name=name, starts_at=f"2999-0{month}-01T19:30:00Z",
                               on_sale_at="2999-01-01T10:00:00Z")
              for month, name in enumerate(["Lear", "Tosca", "Faust"], 3)]
    for event in events:
        theatre.add_presale(event, ["STALLS-A-8", "STALLS-A-9"], opens_at="2020-01-01T00:00:00Z")
    return events


def subscribe(till, season):
    page = till(f"show/{season[0]}/sell")
    for code, answer in (("PUCK", "no presale with this code"), ("ariel", "Best seats")):
        enter(page, Presale_code=code)
        press(page, "Use code")
        see(page, answer)
    choose(page, 9)
    page.get_by_text("Subscription:").click()
    for name in ("Tosca", "Faust"):
        page.get_by_role("checkbox", name=name).check()
    enter(page, **{"Name (optional)": "Sue Scriber", "Price of one seat for all dates (GBP)": "50"})
    return page


def close_tab_during(page, theatre, path, button):
    """Returns a new tab of the same browser."""
    withhold_answer(page, path, button)
    page.close()
    page = page.context.new_page()
    theatre.open(page, "shows")
    assert "Scriber" not in page.evaluate("JSON.stringify(localStorage)")
    sign_in(page, cashier(theatre, "Cas"))
    return page


def statuses(theatre, season):
    return [order["status"] for order in orders(theatre, *season)]


def seats_left(theatre, season):
    return [theatre.read(f"/events/{one}/allotments")["data"][0]["available"] for one in season]


def test_a_subscription_is_finished_after_its_tab_is_closed_twice(till, theatre, season):
    theatre.buy(season[2], "Early", "STALLS-A-8", allotment="Members", code="ARIEL")
    page = subscribe(till, season)
    choose(page, 8)
    see(page, "Faust · Wed, 1 May 2999, 20:30: Stalls, row A: 8 isn’t free.")
    page.get_by_role("button", name="Remove Stalls, row A, seat 8").click()
    see(page, "3 dates come to £50.")
    check(page, "a subscription")
    page = close_tab_during(page, theatre, "/commit$", "Continue to payment")
    assert statuses(theatre, season[:2]) == ["pending"]
    press(page, "Try again")
    page = close_tab_during(page, theatre, "/payments/", "Mark as paid")
    assert statuses(theatre, season[:2]) == ["confirmed", "pending"]
    press(page, "Try again")
    see(page, "Sold. 3 tickets · £50 · Cash")
    assert sorted(ledger(theatre)[1:]) == [("Cas", "cash", amount) for amount in (1666, 1667, 1667)]
    own = [one for one in orders(theatre, *season) if one["holder"]["name"] == "Sue Scriber"]
    assert [(one["seat_ids"], one["reference"]) for one in own] == [
        (["STALLS-A-9"], own[0]["reference"])] * 3
    assert page.evaluate("localStorage.length") == 0


@pytest.mark.slow
def test_a_subscription_is_undone_after_its_tab_is_closed(till, theatre, season):
    page = close_tab_during(subscribe(till, season), theatre, "/commit$", "Continue to payment")
    press(page, "Discard")
    see(page, "Nothing was booked.")
    assert seats_left(theatre, season) == [2, 2, 2]


@pytest.mark.slow
def test_another_till_finishes_a_subscription_without_taking_money_again(till, theatre, season):
    page = subscribe(till, season)
    press(page, "Continue to payment")
    first = close_tab_during(page, theatre, "/payments/", "Mark as paid")
    page = till(f"show/{season[2]}/reservations", "Eve")
    page.get_by_role("link", name="Sue Scriber").click()
    see(page, "The buyer has already paid £50, so take no money.")
    press(page, "Finish the sale")
    see(page, "Sold. 3 tickets")
    theatre.ask("POST", f"/orders/{orders(theatre, season[1])[0]['order_id']}/cancel")
    press(first, "Discard")
    see(first, "Dates of this subscription")
    assert statuses(theatre, season) == ["confirmed", "cancelled", "confirmed"]


@pytest.mark.slow
def test_a_subscription_is_undone_if_a_date_is_cancelled_meanwhile(till, theatre, season):
    page = subscribe(till, season)
    press(page, "Continue to payment")
    see(page, "Reserved. 3 seats · £50 to pay")
    theatre.ask("PATCH", f"/events/{season[1]}", status="cancelled")
    wait_until(lambda: statuses(theatre, season)[1] == "failed")
    press(page, "Mark as paid")
    see(page, "20:30 is cancelled. Nothing was booked. If you took £50, give it back.")
    see(page, "Refunds for you to pay out")
    assert statuses(theatre, season) == ["cancelled", "failed", "failed"]
    assert seats_left(theatre, season[::2]) == [2, 2]


@pytest.mark.slow
def test_a_hold_whose_answer_is_lost_is_found_again(till, theatre):
    event = theatre.add_show()
    page = till(f"show/{event}/sell")
    for seat, path in ((1, "**/reservations"), (2, "**/reservations/*")):
        with outage(page, path, arrives=True):
            choose(page, seat)
            see(page, "Holdfast isn’t answering")
    page.get_by_role("button", name="Remove Stalls, row A, seat 2").click()
    see(page, "The buyer pays £24.")
    assert theatre.counts(event)["held"] == 1
    press(page, "Sign out")
    wait_until(lambda: theatre.counts(event)["held"] == 0)


@pytest.mark.slow
def test_a_sale_that_an_earlier_version_left_unanswered_is_finished(till, theatre):
    event = theatre.add_show()
    page = till("shows")
    hold = {"client_reservation_id": "k", "user_id": "u", "seat_ids": ["STALLS-A-1"]}
    page.evaluate("(entry) => sessionStorage.setItem(...entry)", [
        f"holdfast-booking/{event}/",
        json.dumps({"event": event, "hold": hold, "method": "cash", "amount": 2400})])
    page.get_by_role("link", name="The Tempest").click()
    press(page, "Try again")
    see(page, "Sold. 1 ticket · £24 · Cash")


@pytest.mark.slow
def test_the_till_names_the_setting_that_limits_an_upgraded_cluster(till, theatre, request):
    settings = [f'"seller_seats_per_hold_max": {count},' for count in (100, 10)]
    theatre.cluster.reconfigure(*settings)
    request.addfinalizer(lambda: theatre.cluster.reconfigure(*settings[::-1]))
    page = till(f"show/{theatre.add_show()}/sell")
    page.get_by_text("Groups and whole rows").click()
    enter(page, How_many="11")
    for action in ("All of row C", "Find seats"):
        press(page, action)
        see(page, "can raise seller_seats_per_hold_max")
        press(page, "Best 2 seats")
        see(page, "The buyer pays £48.")
