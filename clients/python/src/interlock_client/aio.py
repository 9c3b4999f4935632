"""The client for programs with asyncio."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterable, Sequence
from contextlib import closing
from pathlib import Path
from types import TracebackType
from typing import Any, Self

import grpc
from google.protobuf.message import Message

from . import methods
from .activities import Activities, ApplicationAnswer, ClosedActivities, DisputedActivities
from .aio_link import AsyncLink
from .aio_lookup_stream import STATUS_LOST
from .calls import CallSequence, Question, Write
from .client import STREAM_AGAIN
from .connection import connections
from .customers import AddedCustomers, KnownCustomer, add_request, batches, known, list_requests
from .errors import InterlockError, Unavailable
from .explanations import Dispute, Explanation, KnownFlag, Notice
from .exposure import Exposure, Exposures
from .failover import Attempt, Failover, Ranking
from .loans import ListOutcome, Loan, LoanOutcome, Loans
from .lookups import ApplicantAnswer, Lookups, SubjectAnswer
from .queries import Queries
from .retry import Retry
from .subjects import Customer
from .terms import Measure
from .tokens import TokenSource
from .v1 import customers_pb2
from .writing import Written

type Awaited[Answer] = Coroutine[Any, Any, Answer]


class AsyncClient(
    Lookups[Awaited[ApplicantAnswer], Awaited[list[SubjectAnswer]]],
    Activities[Awaited[Written], Awaited[ApplicationAnswer], Awaited[ClosedActivities], Awaited[DisputedActivities]],
    Loans[Awaited[list[LoanOutcome]], Awaited[dict[str, Loan]], Awaited[ListOutcome]],
    Exposures[Awaited[Exposure]],
    Queries[Awaited[Explanation], Awaited[Notice], Awaited[list[KnownFlag]], Awaited[list[Dispute]]],
):
    """As `Client`, with methods to await. It belongs to the event loop that first uses it."""

    def __init__(
        self,
        target: str | Sequence[str] | None = None,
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
        targets = connections(target, token, ca, token_file=token_file, cert=cert, key=key)
        self._links = [AsyncLink(connection) for connection in targets]
        self._ranking = Ranking(len(targets))
        self._deadline = deadline
        self._write_deadline = write_deadline
        self._on_unavailable = on_unavailable
        self._no_stream_until = 0.0

    async def add_customers(
        self, customers: Iterable[Customer], *, partial: bool = False, correction: bool = False
    ) -> AddedCustomers:
        """Names this platform's customers to the node, 1,000 at a time. Known ones get the new identifiers and group.
        With `partial`, a malformed customer costs only himself. With `correction`, omitted identifiers were never the
        customer's, and are released from manual actions. Show the result's `warnings` to a person.
        """
        result = AddedCustomers()
        for batch in batches(customers):
            request = add_request(batch, partial=partial, correction=correction)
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

    def open_stream[Response: Message](self, method: methods.Method[Response], request: Any) -> Any:
        """A call of gRPC whose answers are a stream."""
        return self._links[self._ranking.best()].open_stream(method, request)

    async def close(self) -> None:
        """Ends the connections. The next call opens new ones."""
        for link in self._links:
            await link.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()

    async def _answer[Answer](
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

    async def _ask_with_retries[Answer](self, question: Question[Answer], retry: Retry) -> Answer:
        while True:
            try:
                return question.read(await self._ask(question, retry))
            except InterlockError as error:
                await asyncio.sleep(retry.wait_after(error))

    async def _ask(self, question: Question[Any], retry: Retry) -> Any:
        if question.method is methods.LOOKUP and time.monotonic() >= self._no_stream_until:
            try:
                return await self._run(
                    methods.LOOKUP, retry, lambda link, left: link.lookups.ask(question.request, left)
                )
            except InterlockError as error:
                if error.code is grpc.StatusCode.UNIMPLEMENTED or error.reason == "TOO_MANY_STREAMS":
                    self._no_stream_until = time.monotonic() + STREAM_AGAIN
                elif error.reason not in {"BAD_REQUEST", "BAD_TOKEN", STATUS_LOST}:
                    raise
                # Only the refusal of a single call names the fields that are wrong.
                # It also sends the current token, whereas a stream keeps the one that opened it.
        return await self._try(question.method, question.request, retry)

    async def _write[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        request: Write,
        read: Callable[[Response], Answer],
        deadline: float | None,
    ) -> Answer:
        try:
            return read(await self._call(method, request, deadline))
        except Unavailable as error:
            error.idempotency_key = request.idempotency_key
            raise

    async def _call_each[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        requests: Sequence[Message],
        read: Callable[[list[Response]], Answer],
        deadline: float | None,
    ) -> Answer:
        return read([await self._call(method, request, deadline) for request in requests])

    async def _call_pages[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        request: Message,
        advance: Callable[[Response], bool],
        read: Callable[[list[Response]], Answer],
        deadline: float | None,
    ) -> Answer:
        pages: list[Response] = []
        while not pages or advance(pages[-1]):
            pages.append(await self._call(method, request, deadline))
        return read(pages)

    async def _call_sequence[Response: Message, Answer](
        self, method: methods.Method[Response], sequence: CallSequence[Message, Response, Answer]
    ) -> Answer:
        try:
            request, deadline = next(sequence)
            while True:
                try:
                    response = await self._call(method, request, deadline)
                except InterlockError as error:
                    request, deadline = sequence.throw(error)
                else:
                    request, deadline = sequence.send(response)
        except StopIteration as end:
            answer: Answer = end.value
            return answer

    async def _export[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        request: Message,
        read: Callable[[list[Response]], Answer],
        deadline: float,
    ) -> Answer:
        whole = Retry(deadline)
        start = Retry(min(deadline, self._write_deadline))
        parts: list[Response] = []
        while True:
            node = self._ranking.best()
            try:
                await self._links[node].read_stream(method, request, whole.remaining(), parts.append)
            except InterlockError as error:
                self._ranking.on_error(node, error)
                if parts:
                    raise
                await asyncio.sleep(start.wait_after(error))
            else:
                return read(parts)

    async def _call[Response: Message](
        self, method: methods.Method[Response], request: Message, deadline: float | None = None
    ) -> Response:
        """Makes a call that is safe to repeat, until it is answered or refused, or its time is over."""
        retry = Retry(self._write_deadline if deadline is None else deadline)
        while True:
            try:
                return await self._try(method, request, retry)
            except InterlockError as error:
                await asyncio.sleep(retry.wait_after(error))

    async def _try[Response: Message](
        self, method: methods.Method[Response], request: Message, retry: Retry
    ) -> Response:
        return await self._run(method, retry, lambda link, left: link.call(method, request, left))

    async def _run[Response: Message](
        self,
        method: methods.Method[Response],
        retry: Retry,
        attempt: Callable[[AsyncLink, float], Awaited[Response]],
    ) -> Response:
        if len(self._links) == 1:
            return await attempt(self._links[0], retry.remaining())

        def start(node: int, left: float) -> Attempt:
            task = asyncio.create_task(attempt(self._links[node], left))
            # Or asyncio would log the failure of an abandoned attempt.
            task.add_done_callback(lambda done: done.cancelled() or done.exception())
            return Attempt(task, task.cancel)

        with closing(Failover(self._ranking, method, retry.remaining(), start)) as call:
            while (seconds := call.advance()) is not None:
                if call.futures:
                    await asyncio.wait(call.futures, timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
                else:
                    await asyncio.sleep(seconds)
            answer: Response = call.answer
            return answer
