//! Everything that is derived from the lenders' counter key. The counter never has this key.

use chacha20poly1305::aead::Aead as _;
use chacha20poly1305::{KeyInit as _, XChaCha20Poly1305};
use interlock_counter_core::key_hash::KeyHash;
use interlock_engine::ledger::rows::{ImportRow, LoanRow};
use interlock_engine::ledger::{Ledger, Result};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{CountedLoan, FeedActivity};
use interlock_record::{Activity, ActivityKind, Digest, MemberId, StatementId, SubjectTag};
use interlock_wire::counter::{Draft, Entry, Identifier, MAX_IDENTIFIERS, MAX_IDS, Person, Undo};
use interlock_wire::v1;
use zeroize::Zeroizing;

const NONCE_BYTES: usize = 24;
/// Sealed texts are padded to a multiple of this, which hides the length of usual case numbers.
const PADDING: usize = 96;

/// The secret with which lenders turn tags into pseudonyms.
#[derive(Clone)]
pub struct CounterKey {
    secret: Zeroizing<[u8; 32]>,
    mac: KeyHash,
    check: Digest,
}

/// What only an entry's owner reads in it.
pub struct UnsealedEntry {
    /// The tag that the entry was recorded under.
    pub subject: SubjectTag,
    /// Empty if it has none.
    pub case_ref: String,
}

impl CounterKey {
    /// The key of 32 random bytes.
    pub fn new(secret: &[u8; 32]) -> Self {
        let mac = KeyHash::new(secret);
        Self {
            secret: Zeroizing::new(*secret),
            check: mac.check(),
            mac,
        }
    }

    /// The public value by which the counter knows that all members have the same key.
    pub const fn check(&self) -> Digest {
        self.check
    }

    /// The secret itself, for a member that lacks it.
    pub fn reveal(&self) -> &[u8; 32] {
        &self.secret
    }

    /// The name of a tag at the counter.
    pub fn pseudonym(&self, tag: SubjectTag) -> Vec<u8> {
        self.mac.hash("subject", &[&tag.0]).to_vec()
    }

    /// A borrower's identifiers as pseudonyms.
    pub fn person(&self, identifiers: &[IdentifierTags]) -> Person {
        let identifiers = identifiers
            .iter()
            .take(MAX_IDENTIFIERS)
            .map(|it| Identifier {
                id_type: it.id_type.map_or_default(v1::IdType::from).into(),
                pseudonyms: tags(std::slice::from_ref(it))
                    .map(|tag| self.pseudonym(tag))
                    .collect(),
                is_counted: false,
            });
        Person {
            identifiers: identifiers.collect(),
        }
    }

