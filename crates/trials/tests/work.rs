//! The engine's work per item in a batch, until its measure is in force. Counts are the same on every
//! machine, so these limits keep each gain. `--nocapture` prints them.

use std::cell::Cell;

use interlock_engine::ledger::rows::{CheckRow, LoanRow};
use interlock_engine::ledger::{Column, Ledger, LedgerError, MemoryLedger, Row, loan_key, row};
use interlock_engine::local::{Actor, CounterUse, IdentifierTags, LocalSettings, RegistrationKind};
use interlock_engine::replica::{
    BatchLimits, CounterEntry, CustomerDraft, CustomerIdentifier, CustomersChange, Input,
    LoanBatch, LoanReport, OBSERVED_WHEN_SIGNED, Replica, SaltedDraft, Seed, SigningPrecondition,
};
use interlock_record::{Flag, IdType, Measure, Reason, Span, Statement, SubjectTag, Time};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::network::START_MICROS;
use interlock_trials::random_statements::hard_flag;
use interlock_trials::raw_signer::RawSigner;
use interlock_types::loans::{LoanState, LoanStatus};
use sha2::{Digest as _, Sha256};

const ITEMS: usize = 1_000;
const POLICY: &str = r#"
[policy]
version = 3
notice_delay = "5s"
[policy.reason.OVERDUE]
points = { LOW = 5, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
decay = [{ after = "90d", percent = 50 }]
[[policy.measure.REVIEW.rule]]
points = 40
"#;

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
struct Work {
    /// Keys that are asked for, and rows that ranges return.
    reads: usize,
    writes: usize,
    /// The writes that store a decision.
    decisions: usize,
    allocations: usize,
}

#[derive(Default)]
struct CountingLedger {
    rows: MemoryLedger,
    reads: Cell<usize>,
}

impl Ledger for CountingLedger {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        self.reads.update(|reads| reads + 1);
        self.rows.get(column, key)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        let rows = self.rows.range(column, from, to, most)?;
        self.reads.update(|reads| reads + rows.len().max(1));
        Ok(rows)
    }
}

fn consortium() -> Consortium {
    Consortium::new(&Shape {
        members: 2,
        policy: POLICY,
        ..Shape::default()
    })
}

fn start() -> Time {
    Time::from_micros(START_MICROS).expect("a valid time")
}

fn tag(number: usize) -> SubjectTag {
    SubjectTag(Sha256::digest(number.to_be_bytes()).into())
}

fn borrower(number: usize) -> Vec<IdentifierTags> {
    vec![IdentifierTags::of_tag(tag(number), Some(IdType::IdNumber))]
}

fn flag(number: usize, observed_at: Time) -> Statement {
    let case_ref = Some(format!("L-{number}"));
    Statement::Flag(Flag {
        case_ref,
        reason: Reason::Overdue,
        ..hard_flag(tag(number), observed_at)
    })
}

/// Applies a batch, and fires each of the next minute's timers when it is due.
#[track_caller]
fn assert_work(batch: Input, expected: Work) {
    assert_work_after(Vec::new(), (batch, ITEMS), expected);
}

/// The same for a batch of this many items, after one earlier batch on each of the preceding days.
#[track_caller]
fn assert_work_after(earlier: Vec<Input>, (batch, items): (Input, usize), expected: Work) {
    let (mut ledger, mut total) = (CountingLedger::default(), Work::default());
    let forced = SigningPrecondition::Forced {
        reason: "a test".to_owned(),
        last_signed: None,
    };
    let replica =
        Replica::open(&ledger, consortium().opening(feed(0, 1), forced)).expect("it opens");
    let mut replica = replica.without_clock_check();
    let mut today = start();
    for input in earlier {
        let step = replica
            .step(&ledger, today, vec![input])
            .expect("memory does not fail");
        ledger.rows.commit(&step.changes);
        today = today.plus(Span::from_days(1));
    }
    let mut next = Some((today, batch));
    // Otherwise retention would sweep the new rows.
    for _ in 0..3 {
        let step = replica
            .step(&ledger, today, vec![Input::Tick])
            .expect("memory does not fail");
        ledger.rows.commit(&step.changes);
    }
    ledger.reads.set(0);
    while let Some((now, input)) = next {
        let mut step = None;
        let allocated =
            allocation_counter::measure(|| step = replica.step(&ledger, now, vec![input]).ok());
        let changes = step.expect("memory does not fail").changes;
        total.allocations += usize::try_from(allocated.count_total).expect("it fits");
        total.writes += changes.iter().count();
        total.decisions += changes.all(Column::Decisions).count();
        ledger.rows.commit(&changes);
        let due = replica.next_due(&ledger).expect("memory does not fail");
        next = due
            .filter(|due| due.since(today) < Span::from_secs(60))
            .map(|due| (due, Input::Tick));
    }
    let [reads, writes, decisions, allocations] = [
        ledger.reads.get(),
        total.writes,
        total.decisions,
        total.allocations,
    ]
    .map(|it| (it + items / 2) / items);
    let work = Work {
        reads,
        writes,
        decisions,
        allocations,
    };
    println!("{work:?}");
    // A compiler may save some allocations.
    assert_eq!(
        Work {
            allocations: allocations.max(expected.allocations),
            ..work
        },
        expected
    );
}

