//! Conflicting charter versions: which branch is in force, and what the members must still resolve.
//!
//! Both depend only on the set of known versions, never on their order of arrival, so nodes converge.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{Digest, FeedId, Time};

use super::read::MAX_RESOLVED;
use super::{Charter, Charters, NotASuccessor, Status};

/// The first rules under which the longest branch stays in force, and the chain never forks.
const LONGEST_BRANCH_RULES: u32 = 4;

type Known = BTreeMap<Digest, Arc<Charter>>;

impl Charters {
    /// Checks that an operator may add the one version by which `after` differs: it must follow the
    /// version in force and take its place. Versions from peers are exempt, or nodes would diverge.
    ///
    /// # Errors
    /// [`NotASuccessor::Overtaken`] or [`NotASuccessor::Unresolved`].
    pub fn may_advance_to(&self, after: &Self) -> Result<(), NotASuccessor> {
        let newest = after.newest();
        if newest.previous == Some(self.newest().id())
            && !self.known.contains_key(&newest.id())
            && self
                .rivals()
                .is_none_or(|rivals| rivals.ids.is_subset(&newest.resolves))
        {
            Ok(())
        } else if self.unresolved().is_empty() {
            Err(NotASuccessor::Overtaken)
        } else {
            Err(NotASuccessor::Unresolved)
        }
    }

    /// The signed versions outside the chain that need the members' attention.
    ///
    /// A version is resolved once the chain names it or a descendant in `resolves`, and has reached its
    /// number. Until then, records that were signed under that number are deferred.
    ///
    /// A stored resolution may name only the rivals in a fork. That also resolves the descendants that
    /// had been drafted by then, whatever their numbers.
    pub fn unresolved(&self) -> Vec<&Charter> {
        let mut resolved: BTreeSet<Digest> = self.chain().iter().map(|it| it.id()).collect();
        // The roots of branches, each with the time of its resolution.
        let mut resolved_branches: BTreeMap<Digest, Option<Time>> = BTreeMap::new();
        for (previous, charter) in self.chain().iter().zip(&self.chain()[1..]) {
            let named = || charter.resolves.iter().filter_map(|id| self.known.get(id));
            let siblings = named().filter(|it| it.previous == charter.previous).count();
            let ends_fork = siblings > 1 && previous.rules < LONGEST_BRANCH_RULES;
            if ends_fork && siblings == charter.resolves.len() {
                resolved_branches.extend(named().map(|it| (it.id(), charter.issued_at)));
            }
            if ends_fork || siblings == 0 {
                // A sibling that was replaced without any fork stays unresolved.
                resolved.extend(
                    named()
                        .flat_map(|it| ancestry(&self.known, it))
                        .map(|it| it.id()),
                );
            }
        }

        let newest = self.newest().version;
        self.known()
            .filter(|it| it.version > newest || !resolved.contains(&it.id()))
            .filter(|charter| {
                ancestry(&self.known, charter)
                    .filter_map(|root| resolved_branches.get(&root.id()))
                    .all(|at| *at < charter.issued_at)
            })
            .map(AsRef::as_ref)
            .collect()
    }

    /// The last version of each branch in [`Self::unresolved`].
    pub fn unresolved_tips(&self) -> Vec<&Charter> {
        let mut open = self.unresolved();
        let parents: BTreeSet<Digest> = open.iter().filter_map(|it| it.previous).collect();
        open.retain(|it| !parents.contains(&it.id()));
        open
    }

    /// Computes [`Self::discarded`]. It omits the versions that a resolution which names only rivals
    /// has resolved before their `effective_from`, so that no node asks for their unused peppers.
    pub(super) fn find_discarded(&self) -> Vec<Arc<Charter>> {
        let mut ids: BTreeSet<Digest> = self.unresolved().into_iter().map(Charter::id).collect();
        for charter in self.chain() {
            ids.insert(charter.id());
            let resolves_previous = charter
                .previous
                .is_some_and(|id| charter.resolves.contains(&id));
            if resolves_previous {
                let named = charter.resolves.iter().filter_map(|id| self.known.get(id));
                ids.extend(
                    named
                        .flat_map(|it| ancestry(&self.known, it))
                        .map(|it| it.id()),
                );
            } else if !charter.resolves.is_empty() {
                let begun = self.known().filter(|version| {
                    version.effective_from <= charter.issued_at
                        && ancestry(&self.known, version)
                            .any(|root| charter.resolves.contains(&root.id()))
                });
                ids.extend(begun.map(|it| it.id()));
            }
        }

        for charter in self.scheduled() {
            ids.remove(&charter.id());
        }
        self.known()
            .filter(|it| ids.contains(&it.id()))
            .cloned()
            .collect()
    }

    /// Computes [`Self::with_rival_peppers`].
    pub(super) fn find_rival_peppers(&self) -> Vec<Arc<Charter>> {
        let scheduled: BTreeSet<_> = self
            .scheduled()
            .iter()
            .map(|it| (it.pepper_epoch, it.pepper_check))
            .collect();
        self.known()
            .filter(|it| !scheduled.contains(&(it.pepper_epoch, it.pepper_check)))
            .cloned()
            .collect()
    }

