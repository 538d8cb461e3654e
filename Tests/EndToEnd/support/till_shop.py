"""A shop that keeps a till in SQLite, as the example of version 0.5.0 did."""

import json
import logging
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from uuid import NAMESPACE_URL, uuid5

from holdfast import Client, OutcomeUnknown, Unavailable
from holdfast_till import Declined, Record, Refund, Sale, pay_refunds, take_payment

log = logging.getLogger("shop")


class Provider:
    """Stands in for your provider, who must keep each idempotency key with what it has made."""

    def __init__(self) -> None:
        self.refunds: dict[str, dict[str, int]] = {}

    def charge(self, card: str, amount: int, currency: str, idempotency_key: str) -> str | None:
        """Returns the charge's id, or None if the card is declined."""
        log.info("Charging %d %s for %s", amount, currency, idempotency_key)
        if card == "good":
            self.refunds.setdefault(f"ch_{idempotency_key}", {})
        return self.find_charge(idempotency_key)

    def find_charge(self, idempotency_key: str) -> str | None:
        return charge if (charge := f"ch_{idempotency_key}") in self.refunds else None

    def refund(self, charge: str, amount: int, idempotency_key: str) -> None:
        self.refunds.setdefault(charge, {}).setdefault(idempotency_key, amount)

    def find_refunds(self, charge: str) -> dict[str, int]:
        return dict(self.refunds.get(charge, {}))


def sql(path: Path, query: str, *values: object) -> list[sqlite3.Row]:
    with closing(sqlite3.connect(path, timeout=30)) as database, database:
        database.row_factory = sqlite3.Row
        return database.execute(query, values).fetchall()


class Till:
    def __init__(self, path: Path, provider: Provider) -> None:
        self.path, self.provider = path, provider
        sql(path, "CREATE TABLE IF NOT EXISTS till (key PRIMARY KEY, kind, revision, done, json)")
        sql(path, "CREATE INDEX IF NOT EXISTS unfinished ON till (kind, done)")
        sql(path, "CREATE TABLE IF NOT EXISTS hooks (id PRIMARY KEY, body)")
        sql(path, "CREATE TABLE IF NOT EXISTS restores (id INTEGER PRIMARY KEY AUTOINCREMENT)")

    def load(self, key: str) -> Record | None:
        rows = sql(self.path, "SELECT json FROM till WHERE key = ?", key)
        return json.loads(rows[0]["json"]) if rows else None

    def save(self, record: Record) -> bool:
        query = """INSERT INTO till VALUES (?, ?, ?, ?, ?) ON CONFLICT (key) DO UPDATE
            SET revision = excluded.revision, done = excluded.done, json = excluded.json
            WHERE till.revision < excluded.revision RETURNING key"""
        columns = [record[name] for name in ("key", "kind", "revision", "done")]
        return bool(sql(self.path, query, *columns, json.dumps(record)))

    def unfinished(self, kind: str) -> list[Record]:
        rows = sql(self.path, "SELECT json FROM till WHERE kind = ? AND done = FALSE", kind)
        return [json.loads(row["json"]) for row in rows]

    def charge(self, sale: Sale) -> str:
        card = sale["details"]["card"]
        if charge := self.provider.charge(card, sale["amount"], sale["currency"], sale["key"]):
            return charge
        raise Declined

    def find_charge(self, sale: Sale) -> str | None:
        return self.provider.find_charge(sale["key"])

    def refund(self, refund: Refund) -> None:
        self.provider.refund(refund["charge"], refund["amount"], refund["key"])

    def find_refunds(self, charge: str) -> dict[str, int]:
        return self.provider.find_refunds(charge)


def pay(cashier: Client, till: Till, user_id: str, hold_id: str, form_key: str,
        amount: int | None, card: str) -> Sale:
    key = str(uuid5(NAMESPACE_URL, hold_id + form_key))
    return take_payment(cashier, till, {
        "key": key, "user_id": user_id, "hold_id": hold_id, "expected_amount": amount,
        "details": {"card": card}})


def finish(cashier: Client, till: Till) -> bool:
    """Returns whether everything has worked. The next run repeats whatever hasn't."""
    for restore in sql(till.path, "SELECT id FROM restores"):
        if attempt(recheck_sales, cashier, till):
            sql(till.path, "DELETE FROM restores WHERE id = ?", restore["id"])
    results = [attempt(take_payment, cashier, till, sale) for sale in till.unfinished("sale")]
    return attempt(pay_refunds, cashier, till) and all(results)


def attempt(call: Callable[..., object], *arguments: object) -> bool:
    try:
        call(*arguments)
    except Exception:
        log.exception("%s has failed", call.__name__)
        return False
    return True


def recheck_sales(cashier: Client, till: Till) -> None:
    errors = []
    for row in sql(till.path, "SELECT json FROM till WHERE kind = 'sale'"):
        try:
            take_payment(cashier, till, json.loads(row["json"]), recheck=True)
        except (Unavailable, OutcomeUnknown):
            raise
        except Exception as error:  # One sale that keeps failing must not block the others.
            errors.append(error)
    if errors:
        raise errors[0]


def store_webhook(till: Till, hook_id: str, body: bytes) -> None:
    sql(till.path, "INSERT OR IGNORE INTO hooks VALUES (?, ?)", hook_id, body.decode())
    if json.loads(body)["type"] == "cluster.restored":
        sql(till.path, "INSERT INTO restores DEFAULT VALUES")


def webhook_bodies(till: Till) -> list[str]:
    return [row["body"] for row in sql(till.path, "SELECT body FROM hooks ORDER BY rowid")]
