//! Variants of a scenario for comparison: without sharing, or with one assumption changed.

use interlock_record::Span;

use super::{Follows, Scenario, Spread};

/// Whose evidence a platform has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EvidenceScope {
    /// Its own statements, and disputes of them.
    Own,
    /// Every platform's statements.
    Shared,
}

/// Another value for one of the assumptions on which results depend most.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Assumption {
    /// The chance that a request for proof stops a loss.
    ProofStopsPpm(u64),
    /// The time until lenders notice a cause, relative to the scenario's.
    NoticePercent(u64),
    /// The chance that lenders err together, for each cause that states one.
    TogetherPpm(u64),
    /// The share of borrowers who depend on new credit.
    DependentPpm(u64),
}

impl Scenario {
    /// The same people and policy, with each platform acting alone. There are no receipts, copied
    /// flags or held flags.
    #[must_use]
    pub fn alone(&self) -> Self {
        let mut alone = self.clone();
        alone.scope = EvidenceScope::Own;
        alone.platforms.follows = Follows::Nobody;
        alone.platforms.breaker = None;
        alone
    }

    /// The scenario with one assumption changed, or `None` if it does not model that assumption.
    pub fn assuming(&self, assumption: Assumption) -> Option<Self> {
        let mut changed = self.clone();
        let mut is_modelled = false;
        let causes = changed
            .causes
            .iter_mut()
            .filter(|it| it.share_ppm > 0 && it.seen_ppm > 0);
        match assumption {
            Assumption::ProofStopsPpm(ppm) => {
                match &mut changed.effects {
                    Some(effects) => effects.proof_stops_ppm = ppm,
                    None => changed.review.confirms_true_ppm = ppm,
                }
                is_modelled =
                    self.has_applications() || (self.effects.is_some() && self.has_draws());
            }
            Assumption::NoticePercent(percent) => {
                for cause in causes {
                    let Spread { least, most } = cause.noticed;
                    cause.noticed = Spread {
                        least: scaled(least, percent),
                        most: scaled(most, percent),
                    };
                    is_modelled |= most > Span::ZERO;
                }
            }
            Assumption::TogetherPpm(ppm) => {
                for stated in causes.filter_map(|it| it.together_ppm.as_mut()) {
                    *stated = ppm;
                    is_modelled = true;
                }
            }
            Assumption::DependentPpm(ppm) => {
                changed.cut_off.as_mut()?.defaults_ppm = ppm;
                is_modelled = true;
            }
        }
        is_modelled.then_some(changed)
    }
}

fn scaled(span: Span, percent: u64) -> Span {
    let micros = i128::from(span.micros()) * i128::from(percent) / 100;
    i64::try_from(micros)
        .ok()
        .and_then(Span::from_micros)
        .unwrap_or(Span::MAX)
}
