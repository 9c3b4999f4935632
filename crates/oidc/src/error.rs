//! The crate's error.

/// Why a person could not be identified. No message contains a credential.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A setting, a key set or the provider's answer cannot be used.
    #[error("{0}")]
    Unusable(String),
    /// The provider gave no usable answer. A later attempt may succeed.
    #[error("no usable answer from the identity provider: {0}")]
    Unavailable(String),
    /// The provider refused the code or the refresh token. The person must sign in again.
    #[error("the identity provider refused: {0}")]
    Refused(String),
    /// An ID token failed a check.
    #[error("the ID token is not valid: {0}")]
    InvalidToken(String),
}

impl Error {
    pub(crate) fn invalid_token(why: impl Into<String>) -> Self {
        Self::InvalidToken(why.into())
    }
}
