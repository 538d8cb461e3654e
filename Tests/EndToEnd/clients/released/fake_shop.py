"""Constructs and subclasses the types of the released client, as a shop's own tests do."""

from typing import Any

from holdfast import Answer, Change, Client, Hold, Order, Problem, Seats, Unavailable

seats = Seats(hold_id="h", event_id="e", user_id="u", seat_ids=["A-1"], amount=1, currency="EUR",
              seats=[{"seat_id": "A-1", "amount": 1, "ticket_type": None}])
hold: Hold = {**seats, "status": "held", "expires_at": ""}
order: Order = {**seats, "order_id": "o", "status": "confirmed", "refunded": 0}
change: Change = {"cursor": "", "type": "", "at": ""}
assert [set(hold), set(order), set(change)] == [
    Hold.__required_keys__, Order.__required_keys__, Change.__required_keys__]


class FakeClient(Client):
    def __init__(self) -> None:
        self.paths: list[str] = []

    def call(self, method: str, path: str, body: object = None, **options: Any) -> Answer:
        self.paths.append(path)
        return Answer(200, {}, b"", order if "orders" in path else hold)


client, refusal = FakeClient(), Answer(409, {}, b"", {"code": "taken"})
print(client.hold("e", key="k", user_id="u")["status"], client.cancel("o", None, 0)["status"],
      Problem(refusal, False).code, Unavailable("", refusal).code, *client.paths)
