//! The queue of measures that wait for a person, and whom it holds: once this member has named its customers, only
//! people who have something to do with it.

use interlock_record::{Span, SubjectTag, Time};
use interlock_rules::policy::Schedule;

use crate::ledger::rows::{LocalRow, QueueRow, ScopeRow};
use crate::ledger::{Column, Ledger as _, Result, evidence_of, timer_key};
use crate::local::{ApplyInputs, Proposal};
use crate::replica::decide::Decisions;
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// For how long somebody counts as an applicant after he was looked up.
pub(crate) const APPLICANT_FOR: Span = Span::from_days(90);

impl Decisions {
    /// Whether a subject concerns this member: a customer, somebody whom it has looked up lately, or whom it has flagged
    /// itself. Everybody does as long as the platform has named no customers.
    pub(super) fn concerns(
        &self,
        subject: SubjectTag,
        local: &LocalRow,
        work: &Work<'_>,
    ) -> Result<bool> {
        let is_applicant = local
            .looked_up_at
            .and_then(Time::from_micros)
            .is_some_and(|at| work.now < at.plus(APPLICANT_FOR));
        if !self.has_customers() || !local.customers.is_empty() || is_applicant {
            return Ok(true);
        }
        let known = evidence_of(&work.draft, subject)?.unwrap_or_default();
        Ok(known
            .statements
            .iter()
            .any(|row| row.position.member == self.me))
    }
}

/// The measure that awaits approval for a stranger who presented a customer's identifier.
pub(super) fn stranger_proposal(
    scope: &ScopeRow,
    policies: &Schedule,
    local: &mut LocalRow,
    now: Time,
) -> Option<Proposal> {
    let stranger = local.stranger_waits.then(|| local.for_stranger())?;
    let proposal = ApplyInputs {
        scope,
        policies,
        local: &stranger,
    }
    .proposal(now);
    local.stranger_waits = proposal.is_some();
    proposal
}

/// Has everybody who is in the queue decided again.
pub(crate) fn recheck_queue(work: &mut Work<'_>) -> Result<()> {
    for (key, _) in work.draft.all(Column::Queue)? {
        if let Some((_, subject)) = crate::ledger::timer_of_key(&key) {
            work.revisit(subject);
        }
    }
    Ok(())
}

/// Updates the subject's entry in the queue of measures that wait for a person.
pub(super) fn update_queue(
    subject: SubjectTag,
    proposal: Option<Proposal>,
    local: &mut LocalRow,
    work: &mut Work<'_>,
) {
    let queued = local.queued.and_then(Time::from_micros);
    let since = proposal.map(|proposal| proposal.since);
    if let Some(old) = queued.filter(|old| since != Some(*old)) {
        work.draft.remove(Column::Queue, timer_key(old, subject));
    }
    local.queued = since.map(Time::micros);
    if let Some(proposal) = proposal.filter(|proposal| queued != Some(proposal.since)) {
        let measure = proposal.measure;
        let row = QueueRow {
            measure: u32::from(measure.number()),
        };
        work.draft.put(timer_key(proposal.since, subject), &row);
        work.events.push(JournalEvent::Local(LocalEvent::Proposed {
            subject,
            measure,
            at: proposal.since,
        }));
    }
}
