"""The client at the sandbox's counter."""

from collections.abc import Iterator
from typing import Any

import grpc
import pytest
from consent import CONSENT
from either_client import both_clients, opened, result
from fake_node import ACTIVITIES, PLATFORM, FakeNode, refusal
from interlock_client.v1 import platform_pb2
from poll import until
from sandbox import running_sandbox
from test_manual import PAGE, blocks

from interlock_client import Client, IdType, Measure, SharedCounts, Unavailable, device, id_number, phone
from interlock_client.explanations import read_explanation

OWES = id_number("999999199001010091")
OUTAGE = id_number("999999199001010120")
RING = [id_number("999999199001010104"), device("dev-ring")]


@pytest.fixture(scope="module")
def sandbox() -> Iterator[str]:
    """The node's address."""
    with running_sandbox() as running:
        yield running.socket


def test_a_ring_is_checked_explained_and_disputed(sandbox: str) -> None:
    with Client(sandbox, deadline=30) as client:
        answer = client.check_application([*RING, phone("+99900000099")], "A-1", **CONSENT)
        assert (answer.apply, answer.counts_unknown) == (Measure.REVIEW, False)
        assert (answer.counts_partial, answer.counts_recovering) == (False, False)
        shared = {it.index: (it.id_type, it.review, it.windows[180]) for it in answer.shared_identifiers}
        assert shared[1] == (IdType.DEVICE, True, SharedCounts(29, 4, 8, capped=False))
        assert shared[2] == (IdType.PHONE, False, None)

        check, reasons = client.explain(RING).last_check, client.get_notice(RING).last_check
        assert check
        assert reasons
        assert (check.measure, check.counts, len(check.shared_identifiers)) == (Measure.REVIEW, answer.counts, 2)
        assert reasons.shared_id_types == (IdType.DEVICE,)

        assert client.dispute_identifiers(RING).disputed == 1
        until(lambda: [it.shared_id_type for it in client.list_disputes()] == [IdType.DEVICE], "it is listed")


def test_an_explanation_without_a_counter_has_the_last_check_and_marks_partial_counts() -> None:
    response = platform_pb2.ExplainResponse(counts_partial=True)
    response.last_check.counts_partial = True
    explanation = read_explanation([response])
    assert explanation.counts_partial
    assert explanation.last_check
    assert explanation.last_check.counts_partial


def test_only_a_check_knows_loans(sandbox: str) -> None:
    with Client(sandbox, deadline=30) as client:
        assert client.explain(OWES).counts is None
        assert client.lookup_applicant(OWES, attributes=True, **CONSENT).attributes is None
        for found in (
            client.lookup_applicant(OWES, attributes=True, allow_unknown_activity=True, **CONSENT).attributes,
            client.lookup_subjects([OWES], attributes=True, allow_unknown_activity=True, **CONSENT)[0].attributes,
        ):
            assert found
            assert (found.activity_unknown, found.running_loans, found.applied) == (True, None, {})
        answer = client.check_application(OWES, "A-2", attributes=True, **CONSENT)
        assert answer.attributes
        assert answer.attributes.running_loans == 3
        assert [(it.measure, it.counted) for it in answer.met_rules] == [(Measure.REVIEW, 3), (Measure.REVIEW, 3)]


@both_clients
async def test_counts_are_unknown_during_an_outage(kind: type, sandbox: str) -> None:
    async with opened(kind, sandbox, on_unavailable=Measure.REVIEW) as client:
        for allow, measure in [(False, Measure.REVIEW), (True, Measure.NONE)]:
            answer = await result(
                client.check_application(OUTAGE, "A-3", attributes=True, allow_unknown_counts=allow, **CONSENT)
            )
            assert (answer.apply, answer.fallback.reason) == (measure, "COUNTER_UNAVAILABLE")
            assert (answer.counts, answer.attributes, answer.complete, answer.recorded) == (None, None, False, False)


def test_a_failed_check_gives_review_unless_the_caller_states_another_measure(sandbox: str) -> None:
    with Client(sandbox, deadline=30) as client:
        assert client.check_application(OUTAGE, "A-3", **CONSENT).apply is Measure.REVIEW
        assert client.check_application(OUTAGE, "A-3", on_unavailable=Measure.NONE, **CONSENT).apply is Measure.NONE


@both_clients
@pytest.mark.parametrize("nodes", [1, 2])
async def test_a_counter_failure_is_not_retried_and_keeps_the_node(kind: type, nodes: int, node: FakeNode) -> None:
    calls = []

    def refuse(request: Any, context: Any) -> None:
        calls.append(request)
        context.abort_with_status(refusal(grpc.StatusCode.UNAVAILABLE, "COUNTER_BUDGET_USED", "used up"))

    node.answers[ACTIVITIES + "CheckApplication"] = node.answers[ACTIVITIES + "DisputeActivity"] = refuse
    locked: Any = platform_pb2.LookupResponse()
    locked.applicants.add(apply=int(Measure.LOCK))
    node.answers[PLATFORM + "Lookup"] = lambda *_: locked
    async with opened(kind, ",".join([node.target, node.target + ".absent"][:nodes])) as client:
        assert (await result(client.check_application(OWES, "A-4", **CONSENT))).apply == Measure.LOCK
        with pytest.raises(Unavailable, match="COUNTER_BUDGET_USED"):
            await result(client.dispute_identifiers(RING))
        assert (len(calls), client._ranking.best()) == (2, 0)


def test_the_guides_example_prints_what_it_says(sandbox: str, capsys: pytest.CaptureFixture[str]) -> None:
    [block] = [block for block in blocks("python") if "shared_identifiers" in block]
    with Client(sandbox, deadline=30) as client:
        exec(block, {"answer": client.check_application(RING, "A-1", **CONSENT)})
    assert f"this prints `{capsys.readouterr().out.strip()}`" in PAGE
