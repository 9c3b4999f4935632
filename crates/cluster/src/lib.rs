//! What the nodes of one member share in PostgreSQL: a lease, an ordered log and a list of nodes.
//!
//! The holder of the [`Lease`] appends steps, and every node reads them with [`Database::fetch`].
//! Payloads are opaque bytes, encrypted under [`Keys`] that the database never sees. Safety rests
//! on conditional updates of one row and on no clock: the lease's duration only decides when a
//! takeover is attempted. Every write is a single statement, so a frozen node holds no lock.

mod certificate;
mod checks;
mod connection;
mod database;
mod durable;
mod error;
mod keys;
mod lease;
mod log;
mod retention;
mod roster;
mod servers;
mod settings;
mod socket;

pub use checks::DatabaseChecks;
pub use connection::{Parameters, Session};
pub use database::Database;
pub use error::Error;
pub use keys::Keys;
pub use lease::{LEASE, Lease, MAX_PAYLOAD_BYTES, MAX_STATE_BYTES, RENEW_EVERY};
pub use log::{Fetched, Head, Position, Step};
pub use roster::{Continuity, Node, Roster};
pub use settings::Settings;
