//! The conditions for the first signature after a start. A node restored from an old backup would
//! reuse sequence numbers that other members have already seen, and fork its own feed.
//!
//! Three checks prevent that. The node stores outside its ledger which record it signed last, and
//! the replica signs nothing until its ledger has that record. It waits until a quorum of groups
//! has sent a complete list of heads. And whoever has a later record of its feed shows it the signed
//! header: the replica signs nothing until its ledger has that record too.
//!
//! If the stored record was lost, the head is *unconfirmed*: any one member may hold the last record.
//! Once the feed is known to have records, every active member must then answer.

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, MemberId, Time};
use interlock_types::not_signing::NotSigning;

use crate::charter::Charter;
use crate::ledger::{Ledger, LedgerError};
use crate::replica::publish::signed_record::{Awaited, shown_by};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{
    CharterClaim, FrontierCompleteness, MissingHead, SignedHead,
};
use crate::replica::step::journal::JournalEvent;

/// What a replica waits for before it signs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SigningPrecondition {
    /// It signs once it has the record that it signed last, if one is known, and a quorum of groups
    /// has sent all their heads. If none is known and the feed turns out to have records, it waits
    /// for every active member.
    Careful {
        /// The record that it signed last, as stored outside the ledger.
        last_signed: Option<SignedHead>,
    },
    /// The record that it signed last is unknown, so it also waits for every active member.
    Unconfirmed {
        /// The latest record known so far, from the ledger or from a peer.
        head: SignedHead,
    },
    /// It asks nobody, because its owner knows that the ledger has every record that ever left a
    /// holder of the key.
    Resumed {
        /// The record that it signed last, as stored outside the ledger.
        last_signed: Option<SignedHead>,
    },
    /// It signs at once: the operator accepts the risk.
    Forced {
        /// Why, for the journal.
        reason: String,
        /// The record that it signed last, as stored outside the ledger. If the ledger lacks it, the
        /// replica does without it, and without all before it that are missing.
        last_signed: Option<SignedHead>,
    },
}

/// The conditions that are not met yet.
#[derive(Debug)]
pub(crate) struct SigningGate {
    feed: FeedId,
    /// The record that this node signed last, as stored outside the ledger, while the ledger lacks
    /// it.
    last_signed: Option<Awaited>,
    /// The latest record that a member has shown with this node's signature, while the ledger lacks
    /// it.
    shown: Option<Awaited>,
    /// The record that the operator has given up, with all before it that are missing.
    given_up: Option<MissingHead>,
    /// How many other groups must answer.
    needed: usize,
    /// The other groups, and whether they have answered.
    groups: BTreeMap<String, Answer>,
    /// While the head is unconfirmed: the members that have answered, with their charter versions.
    unconfirmed: Option<BTreeMap<MemberId, u32>>,
    /// Why the start was forced; to be journaled with the next step.
    forced: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Answer {
    Awaited,
    Given,
}

impl SigningGate {
    pub(crate) fn new(
        charter: &Charter,
        feeds: &Feeds,
        start: SigningPrecondition,
        ledger: &dyn Ledger,
    ) -> Result<Self, LedgerError> {
        let (groups, needed) = Self::groups_to_ask(charter, feeds.own);
        let needed = if matches!(start, SigningPrecondition::Resumed { .. }) { 0 } else { needed };
        let unconfirmed = matches!(
            start,
            SigningPrecondition::Careful { last_signed: None }
                | SigningPrecondition::Unconfirmed { .. }
        ) && !mutated(Mutant::OthersNotAsked);
        let (last_signed, forced) = match start {
            SigningPrecondition::Unconfirmed { head } => (Some(head), None),
            SigningPrecondition::Careful { last_signed }
            | SigningPrecondition::Resumed { last_signed } => {
                (last_signed.filter(|_| !mutated(Mutant::LastSignedForgotten)), None)
            }
            SigningPrecondition::Forced { reason, last_signed } => (last_signed, Some(reason)),
        };
        let mut awaited = match last_signed {
            Some(head) => Some(Awaited::new(head, shown_by(head, ledger)?)),
            None => None,
        };
        Awaited::check(&mut awaited, feeds, ledger)?;
        let gate = Self {
            feed: feeds.own,
            last_signed: awaited,
            shown: None,
            given_up: None,
            needed,
            groups,
            unconfirmed: unconfirmed.then(BTreeMap::new),
            forced,
        };
        if gate.forced.is_none() {
            return Ok(gate);
        }
        let given_up = awaited.map(|awaited| awaited.missing(feeds.heads.sequence(feeds.own)));
        Ok(Self { last_signed: None, given_up, needed: 0, ..gate })
    }

