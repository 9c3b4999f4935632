//! When each flag begins to count, when it ends and why, and when it is disputed: everything about
//! a flag that does not depend on the policy of the moment.

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{MemberId, Reason, Time};

use super::{Disputes, EvaluationContext};
use crate::evidence::{Evidence, Flag, Hold, Origin};
use crate::policy::Schedule;

/// What becomes of one flag.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Fate {
    /// From when it has points, where anything lets it.
    pub counts_from: Option<Time>,
    /// When it ends, leaving aside the policy's `max_life`.
    pub end: Option<Time>,
    /// When it was first taken back: withdrawn, recalled, upheld against or lapsed.
    pub annulled_at: Option<Time>,
    /// When a later flag of its identity took its place.
    pub replaced_at: Option<Time>,
    /// Whether it means nothing, because it repeats what a dispute has settled.
    pub settled: bool,
}

/// A flag's identity within its subject.
pub(super) type Identity = (MemberId, Reason);

/// What becomes of every flag of a subject.
#[derive(Debug)]
pub(super) struct Fates<'a> {
    /// One for each of the evidence's flags.
    pub flags: Vec<Fate>,
    /// Their disputes.
    pub disputes: Disputes<'a>,
}

pub(super) fn identity(flag: &Flag) -> Identity {
    (flag.position.member, flag.reason)
}

impl<'a> Fates<'a> {
    pub(super) fn of(setting: &EvaluationContext<'_>, evidence: &'a Evidence) -> Self {
        let disputes = Disputes::new(setting.policies, evidence);
        let mut flags: Vec<Fate> = evidence
            .flags
            .iter()
            .map(|flag| before_replacement(setting, flag, &disputes))
            .collect();
        replace(setting.policies, &evidence.flags, &mut flags);
        Self { flags, disputes }
    }
}

/// The flag is live from its time to its end; a held one has points only from its release.
fn before_replacement(
    setting: &EvaluationContext<'_>,
    flag: &Flag,
    disputes: &Disputes<'_>,
) -> Fate {
    let annulled_at = flag
        .withdrawn_at
        .into_iter()
        .chain(disputes.covering(flag).filter_map(|it| it.ends(flag)))
        .min();
    let counts_from = match &flag.hold {
        Hold::Free => Some(flag.position.time),
        Hold::Held(releases) => {
            released_at(setting, flag, releases).map(|at| at.max(flag.position.time))
        }
    };
    Fate {
        counts_from,
        end: flag.expires_at.into_iter().chain(annulled_at).min(),
        annulled_at,
        replaced_at: None,
        settled: disputes.covering(flag).any(|dispute| dispute.settles(flag)),
    }
}

/// When enough groups, without the issuer's, have released the flag's record.
fn released_at(
    setting: &EvaluationContext<'_>,
    flag: &Flag,
    releases: &[(Time, MemberId)],
) -> Option<Time> {
    let mut groups = std::collections::BTreeSet::new();
    for (at, member) in releases {
        let policy = setting.policies.at(*at);
        let group = policy.group_of(*member);
        if group != policy.group_of(flag.position.member) {
            groups.insert(group);
        }
        if groups.len() >= policy.release_k as usize || mutated(Mutant::ReleasedByOne) {
            return Some(*at);
        }
    }
    None
}

/// Lets later flags of an identity take the place of earlier ones; where the policy tells cases apart, only of
/// those with the same case. Last flags first: whether a held flag takes a place depends on what later flags did
/// to it.
fn replace(policies: &Schedule, flags: &[Flag], fates: &mut [Fate]) {
    // From when on a place is taken: that of all cases of an identity, or of one.
    let mut of_all: BTreeMap<Identity, Time> = BTreeMap::new();
    let mut of_case: BTreeMap<(Identity, Option<&str>), Time> = BTreeMap::new();
    for (flag, fate) in flags.iter().zip(fates).rev() {
        let identity = identity(flag);
        let case = flag.case.as_deref();
        let places = [of_all.get(&identity), of_case.get(&(identity, case))];
        let place = places.into_iter().flatten().min().copied();
        fate.replaced_at = place;
        fate.end = fate.end.into_iter().chain(place).min();
        let takes = match (&flag.hold, fate.counts_from) {
            _ if flag.origin == Origin::Echo || fate.settled => None,
            (Hold::Free, from) => from,
            (Hold::Held(_), Some(from)) if is_live(policies, flag, fate, from) => Some(from),
            (Hold::Held(_), _) => None,
        };
        if let Some(from) = takes {
            let earliest = if policies.at(flag.position.time).has_cases() {
                of_case.entry((identity, case)).or_insert(from)
            } else {
                of_all.entry(identity).or_insert(from)
            };
            *earliest = from.min(*earliest);
        }
    }
}

/// Whether the flag is live at `at`, held or not.
pub(super) fn is_live(policies: &Schedule, flag: &Flag, fate: &Fate, at: Time) -> bool {
    let outlived = || {
        policies.at(at).outlived(flag.reason, flag.observed_at, at)
            && !mutated(Mutant::FlagsNeverAge)
    };
    !fate.settled && flag.position.time <= at && fate.end.is_none_or(|end| at < end) && !outlived()
}

/// Whether the flag is live neither at `at` nor at any time after it.
pub(super) fn is_over(policies: &Schedule, flag: &Flag, fate: &Fate, at: Time) -> bool {
    // Under a later policy it may live longer.
    let outlived = || {
        policies
            .from(at)
            .all(|policy| policy.outlived(flag.reason, flag.observed_at, at))
            && !mutated(Mutant::FlagsNeverAge)
    };
    fate.settled || fate.end.is_some_and(|end| end <= at) || outlived()
}
