"""Loan reports, for both clients."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal

from . import methods
from .calls import Calls, CallSequence
from .customers import batches
from .diagnostics import Diagnostic, read_diagnostics
from .errors import InterlockError, ListNotFinished, LoansNotApplied, Refused
from .subjects import Borrower, Tag, borrower_message
from .terms import DerivedKind, IdType, LoanResult, LoanStatus, Measure, OverQuota, Severity, WithdrawCause, number
from .times import from_micros, optional_time, to_micros
from .v1 import decision_pb2, loans_pb2

# For the last call of a complete list, in which the node reads all of its loans.
_MIN_FINISH_SECONDS = 60.0
_FINISH_SECONDS_PER_LOAN = 10 / 1_000_000


@dataclass(frozen=True)
class LoanReport:
    """The state of a loan at `as_of`. proto/interlock/v1/loans.proto describes each field.

    OVERDUE needs `days_overdue` and `applied_measure`, WRITTEN_OFF needs `applied_measure`, and `record_activity`
    needs `granted_at`. Times must have a time zone. `buyer` goes with SOLD. It and the amounts stay on your node.
    So does `application`, the `case_ref` of the check that led to the loan.

    `applied_measure` is what you do because of this loan alone, never what you enforce because of Interlock. If you
    would lend the borrower nothing more, that is LOCK.

    With a counter, a new CURRENT loan is refused unless it sets `record_activity`, which lets other lenders count it,
    or `keep_private`, for example because the borrower has not consented.
    """

    loan: str
    borrower: Borrower
    as_of: datetime
    status: LoanStatus
    days_overdue: int = 0
    applied_measure: Measure | None = None
    record_activity: bool = False
    granted_at: datetime | None = None
    correction: bool = False
    new_facts: bool = False
    notice_ref: str = ""
    rule_version: str = ""
    buyer: str = ""
    balance: Decimal | int | None = None
    overdue_amount: Decimal | int | None = None
    application: str = ""
    keep_private: bool = False


@dataclass(frozen=True)
class DerivedStatement:
    """A statement derived from a report. Its id, `statement`, is None in a preview. Only a flag has a `severity`, and
    only a withdrawal a `cause`. A flag with `is_history` only records past arrears.
    """

    kind: DerivedKind
    statement: bytes | None
    severity: Severity
    cause: WithdrawCause
    is_history: bool = False


@dataclass(frozen=True)
class LoanOutcome:
    """The outcome of one report. `diagnostics` has the cause and all warnings, and `why` says the same for people.

    `before` and `after` are the announced measures on the borrower; None if the report was refused or the token may not
    look borrowers up. If a flag must wait for the quota and the outcome is not `ok`, send the report again at
    `room_at`. `standing_flag` is the id of an earlier flag that covers the report.
    """

    loan: str
    result: LoanResult
    why: str
    statements: tuple[DerivedStatement, ...]
    before: Measure | None
    after: Measure | None
    borrower_corrected: bool
    room_at: datetime | None
    standing_flag: bytes | None = None
    diagnostics: tuple[Diagnostic, ...] = ()

    @property
    def ok(self) -> bool:
        """Whether the result is APPLIED, UNCHANGED or SUPERSEDED."""
        return self.result in (LoanResult.APPLIED, LoanResult.UNCHANGED, LoanResult.SUPERSEDED)

    def __str__(self) -> str:
        return f"{self.result}: {self.why}" if self.why else str(self.result)


@dataclass(frozen=True)
class LoanAbsence:
    """Says that the complete list `list_name` has lacked a running loan `since` that date. Any later report ends this.

    The first list from `deadline` on that lacks the loan ends it, unless the absence `is_unconfirmed`: too many loans
    vanished at once, so a person must confirm the list first.
    """

    list_name: str
    since: datetime
    deadline: datetime
    is_unconfirmed: bool
    has_ended: bool


@dataclass(frozen=True)
class ListOutcome:
    """What a complete list has shown. `outcomes` has the outcome of each report, in order.

    The node has `received` so many of the list's loans. `absent` counts the loans that the list lacks and that have not
    ended. Of those, `overdue` were last reported as overdue, and `unconfirmed` do not end until a person confirms the
    list. `ended` counts the loans that have ended with this list. `overdue_loans` has up to 1,000 of the overdue loans
    that are absent or have just ended, by number. `why` is empty if the list needs no attention.
    """

    name: str
    as_of: datetime
    is_finished: bool
    received: int
    absent: int
    overdue: int
    unconfirmed: int
    ended: int
    overdue_loans: Mapping[str, LoanAbsence] = field(hash=False)
    why: str
    diagnostics: tuple[Diagnostic, ...]
    outcomes: tuple[LoanOutcome, ...] = field(repr=False)


@dataclass(frozen=True)
class LoanState:
    """One state in a loan's history."""

    as_of: datetime
    status: LoanStatus
    days_overdue: int
    balance: Decimal | None
    overdue_amount: Decimal | None
    buyer: str


