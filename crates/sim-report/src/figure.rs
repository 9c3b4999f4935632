//! The figures that an answer shows: how each follows from a run, and whether a scenario models it.

use interlock_i18n::{Message, msg};
use interlock_record::Measure;
use interlock_report::duration;
use interlock_sim::cascade::scenario::{Applicants, Repayment};
use interlock_sim::cascade::{Scenario, Summary, Tally, Topic, quantile};

const MICROS_PER_SECOND: f64 = 1e6;
const MICROS_PER_DAY: f64 = 86_400.0 * MICROS_PER_SECOND;

/// Whether people deserved a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verdict {
    Rightly,
    Wrongly,
}

pub(crate) const VERDICTS: [Verdict; 2] = [Verdict::Rightly, Verdict::Wrongly];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Figure {
    Flagged,
    FlaggedByMistake,
    /// In percent.
    LossPrevented,
    /// The same without what a lender's own flag prevents.
    LossPreventedElsewhere,
    /// People whom any lender locked.
    Locked(Verdict),
    /// People whom a lender locked that had not flagged them.
    LockedElsewhere(Verdict),
    Collective(Verdict),
    /// People by their most severe measure at such a lender.
    MostSevere(Measure, Verdict),
    /// At lenders that had not flagged the person, which is what a policy controls.
    WrongfulLockDays,
    /// Those of them after a deserved lock has outlasted its reason.
    OutlastingLockDays,
    /// The most lenders that locked one person wrongly.
    WidestMistake,
    // Medians, in seconds.
    SpreadAfter,
    LiftedAfter,
    /// People whose wrongful lock at another lender lasts to the end.
    NeverLifted,
    Defaulters,
    DefaultersWithLoan,
    HonestAsked,
    HonestRefused,
    HonestWithoutLoan,
}

