//! Requests to publish, and their answers.

use interlock_record::{
    Digest, SALT_BYTES, SealError, SigningFailed, Span, Statement, StatementError, StatementId,
    SubjectTag, Time,
};
use interlock_types::not_signing::NotSigning;

use crate::ledger::rows::{DraftSource, RequestRow};
use crate::local::IdentifierTags;
use crate::replica::step::interface::outcome::{FlagRefusal, StatementOutcome};

/// The most flags that a node raises on one subject in a day (UTC, record time).
pub const MAX_FLAGS_ON_SUBJECT_A_DAY: u64 = 1_000;
/// How many bytes at the end of a salt are the same whenever a request is retried.
pub const REQUEST_MARK_BYTES: usize = 4;

/// `observed_at` of a flag whose caller gives none: it is the time at which the flag is signed.
pub const OBSERVED_WHEN_SIGNED: Time = Time::MAX;

/// A statement to be published, with its salt.
#[derive(Debug, Clone)]
pub struct SaltedDraft {
    /// Sixteen fresh random bytes. If the request has an idempotency key, the last
    /// [`REQUEST_MARK_BYTES`] of them follow from the key and a secret of this node instead.
    pub salt: [u8; SALT_BYTES],
    /// The statement.
    pub statement: Statement,
    /// On which terms it is to be published.
    pub terms: PublishOptions,
    /// The platform's reference of the notice that the borrower got about a flag. It is not signed.
    pub notice: Option<String>,
    /// The identifiers of the borrower that the statement is about; empty if the caller named none.
    pub borrower: Vec<IdentifierTags>,
    /// The source of salts for copies on the borrower's other tags. Without it, none are written.
    pub seed: Option<Seed>,
}

impl SaltedDraft {
    /// A statement that is to be published on the usual terms.
    pub fn new(salt: [u8; SALT_BYTES], statement: Statement) -> Self {
        Self {
            salt,
            statement,
            terms: PublishOptions::default(),
            notice: None,
            borrower: Vec::new(),
            seed: None,
        }
    }

    /// The statement's subject, then the borrower's other tags.
    pub fn tags(&self) -> impl Iterator<Item = SubjectTag> {
        let subject = self.statement.subject();
        let all = self.borrower.iter().flat_map(|it| it.all.iter().copied());
        subject
            .into_iter()
            .chain(all.filter(move |tag| Some(*tag) != subject))
    }

    pub(crate) fn has_several_tags(&self) -> bool {
        self.tags().nth(1).is_some()
    }

    pub(crate) fn identifier_of(&self, tag: SubjectTag) -> Option<&IdentifierTags> {
        self.borrower.iter().find(|it| it.all.contains(&tag))
    }
}

/// Random bytes from which the engine derives the salts of statements that the caller cannot foresee.
/// A seed is never stored, so one salt reveals no other.
#[derive(Debug, Clone)]
pub struct Seed {
    secret: [u8; 32],
    used: u64,
}

impl Seed {
    /// A seed from fresh random bytes.
    pub const fn new(secret: [u8; 32]) -> Self {
        Self { secret, used: 0 }
    }

    /// An independent seed.
    #[must_use]
    pub fn split(&mut self) -> Self {
        Self::new(self.bytes())
    }

    /// The next `N` bytes, at most 32.
    ///
    /// # Panics
    /// If `N` is larger.
    pub fn bytes<const N: usize>(&mut self) -> [u8; N] {
        self.used += 1;
        let hash = Digest::of(&[&self.secret, &self.used.to_be_bytes()]);
        *hash
            .0
            .first_chunk()
            .expect("at most 32 bytes are requested")
    }
}

/// On which terms a statement is to be published.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PublishOptions {
    /// The flag is new, although its ground was observed before its case was repaid.
    pub is_new: bool,
    /// The flag is not to be written if the breaker would hold it.
    pub within_quota: bool,
    /// Who has drafted it.
    pub source: DraftSource,
    /// Whether a person has decided on it. The writer sets this from the write's author.
    pub is_by_person: bool,
}

/// How much of its quota a feed has used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QuotaUse {
    /// How many flags the feed may raise in any window.
    pub flags: u64,
    /// The length of the window.
    pub window: Span,
    /// How many it has raised in the window up to now.
    pub used: u64,
}

/// An idempotency key: a retry with the same key is not executed again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IdempotencyKey {
    /// The key, chosen by the caller.
    pub key: String,
    /// Keyed digests of the key, one for each pepper. A new result is stored under the last.
    pub key_digests: Vec<String>,
    /// Hash of the request, to notice a key that is reused for another one.
    pub digest: Digest,
    /// The hashes that the same request has under other peppers or older rules.
    pub other_digests: Vec<Digest>,
    /// See [`Published::unknown`].
    pub unknown: Vec<u32>,
}

impl IdempotencyKey {
    /// A key for a request that names nothing unknown.
    pub const fn new(key: String, digest: Digest) -> Self {
        Self {
            key,
            key_digests: Vec::new(),
            digest,
            other_digests: Vec::new(),
            unknown: Vec::new(),
        }
    }

    /// Whether a stored hash is this request's.
    pub fn matches(&self, stored: &[u8]) -> bool {
        self.digest.0 == stored || self.other_digests.iter().any(|other| other.0 == stored)
    }

    /// The key under which the result is stored.
    pub(crate) fn stored_key(&self) -> &str {
        self.key_digests.last().unwrap_or(&self.key)
    }

    pub(crate) fn unknown(request: Option<&Self>) -> Vec<u32> {
        request.map_or_default(|request| request.unknown.clone())
    }
}

