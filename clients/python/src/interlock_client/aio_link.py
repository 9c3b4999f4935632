"""The connection to one node, for programs with asyncio."""

from __future__ import annotations

from typing import Any, Callable

import grpc
from google.protobuf.message import Message

from . import methods
from .aio_lookup_stream import AsyncLookupStream
from .calls import log_warnings
from .connection import Connection
from .errors import from_rpc


class AsyncLink:
    """Connects at its first call, and again after `close`."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._channel: grpc.aio.Channel | None = None
        self._calls: dict[str, Callable[..., Any]] = {}
        self.lookups = AsyncLookupStream(lambda questions: self.open_stream(methods.STREAM_LOOKUP, questions))

    async def call(self, method: methods.Method[methods.Answer], request: Message, timeout: float) -> methods.Answer:
        """Makes one attempt."""
        stub = self._method(method, "unary_unary")
        try:
            call = stub(request, timeout=timeout, metadata=self._connection.metadata)
            answer: methods.Answer = await call
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        log_warnings(method, await call.initial_metadata())
        return answer

    def open_stream(self, method: methods.Method[methods.Answer], request: Any) -> Any:
        """A call of gRPC whose answers are a stream."""
        call = self._method(method, "stream_stream" if method is methods.STREAM_LOOKUP else "unary_stream")
        return call(request, metadata=self._connection.metadata)

    async def close(self) -> None:
        """Ends the connection."""
        await self.lookups.close()
        channel, self._channel, self._calls = self._channel, None, {}
        if channel is not None:
            await channel.close(None)

    def _method(self, method: methods.Method[methods.Answer], kind: str) -> Callable[..., Any]:
        if method.path not in self._calls:
            if self._channel is None:
                self._channel = _channel(self._connection)
            make = getattr(self._channel, kind)
            self._calls[method.path] = make(
                method.path,
                request_serializer=methods.serialize,
                response_deserializer=method.answer.FromString,
            )
        return self._calls[method.path]


def _channel(to: Connection) -> grpc.aio.Channel:
    if to.credentials is None:
        return grpc.aio.insecure_channel(to.address, options=to.options)
    return grpc.aio.secure_channel(to.address, to.credentials, options=to.options)
