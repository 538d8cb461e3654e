"""A slip in a request costs neither money nor seats."""

import json
import urllib.error
import urllib.request
import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from calls import Json, in_days, read
from cluster import wait_until
from new_cluster import NewCluster


@dataclass
class Answer:
    status: int
    body: Any
    warning: str

    @property
    def code(self) -> str | None:
        return self.body.get("code") if self.status >= 400 else None

    @property
    def blame(self) -> tuple[int, list[str]]:
        """The status, and the fields that are invalid."""
        errors = self.body["errors"] if self.code == "invalid_field" else []
        return self.status, [error["field"] for error in errors]


class Shop:
    """Sells the seats of one event, at 10.00 each."""

    def __init__(self, cluster: NewCluster, **event: object) -> None:
        self.cluster = cluster
        self.event = cluster.make_event(**event)
        self.seats = (f"S-A-{number}" for number in range(1, 1001))

    def send(self, method: str, path: str, body: object = None, **headers: str) -> Answer:
        """Names its call, as clients and edges do."""
        headers |= {"Authorization": f"Bearer {self.cluster.key}"}
        headers |= {"Content-Type": "application/json", "Holdfast-Call": uuid.uuid4().hex}
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.cluster.nodes[0] + path, data, headers, method=method)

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

    def commit(self, hold: str, **fields: object) -> Answer:
        body = {"idempotency_key": "pay", **fields}
        return self.send("POST", f"{hold}/commit", body)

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


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with NewCluster(tmp_path_factory.mktemp("slips"), "--payments", "own") as cluster:
        # The tests ask faster than an office may.
        cluster.start({r'("back_office", "by": "key", "quota":) \d+': r"\1 100000"})
        yield Shop(cluster)


@pytest.mark.parametrize(("slip", "name", "meant"), [
    ({"on_sale": in_days(1)}, "on_sale", "on_sale_at"),
    ({"max_seats": 4}, "max_seats", "max_seats_per_user"),
    ({"ticket_types": [{"id": "free", "name": "Free", "staff_only": True}]},
     "ticket_types[0].staff_only", "sellers_only"),
    ({"off_sale_at": in_days(1)[:-1]}, "off_sale_at", None),
])
def test_an_event_with_a_slip_is_not_put_on_sale(
    shop: Shop, slip: Json, name: str, meant: str | None
) -> None:
    event = {"name": "Gala", "venue_id": shop.read(f"/events/{shop.event}")["venue_id"],
             "starts_at": in_days(2), "currency": "EUR", "prices": {"*": 1000}}
    answer = shop.send("POST", "/events", event | slip, **{"Idempotency-Key": name})
    assert answer.blame == (400, [name])
    assert meant is None or f'did you mean "{meant}"?' in answer.body["detail"]
    assert shop.read("/events?q=Gala")["data"] == []


def test_a_presale_with_a_misnamed_code_is_not_opened_to_everybody(shop: Shop) -> None:
    answer = shop.send("PUT", f"/events/{shop.event}/allotments/fans", {"access_code": "F4N"})
    assert answer.blame == (400, ["access_code"])


@pytest.mark.parametrize("slip", [{"expectedAmount": 1500}, {"expected_amount": "15.00"}])
def test_a_commit_with_a_slip_in_its_expected_amount_locks_nothing(shop: Shop, slip: Json) -> None:
    hold, _ = shop.hold()
    assert shop.commit(hold, paying={}, **slip).blame == (400, list(slip))
    assert shop.read(hold)["status"] == "held"


@pytest.mark.parametrize(("query", "body"), [("", {"dry_run": True}), ("?dry_run=true", None)])
def test_a_dry_run_cancels_nothing(shop: Shop, query: str, body: Json | None) -> None:
    path, _ = shop.sell()
    assert shop.send("POST", f"{path}/cancel{query}", body).blame == (400, ["dry_run"])
    assert shop.read(path)["status"] == "confirmed"


def test_an_erasure_for_one_event_erases_nothing(shop: Shop) -> None:
    path, order = shop.sell()
    shop.send("PATCH", path, {"holder": {"name": "Ann"}})
    erasure = f"/users/{order['user_id']}/personal-data"
    assert shop.send("DELETE", f"{erasure}?event_id={shop.event}").blame == (400, ["event_id"])
    assert shop.send("DELETE", erasure, {"event_id": shop.event}).blame == (400, ["event_id"])
    assert shop.read(path)["holder"] == {"name": "Ann"}
    assert shop.send("DELETE", f"{erasure}?_=1", {}).status == 204


def test_a_wrong_filter_does_not_list_everybody(shop: Shop) -> None:
    _, order = shop.sell()
    orders = f"/events/{shop.event}/orders"
    for path, name, value in (
        (orders, "user_id", "ann"), (orders, "q", ""), (orders, "seat_id", ""),
        ("/ledger/owed", "order_id", order["number"]), ("/ledger/owed", "event_id", ""),
    ):
        assert shop.send("GET", f"{path}?{name}={value}").blame == (400, [name])


