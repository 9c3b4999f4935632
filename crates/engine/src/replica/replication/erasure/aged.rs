//! Activities that are too old to count under any policy. Their content is destroyed at every node, with no statement
//! that asks for it: what a node says of times before that is without them.

use interlock_record::{
    Activity, ActivityKind, Entry, NEWEST_RULES, Position, Statement, StatementId, SubjectTag,
    Time, statement_id,
};
use interlock_rules::charter::day_of;
use interlock_rules::limits::activity_kept;

use crate::ledger::rows::LogRow;
use crate::ledger::{
    Column, EXPIRIES, Feature, Ledger, Result, evidence_of, expiry_key, number_key,
    record_of_expiry, target_key,
};
use crate::replica::replication::erasure::queue::purge;
use crate::replica::step::work::Work;

/// A step starts no further record once it has looked through this many statements.
const MAX_STATEMENTS_PER_STEP: usize = 256;

/// The day after which an activity is destroyed.
const fn last_day(activity: &Activity) -> i64 {
    day_of(activity.observed_at.plus(activity_kept(activity.kind)))
}

/// Notes when the activity must go. `arrival` is the arrival number of its record.
pub(crate) fn note_expiry(activity: &Activity, arrival: u64, work: &mut Work<'_>) -> Result<()> {
    work.draft
        .put_key(Column::Holes, expiry_key(last_day(activity), arrival));
    work.draft.add_feature(Feature::Activities)
}

/// The daily destruction of activities, spread over steps.
#[derive(Debug, Default)]
pub(super) struct Ageing {
    /// The day of the last run.
    day: Option<i64>,
    /// Where that run continues. Starting at the first key would read the tombstones of earlier steps.
    next_key: Option<Vec<u8>>,
}

impl Ageing {
    pub(super) const fn is_running(&self) -> bool {
        self.next_key.is_some()
    }

    /// Destroys some of the activities whose last day is over.
    pub(super) fn step(&mut self, work: &mut Work<'_>) -> Result<()> {
        let today = day_of(work.horizon());
        if self.day.replace(today) != Some(today) {
            self.next_key = Some(EXPIRIES.to_vec());
        }
        let Some(from) = self.next_key.take() else {
            return Ok(());
        };
        let end = expiry_key(today, 0);
        let mut statements = 0;
        for (key, _) in work
            .draft
            .range(Column::Holes, &from, &end, MAX_STATEMENTS_PER_STEP + 1)?
        {
            if statements >= MAX_STATEMENTS_PER_STEP {
                self.next_key = Some(key);
                break;
            }
            let read =
                record_of_expiry(&key).map(|arrival| destroy_in_record(arrival, today, work));
            statements += read.transpose()?.unwrap_or(0).max(1);
            // The key is no secret, but the next run would have to read its tombstone.
            purge(Column::Holes, &key, work);
            work.draft.remove(Column::Holes, key);
        }
        Ok(())
    }
}

/// Destroys the activities of a record whose last day was before `today`; returns its number of statements.
fn destroy_in_record(arrival: u64, today: i64, work: &mut Work<'_>) -> Result<usize> {
    let Some(mut row) = work.draft.row::<LogRow>(&number_key(arrival))? else {
        return Ok(0);
    };
    let mut record = row.verified()?;
    let id = record.id();
    let time = record.header().time;
    let statements = record.signed().body.len();
    let body = (0..).zip(&record.signed().body);
    let aged = body.filter_map(|(index, entry)| match decode(entry, time)? {
        activity if last_day(&activity) < today => Some((index, activity.subject)),
        _ => None,
    });
    let aged: Vec<(u32, SubjectTag)> = aged.collect();
    for (index, subject) in &aged {
        record.erase(*index);
        let statement = statement_id(&id, *index);
        // Not purged: the row has at most a case number, sealed under the salt that is destroyed here.
        work.draft
            .remove(Column::Targets, target_key(statement, arrival, *index));
        forget(*subject, (record.position(*index), statement), work)?;
    }
    if !aged.is_empty() {
        row.record = record.into_signed().encode();
        work.draft.put(number_key(arrival), &row);
        purge(Column::Log, &number_key(arrival), work);
    }
    Ok(statements)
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
) -> Result<()> {
    let known = evidence_of(&work.draft, subject)?.unwrap_or_default();
    for row in &known.statements {
        if row.id == id || row.placed()?.statement.target() == Some(id) {
            work.draft
                .remove_evidence(subject, (row.position, row.id))?;
        }
    }
    work.draft.remove_evidence(subject, (position, id))?;
    work.draft.drop_empty_evidence(subject)?;
    purge(Column::Evidence, subject.as_bytes(), work);
    work.touched.insert(subject);
    work.aged.insert(subject);
    Ok(())
}

/// Whether everything that was missing in a record of this time may have been activities that are destroyed everywhere.
pub(super) fn may_be_aged(time: Time, now: Time) -> bool {
    day_of(time.plus(activity_kept(ActivityKind::Applied))) < day_of(now)
}
