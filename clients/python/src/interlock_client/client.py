"""The client for programs with threads."""

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent import futures
from contextlib import closing
from pathlib import Path
from types import TracebackType
from typing import Any, Self

import grpc
from google.protobuf.message import Message

from . import methods
from .activities import Activities, ApplicationAnswer, ClosedActivities, DisputedActivities
from .calls import CallSequence, Question, Write
from .connection import connections
from .customers import AddedCustomers, KnownCustomer, add_request, batches, known, list_requests
from .errors import InterlockError, Unavailable
from .explanations import Dispute, Explanation, KnownFlag, Notice
from .exposure import Exposure, Exposures
from .failover import Attempt, Failover, Ranking
from .link import Link
from .loans import ListOutcome, Loan, LoanOutcome, Loans
from .lookups import ApplicantAnswer, Lookups, SubjectAnswer
from .queries import Queries
from .retry import Retry
from .subjects import Customer
from .terms import Measure
from .tokens import TokenSource
from .v1 import customers_pb2, platform_pb2
from .watch import Liveness, Watch
from .writing import Written

# After how many seconds to try again whether the node takes streams of look-ups.
STREAM_AGAIN = 60.0


class Client(
    Lookups[ApplicantAnswer, list[SubjectAnswer]],
    Activities[Written, ApplicationAnswer, ClosedActivities, DisputedActivities],
    Loans[list[LoanOutcome], dict[str, Loan], ListOutcome],
    Exposures[Exposure],
    Queries[Explanation, Notice, list[KnownFlag], list[Dispute]],
):
    """Talks to a node. All threads may use one client; it connects at its first call, so make it before or after a
    fork, but call it only after.

    `target` is `https://HOST:PORT`, `http://127.0.0.1:PORT` or `unix:/PATH`; `token` is the node's, and `ca` a file
    with the certificates to trust. By default they come from INTERLOCK_NODE, INTERLOCK_TOKEN and INTERLOCK_CA. Look-ups
    and checks of applications may take `deadline` seconds, and other calls `write_deadline`, with all their tries.

    For a cluster, `target` is a list of its nodes or a comma-separated string. Calls fail over within their deadlines.

    `on_unavailable` is their answer if the node cannot be reached, is too slow or too busy; without it they raise
    `Unavailable`.

    To rotate tokens without a restart, pass a `token_file` or a function as `token`. Both are consulted for each call,
    so the function must not block. `cert` and `key` are the PEM files of a client certificate.
    """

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
        self._links = [Link(connection) for connection in targets]
        self._ranking = Ranking(len(targets))
        self._deadline = deadline
        self._write_deadline = write_deadline
        self._on_unavailable = on_unavailable
        self._no_stream_until = 0.0

    def add_customers(
        self, customers: Iterable[Customer], *, partial: bool = False, correction: bool = False
    ) -> AddedCustomers:
        """Names this platform's customers to the node, 1,000 at a time. Known ones get the new identifiers and group.
        With `partial`, a malformed customer costs only himself. With `correction`, omitted identifiers were never the
        customer's, and are released from manual actions. Show the result's `warnings` to a person.
        """
        result = AddedCustomers()
        for batch in batches(customers):
            request = add_request(batch, partial=partial, correction=correction)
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

    def _watch(self, request: platform_pb2.WatchDecisionsRequest, liveness: Liveness) -> Watch:
        """For followers."""
        node = self._ranking.best()
        liveness.on_connect(request)
        return Watch(self._links[node].open_stream(methods.WATCH_DECISIONS, request), self._ranking, node, liveness)

    def open_stream[Response: Message](self, method: methods.Method[Response], request: Any) -> Any:
        """A call of gRPC whose answers are a stream."""
        return self._links[self._ranking.best()].open_stream(method, request)

    def close(self) -> None:
        """Ends the connections. The next call opens new ones."""
        for link in self._links:
            link.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def _answer[Answer](
        self, question: Question[Answer], deadline: float | None, on_unavailable: Measure | None
    ) -> Answer:
        seconds = self._deadline if deadline is None else deadline
        measure = self._on_unavailable if on_unavailable is None else on_unavailable
        reserve = question.reserve(seconds)
        retry = Retry(seconds - reserve)
        try:
            return self._ask_with_retries(question, retry)
        except InterlockError as error:
            lookup = question.instead(error, measure)
            if lookup is not None:
                try:
                    return self._ask_with_retries(lookup, Retry(retry.remaining() + reserve))
                except InterlockError as lookup_error:
                    error.message += f"; a look-up failed too: {lookup_error}"
            return question.unanswered(error, measure)

    def _ask_with_retries[Answer](self, question: Question[Answer], retry: Retry) -> Answer:
        while True:
            try:
                return question.read(self._ask(question, retry))
            except InterlockError as error:
                time.sleep(retry.wait_after(error))

    def _ask(self, question: Question[Any], retry: Retry) -> Any:
        if question.method is methods.LOOKUP and time.monotonic() >= self._no_stream_until:
            try:
                return self._ask_stream(question.request, retry)
            except InterlockError as error:
                if error.code is grpc.StatusCode.UNIMPLEMENTED or error.reason == "TOO_MANY_STREAMS":
                    self._no_stream_until = time.monotonic() + STREAM_AGAIN
                elif error.reason not in {"BAD_REQUEST", "BAD_TOKEN"}:
                    raise
                # Only the refusal of a single call names the fields that are wrong.
                # It also sends the current token, whereas a stream keeps the one that opened it.
        return self._try(question.method, question.request, retry)

    def _write[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        request: Write,
        read: Callable[[Response], Answer],
        deadline: float | None,
    ) -> Answer:
        try:
            return read(self._call(method, request, deadline))
        except Unavailable as error:
            error.idempotency_key = request.idempotency_key
            raise

    def _call_each[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        requests: Sequence[Message],
        read: Callable[[list[Response]], Answer],
        deadline: float | None,
    ) -> Answer:
        return read([self._call(method, request, deadline) for request in requests])

    def _call_pages[Response: Message, Answer](
        self,
        method: methods.Method[Response],
        request: Message,
        advance: Callable[[Response], bool],
        read: Callable[[list[Response]], Answer],
        deadline: float | None,
    ) -> Answer:
        pages: list[Response] = []
        while not pages or advance(pages[-1]):
            pages.append(self._call(method, request, deadline))
        return read(pages)

    def _call_sequence[Response: Message, Answer](
        self, method: methods.Method[Response], sequence: CallSequence[Message, Response, Answer]
    ) -> Answer:
        try:
            request, deadline = next(sequence)
            while True:
                try:
                    response = self._call(method, request, deadline)
                except InterlockError as error:
                    request, deadline = sequence.throw(error)
                else:
                    request, deadline = sequence.send(response)
        except StopIteration as end:
            answer: Answer = end.value
            return answer

    def _export[Response: Message, Answer](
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
                self._links[node].read_stream(method, request, whole.remaining(), parts.append)
            except InterlockError as error:
                self._ranking.on_error(node, error)
                if parts:
                    raise
                time.sleep(start.wait_after(error))
            else:
                return read(parts)

    def _call[Response: Message](
        self, method: methods.Method[Response], request: Message, deadline: float | None = None
    ) -> Response:
        """Makes a call that is safe to repeat, until it is answered or refused, or its time is over."""
        retry = Retry(self._write_deadline if deadline is None else deadline)
        while True:
            try:
                return self._try(method, request, retry)
            except InterlockError as error:
                time.sleep(retry.wait_after(error))

    def _try[Response: Message](self, method: methods.Method[Response], request: Message, retry: Retry) -> Response:
        if len(self._links) == 1:
            return self._links[0].call(method, request, retry.remaining())
        return self._fail_over(method, retry, lambda node, left: self._links[node].start(method, request, left))

    def _ask_stream(self, request: platform_pb2.LookupRequest, retry: Retry) -> platform_pb2.LookupResponse:
        if len(self._links) == 1:
            return self._links[0].lookups.ask(request, retry.remaining())
        return self._fail_over(methods.LOOKUP, retry, lambda node, _: self._links[node].lookups.start(request))

    def _fail_over[Response: Message](
        self, method: methods.Method[Response], retry: Retry, start: Callable[[int, float], Attempt]
    ) -> Response:
        with closing(Failover(self._ranking, method, retry.remaining(), start)) as call:
            while (seconds := call.advance()) is not None:
                if call.futures:
                    futures.wait(call.futures, seconds, futures.FIRST_COMPLETED)
                else:
                    time.sleep(seconds)
            answer: Response = call.answer
            return answer
