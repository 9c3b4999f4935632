//! Stores and reads the statements about a borrower, and what follows from them.

pub(super) mod ending;
pub(super) mod index;
pub(super) mod known;
pub(super) mod voided;
pub(super) mod voided_effect;
pub(super) mod wrongful;
