//! The part of the configuration that is about the log of look-ups.

use std::path::{Path, PathBuf};

use anyhow::ensure;
use interlock_record::Span;
use serde::Deserialize;

/// How look-ups are logged.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LookupsConfig {
    /// The directory of the log. Default: `lookups` beside `data`.
    pub log: PathBuf,
    /// How long look-ups are kept. Default: for good.
    pub keep: Option<Span>,
    /// What each look-up must say. Then none is answered that cannot be logged.
    pub require: Vec<RequiredField>,
}

impl Default for LookupsConfig {
    fn default() -> Self {
        Self {
            log: PathBuf::new(),
            keep: None,
            require: vec![RequiredField::Purpose, RequiredField::Consent],
        }
    }
}

/// A field of a look-up that may be required.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequiredField {
    /// What it is for.
    Purpose,
    /// The reference of the borrower's consent.
    Consent,
}

impl LookupsConfig {
    /// Whether its settings fit together, beside the store's directory.
    ///
    /// # Errors
    /// With the setting that does not.
    pub fn check(&self, data: &Path) -> anyhow::Result<()> {
        ensure!(
            !self.log.starts_with(data),
            "lookups.log: expected a directory outside of data, got {}",
            self.log.display()
        );
        Ok(())
    }
}
