"""A hoarder and honest buyers, through nginx, with the limits of `new-cluster --shop`."""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.request import Request

import pytest
from cluster import wait_until
from shop_files import TRIAL, Shop
from visitor import Visitor


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    shop = Shop(tmp_path_factory.mktemp("shop"), *TRIAL)
    with shop.running_nginx(), shop.running_node():
        yield shop


def test_one_address_gets_at_most_a_quarter_of_300_seats(shop):
    hoarder, start = Visitor([shop.url], "127.0.0.2", shop.make_event()), time.monotonic()
    holds = [hold for status, hold in map(hoarder.hold, [10] * 30) if status == 201]
    for hold in holds:
        assert hoarder.call("DELETE", f"/reservations/{hold['hold_id']}")[0] == 204
    again = [hoarder.hold(1)[0] for _ in range(30)].count(201)
    assert len(holds) == 6 and again <= (time.monotonic() - start) / 120
    assert Visitor([shop.url], "127.0.0.3", hoarder.event).hold(10)[0] == 201


def test_eighty_people_behind_one_address_buy_thirty_at_a_time(shop):
    campus = Visitor([shop.url], "127.0.0.4", shop.make_event())
    for count in (30, 30, 20):
        answers = [campus.hold(2) for _ in range(count)]
        assert {status for status, _ in answers} == {201}
        for _, hold in answers:
            wait_until(lambda hold=hold: campus.pay(hold)[0] == 200, "the order")


def test_thirty_buyers_wait_for_their_banks_without_a_refusal(shop):
    campus = Visitor([shop.url], "127.0.0.5", shop.make_event())
    holds = [campus.hold(1)[1] for _ in range(30)]
    with ThreadPoolExecutor(30) as pool:
        assert set(pool.map(lambda hold: campus.pay(hold, "tok_3ds")[0], holds * 16)) == {202}
    assert campus.pay(campus.hold(2)[1])[0] in (200, 202)


def test_one_address_cannot_fill_the_log_with_requests_for_tickets(shop):
    asker, start = Visitor([shop.url], "127.0.0.9", shop.make_event()), time.monotonic()
    path = f"/events/{asker.event}/resend"
    answers = [asker.call("POST", path, {"email": f"{n}@example.org"})[0] for n in range(45)]
    assert 30 <= answers.count(202) <= 30 + (time.monotonic() - start) / 120
    assert asker.hold(1)[0] == 201


def test_every_class_of_buyers_calls_is_limited_by_address(shop):
    settings = (shop.folder / "shop/etc/holdfast/node.json").read_text()
    limits = map(json.loads, re.findall(r'{ *"calls".*}', settings))
    limited = {limit["calls"] for limit in limits if limit["by"] == "address"}
    request = Request(f"{shop.node}/metrics", headers={"Authorization": f"Bearer {shop.key}"})
    with shop.open(request) as metrics:
        classes = set(re.findall(r'{calls="(\w+)"', metrics.read().decode()))
    assert classes - limited == {"back_office", "door", "orders"}
