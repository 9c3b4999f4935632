"""The methods that explain decisions and list flags and disputes, for both clients."""

from collections.abc import Iterable
from datetime import datetime

from . import methods
from .calls import Calls
from .customers import BATCH, batches
from .explanations import Dispute, KnownFlag, read_dispute, read_explanation, read_flag, read_notice
from .subjects import Borrower, borrower_field
from .times import to_micros
from .v1 import platform_pb2, review_pb2


class Queries[ExplanationResult, NoticeResult, FlagsResult, DisputesResult](Calls):
    """Reads all pages of a result. Each may take `deadline` seconds, by default the client's `write_deadline`."""

    def explain(
        self,
        borrower: Borrower,
        *,
        at: datetime | None = None,
        purpose: str = "",
        consent: str = "",
        deadline: float | None = None,
    ) -> ExplanationResult:
        """The evidence behind the decision on a borrower, now or `at` another time.

        `purpose` and `consent` are optional, and go to the node's look-up log.
        """
        request = platform_pb2.ExplainRequest(purpose=purpose, consent=consent, **borrower_field(borrower))
        if at is not None:
            request.at.FromMicroseconds(to_micros(at))

        def advance(page: platform_pb2.ExplainResponse) -> bool:
            request.at.CopyFrom(page.at)  # All pages must describe the same instant.
            request.page_token = page.next_page_token
            return bool(request.page_token)

        result: ExplanationResult = self._call_pages(methods.EXPLAIN, request, advance, read_explanation, deadline)
        return result

    def get_notice(
        self, borrower: Borrower, *, language: str = "zh", at: datetime | None = None, deadline: float | None = None
    ) -> NoticeResult:
        """The text to send to a borrower, in the `language` `zh` or `en`."""
        request = platform_pb2.GetNoticeRequest(**borrower_field(borrower), language=language)
        if at is not None:
            request.at.FromMicroseconds(to_micros(at))
        result: NoticeResult = self._call_each(
            methods.GET_NOTICE, [request], lambda answers: read_notice(answers[0]), deadline
        )
        return result

    def find_flags(
        self,
        borrower: Borrower | None = None,
        *,
        case_ref: str = "",
        live_only: bool = False,
        deadline: float | None = None,
    ) -> FlagsResult:
        """This member's flags on a borrower, with a case number, or both. The latest comes first."""
        person = {} if borrower is None else borrower_field(borrower)
        request = platform_pb2.GetFlagsRequest(**person, case_ref=case_ref, live_only=live_only, page_size=BATCH)

        def advance(page: platform_pb2.GetFlagsResponse) -> bool:
            request.page_token = page.next_page_token
            return bool(request.page_token)

        result: FlagsResult = self._call_pages(methods.GET_FLAGS, request, advance, _flags, deadline)
        return result

    def get_flags(self, statements: Iterable[bytes], *, deadline: float | None = None) -> FlagsResult:
        """Flags by their ids, in that order. Those that this member has not raised are omitted."""
        requests = [platform_pb2.GetFlagsRequest(statements=batch) for batch in batches(statements)]
        result: FlagsResult = self._call_each(methods.GET_FLAGS, requests, _flags, deadline)
        return result

    def list_disputes(self, *, own_only: bool = False, deadline: float | None = None) -> DisputesResult:
        """Open disputes, by deadline. Those that this member must answer come first, or alone with `own_only`."""
        request = review_pb2.ListDisputesRequest(own_only=own_only, limit=BATCH)

        def advance(page: review_pb2.ListDisputesResponse) -> bool:
            request.page = page.next_page
            return bool(request.page)

        result: DisputesResult = self._call_pages(methods.LIST_DISPUTES, request, advance, _disputes, deadline)
        return result


def _flags(pages: list[platform_pb2.GetFlagsResponse]) -> list[KnownFlag]:
    return [read_flag(flag) for page in pages for flag in page.flags]


def _disputes(pages: list[review_pb2.ListDisputesResponse]) -> list[Dispute]:
    return [read_dispute(dispute) for page in pages for dispute in page.disputes]
