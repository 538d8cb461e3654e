"""A newcomer's first minutes, on a cluster that `scripts/cluster up` has just started."""

import datetime
import re
import shutil

import pytest
from buyers_page import NO_ROOM, open_event
from controls import press
from organizers_page import sign_in
from playwright.sync_api import expect
from scanner_page import scan
from shows import nights
from visit import visit

NO_PICTURE = 404
on_both = pytest.mark.parametrize("phone", [False, True], ids=["desktop", "phone"])


def replace_pictures(page, **response):
    page.route("**/pages/demo/*.svg", lambda route: route.fulfill(**response))
    page.reload()


def box_of(picture):
    picture.evaluate("one => one.decode()")
    return picture.bounding_box()


@pytest.mark.slow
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


@pytest.mark.slow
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


def choose_todays_show(page, demo):
    page.goto(f"{demo.url}/door")
    page.get_by_label("Door key").fill(demo.key)
    press(page, "Sign in")
    page.locator(".shows strong").first.wait_for()
    today = page.locator(".shows button:has(.today)")
    assert today.count() > 0, page.locator(".shows").inner_text()
    today.first.click()


# The first and the last minutes of the day on which the cluster was started, in UTC.
@pytest.mark.slow
@pytest.mark.parametrize(("time", "zone"), [
    ("00:00", "Pacific/Pago_Pago"), ("23:59", "Pacific/Kiritimati")])
def test_a_ticket_for_the_first_show_is_admitted_today(browser, demo, time, zone):
    first = demo.ask("GET", "/events?consistency=linearizable")["data"][0]
    # Midnight may have passed since the cluster was started.
    day = min(first["starts_at"][:10], f"{datetime.datetime.now(datetime.UTC):%F}")
    now = datetime.datetime.fromisoformat(f"{day}T{time}Z")
    with visit(browser, "about:blank", refusals=[NO_ROOM], timezone_id=zone) as page:
        page.clock.set_system_time(now)
        page.goto(demo.url)
        page.locator(".events a").first.click()
        page.get_by_role("button", name="Reserve the best").click()
        page.get_by_label("Email", exact=True).fill("ann@example.org")
        page.locator("#pay").click()
        codes = [page.locator(".ticket .code").nth(number).inner_text() for number in (0, 1)]
        choose_todays_show(page, demo)
        for code, hours in zip(codes, (0, 5), strict=True):
            page.clock.set_system_time(now + datetime.timedelta(hours=hours))
            scan(page, code, "Admit")
            expect(page.locator("main")).not_to_contain_text("isn’t today")


def test_a_show_that_runs_past_midnight_abbreviates_its_time_zone(browser, demo):
    with open_event(browser, demo, nights(demo)[0]["event_id"], timezone_id="Asia/Tokyo") as page:
        expect(page.locator(".billing")).to_contain_text(re.compile(r":00 (GMT|IST)"))


def test_up_on_a_later_day_adds_one_show_for_that_day(demo, tmp_path, monkeypatch):
    day = f"{datetime.date.today() + datetime.timedelta(days=3)}"
    # If `date` gets a second -d, that one counts.
    (tmp_path / "date").write_text(f'#!/bin/sh\nexec {shutil.which("date")} -d {day} "$@"\n')
    (tmp_path / "date").chmod(0o755)
    monkeypatch.setitem(demo.environment, "PATH", f"{tmp_path}:{demo.environment['PATH']}")
    before = nights(demo)
    demo.do("up")
    demo.do("up")
    assert [show["starts_at"][:10] for show in nights(demo) if show not in before] == [day]
