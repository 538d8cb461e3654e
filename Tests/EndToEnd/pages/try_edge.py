"""The pages of a shop whose nginx has no room for another stream, or whose node is restarting."""

import re

import pytest
from buyers_page import await_poll
from shop_files import TRIAL, Shop
from visit import check_accessibility, visit


def hold(shop, event, count):
    seats = [f"S-A-{number + 1}" for number in range(count)]
    body = {"client_reservation_id": "1", "user_id": "ada", "seat_ids": seats}
    shop.ask("POST", f"/events/{event}/reservations", body)


@pytest.fixture(scope="module")
def full_shop(tmp_path_factory):
    """Its only stream is taken, and it caches no maps, so that the tests needn't wait."""
    shop = Shop(tmp_path_factory.mktemp("shop"), *TRIAL)
    assert shop.raise_limits().returncode == 0
    limit = shop.etc / "holdfast-streams.conf"
    limit.write_text(re.sub(r"streams \d+", "streams 1", limit.read_text()))
    with (shop.folder / "edge/holdfast-server.conf").open("a") as server:
        server.write("proxy_no_cache 1;")
    with (
        shop.running_nginx(),
        shop.running_node(),
        shop.open(f"{shop.url}/events/{shop.make_event()}/stream"),
    ):
        yield shop


@pytest.mark.slow_except("503")
@pytest.mark.parametrize("status", [503, 429])
def test_a_map_without_a_stream_polls_seats_prices_and_the_waiting_room(browser, full_shop, status):
    shop, event = full_shop, full_shop.make_event()
    with visit(browser, "about:blank", refusals=[404, status], ignore_https_errors=True) as page:
        page.clock.install()
        if status == 429:
            page.route("**/stream", lambda route: route.fulfill(status=429, json={}))
        with page.expect_response("**/stream") as stream:
            page.goto(f"{shop.url}/#event/{event}")
        assert stream.value.status == status
        page.locator(".list > summary").click()
        hold(shop, event, 3)
        await_poll(page, page.locator(".section > summary", has_text="997"))
        shop.ask("PATCH", f"/events/{event}", {"prices": {"*": 1700}})
        await_poll(page, page.locator("#find", has_text="€34"))
        shop.ask("PUT", f"/events/{event}/queue", {"state": "open", "rate_per_second": 1})
        await_poll(page, page.get_by_role("button", name="Join"))


@pytest.mark.slow
def test_the_operators_page_polls_without_a_stream(browser, full_shop):
    shop, event = full_shop, full_shop.make_event()
    with visit(browser, "about:blank", refusals=[401, 404, 503]) as page:
        page.clock.install()
        page.route("**/stream", lambda route: route.fulfill(status=503, json={}))
        page.goto(f"{shop.node}/operate#{event}")
        await_poll(page, page.locator("#seats", has_text="1,000"))
        hold(shop, event, 4)
        await_poll(page, page.locator("#seats", has_text="996"))


def test_browsers_get_a_page_that_waits_for_the_node_and_programs_get_json(browser, tmp_path):
    shop = Shop(tmp_path, *TRIAL)
    with shop.running_node():
        address = f"{shop.url}/#event/{shop.make_event()}"
    with (
        shop.running_nginx(),
        visit(browser, address, phone=True, refusals=[404, 503, 504], ignore_https_errors=True)
        as page,
    ):
        assert "Back in a moment" in page.inner_text("body")
        check_accessibility(page, "the page without a node")
        for path, accept, answer in [
            ("/organize", "text/html", "text/html; charset=utf-8"),
            ("/door", "text/html", "text/html; charset=utf-8"),
            ("/", "*/*", "application/problem+json"),
            ("/orders/ord_1", "text/html, */*", "application/problem+json"),
        ]:
            response = page.request.get(shop.url + path, headers={"Accept": accept})
            assert (response.status, response.headers["content-type"]) == (504, answer)
            assert response.headers["cache-control"] == "no-store"
        with shop.running_node():
            page.locator("#find").wait_for()
            assert page.url == address
