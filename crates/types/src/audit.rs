//! The entries of the audit log, and the check of their hash chain. The engine appends them.

use interlock_record::{Digest, Measure, SubjectTag, Time, unhex};
use prost::Message;

use crate::effects::{EffectRow, ImportFile};
use crate::loss::LossRow;

/// The longest name of a person, in bytes.
pub const MAX_BY_BYTES: usize = 64;

/// The longest reason for an act, in bytes.
pub const MAX_WHY_BYTES: usize = 512;

/// The stored reason of an act for which the caller gave none.
pub const NO_REASON: &str = "(no reason given)";

/// How the stored detail of a `REPORT` entry begins if it is the report of results.
pub const RESULTS_REPORT: &str = "results";

const DOMAIN: &[u8] = b"interlock/audit/v1\0";

/// One entry of the audit log. Exactly these bytes are hashed.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct AuditRow {
    /// Its number, from 1.
    #[prost(uint64, tag = "1")]
    pub number: u64,
    /// When it was written, µs.
    #[prost(sint64, tag = "2")]
    pub at: i64,
    /// Who, as the caller said.
    #[prost(string, tag = "3")]
    pub by: String,
    /// Under which user id of the machine the call came, if that is known.
    #[prost(uint32, optional, tag = "4")]
    pub uid: Option<u32>,
    /// What was done: a stable name.
    #[prost(string, tag = "5")]
    pub act: String,
    /// About which subject, 32 bytes; empty: about none in particular.
    #[prost(bytes = "vec", tag = "6")]
    pub subject: Vec<u8>,
    /// More about it.
    #[prost(string, tag = "7")]
    pub detail: String,
    /// Why, as the caller said.
    #[prost(string, tag = "8")]
    pub why: String,
    /// The hash of the entry before, 32 bytes; zeros before the first.
    #[prost(bytes = "vec", tag = "9")]
    pub previous: Vec<u8>,
    /// The person whom the node authenticated.
    #[prost(string, optional, tag = "10")]
    pub person: Option<String>,
    /// A stored entry may lack it: read it with [`Self::facts`].
    #[prost(message, optional, tag = "11")]
    pub facts: Option<AuditFacts>,
}

/// The typed values of an audit entry. Each action has only some of them.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct AuditFacts {
    /// The number of the measure.
    #[prost(uint32, optional, tag = "1")]
    pub measure: Option<u32>,
    /// When an exemption or override ends, µs.
    #[prost(sint64, optional, tag = "2")]
    pub until: Option<i64>,
    /// When a remedied measure ended, µs.
    #[prost(sint64, optional, tag = "3")]
    pub ended_at: Option<i64>,
    /// The id of the request for approval.
    #[prost(uint64, optional, tag = "4")]
    pub approval: Option<u64>,
    /// The id of the statement that was signed.
    #[prost(bytes = "vec", tag = "5")]
    pub statement: Vec<u8>,
    /// The id of the import.
    #[prost(uint64, optional, tag = "6")]
    pub import: Option<u64>,
    /// The file, in the entry that starts an import.
    #[prost(message, optional, boxed, tag = "7")]
    pub file: Option<Box<ImportFile>>,
    /// A customer's new group; empty for none.
    #[prost(string, optional, tag = "8")]
    pub group: Option<String>,
    /// The name of the action that an entry about an approval refers to.
    #[prost(string, tag = "9")]
    pub requested: String,
    /// The effect of the whole write that the entry belongs to.
    #[prost(message, optional, tag = "10")]
    pub effect: Option<EffectRow>,
    /// Who approved that write.
    #[prost(string, optional, tag = "11")]
    pub approved_by: Option<String>,
    /// The loss that was acknowledged. A stored entry may lack it.
    #[prost(message, optional, boxed, tag = "20")]
    pub loss: Option<Box<LossRow>>,
    /// A change of owner, as the API's message `Assignment`. The engine never reads it.
    #[prost(bytes = "vec", optional, tag = "21")]
    pub assignment: Option<Vec<u8>>,
    /// Whether a request was rejected by the person who made it.
    #[prost(bool, tag = "22")]
    pub withdrawn: bool,
}

impl AuditRow {
    /// The subject, if it is about one.
    pub fn subject(&self) -> Option<SubjectTag> {
        SubjectTag::from_slice(&self.subject)
    }
}

/// The last entry of the audit log.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct AuditHeadRow {
    /// Its number; 0: there is none.
    #[prost(uint64, tag = "1")]
    pub number: u64,
    /// Its hash, 32 bytes.
    #[prost(bytes = "vec", tag = "2")]
    pub hash: Vec<u8>,
}

