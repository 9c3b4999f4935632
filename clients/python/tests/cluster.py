"""One member's three real nodes on PostgreSQL, from `scripts/devnet --cluster`, to be stopped one by one."""

import json
import os
import re
import signal
import subprocess
from contextlib import suppress
from pathlib import Path
from typing import Any

from consortium import REPOSITORY
from poll import until


class Cluster:
    """Nodes are counted from 0. The script keeps running, for PostgreSQL and the other members."""

    def __init__(self, program: Path, directory: Path, port: int) -> None:
        self._program = program
        self._homes = [directory / name for name in ("lender-1", "lender-1.b", "lender-1.c")]
        self.targets = [f"unix:{home / 'interlock.sock'}" for home in self._homes]
        self._log = directory / "devnet.log"
        self._pids: list[int] = []
        self._restarted: dict[int, subprocess.Popen[bytes]] = {}
        command: list[str | Path] = [
            *(REPOSITORY / "scripts" / "devnet", "--no-build", "--cluster", "--nodes", "3"),
            *("--dir", directory, "--port", str(port), "--policy", REPOSITORY / "clients" / "test-policy.toml"),
        ]
        with self._log.open("wb") as log:
            environment = {**os.environ, "INTERLOCK": str(program)}
            self._devnet = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
        self._ready = directory / "ready"

    def wait(self) -> None:
        until(lambda: self._ready.exists() or self._devnet.poll() is not None, "the cluster runs", 180)
        assert self._devnet.poll() is None, self._log.read_text()
        self._pids = [int(pid) for pid in re.findall(r"process (\d+) +--node", self._log.read_text())]

    def leader(self) -> int:
        until(lambda: any(self._status(node).get("is_leader") for node in range(3)), "a node leads")
        return max(range(3), key=lambda node: bool(self._status(node).get("is_leader")))

    def disrupt(self, node: int, how: signal.Signals) -> None:
        os.kill(self._pids[node], how)
        if how is signal.SIGSTOP:
            return
        if node in self._restarted:
            self._restarted.pop(node).wait()
        until(lambda: not Path(f"/proc/{self._pids[node]}").exists(), "the node has ended")

    def recover(self, node: int, after: signal.Signals) -> None:
        if after is signal.SIGSTOP:
            os.kill(self._pids[node], signal.SIGCONT)
        else:
            with (self._homes[node] / "node.log").open("ab") as log:
                command: list[str | Path] = [self._program, "node", "run", "--config", self._homes[node] / "node.toml"]
                self._restarted[node] = subprocess.Popen(command, stdout=log, stderr=log)
            self._pids[node] = self._restarted[node].pid
        until(lambda: self._status(node).get("leader"), "the node knows the leader")

    def close(self) -> None:
        for pid in self._pids:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        for process in self._restarted.values():
            process.wait()
        self._devnet.terminate()
        self._devnet.wait()

    def _status(self, node: int) -> dict[str, Any]:
        command: list[str | Path] = [self._program, "cluster", "status", "-o", "json", "--node", self.targets[node]]
        return dict(json.loads(subprocess.run(command, capture_output=True, check=False).stdout or "{}"))
