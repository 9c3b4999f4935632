//! Deliberate mistakes, to see that the trials of the protocol find them. The code that would make
//! one asks [`mutated`], a constant `false` in every build but that of `tests/mutants/`.

use std::collections::BTreeSet;

macro_rules! mistakes {
    ($($(#[$doc:meta])+ $name:ident,)+) => {
        /// A deliberate mistake in the record, the engine or the node.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Mutant {
            $($(#[$doc])+ $name,)+
        }

        impl Mutant {
            /// Every mistake.
            pub const ALL: &'static [Self] = &[$(Self::$name,)+];
        }
    };
}

mistakes! {
    /// A record's id covers its signature, of which there can be many over the same header.
    IdCoversSignature,
    /// Effects of a step run before it is on disk.
    AcknowledgedEarly,
    /// A client that follows the journal from an entry on misses the next one.
    CursorOffByOne,
    /// A withdrawal that comes before its flag is forgotten.
    EarlyWithdrawalForgotten,
    /// A record of the future is kept, and not taken when its time has come.
    FutureRecordForgotten,
    /// Subjects are decided in the order of a hash map.
    OrderOfHashing,
    /// An echo of others' flags counts as a witness.
    EchoCounted,
    /// Each node takes its own branch of a forked feed for the good one.
    OneBranchVoid,
    /// Every member of a group counts as a witness of its own.
    GroupsIgnored,
    /// What the breaker holds counts all the same.
    HeldCounts,
    /// One group is enough to release what the breaker holds.
    ReleasedByOne,
    /// A recall does not reach flags that came after it through another feed.
    LateFlagNotRecalled,
    /// A withdrawal through another feed than the flag's means nothing.
    WithdrawalOfOtherFeedIgnored,
    /// A measure is in force as soon as it is announced.
    NoticeSkipped,
    /// A node that was restored does not look for the record that it signed last.
    LastSignedForgotten,
    /// After a start a node signs before the others have named the head of its feed.
    OthersNotAsked,
    /// A write that is tried again is done again.
    RequestForgotten,
    /// Evidence stands in the order in which it came.
    OrderOfArrival,
    /// Flags count for ever.
    FlagsNeverAge,
    /// The journal goes on one number too low after a start.
    JournalNumberForgotten,
    /// A pull that has ended counts as under way.
    PullNeverEnds,
    /// When part of a feed turns out to be void, nobody is decided anew.
    VoidNotDecidedAgain,
    /// Signatures of received records are not verified.
    ForgedTaken,
    /// Measures do not change when only time passes.
    TimersLost,
    /// Records of the future are kept without a limit.
    QueueWithoutLimit,
    /// Records in one place of a feed are taken for the same.
    HeightsCompared,
    /// A decision that is revised gets no journal entry.
    RevisionNotTold,
    /// A pull of missing content has more ranges than peers accept.
    RangesWithoutLimit,
    /// Missing content is always requested from the same peer.
    OnlyOnePeerAsked,
}

/// Whether this mistake is active: never, without the feature `mutants`.
#[cfg(not(feature = "mutants"))]
#[inline]
pub const fn mutated(_: Mutant) -> bool {
    false
}

#[cfg(feature = "mutants")]
thread_local! {
    static ACTIVE: std::cell::Cell<Option<Mutant>> = const { std::cell::Cell::new(None) };
}

/// Whether this mistake is active on this thread.
#[cfg(feature = "mutants")]
pub fn mutated(mistake: Mutant) -> bool {
    ACTIVE.get() == Some(mistake)
}

/// Activates one mistake on this thread, or none.
#[cfg(feature = "mutants")]
pub fn activate(mistake: Option<Mutant>) {
    ACTIVE.set(mistake);
}

/// A set's members in their own order, so that every node does the same with them.
#[cfg(not(feature = "mutants"))]
pub fn in_order<T>(set: BTreeSet<T>) -> impl Iterator<Item = T> {
    set.into_iter()
}

/// A set's members in their own order; in that of a hash map, where that is the mistake.
#[cfg(feature = "mutants")]
#[allow(clippy::disallowed_types, reason = "it is the mistake")]
pub fn in_order<T: std::hash::Hash + Eq>(set: BTreeSet<T>) -> impl Iterator<Item = T> {
    let members: Vec<T> = if mutated(Mutant::OrderOfHashing) {
        set.into_iter()
            .collect::<std::collections::HashSet<T>>()
            .into_iter()
            .collect()
    } else {
        set.into_iter().collect()
    };
    members.into_iter()
}
