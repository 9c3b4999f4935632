"""The export of loans at risk, for both clients."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal

import grpc

from . import methods
from .calls import Calls
from .errors import Unavailable
from .readiness import Readiness, read_readiness
from .subjects import CustomerRef, Tag
from .terms import AppliedBecause, IdType, LoanStatus, Measure, Reason, Severity, number
from .times import from_micros, optional_time, to_micros
from .v1 import export_pb2, exposure_pb2


@dataclass(frozen=True)
class ArrearsElsewhere:
    """Arrears at another lender. Their band, `severity`, begins at `min_days` days overdue."""

    severity: Severity
    min_days: int
    observed_at: datetime
    is_repaid: bool


@dataclass(frozen=True)
class ExposedLoan:
    """One of your loans whose borrower is in trouble at another lender. proto/interlock/v1/exposure.proto describes
    each field. An amount that you have not reported is None.

    If the loan `is_mild`, the borrower's arrears elsewhere are too mild for a measure.
    """

    loan: str
    status: LoanStatus
    days_overdue: int
    overdue_amount: Decimal | None
    balance: Decimal | None
    as_of: datetime
    is_on_time: bool
    borrower: CustomerRef | tuple[Tag, ...]
    apply: Measure
    applied_because: AppliedBecause
    apply_since: datetime | None
    apply_until: datetime | None
    decided: Measure
    announced: Measure
    worst_measure: Measure
    reasons: tuple[Reason, ...]
    other_lenders: int
    worst_arrears: ArrearsElsewhere | None
    is_disputed: bool
    is_mild: bool


@dataclass(frozen=True)
class ExposureTotal:
    """The size of a set of loans. `balance` is the sum of the reported balances, and None if no loan has one."""

    loans: int
    borrowers: int
    borrowers_estimated: bool
    balance: Decimal | None
    without_balance: int


@dataclass(frozen=True)
class ExposureTotals:
    """The totals of an export. proto/interlock/v1/exposure.proto describes each of them.

    `mild` is None unless the export was asked for that group, and the node is recent enough to know it.
    """

    book: ExposureTotal
    listed: ExposureTotal
    on_time: ExposureTotal
    measures: Mapping[Measure, ExposureTotal] = field(hash=False)
    written_off_book: ExposureTotal
    written_off: ExposureTotal
    without_document: ExposureTotal
    outdated: ExposureTotal
    mild: ExposureTotal | None


@dataclass(frozen=True)
class Exposure:
    """A whole export of loans at risk, in no order. It began at `as_of`, by the node's clock.

    `readiness` is degraded if the node was so at the export's beginning or end. `data_lost` says that the node has lost
    commits, and that no operator has acknowledged it.
    """

    loans: tuple[ExposedLoan, ...] = field(repr=False)
    totals: ExposureTotals
    as_of: datetime
    readiness: Readiness
    data_lost: bool

    @property
    def is_degraded(self) -> bool:
        """Whether the node may have missed loans or flags."""
        return self.data_lost or not self.readiness.ready


class Exposures[ExposureResult](Calls):
    """Exports the loans at risk."""

    def export_exposure(
        self,
        *,
        purpose: str = "",
        min_measure: Measure = Measure.NONE,
        news_since: datetime | None = None,
        include_mild: bool = False,
        deadline: float = 600.0,
    ) -> ExposureResult:
        """Your loans whose borrowers have a measure and another lender's flag, with their totals. The token needs the
        roles `lookup` and `flag`, and each listed borrower is written to the look-up log with `purpose`.

        `min_measure` and `news_since` narrow the list, and `include_mild` adds the borrowers whose arrears are too mild
        for a measure. An export that breaks off, or takes more than `deadline` seconds, raises `Unavailable`.
        """
        request = exposure_pb2.ExportExposureRequest(
            purpose=purpose, min_measure=number(min_measure), include_mild=include_mild
        )
        if news_since is not None:
            request.news_since.FromMicroseconds(to_micros(news_since))
        result: ExposureResult = self._export(methods.EXPORT_EXPOSURE, request, _exposure, deadline)
        return result


def _exposure(parts: list[export_pb2.ExportResponse]) -> Exposure:
    if not parts or not parts[-1].last:
        raise Unavailable("the export ended before its last part", code=grpc.StatusCode.UNAVAILABLE)

    first = parts[0].source
    last = parts[-1].source
    readiness = read_readiness(first.readiness)
    return Exposure(
        loans=tuple(_loan(loan) for part in parts for loan in part.exposed_loans),
        totals=_totals(parts[-1].exposure),
        as_of=from_micros(first.as_of.ToMicroseconds()),
        readiness=read_readiness(last.readiness) if readiness.ready else readiness,
        data_lost=first.data_lost or last.data_lost,
    )


def _loan(loan: exposure_pb2.ExposedLoan) -> ExposedLoan:
    tags = tuple(Tag(identifier.tag, IdType(identifier.id_type)) for identifier in loan.borrower.identifiers)
    return ExposedLoan(
        loan=loan.loan,
        status=LoanStatus(loan.status),
        days_overdue=loan.days_overdue,
        overdue_amount=_amount(loan.overdue_amount),
        balance=_amount(loan.balance),
        as_of=from_micros(loan.as_of.ToMicroseconds()),
        is_on_time=loan.on_time,
        borrower=CustomerRef(loan.borrower.customer) if loan.borrower.customer else tags,
        apply=Measure(loan.apply),
        applied_because=AppliedBecause(loan.applied_because),
        apply_since=optional_time(loan, "apply_since"),
        apply_until=optional_time(loan, "apply_until"),
        decided=Measure(loan.decided),
        announced=Measure(loan.announced),
        worst_measure=Measure(loan.worst_measure),
        reasons=tuple(map(Reason, loan.reasons)),
        other_lenders=loan.other_lenders,
        worst_arrears=_arrears(loan.worst_arrears) if loan.HasField("worst_arrears") else None,
        is_disputed=loan.disputed,
        is_mild=loan.mild,
    )


def _arrears(arrears: exposure_pb2.ArrearsElsewhere) -> ArrearsElsewhere:
    observed_at = from_micros(arrears.observed_at.ToMicroseconds())
    return ArrearsElsewhere(Severity(arrears.severity), arrears.min_days, observed_at, arrears.repaid)


def _totals(totals: exposure_pb2.ExposureTotals) -> ExposureTotals:
    return ExposureTotals(
        book=_total(totals.book),
        listed=_total(totals.listed),
        on_time=_total(totals.on_time),
        measures={Measure(group.measure): _total(group.total) for group in totals.measures},
        written_off_book=_total(totals.written_off_book),
        written_off=_total(totals.written_off),
        without_document=_total(totals.without_document),
        outdated=_total(totals.outdated),
        mild=_total(totals.mild) if totals.HasField("mild") else None,
    )


def _total(total: exposure_pb2.ExposureTotal) -> ExposureTotal:
    balance = _amount(total.balance)
    return ExposureTotal(total.loans, total.borrowers, total.borrowers_estimated, balance, total.without_balance)


def _amount(text: str) -> Decimal | None:
    return Decimal(text) if text else None
