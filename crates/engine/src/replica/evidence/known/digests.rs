//! The digests that other members get in place of this member's case numbers.

use std::cell::RefCell;

use interlock_record::{Digest, Flag, MemberId, SubjectTag};

/// How digests of case numbers begin.
const DIGEST: &str = "sha256:";

/// Whether a flag was signed with a digest in the place of its case number.
pub(crate) fn is_digest(signed: &str) -> bool {
    signed.starts_with(DIGEST)
}

/// What others get in the place of a case number.
pub(crate) fn case_digest(member: MemberId, subject: SubjectTag, case: &str) -> String {
    digest_in(b"interlock/case/v1\0", member, subject, case)
}

/// The case of a loan's history flags. It differs from every other case, so that they replace no current flag.
pub(crate) fn history_digest(member: MemberId, subject: SubjectTag, loan: &str) -> String {
    digest_in(b"interlock/loan-history/v1\0", member, subject, loan)
}

fn digest_in(domain: &[u8], member: MemberId, subject: SubjectTag, case: &str) -> String {
    let hash = Digest::of(&[
        domain,
        member.as_str().as_bytes(),
        &[0],
        &subject.0,
        case.as_bytes(),
    ]);
    format!("{DIGEST}{hash}")
}

/// Whether a flag that was signed has this case number, in clear text or as a digest.
#[must_use]
pub fn is_case(signed: &Flag, member: MemberId, case: Option<&str>) -> bool {
    is_signed_case(signed.case_ref.as_deref(), (member, signed.subject), case)
}

/// Whether a flag that was signed is a history flag of this loan.
#[must_use]
pub fn is_history_of(signed: &Flag, member: MemberId, loan: &str) -> bool {
    signed.expires_at.is_some()
        && signed.case_ref == Some(history_digest(member, signed.subject, loan))
}

/// Whether the text that a member signed in a flag or cure on a subject stands for this case number.
pub(crate) fn is_signed_case(
    signed: Option<&str>,
    (member, subject): (MemberId, SubjectTag),
    case: Option<&str>,
) -> bool {
    match (signed, case) {
        (None, None) => true,
        (Some(signed_case), Some(case)) => {
            signed_case == case || signed_case == case_digest(member, subject, case)
        }
        _ => false,
    }
}

/// The last case number that was looked for on one tag, with its digest. A loan may have hundreds of flags.
#[derive(Default)]
pub(super) struct DigestCache(RefCell<Option<(String, String)>>);

impl DigestCache {
    /// Whether `signed` is the digest of `case`. The member and the tag must be the same in every call.
    pub(super) fn matches(
        &self,
        signed: &str,
        (member, tag): (MemberId, SubjectTag),
        case: &str,
    ) -> bool {
        let mut last = self.0.borrow_mut();
        last.take_if(|(known, _)| known != case);
        last.get_or_insert_with(|| (case.to_owned(), case_digest(member, tag, case)))
            .1
            == signed
    }
}
