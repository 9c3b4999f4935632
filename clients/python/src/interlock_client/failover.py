"""Which of a member's nodes gets a call. Nothing here blocks: the clients do the waiting."""

import math
import threading
import time
from collections.abc import Callable, Container
from typing import Any, NamedTuple

import grpc

from . import methods
from .errors import InterlockError, Unavailable, is_node_failure
from .retry import Backoff
from .terms import DegradedReason
from .v1 import decision_pb2

# All times are in seconds. A standby needs 250 ms to answer an application check without its leader.
_HEDGE_AFTER = 0.3
# The most of a short deadline that one silent node may use up.
_HEDGE_SHARE = 0.4
# For how long a degraded node is not left for one that failed, or that was degraded too.
_AVOID_FAILED = 30.0
_AVOID_DEGRADED = 5.0
AVOID_DEGRADED_STREAM = 30.0

# Cheap and safe enough to run on several nodes at once. Their answers have a `freshness`.
_HEDGED = (methods.LOOKUP, methods.EXPLAIN, methods.CHECK_APPLICATION, methods.CHECK_DRAWDOWN)
_LOCAL_REASONS = frozenset(
    {
        DegradedReason.NO_DATABASE,
        DegradedReason.REPLICATION_LAG,
        DegradedReason.DIVERGED,
        DegradedReason.CONFIGURATION,
        DegradedReason.DISK,
        DegradedReason.MISSING_PEPPER,
    }
)


def is_locally_degraded(readiness: decision_pb2.Readiness) -> bool:
    """Whether a node is degraded for a reason that the member's other nodes may not share."""
    return not _LOCAL_REASONS.isdisjoint(readiness.reasons)


class Ranking:
    """The order in which to try the nodes. A node is named by its position in the list of targets."""

    def __init__(self, count: int) -> None:
        self.count = count
        self._lock = threading.Lock()
        self._order = list(range(count))
        self._avoid_until = [-math.inf] * count

    def best(self, busy: Container[int] = ()) -> int:
        """The most preferred node that is not busy. There must be one."""
        with self._lock:
            return next(node for node in self._order if node not in busy)

    def demote(self, node: int) -> None:
        """Makes a node the last choice."""
        with self._lock:
            self._order.sort(key=lambda other: other == node)
            self._avoid_until[node] = time.monotonic() + _AVOID_FAILED

    def on_error(self, node: int, error: InterlockError) -> None:
        """Demotes a node if the error is its own failure."""
        if is_node_failure(error):
            self.demote(node)

    def leave_degraded(self, node: int, avoid_for: float) -> bool:
        """Prefers another node to a degraded one. Returns False if all were degraded or failed lately."""
        with self._lock:
            now = time.monotonic()
            self._avoid_until[node] = max(self._avoid_until[node], now + avoid_for)
            better = next((other for other in self._order if self._avoid_until[other] <= now), None)
            self._order.sort(key=lambda other: other != better)
            return better is not None


class Attempt(NamedTuple):
    """A call in progress at one node: a future of either `asyncio` or `concurrent.futures`, and what abandons it."""

    future: Any
    abandon: Callable[[], object]


class Failover:
    """One call through several nodes. `start` gets a node and the seconds that are left.

    Cheap calls are hedged: if a node is slow, the next is asked too. Any other call runs on one node at a time, and
    gRPC's pings end it if that node freezes. Every call of this client is safe to repeat.
    """

    def __init__(
        self, ranking: Ranking, method: methods.Method[Any], seconds: float, start: Callable[[int, float], Attempt]
    ) -> None:
        self._ranking = ranking
        self._start = start
        self._is_hedged = method in _HEDGED
        self._delay = min(_HEDGE_AFTER, seconds * _HEDGE_SHARE) if self._is_hedged else math.inf
        self._start_at = time.monotonic()
        self._end = self._start_at + seconds
        # In the order in which they started.
        self._running: dict[int, Attempt] = {}
        self._failures = 0
        self._backoff = Backoff(0.025, 0.25)
        self._error = Unavailable(f"no answer within {seconds:.3f} s", code=grpc.StatusCode.DEADLINE_EXCEEDED)
        self.answer: Any = None

    @property
    def futures(self) -> list[Any]:
        """The attempts to wait for."""
        return [attempt.future for attempt in self._running.values()]

    def advance(self) -> float | None:
        """Returns how long to wait for one of the `futures`, or None once `answer` is final. Raises the failure."""
        for node in [node for node, attempt in self._running.items() if attempt.future.done()]:
            if node in self._running and self._finish(node):
                return None
        now = time.monotonic()
        if now >= self._end:
            self._demote(list(self._running))
            if self.answer is None:
                raise self._error
            return None
        if len(self._running) == self._ranking.count:
            return self._end - now
        if now >= self._start_at:
            node = self._ranking.best(self._running)
            self._running[node] = self._start(node, self._end - now)
            self._start_at = now + self._delay
        return min(self._start_at, self._end) - now

    def close(self) -> None:
        """Abandons the attempts that are still running."""
        running, self._running = self._running, {}
        for attempt in running.values():
            attempt.abandon()

    def _finish(self, node: int) -> bool:
        """Takes the outcome of an attempt, and returns whether the call is over."""
        slower = list(self._running)[: list(self._running).index(node)]
        has_fallback = self.answer is not None
        try:
            answer = self._running.pop(node).future.result()
        except InterlockError as error:
            if isinstance(error, Unavailable) and is_node_failure(error):
                self._fail(node, error)
                return has_fallback
            self._demote(slower)
            if has_fallback:
                return True
            raise
        self._demote(slower)
        self.answer = answer
        is_degraded = self._is_hedged and is_locally_degraded(answer.freshness.readiness)
        if not (is_degraded and self._ranking.leave_degraded(node, _AVOID_DEGRADED)) or has_fallback:
            return True
        # One other node gets a short time to do better.
        self.close()
        self._start_at = time.monotonic()
        self._end = min(self._end, self._start_at + self._delay)
        return False

    def _fail(self, node: int, error: Unavailable) -> None:
        self._ranking.demote(node)
        self._failures += 1
        self._start_at = time.monotonic() + (self._backoff.next() if self._failures >= self._ranking.count else 0)
        # A node's own reason says more than a lost connection.
        if error.reason or not self._error.reason:
            self._error = error

    def _demote(self, nodes: list[int]) -> None:
        for node in reversed(nodes):
            self._ranking.demote(node)
