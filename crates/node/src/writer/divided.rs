//! A large write that takes several steps, so that other commands can run in between. Only its sender
//! knows where it may be divided.

use interlock_engine::replica::{QuotaUse, WriteRequest, WriteResponse};
use tokio::sync::oneshot;

/// A write whose parts are applied in order, one per step.
pub trait DivisibleWrite: std::fmt::Debug + Send + Sync {
    /// The number of items in the whole write.
    fn items(&self) -> usize;

    /// The next part, given the feed's current use of its quota.
    fn next_part(&mut self, quota: Option<QuotaUse>) -> WriteRequest;

    /// Takes the response to that part. Returns the response to the whole write if no part follows.
    fn finish_part(&mut self, response: WriteResponse) -> Option<WriteResponse>;
}

/// Such a write and its caller.
#[derive(Debug)]
pub(super) struct DividedWrite {
    pub write: Box<dyn DivisibleWrite>,
    pub caller: oneshot::Sender<WriteResponse>,
    /// Whether a part has been applied. The rest then follows even if the caller has gone.
    pub has_started: bool,
}
