"""Prices of single seats and runs: the pages read them as the cluster does, and set them."""

import random

import pytest
from buyers_page import basket, choose, open_event
from controls import enter, follow, press, see
from embedding import hold
from organizers_page import downloaded, look, set_price
from playwright.sync_api import expect
from shows import HALL, PRICES
from visit import visit

CENTRE = PRICES | {"STALLS-A-4..9": 6000}
USUAL = {"STALLS": 2400, "CIRCLE": 2400}
# `A-1` is a row and a section, `A-1-5` a seat and a row, and `A-2-1..3` a seat and a run. Two rows
# have the id `A-1-x`.
AWKWARD = {"A": {"1": ["7", "5", "3", None, "2", "4"], "2": ["1", "2", "3", "1..3", "4.", ".5"],
                 "1-x": ["a", "b-c", "d"]},
           "A-1": {"5": ["1", "2", "3"], "x": ["e", "f"]},
           "": {"constructor": ["1", "2", "3", "4"]}}
ROWS = [(f"{section}-{row}".lstrip("-"), [label for label in labels if label])
        for section, rows in AWKWARD.items() for row, labels in rows.items()]
READ_PRICES = """async (event) => {
    const { Venue } = await import("/pages/buyer/venue.js");
    const { sections } = await (await fetch(`/venues/${event.venue_id}`)).json();
    const venue = new Venue(sections, event);
    const byID = (price) =>
        Object.fromEntries(venue.labels.map((_, seat) => [venue.id(seat), price(seat)]));
    window.venue = venue;
    return { adult: byID((seat) => venue.price[seat]),
             child: byID((seat) => venue.priceAs(seat, event.ticket_types[1])) };
}"""
REWRITE_KEYS = """async () => {
    const { joinPrices, splitPrices } = await import("/pages/organizer/seatkeys.js");
    const { usual, own } = splitPrices(venue, venue.event.prices);
    return joinPrices(venue, usual, own);
}"""


def random_prices(chance, share):
    keys = ["*", *AWKWARD]
    for row, labels in ROWS:
        cut = chance.randrange(1, len(labels))
        keys += [row, *(f"{row}-{label}" for label in chance.sample(labels, 2)),
                 *(f"{row}-{run[0]}..{run[-1]}" for run in (labels[:cut], labels[cut:]))]
    chance.shuffle(keys)
    return {key: chance.randrange(5) * 100 for key in keys if chance.random() < share}


def held_amounts(cluster, event, seats, kind):
    held = hold(cluster, event, list(seats), tickets=dict.fromkeys(seats, kind))
    cluster.ask("DELETE", f"/reservations/{held['hold_id']}")
    return {seat["seat_id"]: seat["amount"] for seat in held["seats"]}


@pytest.mark.slow_except("10")
@pytest.mark.parametrize("list_count", [10, 200])
def test_random_lists_give_the_amounts_of_real_holds(browser, cluster, list_count):
    sections = [{"id": section, "name": f"Part {section}",
                 "rows": [{"id": row, "seats": seats} for row, seats in rows.items()]}
                for section, rows in AWKWARD.items()]
    with visit(browser, f"{cluster.url}/organize") as tab:
        for seed in range(list_count):
            chance = random.Random(seed)
            types = [{"id": kind, "name": kind, "prices": random_prices(chance, share)}
                     for kind, share in (("adult", 0.1), ("child", 0.3))]
            event = cluster.make_event("Awkward", [*sections, HALL[1]],
                                       random_prices(chance, 0.5) | {"*": 900}, ticket_types=types)
            shown = tab.evaluate(READ_PRICES, cluster.ask("GET", f"/events/{event}"))
            for kind, prices in shown.items():
                assert held_amounts(cluster, event, prices, kind) == prices, seed
            cluster.ask("PATCH", f"/events/{event}", {"prices": tab.evaluate(REWRITE_KEYS)})
            assert held_amounts(cluster, event, shown["adult"], "adult") == shown["adult"], seed


@pytest.mark.slow
@pytest.mark.parametrize(("limit", "quote", "total"), [("", "up to €120", "€120"),
                                                       ("4500", "€90", "€90")])
def test_the_best_seats_are_quoted_at_the_price_of_the_rows_middle(
        browser, cluster, limit, quote, total):
    with open_event(browser, cluster, cluster.make_event("Best", HALL, CENTRE)) as buyer:
        buyer.get_by_text("Price, section and more").click()
        buyer.locator("#price-max").select_option(limit)
        press(buyer, f"Reserve the best 2 seats · {quote}")
        expect(basket(buyer).locator(".total")).to_contain_text(total)


