"""What buyers see of a seller and a show, and a presale that ends by itself."""

import datetime

import pytest
from cluster import wait_until
from holdfast import HoldfastError

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
NOW = "consistency=linearizable"
SHOP = {
    "name": "Théâtre <Globe>", "contact": "1 Bankside\nbox@example.org", "terms_url": "/terms.html",
    "privacy_url": "https://example.org/privacy", "price_note": "Prices include VAT",
    "logo_url": "/logo.png", "color": "#7a1f2b", "email_required": True,
}


def test_each_organization_has_its_own_shop(cluster):
    key = cluster.ask("POST", "/keys", {"name": "r", "role": "organizer", "organization": "rose"})
    rose = cluster.client(key["key"])
    venue = rose.call("POST", "/venues", {"name": "Rose", "sections": HALL}, key="v").json
    event = rose.call("POST", "/events", {
        "name": "Faustus", "venue_id": venue["venue_id"], "starts_at": "2087-01-16T19:30:00Z",
        "currency": "GBP", "prices": {"S": 1}}, key="e").json["event_id"]
    assert cluster.ask("PUT", "/shop", SHOP) == SHOP
    assert cluster.ask("GET", f"/shop?event_id={event}&{NOW}")["name"] is None
    rose.call("PUT", "/shop", {"name": "Rose"})
    assert cluster.ask("GET", f"/shop?event_id={event}&{NOW}")["name"] == "Rose"
    assert rose.call("GET", f"/shop?{NOW}").json["color"] is None
    assert cluster.ask("GET", f"/shop?{NOW}") == SHOP


@pytest.mark.parametrize("field, value", [
    ("terms_url", "javascript:alert(1)"), ("logo_url", "//example.org/x"), ("logo_url", "/\\x"),
    ("privacy_url", "http://example.org"), ("color", "red;x:y"), ("name", "a\x1b[2J"),
    ("contact", "x" * 501), ("name", ""),
])
def test_a_shop_refuses_what_a_page_could_not_show_safely(cluster, field, value):
    with pytest.raises(HoldfastError, match=field):
        cluster.ask("PUT", "/shop", {field: value})


def test_descriptions_addresses_and_shops_survive_a_restart(cluster):
    shown = {"description": "Two lines\nof text.", "image_url": "/pictures/lear.jpg"}
    event = f"/events/{cluster.make_event('Lear', HALL, {'S': 1}, **shown)}"
    venue = cluster.ask("GET", f"{event}?{NOW}")["venue_id"]
    cluster.ask("PATCH", f"/venues/{venue}", {"address": "1 Bankside"})
    assert cluster.ask("PATCH", event, {"image_url": None})["image_url"] is None
    cluster.ask("PUT", "/shop", SHOP)
    cluster.reconfigure("", "")
    found = cluster.ask("GET", f"{event}?{NOW}")
    assert (found["description"], found["venue_address"]) == (shown["description"], "1 Bankside")
    assert found["image_url"] is None
    assert cluster.ask("GET", f"/shop?{NOW}") == SHOP


def test_a_presale_is_found_by_its_code_and_goes_public_when_it_closes(cluster):
    event = f"/events/{cluster.make_event('Lear', HALL, {'S': 1})}"
    members = f"{event}/allotments/members"
    assert cluster.ask("PUT", members, {"code": "FRIEND", "then": "public"})["then"] == "public"
    cluster.ask("POST", f"{event}/blocks", {"seat_ids": ["S-A-1"], "allotment": "members"})
    assert cluster.ask("GET", f"{event}/seatmap?code=friend&{NOW}")["allotment"] == "members"
    with pytest.raises(HoldfastError, match="wrong"):
        cluster.ask("GET", f"{event}/seatmap?code=foe&{NOW}")

    def blocked():
        return cluster.ask("GET", f"{event}/seatmap?{NOW}")["availability"]["counts"]["blocked"]

    assert blocked() == 1
    cluster.ask("PUT", members, {"closes_at": datetime.datetime.now(datetime.UTC).isoformat()})
    wait_until(lambda: blocked() == 0, "the release")
    last = cluster.ask("GET", f"{event}/log?{NOW}")["data"][-1]
    assert (last["type"], last["changes"]["blocked"]) == ("seats.blocked", False)
