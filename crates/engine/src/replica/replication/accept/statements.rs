//! Applying statements: each accepted statement is added to the evidence of the subjects that it
//! concerns.

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{
    FeedId, MemberId, Position, Release, Statement, StatementId, SubjectTag, VerifiedRecord,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::is_mistake;

use crate::ledger::rows::{
    AwaitedRow, DisputeDayRow, ErasureRow, LogRow, StatementRow, StoredRow as _,
};
use crate::ledger::{
    Column, Draft, Ledger, Result, dispute_day_key, end_of_prefix, index_key, recall_key,
    release_key,
};
use crate::replica::evidence::index::{
    TargetKind, add_evidence, put_target, subjects_flagged_in, target, touch_later_disputes,
};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::{WithdrawnConsent, note_expiry, update_erased};
use crate::replica::replication::forks::Urgency;
use crate::replica::replication::recalls::begin_recall;
use crate::replica::step::journal::{JournalEvent, LogPlace};
use crate::replica::step::work::Work;

/// An accepted statement, to be added to evidence.
struct AcceptedStatement<'a> {
    /// The arrival number of its record.
    arrival: u64,
    feed: FeedId,
    /// Whether a recall that is later than it may have been carried out before it arrived.
    after_recalls: bool,
    position: Position,
    id: StatementId,
    row: &'a StatementRow,
    /// The encoded [`AwaitedRow`], if statements referred to it before it arrived.
    awaited: Option<&'a [u8]>,
}

impl Feeds {
    /// Applies those statements of an accepted record that have these indices.
    pub(crate) fn apply_statements(
        &mut self,
        arrival: u64,
        log: &LogRow,
        record: &VerifiedRecord,
        indices: &[u32],
        work: &mut Work<'_>,
    ) -> Result<()> {
        let feed = record.header().feed;
        let sequence = record.header().sequence;
        let charters = self.charters.clone();
        let rules = charters.rules_at(record.header().time);
        let member = charters.newest().members.get(&feed.member);

        // A member with one feed cannot recall a flag before it raises it. With several feeds, the recall
        // may arrive first; and the flag's content may have been missing until now.
        let several_feeds = member.is_some_and(|member| member.feeds.len() > 1)
            && !mutated(Mutant::LateFlagNotRecalled);
        let after_recalls = several_feeds || sequence < self.heads.sequence(feed);

        let mut urgency = Urgency::Never;
        let statements = record.statements(rules);
        let statements: Vec<_> = statements
            .filter(|(index, ..)| indices.binary_search(index).is_ok())
            .collect();
        let subjects = statements
            .iter()
            .filter_map(|(.., it)| it.as_ref().ok()?.subject());
        work.draft
            .prefetch(Column::Evidence, &subjects.collect::<Vec<_>>())?;

        // An id depends on its record's hash, so no statement of this record changes these rows.
        let ids: Vec<&[u8]> = statements
            .iter()
            .map(|(_, id, _)| id.0.as_slice())
            .collect();
        let awaited = work.draft.get_many(Column::Awaited, &ids)?;
        let erasures = work.draft.get_many(Column::Erasures, &ids)?;

        for ((index, id, decoded), (awaited, erasure)) in statements
            .into_iter()
            .zip(awaited.into_iter().zip(erasures))
        {
            let statement = match decoded {
                Ok(statement) => statement,
                Err(why) => {
                    let place = LogPlace { arrival, index };
                    work.events.push(JournalEvent::Inert {
                        code: why.code().to_owned(),
                        id,
                        feed,
                        sequence,
                        place,
                    });
                    continue;
                }
            };

            let position = record.position(index);
            let bytes = record.signed().body[index as usize]
                .statement()
                .unwrap_or_default();
            let of_day = log.day_before + u64::from(index) + 1;
            let row = StatementRow::new(position, id, bytes, log.held, of_day);
            let awaited = awaited.as_deref();
            let accepted = AcceptedStatement {
                arrival,
                feed,
                after_recalls,
                position,
                id,
                row: &row,
                awaited,
            };
            let subject = match &statement {
                Statement::Seen(seen) => {
                    self.apply_seen(seen, feed, sequence, work)?;
                    None
                }
                Statement::Erase(erase) => {
                    if feed.member == self.own.member {
                        WithdrawnConsent::note_erasure(erase, feed.member, position.time, work)?;
                    }
                    self.erasures
                        .apply_erase(erase.statement, &row, &charters, work)?
                }
                _ => apply_statement(&statement, &accepted, &charters, work)?,
            };

            if feed == self.own
                && let Statement::Flag(flag) = &statement
            {
                self.own_flags.raised(flag.subject, position.time);
            }
            if feed.member == self.own.member && subject.is_none() {
                self.forget_mistaken_checks(&statement, work)?;
            }
            if erasure.is_some() {
                update_erased(id, &charters, work)?;
                self.erasures.request_check();
            }

            let kind = statement.kind();
            urgency = urgency.max(Urgency::of(&statement));
            if matches!(statement, Statement::Activity(_)) {
                // The journal must not reveal who applied at which member.
                continue;
            }
            let place = LogPlace { arrival, index };
            work.events.push(JournalEvent::Statement {
                kind,
                id,
                subject,
                feed,
                sequence,
                place,
            });
        }

        if feed.member != self.own.member {
            self.forks.schedule.note(feed, urgency, work.now);
        }
        Ok(())
    }

