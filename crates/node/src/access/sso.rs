//! Callers who present an ID token of the company's identity provider. The node stores nothing about
//! them: each call's token states the person and their groups.

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_engine::local::Actor;
use interlock_oidc::{IdToken, Identity};
use interlock_record::Time;
use interlock_wire::{ErrorReason, refusal, refusal_for_withheld_groups, v1};
use tonic::Result;

use super::Token;
use super::provider_keys::ProviderKeys;
use super::sso_config::SsoConfig;

/// Begins these callers' names and ids. A stored token's name cannot contain a slash.
pub const PREFIX: &str = "sso/";
/// The label that all these callers share in metrics.
pub(super) const METRIC_LABEL: &str = "sso/*";

/// Verifies ID tokens.
#[derive(Debug)]
pub struct Sso {
    config: SsoConfig,
    keys: ProviderKeys,
}

/// Tells an ID token from a stored token's secret, which has no dots.
pub(super) fn is_id_token(text: &str) -> bool {
    text.contains('.')
}

impl Sso {
    /// Does not contact the provider, so that a node starts during its outage.
    ///
    /// # Errors
    /// When a configured file is unusable.
    pub fn new(config: &SsoConfig) -> anyhow::Result<Arc<Self>> {
        Ok(Arc::new(Self {
            keys: ProviderKeys::new(config)?,
            config: config.clone(),
        }))
    }

    /// Loads the provider's keys once.
    pub(crate) async fn load_keys(&self) -> anyhow::Result<()> {
        self.keys.reload().await
    }

    /// Keeps the provider's keys current until it is dropped.
    pub async fn reload_keys(self: Arc<Self>) {
        self.keys.keep_current().await;
    }

    /// The reload to wait for, if this is an ID token that names an unknown key.
    pub(super) fn key_reload(&self, text: &str) -> Option<impl Future<Output = ()> + use<>> {
        let is_known = IdToken::parse(text).ok()?.has_key_in(&self.keys.current());
        (!is_known).then(|| self.keys.reloaded())
    }

    /// The person behind an ID token, with the roles of their groups.
    pub(super) fn verify(&self, text: &str, now: Time) -> Result<Arc<Token>> {
        let SsoConfig {
            issuer,
            client_id,
            groups_claim,
            groups,
            ..
        } = &self.config;
        let now = interlock_wire::timestamp(now).seconds;
        let backdating = self.config.backdating_secs();
        let identity = IdToken::parse(text)
            .and_then(|token| {
                token.verify(&self.keys.current(), issuer, client_id, backdating, now)
            })
            .map_err(|error| refusal(ErrorReason::BadToken, error))?;
        let (name, person) = self.names(&identity)?;

        let roles = identity
            .texts(groups_claim)
            .into_iter()
            .filter_map(|group| groups.get(group));
        let roles: BTreeSet<i32> = roles.flatten().map(|role| role.0.into()).collect();
        if roles.is_empty() {
            if identity.is_withheld(groups_claim) {
                return Err(refusal_for_withheld_groups(format!(
                    "{name} has too many groups: the provider left the claim {groups_claim:?} out"
                )));
            }
            let why =
                format!("{name} has no role: the claim {groups_claim:?} names none of sso.groups");
            return Err(refusal(ErrorReason::MissingRole, why));
        }

        let token = Token::unstored(v1::Token {
            id: format!("{PREFIX}{}", identity.subject),
            name,
            person,
            roles: roles.into_iter().collect(),
            expires_at: Some(prost_types::Timestamp {
                seconds: identity.valid_until,
                nanos: 0,
            }),
            ..Default::default()
        });
        token.ok_or_else(super::bad_token)
    }

    /// The caller's name in the logs, and the person's.
    fn names(&self, identity: &Identity) -> Result<(String, String)> {
        let claim = &self.config.name_claim;
        let unusable = |why: &str| {
            let why = format!("the ID token's claim {claim:?} cannot name a person: {why}");
            refusal(ErrorReason::BadToken, why)
        };
        let person = identity
            .text(claim)
            .filter(|it| !it.is_empty() && it.trim() == *it);
        let person = person.ok_or_else(|| unusable("it is missing or has surrounding spaces"))?;
        let name = format!("{PREFIX}{person}");
        // The audit log must be able to store the name.
        Actor::new(&name, "-", None).map_err(|(_, error)| unusable(&error.to_string()))?;
        Ok((name, person.to_owned()))
    }
}
