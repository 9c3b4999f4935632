"""One node's channel and the stubs of its methods, for threads or asyncio."""

import threading
from collections.abc import Callable
from types import ModuleType
from typing import Any

from . import methods
from .connection import Connection


class Stubs:
    """Opens the channel for the first stub, and again after `detach`. `api` is `grpc` or `grpc.aio`."""

    def __init__(self, connection: Connection, api: ModuleType) -> None:
        self._connection = connection
        self._api = api
        self._lock = threading.Lock()
        self._channel: Any = None
        self._stubs: dict[str, Callable[..., Any]] = {}

    def get(self, method: methods.Method[Any], kind: str = "unary_unary") -> Any:
        """The stub of a method. `kind` names the channel's method that makes it."""
        with self._lock:
            if method.path not in self._stubs:
                if self._channel is None:
                    self._channel = self._connect()
                self._stubs[method.path] = getattr(self._channel, kind)(
                    method.path,
                    request_serializer=methods.serialize,
                    response_deserializer=method.answer.FromString,
                )
            return self._stubs[method.path]

    def open_stream(self, method: methods.Method[Any], request: Any, timeout: float | None = None) -> Any:
        """A call of gRPC whose answers are a stream."""
        stub = self.get(method, "stream_stream" if method is methods.STREAM_LOOKUP else "unary_stream")
        return stub(request, timeout=timeout, metadata=self._connection.metadata)

    def detach(self) -> Any:
        """Forgets the channel, and returns it for the caller to close; `None` if none is open."""
        with self._lock:
            channel, self._channel, self._stubs = self._channel, None, {}
        return channel

    def _connect(self) -> Any:
        to = self._connection
        if to.credentials is None:
            return self._api.insecure_channel(to.address, options=to.options)
        return self._api.secure_channel(to.address, to.credentials, options=to.options)
