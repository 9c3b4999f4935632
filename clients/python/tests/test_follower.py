"""The follower with each database, against a node that loses streams and data."""

import random
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import closing, suppress
from datetime import UTC, datetime
from typing import Any
from uuid import UUID

import pytest
from accounts import Accounts
from databases import Connect, break_connections
from fake_node import Decisions, FakeNode
from interlock_client.v1 import platform_pb2
from poll import until

from interlock_client import Client, CustomerRef, Follower, InterlockError, Measure, Mirror, StaleMirror, State, Tables
from interlock_client.follower_store import FollowerStore, Overtaken
from interlock_client.mirror import MirrorRow
from interlock_client.watch import Liveness

APPLIED = (Measure.NONE, Measure.REVIEW, Measure.FREEZE, Measure.LOCK)


def in_force(decisions: Decisions) -> dict[str, Measure]:
    return {reference: measure for reference, measure in decisions.measures.items() if measure}


def test_tells_each_change_once_and_in_order(client: Client, decisions: Decisions, connect: Connect) -> None:
    decisions.decide("K-1", Measure.LOCK)
    accounts = Accounts(connect)
    with Follower(client, connect, accounts.handle) as follower:
        until(lambda: accounts.told() == [("K-1", "NONE", "LOCK")], "the first state is told")
        decisions.decide("k-1", Measure.REVIEW)  # another customer
        until(lambda: len(accounts.told()) == 2, "an event is told")
        decisions.decide("K-1", Measure.NONE)
        until(lambda: accounts.told()[-1] == ("K-1", "LOCK", "NONE"), "an end is told")
        until(lambda: follower.state is State.FOLLOWING, "it says that it follows")
    assert accounts.mirror() == {"k-1": Measure.REVIEW}
    assert follower.state is State.STOPPED


