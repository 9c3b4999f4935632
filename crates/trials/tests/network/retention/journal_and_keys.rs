//! Retention of the journal and of idempotency keys.

use interlock_engine::ledger::{Column, LedgerError};
use interlock_engine::local::{ActionError, LocalSettings, ManualAction, RetentionSettings};
use interlock_engine::proof::{DecisionSelector, ExportError, export};
use interlock_engine::replica::{
    ActRequest, Effect, EntryFilter, IdempotencyKey, Input, JournalEvent, MAX_TRIMMED_PER_STEP,
    Repeated, Replica, SigningPrecondition, Step, journal_floor, read_journal,
    read_retained_journal,
};
use interlock_record::{Digest, Measure, Severity, Span, Statement, Time};
use interlock_trials::checks::{count, journal};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::random_statements::subject;

use crate::network::support::lender::{Lender, case_flag, day};
use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, flag_on, secs};
use crate::network::writes::manual_actions::person;
use crate::network::writes::publication::done;

/// Settings that keep the journal and idempotency keys for so many days.
pub(crate) fn keeping(days: u16) -> LocalSettings {
    let keep = Some(Span::from_days(days));
    let retention = RetentionSettings {
        journal: keep,
        idempotency_keys: keep,
    };
    LocalSettings {
        retention,
        ..LocalSettings::default()
    }
}

/// Opens the replica again with these settings.
pub(crate) fn restart(lone: &mut Lone, settings: LocalSettings) {
    let opening = lone.consortium.opening(
        lone.feed,
        SigningPrecondition::Careful { last_signed: None },
    );
    let replica = Replica::open(&lone.ledger, opening);
    lone.replica = replica
        .and_then(|it| it.with_settings(&lone.ledger, settings))
        .expect("opens");
    lone.answered();
}

/// Ticks until nothing is left to trim.
fn trim(lone: &mut Lone, now: Time) -> Vec<Step> {
    let mut steps = vec![lone.tick(now)];
    while lone.replica.is_trimming() {
        steps.push(lone.tick(now));
    }
    steps
}

fn replica(settings: LocalSettings) -> Lone {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    restart(&mut lone, settings);
    lone
}

/// Adds entries that no timer follows.
fn add_entries(lone: &mut Lone, now: Time, entries: usize) {
    let backup = || Input::BackedUp {
        backup: Digest([7; 32]),
        records: 0,
    };
    lone.step(now, std::iter::repeat_with(backup).take(entries).collect());
}

fn floor(lone: &Lone) -> u64 {
    journal_floor(&lone.ledger).expect("memory").through
}

fn purges(steps: &[Step]) -> usize {
    let effects = steps.iter().flat_map(|step| &step.effects);
    effects
        .filter(|effect| matches!(effect, Effect::Destroy(_)))
        .count()
}

fn publish(lone: &mut Lone, now: Time, key: &str, statement: Statement) -> Repeated {
    let request = Some(IdempotencyKey::new(key.to_owned(), Digest([1; 32])));
    let input = Input::publish(1, drafts(vec![statement]), request);
    done(&lone.step(now, vec![input]), 1).repeated
}

#[test]
fn without_a_setting_everything_is_kept() {
    let mut lone = replica(LocalSettings::default());
    publish(&mut lone, day(0), "key", flag(1, day(0)));
    trim(&mut lone, day(1));
    assert!(
        trim(&mut lone, day(10_000))
            .iter()
            .all(|step| step.changes.is_empty())
    );
    assert_eq!(floor(&lone), 0);
    assert_eq!(count(&lone.ledger, Column::Requests), 1);
}

#[test]
fn old_entries_go_in_bounded_steps_and_a_restart_resumes() {
    const OLD: usize = 3 * MAX_TRIMMED_PER_STEP + 5;
    let mut lone = replica(keeping(400));
    add_entries(&mut lone, day(0), OLD);
    add_entries(&mut lone, day(2), 3);
    trim(&mut lone, day(400));
    assert_eq!(floor(&lone), 0, "they are exactly 400 days old");

    let first = lone.tick(day(401));
    assert_eq!(
        first.changes.all(Column::Journal).count(),
        MAX_TRIMMED_PER_STEP
    );
    restart(&mut lone, keeping(400));
    lone.step(day(401), vec![Input::ConfirmClock]);
    let steps = trim(&mut lone, day(401));
    assert!(
        steps
            .iter()
            .all(|it| it.changes.all(Column::Journal).count() <= MAX_TRIMMED_PER_STEP)
    );
    assert_eq!(
        (floor(&lone), count(&lone.ledger, Column::Journal)),
        (OLD as u64, 3)
    );
    assert_eq!(purges(&steps), 1);
    let rest_of_day = trim(&mut lone, day(402).just_before());
    assert!(rest_of_day.iter().all(|step| step.changes.is_empty()));
}

