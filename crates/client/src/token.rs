//! The token with which a client calls a node's API.

use std::sync::{Arc, PoisonError, RwLock};

use tonic::metadata::AsciiMetadataValue;
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::{Request, Result};

use crate::proxy::CheckedChannel;
use crate::{Error, NodeAddress};

/// A connection whose calls have the token.
pub(crate) type Channel = InterceptedService<CheckedChannel, Headers>;

/// Adds the token and the caller's reason to each call.
#[derive(Debug, Clone)]
pub struct Headers(
    pub(crate) Bearer,
    pub(crate) Option<tonic::metadata::BinaryMetadataValue>,
);

impl Interceptor for Headers {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>> {
        if let Some(reason) = &self.1 {
            request
                .metadata_mut()
                .insert_bin(interlock_wire::REASON_HEADER, reason.clone());
        }
        if let Some(token) = self.0.header() {
            request.metadata_mut().insert("authorization", token);
        }
        Ok(request)
    }
}

/// The token as a header. Clones share it.
#[derive(Debug, Clone)]
pub(crate) struct Bearer(Arc<RwLock<Option<AsciiMetadataValue>>>);

impl Bearer {
    /// Checks that the token is well-formed and safe to send to every node of `address`.
    pub(crate) fn new(address: &NodeAddress, token: Option<&str>) -> Result<Self, Error> {
        let Some(token) = token else {
            return Ok(Self(Arc::default()));
        };
        if let Some(exposed) = address.nodes().find(NodeAddress::is_exposed) {
            return Err(Error::InsecureToken(exposed));
        }
        let mut header: AsciiMetadataValue = format!("Bearer {}", token.trim())
            .parse()
            .map_err(|_| Error::InvalidToken)?;
        header.set_sensitive(true);
        Ok(Self(Arc::new(RwLock::new(Some(header)))))
    }

    pub(crate) fn replace(&self, new: &Self) {
        let header = new.header();
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = header;
    }

    fn header(&self) -> Option<AsciiMetadataValue> {
        self.0
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }
}
