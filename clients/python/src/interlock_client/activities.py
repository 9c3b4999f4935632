"""Applications for credit and loans, which all members count together: for both clients."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from . import methods
from .calls import Fallback, Question, Substitute
from .counter import MetRule, SharedIdentifier, read_rule, read_shared
from .lookups import ApplicantAnswer, decision_fields
from .statements import Statements
from .subjects import Borrower, applicant_message, borrower_field, borrower_message, tag_type
from .terms import ActivityKind, DisputeGround, Measure, WithdrawCause, number
from .times import optional_time, to_micros
from .v1 import activity_pb2, decision_pb2, platform_pb2
from .writing import InEffect, NoEffect, Outcome, new_key


@dataclass(frozen=True)
class ActivityCounts:
    """At how many lenders somebody has applied `within` that time, this one among them, and how many loans are running.
    As text it is a sentence for whoever decides on the application.
    """

    lenders: int
    within: timedelta
    loans: int

    def __str__(self) -> str:
        lenders = "1 lender" if self.lenders == 1 else f"{self.lenders} lenders"
        loans = "1 running loan" if self.loans == 1 else f"{self.loans} running loans"
        days = self.within / timedelta(days=1)
        within = "1 day" if days == 1 else f"{days:g} days"
        return f"asked {lenders} within {within}, {loans}"


@dataclass(frozen=True)
class ApplicationAnswer(ApplicantAnswer):
    """What to do about an application: `apply` is the measure with this application counted.

    While the node is degraded, `apply` is at least REVIEW and `complete` is False. If that is the only cause,
    `decided_by` is None.

    `activity` is the id of the recorded application. It is None without a counter, if the node only simulates, and in
    a fallback. Only a fallback needs to be checked again later. A drawdown check records no application.

    With `counts_unknown`, `met_rules` and `shared_identifiers` are empty, but unknown.

    With `counts_partial`, some lenders' applications and loans may be missing from the counts. With
    `counts_recovering`, the counter is restoring lost entries, and `complete` is False: check again in a few minutes.
    """

    counts: ActivityCounts | None = None
    activity: bytes | None = None
    is_repeated: bool = False
    met_rules: tuple[MetRule, ...] = ()
    shared_identifiers: tuple[SharedIdentifier, ...] = ()
    counts_partial: bool = False
    counts_recovering: bool = False

    @property
    def counts_unknown(self) -> bool:
        """Whether `counts` is None. Without a `fallback`, that is because the consortium shares only flags."""
        return self.counts is None

    @property
    def recorded(self) -> bool:
        """Whether the application is known to be recorded, so that other members count it."""
        return self.activity is not None


@dataclass(frozen=True)
class Activity:
    """An application or a loan of this platform, to record it or to end it. `ActivityDraft` in
    proto/interlock/v1/activity.proto says what each field is for.
    """

    subject: Borrower
    kind: ActivityKind
    case_ref: str = ""
    observed_at: datetime | None = None
    journey: str = ""


@dataclass(frozen=True)
class ClosedActivities:
    """How many applications and loans were ended. `unknown` has the places of those that the node does not know, or
    that were ended before.
    """

    closed: int
    unknown: tuple[int, ...]


@dataclass(frozen=True)
class DisputedActivities:
    """How many applications and loans were objected to. What is not answered by `deadline` ends then.

    `over_limit` of them exceed the daily limit and do not count: dispute them again tomorrow.
    """

    disputed: int
    deadline: datetime | None
    over_limit: int = 0


class Activities[Result, ApplicationResult, ClosedResult, DisputedResult](Statements[Result]):
    """Records applications and loans, and says how many lenders have seen the applicant."""

    def check_application(
        self,
        identifiers: Borrower,
        case_ref: str,
        *,
        journey: str = "",
        observed_at: datetime | None = None,
        purpose: str = "",
        consent: str = "",
        partial: bool = True,
        attributes: bool = False,
        allow_unknown_counts: bool = False,
        deadline: float | None = None,
        on_unavailable: Measure | None = None,
    ) -> ApplicationResult:
        """Records an application, and says at once what to enforce with it counted.

        `case_ref` is your number of the application: with the same number it is one, however often you check it.
        `journey` is the same at all lenders that one step of the applicant's has reached, which count as one.

        A malformed identifier is skipped, and the answer is then not `complete`. With `partial=False`, or with no
        valid identifier, it raises `Refused` instead.

        If the check fails or takes three quarters of the deadline, the answer is the more severe of a look-up and
        `on_unavailable`, or REVIEW if that is not set. If the look-up fails too, it is `on_unavailable` alone. In both
        cases `fallback` is set: check the application again later, with the same number.

        The check also fails if the node cannot use its counter. With `allow_unknown_counts`, the node then answers from
        flags alone, and `on_unavailable` does not apply. Either way, `counts` is None and `fallback` is set.
        """
        request = activity_pb2.CheckApplicationRequest(
            applicant=applicant_message(identifiers),
            id_type=number(tag_type(identifiers)),
            case_ref=case_ref,
            journey=journey,
            purpose=purpose,
            consent=consent,
            partial=partial,
            allow_unrecorded=True,
            allow_unknown_counts=allow_unknown_counts,
            attributes=attributes,
        )
        if observed_at is not None:
            request.observed_at.FromMicroseconds(to_micros(observed_at))
        question = Question(methods.CHECK_APPLICATION, request, _application_answer, _fall_back, _substitute(request))
        result: ApplicationResult = self._answer(question, deadline, on_unavailable)
        return result

    def check_drawdown(
        self,
        identifiers: Borrower,
        loan: str,
        *,
        purpose: str = "",
        consent: str = "",
        partial: bool = True,
        attributes: bool = False,
        allow_unknown_counts: bool = False,
        deadline: float | None = None,
        on_unavailable: Measure | None = None,
    ) -> ApplicationResult:
        """Says what to enforce before you pay out more to a customer. It counts as no application.

        `loan` is the number of a running loan of this borrower that you have reported with `record_activity`. For any
        other loan, this raises `Refused` with the reason NO_SUCH_ENTRY: call `check_application` instead.

        Options and fallbacks are those of `check_application`. Nothing is recorded, so a failed check needs no repeat.
        """
        request = activity_pb2.CheckDrawdownRequest(
            applicant=applicant_message(identifiers),
            id_type=number(tag_type(identifiers)),
            loan=loan,
            purpose=purpose,
            consent=consent,
            partial=partial,
            allow_unknown_counts=allow_unknown_counts,
            attributes=attributes,
        )
        question = Question(methods.CHECK_DRAWDOWN, request, _drawdown_answer, _fall_back, _substitute(request))
        result: ApplicationResult = self._answer(question, deadline, on_unavailable)
        return result

    def record_activity(
        self,
        activities: Sequence[Activity],
        *,
        partial: bool = False,
        idempotency_key: str | None = None,
        accept: tuple[type[Outcome], ...] = (InEffect, NoEffect),
        deadline: float | None = None,
    ) -> Result:
        """Records 1 to 1,000 applications and loans: all or none; with `partial`, a malformed one costs only itself.

        One that was recorded before, with the same number, has the outcome `NoEffect`, which is not an error. A node
        that only simulates records nothing and gives no outcomes. Without a counter, it raises `Unavailable`.
        """
        request = activity_pb2.RecordActivityRequest(
            activities=[_draft(activity) for activity in activities],
            idempotency_key=new_key(idempotency_key),
            partial=partial,
        )
        return self._publish(methods.RECORD_ACTIVITY, request, accept, deadline)

    def close_activity(
        self,
        activities: Sequence[Activity],
        cause: WithdrawCause,
        *,
        idempotency_key: str | None = None,
        deadline: float | None = None,
    ) -> ClosedResult:
        """Ends 1 to 1,000 applications and loans of this platform, by their subjects and numbers: with
        `WithdrawCause.REPAID`, or `ERROR` for what was recorded by mistake.
        """
        request = activity_pb2.CloseActivityRequest(
            activities=[
                activity_pb2.ActivityCase(
                    **borrower_field(activity.subject), kind=number(activity.kind), case_ref=activity.case_ref
                )
                for activity in activities
            ],
            cause=number(cause),
            idempotency_key=new_key(idempotency_key),
        )
        result: ClosedResult = self._write(methods.CLOSE_ACTIVITY, request, _closed, deadline)
        return result

    def dispute_activity(
        self,
        subject: Borrower,
        *,
        kind: ActivityKind = ActivityKind.UNSPECIFIED,
        ground: DisputeGround = DisputeGround.UNSPECIFIED,
        by: str = "",
        why: str = "",
        idempotency_key: str | None = None,
        deadline: float | None = None,
    ) -> DisputedResult:
        """Objects, on a borrower's behalf, to all applications and loans that are counted and were not his; with
        `kind`, only to those. `by` and `why` go into the node's audit log.
        """
        request = activity_pb2.DisputeActivityRequest(
            **borrower_field(subject),
            ground=number(ground),
            kind=number(kind),
            idempotency_key=new_key(idempotency_key),
            by=by,
            why=why,
        )
        result: DisputedResult = self._write(methods.DISPUTE_ACTIVITY, request, _disputed, deadline)
        return result

    def dispute_identifiers(
        self,
        borrower: Borrower,
        *,
        ground: DisputeGround = DisputeGround.UNSPECIFIED,
        by: str = "",
        why: str = "",
        idempotency_key: str | None = None,
        deadline: float | None = None,
    ) -> DisputedResult:
        """Disputes the latest 128 uses, by anyone, of each phone, card and device. It needs a counter.

        Pass the borrower's document and the identifiers to dispute. The result counts identifiers, not their uses.
        """
        request = activity_pb2.DisputeActivityRequest(
            identifiers_of=borrower_message(borrower),
            ground=number(ground),
            idempotency_key=new_key(idempotency_key),
            by=by,
            why=why,
        )
        result: DisputedResult = self._write(methods.DISPUTE_ACTIVITY, request, _disputed, deadline)
        return result


def _draft(activity: Activity) -> activity_pb2.ActivityDraft:
    draft = activity_pb2.ActivityDraft(
        **borrower_field(activity.subject),
        kind=number(activity.kind),
        case_ref=activity.case_ref,
        journey=activity.journey,
    )
    if draft.HasField("subject"):
        draft.id_type = number(tag_type(activity.subject))
    if activity.observed_at is not None:
        draft.observed_at.FromMicroseconds(to_micros(activity.observed_at))
    return draft


def _application_answer(answer: activity_pb2.CheckApplicationResponse) -> ApplicationAnswer:
    reason = answer.not_recorded_reason
    return ApplicationAnswer(
        **decision_fields(answer, answer.freshness),
        counts=read_counts(answer.counts) if answer.HasField("counts") else None,
        met_rules=tuple(map(read_rule, answer.activities)),
        shared_identifiers=tuple(read_shared(it, it.index) for it in answer.shared_identifiers),
        activity=answer.activity or None,
        is_repeated=answer.known,
        counts_partial=answer.counts_partial,
        counts_recovering=answer.counts_recovering,
        fallback=Fallback(reason, "the node could not record the application") if reason else None,
    )


def _drawdown_answer(response: activity_pb2.CheckApplicationResponse) -> ApplicationAnswer:
    answer = _application_answer(response)
    if answer.fallback is None:
        return answer
    return replace(answer, fallback=Fallback(answer.fallback.reason, "the node could not complete the check"))


def _substitute(
    check: activity_pb2.CheckApplicationRequest | activity_pb2.CheckDrawdownRequest,
) -> Substitute[ApplicationAnswer]:
    lookup = platform_pb2.LookupRequest(
        applicants=[check.applicant],
        purpose=check.purpose,
        consent=check.consent,
        partial=check.partial,
        attributes=check.attributes,
    )
    return Substitute(lookup, _looked_up)


def _looked_up(answer: platform_pb2.LookupResponse, at_least: Measure, why: Fallback) -> ApplicationAnswer:
    [applicant] = answer.applicants
    found = replace(ApplicationAnswer(**decision_fields(applicant, answer.freshness)), complete=False, fallback=why)
    return found if found.apply >= at_least else replace(found, apply=at_least, decided_by=None)


def _fall_back(measure: Measure, why: Fallback) -> ApplicationAnswer:
    return ApplicationAnswer(measure, complete=False, fallback=why)


def read_counts(counts: decision_pb2.ActivityCounts) -> ActivityCounts:
    """Converts the counts of an answer."""
    return ActivityCounts(counts.lenders, timedelta(microseconds=counts.within.ToMicroseconds()), counts.loans)


def _closed(answer: activity_pb2.CloseActivityResponse) -> ClosedActivities:
    return ClosedActivities(answer.closed, tuple(answer.unknown))


def _disputed(answer: activity_pb2.DisputeActivityResponse) -> DisputedActivities:
    return DisputedActivities(answer.disputed, optional_time(answer, "deadline"), answer.over_limit)