    /// What the next version should name in `resolves`; empty if there is no conflict.
    pub fn next_resolves(&self) -> Vec<Digest> {
        let newest = self.newest().id();
        let parents: BTreeSet<Digest> = self.known().filter_map(|it| it.previous).collect();
        let mut open = self.unresolved();
        // If not all fit, the rivals and the tips of their branches are enough.
        open.sort_by_key(|it| (it.previous != Some(newest), parents.contains(&it.id())));
        let mut ids: Vec<Digest> = open.into_iter().map(Charter::id).collect();
        if !ids.is_empty() {
            // The format requires two hashes. Naming the predecessor also tells `unresolved` that
            // the signers have seen only the named versions, and not their descendants.
            ids.truncate(MAX_RESOLVED - 1);
            ids.push(newest);
        }
        ids
    }

    /// The newest version in force from which a known version descends, or that version if it is in force.
    pub fn branch_point<'a>(&'a self, tip: &'a Charter) -> &'a Charter {
        let known = self.known.get(&tip.id());
        let mut ancestors = known.into_iter().flat_map(|it| ancestry(&self.known, it));
        let found = ancestors.find(|it| self.chain().iter().any(|held| held.id() == it.id()));
        found.map_or(tip, AsRef::as_ref)
    }

    /// Up to which version the node of a retired or displaced feed may fetch; none for other feeds.
    /// That must be enough to outgrow any displaced branch on which the feed is still active.
    pub fn last_version_for(&self, feed: FeedId) -> Option<u32> {
        let ended = self.retired_by(feed).or_else(|| self.displaced(feed))?;
        let active = self
            .known()
            .filter(|it| it.feed(feed).is_some_and(|it| it.last.is_none()));
        Some(
            active
                .map(|it| it.version.saturating_add(1))
                .fold(ended.version, u32::max),
        )
    }

    /// The highest number at which two known versions have the same predecessor.
    pub fn last_branching(&self) -> Option<u32> {
        let mut parents = BTreeSet::new();
        self.known()
            .filter(|it| !parents.insert(it.previous))
            .map(|it| it.version)
            .max()
    }
}

/// A version and all its predecessors, newest first.
pub(super) fn ancestry<'a>(
    known: &'a Known,
    charter: &'a Arc<Charter>,
) -> impl Iterator<Item = &'a Arc<Charter>> {
    std::iter::successors(Some(charter), move |it| known.get(&it.previous?))
}

/// The successor of `parent` that takes effect. An error has the hashes of rivals of which none does.
pub(super) fn successor<'a>(
    known: &'a Known,
    parent: &Charter,
) -> Result<Option<&'a Arc<Charter>>, BTreeSet<Digest>> {
    let mut successors = known.values().filter(|it| it.previous == Some(parent.id()));
    let first = successors.next();
    if successors.next().is_none() {
        return Ok(first);
    }
    match winning_tip(known) {
        Some(tip) => Ok(ancestry(known, tip).find(|it| it.previous == Some(parent.id()))),
        None => older_rules_successor(known, parent),
    }
}

/// The [`successor`] that a node which cannot read rules 4 follows.
fn older_rules_successor<'a>(
    known: &'a Known,
    parent: &Charter,
) -> Result<Option<&'a Arc<Charter>>, BTreeSet<Digest>> {
    let readable = known.values().filter(|it| it.rules < LONGEST_BRANCH_RULES);
    let mut rivals: Vec<&Arc<Charter>> = readable
        .filter(|it| it.previous == Some(parent.id()))
        .collect();
    if rivals.is_empty() {
        return Ok(None);
    }
    let ids: BTreeSet<Digest> = rivals.iter().map(|it| it.id()).collect();
    rivals.retain(|it| {
        ids.iter()
            .all(|id| *id == it.id() || it.resolves.contains(id))
    });
    if rivals.len() == 1 {
        Ok(rivals.pop())
    } else {
        Err(ids)
    }
}

/// The best version with rules 4, unless the chain under the older rules ranks higher.
fn winning_tip(known: &Known) -> Option<&Arc<Charter>> {
    // Nodes that cannot read a version follow a sibling that resolves it, so all nodes must.
    let mut replaced: BTreeSet<Digest> = BTreeSet::new();
    for charter in known.values() {
        let named = charter.resolves.iter().filter_map(|id| known.get(id));
        let newer = named.filter(|it| it.previous == charter.previous && it.rules > charter.rules);
        replaced.extend(newer.map(|it| it.id()));
    }
    let best = known
        .values()
        .filter(|it| it.rules >= LONGEST_BRANCH_RULES && !replaced.contains(&it.id()))
        .max_by_key(|it| rank(it))?;
    let mut older = ancestry(known, best).last()?;
    while let Ok(Some(next)) = older_rules_successor(known, older) {
        older = next;
    }
    (rank(best) >= rank(older)).then_some(best)
}

/// Orders the tips of branches. The order is total, because a fork would undo the removals of both.
fn rank(tip: &Charter) -> (u32, [usize; 3], u32, Option<Time>, Digest) {
    let count = |status: Status| {
        tip.members
            .values()
            .filter(|it| it.status == status)
            .count()
    };
    let removed = count(Status::Removed);
    let ended = [
        removed + count(Status::Suspended),
        removed,
        tip.retired_feeds().count(),
    ];
    (tip.version, ended, tip.rules, tip.issued_at, tip.id())
}
