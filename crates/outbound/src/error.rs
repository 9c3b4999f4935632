//! Why a setting is unusable, or a request has failed.

/// No message contains a URL's path or a password.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The trusted certificates are malformed.
    #[error("expected certificates in PEM format: {0}")]
    InvalidPem(String),
    /// There is no usable certificate among them.
    #[error("found no certificates in PEM format")]
    NoCertificates,
    /// No certificates were given, and the system has none.
    #[error("the system has no certificate authorities: name a file of trusted certificates")]
    NoSystemCertificates,
    /// The proxy's URL is malformed.
    #[error("expected http://HOST:PORT, without a user name, password or path")]
    InvalidProxy,
    /// There was no complete response. The server may have received the request.
    #[error("{0}")]
    Request(String),
}

impl Error {
    /// Lists `error` and its causes.
    pub(crate) fn request(mut error: &dyn std::error::Error) -> Self {
        let mut causes = vec![error.to_string()];
        while let Some(source) = error.source() {
            causes.push(source.to_string());
            error = source;
        }
        Self::Request(causes.join(": "))
    }
}
