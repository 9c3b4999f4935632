//! Ledgers whose own feed has applications and loans, as 0.6.0 left them. No replica signs those.

use interlock_engine::ledger::rows::CountersRow;
use interlock_engine::ledger::{Changes, Column, Draft, Ledger, MetaKey, row, target_prefix};
use interlock_engine::replica::{Input, Replica, ReplicaConfig, activity_case, seal_case_number};
use interlock_record::{
    FeedHead, SALT_BYTES, SealContext, Statement, StatementId, TAG_SCHEME, Time, VerifiedRecord,
    seal, statement_id,
};

use crate::dice::Dice;

const READABLE: &str = "the ledger is readable";

/// Appends a record to the feed that `opening` names, and returns the ids of its statements. The feed gets
/// a digest of each activity's case number, and the ledger the number. No replica may have the ledger open.
///
/// # Panics
/// When the ledger cannot be read, or the statements do not make a valid record.
pub fn append<L: Ledger>(
    ledger: &mut L,
    commit: impl Fn(&mut L, &Changes),
    opening: ReplicaConfig,
    now: Time,
    statements: &[Statement],
) -> Vec<StatementId> {
    // A replica takes own records from outside for a loss of data, unless that was acknowledged since.
    let acknowledged = acknowledge_loss(ledger, &commit, Some(now.micros()));
    let record = accept(ledger, &commit, opening, now, statements);
    acknowledge_loss(ledger, &commit, acknowledged);

    let mut draft = Draft::new(ledger);
    draft.remove(Column::Meta, MetaKey::Returned.bytes());
    let mut ids = Vec::new();
    for (index, statement) in (0..).zip(statements) {
        let id = statement_id(&record.id(), index);
        ids.push(id);
        if let Statement::Activity(activity) = statement
            && let Some(case) = &activity.case_ref
        {
            let rows = ledger.prefix(Column::Targets, target_prefix(&id));
            let (key, _) = rows.expect(READABLE).remove(0);
            let sealed = seal_case_number(&salt(now, index), case.as_bytes());
            draft.put_bytes(Column::Targets, key, sealed);
        }
    }
    let changes = draft.into_changes();
    commit(ledger, &changes);
    ids
}

/// Signs the record just before `now`, and has a replica accept it.
fn accept<L: Ledger>(
    ledger: &mut L,
    commit: impl Fn(&mut L, &Changes),
    opening: ReplicaConfig,
    now: Time,
    statements: &[Statement],
) -> VerifiedRecord {
    let feed = opening.feed;
    let signer = opening.signer.clone();
    let replica = Replica::open(ledger, opening).expect("the charter names the feed");
    let mut replica = replica.without_clock_check();

    let body = (0..).zip(statements).map(|(index, statement)| {
        let mut statement = statement.clone();
        if let Statement::Activity(activity) = &mut statement
            && let Some(case) = &mut activity.case_ref
        {
            *case = activity_case(feed.member, activity.subject, case);
        }
        (salt(now, index), statement.encode().expect("it is valid"))
    });
    let charters = replica.charters();
    let empty = FeedHead::empty();
    let head = replica.heads().get(&feed).unwrap_or(&empty);
    let context = SealContext {
        consortium: charters.consortium(),
        feed,
        time: Time::from_micros(now.micros() - 1).expect("a valid time"),
        charter_version: charters.newest().version,
        tag_scheme: TAG_SCHEME,
        pepper_epoch: charters.at(now).pepper_epoch,
    };
    let record = seal(&*signer, head, context, body.collect()).expect("a valid record");

    let input = Input::Records {
        from: feed.member,
        records: vec![record.clone()],
    };
    let step = replica.step(ledger, now, vec![input]).expect(READABLE);
    commit(ledger, &step.changes);
    record
}

/// Replaces the time at which a loss was last acknowledged, and returns the earlier one.
fn acknowledge_loss<L: Ledger>(
    ledger: &mut L,
    commit: impl Fn(&mut L, &Changes),
    at: Option<i64>,
) -> Option<i64> {
    let key = MetaKey::Counters.bytes();
    let mut counters: CountersRow = row(ledger, key).expect(READABLE).unwrap_or_default();
    let earlier = std::mem::replace(&mut counters.loss_acknowledged_at, at);

    let mut draft = Draft::new(ledger);
    draft.put(key, &counters);
    let changes = draft.into_changes();
    commit(ledger, &changes);
    earlier
}

/// The salt of the statement with this index in the record that [`append`] makes at `now`.
pub fn salt(now: Time, index: u32) -> [u8; SALT_BYTES] {
    let mut dice = Dice::new(now.micros().unsigned_abs() ^ (u64::from(index) << 52));
    std::array::from_fn(|_| dice.next().to_be_bytes()[0])
}
