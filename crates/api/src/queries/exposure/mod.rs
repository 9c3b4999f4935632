//! Decides whether one of this member's loans is at risk: its borrower has a measure, and another
//! member's flag on an identity document. Without a measure, unpaid arrears there make it *mild*.
//! `borrower.rs` assesses the borrower, and `elsewhere.rs` reads those flags.
//!
//! Nothing here logs. A caller that discloses a loan must write its subjects to the look-up log.

mod borrower;
mod cache;
mod elsewhere;
mod linked;

use std::sync::Arc;
use std::time::Instant;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::local::IdentifierTags;
use interlock_node::config::Amount;
use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_types::loans::LoanStatus;
use interlock_wire::v1;

use self::borrower::BorrowerAtRisk;
use self::cache::BorrowerCache;
pub(crate) use self::linked::LinkedDocuments;
use crate::ReadContext;
use crate::borrower::Borrower;
use crate::responses::{OwnView, stored_time};

/// Selects among the loans at risk.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ExposureFilter {
    pub min_measure: Option<Measure>,
    pub news_since: Option<Time>,
    pub include_mild: bool,
}

/// A loan at risk.
pub(crate) struct LoanAtRisk {
    pub row: v1::ExposedLoan,

    /// The borrower's preferred identifier, and every other one about which the row says something.
    pub subjects: Vec<SubjectTag>,
}

/// The borrowers that one scan has assessed, with one filter.
pub(crate) struct AssessedBorrowers {
    linked: LinkedDocuments,
    cache: BorrowerCache<Option<BorrowerAtRisk>>,
}

impl AssessedBorrowers {
    /// `linked` must have been given all customers.
    pub(crate) fn new(linked: LinkedDocuments) -> Self {
        Self {
            linked,
            cache: BorrowerCache::default(),
        }
    }
}

/// Reads loans as of one time. It is cheap to make, so a long scan keeps none.
pub(crate) struct ExposureReader<'a> {
    context: &'a ReadContext,
    charters: Arc<Charters>,
    view: Arc<OwnView>,
    filter: ExposureFilter,
    now: Time,
}

impl<'a> ExposureReader<'a> {
    pub(crate) fn new(context: &'a ReadContext, filter: ExposureFilter) -> Self {
        Self {
            context,
            charters: context.charters.now(),
            view: context.own_view(),
            filter,
            now: context.now(),
        }
    }

    /// Whether a loan is running or written off. An expired row stays on disk until it is purged.
    pub(crate) fn is_in_book(&self, loan: &LoanRow) -> bool {
        let retention = self.charters.limits_at(self.now).retention;
        loan.is_running() && self.now < loan.expires_at(retention)
    }

    /// Whether a document lacks its tag under the current pepper. A report also stores the tags
    /// under the peppers that are scheduled.
    pub(crate) fn is_outdated(&self, loan: &LoanRow, document: &IdentifierTags) -> bool {
        let newest_first = document.all.iter().rev();
        let scheduled = newest_first.take_while(|tag| **tag != document.current);
        let epoch = self.charters.at(self.now).pepper_epoch;
        scheduled.count() < epoch.saturating_sub(loan.epoch) as usize
    }

    /// `None` if the loan is not at risk, or the filter leaves it out. Blocks.
    pub(crate) fn assess(
        &self,
        loan: &LoanRow,
        identifiers: Vec<IdentifierTags>,
        assessed: &mut AssessedBorrowers,
    ) -> Result<Option<LoanAtRisk>, LedgerError> {
        if !identifiers.iter().any(IdentifierTags::is_document) {
            return Ok(None);
        }
        let borrower = Borrower::with(identifiers);
        let tags: Vec<_> = borrower.tags().collect();
        if let Some(at_risk) = assessed.cache.get(&tags) {
            return self.assess_loan(loan, &tags, at_risk.as_ref());
        }
        if !self.may_be_at_risk(&tags, &assessed.linked)? {
            return Ok(None);
        }

        let started = Instant::now();
        let at_risk = self.assess_borrower(&borrower)?;
        let cost = started.elapsed();

        let found = self.assess_loan(loan, &tags, at_risk.as_ref());
        assessed.cache.insert(&tags, at_risk, cost);
        found
    }

    /// Completes the assessment of the borrower with these tags for one loan.
    fn assess_loan(
        &self,
        loan: &LoanRow,
        tags: &[SubjectTag],
        borrower: Option<&BorrowerAtRisk>,
    ) -> Result<Option<LoanAtRisk>, LedgerError> {
        let Some(borrower) = borrower else {
            return Ok(None);
        };
        let state = &loan.latest;
        // Mild arrears are an early warning, for which a write-off is too late.
        if borrower.row.mild && state.status() == LoanStatus::WrittenOff {
            return Ok(None);
        }

        let since = self.filter.news_since;
        let is_new_loan = since.is_some_and(|it| loan.latest_start() >= it.micros());
        let is_news = is_new_loan || borrower.is_news;
        if !is_news || !self.may_monitor(loan, tags, borrower)? {
            return Ok(None);
        }

        let amount = |units: Option<u64>| units.map(|it| Amount(it).to_string());
        let row = v1::ExposedLoan {
            loan: loan.number.clone().unwrap_or_default(),
            status: state.status,
            days_overdue: state.days_overdue,
            overdue_amount: amount(state.overdue_amount).unwrap_or_default(),
            balance: amount(state.balance).unwrap_or_default(),
            as_of: stored_time(state.as_of),
            on_time: state.is_caught_up(),
            ..borrower.row.clone()
        };
        Ok(Some(LoanAtRisk {
            row,

            subjects: borrower.subjects.clone(),
        }))
    }

    /// Whether the loan entitles this member to watch its borrower. It does not while it is denied,
    /// or after consent was withdrawn.
    fn may_monitor(
        &self,
        loan: &LoanRow,
        tags: &[SubjectTag],
        borrower: &BorrowerAtRisk,
    ) -> Result<bool, LedgerError> {
        let number = loan.number.as_deref().unwrap_or_default();
        if borrower.may_have_disputed(number, loan) {
            let standing = self.context.loan_standing(number, loan)?;
            if standing.block.is_some_and(|it| it.is_denial) {
                return Ok(false);
            }
        }

        let reader = self.context.evidence_reader(&self.charters);
        Ok(!reader.is_consent_withdrawn(number, tags)?)
    }
}
