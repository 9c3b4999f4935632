//! The audit log: who did what and why. Each entry is chained to the one before.
//!
//! An entry is stored as its exact bytes with their hash, SHA-256 over a domain and the bytes, and
//! contains the hash of the entry before it. The number and hash of the last entry are stored
//! separately, to detect a truncated log. A person who can write the whole store can write a whole
//! new chain: operators should copy the head elsewhere from time to time.

use interlock_record::{SubjectTag, Time};
use interlock_types::audit::{AuditFacts, AuditHead, AuditHeadRow, AuditRow, hash_of};
use prost::Message as _;

use super::Actor;
use crate::ledger::rows::SealedRow;
use crate::ledger::{Draft, MetaKey, Result, number_key};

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
        Self {
            text,
            facts: AuditFacts::default(),
        }
    }
}

/// Appends an entry; returns its number.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn append_audit(draft: &mut Draft<'_>, now: Time, entry: AuditEntry<'_>) -> Result<u64> {
    let key = MetaKey::AuditHead.bytes();
    let head = AuditHead::of_row(draft.row::<AuditHeadRow>(key)?.as_ref());
    let AuditEntry {
        person,
        act,
        subject,
        detail,
    } = entry;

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
        subject: subject.map_or_default(SubjectTag::to_vec),
        detail: detail.text,
        facts: Some(facts),
        person: person.person.clone(),
        why: person.why().to_owned(),
        previous: head.hash.to_vec(),
    };

    let bytes = row.encode_to_vec();
    let sealed = SealedRow {
        hash: hash_of(&bytes),
        entry: bytes,
    };
    let head = AuditHeadRow {
        number: row.number,
        hash: sealed.hash.to_vec(),
    };
    draft.put(number_key(row.number), &sealed);
    draft.put(key, &head);
    Ok(row.number)
}

#[cfg(test)]
mod tests;
