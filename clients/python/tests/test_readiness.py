"""Answers, followers and mirrors are either right or marked as degraded."""

import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing
from datetime import timedelta
from typing import Any

import grpc
import pytest
from accounts import Accounts
from databases import Connect
from either_client import both_clients, opened, result
from fake_node import ACTIVITIES, PLATFORM, Decisions, FakeNode, refusal
from interlock_client.v1 import platform_pb2
from poll import until

from interlock_client import (
    Client,
    DegradedReason,
    Follower,
    FollowerStatus,
    Measure,
    Mirror,
    Readiness,
    Refused,
    State,
    device,
)
from interlock_client.database import Session
from interlock_client.follower_status import decode_status, encode_status, status_row_name

BEHIND = Readiness((DegradedReason.BEHIND,))
one_database = pytest.mark.parametrize("database", ["sqlite"])


def stored(connect: Connect) -> FollowerStatus:
    with closing(connect()) as connection:
        return Mirror().status(connection)


@pytest.mark.parametrize(
    ("freshness", "expected"),
    [
        ({"readiness": {"ready": True}, "members_unheard": ["a", "b"]}, Readiness()),
        ({"readiness": {"reasons": [1]}}, BEHIND),
        ({"readiness": {"reasons": [99]}}, Readiness((DegradedReason(99),))),
        ({}, Readiness((DegradedReason.UNSPECIFIED,))),
    ],
)
def test_answers_carry_the_verdict(node: FakeNode, client: Client, freshness: Any, expected: Readiness) -> None:
    response = platform_pb2.LookupResponse(decisions=[{}], applicants=[{}], freshness=freshness)
    node.answers[PLATFORM + "Lookup"] = lambda *_: response
    for answer in (
        client.lookup_applicant(device("d"), deadline=30),
        client.lookup_subjects([device("d")], deadline=30)[0],
    ):
        assert (answer.readiness, answer.is_degraded) == (expected, bool(expected.reasons))


