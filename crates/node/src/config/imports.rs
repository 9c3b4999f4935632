//! The table `[imports]`.

use serde::Deserialize;

/// What the node requires of imported files.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ImportsConfig {
    /// Whether an import is refused if the meaning of its file's columns was guessed.
    pub require_map: bool,
}