    /// Removes the checks of an application, if this member's statement withdraws it as a mistake.
    fn forget_mistaken_checks(&mut self, statement: &Statement, work: &mut Work<'_>) -> Result<()> {
        if let Statement::Withdraw(it) = statement
            && is_mistake(it.cause)
            && let Some(target) = target(&work.draft, it.statement)?
            && let (TargetKind::Activity, Some(subject)) = (target.kind, target.subject)
        {
            self.erasures
                .checks
                .delete_application((subject, it.statement), None, work)?;
            work.mistaken_activities.push((subject, it.statement));
        }
        Ok(())
    }
}

/// Applies a statement; returns the subject that it concerns, if there is one, it is known, and the journal may tell it.
fn apply_statement(
    statement: &Statement,
    accepted: &AcceptedStatement<'_>,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<Option<SubjectTag>> {
    match statement {
        Statement::Flag(flag) => {
            add_target(flag.subject, accepted, work)?;

            let version = flag.rule_version.as_deref();
            let recalls = if accepted.after_recalls {
                later_recalls(accepted, work)?
            } else {
                Vec::new()
            };
            for row in recalls {
                if let Statement::Recall(recall) = row.placed()?.statement
                    && interlock_rules::evidence::recalls(
                        &recall,
                        accepted.position.time,
                        flag.reason,
                        version,
                    )
                {
                    add_evidence(flag.subject, &row, work)?;
                }
            }

            if accepted.row.held {
                let from = index_key(accepted.feed, accepted.position.sequence);
                let to = index_key(accepted.feed, accepted.position.sequence + 1);
                for row in statement_rows(&work.draft, Column::Releases, &from, &to)? {
                    add_evidence(flag.subject, &row, work)?;
                }
            }
            Ok(Some(flag.subject))
        }
        Statement::Cure(cure) => {
            add_target(cure.subject, accepted, work)?;
            Ok(Some(cure.subject))
        }
        Statement::Activity(activity) => {
            add_target(activity.subject, accepted, work)?;
            note_expiry(activity, accepted.arrival, work)?;
            Ok(None)
        }
        Statement::Receipt(receipt) => {
            // Known as a target, so that statements that refer to it are inert and do not wait.
            put_target(accepted.id, accepted.place(), None, work);
            add_evidence(receipt.subject, accepted.row, work)?;
            Ok(Some(receipt.subject))
        }
        Statement::Withdraw(withdraw) => {
            let named = add_reference(withdraw.statement, accepted, work)?;
            let erasure = work
                .draft
                .row::<ErasureRow>(withdraw.statement.as_bytes())?;
            if erasure.is_some() {
                // What was wrong may be erased at once.
                update_erased(withdraw.statement, charters, work)?;
            }
            Ok(journaled(named))
        }
        Statement::Dispute(dispute) => {
            work.disputes.push(dispute.clone());
            let named = add_reference(dispute.flag, accepted, work)?;
            count_dispute(named.map(|(_, subject)| subject), accepted, work)?;
            Ok(journaled(named))
        }
        Statement::Resolve(resolve) => add_reference(resolve.flag, accepted, work).map(journaled),
        Statement::Recall(_) => {
            let key = recall_key(accepted.position);
            work.draft.put_statement(Column::Recalls, key, accepted.row);
            begin_recall(accepted.position, work)?;
            Ok(None)
        }
        Statement::Release(release) => {
            apply_release(release, accepted, charters, work).map(|()| None)
        }
        // `apply_statements` handles these itself.
        Statement::Seen(_) | Statement::Erase(_) => Ok(None),
    }
}

