//! The Rust examples of 0.6.0 compile against today's client.
#![allow(dead_code, unfulfilled_lint_expectations)]

#[path = "../../released/bec0c64f/clients/rust/backend.rs"]
mod backend;
#[path = "../../released/bec0c64f/clients/rust/counter.rs"]
mod counter;
#[path = "../../released/bec0c64f/clients/rust/lookup.rs"]
mod lookup;
