//! Removes what is left under a borrower's tag when the statements that it belonged to are gone.
//!
//! Most of it goes in the step that destroys a statement. A sweep finds the rest: local state that
//! expires with time, and rows that a past erasure or a restore left behind. Once a subject has
//! neither evidence nor local state, deciding on it again removes its decision and timer.

use std::collections::BTreeSet;

use interlock_record::{Span, Statement, SubjectTag, Time};
use interlock_rules::evidence::{PositionedStatement, assemble, orphans};
use interlock_rules::timeline::{EvaluationContext, FlagStatus, explain};

use super::sweep::{Page, Sweep};
use crate::ledger::rows::{LocalRow, StatementRow, StoredRow as _, SweepRow};
use crate::ledger::{Column, Ledger as _, MetaKey, Result, end_of_prefix, evidence_of};
use crate::replica::decide::APPLICANT_FOR;
use crate::replica::evidence::index::{TargetKind, target};
use crate::replica::evidence::wrongful::keep_statements;
use crate::replica::publish::{Publisher, remove_sealed_under};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::{ErasedStatement, Work};

const SWEEP: Sweep = Sweep {
    key: MetaKey::SubjectSweep,
    scanned: &[
        Column::Evidence,
        Column::Local,
        Column::Decisions,
        Column::Simulated,
    ],
    // Every column with tags that is not purged by key ranges. Even a deleted row's tombstone has its key.
    purged: &[
        Column::Evidence,
        Column::Decisions,
        Column::Timers,
        Column::DisputeDays,
        Column::Revisits,
        Column::Meta,
        Column::Local,
        Column::Queue,
        Column::Disputes,
        Column::Simulated,
        Column::Retention,
    ],
    rows_per_step: 256,
};

/// Finds and removes rows that have lost their purpose.
pub(super) struct Leftovers<'a> {
    pub feeds: &'a Feeds,
    pub publisher: &'a Publisher,
}

impl Leftovers<'_> {
    /// Removes what belonged to the statements that this step has destroyed.
    pub(super) fn after_erasure(&self, work: &mut Work<'_>) -> Result<()> {
        let erased = std::mem::take(&mut work.erased);
        for ErasedStatement { subject, salt } in &erased {
            if !work.local(*subject)?.cases.is_empty() {
                // The row's old versions may have the digest of the erased flag's case.
                purge(Column::Local, subject.as_bytes(), work);
            }
            edit_local(*subject, work, |local| remove_sealed_under(salt, local))?;
        }
        for subject in erased.iter().map(|it| it.subject).collect::<BTreeSet<_>>() {
            if work.unerased.contains_key(&subject) {
                // A withdrawal may have arrived since.
                keep_statements(subject, None, &self.feeds.charters, work)?;
            }
            remove_orphans(subject, work)?;
            self.remove_cases(subject, &work.local(subject)?, work)?;
        }
        Ok(())
    }

    /// Continues the sweep, or starts one that is due; returns whether it did.
    pub(super) fn sweep(&self, keep: Span, work: &mut Work<'_>) -> Result<bool> {
        SWEEP.step(keep, work, |page, progress, work| {
            self.sweep_page(page, progress, work)
        })
    }

    fn sweep_page(&self, page: &Page, progress: &mut SweepRow, work: &mut Work<'_>) -> Result<()> {
        if page.is_first {
            progress.oldest_action =
                std::mem::replace(&mut progress.oldest_action_so_far, work.next_audit()?);
        }

        for (key, value) in &page.rows {
            let tag = if page.column == Column::Simulated {
                value
            } else {
                key
            };
            // Other keys belong to customers, or to further rows of a subject.
            let Some(subject) = SubjectTag::from_slice(tag) else {
                continue;
            };

            match page.column {
                Column::Evidence => remove_orphans(subject, work)?,
                Column::Local => {
                    let local = LocalRow::decode(value)?;
                    self.remove_cases(subject, &local, work)?;
                    self.remove_expired(subject, &local, progress, work)?;
                }
                Column::Decisions => {
                    if work.draft.get(Column::Evidence, key)?.is_none() {
                        work.touched.insert(subject);
                    }
                }
                _ => {
                    if work.local(subject)?.simulated_flags.is_empty() {
                        work.draft.remove(Column::Simulated, key);
                    }
                }
            }
        }
        Ok(())
    }

    /// Removes case numbers, notices and links for which this member has no statement on the subject.
    fn remove_cases(
        &self,
        subject: SubjectTag,
        local: &LocalRow,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let has_none =
            local.cases.is_empty() && local.notices.is_empty() && local.case_links.is_empty();
        if has_none || self.expects_own_statements(work)? {
            return Ok(());
        }

        let mut cases = Vec::new();
        let mut has_cure = false;
        for placed in statements_on(subject, work)? {
            match placed.statement {
                _ if placed.position.member != self.feeds.own.member => {}
                Statement::Flag(flag) => cases.push(flag.case_ref),
                Statement::Cure(_) => has_cure = true,
                _ => {}
            }
        }

        let is_unlinked = cases.is_empty() && !has_cure;
        edit_local(subject, work, |local| {
            local
                .cases
                .retain(|case| cases.iter().flatten().any(|it| *it == case.digest));
            if cases.is_empty() {
                local.notices.clear();
            }
            if is_unlinked {
                local.case_links.clear();
            }
        })?;

        if is_unlinked {
            let links = local.case_links.iter();
            for other in links.filter_map(|link| SubjectTag::from_slice(&link.other)) {
                edit_local(other, work, |linked| {
                    linked.case_links.retain(|link| link.other != subject.0);
                })?;
            }
        }
        Ok(())
    }

    /// Whether case numbers may be stored for statements that are not in the evidence yet: a record
    /// waits for its signature, or a restored node is still fetching its own from other members.
    fn expects_own_statements(&self, work: &Work<'_>) -> Result<bool> {
        let member = self.feeds.own.member.padded();
        let has_peers = self.feeds.charters.member_ids().len() > 1;
        Ok(self.publisher.has_pending_record()
            || (has_peers
                && !work
                    .draft
                    .range(Column::Holes, member, &end_of_prefix(member), 1)?
                    .is_empty()))
    }

    /// Removes local state that has no effect any more.
    fn remove_expired(
        &self,
        subject: SubjectTag,
        local: &LocalRow,
        progress: &mut SweepRow,
        work: &mut Work<'_>,
    ) -> Result<()> {
        for act in local.exemption.iter().chain(&local.overriding) {
            progress.oldest_action_so_far = progress.oldest_action_so_far.min(act.audit);
        }

        let horizon = work.horizon();
        let was_applicant = local
            .looked_up_at
            .is_some_and(|at| at <= horizon.minus(APPLICANT_FOR).micros());
        let voids_nothing = |from: u64| (1..=progress.oldest_action).contains(&from);
        let is_simulation_over = self.is_simulation_over(local, horizon)?;
        let has_obsolete_bound = [local.exemptions_from, local.overrides_from]
            .into_iter()
            .any(voids_nothing);

        if was_applicant || is_simulation_over || has_obsolete_bound {
            edit_local(subject, work, |local| {
                if was_applicant {
                    local.looked_up_at = None;
                }
                if is_simulation_over {
                    local.simulated_flags.clear();
                }
                for from in [&mut local.exemptions_from, &mut local.overrides_from] {
                    if voids_nothing(*from) {
                        *from = 0;
                    }
                }
            })?;
        }
        Ok(())
    }

    /// Whether there are simulated flags, and all ended so long ago that real ones would be erased.
    fn is_simulation_over(&self, local: &LocalRow, horizon: Time) -> Result<bool> {
        let flags = local.simulated_flags.iter();
        let flags = flags.map(|bytes| StatementRow::from_bytes(Column::Local, bytes)?.placed());
        let flags = flags.collect::<Result<Vec<_>, _>>()?;
        let charters = &self.feeds.charters;
        let ended_by = horizon.minus(charters.limits_at(horizon).retention);
        if flags
            .last()
            .is_none_or(|last| last.position.time > ended_by)
        {
            return Ok(false);
        }
        let setting = EvaluationContext::consortium(charters);
        let accounts = explain(&setting, &assemble(&flags).0, ended_by).flags;
        Ok(accounts
            .iter()
            .all(|it| matches!(it.standing, FlagStatus::Expired | FlagStatus::Replaced)))
    }
}

