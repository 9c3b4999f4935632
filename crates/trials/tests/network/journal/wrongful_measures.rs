//! The journal records a wrongful measure even if its evidence is erased in the step that reveals it.

use interlock_engine::replica::{EndCause, JournalEntry, JournalEvent, LocalEvent};
use interlock_record::{Reason, Seen, SeenHead, Statement, Withdraw, WithdrawCause};
use interlock_trials::checks::journal;
use interlock_trials::consortium::feed;

use crate::network::retention::erasure::{erase, short};
use crate::network::support::world::{Lone, RawSigner, at, flag_of, id};

/// How a member that was offline receives the withdrawals and the erasures, all in one step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Arrival {
    /// The erasures are not final yet.
    Pending,
    /// They are final, so the step also destroys the flags.
    Final,
    /// As `Final`, but each withdrawal was signed after its erasure.
    FinalThenWithdrawn,
}

/// The journal after two members locked a subject at 2 s, and then withdrew and erased their flags.
fn journal_after(
    causes: [Option<WithdrawCause>; 2],
    withdrawn_at: i64,
    arrival: Arrival,
) -> Vec<JournalEntry> {
    let mut lone = Lone::new(short(), feed(3, 1));
    let consortium = lone.consortium.clone();
    let mut signers = [0, 1, 2].map(|n| RawSigner::new(&consortium, feed(n, 1)));
    let flag = [flag_of(|it| it.reason = Reason::FraudSuspected, 1, at(0))];
    let flags = [0, 1].map(|n| signers[n].sign(at(0), &flag));
    lone.take(at(0), &flags.each_ref());
    lone.tick(at(3_000));
    let (mut records, mut heads) = (Vec::new(), Vec::new());
    for ((signer, flag), cause) in signers.iter_mut().zip(&flags).zip(causes) {
        let statement = id(flag, 0);
        let withdraw = cause.map(|cause| Statement::Withdraw(Withdraw { statement, cause }));
        let withdraw = withdraw.map(|it| (withdrawn_at, it));
        let erase = Some((11_500, erase(statement)));
        let is_late = arrival == Arrival::FinalThenWithdrawn;
        let order = if is_late {
            [erase, withdraw]
        } else {
            [withdraw, erase]
        };
        records.extend(
            order
                .into_iter()
                .flatten()
                .map(|(ms, it)| signer.sign(at(ms), &[it])),
        );
        let last = records.last().expect("the erasure");
        let (feed, sequence) = (last.header().feed, last.header().sequence);
        heads.push(SeenHead {
            feed,
            sequence,
            id: last.id(),
        });
    }
    if arrival != Arrival::Pending {
        let seen = [Statement::Seen(Seen { heads })];
        records.extend(
            signers
                .iter_mut()
                .map(|signer| signer.sign(at(11_600), &seen)),
        );
    }
    lone.take(at(12_000), &records.iter().collect::<Vec<_>>());
    let entries = journal(&lone.ledger);
    let erased = entries
        .iter()
        .filter(|it| matches!(it.event, JournalEvent::Erased { .. }));
    assert_eq!(
        erased.count(),
        if arrival == Arrival::Pending { 0 } else { 2 }
    );
    entries
}

#[test]
fn a_mistake_that_is_erased_as_soon_as_it_is_known_is_recorded_as_wrongful() {
    let (error, repaid) = (Some(WithdrawCause::Error), Some(WithdrawCause::Repaid));
    let cases = [
        ([error, error], 4_000, 1),
        // Withdrawn before the lock took effect.
        ([error, error], 1, 1),
        ([None, error], 4_000, 1),
        ([Some(WithdrawCause::DisputeUpheld); 2], 4_000, 1),
        ([repaid, repaid], 4_000, 0),
        ([None, None], 4_000, 0),
    ];
    let late = (([None, error], 11_550, 1), Arrival::FinalThenWithdrawn);
    let early = [Arrival::Pending, Arrival::Final].map(|arrival| cases.map(|it| (it, arrival)));
    for ((causes, withdrawn_at, expected), arrival) in early.into_iter().flatten().chain([late]) {
        let entries = journal_after(causes, withdrawn_at, arrival);
        let recorded: Vec<_> = entries.iter().flat_map(|entry| &entry.wrongful).collect();
        assert_eq!(
            recorded.len(),
            expected,
            "{causes:?} at {withdrawn_at}, {arrival:?}"
        );
        for (subject, it) in recorded {
            let cause = causes[1].map(EndCause::from);
            assert_eq!(
                (Some(it.ending.cause), it.corrected_at),
                (cause, at(withdrawn_at))
            );
            assert_eq!(it.lifted_at, at(withdrawn_at));
            let is_lifting = |entry: &JournalEntry| {
                matches!(entry.event, JournalEvent::Local(LocalEvent::Applied { subject: of, from, at, .. })
                    if (of, from, at) == (*subject, it.measure, it.journaled_at))
            };
            assert!(entries.iter().any(is_lifting), "{entries:?}");
        }
    }
}
