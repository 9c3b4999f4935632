"""What a small lender does with an Interlock node: checks applicants, reports loans, and applies and lifts locks."""

from __future__ import annotations

import logging
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, timezone
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

import psycopg
import pymysql

from interlock_client import (
    Change,
    Client,
    Customer,
    CustomerRef,
    Follower,
    Identifier,
    LoanReport,
    LoansNotApplied,
    LoanStatus,
    Measure,
    Mirror,
    device,
    id_number,
    phone,
)

NO_CREDIT_FROM = Measure.ZERO_LIMIT
PERSON_DECIDES_FROM = Measure.REVIEW
# This lender gives no credit to a customer with such a loan, and reports that as the measure it applied.
IN_ARREARS = frozenset({"OVERDUE", "WRITTEN_OFF"})


class UnknownCustomerError(Exception):
    """There is no account with that reference."""


class Loans:
    """Accounts and loans, in PostgreSQL or MariaDB."""

    def __init__(self, client: Client, database: str) -> None:
        self._client = client
        self._database = urlsplit(database)
        with self.transaction() as cursor:
            for command in (Path(__file__).parent / "schema.sql").read_text().split(";\n"):
                if command.strip():
                    cursor.execute(command)
        self.follower = Follower(client, self.connect, enforce, name="loans")
        self._mirror = Mirror("loans")

    def connect(self) -> Any:
        """Opens a connection to the database."""
        url = self._database
        if url.scheme == "postgresql":
            return psycopg.connect(url.geturl())
        return pymysql.connect(
            host=url.hostname,
            port=url.port or 3306,
            user=unquote(url.username or ""),
            password=unquote(url.password or ""),
            database=url.path.strip("/"),
        )

    @contextmanager
    def transaction(self) -> Iterator[Any]:
        """Gives a cursor, and commits if nothing is raised."""
        connection = self.connect()
        try:
            with connection.cursor() as cursor:
                yield cursor
            connection.commit()
        finally:
            connection.close()

    def open_account(self, reference: str, identifiers: dict[str, str]) -> None:
        """Adds a customer. `tell_node` tells the node, now or when it can be reached."""
        values = (reference, identifiers["id_number"], identifiers["phone"], identifiers["device"], False, "NONE")
        with self.transaction() as cursor:
            cursor.execute("INSERT INTO accounts VALUES (%s, %s, %s, %s, %s, %s)", values)

    def tell_node(self) -> None:
        """Names new customers to the node, so that the follower hears of them."""
        with self.transaction() as cursor:
            cursor.execute("SELECT reference, id_number, phone, device FROM accounts WHERE NOT is_known")
            accounts = cursor.fetchall()
        if not accounts:
            return
        self._client.add_customers(Customer(account[0], identifiers_of(account)) for account in accounts)
        with self.transaction() as cursor:
            for account in accounts:
                cursor.execute("UPDATE accounts SET is_known = TRUE WHERE reference = %s", (account[0],))

    def measure(self, reference: str) -> Measure:
        """What is enforced for a customer."""
        with self.transaction() as cursor:
            cursor.execute("SELECT measure FROM accounts WHERE reference = %s", (reference,))
            row = cursor.fetchone()
        if row is None:
            raise UnknownCustomerError(reference)
        return Measure.parse(row[0])

    def may_borrow(self, reference: str, measure: Measure) -> bool:
        """Whether both the consortium's measure and the customer's loans here allow more credit."""
        return measure < NO_CREDIT_FROM and IN_ARREARS.isdisjoint(self.statuses(reference).values())

    def request_loan(self, reference: str, amount: int) -> str:
        """Decides on a loan, and returns GRANTED, REVIEW or REFUSED."""
        with self.transaction() as cursor:
            cursor.execute(
                "SELECT reference, id_number, phone, device FROM accounts WHERE reference = %s", (reference,)
            )
            account = cursor.fetchone()
        if account is None:
            raise UnknownCustomerError(reference)
        # The client answers REVIEW if the node does not.
        answer = self._client.lookup_applicant(identifiers_of(account), purpose="loan application", partial=True)
        with self.transaction() as cursor:
            # The row's lock puts this loan before or after a change that the follower is told, never beside it.
            cursor.execute("SELECT measure FROM accounts WHERE reference = %s FOR UPDATE", (reference,))
            measure = max(answer.apply, Measure.parse(cursor.fetchone()[0]))
            if not self.may_borrow(reference, measure):
                state = "REFUSED"
            elif measure >= PERSON_DECIDES_FROM or answer.verify_identity or not answer.complete or answer.is_degraded:
                state = "REVIEW"
            else:
                state = "GRANTED"
            loan, now = uuid.uuid4().hex, datetime.now(timezone.utc).isoformat()
            cursor.execute("INSERT INTO loans VALUES (%s, %s, %s, %s)", (loan, reference, amount, state))
            if state == "GRANTED":
                cursor.execute(
                    "INSERT INTO loan_states VALUES (%s, %s, 'CURRENT', 0, %s, %s, NULL)", (loan, reference, now, now)
                )
        return state

    def statuses(self, reference: str) -> dict[str, str]:
        """The status of each loan granted to a customer."""
        with self.transaction() as cursor:
            cursor.execute("SELECT loan, status FROM loan_states WHERE reference = %s", (reference,))
            return dict(cursor.fetchall())

    def set_status(self, loan: str, status: LoanStatus, days_overdue: int) -> bool:
        """Stores a loan's new status for `report_loans` to send. Returns whether the loan exists."""
        with self.transaction() as cursor:
            cursor.execute(
                "UPDATE loan_states SET status = %s, days_overdue = %s, as_of = %s, result = NULL WHERE loan = %s",
                (status.name, days_overdue, datetime.now(timezone.utc).isoformat(), loan),
            )
            return bool(cursor.rowcount)

    def report_loans(self) -> None:
        """Reports the loans that have changed. After a crash it sends some again, which is harmless."""
        with self.transaction() as cursor:
            cursor.execute(
                "SELECT loan, reference, status, days_overdue, granted_at, as_of"
                " FROM loan_states JOIN accounts USING (reference) WHERE result IS NULL AND is_known"
            )
            reports = [report_of(row) for row in cursor.fetchall()]
        if not reports:
            return
        try:
            outcomes = self._client.report_loans(reports)
        except LoansNotApplied as error:
            outcomes = error.outcomes
            for outcome in error.failed:
                logging.warning("loan %s needs attention: %s", outcome.loan, outcome)
        with self.transaction() as cursor:
            for report, outcome in zip(reports, outcomes):
                # A loan that changed in the meantime has another as_of, and stays pending.
                cursor.execute(
                    "UPDATE loan_states SET result = %s WHERE loan = %s AND as_of = %s",
                    (outcome.result.name, report.loan, report.as_of.isoformat()),
                )

    def mirror_age(self) -> float | None:
        """How many seconds old the mirror is; None: it has never been complete."""
        connection = self.connect()
        try:
            age = self._mirror.age(connection)
        finally:
            connection.close()
        return None if age is None else age.total_seconds()


