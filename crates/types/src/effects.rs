//! The effect of a write, and the plan of an import, as they are stored.

use std::collections::BTreeMap;

use prost::{Enumeration, Message};

/// The people whose measure a write changes.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct EffectRow {
    /// Their number for each pair of different measures, in ascending order.
    #[prost(message, repeated, tag = "1")]
    pub measures: Vec<MeasureChangeRow>,
    /// Whether the write achieves nothing at all.
    #[prost(bool, tag = "2")]
    pub no_effect: bool,
    /// Whether only a part of the write was counted.
    #[prost(bool, tag = "3")]
    pub is_partial: bool,
    /// Its warnings, as the node has encoded them for the audit log.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub warnings: Vec<Vec<u8>>,
}

impl FromIterator<MeasureChangeRow> for EffectRow {
    fn from_iter<I: IntoIterator<Item = MeasureChangeRow>>(moves: I) -> Self {
        let mut sums = BTreeMap::<_, u64>::new();
        for it in moves
            .into_iter()
            .filter(|it| it.from != it.to && it.subjects > 0)
        {
            let sum = sums.entry((it.from, it.to)).or_default();
            *sum = sum.saturating_add(it.subjects);
        }
        let row = |((from, to), subjects)| MeasureChangeRow { from, to, subjects };
        Self {
            measures: sums.into_iter().map(row).collect(),
            ..Self::default()
        }
    }
}

/// What a file contains. The numbers are those of the API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enumeration)]
#[repr(i32)]
pub enum ImportKind {
    /// Loan reports.
    Loans = 1,
    /// Applications and granted loans.
    Activity = 2,
    /// Customers.
    Customers = 3,
}

/// A file, and the plan that its importer has made for it.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ImportFile {
    /// What it contains.
    #[prost(enumeration = "ImportKind", required, tag = "1")]
    pub kind: i32,
    /// Its name.
    #[prost(string, tag = "2")]
    pub name: String,
    /// A keyed digest of its bytes.
    #[prost(bytes = "vec", tag = "3")]
    pub digest: Vec<u8>,
    /// A keyed digest of the Merkle root of the items that may be sent.
    #[prost(bytes = "vec", tag = "4")]
    pub items_digest: Vec<u8>,
    /// How many items that root covers.
    #[prost(uint64, tag = "5")]
    pub items: u64,
    /// How many of them change something.
    #[prost(uint64, tag = "6")]
    pub changes: u64,
    /// How many rows were refused.
    #[prost(uint64, tag = "7")]
    pub refused: u64,
    /// The planned changes of measures.
    #[prost(message, repeated, tag = "8")]
    pub measures: Vec<MeasureChangeRow>,
    /// The date of a list of loans, µs.
    #[prost(sint64, optional, tag = "9")]
    pub as_of: Option<i64>,
    /// The number of the applied measure for the loans whose rows give none.
    #[prost(int32, optional, tag = "10")]
    pub applied_measure: Option<i32>,
    /// Whether it corrects earlier reports or registrations.
    #[prost(bool, tag = "11")]
    pub correction: bool,
    /// Whether it is a past list of loans.
    #[prost(bool, tag = "12")]
    pub backfill: bool,
    /// Whether the importer could not count the changes of measures.
    #[prost(bool, tag = "13")]
    pub measures_unknown: bool,
    /// The plan's warnings; see [`EffectRow::warnings`].
    #[prost(bytes = "vec", repeated, tag = "14")]
    pub warnings: Vec<Vec<u8>>,
    /// The name of the complete list of loans that it is; empty if it is none.
    #[prost(string, tag = "15")]
    pub list: String,
}

impl ImportFile {
    /// The planned effect.
    pub fn plan(&self) -> EffectRow {
        EffectRow {
            is_partial: self.measures_unknown,
            warnings: self.warnings.clone(),
            ..self.measures.iter().copied().collect()
        }
    }
}

/// How many borrowers go from one measure to another.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct MeasureChangeRow {
    /// The number of the measure before.
    #[prost(int32, tag = "1")]
    pub from: i32,
    /// The number of the measure after.
    #[prost(int32, tag = "2")]
    pub to: i32,
    /// How many.
    #[prost(uint64, tag = "3")]
    pub subjects: u64,
}
