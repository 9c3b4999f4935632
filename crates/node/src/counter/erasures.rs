//! Tells the replica of the erasures that it lacks. Some stored erasures have left only an audit entry, and
//! those after the node's backup only a tombstone. Both have the entry's id, which cannot be traced back to
//! its loan, so loans are looked up whenever their number and borrower are at hand.

use std::sync::atomic::Ordering::Relaxed;

use interlock_engine::ledger::rows::{
    CopyChanges, CopyKey, CounterWrite, ErasedLoan, LoanRow, SealedRow,
};
use interlock_engine::ledger::{Column, LOANS, Ledger, Result, number_key, row};
use interlock_engine::replica::Input;
use interlock_record::{ActivityKind, MemberId, StatementId, SubjectTag, unhex};
use interlock_rules::limits::activity_kept;
use interlock_types::audit::AuditRow;
use interlock_wire::counter::Tombstone;
use interlock_wire::counter::update::Action;
use interlock_wire::v1;
use prost::Message as _;
use tonic::Status;

use super::buffer::CopyWriter;
use super::copies::CopyDraft;
use super::keys::{CounterKey, tags};
use super::plan::encoded;

const AUDIT_ENTRIES_PER_PAGE: u64 = 16_384;

/// A loan's number, and its borrower's tags.
pub type NamedLoan = (String, Vec<SubjectTag>);

/// When an entry was last erased.
///
/// # Errors
/// If the store cannot be read.
pub fn erased_at(ledger: &dyn Ledger, id: &[u8]) -> Result<Option<i64>> {
    CopyDraft::new(ledger).get(&CopyKey::Erasure.of(id))
}

impl CopyWriter<'_> {
    /// Bars those of these loans that were erased. It does not call the counter.
    ///
    /// # Errors
    /// If the store cannot be read, or the writer has ended.
    pub async fn bar_erased_loans(self, loans: Vec<NamedLoan>) -> Result<(), Status> {
        self.search_audit_log().await?;
        let finder = self.erasure_finder();
        self.change_erasures(move |draft| {
            let loans = finder.ever_deleted(loans, draft.ledger)?;
            loans
                .into_iter()
                .try_for_each(|it| finder.note(&it.0, it.1.into_iter(), draft))
        })
        .await
    }

    /// Erases the loans that were shared again after an erasure that left only an audit entry.
    ///
    /// # Errors
    /// If the counter is unavailable, or the store cannot be read or written.
    pub async fn erase_returned_loans(self) -> Result<(), Status> {
        const PENDING: &[u8] = CopyKey::ErasuresPending.prefix();
        self.search_audit_log().await?;
        if self
            .change_erasures(|draft| draft.get::<bool>(PENDING))
            .await?
            .is_none()
        {
            return Ok(());
        }

        let mut next = Some(Vec::new());
        while let Some(after) = next {
            let page = self.change_erasures(move |it| it.page(CopyKey::Erasure.prefix(), &after));
            let mut ids = page.await?;
            let mut loans = Vec::new();
            for entry in Box::pin(self.counter.get(self.node, &ids)).await? {
                if entry.kind() == v1::ActivityKind::Granted {
                    let opened = self.counter.key.open(self.node.me, &entry);
                    loans.extend(opened.map(|it| (it.case_ref, vec![it.subject])));
                }
            }
            self.bar_erased_loans(loans).await?;
            next = ids.pop();
        }

        // A reported loan may have returned under another document or pepper.
        let mut next = Some(Vec::new());
        while let Some(after) = next {
            let finder = self.erasure_finder();
            next = self
                .change_erasures(move |draft| finder.note_page(&after, draft))
                .await?;
        }

        self.change_erasures(|draft| {
            draft.remove(PENDING.to_vec());
            Ok(())
        })
        .await
    }

    /// Finds the erasures that only the audit log has. The replica indexes new erasures itself.
    async fn search_audit_log(self) -> Result<(), Status> {
        if !self.counter.has_searched_audit_log.load(Relaxed) {
            while self.change_erasures(search_audit_page).await? {}
            self.counter.has_searched_audit_log.store(true, Relaxed);
        }
        Ok(())
    }

    pub(super) fn erasure_finder(self) -> ErasureFinder {
        let oldest = self
            .node
            .clock
            .now()
            .minus(activity_kept(ActivityKind::Granted))
            .micros();
        ErasureFinder {
            key: self.counter.key.clone(),
            member: self.node.me,
            oldest,
        }
    }

    /// These changes can be repeated, so unlike [`Self::update`] it takes no lock and stores no copies.
    async fn change_erasures<T: Send + 'static>(
        self,
        change: impl FnOnce(&mut CopyDraft<'_>) -> Result<T> + Send + 'static,
    ) -> Result<T, Status> {
        let (result, changes) = self
            .node
            .read(move |store| {
                let mut draft = CopyDraft::new(store);
                Ok((change(&mut draft)?, draft.changes))
            })
            .await?;
        if changes != CopyChanges::default() {
            self.writer.commit(Input::CounterCopies(changes)).await?;
        }
        Ok(result)
    }
}

