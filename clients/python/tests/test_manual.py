"""The examples of docs/guides/python.md, as they stand there."""

from __future__ import annotations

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
from sandbox import Sandbox, production_sandbox

from interlock_client import Dialect, schema

PAGE = (REPOSITORY / "docs" / "guides" / "python.md").read_text()


def blocks(language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)


@pytest.fixture
def sandbox(monkeypatch: pytest.MonkeyPatch) -> Iterator[Sandbox]:
    with production_sandbox() as sandbox:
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
    look_up, check, shared, lend, draw, repay, flag, explain, follow, mirror = blocks("python")
    names: dict[str, Any] = {}

    def run(block: str) -> str:
        # A busy machine can miss the default deadline of one second.
        block = block.replace("Client(", "Client(deadline=30, ")
        exec(compile(block, "docs/guides/python.md", "exec"), names)
        return capsys.readouterr().out

    checked, drawn, repaid, explained, mirrored = blocks("text")
    assert run(look_up) == ""
    assert run(look_up.replace("11010519491231002X", "999999199001010016")) == "no credit\n"
    assert run(look_up.replace("dev-7", "dev-review")) == "a person decides \n"
    assert "ask for proof of income" in run(check.replace("11010519491231002X", "999999199001010083"))
    assert run(check) == checked
    assert run(shared) == "PHONE fewer than three other people\n"
    assert run(lend) == ""
    until(lambda: "1 running loan" in run(check), "the loan counts")
    assert run(draw) == drawn
    assert run(repay) == repaid
    until(lambda: run(check) == checked, "the repaid loan no longer counts")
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


def test_the_page_has_the_tables_that_are_made() -> None:
    [tables] = blocks("sql")
    assert tables == "".join(f"{command};\n" for command in schema(Dialect.POSTGRESQL))
