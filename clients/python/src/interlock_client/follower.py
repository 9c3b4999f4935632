"""Follows the decisions on the platform's own customers."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Iterable
from contextlib import closing
from dataclasses import replace
from datetime import datetime, timezone
from enum import Enum
from types import TracebackType
from typing import Any, Callable

import grpc

from . import methods
from .changes import Change, Snapshot, event_changes
from .client import Client
from .database import Tables
from .errors import InterlockError, Refused, Unavailable, from_rpc
from .follower_store import FollowerStore, Overtaken
from .mirror import MirrorRow
from .retry import Backoff
from .terms import Measure
from .times import from_micros, to_micros
from .v1 import platform_pb2

LOG = logging.getLogger("interlock_client")

# The node's data are not those that the cursor is of.
_LOST_PLACE = frozenset({"BAD_CURSOR", "CURSOR_OF_OTHER_STORE", "CURSOR_IN_FUTURE"})
_APPLIED = 20
# A message for which the follower had to wait so many seconds has just come: none waits before it.
_WAITED = 0.05


class State(Enum):
    """What a follower does."""

    STARTING = "starting"
    FOLLOWING = "following"
    STANDBY = "standby"
    RETRYING = "retrying"
    STOPPED = "stopped"


class Follower:
    """Tells `handler` each change of what to enforce for a customer, and keeps the mirror.

    `connect` makes a connection to your database with any DB-API 2 driver. The handler gets that connection and the
    change. What it writes there is committed together with the mirror and the follower's place, so each change happens
    there exactly once. It must not commit. If it raises, everything is rolled back, and the change comes again.

    The follower goes on by itself after every failure of the node, the network, the database and the handler. Several
    followers of one name may run, one in each instance of a service: one works, the others stand by, and take over when
    it has been silent for `take_over` seconds. Followers of different names each get all changes.

    If the node's data were replaced, it may not know customers to whom a measure applies here. The follower then waits
    until they are added again, since they would all be opened. `forget_unknown` takes them for removed.
    """

    def __init__(
        self,
        client: Client,
        connect: Callable[[], Any],
        handler: Callable[[Any, Change], object],
        *,
        name: str = "default",
        tables: Tables = Tables(),  # noqa: B008
        create_tables: bool = True,
        forget_unknown: bool = False,
        take_over: float = 15.0,
    ) -> None:
        self._client = client
        self._connect = connect
        self._handler = handler
        self._name = name
        self._tables = tables
        self._create_tables = create_tables
        self._forget_unknown = forget_unknown
        self._take_over = take_over
        self._stopping = threading.Event()
        self._call: Any = None
        self._must_compare = False
        self._outdated = 0
        self._backoff = Backoff()
        self._thread = threading.Thread(target=self.run, name=f"interlock-follower-{name}", daemon=True)
        self.state = State.STARTING
        self.problem: Exception | None = None

    def start(self) -> None:
        """Follows on a thread of its own, until `stop`."""
        self._thread.start()

    def stop(self) -> None:
        """Ends it after the message that is at hand."""
        self._stopping.set()
        if self._call is not None:
            self._call.cancel()
        if self._thread.is_alive() and threading.current_thread() is not self._thread:
            self._thread.join()

    def __enter__(self) -> Follower:
        self.start()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.stop()

    def run(self) -> None:
        """Follows on this thread, until another calls `stop`."""
        while not self._stopping.is_set():
            try:
                with closing(self._connect()) as connection:
                    self._follow(FollowerStore(connection, self._name, self._tables), connection)
            except Overtaken:
                self._stand_by()
            except Exception as error:  # noqa: BLE001 - whatever the handler or the driver raises
                if not self._stopping.is_set():
                    self._retry_later(error)
        self.state = State.STOPPED

    def _follow(self, store: FollowerStore, connection: Any) -> None:
        if self._create_tables:
            store.create_tables()
        place, _ = store.place()
        started = datetime.now(timezone.utc)
        snapshot = Snapshot(started) if place is None or self._must_compare else None
        is_first = True
        for message, arrived in self._messages("" if snapshot is not None or place is None else place):
            kind = message.WhichOneof("kind")
            if kind == "state":
                if snapshot is not None:
                    snapshot.add(message.state)
                continue
            self._warn_outdated(message.caught_up.outdated_customers)
            mirror = None
            changes: Iterable[Change] = ()
            is_greeting = kind == "caught_up" and is_first and snapshot is None
            if snapshot is not None:
                mirror, changes = self._compare(store, snapshot)
                as_of = started
            elif kind == "event":
                changes = event_changes(message.event)
                # Others may wait behind it.
                as_of = min(datetime.now(timezone.utc), from_micros(message.event.recorded_at.ToMicroseconds()))
            else:
                # The node begins with a greeting, before what happened since the cursor.
                as_of = from_micros(0) if is_greeting else arrived
            with store.step(place, message.cursor, to_micros(as_of)):
                for change in changes:
                    self._apply(store, connection, change, mirror)
            place, snapshot, is_first = message.cursor, None, False
            self._must_compare = False
            if not is_greeting or self.problem is None:
                # What failed before may fail again after the greeting.
                self._backoff.reset()
                self.state, self.problem = State.FOLLOWING, None

    def _warn_outdated(self, count: int) -> None:
        if count and count != self._outdated:
            self._outdated = count
            LOG.warning("follower %s: %d customers predate the current pepper: add them again", self._name, count)

    def _compare(self, store: FollowerStore, snapshot: Snapshot) -> tuple[dict[str, MirrorRow], Iterable[Change]]:
        """The mirror, and what the node's whole state says."""
        mirror = store.rows()
        missing = snapshot.missing(mirror)
        unknown = set(missing).difference(known.reference for known in self._client.list_customers(missing))
        if unknown and not self._forget_unknown:
            message = (
                f"the node does not know {len(unknown)} customers to whom a measure applies here, "
                f"such as {min(unknown)!r}: add them again, or start the follower with forget_unknown"
            )
            raise Refused(message, reason="UNKNOWN_CUSTOMERS")
        return mirror, snapshot.compared_with(mirror.values(), unknown)

    def _apply(self, store: FollowerStore, connection: Any, said: Change, mirror: dict[str, MirrorRow] | None) -> None:
        """Tells the handler what is new, and writes it to the mirror."""
        none = MirrorRow(said.reference, "", Measure.NONE, None)
        before = store.row(said.reference) if mirror is None else mirror.get(said.reference, none)
        if said.after == before.measure and (said.group == before.group or said.after == Measure.NONE):
            return
        change = replace(said, before=before.measure)
        after = change.row()
        if change.after == change.before:
            after = MirrorRow(said.reference, said.group, before.measure, before.since)
        else:
            self._handler(connection, change)
        store.write(before, after)

    def _messages(self, cursor: str) -> Any:
        """The node's messages, each with the last time at which none waited to be read."""
        request = platform_pb2.WatchDecisionsRequest(cursor=cursor, customers=True)
        request.changes.append(_APPLIED)  # type: ignore[arg-type]
        self._client.check_customers()
        call = self._call = self._client.open_stream(methods.WATCH_DECISIONS, request)
        arrived = from_micros(0)
        try:
            while not self._stopping.is_set():
                asked = time.monotonic()
                message = next(call, None)
                if message is None:
                    ended = "the node has ended the stream"
                    raise Unavailable(ended, code=grpc.StatusCode.UNAVAILABLE)
                if time.monotonic() - asked > _WAITED:
                    arrived = datetime.now(timezone.utc)
                yield message, arrived
        except grpc.RpcError as error:
            raise from_rpc(error) from None
        finally:
            call.cancel()

    def _stand_by(self) -> None:
        """Waits until the other follower has written nothing for a while. It writes at least every five seconds."""
        self.state, self.problem = State.STANDBY, None
        last, since = None, time.monotonic()
        while time.monotonic() - since < self._take_over and not self._stopping.wait(0.5):
            try:
                with closing(self._connect()) as connection:
                    now = FollowerStore(connection, self._name, self._tables).place()
            except Exception as error:  # noqa: BLE001 - whatever the driver raises
                self._retry_later(error)
                return
            if now != last:
                last, since = now, time.monotonic()

    def _retry_later(self, error: Exception) -> None:
        wait = self._backoff.next()
        if isinstance(error, InterlockError) and error.reason in _LOST_PLACE and not self._must_compare:
            LOG.warning("follower %s: the node has other data: comparing its whole state: %s", self._name, error)
            self._must_compare = True
            return
        trace = None if isinstance(error, InterlockError) else error
        LOG.warning("follower %s: trying again in %.2f s: %s", self._name, wait, error, exc_info=trace)
        self.state, self.problem = State.RETRYING, error
        self._stopping.wait(wait)
