"""Usage: compare.py PROGRAM ORDERS clock|no-clock

Prints the table of `scripts/bench platform`. The two nodes are measured in turns, so that a change
in the machine's speed affects both."""

import contextlib
import itertools
import signal
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

import commands
import marks
from dev_process import DevProcess, wait_until
from everyday import TASKS, Visit, rows_of
from marks import Cost, Traffic
from samples import SAMPLES, Routes, request_of, title_of
from seller import Seller

SCALES = (1, 10)
REPETITIONS = 5
# The slowest timers of an idle node fire every ten seconds.
IDLE_SECONDS, IDLE_REPETITIONS = 10.5, 2


class Table:
    def __init__(self) -> None:
        self.mark_count = 0

    def heading(self, title: str) -> None:
        print(f"\n{title:<58}{'small':>32}{'large':>32}", flush=True)

    def row(self, title: str, cells: Sequence[object] = ("", ""), mark: str = "") -> None:
        self.mark_count += bool(mark)
        line = f"  {title:<56}{cells[0]:>32}{cells[1]:>32}"
        print(f"{line}  ! {mark}" if mark else line, flush=True)

    @contextlib.contextmanager
    def attempt(self, title: str) -> Iterator[None]:
        """Turns a failure into a mark, so that the run's other figures aren't lost."""
        try:
            yield
        except Exception as error:
            self.row(title, mark=f"failed: {error!r}")


class Comparison:
    def __init__(self, sellers: list[Seller], has_clock: bool) -> None:
        self.sellers, self.has_clock, self.table = sellers, has_clock, Table()
        self.nodes = [seller.node for seller in sellers]
        self.routes = Routes(self.nodes[0].ask("GET /openapi.json"))

    def run(self) -> int:
        """Returns the number of marks."""
        parts = {"stored": self.stored, "changes of prices": self.prices, "idling": self.idling}
        if not self.has_clock:
            del parts["idling"]
        parts |= {"tasks": self.tasks, "commands": self.run_commands, "routes": self.requests}
        for title, part in parts.items():
            self.table.heading(title)
            with self.table.attempt(title):
                part()
        return self.table.mark_count

    def stored(self) -> None:
        self.table.row("events", [seller.events for seller in self.sellers])
        self.table.row("orders", [seller.orders for seller in self.sellers])
        self.await_gauge("archived orders", "orders_shelved", lambda one: one.orders // 2)
        self.await_gauge("refunds owed", "refunds_due", lambda one: one.owed)
        # The first search completes the index, which an idle node would otherwise be filling.
        for node in self.nodes:
            node.send("GET /orders/search?q=nobody")

    def await_gauge(self, title: str, gauge: str, planned: Callable[[Seller], int]) -> None:
        def is_reached() -> bool:
            return all(one.node.gauge(gauge) >= planned(one) for one in self.sellers)

        wait_until(is_reached, seconds=60)
        cells = [node.gauge(gauge) for node in self.nodes]
        self.table.row(title, cells, "" if is_reached() else "too few")

    def prices(self) -> None:
        for seller in self.sellers:
            seller.node.send(f"POST /orders/{seller.new_order()['order_id']}/cancel", {})
            seller.change_prices(1)
        before = self.pause_and_memory() if self.has_clock else None
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda one: one.change_prices(one.price_changes - 1), self.sellers))
        logs = [rows_of(f"/events/{one.stadium}/log", one.node.ask) for one in self.sellers]
        kept = [any(row["type"] == "order.cancelled" for row in log) for log in logs]
        cells = ["yes" if one else "no" for one in kept]
        self.table.row("the event's log has an earlier refund", cells, "" if all(kept) else "lost")
        if before:
            after = self.pause_and_memory()
            pauses, memory = (list(zip(before[one], after[one], strict=True)) for one in (0, 1))
            cells = [f"{old:.1f}, then {new:.1f} ms" for old, new in pauses]
            self.table.row("a pause", cells, max(marks.of_time(*one) for one in pauses))
            cells = [f"{old:.0f}, then {new:.0f} MiB" for old, new in memory]
            has_grown = any(new - old > marks.PRICES_MIB_MAX for old, new in memory)
            self.table.row("memory", cells, "grows" if has_grown else "")

    def pause_and_memory(self) -> tuple[list[float], list[float]]:
        for node in self.nodes:
            node.settle()
        memory = [node.memory_mib() for node in self.nodes]
        return [cost.ms for cost in self.cheapest(pause)], memory

    def idling(self) -> None:
        for node in self.nodes:
            node.settle()
        with ThreadPoolExecutor() as pool:
            totals, steps = zip(*pool.map(idle_ms, self.nodes), strict=True)
        self.table.row("each second", [f"{ms:.1f} ms" for ms in totals], marks.of_time(*totals))
        self.table.row("the longest step", [f"{ms:.1f} ms" for ms in steps], marks.of_step(*steps))

    def tasks(self) -> None:
        for title, task in TASKS.items():
            with self.table.attempt(title):
                counts = [Visit(one).count(task) for one in self.sellers]
                self.table.row(title, [describe(one) for one in counts], marks.of_task(*counts))

    def run_commands(self) -> None:
        for title, command in commands.SINGLE.items():
            with self.table.attempt(title):
                times = [self.command_ms(command, one) for one in self.sellers]
                self.command_row(title, times, marks.STEP_NOISE_MS)
        for title, (command, count) in commands.WITH_LINES.items():
            with self.table.attempt(title):
                lines = count if self.has_clock else 1
                times = [self.line_ms(command, one, lines) for one in self.sellers]
                self.command_row(f"{title}, each further line", times, marks.FILE_NOISE_MS / lines)

    def command_row(self, title: str, times: list[float], noise_ms: float) -> None:
        mark = marks.of_time(times[0], times[1], noise_ms) if self.has_clock else ""
        self.table.row(title, [f"{ms:.1f} ms" for ms in times], mark)

    def command_ms(self, command: commands.Command, seller: Seller, lines: int = 0) -> float:
        return min(commands.time_ms(command, seller, lines) for _ in range(2))

    def line_ms(self, command: commands.Command, seller: Seller, lines: int) -> float:
        few, many = (self.command_ms(command, seller, count) for count in (1, 1 + lines))
        return max(0, many - few) / lines

    def requests(self) -> None:
        for sample in SAMPLES:
            with self.table.attempt(title_of(sample)):
                self.request(sample)
        for route in self.routes.forgotten():
            self.table.row(route, mark="not in requests.txt")

    def request(self, sample: str) -> None:
        title = title_of(sample)
        if not self.routes.find(sample):
            self.table.row(title, mark="missing")
        elif self.has_clock:
            costs = self.cheapest(lambda seller: measure(sample, seller))
            if marks.of_request(*costs):
                # All repetitions take only milliseconds, so one burst of other work can cover them.
                time.sleep(2)
                costs = self.cheapest(lambda seller: measure(sample, seller))
            cells = [f"{one.ms:.2f} ms, {one.bytes} B{' and more' * one.has_more}" for one in costs]
            self.table.row(title, cells, marks.of_request(*costs))
        else:
            self.table.row(title, [f"{measure(sample, one).bytes} B" for one in self.sellers])

    def cheapest(self, measure: Callable[[Seller], Cost]) -> list[Cost]:
        """The first round only warms up."""
        rounds = [[measure(one) for one in self.sellers] for _ in range(1 + REPETITIONS)]
        return [min(costs, key=lambda one: one.ms) for costs in zip(*rounds[1:], strict=True)]


