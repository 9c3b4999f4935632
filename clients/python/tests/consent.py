"""The consent and the notice that a real node requires."""

from typing import Any

from interlock_client import Flag, Measure, Reason, Severity, Subject

CONSENT: dict[str, Any] = {"purpose": "test", "consent": "K-1"}


def severe_flag(subject: Subject, case_ref: str = "") -> Flag:
    """A flag with a notice. One reduces the limit, and those of two lenders lock."""
    return Flag(subject, Reason.OVERDUE, Severity.CRITICAL, 100, Measure.LOCK, case_ref=case_ref, notice_ref="N-1")
