//! The audit log: who did what and why. Each entry is chained to the one before.
//!
//! An entry is stored as its exact bytes with their hash, SHA-256 over a domain and the bytes, and
//! contains the hash of the entry before it. The number and hash of the last entry are stored
//! separately, to detect a truncated log. A person who can write the whole store can write a whole
//! new chain: operators should copy the head elsewhere from time to time.

use interlock_record::{Digest, Measure, SubjectTag, Time, unhex};
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::Actor;
use crate::ledger::rows::{AuditFacts, AuditHeadRow, AuditRow, SealedRow};
use crate::ledger::{Draft, LedgerError, MetaKey, number_key};

const DOMAIN: &[u8] = b"interlock/audit/v1\0";

/// An entry to write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditEntry<'a> {
    /// Who and why.
    pub person: &'a Actor,
    /// What: a stable name.
    pub act: &'a str,
    /// The subject.
    pub subject: Option<SubjectTag>,
    /// More about it.
    pub detail: AuditDetail,
}

/// What an entry says beyond its action.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AuditDetail {
    /// A description for people.
    pub text: String,
    /// The values in it, for programs.
    pub facts: AuditFacts,
}

impl From<String> for AuditDetail {
    fn from(text: String) -> Self {
        Self { text, facts: AuditFacts::default() }
    }
}

impl AuditRow {
    /// The entry's typed values. Up to 0.2.0 they were stored only in its text, which cannot be
    /// migrated without breaking the chain.
    pub fn facts(&self) -> AuditFacts {
        self.facts.clone().unwrap_or_else(|| {
            let words = || self.detail.split([' ', ',']);
            let after = |word| words().skip_while(|it| *it != word).nth(1);
            let time_after = |word| after(word)?.parse().ok().map(Time::micros);
            let measure = words().find_map(|word| word.parse::<Measure>().ok());
            AuditFacts {
                measure: measure.filter(|_| !self.subject.is_empty()).map(|it| it.number().into()),
                until: time_after("until"),
                ended_at: time_after("at").filter(|_| self.act == "REMEDIED"),
                approval: after("request").and_then(|id| id.parse().ok()),
                statement: after("statement").and_then(unhex).unwrap_or_default(),
                ..AuditFacts::default()
            }
        })
    }
}

/// The last entry of a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AuditHead {
    /// Its number; 0: there is none.
    pub number: u64,
    /// Its hash; zeros where there is none.
    pub hash: Digest,
}

impl AuditHead {
    /// The head of an empty log.
    pub const EMPTY: Self = Self { number: 0, hash: Digest([0; 32]) };

    /// The head of a row.
    pub fn of_row(row: Option<&AuditHeadRow>) -> Self {
        row.map_or(Self::EMPTY, |row| Self {
            number: row.number,
            hash: Digest::from_slice(&row.hash).unwrap_or(Self::EMPTY.hash),
        })
    }
}

fn hash_of(entry: &[u8]) -> Digest {
    let mut hash = Sha256::new();
    hash.update(DOMAIN);
    hash.update(entry);
    Digest(hash.finalize().into())
}

/// Appends an entry; returns its number.
///
/// # Errors
/// [`LedgerError`].
pub fn append_audit(
    draft: &mut Draft<'_>,
    now: Time,
    entry: AuditEntry<'_>,
) -> Result<u64, LedgerError> {
    let key = MetaKey::AuditHead.bytes();
    let head = AuditHead::of_row(draft.row::<AuditHeadRow>(key)?.as_ref());
    let AuditEntry { person, act, subject, detail } = entry;
    let context = draft.audit_context.clone();
    let facts = AuditFacts {
        import: person.import.or(detail.facts.import),
        approval: detail.facts.approval.or(context.approval),
        approved_by: context.approved_by,
        effect: detail.facts.effect.or(context.effect),
        ..detail.facts
    };
    let row = AuditRow {
        number: head.number + 1,
        at: now.micros(),
        by: person.by().to_owned(),
        uid: person.uid(),
        act: act.to_owned(),
        subject: subject.map(|tag| tag.0.to_vec()).unwrap_or_default(),
        detail: detail.text,
        facts: Some(facts),
        person: person.person.clone(),
        why: person.why().to_owned(),
        previous: head.hash.0.to_vec(),
    };
    let bytes = row.encode_to_vec();
    let sealed = SealedRow { hash: hash_of(&bytes), entry: bytes };
    let head = AuditHeadRow { number: row.number, hash: sealed.hash.0.to_vec() };
    draft.put(number_key(row.number), &sealed);
    draft.put(key.to_vec(), &head);
    Ok(row.number)
}

/// Why a log is not intact.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AuditBroken {
    /// An entry's bytes do not match its hash.
    #[error("entry {0} is not what was written: its bytes do not have its hash")]
    Changed(u64),
    /// An entry is missing.
    #[error("entry {expected} is missing")]
    Missing {
        /// The number that should be there.
        expected: u64,
    },
    /// An entry does not follow the one before it.
    #[error("entry {0} does not follow the one before it: it names another hash")]
    Unchained(u64),
    /// The log does not end where it should.
    #[error("the log ends at entry {found}, but its head is entry {head}")]
    OtherEnd {
        /// The last entry that is there.
        found: u64,
        /// The last entry that there was.
        head: u64,
    },
    /// The last entry is not the one that the head names.
    #[error("entry {0} is not the one that the log's head names")]
    OtherHead(u64),
}

/// Checks a log entry by entry, from the first, up to the first damaged one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditChain {
    last: AuditHead,
}

impl Default for AuditChain {
    fn default() -> Self {
        Self { last: AuditHead::EMPTY }
    }
}

impl AuditChain {
    /// Checks the next entry, stored under `number` with `hash`.
    ///
    /// # Errors
    /// [`AuditBroken`], naming the first entry that is broken.
    pub fn next(
        &mut self,
        number: u64,
        hash: &[u8],
        entry: &[u8],
    ) -> Result<AuditRow, AuditBroken> {
        let expected = self.last.number + 1;
        if number != expected {
            return Err(AuditBroken::Missing { expected });
        }
        if hash_of(entry).0 != hash {
            return Err(AuditBroken::Changed(number));
        }
        let row = AuditRow::decode(entry).map_err(|_| AuditBroken::Changed(number))?;
        if row.number != number || row.previous != self.last.hash.0 {
            return Err(AuditBroken::Unchained(number));
        }
        self.last = AuditHead { number, hash: hash_of(entry) };
        Ok(row)
    }

    /// Checks that the log ends at its head.
    ///
    /// # Errors
    /// [`AuditBroken`] where the log goes on, or ended elsewhere.
    pub fn finish(&self, head: AuditHead) -> Result<u64, AuditBroken> {
        if self.last.number != head.number {
            return Err(AuditBroken::OtherEnd { found: self.last.number, head: head.number });
        }
        if self.last.hash != head.hash {
            return Err(AuditBroken::OtherHead(head.number));
        }
        Ok(head.number)
    }

    /// The number of the last entry taken.
    pub const fn number(&self) -> u64 {
        self.last.number
    }
}

#[cfg(test)]
mod tests;
