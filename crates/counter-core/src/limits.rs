//! The budgets and periods that a counter's operator sets.

use std::collections::BTreeMap;
use std::time::Duration;

use interlock_record::{MemberId, Span};

/// The limits that the operator sets.
#[derive(Debug, Clone)]
pub struct Limits {
    /// How many identifiers a member may ask about in a day.
    pub daily_budget: u64,
    /// The members that have another budget.
    pub budgets: BTreeMap<MemberId, u64>,
    /// How many entries a member may add in a day, apart from checks.
    pub daily_entries: u64,
    /// How long questions stay in the log.
    pub log_retention: Span,
    /// How many identifiers a member may name in disputes in a day, once its budget is used.
    pub dispute_allowance: u64,
    /// How long answers are incomplete at most after a loss.
    pub recovery_window: Span,
    /// Whether to accept copies that this signing key has not authenticated.
    pub accept_unproven: bool,
    /// How long the tables must be missing before a running instance creates them. A restore may be starting.
    pub empty_grace: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            daily_budget: 20_000,
            budgets: BTreeMap::new(),
            daily_entries: 50_000_000,
            log_retention: Span::from_days(1_095),
            dispute_allowance: 200,
            recovery_window: Span::from_secs(15 * 60),
            accept_unproven: false,
            empty_grace: Duration::from_secs(60),
        }
    }
}

impl Limits {
    /// A member's daily budget.
    pub fn budget_of(&self, member: MemberId) -> u64 {
        self.budgets
            .get(&member)
            .copied()
            .unwrap_or(self.daily_budget)
    }
}
