"""Applications and the nightly job, at the sandbox and with a backend's token."""

import os
import uuid
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path
from unittest.mock import patch

import nightly
import pytest
from applications import Applications, decide
from customers import Customers
from databases import connector
from loans import Loans, add_loan
from poll import until
from sandbox import Sandbox, running_sandbox
from storage import Database, now

from interlock_client import (
    Activity,
    ActivityKind,
    ApplicationAnswer,
    Client,
    Flag,
    Identifier,
    ListOutcome,
    LoanOutcome,
    LoanReport,
    LoanResult,
    LoanStatus,
    Measure,
    Reason,
    Severity,
    Unavailable,
    WithdrawCause,
    device,
    id_number,
)

DAY = timedelta(days=1)
TODAY = now()


class Lender:
    """The parts of the service without its threads, so that a test decides when each one runs."""

    def __init__(self, client: Client, database: Database) -> None:
        self.client, self.database = client, database
        self.customers = Customers(client, database)
        self.applications = Applications(client, database)
        self.loans = Loans(client, database)

    def open(self, person: int, device: str = "", phone: str = "") -> str:
        reference = f"C-{person}"
        self.customers.open_account(reference, document(person), phone or f"+999{person:08}", device or f"dev-{person}")
        return reference

    def lend(
        self, person: int, status: LoanStatus, days_overdue: int = 0, buyer: str = "", *, has_consent: bool = True
    ) -> str:
        """Adds a two-year-old loan whose status last changed ten days ago."""
        loan, reference = f"L-{person}", self.open(person)
        with self.database.transaction() as cursor:
            add_loan(cursor, loan, reference, now() - 730 * DAY, has_consent=has_consent)
        with patch("loans.now", return_value=TODAY - 10 * DAY):
            self.loans.set_status(loan, status, days_overdue, buyer)
        self.loans.report_due()
        return loan

    def check(self, applicant: list[Identifier], application: str) -> ApplicationAnswer:
        return self.client.check_application(applicant, application, purpose="test", consent="K-1")

    def run_nightly(self, days_ago: int = 0) -> int:
        return nightly.run(self.client, self.database, TODAY - days_ago * DAY)


def document(person: int) -> str:
    """An identity number. People 1 to 13 are the rows of the sandbox's table."""
    digits = f"99999919900101{person:03}"
    return digits + "10X98765432"[sum(int(digit) << (17 - place) for place, digit in enumerate(digits)) % 11]


