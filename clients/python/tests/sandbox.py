"""Runs `interlock dev`."""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple


class Sandbox(NamedTuple):
    """The node's addresses, and the backend's token."""

    address: str
    token: str
    socket: str

    def lookup_log(self) -> str:
        command = [os.environ["INTERLOCK"], "audit", "lookup-log", "--node", self.socket]
        return subprocess.check_output(command, env={}, text=True)


@contextmanager
def running_sandbox() -> Iterator[Sandbox]:
    command = [os.environ["INTERLOCK"], "dev", "--listen", "127.0.0.1:0", "-o", "json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout
            printed = json.loads(process.stdout.readline())
            yield Sandbox(printed["address"], printed["token"], printed["socket"])
        finally:
            process.terminate()
