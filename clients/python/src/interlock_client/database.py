"""SQL for the caller's own database, through a DB-API 2 driver."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from functools import cached_property
from typing import Any

from .pools import unwrap

_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*(\.[A-Za-z_][A-Za-z0-9_]*)?")


class Dialect(Enum):
    """Whose SQL it is."""

    POSTGRESQL = "postgresql"
    MARIADB = "mariadb"
    SQLITE = "sqlite"
    MYSQL = "mysql"


@dataclass(frozen=True)
class Tables:
    """The names of the tables of followers. Several followers may share them."""

    follower: str = "interlock_follower"
    mirror: str = "interlock_mirror"

    def __post_init__(self) -> None:
        for name in (self.follower, self.mirror):
            if not _NAME.fullmatch(name):
                message = f"expected the name of a table, such as loans.interlock_mirror, got {name!r}"
                raise ValueError(message)


def schema(dialect: Dialect, tables: Tables = Tables()) -> list[str]:
    """The commands that create the tables where they are missing."""
    # References differ in case, and in blanks at the end, which MariaDB and MySQL ignore by default.
    collation = {Dialect.MARIADB: "utf8mb4_nopad_bin", Dialect.MYSQL: "utf8mb4_0900_bin"}.get(dialect)
    end = f") ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE {collation}" if collation else ")"
    return [
        f"""CREATE TABLE IF NOT EXISTS {tables.follower} (
    name        VARCHAR(64) NOT NULL PRIMARY KEY,
    node_cursor TEXT,
    as_of       BIGINT      NOT NULL
{end}""",
        f"""CREATE TABLE IF NOT EXISTS {tables.mirror} (
    follower       VARCHAR(64)  NOT NULL,
    reference      VARCHAR(128) NOT NULL,
    customer_group VARCHAR(32)  NOT NULL,
    measure        VARCHAR(32)  NOT NULL,
    since          BIGINT       NOT NULL,
    PRIMARY KEY (follower, reference)
{end}""",
    ]


class Session:
    """A connection of the caller's driver, and how that driver wants its SQL."""

    def __init__(self, connection: Any) -> None:
        # A pool takes its connection back when the wrapper is garbage-collected.
        self._wrapper = connection
        self.connection, self._driver, self._style = unwrap(connection)
        self.is_mysql = bool(re.search("mysql|mariadb", self._driver, re.IGNORECASE))
        self.is_postgresql = self._driver.startswith(("psycopg", "pg8000", "pgdb"))

    @cached_property
    def dialect(self) -> Dialect:
        """The server's dialect. MySQL and MariaDB share their drivers, so the server is asked."""
        if self.is_mysql:
            [(version,)] = self.execute("SELECT VERSION()")
            return Dialect.MARIADB if "MariaDB" in version else Dialect.MYSQL
        return Dialect.SQLITE if "sqlite" in self._driver else Dialect.POSTGRESQL

    def execute(self, command: str, values: Sequence[Any] = ()) -> list[tuple[Any, ...]]:
        """Runs a command whose parameters are `?`, and returns its rows."""
        if self._style in {"format", "pyformat"}:
            command = command.replace("?", "%s")
        elif self._style in {"numeric", "named"}:
            parts = command.split("?")
            command = parts[0] + "".join(f":{number}{part}" for number, part in enumerate(parts[1:], 1))
        cursor = self.connection.cursor()
        try:
            cursor.execute(command, tuple(values))
            return [_values(row) for row in cursor.fetchall()] if cursor.description else []
        finally:
            cursor.close()


def _values(row: Any) -> tuple[Any, ...]:
    return tuple(row.values() if isinstance(row, Mapping) else row)
