"""The box office treats a subscription as one thing."""

from buyers_page import choose
from controls import enter, press, see
from playhouse import orders


def subscribe(page, theatre, choose_seats, **fields):
    events = [theatre.add_show(name=name, ticket_types=[], **fields) for name in ("Lear", "Tosca")]
    choose_seats(events)
    page.get_by_text("Subscription:").click()
    page.get_by_role("checkbox", name="Tosca").check()
    enter(page, **{"Name (optional)": "Sue Scriber"})
    press(page, "Continue to payment")
    press(page, "Mark as paid")
    see(page, "Sold. 2 tickets")
    return events


def holders(theatre, events):
    return [one["holder"]["name"] for one in orders(theatre, *events)
            if one["status"] == "confirmed"]


def test_a_standing_subscription_takes_any_free_place(page, theatre):
    def stand(events):
        theatre.buy(events[1], "Early", "Terrace-1")
        theatre.open(page, f"show/{events[0]}/sell")
        press(page, "Best 1 seat")

    hall = theatre.ask("POST", "/venues", name="Ground", time_zone="Europe/London", sections=[
        {"id": "Terrace", "name": "Terrace", "standing": 3000}])["venue_id"]
    events = subscribe(page, theatre, stand, venue_id=hall)
    assert sorted(holders(theatre, events)) == ["Early", "Sue Scriber", "Sue Scriber"]


def test_a_name_and_new_tickets_cover_all_dates_and_a_refund_says_that_it_does_not(page, theatre):
    def sit(events):
        theatre.open(page, f"show/{events[0]}/sell")
        choose(page, 3)

    events = subscribe(page, theatre, sit)
    for button, confirmation, name in (("Reissue tickets", "Reissue", "Tom"),
                                       ("Change name or contact", "Save", "Tim")):
        press(page, button)
        page.get_by_role("dialog").get_by_label("Name").fill(name)
        press(page.get_by_role("dialog"), confirmation)
        page.get_by_role("heading", name=name).wait_for()
        assert holders(theatre, events) == [name] * 2
    press(page, "Refund selected seats")
    see(page, "only this date of the subscription")
