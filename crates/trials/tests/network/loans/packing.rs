//! Packing a loan's states changes no result.

use interlock_engine::ledger::rows::{LoanRow, PackedLoanRow, StoredRow as _};
use interlock_engine::ledger::{Column, Draft, LOANS, Ledger as _};
use interlock_engine::replica::{Input, LoanBatch, LoanReport};
use interlock_record::{IdType, Outcome};
use interlock_trials::dice::Dice;
use interlock_types::loans::LoanStatus::{Current, ReportedInError, Settled, Sold};

use crate::network::loans::renewals::every;
use crate::network::support::lender::{Lender, batch, day, named, overdue, report, with_activity};

impl Lender {
    /// The number of entries in the stored history of the only loan.
    fn stored_entries(&self) -> usize {
        let rows = self
            .lone
            .ledger
            .prefix(Column::Retention, LOANS)
            .expect("memory");
        PackedLoanRow::decode(&rows[0].1)
            .expect("it is a loan")
            .0
            .history
            .len()
    }

    fn unpack_rows(&mut self) {
        let mut draft = Draft::new(&self.lone.ledger);
        for (key, value) in self
            .lone
            .ledger
            .prefix(Column::Retention, LOANS)
            .expect("memory")
        {
            draft.put(key, &LoanRow::decode(&value).expect("it is a loan"));
        }
        let changes = draft.into_changes();
        self.lone.ledger.take(changes);
    }
}

/// Tonight's report: usually last night's, a day older.
fn next_report(last: &LoanReport, today: i64, dice: &mut Dice) -> LoanReport {
    let mut next = match dice.below(70) {
        0 | 1 => report(Current, today),
        2 => report([Sold, Settled][usize::from(dice.below(2) == 0)], today),
        3..7 => overdue(
            [1, 25, 55, 85][usize::try_from(dice.below(4)).expect("small")],
            today,
        ),
        7 => named(
            &[(IdType::IdNumber, 1), (IdType::Passport, 2)],
            last.clone(),
        ),
        8 => with_activity(last.clone()),
        _ => last.clone(),
    };
    let state = &mut next.state;
    state.as_of =
        day(today).micros() + i64::try_from(dice.below(2) * dice.below(9_000_000)).expect("small");
    state.days_overdue += u32::from(state.days_overdue > 0);
    state.balance = Some(dice.below(3));
    next
}

#[test]
fn a_packed_row_gives_the_same_outcomes_and_states_as_a_plain_one() {
    let mut packed_nights = 0;
    for seed in 0..40 {
        let mut dice = Dice::new(seed);
        // Two seeds outlast the limit of 400 states and the retention.
        let limits = if seed == 1 {
            "retention = \"365d\"\nmin_keep = \"1d\""
        } else {
            ""
        };
        let quota = (seed % 4 == 3).then_some((4, "24h"));
        let settings = if seed % 3 == 2 { every(1) } else { every(6) };
        let mut lenders =
            [(); 2].map(|()| Lender::with(3, quota, limits).configured(settings.clone()));
        let (mut sent, mut imports) = (vec![overdue(80, 20)], Vec::new());
        for today in 21..if seed < 2 { 450 } else { 90 } {
            let tonight = next_report(&sent[sent.len() - 1], today, &mut dice);
            let earlier = usize::try_from(dice.below(sent.len() as u64)).expect("small");
            let (event, mut past) = (
                dice.below(if seed < 2 { 8 } else { 90 }),
                sent[earlier].clone(),
            );
            let event = if seed < 2 && event > 0 {
                u64::MAX
            } else {
                event
            };
            past.correction = (1..4).contains(&event);
            match event {
                1 | 2 => (past.state.status, past.state.days_overdue) = (Current.into(), 0),
                4 if seed % 3 == 0 => past.state.status = ReportedInError.into(),
                5 | 6 => past.state.as_of -= 1,
                _ => {}
            }
            let [packed, plain] = [0, 1].map(|index| {
                let lender = &mut lenders[index];
                let prepare = |it: &mut Lender| {
                    if index == 1 {
                        it.unpack_rows();
                    }
                };
                let (mut outcomes, flag) = (Vec::new(), lender.loan("L-1").and_then(|it| it.flag));
                lender.now = day(today);
                prepare(lender);
                lender.step(vec![Input::Tick]);
                prepare(lender);
                match (
                    event,
                    flag.filter(|_| !lender.flags(1).is_empty()),
                    imports.get(earlier).copied(),
                ) {
                    (0..7, ..) => {
                        outcomes = lender.submit(LoanBatch {
                            is_backfill: event == 6,
                            ..batch(vec![past.clone()])
                        });
                    }
                    (7, Some(flag), _) if seed % 5 == 0 => {
                        lender.dispute(flag, Some(Outcome::Upheld));
                    }
                    (_, _, Some(import)) if today == 70 => _ = lender.undo(import),
                    _ => {}
                }
                prepare(lender);
                if seed % 4 == 2 && today < 75 {
                    let import = lender.import(vec![tonight.clone()]);
                    imports.extend((index == 1).then_some(import));
                } else {
                    outcomes.push(lender.report(tonight.clone()));
                }
                (format!("{outcomes:?}"), lender.loan("L-1").map(|it| it.row))
            });
            assert_eq!(packed, plain, "seed {seed}, day {today}");
            packed_nights += u32::from(
                packed
                    .1
                    .is_some_and(|it| lenders[0].stored_entries() < it.history.len()),
            );
            sent.push(tonight);
        }
    }
    assert!(packed_nights > 3_000, "{packed_nights}");
}

#[test]
fn states_with_their_own_flags_are_packed_also_those_of_an_unpacked_row() {
    let mut lender = Lender::new(3).configured(every(1));
    for as_of in 1..20 {
        lender.report(overdue(95, as_of));
    }
    assert_eq!(lender.stored_entries(), 2);
    lender.unpack_rows();
    assert_eq!(lender.stored_entries(), 19);
    lender.report(overdue(95, 20));
    let states = lender.loan("L-1").map(|it| it.row.history.len());
    assert_eq!((lender.stored_entries(), states), (2, Some(20)));
}
