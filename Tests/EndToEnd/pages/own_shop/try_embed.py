"""<holdfast-seats> in a page of another site."""

import json
import math
import re

import pytest
from cluster import ROOT, wait_until
from embedding import HALL, Site, assign, await_event, element, hold, seats
from holdfast import sign_token
from marionette import firefox
from PIL import ImageColor
from playwright.sync_api import expect
from seat_maps import FIND_PATCHES, SEAT_COLOUR, draw_stadium, make_stadium
from visit import check_accessibility

SECRET = "s" * 64
TYPES = [{"id": "adult", "name": "Adult"}, {"id": "child", "name": "Child", "prices": {"*": 2000}},
         {"id": "guest", "name": "Guest", "prices": {"*": 0}, "sellers_only": True}]


@pytest.fixture(scope="module")
def site():
    with Site() as site:
        yield site


def allow(cluster, site, **settings):
    (cluster.folder / "secret").write_text(SECRET)
    settings |= {"open_sales": False, "cors_origins": [site.origin],
                 "buyer_tokens": [{"kid": "shop", "secret_file": "../secret"}]}
    cluster.reconfigure('"open_sales": true', json.dumps(settings)[1:-1])
    return cluster


@pytest.fixture(scope="module")
def cluster(start_cluster, site):
    return allow(start_cluster(node_count=1), site, open_reads=True)


@pytest.fixture
def event(cluster):
    return cluster.make_event("Lear", HALL, {"*": 4500}, ticket_types=TYPES)


def press(page, *keys):
    for key in keys:
        page.keyboard.press(key)


def test_a_keyboard_selects_seats_and_the_page_gets_the_guides_event(browser, cluster, site, event):
    guide = (ROOT / "Sources/Documentation/Reference/MapElement.md").read_text()
    with site.showing(browser, cluster.url, element(event, 'max="2"')) as (page, frame):
        frame.locator("canvas.whole").wait_for()
        expect(page.locator("iframe")).to_have_attribute("title", re.compile("seats: Lear"))
        assert page.evaluate("[seen.ready.length, seen.change.length]") == [1, 0]
        press(page, "Tab")
        expect(frame.get_by_label("Zoom in")).to_be_focused()
        press(page, "Tab", "Tab")
        for opened in (".section", ".section details", ".seat"):
            press(page, "Tab", "Enter")
            frame.locator(opened).first.wait_for()
        press(page, "Tab", "Tab", "Space")
        assert await_event(page, "change") == json.loads(re.search("```json([^`]+)", guide)[1])
        expect(frame.locator("#news")).to_have_text("Stalls, row A, seat 2: selected")
        press(page, *["Tab", "Tab", "Space"] * 2)
        expect(frame.get_by_role("alert")).to_contain_text("up to 2 seats")
        press(page, "Tab", "Enter")
        expect(frame.get_by_role("heading", name="Your selection")).to_be_focused()
        assign(page, selected=await_event(page, "change", seat_ids=seats(2, 3))["shifted"])
        await_event(page, "change", seat_ids=seats(1, 2), orphans=[], shifted=None)
        check_accessibility(page.frames[1], "the embedded map")
        page.frames[1].wait_for_function("() => innerHeight >= document.body.scrollHeight")
        frame.get_by_label("Remove Stalls, row A, seat 1").press("Enter")
        expect(frame.get_by_role("heading", name="Your selection")).to_be_focused()
        frame.locator("summary", has_text="Pit").press("Enter")
        frame.get_by_text("Choose standing tickets").press("Enter")
        page.wait_for_function("map.selected[1]?.startsWith('PIT-')")


def test_a_phone_shows_the_notice_of_a_lost_seat_on_its_screen(browser, cluster, site, event):
    html = "<h1>The Globe</h1>" * 4 + element(event)
    with site.showing(browser, cluster.url, html, phone=True) as (page, frame):
        page.set_viewport_size({"width": 390, "height": 664})
        frame.locator("canvas.whole").wait_for()
        assign(page, selected=seats(3, 4))
        await_event(page, "change", seat_ids=seats(3, 4))
        hold(cluster, event, seats(4))
        await_event(page, "change", lost=seats(4))
        expect(frame.get_by_role("alert")).to_be_in_viewport(ratio=0.99)
        assert page.evaluate("scrollY") == 0
        frame.get_by_role("alert").tap()
        expect(frame.get_by_role("alert")).not_to_be_in_viewport()


