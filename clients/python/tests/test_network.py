"""Proxies and silent connections between the client and a real node."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import closing, suppress

import pytest
from consent import CONSENT
from consortium import Consortium

from interlock_client import AsyncClient, device


class Relay:
    """Forwards TCP connections to a Unix socket, except that it drops the bytes of the `silenced` ones."""

    def __init__(self, path: str) -> None:
        self._path = path
        self.target = ""
        self.connections = 0
        self.silenced = 0

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections = number = self.connections + 1

        async def copy(source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
            with suppress(ConnectionError):
                while data := await source.read(1 << 16):
                    if number > self.silenced:
                        sink.write(data)

        answers, questions = await asyncio.open_unix_connection(self._path)
        back = asyncio.create_task(copy(answers, writer))
        with closing(writer), closing(questions):
            await copy(reader, questions)
        await back


@pytest.fixture
async def relay(consortium: Consortium) -> AsyncIterator[Relay]:
    relay = Relay(consortium.target("lender-1").removeprefix("unix:"))
    async with await asyncio.start_server(relay.serve, "127.0.0.1", 0) as server:
        relay.target = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        yield relay


async def test_cleartext_bypasses_the_proxy(relay: Relay, monkeypatch: pytest.MonkeyPatch) -> None:
    async with await asyncio.start_server(lambda _, writer: writer.close(), "127.0.0.1", 0) as proxy:
        for name in ("no_proxy", "no_grpc_proxy", "grpc_proxy", "https_proxy"):
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{proxy.sockets[0].getsockname()[1]}")
        async with AsyncClient(relay.target, deadline=10) as client:
            await client.lookup_applicant(device("d"), **CONSENT)
    assert relay.connections == 1


async def test_a_silent_connection_is_replaced(relay: Relay) -> None:
    # This takes 15 seconds, and over a minute with gRPC's default ping timeout.
    async with AsyncClient(relay.target, deadline=45) as client:
        await client.lookup_applicant(device("d"), **CONSENT)
        relay.silenced = relay.connections
        await client.lookup_applicant(device("d"), **CONSENT)
    assert relay.connections == 2
