"""Applications and loans: what the client sends and makes of the answers, and what real nodes count."""

import asyncio
from datetime import UTC, datetime, timedelta
from typing import Any

import grpc
import pytest
from consent import CONSENT
from consortium import Consortium
from fake_node import ACTIVITIES, FakeNode, refusal
from interlock_client.v1 import activity_pb2
from poll import until

from interlock_client import (
    ANY_OUTCOME,
    Activity,
    ActivityCounts,
    ActivityKind,
    AsyncClient,
    Client,
    IdType,
    InEffect,
    Measure,
    NoEffect,
    NotInEffect,
    Refused,
    Tag,
    Unavailable,
    WithdrawCause,
    device,
    id_number,
    phone,
)

PERSON = id_number("11010519491231002X")


def test_a_check_is_tried_again_with_its_number(node: FakeNode) -> None:
    asked: list[activity_pb2.CheckApplicationRequest] = []

    def answer(request: activity_pb2.CheckApplicationRequest, context: Any) -> Any:
        asked.append(request)
        if len(asked) == 1:
            context.abort(grpc.StatusCode.UNAVAILABLE, "the connection is lost")
        response = activity_pb2.CheckApplicationResponse(
            apply="MEASURE_REVIEW", decided_by=0, complete=True, activity=b"a" * 32, known=True
        )
        response.counts.lenders = 5
        response.counts.loans = 1
        response.counts.within.FromTimedelta(timedelta(days=7))
        return response

    node.answers[ACTIVITIES + "CheckApplication"] = answer
    applied = datetime(2026, 1, 5, 20, 30, tzinfo=UTC)
    with Client(node.target, deadline=10) as client:
        said = client.check_application(
            [phone("13912345678"), Tag(b"t" * 32, IdType.ID_NUMBER)],
            "A-17",
            journey="J-1",
            observed_at=applied,
            purpose="loan application",
            consent="K-1",
        )
    assert asked[0] == asked[1]
    assert (asked[0].case_ref, asked[0].journey, asked[0].purpose, asked[0].consent) == (
        "A-17",
        "J-1",
        "loan application",
        "K-1",
    )
    assert (IdType(asked[0].id_type), asked[0].observed_at.ToDatetime(UTC)) == (IdType.ID_NUMBER, applied)
    assert (said.apply, said.decided_by, said.complete) == (Measure.REVIEW, 0, True)
    assert (said.activity, said.is_repeated) == (b"a" * 32, True)
    assert str(said.counts) == "asked 5 lenders within 7 days, 1 running loan"


def test_without_an_answer_it_is_the_callers_measure(node: FakeNode) -> None:
    node.stop()

    async def ask() -> Any:
        async with AsyncClient(node.target, deadline=0.2, on_unavailable=Measure.REVIEW) as client:
            return await client.check_application([PERSON], "A-1")

    with Client(node.target, deadline=0.2, on_unavailable=Measure.REVIEW) as client:
        for said in (client.check_application([PERSON], "A-1"), asyncio.run(ask())):
            assert (said.apply, said.complete, said.activity, said.counts) == (Measure.REVIEW, False, None, None)
            assert said.fallback
            assert said.fallback.reason in ("UNAVAILABLE", "DEADLINE_EXCEEDED")
    with Client(node.target, deadline=0.2) as client, pytest.raises(Unavailable):
        client.check_application([PERSON], "A-1")
    node.start()


def test_an_unanswered_end_names_its_key(node: FakeNode) -> None:
    status = refusal(grpc.StatusCode.UNAVAILABLE, "NOT_SIGNING", "the node must not sign now")
    node.answers[ACTIVITIES + "CloseActivity"] = lambda _, context: context.abort_with_status(status)
    with Client(node.target, write_deadline=0.2) as client, pytest.raises(Unavailable) as raised:
        client.close_activity(
            [Activity(PERSON, ActivityKind.GRANTED, "L-1")], WithdrawCause.REPAID, idempotency_key="L-1/repaid"
        )
    assert raised.value.idempotency_key == "L-1/repaid"


def test_the_third_lender_sees_the_others(consortium: Consortium) -> None:
    applicant = [device("tablet"), id_number("110101199003070038")]
    first, second, third = consortium.clients.values()
    said = first.check_application(applicant, "A-1", **CONSENT)
    assert (said.apply, said.counts, said.is_repeated) == (Measure.NONE, ActivityCounts(1, timedelta(days=7), 0), False)
    again = first.check_application(applicant, "A-1", **CONSENT)
    assert (again.activity, again.is_repeated) == (said.activity, True)
    second.check_application(applicant, "A-1", **CONSENT)

    def counted() -> int:
        counts = third.check_application(applicant, "A-3", **CONSENT).counts
        return counts.lenders if counts else 0

    until(lambda: counted() == 3, "all three are counted")
    said = third.check_application(applicant, "A-3", **CONSENT)
    assert (said.apply, said.decided_by, said.complete) == (Measure.REVIEW, 1, True)
    with pytest.raises(Refused) as refused:
        third.check_application(applicant, "", **CONSENT)
    assert [wrong.field for wrong in refused.value.fields] == ["case_ref"]

    disputed = third.dispute_activity(applicant[1], kind=ActivityKind.APPLIED, by="li", why="stolen card")
    assert disputed.disputed == 3
    assert disputed.deadline
    assert disputed.deadline > datetime.now(UTC)
    assert third.dispute_activity(applicant[1]).disputed == 0


def test_loans_are_recorded_and_ended(consortium: Consortium) -> None:
    client = consortium.clients["lender-1"]
    borrower = id_number("110101199003070054")
    loans = [Activity(borrower, ActivityKind.GRANTED, f"L-{number}") for number in range(2)]
    written = client.record_activity(loans)
    assert [type(outcome) for outcome in written.outcomes] == [InEffect] * 2
    assert [type(outcome) for outcome in client.record_activity(loans).outcomes] == [NoEffect] * 2
    with pytest.raises(NotInEffect) as again:
        client.record_activity(loans, accept=(InEffect,))
    assert again.value.reason == "NO_EFFECT"
    assert len(client.record_activity(loans, accept=ANY_OUTCOME).outcomes) == 2

    async def end() -> Any:
        async with AsyncClient(consortium.target("lender-1"), write_deadline=30) as other:
            return await other.close_activity(
                [loans[0], Activity(borrower, ActivityKind.GRANTED, "L-9")], WithdrawCause.REPAID
            )

    ended = asyncio.run(end())
    assert (ended.closed, ended.unknown) == (1, (1,))
    said = client.check_application([borrower], "A-1", **CONSENT)
    assert said.counts
    assert said.counts.loans == 1
