"""Real nodes that form a consortium on this machine, and that can be killed one by one."""

import json
import os
import signal
import subprocess
from collections.abc import Sequence
from pathlib import Path

from consent import CONSENT
from poll import until

from interlock_client import Client, Measure, Subject, device

REPOSITORY = Path(__file__).resolve().parents[3]
MEMBERS = ("lender-1", "lender-2", "lender-3")


class Consortium:
    """Three members, each with a node, and their counter. `program` is the built `interlock`."""

    def __init__(self, program: Path, directory: Path, port: int) -> None:
        self._program = program
        self._directory = directory
        self._nodes: dict[str, subprocess.Popen[bytes]] = {}
        script = REPOSITORY / "clients" / "found-test-consortium"
        subprocess.run([script, directory, str(port)], env={**os.environ, "INTERLOCK": str(program)}, check=True)
        self._counter = self._run("counter", directory / "counter.toml")
        until(lambda: "is ready" in (directory / "counter.log").read_text(), "the counter is ready")
        for member in MEMBERS:
            self.start(member)
        self.clients = {member: Client(self.target(member), deadline=10) for member in MEMBERS}
        for client in self.clients.values():
            client.lookup_subjects([device("any")], deadline=30, **CONSENT)
        # A node answers look-ups before it is ready, and until then its checks give REVIEW.
        until(lambda: all(self._is_ready(member) for member in MEMBERS), "every node signs and is ready")

    def target(self, member: str) -> str:
        """Where the member's node listens."""
        return f"unix:{self._directory / member / 'interlock.sock'}"

    def start(self, member: str) -> None:
        """Starts a member's node, or starts it again."""
        self._nodes[member] = self._run("node", self.home(member) / "node.toml")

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
        """Ends all nodes and the counter."""
        for client in self.clients.values():
            client.close()
        for member in list(self._nodes):
            self.kill(member)
        self._counter.kill()
        self._counter.wait()

    def applied(self, member: str, subjects: Sequence[Subject]) -> list[Measure] | None:
        """What the member's node applies to borrowers; None while an announced measure is not in force yet."""
        answers = self.clients[member].lookup_subjects(subjects, **CONSENT)
        for answer in answers:
            assert answer.details
            if answer.details.own.announced != answer.details.own.effective:
                return None
        return [answer.apply for answer in answers]

    def _is_ready(self, member: str) -> bool:
        status = json.loads(self.command(member, "node", "status", "-o", "json"))
        return not status["not_signing"] and bool(status["readiness"]["ready"])

    def _run(self, kind: str, config: Path) -> subprocess.Popen[bytes]:
        """Starts a node or the counter. Its log is beside its configuration."""
        with config.with_suffix(".log").open("ab") as log:
            return subprocess.Popen([self._program, kind, "run", "--config", config], stdout=log, stderr=log)