@dataclass(frozen=True)
class Loan:
    """The stored state of a loan. `is_running` says whether other members count it, and `flag` is its latest OVERDUE
    flag, whether or not that still counts. `history` has the reported states, the oldest first. `standing` is set
    if a dispute keeps the loan from being flagged, or from counting as running, and `absence` if its complete list
    lacks it.
    """

    loan: str
    subject: Tag
    as_of: datetime
    status: LoanStatus
    days_overdue: int
    applied_measure: Measure
    granted_at: datetime | None
    is_running: bool
    reported_at: datetime
    expires_at: datetime | None
    flag: decision_pb2.FlagAccount | None = field(repr=False)
    history: tuple[LoanState, ...] = field(default=(), repr=False)
    standing: loans_pb2.LoanStanding | None = field(default=None, repr=False)
    absence: LoanAbsence | None = None


class Loans[OutcomesResult, LoansResult, ListResult](Calls):
    """Reports and reads any number of loans, in batches of 1,000. `deadline` (seconds) applies to each batch."""

    def report_loans(
        self,
        reports: Iterable[LoanReport],
        *,
        over_quota: OverQuota = OverQuota.UNSPECIFIED,
        allow: Collection[LoanResult] = (),
        backfill: bool = False,
        deadline: float | None = None,
    ) -> OutcomesResult:
        """Reports loans, and returns their outcomes in order. The node derives flags, cures and activity.

        After sending all reports, it raises `LoansNotApplied` if any outcome is neither `ok` nor in `allow`. The
        latest `as_of` wins, so after `Unavailable` send the same reports again.

        With `backfill`, the reports only add to the loans' histories, and change no measure.
        """
        requests = _requests(reports, over_quota, backfill=backfill)

        def read(responses: list[loans_pb2.ReportLoansResponse]) -> list[LoanOutcome]:
            outcomes = _outcomes(requests, responses)
            _check_applied(outcomes, allow)
            return outcomes

        result: OutcomesResult = self._call_each(methods.REPORT_LOANS, requests, read, deadline)
        return result

    def report_complete_list(
        self,
        name: str,
        as_of: datetime,
        reports: Iterable[LoanReport],
        *,
        unreported: Iterable[str] = (),
        over_quota: OverQuota = OverQuota.UNSPECIFIED,
        allow: Collection[LoanResult] = (),
        deadline: float | None = None,
    ) -> ListResult:
        """Reports every outstanding loan of one kind. A loan that an earlier list of this `name` had and this one lacks
        is absent, and ends if a list still lacks it seven days later. `as_of` is the date of the book.

        `reports` is read batch by batch. `unreported` is read after it, and has the numbers of outstanding loans for
        which you have no report. If either raises, or a call fails, the list stays unfinished and no loan is absent.

        It raises `ListNotFinished` if the node has not accepted the list as complete, and otherwise `LoansNotApplied`
        as `report_loans` does. Both have the `list_outcome`. The last call may take `deadline` or a minute, whichever
        is longer, and ten seconds more for each million loans.
        """
        _check_loan_numbers(unreported)
        header = loans_pb2.ReportLoansRequest(list=loans_pb2.CompleteList(name=name), over_quota=number(over_quota))
        header.list.as_of.FromMicroseconds(to_micros(as_of))
        seconds = self._write_deadline if deadline is None else deadline
        calls = _list_calls(header, reports, unreported, allow, seconds)
        result: ListResult = self._call_sequence(methods.REPORT_LOANS, calls)
        return result

    def preview_loans(
        self,
        reports: Iterable[LoanReport],
        *,
        over_quota: OverQuota = OverQuota.UNSPECIFIED,
        backfill: bool = False,
        deadline: float | None = None,
    ) -> OutcomesResult:
        """Returns the outcomes that `report_loans` would, without writing or raising `LoansNotApplied`. Each batch is
        previewed on its own, so it does not see the quota that earlier batches would use.
        """
        requests = _requests(reports, over_quota, backfill=backfill)
        result: OutcomesResult = self._call_each(
            methods.PREVIEW_LOANS, requests, lambda responses: _outcomes(requests, responses), deadline
        )
        return result

    def get_loans(self, loans: Iterable[str], *, deadline: float | None = None) -> LoansResult:
        """Returns the stored loans by loan number, omitting those that were never reported or have expired."""
        _check_loan_numbers(loans)
        requests = [loans_pb2.GetLoansRequest(loans=batch) for batch in batches(loans)]
        result: LoansResult = self._call_each(methods.GET_LOANS, requests, _loans, deadline)
        return result


