"""A program for mypy, which must find exactly the errors that the comments name."""

from collections.abc import Mapping
from typing import assert_type

import holdfast_basket
from holdfast import AsyncClient, ChangePage, Client, Hold, Order
from holdfast_till import Record, Refund, Sale, pay_refunds, pay_refunds_async, take_payment_async


class Till:
    async def load(self, key: str) -> Record | None: ...
    async def save(self, record: Record) -> bool: return True
    def unfinished(self, kind: str) -> list[Record]: return []
    async def charge(self, sale: Sale) -> str: return "ch_1"
    async def find_charge(self, sale: Sale) -> str | None: ...
    async def refund(self, refund: Refund) -> None: ...
    async def find_refunds(self, charge: str) -> Mapping[str, int]: return {}


class BasketTill:
    async def load(self, key: str) -> holdfast_basket.Sale | None: ...
    async def save(self, sale: holdfast_basket.Sale) -> None: ...
    async def charge(self, sale: holdfast_basket.Sale) -> str: return "ch_1"


class TillWithWrongResult(Till):
    async def charge(self, sale: Sale) -> int: return 1  # type: ignore[override]


async def right(client: AsyncClient, basket: holdfast_basket.Basket) -> None:
    hold = await client.hold("e", key="k", user_id="u", pick={"quantity": 2})
    assert_type(hold, Hold)
    assert_type(await client.buy(hold_id=hold["hold_id"], key="k", payment_token="t"), Order)
    async for page in client.changes():
        assert_type(page, ChangePage)
    assert_type(await take_payment_async(client, Till(), {"key": "k"}, recheck=True), Sale)
    await holdfast_basket.sell_basket_async(client, BasketTill(), basket)


async def wrong(client: AsyncClient, blocking: Client) -> None:
    client.release("h")  # type: ignore[unused-coroutine]
    client.order("o")["status"]  # type: ignore[index]
    (await client.order("o")).upper()  # type: ignore[attr-defined]
    await client.hold("e")  # type: ignore[call-arg]
    await client.hold("e", key="k", seats=["A-1"])  # type: ignore[call-arg]
    await client.hold("e", key="k", seat_ids="A-1")  # type: ignore[arg-type]
    await client.report_payment("p", "paid")  # type: ignore[arg-type]
    list(client.changes())  # type: ignore[call-overload]
    await pay_refunds_async(blocking, Till())  # type: ignore[arg-type]
    await pay_refunds_async(client, TillWithWrongResult())  # type: ignore[arg-type]
    pay_refunds(blocking, Till())  # type: ignore[arg-type]
