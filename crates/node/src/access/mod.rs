//! Who may call the API: the node's own system user at the Unix socket, and whoever has a token with the
//! right role.

mod call_body;
mod caller;
pub mod certificate;
mod counts;
mod failures;
mod forwarded;
mod provider_keys;
mod rate;
mod sso;
pub(crate) mod sso_config;
mod token_file;
mod tokens;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use hyper::HeaderMap;
use hyper::header::{AUTHORIZATION, HeaderValue};
use interlock_record::Time;
use interlock_wire::methods::{Callers, Method};
use interlock_wire::v1::Role;
use interlock_wire::{ErrorReason, refusal, refusal_for_now};
use tonic::{Result, Status};

use crate::custody::SecretAccess;

pub use call_body::CallBody;
pub use caller::Caller;
pub(crate) use counts::CountedCall;
pub use counts::{CallCounts, CallDurations};
pub use forwarded::SystemUser;
pub use sso::PREFIX as SSO_PREFIX;
pub use sso::Sso;
pub use token_file::Holder;
pub(crate) use tokens::{OpenStream, Token};
pub use tokens::{TokenError, TokenStore};

/// How long a caller waits who has too many streams open.
const STREAM_RETRY: Duration = Duration::from_secs(5);

/// The standard gRPC methods that load balancers and tools call. They show only the public proto files
/// and whether the node works, so they need no token.
const PUBLIC_METHODS: [&str; 5] = [
    "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/List",
    "/grpc.health.v1.Health/Watch",
    "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
    "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
];

/// Who may call this node's API. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Access {
    tokens: Arc<TokenStore>,
    sso: Option<Arc<Sso>>,
    counts: Arc<CallCounts>,
}

/// A call that is let in.
#[derive(Debug)]
pub struct AdmittedCall {
    /// Who makes the call.
    pub caller: Caller,
    /// The stream that the call opens.
    pub(crate) stream: Option<OpenStream>,
    /// Counts how it ends.
    pub(crate) call: CountedCall,
}

impl Access {
    /// Reads the tokens. A missing file has none.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub fn open(file: &Path, access: SecretAccess) -> anyhow::Result<Self> {
        Ok(Self {
            tokens: Arc::new(TokenStore::open(file, access)?),
            sso: None,
            counts: Arc::default(),
        })
    }

    /// Also accepts the ID tokens that `sso` verifies.
    #[must_use]
    pub fn with_sso(self, sso: Option<Arc<Sso>>) -> Self {
        Self { sso, ..self }
    }

    /// What a call should wait for if its ID token names an unknown key, which may be a new one.
    pub fn key_reload(&self, headers: &HeaderMap) -> Option<impl Future<Output = ()> + use<>> {
        let sso = self.sso.as_ref()?;
        sso.key_reload(bearer(headers.get(AUTHORIZATION)?).filter(|text| sso::is_id_token(text))?)
    }

    /// The stored tokens.
    pub const fn tokens(&self) -> &Arc<TokenStore> {
        &self.tokens
    }

    /// The calls that have ended.
    pub fn counts(&self) -> &CallCounts {
        &self.counts
    }

    /// Whether a call has a token that this node does not know. In a cluster, it may be a new one.
    pub fn has_unknown_token(&self, headers: &HeaderMap) -> bool {
        let given = headers.get(AUTHORIZATION).and_then(bearer);
        given.is_some_and(|text| !sso::is_id_token(text) && self.tokens.find(text).is_none())
    }

    /// Whether a call may be answered. `at_socket`: it came through the Unix socket, which only the node's own
    /// system user reaches.
    ///
    /// # Errors
    /// The status for the caller.
    pub fn admit(
        &self,
        path: &str,
        headers: &HeaderMap,
        (at_socket, now): (bool, Time),
    ) -> Result<AdmittedCall> {
        let method = Method::from_path(path);
        let rule = access_rule(method, path);
        let mut call = self.counts.begin(method, rule.map(|(path, _)| path), now);
        // A method without an access rule never reaches the router.
        let rule = rule.ok_or_else(|| Status::unimplemented(""));
        let (caller, stream) = rule
            .and_then(|rule| self.caller(method, rule, headers, (at_socket, now), &mut call))
            .inspect_err(|status| call.code = status.code())?;
        Ok(AdmittedCall {
            caller,
            stream,
            call,
        })
    }

    /// The caller of a call that may be answered, and the stream that it opens.
    fn caller(
        &self,
        method: Option<Method>,
        (path, callers): (&str, Callers),
        headers: &HeaderMap,
        (at_socket, now): (bool, Time),
        call: &mut CountedCall,
    ) -> Result<(Caller, Option<OpenStream>)> {
        match callers {
            Callers::Anybody if at_socket => return Ok((Caller::Owner, None)),
            Callers::Anybody => return Ok((Caller::Guest, None)),
            Callers::Owner if at_socket && !headers.contains_key(AUTHORIZATION) => {
                return Ok((Caller::Owner, None));
            }
            Callers::Owner => {
                let why = "only the node's own system user may call it, at the Unix socket and without a token: see --node and INTERLOCK_TOKEN";
                return Err(refusal(ErrorReason::OwnerOnly, why));
            }
            Callers::AnyToken | Callers::Roles(_) | Callers::RoleSets(_) => {}
        }

        let Some(given) = headers.get(AUTHORIZATION) else {
            if at_socket {
                return Ok((Caller::Owner, None));
            }
            let why = "expected a token: send the header `authorization: Bearer TOKEN`. The node's operator creates one with `interlock token create`";
            return Err(refusal(ErrorReason::NoToken, why));
        };
        let Some(text) = bearer(given) else {
            let why = "expected the header `authorization: Bearer TOKEN`, got another form";
            return Err(refusal(ErrorReason::BadToken, why));
        };

        let token = if sso::is_id_token(text) {
            let why = "this node accepts no ID tokens: its configuration has no [sso]";
            let sso = self
                .sso
                .as_ref()
                .ok_or_else(|| refusal(ErrorReason::BadToken, why))?;
            sso::METRIC_LABEL.clone_into(&mut call.token);
            call.is_watched = false;
            sso.verify(text, now)?
        } else {
            let token = self.tokens.find(text).ok_or_else(bad_token)?;
            // People see their errors, and a request for approval is one.
            call.is_watched &= token.shown.person.is_empty();
            if token.expires_at.is_some_and(|end| end <= now) {
                return Err(bad_token());
            }
            call.token.clone_from(&token.shown.name);
            token
        };

        if callers != Callers::AnyToken {
            check_roles(path, callers, &token)?;
        }

        let is_optional_stream = method == Some(Method::StreamLookup)
            && headers.contains_key(interlock_wire::OPTIONAL_STREAM_HEADER);
        // Each look-up on the stream is charged, so a client that chooses it pays nothing extra.
        if !is_optional_stream {
            take_call(&token)?;
        } else if token.shown.streams > 0 {
            // It would use up one of the token's streams, and could displace a follower.
            let why =
                "a token with a stream limit cannot open an optional stream: make separate calls";
            return Err(refusal(ErrorReason::TooManyStreams, why));
        }

        if !method.is_some_and(Method::is_stream) {
            return Ok((Caller::Token(token), None));
        }
        let stream = token.open_stream().ok_or_else(|| {
            let why = format!(
                "the token {:?} has reached its limit of open streams",
                token.shown.name
            );
            refusal_for_now(ErrorReason::TooManyStreams, why, STREAM_RETRY)
        })?;
        Ok((Caller::Token(token), Some(stream)))
    }
}