impl AuditRow {
    /// The entry's typed values. An entry without `facts` has them only in its text, which cannot be
    /// migrated without breaking the chain.
    pub fn facts(&self) -> AuditFacts {
        self.facts.clone().unwrap_or_else(|| {
            let words = || self.detail.split([' ', ',']);
            let after = |word| words().skip_while(|it| *it != word).nth(1);
            let time_after = |word| after(word)?.parse().ok().map(Time::micros);
            let measure = if self.subject.is_empty() {
                None
            } else {
                words().find_map(|word| word.parse::<Measure>().ok())
            };
            let ended_at = if self.act == "REMEDIED" {
                time_after("at")
            } else {
                None
            };

            AuditFacts {
                measure: measure.map(|it| it.number().into()),
                until: time_after("until"),
                ended_at,
                approval: after("request").and_then(|id| id.parse().ok()),
                statement: after("statement").and_then(unhex).unwrap_or_default(),
                ..AuditFacts::default()
            }
        })
    }
}

/// The last entry of a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AuditHead {
    /// Its number; 0: there is none.
    pub number: u64,
    /// Its hash; zeros where there is none.
    pub hash: Digest,
}

impl AuditHead {
    /// The head of an empty log.
    pub const EMPTY: Self = Self {
        number: 0,
        hash: Digest([0; 32]),
    };

    /// The head of a row.
    pub fn of_row(row: Option<&AuditHeadRow>) -> Self {
        row.map_or(Self::EMPTY, |row| Self {
            number: row.number,
            hash: Digest::from_slice(&row.hash).unwrap_or(Self::EMPTY.hash),
        })
    }
}

/// The hash of an encoded entry.
pub fn hash_of(entry: &[u8]) -> Digest {
    Digest::of(&[DOMAIN, entry])
}

/// Why a log is not intact.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AuditBroken {
    /// An entry's bytes do not match its hash.
    #[error("entry {0} is not what was written: its bytes do not have its hash")]
    Changed(u64),
    /// An entry is missing.
    #[error("entry {expected} is missing")]
    Missing {
        /// The number that should be there.
        expected: u64,
    },
    /// An entry does not follow the one before it.
    #[error("entry {0} does not follow the one before it: it names another hash")]
    Unchained(u64),
    /// The log does not end where it should.
    #[error("the log ends at entry {found}, but its head is entry {head}")]
    OtherEnd {
        /// The last entry that is there.
        found: u64,
        /// The last entry that there was.
        head: u64,
    },
    /// The last entry is not the one that the head names.
    #[error("entry {0} is not the one that the log's head names")]
    OtherHead(u64),
}

/// Checks a log entry by entry, from the first, up to the first damaged one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditChain {
    last: AuditHead,
}

impl Default for AuditChain {
    fn default() -> Self {
        Self {
            last: AuditHead::EMPTY,
        }
    }
}

impl AuditChain {
    /// Checks the next entry, stored under `number` with `hash`.
    ///
    /// # Errors
    /// [`AuditBroken`], naming the first entry that is broken.
    pub fn next(
        &mut self,
        number: u64,
        hash: &[u8],
        entry: &[u8],
    ) -> Result<AuditRow, AuditBroken> {
        let expected = self.last.number + 1;
        if number != expected {
            return Err(AuditBroken::Missing { expected });
        }
        if hash_of(entry).0 != hash {
            return Err(AuditBroken::Changed(number));
        }
        let row = AuditRow::decode(entry).map_err(|_| AuditBroken::Changed(number))?;
        if row.number != number || row.previous != self.last.hash.0 {
            return Err(AuditBroken::Unchained(number));
        }
        self.last = AuditHead {
            number,
            hash: hash_of(entry),
        };
        Ok(row)
    }

    /// Checks that the log ends at its head.
    ///
    /// # Errors
    /// [`AuditBroken`] where the log goes on, or ended elsewhere.
    pub fn finish(&self, head: AuditHead) -> Result<u64, AuditBroken> {
        if self.last.number != head.number {
            return Err(AuditBroken::OtherEnd {
                found: self.last.number,
                head: head.number,
            });
        }
        if self.last.hash != head.hash {
            return Err(AuditBroken::OtherHead(head.number));
        }
        Ok(head.number)
    }

    /// The number of the last entry taken.
    pub const fn number(&self) -> u64 {
        self.last.number
    }
}
