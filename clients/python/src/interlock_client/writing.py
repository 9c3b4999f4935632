"""Flags and other statements, and what became of them."""

import uuid
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import ClassVar

from .diagnostics import Diagnostic, read_diagnostics
from .errors import NotInEffect
from .subjects import Subject, Tag, subject_message
from .terms import Effect, Measure, Reason, Severity, number
from .times import from_micros, optional_time, to_micros
from .v1 import platform_pb2


@dataclass(frozen=True)
class Flag:
    """A flag to raise. `FlagDraft` in proto/interlock/v1/platform.proto says what each field is for."""

    subject: Subject
    reason: Reason
    severity: Severity
    confidence: int
    applied_measure: Measure
    observed_at: datetime | None = None
    expires_at: datetime | None = None
    case_ref: str = ""
    rule_version: str = ""
    notice_ref: str = ""
    evidence_digest: bytes = b""
    derived_from: Sequence[bytes] = ()
    is_new: bool = False


@dataclass(frozen=True)
class Outcome:
    """What became of a statement: one of the types below. `statement` is its id. `diagnostics` has the cause and all
    warnings, and `why` says the same for people.
    """

    effect: ClassVar[Effect] = Effect.UNSPECIFIED

    statement: bytes
    why: str
    # Not a parameter, because the subclasses add parameters without defaults.
    diagnostics: tuple[Diagnostic, ...] = field(default=(), init=False)

    def __str__(self) -> str:
        return f"{self.effect}: {self.why}" if self.why else str(self.effect)


@dataclass(frozen=True)
class InEffect(Outcome):
    """It counts. `before` and `after` are the announced measures on the borrower; None if the token may not look
    borrowers up. `after` is in force from `in_force_at` on.

    A cure that lowered no flag has `nothing_matched`, and `open_cases` lists up to 16 of this member's open cases on
    the borrower. An empty string is a flag without a case number. A dispute that opened nothing has `not_opened`;
    see `why`.
    """

    effect: ClassVar[Effect] = Effect.IN_EFFECT

    before: Measure | None
    after: Measure | None
    in_force_at: datetime | None
    supports: Measure | None
    nothing_matched: bool = False
    open_cases: tuple[str, ...] = ()
    not_opened: bool = False


@dataclass(frozen=True)
class Held(Outcome):
    """It is over this member's quota. It is written, and counts once other members accept it."""

    effect: ClassVar[Effect] = Effect.HELD


@dataclass(frozen=True)
class Inert(Outcome):
    """It is written, and counts for nothing."""

    effect: ClassVar[Effect] = Effect.INERT


@dataclass(frozen=True)
class NoEffect(Outcome):
    """Nothing was written: it would have changed nothing. `stands` is the statement that stands instead."""

    effect: ClassVar[Effect] = Effect.NO_EFFECT

    stands: bytes | None


@dataclass(frozen=True)
class NotWritten(Outcome):
    """It was refused, and `why` names the cause. Other flags of the request are not affected.

    If it exceeds the quota, `room_at` is when there is room for it. Otherwise, or if there never is, that is None.
    """

    effect: ClassVar[Effect] = Effect.REFUSED

    room_at: datetime | None


ANY_OUTCOME: tuple[type[Outcome], ...] = (Outcome,)


@dataclass(frozen=True)
class Written:
    """The answer to a write: one outcome for each statement, in the order of the request."""

    outcomes: tuple[Outcome, ...]
    time: datetime
    sequence: int
    idempotency_key: str
    is_repeated: bool
    is_simulated: bool

    @property
    def outcome(self) -> Outcome:
        """The outcome of a write with one statement."""
        [outcome] = self.outcomes
        return outcome


def new_key(key: str | None) -> str:
    """The caller's idempotency key, or a new one."""
    return key or uuid.uuid4().hex


def flag_message(flag: Flag) -> platform_pb2.FlagDraft:
    """The message that raises a flag."""
    draft = platform_pb2.FlagDraft(
        subject=subject_message(flag.subject),
        reason=number(flag.reason),
        severity=number(flag.severity),
        confidence=flag.confidence,
        applied_measure=number(flag.applied_measure),
        evidence_digest=flag.evidence_digest,
        rule_version=flag.rule_version,
        case_ref=flag.case_ref,
        derived_from=flag.derived_from,
        is_new=flag.is_new,
        notice_ref=flag.notice_ref,
    )
    if isinstance(flag.subject, Tag):
        draft.id_type = number(flag.subject.id_type)
    if flag.observed_at is not None:
        draft.observed_at.FromMicroseconds(to_micros(flag.observed_at))
    if flag.expires_at is not None:
        draft.expires_at.FromMicroseconds(to_micros(flag.expires_at))
    return draft


def written(answer: platform_pb2.PublishResponse, key: str, accept: tuple[type[Outcome], ...]) -> Written:
    """Reads the answer to a write. Raises `NotInEffect` for an outcome that the caller does not accept."""
    # A repeated request has no outcomes if the node stored it without them.
    outcomes = list(answer.outcomes) or [platform_pb2.StatementOutcome() for _ in answer.statements]
    result = Written(
        outcomes=tuple(
            _outcome(statement, outcome, is_hidden=answer.measures_hidden)
            for statement, outcome in zip(answer.statements, outcomes, strict=False)
        ),
        time=from_micros(answer.time.ToMicroseconds()),
        sequence=answer.sequence,
        idempotency_key=key,
        is_repeated=answer.repeated_request,
        is_simulated=answer.simulated,
    )
    unaccepted = tuple(outcome for outcome in result.outcomes if not isinstance(outcome, accept))
    if unaccepted:
        raise NotInEffect(result, unaccepted)
    return result


def _outcome(statement: bytes, outcome: platform_pb2.StatementOutcome, *, is_hidden: bool) -> Outcome:
    result = _by_effect(statement, outcome, is_hidden=is_hidden)
    object.__setattr__(result, "diagnostics", read_diagnostics(outcome.diagnostics, outcome.why_diagnostic))
    return result


def _by_effect(statement: bytes, outcome: platform_pb2.StatementOutcome, *, is_hidden: bool) -> Outcome:
    effect, why = Effect(outcome.effect), outcome.why
    if effect is Effect.IN_EFFECT:
        return InEffect(
            statement,
            why,
            before=None if is_hidden else Measure(outcome.before),
            after=None if is_hidden else Measure(outcome.after),
            in_force_at=optional_time(outcome, "in_force_at"),
            supports=None if is_hidden else Measure(outcome.supports),
            nothing_matched=outcome.nothing_matched,
            open_cases=tuple(outcome.open_cases),
            not_opened=outcome.not_opened,
        )
    if effect is Effect.HELD:
        return Held(statement, why)
    if effect is Effect.INERT:
        return Inert(statement, why)
    if effect is Effect.NO_EFFECT:
        return NoEffect(statement, why, stands=outcome.stands or None)
    if effect is Effect.REFUSED:
        return NotWritten(statement, why, room_at=optional_time(outcome, "room_at"))
    # The effect was not stored with a repeated request, or this client does not know it.
    return Outcome(statement, f"{effect} {why}".strip())
