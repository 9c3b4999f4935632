//! The set-up that these tests share.

pub(super) mod lender;
pub(super) mod retention;
pub(super) mod world;
