//! Keeps this member's application checks for as long as their applications, and gives a granted loan
//! the summary of its check.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Span, StatementId, SubjectTag, Time};
use interlock_rules::charter::day_of;

use crate::ledger::rows::{CheckPage, CheckRow, LoanCheckRow, LoanRow, PackedLoanRow};
use crate::ledger::{Column, LOAN_CHECKS, Result, loan_key};
use crate::replica::replication::erasure::queue::{destroy_key, purge};
use crate::replica::step::rematch::TagPrefixes;
use crate::replica::step::work::Work;

/// How many deleted applications are remembered at most.
const MAX_DELETED: usize = 65_536;
/// How long they are remembered at least.
const DELETED_KEPT: Span = Span::from_secs(3_600);

/// Writes and removes the rows of checks.
#[derive(Debug, Default)]
pub(crate) struct StoredChecks {
    /// When applications and loans were deleted. Their checks may still be on the way to the writer.
    deleted: BTreeMap<StatementId, Time>,
    /// The day of the last scan for expired checks.
    day: Option<i64>,
    /// Where that scan continues.
    next_tag: Option<Vec<u8>>,
    /// Where the scan of the loans' summaries continues.
    next_summary: Option<Vec<u8>>,
    /// The tags that may have checks. `None` until the first scan has ended.
    checked: Option<TagPrefixes>,
    /// The same, as far as the next scan has come.
    next_checked: TagPrefixes,
}

impl StoredChecks {
    pub(crate) fn store(&mut self, rows: &[CheckRow], work: &mut Work<'_>) {
        for row in rows {
            let id = if row.is_drawdown() {
                Some(CheckRow::loan_id(&row.subject, &row.case_ref))
            } else {
                StatementId::from_slice(&row.application)
            };
            let deleted_at = id.and_then(|id| self.deleted.get(&id));
            if deleted_at.is_none_or(|at| row.answered_at > Some(at.micros())) {
                work.draft.put(row.key(), row);
                work.rematch.insert(&row.subject);
                self.next_checked.insert(&row.subject);
                if let Some(checked) = &mut self.checked {
                    checked.insert(&row.subject);
                }
            }
        }
    }

    /// The tags that may have checks, once a scan has found them.
    pub(super) const fn checked(&self) -> Option<&TagPrefixes> {
        self.checked.as_ref()
    }

    /// Removes the checks of an application that this step deletes. `case_ref` also finds those from before
    /// it was moved to the counter, which have another id.
    pub(crate) fn delete_application(
        &mut self,
        (subject, id): (SubjectTag, StatementId),
        case_ref: Option<&str>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        self.note_deleted(id, work.now);
        let mut rows = CheckRow::under(&work.draft, &subject.0)?;
        rows.extend(
            LoanCheckRow::under(&work.draft, &subject.0)?
                .into_iter()
                .map(|it| it.check),
        );
        let same = rows
            .iter()
            .filter(|it| !it.is_drawdown() && Some(it.case_ref.as_str()) == case_ref);
        let ids: BTreeSet<_> = same
            .filter_map(|it| StatementId::from_slice(&it.application))
            .chain([id])
            .collect();
        forget_checks(
            &ids.into_iter()
                .map(|id| (subject, id, Time::MAX))
                .collect::<Vec<_>>(),
            work,
        )
    }

    /// Removes the drawdown checks of a loan that this step deletes, under all of its borrower's tags.
    pub(crate) fn delete_loan(
        &mut self,
        number: &str,
        subject: SubjectTag,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let loan = work.draft.row::<PackedLoanRow>(&loan_key(number))?;
        let reported = loan.map_or_default(|it| it.0.borrower_tags());
        let tags = if reported.contains(&subject) {
            reported
        } else {
            vec![subject]
        };
        tags.into_iter()
            .try_for_each(|tag| self.delete_drawdowns(number, tag, work))
    }

    /// Removes the drawdown checks that named a loan under one tag.
    pub(crate) fn delete_drawdowns(
        &mut self,
        number: &str,
        tag: SubjectTag,
        work: &mut Work<'_>,
    ) -> Result<()> {
        self.note_deleted(CheckRow::loan_id(&tag.0, number), work.now);
        for row in CheckRow::under(&work.draft, &tag.0)? {
            if row.is_drawdown() && row.case_ref == number {
                destroy(row.key(), work);
            }
        }
        Ok(())
    }

    fn note_deleted(&mut self, id: StatementId, now: Time) {
        if self.deleted.len() == MAX_DELETED {
            self.deleted.pop_first();
        }
        self.deleted.insert(id, now);
    }

    pub(super) const fn is_expiring(&self) -> bool {
        self.next_tag.is_some() || self.next_summary.is_some()
    }

