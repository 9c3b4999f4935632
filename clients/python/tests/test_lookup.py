"""Look-ups over streams and single calls, and what the caller gets when the node does not answer."""

import asyncio
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise
from typing import Any

import grpc
import pytest
from fake_node import PLATFORM, FakeNode, refusal
from interlock_client.v1 import platform_pb2

from interlock_client import AsyncClient, Client, Measure, Refused, Unavailable, device, phone

LOCKED = "dev-locked"


def answer(question: platform_pb2.LookupRequest, _: Any = None) -> platform_pb2.LookupResponse:
    """LOCK for the device `dev-locked`, NONE for all others."""
    response = platform_pb2.LookupResponse()
    for applicant in question.applicants:
        measures = [6 * (identifier.identifier.value == LOCKED) for identifier in applicant.identifiers]
        said = response.applicants.add(apply=max(measures), complete=True)
        if max(measures):
            said.decided_by = measures.index(max(measures))
    for subject in question.subjects:
        response.decisions.add(subject=b"1" * 32, apply=6 * (subject.identifier.value == LOCKED))
    return response


class Streams:
    """StreamLookup that answers in the order that the test wants, and breaks as often as it wants."""

    def __init__(self, breaks: int = 0) -> None:
        self.opened = 0
        self.answered = 0
        self.breaks = breaks

    def __call__(self, questions: Iterator[platform_pb2.StreamLookupRequest], context: Any) -> Iterator[Any]:
        self.opened += 1
        for number, question in enumerate(questions):
            if self.breaks and number == 1:
                self.breaks -= 1
                context.abort(grpc.StatusCode.UNAVAILABLE, "the stream is broken")
            self.answered += 1
            yield platform_pb2.StreamLookupResponse(id=question.id, answer=answer(question.lookup))


def test_threads_share_a_stream(node: FakeNode) -> None:
    streams = node.answers[PLATFORM + "StreamLookup"] = Streams()
    with Client(node.target, token="ilk_1") as client, ThreadPoolExecutor(16) as threads:
        devices = [LOCKED if number % 3 == 0 else f"dev-{number}" for number in range(300)]
        answers = list(threads.map(lambda name: client.lookup_applicant([phone("1"), device(name)]), devices))
    assert [said.apply is Measure.LOCK for said in answers] == [name == LOCKED for name in devices]
    assert answers[0].decided_by == 1
    assert (streams.opened, streams.answered) == (1, 300)
    assert node.metadata["authorization"] == "Bearer ilk_1"


async def test_tasks_share_a_stream_that_breaks(node: FakeNode) -> None:
    streams = node.answers[PLATFORM + "StreamLookup"] = Streams(breaks=3)
    async with AsyncClient(node.target, deadline=10) as client:
        devices = [LOCKED if number % 3 == 0 else f"dev-{number}" for number in range(300)]
        answers = await asyncio.gather(*(client.lookup_subjects([device(name)]) for name in devices))
    assert [said.apply is Measure.LOCK for [said] in answers] == [name == LOCKED for name in devices]
    assert streams.opened == 4


def test_unanswered_questions_are_asked_again(node: FakeNode) -> None:
    streams = node.answers[PLATFORM + "StreamLookup"] = Streams(breaks=3)
    with Client(node.target, deadline=10) as client, ThreadPoolExecutor(16) as threads:
        answers = list(threads.map(lambda _: client.lookup_applicant([device(LOCKED)]), range(50)))
    assert {said.apply for said in answers} == {Measure.LOCK}
    assert streams.opened == 4


def test_single_calls_where_there_is_no_stream(node: FakeNode) -> None:
    node.answers[PLATFORM + "Lookup"] = answer
    with Client(node.target) as client:
        assert client.lookup_applicant([device(LOCKED)]).apply is Measure.LOCK
        assert [said.apply for said in client.lookup_subjects([device("a"), device(LOCKED)])] == [0, 6]