@pytest.mark.slow
def test_the_legend_and_the_selection_follow_the_categories(browser, cluster, site, event):
    with site.showing(browser, cluster.url, element(event)) as (page, frame):
        frame.locator("canvas.whole").wait_for()
        assign(page, selected=seats(3))
        price = await_event(page, "change", seat_ids=seats(3))["amount"]
        cluster.ask("PATCH", f"/events/{event}", {
            "price_categories": [{"name": "Premium", "price": price, "color": "#7a0a8c"}]})
        expect(frame.locator(".legend")).to_contain_text("Premium · €45")
        expect(frame.locator(".selection .sign")).to_have_css(
            "background-color", "rgb(122, 10, 140)")


def test_the_selection_follows_sales_prices_and_properties(browser, cluster, site, event):
    early = f"<script>map.selected = {[*seats(3, 4, 5, 6, 7), 'NO-1']}; map.max = 4</script>"
    with site.showing(browser, cluster.url, element(event) + early, "type=module") as (page, frame):
        await_event(page, "change", seat_ids=seats(3, 4, 5, 6), orphans=[])
        hold(cluster, event, seats(1))
        await_event(page, "change", orphans=seats(2))
        hold(cluster, event, seats(6))
        await_event(page, "change", seat_ids=seats(3, 4, 5), lost=seats(6))
        expect(frame.get_by_role("alert")).to_contain_text("seat 6")
        assign(page, mine=seats(5, 6))
        await_event(page, "change", seat_ids=seats(3, 4), lost=[])
        expect(frame.get_by_role("alert")).to_have_count(0)
        cluster.ask("PATCH", f"/events/{event}", {"prices": {"*": 5000}})
        await_event(page, "change", amount=10_000)
        assign(page, lang="de-CH")
        page.wait_for_function("seen.change.at(-1).seats[1].name.includes('Reihe A')")
        assign(page, event=cluster.make_event("Other", HALL, {"*": 100}))
        await_event(page, "change", seat_ids=[])
        assign(page, selected=seats(1))
        await_event(page, "change", amount=100)


@pytest.mark.slow
def test_a_cleared_selection_is_reported_even_without_a_map(browser, cluster, site, event):
    with site.showing(browser, cluster.url, element(event)) as (page, _):
        assign(page, selected=seats(1))
        await_event(page, "change", seat_ids=seats(1))
        assign(page, event="")
        assert page.evaluate("seen.change.map(({ seat_ids }) => seat_ids)") == [seats(1), []]


def test_properties_from_before_the_script_win_over_attributes(browser, cluster, site, event):
    early = {"event": event, "token": "new", "selected": seats(1)}
    html = element("old", 'token="old"') + f"<script>Object.assign(map, {early})</script>"
    with site.showing(browser, cluster.url, html) as (page, _):
        assert {name: page.evaluate(f"map.{name}") for name in early} == early


@pytest.mark.slow
def test_the_map_says_why_an_event_is_not_on_sale(browser, cluster, site):
    event = cluster.make_event("Later", HALL, {"*": 4500}, on_sale_at="2087-01-01T10:00:00Z")
    with site.showing(browser, cluster.url, element(event), refusals=[404]) as (page, frame):
        expect(frame.locator(".note")).to_contain_text("On sale from")
        assign(page, selected=seats(1))
        for status, selected in [("paused", seats(1)), ("ended", []), ("cancelled", [])]:
            cluster.ask("PATCH", f"/events/{event}", {"status": status})
            expect(frame.locator(".note")).to_contain_text(status)
            expect(frame.locator("canvas")).to_be_visible(visible=bool(selected))
            await_event(page, "change", seat_ids=selected)
        assign(page, event="../shop")
        await_event(page, "error", code="not_found")


@pytest.mark.slow
def test_a_tab_learns_of_a_pause_that_began_while_it_was_hidden(browser, cluster, site, event):
    hide = """(value) => {
        Object.defineProperty(document, "hidden", { value, configurable: true });
        document.dispatchEvent(new Event("visibilitychange"));
    }"""
    with site.showing(browser, cluster.url, element(event)) as (page, frame):
        frame.locator("canvas.whole").wait_for()
        page.frames[1].evaluate(hide, True)
        cluster.ask("PATCH", f"/events/{event}", {"status": "paused"})
        page.frames[1].evaluate(hide, False)
        expect(frame.locator(".note")).to_contain_text("paused")


