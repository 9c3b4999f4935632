"""Explanations, notices, flag search and dispute lists."""

from datetime import timedelta
from typing import Any

import pytest
from consent import CONSENT, severe_flag
from consortium import Consortium
from either_client import both_clients, opened, result
from fake_node import PLATFORM, REVIEW, FakeNode
from interlock_client.v1 import platform_pb2, review_pb2
from poll import until

from interlock_client import (
    DisputeGround,
    DisputeOutcome,
    Measure,
    Reason,
    Standing,
    device,
)


@both_clients
async def test_a_flag_is_found_explained_and_disputed(consortium: Consortium, kind: type) -> None:
    own, borrower, case = consortium.clients["lender-1"], device(f"query-{kind.__name__}"), f"Q-{kind.__name__}"
    raised = own.raise_flags([severe_flag(borrower, case_ref=case)])
    statement = raised.outcome.statement
    until(lambda: own.lookup_applicant(borrower, **CONSENT).apply, "the measure is in force")
    async with opened(kind, consortium.target("lender-1")) as client:
        [flag] = await result(client.find_flags(case_ref=case))
        assert (flag.statement, flag.standing, flag.points) == (statement, Standing.COUNTS, 80)
        assert await result(client.find_flags([device("query-other"), borrower])) == [flag]
        assert await result(client.get_flags([bytes(32), statement])) == [flag]
        explanation = await result(client.explain(flag.subject))
        assert (explanation.decision.apply, explanation.flags[0].statement) == (Measure.REDUCE_LIMIT, statement)
        earlier = await result(client.explain(borrower, at=raised.time - timedelta(days=1)))
        assert earlier.decision.apply is Measure.NONE
        notice = await result(client.get_notice(borrower, language="en"))
        assert (notice.measure, notice.reasons) == (Measure.REDUCE_LIMIT, (Reason.OVERDUE,))
        assert "limit" in notice.text
        own.open_dispute(statement, ground=DisputeGround.REPAID)
        [dispute] = [it for it in await result(client.list_disputes(own_only=True)) if it.case_ref == case]
        assert (dispute.is_own, dispute.ground) == (True, DisputeGround.REPAID)
        own.resolve_dispute(dispute.flag, DisputeOutcome.UPHELD)
        assert await result(client.find_flags(borrower, live_only=True)) == []


@both_clients
async def test_all_pages_are_read(node: FakeNode, kind: type) -> None:
    following = {"": "empty", "empty": "last", "last": ""}
    items: dict[str, Any] = {"": [{"issuer": "a"}], "empty": [], "last": [{"issuer": "b"}]}

    def flags(response: type) -> Any:
        return lambda it, _: response(flags=items[it.page_token], next_page_token=following[it.page_token])

    node.answers[PLATFORM + "GetFlags"] = flags(platform_pb2.GetFlagsResponse)
    node.answers[PLATFORM + "Explain"] = flags(platform_pb2.ExplainResponse)
    node.answers[REVIEW + "ListDisputes"] = lambda it, _: review_pb2.ListDisputesResponse(
        disputes=items[it.page], next_page=following[it.page]
    )
    async with opened(kind, node.target) as client:
        for found in (
            await result(client.find_flags(case_ref="C-1")),
            (await result(client.explain(device("d")))).flags,
            await result(client.list_disputes()),
        ):
            assert [it.issuer for it in found] == ["a", "b"]


@both_clients
async def test_an_incomplete_search_is_logged(node: FakeNode, kind: type, caplog: pytest.LogCaptureFixture) -> None:
    def answer(_: Any, context: Any) -> Any:
        context.send_initial_metadata([("interlock-warning", "a pepper is missing")])
        return platform_pb2.GetFlagsResponse()

    node.answers[PLATFORM + "GetFlags"] = answer
    async with opened(kind, node.target) as client:
        assert await result(client.find_flags(device("d"))) == []
    assert "GetFlags: a pepper is missing" in caplog.text