def test_a_slow_node_brings_the_fallback_in_time(node: FakeNode) -> None:
    over = threading.Event()

    def never(*_: Any) -> Iterator[Any]:
        over.wait(30)
        yield from ()

    node.answers[PLATFORM + "StreamLookup"] = never
    with Client(node.target, deadline=0.2, on_unavailable=Measure.REVIEW) as client:
        began = time.monotonic()
        said = client.lookup_applicant([device(LOCKED)])
        assert 0.1 < time.monotonic() - began < 5
        assert (said.apply, said.complete) == (Measure.REVIEW, False)
        assert said.fallback
        assert said.fallback.reason == "DEADLINE_EXCEEDED"
        stricter = client.lookup_subjects([device("a")], on_unavailable=Measure.FREEZE)
        assert stricter[0].apply is Measure.FREEZE
    over.set()


def test_an_absent_node_raises_or_brings_the_fallback(tmp_path: Any) -> None:
    target = f"unix:{tmp_path}/none.sock"
    with Client(target, deadline=0.2) as client, pytest.raises(Unavailable):
        client.lookup_applicant([device("a")])
    with Client(target, deadline=0.2, on_unavailable=Measure.REVIEW) as client:
        assert client.lookup_applicant([device("a")]).fallback


@pytest.mark.parametrize("is_stream", [True, False])
def test_a_refusal_never_brings_the_fallback(node: FakeNode, is_stream: bool) -> None:  # noqa: FBT001
    status = refusal(grpc.StatusCode.PERMISSION_DENIED, "MISSING_ROLE", "the token may not look up")
    node.answers[PLATFORM + "Lookup"] = lambda _, context: context.abort_with_status(status)
    if is_stream:

        def refuse(questions: Iterator[Any], _: Any) -> Iterator[Any]:
            for question in questions:
                refused = platform_pb2.Refused(code=7, reason="MISSING_ROLE", message="the token may not look up")
                yield platform_pb2.StreamLookupResponse(id=question.id, refused=refused)

        node.answers[PLATFORM + "StreamLookup"] = refuse
    with Client(node.target, on_unavailable=Measure.REVIEW) as client, pytest.raises(Refused) as refused:
        client.lookup_applicant([device("a")])
    assert refused.value.reason == "MISSING_ROLE"


def test_a_busy_node_is_asked_again_when_it_wants(node: FakeNode) -> None:
    times: list[float] = []

    def busy(question: Any, context: Any) -> Any:
        times.append(time.monotonic())
        if len(times) < 3:
            context.abort_with_status(refusal(grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED", "busy", delay))
        return answer(question)

    node.answers[PLATFORM + "Lookup"] = busy
    delay = 0.3
    with Client(node.target, deadline=10) as client:
        assert client.lookup_applicant([device(LOCKED)]).apply is Measure.LOCK
    assert all(after - before >= delay for before, after in pairwise(times))
    delay = 60
    with Client(node.target, deadline=10, on_unavailable=Measure.REVIEW) as client:
        times.clear()
        said = client.lookup_applicant([device(LOCKED)])
        assert said.fallback
        assert said.fallback.reason == "OVERLOADED"
        assert len(times) == 1  # the node's time is later than the deadline


async def test_a_stream_that_loses_its_status_is_replaced_by_a_single_call(node: FakeNode) -> None:
    def lose_status(_: Any, context: Any) -> None:
        context.abort(grpc.StatusCode.INTERNAL, "Internal error from Core")

    node.answers |= {PLATFORM + "StreamLookup": lose_status, PLATFORM + "Lookup": answer}
    async with AsyncClient(node.target, deadline=30) as client:
        assert (await client.lookup_applicant([device(LOCKED)])).apply is Measure.LOCK


async def test_a_refused_stream_leaves_no_task_behind(node: FakeNode) -> None:
    def refuse(questions: Iterator[Any], context: Any) -> None:
        next(questions)
        context.abort(grpc.StatusCode.UNIMPLEMENTED, "")

    node.answers |= {PLATFORM + "StreamLookup": refuse, PLATFORM + "Lookup": answer}
    before = asyncio.all_tasks()
    async with AsyncClient(node.target, deadline=30) as client:
        await client.lookup_applicant([device(LOCKED)])
    await asyncio.wait_for(asyncio.gather(*asyncio.all_tasks() - before), 30)
    assert asyncio.all_tasks() == before
