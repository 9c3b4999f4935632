//! Under strict four eyes: which of a person's writes wait, and what becomes of them.

use interlock_engine::ledger::rows::{PendingChangeRow, SealedRow, StoredRow};
use interlock_engine::ledger::{Column, Draft, Ledger as _, MetaKey};
use interlock_engine::local::{
    APPROVAL_LIFETIME, ActionError, Actor, DISPUTE_TIMEOUT, LocalSettings,
};
use interlock_engine::replica::{
    ActRequest, Action, IdempotencyKey, Input, LoanReport, Oversight, Repeated, Seed,
    SigningPrecondition, Write, WriteOutcome, WriteRequest,
};
use interlock_record::{
    Digest, Dispute, Flag, IdType, Measure, Recall, Severity, Span, Statement, Withdraw,
    WithdrawCause,
};
use interlock_trials::random_statements::subject;
use interlock_types::audit::{AuditChain, AuditRow};
use interlock_types::loans::LoanStatus;
use interlock_types::loss::LossRow;

use crate::network::decisions::simulation::set;
use crate::network::support::lender::{
    self, Lender, batch, case_flag, day, overdue, repaid, report,
};
use crate::network::support::world::withdraw;
use crate::network::writes::publication::response;

pub(crate) fn named(name: &str) -> Actor {
    let mut actor = Actor::new(name, "case 7", None).expect("a valid actor");
    actor.person = Some(name.to_owned());
    actor
}

fn strict() -> Lender {
    let mut lender = Lender::new(3);
    lender.restart(true);
    lender
}

fn flag(case: &str, edit: impl FnOnce(&mut Flag)) -> Statement {
    let mut statement = case_flag(1, case, Severity::High, day(10));
    if let Statement::Flag(flag) = &mut statement {
        flag.applied_measure = Measure::Lock;
        edit(flag);
    }
    statement
}

impl Lender {
    pub(crate) fn restart(&mut self, four_eyes: bool) {
        self.restart_with(LocalSettings {
            four_eyes,
            ..LocalSettings::default()
        });
    }

    pub(crate) fn restart_with(&mut self, settings: LocalSettings) {
        set(&mut self.lone, settings);
        let spare = Self::new(3).lone.replica;
        self.lone.replica = std::mem::replace(&mut self.lone.replica, spare).without_clock_check();
        self.lone.replica.set_seed(Seed::new([5; 32]));
    }

    /// Sends a change in one step with other inputs.
    pub(crate) fn change(
        &mut self,
        request: WriteRequest,
        mut inputs: Vec<Input>,
    ) -> Result<WriteOutcome, ActionError> {
        inputs.insert(0, Input::write(9, request));
        response(&self.step(inputs), 9).result.clone()
    }

    pub(crate) fn by_li(&self, statement: Statement) -> WriteRequest {
        let Input::Write { mut request, .. } = self.request(1, statement) else {
            unreachable!()
        };
        let Write::Statements { is_audited, .. } = &mut request.write else {
            unreachable!()
        };
        *is_audited = true;
        WriteRequest {
            author: named("li"),
            oversight: Oversight::Approval,
            ..*request
        }
    }

    /// The id of the request, if the change has to wait.
    pub(crate) fn waits(&mut self, request: WriteRequest) -> Option<u64> {
        match self.change(request, Vec::new()) {
            Ok(_) => None,
            Err(ActionError::Pending(id)) => Some(id),
            Err(error) => panic!("{error}"),
        }
    }

    pub(crate) fn answer(&mut self, action: Action, person: Actor) -> Result<(), ActionError> {
        let request = ActRequest {
            action,
            person,
            token: Some("any".to_owned()),
            request: None,
        };
        self.change(request.into(), Vec::new()).map(drop)
    }

    pub(crate) fn audited(&self) -> Vec<String> {
        self.audit_log()
            .iter()
            .map(|it| format!("{} {}", it.by, it.act))
            .collect()
    }

