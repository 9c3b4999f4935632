"""A node in this process, for what a real one does not do on command: break a stream, be too busy, lose its data."""

import threading
from collections.abc import Callable, Iterator
from concurrent import futures
from pathlib import Path
from typing import Any, NamedTuple

import grpc
from google.protobuf.message import Message
from google.rpc import error_details_pb2, status_pb2  # type: ignore[import-untyped]
from interlock_client.v1 import activity_pb2, customers_pb2, exposure_pb2, loans_pb2, platform_pb2, review_pb2

from interlock_client import Measure

PLATFORM = "/interlock.v1.Platform/"
CUSTOMERS = "/interlock.v1.Customers/"
ACTIVITIES = "/interlock.v1.Activities/"
REVIEW = "/interlock.v1.Review/"
LOANS = "/interlock.v1.Loans/"
REPORTS = "/interlock.v1.Reports/"

REQUESTS: dict[str, type[Message]] = {
    PLATFORM + "Lookup": platform_pb2.LookupRequest,
    PLATFORM + "StreamLookup": platform_pb2.StreamLookupRequest,
    PLATFORM + "RaiseFlags": platform_pb2.RaiseFlagsRequest,
    PLATFORM + "WatchDecisions": platform_pb2.WatchDecisionsRequest,
    CUSTOMERS + "AddCustomers": customers_pb2.AddCustomersRequest,
    CUSTOMERS + "ListCustomers": customers_pb2.ListCustomersRequest,
    ACTIVITIES + "CheckApplication": activity_pb2.CheckApplicationRequest,
    ACTIVITIES + "CheckDrawdown": activity_pb2.CheckDrawdownRequest,
    ACTIVITIES + "CloseActivity": activity_pb2.CloseActivityRequest,
    ACTIVITIES + "DisputeActivity": activity_pb2.DisputeActivityRequest,
    PLATFORM + "Explain": platform_pb2.ExplainRequest,
    PLATFORM + "GetFlags": platform_pb2.GetFlagsRequest,
    PLATFORM + "GetNotice": platform_pb2.GetNoticeRequest,
    REVIEW + "ListDisputes": review_pb2.ListDisputesRequest,
    LOANS + "ReportLoans": loans_pb2.ReportLoansRequest,
    REPORTS + "ExportExposure": exposure_pb2.ExportExposureRequest,
}


class Status(NamedTuple):
    """What gRPC takes for a status with details."""

    code: grpc.StatusCode
    details: str
    trailing_metadata: tuple[tuple[str, bytes], ...]


def refusal(
    code: grpc.StatusCode, reason: str, message: str, retry_after: float | None = None, field: str = ""
) -> Status:
    """A status as a node sends it."""
    status = status_pb2.Status(code=code.value[0], message=message)
    status.details.add().Pack(error_details_pb2.ErrorInfo(reason=reason, domain="interlock"))
    if field:
        status.details.add().Pack(error_details_pb2.BadRequest(field_violations=[{"field": field}]))
    if retry_after is not None:
        retry = error_details_pb2.RetryInfo()
        retry.retry_delay.FromMicroseconds(int(retry_after * 1e6))
        status.details.add().Pack(retry)
    return Status(code, message, (("grpc-status-details-bin", status.SerializeToString()),))


class FakeNode(grpc.GenericRpcHandler):
    """Answers each method with the function that `answers` has for it."""

    def __init__(self, directory: Path) -> None:
        self.target = f"unix:{directory}/node.sock"
        self.answers: dict[str, Callable[..., Any]] = {}
        self.metadata: dict[str, str] = {}
        self._server: Any = None

    def service(self, call: Any) -> Any:
        """The handler of a method, as gRPC asks for it."""
        answer = self.answers.get(call.method)
        if answer is None:
            return None
        self.metadata = dict(call.invocation_metadata)
        make = {
            PLATFORM + "StreamLookup": grpc.stream_stream_rpc_method_handler,
            PLATFORM + "WatchDecisions": grpc.unary_stream_rpc_method_handler,
            REPORTS + "ExportExposure": grpc.unary_stream_rpc_method_handler,
        }.get(call.method, grpc.unary_unary_rpc_method_handler)
        return make(answer, REQUESTS[call.method].FromString, lambda message: message.SerializeToString())

    def start(self) -> FakeNode:
        """Listens, or listens again."""
        self._server = grpc.server(futures.ThreadPoolExecutor(32), handlers=[self])
        self._server.add_insecure_port(self.target)
        self._server.start()
        return self

    def listen_with_tls(self, key: Path, certificate: Path, port: int) -> int:
        """Listens at a port with TLS, in place of the socket."""
        credentials = grpc.ssl_server_credentials([(key.read_bytes(), certificate.read_bytes())])
        self.stop()
        self._server = grpc.server(futures.ThreadPoolExecutor(32), handlers=[self])
        bound = self._server.add_secure_port(f"127.0.0.1:{port}", credentials)
        self._server.start()
        return int(bound)

    def stop(self) -> None:
        """Ends with all its calls."""
        self._server.stop(0).wait()


