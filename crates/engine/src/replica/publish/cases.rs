//! What this member keeps of its flags for itself: case numbers and the references of notices to borrowers. Others get a
//! digest of a case number, and nothing of a notice.
//!
//! A platform's case numbers may look like a phone or a card, and say something to whoever knows its systems. A digest
//! tells cases apart just as well, and needs no key, so that all nodes of a member make the same one. The number is
//! kept sealed under the salt of its flag: once the flag's content is destroyed, here and in backups, so is the number.

use chacha20poly1305::aead::{Aead as _, KeyInit as _};
use chacha20poly1305::{ChaCha20Poly1305, Nonce};
use interlock_record::{
    Cure, Digest, Flag, NEWEST_RULES, SALT_BYTES, Statement, StatementId, SubjectTag,
};

use crate::ledger::rows::{CaseRow, LocalRow, NoticeRow};
use crate::ledger::{Ledger, Result, evidence_of};
use crate::replica::evidence::index::{KnownStatement, known_statement};
use crate::replica::evidence::known::{case_digest, history_digest, is_case, is_history_of};
use crate::replica::publish::SaltedStatement;
use crate::replica::publish::activity_cases::{SealedCases, seal_case_number};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::SaltedDraft;
use crate::replica::step::work::Work;

/// Puts digests in the place of case numbers. Returns the numbers, to be kept once their statements are signed.
/// Among derived statements, a flag with an expiry is a history flag.
pub(crate) fn seal_cases(
    statements: &mut [SaltedStatement],
    are_derived: bool,
    feeds: &Feeds,
    work: &Work<'_>,
) -> Result<SealedCases> {
    let mut sealed_cases = SealedCases::new();
    for (salt, bytes) in statements {
        let mut flag = match Statement::decode(bytes, NEWEST_RULES, work.now) {
            Ok(Statement::Flag(flag)) => flag,
            Ok(Statement::Cure(Cure {
                subject,
                kind,
                case_ref: Some(case),
            })) => {
                if !was_signed(&case, subject, feeds, work)? {
                    let case_ref = Some(case_digest(feeds.own.member, subject, &case));
                    replace(
                        bytes,
                        &Statement::Cure(Cure {
                            subject,
                            kind,
                            case_ref,
                        }),
                    );
                }
                continue;
            }
            _ => continue,
        };

        let Some(case) = flag.case_ref.take() else {
            continue;
        };
        let digest = if are_derived && flag.expires_at.is_some() {
            history_digest(feeds.own.member, flag.subject, &case)
        } else if was_signed(&case, flag.subject, feeds, work)? {
            continue;
        } else {
            case_digest(feeds.own.member, flag.subject, &case)
        };

        flag.case_ref = Some(digest);
        if replace(bytes, &Statement::Flag(flag)) {
            sealed_cases.insert(*salt, seal_case_number(salt, case.as_bytes()));
        }
    }
    Ok(sealed_cases)
}

/// Keeps the case number of a signed flag, unless its subject's row has it.
pub(super) fn keep_flag_case(
    flag: &Flag,
    salt: &[u8; SALT_BYTES],
    case: &str,
    work: &mut Work<'_>,
) -> Result<()> {
    let key = flag.subject.to_vec();
    let mut local = work.draft.row::<LocalRow>(&key)?.unwrap_or_default();
    if let Some(digest) = flag.case_ref.clone().filter(|it| it != case)
        && local.cases.iter().all(|known| known.digest != digest)
    {
        local.cases.push(CaseRow {
            digest,
            sealed: seal_under(&case_key(salt), case),
        });
        work.draft.put(key, &local);
    }
    Ok(())
}

/// Puts the bytes of a statement in the place of others; returns whether it could be encoded.
fn replace(bytes: &mut Vec<u8>, statement: &Statement) -> bool {
    let encoded = statement.encode();
    encoded.is_ok_and(|encoded| {
        *bytes = encoded;
        true
    })
}

