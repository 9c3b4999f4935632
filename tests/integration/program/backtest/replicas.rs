//! Gives the same random lists to the back-test and to a consortium of replicas, and compares the results.

use std::fmt::Write as _;
use std::fs;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::local::{Actor, IdentifierTags};
use interlock_engine::replica::{
    CounterEntry, Effect, Input, LoanBatch, LoanReport, Replica, Seed, SigningPrecondition,
    subject_evidence,
};
use interlock_record::{IdType, Measure, SignedRecord, Span, SubjectTag, Time, VerifiedRecord};
use interlock_rules::timeline::{Coverage, EvaluationContext, attributes, timeline};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::dice::Dice;
use interlock_types::loans::{LoanState, LoanStatus};

use super::{SAMPLES, backtest, column, directory};

const SEEDS: u64 = 6;
const PEOPLE: u64 = 16;
const LISTS: usize = 6;
/// Each lender's `min_overdue_amount`.
const MINIMUMS: [u64; 3] = [300, 300, 700];
/// The engine's amounts are in ten-thousandths.
const UNIT: u64 = 10_000;
const ID_TYPES: [IdType; 3] = [IdType::IdNumber, IdType::Passport, IdType::Phone];
const HEADER: &str =
    "loan,id_number,passport,phone,status,days_overdue,overdue_amount,balance,buyer\n";
const COMPARED: [&str; 6] = [
    "measure",
    "risk_points",
    "overdue_lenders",
    "days_since_overdue",
    "overdue_lenders_24m",
    "overdue_months_24m",
];

#[test]
fn the_backtest_agrees_with_replicas_on_random_lists() {
    let measures: Vec<_> = (0..SEEDS).flat_map(compare).collect();
    for measure in ["NONE", "REVIEW", "REDUCE_LIMIT", "LOCK"] {
        assert!(
            measures.iter().any(|it| it == measure),
            "the lists never lead to {measure}"
        );
    }
}

/// Returns the measures on which both agreed.
fn compare(seed: u64) -> Vec<String> {
    let (mut dice, mut replicas, directory) = (Dice::new(seed), Replicas::new(), directory(&[]));
    let write = |name: &str, text| fs::write(directory.path().join(name), text).expect("writable");
    let mut arguments = "--min-overdue-amount m2=700 --min-overdue-amount 300".to_owned();
    let (mut loans, mut expected) = ("subject,applied_at,amount,outcome\n".to_owned(), Vec::new());
    let mut now: Time = "2024-01-31T00:00:00Z".parse().expect("a time");
    for list in 0..LISTS {
        for (lender, minimum) in (0..).zip(MINIMUMS) {
            let (mut text, mut reports) = (HEADER.to_owned(), Vec::new());
            for loan in 0..PEOPLE * 3 / 2 {
                if dice.permille(700) {
                    let (row, mut report) = random_row(&mut dice, (lender, loan), now);
                    text.push_str(&row);
                    report.state = report.state.with_minimum(minimum * UNIT);
                    reports.push(report);
                }
            }
            replicas.report(lender, now, reports);
            let name = format!("m{lender}-{list}.csv");
            write(&name, text);
            arguments = format!("--evidence m{lender}@{now}={name} {arguments}");
        }
        // Flags decay in the longer gaps, and expire in the longest.
        let days = dice.weighted(&[(30, 6), (100, 1), (200, 1)]);
        let applied_at = now.plus(Span::from_days(dice.weighted(&[(1, 1), (days - 1, 1)])));
        for (text, tags) in (0..PEOPLE).flat_map(|it| ID_TYPES.map(|kind| identifier(it, kind))) {
            writeln!(loans, "{text},{applied_at},1,good").expect("a string");
            expected.push((text, applied_at, replicas.look_up(tags.current, applied_at)));
        }
        now = now.plus(Span::from_days(days));
    }
    write("loans.csv", loans);
    let done = backtest(
        &directory,
        &format!("{arguments} --applied-measure LOCK --rows rows.csv"),
    );
    assert_eq!(done.code, Some(0), "seed {seed}: {done:?}");
    let columns = COMPARED.map(|title| column(&directory, title));
    for (index, (subject, at, expected)) in expected.into_iter().enumerate() {
        let found = columns.each_ref().map(|it| it[index].clone());
        assert_eq!(
            found, expected,
            "seed {seed}, {subject} at {at}\n{}",
            done.stderr
        );
    }
    columns[0].clone()
}

/// One of a person's identifiers. Two people share each phone.
fn identifier(person: u64, id_type: IdType) -> (String, IdentifierTags) {
    let (text, tag) = match id_type {
        IdType::IdNumber => (format!("999999900101{:03}", person + 1), person),
        IdType::Passport => (format!("USA 5307218{person:02}"), PEOPLE + person),
        _ => (
            format!("139527418{:02}", person / 2),
            2 * PEOPLE + person / 2,
        ),
    };
    let tag = SubjectTag([tag.try_into().expect("there are few people"); 32]);
    (text, IdentifierTags::of_tag(tag, Some(id_type)))
}

