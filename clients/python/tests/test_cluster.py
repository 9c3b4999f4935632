"""Both clients and a follower with a real cluster whose nodes are restarted, killed and frozen."""

import asyncio
import os
import signal
import tempfile
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
from accounts import Accounts
from cluster import Cluster
from consent import CONSENT, severe_flag
from databases import connector
from either_client import opened, result
from poll import until

from interlock_client import (
    AsyncClient,
    Change,
    Client,
    Customer,
    Follower,
    State,
    device,
)

# Shorter than an election or a ping's timeout, with room for a busy machine.
DEADLINE = 2.5


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    port = int(os.environ.get("INTERLOCK_TEST_PORT", "25500")) + 40
    # Not under pytest's directory, which PostgreSQL's user cannot enter.
    with (
        tempfile.TemporaryDirectory(prefix="interlock-python") as directory,
        closing(Cluster(Path(os.environ["INTERLOCK"]).resolve(), Path(directory), port)) as nodes,
    ):
        nodes.wait()
        yield nodes


class Lender:
    """Makes a round of calls for one new customer after another. Any failure ends it."""

    def __init__(self, targets: list[str]) -> None:
        self._targets = targets
        self.client = Client(targets, deadline=DEADLINE)
        self.customers: list[str] = []
        self.stopping = threading.Event()

    async def run(self) -> None:
        async with opened(AsyncClient, ",".join(self._targets), deadline=DEADLINE) as other:
            while not self.stopping.wait(0.02):
                name = f"d-{len(self.customers)}"
                client = (self.client, other)[len(self.customers) % 2]
                await result(client.lookup_applicant(device(name), **CONSENT))
                await result(client.check_application(device(name), case_ref=name, **CONSENT))
                flag = severe_flag(device(name))
                await result(client.raise_flags([flag]))
                await result(client.add_customers([Customer(name, [device(name)])]))
                self.customers.append(name)


@pytest.mark.parametrize("faults", ["one of each", pytest.param("all", marks=pytest.mark.long)])
def test_no_call_fails_and_nothing_is_doubled(cluster: Cluster, tmp_path: Path, faults: str) -> None:
    lender, connect = Lender(cluster.targets), connector("sqlite", tmp_path)
    accounts, snapshots = Accounts(connect), []

    def handle(connection: object, change: Change) -> None:
        snapshots.append(change.from_snapshot)
        accounts.handle(connection, change)

    with lender.client as client, Follower(client, connect, handle) as follower, ThreadPoolExecutor() as pool:
        until(lambda: follower.state is State.FOLLOWING, "it follows")
        calls = pool.submit(asyncio.run, lender.run())

        def go_on() -> None:
            expected = len(lender.customers) + 4
            until(lambda: calls.done() or len(accounts.told()) >= expected, "calls and the follower go on")
            assert not calls.done(), calls.result()

        def survive(node: int, how: signal.Signals) -> None:
            cluster.disrupt(node, how)
            go_on()
            cluster.recover(node, how)

        try:
            go_on()
            survive(client._ranking.best(), signal.SIGTERM)
            survive(cluster.leader(), signal.SIGKILL)
            survive(client._ranking.best(), signal.SIGSTOP)
            if faults == "all":
                for node in range(3):
                    survive(node, signal.SIGTERM)
                survive(client._ranking.best(), signal.SIGKILL)
                survive(cluster.leader(), signal.SIGSTOP)
        finally:
            lender.stopping.set()
        calls.result()
        until(lambda: len(accounts.mirror()) == len(lender.customers), "the mirror has everybody")
        assert [len(client.find_flags(device(name))) for name in lender.customers] == [1] * len(lender.customers)

        # This consortium has no counter.
        until(lambda: client.check_application(device("last"), "A-1", **CONSENT).complete, "a check is complete")
        answer = client.check_application(device("last"), "A-1", **CONSENT)
        assert (answer.counts, answer.fallback, answer.recorded) == (None, None, False)
        assert client.explain(device("last")).counts is None
    accounts.check()
    assert not any(snapshots)
