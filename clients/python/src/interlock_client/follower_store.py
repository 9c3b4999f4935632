"""A follower's place in the node's stream, and its mirror, in the caller's database."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from .database import Session, Tables, schema
from .mirror import Mirror, MirrorRow
from .terms import Measure
from .times import from_micros, to_micros


class Overtaken(Exception):
    """Another follower of the same name has gone on from the place where this one was."""

    def __init__(self) -> None:
        super().__init__("another follower of the same name is at work")


class FollowerStore:
    """Reads and writes the tables over one connection."""

    def __init__(self, connection: Any, name: str, tables: Tables) -> None:
        self._session = Session(connection)
        self._name = name
        self._tables = tables
        self._session.use_transactions()

    def create_tables(self) -> None:
        """Creates the tables where they are missing."""
        for command in schema(self._session.dialect, self._tables):
            self._session.execute(command)
        self._session.connection.commit()

    def place(self) -> tuple[str | None, int]:
        """The stored cursor, None if there never was one, and `as_of`. Adds the follower's row if it is missing."""
        try:
            place = self._place()
            if place is None:
                place = (None, 0)
                self._session.execute(
                    f"INSERT INTO {self._tables.follower} (name, as_of) VALUES (?, 0)",  # noqa: S608
                    (self._name,),
                )
            self._session.connection.commit()
        except BaseException:
            self._rollback()
            raise
        return place

    @contextmanager
    def step(self, place: str | None, next_place: str, as_of: int) -> Iterator[None]:
        """A transaction that goes from one cursor to the next.

        It locks the follower's row first, and goes on only if the stored cursor is still `place`: so two followers of
        one name never both apply a message.
        """
        try:
            # This locks the row in every dialect; SELECT ... FOR UPDATE is unknown to SQLite.
            self._session.execute(
                f"UPDATE {self._tables.follower} SET name = name WHERE name = ?",  # noqa: S608
                (self._name,),
            )
            stored = self._place()
            if stored is None or stored[0] != place:
                raise Overtaken
            yield
            self._session.execute(
                f"UPDATE {self._tables.follower} SET node_cursor = ?, as_of = ? WHERE name = ?",  # noqa: S608
                (next_place, max(stored[1], as_of), self._name),
            )
            self._session.connection.commit()
        except BaseException:
            self._rollback()
            raise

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
        """The whole mirror. It stays so until the stored cursor changes."""
        try:
            return Mirror(self._name, tables=self._tables).rows(self._session.connection)
        finally:
            self._rollback()  # the next transaction must not see the database as of now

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

    def _place(self) -> tuple[str | None, int] | None:
        rows = self._session.execute(
            f"SELECT node_cursor, as_of FROM {self._tables.follower} WHERE name = ?",  # noqa: S608
            (self._name,),
        )
        return (rows[0][0], int(rows[0][1])) if rows else None

    def _rollback(self) -> None:
        # Of a connection that is lost, the server rolls back by itself.
        with suppress(Exception):
            self._session.connection.rollback()
