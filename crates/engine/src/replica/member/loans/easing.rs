//! Compares a loan's new flag with the ones that it replaces, so that a full quota never keeps a
//! borrower under a measure that is no longer justified.

use interlock_record::{Flag, StatementId};
use interlock_rules::timeline::FlagStatus;

use super::derive::Derivation;
use crate::local::IdentifierTags;

/// How a flag relates to the loan's previous one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FlagTrend {
    /// It has a lower severity or applied measure.
    Easing,
    /// It only has a later date.
    Renewal,
    /// It is the first under some identifier, or more severe. It never waits, so the breaker sees
    /// it.
    #[default]
    New,
}

impl Derivation<'_> {
    /// How a new flag relates to the open ones under these identifiers, and to one that is waiting.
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
            let counting = self.signed.iter().filter(|known| {
                identifier.all.contains(&known.on.tag)
                    && known.account().standing == FlagStatus::Counts
                    && self.is_open(known)
            });
            counting
                .map(|it| compare(it.flag))
                .min()
                .unwrap_or_default()
        };

        // A waiting easing has already withdrawn the flag before it, so compare with its state instead.
        let waiting = loan.stored.dated_payment().filter(|dated| {
            let merged = loan.row.state_at(dated.state.as_of);
            let still_waits = merged
                .and_then(|it| it.waiting)
                .is_some_and(|it| it.is_current);
            let has_same_documents = loan.findings.retracted.is_empty()
                && loan.row.documents.len() == loan.stored.documents.len();
            let is_same_arrears =
                Some(dated.state.as_of) > paid_at || loan.row.latest == loan.stored.latest;
            still_waits && has_same_documents && is_same_arrears
        });
        let waiting = waiting.and_then(|dated| {
            let flag = Flag {
                severity: self.severity(&dated.state)?,
                applied_measure: dated.flagged_measure(),
                ..new.clone()
            };
            Some(match compare(&flag) {
                FlagTrend::Renewal if dated.waiting?.is_easing => FlagTrend::Easing,
                trend => trend,
            })
        });

        identifiers
            .iter()
            .map(under)
            .max()
            .unwrap_or_default()
            .min(waiting.unwrap_or_default())
    }

    /// Finds the open flags that overstate the current arrears, or date from before the loan last caught up.
    pub(super) fn outdated_flags(&self) -> Vec<StatementId> {
        let loan = self.loan;
        let paid_at = self.caught_up_at();
        let mut flags = self.open_flags();
        if flags.is_empty() {
            return Vec::new();
        }

        let deciding = loan.row.payment();
        let current =
            deciding.and_then(|it| self.flag_for(it, self.severity(it)?, loan.borrower.first()?));
        flags.retain(|it| {
            Some(it.flag.observed_at.micros()) < paid_at
                || current.as_ref().is_some_and(|new| {
                    (it.flag.severity, it.flag.applied_measure)
                        > (new.severity, new.applied_measure)
                        && !self.is_later(it, new.observed_at)
                })
        });
        flags.iter().map(|it| it.placed.id).collect()
    }

    /// The `as_of` of the latest state in which the loan had caught up.
    fn caught_up_at(&self) -> Option<i64> {
        self.loan
            .row
            .states()
            .rfind(|it| it.is_caught_up())
            .map(|it| it.as_of)
    }
}

/// Whether a flag has a higher severity or applied measure than another.
pub(super) fn overstates(flag: &Flag, other: &Flag) -> bool {
    flag.severity > other.severity || flag.applied_measure > other.applied_measure
}