#[test]
fn a_flag() {
    let draft = |number| SaltedDraft {
        borrower: borrower(number),
        seed: Some(Seed::new([1; 32])),
        ..SaltedDraft::new(
            (number as u128).to_be_bytes(),
            flag(number, OBSERVED_WHEN_SIGNED),
        )
    };
    let batch = Input::publish(1, (0..ITEMS).map(draft).collect(), None);
    assert_work(
        batch,
        Work {
            reads: 8,
            writes: 5,
            decisions: 2,
            allocations: 119,
        },
    );
}

#[test]
fn another_members_flag() {
    let (mut signer, time) = (
        RawSigner::new(&consortium(), feed(1, 1)),
        start().minus(Span::from_secs(1)),
    );
    let flags: Vec<_> = (0..ITEMS).map(|number| flag(number, time)).collect();
    let records = flags
        .chunks(250)
        .map(|it| signer.sign(signer.earliest(time), it))
        .collect();
    let batch = Input::Records {
        from: feed(1, 1).member,
        records,
    };
    assert_work(
        batch,
        Work {
            reads: 7,
            writes: 5,
            decisions: 2,
            allocations: 92,
        },
    );
}

/// The reports on this many loans in one night.
fn reports(loans: usize, night: u16, status: LoanStatus) -> Input {
    Input::write(1, loan_batch(loans, night, status))
}

fn loan_batch(loans: usize, night: u16, status: LoanStatus) -> LoanBatch {
    let state = LoanState {
        as_of: start().plus(Span::from_days(night)).micros(),
        status: status.into(),
        days_overdue: if status.is_in_arrears() { 65 } else { 0 },
        applied_measure: Measure::Freeze.number().into(),
        ..LoanState::default()
    };
    let report = |number| LoanReport {
        loan: format!("L-{number}"),
        borrower: borrower(number),
        epochs: vec![1],
        state: state.clone(),
        correction: false,
        new_facts: false,
        keep_private: false,
        granted_at: None,
        application: None,
        entry: CounterEntry::Unknown,
        reinstated_at: None,
        placeholders: Vec::new(),
    };
    LoanBatch::new(
        (0..loans).map(report).collect(),
        Seed::new([1; 32]),
        Actor::node(),
    )
}

#[test]
fn an_unchanged_report_after_a_year() {
    for (status, reads, allocations) in [(LoanStatus::Current, 4, 35), (LoanStatus::Overdue, 4, 59)]
    {
        let year = (0..370).map(|night| reports(20, night, status)).collect();
        assert_work_after(
            year,
            (reports(20, 370, status), 20),
            Work {
                reads,
                writes: 1,
                decisions: 0,
                allocations,
            },
        );
    }
}

/// The night after their flags were signed, so each is planned in full.
#[test]
fn the_overdue_loans_of_one_borrower_share_its_evidence() {
    let night = |night| {
        let mut batch = loan_batch(300, night, LoanStatus::Overdue);
        for report in &mut batch.reports {
            report.borrower = borrower(0);
        }
        Input::write(1, batch)
    };
    assert_work_after(
        vec![night(0)],
        (night(1), 300),
        Work {
            reads: 2,
            writes: 1,
            decisions: 0,
            allocations: 145,
        },
    );
}

#[test]
fn an_overdue_loan() {
    assert_work(
        reports(ITEMS, 0, LoanStatus::Overdue),
        Work {
            reads: 9,
            writes: 6,
            decisions: 2,
            allocations: 206,
        },
    );
}

