//! The shortcut for steady loans gives the same rows, outcomes and statements as the full plan.

use interlock_engine::ledger::rows::{
    CopyChanges, CopyKey, ErasedLoan, HeadRow, LoanRow, LostActivity, OutboxRow, PackedLoanRow,
    SteadyRow, StoredRow as _,
};
use interlock_engine::ledger::{Column, Draft, LOANS, Ledger as _, MetaKey};
use interlock_engine::local::{CounterUse, IdentifierTags, LocalSettings};
use interlock_engine::replica::{
    CounterEntry, Input, LoanReport, Replica, Seed, SigningPrecondition,
};
use interlock_record::{
    Dispute, DisputeGround, Erase, EraseGround, IdType, Outcome, Resolve, Severity, Span,
    Statement, StatementId,
};
use interlock_trials::consortium::{Consortium, member};
use interlock_trials::dice::Dice;
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus::{Current, Settled, Sold, WrittenOff};

use super::recalls::recall;
use super::renewals::every;
use crate::network::support::lender::{
    Lender, batch, case_flag, day, identifier, numbered, overdue, repaid, report, reported,
};
use crate::network::support::world::withdraw;

const NIGHTS: std::ops::Range<i64> = 21..130;

/// Something that happens between two nights.
#[derive(Debug, Clone, Copy)]
enum Event {
    Dispute(Option<DisputeGround>),
    Resolve(Outcome),
    Withdraw,
    Erase,
    Recall,
    FlagDirectly,
    CureDirectly,
    EraseEntry,
    Undo,
    Restart(u16),
    NewPepper,
    NewBands,
}

const EVENTS: [Event; 15] = [
    Event::Dispute(None),
    Event::Dispute(Some(DisputeGround::Repaid)),
    Event::Resolve(Outcome::Upheld),
    Event::Resolve(Outcome::Rejected),
    Event::Withdraw,
    Event::Erase,
    Event::Recall,
    Event::FlagDirectly,
    Event::CureDirectly,
    Event::EraseEntry,
    Event::Undo,
    Event::Restart(3),
    Event::Restart(14),
    Event::NewPepper,
    Event::NewBands,
];

/// A lender, and what the events refer to.
struct Member {
    lender: Lender,
    counter_use: CounterUse,
    flag: Option<StatementId>,
    import: Option<u64>,
}

impl Member {
    fn new(seed: u64) -> Self {
        let quota = (seed % 7 == 3).then_some((2, "24h"));
        let mut this = Self {
            lender: Lender::with(3, quota, "min_keep = \"1ms\""),
            counter_use: if seed.is_multiple_of(2) {
                CounterUse::Permanent
            } else {
                CounterUse::default()
            },
            flag: None,
            import: None,
        };
        this.restart(9);
        // A counter that keeps copies lets the node leave out repeated reports.
        let progress = (CopyKey::Progress.prefix().to_vec(), Some(Vec::new()));
        this.change_copies(CopyChanges {
            rows: [progress].into(),
            ..CopyChanges::default()
        });
        this
    }

    fn restart(&mut self, renew_every_days: u16) {
        let settings = LocalSettings {
            loans: every(renew_every_days),
            counter_use: self.counter_use,
            ..LocalSettings::default()
        };
        let lone = &mut self.lender.lone;
        let start = SigningPrecondition::Careful { last_signed: None };
        let replica = Replica::open(&lone.ledger, lone.consortium.opening(lone.feed, start));
        let replica = replica.and_then(|it| it.with_settings(&lone.ledger, settings));
        lone.replica = replica.expect("it opens").without_clock_check();
        lone.replica.set_seed(Seed::new([5; 32]));
        lone.answered();
    }

    fn change_copies(&mut self, changes: CopyChanges) {
        self.lender.step(vec![Input::CounterCopies(changes)]);
    }

    /// The statement may be refused, which must happen to both members alike.
    fn publish(&mut self, statement: Option<Statement>) {
        let request = statement.map(|it| self.lender.request(1, it));
        self.lender.step(request.into_iter().collect());
    }

