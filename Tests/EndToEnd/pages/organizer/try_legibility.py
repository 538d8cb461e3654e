"""The map and the organizer's page on a phone, with many prices, and with colour blindness."""

import colorsys
import io
import itertools
import math

import pytest
from buyers_page import open_event
from PIL import Image
from playwright.sync_api import expect
from seat_maps import FIND_PATCHES, SEAT_COLOUR
from visit import visit

ROWS = "ABCDEFGHJKLM"
HALL = [{"id": "S", "name": "Stalls", "rows": [
    {"id": row, "seats": {"from": 1, "to": 30}} for row in ROWS]}]
# Keeps where each text of the latest frame ends on the right, and its height on the page.
FOLLOW_TEXTS = """{
    const canvas = CanvasRenderingContext2D.prototype, { fillRect, fillText } = canvas;
    canvas.fillRect = function (...all) { window.texts = {}; fillRect.apply(this, all); };
    canvas.fillText = function (text, x, y) {
        const { left, top } = this.canvas.getBoundingClientRect();
        texts[text] = [left + x + this.measureText(text).width / 2, top + y];
        fillText.call(this, text, x, y);
    };
}"""


def colour_of(sign):
    shot = Image.open(io.BytesIO(sign.screenshot())).convert("RGB")
    return shot.getpixel((shot.width // 2, shot.height // 2))


def priced_rows(cluster, count):
    return cluster.make_event("Rows", HALL, {
        f"S-{row}": 1000 + index % count * 500 for index, row in enumerate(ROWS)})


@pytest.mark.slow
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_no_price_is_red_and_colour_blind_buyers_tell_all_apart(browser, cluster, scheme):
    with open_event(browser, cluster, priced_rows(cluster, 6), color_scheme=scheme) as buyer:
        signs = buyer.locator(".legend .sign[style]")
        expect(signs).to_have_count(6)
        hues = [colorsys.rgb_to_hsv(*colour_of(sign))[0] * 360 for sign in signs.all()]
        assert all(40 < hue < 300 for hue in hues), hues
        eyes = buyer.context.new_cdp_session(buyer)
        for kind in ("protanopia", "deuteranopia", "tritanopia"):
            eyes.send("Emulation.setEmulatedVisionDeficiency", {"type": kind})
            for pair in itertools.combinations(map(colour_of, signs.all()), 2):
                assert math.dist(*pair) > 40, (kind, pair)


@pytest.mark.slow
def test_each_of_twelve_prices_has_a_sign_of_its_own(browser, cluster):
    with open_event(browser, cluster, priced_rows(cluster, 12)) as buyer:
        buyer.locator("canvas.whole").wait_for()
        assert buyer.locator(".legend li:has(.sign[style])").all_inner_texts() == [
            f"€{price}" for price in range(10, 70, 5)]


@pytest.mark.slow
def test_row_letters_stand_beside_the_seats_on_a_zoomed_phone(browser, cluster):
    with visit(browser, "about:blank", phone=True, reduced_motion="reduce") as buyer:
        buyer.add_init_script(FOLLOW_TEXTS)
        buyer.goto(f"{cluster.url}/#event/{priced_rows(cluster, 1)}")
        buyer.locator("canvas.whole").scroll_into_view_if_needed()
        for _ in range(3):
            buyer.get_by_role("button", name="Zoom in").tap()
        x, y = buyer.wait_for_function("() => !texts[9] && texts[15] && texts.F").json_value()
        seats = buyer.locator("canvas").evaluate(FIND_PATCHES, SEAT_COLOUR)
        assert min(left for (left, _), _ in seats) > x
        buyer.touchscreen.tap(x - 2, y)
        buyer.touchscreen.tap(x + 100, y)
        expect(buyer.locator("#hold")).to_contain_text("Reserve 1 seat")


@pytest.mark.slow
@pytest.mark.parametrize("device", ["phone"])
def test_a_shows_buttons_and_tabs_leave_most_of_a_phone_free(page, theatre):
    show = theatre.add_show()
    theatre.open(page, f"show/{show}")
    assert page.locator(".figures").bounding_box()["y"] < page.viewport_size["height"] * 0.4
    theatre.open(page, f"show/{show}/lists")
    expect(page.locator(".tabs [aria-current]", has_text="Lists")).to_be_in_viewport(ratio=1)