@pytest.mark.slow
def test_a_presales_code_opens_its_seats(browser, cluster, site, event):
    cluster.ask("POST", f"/events/{event}/blocks",
                {"seat_ids": seats(1, 2, 3), "blocked": True, "allotment": "fans"})
    cluster.ask("PUT", f"/events/{event}/allotments/fans", {"code": "SNOW&ICE"})
    html = element(event, 'code="RAIN"')
    with site.showing(browser, cluster.url, html, refusals=[403]) as (page, frame):
        await_event(page, "error", code="forbidden")
        expect(frame.get_by_role("alert")).to_contain_text("This code")
        page.clock.install()
        assign(page, code="snow&ice", selected=seats(1, 9))
        await_event(page, "change", seat_ids=seats(1), allotment="fans")
        hold(cluster, event, seats(3), allotment="fans", code="snow&ice")
        wait_until(lambda: page.clock.fast_forward(5_000) or await_event(page, "change")["orphans"])
        assign(page, code=None)
        await_event(page, "change", seat_ids=[], allotment=None)


@pytest.mark.slow
def test_eight_maps_load_and_stay_current_without_sending_a_token(browser, cluster, site, event):
    with site.showing(browser, cluster.url, element(event, 'token="bad"') * 8) as (page, _):
        page.wait_for_function("seen.ready.length === 8")
        page.evaluate("map[7].selected = ['STALLS-A-3']")
        await_event(page, "change", orphans=[])
        hold(cluster, event, seats(1))
        await_event(page, "change", orphans=seats(2))
        assert page.evaluate("[...map].map((one) => one.selected.length)") == [0] * 7 + [1]


def test_an_origin_that_is_not_listed_gets_no_map(browser, cluster, site, event):
    site.publish(cluster.url, element(event))
    with browser.new_context() as context:
        page, paths = context.new_page(), []
        page.clock.install()
        page.on("request", lambda request: paths.append(request.url))
        with page.expect_console_message(lambda message: "frame-ancestors" in message.text):
            page.goto(site.url)
        page.clock.fast_forward(10_000)
        await_event(page, "error", code="frame_unavailable")
        assert page.inner_text("body") == "No map"
        assert not [path for path in paths if event in path]
        for origin, allowed in [(site.url, None), (site.origin, site.origin)]:
            got = page.request.get(f"{cluster.url}/pages/buyer/embed.js",
                                   headers={"Origin": origin})
            assert got.headers.get("access-control-allow-origin") == allowed
        for path, allowed in [("/", "'none'"), ("/pages/buyer/frame.html", site.origin)]:
            got = page.request.get(cluster.url + path)
            assert got.headers["content-security-policy"].endswith(f"frame-ancestors {allowed}")
            assert 'src="/pages/' not in got.text(), "the page isn't joined"


def test_a_private_map_asks_for_a_new_token_and_keeps_its_selection(browser, start_cluster, site):
    cluster = allow(start_cluster(node_count=1), site)
    event = cluster.make_event("Private", HALL, {"*": 4500})

    def token(seconds):
        return sign_token(SECRET, kid="shop", user_id="ann", seconds=seconds, event=event)

    with site.showing(browser, cluster.url, element(event), refusals=[401, 503]) as (page, frame):
        await_event(page, "error", code="unauthenticated")
        assign(page, token=token(3600), selected=seats(3))
        await_event(page, "change", seat_ids=seats(3))
        assign(page, token=token(-3600))
        # A stream's token is checked only when it begins.
        cluster.do("kill", "1")
        cluster.do("start", "1")
        expect(frame.get_by_role("alert")).to_contain_text("expired")
        assign(page, token=token(3600))
        hold(cluster, event, seats(1))
        await_event(page, "change", seat_ids=seats(3), orphans=seats(2))