/// Whether this member has signed the case number in clear text. Its digest would then count as another case.
fn was_signed(case: &str, subject: SubjectTag, feeds: &Feeds, work: &Work<'_>) -> Result<bool> {
    for row in evidence_of(&work.draft, subject)?
        .unwrap_or_default()
        .statements
    {
        if row.position.member == feeds.own.member
            && let Statement::Flag(known) = row.placed()?.statement
            && known.case_ref.as_deref() == Some(case)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The case number and the notice's reference that are sealed under a flag of this member, where it has
/// them. `local` is its subject's row.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn case_and_notice(
    ledger: &dyn Ledger,
    local: &LocalRow,
    flag: StatementId,
) -> Result<(Option<String>, Option<String>)> {
    let known = known_statement(ledger, flag)?;
    Ok(known.map_or_default(|it| (flag_case_number(&it, local), flag_notice(&it, local))))
}

/// The case number of a flag whose record has been read.
pub(super) fn flag_case_number(known: &KnownStatement, local: &LocalRow) -> Option<String> {
    let (salt, statement) = known.kept()?;
    let Statement::Flag(flag) = Statement::reread(statement)? else {
        return None;
    };
    if known.sealed_case.is_empty() {
        let row = local
            .cases
            .iter()
            .find(|it| Some(&it.digest) == flag.case_ref.as_ref())?;
        return open_under(&case_key(&salt), &row.sealed);
    }
    let case = String::from_utf8(seal_case_number(&salt, &known.sealed_case)).ok()?;
    let member = known.position.member;
    (is_case(&flag, member, Some(&case)) || is_history_of(&flag, member, &case)).then_some(case)
}

/// Keeps the references of the notices about flags that are being written.
pub(crate) fn seal_notices(
    drafts: &[SaltedDraft],
    written: &[SaltedStatement],
    work: &mut Work<'_>,
) -> Result<()> {
    for SaltedDraft {
        salt,
        statement,
        notice,
        ..
    } in drafts
    {
        let Some(notice) = notice else { continue };
        let Statement::Flag(flag) = statement else {
            continue;
        };
        if !written.iter().any(|(other, _)| other == salt) {
            continue;
        }
        let key = flag.subject.to_vec();
        let mut local = work.draft.row::<LocalRow>(&key)?.unwrap_or_default();
        let sealed = seal_under(&notice_key(salt), notice);
        local.notices.push(NoticeRow {
            flag: digest_of(salt),
            sealed,
        });
        work.draft.put(key, &local);
    }
    Ok(())
}

/// The reference of the notice that the borrower got about a flag of this member, if there is one.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn notice_ref(
    ledger: &dyn Ledger,
    local: &LocalRow,
    flag: StatementId,
) -> Result<Option<String>> {
    if local.notices.is_empty() {
        return Ok(None);
    }
    Ok(known_statement(ledger, flag)?.and_then(|it| flag_notice(&it, local)))
}

fn flag_notice(known: &KnownStatement, local: &LocalRow) -> Option<String> {
    let (salt, _) = known.kept()?;
    let digest = digest_of(&salt);
    let notice = local.notices.iter().find(|notice| notice.flag == digest)?;
    open_under(&notice_key(&salt), &notice.sealed)
}

/// Removes the case number and the notice that were sealed under a flag's salt.
pub(crate) fn remove_sealed_under(salt: &[u8; SALT_BYTES], local: &mut LocalRow) {
    let key = case_key(salt);
    let flag = digest_of(salt);
    local
        .cases
        .retain(|case| open_under(&key, &case.sealed).is_none());
    local.notices.retain(|notice| notice.flag != flag);
}

/// Identifies a flag by its salt, without revealing the salt.
fn digest_of(salt: &[u8; SALT_BYTES]) -> Vec<u8> {
    hash_of(b"interlock/notice-flag/v1\0", salt)[..16].to_vec()
}

fn notice_key(salt: &[u8; SALT_BYTES]) -> [u8; 32] {
    hash_of(b"interlock/notice-key/v1\0", salt)
}

pub(super) fn hash_of(domain: &[u8], salt: &[u8; SALT_BYTES]) -> [u8; 32] {
    Digest::of(&[domain, salt]).0
}

/// A salt only ever seals one case number, so the nonce is constant.
fn case_key(salt: &[u8; SALT_BYTES]) -> [u8; 32] {
    hash_of(b"interlock/case-key/v1\0", salt)
}

fn seal_under(key: &[u8; 32], text: &str) -> Vec<u8> {
    ChaCha20Poly1305::new(&(*key).into())
        .encrypt(&Nonce::default(), text.as_bytes())
        .expect("the text is shorter than the cipher's limit")
}

fn open_under(key: &[u8; 32], sealed: &[u8]) -> Option<String> {
    let cipher = ChaCha20Poly1305::new(&(*key).into());
    String::from_utf8(cipher.decrypt(&Nonce::default(), sealed).ok()?).ok()
}
