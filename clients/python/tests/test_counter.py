"""This client and the released ones, at a sandbox with a counter."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
import pytest
from consortium import REPOSITORY
from either_client import both_clients, opened, result
from fake_node import ACTIVITIES, PLATFORM, FakeNode, refusal
from interlock_client.v1 import platform_pb2
from poll import until
from test_manual import PAGE, blocks

import interlock_client
from interlock_client import Client, IdType, Measure, SharedCounts, Unavailable, device, id_number, phone
from interlock_client.explanations import read_explanation

OWES = id_number("999999199001010091")
OUTAGE = id_number("999999199001010120")
RING = [id_number("999999199001010104"), device("dev-ring")]

RELEASED_BACKEND = """
import sys
import interlock_client
from interlock_client import Client, Measure, device

assert not hasattr(interlock_client, "SharedCounts"), "this is not a released client"
with Client(sys.argv[1], deadline=30, on_unavailable=Measure.REVIEW) as client:
    for name, deadline in [("dev-owes", 30), ("dev-outage", 1)]:
        answer = client.check_application([device(name)], "A-1", deadline=deadline)
        print(answer.apply.name, answer.complete, answer.counts)
"""


@pytest.fixture(scope="module")
def sandbox() -> Iterator[str]:
    """The node's address."""
    command = [os.environ["INTERLOCK"], "dev", "--counter", "--listen", "127.0.0.1:0", "-o", "json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout
            yield json.loads(process.stdout.readline())["socket"]
        finally:
            process.terminate()


def test_a_ring_is_checked_explained_and_disputed(sandbox: str) -> None:
    with Client(sandbox, deadline=30) as client:
        answer = client.check_application([*RING, phone("+99900000099")], "A-1")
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
        assert client.lookup_applicant(OWES, attributes=True).attributes is None
        for found in (
            client.lookup_applicant(OWES, attributes=True, allow_unknown_activity=True).attributes,
            client.lookup_subjects([OWES], attributes=True, allow_unknown_activity=True)[0].attributes,
        ):
            assert found
            assert (found.activity_unknown, found.running_loans, found.applied) == (True, None, {})
        answer = client.check_application(OWES, "A-2", attributes=True)
        assert answer.attributes
        assert answer.attributes.running_loans == 3
        assert [(it.measure, it.counted) for it in answer.met_rules] == [(Measure.REDUCE_LIMIT, 3)]


@both_clients
async def test_counts_are_unknown_during_an_outage(kind: type, sandbox: str) -> None:
    async with opened(kind, sandbox, on_unavailable=Measure.REVIEW) as client:
        for allow, measure in [(False, Measure.REVIEW), (True, Measure.NONE)]:
            answer = await result(client.check_application(OUTAGE, "A-3", attributes=True, allow_unknown_counts=allow))
            assert (answer.apply, answer.fallback.reason) == (measure, "COUNTER_UNAVAILABLE")
            assert (answer.counts, answer.attributes, answer.complete, answer.recorded) == (None, None, False, False)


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
        assert (await result(client.check_application(OWES, "A-4"))).apply == Measure.LOCK
        with pytest.raises(Unavailable, match="COUNTER_BUDGET_USED"):
            await result(client.dispute_identifiers(RING))
        assert (len(calls), client._ranking.best()) == (2, 0)


@pytest.mark.parametrize("commit", ["c1959f6", "2d1d4d7f"])
def test_released_clients_get_counts_or_none(commit: str, sandbox: str, tmp_path: Path) -> None:
    command = ["git", "archive", f"{commit}:clients/python/src"]
    archive = subprocess.run(command, cwd=REPOSITORY, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"this checkout's history lacks {commit}")
    command = ["tar", "-x"]
    subprocess.run(command, cwd=tmp_path, input=archive.stdout, check=True)
    # Generated messages are not in the history. Today's only add fields, which the released code never uses.
    (tmp_path / "interlock_client" / "v1").symlink_to(Path(interlock_client.__file__).with_name("v1"))
    printed = subprocess.check_output([sys.executable, "-c", RELEASED_BACKEND, sandbox], cwd=tmp_path, text=True)
    assert printed == "REDUCE_LIMIT True asked 1 lender within 7 days, 3 running loans\nREVIEW False None\n"


def test_the_guides_example_prints_what_it_says(sandbox: str, capsys: pytest.CaptureFixture[str]) -> None:
    [block] = [block for block in blocks("python") if "shared_identifiers" in block]
    with Client(sandbox, deadline=30) as client:
        exec(block, {"answer": client.check_application(RING, "A-1")})
    assert f"this prints `{capsys.readouterr().out.strip()}`" in PAGE