/// Finds the erasures of loans by the ids that their entries would have.
pub(super) struct ErasureFinder {
    key: CounterKey,
    member: MemberId,
    /// The replica may have forgotten the correction that followed an earlier erasure.
    oldest: i64,
}

impl ErasureFinder {
    /// Those of these loans that have an erasure or a tombstone. Few do, so all are looked up in one read.
    fn ever_deleted(&self, loans: Vec<NamedLoan>, ledger: &dyn Ledger) -> Result<Vec<NamedLoan>> {
        let mut keys = Vec::new();
        let mut places = Vec::new();
        for (number, tags) in &loans {
            let first = keys.len();
            for id in self.key.loan_ids(self.member, number, tags) {
                keys.extend([CopyKey::Erasure.of(&id), CopyKey::Tombstone.of(&id)]);
            }
            places.push(first..keys.len());
        }

        let keys: Vec<_> = keys.iter().map(Vec::as_slice).collect();
        let rows = ledger.get_many(Column::Retention, &keys)?;
        let found = loans
            .into_iter()
            .zip(places)
            .filter(|(_, at)| rows[at.clone()].iter().any(Option::is_some));
        Ok(found.map(|(loan, _)| loan).collect())
    }

    /// Adds a loan's erasures to the draft, unless the replica knows them.
    pub(super) fn note(
        &self,
        number: &str,
        tags: impl Iterator<Item = SubjectTag>,
        draft: &mut CopyDraft<'_>,
    ) -> Result<()> {
        let tags: Vec<_> = tags.collect();
        let ids = self.key.loan_ids(self.member, number, &tags);

        for (tag, id) in tags.into_iter().zip(&ids) {
            let audited = erased_at(draft.ledger, id)?.filter(|at| *at > self.oldest);
            let barred = match draft.tombstone(id)? {
                Some(tombstone) if tombstone.bars_loan => barred_since(&ids, draft)?,
                _ => None,
            };
            let Some(at) = audited.max(barred) else {
                continue;
            };

            let known = ErasedLoan::known_until(draft.ledger, number, tag)?;
            if known < Some(at) {
                let erase = |id: &Vec<u8>| encoded(id.clone(), Action::Erase(false));
                let updates = if known < audited {
                    ids.iter().map(erase).collect()
                } else {
                    Vec::new()
                };
                let number = number.to_owned();
                draft.changes.erased_loans.push(ErasedLoan {
                    number,
                    tag,
                    at,
                    updates,
                });
            }
        }
        Ok(())
    }