/// A method's path, and who may call it; `None` if it is not served.
fn access_rule(method: Option<Method>, path: &str) -> Option<(&'static str, Callers)> {
    let public = || {
        Some((
            *PUBLIC_METHODS.iter().find(|it| **it == path)?,
            Callers::Anybody,
        ))
    };
    method
        .map(|it| (it.path(), it.spec().callers))
        .or_else(public)
}

/// The token in an `authorization` header.
fn bearer(header: &HeaderValue) -> Option<&str> {
    let (scheme, text) = header.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| text.trim())
}

fn bad_token() -> Status {
    let why = "this token is not valid: it is unknown, revoked or expired";
    refusal(ErrorReason::BadToken, why)
}

/// Takes one of the calls that a token has a second.
///
/// # Errors
/// The status for the caller, with the time after which there is one.
pub fn take_call(token: &Token) -> Result<()> {
    token.rate().take().map_err(|wait| {
        let why = format!(
            "the token {:?} has exceeded its limit of calls per second",
            token.shown.name
        );
        refusal_for_now(ErrorReason::TooManyCalls, why, wait)
    })
}

/// Who may call the method at this path; `None`: there is no such method.
pub fn callers(path: &str) -> Option<Callers> {
    access_rule(Method::from_path(path), path).map(|(_, callers)| callers)
}

/// Refuses a caller who may not call this method.
///
/// # Errors
/// The status that the call itself would get.
pub fn require_role_of(method: Method, caller: &Caller) -> Result<()> {
    let callers = method.spec().callers;
    if callers.role_sets().next().is_none() {
        return Err(Status::unimplemented(""));
    }
    caller
        .token()
        .map_or(Ok(()), |token| check_roles(method.path(), callers, token))
}

/// A role as people write it.
pub fn role_name(role: Role) -> String {
    role.as_str_name()
        .trim_start_matches("ROLE_")
        .to_lowercase()
}

/// The roles that a method needs, in words: "the role review, or the roles lookup and flag".
pub fn needed_roles(callers: Callers) -> String {
    let mut text = String::new();
    for set in callers.role_sets() {
        text += match (text.is_empty(), set.len()) {
            (true, 1) => "the role ",
            (true, _) => "the roles ",
            (false, 1) => " or ",
            (false, _) => ", or the roles ",
        };
        let names: Vec<String> = set.iter().copied().map(role_name).collect();
        text += &names.join(" and ");
    }
    text
}

/// Refuses a token that has none of the sets of roles in full.
fn check_roles(path: &str, callers: Callers, token: &Token) -> Result<()> {
    let has_all = |set: &[Role]| set.iter().all(|role| token.has_any(&[*role]));
    if callers.role_sets().any(has_all) {
        return Ok(());
    }

    let method = path.rsplit('/').next().unwrap_or(path);
    let name = &token.shown.name;
    let needed = needed_roles(callers);
    let why = format!("the token {name:?} may not call {method}: it needs {needed}");
    Err(refusal(ErrorReason::MissingRole, why))
}

#[cfg(test)]
mod tests;
