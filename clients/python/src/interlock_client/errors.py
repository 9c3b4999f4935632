"""What a call can fail with."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

import grpc
from google.rpc import error_details_pb2, status_pb2  # type: ignore[import-untyped]

# These modules import this one.
lazy from .loans import ListOutcome, LoanOutcome
lazy from .writing import Outcome, Written

# The node, or one of the caller's own limits there, has no room for the call now.
_BUSY = frozenset({"OVERLOADED", "TOO_MANY_CALLS", "TOO_MANY_STREAMS", "TOO_MANY_CONNECTIONS"})
# A connection that breaks shows as one of the last three, depending on what broke first.
_LOST = frozenset(
    {
        grpc.StatusCode.UNAVAILABLE,
        grpc.StatusCode.DEADLINE_EXCEEDED,
        grpc.StatusCode.CANCELLED,
    }
)
# What gRPC says with other codes when a connection breaks at a bad moment, or a proxy cuts or replaces the response.
_BROKEN = (
    "RST_STREAM",
    "Stream removed",
    "Internal error from Core",
    "No status received",
    "Received http2 header with status: 5",
)
CODES = {code.value[0]: code for code in grpc.StatusCode}


@dataclass(frozen=True)
class FieldError:
    """A field of the request that is wrong, such as `flags[0].confidence`."""

    field: str
    problem: str


class InterlockError(Exception):
    """The node refused a call, or did not answer it.

    `reason` is the stable name from docs/reference/errors.md; it is empty where the node gave none.
    `retry_after` is the time in seconds after which the node wants to see the request again.
    """

    def __init__(
        self,
        message: str,
        *,
        code: grpc.StatusCode = grpc.StatusCode.UNKNOWN,
        reason: str = "",
        fields: tuple[FieldError, ...] = (),
        retry_after: float | None = None,
    ) -> None:
        super().__init__(message)
        self.message = message
        self.code = code
        self.reason = reason
        self.fields = fields
        self.retry_after = retry_after

    @property
    def is_counter_failure(self) -> bool:
        """Whether the node works, but cannot use the counter. The client neither retries nor leaves the node."""
        return self.reason.startswith("COUNTER_")

    def __str__(self) -> str:
        return f"{self.message} [{self.reason or self.code.name}]"


class Refused(InterlockError):
    """The node refused the request. The same request is refused again, unless something else changes."""


class Unavailable(InterlockError):
    """The node cannot be reached, was too slow, or is too busy. Nobody knows whether a write was made: make the same
    call again with this `idempotency_key`. Loan reports need none.
    """

    idempotency_key: str = ""


class NotInEffect(InterlockError):
    """The node accepted a write, and some of its statements do not count now.

    `written` is the whole answer, `outcomes` are those that the caller has not said it accepts.
    """

    def __init__(self, written: Written, outcomes: tuple[Outcome, ...]) -> None:
        first = outcomes[0]
        others = f", and {len(outcomes) - 1} more" if len(outcomes) > 1 else ""
        super().__init__(
            f"statement {written.outcomes.index(first)} is not in effect: {first}{others}",
            code=grpc.StatusCode.OK,
            reason=first.effect.name,
        )
        self.written = written
        self.outcomes = outcomes


class LoansNotApplied(InterlockError):
    """Some loan reports were refused, are held or are not in effect. The others were processed.

    `outcomes` has the outcome of every report, and `failed` those that the caller did not allow. If the reports were
    a complete list, it is finished all the same, and `list_outcome` is its outcome.
    """

    def __init__(
        self, outcomes: list[LoanOutcome], failed: list[LoanOutcome], list_outcome: ListOutcome | None = None
    ) -> None:
        first = failed[0]
        # Not the loan number: it may have been refused for containing an identifier.
        super().__init__(
            f"{len(failed)} of {len(outcomes)} loan reports not applied; report {outcomes.index(first)} is {first}",
            code=grpc.StatusCode.OK,
            reason=first.result.name,
        )
        self.outcomes = outcomes
        self.failed = failed
        self.list_outcome = list_outcome


class ListNotFinished(InterlockError):
    """The node has processed the reports of a complete list, but has not accepted the list as complete. It has made no
    loan absent and has ended none. `list_outcome` says why, and has the outcome of every report.
    """

    def __init__(self, list_outcome: ListOutcome) -> None:
        super().__init__(
            f"the list {list_outcome.name!r} is not finished: {list_outcome.why}",
            code=grpc.StatusCode.OK,
            reason="LIST_NOT_FINISHED",
        )
        self.list_outcome = list_outcome


class StaleMirror(InterlockError):
    """The mirror is older than the caller allows. `age` is in seconds; None: it has never been complete."""

    def __init__(self, message: str, age: float | None) -> None:
        super().__init__(message, reason="STALE_MIRROR", code=grpc.StatusCode.UNAVAILABLE)
        self.age = age


def refusal(
    code: grpc.StatusCode,
    message: str,
    reason: str = "",
    fields: tuple[FieldError, ...] = (),
    retry_after: float | None = None,
) -> Refused | Unavailable:
    """The exception for a status."""
    is_broken = not reason and any(words in message for words in _BROKEN)
    kind = Unavailable if code in _LOST or reason in _BUSY or is_broken else Refused
    return kind(message, code=code, reason=reason, fields=fields, retry_after=retry_after)


def is_node_failure(error: InterlockError) -> bool:
    """Whether to try another node at once. A busy node asks the caller to wait instead."""
    return isinstance(error, Unavailable) and error.reason not in _BUSY and not error.is_counter_failure


def from_rpc(error: Any, method: str = "this call") -> Refused | Unavailable:
    """The exception for an error of gRPC, with the details that the node sent."""
    if error.code() is grpc.StatusCode.UNIMPLEMENTED:
        return Refused(f"the node does not support {method}: upgrade it", code=error.code())
    reason, fields, retry_after = "", [], None
    for detail in _details(error.trailing_metadata() or ()):
        if detail.Is(error_details_pb2.ErrorInfo.DESCRIPTOR):
            info = error_details_pb2.ErrorInfo()
            detail.Unpack(info)
            reason = info.reason if info.domain == "interlock" else reason
        elif detail.Is(error_details_pb2.BadRequest.DESCRIPTOR):
            request = error_details_pb2.BadRequest()
            detail.Unpack(request)
            fields = [FieldError(wrong.field, wrong.description) for wrong in request.field_violations]
        elif detail.Is(error_details_pb2.RetryInfo.DESCRIPTOR):
            retry = error_details_pb2.RetryInfo()
            detail.Unpack(retry)
            retry_after = retry.retry_delay.ToMicroseconds() / 1e6
    return refusal(error.code(), error.details() or error.code().name, reason, tuple(fields), retry_after)


def _details(metadata: Iterable[tuple[str, str | bytes]]) -> Iterable[Any]:
    for key, value in metadata:
        if key == "grpc-status-details-bin" and isinstance(value, bytes):
            return list(status_pb2.Status.FromString(value).details)
    return ()
