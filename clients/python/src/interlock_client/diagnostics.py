"""The codes behind the sentence of an outcome."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ._messages import enum_values
from .v1 import diagnostic_pb2

_CODES = {number: name for name, number in enum_values("interlock.v1.DiagnosticCode").items()}


@dataclass(frozen=True)
class Diagnostic:
    """One warning, or the cause of a refusal. proto/interlock/v1/diagnostic.proto documents each `code`, such as
    LOAN_SUPERSEDED, and its `args`. A code that only a newer node knows is named by its number, such as UNKNOWN_999.
    """

    code: str
    args: Mapping[str, str] = field(hash=False)


def read_diagnostics(
    messages: Sequence[diagnostic_pb2.Diagnostic], first: diagnostic_pb2.Diagnostic | None = None
) -> tuple[Diagnostic, ...]:
    """All diagnostics of an outcome or a notice. A node of 0.6.0 sends only the first."""
    if not messages and first is not None and first.code:
        messages = [first]
    return tuple(Diagnostic(_CODES.get(it.code, f"UNKNOWN_{it.code}"), dict(it.args)) for it in messages)
