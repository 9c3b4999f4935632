//! Finds flags, applications and loans by the short reference that notices and the console show.

use interlock_engine::ledger::rows::LogRow;
use interlock_engine::ledger::{Column, Ledger as _, Result, number_key, place_of_target, row};
use interlock_engine::replica::subject_of;
use interlock_node::counter::UnsealedEntry;
use interlock_record::{Statement, StatementId, SubjectTag, hex, statement_id, unhex};
use interlock_wire::{Violations, v1};
use tonic::Status;

use crate::activities::entries_with;
use crate::borrower::Borrower;
use crate::{CaseworkService, read_store};

/// A record reference is this many bytes from the start of a statement's id.
pub(super) const REFERENCE_BYTES: usize = 4;
/// A reference of this many digits is too long to match by a guess or a typing error.
const UNGUESSABLE_DIGITS: usize = 12;
const ID_DIGITS: usize = 64;

impl CaseworkService {
    /// The ids that begin with a request's reference.
    pub(super) async fn full_ids(
        &self,
        mut request: v1::FindRecordsRequest,
    ) -> Result<v1::FindRecordsResponse, Status> {
        let mut violations = Violations::default();
        let borrower = self
            .resolve_optional(request.borrower.as_mut(), &mut violations)
            .await?;
        let digits = request.reference.to_ascii_lowercase();
        let is_hex = digits.len() <= ID_DIGITS && digits.bytes().all(|it| it.is_ascii_hexdigit());
        let prefix = if is_hex {
            digits.get(..2 * REFERENCE_BYTES).and_then(unhex)
        } else {
            None
        };
        let prefix = prefix.ok_or("expected 8 to 64 hexadecimal digits");
        let prefix = violations.check("reference", prefix);
        let prefix = violations.finish(prefix)?;

        let at_counter = entries_with(self, prefix.clone()).await;
        let reference = digits.clone();
        let mut ids = read_store(self, move |this| {
            let borrower = borrower.map(|it| this.expand(it)).transpose()?;
            let tags: Vec<_> = borrower.iter().flat_map(Borrower::tags).collect();
            this.statements_with(&prefix, &reference, &tags)
        })
        .await?;

        match at_counter {
            Ok(entries) => ids.extend(
                entries
                    .into_iter()
                    .map(|it| it.id)
                    .filter(|id| hex(id).starts_with(&digits)),
            ),
            // An outage of the counter must not keep staff from disputing a flag.
            Err(_) if !ids.is_empty() => {}
            Err(outage) => return Err(outage),
        }
        Ok(v1::FindRecordsResponse { ids })
    }

    /// The statements that `digits` may stand for. `named` has the tags of the request's borrower. Blocks.
    fn statements_with(
        &self,
        prefix: &[u8],
        digits: &str,
        named: &[SubjectTag],
    ) -> Result<Vec<Vec<u8>>> {
        let mut found = Vec::new();
        for id in self.statement_ids(prefix)? {
            if !hex(&id.0).starts_with(digits) {
                continue;
            }

            let is_about_named = subject_of(&self.store, id)?.is_some_and(|it| named.contains(&it));
            let is_certain = digits.len() >= UNGUESSABLE_DIGITS || is_about_named;
            if is_certain || self.found_record(id)?.is_some() {
                found.push(id.to_vec());
            }
        }
        Ok(found)
    }

    /// This member's entries at the counter with this reference. Empty while it is unavailable.
    pub(super) async fn counted_records(&self, reference: &str) -> Vec<UnsealedEntry> {
        let Some(prefix) = id_prefix(reference) else {
            return Vec::new();
        };
        let entries = entries_with(self, prefix).await.unwrap_or_default();
        entries.iter().filter_map(|it| self.unseal(it)).collect()
    }

    /// The records with this reference that concern this member, after `entries`. Blocks.
    pub(super) fn records_with(
        &self,
        reference: &str,
        entries: Vec<UnsealedEntry>,
    ) -> Result<Vec<v1::FoundRecord>> {
        let mut found = Vec::new();
        let Some(prefix) = id_prefix(reference) else {
            return Ok(found);
        };
        for UnsealedEntry { subject, .. } in entries {
            found.push(v1::FoundRecord {
                subject: subject.to_vec(),
                customers: self.references(subject)?,
                case_ref: String::new(),
            });
        }
        for id in self.statement_ids(&prefix)? {
            found.extend(self.found_record(id)?);
        }
        Ok(found)
    }

    /// The ids of all members' statements that begin with `prefix`. Blocks.
    fn statement_ids(&self, prefix: &[u8]) -> Result<Vec<StatementId>> {
        let mut ids = Vec::new();
        for (key, _) in self.store.prefix(Column::Targets, prefix)? {
            let Some((arrival, index)) = place_of_target(&key) else {
                continue;
            };
            let Some(logged) = row::<LogRow>(&self.store, &number_key(arrival))? else {
                continue;
            };
            let record = logged.verified()?;
            ids.push(statement_id(&record.id(), index));
        }
        Ok(ids)
    }

    /// References are short enough to guess, so they must not lead to other lenders' borrowers.
    fn found_record(&self, id: StatementId) -> Result<Option<v1::FoundRecord>> {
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
            subject: subject.to_vec(),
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