    pub(crate) fn audit_log(&self) -> Vec<AuditRow> {
        let (mut chain, rows) = (
            AuditChain::default(),
            self.lone
                .ledger
                .range_from(Column::Audit, &[], 100)
                .expect("memory"),
        );
        let entry = |(number, (_, value)): (u64, &(Vec<u8>, Vec<u8>))| {
            let sealed = <SealedRow as StoredRow>::decode(value).expect("a row");
            chain
                .next(number, &sealed.hash.0, &sealed.entry)
                .expect("an intact chain")
        };
        (1..).zip(&rows).map(entry).collect()
    }
}

#[test]
fn a_write_waits_if_it_touches_a_severe_flag_although_no_measure_changes() {
    let mut lender = strict();
    let mild = |it: &mut Flag| it.applied_measure = Measure::Review;
    let severe = lender.publish(flag("L-1", |_| ())).statements[0];
    let harmless = lender.publish(flag("L-2", mild)).statements[0];
    lender.publish(flag("L-3", |_| ()));
    let cure = lender.publish(repaid(1, "L-3")).statements[0];
    let soon = lender.now.plus(Span::from_secs(60));
    for (statement, waits) in [
        (flag("L-4", |_| ()), true),
        (flag("L-1", |it| it.expires_at = Some(soon)), true),
        (flag("L-1", mild), true),
        (flag("L-1", |it| it.derived_from = vec![harmless]), true),
        (repaid(1, "L-1"), true),
        (withdraw(severe), true),
        (withdraw(cure), true),
        // It would also cover the case's next flag.
        (
            Statement::Dispute(Dispute {
                flag: harmless,
                ground: None,
            }),
            true,
        ),
        // These would overrule a list that has yet to arrive.
        (flag("L-4", mild), true),
        (repaid(1, "L-4"), true),
        (
            flag("", |it| {
                (it.applied_measure, it.case_ref) = (Measure::Review, None);
            }),
            false,
        ),
        (
            Statement::Withdraw(Withdraw {
                statement: harmless,
                cause: WithdrawCause::DisputeUpheld,
            }),
            true,
        ),
        (withdraw(harmless), false),
    ] {
        let before = lender.evidence(1);
        assert_eq!(
            lender.waits(lender.by_li(statement.clone())).is_some(),
            waits,
            "{statement:?}"
        );
        assert_eq!(lender.evidence(1) == before, waits, "{statement:?}");
    }
}

#[test]
fn a_flag_of_the_same_step_and_one_under_an_older_tag_are_seen() {
    let mut lender = strict();
    let mild = |tag| {
        flag("", |it| {
            (it.applied_measure, it.case_ref, it.subject) = (Measure::Review, None, subject(tag));
        })
    };
    let backend = lender.request(1, flag("", |it| it.case_ref = None));
    let result = lender.change(lender.by_li(mild(1)), vec![backend]);
    assert!(matches!(result, Err(ActionError::Pending(_))), "{result:?}");
    lender.tags = vec![1, 2];
    assert!(lender.waits(lender.by_li(mild(2))).is_some());
}

#[test]
fn a_loan_report_waits_although_it_derives_no_statement() {
    let mut lender = strict();
    let write = Write::Loans(batch(vec![report(LoanStatus::Current, 19)]));
    assert!(
        lender
            .waits(WriteRequest {
                write,
                ..lender.by_li(repaid(1, "L-1"))
            })
            .is_some()
    );
    lender.report(overdue(70, 15));
    assert_eq!(lender.flags(1), [Severity::High]);
}

#[test]
fn a_cure_is_not_approved_once_newer_arrears_are_flagged() {
    let mut lender = strict();
    lender.report(overdue(70, 5));
    let id = lender
        .waits(lender.by_li(repaid(1, "L-1")))
        .expect("it waits");
    lender.report(overdue(95, 19));
    assert_eq!(
        lender.answer(Action::Approve(id), named("wang")),
        Err(ActionError::Outdated(id))
    );
    assert_eq!(lender.flags(1), [Severity::Critical]);
}

