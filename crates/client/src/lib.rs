//! The Rust client for a node's API.

pub mod term;
pub mod view;
