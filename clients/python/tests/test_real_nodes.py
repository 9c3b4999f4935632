"""The client and its follower with real nodes."""

import random
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest
from accounts import Accounts
from consent import CONSENT, severe_flag
from consortium import Consortium
from databases import Connect, break_connections
from poll import until

from interlock_client import (
    ANY_OUTCOME,
    Client,
    CureKind,
    Customer,
    Flag,
    Follower,
    InEffect,
    Measure,
    NotInEffect,
    Refused,
    WithdrawCause,
    device,
    id_number,
)

OWN, OTHERS = "lender-1", ("lender-2", "lender-3")


def locked(name: str) -> Flag:
    return severe_flag(device(name))


def test_a_flag_is_raised_looked_up_and_withdrawn(consortium: Consortium) -> None:
    other, own = consortium.clients["lender-2"], consortium.clients[OWN]
    raised = other.raise_flags([locked("d-1")])
    assert isinstance(raised.outcome, InEffect)
    assert raised.outcome.after is Measure.REDUCE_LIMIT
    until(
        lambda: own.lookup_applicant([device("d-0"), device("d-1")], **CONSENT).apply,
        "the measure is in force elsewhere",
    )
    answer = own.lookup_applicant([device("d-0"), device("d-1")], purpose="loan application", consent="K-1")
    assert (answer.apply, answer.decided_by, answer.complete) == (Measure.REDUCE_LIMIT, 1, True)
    other.withdraw(raised.outcome.statement, WithdrawCause.REPAID, by="li", why="paid")
    with pytest.raises(NotInEffect) as again:
        other.withdraw(raised.outcome.statement, WithdrawCause.REPAID)
    assert again.value.reason == "NO_EFFECT"


def test_a_cure_is_about_its_case(consortium: Consortium) -> None:
    own = consortium.clients[OWN]
    own.raise_flags([replace(locked("d-2"), case_ref="C-1")])
    other = own.raise_cure(device("d-2"), CureKind.REPAID, case_ref="C-2", accept=ANY_OUTCOME).outcome
    assert not isinstance(other, InEffect) or other.after is Measure.REDUCE_LIMIT
    cured = own.raise_cure(device("d-2"), CureKind.REPAID, case_ref="C-1").outcome
    assert isinstance(cured, InEffect)
    assert cured.after is Measure.NONE


def test_a_cure_of_several_cases_must_say_so(consortium: Consortium) -> None:
    own = consortium.clients[OWN]
    own.raise_flags([severe_flag(device("d-3"), case) for case in ("C-1", "C-2")])
    with pytest.raises(Refused, match="case_ref"):
        own.raise_cure(device("d-3"), CureKind.REPAID)
    cured = own.raise_cure(device("d-3"), CureKind.REPAID, all_cases=True).outcome
    assert isinstance(cured, InEffect)
    assert cured.after is Measure.NONE


def test_an_applied_measure_of_none_is_sent_and_a_refused_flag_raises(consortium: Consortium) -> None:
    own = consortium.clients[OWN]
    unapplied = replace(locked("d-4"), applied_measure=Measure.NONE)
    outcome = own.raise_flags([unapplied]).outcome
    assert isinstance(outcome, InEffect)
    assert outcome.supports is Measure.NONE

    own.raise_flags([locked("d-4")])
    with pytest.raises(NotInEffect) as refused:
        own.raise_flags([unapplied])
    assert refused.value.reason == "REFUSED"


def test_a_refusal_names_the_field(consortium: Consortium) -> None:
    with pytest.raises(Refused) as refused:
        consortium.clients[OWN].lookup_applicant([device("d-0"), id_number("123")], **CONSENT)
    assert refused.value.reason == "BAD_REQUEST"
    assert [wrong.field for wrong in refused.value.fields] == ["applicants[0].identifiers[1].identifier.value"]
    partial = consortium.clients[OWN].lookup_applicant([device("d-0"), id_number("123")], partial=True, **CONSENT)
    assert not partial.complete
    with pytest.raises(Refused, match="ID_NUMBER"):
        assert partial.identifiers[1].apply


def follow_through_kills(consortium: Consortium, connect: Connect, database: str, name: str, rounds: int) -> None:
    """Others lock and unlock this member's customers while its node, the network and the database break."""
    seed = random.randrange(1 << 32)
    print("seed", seed)
    chance = random.Random(seed)
    devices = [f"{name}-{number}" for number in range(6)]
    references = [f"K-{number}" for number in range(len(devices))]
    own = consortium.clients[OWN]
    own.remove_customers([known.reference for known in own.list_customers()])
    own.add_customers(Customer(reference, [device(it)]) for reference, it in zip(references, devices, strict=True))
    accounts = Accounts(connect)
    flags: dict[tuple[str, str], bytes] = {}
    consortium.clients["lender-2"].raise_flags([locked(devices[0])])  # it stays
    with Client(consortium.target(OWN)) as client, Follower(client, connect, accounts.handle):
        for turn in range(rounds):
            for _ in range(4):
                member, device_name = chance.choice(OTHERS), chance.choice(devices)
                flag = flags.pop((member, device_name), None)
                if flag is None:
                    written = consortium.clients[member].raise_flags([locked(device_name)], accept=ANY_OUTCOME)
                    flags[member, device_name] = written.outcome.statement
                else:
                    consortium.clients[member].withdraw(flag, WithdrawCause.ERROR)
            if turn % 3 == 2:
                break_connections(database, connect)
            elif turn % 3 == 1:
                accounts.failures = 1
            else:
                consortium.kill(OWN)
                consortium.start(OWN)

        def is_right() -> bool:
            applied = consortium.applied(OWN, [device(device_name) for device_name in devices])
            if applied is None:
                return False
            customers = {reference: measure for reference, measure in zip(references, applied, strict=True) if measure}
            return accounts.mirror() == customers

        until(is_right, "the mirror equals what the node says", 60)
    accounts.check()
    assert accounts.mirror()


@pytest.mark.parametrize("database", ["postgres"])
def test_the_mirror_is_right_after_kills(consortium: Consortium, connect: Connect, database: str) -> None:
    follow_through_kills(consortium, connect, database, "short", 3)


@pytest.mark.long
def test_the_mirror_is_right_after_many_kills(consortium: Consortium, connect: Connect, database: str) -> None:
    follow_through_kills(consortium, connect, database, f"long-{database}", 60)


def test_look_ups_outlive_a_kill(consortium: Consortium) -> None:
    consortium.clients["lender-2"].raise_flags([locked("outlives")])
    until(lambda: consortium.applied(OWN, [device("outlives")]) == [Measure.REDUCE_LIMIT], "the measure is in force")
    killed = threading.Event()

    def ask(number: int) -> Measure:
        if number == 500:
            consortium.kill(OWN)
            consortium.start(OWN)
            killed.set()
        return client.lookup_applicant([device("outlives")], deadline=30, **CONSENT).apply

    with Client(consortium.target(OWN)) as client, ThreadPoolExecutor(8) as threads:
        answers = list(threads.map(ask, range(1000)))
    assert killed.is_set()
    assert set(answers) == {Measure.REDUCE_LIMIT}
