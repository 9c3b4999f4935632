//! Checks what a report is meant to do. Where that is in doubt, the report is refused or its outcome warns.

use std::borrow::Cow;

use jiff::Timestamp;
use jiff::civil::Time as TimeOfDay;
use jiff::tz::{Offset, TimeZone};

use super::documents::omits;
use super::{Merged, MergedLoan, fingerprint, time};
use crate::local::{IdentifierTags, LoanSettings};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::step::interface::{LoanCaveat, LoanReport, LoanResult};

/// The zone of the plain dates in many stored imports, whatever the node's own zone is.
const IMPORT_OFFSET: Offset = Offset::constant(8);

impl MergedLoan {
    /// Merges a report, or refuses it and changes nothing. A correction takes the `as_of` of the
    /// report that it corrects.
    pub(super) fn merge_checked(
        &mut self,
        report: &mut Cow<'_, LoanReport>,
        settings: &LoanSettings,
        reader: EvidenceReader<'_>,
    ) -> Result<Merged, LoanCaveat> {
        self.keep_verdict(report);
        let as_sent = report.correction.then(|| fingerprint(report));
        let matched = self.match_correction(report, settings);
        let is_late = report.state.as_of < self.newest_as_of();

        if !(report.correction || report.new_facts || self.is_backfill || is_late) {
            self.check_undeclared_change(report, reader)?;
        }

        let is_assumed = self.is_unmatched(report) && !self.names_other_borrower(report);
        let former = self.changes.former.len();
        let merged = self.merge(report)?;

        // The merge stored the hash with the matched `as_of`, but a retry has the `as_of` as sent.
        if matches!(matched, Some(LoanCaveat::CorrectionMatched(_)))
            && merged.result == LoanResult::Stored
        {
            self.row.past_corrections.extend(as_sent);
        }
        let interpretation = if self.changes.former.len() > former && !self.borrower.is_empty() {
            let is_explicit =
                report.correction && report.borrower.iter().any(IdentifierTags::is_document);
            (!is_explicit).then_some(LoanCaveat::BorrowerChanged)
        } else {
            matched.or(is_assumed.then_some(LoanCaveat::BorrowerAssumed))
        };
        Ok(Merged {
            interpretation,
            ..merged
        })
    }

    /// Keeps arrears flagged if their correction is a retry, and its amounts were not trivial
    /// when it first arrived. Otherwise the retry would pass for a new correction.
    fn keep_verdict(&self, report: &mut Cow<'_, LoanReport>) {
        if !(report.correction && report.state.is_trivial) {
            return;
        }

        let mut as_judged = LoanReport::clone(report);
        as_judged.state.is_trivial = false;
        if self.has_seen(&as_judged) && !self.has_seen(report) {
            *report = Cow::Owned(as_judged);
        }
    }

    /// Gives a correction the `as_of` of the report that it corrects: the one with its exact time,
    /// or else the only one of its date. Returns a caveat if the match was not exact.
    fn match_correction(
        &mut self,
        report: &mut Cow<'_, LoanReport>,
        settings: &LoanSettings,
    ) -> Option<LoanCaveat> {
        let row = &self.row;
        let as_of = report.state.as_of;
        // A report that was voided is no longer stored, and its correction must not hit another.
        if !report.correction
            || row.state_at(as_of).is_some()
            || [row.voided_at, row.corrected_until].contains(&Some(as_of))
        {
            return None;
        }

        let zone = &settings.time_zone;
        let stored = || row.history.iter().map(|it| it.state.as_of);
        let is_voided = Some(as_of) < row.voided_at;
        // A voided report is brought back by sending it as a correction, which has nothing to
        // match.
        if is_voided && (self.is_backfill || !stored().any(|it| is_same_date(it, as_of, zone))) {
            return None;
        }
        // The correction may be meant for a voided report of that date, and not for the stored one.
        let is_ambiguous = is_voided
            && row
                .last_dropped
                .is_none_or(|at| at >= as_of || is_same_date(at, as_of, zone));

        let mut candidates = stored()
            .filter(|it| is_same_date(*it, as_of, zone))
            .map(|as_of| {
                let mut moved = LoanReport::clone(report);
                moved.state.as_of = as_of;
                moved
            });
        let matched = if self.has_seen(report) {
            // A retry finds the same report, even if its date has another by now.
            candidates.find(|it| self.has_seen(it))?
        } else if let (Some(only), None) = (candidates.next(), candidates.next())
            && !is_ambiguous
        {
            // If it changes nothing in that report, it can only be meant to overrule the statements
            // of other calls, so it keeps its later time.
            if only.state == row.latest
                && as_of > row.latest.as_of
                && !self.names_other_borrower(&only)
                && !self.documents().any(|it| omits(&only, it))
            {
                return None;
            }
            // As sent, it was not seen before. So it is no retry, even if an earlier correction
            // said the same.
            let hash = fingerprint(&only);
            self.row.corrections.retain(|it| *it != hash);
            self.row.past_corrections.retain(|it| *it != hash);
            only
        } else {
            let nearest = stored().min_by_key(|it| it.abs_diff(as_of));
            return Some(LoanCaveat::NothingCorrected(nearest.map(time)));
        };

        *report = Cow::Owned(matched);
        Some(LoanCaveat::CorrectionMatched(time(report.state.as_of)))
    }

    /// Remembers the last state before `as_of`, which is about to be dropped.
    pub(super) fn note_dropped(&mut self, as_of: i64) {
        let last = self.row.states().map(|it| it.as_of).rfind(|it| *it < as_of);
        self.row.last_dropped = self.row.last_dropped.max(last).or(Some(i64::MIN));
    }

    /// Refuses a change of borrower, and arrears of a loan that a member has bought.
    fn check_undeclared_change(
        &self,
        report: &LoanReport,
        reader: EvidenceReader<'_>,
    ) -> Result<(), LoanCaveat> {
        let row = &self.row;
        let state = &report.state;
        if self.names_other_borrower(report) && self.is_comparable(report) {
            return Err(LoanCaveat::UnconfirmedBorrower);
        }
        // Trivial arrears end a flag, like a repayment.
        let may_flag = state.status().is_in_arrears() && !state.is_trivial;
        if !may_flag || row.state_at(state.as_of).is_some() {
            return Ok(());
        }

        // The lender confirms a buy-back with new facts, or with a correction in which the loan
        // runs.
        let unconfirmed = row
            .history
            .iter()
            .rev()
            .take_while(|it| it.state.status().has_ended() || !it.is_corrected);
        match unconfirmed
            .map(|it| &it.state)
            .find(|it| it.buyer.is_some())
        {
            Some(sale)
                if reader.is_member(sale.buyer.as_deref())
                    && row.new_facts_at <= Some(sale.as_of) =>
            {
                Err(LoanCaveat::UnconfirmedBuyBack(time(sale.as_of)))
            }
            _ => Ok(()),
        }
    }
}

/// Whether two times have the same date in `zone`. A plain date is the local midnight or, in a stored import,
/// China's, which may be on the day before. Two such times are compared by those plain dates.
fn is_same_date(one: i64, other: i64, zone: &TimeZone) -> bool {
    let times = [one, other].map(|it| Timestamp::from_microsecond(it).unwrap_or_default());
    let plain = times.map(|at| {
        [zone.to_datetime(at), IMPORT_OFFSET.to_datetime(at)]
            .into_iter()
            .find(|it| it.time() == TimeOfDay::MIN)
    });
    match plain {
        [Some(one), Some(other)] => one == other,
        _ => zone.to_datetime(times[0]).date() == zone.to_datetime(times[1]).date(),
    }
}