def test_a_change_whose_handler_fails_comes_again(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    accounts.failures = 3
    with Follower(client, connect, accounts.handle):
        decisions.decide("K-1", Measure.LOCK)
        until(accounts.told, "the change is told in the end")
    assert accounts.told() == [("K-1", "NONE", "LOCK")]
    assert accounts.failures == 0


def test_an_end_is_told_though_the_node_lost_its_journal(
    client: Client, decisions: Decisions, connect: Connect
) -> None:
    accounts = Accounts(connect)
    for reference in ("K-1", "K-2"):
        decisions.decide(reference, Measure.LOCK)
    with Follower(client, connect, accounts.handle):
        until(lambda: len(accounts.told()) == 2, "both are told")
    decisions.measures["K-1"] = Measure.NONE
    decisions.decide("K-3", Measure.FREEZE)
    decisions.forget_journal()
    with Follower(client, connect, accounts.handle):
        until(lambda: accounts.mirror() == in_force(decisions), "the mirror is right again")
    assert sorted(accounts.told()[2:]) == [("K-1", "LOCK", "NONE"), ("K-3", "NONE", "FREEZE")]


def test_a_node_that_lost_its_customers_opens_nobody(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    for reference in ("K-1", "K-2"):
        decisions.decide(reference, Measure.LOCK)
    with Follower(client, connect, accounts.handle) as follower:
        until(lambda: len(accounts.told()) == 2, "both are told")
        decisions.measures.clear()
        decisions.forget_journal()
        until(lambda: follower.unknown_customers == {"K-1", "K-2"}, "it says what is wrong")
        decisions.decide("K-1", Measure.LOCK)
        until(lambda: follower.unknown_customers == {"K-2"}, "it waits for the other")
        decisions.decide("K-2", Measure.NONE)
        until(lambda: len(accounts.told()) == 3, "it goes on")
    decisions.measures.clear()
    decisions.forget_journal()
    with Follower(client, connect, accounts.handle, forget_unknown=True):
        until(lambda: not accounts.mirror(), "he is forgotten")
    assert accounts.told()[2:] == [("K-2", "LOCK", "NONE"), ("K-1", "LOCK", "NONE")]


def test_only_an_unknown_customer_waits(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    decisions.measures |= {"lost": Measure.LOCK, "repaid": Measure.LOCK}
    with Follower(client, connect, accounts.handle) as follower, closing(connect()) as connection:
        until(accounts.mirror, "the locks are stored")
        decisions.measures = {"repaid": Measure.NONE, "new": Measure.LOCK}
        replaced_at = datetime.now(UTC)
        decisions.forget_journal()
        until(lambda: accounts.mirror().keys() == {"lost", "new"}, "the rest of the snapshot is applied")
        decisions.decide("later", Measure.LOCK)
        decisions.decide("new", Measure.NONE)
        until(lambda: accounts.mirror().keys() == {"lost", "later"}, "later events are applied")
        answer = Mirror().lookup(connection, "lost")
        assert (answer.status.unknown_customers, follower.state) == (1, State.FOLLOWING)
        assert answer.as_of
        assert answer.as_of > replaced_at
    with Follower(client, connect, accounts.handle) as follower:
        until(lambda: follower.unknown_customers == {"lost"}, "the next follower waits too")
        # Registering a customer who has no measure causes no event.
        decisions.measures["lost"] = Measure.NONE
        until(lambda: accounts.mirror().keys() == {"later"}, "the customer's lock is lifted")
        assert not follower.unknown_customers
    accounts.check()
    assert len(accounts.told()) == 7


@pytest.mark.parametrize("database", ["sqlite"])
def test_one_follower_works_while_a_customer_is_unknown(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    decisions.decide("lost", Measure.LOCK)
    with Follower(client, connect, accounts.handle) as first:
        until(accounts.mirror, "the lock is stored")
        decisions.measures.clear()
        decisions.forget_journal()
        until(lambda: first.unknown_customers, "the first waits")
        with Follower(client, connect, accounts.handle) as second:
            until(lambda: second.state is State.FOLLOWING, "the second follows too")
            decisions.decide("new", Measure.LOCK)
            until(lambda: State.STANDBY in {first.state, second.state}, "one of them stands by")
    assert accounts.told() == [("lost", "NONE", "LOCK"), ("new", "NONE", "LOCK")]


def test_whatever_breaks_the_mirror_becomes_right(
    client: Client, decisions: Decisions, node: FakeNode, connect: Connect, database: str
) -> None:
    seed = random.randrange(1 << 32)
    print("seed", seed)
    chance = random.Random(seed)
    accounts = Accounts(connect)

    def restart_node() -> None:
        node.stop()
        node.start()

    # Two of one name: one works, the other takes over or stands by.
    followers = [Follower(client, connect, accounts.handle, take_over=1) for _ in range(2)]
    for follower in followers:
        follower.start()
    breaks: list[Callable[[], object]] = [
        decisions.break_streams,
        decisions.forget_journal,
        restart_node,
        lambda: break_connections(database, connect),
        lambda: setattr(accounts, "failures", 1),
    ]
    for _ in range(12):
        for _ in range(chance.randrange(20)):
            decisions.decide(f"K-{chance.randrange(8)}", chance.choice(APPLIED))
        chance.choice(breaks)()
    until(lambda: accounts.mirror() == in_force(decisions), "the mirror equals what the node says")
    for follower in followers:
        follower.stop()
    accounts.check()


def test_a_stream_that_opens_while_the_node_stops_ends(node: FakeNode) -> None:
    """With gRPC's transparent retries, such a stream occasionally blocks its reader forever."""
    is_stopped = threading.Event()

    def read_streams(client: Client, has_read: threading.Event) -> None:
        while not is_stopped.is_set():
            with suppress(InterlockError):
                client._watch(platform_pb2.WatchDecisionsRequest(), Liveness()).next()
            has_read.set()

    for _ in range(50):
        # A new client connects without a back-off.
        client, has_read = Client(node.target), threading.Event()
        readers = [threading.Thread(target=read_streams, args=(client, has_read), daemon=True) for _ in range(8)]
        is_stopped.clear()
        for reader in readers:
            reader.start()
        assert has_read.wait(30)
        node.stop()
        is_stopped.set()
        for reader in readers:
            reader.join(30)
            assert not reader.is_alive()
        # Not in a `with` block, because closing would wait for a blocked stream.
        client.close()
        node.start()


def test_a_follower_that_was_overtaken_writes_nothing(connect: Connect) -> None:
    now = datetime.now(UTC)
    with closing(connect()) as first, closing(connect()) as second:
        one, two = FollowerStore(first, "default", Tables()), FollowerStore(second, "default", Tables())
        one.create_tables()
        assert one.place() == two.place() == (None, 0)
        none, locked = MirrorRow("K-1", "", Measure.NONE, None), MirrorRow("K-1", "vip", Measure.LOCK, now)
        with one.step(None, "1.1", 5):
            one.write(none, locked)
        with pytest.raises(Overtaken), two.step(None, "1.1", 6):
            pytest.fail("it has the lock, and an old place")
        with two.step("1.1", "1.2", 4):
            assert two.row("K-1") == locked
        assert one.place() == ("1.2", 5)
        rows = one.rows()
        with two.step("1.2", "1.2", 5):
            two.check_unchanged(rows)
            two.write(locked, none)
        with pytest.raises(Overtaken), one.step("1.2", "1.3", 5):
            one.check_unchanged(rows)


def test_the_mirror_says_how_old_it_is(client: Client, decisions: Decisions, connect: Connect) -> None:
    tables = Tables("own_follower", "own_mirror")
    decisions.decide("K-1", Measure.FREEZE)
    with Follower(client, connect, lambda *_: None, name="loans", tables=tables), closing(connect()) as connection:
        mirror = Mirror("loans", tables=tables)

        def is_there() -> bool:
            connection.rollback()
            try:
                return mirror.age(connection) is not None
            except Exception:  # noqa: BLE001 - the tables are not there yet, in the words of each driver
                return False

        until(is_there, "the mirror is complete")
        answer = mirror.lookup(connection, "K-1")
        assert (answer.apply, answer.is_stale) == (Measure.FREEZE, False)
        assert mirror.lookup(connection, "K-2").apply is Measure.NONE
    with closing(connect()) as connection:
        with pytest.raises(StaleMirror):
            Mirror("loans", tables=tables, max_age=0).lookup(connection, "K-1")
        stale = Mirror("loans", tables=tables, max_age=0, on_stale=Measure.REVIEW)
        assert stale.lookup(connection, "K-1").apply is Measure.FREEZE
        assert stale.lookup(connection, "K-2").apply is Measure.REVIEW
        with pytest.raises(StaleMirror, match="never"):
            Mirror("other", tables=tables).lookup(connection, "K-1")


def test_an_unknown_measure_is_read_back_and_lifted(client: Client, decisions: Decisions, connect: Connect) -> None:
    decisions.decide("K-1", Measure(99))
    accounts = Accounts(connect)
    with Follower(client, connect, accounts.handle):
        until(lambda: accounts.mirror() == {"K-1": Measure(99)}, "the measure is stored")
        with closing(connect()) as connection:
            assert Mirror().lookup(connection, "K-1").apply > Measure.CLOSE
        decisions.decide("K-1", Measure.NONE)
        until(lambda: not accounts.mirror(), "the measure is lifted")


@pytest.mark.parametrize("database", ["sqlite"])
def test_outdated_customers_are_logged_once(
    client: Client, decisions: Decisions, connect: Connect, caplog: pytest.LogCaptureFixture
) -> None:
    decisions.outdated = 3
    accounts = Accounts(connect)
    with Follower(client, connect, accounts.handle):
        for reference in ("K-1", "K-2", "K-3"):
            decisions.decide(reference, Measure.LOCK)
            until(lambda: accounts.mirror() == decisions.measures, "the lock is stored")
    assert caplog.text.count("3 customers predate the current pepper") == 1


def test_the_mirror_takes_only_references(client: Client, decisions: Decisions, connect: Connect) -> None:
    decisions.decide("40", Measure.LOCK)
    decisions.decide(str(UUID(int=1)), Measure.LOCK)
    accounts = Accounts(connect)
    valid: list[Any] = ["40", CustomerRef("40"), 40, UUID(int=1)]
    invalid: list[Any] = [None, True, b"40", ["40"], object()]
    with Follower(client, connect, accounts.handle), closing(connect()) as connection:
        until(accounts.told, "the locks are stored")
        assert {Mirror().lookup(connection, reference).apply for reference in valid} == {Measure.LOCK}
        for reference in invalid:
            with pytest.raises(TypeError, match="customer reference"):
                Mirror().lookup(connection, reference)


async def coroutine(*_: object) -> None:
    pass


def generator(*_: object) -> Iterator[None]:
    yield


async def async_generator(*_: object) -> AsyncIterator[None]:
    yield


@pytest.mark.parametrize("database", ["sqlite"])
@pytest.mark.parametrize("handler", [coroutine, generator, async_generator])
def test_a_handler_must_be_synchronous(client: Client, decisions: Decisions, connect: Connect, handler: Any) -> None:
    with pytest.raises(TypeError, match="synchronous"):
        Follower(client, connect, handler)
    decisions.decide("K-1", Measure.LOCK)
    with Follower(client, connect, lambda _, change: handler(change)) as follower, closing(connect()) as connection:
        until(lambda: isinstance(follower.problem, TypeError), "the wrapped handler is refused")
        assert Mirror().rows(connection) == {}
