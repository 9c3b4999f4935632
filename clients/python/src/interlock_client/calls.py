"""What both clients have in common: how they make calls. They differ only in whether the answers are awaited."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Callable, Generic, TypeVar, Union

from . import methods
from .errors import Unavailable
from .terms import Measure
from .v1 import activity_pb2, platform_pb2

Answer = TypeVar("Answer")

Write = Union[
    platform_pb2.RaiseFlagsRequest,
    platform_pb2.WithdrawRequest,
    platform_pb2.RaiseCureRequest,
    platform_pb2.OpenDisputeRequest,
    platform_pb2.ResolveDisputeRequest,
    activity_pb2.RecordActivityRequest,
    activity_pb2.CloseActivityRequest,
    activity_pb2.DisputeActivityRequest,
]


@dataclass(frozen=True)
class Fallback:
    """Why an answer is not the node's, but the measure that the caller chose for that case."""

    reason: str
    message: str


@dataclass(frozen=True)
class Question(Generic[Answer]):
    """Asks what to enforce. `read` makes the answer out of the node's, and `fall_back` out of the caller's measure."""

    method: methods.Method[Any]
    request: Any
    read: Callable[[Any], Answer]
    fall_back: Callable[[Measure, Fallback], Answer]

    def unanswered(self, error: Unavailable, measure: Measure | None) -> Answer:
        """The answer if the node gives none. Raises the error if the caller has chosen no measure."""
        if measure is None:
            raise error
        return self.fall_back(measure, Fallback(error.reason or error.code.name, error.message))


class Calls(ABC):
    """Makes calls to the node."""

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
