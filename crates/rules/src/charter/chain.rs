//! The chain of charter versions: which one is in force, and what applies at which instant.
//!
//! Members, keys and addresses are those of the newest version. Policy and limits are those of the
//! version in force at a record's time, so that a new version does not change past decisions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{
    ConsortiumId, Digest, FeedId, FeedNumber, MemberId, PublicKey, Statement, Time,
};
use sha2::{Digest as _, Sha256};

use super::conflicts::{ancestry, successor};
use super::sign::MAX_SIGNATURES;
use super::{
    Allowance, BadCharter, Charter, CounterTerms, Feed, Limits, Member, NEWEST_CHARTER_RULES,
    NotASuccessor, Quota, SignedCharter, Status, UnreadableCharter, sign, succession,
};
use crate::limits::MAX_POLICIES;
use crate::policy::{Policy, Schedule};

/// The most successors of one version that are kept.
pub const MAX_RIVALS: usize = 16;

/// Two or more successors of one version, each signed by a quorum.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConflictingCharters {
    /// The version before them, which stays in force.
    pub of: u32,
    /// Their hashes.
    pub ids: BTreeSet<Digest>,
}

/// All known charter versions, and the chain of those in force.
#[derive(Debug, Clone)]
pub struct Charters {
    /// All versions that enough groups have signed, by hash.
    pub(super) known: BTreeMap<Digest, Arc<Charter>>,
    /// A digest of all those hashes.
    digest: Digest,
    /// The versions in force, from the first to the newest, without gaps; never empty.
    chain: Vec<Arc<Charter>>,
    /// The chain without its superseded versions, so `effective_from` rises; never empty.
    scheduled: Vec<Arc<Charter>>,
    /// The result of [`Self::find_rival_peppers`].
    rival_peppers: Vec<Arc<Charter>>,
    /// The result of [`Self::find_discarded`], which every look-up needs.
    discarded: Vec<Arc<Charter>>,
    /// The result of [`Self::find_counter`].
    pub(super) counter: Option<CounterTerms>,
    rivals: Option<ConflictingCharters>,
    policies: Schedule,
    /// Every member that any version lists: members stay listed for good.
    members: BTreeSet<MemberId>,
}

/// Whether a version's signatures have been verified before.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Signatures {
    Unverified,
    Verified,
}

impl Charters {
    /// A consortium's first charter alone.
    pub fn first(charter: Charter) -> Self {
        let charter = Arc::new(charter);
        let known = BTreeMap::from([(charter.id(), charter.clone())]);
        Self::choose(known, charter)
    }

    /// The chain to which `later` should be added: `cached` if it has no other versions than these, so
    /// that they need not be read again, and otherwise `first` alone.
    pub fn cached_or_first(cached: Option<&Self>, first: Charter, later: &[SignedCharter]) -> Self {
        let is_listed = |charter: &Arc<Charter>| {
            charter.id() == first.id() || later.iter().any(|it| it.document == charter.text)
        };
        match cached {
            Some(cached) if cached.known().all(is_listed) => cached.clone(),
            _ => Self::first(first),
        }
    }

    /// A consortium without a document, for back-tests. Each member has feed 1 with `key`, and neither
    /// a quota nor a daily limit. The policies are taken as they are.
    pub fn hypothetical(
        members: &BTreeSet<MemberId>,
        policies: &Schedule,
        key: PublicKey,
        pepper_epoch: u32,
    ) -> Self {
        let feed = Feed {
            key,
            quota: None,
            allowance: None,
            last: None,
            trustee: None,
        };
        let member = |id: &MemberId| Member {
            name: id.to_string(),
            group: id.to_string(),
            contact: String::new(),
            borrower_contact: None,
            address: String::new(),
            status: Status::Active,
            governance_key: None,
            recovery_key: None,
            feeds: BTreeMap::from([(FeedNumber(1), feed.clone())]),
        };

        let charter = Charter {
            id: super::id_of(""),
            text: String::new(),
            name: String::new(),
            version: 1,
            rules: NEWEST_CHARTER_RULES,
            previous: None,
            quorum: 1,
            release_k: 1,
            pepper_epoch,
            pepper_check: Digest([0; 32]),
            counter: None,
            issued_at: None,
            effective_from: None,
            resolves: BTreeSet::new(),
            limits: Limits {
                statements_a_day: u32::MAX.into(),
                ..Limits::default()
            },
            members: members.iter().map(|id| (*id, member(id))).collect(),
            policy: policies.at(Time::MIN).clone(),
        };

        Self {
            policies: policies.clone(),
            ..Self::first(charter)
        }
    }

