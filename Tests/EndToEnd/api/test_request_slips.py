"""A slip in a request costs neither money nor seats."""

import json
import urllib.error
import urllib.request
import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any

import pytest
from calls import Json, in_days, read
from cluster import wait_until
from new_cluster import NewCluster

STRICT = {"Prefer": "handling=strict"}


@dataclass
class Answer:
    status: int
    body: Any
    warning: str

    @property
    def code(self) -> str | None:
        return self.body.get("code") if self.status >= 400 else None


class Shop:
    """Sells the seats of one event, at 10.00 each."""

    def __init__(self, cluster: NewCluster, **event: object) -> None:
        self.cluster = cluster
        self.event = cluster.make_event(**event)
        self.seats = (f"S-A-{number}" for number in range(1, 1001))

    def send(self, method: str, path: str, body: object = None, **headers: str) -> Answer:
        """Names its call, as clients and edges do. A text is sent as it is."""
        headers |= {"Authorization": f"Bearer {self.cluster.key}"}
        headers |= {"Content-Type": "application/json", "Holdfast-Call": uuid.uuid4().hex}
        text = body if isinstance(body, str) else json.dumps(body)
        request = urllib.request.Request(
            self.cluster.nodes[0] + path, None if body is None else text.encode(), headers,
            method=method)

        def attempt() -> Answer | None:
            try:
                response = urllib.request.urlopen(request)
            except urllib.error.HTTPError as error:
                response = error
            with response:
                found = json.loads(response.read() or "{}")
            warning = response.headers.get("Holdfast-Warning", "")
            # A busy machine may cause an election.
            return Answer(response.status, found, warning) if response.status < 500 else None

        return wait_until(attempt, "an answer")

    def read(self, path: str) -> Any:
        return read(self.cluster.client("admin"), path)

    def hold(self, count: int = 2) -> tuple[str, list[str]]:
        """The hold's path and seats."""
        name, seats = uuid.uuid4().hex, [next(self.seats) for _ in range(count)]
        body = {"client_reservation_id": name, "user_id": name, "seat_ids": seats}
        hold = self.send("POST", f"/events/{self.event}/reservations", body).body
        return f"/reservations/{hold['hold_id']}", seats

    def commit(self, hold: str, headers: Json | None = None, **fields: object) -> Answer:
        body = {"idempotency_key": "pay", **fields}
        return self.send("POST", f"{hold}/commit", body, **headers or {})

    def sell(self, count: int = 2) -> tuple[str, Json]:
        """The order's path, and the order."""
        order = self.commit(self.hold(count)[0], paid=paid("r", 1000 * count)).body
        return f"/orders/{order['order_id']}", order

    def begin_payment(self, **paying: object) -> tuple[str, str]:
        """The paths of a hold and its payment."""
        hold, _ = self.hold()
        return hold, f"/payments/{self.commit(hold, paying=paying).body['payment_id']}"


def paid(reference: str, amount: int = 2000) -> Json:
    return {"method": "card", "reference": reference, "amount": amount, "currency": "EUR"}


def filled(template: str, order: Json) -> str:
    """Puts the order's seats in place of SEAT0 and so on, and its codes in place of CODE0."""
    for index, ticket in enumerate(order["tickets"]):
        template = template.replace(f"SEAT{index}", ticket["seat_id"])
        template = template.replace(f"CODE{index}", ticket["code"])
        template = template.replace(f"code{index}", ticket["code"].lower())
    return template


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with NewCluster(tmp_path_factory.mktemp("slips"), "--payments", "own") as cluster:
        # The tests ask faster than an office may.
        cluster.start({r'("back_office", "by": "key", "quota":) \d+': r"\1 100000"})
        yield Shop(cluster)


def commit_expecting(shop: Shop, hold: str, amount: str, **headers: str) -> Answer:
    body = f'{{"idempotency_key": "pay", "paying": {{}}, "expected_amount": {amount}}}'
    return shop.send("POST", f"{hold}/commit", body, **headers)


@pytest.mark.parametrize("headers", [{}, STRICT])
def test_another_amount_as_a_text_or_a_float_is_not_charged(shop: Shop, headers: Json) -> None:
    hold, _ = shop.hold()
    for amount in ('"1500"', "1500.0", '"15"', "15.00", "1.5E3", '"0"', '"200"', "-2000.0",
                   f'"{"9" * 30}"', "9" * 30, "1e400", f'"{2 ** 63 - 1}"'):
        answer = commit_expecting(shop, hold, amount, **headers)
        assert (answer.code, answer.body["amount"]) == ("amount_changed", 2000), amount
    assert shop.read(hold)["status"] == "held"
    assert commit_expecting(shop, hold, "2000", **headers).status == 202


