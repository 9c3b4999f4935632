"""Look-ups of borrowers, for both clients, and their answers."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from . import methods
from .attributes import Attributes, read_attributes
from .calls import Calls, Fallback, Question
from .errors import Refused
from .readiness import Readiness, read_readiness
from .subjects import Borrower, Subject, applicant_message, subject_message
from .terms import AppliedBecause, ClockState, Measure
from .times import from_micros, optional_time
from .v1 import activity_pb2, decision_pb2, platform_pb2


@dataclass(frozen=True)
class Freshness:
    """How fresh an answer is: docs/running.md#the-clock explains the states of the clock."""

    as_of: datetime
    members_unheard: tuple[str, ...]
    clock: ClockState
    clock_ahead: timedelta | None
    clock_problem: str
    readiness: Readiness | None = None


class _WithReadiness:
    freshness: Freshness | None

    @property
    def readiness(self) -> Readiness | None:
        """The node's verdict when it answered; None if it did not answer."""
        return None if self.freshness is None else self.freshness.readiness

    @property
    def is_degraded(self) -> bool:
        """Whether the measure may be wrong because the node is degraded or did not answer."""
        return not self.readiness


@dataclass(frozen=True)
class SubjectAnswer(_WithReadiness):
    """What to do about one identifier. `details` is all that the node said; None in a fallback.

    `warning` says why the measure may be too mild, such as a missing pepper. `verify_identity` is set for a victim of
    identity theft.
    """

    measure: Measure
    because: AppliedBecause = AppliedBecause.UNSPECIFIED
    until: datetime | None = None
    problem: str = ""
    is_malformed: bool = False
    fallback: Fallback | None = None
    freshness: Freshness | None = None
    details: decision_pb2.SubjectDecision | None = field(default=None, repr=False)
    warning: str = ""
    verify_identity: bool = False
    attributes: Attributes | None = field(default=None, repr=False)

    @property
    def apply(self) -> Measure:
        """What to enforce. Raises `Refused` for a malformed identifier: nobody was looked up."""
        if self.is_malformed:
            raise Refused(self.problem, reason="BAD_REQUEST")
        return self.measure


@dataclass(frozen=True)
class ApplicantAnswer(_WithReadiness):
    """What to do about a person: `apply` is the gravest measure of all identifiers, and `decided_by` the place of the
    identifier that has it. If the answer is not `complete`, `apply` may be too mild.
    """

    apply: Measure
    decided_by: int | None = None
    complete: bool = True
    identifiers: tuple[SubjectAnswer, ...] = ()
    fallback: Fallback | None = None
    freshness: Freshness | None = None
    attributes: Attributes | None = field(default=None, repr=False)

    @property
    def verify_identity(self) -> bool:
        """Whether the person is a victim of identity theft, so that you must verify who is applying."""
        return any(identifier.verify_identity for identifier in self.identifiers)

    @property
    def warnings(self) -> tuple[str, ...]:
        """The distinct problems and warnings of all identifiers, such as a mistyped phone or a missing pepper."""
        return tuple(dict.fromkeys(text for it in self.identifiers for text in (it.problem, it.warning) if text))


