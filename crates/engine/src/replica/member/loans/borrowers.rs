//! Reads the borrowers of a batch. One with evidence is read once, however many loans they have.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use interlock_record::{IdType, SubjectTag};
use sha2::{Digest as _, Sha256};

use crate::ledger::{Column, MetaKey, Result, is_divided};
use crate::local::{IdentifierTags, Profile};
use crate::replica::evidence::known::{EvidenceCache, EvidenceReader, History};
use crate::replica::step::heads::Heads;

type TypedTag = (Option<IdType>, SubjectTag);

/// What is the same for all loans of a borrower.
pub(super) struct Borrower {
    pub profile: Profile,
    /// A hash of everything that a plan is made from, except the loan's row and its reports.
    pub inputs: u64,
}

/// The borrowers as they are stored before the batch.
pub(super) struct Borrowers<'a> {
    reader: EvidenceReader<'a>,
    /// See [`hash_context`].
    context: Sha256,
    by_tags: RefCell<BTreeMap<Vec<TypedTag>, Rc<Borrower>>>,
    evidence: EvidenceCache,
}

impl<'a> Borrowers<'a> {
    pub(super) fn new(reader: EvidenceReader<'a>) -> Result<Self> {
        Ok(Self {
            reader,
            context: hash_context(reader)?,
            by_tags: RefCell::default(),
            evidence: EvidenceCache::default(),
        })
    }

    pub(super) fn read(&self, identifiers: &[IdentifierTags]) -> Result<Rc<Borrower>> {
        let key: Vec<_> = identifiers
            .iter()
            .flat_map(|it| it.all.iter().map(|tag| (it.id_type, *tag)))
            .collect();
        if let Some(known) = self.by_tags.borrow().get(&key) {
            return Ok(known.clone());
        }

        let epoch = self.reader.charters.at(self.reader.now).pepper_epoch;
        let profile = Profile::read(self.reader.ledger, identifiers, None, epoch)?;
        let inputs = self.hash_inputs(profile.subjects().into_iter())?;
        let has_evidence = profile.tags.iter().any(|it| it.decision.is_some());
        let borrower = Rc::new(Borrower { profile, inputs });
        if has_evidence {
            self.by_tags.borrow_mut().insert(key, borrower.clone());
        }
        Ok(borrower)
    }

    /// The evidence on these tags.
    pub(super) fn history(
        &self,
        tags: impl IntoIterator<Item = SubjectTag>,
    ) -> Result<History<'a>> {
        self.evidence.history(self.reader, tags)
    }

    /// Hashes the context and the stored evidence on these tags.
    fn hash_inputs(&self, tags: impl Iterator<Item = SubjectTag>) -> Result<u64> {
        let ledger = self.reader.ledger;
        let mut hash = self.context.clone();
        for tag in tags {
            let evidence = ledger.get(Column::Evidence, &tag.0)?.unwrap_or_default();
            hash.update(tag.0);
            if is_divided(&evidence) {
                for (_, part) in ledger.prefix(Column::Evidence, &tag.0)? {
                    hash.update(part);
                }
            } else {
                hash.update(evidence);
            }
        }
        let hash = hash.finalize();
        Ok(u64::from_be_bytes(
            *hash.first_chunk().expect("a hash has 32 bytes"),
        ))
    }
}

/// Starts the hash of a plan's inputs with those that all loans share.
fn hash_context(reader: EvidenceReader<'_>) -> Result<Sha256> {
    let mut hash = Sha256::new();
    // Another release may plan differently.
    hash.update(env!("CARGO_PKG_VERSION"));
    hash.update(reader.charters.newest().id().0);
    hash.update(reader.charters.at(reader.now).id().0);

    // A restored store has a new id, and may lack case numbers that only a full plan brings back.
    let store_id = reader.ledger.get(Column::Meta, MetaKey::StoreId.bytes())?;
    hash.update(store_id.unwrap_or_default());

    // Statements in the void part of a feed are in the evidence, but do not count.
    let (_, voids) = Heads::read(reader.ledger)?;
    for (feed, from) in voids {
        hash.update(format!("{feed} {from};"));
    }
    Ok(hash)
}
