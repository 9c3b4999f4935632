//! Conflicting charter versions: which branch is in force, and what the members must still resolve.
//!
//! Both depend only on the set of known versions, never on their order of arrival, so nodes converge.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{Digest, FeedId};

use super::read::MAX_RESOLVED;
use super::{Charter, Charters, NotASuccessor};

/// The first rules under which the longest branch stays in force.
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
        if newest.previous == Some(self.newest().id()) && !self.known.contains_key(&newest.id()) {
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
    pub fn unresolved(&self) -> Vec<&Charter> {
        let mut resolved: BTreeSet<Digest> = self.chain().iter().map(|it| it.id()).collect();
        for charter in self.chain() {
            let named = || charter.resolves.iter().filter_map(|id| self.known.get(id));
            // Naming a single sibling replaces it without any fork, so it stays unresolved.
            if named().filter(|it| it.previous == charter.previous).count() != 1 {
                resolved.extend(named().flat_map(|it| ancestry(&self.known, it)).map(|it| it.id()));
            }
        }
        let newest = self.newest().version;
        let open = self.known().filter(|it| it.version > newest || !resolved.contains(&it.id()));
        open.map(AsRef::as_ref).collect()
    }

    /// What the next version should name in `resolves`; empty if there is no conflict.
    pub fn next_resolves(&self) -> Vec<Digest> {
        let newest = self.newest().id();
        let parents: BTreeSet<Digest> = self.known().filter_map(|it| it.previous).collect();
        let mut open = self.unresolved();
        // If not all fit, the rivals and the tips of their branches are enough.
        open.sort_by_key(|it| (it.previous != Some(newest), parents.contains(&it.id())));
        let mut ids: Vec<Digest> = open.into_iter().take(MAX_RESOLVED).map(Charter::id).collect();
        if ids.len() == 1 {
            // The format requires two hashes, and naming the predecessor has no effect.
            ids.push(newest);
        }
        ids
    }

    /// Up to which version the node of a retired or displaced feed may fetch; none for other feeds.
    /// That must be enough to outgrow any displaced branch on which the feed is still active.
    pub fn last_version_for(&self, feed: FeedId) -> Option<u32> {
        let ended = self.retired_by(feed).or_else(|| self.displaced(feed))?;
        let active = self.known().filter(|it| it.feed(feed).is_some_and(|it| it.last.is_none()));
        Some(active.map(|it| it.version.saturating_add(1)).fold(ended.version, u32::max))
    }

    /// The highest number at which two known versions have the same predecessor.
    pub(crate) fn last_branching(&self) -> Option<u32> {
        let mut parents = BTreeSet::new();
        self.known().filter(|it| !parents.insert(it.previous)).map(|it| it.version).max()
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
    let mut rivals: Vec<&Arc<Charter>> =
        known.values().filter(|it| it.previous == Some(parent.id())).collect();
    if rivals.len() < 2 {
        return Ok(rivals.pop());
    }
    let ids: BTreeSet<Digest> = rivals.iter().map(|it| it.id()).collect();
    let tips = highest_tips(known, parent);
    // The tips' rules count, not the parent's, so that raising the rules protects earlier versions too.
    if tips.iter().any(|tip| tip.rules >= LONGEST_BRANCH_RULES) {
        let longest: BTreeSet<Digest> =
            tips.into_iter().flat_map(|tip| ancestry(known, tip)).map(|it| it.id()).collect();
        rivals.retain(|it| longest.contains(&it.id()));
    } else {
        rivals.retain(|it| ids.iter().all(|id| *id == it.id() || it.resolves.contains(id)));
    }
    if rivals.len() == 1 { Ok(rivals.pop()) } else { Err(ids) }
}

/// Of the descendants of `parent` that no other one follows or resolves, those with the highest number.
fn highest_tips<'a>(known: &'a Known, parent: &Charter) -> Vec<&'a Arc<Charter>> {
    let mut by_version: Vec<&Arc<Charter>> = known.values().collect();
    by_version.sort_by_key(|it| it.version);
    let mut descendants = BTreeSet::from([parent.id()]);
    let mut named: BTreeSet<Digest> = BTreeSet::new();
    let mut tips: Vec<&Arc<Charter>> = Vec::new();
    for charter in by_version {
        if let Some(previous) = charter.previous.filter(|id| descendants.contains(id)) {
            descendants.insert(charter.id());
            named.insert(previous);
            named.extend(&charter.resolves);
            tips.push(charter);
        }
    }
    tips.retain(|it| !named.contains(&it.id()));
    let highest = tips.last().map(|it| it.version);
    tips.retain(|it| Some(it.version) == highest);
    tips
}
