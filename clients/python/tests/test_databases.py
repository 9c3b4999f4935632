"""Followers and mirrors with pools, isolation levels and standbys, on real databases."""

import os
import threading
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime
from typing import Any

import psycopg
import pymysql
import pytest
from accounts import Accounts
from databases import Connect, break_connections
from dbutils.pooled_db import PooledDB  # type: ignore[import-untyped]
from fake_node import Decisions
from poll import until
from psycopg.rows import dict_row
from psycopg_pool import ConnectionPool
from sqlalchemy import QueuePool, create_engine

from interlock_client import Change, Client, Follower, Measure, Mirror, MirrorRow, State, Tables
from interlock_client.database import Session
from interlock_client.follower_store import FollowerStore
from interlock_client.times import to_micros

servers = pytest.mark.parametrize("database", ["postgres", "mariadb", "mysql"])
LOCK_ROW = "UPDATE interlock_follower SET name = name WHERE name = 'default'"


def lock(connect: Connect, reference: str) -> None:
    now = datetime.now(UTC)
    with closing(connect()) as connection:
        store = FollowerStore(connection, "default", Tables())
        with store.step(store.place()[0], reference, to_micros(now)):
            store.write(store.row(reference), MirrorRow(reference, "", Measure.LOCK, now))


@pytest.fixture(params=["status flags", "no status flags"])
def repeatable(connect: Connect, database: str, request: pytest.FixtureRequest) -> Iterator[Any]:
    """A connection under REPEATABLE READ. Most MySQL drivers do not expose the server's status flags."""
    with closing(connect()) as connection:
        if database == "postgres":
            connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
        if database == "postgres" or request.param == "status flags":
            yield connection
        else:
            methods = {name: getattr(connection, name) for name in ("cursor", "commit", "rollback")}
            yield type("Connection", (), {"__module__": "pymysql", **methods})()


@servers
def test_a_reused_connection_sees_a_new_lock(connect: Connect, repeatable: Any) -> None:
    Accounts(connect)
    lock(connect, "K-0")
    mirror = Mirror()
    assert mirror.lookup(repeatable, "K-1").apply is Measure.NONE
    assert mirror.age(repeatable)
    assert mirror.rows(repeatable)
    lock(connect, "K-1")
    answer = mirror.lookup(repeatable, "K-1")
    assert (answer.apply, answer.is_degraded) == (Measure.LOCK, False)
    assert [mirror.lookup(repeatable, other).apply for other in ("k-1", "K-1 ")] == [Measure.NONE] * 2


@servers
def test_the_callers_transaction_survives_and_marks_the_answer(connect: Connect, repeatable: Any) -> None:
    accounts = Accounts(connect)
    lock(connect, "K-0")
    assert not Mirror().lookup(repeatable, "K-1").in_snapshot
    for command in ("SELECT * FROM told", "INSERT INTO told VALUES (0, 'K-9', 'a', 'b')"):
        Session(repeatable).execute(command)
        lock(connect, "K-1")
        answer = Mirror().lookup(repeatable, "K-1")
        assert (answer.in_snapshot, answer.is_degraded) == (True, True)
    assert accounts.told() == []
    repeatable.commit()
    assert accounts.told() == [("K-9", "a", "b")]


@servers
@pytest.mark.parametrize("pool", ["dbutils", "sqlalchemy"])
def test_a_pool_gets_its_connection_back_unchanged(
    client: Client, decisions: Decisions, connect: Connect, database: str, pool: str
) -> None:
    def create() -> Any:
        connection = connect()
        if database == "postgres":
            connection.autocommit, connection.row_factory = True, dict_row
        else:
            connection.autocommit(value=True)
            connection.cursorclass = pymysql.cursors.DictCursor
        return connection

    def settings() -> object:
        with closing(take()) as connection:
            session = Session(connection)
            if database == "postgres":
                return session.connection.autocommit, session.execute("SHOW idle_in_transaction_session_timeout")
            return session.execute("SELECT @@autocommit, @@wait_timeout, @@innodb_lock_wait_timeout")

    def handle(connection: Any, _: Change) -> None:
        if not has_failed.is_set():
            has_failed.set()
            break_connections(database, connect)
        connection.cursor().execute("INSERT INTO told VALUES (0, 'K-1', 'NONE', 'LOCK')")

    take = PooledDB(create).connection if pool == "dbutils" else QueuePool(create, pool_size=1).connect
    accounts, before, has_failed = Accounts(connect), settings(), threading.Event()
    decisions.decide("K-1", Measure.LOCK)
    with Follower(client, take, handle) as follower:
        until(lambda: follower.state is State.FOLLOWING, "the lock is stored")
    assert accounts.told() == [("K-1", "NONE", "LOCK")]
    assert Mirror().lookup(take(), "K-1").apply is Measure.LOCK
    assert settings() == before