/// Whether a request had been executed before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Repeated {
    /// It was executed now.
    No,
    /// An earlier request with the same key was executed; this is its answer.
    Yes,
}

/// The answer to a request to publish: the statements are in the ledger, and will be pushed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Published {
    /// The statements, in the order of the request. In the place of one that was not written: the one that the
    /// outcome is about, or zeros. Copies on the borrower's other tags follow.
    pub statements: Vec<StatementId>,
    /// What became of each; empty if the stored request lacks the outcomes.
    pub outcomes: Vec<StatementOutcome>,
    /// What the request named that this node did not know, by its place there, as its caller had found out. Without an
    /// idempotency key it is empty.
    pub unknown: Vec<u32>,
    /// The time of the last record that carries them.
    pub time: Time,
    /// That record's sequence number.
    pub sequence: u64,
    /// Whether an earlier request with the same key had written them.
    pub repeated: Repeated,
}

impl Published {
    /// Why the first flag was refused, if all were.
    pub fn refusal_of_all(&self) -> Option<FlagRefusal> {
        let mut refusals = self.outcomes.iter().map(StatementOutcome::flag_refusal);
        let first = refusals.next()??;
        refusals.all(|it| it.is_some()).then_some(first)
    }

    /// The answer that an earlier request with the same key got.
    pub(crate) fn earlier(row: &RequestRow, now: Time) -> Self {
        let statements: Vec<StatementId> = row
            .statements
            .iter()
            .filter_map(|id| StatementId::from_slice(id))
            .collect();
        let outcomes = StatementOutcome::of_rows(&row.outcomes, statements.len());
        Self {
            outcomes: if row.has_outcomes {
                outcomes
            } else {
                Vec::new()
            },
            statements,
            unknown: row.unknown.clone(),
            time: Time::from_micros(row.time).unwrap_or(now),
            sequence: row.sequence,
            repeated: Repeated::Yes,
        }
    }
}

/// Why nothing was published. Nothing has changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PublishRefused {
    /// A statement is not within its limits.
    #[error("statement {index}: {error}")]
    Statement {
        /// Which of the request, from 0.
        index: usize,
        /// What is wrong.
        error: StatementError,
    },
    /// `observed_at` of a flag is in the future.
    #[error("statement {index}: observed_at lies {ahead} in the future")]
    ObservedLater {
        /// Which of the request, from 0.
        index: usize,
        /// How far.
        ahead: Span,
    },
    /// A statement refers to another that this node does not have.
    #[error("statement {index}: {target} is not known here")]
    UnknownTarget {
        /// Which of the request, from 0.
        index: usize,
        /// What it names.
        target: StatementId,
    },
    /// This member may not make such a statement about its target: it would be inert.
    #[error("statement {index}: {why}")]
    NotEntitled {
        /// Which of the request, from 0.
        index: usize,
        /// Why.
        why: &'static str,
    },
    /// The charter's rules do not know such a statement: it would be inert.
    #[error(
        "statement {index}: it is not supported by the consortium's charter, which has rules = {has}: expected rules = {needs}"
    )]
    NeedsRules {
        /// Which of the request, from 0.
        index: usize,
        /// The rules that know it.
        needs: u32,
        /// Those in force.
        has: u32,
    },
    /// A dispute cannot be opened now, or a `Resolve` finds no open one: the statement would have
    /// no effect.
    #[error("statement {index}: {why}")]
    NoSuchDispute {
        /// Which of the request, from 0.
        index: usize,
        /// Why.
        why: String,
    },
    /// This node has flagged the subject as often today as it may.
    #[error(
        "statement {index}: this node has raised {MAX_FLAGS_ON_SUBJECT_A_DAY} flags on this subject today (UTC), and raises no more: check whether a program repeats itself, and raise the flag tomorrow if it is still needed"
    )]
    TooManyFlags {
        /// Which of the request, from 0.
        index: usize,
    },
    /// The request has an application or a loan, which every member could read in a feed.
    #[error("applications and loans are never published: share them through a counter")]
    Activity,
    /// One request has both simulated flags and statements to publish.
    #[error(
        "statement {index}: flags for this reason are only simulated here: raise them in a request of their own"
    )]
    SimulatedApart {
        /// Which of the request, from 0.
        index: usize,
    },
    /// The breaker would hold every flag of the request, and the caller did not want that.
    #[error(
        "this node's flags have used up the quota: {}",
        .room_at.map_or("it lets this node raise none".to_owned(), |at| format!("there is room again at {at}"))
    )]
    OverQuota {
        /// When there is room for them; none: never.
        room_at: Option<Time>,
    },
    /// A cure names no case, although it would apply to several. An empty one is a flag without a case.
    #[error("the cure names no case, although several are open")]
    SeveralCases(Vec<String>),
    /// Every flag of an approved request is refused.
    #[error("every flag is refused")]
    Flags(FlagRefusal),
    /// The key was used for another request.
    #[error("the idempotency key was used for another request")]
    KeyReused,
    /// The node must not sign now.
    #[error("the node does not sign at the moment")]
    NotSigning(Box<NotSigning>),
    /// The node lacks something that this write needs, and will get it by itself.
    #[error("the node does not sign at the moment: {0}")]
    NotReady(String),
    /// The signer did not sign.
    #[error(transparent)]
    SignerFailed(SigningFailed),
    /// The records could not be sealed.
    #[error("cannot seal a record: {0}")]
    Seal(SealError),
}

impl From<SealError> for PublishRefused {
    fn from(error: SealError) -> Self {
        match error {
            SealError::Signer(failed) => Self::SignerFailed(failed),
            error => Self::Seal(error),
        }
    }
}
