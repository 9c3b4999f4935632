//! Opening a replica from its ledger.

use std::sync::Arc;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, Signer, SigningKey, Time};
use interlock_rules::charter::{BadCharter, Charter, Charters, SignedCharter};

use crate::ledger::rows::{CountersRow, RestoreRow};
use crate::ledger::{Feature, Ledger, LedgerError, MetaKey, Result, row};
use crate::local::{CounterUse, LocalSettings};
use crate::replica::Replica;
use crate::replica::decide::Decisions;
use crate::replica::member::loans::DefaultWatch;
use crate::replica::member::mailbox::StoredMailbox;
use crate::replica::member::outbox::deferred::DeferredItems;
use crate::replica::member::trim::Trimmer;
use crate::replica::member::writes::WriteTimers;
use crate::replica::publish::returned::ReturnedRecords;
use crate::replica::publish::{Publisher, SigningGate, SigningPrecondition};
use crate::replica::replication::accept::{Feeds, corrupt_charter, signed_charters};
use crate::replica::replication::forks::unnamed_feeds;
use crate::replica::replication::loss::Loss;
use crate::replica::step::interface::BatchLimits;

mod rebuild;

/// What a replica needs beside its ledger.
#[derive(Debug)]
pub struct ReplicaConfig {
    /// The consortium's first charter.
    pub first: Charter,
    /// Later versions from the configuration; the ledger may have more.
    pub later: Vec<SignedCharter>,
    /// The feed in which it signs.
    pub feed: FeedId,
    /// What signs with that feed's key.
    pub signer: Arc<dyn Signer>,
    /// What it waits for before it signs.
    pub start: SigningPrecondition,
}

/// The replica cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The ledger cannot be read.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A later charter version is refused.
    #[error("a charter version is refused")]
    Charter(#[from] BadCharter),
    /// The charter does not name the feed, or not with this key.
    #[error("no charter version names feed {feed} with this node's key")]
    NotInCharter {
        /// The feed.
        feed: FeedId,
    },
}

impl Replica {
    /// Opens a replica from its ledger.
    ///
    /// # Errors
    /// [`OpenError`]; nothing has changed.
    pub fn open(ledger: &dyn Ledger, opening: ReplicaConfig) -> Result<Self, OpenError> {
        let ReplicaConfig {
            first,
            later,
            feed,
            signer,
            start,
        } = opening;

        let mut charters = with_stored_charters(Charters::first(first), ledger)?;
        let stored = charters.newest().clone();
        let mut unsaved: Vec<SignedCharter> = Vec::new();
        for signed in later {
            // The signatures of a second copy are not verified, so it must not be stored.
            let is_copy = unsaved.iter().any(|it| it.document == signed.document);
            if !is_copy && !charters.knows(&signed.document) {
                unsaved.push(signed);
            }
        }
        charters = charters.with_all("charter", &unsaved)?;

        let is_in_charter = charters
            .feed(feed)
            .is_some_and(|named| named.key == signer.public());
        if !is_in_charter {
            return Err(OpenError::NotInCharter { feed });
        }

        let is_resumed = matches!(start, SigningPrecondition::Resumed { .. });

        let mut replica = Self::resume(ledger, charters, unsaved, feed, signer, start)?;

        let Feeds {
            charters,
            heads,
            forks,
            clock,
            ..
        } = &mut replica.feeds;
        clock.is_resumed = is_resumed;
        let unnamed = unnamed_feeds(ledger, charters, heads, feed.member)?;
        if is_resumed {
            forks.schedule.resume(unnamed);
        } else {
            forks.schedule.restart(unnamed);
        }

        replica.checked_charter = stored;
        replica.publisher.restore_pending(&replica.feeds);
        Ok(replica)
    }

    /// A replica that signs nothing and has no peers: it only accepts the records that it is given,
    /// to compute what follows from them.
    pub(crate) fn reader(ledger: &dyn Ledger, charters: Charters, feed: FeedId) -> Result<Self> {
        let signer = Arc::new(SigningKey::from_seed([0; 32]));
        let start = SigningPrecondition::Careful { last_signed: None };
        let replica = Self::resume(ledger, charters, Vec::new(), feed, signer, start)?;
        Ok(replica.without_clock_check())
    }