/// Removes from a subject's evidence the statements that cannot be erased, and that only refer to
/// destroyed ones. They count nowhere, and a ledger that is rebuilt from the log lacks them too.
fn remove_orphans(subject: SubjectTag, work: &mut Work<'_>) -> Result<()> {
    let statements = statements_on(subject, work)?;
    let mut is_changed = false;
    for PositionedStatement {
        statement,
        position,
        id,
        ..
    } in orphans(&statements)
    {
        let is_removed = match (statement, statement.target()) {
            // Its own erasure removes it, and needs its subject.
            (Statement::Dispute(_), _) => false,
            // A target that is merely absent may return with its branch of a forked feed.
            (_, Some(named)) => {
                target(&work.draft, named)?.is_some_and(|it| it.kind == TargetKind::Destroyed)
            }
            // A recall or release is added again with any flag that it covers.
            (_, None) => true,
        };
        if is_removed {
            work.draft.remove_evidence(subject, (*position, *id))?;
            is_changed = true;
        }
    }

    if is_changed {
        work.draft.drop_empty_evidence(subject)?;
        work.touched.insert(subject);
    }
    Ok(())
}

/// All stored statements on a subject, including those that do not count.
fn statements_on(subject: SubjectTag, work: &Work<'_>) -> Result<Vec<PositionedStatement>> {
    let known = evidence_of(&work.draft, subject)?.unwrap_or_default();
    known.statements.iter().map(StatementRow::placed).collect()
}

/// Edits a subject's local state, if it has any.
fn edit_local(
    subject: SubjectTag,
    work: &mut Work<'_>,
    edit: impl FnOnce(&mut LocalRow),
) -> Result<()> {
    let Some(before) = work.draft.row::<LocalRow>(&subject.0)? else {
        return Ok(());
    };
    let mut local = before.clone();
    edit(&mut local);
    if local != before {
        work.store_local(subject, &local);
        work.touched.insert(subject);
    }
    Ok(())
}
