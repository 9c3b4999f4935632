"""What a counter adds to the answer to a check: the rules that are met, and the users of shared identifiers."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from .terms import ActivityKind, IdType, Measure
from .times import optional_time
from .v1 import decision_pb2


@dataclass(frozen=True)
class MetRule:
    """An activity rule of the policy that is met: it needs `lenders` lenders `within` a period, and has `counted`."""

    kind: ActivityKind
    within: timedelta
    lenders: int
    counted: int
    measure: Measure
    until: datetime | None


@dataclass(frozen=True)
class SharedCounts:
    """How many other people have used an identifier, at how many lenders, and how many of them have since defaulted.

    If `capped`, each number means "at least".
    """

    people: int
    lenders: int
    defaulted: int
    capped: bool


@dataclass(frozen=True)
class SharedIdentifier:
    """The other users of a phone, card or device. `review` says whether this member's settings make that a REVIEW.

    `index` is its position in the check's identifiers, and None in a `LastCheck`. `windows` is keyed by 1, 7, 30 and
    180 days. A value of None means fewer than three other people, not zero.
    """

    index: int | None
    id_type: IdType
    review: bool
    windows: Mapping[int, SharedCounts | None] = field(hash=False)


def read_rule(rule: decision_pb2.ActivityAccount) -> MetRule:
    """Converts a rule."""
    return MetRule(
        kind=ActivityKind(rule.kind),
        within=timedelta(microseconds=rule.within.ToMicroseconds()),
        lenders=rule.lenders,
        counted=rule.counted,
        measure=Measure(rule.measure),
        until=optional_time(rule, "until"),
    )


def read_shared(shared: decision_pb2.SharedIdentifier, index: int | None) -> SharedIdentifier:
    """Converts the counts of one identifier."""
    windows = {window.days: _counts(window) for window in shared.windows}
    return SharedIdentifier(index, IdType(shared.id_type), shared.review, windows)


def _counts(window: decision_pb2.SharedWindow) -> SharedCounts | None:
    it = window.counts
    return SharedCounts(it.people, it.lenders, it.defaulted, it.capped) if window.HasField("counts") else None
