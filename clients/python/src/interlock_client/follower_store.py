"""A follower's place in the node's stream, and its mirror, in the caller's database."""

import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any

from .database import Session, Tables, schema
from .follower_status import FollowerStatus, encode_status, status_row_name
from .mirror import Mirror, MirrorRow
from .terms import Measure
from .times import from_micros, to_micros
from .transactions import transaction

# MySQL counts its timeouts in whole seconds.
_MIN_TIMEOUT = 1.0
_UNKNOWN = FollowerStatus()


class Overtaken(Exception):
    """Another follower of the same name has gone on from the place where this one was."""

    def __init__(self) -> None:
        super().__init__("another follower of the same name is at work")


@dataclass
class Step:
    """An open transaction. It stores `next_place` when it commits."""

    next_place: str


class FollowerStore:
    """Reads and writes the tables over one connection.

    A transaction may wait `timeout` seconds for a lock, and be idle for as long.
    """

    def __init__(self, connection: Any, name: str, tables: Tables, timeout: float = 15.0) -> None:
        self._session = Session(connection)
        self._name = name
        self._tables = tables
        self._mirror = Mirror(name, tables=tables)
        self._timeout = max(timeout, _MIN_TIMEOUT)
        self._session.connection.rollback()

    def create_tables(self) -> None:
        """Creates the tables where they are missing."""
        # Even for existing tables, CREATE needs a privilege and a collation that the server knows.
        with suppress(Exception), self._transaction():
            self._session.execute(f"SELECT 1 FROM {self._tables.follower} f, {self._tables.mirror} m WHERE 1 = 0")  # noqa: S608
            return
        with self._transaction():
            for command in schema(self._session.dialect, self._tables):
                self._session.execute(command)

    def place(self) -> tuple[str | None, int]:
        """The stored cursor, None if there never was one, and `as_of`. Adds the follower's row if it is missing."""
        with self._transaction():
            place = self._read(self._name)
            if place is None:
                self._insert(self._name)
            return place or (None, 0)

    def status(self) -> FollowerStatus:
        """The status that the active follower has stored."""
        try:
            return self._mirror.status(self._session.connection)
        finally:
            self._rollback()

    @contextmanager
    def step(
        self, place: str | None, next_place: str, as_of: int, status: FollowerStatus = _UNKNOWN, idle_timeout: float = 0
    ) -> Iterator[Step]:
        """A transaction that goes from one cursor to the next. `idle_timeout` can extend the store's timeout."""
        with self._locked(place, idle_timeout) as stored_as_of:
            step = Step(next_place)
            yield step
            # A time far ahead comes from a wrong clock, and must not outlast it.
            if stored_as_of <= (time.time() + self._timeout) * 1e6:
                as_of = max(stored_as_of, as_of)
            self._update(self._name, step.next_place, as_of)
            self._write_status(status, as_of)

    def report(self, place: str | None, status: FollowerStatus) -> None:
        """Stores a status without making the mirror any newer."""
        with self._locked(place) as as_of:
            self._write_status(status, as_of)

    def release(self, place: str) -> None:
        """Tells the standbys to take over."""
        with self._locked(place) as as_of:
            self._write_status(replace(self._mirror.status(self._session.connection), is_stopped=True), as_of)

    @contextmanager
    def _locked(self, place: str | None, idle_timeout: float = 0) -> Iterator[int]:
        """A transaction that yields the stored `as_of`.

        It locks the follower's row first, and goes on only if the stored cursor is still `place`: so two followers of
        one name never both apply a message.
        """
        with self._transaction(idle_timeout):
            # This locks the row in every dialect; SELECT ... FOR UPDATE is unknown to SQLite.
            self._session.execute(
                f"UPDATE {self._tables.follower} SET name = name WHERE name = ?",  # noqa: S608
                (self._name,),
            )
            stored = self._read(self._name)
            if stored is None or stored[0] != place:
                raise Overtaken
            yield stored[1]

    def row(self, reference: str) -> MirrorRow:
        """What the mirror has of a customer."""
        rows = self._session.execute(
            f"SELECT customer_group, measure, since FROM {self._tables.mirror} WHERE follower = ? AND reference = ?",  # noqa: S608
            (self._name, reference),
        )
        if not rows:
            return MirrorRow(reference, "", Measure.NONE, None)
        [(group, measure, since)] = rows
        return MirrorRow(reference, group, Measure.parse(measure), from_micros(since))

    def rows(self) -> dict[str, MirrorRow]:
        """The whole mirror."""
        try:
            return self._mirror.rows(self._session.connection)
        finally:
            self._rollback()  # the next transaction must not see the database as of now

    def check_unchanged(self, rows: dict[str, MirrorRow]) -> None:
        """Checks earlier `rows` within a step. A follower that withholds changes writes without moving the cursor."""
        if self._mirror.rows(self._session.connection) != rows:
            raise Overtaken

    def write(self, before: MirrorRow, after: MirrorRow) -> None:
        """Replaces a customer's row. One with NONE has none."""
        key = (self._name, after.reference)
        if before.measure is not Measure.NONE:
            self._session.execute(
                f"DELETE FROM {self._tables.mirror} WHERE follower = ? AND reference = ?",  # noqa: S608
                key,
            )
        if after.measure is not Measure.NONE and after.since is not None:
            self._session.execute(
                f"INSERT INTO {self._tables.mirror} (follower, reference, customer_group, measure, since) "  # noqa: S608
                "VALUES (?, ?, ?, ?, ?)",
                (*key, after.group, after.measure.name, to_micros(after.since)),
            )

    def _transaction(self, idle_timeout: float = 0) -> AbstractContextManager[None]:
        return transaction(self._session, lock_timeout=self._timeout, idle_timeout=max(self._timeout, idle_timeout))

    def _write_status(self, status: FollowerStatus, as_of: int) -> None:
        name = status_row_name(self._name)
        if self._read(name) is None:
            self._insert(name)
        self._update(name, encode_status(status), as_of)

    def _insert(self, name: str) -> None:
        self._session.execute(f"INSERT INTO {self._tables.follower} (name, as_of) VALUES (?, 0)", (name,))  # noqa: S608

    def _update(self, name: str, text: str, as_of: int) -> None:
        self._session.execute(
            f"UPDATE {self._tables.follower} SET node_cursor = ?, as_of = ? WHERE name = ?",  # noqa: S608
            (text, as_of, name),
        )

    def _read(self, name: str) -> tuple[str | None, int] | None:
        rows = self._session.execute(
            f"SELECT node_cursor, as_of FROM {self._tables.follower} WHERE name = ?",  # noqa: S608
            (name,),
        )
        return (rows[0][0], int(rows[0][1])) if rows else None

    def _rollback(self) -> None:
        # Of a connection that is lost, the server rolls back by itself.
        with suppress(Exception):
            self._session.connection.rollback()
