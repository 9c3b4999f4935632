"""Follows the decisions on the platform's own customers."""

import inspect
import logging
import threading
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from enum import Enum
from types import TracebackType
from typing import Any, Self

from .changes import Change, Snapshot, event_changes
from .client import Client
from .database import Tables
from .errors import InterlockError
from .follower_status import FollowerStatus
from .follower_store import FollowerStore, Overtaken
from .mirror import MirrorRow
from .pools import borrow
from .readiness import Loss, Readiness, read_loss, read_readiness
from .retry import Backoff
from .terms import DegradedReason, Measure
from .times import from_micros, to_micros
from .v1 import platform_pb2
from .watch import Liveness, Watch

LOG = logging.getLogger("interlock_client")

# The node's data are not those that the cursor is of.
_LOST_PLACE = frozenset({"BAD_CURSOR", "CURSOR_OF_OTHER_STORE", "CURSOR_IN_FUTURE"})
_APPLIED = 20
# A message for which the follower had to wait so many seconds has just come: none waits before it.
_WAITED = 0.05
# Precedes the stored cursor while part of a snapshot is withheld, so that any follower begins with a new snapshot. The
# cursor still moves, because that decides which of several followers is active. The Java client has the same prefix.
_PARTIAL = "partial:"
# In seconds.
_POLL_INTERVAL = 5.0
_MAX_IDLE_TIMEOUT = 3600.0
_DEFERRED_HANDLER = "expected a synchronous handler: a coroutine or generator would never run"


class State(Enum):
    """What a follower does."""

    STARTING = "starting"
    FOLLOWING = "following"
    STANDBY = "standby"
    RETRYING = "retrying"
    STOPPED = "stopped"


