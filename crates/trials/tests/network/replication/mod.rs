//! How records reach every member, despite bad networks and hostile peers.

mod acknowledgements;
pub(super) mod agreement;
mod liars;
pub(super) mod recovery;
mod withheld_records;