def measure(sample: str, seller: Seller) -> Cost:
    request, before = request_of(sample, seller), seller.node.spent_ms()
    body = seller.node.send(*request)
    return Cost(seller.node.spent_ms() - before, len(body), b'"has_more":true' in body)


def pause(seller: Seller) -> Cost:
    """Includes the work of handing the changed event to its file."""

    def set_status(status: str) -> None:
        seller.node.send(f"PATCH /events/{seller.stadium}", {"status": status})
        seller.node.send("POST /cluster/flush")

    cost = Cost(seller.node.time_ms(lambda: set_status("paused")), bytes=0)
    set_status("on_sale")
    return cost


def idle_ms(node: DevProcess) -> tuple[float, float]:
    """Returns the thread's time for each second, and its longest time between two sleeps."""
    totals, steps = [], []
    for _ in range(IDLE_REPETITIONS):
        readings, end = [node.spent_ms()], time.monotonic() + IDLE_SECONDS
        while time.monotonic() < end:
            time.sleep(0.002)
            readings.append(node.spent_ms())
        totals.append((readings[-1] - readings[0]) / IDLE_SECONDS)
        steps.append(max(new - old for old, new in itertools.pairwise(readings)))
    return min(totals), min(steps)


def describe(traffic: Traffic) -> str:
    if traffic.is_capped:
        return f"over {traffic.requests} requests"
    return f"{traffic.requests} req, {traffic.rows} rows, {traffic.bytes / 1000:.0f} kB"


def main(program: str, orders: str, clock: str) -> None:
    # Exiting normally leaves the `with` block, which stops the nodes.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    began, sellers = time.monotonic(), []
    with contextlib.ExitStack() as stack:
        for scale in SCALES:
            node = DevProcess(program)
            stack.callback(node.stop)
            node.connect()
            sellers.append(Seller(node, int(orders), scale))
            sellers[-1].fill()
        print(f"Filled both nodes in {time.monotonic() - began:.0f} s.", flush=True)
        count = Comparison(sellers, has_clock=clock == "clock").run()
    print(f"\nMarks: {count}. The run took {time.monotonic() - began:.0f} s.")
    sys.exit(1 if count else 0)


if __name__ == "__main__":
    main(*sys.argv[1:])
