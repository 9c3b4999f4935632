"""The status row, through which a follower informs mirrors and standbys. docs/reference/formats.md defines it."""

import hashlib
from dataclasses import dataclass

from .readiness import Readiness
from .terms import DegradedReason

_SUFFIX = "#status"
_MAX_PREFIX = 64 - len(_SUFFIX)


@dataclass(frozen=True)
class FollowerStatus:
    """What the active follower last knew about its node. `readiness` is None if it is unknown.

    `unknown_customers` counts customers under a measure whom the node no longer knows, and `outdated_customers` those
    registered without a pepper in use. The mirror misses their changes until they are added again.
    """

    readiness: Readiness | None = None
    lost_commits: bool = False
    unknown_customers: int = 0
    outdated_customers: int = 0
    is_stopped: bool = False

    @property
    def is_degraded(self) -> bool:
        """Whether the mirror may be wrong, however recent it is."""
        is_node_degraded = self.readiness is not None and not self.readiness.ready
        return is_node_degraded or self.lost_commits or self.unknown_customers > 0 or self.outdated_customers > 0


def status_row_name(follower: str) -> str:
    """The key of a follower's status row."""
    if len(follower) > _MAX_PREFIX:
        return hashlib.sha256(follower.encode()).hexdigest()[:_MAX_PREFIX] + _SUFFIX
    return follower + _SUFFIX


def encode_status(status: FollowerStatus) -> str:
    """The text to store."""
    words: dict[str, object] = {}
    if status.readiness is not None:
        reasons = ",".join(reason.name for reason in status.readiness.reasons)
        words = {"ready": not reasons, f"degraded={reasons}": reasons, "derived": status.readiness.is_derived}
    words |= {
        "lost_commits": status.lost_commits,
        f"unknown_customers={status.unknown_customers}": status.unknown_customers,
        f"outdated_customers={status.outdated_customers}": status.outdated_customers,
        "stopped": status.is_stopped,
    }
    return " ".join(word for word, applies in words.items() if applies)


def decode_status(text: str | None) -> FollowerStatus:
    """Reads the stored text, ignoring words of later versions."""
    words = dict(word.partition("=")[::2] for word in (text or "").split())
    reasons = tuple(_reason(name) for name in words["degraded"].split(",")) if "degraded" in words else ()
    return FollowerStatus(
        readiness=Readiness(reasons, "derived" in words) if reasons or "ready" in words else None,
        lost_commits="lost_commits" in words,
        unknown_customers=int(words.get("unknown_customers", 0)),
        outdated_customers=int(words.get("outdated_customers", 0)),
        is_stopped="stopped" in words,
    )


def _reason(name: str) -> DegradedReason:
    if name.startswith("UNKNOWN_") and name.removeprefix("UNKNOWN_").isdigit():
        return DegradedReason(int(name.removeprefix("UNKNOWN_")))
    return DegradedReason.__members__.get(name, DegradedReason.UNSPECIFIED)