    fn amend(&mut self, edit: impl FnOnce(String) -> String) {
        let newest = self.lender.lone.replica.charters().newest();
        let from = self.lender.now.plus(Span::from_days(2));
        let charters = vec![Consortium::amendment(
            newest,
            from,
            edit,
            &[member(0), member(1)],
        )];
        let from = member(1);
        self.lender.step(vec![Input::Charters { from, charters }]);
    }

    fn apply(&mut self, event: Event) {
        let flag = self.flag;
        let now = self.lender.now;
        match event {
            Event::Dispute(ground) => {
                self.publish(flag.map(|flag| Statement::Dispute(Dispute { flag, ground })));
            }
            Event::Resolve(outcome) => {
                self.publish(flag.map(|flag| Statement::Resolve(Resolve { flag, outcome })));
            }
            Event::Withdraw => self.publish(flag.map(withdraw)),
            Event::Erase => {
                let ground = EraseGround::Law;
                self.publish(flag.map(|statement| Statement::Erase(Erase { statement, ground })));
            }
            Event::Recall => {
                let from = Some(now.minus(Span::from_days(20)));
                let to = Some(now);
                let recall = interlock_record::Recall {
                    from,
                    to,
                    ..recall()
                };
                self.publish(Some(Statement::Recall(recall)));
            }
            Event::FlagDirectly => self.publish(Some(case_flag(1, "L-1", Severity::High, now))),
            Event::CureDirectly => self.publish(Some(repaid(1, "L-1"))),
            Event::EraseEntry => self.change_copies(CopyChanges {
                erased_loans: vec![ErasedLoan {
                    number: "L-1".to_owned(),
                    tag: subject(1),
                    at: now.micros(),
                    updates: Vec::new(),
                }],
                ..CopyChanges::default()
            }),
            Event::Undo => _ = self.import.take().map(|id| self.lender.undo(id)),
            Event::Restart(days) => self.restart(days),
            Event::NewPepper => {
                let check = self.lender.lone.replica.charters().newest().pepper_check;
                self.amend(|text| {
                    text.replace("pepper_epoch = 1", "pepper_epoch = 2")
                        .replace(&check.to_string(), &"ab".repeat(32))
                });
            }
            Event::NewBands => self.amend(|text| {
                let bands = "days = { LOW = 10, MEDIUM = 20, HIGH = 70, CRITICAL = 100 }";
                text.replace(&format!("{bands}\n"), "")
                    .replace("max_life = ", &format!("{bands}\nmax_life = "))
            }),
        }
    }

    /// Sends the night's reports, and describes the outcomes.
    fn send(&mut self, reports: Vec<LoanReport>, source: Source) -> String {
        let outcomes = match source {
            Source::Backend => {
                let step = self.lender.step(vec![Input::write(1, batch(reports))]);
                format!("{:?}", reported(step))
            }
            Source::Import => {
                let previewed = self.lender.previewed(batch(reports.clone()).into());
                self.import = Some(self.lender.import(reports));
                format!("{:?} {:?}", previewed.result, previewed.effect)
            }
        };
        self.flag = self.lender.loan("L-1").and_then(|it| it.flag).or(self.flag);

        let outbox = OutboxRow::read(&self.lender.lone.ledger).expect("memory");
        self.lender.step(vec![Input::SentToCounter(outbox.last)]);
        outcomes
    }

    fn loan_rows(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        let ledger = &self.lender.lone.ledger;
        ledger.prefix(Column::Retention, LOANS).expect("memory")
    }

    fn change_steadiness(&mut self, change: impl Fn(SteadyRow) -> Option<SteadyRow>) {
        let mut draft = Draft::new(&self.lender.lone.ledger);
        for (key, value) in self.loan_rows() {
            let PackedLoanRow(mut row) = PackedLoanRow::decode(&value).expect("it is a loan");
            row.steady = row.steady.and_then(&change);
            draft.put(key, &row);
        }
        let changes = draft.into_changes();
        self.lender.lone.ledger.take(changes);
    }