@pytest.mark.slow
def test_suggested_seats_cost_what_the_selected_ones_did(browser, cluster):
    event = cluster.make_event("Shift", HALL, PRICES | {"STALLS-A-1": 9000, "STALLS-A-5": 9000})
    with open_event(browser, cluster, event) as buyer:
        choose(buyer, 2, 3)
        expect(buyer.get_by_role("button", name="seat 1, €90")).to_have_text("1€90")
        see(buyer, "Take seat 4 instead of 2")
        hold(cluster, event, ["STALLS-A-3", *(f"STALLS-B-{seat}" for seat in range(1, 9))])
        expect(buyer.get_by_role("button", name="Remove Stalls, row A, seat 7")).to_be_visible()
        expect(buyer.locator("#hold")).to_contain_text("€90")


@pytest.mark.slow
def test_the_list_of_events_names_no_price_that_no_seat_has(browser, cluster):
    cluster.make_event("Covered", HALL[:1], {"*": 100, "STALLS-A-1..12": 3000, "STALLS-B": 4000},
                       starts_at="2086-01-01T19:30:00Z")
    with visit(browser, cluster.url) as buyer:
        expect(buyer.get_by_role("link", name="Covered")).to_contain_text("from €30")


def price_seats(page, amount):
    page.get_by_label("Price (GBP)").fill(amount)
    press(page, "Set price")


def test_seats_are_priced_on_the_map_and_other_dates_keep_their_own_runs(page, theatre):
    first = theatre.add_show()
    theatre.add_show(starts_at="2087-03-29T19:30:00Z", prices=USUAL | {"STALLS-A-1..5": 1000})
    theatre.open(page, f"show/{first}/details")
    press(page, "Price seats on the map")
    choose(page, 4, 9)
    press(page, "Select all between the last two")
    price_seats(page, "45")
    expect(page.locator(".legend")).to_contain_text("£45")
    choose(page, 8)
    press(page, "Remove own price")
    page.get_by_role("dialog").get_by_label("Ticket type").select_option(label="Child")
    choose(page, 5, 6)
    price_seats(page, "20")
    page.reload()
    press(page, "Save changes")
    see(page, "19:30 has another price")
    page.get_by_role("dialog").locator("[type=submit]").click()
    see(page, "You changed 2 dates.")
    centre = USUAL | {"STALLS-A-4..7": 4500, "STALLS-A-9": 4500}
    shows = theatre.shows()
    assert [show["prices"] for show in shows] == [centre, centre | {"STALLS-A-1..3": 1000}]
    assert [show["ticket_types"][1]["prices"]["STALLS-A-5..6"] for show in shows] == [2000, 2000]


@pytest.mark.slow
def test_forms_and_copies_keep_seat_keys_where_a_section_has_no_price(page, theatre):
    own = {f"CIRCLE-{row}-1..18": 3000 for row in "LMNPQR"} | {"CIRCLE-L-7": 500}
    types = [{"id": "adult", "name": "Adult", "prices": {"STALLS-B-2..2": 100}}]
    first = theatre.add_show(prices=own | {"STALLS": 2400}, ticket_types=types)
    theatre.open(page, f"show/{first}/details")
    set_price(page, "Stalls", "25")
    press(page, "Save changes")
    see(page, "Saved.")
    follow(page, "Details")
    follow(page, "Add dates")
    press(page, "Price seats on the map")
    look(page, "pricing seats")
    press(page, "Back to the form")
    enter(page, Starts="2087-04-04T19:30")
    set_price(page, "Circle, row L, seat 7", "6")
    press(page, "Save as draft")
    see(page, "is saved")
    assert [(show["prices"], show["ticket_types"]) for show in theatre.shows()] == [
        (own | {"STALLS": 2500, "CIRCLE-L-7": amount}, types) for amount in (500, 600)]


@pytest.mark.slow
def test_the_till_charges_a_seats_price_and_lists_tell_gifts_from_free_seats(page, theatre):
    show = theatre.add_show(prices=USUAL | {"STALLS-A-2..3": 4000, "STALLS-B-1": 0})
    theatre.buy(show, "Ann", "STALLS-B-1", "STALLS-B-2", amounts={"STALLS-B-2": 0})
    theatre.open(page, f"show/{show}/sell")
    choose(page, 1, 2)
    expect(page.locator(".due")).to_contain_text("£64")
    follow(page, "Lists")
    tickets = downloaded(page, "Download orders (CSV)")
    assert [one["Ticket type"] for one in tickets] == ["Adult", "Free ticket"]
