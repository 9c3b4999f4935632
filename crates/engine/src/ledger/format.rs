//! The version of a ledger's format. It says what a program must know to read all of the rows, and no
//! more: so an older program opens a ledger again as soon as it can, and refuses it as long as it cannot.

use super::rows::Encoding;
use super::{Column, Draft, Ledger, LedgerError, MetaKey};

/// The version of a ledger without any [`Feature`].
pub const BASE_FORMAT: u32 = 2;
/// The version of a ledger with every [`Feature`].
pub const NEWEST_FORMAT: u32 = BASE_FORMAT
    + Feature::UnfinishedRecall as u32
    + Feature::DividedEvidence as u32
    + Feature::DividedDecisions as u32
    + Feature::Customers as u32
    + Feature::Activities as u32
    + Feature::Loans as u32
    + Feature::Replicated as u32
    + Feature::TrimmedJournal as u32
    + Feature::CompactRows as u32
    + Feature::Counter as u32
    + Feature::BatchedRows as u32
    + Feature::PackedLoans as u32;

// Every version up to the newest is opened, so an unused bit below it could never be given to a feature.
const _: () = assert!((NEWEST_FORMAT - BASE_FORMAT + 1).is_power_of_two());

/// What some ledgers have, and programs before it cannot read. Its number is added to the version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u32)]
pub enum Feature {
    /// A recall is being carried out over several steps.
    UnfinishedRecall = 1,
    /// The statements on some subject are in several rows. A backup does not have these rows.
    DividedEvidence = 2,
    /// The decisions on some subjects are in several rows.
    DividedDecisions = 4,
    /// This member has named its customers.
    Customers = 8,
    /// There are applications and loans, which have to be destroyed in time.
    Activities = 16,
    /// There are loan rows, which must be sealed in backups and must expire.
    Loans = 32,
    /// The ledger is one of several copies, and must not be written to on its own. Its owner sets this.
    Replicated = 64,
    /// Retention has removed the first entries of the journal.
    TrimmedJournal = 128,
    /// Rows may be in [`Encoding::Compact`]. The member opts in to this.
    CompactRows = 256,
    /// This member uses a counter. An older program would publish its customers.
    Counter = 512,
    /// Rows may be in [`Encoding::Batched`]. The member opts in to this.
    BatchedRows = 1024,
    /// Loan rows may have [`RepeatedStates`](super::rows::RepeatedStates). The member opts in to this, and can opt out again.
    PackedLoans = 2048,
}

impl Feature {
    /// Whether a ledger of this version has it.
    pub const fn is_in(self, format: u32) -> bool {
        format.saturating_sub(BASE_FORMAT) & self as u32 != 0
    }

    /// Whether this ledger has it.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn is_used_by(self, ledger: &dyn Ledger) -> Result<bool, LedgerError> {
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
    Feature::Replicated.without(Feature::DividedEvidence.without(format))
}

fn format_of(ledger: &dyn Ledger) -> Result<u32, LedgerError> {
    let bytes = ledger.get(Column::Meta, MetaKey::Format.bytes())?;
    let format = bytes
        .and_then(|bytes| bytes.try_into().ok())
        .map(u32::from_be_bytes);
    Ok(format.unwrap_or(BASE_FORMAT))
}

impl Draft<'_> {
    /// Notes that the ledger has a feature from this step on.
    pub(crate) fn add_feature(&mut self, feature: Feature) -> Result<(), LedgerError> {
        let format = format_of(self)?;
        if !feature.is_in(format) {
            self.put_format(format + feature as u32);
        }
        Ok(())
    }

    /// Sets how the rest of this step's rows are written.
    pub(crate) fn set_encoding(&mut self, encoding: Encoding) -> Result<(), LedgerError> {
        self.encoding = encoding;
        match encoding {
            Encoding::Plain => Ok(()),
            Encoding::Compact => self.add_feature(Feature::CompactRows),
            Encoding::Batched => {
                self.add_feature(Feature::CompactRows)?;
                self.add_feature(Feature::BatchedRows)
            }
        }
    }

    /// Whether the items of a batch may share rows.
    pub(crate) fn is_batched(&self) -> bool {
        self.encoding == Encoding::Batched
    }

    /// Notes that the ledger no longer has a feature.
    pub(crate) fn remove_feature(&mut self, feature: Feature) -> Result<(), LedgerError> {
        let format = format_of(self)?;
        if feature.is_in(format) {
            self.put_format(format - feature as u32);
        }
        Ok(())
    }

    fn put_format(&mut self, format: u32) {
        let key = MetaKey::Format.bytes().to_vec();
        self.put_bytes(Column::Meta, key, format.to_be_bytes().to_vec());
    }
}
