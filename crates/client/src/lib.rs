//! The Rust client for a node's API, used by the `interlock` program and by lenders' backends.
//!
//! ```no_run
//! use interlock_client::{Client, IdType, Measure, Options, identifier, v1};
//!
//! # async fn example() -> Result<(), interlock_client::Error> {
//! let options = Options {
//!     token: std::env::var("INTERLOCK_TOKEN").ok(),
//!     ..Options::default()
//! };
//! let client = Client::connect(&"http://127.0.0.1:7200".parse()?, options).await?;
//! let request = v1::CheckApplicationRequest {
//!     applicant: Some(v1::Applicant {
//!         identifiers: vec![identifier(IdType::IdNumber, "999999199001010091")],
//!         ..Default::default()
//!     }),
//!     case_ref: "A-1".to_owned(),
//!     purpose: "loan application".to_owned(),
//!     consent: "K-1".to_owned(),
//!     ..Default::default()
//! };
//! let checked = client.check_application(request).await?;
//! let is_restricted = checked.applicant.apply >= Measure::Review;
//! # Ok(())
//! # }
//! ```
//!
//! - [`Client`]'s named methods take the API's requests ([`v1`]) and return typed [`view`]s.
//! - [`Client::call`], [`Client::pages`] and [`Client::stream`] return the API's own messages.
//! - [`Client::follow`] reads a stream across restarts of the node.
//! - With several addresses in a [`NodeAddress`], calls and followers fail over between the nodes.
//! - [`Remarks`] gives the warnings on an outcome as codes, and as messages in a time zone.
//! - [`explanation::Explanation`] describes a decision for staff, in a language and time zone.
//!
//! The crate prints nothing and has no global state. Address, token, certificates, language and
//! time zone are arguments. It needs a Tokio runtime, and its futures are `Send`.

mod address;
mod borrower;
mod client;
mod complaint;
mod erased;
mod error;
mod failover;
mod follow;
mod lookup_stream;
mod methods;
mod nodes;
mod paging;
mod proxy;
mod remarks;
mod rpc;
mod token;
mod unary;

pub mod explanation;
pub mod term;
pub mod view;

pub use address::NodeAddress;
pub use borrower::Borrower;
pub use client::{Client, Messages, Options};
pub use complaint::Complaint;
pub use error::{Error, Refusal};
pub use follow::{Followed, Follower, Start, Watch, decisions_from};
pub use interlock_i18n::Language;
pub use interlock_record::{ActivityKind, Country, IdType, Measure, Reason, Severity, Time};
pub use interlock_wire::{timestamp, v1};
pub use methods::{
    KnownRules, MAX_SUBJECTS, RecallPreview, RecallResult, Restore, RestoreCounts, RestoreOrder,
    RestorePlan, identifier, random_key,
};
pub use paging::{Paged, Pages};
pub use remarks::{Remark, Remarks};
pub use rpc::{PreviewLoans, Rpc};

#[cfg(test)]
mod tests;