/// A row of a list, and the report that says the same.
fn random_row(dice: &mut Dice, (lender, loan): (u32, u64), as_of: Time) -> (String, LoanReport) {
    let person = if dice.permille(50) {
        dice.below(PEOPLE)
    } else {
        loan % PEOPLE
    };
    // One bit for each of `ID_TYPES`.
    let given = dice.weighted(&[(0b001, 6), (0b101, 4), (0b011, 3), (0b010, 1), (0b100, 1)]);
    let (mut row, mut borrower) = (format!("L{loan},"), Vec::new());
    for (bit, id_type) in ID_TYPES.into_iter().enumerate() {
        if given & (1 << bit) != 0 {
            let (text, tags) = identifier(person, id_type);
            row.push_str(&text);
            borrower.push(tags);
        }
        row.push(',');
    }
    let (status, name) = dice.weighted(&[
        ((LoanStatus::Overdue, "OVERDUE"), 10),
        ((LoanStatus::Current, "CURRENT"), 5),
        ((LoanStatus::Sold, "SOLD"), 4),
        ((LoanStatus::WrittenOff, "WRITTEN_OFF"), 2),
        ((LoanStatus::Settled, "SETTLED"), 2),
        ((LoanStatus::ReportedInError, "REPORTED_IN_ERROR"), 1),
    ]);
    let mut state = LoanState {
        as_of: as_of.micros(),
        status: status.into(),
        ..LoanState::default()
    };
    if status.is_in_arrears() {
        state.applied_measure = Measure::Lock.number().into();
        state.days_overdue = dice.weighted(&[(5, 1), (35, 1), (65, 1), (95, 1)]);
        state.overdue_amount = dice.permille(800).then(|| (2 + dice.below(8)) * 100 * UNIT);
        state.balance = state.overdue_amount.map(|it| it * (1 + dice.below(2)));
    } else if status == LoanStatus::Sold {
        let other = format!("m{}", (lender + 1) % 3);
        let buyer = dice.weighted(&[(Some(&*other), 3), (Some("collector"), 1), (None, 1)]);
        state.buyer = buyer.map(str::to_owned);
    }
    let [overdue, balance] = [state.overdue_amount, state.balance]
        .map(|it| it.map_or_default(|it| (it / UNIT).to_string()));
    let (days, buyer) = (
        state.days_overdue,
        state.buyer.as_deref().unwrap_or_default(),
    );
    writeln!(row, "{name},{days},{overdue},{balance},{buyer}").expect("a string");
    let (loan, epochs) = (format!("L{loan}"), vec![1]);
    (
        row,
        LoanReport {
            loan,
            borrower,
            epochs,
            state,
            correction: false,
            new_facts: false,
            keep_private: false,
            granted_at: None,
            application: None,
            entry: CounterEntry::Unknown,
            reinstated_at: None,
            placeholders: Vec::new(),
        },
    )
}

/// Three members under the sample policy, each of which gets the others' records at once.
struct Replicas {
    all: Vec<(Replica, MemoryLedger)>,
    seed: Seed,
}

impl Replicas {
    fn new() -> Self {
        let policy = fs::read_to_string(format!("{SAMPLES}/policy.toml")).expect("the sample");
        let nested = policy
            .replace("\n[", "\n[policy.")
            .replace("[policy.[", "[[policy.");
        let policy = format!("[policy]\n{nested}");
        let consortium = Consortium::new(&Shape {
            members: 3,
            policy: &policy,
            ..Shape::default()
        });
        let open = |number| {
            let start = SigningPrecondition::Resumed { last_signed: None };
            let ledger = MemoryLedger::default();
            let replica = Replica::open(&ledger, consortium.opening(feed(number, 1), start));
            (replica.expect("a member").without_clock_check(), ledger)
        };
        Self {
            all: (0..3).map(open).collect(),
            seed: Seed::new([1; 32]),
        }
    }

    fn report(&mut self, lender: u32, now: Time, reports: Vec<LoanReport>) {
        let batch = LoanBatch::new(reports, self.seed.split(), Actor::node());
        for effect in self.step(lender, now, Input::write(1, batch)) {
            let Effect::Push(bytes) = effect else {
                continue;
            };
            let record = SignedRecord::decode(&bytes).and_then(VerifiedRecord::from_trusted_store);
            let record = record.expect("a replica has signed it");
            for other in (0..3).filter(|it| *it != lender) {
                let records = vec![record.clone()];
                self.step(
                    other,
                    now,
                    Input::Records {
                        from: member(lender),
                        records,
                    },
                );
            }
        }
    }

    fn step(&mut self, lender: u32, now: Time, input: Input) -> Vec<Effect> {
        let (replica, ledger) = &mut self.all[lender as usize];
        let step = replica
            .step(ledger, now, vec![input, Input::Tick])
            .expect("it is in memory");
        ledger.commit(&step.changes);
        step.effects
    }

    /// The values of [`COMPARED`] at the first member.
    fn look_up(&self, tag: SubjectTag, at: Time) -> [String; 6] {
        let (replica, ledger) = &self.all[0];
        let context = EvaluationContext::consortium(replica.charters());
        let known = subject_evidence(ledger, replica.charters(), tag).expect("it is in memory");
        let coverage = Coverage {
            flags: Time::MIN,
            activities: Time::MIN,
        };
        let found = attributes(&context, &[&known.evidence], coverage, at);
        let longest = found.overdue.last().expect("there are windows");
        [
            timeline(&context, &known.evidence)
                .announced(at)
                .to_string(),
            found.risk_points.to_string(),
            found.overdue_lenders.to_string(),
            found.days_since_overdue.map_or_default(|it| it.to_string()),
            longest.lenders.to_string(),
            longest.overdue_months.to_string(),
        ]
    }
}