class Lookups[ApplicantResult, SubjectsResult](Calls):
    """Looks borrowers up. `purpose` and `consent` go into the node's log of look-ups.

    If the node cannot be reached, is too slow or too busy, the answer is `on_unavailable`, after at most `deadline`
    seconds. By default both are the client's.

    With `attributes`, answers about identity documents carry scorecard attributes.
    With a counter, a look-up knows no applications or loans, and returns attributes only with `allow_unknown_activity`.
    """

    def lookup_applicant(
        self,
        identifiers: Borrower,
        *,
        purpose: str = "",
        consent: str = "",
        partial: bool = False,
        attributes: bool = False,
        allow_unknown_activity: bool = False,
        deadline: float | None = None,
        on_unavailable: Measure | None = None,
    ) -> ApplicantResult:
        """Looks a person up, by all identifiers that you have. With `partial`, a malformed identifier makes the answer
        incomplete instead of refused.
        """
        request = platform_pb2.LookupRequest(
            applicants=[applicant_message(identifiers)],
            purpose=purpose,
            consent=consent,
            partial=partial,
            attributes=attributes,
            allow_unknown_activity=allow_unknown_activity,
        )

        def fall_back(measure: Measure, why: Fallback) -> ApplicantAnswer:
            return ApplicantAnswer(measure, complete=False, fallback=why)

        question = Question(methods.LOOKUP, request, _applicant_answer, fall_back)
        result: ApplicantResult = self._answer(question, deadline, on_unavailable)
        return result

    def lookup_subjects(
        self,
        subjects: Sequence[Subject],
        *,
        purpose: str = "",
        consent: str = "",
        partial: bool = False,
        attributes: bool = False,
        allow_unknown_activity: bool = False,
        deadline: float | None = None,
        on_unavailable: Measure | None = None,
    ) -> SubjectsResult:
        """Looks up to 1,000 identifiers up, each for itself."""
        messages = [subject_message(subject) for subject in subjects]
        request = platform_pb2.LookupRequest(
            subjects=messages,
            purpose=purpose,
            consent=consent,
            partial=partial,
            attributes=attributes,
            allow_unknown_activity=allow_unknown_activity,
        )

        def fall_back(measure: Measure, why: Fallback) -> list[SubjectAnswer]:
            return [SubjectAnswer(measure, fallback=why) for _ in messages]

        question = Question(methods.LOOKUP, request, _subjects_answer, fall_back)
        result: SubjectsResult = self._answer(question, deadline, on_unavailable)
        return result


def decision_fields(
    decision: platform_pb2.ApplicantDecision | activity_pb2.CheckApplicationResponse, freshness: decision_pb2.Freshness
) -> dict[str, Any]:
    """What the node decides about a person, as the fields of an `ApplicantAnswer`."""
    known = read_freshness(freshness)
    return {
        "apply": Measure(decision.apply),
        "decided_by": decision.decided_by if decision.HasField("decided_by") else None,
        "complete": decision.complete,
        "identifiers": tuple(subject_answer(identifier, known) for identifier in decision.identifiers),
        "freshness": known,
        "attributes": read_attributes(decision),
    }


def _applicant_answer(answer: platform_pb2.LookupResponse) -> ApplicantAnswer:
    [applicant] = answer.applicants
    return ApplicantAnswer(**decision_fields(applicant, answer.freshness))


def _subjects_answer(answer: platform_pb2.LookupResponse) -> list[SubjectAnswer]:
    freshness = read_freshness(answer.freshness)
    return [subject_answer(decision, freshness) for decision in answer.decisions]


def subject_answer(decision: decision_pb2.SubjectDecision, freshness: Freshness) -> SubjectAnswer:
    """Converts the decision on one identifier."""
    return SubjectAnswer(
        measure=Measure(decision.apply),
        because=AppliedBecause(decision.applied_because),
        until=optional_time(decision, "apply_until"),
        problem=decision.problem,
        is_malformed=bool(decision.problem) and not decision.subject,
        freshness=freshness,
        details=decision,
        warning=decision.warning,
        verify_identity=decision.verify_identity,
        attributes=read_attributes(decision),
    )


def read_freshness(freshness: decision_pb2.Freshness) -> Freshness:
    """Converts the freshness of an answer."""
    clock = freshness.clock
    return Freshness(
        as_of=from_micros(freshness.as_of.ToMicroseconds()),
        members_unheard=tuple(freshness.members_unheard),
        clock=ClockState(clock.state),
        clock_ahead=timedelta(microseconds=clock.ahead_micros) if clock.HasField("ahead_micros") else None,
        clock_problem=clock.problem,
        readiness=read_readiness(freshness.readiness),
    )
