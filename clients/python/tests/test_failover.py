"""Which of several fake nodes get a call."""

import re
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
import pytest
from databases import connector
from either_client import both_clients, opened, result
from fake_node import CUSTOMERS, PLATFORM, Decisions, FakeNode, refusal
from interlock_client.v1 import platform_pb2
from poll import until

from interlock_client import (
    Client,
    DegradedReason,
    Flag,
    Follower,
    Measure,
    Reason,
    Severity,
    Unavailable,
    device,
    watch,
)

FLAG = Flag(device("d"), Reason.OVERDUE, Severity.HIGH, 100, Measure.LOCK)


class Node(FakeNode):
    """Answers look-ups with `measure`, unless it is silent, and refuses as many writes as `elections` says."""

    def __init__(self, directory: Path, measure: Measure) -> None:
        super().__init__(directory)
        self.measure = measure
        self.reasons: list[DegradedReason] = []
        self.is_silent = False
        self.lookups = 0
        self.elections = 0
        self.keys: list[str] = []
        self.decisions = Decisions()
        self.answers[PLATFORM + "StreamLookup"] = self._look_up
        self.answers[PLATFORM + "RaiseFlags"] = self._write
        self.answers[PLATFORM + "WatchDecisions"] = self.decisions.watch
        self.answers[CUSTOMERS + "ListCustomers"] = self.decisions.list_customers

    def _look_up(self, questions: Iterator[platform_pb2.StreamLookupRequest], _: Any) -> Iterator[Any]:
        for question in questions:
            self.lookups += 1
            response: Any = platform_pb2.StreamLookupResponse(id=question.id)
            response.answer.applicants.add(apply=int(self.measure), complete=True)
            response.answer.freshness.readiness.reasons.extend(self.reasons)
            if not self.is_silent:
                yield response

    def _write(self, request: platform_pb2.RaiseFlagsRequest, context: Any) -> platform_pb2.PublishResponse:
        self.keys.append(request.idempotency_key)
        if len(self.keys) <= self.elections:
            context.abort_with_status(refusal(grpc.StatusCode.UNAVAILABLE, "NO_LEADER", "no leader"))
        return platform_pb2.PublishResponse()


@pytest.fixture
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Node]]:
    fakes = [Node(tmp_path_factory.mktemp("n"), measure) for measure in (Measure.REVIEW, Measure.FREEZE, Measure.LOCK)]
    for fake in fakes:
        fake.start()
    yield fakes
    for fake in fakes:
        fake.stop()


def targets(nodes: list[Node]) -> str:
    return ",".join(node.target for node in nodes)


@both_clients
async def test_only_the_first_look_up_tries_silent_and_stopped_nodes(nodes: list[Node], kind: type) -> None:
    nodes[0].is_silent = True
    nodes[1].stop()
    async with opened(kind, targets(nodes)) as client:
        for _ in range(5):
            assert (await result(client.lookup_applicant(device("d")))).apply is Measure.LOCK
    assert [node.lookups for node in nodes] == [1, 0, 5]


@both_clients
async def test_a_degraded_node_is_left_unless_all_are(nodes: list[Node], kind: type) -> None:
    nodes[0].reasons = [DegradedReason.NO_DATABASE]
    async with opened(kind, targets(nodes)) as client:
        for _ in range(2):
            answer = await result(client.lookup_applicant(device("d")))
        assert answer.apply is not Measure.REVIEW
        for node in nodes:
            node.reasons, node.lookups = [DegradedReason.NO_DATABASE], 0
        for _ in range(50):
            await result(client.lookup_applicant(device("d")))
    assert sum(node.lookups for node in nodes) < 60


@both_clients
async def test_a_write_keeps_its_key_through_an_election(nodes: list[Node], kind: type) -> None:
    for node in nodes:
        node.elections = 1
    async with opened(kind, targets(nodes)) as client:
        key = (await result(client.raise_flags([FLAG]))).idempotency_key
        assert [node.keys for node in nodes] == [[key, key], [key], [key]]
        for node in nodes:
            node.elections = 1_000
        with pytest.raises(Unavailable) as failure:
            await result(client.raise_flags([FLAG], deadline=1))
    assert (failure.value.reason, failure.value.idempotency_key) == ("NO_LEADER", nodes[0].keys[-1])


def test_a_follower_leaves_a_degraded_node_and_a_silent_one(
    nodes: list[Node], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(watch, "MAX_SILENCE", 1.5)
    cursors, done = [], threading.Event()

    def greet_and_hang(request: platform_pb2.WatchDecisionsRequest, _: Any) -> Iterator[Any]:
        cursors.append(request.cursor)
        yield platform_pb2.WatchDecisionsResponse(cursor=request.cursor, caught_up={})
        done.wait()

    nodes[0].decisions.announce(readiness={"reasons": [DegradedReason.CONFIGURATION]})
    nodes[1].answers[PLATFORM + "WatchDecisions"] = greet_and_hang
    nodes[2].decisions.decide("K-1", Measure.LOCK)
    connect, changes = connector("sqlite", tmp_path), []
    try:
        with Client(targets(nodes)) as client, Follower(client, connect, lambda _, change: changes.append(change)):
            until(lambda: changes, "the third node's event arrives")
    finally:
        done.set()
    assert cursors == ["1.0"]
    assert [(change.reference, change.from_snapshot) for change in changes] == [("K-1", False)]


def test_a_follower_with_one_address_waits_for_snapshots_backlogs_and_its_handler(
    node: FakeNode, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(watch, "MAX_SILENCE", 0.5)
    done = threading.Event()
    cursors: list[str] = []

    def stall(request: platform_pb2.WatchDecisionsRequest, _: Any) -> Iterator[Any]:
        cursors.append(request.cursor)
        if not request.cursor:
            done.wait(0.7)
        yield platform_pb2.WatchDecisionsResponse(cursor="1.0", caught_up={"readiness": {"ready": True}})
        if len(cursors) == 3:
            event = {"change": "DECISION_CHANGE_APPLIED", "customers": [{"reference": "K-1", "apply": Measure.LOCK}]}
            yield platform_pb2.WatchDecisionsResponse(cursor="1.1", event=event)
            yield platform_pb2.WatchDecisionsResponse(cursor="1.2", caught_up={})
        done.wait()

    node.answers[PLATFORM + "WatchDecisions"] = stall
    node.answers[CUSTOMERS + "ListCustomers"] = Decisions().list_customers
    try:
        with Client(node.target) as client, Follower(client, connector("sqlite", tmp_path), lambda *_: done.wait(0.7)):
            until(lambda: len(cursors) >= 4, "it reconnects three times")
    finally:
        done.set()
    assert cursors[:4] == ["", "1.0", "1.0", "1.2"]
    assert re.findall(r"sent nothing for (\S+) s", caplog.text)[:3] == ["0.5", "1", "0.5"]
