//! A slow and literal reading of the rules: at each instant, everything is worked out from scratch.

mod activity;
mod disputes;
mod flags;
mod measures;
mod timeline;

pub(crate) use timeline::Timeline;

use crate::evidence::{Evidence, Flag, Statement};
use crate::instant::Time;
use crate::policy::Policy;

/// One subject, and all that a decision on it rests on.
#[derive(Clone, Copy)]
pub(crate) struct Subject<'a> {
    pub(crate) name: &'a str,
    pub(crate) evidence: &'a Evidence,
    /// Each with the time from which it holds. The first one holds before that time too.
    pub(crate) policies: &'a [(Time, Policy)],
    pub(crate) members: &'a [String],
    /// The member whose own decision is asked for; nobody for the consortium's.
    pub(crate) view: Option<&'a str>,
}

impl<'a> Subject<'a> {
    /// The policy that is valid at `t`.
    fn policy(&self, t: Time) -> &'a Policy {
        let valid = self.policies.iter().rfind(|(from, _)| *from <= t);
        &valid.unwrap_or(&self.policies[0]).1
    }

    fn flags(&self) -> impl Iterator<Item = &'a Statement<Flag>> + use<'a> {
        let name = self.name;
        self.evidence
            .flags
            .iter()
            .filter(move |flag| flag.subject == name)
    }

    fn flag(&self, id: &str) -> Option<&'a Statement<Flag>> {
        self.flags().find(|flag| flag.id == id)
    }

    /// Whether two members are one witness at `t`.
    fn same_group(&self, one: &str, other: &str, t: Time) -> bool {
        self.policy(t).group(one) == self.policy(t).group(other)
    }
}
