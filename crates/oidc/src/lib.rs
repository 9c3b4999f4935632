//! The parts of OIDC that single sign-on needs. It knows nothing of roles or sessions.
//!
//! The console obtains and renews ID tokens as a [`RelyingParty`]. The node checks them with
//! [`IdToken::verify`], against a [`KeySet`] from a file or from the [`Provider`].

mod error;
mod flow;
mod id_token;
mod keys;
mod provider;

pub use error::Error;
pub use flow::{Attempt, Grant, RelyingParty};
pub use id_token::{IdToken, Identity, known_backdating_secs};
pub use keys::KeySet;
pub use provider::{Provider, secure_url};
