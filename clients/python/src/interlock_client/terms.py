"""The vocabularies of the API, with the numbers of `proto/interlock/v1`."""

from enum import IntEnum
from typing import Any


class Term(IntEnum):
    """A word of a vocabulary. A newer node may know more words: such a one is named by its number."""

    @classmethod
    def _missing_(cls, value: object) -> Any:
        if not isinstance(value, int):
            return None
        member = int.__new__(cls, value)
        member._name_ = f"UNKNOWN_{value}"
        member._value_ = value
        return cls._value2member_map_.setdefault(value, member)

    def __str__(self) -> str:
        return self.name


def number(term: Term) -> Any:
    """The number of a word, for a field of a message. The messages' own types have other classes for them."""
    return int(term)


class Measure(Term):
    """What a member does about a borrower; a greater number is graver."""

    NONE = 0
    OBSERVE = 1
    REVIEW = 2
    REDUCE_LIMIT = 3
    ZERO_LIMIT = 4
    FREEZE = 5
    LOCK = 6
    CLOSE = 7

    @classmethod
    def parse(cls, name: str) -> Measure:
        """The measure with a stored `name`. Unlike `Measure[name]`, it also reads those of a newer node."""
        return cls(int(name.removeprefix("UNKNOWN_"))) if name.startswith("UNKNOWN_") else cls[name]


class Reason(Term):
    """Why a flag was raised."""

    UNSPECIFIED = 0
    OVERDUE = 1
    MULTI_PLATFORM_BORROWING = 2
    ABNORMAL_OPERATION = 3
    FRAUD_SUSPECTED = 4
    IDENTITY_STALE = 5
    INCOME_INSUFFICIENT = 6
    POLICY_CHANGE = 7
    SYSTEM_FAULT = 8
    OTHER = 9
    IDENTITY_THEFT_VICTIM = 10


class Severity(Term):
    """How grave a flag is within its reason."""

    UNSPECIFIED = 0
    LOW = 1
    MEDIUM = 2
    HIGH = 3
    CRITICAL = 4


class IdType(Term):
    """What kind of identifier it is."""

    UNSPECIFIED = 0
    ID_NUMBER = 1
    PHONE = 2
    BANK_CARD = 3
    DEVICE = 4
    PASSPORT = 5
    TRAVEL_PERMIT = 6
    RESIDENCE_PERMIT = 7


class WithdrawCause(Term):
    """Why a flag or a cure was taken back."""

    UNSPECIFIED = 0
    ERROR = 1
    REPAID = 2
    DISPUTE_UPHELD = 3
    SYSTEM_FAULT = 4
    EXPIRED_EARLY = 5
    OTHER = 6


class CureKind(Term):
    """What got better."""

    UNSPECIFIED = 0
    REPAID = 1
    IDENTITY_VERIFIED = 2
    INCOME_VERIFIED = 3
    OTHER = 4


class DisputeGround(Term):
    """What the borrower says is wrong."""

    UNSPECIFIED = 0
    NOT_MINE = 1
    REPAID = 2
    WRONG_DETAILS = 3
    OTHER = 4


class DisputeOutcome(Term):
    """How an issuer answered a dispute."""

    UNSPECIFIED = 0
    UPHELD = 1
    REJECTED = 2
    CORRECTED = 3


class ActivityKind(Term):
    """What a borrower did: applied for credit, or got it."""

    UNSPECIFIED = 0
    APPLIED = 1
    GRANTED = 2


class Effect(Term):
    """What became of a statement."""

    UNSPECIFIED = 0
    IN_EFFECT = 1
    HELD = 2
    INERT = 3
    NO_EFFECT = 4
    REFUSED = 5


class OverQuota(Term):
    """What becomes of flags for which the member's quota has no room."""

    UNSPECIFIED = 0
    HOLD = 1
    REFUSE = 2


class AppliedBecause(Term):
    """Why a measure is the one that is applied."""

    UNSPECIFIED = 0
    DECIDED = 1
    CONFIRMED = 2
    WAITS = 3
    REFUSED = 4
    EXEMPTED = 5
    OVERRIDDEN = 6
    SIMULATED = 7
    GROUP = 8


class EndedBecause(Term):
    """Why a measure ended."""

    UNSPECIFIED = 0
    RAN_OUT = 1
    REPLACED = 2
    CURED = 3
    REPAID = 4
    WITHDRAWN = 5
    DISPUTED = 6
    UNANSWERED = 7
    RECALLED = 8
    MISTAKE = 9
    UPHELD = 10


class ClockState(Term):
    """Whether the node can rely on its clock."""

    UNSPECIFIED = 0
    GOOD = 1
    UNCERTAIN = 2
    WRONG = 3


class DegradedReason(Term):
    """Why a node's answers cannot be relied on."""

    UNSPECIFIED = 0
    BEHIND = 1
    ISOLATED = 2
    CLOCK = 3
    DISK = 4
    MISSING_PEPPER = 5
    MISSING_CONTENT = 6
    UNREADABLE_CHARTER = 7
    REMOVED = 8
    NO_DATABASE = 9
    REPLICATION_LAG = 10
    NO_LEADER = 11
    DIVERGED = 12
    CONFIGURATION = 13
    DATA_LOSS = 14


class Standing(Term):
    """Whether a flag counts, or why it does not."""

    UNSPECIFIED = 0
    COUNTS = 1
    NOT_YET = 2
    EXPIRED = 3
    TAKEN_BACK = 4
    REPLACED = 5
    SETTLED = 6
    ECHO = 7
    HELD = 8
    REASON_UNNAMED = 9
    NOT_PROPAGATED = 10


class LoanStatus(Term):
    """The status of a loan."""

    UNSPECIFIED = 0
    CURRENT = 1
    OVERDUE = 2
    SETTLED = 3
    WRITTEN_OFF = 4
    SOLD = 5
    REPORTED_IN_ERROR = 6


class LoanResult(Term):
    """What happened to a loan report."""

    UNSPECIFIED = 0
    APPLIED = 1
    UNCHANGED = 2
    SUPERSEDED = 3
    HELD = 4
    NOT_IN_EFFECT = 5
    REFUSED = 6


class DerivedKind(Term):
    """The kind of a statement derived from a loan report."""

    UNSPECIFIED = 0
    FLAG = 1
    CURE = 2
    ACTIVITY = 3
    WITHDRAWAL = 4
