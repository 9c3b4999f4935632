"""Running one test with both clients."""

import inspect
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import pytest

from interlock_client import AsyncClient, Client

both_clients = pytest.mark.parametrize("kind", [Client, AsyncClient])


async def result(returned: Any) -> Any:
    return await returned if inspect.isawaitable(returned) else returned


@asynccontextmanager
async def opened(kind: type, target: str, **options: Any) -> AsyncIterator[Any]:
    client = kind(target, **{"deadline": 30, **options})
    try:
        yield client
    finally:
        await result(client.close())
