"""The clients and the follower behind a real nginx."""

import asyncio
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from consent import CONSENT, severe_flag
from consortium import REPOSITORY, Consortium
from databases import connector
from poll import until

from interlock_client import (
    AsyncClient,
    Change,
    Client,
    Customer,
    Flag,
    Follower,
    Measure,
    Unavailable,
    device,
    watch,
)

OWN = "lender-1"


def flag(name: str) -> Flag:
    return severe_flag(device(name))


@pytest.fixture(scope="module")
def nginx(consortium: Consortium, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """The directory with the sockets of test-nginx.conf."""
    directory = tmp_path_factory.mktemp("x")
    (directory / "node.sock").symlink_to(consortium.home(OWN) / "interlock.sock")
    config = REPOSITORY / "clients" / "test-nginx.conf"
    command: list[str | Path] = ["nginx", "-e", "nginx.log", "-p", directory, "-c", config]
    with subprocess.Popen(command, cwd=directory) as process:
        try:
            until((directory / "proxy.sock").exists, "nginx listens")
            yield directory
        finally:
            process.kill()


@pytest.mark.parametrize("fault", ["500", "502", "503", "504", "page", "cut", "reset"])
def test_a_response_of_the_proxy_is_an_outage(nginx: Path, fault: str) -> None:
    target = f"unix:{nginx}/{fault}.sock"

    async def write() -> None:
        async with AsyncClient(target) as client:
            await client.raise_flags([flag("proxy-0")], deadline=0.1)

    with pytest.raises(Unavailable) as failure:
        asyncio.run(write())
    assert failure.value.idempotency_key

    with Client(target) as client, pytest.raises(Unavailable) as failure:
        client.raise_flags([flag("proxy-0")], deadline=0.1)
    assert failure.value.idempotency_key

    with Client([target, f"unix:{nginx}/proxy.sock"], deadline=10) as client:
        assert client.lookup_applicant([device("proxy-0")], **CONSENT).apply is Measure.NONE


def test_a_follower_outlasts_a_killed_node_and_a_frozen_one(
    consortium: Consortium, nginx: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    own = consortium.clients[OWN]
    own.add_customers([Customer(name, [device(name)]) for name in ("proxy-1", "proxy-2")])
    changes: list[Change] = []

    def restrict(name: str) -> None:
        own.raise_flags([flag(name)])
        until(lambda: any(change.reference == name for change in changes), "the change arrives")

    client = Client(f"unix:{nginx}/proxy.sock")
    with client, Follower(client, connector("sqlite", tmp_path), lambda _, it: changes.append(it)) as follower:
        until(lambda: follower.readiness, "it follows")
        consortium.kill(OWN)
        try:
            until(lambda: isinstance(follower.problem, Unavailable) and "502" in str(follower.problem), "a 502")
        finally:
            consortium.start(OWN)
        restrict("proxy-1")

        # nginx keeps its connections open, and answers pings.
        consortium.signal(OWN, signal.SIGSTOP)
        try:
            with monkeypatch.context() as patch:
                patch.setattr(watch, "MAX_SILENCE", 1.0)
                until(lambda: "sent nothing" in str(follower.problem), "it gives the stream up")
        finally:
            consortium.signal(OWN, signal.SIGCONT)
        restrict("proxy-2")
    own.remove_customers(["proxy-1", "proxy-2"])
