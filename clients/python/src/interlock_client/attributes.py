"""Scorecard attributes, as defined in docs/guides/checks.md#scorecard-attributes."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from .terms import Severity
from .v1 import activity_pb2, decision_pb2, platform_pb2


@dataclass(frozen=True)
class OverdueWindow:
    """The arrears within some months, including repaid ones. `partial` says that the history is shorter.

    `overdue_months` counts 30-day periods.
    """

    lenders: int
    overdue_months: int
    worst_severity: Severity
    partial: bool
    calendar_months: int


@dataclass(frozen=True)
class LenderWindow:
    """The lenders with an activity within some days. `partial` says that the history is shorter."""

    lenders: int
    partial: bool


@dataclass(frozen=True)
class Attributes:
    """Counts about one person. `overdue` is keyed by months, `applied` and `granted` by days.

    A severity is `UNSPECIFIED`, which is 0, if there are no arrears. With `activity_unknown`, `running_loans` is None,
    and `applied` and `granted` have no keys.

    `repaid_lenders` counts the lenders whose last arrears have a reported repayment; for the others, it is unknown.
    """

    risk_points: int
    overdue_lenders: int
    worst_severity: Severity
    fraud_lenders: int
    open_disputes: int
    victim_marker: bool
    running_loans: int | None
    days_since_overdue: int | None
    overdue: Mapping[int, OverdueWindow] = field(hash=False)
    applied: Mapping[int, LenderWindow] = field(hash=False)
    granted: Mapping[int, LenderWindow] = field(hash=False)
    repaid_lenders: int

    @property
    def activity_unknown(self) -> bool:
        """Whether applications and loans are unknown. That happens without a counter, and in look-ups."""
        return self.running_loans is None


def read_attributes(
    decision: decision_pb2.SubjectDecision | platform_pb2.ApplicantDecision | activity_pb2.CheckApplicationResponse,
) -> Attributes | None:
    """Converts the attributes of a decision, if it has any."""
    if not decision.HasField("attributes"):
        return None
    it = decision.attributes
    return Attributes(
        risk_points=it.risk_points,
        overdue_lenders=it.overdue_lenders,
        worst_severity=Severity(it.worst_severity),
        fraud_lenders=it.fraud_lenders,
        open_disputes=it.open_disputes,
        victim_marker=it.victim_marker,
        running_loans=None if it.activity_unknown else it.running_loans,
        days_since_overdue=it.days_since_overdue if it.HasField("days_since_overdue") else None,
        overdue={window.months: _overdue(window) for window in it.overdue},
        applied=_by_days(it.applied),
        granted=_by_days(it.granted),
        repaid_lenders=it.repaid_lenders,
    )


def _overdue(it: decision_pb2.OverdueWindow) -> OverdueWindow:
    return OverdueWindow(it.lenders, it.overdue_months, Severity(it.worst_severity), it.partial, it.calendar_months)


def _by_days(windows: Iterable[decision_pb2.LenderWindow]) -> dict[int, LenderWindow]:
    return {window.days: LenderWindow(window.lenders, window.partial) for window in windows}
