"""Drawdown checks at the sandbox, and at fake nodes that fail."""

import threading
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import grpc
import pytest
from consent import CONSENT
from either_client import both_clients, opened, result
from fake_node import ACTIVITIES, PLATFORM, FakeNode, refusal
from interlock_client.v1 import platform_pb2
from sandbox import Sandbox, running_sandbox

from interlock_client import Client, LoanReport, LoanStatus, Measure, Refused, id_number

OWES = id_number("999999199001010091")
OUTAGE = id_number("999999199001010120")


@pytest.fixture(scope="module")
def sandbox() -> Iterator[Sandbox]:
    granted = datetime.now(UTC) - timedelta(days=200)
    with running_sandbox() as running, Client(running.address, token=running.token) as client:
        for loan, borrower in [("L-1", OWES), ("L-2", OUTAGE)]:
            report = LoanReport(loan, borrower, granted, LoanStatus.CURRENT, record_activity=True, granted_at=granted)
            client.report_loans([report])
        yield running


@both_clients
async def test_it_counts_loans_and_is_no_application(kind: type, sandbox: Sandbox) -> None:
    async with opened(kind, sandbox.address, token=sandbox.token, on_unavailable=Measure.LOCK) as client:
        answer = await result(client.check_drawdown(OWES, "L-1", attributes=True, **CONSENT))
        assert (answer.apply, answer.fallback, answer.complete, answer.recorded) == (Measure.REVIEW, None, True, False)
        assert (answer.counts.lenders, answer.attributes.running_loans) == (0, 4)
        assert (await result(client.explain(OWES, **CONSENT))).last_check.is_drawdown
        assert (await result(client.get_notice(OWES))).last_check.is_drawdown
        with pytest.raises(Refused, match="NO_SUCH_ENTRY"):
            await result(client.check_drawdown(OWES, "L-2", **CONSENT))


@both_clients
async def test_counts_are_unknown_during_an_outage(kind: type, sandbox: Sandbox) -> None:
    async with opened(kind, sandbox.address, token=sandbox.token, on_unavailable=Measure.REVIEW) as client:
        for allow, measure in [(False, Measure.REVIEW), (True, Measure.NONE)]:
            answer = await result(client.check_drawdown(OUTAGE, "L-2", allow_unknown_counts=allow, **CONSENT))
            assert (answer.apply, answer.fallback.reason) == (measure, "COUNTER_UNAVAILABLE")
            assert (answer.counts, answer.complete) == (None, False)
        assert "application" not in repr(answer.fallback)


def test_a_used_budget_does_not_hide_a_lock(node: FakeNode, client: Client) -> None:
    used = refusal(grpc.StatusCode.UNAVAILABLE, "COUNTER_BUDGET_USED", "used up")
    locked: Any = platform_pb2.LookupResponse()
    locked.applicants.add(apply=int(Measure.LOCK))
    node.answers[ACTIVITIES + "CheckDrawdown"] = lambda _, context: context.abort_with_status(used)
    node.answers[PLATFORM + "Lookup"] = lambda *_: locked
    assert client.check_drawdown(OWES, "L-1", deadline=30, on_unavailable=Measure.REVIEW).apply == Measure.LOCK


def test_an_unsupported_call_is_no_outage(client: Client) -> None:
    with pytest.raises(Refused, match="CheckDrawdown"):
        client.check_drawdown(OWES, "L-1", deadline=30, on_unavailable=Measure.NONE)


def test_a_silent_node_is_left(node: FakeNode, sandbox: Sandbox) -> None:
    done = threading.Event()
    node.answers[ACTIVITIES + "CheckDrawdown"] = lambda *_: done.wait(60)
    with Client([node.target, sandbox.address], token=sandbox.token, deadline=30) as client:
        assert client.check_drawdown(OWES, "L-1", **CONSENT).fallback is None
    done.set()
