"""The loan book. A loan's state is stored before it is reported, so a repeated report is always identical."""

import logging
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from itertools import batched
from typing import Any, NamedTuple

from customers import identifiers_of, queue_letter
from storage import BATCH, Database, NotFoundError, from_micros, now, to_micros

from interlock_client import (
    Client,
    ListNotFinished,
    ListOutcome,
    LoanOutcome,
    LoanReport,
    LoanResult,
    LoanStatus,
    Measure,
    OverQuota,
)

# This lender gives no credit to a customer with such a loan.
IN_ARREARS = frozenset({"OVERDUE", "WRITTEN_OFF"})
# A write-off is still owed. If its reports stopped, its flag would decay as if it had been repaid.
OUTSTANDING = IN_ARREARS | {"CURRENT"}
# This lender has one product, and so one complete list.
LIST_NAME = "loans"
# Every result is allowed, because `_store_outcomes` handles each outcome.
ANY_RESULT = tuple(LoanResult)
RETRY_AFTER = timedelta(days=1)

STATUSES = "SELECT loan, status FROM loans WHERE reference = %s"
STATES = (
    "SELECT loan, as_of, status, days_overdue, buyer, send_at, granted_at, has_consent, id_number, phone, device"
    " FROM loans JOIN accounts USING (reference)"
)


class State(NamedTuple):
    """A row of the query `STATES`."""

    loan: str
    as_of: int
    status: str
    days_overdue: int
    buyer: str
    send_at: int | None
    granted_at: int
    has_consent: bool
    id_number: str
    phone: str
    device: str

    def aged(self, midnight: datetime) -> State:
        """The state on a later day, if nothing has been paid since."""
        days = (midnight.date() - from_micros(self.as_of).date()).days if self.status == "OVERDUE" else 0
        return self._replace(as_of=to_micros(midnight), days_overdue=self.days_overdue + days)

    def applied_measure(self) -> Measure:
        """What this lender does because of this loan alone. Lending nothing more is LOCK.

        It must never come from the account's measure, which is Interlock's: reporting that back would keep it alive.
        """
        return Measure.LOCK if self.status in IN_ARREARS else Measure.NONE

    def report(self) -> LoanReport:
        """The report for the node."""
        return LoanReport(
            self.loan,
            identifiers_of((self.id_number, self.phone, self.device)),
            from_micros(self.as_of),
            LoanStatus[self.status],
            days_overdue=self.days_overdue,
            applied_measure=self.applied_measure(),
            notice_ref=_notice_subject(self.loan) if self.status in IN_ARREARS else "",
            buyer=self.buyer,
            # Other lenders' checks count the loan only if the borrower has consented.
            record_activity=self.has_consent,
            keep_private=not self.has_consent,
            granted_at=from_micros(self.granted_at),
        )