@pytest.mark.parametrize(
    "amount", ['"2000"', "2000.0", '"20"', "20.00", "2e1", '"020"', '"15.00"', "15.5", '""', "[]"])
def test_any_other_invalid_expected_amount_is_ignored_unless_strict(
    shop: Shop, amount: str
) -> None:
    hold, _ = shop.hold()
    refusal = commit_expecting(shop, hold, amount, **STRICT)
    assert (refusal.status, refusal.body["errors"][0]["field"]) == (400, "expected_amount")
    assert shop.read(hold)["status"] == "held"
    for _ in range(2):
        answer = commit_expecting(shop, hold, amount)
        assert answer.status == 202
        assert answer.warning.count('ignored field "expected_amount"') == 1
    assert commit_expecting(shop, hold, amount, **STRICT).status == 400


@pytest.mark.parametrize(("currency", "major"), [("JPY", "2000"), ("KWD", "2")])
def test_the_major_unit_is_that_of_the_currency(shop: Shop, currency: str, major: str) -> None:
    other = Shop(shop.cluster, currency=currency)
    hold, _ = other.hold()
    assert commit_expecting(other, hold, '"20"').code == "amount_changed"
    assert commit_expecting(other, hold, f'"{major}"').status == 202


def test_a_report_with_another_amount_as_a_text_books_nothing(shop: Shop) -> None:
    hold, payment = shop.begin_payment(reservation=True)

    def report(status: str, amount: str, **headers: str) -> Answer:
        return shop.send("POST", payment, {"status": status, "expected_amount": amount}, **headers)

    assert report("succeeded", "1500").code == "amount_changed"
    assert {report(status, "20", **STRICT).status for status in ("succeeded", "failed")} == {400}
    assert shop.read(hold)["status"] == "payment_pending"
    assert report("succeeded", "20").body["status"] == "confirmed"
    _, payment = shop.begin_payment()
    assert report("failed", "1500").body["status"] == "failed"


def test_an_empty_array_for_paying_is_an_empty_object(shop: Shop) -> None:
    hold, _ = shop.hold()
    assert shop.commit(hold, paying=[600]).status == 400
    answer = shop.commit(hold, STRICT, paying=[])
    assert (answer.status, answer.body["pay_by"], answer.warning) == (202, None, "")


@pytest.mark.parametrize("headers", [{}, STRICT])
def test_a_second_charge_is_told_the_recorded_reference(shop: Shop, headers: Json) -> None:
    first, second = "ch_" + "1" * 125, "ch_2"
    hold, payment = shop.begin_payment()
    other, _ = shop.hold()

    def report(reference: str | None) -> Answer:
        body = {"status": "succeeded", "reference": reference}
        return shop.send("POST", payment, body, **headers)

    def pay(reference: str) -> Answer:
        return shop.commit(other, headers, paid=paid(reference), reference="basket-7")

    for send in (report, pay):
        answers = [send(first), send(second), send(first)]
        assert [answer.status for answer in answers] == [200] * 3
        assert [answer.warning for answer in answers[::2]] == ["", ""]
        assert f'the recorded reference is "{first}"' in answers[1].warning
    assert report(None).warning == ""
    assert first in shop.commit(hold, headers, paid=paid(second)).warning
    assert shop.commit(hold, paid=paid(second), idempotency_key="tab-2").code == "hold_committed"
    assert shop.commit(hold, paid=paid(first), idempotency_key="tab-3").warning == ""

    order = f"/orders/{report(first).body['order_id']}"
    shop.send("POST", f"{order}/reissue", {}, **{"Idempotency-Key": "lost"})
    assert (report(first).warning, first in report(second).warning) == ("", True)


def test_a_second_till_is_still_refused(shop: Shop) -> None:
    _, payment = shop.begin_payment(reservation=True)
    answers = [shop.send("POST", payment, {"status": "succeeded", "reference": r}) for r in "ab"]
    assert [answer.code for answer in answers] == [None, "hold_committed"]


