"""The last release's orders have ids that don't begin with a time."""

import pytest
from cluster import Cluster, wait_until
from commands import HOLDFAST, released_program


@pytest.mark.slow
def test_orders_of_the_last_release_are_found_by_id_number_and_code(tmp_path):
    def buy(seat):
        wish = {"client_reservation_id": seat, "user_id": seat, "seat_ids": [seat]}
        hold = cluster.ask("POST", f"/events/{event}/reservations", wish)["hold_id"]
        payment = {"payment_token": "tok_visa", "idempotency_key": seat}
        return cluster.ask("POST", f"/reservations/{hold}/commit", payment)

    def check(orders):
        for order in orders:
            assert cluster.ask("GET", f"/orders/{order['order_id']}")["tickets"] == order["tickets"]
            for text in (order["order_id"], order["number"], order["tickets"][0]["code"]):
                found = cluster.ask("GET", f"/orders/search?q={text}")["data"]
                assert [one["order_id"] for one in found] == [order["order_id"]]

    def level():
        return cluster.ask("GET", "/cluster/status")["feature_level"]

    with Cluster(tmp_path, 1, environment={"HOLDFAST_BINARY": released_program()}) as cluster:
        rows = [{"id": "A", "seats": {"from": 1, "to": 20}}]
        event = cluster.make_event("Lear", [{"id": "S", "name": "S", "rows": rows}], {"*": 4500})
        orders, former = [buy(f"S-A-{number}") for number in range(1, 11)], level()
        cluster.do("flush")
        cluster.do("stop", "1")
        cluster.environment["HOLDFAST_BINARY"] = str(HOLDFAST)
        cluster.do("start", "1")
        wait_until(lambda: level() > former, "the upgrade")
        check(orders + [buy(f"S-A-{number}") for number in range(11, 21)])
