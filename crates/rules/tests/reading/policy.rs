//! What a policy file says, key by key. Whether the file is a good one is for others to check.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::instant::Span;

/// The measures, the mildest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub(crate) enum Measure {
    None,
    Observe,
    Review,
    ReduceLimit,
    ZeroLimit,
    Freeze,
    Lock,
    Close,
}

impl Measure {
    /// Every measure that does something, the mildest first.
    pub(crate) const ALL: [Self; 7] = [
        Self::Observe,
        Self::Review,
        Self::ReduceLimit,
        Self::ZeroLimit,
        Self::Freeze,
        Self::Lock,
        Self::Close,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::None => "NONE",
            Self::Observe => "OBSERVE",
            Self::Review => "REVIEW",
            Self::ReduceLimit => "REDUCE_LIMIT",
            Self::ZeroLimit => "ZERO_LIMIT",
            Self::Freeze => "FREEZE",
            Self::Lock => "LOCK",
            Self::Close => "CLOSE",
        }
    }
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Policy {
    pub(crate) version: u64,
    pub(crate) notice_delay: Span,
    pub(crate) issuer_cap: u64,
    pub(crate) witness_points: u64,
    pub(crate) exit_percent: u64,
    pub(crate) skin_in_game: bool,
    pub(crate) peer_receipts: String,
    pub(crate) peers: Vec<String>,
    pub(crate) groups: Vec<Vec<String>>,
    pub(crate) dispute_deadline: Span,
    pub(crate) dispute_rest: Span,
    pub(crate) trust: BTreeMap<String, u64>,
    pub(crate) id_type: BTreeMap<String, IdType>,
    pub(crate) reason: BTreeMap<String, Reason>,
    pub(crate) measure: BTreeMap<Measure, Rules>,
    pub(crate) cure: BTreeMap<String, Cure>,
    pub(crate) activity: Vec<Entry>,
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            version: 1,
            notice_delay: Span::seconds(2),
            issuer_cap: 100,
            witness_points: 20,
            exit_percent: 80,
            skin_in_game: true,
            peer_receipts: "ignore".into(),
            peers: Vec::new(),
            groups: Vec::new(),
            dispute_deadline: Span::days(20),
            dispute_rest: Span::days(90),
            trust: BTreeMap::new(),
            id_type: BTreeMap::new(),
            reason: BTreeMap::new(),
            measure: BTreeMap::new(),
            cure: BTreeMap::new(),
            activity: Vec::new(),
        }
    }
}

#[derive(Debug, Deserialize)]
pub(crate) struct IdType {
    pub(crate) ceiling: Measure,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Reason {
    pub(crate) points: BTreeMap<String, u64>,
    pub(crate) max_life: Span,
    pub(crate) ceiling: Measure,
    #[serde(default = "yes")]
    pub(crate) propagates: bool,
    pub(crate) disputed_ceiling: Option<Measure>,
    #[serde(default)]
    pub(crate) decay: Vec<Step>,
}

fn yes() -> bool {
    true
}

#[derive(Debug, Deserialize)]
pub(crate) struct Step {
    pub(crate) after: Span,
    pub(crate) percent: u64,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Rules {
    #[serde(default)]
    pub(crate) rule: Vec<Rule>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rule {
    #[serde(default)]
    pub(crate) points: u64,
    #[serde(default)]
    pub(crate) issuers: u64,
    #[serde(default)]
    pub(crate) peer_permille: u64,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Cure {
    pub(crate) reasons: Vec<String>,
    pub(crate) scope: String,
    pub(crate) percent: u64,
}

/// An `[[activity]]` of policy version 2.
#[derive(Debug, Deserialize)]
pub(crate) struct Entry {
    pub(crate) kind: String,
    pub(crate) within: Span,
    pub(crate) lenders: usize,
    pub(crate) measure: Measure,
}

impl Policy {
    pub(crate) fn trust(&self, issuer: &str) -> u64 {
        let trust = self.trust.get(issuer).or(self.trust.get("default"));
        trust.copied().unwrap_or(100)
    }

    /// The group of a member, named after the first in it. Anyone else is a group alone.
    pub(crate) fn group<'a>(&'a self, member: &'a str) -> &'a str {
        let group = self
            .groups
            .iter()
            .find(|group| group.iter().any(|name| name == member));
        group.map_or(member, |group| &group[0])
    }

    /// Whether subjects of this type of identifier may be brought to `measure`.
    pub(crate) fn id_type_allows(&self, id_type: &str, measure: Measure) -> bool {
        self.id_type
            .get(id_type)
            .is_none_or(|id_type| measure <= id_type.ceiling)
    }

    /// Whether flags of this reason support `measure` while they are disputed.
    pub(crate) fn dispute_allows(&self, reason: &str, measure: Measure) -> bool {
        let default = if reason == "FRAUD_SUSPECTED" {
            Measure::Freeze
        } else {
            Measure::Review
        };
        let ceiling = self
            .reason
            .get(reason)
            .and_then(|reason| reason.disputed_ceiling);
        measure <= ceiling.unwrap_or(default)
    }
}

impl Reason {
    /// The percentage that is left at this age.
    pub(crate) fn decay(&self, age: Span) -> u64 {
        let last = self.decay.iter().rfind(|step| step.after <= age);
        last.map_or(100, |step| step.percent)
    }
}
