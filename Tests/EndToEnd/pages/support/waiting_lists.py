"""A helper that sets up a small show for a waiting list or a ballot."""

import datetime

from visit import visit

HALL = [{"id": "STALLS", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 4}}]}]
JOIN, ENTER = "Join the waiting list", "Enter the ballot"


class Show:
    """An event with four seats, and other people who want them."""

    def __init__(self, cluster, **fields):
        self.cluster = cluster
        self.id = cluster.make_event("Small Concert", HALL, {"*": 4500}, **fields)

    def ask(self, method, path="", **body):
        return self.cluster.ask(method, f"/events/{self.id}{path}", body or None)

    def hold(self, *seats):
        """Returns the hold's path."""
        hold = self.ask("POST", "/reservations", client_reservation_id=str(seats), user_id="other",
                        seat_ids=[f"STALLS-A-{seat}" for seat in seats])
        return f"/reservations/{hold['hold_id']}"

    def open_sale(self):
        now = datetime.datetime.now(datetime.UTC)
        self.ask("PATCH", on_sale_at=f"{now:%Y-%m-%dT%H:%M:%SZ}")

    def organize(self, browser, phone):
        url = f"{self.cluster.url}/organize#show/{self.id}/wishes"
        return visit(browser, url, phone=phone, refusals=[404])
