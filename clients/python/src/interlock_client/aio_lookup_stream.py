"""Many look-ups over one StreamLookup call, for programs with asyncio."""

import asyncio
import itertools
from collections.abc import AsyncIterator, Callable
from typing import Any

import grpc

from .errors import InterlockError, Refused, Unavailable, from_rpc
from .lookup_stream import refused
from .v1 import platform_pb2

type Questions = AsyncIterator[platform_pb2.StreamLookupRequest]
type Answers = Any  # a call of grpc.aio: an asynchronous iterator of StreamLookupResponse that can be cancelled

# If the node refuses a stream while its first question is being written, grpc.aio replaces the status with INTERNAL.
STATUS_LOST = "STATUS_LOST"


class _Stream:
    """One StreamLookup call, with the questions that it has not answered yet."""

    def __init__(self, open_call: Callable[[Questions], Answers]) -> None:
        self._questions: asyncio.Queue[platform_pb2.StreamLookupRequest | None] = asyncio.Queue()
        self.waiting: dict[int, asyncio.Future[platform_pb2.LookupResponse]] = {}
        self.has_ended = False
        self._call = open_call(self._requests())
        self._reader = asyncio.create_task(self._read())

    def ask(self, number: int, question: platform_pb2.LookupRequest) -> asyncio.Future[platform_pb2.LookupResponse]:
        answer = self.waiting[number] = asyncio.get_running_loop().create_future()
        self._questions.put_nowait(platform_pb2.StreamLookupRequest(id=number, lookup=question))
        return answer

    async def close(self) -> None:
        self._call.cancel()
        await asyncio.wait([self._reader])

    async def _requests(self) -> Questions:
        while (question := await self._questions.get()) is not None:
            yield question

    async def _read(self) -> None:
        end: InterlockError = Unavailable("the node has ended the stream", code=grpc.StatusCode.UNAVAILABLE)
        has_answered = False
        try:
            async for message in self._call:
                has_answered = True
                answer = self.waiting.pop(message.id, None)
                if answer is None or answer.done():
                    continue
                if message.HasField("answer"):
                    answer.set_result(message.answer)
                else:
                    answer.set_exception(refused(message.refused))
        except grpc.RpcError as error:
            end = from_rpc(error)
            if end.code is grpc.StatusCode.INTERNAL and not has_answered:
                end = Refused(end.message, code=end.code, reason=STATUS_LOST)
        except asyncio.CancelledError:
            end = Unavailable("the client was closed", code=grpc.StatusCode.CANCELLED)
        self.has_ended = True
        self._questions.put_nowait(None)  # ends the task that sends the questions
        for answer in self.waiting.values():
            if not answer.done():
                answer.set_exception(end)
        self.waiting.clear()


class AsyncLookupStream:
    """Asks over a stream that all tasks share. After it has broken, the next question opens another."""

    def __init__(self, open_call: Callable[[Questions], Answers]) -> None:
        self._open_call = open_call
        self._numbers = itertools.count(1)
        self._stream: _Stream | None = None

    async def ask(self, question: platform_pb2.LookupRequest, timeout: float) -> platform_pb2.LookupResponse:
        """Waits for the answer to a question; raises what the node refused it with, or what the stream broke with."""
        if self._stream is None or self._stream.has_ended:
            self._stream = _Stream(self._open_call)
        stream, number = self._stream, next(self._numbers)
        try:
            async with asyncio.timeout(timeout):
                return await stream.ask(number, question)
        except TimeoutError:
            message = f"no answer within {timeout:.3f} s"
            raise Unavailable(message, code=grpc.StatusCode.DEADLINE_EXCEEDED) from None
        finally:
            stream.waiting.pop(number, None)

    async def close(self) -> None:
        """Ends the stream."""
        stream, self._stream = self._stream, None
        if stream is not None:
            await stream.close()
