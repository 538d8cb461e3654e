"""The hall editor: drawing, numbering, importing, correcting, and saving through failures."""

import json
import math
import pathlib

import pytest
from editor_page import CHANGED, DEAD_NODE, UNREADABLE, editor, enter, field, name_and_save, press
from playwright.sync_api import expect
from visit import check_accessibility, visit

MODEL_CHECKS = pathlib.Path(__file__).with_name("editor_model.js")
TABLE = ("Section\tRow\tSeat\tAccessible\tStanding\n"
         "Stalls\tA,B\t1-4, aisle, 5-8\t1,2\t\nPit\t\t\t\t50")
BLOCKS = "sectionId,Row,Seats\nLeft,A,1-4\nCentre,A,5-14\nRight,A,15-18"


def see(page, text):
    expect(page.locator("main")).to_contain_text(text)


def check_looks(page, view):
    for scheme in ("dark", "light"):
        # Without transitions, so that axe-core doesn't measure a colour halfway.
        page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
        check_accessibility(page, f"{view}, {scheme}")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), view


def middle_of(page, selector):
    # The board is painted once a frame.
    page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    box = page.locator(selector).bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def in_block(page):
    """The middle of the selected block, if that isn't turned."""
    (x, bottom), (_, top) = (middle_of(page, f"[data-handle={it}]") for it in ("bend", "turn"))
    return x, (top + bottom) / 2


def drag(page, start, right, down):
    page.mouse.move(*start)
    page.mouse.down()
    page.mouse.move(start[0] + right, start[1] + down, steps=4)
    page.mouse.up()


def touch(page, *frames):
    """Each frame has the place of each finger."""
    session = page.context.new_cdp_session(page)
    kinds = ["Start"] + ["Move"] * (len(frames) - 1) + ["End"]
    for kind, fingers in zip(kinds, [*frames, []], strict=True):
        session.send("Input.dispatchTouchEvent", {"type": f"touch{kind}", "touchPoints": [
            {"x": x, "y": y, "id": number} for number, (x, y) in enumerate(fingers)]})


def saved(page, cluster, name):
    """Waits until the editor has closed. Returns the one venue of this name, and its drawing."""
    page.locator(".editor").wait_for(state="detached")
    venues = cluster.ask("GET", "/venues?limit=100&consistency=linearizable")["data"]
    (venue,) = [one["venue_id"] for one in venues if one["name"] == name]
    return [cluster.ask("GET", f"/venues/{venue}{part}?consistency=linearizable")
            for part in ("", "/drawing")]


def rows_of(venue):
    return {f"{section['id']}-{row['id']}": row["seats"]
            for section in venue["sections"] for row in section.get("rows") or []}


def draw_at_a_desk(browser, cluster):
    with editor(browser, cluster, timezone_id="Europe/Vienna") as page:
        check_looks(page, "an empty hall")
        press(page, "Add rows of seats")
        drag(page, middle_of(page, "[data-handle=size]"), -120, -126)
        expect(field(page, "Rows")).to_have_value("5")
        expect(field(page, "Seats per row")).to_have_value("8")
        for handle, label in (("turn", "Turn"), ("bend", "Bend")):
            drag(page, middle_of(page, f"[data-handle={handle}]"), 0, 40)
            expect(field(page, label)).not_to_have_value("0")
            page.keyboard.press("Control+z")
            expect(field(page, label)).to_have_value("0")
        x, y = in_block(page)
        page.keyboard.down("Shift")
        drag(page, (x - 30, y - 20), 60, 40)
        page.keyboard.up("Shift")
        expect(field(page, "Selected").locator(":checked")).to_have_text("2 seats")
        page.mouse.click(x - 15, y)
        field(page, "No seat here (a pillar, for example)").check()
        field(page, "Which seat").select_option("0")
        field(page, "Wheelchair space").check()
        # The organizer's style sheet applies here, too, and must not squeeze the labels.
        assert page.get_by_text("Wheelchair space", exact=True).bounding_box()["width"] > 150
        check_looks(page, "a seat's settings")
        press(page, "Block", "Duplicate")
        page.get_by_text("Numbering", exact=True).click()
        enter(page, "First seat", 1)
        see(page, "Stalls, row A, seat 1 (and 38 more) exists twice")
        check_looks(page, "repeated seats")
        press(page, "Save")
        see(page, "This hall can’t be saved yet")
        press(page, "Cancel", "Continue seat numbers", "Balcony", "Standing", "Undo", "Redo")
        page.reload()
        see(page, "This is your unsaved work.")
        name_and_save(page, "Desk Theatre")
        venue, drawing = saved(page, cluster, "Desk Theatre")
    assert venue["time_zone"] == "Europe/Vienna"
    assert [one["id"] for one in venue["sections"]] == ["STALLS", "BALCONY", "STANDING"]
    assert rows_of(venue)["STALLS-C"] == [
        {"id": "1", "accessible": True}, "2", "3", None, "5", "6", "7", "8", None,
        {"id": "9", "accessible": True}, "10", "11", None, "13", "14", "15", "16"], venue
    assert drawing["seats"]["BALCONY"]["A"][0][1] > drawing["seats"]["STALLS"]["E"][0][1]
    return venue, drawing