@pytest.fixture(params=["postgres", pytest.param("mariadb", marks=pytest.mark.long)], scope="module")
def database(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module")
def sandbox(database: str) -> Iterator[Sandbox]:  # noqa: ARG001
    """A new sandbox for each kind of database."""
    with running_sandbox() as running:
        yield running


@pytest.fixture
def lender(sandbox: Sandbox, database: str, tmp_path: Path) -> Iterator[Lender]:
    connector(database, tmp_path)  # empties it
    tables = Database(os.environ[f"INTERLOCK_{database.upper()}"])
    tables.create_tables()
    # The tests share a node, at which each one's list would lack the loans of the others.
    with (
        Client(sandbox.address, token=sandbox.token, deadline=30) as client,
        patch("loans.LIST_NAME", uuid.uuid4().hex),
    ):
        yield Lender(client, tables)


@pytest.mark.parametrize(
    ("person", "name", "expected"),
    [
        (1, "dev-locked", ("REFUSED", 0)),
        (2, "dev-review", ("REVIEW", 1000)),
        (4, "dev-reduced", ("REVIEW", 500)),
        (8, "dev-asks", ("REVIEW", 1000)),
        (9, "dev-owes", ("REVIEW", 1000)),
        (10, "dev-ring", ("REVIEW", 1000)),
        (11, "dev-family", ("PAID", 1000)),
        (12, "dev-outage", ("REVIEW", 1000)),
    ],
)
def test_the_people_of_the_sandbox(lender: Lender, person: int, name: str, expected: tuple[str, int]) -> None:
    reference = lender.open(person, name)
    application, _ = lender.applications.apply(reference, 1000)
    assert lender.applications.pay_out(application) == expected
    assert lender.applications.pay_out(application) == expected
    assert len(lender.loans.statuses(reference)) == (1 if expected[0] == "PAID" else 0)


def test_a_loan_counts_and_its_default_locks_until_it_is_repaid(lender: Lender) -> None:
    reference = lender.open(13, "dev-defaults")
    loan, _ = lender.applications.apply(reference, 1000)

    def seen() -> tuple[Measure, int]:
        lender.loans.report_due()
        answer = lender.check([id_number(document(13))], loan)
        assert answer.counts
        return answer.apply, answer.counts.loans

    assert seen() == (Measure.NONE, 1)
    assert lender.applications.pay_out(loan).state == "PAID"
    until(lambda: seen() == (Measure.NONE, 2), "the loan counts beside the simulated lender's")
    lender.loans.set_status(loan, LoanStatus.OVERDUE, 95)
    until(lambda: seen() == (Measure.LOCK, 2), "two defaults lock the borrower")
    assert lender.database.execute("SELECT reference, subject FROM letters") == [(reference, f"arrears/{loan}")]
    lender.loans.set_status(loan, LoanStatus.SETTLED)
    until(lambda: seen() == (Measure.NONE, 1), "the repaid loan no longer counts")


def test_each_drawdown_is_one_loan_and_no_application(lender: Lender) -> None:
    first = lender.lend(170, LoanStatus.CURRENT)
    second, decision = lender.applications.draw("C-170", "D-1", 500)
    assert decision == ("PAID", 500)
    assert lender.applications.draw("C-170", "D-1", 500) == (second, decision)
    assert lender.loans.statuses("C-170") == {first: "CURRENT", second: "CURRENT"}
    lender.loans.report_due()
    counts = lender.client.check_drawdown(id_number(document(170)), second, purpose="test", consent="K-1").counts
    assert counts
    assert (counts.lenders, counts.loans) == (0, 2)


@pytest.mark.parametrize("person", [9, 12], ids=["stacking", "outage"])
def test_a_drawdown_stops_although_the_account_is_clear(lender: Lender, person: int) -> None:
    loan = lender.lend(person, LoanStatus.CURRENT)
    assert lender.applications.draw(f"C-{person}", "D-1", 500)[1] == ("REVIEW", 500)
    assert list(lender.loans.statuses(f"C-{person}")) == [loan]
    assert lender.database.execute("SELECT check_at FROM applications") == [(None,)]


def test_a_drawdown_without_a_counted_loan_is_an_application(lender: Lender) -> None:
    lender.lend(171, LoanStatus.SETTLED)
    closed = Activity(id_number(document(172)), ActivityKind.GRANTED, lender.lend(172, LoanStatus.CURRENT))
    until(lambda: lender.client.close_activity([closed], WithdrawCause.ERROR).closed, "the loan stops counting")
    for person in (171, 172):
        drawdown, decision = lender.applications.draw(f"C-{person}", "D-1", 500)
        assert decision == ("PAID", 500)
        assert lender.check([id_number(document(person))], drawdown).is_repeated


def test_a_loan_without_consent_is_reported_and_not_counted(lender: Lender) -> None:
    loan = lender.lend(173, LoanStatus.CURRENT, has_consent=False)
    assert not lender.client.get_loans([loan])[loan].is_running
    assert lender.run_nightly() == 0


def test_every_measure_and_every_doubtful_answer(lender: Lender) -> None:
    clear = lender.check([id_number(document(100))], "A-100")
    expected = [*2 * [("APPROVED", 10)], ("REVIEW", 10), ("REVIEW", 5), *4 * [("REFUSED", 0)]]
    assert [decide(replace(clear, apply=measure), Measure.NONE, 10) for measure in Measure] == expected
    assert [decide(clear, measure, 10) for measure in Measure] == expected
    assert decide(replace(clear, complete=False), Measure.NONE, 10).state == "REVIEW"


def test_a_payout_stops_if_a_ring_has_used_the_device_since(lender: Lender) -> None:
    application, decision = lender.applications.apply(lender.open(110), 1000)
    assert decision.state == "APPROVED"
    for person in range(111, 118):
        lender.check([id_number(document(person)), device("dev-110")], f"A-{person}")
    assert lender.applications.pay_out(application).state == "REVIEW"
    assert lender.loans.statuses("C-110") == {}


def test_a_victim_of_identity_theft_is_verified(lender: Lender) -> None:
    victim = id_number(document(120))
    marker = Flag(victim, Reason.IDENTITY_THEFT_VICTIM, Severity.HIGH, 100, Measure.REVIEW, notice_ref="N-120")
    lender.client.raise_flags([marker])
    until(lambda: lender.check([victim], "A-120").verify_identity, "the marker is in force")
    assert lender.applications.apply(lender.open(120), 1000)[1].state == "VERIFY_IDENTITY"


def test_a_mistyped_phone_gets_no_loan_and_blocks_nobody_else(lender: Lender) -> None:
    references = [lender.open(130, phone="139"), lender.open(131)]
    lender.customers.register_new()
    assert [known.reference for known in lender.client.list_customers(references)] == ["C-131"]
    assert lender.applications.apply("C-130", 1000)[1].state == "REVIEW"


def test_an_application_during_an_outage_is_recorded_later(lender: Lender, tmp_path: Path) -> None:
    with Client(f"unix:{tmp_path}/absent", deadline=0.05) as absent:
        application, decision = Applications(absent, lender.database).apply(lender.open(140), 1000)
    assert decision.state == "REVIEW"
    with patch("applications.now", return_value=now() + DAY):
        lender.applications.repeat_check()
    assert lender.check([id_number(document(140))], application).is_repeated
    assert lender.database.execute("SELECT check_at FROM applications") == [(None,)]


def test_the_nightly_job_reports_the_whole_book(lender: Lender, capsys: pytest.CaptureFixture[str]) -> None:
    loans = [
        lender.lend(150, LoanStatus.SETTLED),
        lender.lend(151, LoanStatus.SOLD, buyer="a collector"),
        lender.lend(152, LoanStatus.CURRENT),
        lender.lend(153, LoanStatus.OVERDUE, 25),
        lender.lend(154, LoanStatus.WRITTEN_OFF),
    ]
    with patch("loans.BATCH", 2):
        with (
            patch.object(lender.client, "report_complete_list", side_effect=Unavailable("down")),
            pytest.raises(Unavailable),
        ):
            lender.run_nightly()
        assert [lender.run_nightly(), lender.run_nightly()] == [0, 0]
    assert capsys.readouterr().out == "3 APPLIED\n0 absent, 0 ended\n3 UNCHANGED\n0 absent, 0 ended\n"
    stored = lender.client.get_loans(loans).values()
    assert [(loan.status.name, loan.days_overdue, (TODAY - loan.as_of).days) for loan in stored] == [
        ("SETTLED", 0, 10),
        ("SOLD", 0, 10),
        ("CURRENT", 0, 0),
        ("OVERDUE", 35, 0),
        ("WRITTEN_OFF", 0, 0),
    ]

    lender.loans.set_status("L-153", LoanStatus.SETTLED)
    assert lender.run_nightly() == 0
    assert lender.client.get_loans(["L-153"])["L-153"].status is LoanStatus.SETTLED
    assert lender.run_nightly() == 0
    assert capsys.readouterr().out.endswith("2 UNCHANGED\n0 absent, 0 ended\n")


def test_a_loan_that_leaves_the_book_unreported_is_named_and_ends(
    lender: Lender, capsys: pytest.CaptureFixture[str]
) -> None:
    loan = lender.lend(180, LoanStatus.OVERDUE, 25)
    lender.lend(181, LoanStatus.CURRENT)
    assert lender.run_nightly(days_ago=9) == 0
    lender.database.execute("UPDATE loans SET status = 'SETTLED' WHERE loan = %s", loan)
    capsys.readouterr()

    assert [lender.run_nightly(days_ago=8), lender.run_nightly()] == [0, 0]
    absent = f"L-180: overdue, absent since {(TODAY - 8 * DAY).date()}"
    assert capsys.readouterr().out.splitlines() == [
        *("1 APPLIED", "1 absent, 0 ended", f"{absent}, deadline {(TODAY - DAY).date()}"),
        *("1 APPLIED", "0 absent, 1 ended", f"{absent}, has ended"),
    ]
    until(lambda: not lender.client.get_loans([loan])[loan].is_running, "the loan no longer counts")


def test_the_job_fails_if_the_book_vanishes_or_the_list_is_not_finished(
    lender: Lender, capsys: pytest.CaptureFixture[str]
) -> None:
    reference = lender.open(182)
    with lender.database.transaction() as cursor:
        for number in range(100):
            add_loan(cursor, f"V-{number}", reference, TODAY - 30 * DAY, has_consent=False)
    assert lender.run_nightly(days_ago=1) == 0
    lender.database.execute("DELETE FROM loans")
    assert lender.run_nightly() == 1
    assert "100 absent, 0 ended" in capsys.readouterr().out
    assert lender.run_nightly(days_ago=2) == 1
    assert "the list is not finished" in capsys.readouterr().out


def test_a_report_never_has_the_measure_of_the_account(lender: Lender) -> None:
    loans = [lender.lend(183, LoanStatus.CURRENT), lender.lend(184, LoanStatus.OVERDUE, 25)]
    lender.database.execute("UPDATE accounts SET measure = 'CLOSE'")
    assert lender.run_nightly() == 0
    assert [loan.applied_measure for loan in lender.client.get_loans(loans).values()] == [Measure.NONE, Measure.LOCK]


def test_a_report_over_the_quota_fails_the_job_and_is_sent_later(
    lender: Lender, caplog: pytest.LogCaptureFixture
) -> None:
    loan, room_at = lender.lend(160, LoanStatus.OVERDUE, 25), now() + DAY
    refused = LoanOutcome(
        loan, LoanResult.REFUSED, "no room", (), None, None, borrower_corrected=False, room_at=room_at
    )
    send = lender.client.report_complete_list

    def refuse(name: str, as_of: datetime, reports: Iterable[LoanReport], **_: object) -> ListOutcome:
        assert [report.loan for report in reports] == [loan]
        return replace(send(name, as_of, []), outcomes=(refused,))

    with patch.object(lender.client, "report_complete_list", refuse):
        assert lender.run_nightly() == 1
    assert "loan L-160: REFUSED: no room" in caplog.text
    for time, days_overdue in [(now(), 25), (room_at, 35)]:
        with patch("loans.now", return_value=time):
            lender.loans.report_due()
        assert lender.client.get_loans([loan])[loan].days_overdue == days_overdue