    /// The ids that a member's entry would have under each of these tags.
    pub fn ids(
        &self,
        member: MemberId,
        kind: ActivityKind,
        case: &str,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Vec<Vec<u8>> {
        let hash = |tag: SubjectTag| {
            self.mac.hash(
                "entry",
                &[
                    member.as_str().as_bytes(),
                    &[0, kind.number()],
                    &tag.0,
                    case.as_bytes(),
                ],
            )
        };
        tags.take(MAX_IDS)
            .map(|tag| StatementId::of_counter(hash(tag)).0.to_vec())
            .collect()
    }

    /// The same for a loan.
    pub(super) fn loan_ids(
        &self,
        member: MemberId,
        number: &str,
        tags: &[SubjectTag],
    ) -> Vec<Vec<u8>> {
        self.ids(member, ActivityKind::Granted, number, tags.iter().copied())
    }

    /// An entry to record under the first of `borrower`. Without a case number, `unique` identifies it.
    pub fn draft(
        &self,
        member: MemberId,
        activity: &Activity,
        borrower: &[IdentifierTags],
        unique: &str,
    ) -> Draft {
        let Activity {
            subject,
            id_type,
            kind,
            observed_at,
            case_ref,
            journey,
        } = activity;
        let documents = borrower
            .iter()
            .filter(|it| it.is_document())
            .flat_map(|it| &it.all);
        Draft {
            ids: self.ids(
                member,
                *kind,
                case_ref.as_deref().unwrap_or(unique),
                tags(borrower),
            ),
            subject: self.pseudonym(*subject),
            id_type: v1::IdType::from(*id_type).into(),
            kind: v1::ActivityKind::from(*kind).into(),
            observed_at: observed_at.micros().max(0),
            journey: journey
                .as_ref()
                .map_or_default(|it| self.mac.hash("journey", &[it.as_bytes()])[..16].to_vec()),
            sealed: self.seal(member, *subject, case_ref.as_deref().unwrap_or_default()),
            documents: documents
                .take(MAX_IDENTIFIERS)
                .map(|tag| self.pseudonym(*tag))
                .collect(),
            ..Draft::default()
        }
    }

    /// The entry for a reported loan, if that is shared.
    pub(crate) fn loan_draft(
        &self,
        member: MemberId,
        row: &LoanRow,
        loan: &CountedLoan,
    ) -> Option<Draft> {
        let preferred = loan.borrower.first()?;
        let activity = Activity {
            subject: preferred.current,
            id_type: preferred.id_type?,
            kind: ActivityKind::Granted,
            observed_at: loan.granted_at?,
            case_ref: row.number.clone(),
            journey: None,
        };
        Some(self.draft(member, &activity, &loan.borrower, ""))
    }

    /// The entry for an activity in the feeds, under the tag that it has there.
    pub fn moved_draft(&self, member: MemberId, moved: &FeedActivity) -> Draft {
        let activity = &moved.activity;
        let unique = Self::unnumbered_case(moved.id);
        let case = activity.case_ref.as_deref().unwrap_or(&unique);
        let borrower = [IdentifierTags::of_tag(
            activity.subject,
            Some(activity.id_type),
        )];
        Draft {
            ids: self.ids(member, activity.kind, case, moved.tags.iter().copied()),
            ..self.draft(member, activity, &borrower, &unique)
        }
    }

    /// What stands for the case number of an activity in the feeds that has none.
    pub fn unnumbered_case(id: StatementId) -> String {
        format!("\0{id}")
    }

    /// `None` if the entry is not this member's.
    pub fn open(&self, member: MemberId, entry: &Entry) -> Option<UnsealedEntry> {
        let (nonce, sealed) = entry.sealed.split_first_chunk::<NONCE_BYTES>()?;
        let text = self.cipher(member).decrypt(nonce.into(), sealed).ok()?;
        let (subject, [length, case @ ..]) = text.split_first_chunk()? else {
            return None;
        };
        Some(UnsealedEntry {
            subject: SubjectTag(*subject),
            case_ref: str::from_utf8(case.get(..usize::from(*length))?)
                .ok()?
                .to_owned(),
        })
    }

    /// The nonce is a keyed hash of the text, so it is never used for another.
    fn seal(&self, member: MemberId, subject: SubjectTag, case: &str) -> Vec<u8> {
        let length = u8::try_from(case.len()).expect("a case number has at most 128 bytes");
        let mut text = [&subject.0[..], &[length], case.as_bytes()].concat();
        text.resize(text.len().next_multiple_of(PADDING), 0);
        let hash = self
            .mac
            .hash("nonce", &[member.as_str().as_bytes(), &[0], &text]);
        let nonce = hash
            .first_chunk::<NONCE_BYTES>()
            .expect("a hash has 32 bytes");
        [
            &nonce[..],
            &self
                .cipher(member)
                .encrypt(nonce.into(), &text[..])
                .expect("the text is short"),
        ]
        .concat()
    }

    fn cipher(&self, member: MemberId) -> XChaCha20Poly1305 {
        XChaCha20Poly1305::new(&self.mac.hash("seal", &[member.as_str().as_bytes()]).into())
    }
}

impl std::fmt::Debug for CounterKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("CounterKey")
            .field("check", &self.check)
            .finish_non_exhaustive()
    }
}

/// The counter's name for an import. Import ids are used again after a restore.
pub fn sender_of(import: &ImportRow) -> u64 {
    let hash = Digest::of(&[
        &import.file.items_digest,
        &import.id.to_be_bytes(),
        &import.started_at.to_be_bytes(),
    ]);
    hash.0.first_chunk().copied().map_or(0, u64::from_be_bytes) | 1
}

/// The request that undoes an import at the counter.
///
/// # Errors
/// If the store cannot be read.
pub fn undo_of(import: &ImportRow, ledger: &dyn Ledger) -> Result<Undo> {
    let repeats = import
        .repeats(ledger)?
        .iter()
        .take(MAX_IDS)
        .map(sender_of)
        .collect();
    Ok(Undo {
        sender: sender_of(import),
        repeats,
    })
}

/// All tags, each identifier's current one first.
pub(super) fn tags(identifiers: &[IdentifierTags]) -> impl Iterator<Item = SubjectTag> {
    identifiers.iter().flat_map(|it| {
        [it.current]
            .into_iter()
            .chain(it.all.iter().copied().filter(|tag| *tag != it.current))
    })
}
