"""The mirror: which measure applies to each customer, in the caller's own database."""

import time
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from .database import Session, Tables
from .errors import StaleMirror
from .follower_status import FollowerStatus, decode_status, status_row_name
from .readiness import Readiness
from .subjects import CustomerRef
from .terms import Measure
from .times import from_micros
from .transactions import reading


@dataclass(frozen=True)
class MirrorRow:
    """What applies to a customer, and since when."""

    reference: str
    group: str
    measure: Measure
    since: datetime | None


@dataclass(frozen=True)
class MirrorAnswer:
    """What to enforce for a customer, as of `as_of`. If the mirror `is_stale`, `apply` is at least the measure that the
    caller chose for that case.

    An answer `in_snapshot` was read inside the caller's REPEATABLE READ transaction, which hides later commits.
    """

    apply: Measure
    group: str
    since: datetime | None
    as_of: datetime | None
    is_stale: bool
    status: FollowerStatus = field(default=FollowerStatus(), compare=False)
    in_snapshot: bool = field(default=False, compare=False)

    @property
    def readiness(self) -> Readiness | None:
        """The verdict of the node that feeds the mirror; None if it is unknown."""
        return self.status.readiness

    @property
    def is_degraded(self) -> bool:
        """Whether `apply` may be wrong, for any known reason."""
        return self.is_stale or self.in_snapshot or self.status.is_degraded


class Mirror:
    """Reads the mirror that the follower `name` keeps. It needs no node.

    If the mirror is older than `max_age` seconds, an answer has the graver of `on_stale` and what the mirror says;
    without `on_stale`, `StaleMirror` is raised.
    """

    def __init__(
        self,
        name: str = "default",
        *,
        max_age: float = 30.0,
        on_stale: Measure | None = None,
        tables: Tables = Tables(),  # noqa: B008
    ) -> None:
        self._name = name
        self._max_age = max_age
        self._on_stale = on_stale
        self._tables = tables
        # A status row whose `as_of` differs from that of the follower's row is outdated.
        self._with_status = f"{tables.follower} f LEFT JOIN {tables.follower} s ON s.name = ? AND s.as_of = f.as_of"

    def lookup(self, connection: Any, reference: str | CustomerRef) -> MirrorAnswer:
        """What to enforce for a customer. Who is not in the mirror has NONE."""
        rows, in_snapshot = _query(
            connection,
            f"SELECT f.as_of, s.node_cursor, m.customer_group, m.measure, m.since FROM {self._with_status} "  # noqa: S608
            f"LEFT JOIN {self._tables.mirror} m ON m.follower = f.name AND m.reference = ? WHERE f.name = ?",
            (status_row_name(self._name), _reference_text(reference), self._name),
        )
        micros, status, group, name, since = rows[0] if rows else (0, None, None, None, None)
        measure = Measure.NONE if name is None else Measure.parse(name)
        as_of = from_micros(micros) if micros else None
        age = _age(micros) if micros else None
        is_stale = age is None or age > self._max_age
        if is_stale:
            if self._on_stale is None:
                state = "has never been complete" if age is None else f"is {age:.0f} s old"
                message = f"the mirror {self._name!r} {state}: does its follower run?"
                if micros > time.time() * 1e6:
                    message = f"the mirror {self._name!r} is dated {as_of}, in the future: check the clocks"
                if in_snapshot:
                    message += " It was read in an open transaction, whose snapshot may be that old"
                raise StaleMirror(message, age)
            measure = max(measure, self._on_stale)
        since = from_micros(since) if since else None
        return MirrorAnswer(measure, group or "", since, as_of, is_stale, decode_status(status), in_snapshot)

    def status(self, connection: Any) -> FollowerStatus:
        """What the active follower last knew about its node. Monitor this together with `age`."""
        rows, _ = _query(
            connection,
            f"SELECT s.node_cursor FROM {self._with_status} WHERE f.name = ?",  # noqa: S608
            (status_row_name(self._name), self._name),
        )
        return decode_status(rows[0][0] if rows else None)

    def age(self, connection: Any) -> timedelta | None:
        """How old the mirror is; None: it has never been complete. Watch this."""
        rows, _ = _query(
            connection,
            f"SELECT as_of FROM {self._tables.follower} WHERE name = ?",  # noqa: S608
            (self._name,),
        )
        return timedelta(seconds=_age(rows[0][0])) if rows and rows[0][0] else None

    def rows(self, connection: Any) -> dict[str, MirrorRow]:
        """All customers to whom a measure applies, by reference."""
        rows, _ = _query(
            connection,
            f"SELECT reference, customer_group, measure, since FROM {self._tables.mirror} WHERE follower = ?",  # noqa: S608
            (self._name,),
        )
        return {
            reference: MirrorRow(reference, group, Measure.parse(measure), from_micros(since))
            for reference, group, measure, since in rows
        }


def _age(as_of: int) -> float:
    """In seconds. A time in the future counts as age too: otherwise a wrong clock would hide a dead follower."""
    return abs(time.time() - as_of / 1e6)


def _reference_text(reference: object) -> str:
    """Some drivers turn any object into SQL that matches no row, which would read as NONE."""
    value = reference.reference if isinstance(reference, CustomerRef) else reference
    if isinstance(value, str):
        return value
    if isinstance(value, (int, UUID)) and not isinstance(value, bool):
        return str(value)
    raise TypeError(f"expected a customer reference as str or CustomerRef, got {type(value).__name__}")


def _query(connection: Any, command: str, values: tuple[str, ...]) -> tuple[list[tuple[Any, ...]], bool]:
    """The rows, and whether they come from the snapshot of the caller's transaction."""
    session = Session(connection)
    with reading(session) as in_snapshot:
        return session.execute(command, values), in_snapshot
