"""The hall on the buyer's page: as it is drawn, or as blocks; by mouse and by finger."""

import math
import re

import pytest
from playwright.sync_api import expect
from seat_maps import FIND_PATCHES, SEAT_COLOUR, STAGE_COLOUR
from visit import check_accessibility, visit

# Curved rows, a turned row and a round table.
SEATS = {
    "STALLS": {row: [[300 + radius * math.sin(place / 12), radius * math.cos(place / 12)]
                     for place in range(-6, 6)] for row, radius in (("A", 300), ("B", 335))},
    "SIDE": {"Z": [[60 + place * 15, 160 + place * 21] for place in range(4)]},
    "TABLE": {"1": [[620 + 30 * math.cos(place), 200 + 30 * math.sin(place)]
                    for place in range(6)]},
}
STAGE, PIT = [[180, 20], [420, 20], [420, 90], [180, 90]], [[220, 130], [380, 130], [300, 220]]
SHAPES = [{"points": STAGE, "text": "Stage", "color": "#aa7711"}, {"points": PIT, "section": "PIT"}]
SECTIONS = [{"id": section, "name": section.title(), "rows": [
    {"id": row, "seats": {"from": 1, "to": len(seats)}} for row, seats in rows.items()]}
    for section, rows in SEATS.items()] + [{"id": "PIT", "name": "Pit", "standing": 50}]

# Keeps the texts of the latest frame, which begins with the background.
FOLLOW_TEXTS = """{
    const canvas = CanvasRenderingContext2D.prototype, { fillRect, fillText } = canvas;
    canvas.fillRect = function (...all) { window.texts = []; fillRect.apply(this, all); };
    canvas.fillText = function (...all) { texts.push(all[0]); fillText.apply(this, all); };
}"""


def draw(cluster, event, seats=SEATS):
    venue = cluster.ask("GET", f"/events/{event}")["venue_id"]
    cluster.ask("PUT", f"/venues/{venue}/drawing",
                {"size": [700, 400], "seats": seats, "shapes": SHAPES})


def make_hall(cluster, is_drawn=True):
    event = cluster.make_event("Hall", SECTIONS, {"*": 4500, "PIT": 6000})
    if is_drawn:
        draw(cluster, event)
    return event


def enter(page, cluster, event):
    page.add_init_script(FOLLOW_TEXTS)
    page.goto(f"{cluster.url}/#event/{event}")
    page.locator("canvas.whole").scroll_into_view_if_needed()
    return page.locator("canvas")


def see_drawing(page, seats=SEATS):
    """Fails unless the pixels show the drawing, scaled evenly. Returns where a point is."""
    canvas = page.locator("canvas.whole")
    found = [[(one + other) / 2 for one, other in zip(*box, strict=True)]
             for box in canvas.evaluate(FIND_PATCHES, SEAT_COLOUR)]
    drawn = [point for rows in seats.values() for row in rows.values() for point in row]
    assert len(found) == len(drawn), f"{len(found)} seats are drawn, not {len(drawn)}"
    (xs, ys), (drawn_xs, drawn_ys) = zip(*found, strict=True), zip(*drawn, strict=True)
    scale = (max(xs) - min(xs)) / (max(drawn_xs) - min(drawn_xs))

    def on_page(point):
        return (min(xs) + (point[0] - min(drawn_xs)) * scale,
                min(ys) + (point[1] - min(drawn_ys)) * scale)

    for point in drawn:
        assert min(math.dist(on_page(point), one) for one in found) < 2, f"no seat at {point}"
    stage = canvas.evaluate(FIND_PATCHES, STAGE_COLOUR)[0]
    for corner, found_corner in zip(STAGE[::2], stage, strict=True):
        assert math.dist(on_page(corner), found_corner) < 4, stage
    return on_page


def see_texts(page, *texts):
    page.wait_for_function("(all) => all.every((one) => texts.includes(one))", arg=list(texts))


@pytest.mark.slow
def test_each_seat_is_where_the_drawing_puts_it(browser, cluster):
    """Each seat is at its position and has its name, also after a correction."""
    event = make_hall(cluster)
    with visit(browser, "about:blank") as page:
        canvas = enter(page, cluster, event)
        on_page = see_drawing(page)
        see_texts(page, "Stage", "Stalls · €45", "Pit", "A", "B", "Z")
        for section, rows in SEATS.items():
            for row, points in rows.items():
                for seat, point in enumerate(points, 1):
                    page.mouse.move(*on_page(point))
                    expect(page.locator(".tip")).to_have_text(
                        f"{section.title()}, row {row}, seat {seat}, €45, available")
        expect(canvas).to_have_css("cursor", "pointer")
        page.mouse.move(*on_page([300, 160]))
        expect(page.locator(".tip")).to_have_text("Pit, €60, 50 left")
        page.mouse.move(*on_page([300, 50]))
        expect(canvas).to_have_css("cursor", "default")
        corrected = SEATS | {"SIDE": {"Z": [[500 + place * 26, 60] for place in range(4)]}}
        draw(cluster, event, corrected)
        page.reload()
        see_drawing(page, corrected)


