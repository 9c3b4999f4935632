//! What an instance is started from, and how that is compared with the stored settings.

use std::sync::Arc;

use anyhow::{Context as _, Result};
use interlock_counter_core::limits::Limits;
use interlock_counter_core::recovery;
use interlock_counter_core::store::{HISTORY_SCHEMA, Query, Settings};
use interlock_counter_core::transaction::{Consortium, Transaction};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{Digest, MemberId, Signer};
use interlock_rules::charter::{Charters, file};
use interlock_wire::counter::Recovery;
use prost::Message as _;

use crate::store::{Store, StoreError, random_token};

/// What an instance is started from.
#[derive(Clone)]
pub struct Options {
    /// The text of the consortium's charter file. Nodes offer the later versions.
    pub charter: String,
    /// The check value of the lenders' counter key.
    pub key_check: Digest,
    /// The key by which nodes recognise the counter.
    pub signer: Arc<dyn Signer>,
    /// The store, which all instances share.
    pub store: Store,
    /// Budgets, retention and recovery.
    pub limits: Limits,
    /// The clock for certificates. Entries get the store's time, unless this clock is stepped.
    pub clock: Clock,
}

impl Options {
    /// Creates the tables, unless this counter's exist. An instance does not start without them, because an
    /// empty database in place of the right one would answer every check with zero.
    ///
    /// # Errors
    /// When the charter is invalid, the store fails, or it holds another counter.
    pub async fn initialise(&self) -> Result<()> {
        if !self.is_initialised().await? {
            self.create_tables(&self.charter, self.clock.now().micros(), None)
                .await?;
        }
        Ok(self.stored().await.map(drop)?)
    }

    /// As [`Self::initialise`], for an empty or restored database. Answers are then incomplete until the
    /// members have confirmed their entries. The signatures of restored charter versions are verified.
    ///
    /// # Errors
    /// As [`Self::initialise`].
    pub async fn initialise_after_loss(&self) -> Result<()> {
        let now = self.store.stamps().next(self.clock.now().micros());
        let window = self.limits.recovery_window;
        if !self.is_initialised().await? {
            let recovery = recovery::begin(&read_charters(&self.charter)?, now, window);
            return Ok(self
                .create_tables(&self.charter, now, Some(&recovery))
                .await?);
        }

        read_charters(&self.stored().await?.file).map_err(unusable)?;
        loop {
            let mut rows = Transaction::new(Arc::new(self.migrated().await?));
            rows.now = now;
            rows.begin_recovery(now, window);
            let commit = rows
                .finish(random_token)
                .context("the recovery has not changed")?;
            if self.store.commit(commit).await?.is_some() {
                return Ok(());
            }
        }
    }

    /// Stops marking answers for the entries that a member has not restored after a loss. Returns whether
    /// they were marked.
    ///
    /// # Errors
    /// When the store fails, or holds another counter.
    pub async fn confirm_member(&self, member: MemberId) -> Result<bool, StoreError> {
        loop {
            let mut rows = Transaction::new(Arc::new(self.stored().await?));
            rows.now = self.clock.now().micros();
            rows.recovery.awaited.retain(|it| it != member.as_str());
            rows.recovery.gaps.retain(|it| it != member.as_str());
            let Some(commit) = rows.finish(random_token) else {
                return Ok(false);
            };
            if self.store.commit(commit).await?.is_some() {
                return Ok(true);
            }
        }
    }

    pub(crate) async fn create_tables(
        &self,
        file: &str,
        created_at: i64,
        recovery: Option<&Recovery>,
    ) -> Result<(), StoreError> {
        let charters = read_charters(file).map_err(unusable)?;
        let settings = Settings {
            revision: 1,
            created_at,
            identity: [
                &[HISTORY_SCHEMA][..],
                &charters.consortium().0,
                &self.key_check.0,
            ]
            .concat(),
            charters: file.to_owned(),
            recovery: recovery.map(Recovery::encode_to_vec),
        };
        self.store.initialise(settings).await
    }

    /// Whether this counter's tables exist.
    ///
    /// # Errors
    /// When the store fails, or holds another counter.
    pub async fn is_initialised(&self) -> Result<bool, StoreError> {
        match self.stored().await {
            Err(StoreError::NotInitialised) => Ok(false),
            stored => stored.map(|_| true),
        }
    }

    pub(crate) async fn stored(&self) -> Result<Consortium, StoreError> {
        let settings = self.store.read(&Query::default()).await?.settings;
        self.verify(settings.ok_or(StoreError::NotInitialised)?, None)
    }

    /// As [`Self::stored`], after migrating a database of schema 1.
    pub(crate) async fn migrated(&self) -> Result<Consortium, StoreError> {
        loop {
            let stored = self.stored().await?;
            if stored.schema == HISTORY_SCHEMA {
                return Ok(stored);
            }
            self.store.add_history().await?;
        }
    }

    /// Checks that these settings are this counter's. `cached` has the versions that were read before.
    pub(crate) fn verify(
        &self,
        settings: Settings,
        cached: Option<&Charters>,
    ) -> Result<Consortium, StoreError> {
        let Settings {
            revision,
            created_at,
            identity,
            charters: file,
            recovery,
        } = settings;
        let Some(schema @ 1..=HISTORY_SCHEMA) = identity.first().copied() else {
            return Err(unusable("its schema needs a newer version of Interlock"));
        };

        let (first, _) = file::read("the charter", &self.charter).map_err(unusable)?;
        for (part, expected, why) in [
            (1..33, first.id().0, "it belongs to another consortium"),
            (
                33..65,
                self.key_check.0,
                "it was set up with another key_check",
            ),
        ] {
            if identity.get(part) != Some(&expected[..]) {
                return Err(unusable(why));
            }
        }

        let charters = read_unverified(&file, cached).map_err(unusable)?;
        let recovery = Recovery::decode(&recovery.unwrap_or_default()[..]).map_err(unusable)?;
        Ok(Consortium {
            schema,
            revision,
            created_at,
            charters,
            file,
            recovery,
        })
    }
}

fn unusable(why: impl std::fmt::Display) -> StoreError {
    StoreError::Unusable(why.to_string())
}

pub(crate) fn read_charters(text: &str) -> Result<Charters> {
    let (first, later) = file::read("the charter", text)?;
    Ok(Charters::first(first).with_all("the charter", &later)?)
}

/// As [`read_charters`], without verifying signatures. That happens when a version is stored.
pub(crate) fn read_unverified(text: &str, cached: Option<&Charters>) -> Result<Charters> {
    let (first, later) = file::read("the charter", text)?;
    Ok(Charters::cached_or_first(cached, first, &later).with_stored("the charter", &later)?)
}
