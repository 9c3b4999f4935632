"""Real nodes that form a consortium on this machine, and that can be killed one by one."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from collections.abc import Sequence
from pathlib import Path

from poll import until

from interlock_client import Client, Measure, Subject, device

REPOSITORY = Path(__file__).resolve().parents[3]
MEMBERS = ("lender-1", "lender-2", "lender-3")


class Consortium:
    """Three members, each with a node. `program` is the built `interlock`."""

    def __init__(self, program: Path, directory: Path, port: int) -> None:
        self._program = program
        self._directory = directory
        self._nodes: dict[str, subprocess.Popen[bytes]] = {}
        self._found(port)
        for member in MEMBERS:
            self.start(member)
        self.clients = {member: Client(self.target(member), deadline=10) for member in MEMBERS}
        for client in self.clients.values():
            client.lookup_subjects([device("any")], deadline=30)
        # A node answers look-ups before it signs, and until then it records no application.
        until(lambda: all(self._is_ready(member) for member in MEMBERS), "every node signs and is ready")

    def target(self, member: str) -> str:
        """Where the member's node listens."""
        return f"unix:{self._directory / member / 'interlock.sock'}"

    def start(self, member: str) -> None:
        """Starts a member's node, or starts it again."""
        with (self._directory / member / "node.log").open("ab") as log:
            command: list[str | Path] = [
                self._program,
                "node",
                "run",
                "--config",
                self._directory / member / "node.toml",
            ]
            self._nodes[member] = subprocess.Popen(command, stdout=log, stderr=log)

    def home(self, member: str) -> Path:
        """The directory of a member's node."""
        return self._directory / member

    def command(self, member: str, *arguments: str) -> str:
        """Runs the command line in a member's directory, and returns its output."""
        environment = {**os.environ, "INTERLOCK_NODE": self.target(member)}
        done = subprocess.run(
            [self._program, *arguments],
            cwd=self.home(member),
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

    def kill(self, member: str) -> None:
        """Ends a member's node with SIGKILL."""
        node = self._nodes.pop(member)
        node.send_signal(signal.SIGKILL)
        node.wait()

    def signal(self, member: str, number: int) -> None:
        """Sends a signal to a member's node."""
        self._nodes[member].send_signal(number)

    def stop(self) -> None:
        """Ends all nodes."""
        for client in self.clients.values():
            client.close()
        for member in list(self._nodes):
            self.kill(member)

    def applied(self, member: str, subjects: Sequence[Subject]) -> list[Measure] | None:
        """What the member's node applies to borrowers; None while an announced measure is not in force yet."""
        answers = self.clients[member].lookup_subjects(subjects)
        for answer in answers:
            assert answer.details
            if answer.details.own.announced != answer.details.own.effective:
                return None
        return [answer.apply for answer in answers]

    def _is_ready(self, member: str) -> bool:
        status = json.loads(self.command(member, "node", "status", "-o", "json"))
        return not status["not_signing"] and bool(status["readiness"]["ready"])

    def _found(self, port: int) -> None:
        """Has scripts/devnet make the keys and the charter, and stops the nodes that it starts."""
        target = self._directory / "target"
        (target / "release").mkdir(parents=True)
        (target / "release" / "interlock").symlink_to(self._program)
        command: list[str | Path] = [
            *(REPOSITORY / "scripts" / "devnet", "--no-build", "--names", ",".join(MEMBERS)),
            *("--dir", self._directory, "--port", str(port)),
            *("--policy", REPOSITORY / "clients" / "test-policy.toml"),
        ]
        log = self._directory / "devnet.log"
        with log.open("wb") as output:
            environment = {**os.environ, "CARGO_TARGET_DIR": str(target)}
            devnet = subprocess.Popen(command, env=environment, stdout=output, stderr=output)
        ready = self._directory / "ready"
        try:
            until(lambda: ready.exists() or devnet.poll() is not None, "the consortium is founded", 60)
            assert devnet.poll() is None, log.read_text()
        finally:
            devnet.terminate()
            devnet.wait()
