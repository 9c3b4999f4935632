//! The arithmetic behind a decision as messages.

use interlock_rules::timeline::{FlagStatus, MeasureScore};

use crate::v1;

impl From<FlagStatus> for v1::Standing {
    fn from(standing: FlagStatus) -> Self {
        match standing {
            FlagStatus::Counts => Self::Counts,
            FlagStatus::NotYet => Self::NotYet,
            FlagStatus::Expired => Self::Expired,
            FlagStatus::TakenBack => Self::TakenBack,
            FlagStatus::Replaced => Self::Replaced,
            FlagStatus::Settled => Self::Settled,
            FlagStatus::Echo => Self::Echo,
            FlagStatus::Held => Self::Held,
            FlagStatus::ReasonUnnamed => Self::ReasonUnnamed,
            FlagStatus::NotPropagated => Self::NotPropagated,
        }
    }
}

impl From<&MeasureScore> for v1::MeasureAccount {
    fn from(account: &MeasureScore) -> Self {
        let rules = account.rules.iter().map(|rule| v1::RuleAccount {
            points: rule.rule.points,
            issuers: rule.rule.issuers,
            peer_permille: rule.rule.peer_permille,
            exit_points: rule.exit_points,
            entered: rule.entered,
            kept: rule.kept,
        });
        Self {
            measure: v1::Measure::from(account.measure).into(),
            points: account.points,
            issuers: account.issuers,
            peer_permille: account.peer_permille,
            rules: rules.collect(),
        }
    }
}