@pytest.mark.parametrize("slip", [
    '{"line_items": {"SEAT0": {"qty": 1}}}', '{"ticket_code": "CODE0"}', '{"ticket": "code1"}',
    '{"lines": {"SEAT0": 1, "SEAT1": 1}}', '{"void": {"CODE0": true}}', '{"SEAT0": true}',
    '{"item": "SEAT0"}', '{"lineItem": {"sku": "SEAT0"}}', '{"item_ids": "SEAT0; SEAT1"}',
    '{"data": {"seat_ids": ["SEAT0"]}}', '{"data": {"items": [{"sku": "SEAT2"}]}}',
    '{"seat_ids": ["SEAT0", "SEAT1"], "ticket_code": "CODE0"}',
    "?seat_ids=SEAT0", "?seat_ids=SEAT0,SEAT1", "?seat_ids[]=SEAT0&seat_ids[]=SEAT1",
    "?seat_ids=SEAT0+SEAT1", "?seat_ids=[%22SEAT0%22]", "?ticket_code=CODE0", "?lines[SEAT0]=1",
    "?x=%zz&seat=SEAT0", "?seat=A1", "?quantity=1", "?refund=0", "?amount=1500",
    '{"item_1": "SEAT0", "item_2": "SEAT1"}', '{"item": "SEAT0", "kept_items": "SEAT1,SEAT2"}',
    "?seat1=SEAT0&seat2=SEAT1", "?seat1=A1&seat2=A2", "?seats=A1,A2", "?seat=12",
    "?refund=false", "?no_refund=1", "?refund[amount]=15.00",
])
def test_a_slip_does_not_cancel_more_than_it_names(shop: Shop, slip: str) -> None:
    path, order = shop.sell(3)
    slip = filled(slip, order)
    query, body = (slip, None) if slip[0] == "?" else ("", slip)
    for headers in ({}, STRICT):
        assert shop.send("POST", f"{path}/cancel{query}", body, **headers).code == "invalid_field"
    after = shop.read(path)
    assert (after["status"], after["seat_ids"]) == ("confirmed", order["seat_ids"])


@pytest.mark.parametrize("extra", [
    '{"line_items": {"SEAT0": {"qty": 1}, "SEAT1": {"qty": 1}}}', '{"SEAT0": 1, "SEAT1": 1}',
    '{"ticket_codes": "CODE0,CODE1"}', '{"ticket_id": "ZD-4711"}', '{"subject": "SEAT0"}',
    '{"reason": "SEAT0"}', '{"seat_note": "SEAT0"}', '{"notes": {"SEAT0": "broken"}}',
    '{"metadata": {"seat": "SEAT0", "SEAT0": 1}}', '{"metadata": []}', '{"reasons": ["SEAT0"]}',
    '{"shop": {"note": {"seat": "SEAT0"}, "subject": "SEAT0"}}', '{"line_items": {"Z-9": 1}}',
    "?seat_ids=SEAT0,SEAT1", "?seat_ids=SEAT0&seat_ids=SEAT1", "?seat_ids=", "?seats=2",
    "?seat_ids[0]=SEAT0&seat_ids[1]=SEAT1", "?reason=SEAT0", "?amount=2000", "?amount=20",
    "?refund=1", "?refund=full", "?cancellation_fee=0", "?x=%zz",
    '{"item_1": "SEAT0", "item_2": "SEAT1"}', '{"ticket1": "CODE0", "ticket2": "CODE1"}',
    "?seat1=SEAT0&seat2=SEAT1", "?seat1=11&seat2=12", "?seats=A1,A2", "?seat_ids=null",
    "?seat_ids=undefined", "?seat_ids=None", "?seat_ids=[]", "?seats=true", "?seats=all",
])
def test_a_cancellation_that_means_all_seats_works_with_a_warning(shop: Shop, extra: str) -> None:
    path, order = shop.sell()
    extra = filled(extra, order)
    query, body = (extra, None) if extra[0] == "?" else ("", extra)
    for _ in range(2):
        answer = shop.send("POST", f"{path}/cancel{query}", body)
        assert (answer.status, answer.body["refunded"]) == (200, 2000)
        assert answer.warning.startswith("unknown parameter" if query else "unknown field")


def test_a_partial_cancellation_may_name_its_own_seats_or_those_that_stay(shop: Shop) -> None:
    path, order = shop.sell(3)
    body = '{"seat_ids": ["SEAT0"], "ticket_code": "CODE0", "kept_seats": "SEAT1,SEAT2"}'
    for _ in range(2):
        assert shop.send("POST", f"{path}/cancel", filled(body, order)).body["refunded"] == 1000


def test_a_handover_of_some_seats_does_not_give_all_away(shop: Shop) -> None:
    path, order = shop.sell()
    seat, code = order["tickets"][0].values()
    key = {"Idempotency-Key": "k"}
    for method, target in (("PATCH", path), ("POST", f"{path}/reissue")):
        for query, fields in ((f"?seat_ids={seat}", {}), ("", {"ticket_code": code})):
            answer = shop.send(method, target + query, {"user_id": "friend", **fields}, **key)
            assert answer.code == "invalid_field"
    assert shop.read(path)["user_id"] == order["user_id"]
    assert shop.send("PATCH", path, order | {"user_id": "friend"}).body["user_id"] == "friend"
    assert shop.send("POST", f"{path}/reissue", {"lost_ticket": code}, **key).status == 200


