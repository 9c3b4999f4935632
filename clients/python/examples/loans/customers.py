"""Opens accounts, registers them with the node, and enforces the measures that the follower delivers."""

import logging
import uuid
from collections.abc import Sequence
from typing import Any

from storage import BATCH, Database

from interlock_client import Change, Client, Customer, Identifier, Measure, device, id_number, phone

NO_CREDIT_FROM = Measure.ZERO_LIMIT
ACCOUNTS = "SELECT reference, id_number, phone, device FROM accounts"


class Customers:
    """The lender's accounts."""

    def __init__(self, client: Client, database: Database) -> None:
        self._client = client
        self._database = database

    def open_account(self, reference: str, id_number: str, phone: str, device: str) -> None:
        """Adds a customer, whom `register_new` then sends to the node."""
        self._database.execute(
            "INSERT INTO accounts VALUES (%s, %s, %s, %s, TRUE, 'NONE')", reference, id_number, phone, device
        )

    def measure(self, reference: str) -> Measure:
        """The measure that is enforced for a customer."""
        return Measure.parse(self._database.one("SELECT measure FROM accounts WHERE reference = %s", reference)[0])

    def register_new(self) -> None:
        """Registers a batch of new customers, so that the follower receives their measures."""
        if rows := self._database.execute(f"{ACCOUNTS} WHERE is_new = TRUE LIMIT %s", BATCH):
            self._register(rows)
            with self._database.transaction() as cursor:
                cursor.executemany("UPDATE accounts SET is_new = FALSE WHERE reference = %s", [row[:1] for row in rows])

    def register_all(self) -> None:
        """Registers everyone again, which the node needs after a restore and for a new pepper."""
        last = ""
        while rows := self._database.execute(
            f"{ACCOUNTS} WHERE reference > %s ORDER BY reference LIMIT %s", last, BATCH
        ):
            self._register(rows)
            last = rows[-1][0]

    def _register(self, rows: list[Any]) -> None:
        # Without `partial`, one mistyped phone number would block the whole batch.
        added = self._client.add_customers((Customer(row[0], identifiers_of(row[1:])) for row in rows), partial=True)
        for refused in added.refused:
            logging.error("customer %s is not registered: %s", refused.customer.reference, refused.why)
        for warning in added.warnings:
            logging.warning("customer %s: %s", warning.customer.reference, warning.why)


def identifiers_of(columns: Sequence[str]) -> list[Identifier]:
    """Converts the columns `id_number`, `phone` and `device`."""
    return [id_number(columns[0]), phone(columns[1]), device(columns[2])]


def enforce(connection: Any, change: Change) -> None:
    """Enforces a change, in the transaction in which the follower notes it: neither happens without the other."""
    with connection.cursor() as cursor:
        cursor.execute("UPDATE accounts SET measure = %s WHERE reference = %s", (change.after.name, change.reference))
        was_open, is_open = change.before < NO_CREDIT_FROM, change.after < NO_CREDIT_FROM
        if was_open != is_open:
            subject = "your credit is open again" if is_open else "your credit is locked"
            queue_letter(cursor, change.reference, subject)


def queue_letter(cursor: Any, reference: str, subject: str) -> None:
    """Stores a letter to a customer, for your mail system to deliver."""
    cursor.execute("INSERT INTO letters VALUES (%s, %s, %s)", (uuid.uuid4().hex, reference, subject))