def identifiers_of(account: tuple[str, ...]) -> list[Identifier]:
    """All identifiers of an account's row."""
    return [id_number(account[1]), phone(account[2]), device(account[3])]


def report_of(row: tuple[Any, ...]) -> LoanReport:
    """The report for a row of `loan_states`."""
    loan, reference, status, days_overdue, granted_at, as_of = row
    return LoanReport(
        loan,
        CustomerRef(reference),
        datetime.fromisoformat(as_of),
        LoanStatus[status],
        days_overdue=days_overdue,
        applied_measure=Measure.LOCK if status in IN_ARREARS else None,
        record_activity=True,
        granted_at=datetime.fromisoformat(granted_at),
    )


def enforce(connection: Any, change: Change) -> None:
    """Enforces a change, in the transaction in which the follower notes it: neither happens without the other."""
    with connection.cursor() as cursor:
        cursor.execute("UPDATE accounts SET measure = %s WHERE reference = %s", (change.after.name, change.reference))
        was_open, is_open = change.before < NO_CREDIT_FROM, change.after < NO_CREDIT_FROM
        if was_open != is_open:
            subject = "your credit is open again" if is_open else "your credit is locked"
            cursor.execute("INSERT INTO letters VALUES (%s, %s, %s)", (uuid.uuid4().hex, change.reference, subject))
