//! The engine's warnings about a policy, in the words of the page.

use askama::Template;
use interlock_client::explanation::duration;
use interlock_i18n::{Message, msg};
use interlock_rules::charter::ProtectionGap;
use interlock_rules::policy::warnings::{
    ActivityWarning, MeasureWarning, ReasonWarning, Unreachable, Warning,
};

use crate::{filters, words};

#[derive(Template)]
#[template(path = "policy/warnings.html")]
pub(super) struct Warnings {
    lines: Vec<Message>,
}

impl Warnings {
    pub(super) fn new(warnings: Vec<Warning>) -> Self {
        Self {
            lines: warnings.into_iter().map(warning).collect(),
        }
    }

    pub(super) fn with_gaps(mut self, gaps: Vec<ProtectionGap>) -> Self {
        self.lines.extend(gaps.into_iter().map(gap));
        self
    }
}

fn gap(gap: ProtectionGap) -> Message {
    match gap {
        ProtectionGap::NoStackingRule => msg!(ui_policy_warning_no_stacking_rule),
        ProtectionGap::TooFewLenders { lenders, needed } => {
            msg!(ui_policy_warning_too_few_lenders, lenders, needed)
        }
        ProtectionGap::OneLenderCanFreeze(measure) => {
            msg!(
                ui_policy_warning_one_lender,
                measure = words::measure(measure)
            )
        }
    }
}

fn warning(warning: Warning) -> Message {
    let about = |topic: Message, problem: Message| msg!(ui_policy_warning, topic, problem);
    match warning {
        Warning::Reason(reason, problem) => about(words::reason(reason), of_reason(problem)),
        Warning::Measure(measure, problem) => about(words::measure(measure), of_measure(problem)),
        Warning::Activity(rule, problem) => {
            about(msg!(ui_policy_warning_activity, rule), of_activity(problem))
        }
        Warning::CureWithoutReasons(kind) | Warning::CureKeepsAllPoints(kind) => {
            about(msg!(report_cure, kind), msg!(ui_policy_warning_cure))
        }
        Warning::ShortNoticeDelay(delay) => {
            msg!(ui_policy_warning_notice, period = duration(delay))
        }
        Warning::ZeroIssuerCap | Warning::NoReasons => msg!(ui_policy_warning_nothing_counts),
        Warning::WitnessPointsAboveCap {
            witness_points,
            issuer_cap,
        } => {
            msg!(
                ui_policy_warning_witnesses,
                needed = witness_points,
                most = issuer_cap
            )
        }
        Warning::NoRules => msg!(ui_policy_warning_no_rules),
        Warning::PeersIgnored => msg!(ui_policy_warning_peers),
    }
}

fn of_reason(warning: ReasonWarning) -> Message {
    match warning {
        ReasonWarning::NoPoints => msg!(ui_policy_warning_no_points),
        ReasonWarning::PointsDecrease => msg!(ui_policy_warning_decrease),
        ReasonWarning::ZeroMaxLife => msg!(ui_policy_warning_no_life),
        ReasonWarning::CeilingNone => msg!(ui_policy_warning_no_ceiling),
        ReasonWarning::DisputeHasNoEffect(_) => msg!(ui_policy_warning_dispute),
        ReasonWarning::DecayAfterExpiry(after) => {
            msg!(ui_policy_warning_decay, period = duration(after))
        }
    }
}

fn of_measure(warning: MeasureWarning) -> Message {
    match warning {
        MeasureWarning::NoRules => msg!(ui_policy_warning_no_rule),
        MeasureWarning::ZeroLimitBypassesApproval => msg!(ui_policy_warning_bypass),
        MeasureWarning::CloseIsAlwaysManual => msg!(ui_policy_warning_close),
        MeasureWarning::Unreachable { rule, why } => {
            let why = match why {
                Unreachable::PeersIgnored => msg!(ui_policy_warning_peers),
                Unreachable::NoSupportingFlags => msg!(ui_policy_warning_unsupported),
                Unreachable::NoWitnesses {
                    group_points,
                    witness_points,
                } => {
                    msg!(
                        ui_policy_warning_witnesses,
                        needed = witness_points,
                        most = group_points
                    )
                }
                Unreachable::TooManyGroups(count) => msg!(ui_policy_warning_too_many, count),
            };
            msg!(ui_policy_warning_unreachable, rule, why)
        }
        MeasureWarning::SingleGroup { rule } => msg!(ui_policy_warning_single, rule),
        MeasureWarning::Redundant { rule } => msg!(ui_policy_warning_redundant, rule),
        MeasureWarning::EasierThanMilder {
            rule,
            points,
            milder,
            milder_points,
        } => {
            msg!(
                ui_policy_warning_easier,
                rule,
                points,
                milder = words::measure(milder),
                milder_points
            )
        }
    }
}

fn of_activity(warning: ActivityWarning) -> Message {
    match warning {
        ActivityWarning::ZeroWindow => msg!(ui_policy_warning_no_window),
        ActivityWarning::TooManyLenders(count) => msg!(ui_policy_warning_too_many, count),
        ActivityWarning::AboveCeilings(measure) => {
            msg!(
                ui_policy_warning_ceilings,
                measure = words::measure(measure)
            )
        }
        ActivityWarning::TwoApplications => msg!(ui_policy_warning_two_offers),
        ActivityWarning::Redundant { .. } => msg!(ui_policy_warning_activity_redundant),
    }
}