def test_a_show_is_not_cancelled_before_the_time_that_the_request_names(shop: Shop) -> None:
    event = f"/events/{Shop(shop.cluster).event}"
    answer = shop.send("PATCH", event, {"status": "cancelled", "cancel_at": in_days(1)})
    assert answer.blame == (422, ["cancel_at"])
    answer = shop.send("PATCH", event, {"name": "Final", "cancel_at": in_days(-1)})
    assert answer.blame == (422, ["cancel_at"])
    assert shop.read(event)["status"] == "on_sale"


def test_an_events_currency_cannot_be_changed(shop: Shop) -> None:
    event = f"/events/{shop.event}"
    answer = shop.send("PATCH", event, {"currency": "USD"})
    assert answer.blame == (400, ["currency"])
    assert "can't be changed" in answer.body["detail"]


def test_a_transfer_with_a_misnamed_successor_keeps_the_leader(shop: Shop) -> None:
    assert shop.send("POST", "/cluster/transfer", {"node_id": "2"}).blame == (400, ["node_id"])


@pytest.mark.parametrize("more", [{}, {"refund_if_unused": True}])
def test_a_report_of_other_money_books_nothing(shop: Shop, more: Json) -> None:
    hold, payment = shop.begin_payment()

    def report(**money: object) -> Answer:
        return shop.send("POST", payment, {"status": "succeeded", "reference": "r"} | more | money)

    for money in ({"amount": 1500}, {"currency": "USD"}, {"amount": 2000, "currency": "USD"}):
        refusal = report(**money)
        assert (refusal.status, refusal.code) == (409, "amount_changed")
        assert (refusal.body["amount"], refusal.body["currency"]) == (2000, "EUR")
    assert shop.read(hold)["status"] == "payment_pending"
    assert report(amount=2000, currency="EUR").body["status"] == "confirmed"
    # A repetition gets the first answer, as it does with another `expected_amount`.
    assert report(amount=1500, currency="USD").status == 200


def test_an_empty_array_for_paying_is_an_empty_object(shop: Shop) -> None:
    hold, _ = shop.hold()
    assert shop.commit(hold, paying=[600]).status == 400
    answer = shop.commit(hold, paying=[])
    assert (answer.status, answer.body["pay_by"], answer.warning) == (202, None, "")


@pytest.fixture
def upgrading(tmp_path: Path) -> Iterator[Shop]:
    with NewCluster(tmp_path, "--payments", "own") as cluster:
        cluster.start({'"data_dir"': '"feature_level_max": 15, "data_dir"'})
        yield Shop(cluster)


def test_before_level_16_a_second_charge_is_told_the_recorded_reference(upgrading: Shop) -> None:
    shop = upgrading
    first, second = "ch_" + "1" * 125, "ch_2"
    hold, payment = shop.begin_payment()
    other, _ = shop.hold()

    def report(reference: str | None) -> Answer:
        body = {"status": "succeeded", "reference": reference}
        return shop.send("POST", payment, body)

    def pay(reference: str) -> Answer:
        return shop.commit(other, paid=paid(reference), reference="basket-7")

    for send in (report, pay):
        answers = [send(first), send(second), send(first)]
        assert [answer.status for answer in answers] == [200] * 3
        assert [answer.warning for answer in answers[::2]] == ["", ""]
        assert f'the recorded reference is "{first}"' in answers[1].warning
    assert report(None).warning == ""
    assert first in shop.commit(hold, paid=paid(second)).warning
    assert shop.commit(hold, paid=paid(second), idempotency_key="tab-2").code == "hold_committed"
    assert shop.commit(hold, paid=paid(first), idempotency_key="tab-3").warning == ""

    order = f"/orders/{report(first).body['order_id']}"
    shop.send("POST", f"{order}/reissue", {}, **{"Idempotency-Key": "lost"})
    assert (report(first).warning, first in report(second).warning) == ("", True)


def test_a_second_till_is_still_refused(shop: Shop) -> None:
    _, payment = shop.begin_payment(reservation=True)
    answers = [shop.send("POST", payment, {"status": "succeeded", "reference": r}) for r in "ab"]
    assert [answer.code for answer in answers] == [None, "hold_committed"]


def test_changes_can_be_paged_with_cursor(shop: Shop) -> None:
    def page(query: str) -> Answer:
        return shop.send("GET", f"/changes?consistency=linearizable&limit=1&{query}")

    shop.sell()
    first = page("").body
    second = page(f"after={first['next']}").body
    assert page(f"cursor={first['next']}") == Answer(200, second, "")
    assert page("after=").body == page("cursor=").body == first
    for query in (f"after={first['next']}&cursor={second['next']}", "cursor=7"):
        assert page(query).blame == (400, ["cursor"])


def test_a_hold_that_ended_with_its_payment_says_when(shop: Shop) -> None:
    hold, _ = shop.hold()
    pay_by = shop.commit(hold, paying={"seconds": 1}).body["pay_by"]
    wait_until(lambda: shop.read(hold)["status"] == "expired", "the hold's end")
    ended, later = shop.read(hold), shop.read(shop.hold()[0])
    assert pay_by <= ended["expires_at"] <= later["created_at"]
    start, end = (datetime.fromisoformat(ended[name]) for name in ("created_at", "expires_at"))
    assert ended["ttl_seconds"] == (end - start).seconds