#[test]
fn an_approval_overwrites_no_later_repayment_or_correction() {
    let corrected = |report| LoanReport {
        correction: true,
        ..report
    };
    let stranger = corrected(lender::named(&[(IdType::IdNumber, 7)], overdue(70, 5)));
    for (requested, meanwhile, is_outdated) in [
        (None, report(LoanStatus::Settled, 19), true),
        (None, report(LoanStatus::ReportedInError, 19), true),
        (None, overdue(75, 19), false),
        (
            Some(corrected(overdue(65, 5))),
            corrected(report(LoanStatus::Settled, 5)),
            true,
        ),
        (Some(overdue(80, 15)), stranger, true),
        (Some(corrected(overdue(65, 5))), overdue(75, 19), false),
    ] {
        let mut lender = strict();
        lender.report(overdue(70, 5));
        let mut request = lender.by_li(flag("L-1", |_| ()));
        if let Some(report) = requested {
            request.write = Write::Loans(batch(vec![report]));
        }
        let id = lender.waits(request).expect("it waits");
        lender.report(meanwhile.clone());
        let refusal = lender.answer(Action::Approve(id), named("wang")).err();
        assert_eq!(
            refusal,
            is_outdated.then_some(ActionError::Outdated(id)),
            "{meanwhile:?}"
        );
    }
}

#[test]
fn a_dispute_that_cannot_open_yet_is_kept() {
    let mut lender = strict();
    let flag = lender.publish(flag("L-1", |_| ())).statements[0];
    lender
        .waits(lender.by_li(Statement::Dispute(Dispute { flag, ground: None })))
        .expect("it waits");
    lender.dispute(flag, Some(interlock_record::Outcome::Rejected));
    for (days, last) in [
        (24, "li APPROVAL_REQUESTED"),
        (120, "(node) APPROVAL_TIMED_OUT"),
    ] {
        lender.now = day(days);
        lender.step(vec![Input::Tick]);
        assert_eq!(lender.audited().pop().as_deref(), Some(last));
    }
}

#[test]
fn only_another_person_approves_and_a_retry_learns_the_answer() {
    let mut lender = strict();
    let keyed = |lender: &Lender, key: &str| WriteRequest {
        key: Some(IdempotencyKey::new(key.to_owned(), Digest([1; 32]))),
        ..lender.by_li(flag(key, |_| ()))
    };
    let [approved, rejected, expired] =
        ["a", "b", "c"].map(|key| lender.waits(keyed(&lender, key)).expect("it waits"));
    lender.restart(true);
    assert_eq!(lender.waits(keyed(&lender, "a")), Some(approved));
    assert_eq!(
        lender.answer(Action::Approve(approved), named("li")),
        Err(ActionError::OwnRequest(approved))
    );
    assert_eq!(
        lender.answer(Action::Approve(approved), Actor::node()),
        Err(ActionError::NotAPerson(approved))
    );
    assert_eq!(
        lender.answer(Action::Approve(approved), named("wang")),
        Ok(())
    );
    assert_eq!(
        lender.answer(Action::Approve(approved), named("zhao")),
        Err(ActionError::NotPending(approved))
    );
    assert_eq!(
        lender.answer(Action::Reject(rejected), named("wang")),
        Ok(())
    );
    lender.now = lender.now.plus(APPROVAL_LIFETIME);
    lender.step(vec![Input::Tick]);

    let [a, b, c] = ["a", "b", "c"].map(|key| lender.change(keyed(&lender, key), Vec::new()));
    assert!(
        matches!(&a, Ok(WriteOutcome::Statements(it)) if it.repeated == Repeated::Yes),
        "{a:?}"
    );
    assert_eq!(
        (b.err(), c.err()),
        (
            Some(ActionError::Rejected(rejected)),
            Some(ActionError::Expired(expired))
        )
    );
    assert_eq!(lender.evidence(1).flags.len(), 1);
    assert_eq!(
        lender.audited()[3..],
        [
            "li FLAG_RAISED",
            "wang APPROVAL_GRANTED",
            "wang APPROVAL_REJECTED",
            "(node) APPROVAL_EXPIRED"
        ]
    );
}