@pytest.mark.slow
def test_a_hall_is_drawn_by_touch(browser, cluster):
    with editor(browser, cluster, phone=True) as page:
        for name in ("Add rows of seats", "Rows: more", "Aisles: more", "Balcony"):
            page.get_by_role("button", name=name, exact=True).tap()
        check_looks(page, "the editor on a phone")
        x, y = in_block(page)
        touch(page, [(x, y)], [(x + 20, y)], [(x + 40, y)])
        before = middle_of(page, "[data-handle=size]")[0] - in_block(page)[0]
        touch(page, [(x - 20, y - 80), (x + 20, y - 80)], [(x - 40, y - 80), (x + 40, y - 80)])
        assert middle_of(page, "[data-handle=size]")[0] - in_block(page)[0] > 1.5 * before
        press(page, "Save")
        check_looks(page, "naming a hall on a phone")
        press(page, "Cancel")
        name_and_save(page, "Phone Theatre")
        venue, drawing = saved(page, cluster, "Phone Theatre")
    assert rows_of(venue)["STALLS-I"][7:10] == ["8", None, "9"]
    stalls, balcony = (sum(x for x, _ in rows["A"]) / len(rows["A"])
                       for rows in (drawing["seats"][name] for name in ("STALLS", "BALCONY")))
    assert balcony > stalls + 24, "a finger moves the selected block"


@pytest.mark.slow
def test_a_hall_is_saved_once_when_answers_are_lost(browser, cluster):
    """The cluster does each of the two calls, but its answer is lost, and the page loads again."""
    with editor(browser, cluster, refusals=[DEAD_NODE]) as page:
        unheard = ["POST", "PUT"]

        def lose_answer(route):
            if route.request.method not in unheard:
                return route.continue_()
            assert route.fetch().ok
            return route.abort()

        page.route("**/venues", lose_answer)
        page.route("**/drawing", lose_answer)
        press(page, "Seats")
        name_and_save(page, "Unlucky Theatre")
        while unheard:
            page.wait_for_event("requestfailed", lambda request: request.method == unheard[0])
            page.goto("about:blank")
            unheard.pop(0)
            page.go_back(wait_until="commit")
        page.get_by_text("Unlucky Theatre is saved.").wait_for()
        assert len(saved(page, cluster, "Unlucky Theatre")[1]["seats"]["STALLS"]) == 8
        page.goto(f"{cluster.url}/organize#hall/new")
        expect(page.locator(".caption p")).to_have_text("0 seats")


def correct(browser, cluster, venue, drawing):
    name, path = venue["name"], f"/venues/{venue['venue_id']}/drawing"
    with editor(browser, cluster, venue["venue_id"], refusals=[CHANGED]) as page:
        see(page, "Seats, their names and their neighbours are fixed.")
        press(page, "Save")
        assert saved(page, cluster, name)[1] == drawing, "saving moves nothing"
        page.go_back()
        field(page, "Selected").select_option(label="Stalls · 39 seats")
        expect(field(page, "Rows")).to_have_count(0)
        press(page, "Row")
        page.keyboard.press("Shift+ArrowUp")
        page.keyboard.press("Delete")
        theirs = json.loads(json.dumps(drawing).replace('"Stage"', '"Big stage"'))

        def overtake(route):
            cluster.ask("PUT", path, theirs)
            route.continue_()

        page.route("**/drawing", overtake, times=1)
        press(page, "Save")
        see(page, "somebody else has changed this drawing")
        check_looks(page, "a colleague's change")
        assert cluster.ask("GET", f"{path}?consistency=linearizable") == theirs
        press(page, "Open theirs")
        see(page, "Big stage")
        press(page, "Undo", "Save")
        mine = saved(page, cluster, name)[1]
        moved = [round(math.dist(old, new)) for old, new in zip(
            drawing["seats"]["STALLS"]["A"], mine["seats"]["STALLS"]["A"], strict=True)]
        assert moved == [24] * 8 + [0] * 8, moved
        assert mine["seats"]["BALCONY"] == drawing["seats"]["BALCONY"]
        page.go_back()
        press(page, "Use as the start of a new hall")
        see(page, f"{name} (copy)")
        name_and_save(page, "Second Theatre")
        copy, copied = saved(page, cluster, "Second Theatre")
        assert (copy["sections"], copied) == (venue["sections"], mine)


