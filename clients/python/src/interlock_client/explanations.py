"""Explanations, notices, flags and disputes as the node reports them. Each keeps the whole message in `details`."""

from dataclasses import dataclass, field
from datetime import datetime

from .activities import ActivityCounts, read_counts
from .counter import MetRule, SharedIdentifier, read_rule, read_shared
from .diagnostics import Diagnostic, read_diagnostics
from .lookups import SubjectAnswer, read_freshness, subject_answer
from .readiness import Readiness, read_readiness
from .subjects import Tag
from .terms import DegradedReason, DisputeGround, IdType, Measure, Reason, Severity, Standing
from .times import from_micros, optional_time
from .v1 import decision_pb2, platform_pb2, review_pb2


@dataclass(frozen=True)
class KnownFlag:
    """A raised flag and its current weight. `statement` is the id with which to withdraw or dispute it."""

    statement: bytes
    issuer: str
    subject: Tag
    reason: Reason
    severity: Severity
    standing: Standing
    points: int
    supports: Measure
    case_ref: str
    observed_at: datetime
    dispute_deadline: datetime | None
    details: decision_pb2.FlagAccount = field(repr=False)


@dataclass(frozen=True)
class LastCheck:
    """This member's latest check of a borrower. `measure` ignores flags and manual actions.

    If `counts_partial` is true, the counts may be too low. `degraded_reasons` says why the node was degraded then, and
    `raised_by_degradation` whether that made the answer more severe than the evidence called for.
    """

    at: datetime
    measure: Measure
    counts: ActivityCounts | None
    met_rules: tuple[MetRule, ...]
    shared_identifiers: tuple[SharedIdentifier, ...]
    counts_partial: bool = False
    is_drawdown: bool = False
    degraded_reasons: tuple[DegradedReason, ...] = ()
    raised_by_degradation: bool = False


@dataclass(frozen=True)
class Explanation:
    """The evidence behind a decision, for staff. `details` also has the rules, transitions and manual actions.

    `counts` is None unless the feeds have activity from before a counter, and may be too low if `counts_partial` is
    true. `last_check` is set if this member has checked the borrower. If there is a `counter_problem`, it may be
    missing or outdated.
    """

    decision: SubjectAnswer
    flags: tuple[KnownFlag, ...]
    counts: ActivityCounts | None
    details: platform_pb2.ExplainResponse = field(repr=False)
    last_check: LastCheck | None = None
    counter_problem: str = ""
    counts_partial: bool = False


@dataclass(frozen=True)
class CheckReasons:
    """Why the latest check called for a measure, as far as the borrower may be told.

    If `is_degraded`, the only cause was that the node was degraded, which says nothing about the borrower.
    """

    at: datetime
    met_rules: tuple[MetRule, ...]
    shared_id_types: tuple[IdType, ...]
    is_drawdown: bool = False
    is_degraded: bool = False


@dataclass(frozen=True)
class Notice:
    """What a borrower may be told. `diagnostics` has the codes of `warning`."""

    text: str
    measure: Measure
    reasons: tuple[Reason, ...]
    since: datetime | None
    until: datetime | None
    warning: str
    readiness: Readiness
    details: platform_pb2.GetNoticeResponse = field(repr=False)
    last_check: CheckReasons | None = None
    diagnostics: tuple[Diagnostic, ...] = ()

    @property
    def is_degraded(self) -> bool:
        """Whether the text may be wrong and should not be sent. `warning` or `readiness` says why."""
        return bool(self.warning) or not self.readiness.ready


@dataclass(frozen=True)
class Dispute:
    """An open dispute. If it `is_own`, this member must answer it by `deadline`: pass `flag` to `resolve_dispute`.

    With a `shared_id_type`, only the use of that phone, card or device in the application `case_ref` is disputed.
    """

    flag: bytes
    issuer: str
    is_own: bool
    reason: Reason
    ground: DisputeGround
    case_ref: str
    since: datetime
    deadline: datetime
    details: review_pb2.OpenDispute = field(repr=False)
    shared_id_type: IdType | None = None


