"""Calls that name a person, and what their answers say beside the measure."""

import pytest
from consent import CONSENT, severe_flag
from consortium import Consortium
from fake_node import PLATFORM, FakeNode
from interlock_client.v1 import platform_pb2
from poll import until

from interlock_client import (
    Activity,
    ActivityKind,
    Client,
    CureKind,
    Customer,
    CustomerRef,
    DisputeGround,
    Flag,
    InEffect,
    Measure,
    OverdueWindow,
    Reason,
    Refused,
    Severity,
    WithdrawCause,
    device,
    id_number,
    phone,
)
from interlock_client.subjects import borrower_field


def test_one_identifier_is_sent_as_the_subject() -> None:
    assert list(borrower_field(device("d"))) == list(borrower_field([device("d")])) == ["subject"]


def test_warnings_are_listed_once(node: FakeNode) -> None:
    response = platform_pb2.LookupResponse()
    response.applicants.add(identifiers=[{"warning": "pepper 1 is missing"}] * 2)
    node.answers[PLATFORM + "Lookup"] = lambda *_: response
    with Client(node.target, deadline=10) as client:
        assert client.lookup_applicant([device("a"), device("b")]).warnings == ("pepper 1 is missing",)


def test_a_mistyped_phone_does_not_hide_a_victim(consortium: Consortium) -> None:
    client = consortium.clients["lender-1"]
    victim = id_number("110101199003070118")
    assert not client.lookup_applicant(victim, **CONSENT).verify_identity
    client.raise_flags(
        [Flag(victim, Reason.IDENTITY_THEFT_VICTIM, Severity.HIGH, 100, Measure.REVIEW, notice_ref="N-1")]
    )
    until(lambda: client.lookup_applicant(victim, **CONSENT).apply == Measure.REVIEW, "the marker is in force")
    answer = client.check_application([phone("139"), victim], "A-1", **CONSENT)
    assert (answer.apply, answer.complete, answer.verify_identity) == (Measure.REVIEW, False, True)
    assert answer.warnings == (answer.identifiers[0].problem,)
    with pytest.raises(Refused):
        client.check_application([phone("139"), victim], "A-1", partial=False, **CONSENT)


def test_a_foreign_number_is_one_person_in_every_spelling(consortium: Consortium) -> None:
    client = consortium.clients["lender-1"]
    victim = id_number("KEN 9900002")
    client.raise_flags(
        [Flag(victim, Reason.IDENTITY_THEFT_VICTIM, Severity.HIGH, 100, Measure.REVIEW, notice_ref="N-1")]
    )
    until(
        lambda: client.lookup_applicant(id_number("ke 09900002"), **CONSENT).verify_identity, "the marker is in force"
    )
    assert not client.lookup_applicant(id_number("UGA 9900002"), **CONSENT).verify_identity
    with pytest.raises(Refused, match="Kenya"):
        client.check_application([id_number("KEN 990")], "A-KE", partial=False, **CONSENT)


def test_a_reference_and_identifiers_name_the_same_person(consortium: Consortium) -> None:
    client = consortium.clients["lender-3"]
    identifiers = [device("own-phone"), id_number("110101199003070134")]
    customer = CustomerRef("110101199003070011")  # a reference that is also a valid ID number
    client.add_customers([Customer(customer.reference, identifiers)])

    client.record_activity([Activity(identifiers, ActivityKind.GRANTED, "L-1")])
    assert client.close_activity([Activity(customer, ActivityKind.GRANTED, "L-1")], WithdrawCause.REPAID).closed == 1
    assert client.check_application(customer, "A-1", **CONSENT).complete
    assert client.dispute_activity(identifiers, ground=DisputeGround.NOT_MINE).disputed == 1

    late = severe_flag(identifiers[0], case_ref="L-1")
    flag = client.raise_flags([late]).outcome.statement
    for key, not_opened in (("D-1", False), ("D-1", False), ("D-2", True)):
        dispute = client.open_dispute(flag, ground=DisputeGround.REPAID, idempotency_key=key).outcome
        assert isinstance(dispute, InEffect)
        assert dispute.not_opened == not_opened
    missed = client.raise_cure(identifiers, CureKind.REPAID, case_ref="l-1").outcome
    assert isinstance(missed, InEffect)
    assert (missed.nothing_matched, missed.open_cases) == (True, ("L-1",))
    cured = client.raise_cure(customer, CureKind.REPAID, case_ref="L-1").outcome
    assert isinstance(cured, InEffect)
    assert not cured.nothing_matched
    assert client.lookup_applicant(customer, **CONSENT).apply == Measure.NONE
    client.remove_customers([customer.reference])


def test_attributes_remember_repaid_arrears(consortium: Consortium) -> None:
    client = consortium.clients["lender-2"]
    person = id_number("110101199003070150")
    client.raise_flags(
        [Flag(person, Reason.OVERDUE, Severity.HIGH, 100, Measure.REVIEW, case_ref="L-1", notice_ref="N-1")]
    )
    client.raise_cure(person, CureKind.REPAID, case_ref="L-1")
    assert client.lookup_applicant(person, **CONSENT).attributes is None
    found = client.check_application(person, "A-1", attributes=True, **CONSENT).attributes
    assert found is not None
    assert (found.overdue_lenders, found.worst_severity, found.days_since_overdue) == (0, Severity.UNSPECIFIED, 0)
    assert found.overdue[3] == OverdueWindow(
        lenders=1, overdue_months=1, worst_severity=Severity.HIGH, partial=True, calendar_months=1
    )
    assert found.repaid_lenders == 1
    assert (found.applied[7].lenders, found.granted[30].lenders) == (1, 0)

    options = {"attributes": True, "allow_unknown_activity": True, **CONSENT}
    of_flags = client.lookup_applicant(person, **options).attributes
    assert of_flags is not None
    assert (of_flags.overdue, of_flags.repaid_lenders) == (found.overdue, 1)
    assert [it.attributes for it in client.lookup_subjects([person, device("d")], **options)] == [of_flags, None]
