//! The part of the configuration that is this member's own: it changes what this node applies, and nothing anywhere
//! else.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use interlock_engine::local::{BrakeSettings, LocalSettings, Mode, Overlay};
use interlock_record::{Measure, Reason, Span};
use interlock_rules::limits::MAX_POLICY_BYTES;
use serde::Deserialize;

use crate::access::Access;

/// The most customers of a brake's window: they are counted in memory.
const MAX_BRAKE_CUSTOMERS: u32 = 100_000;

/// What is this member's own: it changes what this node applies, and nothing anywhere else.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[expect(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct LocalConfig {
    /// The member's own overlay of the policy.
    pub overlay: Option<PathBuf>,
    /// Whether the node only simulates: it decides and journals, applies nothing, sends no flag.
    pub simulated: bool,
    /// Flags of this member for these reasons are only simulated.
    pub simulated_reasons: Vec<Reason>,
    /// Whether flags of this member need the reference of the notice that the borrower got.
    pub require_notice: bool,
    /// Whether overrides and exemptions wait for approval by a second token.
    pub four_eyes: bool,
    /// Whether every write by a person does, if it can impose or lift FREEZE or more.
    pub strict_four_eyes: bool,
    /// The greatest measure for the customers of a group.
    pub groups: BTreeMap<String, Measure>,
}

/// When measures that come to many customers at once wait for a person.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BrakeConfig {
    /// How many customers may newly come to FREEZE or more within the window.
    pub customers: u32,
    /// The window. Default: 1h.
    pub within: Option<Span>,
}

impl BrakeConfig {
    pub(super) fn settings(&self) -> anyhow::Result<BrakeSettings> {
        let within = self.within.unwrap_or(Span::from_secs(3_600));
        ensure!(
            (1..=MAX_BRAKE_CUSTOMERS).contains(&self.customers),
            "brake.customers: expected 1 to {MAX_BRAKE_CUSTOMERS}, got {}",
            self.customers
        );
        ensure!(
            (Span::from_secs(1)..=Span::from_days(7)).contains(&within),
            "brake.within: expected 1s to 7d, got {within}"
        );
        Ok(BrakeSettings {
            customers: self.customers,
            within,
        })
    }
}

impl LocalConfig {
    /// Checks that the node can tell people from backends, if `strict_four_eyes` requires that.
    pub(crate) fn check_tokens(&self, access: &Access) -> anyhow::Result<()> {
        if !self.strict_four_eyes {
            return Ok(());
        }
        let tokens = access
            .tokens()
            .context("local.strict_four_eyes: expected api.tokens as well")?
            .list();
        let unmarked = tokens
            .into_iter()
            .filter(|it| !it.backend && it.person.is_empty());
        let names: Vec<_> = unmarked.map(|it| it.name).collect();
        ensure!(
            names.is_empty(),
            "local.strict_four_eyes: these tokens are marked neither as a backend's nor as a person's: {}. Start the node without the setting, and run `interlock token mark` for each",
            names.join(", ")
        );
        Ok(())
    }

    /// What it comes to, the overlay read.
    pub(super) fn settings(&self) -> anyhow::Result<LocalSettings> {
        let overlay = match &self.overlay {
            None => None,
            Some(path) => {
                let name = path.display().to_string();
                let text = interlock_files::read_to_string_within(path, MAX_POLICY_BYTES as u64)
                    .with_context(|| format!("cannot read the overlay {name}"))?;
                Some(Overlay::parse(&name, &text)?)
            }
        };
        Ok(LocalSettings {
            overlay,
            mode: if self.simulated {
                Mode::Simulated
            } else {
                Mode::Real
            },
            simulated_reasons: self.simulated_reasons.iter().copied().collect(),
            groups: self.groups.clone(),
            four_eyes: self.four_eyes || self.strict_four_eyes,
            strict_four_eyes: self.strict_four_eyes,
            ..LocalSettings::default()
        })
    }
}
