"""A backend that was written for 0.6.0 takes one borrower from an application to a default and a repayment."""

from dataclasses import replace
from datetime import datetime, timedelta, timezone

from interlock_client import (
    Client,
    Customer,
    Flag,
    LoanReport,
    LoanStatus,
    Measure,
    Reason,
    Severity,
    WithdrawCause,
    device,
    id_number,
)


def expect(actual, expected):
    if actual != expected:
        raise AssertionError(f"expected {expected!r}, got {actual!r}")


client = Client(deadline=30)
borrower = [id_number("999999199001010016"), device("python-1")]
consent = {"purpose": "loan application", "consent": "K-1"}
now = datetime.now(timezone.utc)
granted = now - timedelta(days=90)

answer = client.check_application(borrower, "PY-A", **consent)
expect((answer.apply, answer.complete, answer.recorded), (Measure.NONE, True, True))
expect((answer.counts.lenders, answer.counts.loans), (1, 0))

client.add_customers([Customer("PY-C", borrower)])
expect([it.reference for it in client.list_customers(["PY-C"])], ["PY-C"])

overdue = LoanReport(
    "PY-L",
    borrower,
    now - timedelta(days=2),
    LoanStatus.OVERDUE,
    days_overdue=65,
    applied_measure=Measure.FREEZE,
    notice_ref="N-1",
    record_activity=True,
    granted_at=granted,
)
expect(client.report_loans([overdue])[0].after, Measure.REVIEW)
expect(client.lookup_applicant(borrower, **consent).complete, True)
# With several identifiers, the client requires `filtered_by_borrower`.
expect([it.case_ref for it in client.find_flags(borrower)], ["PY-L"])
expect([it.reason for it in client.explain(borrower).flags], [Reason.OVERDUE])

repaid = replace(overdue, as_of=now - timedelta(days=1), status=LoanStatus.SETTLED, days_overdue=0)
expect(client.report_loans([repaid])[0].after, Measure.NONE)
expect(client.get_loans(["PY-L"])["PY-L"].status, LoanStatus.SETTLED)

fraud = Flag(borrower[1], Reason.FRAUD_SUSPECTED, Severity.HIGH, 100, Measure.LOCK, case_ref="PY-F", notice_ref="N-2")
flag = client.raise_flags([fraud]).outcome.statement
expect([it.statement for it in client.find_flags(case_ref="PY-F", live_only=True)], [flag])
client.withdraw(flag, WithdrawCause.ERROR)
expect(client.find_flags(case_ref="PY-F", live_only=True), [])
