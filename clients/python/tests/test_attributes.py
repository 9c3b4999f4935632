"""Attributes from nodes of different versions."""

from interlock_client.v1 import decision_pb2

from interlock_client.attributes import read_attributes


def test_missing_calendar_months_are_not_zero() -> None:
    windows = [decision_pb2.OverdueWindow(months=3), decision_pb2.OverdueWindow(months=6, calendar_months=0)]
    found = read_attributes(decision_pb2.SubjectDecision(attributes=decision_pb2.Attributes(overdue=windows)))
    assert found is not None
    assert [window.calendar_months for window in found.overdue.values()] == [None, 0]
