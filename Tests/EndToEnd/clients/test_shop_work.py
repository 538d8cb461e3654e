"""A shop's calls beyond the plain sale, on two real groups."""

import base64
import datetime
import json
import re
import sys
import uuid

import jwt
import pytest
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import run
from remote import Client, expect
from standardwebhooks import Webhook
from two_groups import PRICE, SELLER_KEY, TOKEN_SECRET

SEAT = {"seat_ids": ["S-A-1"]}
SECRET, OTHER_SECRET = (f"whsec_{base64.b64encode(byte * 32).decode()}" for byte in (b"\xfe", b"b"))
SENT_AT = 1_800_000_000


@pytest.fixture
def connect(driver, site):
    return lambda key, **options: Client(
        driver, [site.url], key, PATIENCE_SECONDS, is_time_still=False, **options)


def test_a_session_holds_without_a_user_id(connect, site):
    session = site.ask("POST", "/sessions", {})
    expect(connect(session["token"]).do("hold", site.show(1), "k", SEAT),
           user_id=session["user_id"])


def test_a_signed_token_buys_and_only_an_organizer_refunds_its_order(connect, site):
    event, user, shop = site.show(1), f"zoë?/{uuid.uuid4()}", connect(SELLER_KEY)
    claims = {"kid": "shop-1", "user_id": user}
    buyer = connect(shop.do("signToken", TOKEN_SECRET, claims))
    hold = buyer.do("hold", event, "k", SEAT | {"holder": {"name": "Zoë", "language": "de"}})
    assert buyer.do("liveHolds", event) == [buyer.do("readHold", hold["hold_id"])] == [hold]
    assert shop.do("liveHolds", event, user) == connect(site.key).do("liveHolds", event) == [hold]
    expect(buyer.do("paymentForm", event), provider="simulated")
    order = buyer.do("buy", hold["hold_id"], "pay", {"payment_token": "tok_visa"})["order_id"]
    assert [one["order_id"] for one in buyer.do("userOrders", user)] == [order]
    expect(shop.attempt("refund", order, "r", {"amount": 100}), code="forbidden")
    office = connect(site.key)
    expect(office.do("refund", order, "r", {"amount": 100}), refunded=100)
    own = office.do("order", order)["payment"]["payment_id"]
    other = own[:-9] + "0" * 9
    expect(office.attempt("refund", order, "r2", {"amount": 5, "payment_id": other}), status=422)
    expect(office.do("refund", order, "r3", {"amount": 5, "payment_id": own}), refunded=105)

    for limit, code in [({"event": site.show(1)}, "forbidden"),
                        ({"seconds": -9999}, "unauthenticated")]:
        token = shop.do("signToken", TOKEN_SECRET, claims | limit)
        expect(connect(token).attempt("hold", event, "k2", SEAT), code=code)
    token = shop.do("signToken", TOKEN_SECRET, claims | {"audience": "seats"})
    expect(jwt.decode(token, TOKEN_SECRET.strip(), ["HS256"], audience="seats"), sub=user)


def test_a_commit_with_another_expected_amount_learns_the_present_one(connect, site):
    shop, hold = connect(SELLER_KEY), site.hold(site.show(0), "S-A-1")
    card = {"payment_token": "tok_visa"}
    refusal = shop.attempt("buy", hold, "k", card | {"expected_amount": PRICE - 1})
    expect(refusal["body"], code="amount_changed", amount=PRICE, currency="EUR")
    expect(shop.do("buy", hold, "k", card | {"expected_amount": PRICE}), status="confirmed")


def test_an_invalid_or_unknown_field_is_refused_by_default(connect, site):
    shop = connect(SELLER_KEY)
    for slip in ({"holder": {"name": "X", "email": "a@example,org"}}, {"cart": 1}):
        expect(shop.attempt("hold", site.show(0), "k", SEAT | slip | {"user_id": "x"}),
               error="Problem", code="invalid_field")


