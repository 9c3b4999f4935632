"""The mirror: which measure applies to each customer, in the caller's own database."""

from __future__ import annotations

import time
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from .database import Session, Tables
from .errors import StaleMirror
from .terms import Measure
from .times import from_micros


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
    """

    apply: Measure
    group: str
    since: datetime | None
    as_of: datetime | None
    is_stale: bool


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

    def lookup(self, connection: Any, reference: str) -> MirrorAnswer:
        """What to enforce for a customer. Who is not in the mirror has NONE."""
        rows = Session(connection).execute(
            f"SELECT f.as_of, m.customer_group, m.measure, m.since FROM {self._tables.follower} f "  # noqa: S608
            f"LEFT JOIN {self._tables.mirror} m ON m.follower = f.name AND m.reference = ? WHERE f.name = ?",
            (reference, self._name),
        )
        micros, group, name, since = rows[0] if rows else (0, None, None, None)
        measure = Measure.NONE if name is None else Measure.parse(name)
        as_of = from_micros(micros) if micros else None
        age = time.time() - micros / 1e6 if micros else None
        is_stale = age is None or age > self._max_age
        if is_stale:
            if self._on_stale is None:
                state = "has never been complete" if age is None else f"is {age:.0f} s old"
                message = f"the mirror {self._name!r} {state}: does its follower run?"
                raise StaleMirror(message, age)
            measure = max(measure, self._on_stale)
        return MirrorAnswer(measure, group or "", from_micros(since) if since else None, as_of, is_stale)

    def age(self, connection: Any) -> timedelta | None:
        """How old the mirror is; None: it has never been complete. Watch this."""
        rows = Session(connection).execute(
            f"SELECT as_of FROM {self._tables.follower} WHERE name = ?",  # noqa: S608
            (self._name,),
        )
        return timedelta(seconds=time.time() - rows[0][0] / 1e6) if rows and rows[0][0] else None

    def rows(self, connection: Any) -> dict[str, MirrorRow]:
        """All customers to whom a measure applies, by reference."""
        rows = Session(connection).execute(
            f"SELECT reference, customer_group, measure, since FROM {self._tables.mirror} WHERE follower = ?",  # noqa: S608
            (self._name,),
        )
        return {
            reference: MirrorRow(reference, group, Measure.parse(measure), from_micros(since))
            for reference, group, measure, since in rows
        }
