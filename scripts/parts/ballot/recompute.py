"""A ballot's rules as the manual states them, for ordinary seats and parties that sit together."""

from collections.abc import Iterator
from dataclasses import dataclass
from hashlib import sha256


def lot(key: bytes, count: int) -> list[int]:
    """The entries' places, in the order in which they are served."""
    ranks = list(range(count))
    for number in range(64):
        coin = sha256(key + bytes([number])).digest()
        pivot, factor, offset = (int.from_bytes(coin[i : i + 8], "big") for i in (0, 8, 16))
        for place, rank in enumerate(ranks):
            other = (pivot - rank) % count
            if (factor * max(rank, other) + offset) >> 63 & 1:
                ranks[place] = other
    return sorted(range(count), key=ranks.__getitem__)


@dataclass
class Wish:
    quantity: int
    sections: list[int]
    price_max: int | None

    @staticmethod
    def read(line: str) -> "Wish":
        _, quantity, sections, price, _, _ = line.split()
        return Wish(
            int(quantity),
            [] if sections == "-" else [int(section) for section in sections.split(",")],
            None if price == "-" else int(price),
        )


class Section:
    def __init__(self, price: int, rows: list[range]) -> None:
        self.price = price
        # Each row, and its runs of free seats.
        self.rows = [(row, [row]) for row in rows]
        self.lengths = {len(row) for row in rows}

    def take(self, count: int, lengths: set[int]) -> range:
        """Takes seats from the first row that has a run of such a length, near its middle."""
        row, runs = next(row for row in self.rows if any(len(run) in lengths for run in row[1]))
        middle = row.start + row.stop

        def best_start(run: range) -> int:
            spare = len(run) - count
            offset = min(max((middle - count) // 2 - run.start, 0), spare)
            if spare > 1 and offset == 1:
                offset = 0
            if spare > 1 and offset == spare - 1:
                offset = spare
            return run.start + offset

        run = min(
            (run for run in runs if len(run) in lengths),
            key=lambda run: abs(2 * best_start(run) + count - middle),
        )
        seats = range(best_start(run), best_start(run) + count)
        rest = [range(run.start, seats.start), range(seats.stop, run.stop)]
        place = runs.index(run)
        runs[place : place + 1] = [part for part in rest if part]
        self.lengths = {len(run) for _, runs in self.rows for run in runs}
        return seats


class Hall:
    def __init__(self, sections: list[Section]) -> None:
        self.sections = sections
        self.singles_left = 0

    def serve(self, wish: Wish) -> range:
        """Leaves a single seat only if no row that the wish accepts can avoid that."""
        for lengths in ({wish.quantity, *range(wish.quantity + 2, 100)}, {wish.quantity + 1}):
            for section in self.accepted(wish):
                if not lengths.isdisjoint(section.lengths):
                    self.singles_left += len(lengths) == 1
                    return section.take(wish.quantity, lengths)
        return range(0)

    def accepted(self, wish: Wish) -> Iterator[Section]:
        for number in wish.sections or range(len(self.sections)):
            if wish.price_max is None or self.sections[number].price <= wish.price_max:
                yield self.sections[number]
