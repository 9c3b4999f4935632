"""Connections to the lender's database, and the times that it stores."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

import psycopg
import pymysql

BATCH = 1_000
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
# The time zone in which this lender counts days.
ZONE = timezone(timedelta(hours=8))


class NotFoundError(Exception):
    """There is no such customer, application or loan."""


class Database:
    """PostgreSQL or MariaDB."""

    def __init__(self, url: str) -> None:
        self._url = urlsplit(url)

    def create_tables(self) -> None:
        """Creates the tables that are missing."""
        for command in (Path(__file__).parent / "schema.sql").read_text().split(";\n"):
            if command.strip():
                self.execute(command)

    def connect(self) -> Any:
        """Opens a connection."""
        url = self._url
        if url.scheme == "postgresql":
            return psycopg.connect(url.geturl())
        return pymysql.connect(
            host=url.hostname,
            port=url.port or 3306,
            user=unquote(url.username or ""),
            password=unquote(url.password or ""),
            database=url.path.strip("/"),
        )

    @contextmanager
    def transaction(self) -> Iterator[Any]:
        """Gives a cursor, and commits if nothing is raised."""
        with closing(self.connect()) as connection, connection.cursor() as cursor:
            yield cursor
            connection.commit()

    def execute(self, command: str, *values: object) -> list[Any]:
        """Runs one command in its own transaction, and returns its rows."""
        with self.transaction() as cursor:
            cursor.execute(command, values)
            return list(cursor.fetchall()) if cursor.description else []

    def one(self, query: str, key: str) -> Any:
        """Returns the row that a query finds for a key, or raises `NotFoundError`."""
        rows = self.execute(query, key)
        if not rows:
            raise NotFoundError(key)
        return rows[0]


def now() -> datetime:
    """The current time in the lender's zone."""
    return datetime.now(ZONE)


def to_micros(time: datetime) -> int:
    """Converts a time for storage."""
    return (time - EPOCH) // timedelta(microseconds=1)


def from_micros(micros: int) -> datetime:
    """Converts a stored time to the lender's zone."""
    return (EPOCH + timedelta(microseconds=micros)).astimezone(ZONE)
