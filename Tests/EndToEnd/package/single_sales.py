"""Usage: single_sales.py FOLDER

Like shop_server.py, but it sells only on request, and reads its keys from FOLDER each time. A line
with a seat's number buys that seat. An empty line asks for the webhooks that it has accepted."""

import multiprocessing
import sys

import holdfast
from shop_server import EDGE, make_receiver, put_on_sale, secret, tell


def buy(event: str, seat: int) -> str:
    """Returns the order's id, or the code of the refusal."""
    buyer, cashier = (
        holdfast.Client(EDGE, secret(f"{name}-key"), timeout=10) for name in ("shop", "seller")
    )
    try:
        hold = buyer.hold(event, key="basket", user_id=f"u-{seat}", seat_ids=[f"S-0-{seat}"])
        holder = {"email": f"u-{seat}@example.org"}
        order = cashier.buy(hold["hold_id"], key="pay", paying={}, holder=holder)
        order = cashier.report_payment(order["payment_id"], "succeeded", reference=f"ch_{seat}")
    except holdfast.Problem as problem:
        return problem.code
    except holdfast.HoldfastError as error:
        return repr(error)
    return order["order_id"]


def main() -> None:
    # A process remembers the domain's addresses, so each purchase gets a new one.
    processes = multiprocessing.get_context("spawn").Pool(1, maxtasksperchild=1)
    with processes, make_receiver().serving() as receiver:
        event = put_on_sale()
        for line in sys.stdin:
            receiver.secret = secret("hook-secret")
            if line.strip():
                tell(answer=processes.apply(buy, (event, int(line))))
            else:
                tell(answer=receiver.messages[:])


if __name__ == "__main__":
    main()