    /// The other active groups, and how many of them must answer.
    fn groups_to_ask(charter: &Charter, feed: FeedId) -> (BTreeMap<String, Answer>, usize) {
        let own = charter.group_of(feed.member);
        let groups: BTreeMap<String, Answer> = charter
            .groups()
            .into_iter()
            .filter(|group| Some(*group) != own)
            .map(|group| (group.to_owned(), Answer::Awaited))
            .collect();
        // The quorum counts this node's own group.
        let needed = (charter.quorum.saturating_sub(1) as usize).min(groups.len());
        (groups, needed)
    }

    /// A new charter version is in force: its groups are asked. Answers already given stay valid.
    pub(crate) fn charter_changed(&mut self, charter: &Charter) {
        let (mut groups, needed) = Self::groups_to_ask(charter, self.feed);
        for (group, answer) in &mut groups {
            if let Some(given) = self.groups.get(group) {
                *answer = *given;
            }
        }
        self.groups = groups;
        // A forced or resumed start waits for no answers.
        self.needed = if self.needed == 0 { 0 } else { needed };
    }

    /// A member has sent heads. Only a complete list counts as its answer.
    pub(crate) fn receive_frontier(
        &mut self,
        charter: &Charter,
        from: MemberId,
        extent: FrontierCompleteness,
        claim: Option<CharterClaim>,
    ) {
        if let Some(answers) = &mut self.unconfirmed
            && (extent == FrontierCompleteness::Complete || answers.contains_key(&from))
        {
            answers.insert(from, claim.map_or(0, |claim| claim.version));
        }
        if extent != FrontierCompleteness::Complete {
            return;
        }
        let group = charter.group_of(from).and_then(|group| self.groups.get_mut(group));
        if let Some(answer) = group {
            *answer = Answer::Given;
        }
    }

    /// Checks whether the awaited records have arrived. Returns the record that is to be stored
    /// outside the ledger, if that has changed.
    pub(crate) fn check_awaited(
        &mut self,
        feeds: &Feeds,
        ledger: &dyn Ledger,
    ) -> Result<Option<SignedHead>, LedgerError> {
        let was_replaced = self.last_signed.is_some_and(|awaited| awaited.is_replaced());
        Awaited::check(&mut self.last_signed, feeds, ledger)?;
        Awaited::check(&mut self.shown, feeds, ledger)?;
        // A record that was shown later may have taken its place outside the ledger.
        let replaced = self.last_signed.filter(|awaited| awaited.is_replaced() && !was_replaced);
        Ok(replaced.map(|awaited| awaited.head))
    }

    /// A member has shown that this node's key has signed a record that the ledger lacks. Returns
    /// whether that is news.
    pub(crate) fn await_shown(&mut self, head: SignedHead, by: MemberId) -> bool {
        if self.given_up.is_some_and(|given_up| head.sequence <= given_up.head.sequence) {
            return false;
        }
        for awaited in [&mut self.last_signed, &mut self.shown].into_iter().flatten() {
            if awaited.head == head && awaited.shown_by.is_none() {
                awaited.shown_by = Some(by);
                return true;
            }
            if awaited.head.sequence >= head.sequence {
                return false;
            }
        }
        self.shown = Some(Awaited::new(head, Some(by)));
        true
    }

