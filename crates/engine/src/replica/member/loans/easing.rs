//! Compares a loan's new flag with the ones that it replaces, so that the quota keeps nobody locked.

use interlock_record::Flag;

use crate::ledger::rows::measure;
use crate::local::IdentifierTags;
use crate::replica::member::loans::derive::Derivation;
use crate::timeline::FlagStatus;

/// How a flag relates to the loan's previous one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FlagTrend {
    /// It has a lower severity or applied measure.
    Easing,
    /// It only has a later date.
    Renewal,
    /// It is the first under some identifier, or more severe. The breaker has to see it.
    #[default]
    New,
}

impl Derivation<'_> {
    pub(super) fn trend(&self, new: &Flag, identifiers: &[&IdentifierTags]) -> FlagTrend {
        let loan = self.loan;
        let paid_at = self.caught_up_at();
        let compare = |old: &Flag| match (overstates(new, old), overstates(old, new)) {
            _ if Some(old.observed_at.micros()) < paid_at => FlagTrend::New,
            (true, _) => FlagTrend::New,
            (false, true) => FlagTrend::Easing,
            (false, false) => FlagTrend::Renewal,
        };
        let under = |identifier: &&IdentifierTags| {
            let counting = self.signed.iter().filter(|it| {
                identifier.all.contains(&it.on.tag)
                    && it.account().standing == FlagStatus::Counts
                    && self.is_open(it)
            });
            counting
                .map(|it| compare(it.flag))
                .min()
                .unwrap_or_default()
        };
        // A waiting easing has already withdrawn the flag before it.
        let waiting = loan.stored.dated_payment().filter(|it| {
            loan.row
                .state_at(it.state.as_of)
                .and_then(|it| it.waiting)
                .is_some_and(|it| it.is_current)
                && loan.retracted.is_empty()
                && loan.row.documents.len() == loan.stored.documents.len()
                && (Some(it.state.as_of) > paid_at || loan.row.latest == loan.stored.latest)
        });
        let waiting = waiting.and_then(|it| {
            let severity = self.severity(&it.state)?;
            let applied_measure = measure(it.state.applied_measure);
            Some(
                match compare(&Flag {
                    severity,
                    applied_measure,
                    ..new.clone()
                }) {
                    FlagTrend::Renewal if it.waiting?.is_easing => FlagTrend::Easing,
                    trend => trend,
                },
            )
        });
        identifiers
            .iter()
            .map(under)
            .max()
            .unwrap_or_default()
            .min(waiting.unwrap_or_default())
    }

    /// Finds the open flags that overstate the current arrears, or date from before the loan last caught up.
    pub(super) fn note_outdated_flags(&mut self) {
        let loan = self.loan;
        let paid_at = self.caught_up_at();
        let mut flags = self.flags();
        flags.retain(|it| self.is_open(it));
        let current = loan.row.payment().filter(|_| !flags.is_empty());
        let current =
            current.and_then(|it| self.flag_for(it, self.severity(it)?, loan.borrower.first()?));
        flags.retain(|it| {
            Some(it.flag.observed_at.micros()) < paid_at
                || current.as_ref().is_some_and(|new| {
                    (it.flag.severity, it.flag.applied_measure)
                        > (new.severity, new.applied_measure)
                        && !self.is_later(it, new.observed_at)
                })
        });
        self.derived.outdated = flags.iter().map(|it| it.placed.id).collect();
    }

    fn caught_up_at(&self) -> Option<i64> {
        self.loan
            .row
            .history
            .iter()
            .rfind(|it| it.state.is_caught_up())
            .map(|it| it.state.as_of)
    }
}

/// Whether a flag has a higher severity or applied measure than another.
pub(super) fn overstates(flag: &Flag, other: &Flag) -> bool {
    flag.severity > other.severity || flag.applied_measure > other.applied_measure
}