def test_a_warning_is_logged_without_secrets_and_the_call_succeeds(connect, site):
    shop = connect(SELLER_KEY)
    payment = shop.do("buy", site.hold(site.show(0), "S-A-1"), "k", {"paying": {}})["payment_id"]
    expect(shop.attempt("reportPayment", payment, "succeeded", "ch_1"), warnings=[])
    dispute = shop.attempt("reportDispute", payment, "open", "dp_1", 1_000_000)
    expect(dispute, error=None)
    [warning] = dispute["warnings"]
    assert warning.startswith("Holdfast: POST /payments/{id}/disputes: ") and "above" in warning


def test_a_buyer_passes_the_waiting_room_and_shows_on_the_map(connect, site):
    event = site.show(1)
    site.ask("PUT", f"/events/{event}/queue", {"state": "paused"})
    buyer = connect(connect(None).do("beginSession")["token"])
    expect(buyer.do("event", event), waiting_room=True)
    ticket = buyer.do("joinQueue", event)["ticket"]
    expect(connect(SELLER_KEY).do("joinQueue", event, "ben"), state="waiting", number=2)
    expect(buyer.do("waitingRoom", event), state="paused", joined=2)
    site.ask("PUT", f"/events/{event}/queue", {"state": "open"})
    wait_until(lambda: buyer.do("queueTicket", event, ticket)["state"] == "admitted")
    buyer.do("hold", event, "k", SEAT | {"queue_ticket": ticket})
    site.ask("POST", f"/events/{event}/blocks",
             {"seat_ids": ["S-A-2"], "blocked": True, "allotment": "fans"})
    site.ask("PUT", f"/events/{event}/allotments/fans", {"code": "R&B"})
    expect(buyer.do("seatMap", event)["availability"], sections={"S": {"A": "HXAAAA"}})
    expect(buyer.do("seatMap", event, {"include": "availability", "code": "R&B"}),
           allotment="fans", layout=None)


def test_own_payments_and_payouts_reach_the_ledger_in_order_over_all_groups(connect, site):
    shop, office = connect(SELLER_KEY), connect(site.key)
    events = [site.show(0), site.show(1)]
    for event in events:
        hold = site.hold(event, "S-A-1")
        for status, result in [("failed", "failed"), ("succeeded", "confirmed")]:
            order = shop.do("buy", hold, status, {"paying": {}})
            order = shop.do("reportPayment", order["payment_id"], status, "INV", "cash")
            expect(order, status=result)
        expect(order["payment"], method="cash")
    [order] = shop.do("eventOrders", events[0], {"status": "confirmed", "q": "S-A-1"})
    assert shop.do("eventOrders", events[0], {"q": "S-A-2"}) == []
    for _ in range(2):
        expect(shop.do("refund", order["order_id"], "r", {"amount": 500}), refund_owed=500)
    [owed] = [one for one in office.do("owedRefunds") if one["event_id"] in events]
    shop.do("reportRefund", owed["refund_id"], "BACK")
    rows = [row for row in office.do("ledger") if row["event_id"] in events]
    assert [(row["amount"], row["reference"]) for row in rows] == [
        (PRICE, "INV"), (PRICE, "INV"), (-500, "BACK")]
    assert office.do("ledger", rows[1]["at"].replace("Z", "+00:00"), rows[2]["at"]) == [rows[1]]


def test_a_second_charge_its_payouts_and_its_dispute_are_reported(connect, site):
    shop = connect(SELLER_KEY)
    payment = shop.do("buy", site.hold(site.show(1), "S-A-1"), "k", {"paying": {}})["payment_id"]
    for charge in ("ch_1", "ch_2"):
        order = shop.do("reportPayment", payment, "succeeded", charge, "card", PRICE,
                        {"refund_if_unused": True})
    [refund] = [one["refund_id"] for one in order["open_refunds"]]
    expect(shop.attempt("reportPayout", refund, "pending", "re_1", "card", 1),
           code="amount_changed")
    for status in ("pending", "succeeded", "failed"):
        expect(shop.do("reportPayout", refund, status, "re_1"), status=status, amount=PRICE)
    shop.do("reportDispute", payment, "open", "dp_1", PRICE, "ch_2")
    expect(shop.attempt("reportPayout", refund, "pending", "re_2"), code="payment_disputed")