@pytest.mark.slow
def test_the_wheel_scrolls_the_page_and_zooms_with_control(browser, cluster):
    with visit(browser, "about:blank") as page:
        page.set_viewport_size({"width": 1280, "height": 700})
        canvas = enter(page, cluster, make_hall(cluster))
        page.mouse.move(*see_drawing(page)([300, 300]))
        before = page.evaluate("scrollY")
        page.mouse.wheel(0, -20 if before else 20)
        page.wait_for_function("(before) => scrollY !== before", arg=before)
        on_page = see_drawing(page)
        page.keyboard.down("Control")
        page.mouse.wheel(0, -100)
        page.keyboard.up("Control")
        expect(canvas).not_to_have_class(re.compile("whole"))
        page.get_by_role("button", name="Show all seats").click()
        expect(canvas).to_have_class(re.compile("whole"))
        page.mouse.dblclick(*on_page([300, 300]))
        expect(canvas).not_to_have_class(re.compile("whole"))
        expect(page.locator(".chosen")).to_be_hidden()


@pytest.mark.slow
def test_a_finger_scrolls_the_page_and_a_tap_zooms(browser, cluster):
    """One finger scrolls the page. A tap zooms in, where rows keep their letters, and chooses."""
    with visit(browser, "about:blank", phone=True, reduced_motion="reduce") as page:
        canvas = enter(page, cluster, make_hall(cluster))
        x, y = see_drawing(page)([300, 50])
        before = page.evaluate("scrollY")
        touch = page.context.new_cdp_session(page)
        for step, kind in enumerate(["touchStart"] + ["touchMove"] * 4):
            touch.send("Input.dispatchTouchEvent",
                       {"type": kind, "touchPoints": [{"x": x, "y": y - step * 15}]})
        page.wait_for_function("(before) => scrollY > before", arg=before)
        touch.send("Input.dispatchTouchEvent", {"type": "touchCancel", "touchPoints": []})
        canvas.scroll_into_view_if_needed()
        page.touchscreen.tap(*see_drawing(page)([300, 300]))
        see_texts(page, "7")
        for _ in range(2):
            page.get_by_role("button", name="Zoom in").tap()
        page.wait_for_function("() => !texts.includes('1') && !texts.includes('12')")
        see_texts(page, "A", "B")


@pytest.mark.slow
def test_a_lost_seat_is_replaced_by_the_nearest(browser, cluster):
    """When a section sells out, the drawing says what is nearest, or else the layout's order."""
    for is_drawn, nearest in ((True, "Stalls, row A, seat 12"), (False, "Side, row Z, seat 1")):
        event = make_hall(cluster, is_drawn)
        with visit(browser, "about:blank", refusals=[409, 503]) as page:
            # Only the refused hold tells this page of the loss.
            page.route("**/stream", lambda route: route.abort())
            enter(page, cluster, event)
            for summary in ("Choose from a list", "Table", "Row 1"):
                page.locator("summary", has_text=summary).click()
            page.get_by_role("button", name="Table, row 1, seat 5,").click()
            cluster.ask("POST", f"/events/{event}/blocks", {
                "seat_ids": [f"TABLE-1-{seat}" for seat in range(1, 7)], "blocked": True})
            page.get_by_role("button", name="Reserve 1 seat").click()
            page.get_by_role("button", name=f"Remove {nearest}", exact=True).wait_for()


def test_a_hall_without_a_drawing_has_a_stage(browser, cluster):
    """Only several sections may lie otherwise than the page shows them."""
    for sections in (SECTIONS[:1], SECTIONS):
        with visit(browser, "about:blank") as page:
            enter(page, cluster, cluster.make_event("Hall", sections, {"*": 4500}))
            assert page.locator(".simplified").count() == (len(sections) > 1)
            see_texts(page, "Stage", "Stalls · €45", "A")


@pytest.mark.slow
def test_seats_sell_while_the_drawing_fails_or_hangs(browser, cluster):
    """Seats sell while the drawing fails or hangs, and a late drawing replaces the blocks."""
    event, hanging = make_hall(cluster), []
    for answer in (lambda route: route.fulfill(status=500), lambda route: route.fulfill(body="?"),
                   lambda route: hanging.append(route)):
        with visit(browser, "about:blank", refusals=[500]) as page:
            page.route("**/drawing", answer)
            enter(page, cluster, event)
            page.get_by_text("This plan is simplified").wait_for()
            # Safe to skip: only the last answer hangs, and can still arrive.
            if hanging:
                hanging[0].fallback()
                expect(page.locator(".simplified")).to_have_count(0)
                assert page.locator("canvas.whole").evaluate(FIND_PATCHES, STAGE_COLOUR)
            page.get_by_role("button", name="Reserve the best").click()
            page.get_by_text("Time left to pay").wait_for()


@pytest.mark.slow
def test_map_and_blocks_are_accessible_on_desktop_and_phone(browser, cluster):
    for view, event in (("map", make_hall(cluster)), ("blocks", make_hall(cluster, False))):
        for device, scheme in (("desktop", "light"), ("phone", "dark")):
            with visit(browser, "about:blank", device == "phone", color_scheme=scheme) as page:
                enter(page, cluster, event)
                check_accessibility(page, f"the {view} ({device}, {scheme})")
