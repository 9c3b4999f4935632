//! This member's application and drawdown checks, each with its answer. Times are in µs.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Digest, Measure, StatementId, SubjectTag, Time};

use super::measure;
use crate::ledger::{CHECKS, Column, Ledger, Result, decode_all, end_of_prefix, rows_under};

/// A page has this many rows, and the remaining ones of its last tag.
const ROWS_PER_PAGE: usize = 512;
/// The start of every [`CheckRow::drawdown_id`].
const DRAWDOWN_PREFIX: &[u8] = b"drawdown";

/// One check.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct CheckRow {
    /// The result.
    #[prost(message, required, tag = "1")]
    pub summary: CheckSummary,
    /// The tag under which the application is recorded.
    #[prost(bytes = "vec", tag = "2")]
    pub subject: Vec<u8>,
    /// The application's id, [`Self::unrecorded_id`] or [`Self::drawdown_id`].
    #[prost(bytes = "vec", tag = "3")]
    pub application: Vec<u8>,
    /// The application's number.
    #[prost(string, tag = "4")]
    pub case_ref: String,
    /// The API's `LastCheck`, unless the counts were unknown.
    #[prost(bytes = "vec", optional, tag = "5")]
    pub findings: Option<Vec<u8>>,
    /// The API's `Attributes`, if the answer had them.
    #[prost(bytes = "vec", optional, tag = "6")]
    pub attributes: Option<Vec<u8>>,
    /// When the application expires.
    #[prost(sint64, tag = "7")]
    pub expires_at: i64,
    /// Whether it linked the applicant to a phone, card or device, which prolongs the application.
    #[prost(bool, tag = "8")]
    pub has_links: bool,
    /// The node's time, different for each of its checks. Unset if the row was rebuilt from the counter.
    #[prost(sint64, optional, tag = "9")]
    pub answered_at: Option<i64>,
    /// The number of the subject's type of identifier. Set with `lender_ranges`.
    #[prost(uint32, tag = "10")]
    pub id_type: u32,
    /// What the counter's answer implies for any activity rule. Empty without a counter.
    #[prost(message, repeated, tag = "11")]
    pub lender_ranges: Vec<LenderRange>,
    /// The [prefixes](Self::tag_prefix) of the applicant's other tags, under which the application may also
    /// have been checked.
    #[prost(fixed64, repeated, tag = "12")]
    pub other_tags: Vec<u64>,
}

/// The part of a check that a granted loan keeps.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct CheckSummary {
    /// The time of the check, by the counter's clock if the counter answered it.
    #[prost(sint64, tag = "1")]
    pub at: i64,
    /// The measure in the answer. Unset if the check was rebuilt from the counter.
    #[prost(uint32, optional, tag = "2")]
    pub measure: Option<u32>,
    /// The measure that this member's own evidence and manual actions required, if it is known. Unset at a degraded node.
    #[prost(uint32, optional, tag = "3")]
    pub own_measure: Option<u32>,
    /// Whether the answer was complete. Unset with `measure`.
    #[prost(bool, optional, tag = "4")]
    pub is_complete: Option<bool>,
    /// The number of lenders applied to, if it was known.
    #[prost(uint32, optional, tag = "5")]
    pub lenders: Option<u32>,
    /// The number of running loans, if it was known.
    #[prost(uint32, optional, tag = "6")]
    pub loans: Option<u32>,
    /// Whether the counts were partial, or the counter was recovering.
    #[prost(bool, tag = "7")]
    pub is_partial: bool,
    /// Whether the node was in simulated mode, which answers NONE whatever the evidence.
    #[prost(bool, tag = "20")]
    pub is_simulated: bool,
    /// Why the node was degraded: one bit for each number of the API's `DegradedReason`. 0 if it was ready.
    #[prost(uint64, tag = "21")]
    pub degraded_reasons: u64,
    /// Whether that made `measure` more severe.
    #[prost(bool, tag = "22")]
    pub is_raised: bool,
}

/// Bounds on the number of lenders that an activity rule with this kind and window would have counted.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct LenderRange {
    /// The number of the kind of activity.
    #[prost(uint32, tag = "1")]
    pub kind: u32,
    /// The window.
    #[prost(sint64, tag = "2")]
    pub within: i64,
    /// The lower bound, which also holds for longer windows.
    #[prost(uint64, tag = "3")]
    pub least: u64,
    /// The upper bound, which also holds for shorter windows.
    #[prost(uint64, tag = "4")]
    pub most: u64,
}

/// All checks under some consecutive tags.
#[derive(Debug, Default)]
pub struct CheckPage {
    /// The checks under each tag, as [`CheckRow::under`] returns them.
    pub tags: BTreeMap<Vec<u8>, Vec<CheckRow>>,
    /// Where the next page starts; `None` after the last.
    pub next: Option<Vec<u8>>,
}

impl CheckSummary {
    /// Whether the node was degraded when it answered.
    pub const fn is_degraded(&self) -> bool {
        self.degraded_reasons != 0
    }

    /// The measures alone and with sharing, unless one is unknown or the check was simulated.
    pub(crate) fn measures(&self) -> Option<(Measure, Measure)> {
        let pair = (measure(self.own_measure?), measure(self.measure?));
        (!self.is_simulated).then_some(pair)
    }

