//! The journal entries, timers and case numbers of a batch share rows. A ledger may also have one row for each.

use interlock_engine::ledger::rows::StoredRow;
use interlock_engine::ledger::{
    Column, Draft, Ledger as _, LedgerError, MetaKey, number_key, number_of_key, timer_due,
    timer_key, timer_subjects,
};
use interlock_engine::replica::{
    BatchLimits, EntryFilter, JournalEvent, OBSERVED_WHEN_SIGNED, journal_row, own_case_number,
    read_journal,
};
use interlock_record::{Flag, StatementId};
use interlock_trials::checks::{decision, journal, records};
use interlock_trials::random_statements::subject;

use crate::network::storage::cost::{flags, lone, publish};
use crate::network::support::world::{Lone, at, flag_of, withdraw};
use crate::network::writes::publication::done;

/// More than fit into one row of either kind.
const FLAGS: u8 = 150;

fn flagged() -> (Lone, Vec<StatementId>) {
    let mut lone = lone();
    let ids = done(&lone.step(at(0), vec![publish(flags(FLAGS))]), 1)
        .statements
        .clone();
    (lone, ids)
}

/// The row with a ledger's format.
struct Format(u32);

impl StoredRow for Format {
    const COLUMN: Column = Column::Meta;

    fn encode(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }

    fn decode(_: &[u8]) -> Result<Self, LedgerError> {
        unreachable!("it is only written")
    }
}

fn rows(lone: &Lone, column: Column) -> usize {
    lone.ledger.all(column).expect("memory").len()
}

fn in_force(lone: &Lone) -> usize {
    let applied = |number| {
        decision(&lone.ledger, subject(number))
            .expect("a decision")
            .applied
    };
    (0..FLAGS).filter(|number| applied(*number) > 0).count()
}

/// Gives each batched journal entry and each timer a row of its own, and restarts.
fn split_batches(lone: &mut Lone) {
    let mut draft = Draft::new(&lone.ledger);
    let mut first = 1;
    for (key, _) in lone.ledger.all(Column::Journal).expect("memory") {
        let last = number_of_key(&key).expect("a number");
        for number in first..=last {
            // The entries of a record's statements share a row in every ledger.
            let entry = journal_row(&lone.ledger, number).expect("memory");
            if let Some(entry) = entry {
                draft.put(number_key(number), &entry);
            }
        }
        first = last + 1;
    }

    for (key, value) in lone.ledger.all(Column::Timers).expect("memory") {
        let due = timer_due(&key).expect("a time");
        draft.remove(Column::Timers, &key);
        for subject in timer_subjects(&key, &value) {
            draft.put_key(Column::Timers, timer_key(due, subject));
        }
    }
    let changes = draft.into_changes();
    lone.ledger.commit(&changes);
    lone.reopen();
}

#[test]
fn the_first_step_sets_the_bits_of_all_row_forms_and_keeps_the_others() {
    let format = |lone: &Lone| {
        let bytes = lone.ledger.get(Column::Meta, MetaKey::Format.bytes());
        let bytes = bytes.expect("memory").expect("the format is set");
        u32::from_be_bytes(bytes.try_into().expect("four bytes"))
    };
    let mut lone = lone();
    assert_eq!(format(&lone), 3_473);

    // Loans, a replicated store and compact rows; then every bit.
    for (stored, expected) in [(2 + 32 + 64 + 256, 3_473 + 32 + 64), (4_097, 4_097)] {
        let mut draft = Draft::new(&lone.ledger);
        draft.put(MetaKey::Format.bytes(), &Format(stored));
        let changes = draft.into_changes();
        lone.ledger.commit(&changes);
        lone.reopen();
        assert_eq!(format(&lone), expected);
    }
}

