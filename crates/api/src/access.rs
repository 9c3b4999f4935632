//! Making, listing, marking and revoking the tokens of the API.

use interlock_engine::local::Actor;
use interlock_node::access::{Access, Caller, Holder, TokenError, TokenStore, role_name};
use interlock_wire::v1::Role;
use interlock_wire::v1::access_server::Access as AccessApi;
use interlock_wire::{ErrorReason, Violations, refusal, time, v1};
use tonic::{Request, Response, Status};

use crate::requests::person;
use crate::write::TokenChange;
use crate::{Reply, WriteContext};

/// The longest name of a token, in bytes.
const MAX_NAME_BYTES: usize = 32;

/// The `Access` service.
pub(crate) struct AccessService {
    pub access: Access,
    pub write: WriteContext,
}

impl AccessService {
    /// Changes the tokens, and audits that.
    async fn change<T: Send + 'static>(
        &self,
        origin: &person::Origin,
        act: &'static str,
        detail: String,
        change: impl FnOnce(&TokenStore) -> Result<T, TokenError> + Send + 'static,
    ) -> Result<T, Status> {
        let store = self.access.tokens().clone();
        let change = TokenChange(origin.entry(act, detail), move || change(&store));
        self.write
            .submit(origin, change)
            .await?
            .map_err(|error| refused(&error))
    }
}

fn refused(error: &TokenError) -> Status {
    let reason = match error {
        TokenError::NameTaken(_) => ErrorReason::NameTaken,
        TokenError::Unknown(_) => ErrorReason::UnknownToken,
        TokenError::File(_) | TokenError::MayReturn(_) => ErrorReason::CannotWrite,
    };
    refusal(reason, error)
}

/// Validates the fields `backend` and `person` of a request.
fn holder(backend: bool, person: &str, violations: &mut Violations) -> Holder {
    if !person.is_empty() {
        if backend {
            violations.add("person", "expected either backend or person, not both");
        } else if person.trim() != person {
            violations.add("person", "expected a name without surrounding spaces");
        } else if let Err((_, error)) = Actor::new(person, "-", None) {
            // The audit log must be able to store the name.
            violations.add("person", error.to_string());
        }
    }
    Holder::new(backend, person)
}

/// The end of an audit entry's detail.
fn mark_detail(holder: &Holder) -> String {
    match holder {
        Holder::Unmarked => String::new(),
        Holder::Backend => ", backend".to_owned(),
        Holder::Person(name) => format!(", person {name}"),
    }
}

#[tonic::async_trait]
impl AccessApi for AccessService {
    async fn create_token(
        &self,
        call: Request<v1::CreateTokenRequest>,
    ) -> Reply<v1::CreateTokenResponse> {
        let origin = person::origin(&call, self.write.country)?;
        let request = call.into_inner();

        let mut violations = Violations::default();
        let begins = |name: &str| name.starts_with(|first: char| first.is_ascii_alphanumeric());
        let is_plain =
            |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".-_".contains(&byte);
        let name = &request.name;
        if !begins(name) || name.len() > MAX_NAME_BYTES || !name.bytes().all(is_plain) {
            let expected = format!(
                "expected 1 to {MAX_NAME_BYTES} small letters, digits, dots, hyphens and underscores, a letter or digit first"
            );
            violations.add("name", expected);
        }

        if request.roles.is_empty() {
            violations.add("roles", "expected at least one");
        }
        let is_role = |role: &i32| Role::try_from(*role).is_ok_and(|it| it != Role::Unspecified);
        if !request.roles.iter().all(is_role) {
            violations.add(
                "roles",
                "expected known roles: this node may be older than its caller",
            );
        }

        let holder = holder(request.backend, &request.person, &mut violations);
        if self.write.settings.four_eyes && matches!(holder, Holder::Unmarked) {
            violations.add(
                "person",
                "expected either backend or person, because four eyes is on: pass --backend or --person NAME",
            );
        }

        let now = self.write.clock.now();
        let expires_at = match &request.expires_at {
            None => Some(None),
            Some(at) => {
                let at = time(at).map_err(|error| error.to_string());
                let at = at.and_then(|at| {
                    if at > now {
                        Ok(at)
                    } else {
                        Err("expected a time in the future".to_owned())
                    }
                });
                violations.check("expires_at", at).map(Some)
            }
        };
        let expires_at = violations.finish(expires_at)?;

        let roles: Vec<_> = request.roles().map(role_name).collect();
        let detail = format!("{name}, roles {}{}", roles.join(","), mark_detail(&holder));
        let create = move |store: &TokenStore| store.create(&request, (now, expires_at));
        let (token, text) = self
            .change(&origin, "TOKEN_CREATED", detail, create)
            .await?;
        tracing::info!(name = token.name, "made a token of the API");
        Ok(Response::new(v1::CreateTokenResponse {
            token: Some(token),
            text,
        }))
    }

    async fn list_tokens(
        &self,
        _: Request<v1::ListTokensRequest>,
    ) -> Reply<v1::ListTokensResponse> {
        Caller::require()?;
        Ok(Response::new(v1::ListTokensResponse {
            tokens: self.access.tokens().list(),
        }))
    }

    async fn mark_token(
        &self,
        call: Request<v1::MarkTokenRequest>,
    ) -> Reply<v1::MarkTokenResponse> {
        let origin = person::origin(&call, self.write.country)?;
        let v1::MarkTokenRequest {
            name,
            backend,
            person,
        } = call.into_inner();
        let mut violations = Violations::default();
        let holder = holder(backend, &person, &mut violations);
        if holder == Holder::Unmarked {
            violations.add("person", "expected either backend or person");
        }
        let holder = violations.finish(Some(holder))?;
        let detail = format!("{name}{}", mark_detail(&holder));
        let mark = move |store: &TokenStore| store.mark(&name, holder);
        let token = self.change(&origin, "TOKEN_MARKED", detail, mark).await?;
        tracing::info!(name = token.name, "marked a token of the API");
        Ok(Response::new(v1::MarkTokenResponse { token: Some(token) }))
    }

    async fn revoke_token(
        &self,
        call: Request<v1::RevokeTokenRequest>,
    ) -> Reply<v1::RevokeTokenResponse> {
        let origin = person::origin(&call, self.write.country)?;
        let name = call.into_inner().name;
        let revoked = name.clone();
        let revoke = move |store: &TokenStore| store.revoke(&revoked);
        let token = self
            .change(&origin, "TOKEN_REVOKED", name.clone(), revoke)
            .await?;
        tracing::info!(name, "revoked a token of the API");
        Ok(Response::new(v1::RevokeTokenResponse {
            token: Some(token),
        }))
    }
}
