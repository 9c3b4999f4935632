//! The version of a ledger's format: [`BASE_FORMAT`] plus one bit for each thing that it may contain.
//! A program refuses a ledger whose version is above its [`NEWEST_FORMAT`].

use super::{Column, Draft, Ledger, MetaKey, Result};

/// The version of a ledger in which no replica has taken a step.
pub const BASE_FORMAT: u32 = 2;
/// The version of a ledger with every [`Feature`].
pub const NEWEST_FORMAT: u32 = BASE_FORMAT
    + ROW_FORMS
    + Feature::Activities as u32
    + Feature::Loans as u32
    + Feature::Replicated as u32
    + Feature::Counter as u32;

/// The bits that every step sets, because any step may write such rows: unfinished recalls (1), divided
/// evidence (2), divided decisions (4), customers (8), a trimmed journal (128), compact rows (256),
/// batched rows (1024) and packed loans (2048).
///
/// This program reads all rows whatever these bits say. A node of 0.6.0 in the same cluster finds case
/// numbers in the log only if 1024 is set.
const ROW_FORMS: u32 = 1 | 2 | 4 | 8 | 128 | 256 | 1024 | 2048;

// Every version up to the newest is opened, so an unused bit below it could never be given to a feature.
const _: () = assert!((NEWEST_FORMAT - BASE_FORMAT + 1).is_power_of_two());

/// A fact about a ledger that its version records. Its number is added to the version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u32)]
pub enum Feature {
    /// There are applications and loans, which have to be destroyed in time.
    Activities = 16,
    /// There are loan rows, which must be sealed in backups and must expire.
    Loans = 32,
    /// The ledger is one of several copies, and must not be written to on its own. Its owner sets this.
    Replicated = 64,
    /// This member uses a counter, and must not publish its activity.
    Counter = 512,
}

impl Feature {
    /// Whether a ledger of this version has it.
    pub const fn is_in(self, format: u32) -> bool {
        format.saturating_sub(BASE_FORMAT) & self as u32 != 0
    }

    /// Whether this ledger has it.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn is_used_by(self, ledger: &dyn Ledger) -> Result<bool> {
        Ok(self.is_in(format_of(ledger)?))
    }

    /// The version of such a ledger once it no longer has the feature.
    pub const fn without(self, format: u32) -> u32 {
        if self.is_in(format) {
            format - self as u32
        } else {
            format
        }
    }
}

/// The version for a backup of a ledger of this version.
pub const fn format_of_backup(format: u32) -> u32 {
    Feature::Replicated.without(format)
}

fn format_of(ledger: &dyn Ledger) -> Result<u32> {
    let bytes = ledger.get(Column::Meta, MetaKey::Format.bytes())?;
    let format = bytes
        .and_then(|bytes| bytes.try_into().ok())
        .map(u32::from_be_bytes);
    Ok(format.unwrap_or(BASE_FORMAT))
}

impl Draft<'_> {
    /// Notes that the ledger has a feature from this step on.
    pub(crate) fn add_feature(&mut self, feature: Feature) -> Result<()> {
        self.add_format_bits(feature as u32)
    }

    /// Notes that the ledger may have rows in every form that a step writes.
    pub(crate) fn add_row_forms(&mut self) -> Result<()> {
        self.add_format_bits(ROW_FORMS)
    }

    fn add_format_bits(&mut self, bits: u32) -> Result<()> {
        let stored = format_of(self)?;
        let format = BASE_FORMAT + (stored.saturating_sub(BASE_FORMAT) | bits);
        if format != stored {
            let key = MetaKey::Format.bytes().to_vec();
            self.put_bytes(Column::Meta, key, format.to_be_bytes().to_vec());
        }
        Ok(())
    }
}
