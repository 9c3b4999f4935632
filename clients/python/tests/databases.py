"""Databases for tests: those of scripts/databases, and SQLite."""

import os
import sqlite3
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import psycopg
import pymysql

Connect = Callable[[], Any]


def connector(kind: str, directory: Path, *, empty: bool = True) -> Connect:
    """What makes connections to a database, as a caller would write it. It is emptied first."""
    if kind == "sqlite":
        return lambda: sqlite3.connect(directory / "test.sqlite", timeout=30)
    variable = f"INTERLOCK_{kind.upper()}"
    url = os.environ.get(variable)
    assert url, f"{variable} is not set: run the tests with clients/python/test, or under scripts/databases"
    if kind == "postgres":
        if empty:
            with psycopg.connect(url, autocommit=True) as connection:
                connection.execute("DROP SCHEMA public CASCADE")
                connection.execute("CREATE SCHEMA public")
        return lambda: psycopg.connect(url)
    parts = urlsplit(url)
    assert parts.hostname

    def connect(database: str | None = "interlock") -> Any:
        return pymysql.connect(
            host=parts.hostname,
            port=parts.port or 3306,
            user=parts.username,
            password=parts.password or "",
            database=database,
            charset="utf8mb4",
        )

    if empty:
        with connect(None) as connection, connection.cursor() as cursor:
            cursor.execute("DROP DATABASE interlock")
            cursor.execute("CREATE DATABASE interlock")
    return connect


def break_connections(kind: str, connect: Connect) -> None:
    """Ends all other connections, as a restart of the server does."""
    if kind == "postgres":
        with connect() as connection:
            connection.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                "WHERE pid <> pg_backend_pid() AND datname = current_database() AND backend_type = 'client backend'"
            )
    elif kind in {"mariadb", "mysql"}:
        connection = connect()
        with connection, connection.cursor() as cursor:
            cursor.execute(
                "SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND user = 'interlock'"
            )
            for (number,) in cursor.fetchall():
                try:
                    cursor.execute(f"KILL {number:d}")
                except pymysql.err.OperationalError as error:
                    if error.args[0] != 1094:  # it has gone already
                        raise
