"""A stream of decisions from the client's preferred node."""

import threading
import time
from typing import Any

import grpc

from .errors import InterlockError, Unavailable, from_rpc, is_node_failure
from .failover import AVOID_DEGRADED_STREAM, Ranking, is_locally_degraded
from .v1 import platform_pb2

# For how many seconds a stream may be silent: three of the node's heartbeats.
MAX_SILENCE = 15.0
# The same while the node reads a snapshot or a backlog, which have no heartbeats.
MAX_SCAN_SILENCE = 600.0


class Liveness:
    """Decides when a silent stream is given up. A follower keeps it from one stream to the next."""

    def __init__(self) -> None:
        self._has_snapshot = False
        self._cursors = 0
        self._backlog_factor = 1

    @property
    def limit(self) -> float:
        """How many seconds the next message may take."""
        if self._cursors == 0 and self._has_snapshot:
            return MAX_SCAN_SILENCE
        if self._is_in_backlog:
            return min(MAX_SILENCE * self._backlog_factor, MAX_SCAN_SILENCE)
        return MAX_SILENCE

    def on_connect(self, request: platform_pb2.WatchDecisionsRequest) -> None:
        """A stream has been opened."""
        self._has_snapshot = not request.cursor
        self._cursors = 0

    def on_message(self, message: platform_pb2.WatchDecisionsResponse) -> None:
        """A message has arrived."""
        if message.cursor:
            self._cursors += 1
        if self._cursors > 1:
            self._backlog_factor = 1

    def on_silence(self) -> None:
        """The next stream has the same backlog, so with the same limit it might never get through."""
        if self._is_in_backlog and self.limit < MAX_SCAN_SILENCE:
            self._backlog_factor *= 2

    @property
    def _is_in_backlog(self) -> bool:
        """After its first heartbeat, the node may be skipping entries that concern no customer."""
        return self._cursors == 1


class Watch:
    """Reads `call`, which runs on `node`. If that node fails or is degraded, the next watch goes to another."""

    def __init__(self, call: Any, ranking: Ranking, node: int, liveness: Liveness) -> None:
        self._call = call
        self._ranking = ranking
        self._node = node
        self._closed = threading.Event()
        self._liveness = liveness
        # The time that the reader spends on a message does not count as silence.
        self._waiting_since: float | None = None
        self._is_silent = False
        self.should_move = False
        threading.Thread(target=self._expect_heartbeats, name="interlock-heartbeats", daemon=True).start()

    def next(self) -> platform_pb2.WatchDecisionsResponse:
        """Waits for a message. Afterwards, `should_move` says whether a new watch would get a better node."""
        self._waiting_since = time.monotonic()
        error: InterlockError
        try:
            message: platform_pb2.WatchDecisionsResponse = next(self._call)
        except StopIteration:
            error = Unavailable("the node has ended the stream", code=grpc.StatusCode.UNAVAILABLE)
        except grpc.RpcError as failure:
            error = from_rpc(failure)
        else:
            self._waiting_since = None
            self._liveness.on_message(message)
            if is_locally_degraded(message.caught_up.readiness):
                self.should_move = self._ranking.leave_degraded(self._node, AVOID_DEGRADED_STREAM)
            return message
        if self._is_silent:
            why = f"the node has sent nothing for {self._liveness.limit:g} s"
            error = Unavailable(why, code=grpc.StatusCode.DEADLINE_EXCEEDED)
            self._liveness.on_silence()
        if is_node_failure(error) and not self._closed.is_set():
            self._ranking.demote(self._node)
        self.close()
        raise error

    def close(self) -> None:
        """Ends the stream, from any thread."""
        self._closed.set()
        self._call.cancel()

    def _expect_heartbeats(self) -> None:
        while not self._closed.wait(MAX_SILENCE / 15):
            since = self._waiting_since
            if since is not None and time.monotonic() - since > self._liveness.limit:
                self._is_silent = True
                self._call.cancel()
