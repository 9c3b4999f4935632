"""The connection to one node, for programs with threads."""

from __future__ import annotations

import threading
from concurrent.futures import Future
from typing import Any, Callable

import grpc
from google.protobuf.message import Message

from . import methods
from .calls import log_warnings
from .connection import Connection
from .errors import from_rpc
from .failover import Attempt
from .lookup_stream import LookupStream


class Link:
    """Connects at its first call, and again after `close`."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._lock = threading.Lock()
        self._channel: grpc.Channel | None = None
        self._calls: dict[str, Callable[..., Any]] = {}
        self.lookups = LookupStream(lambda questions: self.open_stream(methods.STREAM_LOOKUP, questions))

    def call(self, method: methods.Method[methods.Answer], request: Message, timeout: float) -> methods.Answer:
        """Makes one attempt, and waits for it."""
        stub: Any = self._method(method, "unary_unary")
        answer: methods.Answer
        try:
            answer, call = stub.with_call(request, timeout=timeout, metadata=self._connection.metadata)
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        log_warnings(method, call.initial_metadata())
        return answer

    def start(self, method: methods.Method[Any], request: Message, timeout: float) -> Attempt:
        """Begins one attempt."""
        stub: Any = self._method(method, "unary_unary")
        call = stub.future(request, timeout=timeout, metadata=self._connection.metadata)
        answer: Future[Any] = Future()

        def finish(call: Any) -> None:
            if call.code() is grpc.StatusCode.OK:
                log_warnings(method, call.initial_metadata())
                answer.set_result(call.result())
            else:
                answer.set_exception(from_rpc(call, method.path))

        call.add_done_callback(finish)
        return Attempt(answer, call.cancel)

    def open_stream(self, method: methods.Method[methods.Answer], request: Any) -> Any:
        """A call of gRPC whose answers are a stream."""
        call = self._method(method, "stream_stream" if method is methods.STREAM_LOOKUP else "unary_stream")
        return call(request, metadata=self._connection.metadata)

    def close(self) -> None:
        """Ends the connection."""
        self.lookups.close()
        with self._lock:
            channel, self._channel, self._calls = self._channel, None, {}
        if channel is not None:
            channel.close()

    def _method(self, method: methods.Method[methods.Answer], kind: str) -> Callable[..., Any]:
        with self._lock:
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


def _channel(to: Connection) -> grpc.Channel:
    if to.credentials is None:
        return grpc.insecure_channel(to.address, options=to.options)
    return grpc.secure_channel(to.address, to.credentials, options=to.options)
