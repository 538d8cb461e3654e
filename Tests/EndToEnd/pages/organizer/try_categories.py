"""Prices with names and colours, prices from a seat list, and warnings about prices."""

import pytest
from buyers_page import basket, check_looks, open_event
from controls import enter, follow, press, see
from organizers_page import look, set_price
from playwright.sync_api import expect
from seat_maps import FIND_PATCHES, SEAT_COLOUR

USUAL = {"STALLS": 2400, "CIRCLE": 2400}
CENTRE = {f"STALLS-{row}-8..13": 7500 for row in "DE"}
PREMIUM = {"name": "Premium", "price": 7500, "color": "#7a0a8c"}
READ_COLOURS = """async (colours) => {
    const { PriceSigns } = await import("/pages/buyer/signs.js");
    const { channelsOf, contrast } = await import("/pages/buyer/colour.js");
    const floor = getComputedStyle(document.documentElement).getPropertyValue("--floor");
    return colours.map((color) => {
        const signs = new PriceSigns([1], [{ name: "A", price: 1, color }], [0]);
        const shown = channelsOf(signs.colours[0]);
        const spread = Math.max(...shown) - Math.min(...shown);
        return [color, contrast(shown, channelsOf(floor)), spread];
    });
}"""


def premium_show(theatre, **fields):
    usual = {"prices": USUAL | CENTRE, "price_categories": [PREMIUM], "ticket_types": []}
    return theatre.add_show(**usual | fields)


def seat_places(page):
    """Where the map shows each seat of a hall with one price, row by row."""
    boxes = page.locator("dialog canvas.whole").evaluate(FIND_PATCHES, SEAT_COLOUR)
    rows = {}
    for (left, top), (right, bottom) in boxes:
        rows.setdefault(round((top + bottom) / 2), []).append((left + right) / 2)
    return [[(x, y) for x in sorted(xs)] for y, xs in sorted(rows.items()) if len(xs) > 5]


def drag(page, start, end, device):
    if device == "desktop":
        page.mouse.move(*start)
        page.mouse.down()
        page.mouse.move(*end, steps=3)
        page.mouse.up()
        return
    touch = page.context.new_cdp_session(page)
    for kind, points in (("touchStart", [start]), ("touchMove", [end]), ("touchEnd", [])):
        touch.send("Input.dispatchTouchEvent",
                   {"type": kind, "touchPoints": [{"x": x, "y": y} for x, y in points]})


@pytest.mark.slow_except("desktop")
@pytest.mark.parametrize("device", ["desktop", "phone"])
def test_a_category_gets_its_seats_by_dragging_and_copies_keep_it(page, theatre, device):
    theatre.open(page, f"show/{theatre.add_show(ticket_types=[])}/details")
    press(page, "Add a category")
    enter(page, Name_of_the_category="Premium", Price_of_its_seats="60")
    press(page, "Select its seats")
    rows = seat_places(page)
    drag(page, rows[3][7], rows[4][12], device)
    see(page, "12 seats selected")
    press(page, "Set price")
    expect(page.locator(".legend")).to_contain_text("Premium · £60")
    press(page, "Back to the form")
    expect(page.get_by_label("Category 1")).to_contain_text("12 seats")
    expect(page.get_by_text("and 11 others")).to_have_count(0)
    enter(page, Price_of_its_seats="75")
    press(page, "Save changes")
    see(page, "Saved.")
    follow(page, "Details")
    follow(page, "Add dates")
    see(page, "More dates for")
    enter(page, Starts="2087-04-04T19:30")
    press(page, "Save as draft")
    see(page, "is saved")
    assert [(show["prices"], show["price_categories"]) for show in theatre.shows()] == [
        (USUAL | CENTRE, [PREMIUM | {"id": "Premium", "seats": list(CENTRE)}])] * 2


def test_buyers_and_cashiers_get_the_best_seats_of_a_category(browser, page, theatre):
    show = premium_show(theatre)
    with open_event(browser, theatre.cluster, show) as buyer:
        expect(buyer.locator(".legend li")).to_contain_text(["£24", "Premium · £75"])
        assert len(buyer.locator("canvas.whole").evaluate(FIND_PATCHES, "#7a0a8c")) == 12
        shapes = buyer.locator(".legend .sign").evaluate_all(
            "signs => signs.map(({ style }) => style.borderRadius)")
        assert shapes[0] != shapes[1]
        buyer.get_by_label("Price category").select_option(label="Premium · £75")
        press(buyer, "Reserve the best 2 seats · £150")
        expect(basket(buyer).locator(".category")).to_have_text(["Premium"] * 2)
        theatre.ask("PATCH", f"/events/{show}",
                    price_categories=[PREMIUM | {"id": "Premium", "name": "Gold"}])
        expect(basket(buyer).locator(".category")).to_have_text(["Gold"] * 2)
        expect(buyer.locator(".changed")).to_be_hidden()
    theatre.open(page, f"show/{show}/sell")
    page.get_by_label("Where").select_option(label="Gold · £75")
    press(page, "Best 2 seats")
    see(page, "The buyer pays £150")
    expect(page.locator(".items .category")).to_have_text(["Gold"] * 2)


