"""Checks applications, and checks them again before paying out."""

from __future__ import annotations

import uuid
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from customers import NO_CREDIT_FROM, identifiers_of
from loans import add_loan, has_arrears
from storage import Database, from_micros, now, to_micros

from interlock_client import ApplicationAnswer, Client, Measure

RETRY_AFTER = timedelta(minutes=1)


class Decision(NamedTuple):
    """The state of an application, and the amount that may be offered."""

    state: str
    amount: int


def decide(answer: ApplicationAnswer, enforced: Measure, amount: int) -> Decision:
    """Combines the node's answer with the measure that is already enforced on the account."""
    measure = max(answer.apply, enforced)
    if measure >= NO_CREDIT_FROM:
        amount = 0
    elif measure >= Measure.REDUCE_LIMIT:
        amount //= 2
    if answer.verify_identity:
        return Decision("VERIFY_IDENTITY", amount)
    if measure >= NO_CREDIT_FROM:
        return Decision("REFUSED", amount)
    may_be_too_mild = answer.is_degraded or not answer.complete or answer.fallback is not None
    # Each measure includes the milder ones, so a reduced offer needs a review too.
    if measure >= Measure.REVIEW or may_be_too_mild:
        return Decision("REVIEW", amount)
    # Your own credit scoring belongs here.
    return Decision("APPROVED", amount)


class Applications:
    """Applications for loans."""

    def __init__(self, client: Client, database: Database) -> None:
        self._client = client
        self._database = database

    def apply(self, reference: str, amount: int) -> tuple[str, Decision]:
        """Checks and stores an application. Returns its ID and the decision."""
        application, applied_at = uuid.uuid4().hex, now()
        answer = self._check(application, reference)
        check_at = to_micros(applied_at + RETRY_AFTER) if answer.fallback else None
        with self._database.transaction() as cursor:
            decision = decide(answer, _lock_account(cursor, reference), amount)
            cursor.execute(
                "INSERT INTO applications VALUES (%s, %s, %s, %s, %s, %s, %s)",
                (application, reference, amount, to_micros(applied_at), *decision, check_at),
            )
        return application, decision

    def pay_out(self, application: str) -> Decision:
        """Pays out an approved application, at most once, if it passes a second check."""
        application, reference, amount = self._database.one(
            "SELECT id, reference, requested FROM applications WHERE id = %s", application
        )
        # Others may have lent since the first check. With the same ID, the application is not counted twice.
        answer = self._check(application, reference)
        with self._database.transaction() as cursor:
            enforced = _lock_account(cursor, reference)
            cursor.execute("SELECT state, offered FROM applications WHERE id = %s", (application,))
            stored = Decision(*cursor.fetchone())
            if stored.state != "APPROVED":
                return stored
            decision = decide(answer, enforced, amount)
            if decision.state == "APPROVED":
                # Your payment order belongs in this transaction.
                add_loan(cursor, application, reference, now())
                decision = Decision("PAID", decision.amount)
            cursor.execute("UPDATE applications SET state = %s, offered = %s WHERE id = %s", (*decision, application))
        return decision

    def repeat_check(self) -> None:
        """Repeats one check that the node did not record, so that other lenders count the application."""
        due = "SELECT id, reference, applied_at FROM applications WHERE check_at <= %s ORDER BY check_at LIMIT 1"
        schedule = "UPDATE applications SET check_at = %s WHERE id = %s"
        for application, reference, applied_at in self._database.execute(due, to_micros(now())):
            # Postpone it first, so that a check that keeps failing does not block the others.
            self._database.execute(schedule, to_micros(now() + RETRY_AFTER), application)
            if not self._check(application, reference, from_micros(applied_at)).fallback:
                self._database.execute(schedule, None, application)

    def _check(self, application: str, reference: str, applied_at: datetime | None = None) -> ApplicationAnswer:
        account = self._database.one("SELECT id_number, phone, device FROM accounts WHERE reference = %s", reference)
        return self._client.check_application(
            identifiers_of(account),
            application,
            observed_at=applied_at,
            purpose="loan application",
            # This lender's form includes the consent, so it is filed with the application. Refer to your own record.
            consent=f"form/{application}",
            on_unavailable=Measure.REVIEW,
        )


def _lock_account(cursor: Any, reference: str) -> Measure:
    """Returns the account's measure. The follower and other payouts wait until the transaction ends."""
    cursor.execute("SELECT measure FROM accounts WHERE reference = %s FOR UPDATE", (reference,))
    measure = Measure.parse(cursor.fetchone()[0])
    return max(measure, Measure.LOCK) if has_arrears(cursor, reference) else measure
