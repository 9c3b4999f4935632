//! Random cases: small worlds in which much happens at the same instant or at a boundary.

mod evidence;
mod policy;
mod random;

use std::fmt;

use crate::instant::{Span, Time};
use random::Random;

const MEMBERS: [&str; 5] = ["acme", "bolt", "coin", "dusk", "east"];
const REASONS: [&str; 3] = ["OVERDUE", "FRAUD_SUSPECTED", "IDENTITY_STALE"];
const VICTIM: &str = "IDENTITY_THEFT_VICTIM";
const CURES: [&str; 2] = ["REPAID", "IDENTITY_VERIFIED"];
const MEASURES: [&str; 7] = [
    "OBSERVE",
    "REVIEW",
    "REDUCE_LIMIT",
    "ZERO_LIMIT",
    "FREEZE",
    "LOCK",
    "CLOSE",
];

/// What `interlock policy eval` is given.
#[derive(Debug, Clone)]
pub(crate) struct Case {
    /// Each with the time from which it holds; the first one always does.
    pub(crate) policies: Vec<(Time, String)>,
    pub(crate) evidence: Vec<String>,
    pub(crate) members: Vec<String>,
    pub(crate) view: Option<String>,
}

impl Case {
    pub(crate) fn random(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let members: &'static [&'static str] = &MEMBERS[..random.between(2, MEMBERS.len())];
        let mut from = Time(0);
        let mut policies = Vec::new();
        for _ in 0..random.pick(&[1, 1, 2, 3]) {
            policies.push((from, policy::text(&mut random, members)));
            from = random.instant().max(from + Span(1));
        }
        let evidence = evidence::lines(Random::new(!seed), members);
        let view = random.one_in(3).then(|| random.pick(members).to_owned());
        let members = members.iter().map(|&member| member.to_owned()).collect();
        Self {
            policies,
            evidence,
            members,
            view,
        }
    }

    /// The same case without a policy, or without some lines; many of these are no good ones.
    pub(crate) fn smaller(&self) -> Vec<Self> {
        let mut smaller = Vec::new();
        for index in (0..self.policies.len()).filter(|_| self.policies.len() > 1) {
            let mut case = self.clone();
            case.policies.remove(index);
            smaller.push(case);
        }
        for evidence in shorter(&self.evidence) {
            smaller.push(Self {
                evidence,
                ..self.clone()
            });
        }
        for (index, (_, text)) in self.policies.iter().enumerate() {
            let lines: Vec<String> = text.lines().map(str::to_owned).collect();
            for lines in shorter(&lines) {
                let mut case = self.clone();
                case.policies[index].1 = lines.join("\n");
                smaller.push(case);
            }
        }
        smaller
    }
}

/// `lines` without up to eight that follow one another: a table of a policy has no more.
fn shorter(lines: &[String]) -> Vec<Vec<String>> {
    let mut shorter = Vec::new();
    for count in (1..=lines.len().min(8)).rev() {
        for from in 0..=lines.len() - count {
            shorter.push([&lines[..from], &lines[from + count..]].concat());
        }
    }
    shorter
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (from, text) in &self.policies {
            writeln!(f, "--- policy from {from}\n{text}")?;
        }
        writeln!(f, "--- evidence\n{}", self.evidence.join("\n"))?;
        write!(
            f,
            "--- members {}, as {:?}",
            self.members.join(","),
            self.view
        )
    }
}
