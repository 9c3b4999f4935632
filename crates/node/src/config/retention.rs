//! The table `[retention]`: how long this node keeps its own history.

use anyhow::ensure;
use interlock_engine::local::RetentionSettings;
use interlock_record::Span;
use serde::Deserialize;

/// Casework reads the last 90 days, and for each recall in them the 90 days before it.
const MIN_JOURNAL: Span = Span::from_days(180);
/// A backend may retry a write after an outage of its own.
const MIN_IDEMPOTENCY_KEYS: Span = Span::from_days(1);

/// How long this node keeps its own history; none: permanently.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RetentionConfig {
    /// Journal entries, and whatever else names a borrower whose evidence is erased.
    pub journal: Option<Span>,
    /// Idempotency keys.
    pub idempotency_keys: Option<Span>,
}

impl RetentionConfig {
    pub(super) fn check(self) -> anyhow::Result<()> {
        for (name, keep, min) in [
            ("journal", self.journal, MIN_JOURNAL),
            (
                "idempotency_keys",
                self.idempotency_keys,
                MIN_IDEMPOTENCY_KEYS,
            ),
        ] {
            let keep = keep.unwrap_or(Span::MAX);
            ensure!(
                keep >= min,
                "retention.{name}: expected at least {min}, got {keep}"
            );
        }
        Ok(())
    }

    pub(super) const fn settings(self) -> RetentionSettings {
        RetentionSettings {
            journal: self.journal,
            idempotency_keys: self.idempotency_keys,
        }
    }
}
