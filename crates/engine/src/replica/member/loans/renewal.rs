//! A recent flag covers the later reports of the same arrears, which then sign nothing.
//!
//! When a flag ends, the states that it covers get no new one. The exception is a flag whose own
//! report turns out to be wrong: that says nothing about the later reports, so they get flags of
//! their own.

use interlock_record::{Flag, Span, Time};
use interlock_rules::timeline::FlagStatus;

use super::derive::{Derivation, Derived, derive};
use super::easing::overstates;
use super::merge::MergedLoan;
use crate::ledger::rows::DatedState;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::{History, KnownFlag};

/// Like [`derive`], after noting in the row which states are covered. `interval` is `renew_every`, or
/// `None` if no flag covers another.
pub(super) fn derive_with_renewals(
    loan: &mut MergedLoan,
    history: &History<'_>,
    interval: Option<Span>,
) -> Derived {
    loan.unpack_incomplete();
    if let Some(interval) = interval {
        for (as_of, observed_at) in Derivation::new(loan, history).covered_states(interval) {
            if let Some(dated) = loan.row.state_at_mut(as_of) {
                dated.covered_by = Some(observed_at.micros());
            }
        }
    }

    let derived = derive(loan, history);
    if derived.summary.uncovered.is_empty() {
        return derived;
    }

    // A covering flag is being retracted. Mark the states that it covered as due, and derive again.
    loan.unpack(|_| true);
    for as_of in derived.summary.uncovered {
        if let Some(dated) = loan.row.state_at_mut(as_of) {
            dated.covered_by = None;
            dated.flagged = Vec::new();
        }
        loan.row.flagged_as_of.take_if(|it| *it == as_of);
        loan.due.push(as_of);
    }
    derive(loan, history)
}

impl Derivation<'_> {
    /// The `as_of` of each state that needs no flag, with the observation time of the flag that covers it.
    fn covered_states(&self, interval: Span) -> Vec<(i64, Time)> {
        let loan = self.loan;
        let states = loan
            .changes
            .reported
            .iter()
            .chain(&loan.due)
            .filter_map(|it| loan.row.state_at(*it));
        let unflagged = states.filter(|it| it.flagged.is_empty() && it.covered_by.is_none());
        unflagged
            .filter_map(|it| Some((it.state.as_of, self.covering_flag(it, interval)?)))
            .collect()
    }

    /// The observation time of the earlier flag that covers a state under all documents, if there
    /// is one.
    fn covering_flag(&self, dated: &DatedState, interval: Span) -> Option<Time> {
        let state = &dated.state;
        let row = &self.loan.row;
        let severity = self.severity(state)?;
        let preferred = self.identifier_for_flag()?;
        let new = self.flag_for(state, severity, preferred)?;

        // Only a current flag can cover the deciding state. For a past state, any flag will do.
        let current = self.flags();
        let is_current = self.loan.is_current()
            && row.deciding_as_of() == Some(state.as_of)
            && current
                .iter()
                .all(|it| it.flag.observed_at <= new.observed_at);
        let mut flags = if is_current {
            current
        } else {
            self.all_flags()
        };
        let at = flags
            .iter()
            .map(|it| it.flag.observed_at)
            .filter(|at| *at <= new.observed_at)
            .max()?;

        let mut between = row
            .states_from(at.micros())
            .take_while(|it| it.state.as_of < state.as_of);
        let is_own_flag = at == new.observed_at;
        if is_own_flag || new.observed_at.since(at) >= interval {
            return None;
        }
        let severity_has_changed = between.any(|it| self.severity(&it.state) != Some(severity));
        let mut lost = self.loan.findings.disputes.lost.iter();
        let is_disproved = lost.any(|it| it.closed_at >= at.micros());
        if severity_has_changed || is_disproved {
            return None;
        }
        // A more severe open flag must be replaced.
        if is_current
            && flags
                .iter()
                .any(|it| overstates(it.flag, &new) && self.is_open(it))
        {
            return None;
        }

        flags.retain(|it| it.flag.observed_at == at && says_the_same(it, &new));
        let is_covered = |identifier: &IdentifierTags| {
            if !is_current {
                return flags
                    .iter()
                    .any(|it| identifier.all.contains(&it.on.tag) && it.has_counted());
            }
            // After a pepper rotation, the flag may have to move to another tag.
            let tag = self
                .flag_for(state, severity, identifier)
                .map(|it| it.subject);
            flags.iter().any(|it| {
                Some(it.on.tag) == tag
                    && it.account().standing == FlagStatus::Counts
                    && !it.is_cured()
                    && it.flag.expires_at.is_none()
            })
        };

        self.further_documents(preferred, &new)
            .into_iter()
            .chain([preferred])
            .all(is_covered)
            .then_some(at)
    }

    /// The `as_of` of each state whose covering flag a correction or an undo withdraws.
    pub(super) fn uncovered_states(&self) -> Vec<i64> {
        let row = &self.loan.row;
        // An earlier attempt may have signed the withdrawal, and then have been refused for the quota.
        let is_corrected = |it: &KnownFlag<'_>| match it.retracted_at() {
            None => self.is_retracted(it.placed.id) && self.is_intact(it),
            Some(at) => {
                let ends = || self.history.withdrawals(it.placed.id).map(|(end, _)| end);
                ends().any(|end| end.position.time == at)
                    && ends().all(|end| row.has_derived(end.id))
            }
        };

        if row
            .history
            .iter()
            .all(|it| it.covered_by.is_none() && it.repeats.is_none())
            || !self.signed.iter().any(is_corrected)
        {
            return Vec::new();
        }

        let is_uncovered = |dated: &DatedState| {
            let facts = (
                dated.covered_by,
                self.severity(&dated.state),
                dated.flagged_measure(),
            );
            let mut covering = self.signed.iter().filter(|KnownFlag { flag, .. }| {
                (
                    Some(flag.observed_at.micros()),
                    Some(flag.severity),
                    flag.applied_measure,
                ) == facts
            });
            covering.next_back().is_some_and(is_corrected)
        };
        row.states_from(i64::MIN)
            .filter(is_uncovered)
            .map(|it| it.state.as_of)
            .collect()
    }
}

/// Whether a flag is valid and undisputed, and differs from `new` only in its time.
fn says_the_same(it: &KnownFlag<'_>, new: &Flag) -> bool {
    let facts = |it: &Flag| (it.severity, it.confidence, it.applied_measure);
    facts(it.flag) == facts(new)
        && it.flag.rule_version == new.rule_version
        && it.is_valid()
        && it.open_dispute().is_none()
}
