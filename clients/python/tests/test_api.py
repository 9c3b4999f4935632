"""What the package says of the API agrees with the proto files, and addresses are those of the command line."""

import os
import subprocess
from enum import IntEnum
from pathlib import Path

import pytest
from fake_node import PLATFORM, FakeNode
from interlock_client.v1 import platform_pb2

from interlock_client import (
    Client,
    IdType,
    Unavailable,
    bank_card,
    device,
    id_number,
    passport,
    phone,
    residence_permit,
    terms,
    travel_permit,
)
from interlock_client._messages import enum_values
from interlock_client.connection import connections

PROTO_NAMES = {"DisputeOutcome": "Outcome", "Effect": "StatementEffect"}
VOCABULARIES = terms.Term.__subclasses__()


@pytest.mark.parametrize("kind", VOCABULARIES, ids=lambda kind: str(kind.__name__))
def test_vocabularies_are_those_of_the_proto_files(kind: type[IntEnum]) -> None:
    values = enum_values("interlock.v1." + PROTO_NAMES.get(kind.__name__, kind.__name__))
    assert {word.name: int(word) for word in kind if not word.name.startswith("UNKNOWN_")} == values


def test_every_kind_of_identifier_can_be_named() -> None:
    named = (id_number, phone, bank_card, device, passport, travel_permit, residence_permit)
    assert [identifier("x").id_type for identifier in named] == list(IdType)[1:]


@pytest.mark.parametrize(
    "target",
    [
        "",
        "127.0.0.1:7100",
        "https://h",
        "http://h",
        "http://:1",
        "http://h:99999",
        "http://h:1/x",
        "unix:",
        "ftp://h:1",
    ],
)
def test_what_is_no_address_is_refused(target: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("INTERLOCK_NODE", "nonsense")
    with pytest.raises(ValueError, match="expected http://HOST:PORT"):
        connections(target, None, None)


def test_a_token_goes_only_where_nobody_reads_along() -> None:
    for target in ("http://127.0.0.1:7200", "http://[::1]:7200", "http://localhost:7200", "unix:/a.sock"):
        assert connections(target, "ilk_1", None)[0].metadata == (("authorization", "Bearer ilk_1"),)
    for target in ("http://10.0.0.1:7200", "http://node.example:7200"):
        assert connections(target, "", None)[0].metadata == ()
        with pytest.raises(ValueError, match="expected https://"):
            connections(target, "ilk_1", None)


def test_each_address_of_a_list_is_checked() -> None:
    expected = ["unix:/a,b.sock", "http://[::1]:1", "https://node.example:2"]
    for targets in (expected, ",".join(expected), ", ".join(expected)):
        assert [it.target for it in connections(targets, "ilk_1", None)] == expected
    for wrong in ([], [""], "http://h:1,", "http://h:1,i:2", "https://h:1,http://node.example:2"):
        with pytest.raises(ValueError, match="expected"):
            connections(wrong, "ilk_1", None)


def test_the_environment_is_that_of_the_command_line(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("INTERLOCK_NODE", "http://127.0.0.1:7300")
    monkeypatch.setenv("INTERLOCK_TOKEN", "ilk_2")
    there = connections(None, None, None)[0]
    assert (there.address, there.metadata) == ("127.0.0.1:7300", (("authorization", "Bearer ilk_2"),))


def test_https_trusts_the_given_authority(node: FakeNode, tmp_path: Path) -> None:
    key, certificate = tmp_path / "api.key", tmp_path / "api.crt"
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=node"]
    command += ["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", str(key), "-out", str(certificate)]
    subprocess.run(command, check=True, capture_output=True)
    port = node.listen_with_tls(key, certificate, int(os.environ.get("INTERLOCK_TEST_PORT", "25500")) + 10)
    node.answers[PLATFORM + "Lookup"] = lambda *_: platform_pb2.LookupResponse()
    target = f"https://127.0.0.1:{port}"
    with Client(target, ca=certificate, token="ilk_1", deadline=10) as client:
        assert client.lookup_subjects([]) == []
    assert node.metadata["authorization"] == "Bearer ilk_1"
    with Client(target, deadline=0.5) as client, pytest.raises(Unavailable):
        client.lookup_subjects([])


def test_a_token_file_may_be_unusable_only_after_startup(tmp_path: Path) -> None:
    file = tmp_path / "token"
    file.touch()
    with pytest.raises(ValueError, match="expected one token"):
        connections("http://127.0.0.1:1", None, None, token_file=file)
    file.write_text("ilk_1")
    rotating = connections("http://127.0.0.1:1", None, None, token_file=file)[0]
    for content in (b"", b"\xff"):
        file.write_bytes(content)
        assert rotating.metadata == (("authorization", "Bearer ilk_1"),)
    file.unlink()
    assert rotating.metadata == (("authorization", "Bearer ilk_1"),)
    file.write_text("ilk_2")
    assert rotating.metadata == (("authorization", "Bearer ilk_2"),)