#[test]
fn a_reader_below_the_floor_is_told_also_if_nothing_is_left() {
    let mut lone = replica(keeping(400));
    // One row covers these three statements.
    let flags = drafts((0..3).map(|number| flag_on(number, day(0))).collect());
    lone.step(day(0), vec![Input::publish(1, flags, None)]);
    trim(&mut lone, day(1));
    let old = lone.replica.counters().journal;
    add_entries(&mut lone, day(300), 2);
    for (now, through) in [(day(402), old), (day(701), old + 2)] {
        trim(&mut lone, now);
        for (from, filter) in [(1, EntryFilter::All), (through, EntryFilter::Changes)] {
            let refused = read_journal(&lone.ledger, from, 10, filter);
            assert!(
                matches!(refused, Err(LedgerError::JournalTrimmed { first }) if first == through + 1)
            );
        }
        let kept = read_journal(&lone.ledger, through + 1, 10, EntryFilter::All).expect("no gap");
        assert_eq!(kept.entries.len() as u64, old + 2 - through);
        assert_eq!(
            read_retained_journal(&lone.ledger, 1, 10, EntryFilter::All).ok(),
            Some(kept)
        );
    }
    restart(&mut lone, keeping(400));
    add_entries(&mut lone, day(702), 1);
    assert_eq!(
        lone.replica.counters().journal,
        old + 3,
        "numbers are never used again"
    );
}

#[test]
fn an_unconfirmed_clock_removes_nothing() {
    for is_restart in [false, true] {
        let mut lone = replica(keeping(400));
        publish(&mut lone, day(0), "key", flag(1, day(0)));
        trim(&mut lone, day(1));
        lone.now = day(900);
        if is_restart {
            restart(&mut lone, keeping(400));
        }
        trim(&mut lone, day(900));
        assert_eq!(
            (floor(&lone), count(&lone.ledger, Column::Requests)),
            (0, 1)
        );
        lone.step(day(900), vec![Input::ConfirmClock]);
        trim(&mut lone, day(900).plus(secs(6)));
        assert_eq!(
            [Column::Journal, Column::Requests].map(|it| count(&lone.ledger, it)),
            [0, 0]
        );
    }
}

#[test]
fn a_jump_at_a_start_is_noticed_although_the_journal_is_empty() {
    let mut lone = replica(keeping(400));
    add_entries(&mut lone, day(0), 1);
    trim(&mut lone, day(401));
    assert_eq!(count(&lone.ledger, Column::Journal), 0);
    lone.reopen_unasked(SigningPrecondition::Careful { last_signed: None });
    lone.now = day(5_000);
    lone.tick(day(5_000));
    assert!(lone.replica.horizon(day(5_000)) <= day(401));
}

#[test]
fn entries_of_a_clock_that_was_far_ahead_do_not_stop_the_trimming() {
    let mut lone = replica(keeping(400));
    lone.replica = lone.replica.without_clock_check();
    add_entries(&mut lone, day(9_000), MAX_TRIMMED_PER_STEP + 1);
    add_entries(&mut lone, day(1), 1);
    add_entries(&mut lone, day(300), 1);
    trim(&mut lone, day(402));
    assert_eq!(count(&lone.ledger, Column::Journal), 1);
    assert_eq!(
        journal_floor(&lone.ledger).expect("memory").complete_after,
        Some(day(1))
    );
}