    /// Does so for a page of the stored loans. Returns its last key, if it has one.
    fn note_page(&self, after: &[u8], draft: &mut CopyDraft<'_>) -> Result<Option<Vec<u8>>> {
        let mut names = draft.page(LOANS, after)?;
        for name in &names {
            if let Some(loan) = row::<LoanRow>(draft.ledger, &[LOANS, name.as_slice()].concat())? {
                self.note(loan.number(), tags(&loan.counted().borrower), draft)?;
            }
        }
        Ok(names.pop())
    }
}

/// Since when the counter refuses the loan with these ids.
fn barred_since(ids: &[Vec<u8>], draft: &CopyDraft<'_>) -> Result<Option<i64>> {
    let mut tombstones = Vec::new();
    for id in ids {
        if draft.subject(id)?.is_some() {
            return Ok(None);
        }
        tombstones.extend(draft.tombstone(id)?);
    }
    Ok(Tombstone::barred_since(tombstones))
}

/// Indexes the erasures in the next audit entries. Returns whether there may be more.
fn search_audit_page(draft: &mut CopyDraft<'_>) -> Result<bool> {
    let searched = draft
        .get::<u64>(CopyKey::AuditPosition.prefix())?
        .unwrap_or(0);

    let mut count = 0;
    while count < AUDIT_ENTRIES_PER_PAGE
        && let Some(sealed) = row::<SealedRow>(draft.ledger, &number_key(searched + count + 1))?
    {
        count += 1;
        let entry = AuditRow::decode(&sealed.entry[..]).unwrap_or_default();
        let Some(id) = erased_entry(&entry) else {
            continue;
        };
        let key = CopyKey::Erasure.of(&id.0);
        if draft.get::<i64>(&key)? < Some(entry.at) {
            draft.put(&key, &entry.at);
            draft.put(CopyKey::ErasuresPending.prefix(), &true);
        }
    }

    if count > 0 {
        draft.put(CopyKey::AuditPosition.prefix(), &(searched + count));
    }
    Ok(count == AUDIT_ENTRIES_PER_PAGE)
}

/// An erasure at a counter that left only an audit entry has the text `of ID, ground GROUND`.
fn erased_entry(entry: &AuditRow) -> Option<StatementId> {
    if entry.act != CounterWrite::ERASE {
        return None;
    }
    let text = entry.detail.strip_prefix("of ")?;
    let id = unhex(text.split_once(", ground ")?.0)?;
    StatementId::from_slice(&id).filter(|it| it.is_of_counter())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use interlock_engine::ledger::{Draft, MemoryLedger};
    use interlock_engine::local::{Actor, AuditEntry, append_audit};
    use interlock_record::hex;
    use interlock_wire::counter::time;

    use super::*;

    #[test]
    fn the_audit_log_is_searched_in_pages_and_only_once() {
        let (empty, person) = (MemoryLedger::default(), Actor::node());
        let (mut ledger, id) = (Draft::new(&empty), StatementId::of_counter([1; 32]));
        let detail = format!("of {}, ground LAW", hex(&id.0));
        for act in (0..AUDIT_ENTRIES_PER_PAGE)
            .map(|_| "WITHDRAW")
            .chain(["ERASE"])
        {
            let entry = AuditEntry {
                person: &person,
                act,
                subject: None,
                detail: detail.clone().into(),
            };
            append_audit(&mut ledger, time(7), entry).unwrap();
        }
        let mut draft = CopyDraft::new(&ledger);
        let pending = CopyKey::ErasuresPending.prefix();
        for expected in [
            (true, None, None),
            (false, Some(7), Some(true)),
            (false, Some(7), None),
        ] {
            let has_more = search_audit_page(&mut draft).unwrap();
            let at = draft.get::<i64>(&CopyKey::Erasure.of(&id.0)).unwrap();
            assert_eq!(
                (has_more, at, draft.get::<bool>(pending).unwrap()),
                expected
            );
            draft.remove(pending.to_vec());
        }
        let searched = draft.get::<u64>(CopyKey::AuditPosition.prefix()).unwrap();
        assert_eq!(searched, Some(AUDIT_ENTRIES_PER_PAGE + 1));
    }
}
