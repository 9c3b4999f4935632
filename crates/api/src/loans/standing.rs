//! The standing of this member's loans: what disputes have done to one loan, and which loans need attention.

use std::collections::BTreeMap;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{LoanRow, LostActivity};
use interlock_engine::replica::{LoanIndex, LoanStanding};
use interlock_record::{SubjectTag, Time};
use interlock_wire::{timestamp, v1};

use crate::ReadContext;
use crate::responses::stored_time;

impl ReadContext {
    /// The standing of a stored loan. Blocks.
    pub(crate) fn loan_standing(&self, number: &str, row: &LoanRow) -> Result<LoanStanding> {
        let tags = row.counted().borrower.into_iter().flat_map(|it| it.all);
        let entry = self.lost_entry(number, tags.collect())?;
        let charters = self.charters.now();
        self.evidence_reader(&charters)
            .loan_standing((number, row), entry)
    }

    fn lost_entry(&self, number: &str, tags: Vec<SubjectTag>) -> Result<Option<LostActivity>> {
        let Ok(Some(counter)) = self.counter() else {
            return Ok(None);
        };
        let lost = counter.lost_entries(&self.counter_context, &[(number.to_owned(), tags)])?;
        Ok(lost[0])
    }

    /// The running loans whose arrears a dispute suppresses, or that it keeps from counting, ordered by
    /// number. Blocks.
    pub(crate) fn disputed_loans(&self) -> Result<Vec<v1::StaleLoan>> {
        // With each number go the tags of its entry, if a reinstatement would make that run again.
        let mut candidates = BTreeMap::new();
        for row in LoanIndex::Disputed.loans(&self.store, usize::MAX)? {
            candidates.extend(row.number.map(|number| (number, None)));
        }
        if let Ok(Some(counter)) = self.counter() {
            for ((number, tags), entry) in counter.loans_with_lost_entries(&self.counter_context)? {
                let is_open = entry.closed_at.is_none() && !entry.is_denied();
                let entry_tags = candidates.entry(number).or_default();
                if is_open {
                    *entry_tags = Some(tags);
                }
            }
        }

        let mut loans = Vec::new();
        for (number, entry_tags) in candidates {
            let (standing, as_of) = match (self.stored_loan(&number)?, entry_tags) {
                (Some(stored), _) => {
                    let standing = self.loan_standing(&number, &stored.row)?;
                    if !standing.needs_attention(&stored.row) {
                        continue;
                    }
                    (standing, Time::from_micros(stored.row.latest.as_of))
                }
                // Another call has recorded the loan, and no report has named it.
                (None, Some(tags)) => match self.lost_entry(&number, tags)? {
                    Some(lost) => (LoanStanding::uncounted(lost), None),
                    None => continue,
                },
                (None, None) => continue,
            };
            loans.push(v1::StaleLoan {
                loan: number,
                as_of: as_of.map(timestamp),
                standing: convert(&standing),
                ..Default::default()
            });
        }
        Ok(loans)
    }
}

/// `None` for a loan that flags and counts as usual.
pub(super) fn convert(standing: &LoanStanding) -> Option<v1::LoanStanding> {
    let block = standing.block.map(|it| v1::LoanBlock {
        since: stored_time(it.closed_at),
        denied: it.is_denial,
        lapsed: it.is_lapse,
        suppresses_arrears: standing.is_suppressed,
    });
    let uncounted = standing.uncounted.map(|it| v1::LoanUncounted {
        since: stored_time(it.closed_at),
        permanent: it.is_permanent,
    });
    (block.is_some() || uncounted.is_some()).then_some(v1::LoanStanding { block, uncounted })
}
