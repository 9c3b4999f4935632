"""The caller's own table in tests of the follower."""

from contextlib import closing
from typing import Any

from databases import Connect

from interlock_client import Change, Measure, Mirror, schema
from interlock_client.database import Session


class Accounts:
    """The caller's own table: every change that its handler was told, in order."""

    def __init__(self, connect: Connect) -> None:
        self.connect = connect
        self.failures = 0
        with closing(connect()) as connection:
            session = Session(connection)
            session.execute(
                "CREATE TABLE told (number INTEGER, reference VARCHAR(64), old VARCHAR(32), new VARCHAR(32))"
            )
            for command in schema(session.dialect):
                session.execute(command)
            connection.commit()

    def handle(self, connection: Any, change: Change) -> None:
        session = Session(connection)
        [(count,)] = session.execute("SELECT COUNT(*) FROM told")
        session.execute(
            "INSERT INTO told VALUES (?, ?, ?, ?)", (count, change.reference, change.before.name, change.after.name)
        )
        if self.failures:
            self.failures -= 1
            message = "the handler fails after its write"
            raise RuntimeError(message)

    def told(self) -> list[tuple[str, str, str]]:
        with closing(self.connect()) as connection:
            rows = Session(connection).execute("SELECT reference, old, new FROM told ORDER BY number")
            return [(reference, old, new) for reference, old, new in rows]

    def mirror(self) -> dict[str, Measure]:
        with closing(self.connect()) as connection:
            return {reference: row.measure for reference, row in Mirror().rows(connection).items()}

    def check(self) -> None:
        """Each change begins where the one before it ended: none was lost, or told twice."""
        known: dict[str, str] = {}
        for reference, old, new in self.told():
            assert known.get(reference, "NONE") == old != new, self.told()
            known[reference] = new
        in_mirror = {reference: measure.name for reference, measure in self.mirror().items()}
        assert {reference: new for reference, new in known.items() if new != "NONE"} == in_mirror
