"""Whether a node's answers can be relied on: its readiness verdict and its alarm for lost commits."""

from dataclasses import dataclass
from datetime import datetime

from .terms import DegradedReason
from .times import from_micros, optional_time
from .v1 import decision_pb2, operator_pb2


@dataclass(frozen=True)
class Readiness:
    """A node's verdict. A degraded node still answers, but may miss a measure or report one that has ended.

    A verdict `is_derived` if a follower inferred it: a rebuilt node sends none while it catches up.
    """

    reasons: tuple[DegradedReason, ...] = ()
    is_derived: bool = False

    @property
    def ready(self) -> bool:
        """Whether there is no reason to doubt the node's answers."""
        return not self.reasons

    def __bool__(self) -> bool:
        return self.ready

    def __str__(self) -> str:
        return "ready" if self.ready else f"degraded ({', '.join(reason.name for reason in self.reasons)})"


@dataclass(frozen=True)
class Loss:
    """Commits that the node's store has lost, for example in a restore.

    They were made between `since` (None if unknown) and `until`. `kinds` names the affected data, such as `CUSTOMERS`
    and `MANUAL_ACTIONS`.
    """

    found_at: datetime
    since: datetime | None
    until: datetime
    kinds: tuple[str, ...]

    def __str__(self) -> str:
        since = f" after {self.since.isoformat(timespec='seconds')} and" if self.since else ""
        kinds = f" ({', '.join(self.kinds)})" if self.kinds else ""
        return f"the node has lost commits made{since} up to {self.until.isoformat(timespec='seconds')}{kinds}"


def read_readiness(verdict: decision_pb2.Readiness) -> Readiness:
    """Converts a verdict that the node sent."""
    reasons = tuple(DegradedReason(reason) for reason in verdict.reasons)
    return Readiness(reasons if reasons or verdict.ready else (DegradedReason.UNSPECIFIED,))


def read_loss(loss: operator_pb2.Loss) -> Loss:
    """Converts an alarm that the node sent."""
    found_at = from_micros(loss.found_at.ToMicroseconds())
    until = optional_time(loss, "committed_at") or found_at
    return Loss(found_at, optional_time(loss, "since"), until, tuple(loss.kinds))
