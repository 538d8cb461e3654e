"""Single seats that a selection leaves over, and the shift that the buyer's page offers."""

import itertools

import pytest
from buyers_page import choose, open_event, press, see_seats
from controls import see
from playwright.sync_api import expect
from shows import HALL, PRICES, sell
from visit import check_accessibility, visit

# A row is a text: "." is free, "#" sold, "m" held by this buyer, "x" selected, "o" an orphan,
# "w" a free wheelchair space, "W" a selected one, and " " an aisle. "/" begins another row.
JUDGE = """async (texts) => {
    const { orphans, shifted } = await import("/pages/buyer/orphans.js");
    const { Venue } = await import("/pages/buyer/venue.js");
    return texts.map((text) => {
        const rows = text.split("/").map((row, id) => ({ id, seats: [...row].map((sign, id) =>
            sign === " " ? null : { id, accessible: "wW".includes(sign) }) }));
        const signs = [...text.replace(/[ /]/g, "")];
        const all = (some) => new Set([...signs.keys()].filter((at) => some.includes(signs[at])));
        const scene = {
            venue: new Venue([{ id: "S", rows }], { prices: {} }), chosen: all("xW"),
            mine: all("m"), seats: { states: signs.map((sign) => (sign === "#" ? 2 : 0)) } };
        const draw = (chosen) => {
            const lone = orphans({ ...scene, chosen });
            let seat = -1;
            return text.replace(/[^ /]/g, (sign) => lone.includes(++seat) ? "o"
                : chosen.has(seat) ? ("wW".includes(sign) ? "W" : "x")
                : { x: ".", o: ".", W: "w" }[sign] ?? sign);
        };
        const shift = shifted(scene);
        return [draw(scene.chosen), shift ? draw(new Set(shift)) : null];
    });
}"""
SHIFTS = {
    "oxx...": "xx....", "...xxo": "....xx", "..#oxx...": "..#xx....", "...xxo ..": "....xx ..",
    "oxxo": "xx..", "xox...": "xx....", "oxoxox..": "...xxx..", "..mox...": "..mx....",
    "oxx../..xo": "xx.../...x", "xxo/oxx..": "xxo/xx...", "oWx..": "xW...", "oxW..": None,
    "..xx..": None, "xxo": None, "xxo ...": None, ".#xx..": None, "xx/.": None, "xx .": None,
    "wxx..": None, "w.xx..": None, "oW..": None, "mxo": None}


@pytest.fixture(scope="module")
def judge(browser, cluster):
    with visit(browser, cluster.url) as page:
        yield lambda rows: page.evaluate(JUDGE, rows)


def test_orphans_respect_aisles_row_ends_and_wheelchair_spaces(judge):
    assert dict(judge(list(SHIFTS))) == SHIFTS


@pytest.mark.slow
def test_a_shift_in_any_short_row_leaves_fewer_orphans_and_moves_only_to_free_seats(judge):
    rows = [f"{''.join(signs)}." for signs in itertools.product(".x#mwW ", repeat=5)]
    shifts = [(before, after) for before, after in judge(rows) if after]
    assert len(shifts) > 100
    for before, after in shifts:
        assert after.count("o") < before.count("o"), (before, after)
        assert after.count("x") == before.count("x"), (before, after)
        assert all(old == new or {old, new} <= set(".ox")
                   for old, new in zip(before, after, strict=True))


def test_a_buyer_accepts_one_shift_and_declines_another(browser, cluster):
    with open_event(browser, cluster, cluster.make_event("Move", HALL, PRICES), phone=True) as page:
        choose(page, 2, 3)
        check_accessibility(page, "the offer of a shift")
        press(page, "Take seat 1 instead of 3")
        press(page, "Reserve 2 seats")
        see_seats(page, 1, 2)
        choose(page, 4)
        see(page, "Take seat 3 instead of 4")
        press(page, "No, thanks")
        expect(page.locator(".shift")).to_be_hidden()
        press(page, "Add 1 seat")
        see(page, "Pay €135")
        see_seats(page, 1, 2, 4)


@pytest.mark.slow
def test_a_shift_follows_the_map_and_is_undone_if_its_seat_is_lost(browser, cluster):
    event = cluster.make_event("Race", HALL, PRICES)
    with open_event(browser, cluster, event) as page:
        choose(page, 5, 6)
        sell(cluster, event, 3)
        press(page, "Take seat 4 instead of 6")
        sell(cluster, event, 4)
        see(page, "The seats that you chose first")
        press(page, "Reserve 2 seats")
        see_seats(page, 5, 6)
