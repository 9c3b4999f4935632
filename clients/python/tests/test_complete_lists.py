"""Complete lists: the order of their calls, their failures, and what a real node makes of them."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

import grpc
import pytest
from consortium import Consortium
from either_client import both_clients, opened, result
from fake_node import LOANS, FakeNode, refusal
from interlock_client.v1 import loans_pb2

from interlock_client import (
    Client,
    InterlockError,
    ListNotFinished,
    LoanReport,
    LoanResult,
    LoansNotApplied,
    LoanStatus,
    Measure,
    Refused,
    device,
    id_number,
)

DAY = timedelta(days=1)
NOW = datetime.now(UTC).replace(microsecond=0)
CURRENT = LoanReport("L-1", device("complete-list"), NOW - 20 * DAY, LoanStatus.CURRENT, keep_private=True)
BOOK = [replace(CURRENT, loan=f"W-{number}") for number in range(1_001)]


class Recorder:
    """Answers `ReportLoans`, refuses the loan W-7, and finishes every list."""

    def __init__(self, node: FakeNode) -> None:
        self.requests: list[loans_pb2.ReportLoansRequest] = []
        self.deadlines: list[float] = []
        node.answers[LOANS + "ReportLoans"] = self.answer

    def answer(self, request: loans_pb2.ReportLoansRequest, context: Any) -> loans_pb2.ReportLoansResponse:
        self.requests.append(request)
        self.deadlines.append(context.time_remaining())
        response = loans_pb2.ReportLoansResponse()
        for report in request.loans:
            response.outcomes.add(result=int(LoanResult.REFUSED if report.loan == "W-7" else LoanResult.APPLIED))
        if request.list.HasField("size"):
            response.list.finished = True
        return response

    def sizes(self) -> list[int | None]:
        return [request.list.size if request.list.HasField("size") else None for request in self.requests]


@both_clients
async def test_the_size_comes_last_even_after_a_refused_report(node: FakeNode, kind: type) -> None:
    recorder = Recorder(node)
    unreported = [f"U-{number}" for number in range(1_001)]
    async with opened(kind, node.target) as client:
        with pytest.raises(LoansNotApplied) as raised:
            await result(client.report_complete_list("book", NOW, iter([*BOOK, BOOK[0]]), unreported=unreported))

    shapes = [(len(request.loans), len(request.list.unreported)) for request in recorder.requests]
    assert shapes == [(1_000, 0), (2, 0), (0, 1_000), (0, 1), (0, 0)]
    assert recorder.sizes() == [None, None, None, None, 1_001]
    assert {(it.list.name, it.list.as_of.ToDatetime(UTC)) for it in recorder.requests} == {("book", NOW)}
    assert max(recorder.deadlines[:-1]) < 45 < recorder.deadlines[-1]
    assert [outcome.loan for outcome in raised.value.failed] == ["W-7"]
    assert raised.value.list_outcome
    assert (raised.value.list_outcome.is_finished, len(raised.value.list_outcome.outcomes)) == (True, 1_002)


def test_an_empty_list_has_a_size(node: FakeNode, client: Client) -> None:
    recorder = Recorder(node)
    assert client.report_complete_list("book", NOW, []).outcomes == ()
    assert recorder.sizes() == [0]
    with pytest.raises(TypeError, match="list of loan numbers"):
        client.report_complete_list("book", NOW, [], unreported="L-1")


@both_clients
async def test_a_list_that_cannot_be_read_is_not_finished(node: FakeNode, kind: type) -> None:
    def breaking[Item](items: list[Item]) -> Iterator[Item]:
        yield from items
        raise OSError("the database has gone")

    recorder = Recorder(node)
    async with opened(kind, node.target) as client:
        with pytest.raises(OSError, match="has gone"):
            await result(client.report_complete_list("book", NOW, breaking(BOOK)))
        with pytest.raises(OSError, match="has gone"):
            await result(client.report_complete_list("book", NOW, BOOK[:1], unreported=breaking(["U-1"])))
    assert recorder.sizes() == [None, None]


@both_clients
@pytest.mark.parametrize("failing", [2, 3], ids=["reports", "unreported"])
async def test_a_failed_call_leaves_the_list_unfinished(node: FakeNode, kind: type, failing: int) -> None:
    recorder = Recorder(node)

    def answer(request: loans_pb2.ReportLoansRequest, context: Any) -> Any:
        response = recorder.answer(request, context)
        if len(recorder.requests) == failing:
            context.abort_with_status(refusal(grpc.StatusCode.RESOURCE_EXHAUSTED, "DISK_FULL", "the disk is full"))
        return response

    node.answers[LOANS + "ReportLoans"] = answer
    async with opened(kind, node.target) as client:
        with pytest.raises(Refused, match="DISK_FULL"):
            await result(client.report_complete_list("book", NOW, BOOK, unreported=["U-1"]))
    assert recorder.sizes() == [None] * failing


def test_a_missing_outcome_leaves_the_list_unfinished(node: FakeNode, client: Client) -> None:
    recorder = Recorder(node)
    node.answers[LOANS + "ReportLoans"] = lambda *call: recorder.answer(*call) and loans_pb2.ReportLoansResponse()
    with pytest.raises(InterlockError, match="got 0"):
        client.report_complete_list("book", NOW, BOOK)
    assert recorder.sizes() == [None]


@both_clients
@pytest.mark.parametrize("refuses", [False, True])
async def test_a_node_without_complete_lists_is_named(node: FakeNode, kind: type, *, refuses: bool) -> None:
    recorder = Recorder(node)

    def answer(request: loans_pb2.ReportLoansRequest, context: Any) -> Any:
        if refuses and not request.loans:
            context.abort_with_status(refusal(grpc.StatusCode.INVALID_ARGUMENT, "BAD_REQUEST", "empty", field="loans"))
        request.ClearField("list")
        return recorder.answer(request, context)

    node.answers[LOANS + "ReportLoans"] = answer
    async with opened(kind, node.target) as client:
        with pytest.raises(ListNotFinished, match="upgrade it") as raised:
            await result(client.report_complete_list("book", NOW, BOOK[:10]))
    assert [outcome.ok for outcome in raised.value.list_outcome.outcomes].count(False) == 1


def test_an_absent_loan_is_named_and_ends_a_week_later(consortium: Consortium) -> None:
    client = consortium.clients["lender-3"]
    late = replace(
        CURRENT,
        loan="A-late",
        borrower=id_number("999999199001010024"),
        status=LoanStatus.OVERDUE,
        days_overdue=35,
        applied_measure=Measure.LOCK,
        notice_ref="N-1",
    )
    quiet = replace(CURRENT, loan="A-quiet")
    first = client.report_complete_list("absence", NOW - 9 * DAY, [*BOOK, late, quiet])
    assert (first.received, first.absent, first.why) == (1_003, 0, "")

    second = client.report_complete_list("absence", NOW - 8 * DAY, BOOK, unreported=["A-quiet"])
    assert (second.absent, second.overdue, second.unconfirmed, second.ended) == (1, 1, 0, 0)
    absence = second.overdue_loans["A-late"]
    assert (absence.list_name, absence.since, absence.deadline) == ("absence", NOW - 8 * DAY, NOW - DAY)
    assert [loan.absence for loan in client.get_loans(["A-late", "A-quiet"]).values()] == [absence, None]

    third = client.report_complete_list("absence", NOW, [*BOOK, quiet])
    assert (third.absent, third.ended) == (0, 1)
    assert third.overdue_loans == {"A-late": replace(absence, has_ended=True)}


@both_clients
async def test_the_node_counts_a_list_as_the_client_does(consortium: Consortium, kind: type) -> None:
    name = kind.__name__
    loan = replace(CURRENT, loan=f"{name}-1")
    refused = [replace(loan, loan=f"{name}-2", as_of=NOW + DAY), replace(loan, loan="L" * 200)]
    async with opened(kind, consortium.target("lender-3")) as client:
        reports = [loan, loan, *refused]
        outcome = await result(client.report_complete_list(name, NOW, reports, allow=[LoanResult.REFUSED]))
        assert [it.ok for it in outcome.outcomes] == [True, True, False, False]
        with pytest.raises(ListNotFinished) as raised:
            await result(client.report_complete_list(name, NOW - DAY, [loan]))
    assert raised.value.list_outcome.diagnostics