def test_a_table_is_imported_as_a_hall(browser, cluster):
    with editor(browser, cluster, refusals=[UNREADABLE]) as page:
        press(page, "Import")
        page.get_by_label("Paste a table").fill("Section,Row,Seat\nStalls,A,12-Jan")
        press(page, "Read the table")
        expect(page.locator(".wrong")).to_contain_text("12-Jan")
        check_looks(page, "a table with a fault")
        file = {"name": "hall.txt", "mimeType": "text/plain", "buffer": TABLE.encode("utf-16")}
        page.get_by_label("Or open a table").set_input_files(file)
        see(page, "Line 1 isn’t text in UTF-8")
        page.get_by_label("The file’s encoding").select_option("UTF-16")
        page.get_by_label("Or open a table").set_input_files(file)
        see(page, "Found 16 seats, 50 standing")
        press(page, "Use these seats")
        name_and_save(page, "Table Club")
        venue, _ = saved(page, cluster, "Table Club")
    expected = cluster.ask("POST", "/seating-plans", {"text": TABLE})["venue"]
    assert rows_of(venue) == rows_of(expected)


@pytest.mark.slow
def test_an_import_says_which_seats_go_first_and_lets_that_change(browser, cluster):
    with editor(browser, cluster, refusals=[UNREADABLE], phone=True) as page:
        press(page, "Import")
        page.get_by_label("Or open a table").set_input_files(
            {"name": "hall.png", "mimeType": "image/png", "buffer": page.screenshot()})
        see(page, "Save the file as “CSV UTF-8”")
        page.get_by_label("Paste a table").fill(BLOCKS)
        press(page, "Read the table")
        see(page, "begins with Left, row A")
        see(page, "before it offers Centre")
        press(page, "Sell first: Centre")
        expect(page.get_by_text("before it offers Centre")).to_be_hidden()
        see(page, "begins with Centre, row A")
        press(page, "Use these seats")
        name_and_save(page, "Three Blocks")
        venue, _ = saved(page, cluster, "Three Blocks")
    assert [section["id"] for section in venue["sections"]] == ["Centre", "Left", "Right"]


@pytest.mark.slow
def test_large_halls_are_edited_up_to_the_limit(browser, cluster):
    def hall(row_count):
        rows = [{"id": str(row), "seats": {"from": 1, "to": 100}} for row in range(row_count)]
        return cluster.ask("POST", "/venues", {"name": f"{row_count} rows", "sections": [
            {"id": "ALL", "name": "All", "rows": rows}]})["venue_id"]

    with editor(browser, cluster, hall(50)) as page:
        see(page, "This hall has no drawing yet")
        field(page, "Selected").select_option(label="All · 5,000 seats")
        x, y = in_block(page)
        page.mouse.move(x, y)
        page.mouse.down()
        # Processor time, because the cluster and other programs share the machine.
        session = page.context.new_cdp_session(page)
        session.send("Performance.enable", {"timeDomain": "threadTicks"})
        page.mouse.move(x + 150, y, steps=30)
        (step_ms,) = [one["value"] / 30 * 1000 for one in session.send("Performance.getMetrics")[
            "metrics"] if one["name"] == "TaskDuration"]
        page.mouse.up()
        print(f"dragging 5,000 seats: {step_ms:.0f} ms of processor time a step", flush=True)
        assert step_ms < 100
        press(page, "Save")
        drawing = saved(page, cluster, "50 rows")[1]
        (left, _), (right, _) = drawing["shapes"][0]["points"][:2]
        assert drawing["seats"]["ALL"]["0"][45][0] > (left + right) / 2, "the block has moved"
        page.goto(f"{cluster.url}/organize#hall/{hall(201)}")
        see(page, "This hall has 20,100 seats, but the editor can handle only 20,000.")


def test_the_editors_model_passes_its_own_checks(browser, cluster):
    with visit(browser, f"{cluster.url}/organize") as page:
        print(page.evaluate(MODEL_CHECKS.read_text()), flush=True)


@pytest.mark.slow
def test_a_hall_is_drawn_by_mouse_corrected_and_copied(browser, cluster):
    correct(browser, cluster, *draw_at_a_desk(browser, cluster))
