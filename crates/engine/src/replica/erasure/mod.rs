//! Erasure: once an entitled `Erase` is known, the erased statement counts as if it had never been
//! made, at every instant. Once the `Erase` is final, its content is destroyed.
//!
//! Entitled are the statement's issuer after the charter's `min_keep`, or at once where it has taken the statement back
//! as a mistake, and a quorum of groups at any time.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{FeedId, Position, Statement, StatementId, SubjectTag, WithdrawCause};

use crate::charter::Charters;
use crate::evidence::recalls;
use crate::ledger::rows::{ErasureRow, StatementRow, StoredRow};
use crate::ledger::{Column, Ledger, LedgerFault, evidence_of};
use crate::replica::forks::Forks;
use crate::replica::index::{Eligibility, Target, TargetKind, subject_of, target};
use crate::replica::interface::{Destruction, Effect};
use crate::replica::work::Work;

mod aged;
mod destroy;
mod holes;
mod loans;
mod retention;

pub use aged::activity_kept;
pub(crate) use aged::note_expiry;
pub use destroy::destruction_begun;
pub(crate) use destroy::{destruction_done, number_destructions};
pub(crate) use holes::{HoleSearch, holes_of};
pub(crate) use loans::destroy_loan;
pub use retention::{ExpiredStatements, MAX_OPEN_BEHIND, ROUNDS_TO_A_DAYS_LIMIT, RetentionRound};
pub(crate) use retention::{advance_mark, rewind_mark};

/// The most erasures that are carried out in one step.
const MAX_ERASED_A_STEP: usize = 64;

/// Erasures whose content is not destroyed yet.
#[derive(Debug, Default)]
pub(crate) struct Erasures {
    /// The statements to erase.
    pending: BTreeSet<StatementId>,
    /// Whether to check them at the end of this step even if no feed became final further up.
    check_due: bool,
    /// The day up to which no activity is left to destroy, and whether any was destroyed since the last purge.
    aged_until: Option<i64>,
    aged_some: bool,
    pub loans: loans::LoanExpiry,
}

impl Erasures {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self, LedgerFault> {
        let mut pending = BTreeSet::new();
        for (key, value) in ledger.all(Column::Erasures)? {
            if !ErasureRow::decode(&value)?.done
                && let Some(id) = StatementId::from_slice(&key)
            {
                pending.insert(id);
            }
        }
        let loans = loans::LoanExpiry::default();
        Ok(Self { pending, check_due: true, aged_until: None, aged_some: false, loans })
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
    ) -> Result<Option<SubjectTag>, LedgerFault> {
        let key = target.0.to_vec();
        let mut erasure = work.draft.row::<ErasureRow>(&key)?.unwrap_or_default();
        if !erasure.erases.iter().any(|known| known.id == row.id) {
            erasure.erases.push(row.clone());
            work.draft.put(key, &erasure);
        }
        if !erasure.done {
            self.pending.insert(target);
        }
        update_erased(target, charters, work)?;
        subject_of(&work.draft, target)
    }

    /// Re-evaluates every pending erasure after a charter change.
    pub(crate) fn update_all(
        &mut self,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerFault> {
        self.check_due |= !self.pending.is_empty();
        self.pending.iter().try_for_each(|target| update_erased(*target, charters, work))
    }

    /// Destroys the content of statements whose erasure is final.
    pub(crate) fn destroy_final(
        &mut self,
        charters: &Charters,
        forks: &mut Forks,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerFault> {
        if self.pending.is_empty()
            || !(forks.take_height_rose() | std::mem::take(&mut self.check_due))
        {
            return Ok(());
        }
        let mut destruction = Destruction::default();
        for id in self.pending.clone() {
            let key = id.0.to_vec();
            let Some(mut erasure) = work.draft.row::<ErasureRow>(&key)? else { continue };
            let Some(target) = target(&work.draft, id)? else { continue };
            let by = entitled_erases((id, &target), &erasure, charters, work)?;
            let is_final = by.iter().all(|(feed, sequence)| forks.final_height(*feed) >= *sequence);
            if by.is_empty() || !is_final {
                continue;
            }
            if destruction.statements.len() == MAX_ERASED_A_STEP {
                self.check_due = true;
                break;
            }
            destroy::destroy(id, &target, &mut destruction, work)?;
            erasure.done = true;
            work.draft.put(key, &erasure);
            self.pending.remove(&id);
        }
        if !destruction.statements.is_empty() {
            work.effects.push(Effect::Destroy(destruction));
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
) -> Result<Vec<(FeedId, u64)>, LedgerFault> {
    let mut eligibility = Eligibility::new(&work.draft, charters);
    let mut groups: BTreeMap<&str, (FeedId, u64)> = BTreeMap::new();
    let mut quorum = usize::MAX;
    if target.kind == TargetKind::Activity {
        return Ok(Vec::new());
    }
    for row in &erasure.erases {
        let (placed, ineligible) = eligibility.check(row)?;
        if ineligible.is_some() {
            continue;
        }
        let place = (row.feed_id(), row.position.sequence);
        let (at, by) = (placed.position.time, placed.position.member);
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
    Ok(if groups.len() >= quorum { groups.into_values().collect() } else { Vec::new() })
}

/// Whether the issuer of a statement had taken it back as a mistake before `at`. From rules 2 on it may be erased at
/// once then.
fn was_wrong(
    (id, target): (StatementId, &Target),
    at: Position,
    charters: &Charters,
    work: &Work<'_>,
) -> Result<bool, LedgerFault> {
    let Some(subject) = target.subject.filter(|_| charters.rules_at(at.time) >= 2) else {
        return Ok(false);
    };
    let mut eligibility = Eligibility::new(&work.draft, charters);
    let known = evidence_of(&work.draft, subject)?.unwrap_or_default().statements;
    let flag = known.iter().find(|row| row.id == id).map(StatementRow::placed).transpose()?;
    let own = known.iter().filter(|row| row.position.member == target.position.member);
    for row in own.filter(|row| row.position < at && row.position > target.position) {
        let (placed, None) = eligibility.check(row)? else { continue };
        let is_wrong = match (&placed.statement, flag.as_ref().map(|flag| &flag.statement)) {
            (Statement::Withdraw(it), _) => it.statement == id && it.cause == WithdrawCause::Error,
            (Statement::Recall(it), Some(Statement::Flag(flag))) => {
                let version = flag.rule_version.as_deref();
                it.cause == WithdrawCause::Error
                    && recalls(it, target.position.time, flag.reason, version)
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
) -> Result<(), LedgerFault> {
    let Some(erasure) = work.draft.row::<ErasureRow>(id.as_bytes())? else { return Ok(()) };
    let Some(target) = target(&work.draft, id)? else { return Ok(()) };
    let Some(subject) = target.subject else { return Ok(()) };
    let erased = !entitled_erases((id, &target), &erasure, charters, work)?.is_empty();
    if work.draft.set_erased(subject, (target.position, id), erased)? {
        work.touched.insert(subject);
    }
    Ok(())
}
