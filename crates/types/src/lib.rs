//! Values that the engine shares with the protocols and clients, so that those need not depend on it.
//! Nothing here reads a ledger or decides a measure.
#![deny(
    clippy::float_arithmetic,
    clippy::disallowed_methods,
    clippy::disallowed_types
)]

pub mod audit;
pub mod claims;
pub mod clock;
pub mod drafts;
pub mod effects;
pub mod identifiers;
pub mod loans;
pub mod loss;
pub mod not_signing;
pub mod proof;
