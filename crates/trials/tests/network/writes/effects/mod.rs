//! The effect of a write: what a preview shows, and what an approval covers.

mod brake;
mod guard;
mod imports;
mod large;
mod restores;

use interlock_engine::ledger::row;
use interlock_engine::ledger::rows::{AuditLinkRow, DecisionRow, EffectLimit, measure};
use interlock_engine::local::{
    ActionError, Actor, BrakeSettings, LocalSettings, RegistrationKind, RegistrationWarning,
};
use interlock_engine::replica::{
    Action, CustomerDraft, CustomerIdentifier, CustomersChange, EffectSummary, EffectWarning,
    Input, LoanReport, Oversight, Write, WriteMode, WriteRequest,
};
use interlock_record::IdType::{self, IdNumber, Phone};
use interlock_record::Measure::{self, Freeze, Lock};
use interlock_record::Span;
use interlock_trials::random_statements::subject;
use interlock_types::effects::EffectRow;
use interlock_types::loans::LoanStatus;

use crate::network::support::lender::{self, Lender, batch, numbered, overdue, report};
use crate::network::support::world::withdraw;
use crate::network::writes::four_eyes::named;
use crate::network::writes::publication::response;

/// A loan freezes at 65 days, and proposes a lock at 95.
const MEASURES: &str = r#"
[policy.reason.FRAUD_SUSPECTED]
points = { LOW = 5, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
[[policy.measure.FREEZE.rule]]
points = 50
[policy.measure.LOCK]
confirm = "manual"
[[policy.measure.LOCK.rule]]
points = 80
"#;

fn office(brake: Option<u32>) -> Lender {
    let mut lender = Lender::with(3, None, MEASURES);
    lender.restart_with(LocalSettings {
        four_eyes: true,
        groups: [("capped".to_owned(), Freeze)].into(),
        brake: brake.map(|customers| BrakeSettings {
            customers,
            within: Span::from_secs(3_600),
        }),
        ..LocalSettings::default()
    });
    lender.settle();
    lender
}

/// A report on the loan of the person with this tag.
fn of(person: u8, report: LoanReport) -> LoanReport {
    numbered(
        &format!("L-{person}"),
        lender::named(&[(IdNumber, person)], report),
    )
}

fn customer(reference: &str, group: &str, identifiers: &[(IdType, u8)]) -> CustomerDraft {
    let identifier = |&(id_type, tag)| CustomerIdentifier {
        id_type: Some(id_type),
        tags: vec![(1, subject(tag))],
    };
    let identifiers = identifiers.iter().map(identifier).collect();
    CustomerDraft {
        placeholders: Vec::new(),
        reference: reference.to_owned(),
        group: group.to_owned(),
        identifiers,
        epoch: 1,
        peppers: Vec::new(),
    }
}

fn register(customers: Vec<CustomerDraft>) -> Write {
    Write::Customers(crate::network::writes::customers::adding(customers))
}

fn by_li(write: Write) -> WriteRequest {
    WriteRequest {
        oversight: Oversight::Approval,
        ..WriteRequest::new(write, named("li"))
    }
}

fn approval(id: u64) -> WriteRequest {
    WriteRequest::new(
        Write::Action {
            action: Action::Approve(id),
            token: Some("wang".to_owned()),
            entries: Vec::new(),
        },
        named("wang"),
    )
}

fn moves(effect: &EffectRow) -> Vec<(Measure, Measure, u64)> {
    let of = |number: i32| measure(number.unsigned_abs());
    effect
        .measures
        .iter()
        .map(|it| (of(it.from), of(it.to), it.subjects))
        .collect()
}

impl Lender {
    /// Lets the notice delay pass.
    fn settle(&mut self) {
        self.now = self.now.plus(Span::from_secs(120));
        for _ in 0..2 {
            self.step(vec![Input::Tick]);
        }
    }

    fn applied_to(&self, person: u8) -> Measure {
        let decided = row::<DecisionRow>(&self.lone.ledger, &subject(person).0).expect("memory");
        measure(decided.unwrap_or_default().applied)
    }

    fn effect_of(&mut self, request: WriteRequest) -> EffectSummary {
        let step = self.step(vec![Input::write(
            1,
            WriteRequest {
                mode: WriteMode::Preview,
                ..request
            },
        )]);
        assert!(step.changes.is_empty() && step.signed.is_none(), "{step:?}");
        assert!(response(&step, 1).result.is_ok(), "{step:?}");
        response(&step, 1)
            .effect
            .clone()
            .expect("a preview has an effect")
    }

    fn approve_effect(&mut self, id: u64, seen: &EffectRow) -> Result<(), ActionError> {
        let request = WriteRequest {
            limit: Some(EffectLimit::of(seen)),
            ..approval(id)
        };
        self.change(request, Vec::new()).map(drop)
    }

    /// Approves what a request would do now, and returns that.
    fn approve_as_shown(&mut self, id: u64) -> Vec<(Measure, Measure, u64)> {
        let shown = self.effect_of(approval(id)).people;
        assert_eq!(self.approve_effect(id, &shown), Ok(()));
        moves(&shown)
    }

    fn links_of(&self, person: u8) -> Vec<u64> {
        let ids = AuditLinkRow::find(&self.lone.ledger, [subject(person).0].into_iter());
        ids.expect("memory").into_iter().collect()
    }
}

#[test]
fn a_person_counts_once_with_all_documents_loans_and_accounts() {
    let mut lender = office(None);
    let accounts = ["C-1", "C-2"].map(|it| customer(it, "", &[(IdNumber, 1), (Phone, 9)]));
    lender.unsupervised(register(accounts.into()), Actor::node());
    let reports = vec![
        of(1, overdue(65, 19)),
        numbered("second", of(1, overdue(95, 19))),
        lender::named(
            &[(IdNumber, 2), (IdNumber, 3), (Phone, 9)],
            of(2, overdue(65, 19)),
        ),
        lender::named(&[(IdNumber, 4), (Phone, 9)], of(4, overdue(65, 19))),
    ];
    let effect = lender.effect_of(batch(reports).into());
    assert_eq!(
        moves(&effect.people),
        [(Measure::None, Freeze, 2), (Measure::None, Lock, 1)]
    );
}

#[test]
fn the_preview_of_a_correction_warns_of_flags_under_the_omitted_document() {
    let mut lender = office(None);
    lender.unsupervised(
        register(vec![customer("C-1", "", &[(IdNumber, 1)])]),
        Actor::node(),
    );
    lender.report(overdue(65, 19));
    let (customers, kind) = (
        vec![customer("C-1", "", &[(IdNumber, 2)])],
        RegistrationKind::Correction,
    );
    let effect = lender.effect_of(
        CustomersChange::Add {
            customers,
            kind,
            person: Actor::node(),
        }
        .into(),
    );
    assert_eq!(moves(&effect.people), [(Freeze, Measure::None, 1)]);
    assert_eq!(
        effect.warnings,
        [EffectWarning::Registration(
            RegistrationWarning::WrongDocumentFlagged
        )]
    );
}

#[test]
fn an_approver_is_asked_again_if_more_people_would_leave_a_freeze() {
    let mut lender = office(None);
    lender.report(overdue(65, 10));
    let repaid = [1, 2].map(|it| of(it, report(LoanStatus::Settled, 19)));
    let id = lender
        .waits(by_li(Write::Loans(batch(repaid.into()))))
        .expect("it waits");
    let seen = lender.effect_of(approval(id)).people;
    assert_eq!(moves(&seen), [(Freeze, Measure::None, 1)]);

    lender.report(of(2, overdue(65, 10)));
    assert_eq!(
        lender.approve_effect(id, &seen),
        Err(ActionError::EffectChanged(id))
    );
    assert_eq!(lender.approve_as_shown(id), [(Freeze, Measure::None, 2)]);
    assert_eq!(
        [1, 2, 3].map(|it| lender.links_of(it)),
        [vec![id], vec![id], vec![]]
    );
}

#[test]
fn the_withdrawal_of_a_flag_that_was_renewed_says_that_it_does_nothing() {
    let mut lender = office(None);
    let flag = lender.report(overdue(65, 10)).ids[0];
    let id = lender
        .waits(lender.by_li(withdraw(flag)))
        .expect("it waits");
    assert!(!lender.effect_of(approval(id)).people.no_effect);
    lender.report(overdue(95, 40));
    let effect = lender.effect_of(approval(id));
    assert!(
        effect.people.no_effect && effect.warnings.len() == 1,
        "{effect:?}"
    );
}

#[test]
fn a_report_that_the_backend_has_also_sent_says_that_it_does_nothing() {
    let mut lender = office(None);
    let id = lender
        .waits(by_li(Write::Loans(batch(vec![overdue(65, 10)]))))
        .expect("it waits");
    lender.report(overdue(65, 10));
    assert!(lender.effect_of(approval(id)).people.no_effect);
}

#[test]
fn registrations_count_the_same_in_one_batch_as_in_two() {
    let mut lender = office(None);
    lender.report(overdue(65, 10));
    let accounts = ["C-1", "C-2"].map(|it| customer(it, "", &[(IdNumber, 1)]));
    let mut effect =
        |batch: &[CustomerDraft]| lender.effect_of(by_li(register(batch.to_vec()))).people;
    let apart: EffectRow = accounts
        .chunks(1)
        .flat_map(|it| effect(it).measures)
        .collect();
    assert_eq!(moves(&effect(&accounts)), moves(&apart));
}

#[test]
fn a_correction_at_the_end_of_a_record_interrupts_no_measure() {
    let mut lender = office(None);
    lender.submit(batch(
        (2..=200)
            .map(|person| of(person, overdue(95, 19)))
            .collect(),
    ));
    lender.settle();
    // One new loan puts a withdrawal in the record's last place.
    let correction = |person| LoanReport {
        correction: person > 1,
        ..of(person, overdue(65, 19))
    };
    let corrections = batch((1..=200).map(correction).collect());
    assert_eq!(lender.effect_of(corrections.clone().into()).warnings, []);
    let outcomes = lender.submit(corrections);
    assert_eq!([0, 1].map(|it| outcomes[it].ids.len()), [1, 2]);
    lender.step(vec![Input::Tick]);
    assert!((2..=200).all(|person| lender.applied_to(person) == Freeze));
}
