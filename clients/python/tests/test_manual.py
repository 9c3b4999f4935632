"""The examples of docs/guides/python.md and the README, as they stand there."""

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from consortium import REPOSITORY
from databases import connector
from poll import until
from sandbox import Sandbox, running_sandbox

PAGE = (REPOSITORY / "docs" / "guides" / "python.md").read_text()
README = (REPOSITORY / "clients" / "python" / "README.md").read_text()


def blocks(language: str, page: str = PAGE) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)


@pytest.fixture
def sandbox(monkeypatch: pytest.MonkeyPatch) -> Iterator[Sandbox]:
    with running_sandbox() as sandbox:
        monkeypatch.setenv("INTERLOCK_NODE", sandbox.address)
        monkeypatch.setenv("INTERLOCK_TOKEN", sandbox.token)
        yield sandbox


def test_the_examples_run(
    sandbox: Sandbox, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    connect = connector("postgres", tmp_path)
    with closing(connect()) as connection:
        connection.execute("CREATE TABLE accounts (reference TEXT, measure TEXT)")
        connection.execute("INSERT INTO accounts VALUES ('C-7', 'NONE')")
        connection.commit()
    monkeypatch.setenv("DATABASE_URL", os.environ["INTERLOCK_POSTGRES"])
    check, shared, look_up, lend, draw, repay, diagnose, nightly, export, flag, explain, follow, mirror = blocks(
        "python"
    )
    names: dict[str, Any] = {}

    def run(block: str) -> str:
        # A busy machine can miss the default deadline of one second.
        block = block.replace("Client(", "Client(deadline=30, ")
        exec(compile(block, "docs/guides/python.md", "exec"), names)
        return capsys.readouterr().out

    checked, drawn, repaid, listed, explained, mirrored = blocks("text")
    assert "ask for proof of income" in run(check.replace('phone("13912345678")', 'device("dev-error")'))
    assert "no credit" in run(check.replace("11010519491231002X", "999999199001010016"))
    assert "ask for proof of income" in run(check.replace("11010519491231002X", "999999199001010083"))
    assert run(check) == checked
    assert run(shared) == "PHONE fewer than three other people\n"
    assert run(look_up) == "NONE\n"
    assert run(lend) == ""
    until(lambda: "1 running loan" in run(check), "the loan counts")
    assert run(draw) == drawn
    assert run(repay) == repaid
    until(lambda: run(check) == checked, "the repaid loan no longer counts")
    assert run(diagnose).startswith("a later report is stored, as of 20")
    assert run(nightly) == listed
    assert "L-90 REDUCE_LIMIT\n" in run(export)
    assert run(flag) == ""
    printed = run(explain)
    assert re.fullmatch(re.escape(explained).replace("…", ".*"), printed), printed
    until(lambda: re.search("borrower's request +K-2041", sandbox.lookup_log()), "the explanation is logged")
    run(follow)
    [write_off] = blocks("sh")
    subprocess.run([os.environ["INTERLOCK"], *write_off.split()[1:]], check=True)

    def enforced() -> str:
        with closing(connect()) as connection:
            [(measure,)] = connection.execute("SELECT measure FROM accounts").fetchall()
            return str(measure)

    until(lambda: enforced() == "REDUCE_LIMIT", "the page's handler enforces it")
    assert run(mirror) == mirrored
    names["follower"].stop()
    names["client"].close()


@pytest.mark.usefixtures("sandbox")
def test_the_readme_checks_an_application(capsys: pytest.CaptureFixture[str]) -> None:
    [example] = blocks("python", README)
    names: dict[str, Any] = {}
    exec(example.replace("Client(", "Client(deadline=30"), names)
    names["client"].close()
    assert [capsys.readouterr().out] == blocks("text", README)