class Follower:
    """Tells `handler` each change of what to enforce for a customer, and keeps the mirror.

    `connect` opens a DB-API 2 connection or takes one from a pool. The handler gets that connection and the
    change. What it writes there is committed together with the mirror and the follower's place, so each change happens
    there exactly once. It must not commit. If it raises, everything is rolled back, and the change comes again.

    The follower goes on by itself after every failure of the node, the network, the database and the handler. Several
    followers of one name may run, one in each instance of a service: one works, the others stand by, and take over when
    it stops or has been silent for `take_over` seconds. Followers of different names each get all changes.

    While the node is degraded, changes that would ease a measure wait until it is ready again.

    If the node's data were replaced, it may not know customers to whom a measure applies here. They keep their measures
    until they are added again, while all other changes are applied. `forget_unknown` treats them as removed.

    Monitor `state`, `problem`, `readiness` (the node's verdict; None if unknown), `loss` (the node's alarm for lost
    commits) and `unknown_customers` (the references to add again). Only the active follower has the last two.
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
        deferring = (inspect.iscoroutinefunction, inspect.isasyncgenfunction, inspect.isgeneratorfunction)
        if any(check(handler) for check in deferring):
            raise TypeError(_DEFERRED_HANDLER)
        self._client = client
        self._connect = connect
        self._handler = handler
        self._name = name
        self._tables = tables
        self._create_tables = create_tables
        self._forget_unknown = forget_unknown
        self._take_over = take_over
        self._stopping = threading.Event()
        self._watch: Watch | None = None
        self._liveness = Liveness()
        self._must_compare = False
        self._outdated = 0
        self._polled_at = 0.0
        # Customers whose removal was withheld. A snapshot cannot tell them from those that the node has lost.
        self._removed: set[str] = set()
        self._idle_timeout = 0.0
        self._committed_place: str | None = None
        self._backoff = Backoff()
        self._thread = threading.Thread(target=self.run, name=f"interlock-follower-{name}", daemon=True)
        self.state = State.STARTING
        self.problem: Exception | None = None
        self.readiness: Readiness | None = None
        self.loss: Loss | None = None
        self.unknown_customers: frozenset[str] = frozenset()

    def start(self) -> None:
        """Follows on a thread of its own, until `stop`."""
        self._thread.start()

    def stop(self) -> None:
        """Ends it after the message that is at hand, and hands over to a standby."""
        self._stopping.set()
        if self._watch is not None:
            self._watch.close()
        if self._thread.is_alive() and threading.current_thread() is not self._thread:
            self._thread.join()

    def __enter__(self) -> Self:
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
                with borrow(self._connect) as connection:
                    self._follow(self._store(connection), connection)
            except Overtaken:
                self._stand_by()
            except Exception as error:  # noqa: BLE001 - whatever the handler or the driver raises
                if not self._stopping.is_set():
                    self._retry_later(error)
        self._hand_over()
        self.state, self.readiness = State.STOPPED, None

    def _store(self, connection: Any) -> FollowerStore:
        return FollowerStore(connection, self._name, self._tables, self._take_over)

    def _hand_over(self) -> None:
        if self._committed_place is None:
            return
        try:
            with borrow(self._connect) as connection, suppress(Overtaken):
                self._store(connection).release(self._committed_place)
        except Exception as error:  # noqa: BLE001 - whatever the driver raises
            LOG.warning("follower %s: cannot hand over, so a standby waits for its timeout: %s", self._name, error)

    def _prepare(self, store: FollowerStore) -> str | None:
        """Prepares the tables for a new stream, and returns the stored cursor."""
        if self._create_tables:
            store.create_tables()
        place, _ = store.place()
        if self._must_compare:
            # A rebuilt node sends nothing, not even its verdict, while it catches up.
            if not self._status().is_degraded:
                self.readiness = Readiness((DegradedReason.BEHIND,), is_derived=True)
            store.report(place, self._status())
        return place

    def _follow(self, store: FollowerStore, connection: Any) -> None:
        place = self._prepare(store)
        started = datetime.now(UTC)
        needs_snapshot = place is None or place.startswith(_PARTIAL) or self._must_compare
        snapshot = Snapshot(started) if needs_snapshot else None
        is_first = True
        # Whether a new stream has a change to apply, as soon as the node is ready.
        has_withheld = False
        is_partial = False
        for message, arrived in self._messages("" if snapshot is not None or place is None else place):
            kind = message.WhichOneof("kind")
            if kind == "state":
                if snapshot is not None:
                    snapshot.add(message.state)
                continue
            if kind == "caught_up":
                self._read_heartbeat(message.caught_up)
            has_withheld |= snapshot is None and self._find_unknown(message)
            if has_withheld and self._may_ease():
                return
            mirror = None
            changes: Iterable[Change] = ()
            is_greeting = kind == "caught_up" and is_first and snapshot is None
            if snapshot is not None:
                mirror, changes = self._compare(store, snapshot)
                as_of = started
            elif kind == "event":
                changes = event_changes(message.event)
                # Others may wait behind it.
                as_of = min(datetime.now(UTC), from_micros(message.event.recorded_at.ToMicroseconds()))
            else:
                # A greeting and an early warning come before pending events.
                as_of = from_micros(0) if is_greeting or message.caught_up.early else arrived
            with store.step(place, message.cursor, to_micros(as_of), self._status(), self._idle_timeout) as step:
                if mirror is not None:
                    store.check_unchanged(mirror)
                for change in changes:
                    has_withheld |= not self._apply(store, connection, change, mirror)
                if snapshot is not None:
                    is_partial = has_withheld or bool(self.unknown_customers)
                step.next_place = _next_place(place, message.cursor, has_withheld=has_withheld, is_partial=is_partial)
            place, snapshot, is_first = step.next_place, None, False
            self._must_compare, self._committed_place = False, place
            if not is_greeting or self.problem is None:
                # What failed before may fail again after the greeting.
                self._backoff.reset()
                self._idle_timeout = 0.0
                self.state, self.problem = State.FOLLOWING, None

    def _read_heartbeat(self, heartbeat: platform_pb2.StateEnd) -> None:
        readiness = read_readiness(heartbeat.readiness)
        loss = read_loss(heartbeat.loss) if heartbeat.HasField("loss") else None
        if readiness != self.readiness:
            level = logging.INFO if readiness.ready else logging.WARNING
            LOG.log(level, "follower %s: the node is %s", self._name, readiness)
        if loss is not None and loss != self.loss:
            LOG.error("follower %s: %s: add your customers again, or their changes may be missed", self._name, loss)
        outdated = heartbeat.outdated_customers
        if outdated and outdated != self._outdated:
            LOG.warning("follower %s: %d customers predate the current pepper: add them again", self._name, outdated)
        self.readiness, self.loss, self._outdated = readiness, loss, outdated

    def _status(self) -> FollowerStatus:
        return FollowerStatus(self.readiness, self.loss is not None, len(self.unknown_customers), self._outdated)

    def _may_ease(self) -> bool:
        # A lost pepper may never come back, so waiting for it could halt the follower permanently.
        return self.readiness is None or set(self.readiness.reasons) <= {DegradedReason.MISSING_PEPPER}

    def _must_withhold(self, before: MirrorRow, change: Change) -> bool:
        """The rule for events and snapshots alike: nothing from a degraded node may ease a measure."""
        return change.after < before.measure and not self._may_ease()

    def _compare(self, store: FollowerStore, snapshot: Snapshot) -> tuple[dict[str, MirrorRow], Iterable[Change]]:
        """The mirror, and what the node's whole state says about everybody but the unknown customers."""
        mirror = store.rows()
        missing = frozenset(snapshot.missing(mirror))
        # A customer who was added after the snapshot began is known by now, and yet the snapshot lacks their measure.
        unknown = self._unknown_among(missing) | (missing & self.unknown_customers)
        lost = frozenset() if self._forget_unknown else unknown - self._removed
        if lost - self.unknown_customers:
            LOG.error(
                "follower %s: the node does not know %d customers, such as %r, who keep their measures: "
                "add them again, or start the follower with forget_unknown",
                self._name,
                len(lost),
                min(lost),
            )
        self.unknown_customers = lost
        changes = snapshot.compared_with(mirror.values(), unknown)
        return mirror, [change for change in changes if change.reference not in lost]

    def _find_unknown(self, message: platform_pb2.WatchDecisionsResponse) -> bool:
        """Stops waiting for the customers who have been added again, and returns whether there were any."""
        waiting = self.unknown_customers
        if not waiting:
            return False

        # Only a customer who was added again can have been removed.
        removed = [customer.reference for customer in message.event.customers if customer.removed]
        unknown = waiting.difference(removed) if removed else waiting
        # Adding a customer who has no measure causes no event, and a busy stream may have no heartbeats.
        if message.HasField("caught_up") or time.monotonic() - self._polled_at > _POLL_INTERVAL:
            unknown = self._unknown_among(unknown)
        self.unknown_customers = unknown
        return len(unknown) < len(waiting)

    def _unknown_among(self, references: frozenset[str]) -> frozenset[str]:
        known = [customer.reference for customer in self._client.list_customers(references)]
        self._polled_at = time.monotonic()
        return references.difference(known)

    def _handle(self, connection: Any, change: Change) -> None:
        """Calls the handler. The database cannot tell a slow one from a frozen one, so its retry gets more time."""
        began = time.monotonic()
        try:
            result = self._handler(connection, change)
            # A wrapper hides these from the constructor.
            if inspect.iscoroutine(result) or inspect.isgenerator(result):
                result.close()
                raise TypeError(_DEFERRED_HANDLER)
            if inspect.isasyncgen(result):
                raise TypeError(_DEFERRED_HANDLER)
        finally:
            took = time.monotonic() - began
            self._idle_timeout = min(max(self._idle_timeout, 2 * took), _MAX_IDLE_TIMEOUT)
            if took > self._take_over:
                LOG.warning("follower %s: the handler took %.1f s, which exceeds take_over", self._name, took)

    def _apply(self, store: FollowerStore, connection: Any, said: Change, mirror: dict[str, MirrorRow] | None) -> bool:
        """Tells the handler what is new, and writes it to the mirror. Returns False if the change must wait."""
        none = MirrorRow(said.reference, "", Measure.NONE, None)
        before = store.row(said.reference) if mirror is None else mirror.get(said.reference, none)
        if not said.is_removed:
            self._removed.discard(said.reference)
        if self._must_withhold(before, said):
            if said.is_removed:
                self._removed.add(said.reference)
            return False
        if said.after == before.measure and (said.group == before.group or said.after == Measure.NONE):
            return True
        change = replace(said, before=before.measure)
        after = change.row()
        if change.after == change.before:
            after = MirrorRow(said.reference, said.group, before.measure, before.since)
        else:
            self._handle(connection, change)
        store.write(before, after)
        return True

    def _messages(self, cursor: str) -> Any:
        """The node's messages, each with the last time at which none waited to be read. They end early if
        the node is degraded and the client knows a better one.
        """
        request = platform_pb2.WatchDecisionsRequest(cursor=cursor, customers=True, early_warnings=True)
        request.changes.append(_APPLIED)  # type: ignore[arg-type]
        watch = self._watch = self._client._watch(request, self._liveness)  # noqa: SLF001
        arrived = from_micros(0)
        try:
            while not (self._stopping.is_set() or watch.should_move):
                asked = time.monotonic()
                message = watch.next()
                if time.monotonic() - asked > _WAITED:
                    arrived = datetime.now(UTC)
                yield message, arrived
        finally:
            watch.close()

    def _stand_by(self) -> None:
        """Waits until the other follower stops or is silent for a while. It writes at least every five seconds."""
        self.state, self.problem = State.STANDBY, None
        self.loss, self.unknown_customers = None, frozenset()
        self._committed_place, self._idle_timeout = None, 0.0
        last, since = None, time.monotonic()
        while time.monotonic() - since < self._take_over and not self._stopping.wait(0.5):
            try:
                with borrow(self._connect) as connection:
                    store = self._store(connection)
                    now, status = store.place(), store.status()
            except Exception as error:  # noqa: BLE001 - whatever the driver raises
                self._retry_later(error)
                return
            if status.is_stopped:
                return
            self.readiness = status.readiness
            if now != last:
                last, since = now, time.monotonic()

    def _retry_later(self, error: Exception) -> None:
        wait = self._backoff.next()
        if isinstance(error, InterlockError) and error.reason in _LOST_PLACE and not self._must_compare:
            LOG.warning("follower %s: the node has other data: comparing its whole state: %s", self._name, error)
            self._must_compare = True
            self.state, self.problem = State.RETRYING, error
            return
        self.readiness = None
        trace = None if isinstance(error, InterlockError) else error
        LOG.warning("follower %s: trying again in %.2f s: %s", self._name, wait, error, exc_info=trace)
        self.state, self.problem = State.RETRYING, error
        self._stopping.wait(wait)


def _next_place(place: str | None, cursor: str, *, has_withheld: bool, is_partial: bool) -> str:
    """The cursor to store. It stays before the first withheld event, so that any follower's next stream repeats it."""
    if is_partial:
        return _PARTIAL + cursor
    return place if has_withheld and place is not None else cursor
