//! Records on their way, and how they are verified where they arrive. What an honest node sends was verified
//! when it was signed, and is not verified again at each receiver: that would take most of a trial's time.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{
    ForkProof, PublicKey, SignedRecord, VerifiedFork, VerifiedRecord, peek_header, verify,
};
use interlock_rules::charter::Charters;

/// A record on its way.
#[derive(Debug, Clone)]
pub(super) enum RecordInFlight {
    /// An honest node had it in its ledger: it was checked against this key.
    Checked(Arc<(VerifiedRecord, PublicKey)>),
    /// Nobody has looked at it yet.
    Bytes(Arc<Vec<u8>>),
}

/// Why a record is rejected before the replica sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rejected {
    /// Its feed is not known yet: it is not taken from anybody.
    Unknown,
    /// It is not what its feed's key signed.
    Forged,
}

impl RecordInFlight {
    /// A record out of a node's own ledger, or one that it has just signed.
    pub(super) fn own(bytes: Arc<Vec<u8>>, charters: &Charters) -> Self {
        if let Ok(record) =
            SignedRecord::decode(&bytes).and_then(VerifiedRecord::from_trusted_store)
            && let Some(feed) = charters.feed(record.header().feed)
        {
            return Self::Checked(Arc::new((record, feed.key)));
        }
        Self::Bytes(bytes)
    }

    /// The record, as a node with these charters takes it in.
    pub(super) fn open(&self, charters: &Charters) -> Result<VerifiedRecord, Rejected> {
        match self {
            Self::Checked(checked) => {
                let (record, key) = &**checked;
                let named = charters
                    .feed(record.header().feed)
                    .ok_or(Rejected::Unknown)?;
                if named.key == *key {
                    Ok(record.clone())
                } else {
                    Err(Rejected::Forged)
                }
            }
            Self::Bytes(bytes) => {
                let record = SignedRecord::decode(bytes).map_err(|_| Rejected::Forged)?;
                let header = peek_header(&record).map_err(|_| Rejected::Forged)?;
                let key = charters.feed(header.feed).ok_or(Rejected::Unknown)?.key;
                if mutated(Mutant::ForgedTaken) {
                    return VerifiedRecord::from_trusted_store(record)
                        .map_err(|_| Rejected::Forged);
                }
                verify(record, &charters.consortium(), &key).map_err(|_| Rejected::Forged)
            }
        }
    }
}

/// Proofs of equivocation that were found to hold, by their bytes.
#[derive(Debug, Default)]
pub(super) struct Proven(BTreeMap<Vec<u8>, (PublicKey, VerifiedFork)>);

impl Proven {
    /// As [`open_fork`], which is asked once for each proof.
    pub(super) fn open(
        &mut self,
        charters: &Charters,
        bytes: &[u8],
    ) -> Result<VerifiedFork, Rejected> {
        if let Some((key, fork)) = self.0.get(bytes)
            && charters
                .feed(fork.feed())
                .is_some_and(|feed| feed.key == *key)
        {
            return Ok(fork.clone());
        }
        let fork = open_fork(charters, bytes)?;
        let key = charters.feed(fork.feed()).ok_or(Rejected::Unknown)?.key;
        self.0.insert(bytes.to_vec(), (key, fork.clone()));
        Ok(fork)
    }
}

/// A proof of equivocation, as a node with these charters takes it in.
fn open_fork(charters: &Charters, bytes: &[u8]) -> Result<VerifiedFork, Rejected> {
    let proof = ForkProof::decode(bytes).map_err(|_| Rejected::Forged)?;
    let feed = proof.feed().map_err(|_| Rejected::Forged)?;
    let key = charters.feed(feed).ok_or(Rejected::Unknown)?.key;
    proof
        .verify(&charters.consortium(), &key)
        .map_err(|_| Rejected::Forged)
}
