"""Token rotation, client certificates, outages and restores, each on a real consortium of its own."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from accounts import Accounts
from consent import CONSENT, severe_flag
from consortium import MEMBERS, Consortium
from databases import Connect
from either_client import opened, result
from poll import until

from interlock_client import (
    ANY_OUTCOME,
    AsyncClient,
    Client,
    CureKind,
    Customer,
    Follower,
    Measure,
    Mirror,
    Refused,
    State,
    Unavailable,
    device,
    id_number,
)

OWN, *OTHERS = MEMBERS
PORT = int(os.environ.get("INTERLOCK_TEST_PORT", "25500")) + 12
LOCKED = device("locked")


@pytest.fixture
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Consortium]:
    nodes = Consortium(Path(os.environ["INTERLOCK"]).resolve(), tmp_path_factory.mktemp("o"), PORT + 1)
    try:
        for member in OTHERS:
            nodes.clients[member].raise_flags([severe_flag(LOCKED)])
        until(lambda: nodes.applied(OWN, [LOCKED]) == [Measure.LOCK], "the lock is in force")
        yield nodes
    finally:
        nodes.stop()


def certificate(directory: Path, name: str) -> tuple[Path, Path]:
    command = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name}"
    command += " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    command += f" -keyout {name}.key -out {name}.crt"
    subprocess.run(command.split(), cwd=directory, check=True, capture_output=True)
    return directory / f"{name}.crt", directory / f"{name}.key"


@pytest.mark.parametrize("database", ["sqlite"])
async def test_tokens_rotate_over_mutual_tls(nodes: Consortium, connect: Connect) -> None:
    home, target = nodes.home(OWN), f"https://127.0.0.1:{PORT}"
    (ca, _), (cert, key) = certificate(home, "api"), certificate(home, "backend")
    settings = f'listen = "127.0.0.1:{PORT}"\ncertificate = "api.crt"\nkey = "api.key"\n'
    settings += 'client_certificates = "backend.crt"\n'
    config, file = home / "node.toml", home / "token"
    config.write_text(config.read_text() + settings)
    nodes.kill(OWN)
    nodes.start(OWN)
    nodes.clients[OWN].add_customers([Customer("K-1", [LOCKED])])

    def issue(name: str) -> None:
        output = nodes.command(OWN, "token", "create", "--name", name, "--backend", "--role", "lookup,watch")
        file.write_text(re.findall(r"ilk_[\w-]+", output)[0] + "\n")

    issue("old")
    with Client(target, ca=ca, token_file=file) as anonymous, pytest.raises(Unavailable):
        anonymous.lookup_applicant(LOCKED, **CONSENT)
    accounts, tls = Accounts(connect), {"ca": ca, "cert": cert, "key": key}
    async with (
        opened(Client, target, token_file=file, **tls) as one,
        opened(AsyncClient, target, token=file.read_text, **tls) as two,
    ):
        with Follower(one, connect, accounts.handle):
            until(accounts.mirror, "the follower has connected")
            for client in (one, two):
                assert (await result(client.lookup_applicant(LOCKED, **CONSENT))).apply is Measure.LOCK
            issue("new")
            nodes.command(OWN, "token", "revoke", "old")
            for client in (one, two):
                assert (await result(client.lookup_applicant(LOCKED, **CONSENT))).apply is Measure.LOCK
            file.write_text("")
            one.remove_customers(["K-1"])
            until(lambda: not accounts.mirror(), "the follower uses the new token")
        nodes.command(OWN, "token", "revoke", "new")
        with pytest.raises(Refused, match="BAD_TOKEN"):
            one.lookup_applicant(LOCKED, **CONSENT)


def test_unusable_credentials_fail_at_once(tmp_path: Path) -> None:
    (cert, key), (_, other_key) = certificate(tmp_path, "a"), certificate(tmp_path, "b")
    cases: list[tuple[str, dict[str, Any], str]] = [
        ("https://127.0.0.1", {"cert": cert}, "both cert and key"),
        ("https://127.0.0.1", {"cert": cert, "key": other_key}, "its unencrypted key"),
        ("http://127.0.0.1", {"cert": cert, "key": key}, "expected https://"),
        ("http://127.0.0.1", {"token": "ilk_1", "token_file": key}, "got both"),
        ("http://127.0.0.1", {"token_file": key}, "expected one token"),
    ]
    for host, options, problem in cases:
        with pytest.raises(ValueError, match=problem):
            Client(f"{host}:{PORT}", **options)


@pytest.mark.parametrize("database", ["sqlite"])
def test_a_node_without_peers_answers_and_is_degraded(nodes: Consortium, connect: Connect) -> None:
    client, accounts = nodes.clients[OWN], Accounts(connect)
    # A node without peers delays the first snapshot.
    with Follower(client, connect, accounts.handle) as follower:
        until(lambda: follower.state is State.FOLLOWING, "the follower has a cursor")
    for member in MEMBERS:
        nodes.kill(member)
    nodes.start(OWN)
    answer = client.check_application(LOCKED, "A-1", on_unavailable=Measure.REVIEW, deadline=30, **CONSENT)
    assert (answer.apply, answer.decided_by, answer.complete, answer.is_degraded) == (Measure.LOCK, 0, False, True)
    assert answer.counts, "the check itself was answered"

    unknown = id_number("110101199003070038")
    answer = client.check_application(unknown, "A-2", deadline=30, **CONSENT)
    assert (answer.apply, answer.decided_by, answer.complete, answer.fallback) == (Measure.REVIEW, None, False, None)
    check, reasons = client.explain(unknown).last_check, client.get_notice(unknown).last_check
    assert check
    assert reasons
    assert (check.raised_by_degradation, bool(check.degraded_reasons), reasons.is_degraded) == (True, True, True)
    assert client.get_notice(LOCKED).is_degraded
    with Follower(client, connect, accounts.handle), closing(connect()) as connection:
        until(lambda: Mirror().status(connection).is_degraded, "the mirror is degraded")
        for member in OTHERS:
            nodes.start(member)
        until(lambda: Mirror().status(connection).readiness, "the mirror is ready")
    until(lambda: client.check_application(unknown, "A-2", **CONSENT).apply is Measure.NONE, "checks are usual again")


def lock_by_hand(nodes: Consortium, reference: str) -> None:
    command = f"review override --customer {reference} --measure LOCK --until 1d --by li --why fraud"
    nodes.command(OWN, *command.split())


@pytest.mark.parametrize("database", ["mysql"])
def test_a_follower_reports_a_restore_and_eases_nothing(nodes: Consortium, connect: Connect) -> None:
    client, accounts, customers = nodes.clients[OWN], Accounts(connect), [Customer("K-1", [LOCKED])]
    nodes.command(OWN, "store", "backup", "--out", "backup")
    client.add_customers(customers)
    lock_by_hand(nodes, "K-1")
    with Follower(client, connect, accounts.handle) as follower, closing(connect()) as connection:
        until(accounts.mirror, "the lock is stored")
        nodes.kill(OWN)
        shutil.rmtree(nodes.home(OWN) / "data")
        nodes.command(OWN, "store", "restore", "--backup", "backup", "--data", "data")
        nodes.start(OWN)
        until(lambda: Mirror().status(connection).unknown_customers == 1, "the lost customer is reported")
        assert follower.unknown_customers == {"K-1"}
        assert follower.loss
        assert "CUSTOMERS" in follower.loss.kinds
        client.add_customers([Customer("K-2", [device("later")])])
        lock_by_hand(nodes, "K-2")
        until(lambda: "K-2" in accounts.mirror(), "another customer's lock does not wait")
        client.add_customers(customers)
        until(lambda: Mirror().status(connection).unknown_customers == 0, "the customer is back")
        answer = Mirror().lookup(connection, "K-1")
        assert (answer.apply, answer.status.lost_commits, answer.is_degraded) == (Measure.LOCK, True, True)
        for member in OTHERS:
            nodes.clients[member].raise_cure(LOCKED, CureKind.REPAID, accept=ANY_OUTCOME)
        until(lambda: nodes.applied(OWN, [LOCKED]) == [Measure.NONE], "the node has lost the override")
        client.add_customers([Customer("K-3", [device("last")])])
        lock_by_hand(nodes, "K-3")
        until(lambda: "K-3" in accounts.mirror(), "a later lock does not wait")
        assert accounts.mirror()["K-1"] is Measure.LOCK
        lock_by_hand(nodes, "K-1")
        client.remove_customers(["K-2"])
        nodes.command(OWN, "store", "acknowledge", "--why", "customers added again")
        until(lambda: "K-2" not in accounts.mirror(), "the removal is applied")
        until(lambda: not Mirror().lookup(connection, "K-1").is_degraded, "the alarm has ended")
    locks = [(reference, "NONE", "LOCK") for reference in ("K-1", "K-2", "K-3")]
    assert accounts.told() == [*locks, ("K-2", "LOCK", "NONE")]
