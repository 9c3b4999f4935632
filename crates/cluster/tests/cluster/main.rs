//! The tests of this crate, in one binary. Those in `ci` need PostgreSQL.

mod ci;
mod keys;
mod settings;
