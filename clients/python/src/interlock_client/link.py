"""The connection to one node, for programs with threads."""

from collections.abc import Callable
from concurrent.futures import Future
from typing import Any

import grpc
from google.protobuf.message import Message

from . import methods
from .calls import log_warnings
from .connection import Connection
from .errors import from_rpc
from .failover import Attempt
from .lookup_stream import LookupStream
from .stubs import Stubs


class Link:
    """Connects at its first call, and again after `close`."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._stubs = Stubs(connection, grpc)
        self.open_stream = self._stubs.open_stream
        self.lookups = LookupStream(lambda questions: self.open_stream(methods.STREAM_LOOKUP, questions))

    def call[Response: Message](self, method: methods.Method[Response], request: Message, timeout: float) -> Response:
        """Makes one attempt, and waits for it."""
        stub = self._stubs.get(method)
        answer: Response
        try:
            answer, call = stub.with_call(request, timeout=timeout, metadata=self._connection.metadata)
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        log_warnings(method, call.initial_metadata())
        return answer

    def start(self, method: methods.Method[Any], request: Message, timeout: float) -> Attempt:
        """Begins one attempt."""
        stub = self._stubs.get(method)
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

    def read_stream[Response: Message](
        self, method: methods.Method[Response], request: Message, timeout: float, take: Callable[[Response], None]
    ) -> None:
        """Makes one attempt at a call whose answers are a stream, and passes each of them to `take`."""
        call = self.open_stream(method, request, timeout)
        try:
            for answer in call:
                take(answer)
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        finally:
            call.cancel()

    def close(self) -> None:
        """Ends the connection."""
        self.lookups.close()
        if (channel := self._stubs.detach()) is not None:
            channel.close()
