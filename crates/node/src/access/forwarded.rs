//! The caller of a call that one node of a cluster forwards to another. The first node has admitted
//! and counted the call; the second trusts it, and only checks that a stored token still exists.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use hyper::HeaderMap;
use hyper::header::HeaderValue;
use hyper::http::Extensions;
use interlock_wire::v1;
use prost::Message as _;
use tonic::Result;
use tonic::transport::server::UdsConnectInfo;

use super::{Access, Caller, Token, bad_token};

/// `owner`, the hash of a stored token, or [`PERSON`] and an encoded `v1::Token`.
const CALLER: &str = "interlock-caller";
const PERSON: &str = "person:";
const SYSTEM_USER: &str = "interlock-system-user";

/// The id of the system user who has called at a node's Unix socket.
#[derive(Debug, Clone, Copy)]
pub struct SystemUser(pub u32);

impl SystemUser {
    /// The user of a request, whether it came to this node's socket or was forwarded.
    pub fn of(extensions: &Extensions) -> Option<Self> {
        let local = extensions
            .get::<UdsConnectInfo>()
            .and_then(|info| info.peer_cred);
        local
            .map(|peer| Self(peer.uid()))
            .or_else(|| extensions.get().copied())
    }

    /// The user whom another node of the cluster has named.
    pub fn forwarded(headers: &HeaderMap) -> Option<Self> {
        headers
            .get(SYSTEM_USER)?
            .to_str()
            .ok()?
            .parse()
            .ok()
            .map(Self)
    }
}

impl Caller {
    /// Names this caller in the headers of a forwarded call.
    pub fn forward(&self, user: Option<SystemUser>, headers: &mut HeaderMap) {
        let name = match self {
            Self::Owner => "owner".to_owned(),
            Self::Token(token) => match token.sha256() {
                Some(hash) => hash.to_owned(),
                None => PERSON.to_owned() + &BASE64_STANDARD.encode(token.shown.encode_to_vec()),
            },
            Self::Guest => String::new(),
        };
        if let Ok(name) = HeaderValue::from_str(&name) {
            headers.insert(CALLER, name);
        }
        if let Some(SystemUser(uid)) = user {
            headers.insert(SYSTEM_USER, uid.into());
        }
    }
}

impl Access {
    /// The caller that another node of the cluster has named.
    ///
    /// # Errors
    /// If the headers name no valid token.
    pub fn forwarded_caller(&self, headers: &HeaderMap) -> Result<Caller> {
        let name = headers
            .get(CALLER)
            .and_then(|name| name.to_str().ok())
            .unwrap_or_default();
        if name == "owner" {
            return Ok(Caller::Owner);
        }

        let token = match name.strip_prefix(PERSON) {
            Some(encoded) => decode(encoded).and_then(Token::unstored),
            None => self.tokens.find_by_hash(name),
        };
        token.map(Caller::Token).ok_or_else(bad_token)
    }
}

fn decode(encoded: &str) -> Option<v1::Token> {
    v1::Token::decode(&*BASE64_STANDARD.decode(encoded).ok()?).ok()
}
