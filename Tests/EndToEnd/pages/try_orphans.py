"""Single seats that a selection leaves over, and the shift that the buyer's page offers."""

import itertools

import pytest
from visit import visit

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
    "wxx..": None, "w.xx..": None, "oW..": None, "mxo": None, "": None}


@pytest.fixture(scope="module")
def judge(browser, cluster):
    with visit(browser, cluster.url) as page:
        yield lambda rows: page.evaluate(JUDGE, rows)


def test_orphans_respect_aisles_row_ends_and_wheelchair_spaces(judge):
    assert dict(judge(list(SHIFTS))) == SHIFTS


def test_a_shift_in_any_short_row_leaves_fewer_orphans_and_moves_only_to_free_seats(judge):
    rows = [f"{''.join(signs)}." for signs in itertools.product(".x#mwW ", repeat=5)]
    shifts = [(before, after) for before, after in judge(rows) if after]
    assert len(shifts) > 100
    for before, after in shifts:
        assert after.count("o") < before.count("o"), (before, after)
        assert after.count("x") == before.count("x"), (before, after)
        assert all(old == new or {old, new} <= set(".ox") for old, new in zip(before, after))
