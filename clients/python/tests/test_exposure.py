"""The export of loans at risk."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any

import grpc
import pytest
from consent import CONSENT, severe_flag
from consortium import Consortium
from either_client import both_clients, opened, result
from fake_node import REPORTS, FakeNode
from interlock_client.v1 import export_pb2, exposure_pb2
from poll import until

from interlock_client import (
    AsyncClient,
    Client,
    LoanReport,
    LoanStatus,
    Measure,
    Reason,
    Severity,
    Unavailable,
    id_number,
)

READY: Any = {"readiness": {"ready": True}}
FIRST = export_pb2.ExportResponse(source=READY, exposed_loans=[{"loan": "L-1", "borrower": {"customer": "C-1"}}])


@both_clients
@pytest.mark.parametrize("code", [grpc.StatusCode.OK, grpc.StatusCode.UNAVAILABLE])
async def test_an_export_that_breaks_off_fails(node: FakeNode, kind: type, code: grpc.StatusCode) -> None:
    requests = []

    def export(request: exposure_pb2.ExportExposureRequest, context: Any) -> Iterator[Any]:
        requests.append(request)
        yield FIRST
        context.set_code(code)

    node.answers[REPORTS + "ExportExposure"] = export
    async with opened(kind, node.target) as client:
        with pytest.raises(Unavailable):
            await result(client.export_exposure())
    assert len(requests) == 1, "a retry would log its borrowers again"


@both_clients
async def test_an_export_starts_at_a_node_that_works(node: FakeNode, kind: type) -> None:
    behind: Any = {"readiness": {"reasons": [1]}}
    last = export_pb2.ExportResponse(last=True, source=behind, exposed_loans=[{"loan": "L-2"}])
    node.answers[REPORTS + "ExportExposure"] = lambda *_: iter([FIRST, last])
    async with opened(kind, f"{node.target}.absent,{node.target}") as client:
        exposure = await result(client.export_exposure())
    assert [loan.loan for loan in exposure.loans] == ["L-1", "L-2"]
    assert exposure.loans[0].borrower.reference == "C-1"
    assert (exposure.is_degraded, exposure.totals.mild) == (True, None)


async def test_a_backend_exports_its_loans_at_risk(consortium: Consortium) -> None:
    own, other = consortium.clients["lender-1"], consortium.clients["lender-2"]
    flagged, late = id_number("999999199001010032"), id_number("999999199001010059")
    as_of = datetime.now(UTC) - timedelta(hours=1)
    own.report_loans(
        LoanReport(loan, borrower, as_of, LoanStatus.CURRENT, keep_private=True, balance=Decimal("700.50"))
        for loan, borrower in (("E-flagged", flagged), ("E-mild", late))
    )
    other.raise_flags([severe_flag(flagged)])
    other.report_loans([LoanReport("E-late", late, as_of, LoanStatus.OVERDUE, 5, Measure.LOCK, notice_ref="N-1")])

    def exported(client: Client, **options: Any) -> dict[str, Any]:
        loans = client.export_exposure(purpose="monitoring", **options).loans
        return {loan.loan: loan for loan in loans if loan.loan.startswith("E-")}

    until(lambda: len(exported(own, include_mild=True)) == 2, "both flags have arrived")
    assert exported(own).keys() == {"E-flagged"}
    assert exported(own, min_measure=Measure.LOCK) == {}
    loans = exported(own, include_mild=True, news_since=as_of)
    assert (loans["E-mild"].is_mild, loans["E-mild"].worst_measure) == (True, Measure.NONE)
    loan = loans["E-flagged"]
    assert (loan.worst_measure, loan.reasons, loan.other_lenders) == (Measure.REDUCE_LIMIT, (Reason.OVERDUE,), 1)
    assert (loan.balance, loan.overdue_amount, loan.is_on_time) == (Decimal("700.50"), None, True)
    assert loan.worst_arrears.severity is Severity.CRITICAL
    until(lambda: own.lookup_applicant(loan.borrower, **CONSENT).apply is Measure.REDUCE_LIMIT, "it names the borrower")

    async with AsyncClient(consortium.target("lender-1")) as client:
        exposure = await client.export_exposure(purpose="monitoring", include_mild=True)
    assert exposure.totals.mild
    assert exposure.totals.mild.loans == sum(loan.is_mild for loan in exposure.loans)
    assert exposure.totals.measures[Measure.REDUCE_LIMIT].balance
