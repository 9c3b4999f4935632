//! Keeps this member's application checks for as long as their applications, and gives a granted loan
//! the summary of its check.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{ActivityKind, Span, StatementId, SubjectTag, Time};

use crate::charter::day_of;
use crate::ledger::rows::{CheckPage, CheckRow, LoanRow, PackedLoanRow};
use crate::ledger::{Column, LedgerError, loan_key};
use crate::local::IdentifierTags;
use crate::replica::replication::erasure::aged::activity_kept;
use crate::replica::replication::erasure::queue::purge;
use crate::replica::step::work::Work;

/// How many deleted applications are remembered at most.
const MAX_DELETED: usize = 65_536;
/// How long they are remembered at least.
const DELETED_KEPT: Span = Span::from_secs(3_600);
/// How long before a loan's grant its check may be.
const BEFORE_GRANT: Span = Span::from_days(30);
/// How long after it: many grants are dated at midnight.
const AFTER_GRANT: Span = Span::from_days(1);
/// Midnight in any time zone is a multiple of this.
const ZONE_STEP: Span = Span::from_secs(900);

/// Writes and removes the rows of checks.
#[derive(Debug, Default)]
pub(crate) struct StoredChecks {
    /// When applications were deleted. Their checks may still be on the way to the writer.
    deleted: BTreeMap<StatementId, Time>,
    /// The day of the last scan for expired checks.
    day: Option<i64>,
    /// Where that scan continues.
    next_tag: Option<Vec<u8>>,
}

impl StoredChecks {
    pub(crate) fn store(&self, rows: &[CheckRow], work: &mut Work<'_>) {
        for row in rows {
            let id = StatementId::from_slice(&row.application);
            let deleted_at = id.and_then(|id| self.deleted.get(&id));
            if deleted_at.is_none_or(|at| row.answered_at > Some(at.micros())) {
                work.draft.put(row.key(), row);
            }
        }
    }

    /// Removes the checks of an application that this step deletes. `case_ref` also finds those from before
    /// it was moved to the counter, which have another id.
    pub(crate) fn delete_application(
        &mut self,
        (subject, id): (SubjectTag, StatementId),
        case_ref: Option<&str>,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        if self.deleted.len() == MAX_DELETED {
            self.deleted.pop_first();
        }
        self.deleted.insert(id, work.now);
        let rows = CheckRow::under(&work.draft, &subject.0)?;
        let same = rows.iter().filter(|it| Some(it.case_ref.as_str()) == case_ref);
        let ids: BTreeSet<_> =
            same.filter_map(|it| StatementId::from_slice(&it.application)).chain([id]).collect();
        forget_checks(&ids.into_iter().map(|id| (subject, id, Time::MAX)).collect::<Vec<_>>(), work)
    }

    pub(super) const fn is_expiring(&self) -> bool {
        self.next_tag.is_some()
    }

    /// Continues the daily scan. Readers ignore an expired check at once.
    pub(super) fn expire(&mut self, work: &mut Work<'_>) -> Result<(), LedgerError> {
        let now = work.horizon();
        if self.next_tag.is_none() && self.day.replace(day_of(now)) != Some(day_of(now)) {
            self.next_tag = Some(Vec::new());
            self.deleted.retain(|_, at| now < at.plus(DELETED_KEPT));
        }
        let Some(from) = self.next_tag.take() else { return Ok(()) };
        let page = CheckPage::read(&work.draft, &from)?;
        for rows in page.tags.into_values() {
            let mut expired: BTreeSet<_> = rows.iter().map(CheckRow::key).collect();
            for kept in CheckRow::current(rows, now) {
                expired.remove(&kept.key());
            }
            for key in expired {
                destroy(key, work);
            }
        }
        self.next_tag = page.next;
        Ok(())
    }
}

/// Removes each application's checks up to a time, and their summaries in loans. That includes the checks of
/// its case number from before it was recorded.
pub(crate) fn forget_checks(
    applications: &[(SubjectTag, StatementId, Time)],
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    for (subject, id, until) in applications {
        let mut rows = CheckRow::under(&work.draft, &subject.0)?;
        rows.retain(|it| it.summary.at <= until.micros());
        let Some(named) = rows.iter().find(|it| it.application == id.0) else { continue };
        let unrecorded = CheckRow::unrecorded_id(&named.case_ref);
        for row in rows.iter().filter(|it| it.application == id.0 || it.application == unrecorded.0)
        {
            destroy(row.key(), work);
            for key in &row.loans {
                if let Some(mut loan) = work.draft.row::<PackedLoanRow>(key)?
                    && loan.0.check.take_if(|it| *it == row.summary).is_some()
                {
                    work.draft.put(key.clone(), &loan);
                    purge(Column::Retention, key, work);
                }
            }
        }
    }
    Ok(())
}

/// Gives a loan the summary of the check that led to it. Returns whether the loan has changed.
pub(super) fn link_check(
    key: &[u8],
    loan: &mut LoanRow,
    work: &mut Work<'_>,
) -> Result<bool, LedgerError> {
    let Some(granted_at) = loan.grant.and_then(|it| Time::from_micros(it.granted_at)) else {
        return Ok(loan.check.take().is_some());
    };
    let period = granted_at.minus(BEFORE_GRANT).micros()..=granted_at.plus(AFTER_GRANT).micros();
    let is_corrected = loan.check.take_if(|it| !period.contains(&it.at)).is_some();
    let due = granted_at.plus(AFTER_GRANT)..granted_at.plus(activity_kept(ActivityKind::Applied));
    if loan.check.is_some() || !due.contains(&work.now) {
        return Ok(is_corrected);
    }
    let mut borrower = loan.borrower();
    IdentifierTags::retain_personal(&mut borrower);
    let tags = borrower.into_iter().flat_map(|it| it.all);
    let checks = CheckRow::of_person(&work.draft, tags, Vec::new(), work.now)?;
    let near = checks.into_iter().filter(|it| period.contains(&it.summary.at));
    let is_date = granted_at.micros() % ZONE_STEP.micros() == 0;
    let latest = if is_date { *period.end() } else { granted_at.micros() };
    let rank = |it: &CheckRow| {
        (loan_key(&it.case_ref) != key, it.summary.at > latest, it.summary.at.abs_diff(latest))
    };
    let Some(mut check) = near.min_by_key(rank) else {
        return Ok(is_corrected);
    };
    loan.check = Some(check.summary);
    check.loans.push(key.to_vec());
    work.draft.put(check.key(), &check);
    Ok(true)
}

fn destroy(key: Vec<u8>, work: &mut Work<'_>) {
    purge(Column::Retention, &key, work);
    work.draft.remove(Column::Retention, key);
}

#[cfg(test)]
mod tests;