def _check_loan_numbers(loans: Iterable[str]) -> None:
    if isinstance(loans, str):
        message = "expected a list of loan numbers, got a string"
        raise TypeError(message)


def _check_applied(
    outcomes: list[LoanOutcome], allow: Collection[LoanResult], list_outcome: ListOutcome | None = None
) -> None:
    failed = [outcome for outcome in outcomes if not outcome.ok and outcome.result not in allow]
    if failed:
        raise LoansNotApplied(outcomes, failed, list_outcome)


def _list_calls(
    header: loans_pb2.ReportLoansRequest,
    reports: Iterable[LoanReport],
    unreported: Iterable[str],
    allow: Collection[LoanResult],
    deadline: float,
) -> CallSequence[loans_pb2.ReportLoansRequest, loans_pb2.ReportLoansResponse, ListOutcome]:
    """The calls of a complete list. `header` has what they all share."""
    outcomes: list[LoanOutcome] = []
    for batch in batches(map(_report_message, reports)):
        request = loans_pb2.ReportLoansRequest(loans=batch)
        request.MergeFrom(header)
        response = yield request, deadline
        outcomes += _outcomes([request], [response])

    size = len({outcome.loan for outcome in outcomes})
    try:
        response = yield from _finish_calls(header, size, unreported, deadline)
    except Refused as error:
        # A node that does not know complete lists refuses a call without loans.
        if [wrong.field for wrong in error.fields] != ["loans"]:
            raise
        response = loans_pb2.ReportLoansResponse()

    list_outcome = _list_outcome(header.list, response, outcomes)
    if not list_outcome.is_finished:
        raise ListNotFinished(list_outcome)
    _check_applied(outcomes, allow, list_outcome)
    return list_outcome


def _finish_calls(
    header: loans_pb2.ReportLoansRequest, size: int, unreported: Iterable[str], deadline: float
) -> CallSequence[loans_pb2.ReportLoansRequest, loans_pb2.ReportLoansResponse, loans_pb2.ReportLoansResponse]:
    """The calls that follow a list's reports. Returns the last one's response."""
    loans = size
    for batch in batches(unreported):
        request = loans_pb2.ReportLoansRequest(list=loans_pb2.CompleteList(unreported=batch))
        request.MergeFrom(header)
        yield request, deadline
        loans += len(batch)

    last = loans_pb2.ReportLoansRequest(list=loans_pb2.CompleteList(size=size))
    last.MergeFrom(header)
    return (yield last, max(deadline, _MIN_FINISH_SECONDS) + loans * _FINISH_SECONDS_PER_LOAN)


def _list_outcome(
    sent: loans_pb2.CompleteList, response: loans_pb2.ReportLoansResponse, outcomes: list[LoanOutcome]
) -> ListOutcome:
    outcome = response.list
    return ListOutcome(
        name=sent.name,
        as_of=from_micros(sent.as_of.ToMicroseconds()),
        is_finished=outcome.finished,
        received=outcome.received,
        absent=outcome.absent,
        overdue=outcome.overdue,
        unconfirmed=outcome.unconfirmed,
        ended=outcome.ended,
        overdue_loans={loan.loan: _absence(loan.absence) for loan in outcome.loans},
        why=outcome.why if response.HasField("list") else "the node does not support complete lists: upgrade it",
        diagnostics=read_diagnostics(outcome.diagnostics),
        outcomes=tuple(outcomes),
    )


def _absence(absence: loans_pb2.LoanAbsence) -> LoanAbsence:
    return LoanAbsence(
        list_name=absence.list,
        since=from_micros(absence.since.ToMicroseconds()),
        deadline=from_micros(absence.deadline.ToMicroseconds()),
        is_unconfirmed=absence.unconfirmed,
        has_ended=absence.ended,
    )


