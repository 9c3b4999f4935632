//! Who asks for something and why, for the audit log.

use std::collections::BTreeMap;
use std::sync::Mutex;

use interlock_engine::local::Actor;
use interlock_engine::replica::Oversight;
use interlock_node::access::{Caller, SystemUser};
use interlock_node::sentences::AddCoded as _;
use interlock_record::Country;
use interlock_wire::methods::{Method, MethodRequest};
use interlock_wire::v1::Role;
use interlock_wire::{ErrorReason, REASON_HEADER, Violations, refusal};
use nix::unistd::User;
use tonic::metadata::BinaryMetadataValue;
use tonic::{Request, Result};

use crate::diagnostics::InvalidPerson;
use crate::requests::checked;
use crate::write::AuditEntry;
use crate::{ReadContext, lock};

/// The method of a call, and where the call came from.
#[derive(Clone)]
pub(crate) struct Origin {
    pub method: Method,
    caller: Caller,
    /// The node's country, which decides what a reason may contain.
    country: Country,
    /// The system user id, if the call came through the Unix socket.
    uid: Option<u32>,
    /// The reason in the call's header.
    reason: Option<String>,
    import: Option<ImportId>,
    /// Whether the handler has left out items of the request, because they are invalid.
    has_invalid_items: bool,
}

/// Marks a call that `SendImportBatch` makes for an import, after checking its items.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ImportId(pub u64);

impl Origin {
    /// Whether the caller has this role.
    pub(crate) fn has_role(&self, role: Role) -> bool {
        self.caller.has_any(&[role])
    }

    /// The name of the caller's token.
    pub(crate) fn token_name(&self) -> Option<String> {
        self.caller.name().map(str::to_owned)
    }

    /// The caller's token, or else its system user.
    pub(crate) fn account(&self) -> Actor {
        let name = self.token_name().or_else(|| self.uid.map(user_name));
        let account = Actor::account(name.unwrap_or_else(|| "(owner)".to_owned()), self.uid);
        let reasoned = self
            .reason
            .as_ref()
            .and_then(|why| account.clone().with_reason(self.country, why).ok());
        self.attribute(reasoned.unwrap_or(account))
    }

    /// The person whom the node has authenticated.
    pub(crate) fn person(&self) -> Option<&str> {
        self.caller.person()
    }

    /// The reason in the call's header.
    pub(crate) fn reason(&self) -> Option<&str> {
        self.reason.as_deref()
    }

    pub(crate) const fn is_import(&self) -> bool {
        self.import.is_some()
    }

    /// Whether the call is audited even if it is routine: a person makes it, or it gives a reason.
    pub(crate) fn is_always_audited(&self) -> bool {
        !self.is_import() && (self.person().is_some() || self.reason.is_some())
    }

    /// The origin of a write from which the handler has left out these invalid items.
    pub(crate) fn without<T>(&self, invalid: &[T]) -> Self {
        Self {
            has_invalid_items: !invalid.is_empty(),
            ..self.clone()
        }
    }

    /// The origin of an entry that must have no free text.
    pub(crate) fn without_reason(&self) -> Self {
        Self {
            reason: None,
            ..self.clone()
        }
    }

    /// How four eyes treats this caller's writes.
    ///
    /// # Errors
    /// When the caller may be a person or a backend.
    pub(crate) fn oversight(&self) -> Result<Oversight> {
        let Some(token) = self.caller.token() else {
            return Ok(Oversight::Bypass);
        };
        match self.person() {
            Some(_) if self.has_invalid_items => Ok(Oversight::Refusal),
            Some(_) => Ok(Oversight::Approval),
            None if token.shown.backend => Ok(Oversight::None),
            None => {
                let name = &token.shown.name;
                let why = format!(
                    "four eyes is on, and this token is marked neither as a backend's nor as a person's: on the node, run `interlock token mark {name}` with --backend or --person NAME"
                );
                Err(refusal(ErrorReason::UnmarkedToken, why))
            }
        }
    }

    fn attribute(&self, mut actor: Actor) -> Actor {
        actor.person = self.person().map(str::to_owned);
        actor.import = self.import.map(|ImportId(id)| id);
        actor
    }

    /// An audit entry in the name of the caller's account, about no borrower.
    pub(crate) fn entry(&self, act: &'static str, detail: String) -> AuditEntry {
        AuditEntry {
            person: self.account(),
            act,
            subject: None,
            detail: detail.into(),
        }
    }
}

/// The origin of the current call.
///
/// # Errors
/// When the call has no authorised caller.
pub(crate) fn origin<T: MethodRequest>(call: &Request<T>, country: Country) -> Result<Origin> {
    let uid = SystemUser::of(call.extensions()).map(|SystemUser(uid)| uid);
    let caller = Caller::require()?;
    let import = call.extensions().get().copied();
    let reason = call
        .metadata()
        .get_bin(REASON_HEADER)
        .map(|it| reason(it, country))
        .transpose()?;
    Ok(Origin {
        method: T::METHOD,
        caller,
        country,
        uid,
        reason,
        import,
        has_invalid_items: false,
    })
}

impl ReadContext {
    /// The origin and the request of the current call.
    pub(crate) fn accept<T: MethodRequest>(&self, call: Request<T>) -> Result<(Origin, T)> {
        Ok((origin(&call, self.country)?, call.into_inner()))
    }
}

fn reason(header: &BinaryMetadataValue, country: Country) -> Result<String> {
    let text = header
        .to_bytes()
        .ok()
        .and_then(|bytes| String::from_utf8(bytes.into()).ok());
    let text = checked(REASON_HEADER, text.ok_or("expected UTF-8 text in Base64"))?;

    let mut violations = Violations::default();
    if let Err((field, error)) = Actor::new_in(country, "-", &text, None) {
        violations.add_coded(field, &InvalidPerson { error, note: "" });
    }
    violations.finish(Some(text))
}

/// Who asks and why; both are required.
pub(crate) fn required(
    by: &str,
    why: &str,
    origin: &Origin,
    violations: &mut Violations,
) -> Option<Actor> {
    // A caller with a token can add a person's name, but cannot replace the token's.
    let (by, note) = match (origin.caller.name(), by) {
        (None, by) => (by.to_owned(), ""),
        (Some(name), "") => (name.to_owned(), ""),
        (Some(name), by) => (
            format!("{name}: {by}"),
            " (the token's name stands before `by`)",
        ),
    };
    let person = Actor::new_in(origin.country, &by, why, origin.uid).map(|it| origin.attribute(it));
    person
        .map_err(|(field, error)| violations.add_coded(field, &InvalidPerson { error, note }))
        .ok()
}

/// Who asks and why, or the caller's account if the request says neither.
pub(crate) fn or_account(by: &str, why: &str, origin: &Origin) -> Result<Actor> {
    if by.is_empty() && why.is_empty() {
        return Ok(origin.account());
    }
    named(by, why, origin)
}

/// As [`required`], for a request that has no other field to check.
pub(crate) fn named(by: &str, why: &str, origin: &Origin) -> Result<Actor> {
    let mut violations = Violations::default();
    let person = required(by, why, origin, &mut violations);
    violations.finish(person)
}

/// A system user's name. It is cached because the user database may be remote; only the socket's
/// owner and root can connect.
fn user_name(uid: u32) -> String {
    static NAMES: Mutex<BTreeMap<u32, String>> = Mutex::new(BTreeMap::new());
    let look_up = || match User::from_uid(uid.into()) {
        Ok(Some(user)) => user.name,
        Ok(None) | Err(_) => format!("uid {uid}"),
    };
    lock(&NAMES).entry(uid).or_insert_with(look_up).clone()
}
