"""The loan service as its callers see it, with real nodes and databases that come and go."""

import json
import os
import random
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from consent import CONSENT, severe_flag
from consortium import Consortium
from databases import connector
from poll import until

from interlock_client import CustomerRef, InEffect, Measure, Mirror, WithdrawCause, device
from interlock_client.database import Session

SERVICE = Path(__file__).parents[1] / "serve.py"
OWN = "lender-1"


class Service:
    """The service, in a process of its own."""

    def __init__(self, node: str, database: str) -> None:
        self._command: list[str | Path] = [
            sys.executable,
            SERVICE,
            "--database",
            os.environ[f"INTERLOCK_{database.upper()}"],
        ]
        self._environment = {**os.environ, "INTERLOCK_NODE": node}
        self.start()

    def start(self) -> None:
        self._process = subprocess.Popen(self._command, env=self._environment, stdout=subprocess.PIPE, text=True)
        assert self._process.stdout
        self._url = self._process.stdout.readline().strip()
        assert self._url.startswith("http://127.0.0.1:")

    def kill(self) -> None:
        self._process.kill()
        self._process.communicate()

    def call(self, path: str, **fields: Any) -> tuple[int, Any]:
        data = json.dumps(fields).encode() if fields else None
        try:
            with urllib.request.urlopen(self._url + path, data, timeout=30) as answer:
                return answer.status, json.load(answer)
        except urllib.error.HTTPError as error:
            with error:
                return error.code, json.load(error)

    def borrow(self, reference: str) -> str:
        """Applies, asks for the payout, and returns the application's state."""
        status, answer = self.call("/applications", reference=reference, amount=100_000)
        assert status == 200, answer
        return str(self.call("/payouts", application=answer["application"])[1]["state"])

    def may_borrow(self, reference: str) -> bool:
        status, answer = self.call(f"/customers/{reference}")
        assert status == 200, answer
        return bool(answer["may_borrow"])