    /// Adds signed versions in order, skipping those that are known already.
    ///
    /// # Errors
    /// As [`Self::with`].
    pub fn with_all(self, file: &str, later: &[SignedCharter]) -> Result<Self, BadCharter> {
        self.extended(file, later, Signatures::Unverified)
    }

    /// As [`Self::with_all`], **without verifying signatures**: for versions that were verified when
    /// they were stored.
    ///
    /// # Errors
    /// As [`Self::with`].
    pub fn with_stored(self, file: &str, stored: &[SignedCharter]) -> Result<Self, BadCharter> {
        self.extended(file, stored, Signatures::Verified)
    }

    /// Adds a signed version; returns the new chain, or none if the version is known already.
    ///
    /// # Errors
    /// [`BadCharter`]. `file` names the document in errors.
    pub fn with(&self, file: &str, signed: &SignedCharter) -> Result<Option<Self>, BadCharter> {
        let after = self.clone().with_all(file, std::slice::from_ref(signed))?;
        Ok((after.known.len() > self.known.len()).then_some(after))
    }

    /// Whether this document is a known version.
    pub fn knows(&self, document: &str) -> bool {
        self.known.contains_key(&super::id_of(document))
    }

    /// The chain that would follow if a quorum signed `draft` and an operator applied it.
    ///
    /// # Errors
    /// [`BadCharter`], if it would be refused.
    pub fn with_draft(&self, draft: Charter) -> Result<Self, BadCharter> {
        self.predecessor_of(&draft)?;
        let mut after = self.clone();
        after.insert(draft)?;
        let after = Self::choose(after.known, self.chain[0].clone());
        self.may_advance_to(&after)?;
        Ok(after)
    }

    /// The same versions, as if the policy that governs `later` applied from `now` on.
    #[must_use]
    pub fn with_policy_brought_forward(&self, later: Time, now: Time) -> Self {
        let policies = self
            .policies
            .clone()
            .before(now)
            .then(now, self.policy_at(later).clone());
        // A full schedule without a pending policy has nothing to bring forward.
        Self {
            policies: policies.unwrap_or_else(|_| self.policies.clone()),
            ..self.clone()
        }
    }

    /// Adds versions, and then chooses the chain once.
    fn extended(
        mut self,
        file: &str,
        later: &[SignedCharter],
        signatures: Signatures,
    ) -> Result<Self, BadCharter> {
        let before = self.known.len();
        for signed in later {
            if signed.signatures.len() > MAX_SIGNATURES {
                return Err(BadCharter::TooMany {
                    what: "signatures",
                    most: MAX_SIGNATURES,
                });
            }
            if self.knows(&signed.document) {
                continue;
            }

            let charter = Charter::parse(file, &signed.document).map_err(|error| {
                let known = |id: &Digest| self.known.get(id).map(AsRef::as_ref);
                UnreadableCharter::read(signed, known)
                    .map_or_else(|| error.into(), BadCharter::from)
            })?;
            let previous = self.predecessor_of(&charter)?;
            if signatures == Signatures::Unverified {
                sign::check(previous, &charter, &signed.signatures)?;
            }
            self.insert(charter)?;
        }

        if self.known.len() == before {
            return Ok(self);
        }
        Ok(Self::choose(self.known, self.chain[0].clone()))
    }

    /// The version that `charter` names as the one before it, if it may follow that.
    fn predecessor_of(&self, charter: &Charter) -> Result<&Charter, BadCharter> {
        let Some(previous) = charter.previous.as_ref().and_then(|id| self.known.get(id)) else {
            return Err(BadCharter::UnknownPrevious(
                charter.previous.unwrap_or(charter.id()),
            ));
        };
        succession::check(previous, charter)?;
        if let Some(later) =
            ancestry(&self.known, previous).find(|it| it.issued_at > charter.effective_from)
        {
            return Err(NotASuccessor::Backdated { of: later.version }.into());
        }
        Ok(previous.as_ref())
    }

