"""The pictures of the README and the manual. scripts/pictures runs each `take_NAME` as a test."""

import io

import pytest
from buyers_page import NO_ROOM, open_event
from cluster import ROOT, wait_until
from controls import follow, press
from editor_page import editor, enter, field
from operators_page import REFUSALS, sold_on_the_map, start_crowd
from organizers_page import sign_in
from PIL import Image, ImageOps
from qr_codes import DETECTOR, decode_frame, film
from scanner_page import scanner, see
from shows import nights, sell
from visit import visit

# In the venue's time zone, the pages don't name a zone.
IN_DUBLIN = {"timezone_id": "Europe/Dublin"}
GAP = 24
CENTRE = {f"STALLS-{row}-8..17": 6000 for row in "EFG"}
CATEGORIES = [{"name": "Premium", "price": 6000, "color": "#7a0a8c"}]


@pytest.fixture(scope="module")
def theatre(demo):
    """The demo, after The Tempest has got a premium centre, and some parties have bought seats."""
    for number, show in enumerate(demo.ask("GET", "/events?q=tempest")["data"]):
        demo.ask("PATCH", f"/events/{show['event_id']}",
                 {"prices": show["prices"] | CENTRE, "price_categories": CATEGORIES})
        for party in range(14 - 2 * number):
            hold = demo.client().hold(show["event_id"], key=f"party-{party}", user_id=f"u{party}",
                                      pick={"quantity": 2 + party % 3})
            demo.client().buy(hold["hold_id"], key="pay", payment_token="tok_visa")
    return demo


def shoot(page, **options):
    """What the page shows once it is at rest. `options` are those of Playwright's `screenshot`."""
    page.mouse.move(0, 0)
    page.wait_for_timeout(1000)
    png = page.screenshot(animations="disabled", scale="css", **options)
    return Image.open(io.BytesIO(png)).convert("RGB")


def save(name, *shots):
    """Puts the shots side by side, each in a thin frame. A palette keeps the file small."""
    shots = [ImageOps.expand(shot, 1, "#c5cad3") for shot in shots]
    width = sum(shot.width + GAP for shot in shots) - GAP
    picture, left = Image.new("RGB", (width, max(shot.height for shot in shots)), "white"), 0
    for shot in shots:
        picture.paste(shot, (left, 0))
        left += shot.width + GAP
    small = picture.quantize(128, Image.Quantize.MAXCOVERAGE, kmeans=3)
    small.save(ROOT / f"Sources/Documentation/Pictures/{name}.png", optimize=True)


def take_buyer(browser, theatre):
    with (open_event(browser, theatre, theatre.demo_event, **IN_DUBLIN) as desk,
          open_event(browser, theatre, theatre.demo_event, phone=True, **IN_DUBLIN) as phone):
        desk.set_viewport_size({"width": 1280, "height": 906})
        phone.set_viewport_size({"width": 410, "height": 906})
        phone.get_by_role("button", name="Reserve the best").click()
        phone.locator("#tok_visa").wait_for()
        phone.get_by_label("Name (optional)").fill("Ann Example")
        phone.get_by_label("Email", exact=True).fill("ann@example.org")
        phone.get_by_label("Email", exact=True).blur()
        desk.reload()
        desk.locator("canvas.whole").wait_for()
        save("buyer", shoot(desk), shoot(phone))


def take_door(browser, theatre, camera):
    event, tickets = nights(theatre)[0]["event_id"], []
    for seat, name in enumerate(["Ann Example", "Bo Sample"], start=1):
        order = sell(theatre, event, seat, holder={"name": name})
        with visit(browser, f"{theatre.url}/#order/{order}", **IN_DUBLIN) as page:
            tickets.append(page.locator(".ticket").screenshot())

    def show(ticket, verdict):
        film(camera, (ticket, 640))
        page.reload()
        see(page, verdict)
        return shoot(page)

    with scanner(browser, theatre, event, "North", **IN_DUBLIN) as (page, network):
        page.set_viewport_size({"width": 390, "height": 760})
        page.expose_function("decodeFrame", decode_frame)
        page.add_init_script(DETECTOR)
        online = [show(tickets[0], verdict) for verdict in ("Admit", "Already in")]
        network.set("down")
        page.emulate_media(color_scheme="dark")
        save("door", *online, show(tickets[1], "without the network"))


def take_organizer(browser, theatre):
    url = f"{theatre.url}/organize"
    with (visit(browser, f"{url}#show/{theatre.demo_event}", False, [NO_ROOM], **IN_DUBLIN) as desk,
          visit(browser, url, phone=True, **IN_DUBLIN) as phone):
        for page in (desk, phone):
            page.set_viewport_size(page.viewport_size | {"height": 920})
            sign_in(page, theatre.key)
        follow(desk, "Box office")
        press(desk, "Best 3 seats")
        desk.get_by_text("The buyer pays").wait_for()
        phone.locator(".sold").last.wait_for()
        save("organizer", shoot(desk), shoot(phone))


def take_editor(browser, theatre):
    with editor(browser, theatre) as page:
        press(page, "Add rows of seats")
        for label, value in {"Rows": 9, "Seats per row": 18, "Aisles": 1, "Bend": 35}.items():
            enter(page, label, value)
        press(page, "Balcony")
        field(page, "Selected").select_option(label="Stalls · 162 seats")
        save("editor", shoot(page))


def take_operator(browser, theatre):
    with visit(browser, f"{theatre.url}/operate", refusals=REFUSALS, **IN_DUBLIN) as page:
        start_crowd(page, theatre)
        page.wait_for_timeout(30_000)
        # Only a trial cluster has this section.
        page.locator("#trial").evaluate("section => section.style.display = 'none'")
        page.set_viewport_size({"width": 1280, "height": 880})
        save("operator", shoot(page))


def take_crowd(browser, theatre):
    with visit(browser, f"{theatre.url}/operate", refusals=REFUSALS, **IN_DUBLIN) as page:
        start_crowd(page, theatre)
        wait_until(lambda: sold_on_the_map(page) > 2_000)
        # The node stays dead until the picture is taken.
        theatre.do("kill", "leader")
        wait_until(lambda: sold_on_the_map(page) > 2_600)
        page.set_viewport_size({"width": 1280, "height": 790})
        save("crowd", shoot(page))
