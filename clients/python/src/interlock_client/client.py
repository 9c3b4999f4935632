"""The client for programs with threads."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from types import TracebackType
from typing import Any, Callable, TypeVar

import grpc
from google.protobuf.message import Message

from . import methods
from .activities import Activities, ApplicationAnswer, ClosedActivities, DisputedActivities
from .calls import Question, Write
from .connection import connection
from .customers import AddedCustomers, KnownCustomer, add_request, batches, known, list_requests
from .errors import InterlockError, Refused, Unavailable, from_rpc
from .loans import Loan, LoanOutcome, Loans
from .lookup_stream import LookupStream
from .lookups import ApplicantAnswer, Lookups, SubjectAnswer
from .retry import Retry
from .subjects import Customer
from .terms import Measure
from .v1 import customers_pb2
from .writing import Written

Answer = TypeVar("Answer")

# After how many seconds to try again whether the node takes streams of look-ups.
STREAM_AGAIN = 60.0


class Client(
    Lookups[ApplicantAnswer, list[SubjectAnswer]],
    Activities[Written, ApplicationAnswer, ClosedActivities, DisputedActivities],
    Loans[list[LoanOutcome], dict[str, Loan]],
):
    """Talks to a node. All threads may use one client; it connects at its first call, so make it before or after a
    fork, but call it only after.

    `target` is `https://HOST:PORT`, `http://127.0.0.1:PORT` or `unix:/PATH`; `token` is the node's, and `ca` a file
    with the certificates to trust. By default they come from INTERLOCK_NODE, INTERLOCK_TOKEN and INTERLOCK_CA. Look-ups
    and checks of applications may take `deadline` seconds, and other calls `write_deadline`, with all their tries.

    `on_unavailable` is their answer if the node cannot be reached, is too slow or too busy; without it they raise
    `Unavailable`.
    """

    def __init__(
        self,
        target: str | None = None,
        *,
        token: str | None = None,
        ca: str | Path | None = None,
        deadline: float = 1.0,
        write_deadline: float = 30.0,
        on_unavailable: Measure | None = None,
    ) -> None:
        self._connection = connection(target, token, ca)
        self._deadline = deadline
        self._write_deadline = write_deadline
        self._on_unavailable = on_unavailable
        self._lock = threading.Lock()
        self._channel: grpc.Channel | None = None
        self._calls: dict[str, Callable[..., Any]] = {}
        self._stream = LookupStream(lambda questions: self.open_stream(methods.STREAM_LOOKUP, questions))
        self._no_stream_until = 0.0

    def add_customers(self, customers: Iterable[Customer], *, partial: bool = False) -> AddedCustomers:
        """Names this platform's customers to the node, 1,000 at a time. Known ones get the new identifiers and group.
        With `partial`, a malformed customer costs only himself.
        """
        result = AddedCustomers()
        for batch in batches(customers):
            request = add_request(batch, partial=partial)
            result = result.plus(batch, self._call(methods.ADD_CUSTOMERS, request))
        return result

    def remove_customers(self, references: Iterable[str]) -> int:
        """Removes customers, 1,000 at a time, and returns how many there were."""
        requests = (customers_pb2.RemoveCustomersRequest(references=batch) for batch in batches(references))
        return sum(self._call(methods.REMOVE_CUSTOMERS, request).removed for request in requests)

    def list_customers(self, references: Iterable[str] | None = None) -> Iterator[KnownCustomer]:
        """The customers that the node knows, by reference: all, or those of `references`."""
        for request in list_requests(references):
            while True:
                page = self._call(methods.LIST_CUSTOMERS, request)
                yield from known(page)
                request.page_token = page.next_page_token
                if not request.page_token:
                    break

    def check_customers(self) -> None:
        """Raises `Refused` if the node is too old to know this platform's customers."""
        try:
            self._try(methods.LIST_CUSTOMERS, customers_pb2.ListCustomersRequest(page_size=1), Retry(5.0))
        except Refused as error:
            if error.code is grpc.StatusCode.UNIMPLEMENTED:
                message = "this version of the node knows no customers: upgrade it"
                raise Refused(message, code=error.code) from None
            raise

    def open_stream(self, method: methods.Method[methods.Answer], request: Any) -> Any:
        """A call of gRPC whose answers are a stream."""
        call = self._method(method, "stream_stream" if method is methods.STREAM_LOOKUP else "unary_stream")
        return call(request, metadata=self._connection.metadata)

    def close(self) -> None:
        """Ends the connection. The next call opens another."""
        self._stream.close()
        with self._lock:
            channel, self._channel, self._calls = self._channel, None, {}
        if channel is not None:
            channel.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def _answer(self, question: Question[Answer], deadline: float | None, on_unavailable: Measure | None) -> Answer:
        retry = Retry(self._deadline if deadline is None else deadline)
        try:
            while True:
                try:
                    return question.read(self._ask(question, retry))
                except InterlockError as error:
                    time.sleep(retry.wait_after(error))
        except Unavailable as error:
            return question.unanswered(error, self._on_unavailable if on_unavailable is None else on_unavailable)

    def _ask(self, question: Question[Any], retry: Retry) -> Any:
        if question.method is methods.LOOKUP and time.monotonic() >= self._no_stream_until:
            try:
                return self._stream.ask(question.request, retry.remaining())
            except InterlockError as error:
                if error.code is grpc.StatusCode.UNIMPLEMENTED or error.reason == "TOO_MANY_STREAMS":
                    self._no_stream_until = time.monotonic() + STREAM_AGAIN
                elif error.reason != "BAD_REQUEST":
                    raise
                # Only the refusal of a single call names the fields that are wrong.
        return self._try(question.method, question.request, retry)

    def _write(
        self,
        method: methods.Method[methods.Answer],
        request: Write,
        read: Callable[[methods.Answer], Answer],
        deadline: float | None,
    ) -> Answer:
        try:
            return read(self._call(method, request, deadline))
        except Unavailable as error:
            error.idempotency_key = request.idempotency_key
            raise

    def _call_each(
        self,
        method: methods.Method[methods.Answer],
        requests: Sequence[Message],
        read: Callable[[list[methods.Answer]], Answer],
        deadline: float | None,
    ) -> Answer:
        return read([self._call(method, request, deadline) for request in requests])

    def _call(
        self, method: methods.Method[methods.Answer], request: Message, deadline: float | None = None
    ) -> methods.Answer:
        """Makes a call that is safe to repeat, until it is answered or refused, or its time is over."""
        retry = Retry(self._write_deadline if deadline is None else deadline)
        while True:
            try:
                return self._try(method, request, retry)
            except InterlockError as error:
                time.sleep(retry.wait_after(error))

    def _try(self, method: methods.Method[methods.Answer], request: Message, retry: Retry) -> methods.Answer:
        call = self._method(method, "unary_unary")
        try:
            answer: methods.Answer = call(request, timeout=retry.remaining(), metadata=self._connection.metadata)
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        return answer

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


def _channel(to: Any) -> grpc.Channel:
    if to.credentials is None:
        return grpc.insecure_channel(to.address, options=to.options)
    return grpc.secure_channel(to.address, to.credentials, options=to.options)
