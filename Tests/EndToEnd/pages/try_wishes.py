"""Waiting lists and ballots, from the organizer's form to the buyer's ticket."""

import re

import pytest
from buyers_page import NO_NETWORK, basket, check_looks, open_event, see_ticket
from controls import enter, press, see
from organizers_page import figure, look, sign_in
from playwright.sync_api import expect
from visit import visit
from waiting_lists import ENTER, JOIN, Show

LATER = "2086-06-01T10:00:00Z"


def save(office, state):
    office.get_by_label(f"{state}:").check()
    form = office.locator("form").element_handle()
    press(office, "Save")
    form.wait_for_element_state("hidden")


def test_a_buyer_on_the_waiting_list_gets_an_offer_and_pays(browser, cluster):
    show = Show(cluster)
    first, second = show.hold(1, 2), show.hold(3, 4)
    with show.organize(browser, phone=True) as office:
        sign_in(office, cluster.key)
        enter(office, Time_to_pay_for_an_offer="8")
        office.get_by_label("Unit").select_option("days")
        press(office, "Save")
        see(office, "up to 7 days")
        enter(office, Time_to_pay_for_an_offer="2")
        save(office, "Open")
        show.ask("POST", "/wishes", user_id="early", pick={"quantity": 2})
        with open_event(browser, cluster, show.id, phone=True) as page:
            see(page, re.compile("We won’t email or notify you.*48 hours to pay"))
            check_looks(page, "the invitation to the waiting list")
            page.get_by_text("Price, section and more").click()
            page.get_by_label("Maximum price per seat").select_option("€45")
            press(page, JOIN)
            expect(page.get_by_role("heading", name="You’re on the waiting list")).to_be_focused()
            page.reload()
            see(page, "Your position: 2")
            see(page, "2 seats · up to €45 per seat · Seats together")
            check_looks(page, "the waiting list")
            figure(office, "Waiting", "2")
            look(office, "the organizer's waiting list")
            save(office, "Off")
            see(page, "isn’t offering seats this way")
            save(office, "Closed")
            cluster.ask("DELETE", first)
            see(page, "Your position: 1")
            page.get_by_role("link", name="All events").click()
            see(page, "You’re on the waiting list")
            cluster.ask("DELETE", second)
            page.reload()
            page.get_by_role("link", name="We have seats for you").click()
            expect(basket(page)).to_contain_text(re.compile(r"Pay by: \w+,? \d+ \w+"))
            see(page, "If you decline")
            check_looks(page, "an offer")
            press(page, "Pay €90")
            see_ticket(page, 3, 4)
        figure(office, "Waiting", "0")


def test_a_ballots_loser_gets_the_seats_that_the_winner_declines(browser, cluster):
    """Two parties want three of the four seats. The loser gets them when the winner declines."""
    show = Show(cluster, on_sale_at=LATER)
    with show.organize(browser, phone=False) as office:
        sign_in(office, cluster.key)
        office.get_by_label("Hold a ballot").check()
        save(office, "Open")
        with (open_event(browser, cluster, show.id) as one,
              open_event(browser, cluster, show.id) as other):
            see(one, "Winners get their seats")
            check_looks(one, "the invitation to the ballot")
            for page in (one, other):
                press(page, "One more seat")
                press(page, ENTER)
                see(page, "You’re in the ballot")
            one.reload()
            see(one, re.compile("The draw is on Saturday,? 1 June 2086"))
            check_looks(one, "the ballot")
            figure(office, "Waiting", "2")
            look(office, "the organizer's ballot")
            show.open_sale()
            figure(office, "Ballot", "Finished")
            # The status line announces an offer before its heading appears.
            won = one.get_by_role("heading", name="We have seats for you")
            expect(won.or_(one.get_by_text("didn’t get seats"))).to_be_visible()
            winner, loser = (one, other) if won.is_visible() else (other, one)
            see(loser, "You didn’t get seats in the ballot")
            check_looks(loser, "a lost ballot")
            press(winner, "Decline these seats")
            see(winner, "Your offer was declined or ran out")
            expect(loser).to_have_title(re.compile("^We have seats for you"))
            press(loser, "Pay €135")
            loser.get_by_role("heading", name="Your tickets").wait_for()


