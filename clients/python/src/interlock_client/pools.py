"""Connections that pools and frameworks have wrapped."""

import inspect
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any, NamedTuple

# Where DBUtils, SQLAlchemy's pools and SQLAlchemy's `Connection` keep what they wrap.
_INNER_ATTRIBUTES = ("_con", "dbapi_connection", "connection")
_MAX_WRAPPERS = 8


class DriverConnection(NamedTuple):
    """A DB-API 2 connection, with the name and `paramstyle` of its driver."""

    connection: Any
    module: str
    paramstyle: str


def unwrap(connection: Any) -> DriverConnection:
    """Finds the driver's own connection."""
    if _is_dbutils(connection):
        connection.cursor().close()  # Lets it replace a lost connection.
    inner = connection
    for _ in range(_MAX_WRAPPERS):
        if inspect.iscoroutinefunction(getattr(inner, "commit", None)):
            break
        for kind in type(inner).__mro__:
            module = kind.__module__
            while module:
                style = getattr(sys.modules.get(module), "paramstyle", None)
                if style is not None:
                    return DriverConnection(inner, module, str(style))
                module = module.rpartition(".")[0]
        inner = next((getattr(inner, name) for name in _INNER_ATTRIBUTES if hasattr(inner, name)), None)
    message = f"expected a connection of a DB-API 2 driver, or one from a pool of them, got {type(connection)}"
    raise TypeError(message)


@contextmanager
def borrow(connect: Callable[[], Any]) -> Iterator[Any]:
    """Holds a connection for a follower. `connect` returns one, or a context manager that yields one."""
    opened = connect()
    with closing(opened) if hasattr(opened, "close") else opened as connection:
        if _is_dbutils(connection):
            # Otherwise it repeats a failed statement of the handler on a new connection, outside the transaction.
            connection.begin()
        yield connection


def _is_dbutils(connection: Any) -> bool:
    return type(connection).__module__.lower().startswith("dbutils.")
