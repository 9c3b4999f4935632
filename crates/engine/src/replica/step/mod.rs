//! What every step is made of: its time, its inputs and effects, and the changes and journal entries that it
//! accumulates.

pub(super) mod backoff;
pub(super) mod clock;
pub(super) mod heads;
pub(super) mod idempotency;
pub(super) mod interface;
pub(super) mod journal;
pub(super) mod rematch;
pub(super) mod work;
