"""What the node says of customers, and what is new in it."""

from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import datetime

from .mirror import MirrorRow
from .terms import AppliedBecause, EndedBecause, Measure
from .times import from_micros, optional_time
from .v1 import decision_pb2


@dataclass(frozen=True)
class Ending:
    """Why a measure ended. From `EndedBecause.WITHDRAWN` on, you may have something to make good to the borrower."""

    because: EndedBecause
    measure: Measure
    flag: bytes
    since: datetime | None
    at: datetime | None


@dataclass(frozen=True)
class Change:
    """What to enforce for a customer has changed from `before` to `after`.

    `at` is when. `from_snapshot` says that it was found by a comparison with the node's whole state. Then it is not
    known why a measure ended, and `at` is when the comparison began.
    """

    reference: str
    group: str
    before: Measure
    after: Measure
    at: datetime
    because: AppliedBecause = AppliedBecause.UNSPECIFIED
    ended: Ending | None = None
    is_removed: bool = False
    from_snapshot: bool = False

    def row(self) -> MirrorRow:
        """What the mirror has from now on."""
        return MirrorRow(self.reference, self.group, self.after, self.at)


def event_changes(event: decision_pb2.DecisionEvent) -> Iterator[Change]:
    """What an event says of each customer; `before` is not known yet."""
    ended = None
    if event.HasField("ended"):
        ended = Ending(
            because=EndedBecause(event.ended.because),
            measure=Measure(event.ended.measure),
            flag=event.ended.flag,
            since=optional_time(event.ended, "since"),
            at=optional_time(event.ended, "at"),
        )
    at = from_micros(event.at.ToMicroseconds())
    for customer in event.customers:
        yield replace(
            _change(customer, at),
            because=AppliedBecause(event.applied_because),
            ended=ended,
            is_removed=customer.removed,
        )


class Snapshot:
    """The node's whole state, as it comes in."""

    def __init__(self, at: datetime) -> None:
        self._at = at
        self._customers: dict[str, Change] = {}

    def add(self, decision: decision_pb2.SubjectDecision) -> None:
        """Takes the decision on one identifier. Of several messages about a customer, the last one is right."""
        for customer in decision.customers:
            known = self._customers.get(customer.reference)
            change = replace(_change(customer, self._at), from_snapshot=True)
            if decision.apply == customer.apply:
                since = optional_time(decision.own, "since") or self._at
                change = replace(change, at=since, because=AppliedBecause(decision.applied_because))
            elif known is not None and known.after == change.after:
                # Another of his identifiers has the measure.
                change = replace(change, at=known.at, because=known.because)
            self._customers[customer.reference] = change

    def missing(self, mirror: Iterable[str]) -> list[str]:
        """Whom only the mirror has."""
        return [reference for reference in mirror if reference not in self._customers]

    def compared_with(self, mirror: Iterable[MirrorRow], removed: Container[str]) -> Iterator[Change]:
        """All customers of the state, then those whom only the mirror has: their measure has ended."""
        yield from self._customers.values()
        for row in mirror:
            if row.reference not in self._customers:
                ended = Change(row.reference, row.group, row.measure, Measure.NONE, self._at, from_snapshot=True)
                yield replace(ended, is_removed=row.reference in removed)


def _change(customer: decision_pb2.CustomerDecision, at: datetime) -> Change:
    after = Measure.NONE if customer.removed else Measure(customer.apply)
    return Change(customer.reference, customer.group, Measure.NONE, after, at)