@pytest.fixture(params=["postgres", pytest.param("mariadb", marks=pytest.mark.long)])
def database(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture
def service(consortium: Consortium, database: str, tmp_path: Path) -> Iterator[Service]:
    connector(database, tmp_path)  # empties it
    own = consortium.clients[OWN]
    own.remove_customers([known.reference for known in own.list_customers()])
    service = Service(consortium.target(OWN), database)
    yield service
    service.kill()


def open_account(service: Service, reference: str) -> str:
    """Opens an account, and returns its device."""
    name = f"{reference}-{random.randrange(1 << 40):x}"
    status, _ = service.call(
        "/customers", reference=reference, id_number="110101199003070070", phone="13912345678", device=name
    )
    assert status == 201
    return name


def lock(consortium: Consortium, name: str) -> list[InEffect]:
    """Two other lenders report a borrower. That locks him everywhere."""
    outcomes = []
    for member in ("lender-2", "lender-3"):
        flag = severe_flag(device(name))
        outcome = consortium.clients[member].raise_flags([flag]).outcome
        assert isinstance(outcome, InEffect)
        outcomes.append(outcome)
    return outcomes


def test_a_lock_is_enforced_and_opens_again(consortium: Consortium, service: Service) -> None:
    name = open_account(service, "C-1")
    assert service.borrow("C-1") == "PAID"
    flags = lock(consortium, name)
    until(lambda: not service.may_borrow("C-1"), "the lock is enforced")
    assert flags[1].in_force_at
    print(f"enforced {time.time() - flags[1].in_force_at.timestamp():.3f} s after it came into force")
    assert service.borrow("C-1") == "REFUSED"
    for member, flag in zip(("lender-2", "lender-3"), flags, strict=True):
        consortium.clients[member].withdraw(flag.statement, WithdrawCause.REPAID)
    until(lambda: service.may_borrow("C-1"), "the account is open again")
    until(lambda: service.borrow("C-1") == "PAID", "he gets a loan again")


def test_without_the_node_a_person_decides(consortium: Consortium, service: Service) -> None:
    open_account(service, "C-1")
    consortium.kill(OWN)
    try:
        open_account(service, "C-2")
        assert service.borrow("C-2") == "REVIEW"
    finally:
        consortium.start(OWN)
    until(lambda: service.borrow("C-2") == "PAID", "the node is asked again")


def test_loan_statuses_reach_the_node(consortium: Consortium, service: Service) -> None:
    def applied() -> Measure:
        return consortium.clients[OWN].lookup_applicant(CustomerRef("C-1"), **CONSENT).apply

    open_account(service, "C-1")
    assert service.borrow("C-1") == "PAID"
    [loan] = service.call("/customers/C-1")[1]["loans"]
    until(lambda: loan in consortium.clients[OWN].get_loans([loan]), "the loan is reported")
    assert service.call("/loans/status", loan=loan, status="OVERDUE", days_overdue=0)[0] == 400
    assert service.call("/loans/status", loan="unknown", status="SETTLED", days_overdue=0)[0] == 404
    assert service.call("/loans/status", loan=loan, status="OVERDUE", days_overdue=95)[0] == 200
    assert not service.may_borrow("C-1")
    assert service.borrow("C-1") == "REFUSED"
    until(lambda: applied() == Measure.REDUCE_LIMIT, "the arrears count")
    consortium.kill(OWN)
    try:
        assert service.call("/loans/status", loan=loan, status="SETTLED", days_overdue=0)[0] == 200
    finally:
        consortium.start(OWN)
    until(lambda: applied() == Measure.NONE, "the repayment is reported after the restart")
    assert service.may_borrow("C-1")


def test_wrong_requests_are_refused(service: Service) -> None:
    assert service.call("/applications", reference="C-9", amount=1)[0] == 404
    assert service.call("/applications", reference="C-9", amount="much") == (
        400,
        {"problem": "expected an object with reference (str), amount (int)"},
    )
    assert service.call("/applications", reference="C-9", amount=0)[0] == 400
    assert service.call("/drawdowns", reference="C-9", key="D-1", amount=0)[0] == 400
    assert service.call("/drawdowns", reference="C-9", key="D-1", amount=1)[0] == 404
    assert service.call("/payouts", application="unknown")[0] == 404
    assert service.call("/loans/status", loan="unknown", status="SOLD", days_overdue=0)[0] == 400
    assert service.call("/loans/sale", loan="unknown", buyer="lender-2")[0] == 404
    assert service.call("/nothing")[0] == 404


def live_through_kills(consortium: Consortium, service: Service, database: str, tmp_path: Path, rounds: int) -> None:
    """Customers are locked and opened while the node and the service are killed."""
    devices = {f"C-{number}": open_account(service, f"C-{number}") for number in range(4)}
    flags: dict[str, list[InEffect]] = {}
    for turn in range(rounds):
        reference = random.choice(list(devices))
        if reference in flags:
            for member, flag in zip(("lender-2", "lender-3"), flags.pop(reference), strict=True):
                consortium.clients[member].withdraw(flag.statement, WithdrawCause.ERROR)
        else:
            flags[reference] = lock(consortium, devices[reference])
        if turn % 2:
            service.kill()
            service.start()
        else:
            consortium.kill(OWN)
            consortium.start(OWN)

    expected = dict.fromkeys(flags, Measure.LOCK)

    def is_right() -> bool:
        applied = consortium.applied(OWN, [device(name) for name in devices.values()])
        with closing(connector(database, tmp_path, empty=False)()) as connection:
            mirror = {reference: row.measure for reference, row in Mirror("loans").rows(connection).items()}
            enforced = {
                reference: Measure[measure]
                for reference, measure in Session(connection).execute("SELECT reference, measure FROM accounts")
                if measure != "NONE"
            }
        said = {reference: measure for reference, measure in zip(devices, applied or (), strict=False) if measure}
        return applied is not None and said == mirror == enforced == expected

    until(is_right, "the node, the mirror and the accounts agree", 60)


def test_all_agree_after_kills(consortium: Consortium, service: Service, database: str, tmp_path: Path) -> None:
    live_through_kills(consortium, service, database, tmp_path, 4)


@pytest.mark.long
def test_all_agree_after_many_kills(consortium: Consortium, service: Service, database: str, tmp_path: Path) -> None:
    live_through_kills(consortium, service, database, tmp_path, 60)