@pytest.mark.slow
def test_a_pick_finds_a_standing_category_and_no_seats_of_a_too_small_one(browser, theatre):
    row = {"id": "A", "seats": {"from": 1, "to": 4}}
    hall = theatre.ask("POST", "/venues", name="Club", sections=[
        {"id": "S", "name": "Seats", "rows": [row]}, {"id": "PIT", "name": "Pit", "standing": 9}])
    show = premium_show(theatre, venue_id=hall["venue_id"],
                        prices={"S": 2400, "S-A-1": 7500, "PIT": 3000},
                        price_categories=[PREMIUM, {"name": "Floor", "price": 3000}])
    with open_event(browser, theatre.cluster, show) as buyer:
        buyer.get_by_label("Price category").select_option(label="Premium · £75")
        see(buyer, "No seats match")
        check_looks(buyer, "a hall with categories")
        buyer.get_by_label("Price category").select_option(label="Floor · £30")
        press(buyer, "Reserve the best 2 seats · £60")
        expect(basket(buyer).locator(".category")).to_have_text(["Floor"] * 2)


@pytest.mark.slow
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_no_colour_makes_a_free_seat_pale_or_grey(page, scheme):
    steps = ["00", "20", "6b", "85", "c0", "e8", "ff"]
    colours = [f"#{red}{green}{blue}" for red in steps for green in steps for blue in steps]
    page.emulate_media(color_scheme=scheme)
    assert [one for one in page.evaluate(READ_COLOURS, colours) if one[1] < 3 or one[2] < 80] == []


@pytest.mark.slow
def test_another_date_keeps_its_own_price_when_a_category_is_renamed(page, theatre):
    first = premium_show(theatre)
    premium_show(theatre, starts_at="2087-03-29T14:30:00Z",
                 prices=USUAL | dict.fromkeys(CENTRE, 5000),
                 price_categories=[PREMIUM | {"price": 5000}])
    theatre.open(page, f"show/{first}/details")
    enter(page, Name_of_the_category="Gold", Colour="#aa7700")
    press(page, "Add a category")
    enter(page, Name_of_the_category="Standard", Price_of_its_seats="24")
    look(page, "a form with categories")
    press(page, "Save changes")
    see(page, "You changed 2 dates.")
    assert [[(one["name"], one["price"], one["color"]) for one in show["price_categories"]]
            for show in theatre.shows()] == [
        [("Gold", price, "#aa7700"), ("Standard", 2400, "#7a0a8c")] for price in (7500, 5000)]


def test_saving_warns_of_prices_that_have_no_effect(page, theatre):
    types = [{"id": "adult", "name": "Adult"},
             {"id": "type-1", "name": "Child", "prices": {"STALLS": 2000}}]
    prices = USUAL | {"STALLS-C-7": 1100, "STALLS-D": 3000, "STALLS-D-1..20": 4000}
    theatre.open(page, f"show/{theatre.add_show(prices=prices, ticket_types=types)}/details")
    set_price(page, "Stalls, row C, seat 7", "10")
    press(page, "Save changes")
    see(page, "ticket type “Child” overrides the price for STALLS-C-7")
    see(page, "The price for STALLS-D applies to no seat")
    press(page, "Continue anyway")
    see(page, "Saved.")


def upload(page, lines):
    page.get_by_label("Take the prices from a seat list").set_input_files(
        {"name": "seats.csv", "mimeType": "text/csv", "buffer": "\n".join(lines).encode()})


@pytest.mark.slow_except("2")
@pytest.mark.parametrize("section_count", [2, 40])
def test_a_seat_list_gives_a_new_show_its_prices_and_categories(till, theatre, section_count):
    """Forty sections have 80,000 seats."""
    rows = [{"id": f"R{row}", "seats": {"from": 1, "to": 40}} for row in range(50)]
    sections = [f"S{number}" for number in range(section_count)]
    hall = theatre.ask("POST", "/venues", name="Arena", time_zone="Europe/London", sections=[
        {"id": section, "name": section, "rows": rows} for section in sections])["venue_id"]
    page = till(f"new/{hall}", key=theatre.key)
    enter(page, Name="Final", Starts="2087-04-04T19:30")
    upload(page, ["Section,Row,Seat,Price", "S0,R0,1,abc"])
    see(page, "line 2")

    def band(row, seat):
        return "90,Gold" if row < 10 and 10 < seat <= 30 else "60,Silver" if row < 20 else "30,Back"

    upload(page, ["Section,Row,Seat,Price,Category", *(
        f"{section},R{row},{seat},{band(row, seat)}"
        for section in sections for row in range(50) for seat in range(1, 41))])
    # An unoptimised node needs a long time for 80,000 lines.
    page.get_by_text("Found 3 prices in seats.csv").wait_for(timeout=300_000)
    see(page, f"{200 * section_count:,} seats")
    press(page, "Save as draft")
    see(page, "is saved")
    (show,) = theatre.shows()
    assert {one["name"]: one["price"] for one in show["price_categories"]} == {
        "Gold": 9000, "Silver": 6000, "Back": 3000}
    theatre.ask("PATCH", f"/events/{show['event_id']}", status="on_sale")
    order = theatre.buy(show["event_id"], "Ann", "S1-R9-30", "S1-R9-31", "S1-R20-1")
    assert theatre.read(f"/orders/{order}")["amount"] == 18_000


@pytest.mark.slow
def test_correcting_a_mistyped_price_moves_only_the_categorys_seats(page, theatre):
    theatre.open(page, f"show/{premium_show(theatre)}/details")
    for price in ("24", "42"):
        enter(page, Price_of_its_seats=price)
        page.keyboard.press("Tab")
    press(page, "Save changes")
    see(page, "Saved.")
    assert theatre.shows()[0]["prices"] == USUAL | dict.fromkeys(CENTRE, 4200)
