//! What the forwarder needs from Kafka and from a webhook.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use anyhow::Result;

use crate::event::{Change, Event};
use crate::metrics::Metrics;
use crate::mirror::Entry;

/// What earlier runs left behind.
#[derive(Debug, Default)]
pub(crate) struct Stored {
    /// What the destination has or may have, by reference.
    pub customers: HashMap<String, Entry>,
    pub cursor: Option<String>,
    /// No earlier event has a higher sequence number.
    pub sequence: u64,
}

/// Another forwarder writes to the destination now.
#[derive(Debug, thiserror::Error)]
#[error("another forwarder has claimed the topic")]
pub(crate) struct Superseded;

/// A configured destination. It displays without secrets.
pub(crate) trait Connector: fmt::Display {
    type Destination: Destination;

    /// Verifies that the destination is usable, and changes nothing.
    async fn check(&self) -> Result<()>;

    async fn open(&self, metrics: &Arc<Metrics>) -> Result<(Self::Destination, Stored)>;

    /// After [`Superseded`], waits until the other forwarder has stopped working.
    async fn stand_by(&self) {}
}

/// An open destination.
pub(crate) trait Destination: Send + Sync + 'static {
    /// How many customers may have an event in flight.
    fn max_in_flight(&self) -> usize;

    /// Called before these changes are first sent. A destination that cannot be read back must record them
    /// durably: after a crash, nothing else shows that a lock may have arrived.
    fn record_pending(&self, _changes: &[Change], _last_sequence: u64) -> Result<()> {
        Ok(())
    }

    /// Called when a change is acknowledged and no other is pending for its customer.
    fn record_delivered(&self, _change: &Change) -> Result<()> {
        Ok(())
    }

    /// Makes one attempt. Success means that the destination has acknowledged the event.
    fn send(&self, change: &Change, event: &Event) -> impl Future<Output = Result<()>> + Send;

    /// Stores a cursor. Everything before it has been acknowledged.
    fn save_cursor(&self, cursor: &str) -> impl Future<Output = Result<()>> + Send;

    /// Resolves when the destination must be opened again, because [`Stored`] may no longer describe it.
    async fn interrupted(&self) -> anyhow::Error {
        std::future::pending().await
    }
}
