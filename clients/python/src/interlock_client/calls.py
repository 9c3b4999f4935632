"""What both clients have in common: how they make calls. They differ only in whether the answers are awaited."""

import logging
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from . import methods
from .errors import InterlockError, Unavailable
from .terms import Measure
from .v1 import activity_pb2, platform_pb2

LOG = logging.getLogger("interlock_client")


# The share of an application check's deadline that is reserved for the look-up that may replace it.
_LOOKUP_SHARE = 0.25
# Refusals of a valid write by a node that still answers look-ups.
_CANNOT_RECORD = frozenset({"DISK_FULL", "TOO_MANY_ACTIVITIES"})

type Write = (
    platform_pb2.RaiseFlagsRequest
    | platform_pb2.WithdrawRequest
    | platform_pb2.RaiseCureRequest
    | platform_pb2.OpenDisputeRequest
    | platform_pb2.ResolveDisputeRequest
    | activity_pb2.RecordActivityRequest
    | activity_pb2.CloseActivityRequest
    | activity_pb2.DisputeActivityRequest
)

# Yields requests with their deadlines in seconds. It is sent each response, or thrown the error of its call.
type CallSequence[Request, Response, Answer] = Generator[tuple[Request, float], Response, Answer]


@dataclass(frozen=True)
class Fallback:
    """Why the node did not answer, or did not record an application."""

    reason: str
    message: str


@dataclass(frozen=True)
class Substitute[Answer]:
    """A look-up that replaces a failed question. `read` also gets the mildest measure to answer, and the cause."""

    request: platform_pb2.LookupRequest
    read: Callable[[platform_pb2.LookupResponse, Measure, Fallback], Answer]


@dataclass(frozen=True)
class Question[Answer]:
    """Asks what to enforce. `read` makes the answer out of the node's, and `fall_back` out of the caller's measure."""

    method: methods.Method[Any]
    request: Any
    read: Callable[[Any], Answer]
    fall_back: Callable[[Measure, Fallback], Answer]
    substitute: Substitute[Answer] | None = None

    def reserve(self, deadline: float) -> float:
        """How many seconds of the deadline to keep for the substitute."""
        return 0.0 if self.substitute is None else deadline * _LOOKUP_SHARE

    def instead(self, error: InterlockError, measure: Measure | None) -> Question[Answer] | None:
        """The question to ask after this one has failed, if any."""
        substitute = self.substitute
        if substitute is None or not (isinstance(error, Unavailable) or error.reason in _CANNOT_RECORD):
            return None

        # A look-up does not see other lenders' applications and loans, so its NONE is not enough by default.
        at_least = Measure.REVIEW if measure is None else measure

        def read(answer: platform_pb2.LookupResponse) -> Answer:
            return substitute.read(answer, at_least, _fallback(error))

        return Question(methods.LOOKUP, substitute.request, read, self.fall_back)

    def unanswered(self, error: InterlockError, measure: Measure | None) -> Answer:
        """The answer if the node gives none. Raises a refusal, and any error if the caller has chosen no measure."""
        if measure is None or not isinstance(error, Unavailable):
            raise error
        return self.fall_back(measure, _fallback(error))


def log_warnings(method: methods.Method[Any], headers: Iterable[tuple[str, Any]] | None) -> None:
    """Logs the node's warning about a call, such as that it missed some of a borrower's tags."""
    for name, value in headers or ():
        if name == "interlock-warning":
            LOG.warning("%s: %s", method.path, value)


def _fallback(error: InterlockError) -> Fallback:
    return Fallback(error.reason or error.code.name, error.message)


class Calls(ABC):
    """Makes calls to the node."""

    _write_deadline: float

    @abstractmethod
    def _answer(self, question: Question[Any], deadline: float | None, on_unavailable: Measure | None) -> Any:
        """Asks until there is an answer or a refusal, or the time of a look-up is over."""

    @abstractmethod
    def _write(
        self, method: methods.Method[Any], request: Write, read: Callable[[Any], Any], deadline: float | None
    ) -> Any:
        """Sends a write until it is answered or refused, or the time of a write is over."""

    @abstractmethod
    def _call_each(
        self, method: methods.Method[Any], requests: Sequence[Any], read: Callable[[Any], Any], deadline: float | None
    ) -> Any:
        """Sends idempotent requests in order, with retries, and passes the list of responses to `read`."""

    @abstractmethod
    def _call_pages(
        self,
        method: methods.Method[Any],
        request: Any,
        advance: Callable[[Any], bool],
        read: Callable[[Any], Any],
        deadline: float | None,
    ) -> Any:
        """Passes all pages to `read`. `advance` moves the request past a page and returns whether another follows."""

    @abstractmethod
    def _call_sequence(self, method: methods.Method[Any], sequence: CallSequence[Any, Any, Any]) -> Any:
        """Sends the idempotent requests of a sequence, with retries, and returns its result."""

    @abstractmethod
    def _export(self, method: methods.Method[Any], request: Any, read: Callable[[Any], Any], deadline: float) -> Any:
        """Passes all parts of a stream to `read`. Only its start is retried, because the node logs what it sends."""
