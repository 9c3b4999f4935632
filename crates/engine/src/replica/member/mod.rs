//! This member's own data, and the one path by which it is written.

pub(super) mod acts;
pub(super) mod customers;
pub(super) mod loans;
pub(super) mod mailbox;
pub(super) mod outbox;
pub(super) mod placeholders;
pub(super) mod rows;
pub(super) mod trim;
pub(super) mod writes;
