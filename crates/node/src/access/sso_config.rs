//! The `[sso]` table: whose ID tokens the API accepts, and with which roles.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use interlock_oidc::secure_url;
use interlock_outbound::Proxy;
use interlock_record::Span;
use interlock_wire::v1::Role;
use serde::Deserialize;

const MAX_BACKDATING_ALLOWANCE: Span = Span::from_secs(10 * 60);

/// Single sign-on with the company's identity provider.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SsoConfig {
    /// The provider's issuer URL, exactly as its tokens state it.
    pub issuer: String,
    /// The console's id at the provider, which tokens must have as their audience.
    pub client_id: String,
    /// How far the provider dates its tokens back. Default: five minutes for Entra, otherwise none.
    pub backdating_allowance: Option<Span>,
    /// The claim that names the person. Dots lead into nested claims.
    pub name_claim: String,
    /// The claim that lists the person's groups. Dots lead into nested claims.
    pub groups_claim: String,
    /// The roles of each group.
    pub groups: BTreeMap<String, Vec<RoleName>>,
    /// A file with the provider's keys, for a node that cannot reach the provider.
    pub keys_file: Option<PathBuf>,
    /// The URL of the provider's keys. Default: the one in its discovery document.
    pub keys_url: Option<String>,
    /// The certificates that verify the provider's TLS, in PEM. Default: the system's.
    pub ca_file: Option<PathBuf>,
    /// An HTTP proxy for requests to the provider, as `http://HOST:PORT`.
    pub proxy: Option<String>,
}

/// A role, written as for `interlock token create`.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "String")]
pub struct RoleName(pub Role);

impl TryFrom<String> for RoleName {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let role = Role::from_str_name(&format!("ROLE_{}", name.to_uppercase()));
        let role = role.filter(|role| *role != Role::Unspecified);
        role.map(Self)
            .ok_or_else(|| format!("expected a role such as \"lookup\", got {name:?}"))
    }
}

impl SsoConfig {
    pub(crate) fn proxy(&self) -> anyhow::Result<Option<Proxy>> {
        self.proxy
            .as_deref()
            .map(str::parse::<Proxy>)
            .transpose()
            .context("sso.proxy")
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// If a setting is invalid, or contradicts another.
    pub fn check(&self) -> anyhow::Result<()> {
        secure_url(&self.issuer).context("sso.issuer")?;
        self.keys_url
            .as_deref()
            .map(secure_url)
            .transpose()
            .context("sso.keys_url")?;
        ensure!(
            self.keys_file.is_none() || (self.keys_url.is_none() && self.ca_file.is_none()),
            "sso.keys_file: expected neither keys_url nor ca_file beside it"
        );
        ensure!(
            self.proxy()?.is_none() || self.keys_file.is_none(),
            "sso.proxy: it has no effect with keys_file"
        );

        for (key, value) in [
            ("client_id", &self.client_id),
            ("name_claim", &self.name_claim),
            ("groups_claim", &self.groups_claim),
        ] {
            ensure!(!value.is_empty(), "sso.{key}: expected a value");
        }
        ensure!(
            self.groups.values().any(|roles| !roles.is_empty()),
            "sso.groups: expected a group with a role"
        );
        ensure!(
            self.backdating_allowance
                .is_none_or(|span| span <= MAX_BACKDATING_ALLOWANCE),
            "sso.backdating_allowance: expected at most {MAX_BACKDATING_ALLOWANCE}"
        );
        Ok(())
    }

    pub(crate) fn backdating_secs(&self) -> u32 {
        self.backdating_allowance.map_or_else(
            || interlock_oidc::known_backdating_secs(&self.issuer),
            |span| {
                let secs = span.min(MAX_BACKDATING_ALLOWANCE).micros() / 1_000_000;
                u32::try_from(secs).expect("the maximum fits")
            },
        )
    }
}
