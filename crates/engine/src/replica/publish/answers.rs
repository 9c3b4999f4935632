//! Counts the groups that have reported the head of this node's feed since its start.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::MemberId;
use interlock_rules::charter::Charter;

/// Whether a node of `own` could not sign after a clean restart, however long it waited, if only
/// the `present` members answered.
pub fn is_restart_blocked(
    charter: &Charter,
    own: MemberId,
    present: impl IntoIterator<Item = MemberId>,
) -> bool {
    let answers = present
        .into_iter()
        .map(|member| (member, charter.version))
        .collect();
    let tally = AnswerCount::new(charter, own, &answers);
    !tally.has_quorum() && !tally.has_half()
}

/// The members that have sent all their heads, each with the charter version that it named last.
pub(super) type Answers = BTreeMap<MemberId, u32>;

/// The answers, counted under one charter version.
#[derive(Debug)]
pub(super) struct AnswerCount {
    /// The number of other groups in which any member has answered.
    pub answered: usize,
    /// How many of them make a quorum together with this node's group.
    pub needed: usize,
    /// The other groups in which no member has answered.
    pub silent_groups: Vec<String>,
    /// The other active members that can run a node and have not answered. This includes those that
    /// name a later charter version, because that version may add members.
    pub silent_members: Vec<MemberId>,
    /// How many more groups must answer to make half of the other groups. `None` if there are no
    /// other groups: every record is then final, even if only one member has it.
    pub short_of_half: Option<usize>,
}

impl AnswerCount {
    pub(super) fn new(charter: &Charter, own: MemberId, answers: &Answers) -> Self {
        let mut others = charter.groups();
        others.retain(|group| Some(*group) != charter.group_of(own));
        let heard: BTreeSet<&str> = answers
            .keys()
            .filter_map(|it| charter.group_of(*it))
            .collect();

        let (current, silent_members): (Vec<MemberId>, Vec<MemberId>) = charter
            .active()
            .map(|(member, _)| member)
            .filter(|member| *member != own && charter.has_active_feed(*member))
            .partition(|member| answers.get(member).is_some_and(|it| *it <= charter.version));

        // One member acknowledges a record for its whole group, so all of them must answer.
        let mut complete: BTreeSet<&str> = current
            .iter()
            .filter_map(|it| charter.group_of(*it))
            .collect();
        for group in silent_members.iter().filter_map(|it| charter.group_of(*it)) {
            complete.remove(group);
        }
        let short = others
            .len()
            .div_ceil(2)
            .saturating_sub(others.intersection(&complete).count());

        Self {
            answered: others.intersection(&heard).count(),
            needed: (charter.quorum.saturating_sub(1) as usize).min(others.len()),
            silent_groups: others
                .difference(&heard)
                .map(|group| (*group).to_owned())
                .collect(),
            silent_members,
            short_of_half: (!others.is_empty()).then_some(short),
        }
    }

    pub(super) const fn has_quorum(&self) -> bool {
        self.answered >= self.needed
    }

    /// Whether a holder of every final record has answered: more than half of the other groups have
    /// such a record, so any half includes one.
    pub(super) const fn has_half(&self) -> bool {
        matches!(self.short_of_half, Some(0))
    }
}
