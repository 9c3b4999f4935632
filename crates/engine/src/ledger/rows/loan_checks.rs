//! The summary of the application check that led to a loan. It has a row and a content key of its own,
//! so that deleting the application finds it by the tag, and removes it from backups without the loan.

use std::cmp::Reverse;

use interlock_record::{Span, StatementId, Time};
use sha2::{Digest as _, Sha256};

use super::{CheckRow, CheckSummary, LoanRow};
use crate::ledger::{
    Column, LOAN_CHECKS, Ledger, Result, decode_all, end_of_prefix, loan_key, row, rows_under,
};
use crate::local::IdentifierTags;

/// How long before a loan's grant its check may be.
const BEFORE_GRANT: Span = Span::from_days(30);
/// For how long after a loan's grant its check may still be stored.
const MATCHED_FOR: Span = Span::from_days(180);
/// Midnight in any time zone is a multiple of this.
const ZONE_STEP: Span = Span::from_secs(900);
const ROWS_PER_PAGE: usize = 256;

/// What a loan keeps of its check.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct LoanCheckRow {
    /// The id of the content key that seals the row in backups, 32 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub content_id: Vec<u8>,
    /// The loan's key.
    #[prost(bytes = "vec", tag = "2")]
    pub loan: Vec<u8>,
    /// The check, with only its summary, subject, application and case number.
    #[prost(message, required, tag = "3")]
    pub check: CheckRow,
    /// The application's most severe earlier check, if `check` is milder, as it may be after proof was given.
    #[prost(message, optional, tag = "20")]
    pub most_severe: Option<CheckSummary>,
    /// The time of the check that matched the loan, if `check` is a more severe one under another tag.
    #[prost(sint64, optional, tag = "21")]
    pub matched_at: Option<i64>,
}

/// The application that a loan report names.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct NamedApplicationRow {
    /// The `as_of` of the report, µs.
    #[prost(sint64, tag = "1")]
    pub as_of: i64,
    /// The digest of the application's number.
    #[prost(fixed64, tag = "2")]
    pub digest: u64,
}

impl NamedApplicationRow {
    /// What a loan stores instead of an application's number. It is compared only with the borrower's own checks.
    pub fn digest_of(case_ref: &str) -> u64 {
        LoanRow::id_prefix(CheckRow::unrecorded_id(case_ref))
    }
}

impl LoanCheckRow {
    /// The start of every `content_id`. It tells a sealed summary from a sealed loan.
    pub const ID_PREFIX: &[u8] = b"summary\0";

    pub(crate) fn new(key: &[u8], loan: &LoanRow, check: CheckRow, now: Time) -> Self {
        let CheckRow {
            summary,
            subject,
            application,
            case_ref,
            ..
        } = check;
        let times = [summary.at, now.micros()].map(i64::to_be_bytes);
        let digest = Sha256::digest([loan.content_id.as_slice(), times.as_flattened()].concat());
        Self {
            content_id: [Self::ID_PREFIX, &digest[Self::ID_PREFIX.len()..]].concat(),
            loan: key.to_vec(),
            check: CheckRow {
                summary,
                subject,
                application,
                case_ref,
                ..CheckRow::default()
            },
            most_severe: None,
            matched_at: None,
        }
    }

