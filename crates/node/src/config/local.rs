//! The part of the configuration that is this member's own: it changes what this node applies, and nothing anywhere
//! else.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use interlock_engine::local::{BrakeSettings, LocalSettings, Mode, Overlay};
use interlock_record::{Measure, Reason, Span};
use interlock_rules::limits::MAX_POLICY_BYTES;
use serde::Deserialize;

use super::or_none;

/// The default of [`BrakeConfig::customers`].
const BRAKE_CUSTOMERS: u32 = 200;
/// The most customers of a brake's window: they are counted in memory.
const MAX_BRAKE_CUSTOMERS: u32 = 100_000;

/// What is this member's own: it changes what this node applies, and nothing anywhere else.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LocalConfig {
    /// The member's own overlay of the policy.
    pub overlay: Option<PathBuf>,
    /// Whether the node only simulates: it decides and journals, applies nothing, sends no flag.
    pub simulated: bool,
    /// Flags of this member for these reasons are only simulated.
    pub simulated_reasons: Vec<Reason>,
    /// Whether flags of this member need the reference of the notice that the borrower got. Default: true.
    pub require_notice: bool,
    /// See [`Self::four_eyes`].
    strict_four_eyes: Option<bool>,
    /// Another name of `strict_four_eyes`.
    four_eyes: Option<bool>,
    /// The greatest measure for the customers of a group.
    pub groups: BTreeMap<String, Measure>,
}

impl Default for LocalConfig {
    fn default() -> Self {
        Self {
            overlay: None,
            simulated: false,
            simulated_reasons: Vec::new(),
            require_notice: true,
            strict_four_eyes: None,
            four_eyes: None,
            groups: BTreeMap::new(),
        }
    }
}

/// When measures that come to many customers at once wait for a person.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct BrakeConfig {
    /// How many customers may newly come to FREEZE or more within the window; `None`: there is no brake.
    #[serde(deserialize_with = "or_none")]
    pub customers: Option<u32>,
    /// The window.
    pub within: Span,
}

impl Default for BrakeConfig {
    fn default() -> Self {
        Self {
            customers: Some(BRAKE_CUSTOMERS),
            within: Span::from_secs(3_600),
        }
    }
}

impl BrakeConfig {
    /// The brake's settings, or `None` if it is off.
    ///
    /// # Errors
    /// If a value is out of range.
    pub fn settings(self) -> anyhow::Result<Option<BrakeSettings>> {
        let Some(customers) = self.customers else {
            return Ok(None);
        };
        let within = self.within;
        ensure!(
            (1..=MAX_BRAKE_CUSTOMERS).contains(&customers),
            "brake.customers: expected 1 to {MAX_BRAKE_CUSTOMERS}, or \"none\", got {customers}"
        );
        ensure!(
            (Span::from_secs(1)..=Span::from_days(7)).contains(&within),
            "brake.within: expected 1s to 7d, got {within}"
        );
        Ok(Some(BrakeSettings { customers, within }))
    }
}

impl LocalConfig {
    /// Whether a person's write that can impose or lift FREEZE or more waits for a second person.
    /// It does by default, and if either name of the setting is true.
    pub fn four_eyes(&self) -> bool {
        let stated = [self.strict_four_eyes, self.four_eyes];
        stated.contains(&Some(true)) || !stated.contains(&Some(false))
    }

    /// What it comes to, the overlay read.
    ///
    /// # Errors
    /// If a setting is invalid, or the overlay cannot be read.
    pub fn settings(&self) -> anyhow::Result<LocalSettings> {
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
            four_eyes: self.four_eyes(),
            ..LocalSettings::default()
        })
    }
}