    /// Returns whether the report, and its preview if it has one, took the shortcut.
    fn report_arrears(&mut self, today: i64, source: Source) -> bool {
        // The full plan would replace this id with that of the real flag.
        let marker = StatementId([9; 32]);
        self.change_steadiness(|steady| {
            Some(SteadyRow {
                standing_flag: marker.0.to_vec(),
                ..steady
            })
        });
        self.lender.now = day(today);
        let outcomes = self.send(vec![overdue(70, today)], source);
        let steady = self.state().0.remove(0).steady;
        outcomes.contains(&format!("{marker:?}"))
            && steady.is_some_and(|it| it.standing_flag == marker.0)
    }

    /// The loans, the signed records and the outbox.
    fn state(&self) -> (Vec<LoanRow>, impl PartialEq + std::fmt::Debug + use<>) {
        let ledger = &self.lender.lone.ledger;
        let rows = self.loan_rows().into_iter();
        let loans = rows.map(|(_, value)| LoanRow::decode(&value).expect("it is a loan"));
        let records = ledger.prefix(Column::Log, &[]).expect("memory");
        let outbox = OutboxRow::read(ledger).expect("memory");
        (loans.collect(), (records, outbox))
    }
}

#[derive(Clone, Copy)]
enum Source {
    Backend,
    Import,
}

fn pick<T: Copy>(dice: &mut Dice, all: &[T]) -> T {
    all[usize::try_from(dice.below(all.len() as u64)).expect("it is small")]
}

/// Tonight's report: usually last night's, a day later.
fn next_report(last: &LoanReport, today: i64, dice: &mut Dice) -> LoanReport {
    let mut next = last.clone();
    next.new_facts = false;
    next.correction = false;
    if let CounterEntry::Lost(_) = next.entry {
        next.entry = CounterEntry::Ended;
    }
    let state = &mut next.state;
    match dice.below(170) {
        0..3 => (state.status, state.days_overdue) = (Current.into(), 0),
        3 => (state.status, state.days_overdue) = (pick(dice, &[Sold, Settled]).into(), 0),
        4 => state.status = WrittenOff.into(),
        5..9 => {
            let late = overdue(pick(dice, &[1, 25, 55, 85, 120]), today).state;
            (state.status, state.days_overdue) = (late.status, late.days_overdue);
        }
        9 => state.applied_measure -= state.applied_measure.min(1),
        10 => state.rule_version = Some(today.to_string()),
        11 => state.notice = Some(today.to_string()),
        12 => state.granted_at = state.granted_at.xor(next.granted_at),
        13 => next.granted_at = Some(day(today - 9).micros()),
        14 => next.application = Some(dice.below(2)),
        15 => next.borrower.push(identifier(IdType::Passport, &[2])),
        16 => next.borrower.push(identifier(IdType::Phone, &[3])),
        17 => next.borrower.truncate(1),
        18 => next.new_facts = true,
        19 => next.correction = true,
        20 => {
            next.entry = CounterEntry::Lost(LostActivity {
                closed_at: day(today - 1).micros(),
                ..LostActivity::default()
            });
        }
        21 => state.days_overdue += 5 * u32::from(state.days_overdue > 0),
        22 => next.keep_private = !next.keep_private,
        23 | 24 => {
            use CounterEntry::{Ended, Running, Unknown};
            next.entry = pick(dice, &[Unknown, Running, Ended]);
        }
        25 | 26 => state.applied_measure = pick(dice, &[1, 2, 5, 6]),
        _ => {}
    }
    next.keep_private &= next.state.granted_at.is_none();
    next.borrower.sort_by_key(IdentifierTags::rank);
    next.borrower.dedup();

    let state = &mut next.state;
    let early_by = i64::try_from(dice.below(3) * 3_000_000_000).expect("it is small");
    state.as_of = day(today).micros() - early_by;
    state.days_overdue += u32::from(state.days_overdue > 0);
    state.balance = Some(dice.below(3));
    next
}