    /// Orders the checks of an application by their answers. Rebuilt, simulated and degraded ones come first.
    pub(crate) fn severity(&self) -> Option<(Measure, Measure, bool)> {
        if self.is_simulated || self.is_degraded() {
            return None;
        }
        let sharing = measure(self.measure?);
        // An unknown measure may have been a shared identifier's REVIEW.
        Some((
            sharing,
            self.own_measure.map_or(Measure::Review, measure),
            self.own_measure.is_some(),
        ))
    }
}

impl CheckRow {
    /// What stands for the id of an application that could not be recorded.
    pub fn unrecorded_id(case_ref: &str) -> StatementId {
        StatementId(Digest::of(&[case_ref.as_bytes()]).0)
    }

    /// What stands for the application in a drawdown check. It includes the time, so that each check expires by
    /// itself. Its prefix is what marks a stored check as a drawdown check.
    pub fn drawdown_id(&self) -> StatementId {
        let mut id = Self::unrecorded_id(&format!("{} {}", self.summary.at, self.case_ref));
        id.0[..DRAWDOWN_PREFIX.len()].copy_from_slice(DRAWDOWN_PREFIX);
        id
    }

    /// What stands for a borrower's loan when its drawdown checks are deleted.
    pub fn loan_id(tag: &[u8], number: &str) -> StatementId {
        StatementId(Digest::of(&[tag, number.as_bytes()]).0)
    }

    /// Whether it checked a drawdown. `case_ref` is then the number of an earlier loan.
    pub fn is_drawdown(&self) -> bool {
        self.application.starts_with(DRAWDOWN_PREFIX)
    }

    /// The first eight bytes of a tag.
    pub fn tag_prefix(tag: &[u8]) -> u64 {
        tag.first_chunk().copied().map_or(0, u64::from_be_bytes)
    }

    /// The stored checks under a tag, the oldest first.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn under(ledger: &dyn Ledger, tag: &[u8]) -> Result<Vec<Self>> {
        rows_under(ledger, &[CHECKS, tag].concat())
    }

    /// The [current](Self::current) checks under these tags, including those in `unwritten`.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn of_person(
        ledger: &dyn Ledger,
        tags: impl IntoIterator<Item = SubjectTag>,
        unwritten: Vec<Self>,
        now: Time,
    ) -> Result<Vec<Self>> {
        let mut rows = unwritten;
        for tag in tags {
            rows.extend(Self::under(ledger, &tag.0)?);
        }
        Ok(Self::current(rows, now))
    }

    /// Sorts one person's checks by time, and drops expired checks and duplicates.
    pub fn current(mut rows: Vec<Self>, now: Time) -> Vec<Self> {
        rows.sort_by_key(|it| (it.summary.at, it.answered_at));
        rows.dedup_by_key(|it| it.key());
        // A standby's row can arrive after the leader has rebuilt it from the counter.
        let originals = rows.iter().filter(|it| it.answered_at.is_some());
        let originals: BTreeSet<_> = originals.map(|it| it.summary.at).collect();
        rows.retain(|it| it.answered_at.is_some() || !originals.contains(&it.summary.at));
        align_expiry(&mut rows);
        rows.retain(|it| now.micros() < it.expires_at);
        rows
    }

    /// Its key in the column `retention`.
    pub fn key(&self) -> Vec<u8> {
        let times = [self.summary.at, self.answered_at.unwrap_or(0)].map(i64::to_be_bytes);
        [CHECKS, self.subject.as_slice(), times.as_flattened()].concat()
    }
}

/// All checks of an application expire with its first check, or with the first that has links.
fn align_expiry(rows: &mut [CheckRow]) {
    let mut latest = BTreeMap::<&[u8], usize>::new();
    let mut ends = Vec::<(i64, bool)>::new();
    let mut places = Vec::with_capacity(rows.len());
    for row in &*rows {
        // An expired application that is recorded again has the same id.
        let known = latest.get(row.application.as_slice()).copied();
        let place = known
            .filter(|it| row.summary.at < ends[*it].0)
            .unwrap_or(ends.len());
        if place == ends.len() {
            ends.push((row.expires_at, row.has_links));
        } else if row.has_links && !ends[place].1 {
            ends[place] = (row.expires_at, true);
        }
        latest.insert(row.application.as_slice(), place);
        places.push(place);
    }
    for (row, place) in rows.iter_mut().zip(places) {
        row.expires_at = ends[place].0;
    }
}

impl CheckPage {
    /// Reads the first tags that are not less than `from`.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn read(ledger: &dyn Ledger, from: &[u8]) -> Result<Self> {
        let start = [CHECKS, from].concat();
        let end = end_of_prefix(CHECKS);
        let rows = ledger.range(Column::Retention, &start, &end, ROWS_PER_PAGE)?;
        let mut page = Self::default();
        for row in decode_all::<CheckRow>(&rows)? {
            page.tags.entry(row.subject.clone()).or_default().push(row);
        }
        if rows.len() == ROWS_PER_PAGE
            && let Some((tag, checks)) = page.tags.iter_mut().next_back()
        {
            *checks = CheckRow::under(ledger, tag)?;
            page.next = Some(end_of_prefix(tag));
        }
        page.tags.retain(|tag, _| tag.as_slice() >= from);
        Ok(page)
    }
}
