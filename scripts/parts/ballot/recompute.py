"""A ballot's rules as the manual states them, for ordinary seats and parties that sit together."""

from dataclasses import dataclass
from hashlib import sha256
from itertools import chain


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
    """Free seats that a wish accepts."""

    def __init__(self, rows: list[range]) -> None:
        # Each row, and its runs of free seats.
        self.rows = [(row, [row]) for row in rows]
        self.lengths = {len(row) for row in rows}

    def remove(self, seats: range) -> None:
        for row, runs in self.rows:
            if seats.start in row:
                before = [range(run.start, min(run.stop, seats.start)) for run in runs]
                after = [range(max(run.start, seats.stop), run.stop) for run in runs]
                runs[:] = [run for run in before + after if run]
        self.lengths = {len(run) for _, runs in self.rows for run in runs}

    def choose(self, count: int, lengths: set[int]) -> range:
        """Seats in the first row that has a run of such a length, near its middle."""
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
        return range(best_start(run), best_start(run) + count)


class Hall:
    def __init__(self, sections: list[list[range]], prices: list[int]) -> None:
        """Takes each section's rows, and each seat's price."""
        # For each price, the sections without the seats that cost more.
        self.within = {limit: [Section(rows) for rows in sections] for limit in {-1, *prices}}
        for limit, accepted in self.within.items():
            for section, rows in zip(accepted, sections, strict=True):
                for seat in chain(*rows):
                    if prices[seat] > limit:
                        section.remove(range(seat, seat + 1))
        self.singles_left = 0

    def serve(self, wish: Wish) -> range:
        """Leaves a single seat only if no row that the wish accepts can avoid that."""
        limit = max(one for one in self.within if wish.price_max is None or one <= wish.price_max)
        accepted = self.within[limit]
        for lengths in ({wish.quantity, *range(wish.quantity + 2, 100)}, {wish.quantity + 1}):
            for number in wish.sections or range(len(accepted)):
                if not lengths.isdisjoint(accepted[number].lengths):
                    self.singles_left += len(lengths) == 1
                    seats = accepted[number].choose(wish.quantity, lengths)
                    for sections in self.within.values():
                        sections[number].remove(seats)
                    return seats
        return range(0)