def test_a_reissued_ticket_admits_once_and_the_old_one_never(connect, site):
    event, office = site.show(1), connect(site.key)
    old = site.pay(site.hold(event, "S-A-1"))
    expect(office.do("changeOrder", old["order_id"], {"reference": "R"}), reference="R")
    new = office.do("reissue", old["order_id"], "k", {"holder": {"name": "Bo Müller"}})
    expect(office.attempt("admit", event, "0", {"code": old["tickets"][0]["code"]}),
           code="ticket_cancelled")
    [found] = office.do("findTickets", event, "bo mül")
    scan = {"code": new["tickets"][0]["code"], "gate": "North"}
    assert found["code"] == scan["code"]
    for _ in range(2):
        expect(office.do("admit", event, "1", scan), seat_id="S-A-1", gate="North")
    expect(office.attempt("admit", event, "2", scan), code="already_admitted")
    office.do("checkOut", event, scan["code"])
    expect(office.do("attendance", event), tickets=1, admitted=0, checked_out=1)


def test_only_a_fresh_webhook_with_a_right_signature_is_accepted(connect):
    shop, body = connect(None), '{"type": "order.confirmed", "data": {"name": "Zoë"}}'
    moment = datetime.datetime.fromtimestamp(SENT_AT, datetime.UTC)
    right, other = (Webhook(one).sign("msg_1", moment, body) for one in (SECRET, OTHER_SECRET))

    def verify(secret=SECRET + "\n", text=body, age=0, **changed):
        fields = {"Id": "msg_1", "Timestamp": str(SENT_AT), "Signature": right} | changed
        headers = {f"Webhook-{name}": value for name, value in fields.items() if value}
        return shop.attempt("verifyWebhook", secret, text, headers, SENT_AT + age)

    for reply in [verify(), verify(age=300), verify(Signature=f"{other} {right}"),
                  verify(f"{OTHER_SECRET}\r\n{SECRET}")]:
        expect(reply, result=json.loads(body) | {"id": "msg_1"})
    for reply in [verify(OTHER_SECRET), verify(text=body + " "), verify(age=301), verify(age=-301),
                  verify(Id="msg_2"), verify(Timestamp=str(SENT_AT + 1)), verify(Timestamp="x"),
                  verify(Signature=None),
                  *(verify(Signature=one) for one in ("v1,", "v1,é", right[:-2], right + "A"))]:
        expect(reply, error="InvalidWebhook")
    for secret in ("", "whsec_", "password"):
        expect(verify(secret), error="Misuse")


def code_in(guide, word):
    """The guide's example in Python that has this word."""
    page = (ROOT / "Sources/Documentation/Guides" / guide).read_text()
    [code] = [one for one in re.findall("```python\n(.*?)```", page, re.S) if word in one]
    return code


def test_the_guides_token_holds_seats(site, tmp_path):
    (tmp_path / "shop-1-secret").write_text(TOKEN_SECRET)
    program = f"""import sys
sys.path.insert(0, "{ROOT}/Sources/Clients/python")
nodes, event_id, basket = ["{site.url}"], "{site.show(0)}", "basket"
{code_in("Clients.md", "sign_token")}"""
    assert run(sys.executable, "-c", program, cwd=tmp_path) == "customer-17\n"


def test_seats_are_suggested_in_any_group(connect, site):
    event, shop = site.show(1), connect(SELLER_KEY)
    site.hold(event, "S-A-3")
    pick = {"sections": ["S"], "together": True, "price_max": PRICE}
    assert shop.do("suggestSeats", [event], 3, pick) == ["S-A-4", "S-A-5", "S-A-6"]
    expect(shop.attempt("suggestSeats", [event], 4, pick), code="seats_unavailable")
