"""The staff's everyday tasks at the stadium, as the API calls that the organizer's page needs."""

import contextlib
import json
from collections.abc import Callable, Iterator
from typing import Any

from marks import Traffic
from seller import Seller, commit

# Ends a task that reads all of a stadium's orders, which would take thousands.
REQUESTS_CAP = 200


class TooManyRequests(Exception):
    pass


class Visit:
    """Counts the traffic of one task."""

    def __init__(self, seller: Seller) -> None:
        self.seller, self.traffic = seller, Traffic()
        self.show, self.order = f"/events/{seller.stadium}", seller.new_order()

    def count(self, task: Callable[["Visit"], None]) -> Traffic:
        with contextlib.suppress(TooManyRequests):
            task(self)
        return self.traffic

    def ask(self, line: str, body: object = None) -> Any:
        if self.traffic.requests == REQUESTS_CAP:
            self.traffic.is_capped = True
            raise TooManyRequests
        text = self.seller.node.send(line, body)
        answer = json.loads(text)
        self.traffic.requests += 1
        self.traffic.rows += len(answer.get("data", []))
        self.traffic.bytes += len(text)
        return answer

    def read_all(self, path: str) -> list[Any]:
        return list(rows_of(path, self.ask))

    def open_show(self) -> None:
        self.ask(f"GET {self.show}")
        self.ask(f"GET /venues/{self.seller.venue['venue_id']}")
        self.ask(f"GET {self.show}/allotments")

    def open_map(self) -> None:
        self.open_show()
        self.ask(f"GET {self.show}/seatmap?include=availability")

    def see_sales(self) -> None:
        self.open_map()
        self.ask("GET /changes?after=latest")
        self.ask(f"GET {self.show}/totals?latest=10")
        self.read_all(f"/ledger/owed?event_id={self.seller.stadium}")

    def find(self, order: Any) -> None:
        found = self.read_all(f"/orders/search?q={email_of(order)}")
        if [row["order_id"] for row in found] != [order["order_id"]]:
            raise LookupError(f"the search has found {len(found)} orders instead of the guest's")
        self.ask(f"GET /events/{order['event_id']}")

    def find_order(self) -> None:
        self.find(self.seller.order)

    def find_archived_order(self) -> None:
        self.find(self.seller.archived_order)

    def open_order(self) -> None:
        self.open_show()
        self.read_order(self.order)

    def read_order(self, order: Any) -> None:
        wanted = order["order_id"]
        self.ask(f"GET /orders/{wanted}?expand=history")
        self.read_all(f"{self.show}/admissions/list?order_id={wanted}")
        self.read_all(f"{self.show}/payments?order_id={wanted}")

    def refund(self) -> None:
        self.open_order()
        self.ask(f"POST /orders/{self.order['order_id']}/cancel", {})
        self.read_order(self.order)
        self.read_all(f"/ledger/owed?order_id={self.order['order_id']}")

    def book(self, **fields: object) -> None:
        self.open_map()
        hold = self.ask(*self.seller.hold(self.seller.stadium, **fields))
        self.read_order(self.ask(*commit(hold)))

    def exchange(self) -> None:
        self.read_order(self.order)
        self.book(exchange={name: self.order[name] for name in ("order_id", "seat_ids")})

    def sell(self) -> None:
        self.read_all(f"{self.show}/orders?status=pending")
        self.book()


TASKS = {
    "open the show": Visit.open_show,
    "see its sales": Visit.see_sales,
    "find an order": Visit.find_order,
    "find an order of an archived show": Visit.find_archived_order,
    "open an order": Visit.open_order,
    "refund an order": Visit.refund,
    "exchange an order": Visit.exchange,
    "sell at the box office": Visit.sell,
}


def email_of(order: Any) -> str:
    return str(order["holder"]["email"])


def rows_of(path: str, ask: Callable[[str], Any]) -> Iterator[Any]:
    page = ask(f"GET {path}")
    yield from page["data"]
    while page.get("has_more"):
        page = ask(f"GET {path}{'&' if '?' in path else '?'}cursor={page['next_cursor']}")
        yield from page["data"]
