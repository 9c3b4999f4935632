"""The README's three backends, on the nodes that the go-live page starts."""

import os
import subprocess
import sys
from pathlib import Path

import psycopg
from consortium import REPOSITORY

PAGES = [REPOSITORY / "docs/guides/production.md", Path(__file__).parents[1] / "README.md"]


def test_three_lenders_question_lock_and_release_a_borrower(tmp_path: Path) -> None:
    postgres = os.environ["INTERLOCK_POSTGRES"]
    with psycopg.connect(postgres, autocommit=True) as connection:
        for name in ("trial", "trial1", "trial2", "trial3"):
            connection.execute(f"DROP DATABASE IF EXISTS {name}")
            connection.execute(f"CREATE DATABASE {name}")

    # The pages have fixed ports. The nodes get a host of their own, and the backends other ports.
    port = int(os.environ.get("INTERLOCK_TEST_PORT", "25500"))
    for page in PAGES:
        text = page.read_text().replace("127.0.0.1", f"127.2.{port // 256}.{port % 256}")
        for prefix in ("localhost:", "--port "):
            text = text.replace(f"{prefix}808", f"{prefix}{port // 10 + 7}")
        text = text.replace("postgresql://trial:trial@localhost", postgres.rpartition("/")[0])
        (tmp_path / page.name).write_text(text)

    programs = [Path(os.environ["INTERLOCK"]).resolve().parent, Path(sys.executable).parent, os.environ["PATH"]]
    environment = {**os.environ, "PATH": ":".join(map(str, programs)), "checkout": str(REPOSITORY), "no_proxy": "*"}
    command = [str(REPOSITORY / "tests/run-page"), *(page.name for page in PAGES)]
    subprocess.run(command, cwd=tmp_path, env=environment, stdin=subprocess.DEVNULL, check=True)
