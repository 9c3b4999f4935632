"""Checks applications and drawdowns, and pays them out."""

import uuid
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from customers import NO_CREDIT_FROM, identifiers_of
from loans import add_loan, has_arrears, running_loan
from storage import Database, from_micros, now, to_micros

from interlock_client import ApplicationAnswer, Client, Identifier, Measure, Refused

RETRY_AFTER = timedelta(minutes=1)
INSERT = "INSERT INTO applications VALUES (%s, %s, %s, %s, %s, %s, %s)"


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
    # Each measure includes the milder ones, so a reduced offer needs a review too.
    if measure >= Measure.REVIEW or not answer.complete:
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
            cursor.execute(INSERT, (application, reference, amount, to_micros(applied_at), *decision, check_at))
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
            decision = _pay_if_approved(cursor, application, reference, decide(answer, enforced, amount))
            cursor.execute("UPDATE applications SET state = %s, offered = %s WHERE id = %s", (*decision, application))
        return decision

    def draw(self, reference: str, key: str, amount: int) -> tuple[str, Decision]:
        """Checks a drawdown and pays it out as its own loan, at most once per `key`. Returns its ID and decision."""
        drawdown = uuid.uuid5(uuid.NAMESPACE_OID, repr((reference, key))).hex
        check_at = None
        answer = self._check_drawdown(drawdown, reference)
        if answer is None:
            answer = self._check(drawdown, reference)
            check_at = to_micros(now() + RETRY_AFTER) if answer.fallback else None
        with self._database.transaction() as cursor:
            decision = decide(answer, _lock_account(cursor, reference), amount)
            cursor.execute("SELECT state, offered FROM applications WHERE id = %s", (drawdown,))
            if stored := cursor.fetchone():
                return drawdown, Decision(*stored)
            decision = _pay_if_approved(cursor, drawdown, reference, decision)
            cursor.execute(INSERT, (drawdown, reference, amount, to_micros(now()), *decision, check_at))
        return drawdown, decision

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
        return self._client.check_application(
            self._identifiers(reference),
            application,
            observed_at=applied_at,
            purpose="loan application",
            # This lender's form includes the consent, so it is filed with the application. Refer to your own record.
            consent=f"form/{application}",
            on_unavailable=Measure.REVIEW,
        )

    def _check_drawdown(self, drawdown: str, reference: str) -> ApplicationAnswer | None:
        """Returns None if the customer has no running, shared loan, so that the drawdown is a new application."""
        loan = running_loan(self._database, reference)
        if loan is None:
            return None
        try:
            return self._client.check_drawdown(
                self._identifiers(reference),
                loan,
                purpose="drawdown",
                consent=f"form/{drawdown}",
                on_unavailable=Measure.REVIEW,
            )
        except Refused as error:
            if error.reason == "NO_SUCH_ENTRY":
                return None
            raise

    def _identifiers(self, reference: str) -> list[Identifier]:
        account = self._database.one("SELECT id_number, phone, device FROM accounts WHERE reference = %s", reference)
        return identifiers_of(account)


def _pay_if_approved(cursor: Any, loan: str, reference: str, decision: Decision) -> Decision:
    if decision.state != "APPROVED":
        return decision
    # Your credit limit and your payment order belong in this transaction.
    add_loan(cursor, loan, reference, now(), has_consent=True)
    return Decision("PAID", decision.amount)


def _lock_account(cursor: Any, reference: str) -> Measure:
    """Returns the account's measure. The follower and other payouts wait until the transaction ends."""
    cursor.execute("SELECT measure FROM accounts WHERE reference = %s FOR UPDATE", (reference,))
    measure = Measure.parse(cursor.fetchone()[0])
    return max(measure, Measure.LOCK) if has_arrears(cursor, reference) else measure
