//! The conditions for the first signature after a start. A node restored from an old backup would
//! reuse sequence numbers that other members have already seen, and fork its own feed.
//!
//! Three checks prevent that. The node stores outside its ledger which record it signed last, and
//! the replica signs nothing until its ledger has that record. It waits until a quorum of groups
//! has sent a complete list of heads. And whoever has a later record of its feed shows it the signed
//! header: the replica signs nothing until its ledger has that record too.
//!
//! If the stored record was lost, the head is *unconfirmed*: any one member may hold the last record.
//! Once the feed is known to have records, the replica then waits for every active member.
//!
//! Absent members delay signing only for a limited time, once half of the other groups have answered.

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, MemberId, Span, Time};
use interlock_rules::charter::Charter;
use interlock_types::claims::{CharterClaim, FrontierCompleteness, MissingHead, SignedHead};
use interlock_types::not_signing::{NotSigning, RemainingWait};

use crate::ledger::{Ledger, Result};
use crate::replica::publish::answers::{AnswerCount, Answers};
use crate::replica::publish::signed_record::{Awaited, shown_by};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::journal::JournalEvent;

/// How long to wait for a quorum, once half of the other groups have answered.
const QUORUM_WAIT: Span = Span::from_secs(10);
/// How long to wait for all members from then on, if the head is unconfirmed.
const ALL_MEMBERS_WAIT: Span = Span::from_secs(600);

/// What a replica waits for before it signs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SigningPrecondition {
    /// It signs once it has the record that it signed last, if one is known, and a quorum of groups
    /// has sent all their heads. If none is known and the feed turns out to have records, it waits
    /// for every active member. After a delay, half of the other groups are enough in both cases.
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
    answers: Answers,
    tally: AnswerCount,
    /// False after a forced or resumed start, after a signature, and with no other group to ask.
    needs_quorum: bool,
    is_unconfirmed: bool,
    /// The time during which the tally has had half of the other groups.
    waited_micros: i64,
    /// Why the start was forced; to be journaled with the next step.
    forced: Option<String>,
}

impl SigningGate {
    pub(crate) fn new(
        charter: &Charter,
        feeds: &Feeds,
        start: SigningPrecondition,
        ledger: &dyn Ledger,
    ) -> Result<Self> {
        let answers = Answers::new();
        let tally = AnswerCount::new(charter, feeds.own.member, &answers);
        let needs_quorum = tally.needed > 0
            && !matches!(start, SigningPrecondition::Resumed { .. })
            && !mutated(Mutant::OthersNotAsked);
        let is_unconfirmed = matches!(
            start,
            SigningPrecondition::Careful { last_signed: None }
                | SigningPrecondition::Unconfirmed { .. }
        ) && !mutated(Mutant::OthersNotAsked);

        let (last_signed, forced) = match start {
            SigningPrecondition::Unconfirmed { head } => (Some(head), None),
            SigningPrecondition::Careful { .. } | SigningPrecondition::Resumed { .. }
                if mutated(Mutant::LastSignedForgotten) =>
            {
                (None, None)
            }
            SigningPrecondition::Careful { last_signed }
            | SigningPrecondition::Resumed { last_signed } => (last_signed, None),
            SigningPrecondition::Forced {
                reason,
                last_signed,
            } => (last_signed, Some(reason)),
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
            answers,
            tally,
            needs_quorum,
            is_unconfirmed,
            waited_micros: 0,
            forced,
        };

        if gate.forced.is_none() {
            return Ok(gate);
        }
        let given_up = awaited.map(|awaited| awaited.missing(feeds.heads.sequence(feeds.own)));
        Ok(Self {
            last_signed: None,
            given_up,
            needs_quorum: false,
            ..gate
        })
    }

    /// Counts time by the monotonic clock, so that setting the clock cannot shorten a wait.
    pub(crate) fn note_elapsed(&mut self, elapsed: Span) {
        if self.tally.has_half() {
            self.waited_micros = self.waited_micros.saturating_add(elapsed.micros());
        }
    }

    /// A new charter version is in force: its groups are asked. Answers already given stay valid.
    pub(crate) fn charter_changed(&mut self, charter: &Charter) {
        self.tally = AnswerCount::new(charter, self.feed.member, &self.answers);
        self.needs_quorum &= self.tally.needed > 0;
    }

    /// A member has sent heads. Only a complete list counts as its answer.
    pub(crate) fn receive_frontier(
        &mut self,
        charter: &Charter,
        from: MemberId,
        extent: FrontierCompleteness,
        claim: CharterClaim,
    ) {
        let is_answer =
            extent == FrontierCompleteness::Complete || self.answers.contains_key(&from);
        let version = claim.version;
        if is_answer && self.answers.insert(from, version) != Some(version) {
            self.tally = AnswerCount::new(charter, self.feed.member, &self.answers);
        }
    }