def _requests(
    reports: Iterable[LoanReport], over_quota: OverQuota, *, backfill: bool
) -> list[loans_pb2.ReportLoansRequest]:
    """Builds all batches up front, so that a naive datetime fails before anything is sent."""
    return [
        loans_pb2.ReportLoansRequest(
            loans=() if backfill else batch, backfill=batch if backfill else (), over_quota=number(over_quota)
        )
        for batch in batches(map(_report_message, reports))
    ]


def _report_message(report: LoanReport) -> loans_pb2.LoanReport:
    message = loans_pb2.LoanReport(
        loan=report.loan,
        borrower=borrower_message(report.borrower),
        status=number(report.status),
        days_overdue=report.days_overdue,
        applied_measure=None if report.applied_measure is None else number(report.applied_measure),
        record_activity=report.record_activity,
        keep_private=report.keep_private,
        correction=report.correction,
        new_facts=report.new_facts,
        notice_ref=report.notice_ref,
        rule_version=report.rule_version,
        buyer=report.buyer,
        balance=_amount_text(report.balance),
        overdue_amount=_amount_text(report.overdue_amount),
        application=report.application,
    )
    message.as_of.FromMicroseconds(to_micros(report.as_of))
    if report.granted_at is not None:
        message.granted_at.FromMicroseconds(to_micros(report.granted_at))
    return message


def _amount_text(amount: Decimal | int | None) -> str:
    return "" if amount is None else format(Decimal(str(amount)), "f")


def _outcomes(
    requests: list[loans_pb2.ReportLoansRequest], responses: list[loans_pb2.ReportLoansResponse]
) -> list[LoanOutcome]:
    outcomes = []
    for request, response in zip(requests, responses, strict=True):
        reports = request.loans or request.backfill
        if len(response.outcomes) != len(reports):
            message = f"expected {len(reports)} outcomes from the node, got {len(response.outcomes)}"
            raise InterlockError(message)
        for report, outcome in zip(reports, response.outcomes, strict=True):
            outcomes.append(_outcome(report.loan, outcome, is_hidden=response.measures_hidden))
    return outcomes


def _outcome(loan: str, outcome: loans_pb2.LoanOutcome, *, is_hidden: bool) -> LoanOutcome:
    result = LoanResult(outcome.result)
    has_measures = not is_hidden and result is not LoanResult.REFUSED
    return LoanOutcome(
        loan=loan,
        result=result,
        why=outcome.why,
        statements=tuple(
            DerivedStatement(
                DerivedKind(it.kind), it.statement or None, Severity(it.severity), WithdrawCause(it.cause), it.history
            )
            for it in outcome.statements
        ),
        before=Measure(outcome.before) if has_measures else None,
        after=Measure(outcome.after) if has_measures else None,
        borrower_corrected=outcome.borrower_corrected,
        room_at=optional_time(outcome, "room_at"),
        standing_flag=outcome.standing_flag or None,
        diagnostics=read_diagnostics(outcome.diagnostics, outcome.why_diagnostic),
    )


def _state(state: loans_pb2.LoanState) -> LoanState:
    return LoanState(
        as_of=from_micros(state.as_of.ToMicroseconds()),
        status=LoanStatus(state.status),
        days_overdue=state.days_overdue,
        balance=Decimal(state.balance) if state.balance else None,
        overdue_amount=Decimal(state.overdue_amount) if state.overdue_amount else None,
        buyer=state.buyer,
    )


def _loans(responses: list[loans_pb2.GetLoansResponse]) -> dict[str, Loan]:
    return {
        loan.loan: Loan(
            loan=loan.loan,
            subject=Tag(loan.subject, IdType(loan.id_type)),
            as_of=from_micros(loan.as_of.ToMicroseconds()),
            status=LoanStatus(loan.status),
            days_overdue=loan.days_overdue,
            applied_measure=Measure(loan.applied_measure),
            granted_at=optional_time(loan, "granted_at"),
            is_running=loan.running,
            reported_at=from_micros(loan.reported_at.ToMicroseconds()),
            expires_at=optional_time(loan, "expires_at"),
            flag=loan.flag if loan.HasField("flag") else None,
            history=tuple(map(_state, loan.history)),
            standing=loan.standing if loan.HasField("standing") else None,
            absence=_absence(loan.absence) if loan.HasField("absence") else None,
        )
        for response in responses
        for loan in response.loans
    }
