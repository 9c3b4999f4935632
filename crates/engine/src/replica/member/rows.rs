//! Reads and writes this member's audit log, customers and local state during a step.

use interlock_record::{Measure, SubjectTag};
use interlock_types::audit::{AuditHead, AuditRow};
use prost::Message as _;

use crate::ledger::rows::{CustomerRow, DecisionRow, LocalRow, SealedRow, measure};
use crate::ledger::{Column, MetaKey, Result, customer_key, number_key};
use crate::local::{Actor, AuditDetail, AuditEntry, append_audit};
use crate::replica::step::work::Work;

impl Work<'_> {
    /// Appends an entry to the audit log, and returns its number.
    pub(super) fn append_audit(
        &mut self,
        person: &Actor,
        act: &str,
        subject: Option<SubjectTag>,
        detail: AuditDetail,
    ) -> Result<u64> {
        let entry = AuditEntry {
            person,
            act,
            subject,
            detail,
        };
        append_audit(&mut self.draft, self.now, entry)
    }

    /// The number that the next entry of the audit log gets.
    pub(super) fn next_audit(&self) -> Result<u64> {
        let head = self.draft.row(MetaKey::AuditHead.bytes())?;
        Ok(AuditHead::of_row(head.as_ref()).number + 1)
    }

    pub(super) fn read_audit(&self, number: u64) -> Result<Option<AuditRow>> {
        let sealed = self.draft.row::<SealedRow>(&number_key(number))?;
        Ok(sealed.and_then(|sealed| AuditRow::decode(sealed.entry.as_slice()).ok()))
    }

    /// The author of an audit entry. The id of a request or an import is the number of its entry.
    pub(super) fn author_of(&self, number: u64) -> Result<Actor> {
        Ok(Actor::of_entry(
            self.read_audit(number)?.unwrap_or_default(),
        ))
    }

    pub(super) fn customer(&self, reference: &str) -> Result<Option<CustomerRow>> {
        self.draft.row(&customer_key(reference))
    }

    /// A tag's local state, which is empty if it has no row.
    pub(super) fn local(&self, tag: SubjectTag) -> Result<LocalRow> {
        Ok(self.draft.row(&tag.0)?.unwrap_or_default())
    }

    /// Stores a tag's local state, or removes its row if the state is empty.
    pub(super) fn store_local(&mut self, tag: SubjectTag, local: &LocalRow) {
        if *local == LocalRow::default() {
            self.draft.remove(Column::Local, tag.0);
        } else {
            self.draft.put(tag.0, local);
        }
    }

    /// The measure that is applied to a tag.
    pub(super) fn applied_to(&self, tag: SubjectTag) -> Result<Measure> {
        let row = self.draft.row::<DecisionRow>(&tag.0)?;
        Ok(row.map_or(Measure::None, |row| measure(row.applied)))
    }
}