    /// Checks whether the awaited records have arrived. Returns the record that is to be stored
    /// outside the ledger, if that has changed.
    pub(crate) fn check_awaited(
        &mut self,
        feeds: &Feeds,
        ledger: &dyn Ledger,
    ) -> Result<Option<SignedHead>> {
        let was_replaced = self
            .last_signed
            .is_some_and(|awaited| awaited.is_replaced());
        Awaited::check(&mut self.last_signed, feeds, ledger)?;
        Awaited::check(&mut self.shown, feeds, ledger)?;
        // A record that was shown later may have taken its place outside the ledger.
        let replaced = self
            .last_signed
            .filter(|awaited| awaited.is_replaced() && !was_replaced);
        Ok(replaced.map(|awaited| awaited.head))
    }

    /// A member has shown that this node's key has signed a record that the ledger lacks. Returns
    /// whether that is news.
    pub(crate) fn await_shown(&mut self, head: SignedHead, by: MemberId) -> bool {
        if self
            .given_up
            .is_some_and(|given_up| head.sequence <= given_up.head.sequence)
        {
            return false;
        }
        for awaited in [&mut self.last_signed, &mut self.shown]
            .into_iter()
            .flatten()
        {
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
        self.forced
            .take()
            .map(|reason| JournalEvent::SigningForced { reason, given_up })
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

    /// Whether this node knows its last record, or has waited long enough for members to report it.
    pub(crate) const fn is_head_confirmed(&self) -> bool {
        !self.is_unconfirmed
    }

    /// This node has signed a record, which is therefore the head. It needs no more answers, even if
    /// the charter admits further groups.
    pub(super) const fn confirm_head(&mut self) {
        self.is_unconfirmed = false;
        self.needs_quorum = false;
    }

    /// Confirms the head if the wait for members is over and the ledger has all that they reported.
    pub(super) fn try_confirm_head(&mut self, feeds: &Feeds, now: Time) {
        let has_timed_out = self.has_lost_head(feeds) && self.has_waited(ALL_MEMBERS_WAIT);
        if self.is_unconfirmed
            && self.awaited().is_none()
            && (self.tally.silent_members.is_empty() || has_timed_out)
            && feeds
                .gossip
                .claimed_own_head(feeds.heads.sequence(self.feed), now)
                .is_none()
        {
            self.is_unconfirmed = false;
        }
    }

    /// Whether the feed has records, and its last one is unknown. A feed without known records starts
    /// as after a restart, so that founding and joining do not depend on every member.
    fn has_lost_head(&self, feeds: &Feeds) -> bool {
        self.is_unconfirmed && (feeds.heads.sequence(self.feed) > 0 || self.awaited().is_some())
    }

    /// Answers can stop counting during or after the wait, when they name a later charter.
    const fn has_waited(&self, wait: Span) -> bool {
        self.tally.has_half() && self.waited_micros >= wait.micros()
    }

    pub(crate) const fn awaits_quorum(&self) -> bool {
        self.needs_quorum && !self.tally.has_quorum() && !self.has_waited(QUORUM_WAIT)
    }

    fn awaits_all_members(&self, feeds: &Feeds) -> bool {
        self.has_lost_head(feeds)
            && !self.tally.silent_members.is_empty()
            && !self.has_waited(ALL_MEMBERS_WAIT)
    }

    /// The members whose answers would help to end the wait.
    pub(crate) fn awaited_members(&self, feeds: &Feeds) -> Vec<MemberId> {
        let charter = feeds.charters.newest();
        let own_group = charter.group_of(self.feed.member);
        let silent = self.tally.silent_members.iter().copied();
        if self.awaits_all_members(feeds) {
            silent.collect()
        } else if self.awaits_quorum() {
            silent
                .filter(|member| charter.group_of(*member) != own_group)
                .collect()
        } else {
            Vec::new()
        }
    }

    /// Who has not answered, while the replica waits for answers.
    pub(super) fn missing_answers(&self, feeds: &Feeds) -> Option<NotSigning> {
        let AnswerCount {
            answered,
            needed,
            short_of_half,
            ..
        } = self.tally;
        let wait = if self.has_lost_head(feeds) {
            ALL_MEMBERS_WAIT
        } else {
            QUORUM_WAIT
        };
        let left_micros = u64::try_from(wait.micros() - self.waited_micros).unwrap_or(0);
        let wait_seconds = left_micros.div_ceil(1_000_000);
        let fallback = short_of_half.map(|more_groups| RemainingWait {
            more_groups,
            wait_seconds,
        });

        if self.awaits_quorum() {
            let groups = self.tally.silent_groups.clone();
            // It is worth mentioning only if it needs fewer answers than the quorum does.
            let fallback = fallback.filter(|it| answered + it.more_groups < needed);
            return Some(NotSigning::AwaitingPeers {
                answered,
                needed,
                groups,
                fallback,
            });
        }

        self.awaits_all_members(feeds)
            .then(|| NotSigning::AwaitingAllMembers {
                members: self.tally.silent_members.clone(),
                fallback,
            })
    }
}
