"""A program for mypy, which must find exactly the errors that the comments name."""

from typing import assert_type

from holdfast import AsyncClient, ChangePage, Client, Hold, Order


async def right(client: AsyncClient, blocking: Client) -> None:
    hold = await client.hold("e", key="k", user_id="u", pick={"quantity": 2})
    assert_type(hold, Hold)
    assert_type(await client.buy(hold_id=hold["hold_id"], key="k", payment_token="t"), Order)
    async for page in client.changes():
        assert_type(page, ChangePage)
    assert_type(blocking.hold("e", key="k", pick={"quantity": 2}), Hold)


async def wrong(client: AsyncClient, blocking: Client) -> None:
    client.release("h")  # type: ignore[unused-coroutine]
    client.order("o")["status"]  # type: ignore[index]
    (await client.order("o")).upper()  # type: ignore[attr-defined]
    await client.hold("e")  # type: ignore[call-arg]
    await client.hold("e", key="k", seats=["A-1"])  # type: ignore[call-arg]
    await client.hold("e", key="k", seat_ids="A-1")  # type: ignore[arg-type]
    await client.report_payment("p", "paid")  # type: ignore[arg-type]
    list(client.changes())  # type: ignore[call-overload]
    blocking.hold("e", key="k", seats=["A-1"])  # type: ignore[call-arg]
