"""Loan reports: batches, retries and outcomes."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any

import grpc
import pytest
from consortium import Consortium
from fake_node import LOANS, FakeNode
from interlock_client.v1 import diagnostic_pb2, loans_pb2

from interlock_client import (
    AsyncClient,
    Client,
    DerivedKind,
    Diagnostic,
    InterlockError,
    LoanReport,
    LoanResult,
    LoansNotApplied,
    LoanStatus,
    Measure,
    Refused,
    Severity,
    device,
    id_number,
)

DAY = timedelta(days=1)
AS_OF = datetime.now(UTC) - 3 * DAY
CURRENT = LoanReport("L-1", device("loan-book"), AS_OF, LoanStatus.CURRENT, notice_ref="N-1", keep_private=True)
BOOK = [replace(CURRENT, loan=f"B-{number}") for number in range(1_001)]


@pytest.mark.parametrize("result", [LoanResult.HELD, LoanResult.NOT_IN_EFFECT, LoanResult.REFUSED, LoanResult(99)])
def test_a_failed_report_raises_after_all_batches(node: FakeNode, result: LoanResult) -> None:
    requests = []

    def answer(request: loans_pb2.ReportLoansRequest, context: Any) -> Any:
        requests.append(request)
        if len(requests) == 2:
            context.abort(grpc.StatusCode.UNAVAILABLE, "connection lost")
        response = loans_pb2.ReportLoansResponse(measures_hidden=True)
        for report in request.loans:
            response.outcomes.add(result=int(result if report.loan == "B-7" else LoanResult.APPLIED))
        return response

    node.answers[LOANS + "ReportLoans"] = answer
    with Client(node.target) as client:
        with pytest.raises(LoansNotApplied, match="report 7 is") as raised:
            client.report_loans(iter(BOOK))
        assert [len(request.loans) for request in requests] == [1_000, 1, 1]
        assert requests[1] == requests[2]
        assert [(it.loan, it.result, it.after) for it in raised.value.failed] == [("B-7", result, None)]
        assert client.report_loans(BOOK, allow=[result]) == raised.value.outcomes


def test_an_outcome_lists_its_diagnostics(node: FakeNode) -> None:
    at = {"at": "2026-12-24T10:30:00Z"}
    first = diagnostic_pb2.Diagnostic(code="DIAGNOSTIC_CODE_LOAN_SUPERSEDED", args=at)
    response = loans_pb2.ReportLoansResponse()
    response.outcomes.add(result=int(LoanResult.SUPERSEDED), why_diagnostic=first, diagnostics=[first, {"code": 9_999}])
    response.outcomes.add(result=int(LoanResult.SUPERSEDED), why_diagnostic=first)
    response.outcomes.add(result=int(LoanResult.APPLIED))

    node.answers[LOANS + "ReportLoans"] = lambda _request, _context: response
    with Client(node.target) as client:
        both, without_list, plain = client.report_loans(BOOK[:3])
    assert both.diagnostics == (Diagnostic("LOAN_SUPERSEDED", at), Diagnostic("UNKNOWN_9999", {}))
    assert without_list.diagnostics == both.diagnostics[:1]
    assert plain.diagnostics == ()


def test_invalid_arguments_fail_before_anything_is_sent(node: FakeNode) -> None:
    naive = AS_OF.replace(tzinfo=None)
    with Client(node.target) as client:
        for report in (replace(CURRENT, as_of=naive), replace(CURRENT, granted_at=naive)):
            with pytest.raises(ValueError, match="time zone"):
                client.report_loans([*BOOK, report])
        with pytest.raises(TypeError, match="list of loan numbers"):
            client.get_loans("L-1")
        assert client.report_loans([]) == []


def test_an_unsupported_call_is_named(node: FakeNode) -> None:
    with Client(node.target) as client, pytest.raises(Refused, match="ReportLoans: upgrade it"):
        client.report_loans([CURRENT])


def test_a_missing_outcome_is_an_error(node: FakeNode) -> None:
    node.answers[LOANS + "ReportLoans"] = lambda *_: loans_pb2.ReportLoansResponse()
    with Client(node.target) as client, pytest.raises(InterlockError, match="got 0"):
        client.report_loans([CURRENT])


def test_the_node_reads_the_application(consortium: Consortium) -> None:
    reports = [replace(CURRENT, loan=f"N-{length}", application="A" * length) for length in (128, 129)]
    outcomes = consortium.clients["lender-1"].preview_loans(reports)
    assert [it.result for it in outcomes] == [LoanResult.APPLIED, LoanResult.REFUSED]


def test_a_new_loan_is_shared_or_private(consortium: Consortium) -> None:
    client, private = consortium.clients["lender-1"], replace(CURRENT, loan="L-private")
    with pytest.raises(LoansNotApplied, match="keep_private"):
        client.report_loans([replace(private, keep_private=False)])
    client.report_loans([private])
    assert not client.get_loans(["L-private"])["L-private"].is_running


def test_a_loan_falls_behind_and_is_settled(consortium: Consortium) -> None:
    client = consortium.clients["lender-1"]
    number = "110101199003070011"  # a loan number that is also a valid ID number
    borrower = [device("loan-phone"), id_number("110101199003070097")]
    granted = replace(
        CURRENT, loan=number, borrower=borrower, record_activity=True, keep_private=False, granted_at=AS_OF - 200 * DAY
    )
    late = replace(granted, status=LoanStatus.OVERDUE, days_overdue=95, applied_measure=Measure.LOCK)

    [preview] = client.preview_loans([late])
    assert client.get_loans([number]) == {}
    [outcome] = client.report_loans([late])
    assert preview.after == outcome.after == Measure.REDUCE_LIMIT
    [flag] = [it for it in outcome.statements if it.kind is DerivedKind.FLAG]
    stored = client.get_loans([number])[number]
    assert (stored.status, stored.as_of, stored.days_overdue, stored.is_running) == (late.status, AS_OF, 95, True)
    assert stored.flag
    assert (flag.statement, flag.severity) == (stored.flag.statement, Severity.CRITICAL)
    assert client.report_loans([late])[0].result is LoanResult.UNCHANGED

    conflict = replace(late, days_overdue=96)
    assert client.preview_loans([conflict])[0].result is LoanResult.REFUSED
    with pytest.raises(LoansNotApplied, match="REFUSED"):
        client.report_loans([conflict])
    client.report_loans([replace(conflict, correction=True)])

    [settled] = client.report_loans([replace(granted, as_of=AS_OF + DAY, status=LoanStatus.SETTLED)])
    assert settled.after == Measure.NONE
    assert client.report_loans([late])[0].result is LoanResult.SUPERSEDED
    assert not client.get_loans([number])[number].is_running


def test_a_backfill_and_a_sale_are_kept_with_their_amounts(consortium: Consortium) -> None:
    client = consortium.clients["lender-1"]
    base = replace(CURRENT, loan="L-past", borrower=id_number("999999199001010016"))
    past = replace(
        base,
        as_of=AS_OF - 60 * DAY,
        status=LoanStatus.OVERDUE,
        days_overdue=95,
        applied_measure=Measure.LOCK,
        balance=Decimal("1E+4"),
        overdue_amount=Decimal("250.5"),
    )
    [preview] = client.preview_loans([past], backfill=True)
    [outcome] = client.report_loans([past], backfill=True)
    assert [it.is_history for it in preview.statements + outcome.statements] == [True, True]
    assert outcome.after == Measure.NONE
    client.report_loans([replace(base, status=LoanStatus.SOLD, buyer="lender-2", balance=0)])
    history = client.get_loans(["L-past"])["L-past"].history
    assert [(it.status, it.balance, it.overdue_amount, it.buyer) for it in history] == [
        (LoanStatus.OVERDUE, Decimal(10_000), Decimal("250.5"), ""),
        (LoanStatus.SOLD, Decimal(0), None, "lender-2"),
    ]


async def test_asyncio_reports_a_whole_loan_book(consortium: Consortium) -> None:
    numbers = [report.loan for report in BOOK]
    async with AsyncClient(consortium.target("lender-2")) as client:
        assert await client.preview_loans(BOOK) == await client.report_loans(BOOK)
        assert list(await client.get_loans(numbers)) == numbers
        with pytest.raises(LoansNotApplied, match="REFUSED"):
            await client.report_loans([replace(CURRENT, as_of=AS_OF + 30 * DAY)])