impl AcceptedStatement<'_> {
    const fn place(&self) -> (u64, u32) {
        (self.arrival, self.position.index)
    }
}

/// The subject that the journal shows for a reference to `named`. It must not reveal who applied at
/// which member, so that of an activity is left out.
fn journaled(named: Option<(TargetKind, SubjectTag)>) -> Option<SubjectTag> {
    let (kind, subject) = named?;
    (kind != TargetKind::Activity).then_some(subject)
}

/// Adds a flag, a cure or an activity, and the statements that referred to it before it arrived.
fn add_target(
    subject: SubjectTag,
    accepted: &AcceptedStatement<'_>,
    work: &mut Work<'_>,
) -> Result<()> {
    put_target(accepted.id, accepted.place(), None, work);
    add_evidence(subject, accepted.row, work)?;
    let Some(awaited) = accepted.awaited else {
        return Ok(());
    };

    work.draft.remove(Column::Awaited, accepted.id.0);
    for row in AwaitedRow::decode(awaited)?.by {
        // A dispute that waited for it now has a subject.
        if let Some(dispute) = target(&work.draft, row.id)?
            && dispute.kind == TargetKind::Other
        {
            work.draft
                .put_subject(Column::Targets, dispute.key, subject);
            let key = dispute_day_key(row.position);
            if let Some(counted) = work.draft.row::<DisputeDayRow>(&key)? {
                work.draft.put(
                    key,
                    &DisputeDayRow {
                        subject: Some(subject),
                        ..counted
                    },
                );
            }
        }
        add_evidence(subject, &row, work)?;
    }
    Ok(())
}

/// Counts a dispute towards its member's daily limit; later ones of that day may now be over it.
fn count_dispute(
    subject: Option<SubjectTag>,
    accepted: &AcceptedStatement<'_>,
    work: &mut Work<'_>,
) -> Result<()> {
    let row = DisputeDayRow {
        dispute: accepted.row.clone(),
        subject,
    };
    put_target(accepted.id, accepted.place(), subject, work);
    work.draft.put(dispute_day_key(accepted.position), &row);
    touch_later_disputes(None, accepted.position, work)
}

/// Adds a statement that refers to another, or keeps it until its target arrives.
fn add_reference(
    named: StatementId,
    accepted: &AcceptedStatement<'_>,
    work: &mut Work<'_>,
) -> Result<Option<(TargetKind, SubjectTag)>> {
    if work.uses_counter {
        work.contested.insert(named);
    }

    let target = target(&work.draft, named)?;
    match target.as_ref().map(|target| (target.kind, target.subject)) {
        Some((
            kind @ (TargetKind::Flag | TargetKind::Cure | TargetKind::Activity),
            Some(subject),
        )) => {
            add_evidence(subject, accepted.row, work)?;
            Ok(Some((kind, subject)))
        }
        None | Some((TargetKind::Missing, _)) if mutated(Mutant::EarlyWithdrawalForgotten) => {
            Ok(None)
        }
        None | Some((TargetKind::Missing, _)) => {
            let mut awaited = work
                .draft
                .row::<AwaitedRow>(named.as_bytes())?
                .unwrap_or_default();
            awaited.by.push(accepted.row.clone());
            work.draft.put(named.0, &awaited);
            Ok(None)
        }
        // The target is none of these: the statement is inert.
        _ => Ok(None),
    }
}

/// Recalls by the flag's issuer that are later than the flag.
fn later_recalls(accepted: &AcceptedStatement<'_>, work: &Work<'_>) -> Result<Vec<StatementRow>> {
    let from = recall_key(accepted.position);
    let to = end_of_prefix(&from[..MemberId::MAX_LEN]);
    statement_rows(&work.draft, Column::Recalls, &from, &to)
}

fn statement_rows(
    draft: &Draft<'_>,
    column: Column,
    from: &[u8],
    to: &[u8],
) -> Result<Vec<StatementRow>> {
    let rows = draft.range(column, from, to, usize::MAX)?;
    rows.iter()
        .map(|(_, value)| StatementRow::from_bytes(column, value))
        .collect()
}

/// Adds a release to the evidence of every subject with a flag in the released record.
fn apply_release(
    release: &Release,
    accepted: &AcceptedStatement<'_>,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<()> {
    let key = release_key(release.feed, release.sequence, accepted.position);
    work.draft
        .put_statement(Column::Releases, key, accepted.row);
    for subject in subjects_flagged_in(release, charters, &work.draft)? {
        add_evidence(subject, accepted.row, work)?;
    }
    Ok(())
}
