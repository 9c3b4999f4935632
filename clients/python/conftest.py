"""What the tests of the client and of its examples share."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from consortium import Consortium
from databases import Connect, connector
from fake_node import CUSTOMERS, PLATFORM, Decisions, FakeNode

from interlock_client import Client


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Records the skipped tests for the list at the end of scripts/test."""
    if path := os.environ.get("INTERLOCK_SKIPPED"):
        with Path(path).open("a") as file:
            for report in terminalreporter.stats.get("skipped", []):
                _, _, reason = report.longrepr
                file.write(f"{report.nodeid}: {reason.removeprefix('Skipped: ')}\n")


@pytest.fixture
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[FakeNode]:
    """A fake node, listening."""
    fake = FakeNode(tmp_path_factory.mktemp("n")).start()
    yield fake
    fake.stop()


@pytest.fixture
def decisions(node: FakeNode) -> Decisions:
    fake = Decisions()
    node.answers[PLATFORM + "WatchDecisions"] = fake.watch
    node.answers[CUSTOMERS + "ListCustomers"] = fake.list_customers
    return fake


@pytest.fixture
def client(node: FakeNode) -> Iterator[Client]:
    with Client(node.target) as client:
        yield client


@pytest.fixture(scope="session")
def consortium(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Consortium]:
    """Three real nodes."""
    program = os.environ.get("INTERLOCK")
    assert program, "INTERLOCK is not set: it names the built program"
    port = int(os.environ.get("INTERLOCK_TEST_PORT", "25500"))
    nodes = Consortium(Path(program).resolve(), tmp_path_factory.mktemp("c"), port)
    yield nodes
    nodes.stop()


@pytest.fixture(params=["postgres", pytest.param("mariadb", marks=pytest.mark.long), "mysql", "sqlite"])
def database(request: pytest.FixtureRequest) -> str:
    """The kind of database: the test runs with each. MariaDB shares its driver and its queries with MySQL."""
    return str(request.param)


@pytest.fixture
def connect(database: str, tmp_path: Path) -> Connect:
    """What makes connections to an empty database."""
    return connector(database, tmp_path)
