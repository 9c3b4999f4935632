//! Erasure: once an entitled `Erase` is known, the erased statement counts as if it had never been
//! made, at every instant. Once the `Erase` is final, its content is destroyed.
//!
//! A statement's issuer may erase it after the charter's `min_keep`, or at once if it has withdrawn the statement
//! as a mistake. A quorum of groups may erase it at any time.

use std::collections::BTreeMap;

use interlock_record::{
    EraseGround, FeedId, Position, Statement, StatementId, SubjectTag, WithdrawCause,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::recalls;

use crate::ledger::rows::{ErasureRow, StatementRow};
use crate::ledger::{Ledger, LedgerError, evidence_of};
use crate::replica::evidence::index::{Eligibility, Target, TargetKind, subject_of, target};
use crate::replica::evidence::known::{DelayedReport, keep_repayment};
use crate::replica::evidence::wrongful::keep_statements;
use crate::replica::replication::forks::Forks;
use crate::replica::step::rematch::TagPrefixes;
use crate::replica::step::work::Work;

mod aged;
mod checks;
mod consent;
mod destroy;
mod holes;
mod loans;
mod pending;
mod queue;
mod retention;
mod revival;

pub(crate) use aged::note_expiry;
pub(crate) use checks::{forget_checks, is_reported};
pub(crate) use consent::WithdrawnConsent;
pub(crate) use holes::{Hole, Witnesses, close_hole, holes_of, note_holes};
pub(crate) use loans::destroy_loan;
pub use queue::{destruction_begun, has_unqueued_destruction};
pub(crate) use queue::{destruction_done, purge, queue_destruction};
pub use retention::{ExpiredStatements, ROUNDS_TO_A_DAYS_LIMIT, RetentionRound};
pub(crate) use retention::{advance_mark, rewind_mark};
pub use revival::flags_revived_by;

/// The most erasures that one step carries out, or reads the target of.
const MAX_ERASED_A_STEP: usize = 64;
/// The most pending erasures that one step checks.
const MAX_CHECKED_PER_STEP: usize = 1_024;

/// Erasures whose content is not destroyed yet, and what else is destroyed in time.
#[derive(Debug, Default)]
pub(crate) struct Erasures {
    pending: pending::PendingErasures,
    /// Whether to check them even if no feed became final further up.
    check_due: bool,
    /// Where a running check continues.
    next_checked: Option<StatementId>,
    ageing: aged::Ageing,
    loans: loans::LoanExpiry,
    pub checks: checks::StoredChecks,
}

impl Erasures {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self, LedgerError> {
        let pending = pending::PendingErasures::read(ledger)?;
        Ok(Self {
            pending,
            check_due: true,
            ..Self::default()
        })
    }

    pub(crate) fn pending_count(&self) -> usize {
        self.pending.ids().len()
    }

    /// Whether further ticks have work to do, even if nothing else happens.
    pub(crate) fn is_busy(&self) -> bool {
        let is_checking = self.check_due || self.next_checked.is_some();
        (is_checking && !self.pending.ids().is_empty())
            || self.pending.is_indexing()
            || self.ageing.is_running()
            || self.loans.is_running()
            || self.checks.is_expiring()
    }

    /// Destroys some of the activities, checks and loan rows that are too old.
    pub(crate) fn destroy_expired(
        &mut self,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        self.ageing.step(work)?;
        self.checks.expire(work)?;

        // After a start, the loans wait for the scan of the checks, which spares most of them a search.
        let Some(checked) = self.checks.checked() else {
            return Ok(());
        };
        let retention = charters.limits_at(work.horizon()).retention;
        self.loans.step(retention, checked, work)
    }

    /// Has the daily scan search for the checks of these borrowers' loans.
    pub(crate) fn rematch(&mut self, tags: TagPrefixes) {
        self.loans.changed.extend(tags);
    }

    /// Requests a check of the pending erasures at the end of this step.
    pub(crate) const fn request_check(&mut self) {
        self.check_due = true;
    }

    /// Applies an `Erase` statement; returns the subject of its target, if that is known.
    pub(crate) fn apply_erase(
        &mut self,
        target: StatementId,
        row: &StatementRow,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<Option<SubjectTag>, LedgerError> {
        let key = target.to_vec();
        let mut erasure = work.draft.row::<ErasureRow>(&key)?.unwrap_or_default();
        if !erasure.erases.iter().any(|known| known.id == row.id) {
            erasure.erases.push(row.clone());
            work.draft.put(key, &erasure);
        }
        if !erasure.done {
            self.pending.insert(target, work);
            self.check_due = true;
        }
        update_erased(target, charters, work)?;
        subject_of(&work.draft, target)
    }

    /// Re-evaluates every pending erasure after a charter change.
    pub(crate) fn update_all(
        &mut self,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        self.check_due |= !self.pending.ids().is_empty();
        self.pending
            .ids()
            .iter()
            .try_for_each(|target| update_erased(*target, charters, work))
    }

    /// Destroys the content of statements whose erasure is final, some at each step.
    pub(crate) fn destroy_final(
        &mut self,
        charters: &Charters,
        forks: &mut Forks,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        for id in self.pending.index_more(work)? {
            // A charter version may have arrived while the index lacked it.
            update_erased(id, charters, work)?;
            self.check_due = true;
        }
        if self.pending.ids().is_empty() {
            self.next_checked = None;
            return Ok(());
        }

        self.check_due |= forks.take_height_rose();
        let restart = || std::mem::take(&mut self.check_due).then_some(StatementId([0; 32]));
        let Some(from) = self.next_checked.take().or_else(restart) else {
            return Ok(());
        };

        let ids = self
            .pending
            .ids()
            .range(from..)
            .take(MAX_CHECKED_PER_STEP + 1);
        // With one group, nobody confirms heads, so no `Seen` statement ever updates the heights.
        let is_alone = charters.newest().groups().len() <= 1;
        let is_final =
            |(feed, sequence): (FeedId, u64)| is_alone || forks.final_height(feed) >= sequence;

        let mut targets = 0;
        for (checked, id) in ids.copied().collect::<Vec<_>>().into_iter().enumerate() {
            if checked == MAX_CHECKED_PER_STEP || targets == MAX_ERASED_A_STEP {
                self.next_checked = Some(id);
                break;
            }
            let erasure = work.draft.row::<ErasureRow>(&id.0)?;
            // It was carried out without an update of the index, or its `Erase` is on a branch that this node has left.
            let Some(mut erasure) = erasure.filter(|it| !it.done && !it.erases.is_empty()) else {
                self.pending.remove(id, work);
                continue;
            };

            // This much is known without reading the target's record.
            let has_final_erase = erasure
                .erases
                .iter()
                .any(|row| is_final((row.feed_id(), row.position.sequence)));
            if !has_final_erase {
                continue;
            }

            targets += 1;
            let Some(target) = target(&work.draft, id)? else {
                continue;
            };
            let by = entitled_erases((id, &target), &erasure, charters, work)?;
            if !by.is_empty() && by.into_iter().all(is_final) {
                destroy::destroy(id, &target, work)?;
                erasure.done = true;
                work.draft.put(id.0, &erasure);
                self.pending.remove(id, work);
            }
        }
        Ok(())
    }
}

/// The `Erase` statements that together erase a statement; none if they are not sufficient. An activity is not erased:
/// it is destroyed when it is too old to count.
fn entitled_erases(
    (id, target): (StatementId, &Target),
    erasure: &ErasureRow,
    charters: &Charters,
    work: &Work<'_>,
) -> Result<Vec<(FeedId, u64)>, LedgerError> {
    if target.kind == TargetKind::Activity {
        return Ok(Vec::new());
    }

    let mut eligibility = Eligibility::new(&work.draft, charters);
    let mut groups: BTreeMap<&str, (FeedId, u64)> = BTreeMap::new();
    let mut quorum = usize::MAX;
    for row in &erasure.erases {
        let (placed, ineligible) = eligibility.check(row)?;
        if ineligible.is_some() {
            continue;
        }

        let place = (row.feed_id(), row.position.sequence);
        let at = placed.position.time;
        let by = placed.position.member;
        let keep = charters.limits_at(at).min_keep;
        let is_kept = at < target.position.time.plus(keep);
        if by == target.position.member
            && (!is_kept || was_wrong((id, target), placed.position, charters, work)?)
        {
            return Ok(vec![place]);
        }

        let charter = charters.newest();
        let active = charter.active().find(|(id, _)| *id == by);
        if let Some((_, member)) = active {
            groups.entry(member.group.as_str()).or_insert(place);
        }
        quorum = charter.quorum as usize;
    }

    Ok(if groups.len() >= quorum {
        groups.into_values().collect()
    } else {
        Vec::new()
    })
}

/// Whether the issuer of a statement had taken it back as a mistake before `at`. From rules 2 on it may be erased at
/// once then.
fn was_wrong(
    (id, target): (StatementId, &Target),
    at: Position,
    charters: &Charters,
    work: &Work<'_>,
) -> Result<bool, LedgerError> {
    let subject = match target.subject {
        Some(subject) if charters.rules_at(at.time) >= 2 => subject,
        // The other groups have confirmed that its content is gone (`holes`).
        _ => return Ok(target.kind == TargetKind::Destroyed),
    };

    let mut eligibility = Eligibility::new(&work.draft, charters);
    let known = evidence_of(&work.draft, subject)?
        .unwrap_or_default()
        .statements;
    let flag = known
        .iter()
        .find(|row| row.id == id)
        .map(StatementRow::placed)
        .transpose()?;

    let own = known
        .iter()
        .filter(|row| row.position.member == target.position.member);
    for row in own.filter(|row| row.position < at && row.position > target.position) {
        let (placed, None) = eligibility.check(row)? else {
            continue;
        };
        let is_wrong = match (&placed.statement, flag.as_ref().map(|flag| &flag.statement)) {
            (Statement::Withdraw(it), _) => it.statement == id && it.cause == WithdrawCause::Error,
            (Statement::Recall(recall), Some(Statement::Flag(flag))) => {
                let version = flag.rule_version.as_deref();
                recall.cause == WithdrawCause::Error
                    && recalls(recall, target.position.time, flag.reason, version)
            }
            _ => false,
        };
        if is_wrong {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Updates in the evidence whether a statement is erased.
pub(crate) fn update_erased(
    id: StatementId,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let Some(erasure) = work.draft.row::<ErasureRow>(id.as_bytes())? else {
        return Ok(());
    };
    let Some(target) = target(&work.draft, id)? else {
        return Ok(());
    };
    let Some(subject) = target.subject else {
        return Ok(());
    };

    let erased = !entitled_erases((id, &target), &erasure, charters, work)?.is_empty();
    if erased && work.member == Some(target.position.member) {
        let mut is_error = false;
        for row in &erasure.erases {
            let statement = row.placed()?.statement;
            is_error |=
                matches!(statement, Statement::Erase(it) if it.ground == EraseGround::Error);
        }
        keep_repayment(
            (id, subject),
            is_error,
            target.position.member,
            charters,
            work,
        )?;
        DelayedReport::remove_of(id, &mut work.draft)?;
    }

    let has_changed = work
        .draft
        .set_erased(subject, (target.position, id), erased)?;
    if has_changed {
        work.touched.insert(subject);
        if erased {
            keep_statements(subject, Some(target.position), charters, work)?;
        }
    }
    Ok(())
}
