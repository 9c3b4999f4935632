//! Policies that follow a play's first: charter versions that all members have signed before it begins.

use std::path::Path;

use anyhow::{Context as _, Result};
use interlock_admin::charter::NextDocument;
use interlock_admin::exit::Failure;
use interlock_admin::secret::fill_random;
use interlock_record::{MemberId, PublicKey, SigningKey};
use interlock_rules::charter::{Charter, CharterSignature, Role, SignedCharter, file::ChainFile};
use interlock_sim::cascade::Scenario;
use toml_edit::{DocumentMut, value};

/// A play has no applications or loans, and so no counter, which activity rules would need.
pub(super) fn without_activity(policy: &str) -> Result<String> {
    let mut policy: DocumentMut = policy.parse()?;
    policy.remove("activity");
    Ok(policy.to_string())
}

/// The members' governance keys.
#[derive(Debug, Default)]
pub(super) struct Governors(Vec<(MemberId, SigningKey)>);

impl Governors {
    /// Makes a member's key; gives its public half.
    ///
    /// # Errors
    /// When the system has no randomness.
    pub(super) fn add(&mut self, member: MemberId) -> Result<PublicKey> {
        let mut seed = [0; 32];
        fill_random(&mut seed)?;
        let key = SigningKey::from_seed(seed);
        let public = key.public();
        self.0.push((member, key));
        Ok(public)
    }

    /// Puts all versions in the place of the first charter, which stands at `path`: a node tells a chain from a
    /// document by what is in the file.
    ///
    /// # Errors
    /// When a policy is none for a charter, or the file cannot be written.
    pub(super) fn follow_up(&self, scenario: &Scenario, path: &Path) -> Result<()> {
        let name = path.display().to_string();
        let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {name}"))?;
        let mut newest = Charter::parse(&name, &text)?;
        let mut chain = vec![SignedCharter {
            document: text,
            signatures: Vec::new(),
        }];
        for (from, file, policy) in scenario.later_policies() {
            let mut next = NextDocument::after(&newest)?;
            next.set("issued_at", value(scenario.start.to_string()));
            next.set("effective_from", value(from.to_string()));
            next.set_policy(&without_activity(policy)?)?;
            let document = next.text();
            let charter = Charter::parse(file, &document).map_err(|error| {
                Failure::bad_input(format!(
                    "{file}: a charter cannot use this policy: {}",
                    error.message
                ))
            })?;
            charter.may_follow(&newest)?;
            let sign = |(member, key): &(MemberId, SigningKey)| {
                CharterSignature::new(*member, Role::Governance, key, &document)
            };
            let signatures = self.0.iter().map(sign).collect();
            chain.push(SignedCharter {
                document,
                signatures,
            });
            newest = charter;
        }
        let chain = serde_json::to_string_pretty(&ChainFile::of(&chain))?;
        std::fs::write(path, chain).with_context(|| format!("cannot write {name}"))
    }
}