    /// Adds a version if there is room for it. The caller must choose the chain again.
    fn insert(&mut self, charter: Charter) -> Result<(), BadCharter> {
        if self.known.len() >= MAX_POLICIES {
            return Err(BadCharter::TooMany {
                what: "charter versions",
                most: MAX_POLICIES,
            });
        }
        let siblings = self
            .known
            .values()
            .filter(|known| known.previous == charter.previous)
            .count();
        if siblings >= MAX_RIVALS {
            return Err(BadCharter::TooMany {
                what: "rivals of one version",
                most: MAX_RIVALS,
            });
        }
        self.known.insert(charter.id(), Arc::new(charter));
        Ok(())
    }

    /// Builds the chain: follows each version's successor until there is none, or several rivals.
    fn choose(known: BTreeMap<Digest, Arc<Charter>>, first: Arc<Charter>) -> Self {
        let mut policies = Schedule::constant(first.policy.clone());
        let mut chain = vec![first];
        let mut scheduled = chain.clone();
        let rivals = loop {
            let newest = chain[chain.len() - 1].clone();
            match successor(&known, &newest) {
                Ok(Some(next)) => {
                    let from = next.effective_from.unwrap_or(Time::MIN);
                    policies = policies
                        .before(from)
                        .then(from, next.policy.clone())
                        .expect("later policies were dropped, and `insert` limits their number");
                    scheduled.retain(|it| it.effective_from < Some(from));
                    scheduled.push(next.clone());
                    chain.push(next.clone());
                }
                Ok(None) => break None,
                Err(ids) => {
                    break Some(ConflictingCharters {
                        of: newest.version,
                        ids,
                    });
                }
            }
        };

        let members = chain[chain.len() - 1].member_ids();
        let digest = digest(known.keys());
        let discarded = Vec::new();
        let chosen = Self {
            known,
            digest,
            chain,
            scheduled,
            discarded,
            rival_peppers: Vec::new(),
            counter: None,
            rivals,
            policies,
            members,
        };
        Self {
            discarded: chosen.find_discarded(),
            rival_peppers: chosen.find_rival_peppers(),
            counter: chosen.find_counter(),
            ..chosen
        }
    }

    /// The consortium: the hash of its first charter.
    pub fn consortium(&self) -> ConsortiumId {
        ConsortiumId(self.chain[0].id().0)
    }

    /// The newest version in force, which determines members, keys and addresses.
    pub fn newest(&self) -> &Arc<Charter> {
        &self.chain[self.chain.len() - 1]
    }

    /// The versions in force, from the first to the newest.
    pub fn chain(&self) -> &[Arc<Charter>] {
        &self.chain
    }

    /// The versions whose policy and limits apply at some time: the chain without superseded ones.
    pub fn scheduled(&self) -> &[Arc<Charter>] {
        &self.scheduled
    }

    /// The superseded and displaced versions under which a node may have made tags from their
    /// `effective_from` on, before it learned that they do not apply.
    pub fn discarded(&self) -> &[Arc<Charter>] {
        &self.discarded
    }

    /// The known versions whose pepper no scheduled version has in the same epoch.
    pub fn with_rival_peppers(&self) -> &[Arc<Charter>] {
        &self.rival_peppers
    }

    /// The scheduled versions that take effect after `now`.
    pub fn pending(&self, now: Time) -> &[Arc<Charter>] {
        &self.scheduled[self
            .scheduled
            .partition_point(|it| it.effective_from <= Some(now))..]
    }

    /// Every version that enough groups have signed, those of a charter fork among them.
    pub fn known(&self) -> impl Iterator<Item = &Arc<Charter>> {
        self.known.values()
    }

    /// A digest of the hashes of every version that is known.
    pub const fn known_digest(&self) -> Digest {
        self.digest
    }

    /// The [`Self::known_digest`] of a node that lacks only the versions after `version`.
    pub fn digest_up_to(&self, version: u32) -> Digest {
        digest(
            self.known
                .iter()
                .filter(|(_, it)| it.version <= version)
                .map(|(id, _)| id),
        )
    }

    /// The rival versions that block the chain, if there are any.
    pub const fn rivals(&self) -> Option<&ConflictingCharters> {
        self.rivals.as_ref()
    }