/// Registers customers with two identifiers each.
fn customers() -> Input {
    let customer = |number: usize| CustomerDraft {
        placeholders: Vec::new(),
        reference: format!("C-{number}"),
        group: String::new(),
        identifiers: [(IdType::IdNumber, number), (IdType::Phone, ITEMS + number)]
            .map(|(id_type, it)| CustomerIdentifier {
                id_type: Some(id_type),
                tags: vec![(1, tag(it))],
            })
            .into(),
        epoch: 1,
        peppers: Vec::new(),
    };
    let customers = (0..ITEMS).map(customer).collect();
    let change = CustomersChange::Add {
        customers,
        kind: RegistrationKind::Update,
        person: Actor::node(),
    };
    Input::write(1, change)
}

#[test]
fn a_customer_with_two_identifiers() {
    assert_work(
        customers(),
        Work {
            reads: 5,
            writes: 3,
            decisions: 0,
            allocations: 30,
        },
    );
}

#[test]
fn a_new_policy_only_passes_over_the_tags_of_customers_without_evidence() {
    let charter = Consortium::amendment(
        &consortium().charter,
        start().plus(Span::from_days(1)),
        |text| text.replace("points = 40", "points = 41"),
        &[member(0), member(1)],
    );
    let amendment = Input::ApplyCharter { ticket: 1, charter };
    assert_work_after(
        vec![customers()],
        (amendment, BatchLimits::DEFAULT.step_revisits),
        Work {
            reads: 1,
            writes: 0,
            decisions: 0,
            allocations: 30,
        },
    );
}

#[test]
fn the_daily_scan_searches_for_the_checks_of_new_loans_whose_borrowers_have_any() {
    let mut ledger = CountingLedger::default();
    let forced = SigningPrecondition::Forced {
        reason: "a test".to_owned(),
        last_signed: None,
    };
    let replica = Replica::open(&ledger, consortium().opening(feed(0, 1), forced));
    let mut replica = replica.expect("it opens").without_clock_check();
    let reads_per_loan = [0, 1, 2, 3].map(|night| {
        let mut count_reads = |input| {
            let step = replica.step(&ledger, start().plus(Span::from_days(night)), vec![input]);
            ledger
                .rows
                .commit(&step.expect("memory does not fail").changes);
            ledger.reads.take()
        };
        let reads: usize = (0..8).map(|_| count_reads(Input::Tick)).sum();
        count_reads(reports(ITEMS, night, LoanStatus::Current));
        if night == 1 {
            let check = |number| CheckRow {
                subject: tag(number).0.to_vec(),
                expires_at: start().plus(Span::from_days(90)).micros(),
                ..CheckRow::default()
            };
            count_reads(Input::Checks((0..ITEMS).map(check).collect()));
        }
        reads / ITEMS
    });
    // From the third night on, the checks' own scan reads one row per loan too.
    assert_eq!(reads_per_loan, [0, 1, 3, 2]);
}

#[test]
fn the_hourly_pass_reads_only_the_loans_in_default() {
    let mut ledger = CountingLedger::default();
    let forced = SigningPrecondition::Forced {
        reason: "a test".to_owned(),
        last_signed: None,
    };
    let replica = Replica::open(&ledger, consortium().opening(feed(0, 1), forced));
    let settings = LocalSettings {
        counter_use: CounterUse::Permanent,
        ..LocalSettings::default()
    };
    let replica = replica.expect("it opens").with_settings(&ledger, settings);
    let mut replica = replica.expect("it opens").without_clock_check();
    // Returns the reads, and whether the first loan counts as a default.
    let mut run = |after: Span, input: Input| {
        for input in [input, Input::Tick, Input::Tick, Input::Tick] {
            let step = replica.step(&ledger, start().plus(after), vec![input]);
            ledger
                .rows
                .commit(&step.expect("memory does not fail").changes);
        }
        let loan = row::<LoanRow>(&ledger.rows, &loan_key("L-0")).expect("memory does not fail");
        (
            ledger.reads.take(),
            loan.is_some_and(|it| it.counted().has_defaulted),
        )
    };
    // The pass over the whole book ends before the loans arrive.
    run(Span::ZERO, Input::Tick);
    let mut batch = loan_batch(ITEMS, 0, LoanStatus::Current);
    batch.reports[0].state.status = LoanStatus::Overdue.into();
    batch.reports[0].state.days_overdue = 100;
    batch.reports[0].state.granted_at = Some(start().minus(Span::from_days(130)).micros());
    run(Span::ZERO, Input::write(1, batch));

    let (reads, has_defaulted) = run(Span::from_secs(7_200), Input::Tick);
    assert!(has_defaulted);
    assert!(reads < ITEMS / 2, "{reads}");
    let (_, has_defaulted) = run(Span::from_days(181), Input::Tick);
    assert!(!has_defaulted);
}
