//! Whether new charter versions can change a decision.

use interlock_record::{Span, Time};

use super::{Charter, Charters, Feed, Limits};
use crate::policy::{PeerReceipts, Policy, Schedule};

/// The least time in which every lender can be expected to install a pepper.
const PEPPER_NOTICE: Span = Span::from_days(2);

impl Charter {
    /// Whether adopting this version at `now` may revise what was decided since its date.
    pub fn is_late(&self, previous: &Self, now: Time) -> bool {
        self.effective_from.is_some_and(|from| from < now) && !self.only_admits_members(previous)
    }

    /// Whether it adds members, and changes nothing for which its date matters. New members have no
    /// earlier records, so their own groups and quotas do not.
    pub fn only_admits_members(&self, previous: &Self) -> bool {
        let keeps_members = previous.members.iter().all(|(id, old)| {
            self.members.get(id).is_some_and(|new| {
                new.status == old.status && new.group == old.group && new.feeds == old.feeds
            })
        });
        let mut policy = self.policy.clone();
        policy.groups.clone_from(&previous.policy.groups);
        // Where receipts count, each new peer lowers the share of peers that have acted.
        if policy.peer_receipts == PeerReceipts::Ignore {
            policy.peers.clone_from(&previous.policy.peers);
        }
        self.members.len() > previous.members.len()
            && keeps_members
            && policy == previous.policy
            && self.rules == previous.rules
            && self.limits == previous.limits
            && self.pepper_epoch == previous.pepper_epoch
            && self.counter == previous.counter
            && self.resolves.is_empty()
            // An earlier date brings pending terms forward.
            && self.effective_from >= previous.effective_from
    }

    /// Whether it takes effect too soon for a pepper that lenders have yet to install.
    pub fn is_too_soon_for_pepper(&self, now: Time) -> bool {
        self.effective_from
            .is_some_and(|from| from < now.plus(PEPPER_NOTICE))
    }
}

impl Charters {
    /// Whether every decision is the same as when `earlier` was the newest version. If in doubt, it is not.
    /// `own` is the charter's policies with this member's overlay.
    pub fn decides_like(&self, earlier: &Charter, own: &Schedule) -> bool {
        let Some(start) = self.chain().iter().position(|it| it.id() == earlier.id()) else {
            return false;
        };
        // A feed that is added has no records yet, unless a rival version named it too.
        let has_rivals = self.known().count() > self.chain().len();
        let counts_peers = self
            .policies()
            .all()
            .chain(own.all())
            .any(|it| it.peer_receipts == PeerReceipts::Count);
        self.chain()[start..].windows(2).all(|pair| {
            let old = &*pair[0];
            let new = &*pair[1];
            has_same_terms(old, new)
                // An earlier date brings pending terms forward.
                && old.effective_from <= new.effective_from
                && has_same_feeds(old, new)
                && (!has_rivals || has_same_feeds(new, old))
                && (!counts_peers
                    || (old.members.keys().eq(new.members.keys())
                        && old.policy.peers == new.policy.peers))
        })
    }
}

fn has_same_terms(old: &Charter, new: &Charter) -> bool {
    let terms = |charter: &Charter| {
        // No `..`, so that whoever adds a field must decide here whether it matters.
        let Charter {
            rules,
            pepper_epoch,
            limits,
            policy,
            // Pending erasures are checked after every version, and `release_k` is also in the policy.
            quorum: _,
            release_k: _,
            members: _,
            id: _,
            text: _,
            name: _,
            version: _,
            previous: _,
            pepper_check: _,
            // It changes what a node publishes, and not how records are read.
            counter: _,
            issued_at: _,
            effective_from: _,
            resolves: _,
        } = charter;
        let Limits {
            statements_a_day,
            disputes_a_day,
            max_clock_skew: _,
            min_keep: _,
            retention: _,
        } = *limits;
        (
            *rules,
            *pepper_epoch,
            statements_a_day,
            disputes_a_day,
            without_member_lists(policy),
        )
    };
    terms(old) == terms(new)
}

/// The policy without what merely lists the members, and so changes when one joins.
fn without_member_lists(policy: &Policy) -> Policy {
    let mut policy = policy.clone();
    policy.groups.retain(|group| group.len() > 1);
    policy.peers.clear();
    policy
}

/// Whether the same statements count in each feed of `old`.
fn has_same_feeds(old: &Charter, new: &Charter) -> bool {
    // Whether the breaker holds a record is settled when the record is accepted.
    let terms = |&Feed {
                     last,
                     trustee,
                     key: _,
                     quota: _,
                     allowance: _,
                 }: &Feed| (last, trustee);
    old.members.iter().all(|(id, member)| {
        member.feeds.iter().all(|(number, feed)| {
            let same = new
                .members
                .get(id)
                .and_then(|member| member.feeds.get(number));
            same.map(terms) == Some(terms(feed))
        })
    })
}