@pytest.mark.slow
def test_a_party_too_large_for_the_free_seats_can_join_the_list(browser, cluster):
    """Also: a lost answer, a withdrawal, a pause, and an offer that runs out."""
    show = Show(cluster)
    hold = show.hold(1, 2)
    show.ask("PUT", "/wishes", state="open", offer_seconds=18)
    with visit(browser, "about:blank", refusals=[404, NO_NETWORK]) as page:
        asked = []
        page.on("request", lambda request: asked.append(request.url))
        page.goto(f"{cluster.url}/#event/{show.id}")
        see(page, "Reserve the best 2 seats · €90")
        assert not [url for url in asked if url.endswith("/wishes")], "nobody needs the list yet"
        for _ in range(3):
            press(page, "One more seat")
        press(page, JOIN)
        see(page, "The hall has no such seats")
        press(page, "One fewer seat")
        check_looks(page, "no room for the party")

        def lose_answer(route):
            route.fetch()
            route.abort()

        page.route("**/wishes", lose_answer)
        with page.expect_event("requestfailed", lambda request: request.method == "POST"):
            press(page, JOIN)
        page.goto("about:blank")
        page.unroute_all(behavior="ignoreErrors")
        page.goto(f"{cluster.url}/#event/{show.id}")
        press(page, "Leave the waiting list")
        see(page, "You’re no longer on the list")
        counts = show.ask("GET", "/wishes?consistency=linearizable")
        assert (counts["wishes"], counts["waiting"]) == (1, 0), counts
        press(page, "One more seat")
        show.ask("PATCH", status="paused")
        see(page, "Ticket sales are paused")
        press(page, JOIN)
        cluster.ask("DELETE", hold)
        see(page, "Your position: 1")
        show.ask("PATCH", status="on_sale")
        see(page, "Time left to pay")
        basket(page).wait_for(state="detached")
        see(page, "Your offer was declined or ran out")
        expect(page.get_by_text("reserve them again")).to_be_hidden()


@pytest.mark.slow
def test_the_waiting_list_needs_no_turn_in_the_waiting_room(browser, cluster):
    show = Show(cluster)
    first, _ = show.hold(1, 2), show.hold(3, 4)
    show.ask("PUT", "/queue", state="open")
    show.ask("PUT", "/wishes", state="open")
    with (open_event(browser, cluster, show.id) as page,
          open_event(browser, cluster, show.id) as unlucky):
        see(page, JOIN)
        check_looks(page, "a waiting list beside a waiting room")
        for one in (page, unlucky):
            press(one, JOIN)
            see(one, "Your position")
        cluster.ask("DELETE", first)
        press(page, "Pay €90")
        see_ticket(page, 1, 2)
        page.go_back()
        press(page, JOIN)
        see(page, "You’ve already bought seats from this list")
        show.ask("PATCH", status="cancelled")
        see(unlucky, "sales ended before we found seats for you")
        expect(unlucky.get_by_role("button", name=JOIN)).to_be_hidden()


@pytest.mark.slow
def test_the_public_sale_waits_for_the_ballots_draw(browser, cluster):
    """The draw waits for its public value, and the public waits for the draw."""
    show = Show(cluster, on_sale_at=LATER)
    beacon = {"chain": "drand-quicknet", "round": 99_000_000}
    show.ask("PUT", "/wishes", state="open", beacon=beacon)
    with (open_event(browser, cluster, show.id, locale="de-DE") as entrant,
          open_event(browser, cluster, show.id, refusals=[409]) as page):
        press(entrant, "An der Verlosung teilnehmen")
        see(entrant, "Sie nehmen an der Verlosung teil")
        see(entrant, "Die Ziehung ist am")
        show.open_sale()
        press(page, "Reserve the best 2 seats · €90")
        see(page, "the public sale starts right after it")
        see(entrant, "Die Ziehung ist noch nicht abgeschlossen")
        show.ask("PUT", "/wishes", beacon=beacon | {"value": "ab" * 32})
        entrant.locator(".basket").wait_for()
        # The page has to notice that somebody else has ended the offer.
        hold = entrant.evaluate("JSON.stringify(localStorage).match(/purchase.(\\w+)/)[1]")
        cluster.ask("DELETE", f"/reservations/{hold}")
        expect(entrant.locator(".basket")).to_have_count(0)
