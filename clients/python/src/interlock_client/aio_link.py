"""The connection to one node, for programs with asyncio."""

from collections.abc import Callable

import grpc
from google.protobuf.message import Message

from . import methods
from .aio_lookup_stream import AsyncLookupStream
from .calls import log_warnings
from .connection import Connection
from .errors import from_rpc
from .stubs import Stubs


class AsyncLink:
    """Connects at its first call, and again after `close`."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._stubs = Stubs(connection, grpc.aio)
        self.open_stream = self._stubs.open_stream
        self.lookups = AsyncLookupStream(lambda questions: self.open_stream(methods.STREAM_LOOKUP, questions))

    async def call[Response: Message](
        self, method: methods.Method[Response], request: Message, timeout: float
    ) -> Response:
        """Makes one attempt."""
        stub = self._stubs.get(method)
        try:
            call = stub(request, timeout=timeout, metadata=self._connection.metadata)
            answer: Response = await call
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        log_warnings(method, await call.initial_metadata())
        return answer

    async def read_stream[Response: Message](
        self, method: methods.Method[Response], request: Message, timeout: float, take: Callable[[Response], None]
    ) -> None:
        """Makes one attempt at a call whose answers are a stream, and passes each of them to `take`."""
        call = self.open_stream(method, request, timeout)
        try:
            async for answer in call:
                take(answer)
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        finally:
            call.cancel()

    async def close(self) -> None:
        """Ends the connection."""
        await self.lookups.close()
        if (channel := self._stubs.detach()) is not None:
            await channel.close(None)
