"""Many look-ups over one StreamLookup call."""

import itertools
import queue
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Any

import grpc

from .errors import CODES, InterlockError, Unavailable, from_rpc, refusal
from .failover import Attempt
from .v1 import platform_pb2

type Questions = Iterator[platform_pb2.StreamLookupRequest]
type Answers = Any  # a call of gRPC: an iterator of StreamLookupResponse that can be cancelled


def refused(refusal_message: platform_pb2.Refused) -> InterlockError:
    """The exception for a question that the node refused."""
    wait = refusal_message.retry_after_micros
    return refusal(
        CODES.get(refusal_message.code, grpc.StatusCode.UNKNOWN),
        refusal_message.message,
        refusal_message.reason,
        retry_after=wait / 1e6 if wait else None,
    )


class _Stream:
    """One StreamLookup call, with the questions that it has not answered yet."""

    def __init__(self, open_call: Callable[[Questions], Answers]) -> None:
        self._questions: queue.SimpleQueue[platform_pb2.StreamLookupRequest | None] = queue.SimpleQueue()
        self._waiting: dict[int, Future[platform_pb2.LookupResponse]] = {}
        self._lock = threading.Lock()
        self._end: InterlockError | None = None
        self._call = open_call(iter(self._questions.get, None))
        threading.Thread(target=self._read, name="interlock-lookups", daemon=True).start()

    @property
    def has_ended(self) -> bool:
        return self._end is not None

    def ask(self, number: int, question: platform_pb2.LookupRequest) -> Future[platform_pb2.LookupResponse]:
        answer: Future[platform_pb2.LookupResponse] = Future()
        with self._lock:
            if self._end is not None:
                answer.set_exception(self._end)
                return answer
            self._waiting[number] = answer
        self._questions.put(platform_pb2.StreamLookupRequest(id=number, lookup=question))
        return answer

    def forget(self, number: int) -> None:
        """Nobody waits for this answer any more."""
        with self._lock:
            self._waiting.pop(number, None)

    def close(self) -> None:
        self._call.cancel()

    def _read(self) -> None:
        end: InterlockError = Unavailable("the node has ended the stream", code=grpc.StatusCode.UNAVAILABLE)
        try:
            for message in self._call:
                with self._lock:
                    answer = self._waiting.pop(message.id, None)
                if answer is None:
                    continue
                if message.HasField("answer"):
                    answer.set_result(message.answer)
                else:
                    answer.set_exception(refused(message.refused))
        except grpc.RpcError as error:
            end = from_rpc(error)
        with self._lock:
            self._end = end
            unanswered, self._waiting = self._waiting, {}
        self._questions.put(None)
        for answer in unanswered.values():
            answer.set_exception(end)


class LookupStream:
    """Asks over a stream that all threads share. After it has broken, the next question opens another."""

    def __init__(self, open_call: Callable[[Questions], Answers]) -> None:
        self._open_call = open_call
        self._numbers = itertools.count(1)
        self._lock = threading.Lock()
        self._stream: _Stream | None = None

    def ask(self, question: platform_pb2.LookupRequest, timeout: float) -> platform_pb2.LookupResponse:
        """Waits for the answer to a question; raises what the node refused it with, or what the stream broke with."""
        number = next(self._numbers)
        stream, answer = self._send(number, question)
        try:
            return answer.result(timeout)
        except TimeoutError:
            message = f"no answer within {timeout:.3f} s"
            raise Unavailable(message, code=grpc.StatusCode.DEADLINE_EXCEEDED) from None
        finally:
            stream.forget(number)

    def start(self, question: platform_pb2.LookupRequest) -> Attempt:
        """Sends a question without waiting for its answer."""
        number = next(self._numbers)
        stream, answer = self._send(number, question)
        return Attempt(answer, lambda: stream.forget(number))

    def _send(
        self, number: int, question: platform_pb2.LookupRequest
    ) -> tuple[_Stream, Future[platform_pb2.LookupResponse]]:
        with self._lock:
            if self._stream is None or self._stream.has_ended:
                self._stream = _Stream(self._open_call)
            return self._stream, self._stream.ask(number, question)

    def close(self) -> None:
        """Ends the stream."""
        with self._lock:
            stream, self._stream = self._stream, None
        if stream is not None:
            stream.close()