    /// The policies over time.
    pub const fn policies(&self) -> &Schedule {
        &self.policies
    }

    /// The policy that governs `at`.
    pub fn policy_at(&self, at: Time) -> &Policy {
        self.policies.at(at)
    }

    /// The version whose policy and limits apply at `at`.
    pub fn at(&self, at: Time) -> &Charter {
        let next = self
            .scheduled
            .partition_point(|charter| charter.effective_from.is_none_or(|from| from <= at));
        &self.scheduled[next.max(1) - 1]
    }

    /// The limits that apply at `at`.
    pub fn limits_at(&self, at: Time) -> Limits {
        self.at(at).limits
    }

    /// The version of the rules by which statements of this time are read.
    pub fn rules_at(&self, at: Time) -> u32 {
        self.at(at).rules
    }

    /// A feed, as the newest version names it.
    pub fn feed(&self, feed: FeedId) -> Option<&Feed> {
        self.newest().feed(feed)
    }

    /// The version that retired a feed, if any has.
    pub fn retired_by(&self, feed: FeedId) -> Option<&Charter> {
        let mut chain = self.chain.iter().map(AsRef::as_ref);
        chain.find(|charter: &&Charter| charter.feed(feed).is_some_and(|feed| feed.last.is_some()))
    }

    /// The earliest version that names a feed which the versions in force do not, because of a charter fork.
    pub fn displaced(&self, feed: FeedId) -> Option<&Charter> {
        let naming = self
            .known()
            .filter(|it| it.feed(feed).is_some() && self.feed(feed).is_none());
        naming.min_by_key(|it| it.version).map(AsRef::as_ref)
    }

    /// Where a member listens: its address in the newest version, then the one that it had before
    /// that, if it has moved. It may still be there while it does not know the newest version.
    pub fn addresses(&self, member: MemberId) -> Vec<&str> {
        let mut addresses: Vec<&str> = Vec::with_capacity(2);
        for charter in self.chain.iter().rev() {
            let Some(member) = charter.members.get(&member) else {
                break;
            };
            if addresses.last() != Some(&member.address.as_str()) {
                addresses.push(&member.address);
            }
            if addresses.len() == 2 {
                break;
            }
        }
        addresses
    }

    /// Quota and allowance of a feed at `at`: those of the version in force then, or of the first
    /// version that names the feed, if that is later. That one counts even if it is superseded,
    /// because nodes have already held records by it.
    pub fn quota_at(&self, feed: FeedId, at: Time) -> Option<(Quota, Option<Allowance>)> {
        let in_force = self.at(at).feed(feed);
        let named =
            in_force.or_else(|| self.chain.iter().find_map(|charter| charter.feed(feed)))?;
        named.quota.map(|quota| (quota, named.allowance))
    }

    /// The longest that the breaker ever looks back in the feed, if it has a quota at all.
    pub fn longest_reach(&self, feed: FeedId) -> Option<interlock_record::Span> {
        let feeds = self.chain.iter().filter_map(|charter| charter.feed(feed));
        let reaches = feeds.filter_map(|state| {
            Some(crate::breaker::reach(
                state.quota.as_ref()?,
                state.allowance.as_ref(),
            ))
        });
        reaches.max()
    }

    /// Every member that any version named.
    pub const fn member_ids(&self) -> &BTreeSet<MemberId> {
        &self.members
    }

    /// Whether a trustee signs this feed for a former member.
    pub fn is_trustee_feed(&self, feed: FeedId) -> bool {
        self.feed(feed).is_some_and(|feed| feed.trustee.is_some())
    }

    /// Whether a feed may make this kind of statement: a trustee's feed may only withdraw, recall
    /// and resolve.
    pub fn may_issue(&self, feed: FeedId, statement: &Statement) -> bool {
        !self.is_trustee_feed(feed)
            || matches!(
                statement,
                Statement::Withdraw(_) | Statement::Recall(_) | Statement::Resolve(_)
            )
    }
}

fn digest<'a>(ids: impl Iterator<Item = &'a Digest>) -> Digest {
    let mut hash = Sha256::new();
    hash.update(b"interlock/charters/v1\0");
    for id in ids {
        hash.update(id.0);
    }
    Digest(hash.finalize().into())
}
