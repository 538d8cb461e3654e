"""A shop with a till, in processes that die at a chosen line, and its provider.

Each line of standard input lists jobs that run at once. The answer lists their exit codes.
"""

import json
import os
import sys
import traceback
from pathlib import Path

import holdfast
import holdfast_basket
import holdfast_till
import till_shop

KILLED = 9


class Provider:
    """A payment provider that forgets idempotency keys at the end of each day."""

    def __init__(self, path):
        self.path = path
        self.sql("CREATE TABLE IF NOT EXISTS days (number INTEGER PRIMARY KEY)")
        self.sql("""CREATE TABLE IF NOT EXISTS book (
            id INTEGER PRIMARY KEY, day, key, amount, refund_of, UNIQUE (day, key))""")

    def sql(self, query, *values):
        return till_shop.sql(self.path, query, *values)

    def end_day(self):
        self.sql("INSERT INTO days DEFAULT VALUES")

    def record(self, key, amount, refund_of=None):
        (row,) = self.sql("""INSERT INTO book (day, key, amount, refund_of)
            VALUES ((SELECT count(*) FROM days), ?, ?, ?)
            ON CONFLICT DO UPDATE SET key = key RETURNING id""", key, amount, refund_of)
        return f"ch_{row['id']}"

    def charge(self, card, amount, _currency, idempotency_key):
        return None if card == "declined" else self.record(idempotency_key, amount)

    def find_charge(self, idempotency_key):
        rows = self.sql("SELECT id FROM book WHERE key = ?", idempotency_key)
        return f"ch_{rows[0]['id']}" if rows else None

    def refund(self, charge, amount, idempotency_key):
        self.record(idempotency_key, amount, charge)

    def find_refunds(self, charge):
        rows = self.sql("SELECT key, amount FROM book WHERE refund_of = ?", charge)
        return {row["key"]: row["amount"] for row in rows}

    def book(self):
        """Each movement as its charge, its key and its amount, which is negative for a refund."""
        return [(row["refund_of"] or f"ch_{row['id']}", row["key"],
                 -row["amount"] if row["refund_of"] else row["amount"])
                for row in self.sql("SELECT * FROM book")]

    def export(self):
        rows = [f"{charge},{amount / 100:.2f},EUR," if amount > 0
                else f"{key},{-amount / 100:.2f},EUR,{charge}"
                for charge, key, amount in self.book()]
        return "\n".join(["reference,amount,currency,refund_of", *rows, ""])


def die_after(line_count):
    files = {till_shop.__file__, holdfast_till.__file__, holdfast_basket.__file__}

    def count(_frame, event, _argument):
        nonlocal line_count
        line_count -= event == "line"
        if line_count <= 0:
            os._exit(KILLED)
        return count

    sys.settrace(lambda frame, *_: count if frame.f_code.co_filename in files else None)


def start(job, folder, node, key):
    if process := os.fork():
        return process
    try:
        cashier = holdfast.Client([node], key, strict=True, timeout=job["timeout"])
        till = till_shop.Till(folder / "shop.sqlite", Provider(folder / "provider.sqlite"))
        if job["lines"]:
            die_after(job["lines"])
        os._exit(getattr(till_shop, job["call"])(cashier, till, *job["arguments"]) is False)
    except Exception:
        traceback.print_exc()
        os._exit(1)


if __name__ == "__main__":
    for line in sys.stdin:
        processes = [start(job, Path(sys.argv[1]), *sys.argv[2:]) for job in json.loads(line)]
        codes = [os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]) for process in processes]
        print(json.dumps(codes), flush=True)
