"""Transactions on the caller's connections. These may belong to a pool, so every changed setting is restored."""

import math
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from .database import Dialect, Session

# Constants of the MySQL protocol.
_SERVER_STATUS_IN_TRANS = 1
_ER_CANT_CHANGE_TX_CHARACTERISTICS = 1568


@contextmanager
def transaction(session: Session, *, lock_timeout: float, idle_timeout: float) -> Iterator[None]:
    """Commits the block, or rolls it back if it raises.

    The server closes the connection after `idle_timeout` seconds without a statement, which releases the locks of a
    frozen process or a lost host. SQLite has no server and applies neither timeout.
    """
    connection = session.connection
    with ExitStack() as restore:
        if session.is_mysql:
            [before] = session.execute("SELECT @@innodb_lock_wait_timeout, @@wait_timeout")
            command = "SET SESSION innodb_lock_wait_timeout = ?, wait_timeout = ?"
            session.execute(command, (math.ceil(lock_timeout), math.ceil(idle_timeout)))
            restore.callback(_clean_up, session.execute, command, before)
            session.execute("START TRANSACTION")
        elif getattr(connection, "autocommit", None) is True:
            connection.autocommit = False
            restore.callback(_clean_up, setattr, connection, "autocommit", True)  # noqa: FBT003
        elif session.dialect is Dialect.SQLITE and connection.isolation_level is None:
            connection.isolation_level = "IMMEDIATE"
            restore.callback(_clean_up, setattr, connection, "isolation_level", None)
        try:
            if session.is_postgresql:
                session.execute(f"SET LOCAL lock_timeout = {math.ceil(lock_timeout * 1000)}")
                session.execute(f"SET LOCAL idle_in_transaction_session_timeout = {math.ceil(idle_timeout * 1000)}")
            yield
            connection.commit()
        except BaseException:
            _clean_up(connection.rollback)
            raise


@contextmanager
def reading(session: Session) -> Iterator[bool]:
    """Wraps a read so that it leaves no snapshot behind, which would hide later commits from the next read.

    A transaction that the caller has begun is left alone. Yields whether that one reads from a snapshot.
    """
    was_open = _in_transaction(session)
    # `_in_transaction` may have configured MySQL's next transaction, so that one must always end.
    must_end = not was_open and (session.is_mysql or _keeps_snapshot(session))
    try:
        yield was_open and _keeps_snapshot(session)
    finally:
        if must_end:
            _clean_up(session.connection.rollback)


def _in_transaction(session: Session) -> bool:
    """Whether a transaction is open. True if the driver cannot tell."""
    connection = session.connection
    if not session.is_mysql:
        if hasattr(connection, "info"):
            return bool(connection.info.transaction_status)
        return bool(getattr(connection, "in_transaction", True))
    if hasattr(connection, "server_status"):
        session.execute("DO 0")  # PyMySQL updates the status only after a statement without rows.
        return bool(connection.server_status & _SERVER_STATUS_IN_TRANS)
    try:
        session.execute("SET TRANSACTION READ ONLY")
    except Exception as error:
        if error.args[:1] == (_ER_CANT_CHANGE_TX_CHARACTERISTICS,):
            return True
        raise
    return False


def _keeps_snapshot(session: Session) -> bool:
    if session.is_mysql:
        rows = session.execute("SHOW VARIABLES WHERE variable_name IN ('transaction_isolation', 'tx_isolation')")
        return any(level == "REPEATABLE-READ" for _, level in rows)
    if session.is_postgresql:
        return session.execute("SHOW transaction_isolation")[0][0] in {"repeatable read", "serializable"}
    return session.dialect is Dialect.SQLITE and session.execute("PRAGMA journal_mode") == [("wal",)]


def _clean_up(action: Callable[..., object], *arguments: Any) -> None:
    # This fails on a lost connection, whose transaction and settings are gone anyway.
    with suppress(Exception):
        action(*arguments)
