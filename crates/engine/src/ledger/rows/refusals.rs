//! The loans whose last report was refused, so that the node can warn of them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use interlock_record::Time;
use prost::Message;
use sha2::{Digest as _, Sha256};

use crate::ledger::{Column, Draft, Ledger, Result, row};

/// The most loans that are remembered. Every batch of reports reads the row.
pub const MAX_REFUSED_LOANS: usize = 1_000;

/// Refused loan reports.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RefusalsRow {
    /// By the [hash](RefusalKey::hash) of the loan's number.
    #[prost(btree_map = "fixed64, message", tag = "1")]
    loans: BTreeMap<u64, Refusal>,
    /// The refused rows of the last import that are not in `loans`.
    #[prost(message, optional, tag = "2")]
    other_rows: Option<Refusal>,
}

#[derive(Clone, Copy, PartialEq, Eq, Message)]
struct Refusal {
    #[prost(uint64, tag = "1")]
    count: u64,
    /// The first of the consecutive refusals, µs.
    #[prost(sint64, tag = "2")]
    since: i64,
    #[prost(sint64, tag = "3")]
    expires_at: i64,
    /// The date of the last refused report, µs; 0 if unknown.
    #[prost(sint64, tag = "4")]
    as_of: i64,
}

/// The refusals of one call or one import.
#[derive(Debug, Clone)]
pub struct RefusedReports {
    /// The [hash](RefusalKey::hash) of each loan's number, with the date of its report.
    pub loans: Vec<(u64, Time)>,
    /// The hashes of loans whose rows an import does not send, because the node has them already.
    pub unchanged: Vec<u64>,
    /// For an import, the number of all its refused rows. It replaces that of the previous import.
    pub rows: Option<u64>,
    /// When they stop counting, unless they are repeated.
    pub expires_at: Time,
}

/// A secret that is not in the store. A refused loan number may be a misplaced identifier, which a plain
/// hash would reveal.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct RefusalKey(pub [u8; 32]);

impl fmt::Debug for RefusalKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RefusalKey")
    }
}

impl RefusalKey {
    /// The hash of a loan's number. It ignores surrounding spaces, which the corrected report will lack.
    pub fn hash(&self, number: &str) -> u64 {
        let digest = Sha256::new_with_prefix(self.0).chain_update(number.trim());
        let digest: [u8; 32] = digest.finalize().into();
        u64::from_be_bytes(std::array::from_fn(|index| digest[index]))
    }
}

impl RefusalsRow {
    pub(crate) const KEY: &[u8] = b"refused-loans";

    /// The stored row, without the refusals that have expired.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn read(ledger: &dyn Ledger, now: Time) -> Result<Self> {
        let mut refusals: Self = row(ledger, Self::KEY)?.unwrap_or_default();
        refusals.expire(now);
        Ok(refusals)
    }

    /// The number of refused loans and rows.
    pub fn count(&self) -> u64 {
        self.all()
            .fold(0, |total, it| total.saturating_add(it.count))
    }

    /// When the first of them was refused.
    pub fn since(&self) -> Option<Time> {
        self.all()
            .map(|it| it.since)
            .min()
            .and_then(Time::from_micros)
    }

    /// Stores new refusals.
    pub(crate) fn add(refused: &RefusedReports, now: Time, draft: &mut Draft<'_>) -> Result<()> {
        let renewed = |count, as_of: Time, earlier: Option<&Refusal>| Refusal {
            count,
            as_of: as_of.micros(),
            since: earlier.map_or(now.micros(), |it| it.since),
            expires_at: refused.expires_at.micros(),
        };

        let mut refusals = Self::read(draft, now)?;
        for hash in &refused.unchanged {
            refusals.remove(*hash);
        }

        let mut added = BTreeSet::new();
        for (hash, as_of) in &refused.loans {
            let earlier = refusals.loans.get(hash);
            if earlier.is_some() || refusals.loans.len() < MAX_REFUSED_LOANS {
                refusals.loans.insert(*hash, renewed(1, *as_of, earlier));
                added.insert(hash);
            }
        }
        if let Some(rows) = refused.rows {
            let others = rows.saturating_sub(added.len() as u64);
            let earlier = refusals.other_rows.as_ref();
            refusals.other_rows = (others > 0).then(|| renewed(others, now, earlier));
        }

        refusals.store(draft);
        Ok(())
    }

    /// Forgets the loan with this hash, and returns whether it was there.
    pub(crate) fn remove(&mut self, hash: u64) -> bool {
        self.loans.remove(&hash).is_some()
    }

    /// Whether a report of the loan with this hash was refused, and is dated after `as_of`.
    pub(crate) fn has_later(&self, hash: u64, as_of: i64) -> bool {
        self.loans.get(&hash).is_some_and(|it| it.as_of > as_of)
    }

    fn all(&self) -> impl Iterator<Item = &Refusal> {
        self.loans.values().chain(&self.other_rows)
    }

    pub(crate) fn expire(&mut self, now: Time) {
        self.loans.retain(|_, it| it.expires_at > now.micros());
        self.other_rows.take_if(|it| it.expires_at <= now.micros());
    }

    pub(crate) fn store(&self, draft: &mut Draft<'_>) {
        if self.count() == 0 {
            draft.remove(Column::Meta, Self::KEY);
        } else {
            draft.put(Self::KEY, self);
        }
    }
}