    fn resume(
        ledger: &dyn Ledger,
        charters: Charters,
        unsaved: Vec<SignedCharter>,
        feed: FeedId,
        signer: Arc<dyn Signer>,
        start: SigningPrecondition,
    ) -> Result<Self> {
        let mut counters = CountersRow::read(ledger)?;
        if mutated(Mutant::JournalNumberForgotten) {
            counters.journal = counters.journal.saturating_sub(1);
        }

        let mut feeds = Feeds::read(ledger, feed, charters, unsaved)?;
        feeds.clock.is_start_forced = matches!(start, SigningPrecondition::Forced { .. });
        let gate = SigningGate::new(feeds.charters.newest(), &feeds, start, ledger)?;
        let mut decisions = Decisions::read(ledger, feed.member)?;
        decisions.recount_cohorts(ledger, &feeds.charters)?;
        Ok(Self {
            checked_charter: feeds.charters.newest().clone(),
            feeds,
            decisions,
            publisher: Publisher::new(signer, gate),
            loss: Loss::read(ledger)?,
            returned: ReturnedRecords::read(ledger)?,
            defaults: DefaultWatch::default(),
            deferred: DeferredItems::default(),
            write_timers: WriteTimers::default(),
            trimmer: Trimmer::default(),
            mailbox: StoredMailbox::read(ledger)?,
            decided_ahead: None,
            counters,
            limits: BatchLimits::DEFAULT,
        })
    }

    /// The same replica, which goes by its clock whatever others say: for clocks that are stepped from
    /// outside.
    #[must_use]
    pub const fn without_clock_check(mut self) -> Self {
        self.feeds.clock.switch_off();
        self
    }

    /// Tells when the node last ran, to detect a jump of the clock although the journal is empty.
    /// After [`SigningPrecondition::Resumed`] it is the previous replica's last checked time, which also shows that
    /// the time since the last journal entry was neither downtime nor a jump.
    #[must_use]
    pub fn with_last_run(mut self, at: Option<Time>) -> Self {
        let clock = &mut self.feeds.clock;
        if let Some(at) = at
            && (clock.is_resumed || clock.reached == Time::MIN)
        {
            clock.reached = clock.reached.max(at);
        }
        self
    }

    /// The same replica, which may raise any number of flags on a subject in a day: for a sandbox, whose members
    /// repeat themselves.
    #[must_use]
    pub const fn without_flag_limit(mut self) -> Self {
        self.feeds.own_flags.is_unlimited = true;
        self
    }

    /// The same replica with other limits, for a simulation.
    #[must_use]
    pub const fn with_limits(mut self, limits: BatchLimits) -> Self {
        self.limits = limits;
        self
    }

    /// The same replica with its member's settings. If they differ from those in the ledger, all
    /// subjects are re-evaluated, some at each step.
    ///
    /// # Errors
    /// [`OpenError`]; nothing has changed.
    pub fn with_settings(
        mut self,
        ledger: &dyn Ledger,
        mut settings: LocalSettings,
    ) -> Result<Self, OpenError> {
        settings.uses_counter |= Feature::Counter.is_used_by(ledger)?;
        if settings.uses_counter {
            settings.counter_use = CounterUse::Permanent;
        }
        self.decisions.set_settings(ledger, settings)?;
        Ok(self)
    }
}

/// Adds the versions in a ledger to `known`. Their signatures were verified when they were stored, so
/// they are verified again only after a restore.
///
/// # Errors
/// [`OpenError`].
pub fn with_stored_charters(known: Charters, ledger: &dyn Ledger) -> Result<Charters, OpenError> {
    let stored = signed_charters(ledger, 0)?;
    let charters = if row::<RestoreRow>(ledger, MetaKey::Restore.bytes())?.is_some() {
        known.with_all("charter", &stored)
    } else {
        known.with_stored("charter", &stored)
    };
    charters.map_err(|error| match error {
        // A newer program has used this ledger.
        BadCharter::Unreadable(_) => error.into(),
        _ => corrupt_charter(&error).into(),
    })
}