#[test]
fn a_kept_entry_has_the_same_proof_after_a_charter_and_a_fork_were_trimmed() {
    let mut lone = replica(keeping(400));
    let consortium = lone.consortium.clone();
    let mut forking = RawSigner::new(&consortium, feed(1, 1));
    let rival = forking.clone().sign(at(2), &[flag(3, at(0))]);
    lone.take(at(5), &[&forking.sign(at(1), &[flag(2, at(0))]), &rival]);
    let signers: Vec<_> = (0..3).map(member).collect();
    let charter = Consortium::amendment(&consortium.charter, at(60_000), |text| text, &signers);
    lone.step(at(10), vec![Input::ApplyCharter { ticket: 1, charter }]);
    publish(&mut lone, at(20), "old", flag(1, at(20)));
    trim(&mut lone, day(1));
    lone.take(day(300), &[&forking.sign(day(300), &[flag(1, day(300))])]);
    publish(&mut lone, day(300), "new", flag(1, day(300)));
    let entries = journal(&lone.ledger);
    let kinds: Vec<_> = entries.iter().map(|entry| entry.event.name()).collect();
    for kind in ["EQUIVOCATION", "FEED_VOID", "CHARTER_CHANGED"] {
        assert!(kinds.iter().any(|it| it == kind), "{kind} in {kinds:?}");
    }
    let mut announced = entries.iter().filter(
        |it| matches!(&it.event, JournalEvent::Announced(it) if it.subject == subject(1) && !it.own),
    );
    let [old, new] = [announced.next(), announced.next_back()].map(|it| it.expect("both").number);
    let prove = |lone: &Lone, entry| {
        export(
            &lone.ledger,
            lone.replica.charters(),
            subject(1),
            DecisionSelector::Entry(entry),
        )
    };
    let before = prove(&lone, new).expect("it is proven");
    trim(&mut lone, day(402));
    assert_eq!(prove(&lone, new).expect("it is still proven"), before);
    let first = floor(&lone) + 1;
    assert!(
        matches!(prove(&lone, old), Err(ExportError::JournalCut { first: it, .. }) if it == first)
    );
}

#[test]
fn a_key_is_kept_for_its_retention_and_little_longer() {
    let mut lone = replica(keeping(400));
    for number in 0..=MAX_TRIMMED_PER_STEP as u32 {
        let now = at(number.into());
        publish(
            &mut lone,
            now,
            &format!("key-{number}"),
            flag_on(number, now),
        );
    }
    let mut purged = 0;
    for number in 1..=400 {
        purged += purges(&trim(&mut lone, day(number)));
    }
    assert_eq!(
        purged,
        2 * 16,
        "the two sweeps purge whole columns, so they are rare"
    );
    assert_eq!(
        publish(&mut lone, day(400), "key-0", flag(1, day(400))),
        Repeated::Yes
    );
    for step in trim(&mut lone, day(426)) {
        assert!(step.changes.all(Column::Requests).count() <= MAX_TRIMMED_PER_STEP);
    }
    assert_eq!(count(&lone.ledger, Column::Requests), 0);
    assert_eq!(
        publish(&mut lone, day(426), "key-0", flag(1, day(426))),
        Repeated::No
    );
}

#[test]
fn the_key_of_a_request_that_wrote_nothing_is_not_aged_by_the_statement_that_stands() {
    let Lender { mut lone, .. } = Lender::new(2);
    restart(&mut lone, keeping(32));
    let observed = |on| case_flag(1, "L-1", Severity::High, day(on));
    publish(&mut lone, day(20), "newer", observed(2));
    publish(&mut lone, day(50), "older", observed(1));
    for number in 51..=82 {
        trim(&mut lone, day(number));
    }
    assert_eq!(count(&lone.ledger, Column::Requests), 1);
    assert_eq!(
        publish(&mut lone, day(82), "older", observed(1)),
        Repeated::Yes
    );
    trim(&mut lone, day(86));
    assert_eq!(count(&lone.ledger, Column::Requests), 0);
}

#[test]
fn the_key_of_a_pending_approval_stays() {
    let mut settings = LocalSettings {
        four_eyes: true,
        ..LocalSettings::default()
    };
    settings.retention.idempotency_keys = Some(secs(1));
    let mut lone = replica(settings);
    let ask = |lone: &mut Lone, now: Time| {
        let act = ManualAction::Override {
            measure: Measure::Lock,
            until: day(20),
        };
        let request = ActRequest {
            token: Some("li".to_owned()),
            request: Some(IdempotencyKey::new("key".to_owned(), Digest([1; 32]))),
            ..ActRequest::new(subject(1).into(), act, person())
        };
        let effects = lone.step(now, vec![Input::write(1, request)]).effects;
        let is_pending = |it: &Effect| matches!(it, Effect::Written { response, .. } if matches!(response.result, Err(ActionError::Pending(1))));
        assert!(effects.iter().any(is_pending), "{effects:?}");
    };
    trim(&mut lone, day(0));
    ask(&mut lone, day(1).just_before());
    trim(&mut lone, day(1));
    trim(&mut lone, day(2));
    ask(&mut lone, day(2));
    trim(&mut lone, day(30));
    assert_eq!(count(&lone.ledger, Column::Requests), 0);
}
