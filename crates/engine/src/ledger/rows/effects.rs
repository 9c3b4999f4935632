//! What a write does to people, as approvals and the audit log keep it.

use std::collections::BTreeSet;

use interlock_record::{Measure, Time};
use interlock_types::effects::EffectRow;
use prost::Message;

use crate::ledger::{Column, Ledger, Result, decode_all, end_of_prefix, pages};
use crate::local::LEAST_GUARDED;

/// How many links are read at once. Each has the tags of one batch.
const LINKS_PER_PAGE: usize = 256;

/// The part of an effect that an approval limits.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct EffectLimit {
    /// For FREEZE and each more severe measure: how many people reach it, and how many fall below it.
    /// Counted in this way, a rise in two batches equals the same rise in one.
    #[prost(uint64, repeated, tag = "1")]
    crossings: Vec<u64>,
    /// Whether the approver knew that more people may be affected.
    #[prost(bool, tag = "2")]
    pub(crate) is_partial: bool,
}

impl EffectLimit {
    /// The smallest limit that covers an effect.
    pub fn of(effect: &EffectRow) -> Self {
        let mut crossings = Vec::new();
        for measure in Measure::ALL.iter().filter(|it| **it >= LEAST_GUARDED) {
            let level = i32::from(measure.number());
            crossings.extend([(false, true), (true, false)].map(|direction| {
                let moves = effect.measures.iter();
                let crossing = moves.filter(|it| (it.from >= level, it.to >= level) == direction);
                crossing.map(|it| it.subjects).fold(0, u64::saturating_add)
            }));
        }
        Self {
            crossings,
            is_partial: effect.is_partial,
        }
    }

    /// Whether an effect stays within the limit.
    pub fn covers(&self, effect: &EffectRow) -> bool {
        Self::of(effect)
            .crossings
            .iter()
            .zip(&self.crossings)
            .all(|(count, limit)| count <= limit)
    }

    /// Raises the limit so that it covers everything that `other` covers.
    pub(crate) fn include(&mut self, other: &Self) {
        for (limit, other) in self.crossings.iter_mut().zip(&other.crossings) {
            *limit = (*limit).max(*other);
        }
    }
}

/// Whom an import's batch or a request for approval has affected. Unlike an audit entry, it expires.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct AuditLinkRow {
    /// The id of the import or request.
    #[prost(uint64, tag = "1")]
    pub id: u64,
    /// The first 8 bytes of each tag. A recall has its statement's id instead, which is in the
    /// evidence of everyone whom it reaches.
    #[prost(fixed64, repeated, tag = "2")]
    pub prefixes: Vec<u64>,
}

impl AuditLinkRow {
    pub(crate) const PREFIX: &'static [u8] = b"audit-link/";

    /// The row that expires first sorts first.
    pub(crate) fn key(expires_at: Time, id: u64) -> Vec<u8> {
        [
            Self::PREFIX,
            &expires_at.micros().to_be_bytes(),
            &id.to_be_bytes(),
        ]
        .concat()
    }

    pub(crate) fn prefix(name: [u8; 32]) -> u64 {
        u64::from_be_bytes(*name.first_chunk().expect("it has 32 bytes"))
    }

    /// The ids of the imports and requests that are linked to any of these tags or statement ids.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn find(
        ledger: &dyn Ledger,
        names: impl Iterator<Item = [u8; 32]>,
    ) -> Result<BTreeSet<u64>> {
        let wanted: Vec<_> = names.map(Self::prefix).collect();
        let end = end_of_prefix(Self::PREFIX);
        let mut ids = BTreeSet::new();
        for page in pages(
            ledger,
            Column::Meta,
            Self::PREFIX.to_vec(),
            end,
            LINKS_PER_PAGE,
        ) {
            for row in decode_all::<Self>(&page?)? {
                if wanted.iter().any(|it| row.prefixes.contains(it)) {
                    ids.insert(row.id);
                }
            }
        }
        Ok(ids)
    }
}
