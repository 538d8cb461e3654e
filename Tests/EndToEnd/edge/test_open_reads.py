"""A shop with a login: `open_reads` without `open_sales`, behind nginx."""

import pytest
from buyer_tokens import accept_tokens, buy, call, make_event, token
from client import STRANGER, Client
from edges import nginx


@pytest.fixture(scope="module")
def shop(start_cluster):
    shop = accept_tokens(start_cluster(node_count=1), open_sales=False)
    shop.reconfigure('"open_sales"', '"open_reads": true, "open_sales"')
    return shop


def test_edge_caches_maps_and_lists(shop, tmp_path):
    event = make_event(shop)
    venue = shop.ask("GET", f"/events/{event}")["venue_id"]
    paths = ["/events", "/shop", f"/venues/{venue}", f"/events/{event}/seatmap"]
    with nginx(tmp_path, "", shop.url.removeprefix("http://")) as port:
        client = Client(port, STRANGER, tls=False)
        assert {client.call("GET", path)[0] for path in paths} == {200}
        assert client.call("GET", "/events", Authorization="Bearer wrong")[0] == 401
    cached = b"".join(file.read_bytes() for file in (tmp_path / "cache").iterdir())
    assert [path for path in paths if f"KEY: {path} ".encode() not in cached] == []


def test_orders_are_open_only_for_mail_and_everything_else_keeps_its_rights(shop):
    event = make_event(shop)
    order = buy(shop, token(), event)
    assert call(shop, None, "GET", f"/orders/{order['order_id']}")[0] == 401
    assert call(shop, token(), "GET", f"/orders/{order['order_id']}")[0] == 200
    shop.reconfigure('"open_reads"', '"sends_mail": true, "open_reads"')
    assert call(shop, None, "GET", f"/orders/{order['order_id']}")[0] == 200
    assert call(shop, token(exp=1), "GET", f"/orders/{order['order_id']}")[0] == 401
    reads = [f"/reservations/{order['hold_id']}", "/users/ann/orders", "/venues", "/payment-form",
             f"/events/{event}/reservations?user_id=ann", f"/events/{event}/orders"]
    writes = [f"/events/{event}/{name}" for name in ("reservations", "queue", "wishes", "resend")]
    assert {call(shop, None, "GET", path)[0] for path in reads} == {401}
    assert {call(shop, None, "POST", path, {})[0] for path in [*writes, "/sessions"]} == {401}
