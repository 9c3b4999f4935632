"""The loan book. Each state of a loan is stored before it is reported, so a repeated report is always identical."""

import logging
from collections import Counter
from datetime import datetime
from typing import Any, NamedTuple

from customers import identifiers_of, queue_letter
from storage import BATCH, Database, NotFoundError, from_micros, now, to_micros

from interlock_client import Client, LoanOutcome, LoanReport, LoanResult, LoanStatus, Measure, OverQuota

# This lender gives no credit to a customer with such a loan, and reports that as the measure it applied.
IN_ARREARS = frozenset({"OVERDUE", "WRITTEN_OFF"})
# A write-off is still owed. If its reports stopped, its flag would decay as if it had been repaid.
OUTSTANDING = IN_ARREARS | {"CURRENT"}

STATUSES = "SELECT loan, status FROM loans JOIN loan_states USING (loan, as_of) WHERE reference = %s"
STATES = (
    "SELECT loan, s.as_of, status, days_overdue, buyer, is_reported, granted_at, has_consent,"
    " id_number, phone, device"
    " FROM loan_states s JOIN loans l USING (loan) JOIN accounts USING (reference)"
)


class State(NamedTuple):
    """A row of the query `STATES`."""

    loan: str
    as_of: int
    status: str
    days_overdue: int
    buyer: str
    is_reported: bool
    granted_at: int
    has_consent: bool
    id_number: str
    phone: str
    device: str

    def aged(self, midnight: datetime) -> State:
        """The state on a later day, if nothing has been paid since."""
        days = (midnight.date() - from_micros(self.as_of).date()).days if self.status == "OVERDUE" else 0
        return self._replace(as_of=to_micros(midnight), days_overdue=self.days_overdue + days)

    def report(self) -> LoanReport:
        """The report for the node."""
        return LoanReport(
            self.loan,
            identifiers_of((self.id_number, self.phone, self.device)),
            from_micros(self.as_of),
            LoanStatus[self.status],
            days_overdue=self.days_overdue,
            applied_measure=Measure.LOCK if self.status in IN_ARREARS else None,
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
                # If your law sets a notice period, delay `send_at` and the nightly report until it has passed.
                queue_letter(cursor, reference, _notice_subject(loan))
            # The latest `as_of` wins at the node, so it must increase even if the clock goes back.
            as_of = max(to_micros(now()), previous + 1)
            _store(cursor, [(loan, as_of, status.name, days_overdue, buyer)], send_at=as_of)

    def report_due(self) -> None:
        """Sends a batch of changes, and of reports that have waited for the quota."""
        query = f"{STATES} WHERE send_at <= %s ORDER BY send_at LIMIT %s"
        self._send([State(*row) for row in self._database.execute(query, to_micros(now()), BATCH)])

    def report_book(self, midnight: datetime) -> tuple[Counter[str], int]:
        """Reports every outstanding loan, and every closed one whose last report has not succeeded.

        Returns the number of reports with each result, and how many of them failed.
        """
        results: Counter[str] = Counter()
        failed, last = 0, ""
        while states := self._age_batch(last, midnight):
            outcomes = self._send([state for state in states if state.status in OUTSTANDING or not state.is_reported])
            results.update(outcome.result.name for outcome in outcomes)
            failed += sum(not outcome.ok for outcome in outcomes)
            last = states[-1].loan
        return results, failed

    def delete_past_states(self, before: datetime) -> None:
        """Deletes old states that are neither current nor waiting to be sent."""
        self._database.execute(
            "DELETE FROM loan_states WHERE as_of < %s AND send_at IS NULL"
            " AND as_of < (SELECT as_of FROM loans WHERE loans.loan = loan_states.loan)",
            to_micros(before),
        )

    def _age_batch(self, after: str, midnight: datetime) -> list[State]:
        """Returns the next loans' current states, after bringing the outstanding ones forward to `midnight`."""
        with self._database.transaction() as cursor:
            # Without the lock, aged arrears could replace a repayment that arrives meanwhile.
            cursor.execute("SELECT loan FROM loans WHERE loan > %s ORDER BY loan LIMIT %s FOR UPDATE", (after, BATCH))
            if not (locked := [loan for (loan,) in cursor.fetchall()]):
                return []
            placeholders = ", ".join(["%s"] * len(locked))
            cursor.execute(f"{STATES} WHERE loan IN ({placeholders}) AND s.as_of = l.as_of ORDER BY loan", locked)
            states = [State(*row) for row in cursor.fetchall()]
            aged = {
                state.loan: state.aged(midnight)
                for state in states
                if state.status in OUTSTANDING and state.as_of < to_micros(midnight)
            }
            _store(cursor, [state[:5] for state in aged.values()], send_at=None)
        return [aged.get(state.loan, state) for state in states]

    def _send(self, states: list[State]) -> list[LoanOutcome]:
        if not states:
            return []
        # Every result is allowed, because each outcome is handled below.
        outcomes = self._client.report_loans(
            [state.report() for state in states], over_quota=OverQuota.REFUSE, allow=tuple(LoanResult)
        )
        updates = []
        for state, outcome in zip(states, outcomes, strict=True):
            # A successful report can carry a warning too.
            if outcome.why or not outcome.ok:
                logging.log(logging.WARNING if outcome.ok else logging.ERROR, "loan %s: %s", state.loan, outcome)
            send_at = to_micros(outcome.room_at) if outcome.room_at else None
            updates.append((outcome.ok, send_at, state.loan, state.as_of))
        with self._database.transaction() as cursor:
            cursor.executemany(
                "UPDATE loan_states SET is_reported = %s, send_at = %s WHERE loan = %s AND as_of = %s", updates
            )
        return outcomes


def add_loan(cursor: Any, loan: str, reference: str, granted_at: datetime, *, has_consent: bool) -> None:
    """Adds a loan to the book, in the transaction that pays it out."""
    as_of = to_micros(granted_at)
    cursor.execute("INSERT INTO loans VALUES (%s, %s, %s, %s, %s)", (loan, reference, as_of, as_of, has_consent))
    _store(cursor, [(loan, as_of, "CURRENT", 0, "")], send_at=as_of)


def running_loan(database: Database, reference: str) -> str | None:
    """The customer's newest outstanding loan that has been shared through the node."""
    reported = "SELECT 1 FROM loan_states s WHERE s.loan = loans.loan AND s.is_reported"
    rows = database.execute(f"{STATUSES} AND has_consent AND EXISTS ({reported}) ORDER BY granted_at DESC", reference)
    return next((loan for loan, status in rows if status in OUTSTANDING), None)


def has_arrears(cursor: Any, reference: str) -> bool:
    """Whether any of the customer's loans is overdue or written off."""
    cursor.execute(STATUSES, (reference,))
    return any(status in IN_ARREARS for _, status in cursor.fetchall())


def _notice_subject(loan: str) -> str:
    """Identifies the letters that tell a borrower that the loan's arrears will be reported."""
    return f"arrears/{loan}"


def _store(cursor: Any, states: list[tuple[str, int, str, int, str]], send_at: int | None) -> None:
    """Makes each (loan, as_of, status, days_overdue, buyer) the current state of its loan."""
    cursor.executemany(
        "INSERT INTO loan_states VALUES (%s, %s, %s, %s, %s, %s, FALSE)", [(*state, send_at) for state in states]
    )
    cursor.executemany("UPDATE loans SET as_of = %s WHERE loan = %s", [(as_of, loan) for loan, as_of, *_ in states])