#[test]
fn an_unanswered_dispute_takes_effect_after_three_days() {
    let mut lender = strict();
    let flag = lender.publish(flag("L-1", |_| ())).statements[0];
    lender
        .waits(lender.by_li(Statement::Dispute(Dispute { flag, ground: None })))
        .expect("it waits");
    let due = lender.now.plus(DISPUTE_TIMEOUT);
    for (now, disputes) in [
        (due.minus(Span::from_secs(600)), 0),
        (due, 1),
        (due.plus(DISPUTE_TIMEOUT), 1),
    ] {
        lender.now = now;
        lender.restart(true);
        lender.step(vec![Input::Tick]);
        assert_eq!(lender.evidence(1).disputes.len(), disputes);
    }
    assert_eq!(
        lender.audited(),
        [
            "li APPROVAL_REQUESTED",
            "li DISPUTE",
            "(node) APPROVAL_TIMED_OUT"
        ]
    );
}

#[test]
fn an_approved_recall_spares_the_flags_raised_since_its_request() {
    let mut lender = strict();
    lender.publish(flag("L-1", |_| ()));
    let recall = Recall {
        from: Some(day(0)),
        to: None,
        rule_version: None,
        reason: None,
        cause: WithdrawCause::Error,
    };
    let id = lender
        .waits(lender.by_li(Statement::Recall(recall)))
        .expect("it waits");
    lender.publish(flag("L-2", |it| it.severity = Severity::Critical));
    assert_eq!(lender.answer(Action::Approve(id), named("wang")), Ok(()));
    lender.step(vec![Input::Tick]);
    assert_eq!(lender.flags(1), [Severity::Critical]);
}

#[test]
fn a_report_that_can_no_longer_be_stored_stays_pending() {
    let mut lender = strict();
    lender.report(overdue(70, 5));
    let write = Write::Loans(batch(vec![report(LoanStatus::Settled, 10)]));
    let request = WriteRequest {
        write,
        ..lender.by_li(repaid(1, "L-1"))
    };
    let id = lender.waits(request.clone()).expect("it waits");
    assert_eq!(
        lender.waits(request),
        Some(id),
        "a retry has no key, and is the same request"
    );
    lender.report(overdue(75, 10));
    assert_eq!(
        lender.answer(Action::Approve(id), named("wang")),
        Err(ActionError::Outdated(id))
    );
    assert_eq!(
        PendingChangeRow::pending(&lender.lone.ledger, lender.now)
            .expect("memory")
            .len(),
        1
    );
    assert_eq!(lender.flags(1), [Severity::High]);
}

#[test]
fn a_dispute_whose_answer_a_restore_may_have_lost_waits_three_more_days() {
    let mut lender = strict();
    let flag = lender.publish(flag("L-1", |_| ())).statements[0];
    lender
        .waits(lender.by_li(Statement::Dispute(Dispute { flag, ground: None })))
        .expect("it waits");
    let mut draft = Draft::new(&lender.lone.ledger);
    draft.put(
        MetaKey::Loss.bytes(),
        &LossRow {
            restored: true,
            ..LossRow::default()
        },
    );
    let restored = draft.into_changes();
    lender.lone.ledger.take(restored);
    for (days, disputes) in [(30, 0), (32, 0), (34, 1)] {
        (lender.now, lender.lone.now) = (day(days), day(days));
        lender
            .lone
            .reopen_unasked(SigningPrecondition::Careful { last_signed: None });
        lender.lone.replica = lender.lone.replica.without_clock_check();
        lender.lone.replica.set_seed(Seed::new([5; 32]));
        lender.lone.answered();
        lender.step(vec![Input::Tick]);
        assert_eq!(lender.evidence(1).disputes.len(), disputes, "day {days}");
    }
}