class Decisions:
    """What a node decides about customers, and WatchDecisions of it."""

    def __init__(self) -> None:
        self.store = 1
        self.outdated = 0
        self._heartbeat = platform_pb2.StateEnd(readiness={"ready": True})
        self.measures: dict[str, Measure] = {}
        self._journal: list[tuple[str, Measure]] = []
        self._changed = threading.Condition()
        self._generation = 0

    def list_customers(self, request: customers_pb2.ListCustomersRequest, _: Any) -> Message:
        """ListCustomers: everybody on whom there is a decision."""
        answer = customers_pb2.ListCustomersResponse()
        for reference in sorted(set(self.measures).intersection(request.references or self.measures)):
            answer.customers.add(reference=reference)
        return answer

    def decide(self, reference: str, measure: Measure) -> None:
        """Changes what applies to a customer."""
        with self._changed:
            self.measures[reference] = measure
            self._journal.append((reference, measure))
            self._changed.notify_all()

    def announce(self, **fields: Any) -> None:
        """Sets the fields of the following heartbeats."""
        with self._changed:
            self._heartbeat = platform_pb2.StateEnd(**fields)
            self._changed.notify_all()

    def forget_journal(self) -> None:
        """Goes on with other data: earlier cursors are worth nothing."""
        with self._changed:
            self.store += 1
            self._journal.clear()
        self.break_streams()

    def break_streams(self) -> None:
        """Ends every open stream."""
        with self._changed:
            self._generation += 1
            self._changed.notify_all()

    def watch(self, request: platform_pb2.WatchDecisionsRequest, context: Any) -> Iterator[Message]:
        """WatchDecisions, as docs/reference/api.md describes it."""
        assert request.customers
        assert request.early_warnings
        generation = self._generation
        if request.cursor:
            store, _, number = request.cursor.partition(".")
            if int(store) != self.store:
                status = refusal(grpc.StatusCode.FAILED_PRECONDITION, "CURSOR_OF_OTHER_STORE", "another store")
                context.abort_with_status(status)
            sent = int(number)
        else:
            with self._changed:
                sent, measures = len(self._journal), dict(self.measures)
            for reference, measure in measures.items():
                message = platform_pb2.WatchDecisionsResponse()
                message.state.customers.add(reference=reference, apply=int(measure))
                yield message
        while True:
            caught_up = platform_pb2.WatchDecisionsResponse(cursor=f"{self.store}.{sent}")
            caught_up.caught_up.CopyFrom(self._heartbeat)
            caught_up.caught_up.outdated_customers = self.outdated
            yield caught_up
            with self._changed:
                if len(self._journal) == sent and self._generation == generation:
                    self._changed.wait(1)
                events = self._journal[sent:]
            for reference, _ in events:
                if self._generation != generation or not context.is_active():
                    break
                sent += 1
                yield self._event(reference, sent)
            if self._generation != generation or not context.is_active():
                context.abort(grpc.StatusCode.UNAVAILABLE, "the stream is broken")

    def _event(self, reference: str, number: int) -> Message:
        message = platform_pb2.WatchDecisionsResponse(cursor=f"{self.store}.{number}")
        message.event.number = number
        message.event.recorded_at.GetCurrentTime()
        message.event.at.GetCurrentTime()
        # As a real node: what applies now, not what applied then.
        message.event.customers.add(reference=reference, apply=int(self.measures[reference]))
        return message