def test_releasing_some_seats_does_not_release_the_hold(shop: Shop) -> None:
    hold, seats = shop.hold()
    assert shop.send("DELETE", f"{hold}?seat_ids={seats[0]}").code == "invalid_field"
    assert shop.send("DELETE", hold, {"release_seat_ids": seats[:1]}).code == "invalid_field"
    assert shop.read(hold)["status"] == "held"
    assert [shop.send("DELETE", hold, {"seat_ids": seats}).status for _ in range(2)] == [204] * 2


def test_a_price_as_a_text_is_not_dropped_from_a_change(shop: Shop) -> None:
    hold, seats = shop.hold()

    def change(amounts: Json) -> Answer:
        return shop.send("PATCH", hold, {"reference": "r", "amounts": amounts})

    for price in ("500", "5.00", 500.0, 10.5):
        assert change({seats[0]: price}).code == "invalid_field", price
    assert change({seats[0]: 500, seats[1]: "1000"}).code == "invalid_field"
    for amounts in ({seats[0]: "1000"}, {seats[0]: "10.00"}, {"net": "8.40"}):
        answer = change(amounts)
        assert (answer.body["amount"], '"amounts"' in answer.warning) == (2000, True)


def test_a_named_call_ignores_a_lenient_field_that_only_the_leader_can_judge(shop: Shop) -> None:
    hold, seats = shop.hold()
    for path, body in (
        (hold, {"reference": "r", "tickets": {seats[0]: "adult"}}),
        (f"/events/{shop.event}", {"name": "Final", "cancel_at": in_days(-1)}),
    ):
        answer = shop.send("PATCH", path, body)
        assert (answer.status, answer.warning[:13]) == (200, "ignored field")


def test_a_show_is_not_refunded_in_full_against_the_request(shop: Shop) -> None:
    event = f"/events/{Shop(shop.cluster).event}"
    for slip in ({"refund": False}, {"refund": 0}, {"no_refunds": True}, {"refund_percent": 50}):
        for change in ({"status": "cancelled"}, {"cancel_at": in_days(1)}):
            assert shop.send("PATCH", event, change | slip).code == "invalid_field"
    assert shop.send("PATCH", event, {"name": "Encore", "refund": False}).status == 200
    own = {"refund": True, "booking_fee": 200, "refund_policy": "none", "refunds": 0}
    assert shop.send("PATCH", event, {"status": "cancelled", **own}).body["status"] == "cancelled"


def test_changes_can_be_paged_with_cursor(shop: Shop) -> None:
    def page(query: str) -> Answer:
        return shop.send("GET", f"/changes?consistency=linearizable&limit=1&{query}", **STRICT)

    shop.sell()
    first = page("").body
    second = page(f"after={first['next']}").body
    assert page(f"cursor={first['next']}") == Answer(200, second, "")
    for query, wanted in (
        (f"after={first['next']}&cursor={second['next']}", second), ("cursor=7", first),
        ("cursor=", first), (f"cursors={first['next']}", first),
    ):
        answer = page(query)
        assert (answer.body, answer.warning[:25]) == (wanted, 'unknown parameter "cursor')


def test_an_ignored_parameter_is_named_but_never_refused(shop: Shop) -> None:
    for path, warning in (
        ("/ledger/owed?limit=1&group=0&consistency=local&%6Cimits_of=", '"limits_of"'),
        ("/ledger/owed?%6Cimit=1&shop=a&shop=b", '"shop"'),
        (f"/events/{shop.event}/reservations?user=u", '"user"; did you mean "user_id"?'),
    ):
        answer = shop.send("GET", path, **STRICT)
        assert (answer.status, answer.warning) == (200, f"unknown parameter {warning}")
    many = "&".join(f"p{number}" for number in range(40))
    answer = shop.send("PATCH", f"{shop.hold()[0]}?{many}", {"reference": "r", "x": 1}, **STRICT)
    assert (answer.status, answer.body["errors"][0]["field"]) == (400, "x")


def test_a_hold_that_ended_with_its_payment_says_when(shop: Shop) -> None:
    hold, _ = shop.hold()
    pay_by = shop.commit(hold, paying={"seconds": 1}).body["pay_by"]
    wait_until(lambda: shop.read(hold)["status"] == "expired", "the hold's end")
    ended, later = shop.read(hold), shop.read(shop.hold()[0])
    assert pay_by <= ended["expires_at"] <= later["created_at"]
    start, end = (datetime.fromisoformat(ended[name]) for name in ("created_at", "expires_at"))
    assert ended["ttl_seconds"] == (end - start).seconds
