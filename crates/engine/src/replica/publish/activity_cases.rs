//! The case numbers of this member's applications and loans, of which others get a digest.
//!
//! A number stands in the row that says where its statement is, sealed under the statement's salt. So it costs no more
//! than its own bytes, and goes with that row when the statement is destroyed. It has no checksum: the digest that was
//! signed shows whether it is right. In batched rows, the numbers of flags are sealed alike, but stand in their record's
//! row, because backups lack the rows that say where statements are.

use std::collections::BTreeMap;

use chacha20::cipher::{KeyIvInit as _, StreamCipher as _};
use chacha20::{ChaCha20, Nonce};
use interlock_record::{
    Activity, Entry, MemberId, SALT_BYTES, Statement, StatementId, VerifiedRecord, statement_id,
};

use crate::ledger::rows::{IndexRow, LocalRow};
use crate::ledger::{
    Column, Ledger, Result, evidence_of, index_key, row, target_key, target_prefix,
};
use crate::replica::evidence::index::known_statement;
use crate::replica::evidence::known::is_digest;
use crate::replica::publish::activities::activity_case;
use crate::replica::publish::cases::{case_and_notice, flag_case_number, hash_of, keep_flag_case};
use crate::replica::step::work::Work;

/// Sealed case numbers, by the salts of their statements.
pub(crate) type SealedCases = BTreeMap<[u8; SALT_BYTES], Vec<u8>>;

/// Seals a case number, or opens a sealed one. A salt only ever seals one number, so the nonce is constant.
pub fn seal_case_number(salt: &[u8; SALT_BYTES], case: &[u8]) -> Vec<u8> {
    let key = hash_of(b"interlock/activity-case-key/v1\0", salt);
    let mut bytes = case.to_vec();
    ChaCha20::new(&key.into(), &Nonce::default()).apply_keystream(&mut bytes);
    bytes
}

/// The case numbers of the flags in a record that this node has signed, by index.
pub(super) fn flag_cases(record: &VerifiedRecord, cases: &SealedCases) -> Vec<Vec<u8>> {
    let case = |entry: &Entry| match entry {
        Entry::Kept { salt, statement } if !Statement::is_activity_bytes(statement) => {
            cases.get(salt)
        }
        _ => None,
    };
    let mut cases: Vec<_> = record.signed().body.iter().map(case).collect();
    while cases.pop_if(|case| case.is_none()).is_some() {}
    cases
        .into_iter()
        .map(|case| case.cloned().unwrap_or_default())
        .collect()
}

/// Keeps the case number of an activity or flag that peers have returned after a restore, with only its digest.
pub(crate) fn keep_known_case(id: StatementId, case: &str, work: &mut Work<'_>) -> Result<()> {
    if !has_note(id, work)?
        && let Some(known) = known_statement(&work.draft, id)?
        && let Some((salt, statement)) = known.kept()
    {
        if let Some(Statement::Flag(flag)) = Statement::reread(statement) {
            return keep_flag_case(&flag, &salt, case, work);
        }
        work.draft.put_bytes(
            Column::Targets,
            known.key,
            seal_case_number(&salt, case.as_bytes()),
        );
    }
    Ok(())
}

/// Whether something stands in a statement's row, which is much quicker to see than to read its record.
fn has_note(id: StatementId, work: &Work<'_>) -> Result<bool> {
    let rows = work.draft.prefix(Column::Targets, target_prefix(&id))?;
    Ok(rows.iter().any(|(_, value)| !value.is_empty()))
}

/// This member's case number of its own flag, application or loan, if this node has it.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn own_case_number(ledger: &dyn Ledger, id: StatementId) -> Result<Option<String>> {
    let Some(known) = known_statement(ledger, id)? else {
        return Ok(None);
    };
    let Some((salt, statement)) = known.kept() else {
        return Ok(None);
    };

    match Statement::reread(statement) {
        Some(Statement::Activity(activity)) => Ok(opened(
            &known.value,
            &salt,
            known.position.member,
            &activity,
        )),
        Some(Statement::Flag(flag)) => {
            let Some(signed) = &flag.case_ref else {
                return Ok(None);
            };

            let local = row::<LocalRow>(ledger, flag.subject.as_bytes())?.unwrap_or_default();
            let mut case = flag_case_number(&known, &local);
            if case.is_none() && may_have_number(&local, signed) {
                // The number may be sealed under another flag of the case, usually the last.
                let member = known.position.member;
                let mut rows = evidence_of(ledger, flag.subject)?
                    .unwrap_or_default()
                    .statements;
                rows.retain(|row| row.position.member == member && row.id != id);
                while case.is_none()
                    && let Some(row) = rows.pop()
                {
                    if matches!(row.placed()?.statement, Statement::Flag(it) if it.case_ref == flag.case_ref)
                    {
                        (case, _) = case_and_notice(ledger, &local, row.id)?;
                    }
                }
            }
            Ok(case.or_else(|| (!is_digest(signed)).then(|| signed.clone())))
        }
        _ => Ok(None),
    }
}

/// Whether it is worth reading records to find the number of the case that was signed as `signed`.
pub fn may_have_number(local: &LocalRow, signed: &str) -> bool {
    is_digest(signed) || local.cases.iter().any(|it| it.digest == signed)
}

/// The activities in one of this member's records whose case numbers this node has, with those numbers.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn numbered_activities(
    ledger: &dyn Ledger,
    record: &VerifiedRecord,
) -> Result<Vec<(Activity, String)>> {
    let feed = record.header().feed;
    let mut found = Vec::new();
    let index = row::<IndexRow>(ledger, &index_key(feed, record.header().sequence))?;
    let Some(IndexRow { arrival, .. }) = index else {
        return Ok(found);
    };
    for (index, entry) in (0..).zip(&record.signed().body) {
        if let Entry::Kept { salt, .. } = entry
            && let Some(Statement::Activity(activity)) =
                entry.statement().and_then(Statement::reread)
            && let key = target_key(statement_id(&record.id(), index), arrival, index)
            && let Some(note) = ledger.get(Column::Targets, &key)?
            && let Some(case) = opened(&note, salt, feed.member, &activity)
        {
            found.push((activity, case));
        }
    }
    Ok(found)
}

fn opened(
    note: &[u8],
    salt: &[u8; SALT_BYTES],
    member: MemberId,
    activity: &Activity,
) -> Option<String> {
    let case = String::from_utf8(seal_case_number(salt, note)).ok()?;
    let digest = activity_case(member, activity.subject, &case);
    (activity.case_ref.as_ref() == Some(&digest)).then_some(case)
}
