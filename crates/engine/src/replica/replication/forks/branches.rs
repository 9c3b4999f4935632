//! The branches of one feed, and which of them are final. A member that names a head has seen all
//! records before it, so heads on the same branch count together.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::FeedId;

use crate::ledger::{Ledger, Result};
use crate::replica::replication::forks::finality::NamedHeads;
use crate::replica::replication::forks::links::{Links, RecordRef};

/// The branches of a feed, by the heads that members have named.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct FeedBranches {
    /// The sequence number up to which this node's line is final.
    pub height: u64,
    /// Other branches that are final: the sequence number at which each leaves this node's line,
    /// and its latest named head.
    pub final_branches: BTreeMap<u64, RecordRef>,
    /// The first record of every known branch.
    pub branch_starts: BTreeSet<RecordRef>,
    /// Missing records without which finality cannot be decided.
    pub missing: BTreeSet<RecordRef>,
}

/// A record of another branch, visited on the way from the named heads down to the line.
#[derive(Debug)]
struct VisitedRecord {
    /// The groups that have named it or a later record of its branch.
    groups: BTreeSet<String>,
    /// The latest named head above it, of a final branch if there is one.
    head: (Final, RecordRef),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Final {
    No,
    Yes,
}

impl VisitedRecord {
    const fn new(place: RecordRef, groups: BTreeSet<String>) -> Self {
        Self {
            groups,
            head: (Final::No, place),
        }
    }
}

impl FeedBranches {
    pub(crate) fn of(
        ledger: &dyn Ledger,
        links: &Links,
        feed: FeedId,
        named: NamedHeads,
    ) -> Result<Self> {
        let NamedHeads {
            mut line,
            others,
            needed,
            ..
        } = named;

        let mut branches = Self::default();
        let mut off_line = BTreeSet::new();
        let mut steps: BTreeMap<RecordRef, VisitedRecord> = BTreeMap::new();
        for (place, groups) in others {
            off_line.extend(groups.iter().cloned());
            steps.insert(place, VisitedRecord::new(place, groups));
        }

        // From the highest sequence number down, so that a record is visited after all that follow
        // it.
        while let Some((place, mut step)) = steps.pop_last() {
            let Some(parent) = links.parent(feed, place) else {
                branches.missing.insert(place);
                continue;
            };

            let is_final = step.groups.len() >= needed;
            if is_final {
                step.head.0 = Final::Yes;
            }
            if !links.is_on_line(ledger, feed, parent)? {
                let below = steps
                    .entry(parent)
                    .or_insert_with(|| VisitedRecord::new(parent, BTreeSet::new()));
                below.groups.append(&mut step.groups);
                below.head = below.head.max(step.head);
                continue;
            }

            branches.branch_starts.insert(place);
            if is_final {
                let head = branches.final_branches.entry(place.0).or_insert(place);
                *head = step.head.1.max(*head);
            }
            // A group that names this branch has also seen the line up to where the branch starts.
            for group in step.groups {
                line.name(&group, parent.0);
            }
        }

        branches.height = line.final_height(needed);
        off_line.extend(line.above(branches.height).map(str::to_owned));
        if off_line.len() < needed {
            // Too few groups have named other branches: none of them can be final, whatever is
            // missing.
            branches.missing.clear();
        }
        Ok(branches)
    }
}