    /// Continues the daily scan. Readers ignore an expired check at once.
    pub(super) fn expire(&mut self, work: &mut Work<'_>) -> Result<()> {
        let now = work.horizon();
        if !self.is_expiring() && self.day.replace(day_of(now)) != Some(day_of(now)) {
            self.next_tag = Some(Vec::new());
            self.next_summary = Some(LOAN_CHECKS.to_vec());
            self.deleted.retain(|_, at| now < at.plus(DELETED_KEPT));
        }
        self.expire_summaries(work)?;
        let Some(from) = self.next_tag.take() else {
            return Ok(());
        };
        let page = CheckPage::read(&work.draft, &from)?;
        for (tag, rows) in page.tags {
            self.next_checked.insert(&tag);
            let mut expired: BTreeSet<_> = rows.iter().map(CheckRow::key).collect();
            for kept in CheckRow::current(rows, now) {
                expired.remove(&kept.key());
            }
            for key in expired {
                destroy(key, work);
            }
        }
        self.next_tag = page.next;
        if self.next_tag.is_none() {
            self.checked = Some(std::mem::take(&mut self.next_checked));
        }
        Ok(())
    }

    /// Destroys the summaries whose loans are gone, or have another borrower or grant date.
    fn expire_summaries(&mut self, work: &mut Work<'_>) -> Result<()> {
        let Some(from) = self.next_summary.take() else {
            return Ok(());
        };
        let (summaries, next) = LoanCheckRow::page(&work.draft, &from)?;
        for summary in summaries {
            let loan = work.draft.row::<PackedLoanRow>(&summary.loan)?;
            if loan.is_none_or(|it| !summary.is_kept_by(&it.0)) {
                destroy_summary(&summary, work);
            }
        }
        self.next_summary = next;
        Ok(())
    }
}

/// Whether reports still name this borrower's loan. A correction can delete the activity of a loan that exists.
pub(crate) fn is_reported(number: &str, tag: SubjectTag, work: &Work<'_>) -> Result<bool> {
    let loan = work.draft.row::<PackedLoanRow>(&loan_key(number))?;
    Ok(loan.is_some_and(|row| row.0.borrower_tags().contains(&tag)))
}

/// Removes each application's checks up to a time, and the loans' summaries of them. That includes the checks of
/// its case number from before it was recorded. A [`CheckRow::loan_id`] removes drawdown checks.
pub(crate) fn forget_checks(
    applications: &[(SubjectTag, StatementId, Time)],
    work: &mut Work<'_>,
) -> Result<()> {
    for (subject, id, until) in applications {
        let mut rows = CheckRow::under(&work.draft, &subject.0)?;
        let mut summaries = LoanCheckRow::under(&work.draft, &subject.0)?;
        rows.retain(|it| it.summary.at <= until.micros());
        summaries.retain(|it| it.check.summary.at <= until.micros());

        for row in rows.iter().filter(|it| it.is_drawdown()) {
            let is_named = CheckRow::loan_id(&row.subject, &row.case_ref) == *id;
            if is_named && !is_reported(&row.case_ref, *subject, work)? {
                destroy(row.key(), work);
            }
        }

        let mut all = rows.iter().chain(summaries.iter().map(|it| &it.check));
        let Some(named) = all.find(|it| it.application == id.0) else {
            continue;
        };
        work.rematch.insert(&subject.0);
        let unrecorded = CheckRow::unrecorded_id(&named.case_ref);
        let is_deleted = |row: &CheckRow| {
            row.application == id.0 || (!named.is_drawdown() && row.application == unrecorded.0)
        };
        for row in rows.iter().filter(|it| is_deleted(it)) {
            destroy(row.key(), work);
        }
        for summary in summaries.iter().filter(|it| is_deleted(&it.check)) {
            destroy_summary(summary, work);
        }
    }
    Ok(())
}

/// Gives a recent loan the summary of the check that most likely led to it.
pub(super) fn link_check(key: &[u8], loan: &LoanRow, work: &mut Work<'_>) -> Result<()> {
    let Some(best) = LoanCheckRow::of_best_check(&work.draft, key, loan, work.now)? else {
        return Ok(());
    };
    let known = LoanCheckRow::of_loan(&work.draft, key, loan)?;
    if known
        .as_ref()
        .is_none_or(|it| !it.fits(loan) || best.rank() < it.rank())
    {
        // A summary that no longer fits may still have the new one's key.
        let overwritten = work.draft.row::<LoanCheckRow>(&best.key())?;
        for old in known
            .iter()
            .chain(overwritten.iter().filter(|it| Some(*it) != known.as_ref()))
        {
            destroy_summary(old, work);
        }
        work.draft.put(best.key(), &best);
    }
    Ok(())
}

fn destroy_summary(summary: &LoanCheckRow, work: &mut Work<'_>) {
    work.rematch.insert(&summary.check.subject);
    destroy(summary.key(), work);
    if let Some(id) = summary.content_key() {
        destroy_key(id, work);
    }
}

fn destroy(key: Vec<u8>, work: &mut Work<'_>) {
    purge(Column::Retention, &key, work);
    work.draft.remove(Column::Retention, key);
}

#[cfg(test)]
mod tests;
