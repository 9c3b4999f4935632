"""The client for programs with asyncio."""

from __future__ import annotations

import asyncio
import time
from collections.abc import AsyncIterator, Coroutine, Iterable, Sequence
from pathlib import Path
from types import TracebackType
from typing import Any, Callable, TypeVar

import grpc
from google.protobuf.message import Message

from . import methods
from .activities import Activities, ApplicationAnswer, ClosedActivities, DisputedActivities
from .aio_lookup_stream import AsyncLookupStream
from .calls import Question, Write, log_warnings
from .client import STREAM_AGAIN
from .connection import connection
from .customers import AddedCustomers, KnownCustomer, add_request, batches, known, list_requests
from .errors import InterlockError, Unavailable, from_rpc
from .explanations import Dispute, Explanation, KnownFlag, Notice
from .loans import Loan, LoanOutcome, Loans
from .lookups import ApplicantAnswer, Lookups, SubjectAnswer
from .queries import Queries
from .retry import Retry
from .subjects import Customer
from .terms import Measure
from .tokens import TokenSource
from .v1 import customers_pb2
from .writing import Written

Answer = TypeVar("Answer")
Awaited = Coroutine[Any, Any, Answer]


class AsyncClient(
    Lookups[Awaited[ApplicantAnswer], Awaited[list[SubjectAnswer]]],
    Activities[Awaited[Written], Awaited[ApplicationAnswer], Awaited[ClosedActivities], Awaited[DisputedActivities]],
    Loans[Awaited[list[LoanOutcome]], Awaited[dict[str, Loan]]],
    Queries[Awaited[Explanation], Awaited[Notice], Awaited[list[KnownFlag]], Awaited[list[Dispute]]],
):
    """As `Client`, with methods to await. It belongs to the event loop that first uses it."""

    def __init__(
        self,
        target: str | None = None,
        *,
        token: str | TokenSource | None = None,
        token_file: str | Path | None = None,
        ca: str | Path | None = None,
        cert: str | Path | None = None,
        key: str | Path | None = None,
        deadline: float = 1.0,
        write_deadline: float = 30.0,
        on_unavailable: Measure | None = None,
    ) -> None:
        self._connection = connection(target, token, ca, token_file=token_file, cert=cert, key=key)
        self._deadline = deadline
        self._write_deadline = write_deadline
        self._on_unavailable = on_unavailable
        self._channel: grpc.aio.Channel | None = None
        self._calls: dict[str, Callable[..., Any]] = {}
        self._stream = AsyncLookupStream(lambda questions: self.open_stream(methods.STREAM_LOOKUP, questions))
        self._no_stream_until = 0.0

    async def add_customers(self, customers: Iterable[Customer], *, partial: bool = False) -> AddedCustomers:
        """Names this platform's customers to the node, 1,000 at a time. Known ones get the new identifiers and group.
        With `partial`, a malformed customer costs only himself.
        """
        result = AddedCustomers()
        for batch in batches(customers):
            request = add_request(batch, partial=partial)
            result = result.plus(batch, await self._call(methods.ADD_CUSTOMERS, request))
        return result

    async def remove_customers(self, references: Iterable[str]) -> int:
        """Removes customers, 1,000 at a time, and returns how many there were."""
        removed = 0
        for batch in batches(references):
            request = customers_pb2.RemoveCustomersRequest(references=batch)
            removed += (await self._call(methods.REMOVE_CUSTOMERS, request)).removed
        return removed

    async def list_customers(self, references: Iterable[str] | None = None) -> AsyncIterator[KnownCustomer]:
        """The customers that the node knows, by reference: all, or those of `references`."""
        for request in list_requests(references):
            while True:
                page = await self._call(methods.LIST_CUSTOMERS, request)
                for customer in known(page):
                    yield customer
                request.page_token = page.next_page_token
                if not request.page_token:
                    break

    def open_stream(self, method: methods.Method[methods.Answer], request: Any) -> Any:
        """A call of gRPC whose answers are a stream."""
        call = self._method(method, "stream_stream" if method is methods.STREAM_LOOKUP else "unary_stream")
        return call(request, metadata=self._connection.metadata)

    async def close(self) -> None:
        """Ends the connection. The next call opens another."""
        await self._stream.close()
        channel, self._channel, self._calls = self._channel, None, {}
        if channel is not None:
            await channel.close(None)

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()

    async def _answer(
        self, question: Question[Answer], deadline: float | None, on_unavailable: Measure | None
    ) -> Answer:
        seconds = self._deadline if deadline is None else deadline
        measure = self._on_unavailable if on_unavailable is None else on_unavailable
        reserve = question.reserve(seconds)
        retry = Retry(seconds - reserve)
        try:
            return await self._ask_with_retries(question, retry)
        except InterlockError as error:
            lookup = question.instead(error, measure)
            if lookup is not None:
                try:
                    return await self._ask_with_retries(lookup, Retry(retry.remaining() + reserve))
                except InterlockError as lookup_error:
                    error.message += f"; a look-up failed too: {lookup_error}"
            return question.unanswered(error, measure)

    async def _ask_with_retries(self, question: Question[Answer], retry: Retry) -> Answer:
        while True:
            try:
                return question.read(await self._ask(question, retry))
            except InterlockError as error:
                await asyncio.sleep(retry.wait_after(error))

    async def _ask(self, question: Question[Any], retry: Retry) -> Any:
        if question.method is methods.LOOKUP and time.monotonic() >= self._no_stream_until:
            try:
                return await self._stream.ask(question.request, retry.remaining())
            except InterlockError as error:
                if error.code is grpc.StatusCode.UNIMPLEMENTED or error.reason == "TOO_MANY_STREAMS":
                    self._no_stream_until = time.monotonic() + STREAM_AGAIN
                elif error.reason not in {"BAD_REQUEST", "BAD_TOKEN"}:
                    raise
                # Only the refusal of a single call names the fields that are wrong.
                # It also sends the current token, whereas a stream keeps the one that opened it.
        return await self._try(question.method, question.request, retry)

    async def _write(
        self,
        method: methods.Method[methods.Answer],
        request: Write,
        read: Callable[[methods.Answer], Answer],
        deadline: float | None,
    ) -> Answer:
        try:
            return read(await self._call(method, request, deadline))
        except Unavailable as error:
            error.idempotency_key = request.idempotency_key
            raise

    async def _call_each(
        self,
        method: methods.Method[methods.Answer],
        requests: Sequence[Message],
        read: Callable[[list[methods.Answer]], Answer],
        deadline: float | None,
    ) -> Answer:
        return read([await self._call(method, request, deadline) for request in requests])

    async def _call_pages(
        self,
        method: methods.Method[methods.Answer],
        request: Message,
        advance: Callable[[methods.Answer], bool],
        read: Callable[[list[methods.Answer]], Answer],
        deadline: float | None,
    ) -> Answer:
        pages: list[methods.Answer] = []
        while not pages or advance(pages[-1]):
            pages.append(await self._call(method, request, deadline))
        return read(pages)

    async def _call(
        self, method: methods.Method[methods.Answer], request: Message, deadline: float | None = None
    ) -> methods.Answer:
        """Makes a call that is safe to repeat, until it is answered or refused, or its time is over."""
        retry = Retry(self._write_deadline if deadline is None else deadline)
        while True:
            try:
                return await self._try(method, request, retry)
            except InterlockError as error:
                await asyncio.sleep(retry.wait_after(error))

    async def _try(self, method: methods.Method[methods.Answer], request: Message, retry: Retry) -> methods.Answer:
        stub = self._method(method, "unary_unary")
        try:
            call = stub(request, timeout=retry.remaining(), metadata=self._connection.metadata)
            answer: methods.Answer = await call
        except grpc.RpcError as error:
            raise from_rpc(error, method.path) from None
        log_warnings(method, await call.initial_metadata())
        return answer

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


def _channel(to: Any) -> grpc.aio.Channel:
    if to.credentials is None:
        return grpc.aio.insecure_channel(to.address, options=to.options)
    return grpc.aio.secure_channel(to.address, to.credentials, options=to.options)