def read_flag(flag: decision_pb2.FlagAccount) -> KnownFlag:
    """Converts a flag."""
    return KnownFlag(
        statement=flag.statement,
        issuer=flag.issuer,
        subject=Tag(flag.subject, IdType(flag.id_type)),
        reason=Reason(flag.reason),
        severity=Severity(flag.severity),
        standing=Standing(flag.standing),
        points=flag.points,
        supports=Measure(flag.supports),
        case_ref=flag.case_ref,
        observed_at=from_micros(flag.observed_at.ToMicroseconds()),
        dispute_deadline=optional_time(flag, "dispute_deadline"),
        details=flag,
    )


def read_explanation(pages: list[platform_pb2.ExplainResponse]) -> Explanation:
    """Joins the pages of an explanation."""
    whole, *rest = pages
    whole.flags.extend(flag for page in rest for flag in page.flags)
    whole.ClearField("next_page_token")
    decision = subject_answer(whole.decision, read_freshness(whole.freshness))
    return Explanation(
        decision=decision,
        flags=tuple(map(read_flag, whole.flags)),
        counts=read_counts(whole.counts) if whole.HasField("counts") else None,
        details=whole,
        last_check=_last_check(whole.last_check) if whole.HasField("last_check") else None,
        counter_problem=whole.counter.problem,
        counts_partial=whole.counts_partial,
    )


def read_notice(notice: platform_pb2.GetNoticeResponse) -> Notice:
    """Converts a notice."""
    return Notice(
        text=notice.text,
        measure=Measure(notice.borrower.measure),
        reasons=tuple(Reason(principal.reason) for principal in notice.borrower.reasons),
        since=optional_time(notice.borrower, "since"),
        until=optional_time(notice.borrower, "until"),
        warning=notice.warning,
        readiness=read_readiness(notice.readiness),
        details=notice,
        last_check=_check_reasons(notice.borrower.last_check) if notice.borrower.HasField("last_check") else None,
        diagnostics=read_diagnostics(notice.diagnostics, notice.warning_diagnostic),
    )


def read_dispute(dispute: review_pb2.OpenDispute) -> Dispute:
    """Converts a dispute."""
    return Dispute(
        flag=dispute.flag,
        issuer=dispute.issuer,
        is_own=dispute.own,
        reason=Reason(dispute.reason),
        ground=DisputeGround(dispute.ground),
        case_ref=dispute.case_ref,
        since=from_micros(dispute.since.ToMicroseconds()),
        deadline=from_micros(dispute.deadline.ToMicroseconds()),
        details=dispute,
        shared_id_type=IdType(dispute.shared_id_type) if dispute.shared_id_type else None,
    )


def _last_check(check: decision_pb2.LastCheck) -> LastCheck:
    return LastCheck(
        at=from_micros(check.at.ToMicroseconds()),
        measure=Measure(check.measure),
        counts=read_counts(check.counts) if check.HasField("counts") else None,
        met_rules=tuple(map(read_rule, check.activities)),
        shared_identifiers=tuple(read_shared(it, None) for it in check.shared_identifiers),
        counts_partial=check.counts_partial,
        is_drawdown=check.drawdown,
        degraded_reasons=tuple(map(DegradedReason, check.degraded_reasons)),
        raised_by_degradation=check.raised_by_degradation,
    )


def _check_reasons(check: decision_pb2.CheckReasons) -> CheckReasons:
    return CheckReasons(
        at=from_micros(check.at.ToMicroseconds()),
        met_rules=tuple(map(read_rule, check.activities)),
        shared_id_types=tuple(map(IdType, check.shared_id_types)),
        is_drawdown=check.drawdown,
        is_degraded=check.degraded,
    )