impl Figure {
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        let by_verdict = VERDICTS.into_iter().flat_map(|it| {
            let measures = Measure::ALL.iter().map(move |measure| Self::MostSevere(*measure, it));
            measures.chain([Self::Locked(it), Self::LockedElsewhere(it), Self::Collective(it)])
        });
        by_verdict.chain([
            Self::Flagged,
            Self::FlaggedByMistake,
            Self::LossPrevented,
            Self::LossPreventedElsewhere,
            Self::WrongfulLockDays,
            Self::OutlastingLockDays,
            Self::WidestMistake,
            Self::SpreadAfter,
            Self::LiftedAfter,
            Self::NeverLifted,
            Self::Defaulters,
            Self::DefaultersWithLoan,
            Self::HonestAsked,
            Self::HonestRefused,
            Self::HonestWithoutLoan,
        ])
    }

    /// Its value in a run, or none if nothing happened that it could measure.
    pub(crate) fn of(self, tally: &Tally, scenario: &Scenario) -> Option<f64> {
        let (harm, loans) = (&tally.harm, &tally.loans);
        let count = match self {
            Self::Flagged => tally.persons_flagged,
            Self::FlaggedByMistake => tally.persons_flagged_mistaken,
            Self::Locked(Verdict::Rightly) => tally.persons_locked_true,
            Self::Locked(Verdict::Wrongly) => tally.persons_locked_wrongful,
            Self::LockedElsewhere(Verdict::Rightly) => harm.rightly_locked_elsewhere,
            Self::LockedElsewhere(Verdict::Wrongly) => tally.persons_locked_elsewhere,
            Self::Collective(Verdict::Rightly) => tally.collective_true.len() as u64,
            Self::Collective(Verdict::Wrongly) => tally.collective_wrongful.len() as u64,
            Self::MostSevere(measure, it) => {
                harm.elsewhere[usize::from(measure.number())][it as usize]
            }
            Self::WidestMistake => harm.widest_mistake,
            Self::NeverLifted => harm.never_lifted,
            Self::Defaulters => loans.ring,
            Self::DefaultersWithLoan => loans.together.borrowers,
            Self::HonestAsked => loans.honest_asked,
            Self::HonestRefused => loans.honest_refused,
            Self::HonestWithoutLoan => loans.honest_without,
            Self::LossPrevented => {
                let (tried, prevented) = match scenario.topic() {
                    Topic::Locks => (tally.amount_tried, tally.amount_contained),
                    Topic::Loans => {
                        (loans.alone.lent, loans.alone.lent.saturating_sub(loans.together.lent))
                    }
                };
                return (tried > 0).then(|| 100.0 * prevented as f64 / tried as f64);
            }
            Self::LossPreventedElsewhere => {
                let (tried, prevented) = (tally.amount_tried, harm.amount_contained);
                return (tried > 0).then(|| 100.0 * prevented as f64 / tried as f64);
            }
            Self::WrongfulLockDays => return Some(harm.wrongful_micros as f64 / MICROS_PER_DAY),
            Self::OutlastingLockDays => {
                return Some(harm.outlasting_micros as f64 / MICROS_PER_DAY);
            }
            Self::SpreadAfter => return median_seconds(&harm.spread_after),
            Self::LiftedAfter => return median_seconds(&harm.lifted_after),
        };
        Some(count as f64)
    }

    /// Whether the scenario has what it takes for the figure to be anything but zero.
    pub(crate) fn is_modelled(self, scenario: &Scenario) -> bool {
        let causes = scenario.causes.iter().filter(|cause| cause.share_ppm > 0);
        let groups = scenario.applicants.iter().filter(|group| group.count > 0);
        let mut groups = groups.chain(causes.filter_map(|cause| cause.applies.as_ref()));
        let defaults = |group: &Applicants| group.repays == Repayment::Never;
        match self {
            Self::LossPrevented => scenario.has_draws() || groups.any(defaults),
            Self::DefaultersWithLoan => groups.any(defaults),
            Self::HonestAsked | Self::HonestRefused | Self::HonestWithoutLoan => {
                !groups.all(defaults)
            }
            _ => true,
        }
    }

    /// Its mean over the runs, with the half-width of the confidence interval if there are several.
    pub(crate) fn shown(self, summary: &Summary) -> Message {
        let margin = (summary.mean.high - summary.mean.low) / 2.0;
        let text = |value: f64| match self {
            Self::SpreadAfter | Self::LiftedAfter => duration(whole(value)),
            Self::LossPrevented | Self::LossPreventedElsewhere => {
                Message::verbatim(format!("{value:.0}%"))
            }
            _ => Message::verbatim(number(value)),
        };
        let value = text(summary.mean.value);
        // A margin that is much finer than the value says nothing.
        let is_visible = text(margin) != text(0.0) && margin * 200.0 > summary.mean.value;
        if summary.runs > 1 && is_visible {
            msg!(sim_uncertain, value, margin = text(margin))
        } else {
            value
        }
    }
}

fn median_seconds(micros: &[u64]) -> Option<f64> {
    let mut seconds: Vec<f64> = micros.iter().map(|it| *it as f64 / MICROS_PER_SECOND).collect();
    seconds.sort_unstable_by(f64::total_cmp);
    quantile(&seconds, 0.5)
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "no figure is negative or huge"
)]
pub(crate) fn whole(value: f64) -> u64 {
    value.round() as u64
}

/// A count or its mean, with decimals if it is small.
pub(crate) fn number(value: f64) -> String {
    if value < 10.0 && value.fract() != 0.0 {
        // A rare event keeps its first significant digit.
        let decimals = (1..9).find(|it| value * 10_f64.powi(*it) >= 1.0).unwrap_or(9);
        format!("{value:.*}", decimals.unsigned_abs() as usize)
    } else {
        grouped(whole(value))
    }
}

/// A number with commas between its thousands.
pub(crate) fn grouped(count: u64) -> String {
    match count / 1_000 {
        0 => count.to_string(),
        thousands => format!("{},{:03}", grouped(thousands), count % 1_000),
    }
}
