//! Activities that are too old to count under any policy. Their content is destroyed at every node, with no statement
//! that asks for it: what a node says of times before that is without them.

use interlock_record::{
    Activity, ActivityKind, Entry, NEWEST_RULES, Position, Span, Statement, StatementId,
    SubjectTag, Time, statement_id,
};

use crate::charter::day_of;
use crate::ledger::rows::LogRow;
use crate::ledger::{
    Column, EXPIRIES, Feature, Ledger, LedgerFault, evidence_of, expiry_key, number_key,
    record_of_expiry, target_key,
};
use crate::replica::erasure::Erasures;
use crate::replica::interface::{Destruction, Effect};
use crate::replica::work::Work;

/// The most records that one step looks through.
const MAX_RECORDS_A_STEP: usize = 8;

/// How long an activity is kept after it was observed: longer than any policy counts it, since records may come late.
pub const fn activity_kept(kind: ActivityKind) -> Span {
    match kind {
        ActivityKind::Applied => Span::from_days(90),
        ActivityKind::Granted => Span::from_days(1_130),
    }
}

/// The day after which an activity is destroyed.
const fn last_day(activity: &Activity) -> i64 {
    day_of(activity.observed_at.plus(activity_kept(activity.kind)))
}

/// Notes when the activity must go. `arrival` is the arrival number of its record.
pub(crate) fn note_expiry(
    activity: &Activity,
    arrival: u64,
    work: &mut Work<'_>,
) -> Result<(), LedgerFault> {
    work.draft.put_key(Column::Holes, expiry_key(last_day(activity), arrival));
    work.draft.add_feature(Feature::Activities)
}

impl Erasures {
    /// Destroys activities whose last day is over, some records a step. The last step of a day has the old versions of
    /// their rows purged from the disk.
    pub(crate) fn destroy_aged(&mut self, work: &mut Work<'_>) -> Result<(), LedgerFault> {
        let today = day_of(work.horizon());
        if self.aged_until == Some(today) {
            return Ok(());
        }
        let due = expiry_key(today, 0);
        let due = work.draft.range(Column::Holes, EXPIRIES, &due, MAX_RECORDS_A_STEP)?;
        for (key, _) in &due {
            if let Some(arrival) = record_of_expiry(key) {
                self.aged_some |= destroy_in_record(arrival, today, work)?;
            }
            work.draft.remove(Column::Holes, key.clone());
        }
        if due.len() < MAX_RECORDS_A_STEP {
            self.aged_until = Some(today);
            if std::mem::take(&mut self.aged_some) {
                let aged = Destruction { all_rows: true, ..Destruction::default() };
                work.effects.push(Effect::Destroy(aged));
            }
        }
        Ok(())
    }
}

/// Destroys the activities of a record whose last day was before `today`; returns whether there was any.
fn destroy_in_record(arrival: u64, today: i64, work: &mut Work<'_>) -> Result<bool, LedgerFault> {
    let Some(mut row) = work.draft.row::<LogRow>(&number_key(arrival))? else { return Ok(false) };
    let mut record = row.verified()?;
    let (id, time) = (record.id(), record.header().time);
    let body = (0..).zip(&record.signed().body);
    let aged = body.filter_map(|(index, entry)| match decode(entry, time)? {
        activity if last_day(&activity) < today => Some((index, activity.subject)),
        _ => None,
    });
    let aged: Vec<(u32, SubjectTag)> = aged.collect();
    for (index, subject) in &aged {
        record.erase(*index);
        let statement = statement_id(&id, *index);
        work.draft.remove(Column::Targets, target_key(statement, arrival, *index));
        forget(*subject, (record.position(*index), statement), work)?;
    }
    if !aged.is_empty() {
        row.record = record.into_signed().encode();
        work.draft.put(number_key(arrival), &row);
    }
    Ok(!aged.is_empty())
}

fn decode(entry: &Entry, time: Time) -> Option<Activity> {
    match Statement::decode(entry.statement()?, NEWEST_RULES, time) {
        Ok(Statement::Activity(activity)) => Some(activity),
        _ => None,
    }
}

/// Removes an activity from its subject's evidence, and what was said about it.
fn forget(
    subject: SubjectTag,
    (position, id): (Position, StatementId),
    work: &mut Work<'_>,
) -> Result<(), LedgerFault> {
    let known = evidence_of(&work.draft, subject)?.unwrap_or_default();
    for row in &known.statements {
        if row.id == id || row.placed()?.statement.target() == Some(id) {
            work.draft.remove_evidence(subject, (row.position, row.id))?;
        }
    }
    work.draft.remove_evidence(subject, (position, id))?;
    work.draft.drop_empty_evidence(subject)?;
    work.touched.insert(subject);
    work.aged.insert(subject);
    Ok(())
}

/// Whether everything that was missing in a record of this time may have been activities that are destroyed everywhere.
pub(super) fn may_be_aged(time: Time, now: Time) -> bool {
    day_of(time.plus(activity_kept(ActivityKind::Applied))) < day_of(now)
}