@both_clients
@pytest.mark.parametrize("reason", ["NOT_SIGNING", "DISK_FULL", "DEADLINE_EXCEEDED"])
async def test_a_failed_check_is_never_milder_than_a_lookup(
    node: FakeNode, kind: type, reason: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    if reason == "DEADLINE_EXCEEDED":
        # The check times out at once, and the look-up has time on a busy machine too.
        monkeypatch.setattr("interlock_client.calls._LOOKUP_SHARE", 0.99)

    def check(_: Any, context: Any) -> None:
        ended = threading.Event()
        if reason == "DEADLINE_EXCEEDED" and context.add_callback(ended.set):
            ended.wait()
        code = grpc.StatusCode.RESOURCE_EXHAUSTED if reason == "DISK_FULL" else grpc.StatusCode.UNAVAILABLE
        context.abort_with_status(refusal(code, reason, "cannot write", retry_after=60))

    def look_up(request: platform_pb2.LookupRequest, _: Any) -> Any:
        assert (request.purpose, request.consent, request.partial) == ("loan", "K-1", True)
        known = Measure[request.applicants[0].identifiers[0].identifier.value]
        return platform_pb2.LookupResponse(applicants=[{"apply": int(known), "complete": True}])

    node.answers |= {ACTIVITIES + "CheckApplication": check, PLATFORM + "Lookup": look_up}
    async with opened(kind, node.target, deadline=30, on_unavailable=Measure.REVIEW) as client:
        for known, expected in (("LOCK", Measure.LOCK), ("NONE", Measure.REVIEW)):
            answer = await result(client.check_application(device(known), "A-1", purpose="loan", consent="K-1"))
            assert (answer.apply, answer.recorded, answer.complete) == (expected, False, False)
            assert answer.fallback.reason == reason


def test_a_refusal_stands_if_the_lookup_fails_too(node: FakeNode, client: Client) -> None:
    status = refusal(grpc.StatusCode.RESOURCE_EXHAUSTED, "DISK_FULL", "the disk is full")
    node.answers[ACTIVITIES + "CheckApplication"] = lambda _, context: context.abort_with_status(status)
    with pytest.raises(Refused, match="the disk is full; a look-up failed too"):
        client.check_application(device("d"), "A-1", on_unavailable=Measure.REVIEW, deadline=30)


def test_the_mirror_carries_the_verdict(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    decisions.announce(readiness={"reasons": [1]})
    with closing(connect()) as connection:
        with Follower(client, connect, accounts.handle) as follower:
            until(lambda: stored(connect).readiness == BEHIND, "the verdict is stored")
            decisions.decide("K-1", Measure.LOCK)
            until(accounts.mirror, "a degraded node's changes are applied")
            answer = Mirror().lookup(connection, "K-2")
            assert (answer.readiness, answer.is_degraded, follower.readiness) == (BEHIND, True, BEHIND)
            decisions.announce(readiness={"ready": True})
            until(lambda: not Mirror().lookup(connection, "K-2").is_degraded, "the node has recovered")
        assert stored(connect) == FollowerStatus(Readiness(), is_stopped=True)
        # A status row that was not written with the follower's row is ignored.
        Session(connection).execute("UPDATE interlock_follower SET as_of = as_of + 1 WHERE name = 'default'")
        connection.commit()
    assert stored(connect) == FollowerStatus()


@one_database
@pytest.mark.parametrize("reason", [DegradedReason.BEHIND, DegradedReason.ISOLATED])
def test_a_degraded_snapshot_only_restricts(
    client: Client, decisions: Decisions, connect: Connect, reason: DegradedReason
) -> None:
    accounts = Accounts(connect)
    decisions.decide("K-1", Measure.LOCK)
    with Follower(client, connect, accounts.handle) as follower:
        until(accounts.mirror, "the lock is stored")
        decisions.announce(readiness={"reasons": [int(reason)]})
        decisions.measures |= {"K-1": Measure.NONE, "K-2": Measure.LOCK}
        decisions.forget_journal()
        until(lambda: "K-2" in accounts.mirror(), "the snapshot's lock is applied")
        decisions.decide("K-3", Measure.LOCK)
        until(lambda: "K-3" in accounts.mirror(), "a later lock does not wait")
        assert accounts.mirror()["K-1"] is Measure.LOCK
        assert stored(connect).readiness == follower.readiness == Readiness((reason,))
        decisions.announce(readiness={"ready": True})
        until(lambda: accounts.mirror().keys() == {"K-2", "K-3"}, "a ready node is believed")


@one_database
@pytest.mark.parametrize("interruption", ["none", "restart"])
def test_events_ease_nothing_until_a_loss_is_acknowledged(
    client: Client, decisions: Decisions, connect: Connect, interruption: str
) -> None:
    accounts = Accounts(connect)
    locked = dict.fromkeys(("repaid", "overridden"), Measure.LOCK)
    decisions.measures |= locked
    decisions.announce(readiness={"ready": True})
    with ExitStack() as running:
        running.enter_context(Follower(client, connect, accounts.handle))
        until(accounts.mirror, "the locks are stored")
        decisions.announce(readiness={"reasons": [int(DegradedReason.DATA_LOSS)]})
        until(lambda: stored(connect).is_degraded, "the node degrades in mid-stream")
        decisions.decide("repaid", Measure.NONE)
        decisions.decide("overridden", Measure.REVIEW)
        decisions.decide("new", Measure.LOCK)
        until(lambda: "new" in accounts.mirror(), "a later lock does not wait")
        assert accounts.mirror() == locked | {"new": Measure.LOCK}
        if interruption == "restart":
            running.close()
        decisions.decide("overridden", Measure.LOCK)
        decisions.announce(readiness={"ready": True})
        if interruption == "restart":
            running.enter_context(Follower(client, connect, accounts.handle))
        until(lambda: "repaid" not in accounts.mirror(), "the lift is applied")
        decisions.announce(readiness={"reasons": [int(DegradedReason.MISSING_PEPPER)]})
        until(lambda: stored(connect).is_degraded, "the verdict is stored")
        decisions.decide("new", Measure.NONE)
        until(lambda: "new" not in accounts.mirror(), "a missing pepper delays nothing")
    assert accounts.told()[2:] == [("new", "NONE", "LOCK"), ("repaid", "LOCK", "NONE"), ("new", "LOCK", "NONE")]


@one_database
def test_an_early_warning_does_not_renew_the_mirror(
    client: Client, decisions: Decisions, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    def as_of() -> object:
        with closing(connect()) as connection:
            return Mirror().lookup(connection, "A-1").as_of

    monkeypatch.setattr("interlock_client.follower._WAITED", -1)
    # The fake repeats its heartbeat, so only the snapshot may date the mirror.
    decisions.announce(readiness={"ready": True}, early=True)
    with Follower(client, connect, Accounts(connect).handle):
        until(lambda: stored(connect).readiness == Readiness(), "the snapshot is applied")
        before = as_of()
        decisions.announce(readiness={"reasons": [1]}, early=True)
        until(lambda: stored(connect).readiness == BEHIND, "the warning is stored")
        assert as_of() == before


@one_database
def test_the_mirror_is_degraded_while_a_rebuilt_node_withholds_its_snapshot(
    node: FakeNode, client: Client, decisions: Decisions, connect: Connect
) -> None:
    caught_up = threading.Event()

    def watch(request: platform_pb2.WatchDecisionsRequest, context: Any) -> Iterator[Any]:
        if not request.cursor and context.add_callback(caught_up.set):
            caught_up.wait()
        return decisions.watch(request, context)

    decisions.announce(readiness={"ready": True})
    with Follower(client, connect, Accounts(connect).handle) as follower:
        until(lambda: stored(connect).readiness == Readiness(), "the mirror is ready")
        node.answers[PLATFORM + "WatchDecisions"] = watch
        decisions.forget_journal()
        derived = Readiness((DegradedReason.BEHIND,), is_derived=True)
        until(lambda: stored(connect).readiness == derived, "the mirror is degraded")
        assert "CURSOR_OF_OTHER_STORE" in str(follower.problem)
        caught_up.set()
        until(lambda: stored(connect).readiness == Readiness(), "the snapshot is applied")


@one_database
@pytest.mark.usefixtures("decisions")
def test_a_clock_jump_does_not_keep_the_mirror_fresh(client: Client, connect: Connect) -> None:
    mirror, handle = Mirror(on_stale=Measure.REVIEW), Accounts(connect).handle
    with closing(connect()) as connection:
        with Follower(client, connect, handle) as follower:
            until(lambda: follower.state is State.FOLLOWING, "the mirror is complete")
        # What a follower leaves behind if its clock was a day ahead.
        connection.execute("UPDATE interlock_follower SET as_of = as_of + 86400000000")
        connection.commit()
        assert mirror.lookup(connection, "K-1").apply is Measure.REVIEW
        assert (mirror.age(connection) or timedelta()) > timedelta(hours=23)
        with Follower(client, connect, handle):
            until(lambda: not mirror.lookup(connection, "K-1").is_stale, "the follower corrects the time")


def test_the_format_of_the_status_row() -> None:
    text = "degraded=BEHIND,UNKNOWN_99 derived lost_commits unknown_customers=2 outdated_customers=3 stopped"
    assert encode_status(decode_status(text + " later=1")) == text
    assert decode_status("degraded=LATER").is_degraded
    assert status_row_name("n" * 57) == "n" * 57 + "#status"
    assert len(status_row_name("n" * 58)) == 64
    assert status_row_name("n" * 58) != status_row_name("n" * 59)
