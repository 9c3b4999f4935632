//! Finds flags, applications and loans by the short reference that notices and the console show.

use interlock_engine::ledger::rows::LogRow;
use interlock_engine::ledger::{Column, Ledger as _, LedgerError, number_key, place_of_target};
use interlock_engine::replica::subject_of;
use interlock_record::{Statement, StatementId, statement_id, unhex};
use interlock_wire::v1;

use super::super::activities::entries_with;
use super::super::{CaseworkService, decode_row};
use crate::counter::UnsealedEntry;

/// A record reference is this many bytes from the start of a statement's id.
const REFERENCE_BYTES: usize = 4;

impl CaseworkService {
    /// This member's entries at the counter with this reference.
    pub(super) async fn counted_records(&self, reference: &str) -> Vec<UnsealedEntry> {
        let Some(prefix) = id_prefix(reference) else {
            return Vec::new();
        };
        entries_with(self, prefix).await
    }

    /// The records with this reference that concern this member, after `entries`. Blocks.
    pub(super) fn records_with(
        &self,
        reference: &str,
        entries: Vec<UnsealedEntry>,
    ) -> Result<Vec<v1::FoundRecord>, LedgerError> {
        let mut found = Vec::new();
        let Some(prefix) = id_prefix(reference) else {
            return Ok(found);
        };
        for UnsealedEntry { subject, .. } in entries {
            found.push(v1::FoundRecord {
                subject: subject.0.to_vec(),
                customers: self.references(subject)?,
                case_ref: String::new(),
            });
        }
        for (key, _) in self.store.prefix(Column::Targets, &prefix)? {
            let Some((arrival, index)) = place_of_target(&key) else {
                continue;
            };
            let Some(row) = self.store.get(Column::Log, &number_key(arrival))? else {
                continue;
            };
            let record = decode_row::<LogRow>(&row)?.verified()?;
            found.extend(self.found_record(statement_id(&record.id(), index))?);
        }
        Ok(found)
    }

    /// References are short enough to guess, so they must not lead to other lenders' borrowers.
    fn found_record(&self, id: StatementId) -> Result<Option<v1::FoundRecord>, LedgerError> {
        let Some(subject) = subject_of(&self.store, id)? else {
            return Ok(None);
        };
        let known = self.evidence_with(id)?;
        let customers = self.references(subject)?;
        let flag = known.ids.flags.iter().position(|it| *it == id);
        let concerns_me = known.statements.iter().any(|placed| {
            let is_own = placed.position.member == self.me;
            match &placed.statement {
                Statement::Flag(_) | Statement::Activity(_) => is_own && placed.id == id,
                Statement::Dispute(it) if it.flag == id => {
                    is_own || (flag.is_some() && !customers.is_empty())
                }
                _ => false,
            }
        });
        let case_ref = flag
            .map(|it| self.own_case(&known, it))
            .transpose()?
            .unwrap_or_default();
        Ok(concerns_me.then(|| v1::FoundRecord {
            subject: subject.0.to_vec(),
            customers,
            case_ref,
        }))
    }
}

fn id_prefix(reference: &str) -> Option<Vec<u8>> {
    Some(reference)
        .filter(|it| it.len() == 2 * REFERENCE_BYTES)
        .and_then(|it| unhex(&it.to_ascii_lowercase()))
}
