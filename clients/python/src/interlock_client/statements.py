"""The methods that write statements, for both clients."""

from collections.abc import Sequence

from . import methods
from .calls import Calls, Write
from .subjects import Borrower, borrower_field
from .terms import CureKind, DisputeGround, DisputeOutcome, OverQuota, WithdrawCause, number
from .v1 import platform_pb2
from .writing import Flag, InEffect, Outcome, Written, flag_message, new_key, written

IN_EFFECT: tuple[type[Outcome], ...] = (InEffect,)


class Statements[Result](Calls):
    """Writes statements of this member.

    The node may accept a statement that does not count now. Each method then raises `NotInEffect`, unless `accept` has
    the type of the outcome: `accept=(InEffect, NoEffect)`, or `ANY_OUTCOME`.

    A write that gets no answer is sent again until `deadline` (seconds) is over. It has an idempotency key, so it is
    written once. Give your own `idempotency_key` where your program may repeat the call, for example after a crash.
    """

    def _publish(
        self,
        method: methods.Method[platform_pb2.PublishResponse],
        request: Write,
        accept: tuple[type[Outcome], ...],
        deadline: float | None,
    ) -> Result:
        def read(answer: platform_pb2.PublishResponse) -> Written:
            return written(answer, request.idempotency_key, accept)

        result: Result = self._write(method, request, read, deadline)
        return result

    def raise_flags(
        self,
        flags: Sequence[Flag],
        *,
        partial: bool = False,
        over_quota: OverQuota = OverQuota.UNSPECIFIED,
        idempotency_key: str | None = None,
        accept: tuple[type[Outcome], ...] = IN_EFFECT,
        deadline: float | None = None,
    ) -> Result:
        """Raises 1 to 1,000 flags: all or none; with `partial`, a malformed one costs only itself.

        A flag without `case_ref` that would lower one of your live flags has the outcome `NotWritten`.
        """
        request = platform_pb2.RaiseFlagsRequest(
            flags=[flag_message(flag) for flag in flags],
            idempotency_key=new_key(idempotency_key),
            partial=partial,
            over_quota=number(over_quota),
        )
        return self._publish(methods.RAISE_FLAGS, request, accept, deadline)

    def withdraw(
        self,
        statement: bytes,
        cause: WithdrawCause,
        *,
        by: str = "",
        why: str = "",
        idempotency_key: str | None = None,
        accept: tuple[type[Outcome], ...] = IN_EFFECT,
        deadline: float | None = None,
    ) -> Result:
        """Withdraws a flag or a cure. `by` and `why` go into the node's audit log."""
        request = platform_pb2.WithdrawRequest(
            statement=statement, cause=number(cause), idempotency_key=new_key(idempotency_key), by=by, why=why
        )
        return self._publish(methods.WITHDRAW, request, accept, deadline)

    def raise_cure(
        self,
        subject: Borrower,
        kind: CureKind,
        *,
        case_ref: str = "",
        all_cases: bool = False,
        idempotency_key: str | None = None,
        accept: tuple[type[Outcome], ...] = IN_EFFECT,
        deadline: float | None = None,
    ) -> Result:
        """Says that something got better: a debt was paid, an identity verified. With `case_ref`, the number that your
        flags have, it is about that case only. A cure that lowers no flag is `InEffect` with `nothing_matched`.

        While several of your cases are open, it raises `Refused` unless you pass `case_ref` or `all_cases`.
        """
        request = platform_pb2.RaiseCureRequest(
            **borrower_field(subject),
            kind=number(kind),
            idempotency_key=new_key(idempotency_key),
            case_ref=case_ref,
            all_cases=all_cases,
        )
        return self._publish(methods.RAISE_CURE, request, accept, deadline)

    def open_dispute(
        self,
        flag: bytes,
        *,
        ground: DisputeGround = DisputeGround.UNSPECIFIED,
        by: str = "",
        why: str = "",
        idempotency_key: str | None = None,
        accept: tuple[type[Outcome], ...] = IN_EFFECT,
        deadline: float | None = None,
    ) -> Result:
        """Disputes a flag on a borrower's behalf. `ground` tells its issuer what to check, and needs `rules = 3`."""
        request = platform_pb2.OpenDisputeRequest(
            flag=flag, ground=number(ground), idempotency_key=new_key(idempotency_key), by=by, why=why
        )
        return self._publish(methods.OPEN_DISPUTE, request, accept, deadline)

    def resolve_dispute(
        self,
        flag: bytes,
        outcome: DisputeOutcome,
        *,
        by: str = "",
        why: str = "",
        idempotency_key: str | None = None,
        accept: tuple[type[Outcome], ...] = IN_EFFECT,
        deadline: float | None = None,
    ) -> Result:
        """Answers a dispute of a flag of this member."""
        request = platform_pb2.ResolveDisputeRequest(
            flag=flag, outcome=number(outcome), idempotency_key=new_key(idempotency_key), by=by, why=why
        )
        return self._publish(methods.RESOLVE_DISPUTE, request, accept, deadline)