    /// The summary of the loan with this key, if the loan still keeps it.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn of_loan(ledger: &dyn Ledger, key: &[u8], loan: &LoanRow) -> Result<Option<Self>> {
        for tag in loan.identifiers.iter().flat_map(|it| &it.tags) {
            let stored = row::<Self>(ledger, &[LOAN_CHECKS, tag.as_slice(), key].concat())?;
            if stored.as_ref().is_some_and(|it| it.is_kept_by(loan)) {
                return Ok(stored);
            }
        }
        Ok(None)
    }

    /// A new summary of the stored check that most likely led to a loan.
    pub(crate) fn of_best_check(
        ledger: &dyn Ledger,
        key: &[u8],
        loan: &LoanRow,
        now: Time,
    ) -> Result<Option<Self>> {
        if loan.granted_before() < Some(now.minus(MATCHED_FOR).micros()) {
            return Ok(None);
        }

        let mut borrower = loan.borrower();
        let tags = borrower.iter().flat_map(|it| it.all.iter().copied());
        let mut checks = CheckRow::of_person(ledger, tags, Vec::new(), now)?;
        checks.retain(|it| !it.is_drawdown());

        IdentifierTags::retain_personal(&mut borrower);
        // Other people can use the same phone, card or device. So a check under one of these counts as the
        // borrower's only if the application's or the loan's number links it to the loan.
        let is_borrowers = |row: &Self| {
            loan.application().is_some()
                || row.has_loan_number()
                || borrower
                    .iter()
                    .flat_map(|own| &own.all)
                    .any(|tag| row.check.subject == tag.0)
        };
        let rows = checks
            .iter()
            .map(|it| Self::new(key, loan, it.clone(), now));
        let candidates = rows.clone().filter(is_borrowers);
        let Some(best) = candidates.filter(|it| it.fits(loan)).min_by_key(Self::rank) else {
            return Ok(None);
        };

        // The matching check may be milder because proof was given, so the most severe one is kept too.
        let last = best.check.summary;
        let has_same_tag = |it: &Self| it.check.subject == best.check.subject;
        let severe = rows
            .filter(|it| it.check.case_ref == best.check.case_ref)
            .filter(|row| {
                if has_same_tag(row) {
                    row.check.summary.at <= last.at
                } else {
                    row.fits(loan)
                }
            })
            .filter(|it| it.check.summary.severity() > last.severity())
            .max_by_key(|it| it.check.summary.severity());

        Ok(Some(match severe {
            // Deleting an application finds its answers by the tag, so a row has the answers under only one.
            Some(other) if !has_same_tag(&other) => Self {
                matched_at: Some(last.at),
                ..other
            },
            same => Self {
                most_severe: same.map(|it| it.check.summary),
                ..best
            },
        }))
    }

    /// Of the checks that fit a loan, the one with the lowest rank is kept.
    pub(crate) fn rank(&self) -> (bool, Reverse<i64>, bool) {
        let summary = self.check.summary;
        (
            !self.has_loan_number(),
            Reverse(self.matched_at.unwrap_or(summary.at)),
            summary.measure.is_none(),
        )
    }

    /// The summaries of the checks under a tag.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn under(ledger: &dyn Ledger, tag: &[u8]) -> Result<Vec<Self>> {
        rows_under(ledger, &[LOAN_CHECKS, tag].concat())
    }

    /// Some summaries from a key on, and the key at which the next page starts.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn page(ledger: &dyn Ledger, from: &[u8]) -> Result<(Vec<Self>, Option<Vec<u8>>)> {
        let mut rows = ledger.range(
            Column::Retention,
            from,
            &end_of_prefix(LOAN_CHECKS),
            ROWS_PER_PAGE + 1,
        )?;
        let next = rows.get(ROWS_PER_PAGE).map(|(key, _)| key.clone());
        rows.truncate(ROWS_PER_PAGE);
        Ok((decode_all(&rows)?, next))
    }

    /// The one or two checks that it keeps, the older first.
    pub fn into_checks(self) -> Vec<CheckRow> {
        let earlier = self.most_severe.map(|summary| CheckRow {
            summary,
            ..self.check.clone()
        });
        earlier.into_iter().chain([self.check]).collect()
    }

    /// The id of its content key.
    pub fn content_key(&self) -> Option<StatementId> {
        StatementId::from_slice(&self.content_id)
    }

    /// Its key in the column `retention`.
    pub fn key(&self) -> Vec<u8> {
        [
            LOAN_CHECKS,
            self.check.subject.as_slice(),
            self.loan.as_slice(),
        ]
        .concat()
    }

    /// Whether the application has the loan's number.
    fn has_loan_number(&self) -> bool {
        loan_key(&self.check.case_ref) == self.loan
    }

    /// Whether the check can have led to the loan. Without a grant date, only a number tells.
    pub(crate) fn fits(&self, loan: &LoanRow) -> bool {
        let is_named = |digest| digest == NamedApplicationRow::digest_of(&self.check.case_ref);
        self.is_kept_by(loan) && loan.application().is_none_or(is_named)
    }

    /// Like [`Self::fits`], whichever application the loan names. A mistyped number must not destroy a summary
    /// whose check has expired.
    pub(crate) fn is_kept_by(&self, loan: &LoanRow) -> bool {
        let at = self.check.summary.at;
        let is_recent = loan
            .granted_at()
            .is_some_and(|grant| grant - BEFORE_GRANT.micros() <= at);
        loan.identifiers.iter().any(|it| it.tags.contains(&self.check.subject))
            // A stored row may match a loan to a drawdown check.
            && !self.check.is_drawdown()
            && Some(at) < loan.granted_before()
            && (is_recent || loan.application().is_some() || self.has_loan_number())
    }
}

impl LoanRow {
    /// A time by which it had been granted, µs. A date stands for its whole day, and a full second for that second.
    pub(crate) fn granted_before(&self) -> Option<i64> {
        let at = self
            .granted_at()
            .or_else(|| Some(self.history.first()?.state.as_of))?;
        let second = Span::from_secs(1);
        let units = [(ZONE_STEP, Span::from_days(1)), (second, second)];
        let unit = units.into_iter().find(|(step, _)| at % step.micros() == 0);
        Some(at + unit.map_or(1, |(_, length)| length.micros()))
    }
}
