"""A newcomer's first minutes, on a cluster that `scripts/cluster up` has just started."""

import pytest
from playwright.sync_api import expect
from try_buyer import open_event
from try_organizer import sign_in
from visit import visit

NO_PICTURE = 404
on_both = pytest.mark.parametrize("phone", [False, True], ids=["desktop", "phone"])


@pytest.fixture(scope="module")
def demo(start_cluster):
    return start_cluster(environment={"HOLDFAST_THEATRE": "yes", "HOLDFAST_MAIL": "yes"})


def replace_pictures(page, **response):
    page.route("**/pages/demo/*.svg", lambda route: route.fulfill(**response))
    page.reload()


def box_of(picture):
    picture.evaluate("one => one.decode()")
    return picture.bounding_box()


@on_both
@pytest.mark.parametrize("width", [600, 300], ids=["wide", "tall"])
def test_an_svg_with_only_a_view_box_keeps_its_shape_on_every_page(browser, demo, phone, width):
    def check(selector):
        box = box_of(page.locator(selector).first)
        assert 40 <= box["height"] <= 250, (selector, box)
        assert box["width"] / box["height"] == pytest.approx(width / 400, abs=0.05), selector
        return box

    with open_event(browser, demo, demo.demo_event, phone=phone, service_workers="block") as page:
        svg = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} 400"/>'
        replace_pictures(page, content_type="image/svg+xml", body=svg)
        check("#shop img")
        poster, title = check(".billing img"), page.locator(".billing h1").bounding_box()
        assert 8 <= title["x"] - poster["x"] - poster["width"] <= 32, (poster, title)
        page.get_by_role("link", name="All events").click()
        assert box_of(page.locator(".play img").first)["height"] > 100
        page.goto(f"{demo.url}/organize#shop")
        sign_in(page, demo.key)
        check(".preview img")


@on_both
def test_a_picture_that_fails_to_load_leaves_no_gap(browser, demo, phone):
    with open_event(browser, demo, demo.demo_event, [NO_PICTURE], phone=phone,
                    service_workers="block") as page:
        replace_pictures(page, status=NO_PICTURE)
        page.locator(".billing").wait_for()
        expect(page.locator("img")).to_have_count(0)
        left = page.locator("main").bounding_box()["x"]
        for text in ("#shop bdi", ".billing h1", ".billing .about"):
            assert page.locator(text).bounding_box()["x"] == left, text
