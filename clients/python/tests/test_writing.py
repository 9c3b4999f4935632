"""Writes: retries with one key, and outcomes that the caller cannot overlook."""

from datetime import UTC, datetime
from typing import Any

import grpc
import pytest
from fake_node import CUSTOMERS, PLATFORM, FakeNode, refusal
from interlock_client.v1 import customers_pb2, platform_pb2

from interlock_client import (
    ANY_OUTCOME,
    Client,
    Customer,
    Flag,
    Held,
    InEffect,
    Measure,
    NotInEffect,
    Reason,
    Refused,
    Severity,
    Unavailable,
    device,
)

FLAG = Flag(device("dev-7"), Reason.OVERDUE, Severity.HIGH, 90, Measure.LOCK)


def published(*effects: int) -> platform_pb2.PublishResponse:
    response = platform_pb2.PublishResponse(statements=[bytes([effect]) * 32 for effect in effects])
    for effect in effects:
        response.outcomes.add(effect=effect, after=3, why="" if effect == 1 else "the reason")
    return response


def test_the_outcome_of_a_flag_lists_its_diagnostics(node: FakeNode) -> None:
    response = published(1)
    response.outcomes[0].diagnostics.add(code="DIAGNOSTIC_CODE_NO_WEIGHT")
    response.outcomes[0].diagnostics.add(code="DIAGNOSTIC_CODE_TIME_UNSET")

    node.answers[PLATFORM + "RaiseFlags"] = lambda _request, _context: response
    with Client(node.target) as client:
        outcome = client.raise_flags([FLAG]).outcome
    assert [it.code for it in outcome.diagnostics] == ["NO_WEIGHT", "TIME_UNSET"]


def test_a_notice_lists_its_diagnostics(node: FakeNode) -> None:
    response = platform_pb2.GetNoticeResponse()
    response.diagnostics.add(code="DIAGNOSTIC_CODE_CUSTOMER_OUTDATED")
    response.diagnostics.add(code="DIAGNOSTIC_CODE_NOTICE_INCOMPLETE")

    node.answers[PLATFORM + "GetNotice"] = lambda _request, _context: response
    with Client(node.target) as client:
        notice = client.get_notice(device("dev-7"))
    assert [it.code for it in notice.diagnostics] == ["CUSTOMER_OUTDATED", "NOTICE_INCOMPLETE"]


def test_a_write_is_tried_again_with_its_key(node: FakeNode) -> None:
    keys: list[str] = []

    def answer(request: platform_pb2.RaiseFlagsRequest, context: Any) -> Any:
        keys.append(request.idempotency_key)
        if len(keys) == 1:
            context.abort(grpc.StatusCode.UNAVAILABLE, "the connection is lost")
        if len(keys) == 2:
            context.abort_with_status(refusal(grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED", "busy", 0.05))
        return published(1)

    node.answers[PLATFORM + "RaiseFlags"] = answer
    with Client(node.target) as client:
        written = client.raise_flags([FLAG])
        assert keys == [written.idempotency_key] * 3
        assert isinstance(written.outcome, InEffect)
        assert written.outcome.after is Measure.REDUCE_LIMIT
        client.raise_flags([FLAG], idempotency_key="C-2041/1")
        assert keys[3] == "C-2041/1" != keys[0]


def test_an_unanswered_write_names_its_key(node: FakeNode) -> None:
    status = refusal(grpc.StatusCode.UNAVAILABLE, "NOT_SIGNING", "the node must not sign now", retry_after=60)
    node.answers[PLATFORM + "RaiseFlags"] = lambda _, context: context.abort_with_status(status)
    with Client(node.target, write_deadline=30) as client, pytest.raises(Unavailable) as raised:
        client.raise_flags([FLAG])
    assert raised.value.reason == "NOT_SIGNING"
    assert len(raised.value.idempotency_key) == 32


def test_outcomes_other_than_in_effect_must_be_accepted(node: FakeNode) -> None:
    node.answers[PLATFORM + "RaiseFlags"] = lambda *_: published(1, 2, 4)
    with Client(node.target) as client:
        with pytest.raises(NotInEffect, match="statement 1 is not in effect: HELD: the reason, and 1 more") as raised:
            client.raise_flags([FLAG] * 3)
        assert [outcome.effect.name for outcome in raised.value.outcomes] == ["HELD", "NO_EFFECT"]
        assert len(raised.value.written.outcomes) == 3
        with pytest.raises(NotInEffect, match="NO_EFFECT"):
            client.raise_flags([FLAG] * 3, accept=(InEffect, Held))
        written = client.raise_flags([FLAG] * 3, accept=ANY_OUTCOME)
        assert [type(outcome).__name__ for outcome in written.outcomes] == ["InEffect", "Held", "NoEffect"]


def test_a_newer_effect_is_not_taken_for_success(node: FakeNode) -> None:
    node.answers[PLATFORM + "RaiseFlags"] = lambda *_: published(17)
    with Client(node.target) as client, pytest.raises(NotInEffect, match="UNKNOWN_17"):
        client.raise_flags([FLAG])


def test_a_refusal_is_not_tried_again(node: FakeNode) -> None:
    calls: list[Any] = []

    def refuse(request: Any, context: Any) -> None:
        calls.append(request)
        context.abort_with_status(refusal(grpc.StatusCode.RESOURCE_EXHAUSTED, "OVER_QUOTA", "no room", 3600))

    node.answers[PLATFORM + "RaiseFlags"] = refuse
    with Client(node.target) as client, pytest.raises(Refused) as raised:
        client.raise_flags([FLAG])
    assert (raised.value.reason, raised.value.retry_after, len(calls)) == ("OVER_QUOTA", 3600, 1)


def test_customers_go_in_batches(node: FakeNode) -> None:
    sizes: list[int] = []

    def add(request: customers_pb2.AddCustomersRequest, _: Any) -> customers_pb2.AddCustomersResponse:
        sizes.append(len(request.customers))
        response = customers_pb2.AddCustomersResponse(added=len(request.customers) - 1)
        response.refused.add(index=7, why="no identifier")
        response.warnings.add(index=2, why="released" if request.correction else "kept")
        return response

    node.answers[CUSTOMERS + "AddCustomers"] = add
    with Client(node.target) as client:
        added = client.add_customers(
            (Customer(f"K-{number}", [device(f"d{number}")]) for number in range(2500)), partial=True, correction=True
        )
    assert sizes == [1000, 1000, 500]
    assert added.added == 2497
    assert [refused.customer.reference for refused in added.refused] == ["K-7", "K-1007", "K-2007"]
    assert [(it.customer.reference, it.why) for it in added.warnings] == [
        (reference, "released") for reference in ("K-2", "K-1002", "K-2002")
    ]


def test_times_need_a_time_zone(node: FakeNode) -> None:
    flag = Flag(device("d"), Reason.OVERDUE, Severity.HIGH, 90, Measure.LOCK, observed_at=datetime(2026, 1, 1))  # noqa: DTZ001
    with Client(node.target) as client, pytest.raises(ValueError, match="time zone"):
        client.raise_flags([flag])
    assert datetime.now(UTC).tzinfo


def test_identifiers_do_not_show() -> None:
    assert "dev-7" not in repr(FLAG)
