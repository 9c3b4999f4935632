//! Decides whether one statement is past its retention, and otherwise when to check it again.

use interlock_record::{
    Entry, Erase, EraseGround, Span, Statement, StatementId, SubjectTag, Time, VerifiedRecord,
    statement_id,
};
use interlock_rules::charter::{Charters, DAY_MICROS, Limits, day_of};
use interlock_rules::timeline::{EvaluationContext, explain, planned_end};

use crate::ledger::rows::{ErasureRow, MissingContentRow};
use crate::ledger::{Ledger, Result, hole_key, row};
use crate::replica::evidence::index::{Eligibility, Ineligible, subject_evidence, subject_of};
use crate::replica::replication::erasure::revival::{flag_accounts, flags_revived_by};

/// From this retention on, statements fall due at the start of a day (UTC). Every node rewrites
/// nearly all of its evidence for a batch of erasures, so they should not come every hour.
const DAILY_FROM: Span = Span::from_days(30);

/// The times that one round goes by.
#[derive(Debug, Clone, Copy)]
pub(super) struct Cutoffs {
    now: Time,
    /// What had ended by this time is past its retention.
    pub ended_by: Time,
    /// Later records are too young to be erased.
    pub signed_by: Time,
    /// What is not due yet is checked again after half a retention period at the latest. That is in
    /// time for whatever ends it from now on, and for statements that arrive that late.
    recheck: Time,
}

impl Cutoffs {
    pub(super) fn new(limits: &Limits, now: Time) -> Self {
        let midnight = Time::from_micros(day_of(now) * DAY_MICROS);
        let at = match midnight {
            Some(midnight) if limits.retention >= DAILY_FROM => midnight,
            _ => now,
        };
        let ended_by = at.minus(limits.retention);
        let half = Span::from_micros(limits.retention.micros() / 2).unwrap_or_default();
        let signed_by = ended_by.min(at.minus(limits.min_keep));
        Self {
            now,
            ended_by,
            signed_by,
            recheck: at.minus(half),
        }
    }
}

/// What retention has to do about a statement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// Nothing, ever.
    Done,
    /// Request its erasure.
    Expired(StatementId),
    /// Check it again once this time is a retention period ago.
    Retained(Time),
}

/// Checks statements of this node's member.
pub(super) struct RetentionCheck<'a> {
    pub ledger: &'a dyn Ledger,
    pub charters: &'a Charters,
    pub cutoffs: Cutoffs,
}

impl RetentionCheck<'_> {
    pub(super) fn statement(&self, record: &VerifiedRecord, index: u32) -> Result<Verdict> {
        let header = record.header();
        let next_round = Verdict::Retained(header.time);
        let Some(entry) = record.signed().body.get(index as usize) else {
            return Ok(Verdict::Done);
        };
        let Entry::Kept { statement, .. } = entry else {
            // Other members may still have this content.
            let hole = row::<MissingContentRow>(
                self.ledger,
                &hole_key(header.feed, header.sequence, index),
            )?;
            return Ok(hole.map_or(Verdict::Done, |_| next_round));
        };

        let rules = self.charters.rules_at(header.time);
        let Ok(statement) = Statement::decode(statement, rules, header.time) else {
            return Ok(Verdict::Done);
        };
        if !matches!(
            statement,
            Statement::Flag(_) | Statement::Cure(_) | Statement::Receipt(_) | Statement::Dispute(_)
        ) {
            // Other statements cannot be erased.
            return Ok(Verdict::Done);
        }

        let id = statement_id(&record.id(), index);
        if header.time > self.cutoffs.signed_by || self.is_requested(id, record)? {
            return Ok(next_round);
        }

        // A cure or dispute is kept as long as its flag, which would otherwise count again.
        let relieved = match &statement {
            Statement::Cure(cure) => Some(cure.subject),
            Statement::Dispute(_) => subject_of(self.ledger, id)?,
            _ => None,
        };
        if relieved.map_or(Ok(false), |subject| self.has_relieved_flag(subject))? {
            return Ok(next_round);
        }

        let end = match statement {
            Statement::Flag(flag) => self.later_end(id, flag.subject)?,
            // Without a known subject, other nodes would not apply the erasure.
            Statement::Dispute(_) => relieved.is_none().then_some(Time::MAX),
            // These end at their own time.
            _ => None,
        };
        if let Some(end) = end {
            return Ok(Verdict::Retained(end.min(self.cutoffs.recheck)));
        }

        let member = header.feed.member;
        let now = self.cutoffs.now;
        let erase = Erase {
            statement: id,
            ground: EraseGround::Retention,
        };
        let revived = flags_revived_by(self.ledger, self.charters, &erase, member, now)?;
        Ok(if revived.is_empty() {
            Verdict::Expired(id)
        } else {
            next_round
        })
    }

    /// Whether the statement's issuer has already requested its erasure.
    fn is_requested(&self, id: StatementId, record: &VerifiedRecord) -> Result<bool> {
        let Some(erasure) = row::<ErasureRow>(self.ledger, id.as_bytes())? else {
            return Ok(false);
        };
        let mut eligibility = Eligibility::new(self.ledger, self.charters);
        for erase in &erasure.erases {
            if erase.position.member != record.header().feed.member {
                continue;
            }
            let (placed, ineligible) = eligibility.check(erase)?;
            // A request that can never count must be repeated. One over the daily limit may be
            // repeated on another day.
            let is_void = match ineligible {
                Some(Ineligible::FeedEnded) => true,
                Some(Ineligible::TooManyStatements) => {
                    day_of(placed.position.time) < day_of(self.cutoffs.now)
                }
                _ => false,
            };
            if !is_void {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether erasing the subject's due cures and disputes would bring back a flag that is still kept. They are
    /// judged together, because either of two cures is dispensable while the other remains.
    fn has_relieved_flag(&self, subject: SubjectTag) -> Result<bool> {
        let mut statements = subject_evidence(self.ledger, self.charters, subject)?.statements;
        let before = flag_accounts(self.charters, &statements, self.cutoffs.ended_by);
        statements.retain(|it| {
            it.position.time > self.cutoffs.signed_by
                || !matches!(it.statement, Statement::Cure(_) | Statement::Dispute(_))
        });
        let after = flag_accounts(self.charters, &statements, self.cutoffs.ended_by);
        Ok(after
            .iter()
            .any(|(id, after)| before[id] != *after && !after.standing.has_ended()))
    }

    /// When a flag ends, unless it had ended by the cutoff.
    fn later_end(&self, id: StatementId, subject: SubjectTag) -> Result<Option<Time>> {
        let known = subject_evidence(self.ledger, self.charters, subject)?;
        let Some(index) = known.ids.flags.iter().position(|flag| *flag == id) else {
            // The flag does not count, and never will again. If it is inert, it cannot be erased.
            return Ok(subject_of(self.ledger, id)?.is_none().then_some(Time::MAX));
        };
        let setting = EvaluationContext::consortium(self.charters);
        let at = self.cutoffs.ended_by;
        let standing = explain(&setting, &known.evidence, at).flags[index].standing;
        let end = || planned_end(&setting, &known.evidence, index, at).unwrap_or(Time::MAX);
        Ok((!standing.has_ended()).then(end))
    }
}
