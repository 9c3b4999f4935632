//! What the simulated lenders do about flags: they raise those that bring the outcomes, withdraw one of them again and
//! again, and accept flags of the developer's that the breaker holds.

use std::time::Duration;

use anyhow::Result;
use interlock_client::view::ErrorReason;
use interlock_client::{Error, identifier, random_key};
use interlock_wire::v1::{self, WithdrawCause};
use tokio::time::sleep;

use super::home::{LENDERS, OWN_MEMBER};
use super::identifiers::{ALTERNATING, Cause, Identifiers, StandingFlag};
use super::lenders::{Lenders, REFERENCE};
use crate::drafts;

/// How long a lock that comes and goes is in force.
const LOCKED: Duration = Duration::from_secs(10);
/// After which time its flag is raised again; it is announced for another second.
const OPEN: Duration = Duration::from_secs(9);
/// How long a new lock is only announced.
const NOTICE: Duration = Duration::from_secs(1);
/// How often lenders accept what the breaker holds.
const ACCEPT_EVERY: Duration = Duration::from_secs(10);

impl Lenders {
    /// Raises all flags, as soon as the nodes sign. Those that stay are not raised again at later starts. Gives the ids
    /// of the others.
    ///
    /// # Errors
    /// When a node does not take them in time.
    pub(super) async fn raise_flags(&self) -> Result<Vec<Vec<u8>>> {
        let raise = async |lender: usize| {
            let flags = self.identifiers.iter().flat_map(|row| match row.cause {
                Cause::Flags(_, flags) | Cause::Alternating(_, flags) => {
                    drafts_of(row, lender, flags)
                }
                _ => Vec::new(),
            });
            match self
                .raise(lender, flags.collect(), "sandbox/1".to_owned())
                .await
            {
                // A sandbox from 0.6.0 or earlier has these flags without a notice.
                Err(error) if is_key_reused(&error) => Ok(()),
                raised => raised.map(drop),
            }
        };
        tokio::try_join!(raise(0), raise(1))?;
        self.raise_alternating().await
    }

    async fn raise(
        &self,
        lender: usize,
        flags: Vec<v1::FlagDraft>,
        idempotency_key: String,
    ) -> Result<Vec<Vec<u8>>> {
        let request = v1::RaiseFlagsRequest {
            flags,
            idempotency_key,
            ..Default::default()
        };
        Ok(self.write(lender, &request).await?.statements)
    }

    /// Raises the flags that come and go, whose ids it gives.
    async fn raise_alternating(&self) -> Result<Vec<Vec<u8>>> {
        let rows = self
            .identifiers
            .iter()
            .filter(|row| matches!(row.cause, Cause::Alternating(..)));
        let flags = rows.flat_map(|row| drafts_of(row, ALTERNATING.lender, &[ALTERNATING]));
        self.raise(ALTERNATING.lender, flags.collect(), random_key()?)
            .await
    }

    /// Withdraws flags, raises them again, and so on.
    pub(super) async fn alternate(&self, mut raised: Vec<Vec<u8>>) {
        loop {
            sleep(LOCKED).await;
            // Where that fails, the next flags take the place of these.
            warn("cannot withdraw flags", self.withdraw(&raised).await);
            sleep(OPEN).await;
            if let Some(again) = warn("cannot raise flags", self.raise_alternating().await) {
                raised = again;
            }
            sleep(NOTICE).await;
        }
    }

    async fn withdraw(&self, statements: &[Vec<u8>]) -> Result<()> {
        let client = &self.nodes[ALTERNATING.lender];
        for statement in statements {
            let request = v1::WithdrawRequest {
                statement: statement.clone(),
                cause: WithdrawCause::Error.into(),
                idempotency_key: random_key()?,
                ..Default::default()
            };
            client.withdraw(request).await?;
        }
        Ok(())
    }

    /// Accepts what the breaker holds of the developer's flags, now and then.
    pub(super) async fn accept_held(&self, lender: usize) {
        loop {
            sleep(ACCEPT_EVERY).await;
            warn(
                "cannot accept held flags",
                self.accept_all_held(lender).await,
            );
        }
    }

    async fn accept_all_held(&self, lender: usize) -> Result<()> {
        let client = &self.nodes[lender];
        let request = v1::ListHeldRequest {
            member: OWN_MEMBER.to_owned(),
            ..Default::default()
        };
        for held in client.call(&request).await?.records {
            let v1::HeldRecord {
                member,
                feed,
                sequence,
                released_by,
                ..
            } = held;
            if released_by.iter().any(|by| by == LENDERS[lender]) {
                continue;
            }
            let idempotency_key = format!("accept/{sequence}");
            let request = v1::ReleaseRequest {
                member,
                feed,
                sequence,
                idempotency_key,
            };
            client.release(request).await?;
        }
        Ok(())
    }
}

fn is_key_reused(error: &anyhow::Error) -> bool {
    let reason = error.downcast_ref().and_then(Error::reason);
    reason == Some(&ErrorReason::IdempotencyKeyReused)
}

/// What was done; logs why not.
pub(super) fn warn<T>(what: &str, done: Result<T>) -> Option<T> {
    done.map_err(|error| tracing::warn!(error = format!("{error:#}"), "{what}"))
        .ok()
}

/// A lender's flags on all identifiers of an outcome.
fn drafts_of(row: &Identifiers, lender: usize, flags: &[StandingFlag]) -> Vec<v1::FlagDraft> {
    let flags = flags.iter().filter(|flag| flag.lender == lender);
    let on = |&StandingFlag {
                  reason, severity, ..
              }: &StandingFlag| {
        row.each().map(move |(id_type, text)| {
            drafts::flag(identifier(id_type, text), reason, severity, REFERENCE)
        })
    };
    flags.flat_map(on).collect()
}