#[test]
fn any_page_or_entry_of_the_journal_reads_as_in_plain_rows() {
    let [mut plain, batched] = [(); 2].map(|()| {
        let (mut lone, _) = flagged();
        lone.tick(at(5_000));
        lone
    });
    split_batches(&mut plain);
    assert!(20 * rows(&batched, Column::Journal) < rows(&plain, Column::Journal));
    let all = journal(&plain.ledger);
    for from in 0..=all.len() as u64 + 1 {
        let row = |lone: &Lone| journal_row(&lone.ledger, from).expect("memory");
        assert_eq!(row(&batched), row(&plain), "entry {from}");
        for most in [1, 31, 33] {
            let page = read_journal(&batched.ledger, from, most, EntryFilter::All).expect("memory");
            let expected = all.iter().filter(|entry| entry.number >= from).take(most);
            assert!(page.entries.iter().eq(expected), "{most} from {from}");
            assert_eq!(
                page.through,
                page.entries.last().map_or(0, |entry| entry.number)
            );
            let page = read_journal(&batched.ledger, from, most, EntryFilter::Changes);
            let page = page.expect("memory");
            let covered = all
                .iter()
                .filter(|it| (from..=page.through).contains(&it.number));
            let changes = covered.filter(|it| !matches!(it.event, JournalEvent::Statement { .. }));
            assert!(
                page.entries.iter().eq(changes),
                "{most} changes from {from}"
            );
            assert_eq!(page.through == 0, from > all.len() as u64);
        }
    }
}

#[test]
fn a_flag_that_is_withdrawn_during_its_notice_leaves_the_other_timers_of_its_batch() {
    let [plain, batched] = [true, false].map(|is_split| {
        let (mut lone, ids) = flagged();
        if is_split {
            split_batches(&mut lone);
        }
        let timers = rows(&lone, Column::Timers);
        lone.step(
            at(1),
            vec![publish(ids.into_iter().step_by(2).map(withdraw).collect())],
        );
        lone.reopen();
        lone.tick(at(5_001));
        assert_eq!(in_force(&lone), usize::from(FLAGS / 2));
        (
            timers,
            journal(&lone.ledger),
            lone.ledger.all(Column::Timers).expect("memory"),
        )
    });
    assert_eq!((plain.0, batched.0), (FLAGS.into(), 3));
    assert_eq!((plain.1, plain.2), (batched.1, batched.2));
}

#[test]
fn a_step_fires_no_more_batches_than_its_limit_needs() {
    let (mut lone, _) = flagged();
    lone.replica = lone.replica.with_limits(BatchLimits {
        step_timers: 10,
        ..BatchLimits::DEFAULT
    });
    let after_ticks = [(); 3].map(|()| {
        lone.tick(at(5_000));
        in_force(&lone)
    });
    assert!(
        after_ticks[0] <= 64 && after_ticks[1] <= 128,
        "{after_ticks:?}"
    );
    assert_eq!(after_ticks[2], usize::from(FLAGS));
}

#[test]
fn case_numbers_need_no_local_row_and_are_found_through_any_flag_of_the_case() {
    let (mut lone, ids) = flagged();
    assert_eq!(rows(&lone, Column::Local), 0);
    let number = |lone: &Lone, id| own_case_number(&lone.ledger, id).expect("memory");
    assert!(
        (0..)
            .zip(&ids)
            .all(|(index, id)| number(&lone, *id) == Some(format!("L-{index}")))
    );

    // A flag that names its case by the digest has no number of its own.
    let record = records(&lone.ledger).pop().expect("a record");
    let signed = record
        .statements(interlock_record::NEWEST_RULES)
        .find(|it| it.1 == ids[7]);
    let Some((_, _, Ok(interlock_record::Statement::Flag(signed)))) = signed else {
        panic!("the record has the flag");
    };
    let change = |it: &mut Flag| (it.case_ref, it.confidence) = (signed.case_ref, 99);
    let step = lone.step(
        at(10),
        vec![publish(vec![flag_of(change, 7, OBSERVED_WHEN_SIGNED)])],
    );
    let renewed = done(&step, 1).statements[0];
    assert_ne!(renewed, ids[7]);
    assert_eq!(number(&lone, renewed).as_deref(), Some("L-7"));
}