@pytest.mark.parametrize("database", ["postgres"])
def test_psycopg_pools_and_sqlalchemy_engines(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    engine = create_engine("postgresql+psycopg://", creator=connect)
    with ConnectionPool(os.environ["INTERLOCK_POSTGRES"], min_size=1, open=False) as pool:
        sources: list[Connect] = [pool.connection, engine.connect, engine.raw_connection]
        for number, take in enumerate(sources):
            decisions.decide(f"K-{number}", Measure.LOCK)
            with Follower(client, take, accounts.handle):
                until(lambda: accounts.mirror() == decisions.measures, "the lock is stored")
    with engine.connect() as connection:
        assert Mirror().lookup(connection, "K-1").apply is Measure.LOCK
    with pytest.raises(TypeError, match="expected a connection"):
        Mirror().lookup(engine, "K-1")
    engine.dispose()
    accounts.check()


@servers
def test_a_standby_replaces_a_frozen_follower(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts, frozen, thawed = Accounts(connect), threading.Event(), threading.Event()

    def freeze(connection: Any, change: Change) -> None:
        accounts.handle(connection, change)
        frozen.set()
        thawed.wait()

    decisions.decide("K-1", Measure.LOCK)
    with Follower(client, connect, freeze, take_over=1):
        until(frozen.is_set, "the first follower holds the lock")
        with Follower(client, connect, accounts.handle, take_over=1):
            try:
                until(accounts.mirror, "the second follower applies the change")
            finally:
                thawed.set()
    assert accounts.told() == [("K-1", "NONE", "LOCK")]


@servers
def test_a_lock_without_a_timeout_is_reported(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    decisions.decide("K-1", Measure.LOCK)
    older = connect()
    FollowerStore(older, "default", Tables()).place()
    Session(older).execute(LOCK_ROW)
    with Follower(client, connect, accounts.handle, take_over=1) as follower, closing(older):
        until(lambda: "timeout" in str(follower.problem), "the follower reports the lock")


@pytest.mark.parametrize("database", ["postgres"])
def test_a_slow_handler_gets_more_time(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts, timeouts = Accounts(connect), []

    def handle(connection: Any, change: Change) -> None:
        query = "SELECT setting::int FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'"
        timeouts.extend(connection.execute(query).fetchone())
        if len(timeouts) == 1:
            with closing(connect()) as other:
                other.execute(LOCK_ROW)  # Returns once the server has ended the follower's transaction.
        accounts.handle(connection, change)

    decisions.decide("K-1", Measure.LOCK)
    with Follower(client, connect, handle, take_over=1):
        until(accounts.mirror, "the retry succeeds")
    assert timeouts[0] == 1000
    assert timeouts[1] >= 2000


def test_a_stopped_follower_hands_over(client: Client, decisions: Decisions, connect: Connect) -> None:
    accounts = Accounts(connect)
    followers = [Follower(client, connect, accounts.handle, take_over=3600) for _ in range(2)]
    with followers[0], followers[1]:
        until(lambda: {it.state for it in followers} <= {State.FOLLOWING, State.STANDBY}, "both have started")
        decisions.decide("K-1", Measure.LOCK)
        until(lambda: {it.state for it in followers} == {State.FOLLOWING, State.STANDBY}, "one stands by")
        next(it for it in followers if it.state is State.FOLLOWING).stop()
        decisions.decide("K-2", Measure.LOCK)
        until(lambda: accounts.mirror() == decisions.measures, "the standby has taken over")
    accounts.check()