class Loans:
    """Stores and reports the states of loans."""

    def __init__(self, client: Client, database: Database) -> None:
        self._client = client
        self._database = database

    def statuses(self, reference: str) -> dict[str, str]:
        """The status of each of a customer's loans."""
        return dict(self._database.execute(STATUSES, reference))

    def set_status(self, loan: str, status: LoanStatus, days_overdue: int = 0, buyer: str = "") -> None:
        """Stores a loan's new state, for `report_due` to send."""
        with self._database.transaction() as cursor:
            cursor.execute("SELECT loan, as_of, reference FROM loans WHERE loan = %s FOR UPDATE", (loan,))
            if (row := cursor.fetchone()) is None:
                raise NotFoundError(loan)
            loan, previous, reference = row
            if status.name in IN_ARREARS:
                # If your law sets a notice period, delay `send_at`, and list the loan as `unreported` until then.
                queue_letter(cursor, reference, _notice_subject(loan))
            # The latest `as_of` wins at the node, so it must increase even if the clock goes back.
            as_of = max(to_micros(now()), previous + 1)
            cursor.execute(
                "UPDATE loans SET as_of = %s, status = %s, days_overdue = %s, buyer = %s, send_at = %s WHERE loan = %s",
                (as_of, status.name, days_overdue, buyer, as_of, loan),
            )

    def report_due(self) -> None:
        """Sends a batch of changes, and of reports that have failed before."""
        query = f"{STATES} WHERE send_at <= %s ORDER BY send_at LIMIT %s"
        if states := [State(*row) for row in self._database.execute(query, to_micros(now()), BATCH)]:
            reports = [state.report() for state in states]
            outcomes = self._client.report_loans(reports, over_quota=OverQuota.REFUSE, allow=ANY_RESULT)
            self._store_outcomes([state.as_of for state in states], outcomes)

    def report_book(self, midnight: datetime) -> ListOutcome:
        """Sends the complete list as of `midnight`, and returns its outcome, even if it is not finished."""
        dates: list[int] = []

        def reports() -> Iterator[LoanReport]:
            last = ""
            while states := self._age_batch(last, midnight):
                for state in states:
                    # A closed loan stays in the list until its last report has succeeded.
                    if state.status in OUTSTANDING or state.send_at is not None:
                        dates.append(state.as_of)
                        yield state.report()
                last = states[-1].loan

        try:
            outcome = self._client.report_complete_list(
                LIST_NAME, midnight, reports(), over_quota=OverQuota.REFUSE, allow=ANY_RESULT
            )
        except ListNotFinished as error:
            outcome = error.list_outcome
        self._store_outcomes(dates, outcome.outcomes)
        return outcome

    def _age_batch(self, after: str, midnight: datetime) -> list[State]:
        """Returns the next loans' states, after bringing the outstanding ones forward to `midnight`."""
        with self._database.transaction() as cursor:
            # Without the lock, aged arrears could replace a repayment that arrives meanwhile.
            cursor.execute("SELECT loan FROM loans WHERE loan > %s ORDER BY loan LIMIT %s FOR UPDATE", (after, BATCH))
            if not (locked := [loan for (loan,) in cursor.fetchall()]):
                return []
            placeholders = ", ".join(["%s"] * len(locked))
            cursor.execute(f"{STATES} WHERE loan IN ({placeholders}) ORDER BY loan", locked)
            states = [State(*row) for row in cursor.fetchall()]
            aged = {
                state.loan: state.aged(midnight)
                for state in states
                if state.status in OUTSTANDING and state.as_of < to_micros(midnight)
            }
            cursor.executemany(
                "UPDATE loans SET as_of = %s, days_overdue = %s WHERE loan = %s",
                [(state.as_of, state.days_overdue, state.loan) for state in aged.values()],
            )
        return [aged.get(state.loan, state) for state in states]

    def _store_outcomes(self, dates: Sequence[int], outcomes: Sequence[LoanOutcome]) -> None:
        """`dates` has each report's `as_of`. A loan that has changed since stays due."""
        updates = []
        for as_of, outcome in zip(dates, outcomes, strict=True):
            # A successful report can carry a warning too.
            if outcome.why or not outcome.ok:
                logging.log(logging.WARNING if outcome.ok else logging.ERROR, "loan %s: %s", outcome.loan, outcome)
            send_at = None if outcome.ok else to_micros(outcome.room_at or now() + RETRY_AFTER)
            updates.append((outcome.ok, send_at, outcome.loan, as_of))

        update = "UPDATE loans SET is_reported = (is_reported OR %s), send_at = %s WHERE loan = %s AND as_of = %s"
        # Short transactions, so that a repayment does not wait for the whole book.
        for batch in batched(updates, BATCH, strict=False):
            with self._database.transaction() as cursor:
                cursor.executemany(update, batch)


def add_loan(cursor: Any, loan: str, reference: str, granted_at: datetime, *, has_consent: bool) -> None:
    """Adds a loan to the book, in the transaction that pays it out."""
    as_of = to_micros(granted_at)
    cursor.execute(
        "INSERT INTO loans VALUES (%s, %s, %s, %s, %s, 'CURRENT', 0, '', %s, FALSE)",
        (loan, reference, as_of, has_consent, as_of, as_of),
    )


def running_loan(database: Database, reference: str) -> str | None:
    """The customer's newest outstanding loan that has been shared through the node."""
    rows = database.execute(f"{STATUSES} AND has_consent AND is_reported ORDER BY granted_at DESC", reference)
    return next((loan for loan, status in rows if status in OUTSTANDING), None)


def has_arrears(cursor: Any, reference: str) -> bool:
    """Whether any of the customer's loans is overdue or written off."""
    cursor.execute(STATUSES, (reference,))
    return any(status in IN_ARREARS for _, status in cursor.fetchall())


def _notice_subject(loan: str) -> str:
    """Identifies the letters that tell a borrower that the loan's arrears will be reported."""
    return f"arrears/{loan}"