#[test]
fn the_shortcut_changes_no_row_outcome_or_statement() {
    let mut steady_nights = 0;
    for seed in 0..60 {
        let mut dice = Dice::new(seed);
        let mut members = [(); 2].map(|()| Member::new(seed));
        // Two loans of one borrower. Some are so old that their activity ends meanwhile.
        let granted_at = day(pick(&mut dice, &[10, 10, 10, -1_200, -1_040])).micros();
        let mut book = [overdue(80, 20), numbered("L-2", report(Current, 20))].map(|mut it| {
            it.granted_at = Some(granted_at);
            it.state.granted_at = (seed % 8 < 6).then_some(granted_at);
            it.keep_private = it.state.granted_at.is_none();
            it
        });
        let mut source = pick(&mut dice, &[Source::Backend, Source::Import]);

        for today in NIGHTS {
            let event = dice.permille(60).then(|| pick(&mut dice, &EVENTS));
            if dice.permille(100) {
                source = pick(&mut dice, &[Source::Backend, Source::Import]);
            }
            let charters = members[0].lender.lone.replica.charters();
            let is_rotated = charters.at(day(today)).pepper_epoch == 2;
            for report in &mut book {
                *report = next_report(report, today, &mut dice);
                if is_rotated {
                    report.borrower[0] = identifier(IdType::IdNumber, &[1, 4]);
                    report.epochs = vec![1, 2];
                }
            }

            let [short, full] = [0, 1].map(|index| {
                let member = &mut members[index];
                member.lender.now = day(today).minus(Span::from_secs(4_000));
                member.lender.step(vec![Input::Tick]);
                if let Some(event) = event {
                    member.apply(event);
                }
                member.lender.now = day(today);
                member.lender.step(vec![Input::Tick]);
                if index == 1 {
                    member.change_steadiness(|_| None);
                }
                (member.send(book.to_vec(), source), member.state())
            });
            // Only the shortcut finds a loan in arrears routine.
            let outcomes = |text: &str| text.replace("is_routine: true", "is_routine: false");
            assert_eq!(
                outcomes(&short.0),
                outcomes(&full.0),
                "seed {seed}, day {today}, {event:?}"
            );
            assert_eq!(short.1, full.1, "seed {seed}, day {today}, {event:?}");
            steady_nights += short.1.0.iter().filter(|it| it.steady.is_some()).count();
        }
    }
    assert!(steady_nights > 5_000, "{steady_nights}");
}

#[test]
fn backends_imports_and_previews_take_the_shortcut_after_each_other() {
    use Source::{Backend, Import};

    let mut member = Member::new(0);
    let nights = NIGHTS.zip([Import, Import, Import, Backend, Backend, Import]);
    let shortcuts = nights.map(|(today, source)| member.report_arrears(today, source));
    assert!(shortcuts.eq([false, false, true, true, true, true]));
}

#[test]
fn a_restore_or_a_void_feed_makes_the_next_report_take_the_full_path() {
    let restore: fn(&mut Draft<'_>) = |draft| {
        // Any other bytes serve as a new id.
        draft.put_subject(Column::Meta, MetaKey::StoreId.bytes(), subject(7));
    };
    let void: fn(&mut Draft<'_>) = |draft| {
        let (key, head) = draft.prefix(Column::Heads, &[]).expect("memory").remove(0);
        let mut head = HeadRow::decode(&head).expect("it is a head");
        head.void_from = Some(1_000);
        draft.put(key, &head);
    };
    for change in [restore, void] {
        let mut member = Member::new(0);
        for today in 21..24 {
            member.report_arrears(today, Source::Backend);
        }
        let mut draft = Draft::new(&member.lender.lone.ledger);
        change(&mut draft);
        let changes = draft.into_changes();
        member.lender.lone.ledger.take(changes);

        assert!(!member.report_arrears(24, Source::Backend));
        assert!(member.report_arrears(25, Source::Backend));
    }
}
