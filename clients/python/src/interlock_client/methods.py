"""The methods of the API that the clients call."""

from dataclasses import dataclass

from google.protobuf.message import Message

from .v1 import activity_pb2, customers_pb2, export_pb2, loans_pb2, platform_pb2, review_pb2


def serialize(request: Message) -> bytes:
    """The bytes of a request."""
    return request.SerializeToString()


@dataclass(frozen=True)
class Method[Answer: Message]:
    """A method, by its path, and the type of its answers."""

    path: str
    answer: type[Answer]


LOOKUP = Method("/interlock.v1.Platform/Lookup", platform_pb2.LookupResponse)
STREAM_LOOKUP = Method("/interlock.v1.Platform/StreamLookup", platform_pb2.StreamLookupResponse)
RAISE_FLAGS = Method("/interlock.v1.Platform/RaiseFlags", platform_pb2.PublishResponse)
WITHDRAW = Method("/interlock.v1.Platform/Withdraw", platform_pb2.PublishResponse)
RAISE_CURE = Method("/interlock.v1.Platform/RaiseCure", platform_pb2.PublishResponse)
OPEN_DISPUTE = Method("/interlock.v1.Platform/OpenDispute", platform_pb2.PublishResponse)
RESOLVE_DISPUTE = Method("/interlock.v1.Platform/ResolveDispute", platform_pb2.PublishResponse)
WATCH_DECISIONS = Method("/interlock.v1.Platform/WatchDecisions", platform_pb2.WatchDecisionsResponse)
ADD_CUSTOMERS = Method("/interlock.v1.Customers/AddCustomers", customers_pb2.AddCustomersResponse)
REMOVE_CUSTOMERS = Method("/interlock.v1.Customers/RemoveCustomers", customers_pb2.RemoveCustomersResponse)
LIST_CUSTOMERS = Method("/interlock.v1.Customers/ListCustomers", customers_pb2.ListCustomersResponse)
CHECK_APPLICATION = Method("/interlock.v1.Activities/CheckApplication", activity_pb2.CheckApplicationResponse)
CHECK_DRAWDOWN = Method("/interlock.v1.Activities/CheckDrawdown", activity_pb2.CheckApplicationResponse)
RECORD_ACTIVITY = Method("/interlock.v1.Activities/RecordActivity", platform_pb2.PublishResponse)
CLOSE_ACTIVITY = Method("/interlock.v1.Activities/CloseActivity", activity_pb2.CloseActivityResponse)
DISPUTE_ACTIVITY = Method("/interlock.v1.Activities/DisputeActivity", activity_pb2.DisputeActivityResponse)
REPORT_LOANS = Method("/interlock.v1.Loans/ReportLoans", loans_pb2.ReportLoansResponse)
PREVIEW_LOANS = Method("/interlock.v1.Loans/PreviewLoans", loans_pb2.ReportLoansResponse)
GET_LOANS = Method("/interlock.v1.Loans/GetLoans", loans_pb2.GetLoansResponse)
EXPORT_EXPOSURE = Method("/interlock.v1.Reports/ExportExposure", export_pb2.ExportResponse)
EXPLAIN = Method("/interlock.v1.Platform/Explain", platform_pb2.ExplainResponse)
GET_NOTICE = Method("/interlock.v1.Platform/GetNotice", platform_pb2.GetNoticeResponse)
GET_FLAGS = Method("/interlock.v1.Platform/GetFlags", platform_pb2.GetFlagsResponse)
LIST_DISPUTES = Method("/interlock.v1.Review/ListDisputes", review_pb2.ListDisputesResponse)
