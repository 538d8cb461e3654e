"""The commands that staff run at the stadium, each with what it needs first."""

import json
import resource
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from seller import PRICE, Seller, seat_id

# Returns the command's words. It gets the number of lines for its file, and may write that file.
Command = Callable[[Seller, int, Path], list[str]]


def on_order(verb: str, *words: str) -> Command:
    return lambda seller, *_: ["order", verb, seller.new_order()["number"], *words]


def pay_out(seller: Seller, *_: object) -> list[str]:
    order = seller.new_order()["order_id"]
    seller.node.send(f"POST /orders/{order}/cancel", {})
    return ["order", "payout", order, f"{2 * PRICE / 100:.2f}"]


def write_refunds(seller: Seller, lines: int, file: Path) -> str:
    """An export whose charges were refunded in the provider's dashboard."""
    rows = ["reference,amount,currency,refund_of"]
    for order in map(json.loads, seller.sell([seller.stadium], lines)):
        charge = order["payment"]["reference"]
        rows += [f"{charge},{2 * PRICE / 100},EUR,", f"re-{charge},1,EUR,{charge}"]
    file.write_text("\n".join(rows))
    return str(file)


def reconcile(seller: Seller, lines: int, file: Path) -> list[str]:
    return ["reconcile", write_refunds(seller, lines, file), "--from", "2199-01-01T00:00Z"]


def compare(seller: Seller, lines: int, file: Path) -> list[str]:
    return ["order", "compare", write_refunds(seller, lines, file)]


def compare_lost(seller: Seller, lines: int, file: Path) -> list[str]:
    """An export whose charges name their seats, and have no order."""
    rows = [f'ch-{n},45,EUR,,{seller.stadium},"[""{seat_id(n)}""]",u-{n}\n' for n in range(lines)]
    header = "reference,amount,currency,refund_of,event_id,seat_ids,user_id\n"
    file.write_text(header + "".join(rows))
    return ["order", "compare", str(file)]


def import_orders(seller: Seller, lines: int, file: Path) -> list[str]:
    seats = [next(seller.free_seats[seller.stadium]) for _ in range(lines)]
    file.write_text("Order,Seat,Price\n" + "".join(f"{seat},{seat},45.00\n" for seat in seats))
    return ["order", "import", seller.stadium, str(file), "--yes"]


def block(seller: Seller, *_: object) -> list[str]:
    return ["event", "block", seller.stadium, next(seller.free_seats[seller.stadium])]


SINGLE: dict[str, Command] = {
    "order show": on_order("show"),
    "order refund": on_order("refund", "1.00"),
    "order reissue": on_order("reissue"),
    "order cancel": on_order("cancel", "--yes"),
    "order payout": pay_out,
    "event block": block,
}
# With the number of lines. Most of them use up the stadium's free seats.
WITH_LINES: dict[str, tuple[Command, int]] = {
    "reconcile": (reconcile, 100),
    "order compare": (compare, 100),
    "order compare, lost charges": (compare_lost, 2000),
    "order import": (import_orders, 100),
}


def children_ms() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


def time_ms(command: Command, seller: Seller, lines: int = 0) -> float:
    """The node's time. If the command reads a file, its own time counts too."""
    with tempfile.TemporaryDirectory() as folder:
        words, key = command(seller, lines, Path(folder, "table.csv")), Path(folder, "key")
        key.write_text(seller.node.key)
        access = ["--url", f"http://127.0.0.1:{seller.node.port}", "--key-file", str(key)]
        before, own_before = seller.node.spent_ms(), children_ms()
        done = subprocess.run(
            [seller.node.program, *words, *access], capture_output=True, text=True, check=False
        )
        # 3 means that a comparison has found differences.
        if done.returncode not in (0, 3):
            raise RuntimeError(done.stderr)
        return seller.node.spent_ms() - before + (children_ms() - own_before if lines else 0)