    pub(crate) const fn is_forced_start(&self) -> bool {
        self.forced.is_some()
    }

    /// The journal event for a forced start, returned once.
    pub(crate) fn take_forced_start(&mut self) -> Option<JournalEvent> {
        let given_up = self.given_up;
        self.forced.take().map(|reason| JournalEvent::SigningForced { reason, given_up })
    }

    /// The record that the operator has given up.
    pub(crate) const fn given_up(&self) -> Option<MissingHead> {
        self.given_up
    }

    /// The record that is awaited: one that another has replaced, or else the latest.
    pub(crate) fn awaited(&self) -> Option<Awaited> {
        let both = self.last_signed.into_iter().chain(self.shown);
        both.max_by_key(|awaited| (awaited.is_replaced(), awaited.head.sequence))
    }

    /// Whether no member can hold a record of this feed that this node does not know of.
    pub(crate) const fn is_head_confirmed(&self) -> bool {
        self.unconfirmed.is_none()
    }

    /// This node has signed a record, which is therefore the head.
    pub(super) fn confirm_head(&mut self) {
        self.unconfirmed = None;
    }

    /// Confirms the head if every member has answered and the ledger has all that they reported.
    pub(super) fn try_confirm_head(&mut self, feeds: &Feeds, now: Time) {
        if !self.is_head_confirmed()
            && self.awaited().is_none()
            && self.silent_members(feeds.charters.newest()).next().is_none()
            && feeds.gossip.claimed_own_head(feeds.heads.sequence(self.feed), now).is_none()
        {
            self.confirm_head();
        }
    }

    /// The other active members that can run a node.
    fn other_members(&self, charter: &Charter) -> impl Iterator<Item = MemberId> {
        let members = charter.active().map(|(member, _)| member);
        members
            .filter(move |member| *member != self.feed.member && charter.has_active_feed(*member))
    }

    /// The members that have yet to confirm the head. An answer does not count while it names a
    /// later charter version, because that version may add members.
    fn silent_members(&self, charter: &Charter) -> impl Iterator<Item = MemberId> {
        self.unconfirmed.iter().flat_map(move |answers| {
            self.other_members(charter).filter(move |member| {
                answers.get(member).is_none_or(|version| *version > charter.version)
            })
        })
    }

    /// The members that must all answer. A feed without known records needs only a quorum, so that
    /// founding and joining do not depend on every member.
    pub(super) fn required_members(&self, feeds: &Feeds) -> Option<Vec<MemberId>> {
        if feeds.heads.sequence(self.feed) == 0 && self.awaited().is_none() {
            return None;
        }
        let members: Vec<MemberId> = self.silent_members(feeds.charters.newest()).collect();
        (!members.is_empty()).then_some(members)
    }

    /// The members that must answer, or else those whose answers would count towards the quorum.
    pub(crate) fn awaited_members(&self, feeds: &Feeds) -> Vec<MemberId> {
        let charter = feeds.charters.newest();
        let is_awaited = |member: &MemberId| {
            let answer = charter.group_of(*member).and_then(|group| self.groups.get(group));
            answer == Some(&Answer::Awaited)
        };
        match (self.required_members(feeds), self.missing_answers()) {
            (Some(members), _) => members,
            (None, Some(_)) => self.other_members(charter).filter(is_awaited).collect(),
            (None, None) => Vec::new(),
        }
    }

    /// Which groups have not answered, while there are too few answers.
    pub(crate) fn missing_answers(&self) -> Option<NotSigning> {
        let missing = |(group, answer): (&String, &Answer)| {
            (*answer == Answer::Awaited).then(|| group.clone())
        };
        let missing: Vec<String> = self.groups.iter().filter_map(missing).collect();
        let given = self.groups.len() - missing.len();
        if given >= self.needed || mutated(Mutant::OthersNotAsked) {
            return None;
        }
        Some(NotSigning::AwaitingPeers { answered: given, needed: self.needed, groups: missing })
    }
}
