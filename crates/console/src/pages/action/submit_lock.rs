//! Keeps two simultaneous answers to one item from both waiting for approval.
//!
//! The API accepts a second request, so a form checks for a first one before it writes. One lock covers
//! all items, because a loan has an item under each of its documents.

use std::sync::Arc;

use tokio::sync::{Mutex, MutexGuard};

use crate::staff::Staff;

/// Held from a form's check until its write has finished.
#[derive(Clone, Default)]
pub(crate) struct SubmitLock(Arc<Mutex<()>>);

impl SubmitLock {
    /// Without four eyes no answer waits, and the node itself refuses a second answer.
    pub(crate) async fn acquire(&self, staff: &Staff) -> Option<MutexGuard<'_, ()>> {
        if staff.four_eyes {
            Some(self.0.lock().await)
        } else {
            None
        }
    }
}