@pytest.mark.slow
def test_a_finger_selects_a_seat_in_a_stadium(browser, cluster, site):
    event = make_stadium(cluster)
    draw_stadium(cluster, event)
    options = {"phone": True, "reduced_motion": "reduce"}
    with site.showing(browser, cluster.url, element(event), **options) as (page, frame):
        box = frame.locator("canvas.whole[aria-label^='Seat map']").bounding_box()
        page.touchscreen.tap(box["x"] + box["width"] / 2, box["y"] + box["height"] * 0.87)
        patches = frame.locator("canvas:not(.whole)").evaluate(FIND_PATCHES, SEAT_COLOUR)
        (left, top), (right, bottom) = patches[len(patches) // 2]
        corner = page.locator("iframe").bounding_box()
        page.touchscreen.tap(corner["x"] + (left + right) / 2, corner["y"] + (top + bottom) / 2)
        assert hold(cluster, event, await_event(page, "change")["seat_ids"])["amount"] == 5000
        assign(page, selected=["S60-25-54"])
        await_event(page, "change", orphans=["S60-25-55"])


@pytest.mark.slow
def test_the_selection_follows_the_prices_of_seats_and_runs(browser, cluster, site, event):
    with site.showing(browser, cluster.url, element(event)) as (page, _):
        assign(page, selected=seats(3, 4, 5))
        await_event(page, "change", amount=13_500)
        cluster.ask("PATCH", f"/events/{event}",
                    {"prices": {"*": 4500, "STALLS-A-4..9": 6000, "STALLS-A-5": 100}})
        await_event(page, "change", amount=10_600)
        assert hold(cluster, event, seats(3, 4, 5))["amount"] == 10_600


def paint_shop(page, body, own=""):
    """The site's security policy allows no style attributes, but scripts may set styles."""
    page.evaluate("""([body, own]) => {
        document.body.style.cssText = body;
        map.style.cssText = own;
    }""", [body, own])


def colours_in(frame):
    """What the map paints with, by name."""
    names = ["floor", "taken", "chosen", *(f"price-{index}" for index in range(6))]
    values = frame.locator("canvas").evaluate("""(canvas, names) =>
        names.map((name) => getComputedStyle(canvas).getPropertyValue(`--${name}`))""", names)
    return dict(zip(names, values, strict=True))


def await_patches(frame, colour, count):
    wait_until(lambda: len(frame.locator("canvas").evaluate(FIND_PATCHES, colour)) == count,
               f"{count} patches of {colour}")


def luminance(colour):
    parts = [part / 255 for part in ImageColor.getrgb(colour)]
    return sum(weight * (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4)
               for weight, part in zip((0.2126, 0.7152, 0.0722), parts, strict=True))


@pytest.mark.slow_except("dark")
@pytest.mark.parametrize("system", ["light", "dark"])
def test_the_map_takes_the_shops_colours_and_follows_them(browser, cluster, site, event, system):
    with site.showing(browser, cluster.url, element(event), color_scheme=system) as (page, frame):
        assign(page, selected=seats(2, 5))
        expect(frame.locator("body")).to_have_css("background-color", "rgb(255, 255, 255)")
        for ground, text, accent in (("rgb(253, 248, 240)", "rgb(51, 38, 29)", "#9a3412"),
                                     ("rgb(20, 10, 30)", "rgb(240, 230, 210)", "#ffcc00")):
            paint_shop(page, f"background: {ground}; color: {text}; accent-color: {accent}")
            expect(frame.locator("body")).to_have_css("background-color", ground)
            expect(frame.locator("body")).to_have_css("color", text)
            await_patches(frame, accent, 2)


@pytest.mark.slow
def test_the_map_stays_readable_whatever_colours_a_shop_has(browser, cluster, site, event):
    shops = [
        ("background: #777; color: #888; accent-color: #777", "", "rgb(119, 119, 119)"),
        ("background: #c00; color: #fff; accent-color: #ff0", "", "rgb(204, 0, 0)"),
        ("background: #fff; color: #fff; accent-color: #1d4ed8", "", "rgb(255, 255, 255)"),
        ("background: #000; accent-color: #93b8ff", "", "rgb(0, 0, 0)"),
        ("background: oklch(1 0 0); color: transparent; accent-color: color(display-p3 0 1 0)",
         "background: rgb(0 0 0 / 0.2)", "rgb(204, 204, 204)"),
        ("", "color-scheme: dark", "rgb(18, 18, 18)"),
    ]
    with site.showing(browser, cluster.url, element(event)) as (page, frame):
        assign(page, selected=seats(2))
        for body, own, ground in shops:
            paint_shop(page, body, own)
            expect(frame.locator("body")).to_have_css("background-color", ground)
            colours = colours_in(frame)
            floor = luminance(colours.pop("floor")) + 0.05
            for name, colour in colours.items():
                ratio = (luminance(colour) + 0.05) / floor
                assert max(ratio, 1 / ratio) >= 3, (body, name)
            chosen = ImageColor.getrgb(colours["chosen"])
            assert all(math.dist(chosen, ImageColor.getrgb(colours[f"price-{index}"])) > 60
                       for index in range(6)), (body, colours)
            check_accessibility(page.frames[1], body or own)


@pytest.mark.slow
def test_firefox_draws_a_map_that_loaded_hidden_and_none_for_others(cluster, site, event, tmp_path):
    with firefox(tmp_path) as send:
        def run(script):
            return send("ExecuteScript", script=script, sandbox=None)

        send("Navigate", url=site.publish(cluster.url, element(event, "hidden"), "type=module"))
        wait_until(lambda: run("return seen.ready.length"))
        (frame,) = run("map.hidden = false; return map.shadowRoot.lastChild").values()
        send("SwitchToFrame", element=frame)
        send("FindElement", using="css selector", value="canvas.whole")
        site.publish(cluster.url, element(event))
        send("Navigate", url=site.url)
        assert wait_until(lambda: run("return seen.error[0]?.code")) == "frame_unavailable"
        assert run("return seen.ready") == []
