"""Buyers' tokens: a shop's JWTs, made by PyJWT, and the built-in page's sessions."""


import jwt
import pytest
from buyer_tokens import SECRETS, accept_tokens, buy, call, hold, make_event, token


def calls_that_name(user, event):
    path = f"/events/{event}"
    return [
        ("POST", f"{path}/reservations",
         {"client_reservation_id": "k", "user_id": user, "seat_ids": ["S-A-9"]}),
        ("POST", f"{path}/queue", {"user_id": user}),
        ("POST", f"{path}/wishes", {"user_id": user, "pick": {"quantity": 1}}),
        ("GET", f"{path}/reservations?user_id={user}"), ("GET", f"/users/{user}/orders")]


@pytest.fixture(scope="module")
def shop(start_cluster):
    return accept_tokens(start_cluster(), open_sales=False)


def test_token_buys_for_its_user_under_either_secret(shop):
    event = make_event(shop, max_seats_per_user=1)
    order = buy(shop, token(), event, metadata={"margin": "high"})
    assert (order["status"], order["user_id"]) == ("confirmed", "ann")
    assert hold(shop, token(kid="new"), event, 2)[1]["code"] == "limit_exceeded"
    assert hold(shop, token("bob", "new"), event, 2, user_id="bob")[0] == 201
    (listed,) = call(shop, token(), "GET", "/users/ann/orders")[1]["data"]
    assert listed["order_id"] == order["order_id"] and "metadata" not in listed
    assert len(call(shop, token("bob"), "GET", f"/events/{event}/reservations")[1]["data"]) == 1


FORGERIES = {
    "none": {"algorithm": "none"}, "HS512": {"algorithm": "HS512"}, "no exp": {"exp": None},
    "expired": {"exp": 1}, "exp as text": {"exp": "9999999999"}, "early": {"nbf": 2**70},
    "unknown kid": {"kid": "other", "secret": SECRETS["old"]}, "no sub": {"sub": None},
    "no kid": {"kid": None, "secret": SECRETS["old"]}, "wrong kid": {"secret": SECRETS["new"]},
    "crit": {"headers": {"crit": ["x"], "x": 1}}, "session's id": {"user": "hfu_" + "0" * 26},
    "odd event": {"event": 7}, "expired in milliseconds": {"exp": 1_700_000_000_000},
    "no aud": {"kid": "shared"}, "other aud": {"kid": "shared", "aud": ["mail"]}}


@pytest.mark.parametrize("name", FORGERIES)
def test_forged_token_is_refused(shop, name):
    assert call(shop, token(**FORGERIES[name]), "GET", "/events")[0] == 401


@pytest.mark.parametrize(("claims", "status"), [
    ('"exp": 9.9E9', 200), ('"exp": 1.1e+9', 401), ('"exp": 9.9e12, "nbf": 1700000000000', 200),
    ('"exp": 9900000000, "nbf": null', 200), ('"exp": 9900000000, "event": null', 401),
    ('"exp": 1e999', 401), ('"exp": -1e-128', 401), ('"exp": 9223372036854775807', 200)])
def test_times_are_read_as_other_libraries_write_them(shop, claims, status):
    text = f'{{"sub": "ann", {claims}}}'.encode()
    signed = jwt.PyJWS().encode(text, SECRETS["old"], headers={"kid": "old"})
    assert call(shop, signed, "GET", "/events")[0] == status


def test_aud_counts_only_if_the_secret_has_an_audience(shop):
    for kid, aud in [("shared", "tickets"), ("shared", ["mail", "tickets"]), ("old", "mail")]:
        assert call(shop, token(kid=kid, aud=aud), "GET", "/events")[0] == 200


def test_token_acts_for_nobody_else_and_only_as_a_buyer(shop):
    event = make_event(shop)
    order = buy(shop, token(), event)["order_id"]
    others = [("POST", f"/orders/{order}/cancel", {}), ("GET", f"/events/{event}/orders"),
              ("GET", "/changes"), ("GET", "/keys"), ("POST", "/sessions", {})]
    for request in calls_that_name("ann", event) + others:
        assert call(shop, token("bob"), *request)[0] == 403, request
    assert call(shop, "hfs_" + "0" * 52, "GET", "/events")[0] == 401


def test_token_stays_within_its_event_and_organization(shop):
    own, other = make_event(shop), make_event(shop)
    order, narrow = buy(shop, token("cy"), other), token("cy", event=own)
    call(shop, token("cy"), "GET", f"/events/{other}/seatmap")
    assert buy(shop, narrow, own)["status"] == "confirmed"
    paths = [f"/events/{other}/seatmap", f"/orders/{order['order_id']}",
             f"/reservations/{order['hold_id']}"]
    for bearer, status in [(narrow, 403), (token("cy", "globe"), 404)]:
        assert hold(shop, bearer, other, 2)[0] == status
        assert [call(shop, bearer, "GET", path)[0] for path in paths] == [status] * 3
    listed = call(shop, narrow, "GET", "/users/cy/orders")[1]["data"]
    assert [one["event_id"] for one in listed] == [own]


def test_quotas_count_each_tokens_user(shop):
    event = make_event(shop)
    statuses = [hold(shop, token("eager", jti=str(count)), event)[0] for count in range(41)]
    assert statuses[-1] == 429 and hold(shop, token("calm"), event, 2)[0] == 201


def test_session_is_needed_for_the_id_that_its_order_shows(cluster):
    event, later = make_event(cluster), make_event(cluster)
    cluster.ask("PUT", f"/events/{later}/wishes", {"state": "open"})
    (status, ann), (_, bob) = (call(cluster, None, "POST", "/sessions", {}) for _ in range(2))
    user = buy(cluster, ann["token"], event)["user_id"]
    assert (status, user, len(user)) == (201, ann["user_id"], 30)
    cluster.ask("PUT", f"/events/{event}/queue", {"state": "off"})
    for request in calls_that_name(user, later):
        statuses = [call(cluster, bearer, *request)[0] for bearer in (None, bob["token"], user)]
        assert statuses == [401, 403, 401], request
    assert len(call(cluster, ann["token"], "GET", f"/users/{user}/orders")[1]["data"]) == 1
    assert hold(cluster, cluster.key, event, 2, user_id=user)[0] == 201
    assert hold(cluster, None, event, 3, user_id="as-before")[0] == 201
