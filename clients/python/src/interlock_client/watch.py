"""A stream of decisions from the client's preferred node."""

from __future__ import annotations

import threading
import time
from typing import Any

import grpc

from .errors import InterlockError, Unavailable, from_rpc, is_node_failure
from .failover import AVOID_DEGRADED_STREAM, Ranking, is_locally_degraded
from .v1 import platform_pb2

# With several nodes, for how many seconds a stream may be silent: three of the node's heartbeats.
MAX_SILENCE = 15.0


class Watch:
    """Reads `call`, which runs on `node`. If that node fails or is degraded, the next watch goes to another."""

    def __init__(self, call: Any, ranking: Ranking, node: int) -> None:
        self._call = call
        self._ranking = ranking
        self._node = node
        self._closed = threading.Event()
        # Heartbeats begin with the first cursor: a node may be silent for long while it reads its state.
        self._has_cursor = False
        self._waiting_since: float | None = None
        self._is_silent = False
        self.should_move = False
        if ranking.count > 1:
            threading.Thread(target=self._expect_heartbeats, name="interlock-heartbeats", daemon=True).start()

    def next(self) -> platform_pb2.WatchDecisionsResponse:
        """Waits for a message. Afterwards, `should_move` says whether a new watch would get a better node."""
        self._waiting_since = time.monotonic() if self._has_cursor else None
        error: InterlockError
        try:
            message: platform_pb2.WatchDecisionsResponse = next(self._call)
        except StopIteration:
            error = Unavailable("the node has ended the stream", code=grpc.StatusCode.UNAVAILABLE)
        except grpc.RpcError as failure:
            error = from_rpc(failure)
        else:
            self._waiting_since, self._has_cursor = None, self._has_cursor or bool(message.cursor)
            if is_locally_degraded(message.caught_up.readiness):
                self.should_move = self._ranking.leave_degraded(self._node, AVOID_DEGRADED_STREAM)
            return message
        if self._is_silent:
            error = Unavailable(f"no heartbeat for {MAX_SILENCE:g} s", code=grpc.StatusCode.DEADLINE_EXCEEDED)
        if is_node_failure(error) and not self._closed.is_set():
            self._ranking.demote(self._node)
        raise error

    def close(self) -> None:
        """Ends the stream, from any thread."""
        self._closed.set()
        self._call.cancel()

    def _expect_heartbeats(self) -> None:
        while not self._closed.wait(MAX_SILENCE / 15):
            since = self._waiting_since
            if since is not None and time.monotonic() - since > MAX_SILENCE:
                self._is_silent = True
                self._call.cancel()
