"""On every page, the second press of a double tap or a double click does nothing."""

import pytest
from buyers_page import open_event
from controls import press, see
from organizers_page import sign_in
from playhouse import Theatre
from playwright.sync_api import expect
from shows import HALL, PRICES
from visit import hurry, visit

ADD_BUTTON = """() => document.body.append(Object.assign(document.createElement("button"), {
    id: "probe", textContent: "0", onclick() { this.textContent = Number(this.textContent) + 1; },
}))"""


def middle(element):
    box = element.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_a_second_tap_on_reserve_does_not_release_the_seats(browser, cluster):
    event = cluster.make_event("Twice", HALL, PRICES)
    with open_event(browser, cluster, event, phone=True) as page:
        page.set_viewport_size({"width": 412, "height": 915})
        hurry(page)
        for _ in range(2):
            page.get_by_label("One more seat").tap()
        expect(page.locator("#quantity")).to_have_text("4")
        x, y = middle(page.locator("#find"))
        page.touchscreen.tap(x, y)
        page.locator("#tok_visa").wait_for()
        # Where the button appears depends on the phone's size and fonts.
        page.locator("#drop").evaluate("""(button, [x, y]) => Object.assign(button.style,
            { position: "fixed", zIndex: 9, left: `${x - 40}px`, top: `${y - 20}px` })""", [x, y])
        page.touchscreen.tap(x + 9, y - 7)
        assert page.locator("#drop:not([aria-busy])").count() == 1, "the seats are released"
        hurry(page, False)
        page.click("#drop")
        expect(page.locator(".basket")).to_have_count(0)


@pytest.mark.slow_except("organize")
@pytest.mark.parametrize("path", ["", "organize", "door", "operate", "pages/buyer/frame.html"])
def test_a_double_click_presses_a_button_once(browser, cluster, path):
    with visit(browser, f"{cluster.url}/{path}") as page:
        # The buyer's modules go on after the load, once they have their strings.
        page.wait_for_load_state("load" if path == "operate" else "networkidle")
        page.evaluate(ADD_BUTTON)
        page.locator("#probe").dblclick()
        assert page.inner_text("#probe") == "1"
        for _ in range(2):
            page.locator("#probe").press("Enter")
        assert page.inner_text("#probe") == "3"


@pytest.mark.slow
def test_a_double_click_removes_one_ticket_type_and_one_seat(browser, cluster):
    theatre = Theatre(cluster)
    show = theatre.add_show(ticket_types=[{"id": name, "name": name} for name in "abcd"])
    with visit(browser, f"{cluster.url}/organize#show/{show}/details", refusals=[404]) as page:
        sign_in(page, theatre.key)
        page.get_by_role("button", name="Remove this type").first.dblclick()
        expect(page.get_by_label("Name of the type")).to_have_count(2)
        theatre.open(page, f"show/{show}/sell")
        press(page, "Best 3 seats")
        see(page, "The buyer pays")
        page.locator(".items .remove").first.dblclick()
        see(page, "The buyer pays £48")
