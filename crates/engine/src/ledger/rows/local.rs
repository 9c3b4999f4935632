//! A member's local state: acts of its people, measures that wait for a person, open disputes, and
//! the audit log.

use interlock_record::{Digest, Measure, SubjectTag, Time};
use prost::Message;

use super::{MembershipRow, ScopeRow, StoredRow, measure};
use crate::ledger::{Column, LedgerError};

/// This member's local state on a subject.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct LocalRow {
    /// The greatest measure that may be applied, until it ends.
    #[prost(message, optional, tag = "1")]
    pub exemption: Option<ActRow>,
    /// The measure that is applied whatever is decided, until it ends.
    #[prost(message, optional, tag = "2")]
    pub overriding: Option<ActRow>,
    /// Measures that a person confirmed, at most one act for each measure.
    #[prost(message, repeated, tag = "3")]
    pub confirmations: Vec<ActRow>,
    /// The announced measure that a person refused.
    #[prost(message, optional, tag = "4")]
    pub refusal: Option<ActRow>,
    /// The time in the subject's key in the queue, µs, if it is there.
    #[prost(sint64, optional, tag = "5")]
    pub queued: Option<i64>,
    /// The disputes of its flags that are open.
    #[prost(message, repeated, tag = "6")]
    pub disputes: Vec<DisputeRow>,
    /// Flags that were raised in simulated mode: never signed, never sent. `StatementRow::to_bytes`.
    #[prost(bytes = "vec", repeated, tag = "7")]
    pub simulated_flags: Vec<Vec<u8>>,
    /// The decision as it would be with these flags.
    #[prost(message, optional, tag = "8")]
    pub simulated: Option<ScopeRow>,
    /// The measure that would be applied with them, as journaled last.
    #[prost(uint32, optional, tag = "9")]
    pub simulated_measure: Option<u32>,
    /// The case numbers of this member's flags that were signed with a digest of them, unless they are in
    /// [`LogRow::cases`](super::LogRow::cases).
    #[prost(message, repeated, tag = "10")]
    pub cases: Vec<CaseRow>,
    /// This member's cases that are also on another tag of the borrower.
    #[prost(message, repeated, tag = "40")]
    pub case_links: Vec<CaseLinkRow>,
    /// The customers of this member whose identifier it is.
    #[prost(message, repeated, tag = "11")]
    pub customers: Vec<MembershipRow>,
    /// The greatest measure that their groups allow, by this member's settings when it was decided last.
    #[prost(uint32, optional, tag = "12")]
    pub group_limit: Option<u32>,
    /// Since when the brake has a person confirm what it came to, µs.
    #[prost(sint64, optional, tag = "13")]
    pub braked: Option<i64>,
    /// The gravest measure that is applied meanwhile.
    #[prost(uint32, tag = "16")]
    pub while_braked: u32,
    /// When somebody last looked him up while a measure waited, µs.
    #[prost(sint64, optional, tag = "14")]
    pub looked_up_at: Option<i64>,
    /// The references of the notices that he got about this member's flags.
    #[prost(message, repeated, tag = "15")]
    pub notices: Vec<NoticeRow>,
    /// Exemptions with a lower audit number are void under all other tags of the same identifier.
    #[prost(uint64, tag = "50")]
    pub exemptions_from: u64,
    /// The same for overrides.
    #[prost(uint64, tag = "51")]
    pub overrides_from: u64,
    /// Whether a measure awaits approval for an applicant who lacks the group limit or personal actions stored here.
    #[prost(bool, tag = "52")]
    pub stranger_waits: bool,
    /// Overrides that wait behind a more severe one, because a correction gave their customers the same document.
    #[prost(message, repeated, tag = "90")]
    pub displaced: Vec<ActRow>,
}

/// The platform's reference of a notice about a flag.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct NoticeRow {
    /// A digest of the flag's salt, which tells which flag it is.
    #[prost(bytes = "vec", tag = "1")]
    pub flag: Vec<u8>,
    /// The reference, sealed under that salt.
    #[prost(bytes = "vec", tag = "2")]
    pub sealed: Vec<u8>,
}

/// Links a case on this tag to the same case on another. Its signed text differs from tag to tag.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CaseLinkRow {
    /// The signed text on this tag.
    #[prost(string, optional, tag = "1")]
    pub case: Option<String>,
    /// The other tag.
    #[prost(bytes = "vec", tag = "2")]
    pub other: Vec<u8>,
    /// The signed text there.
    #[prost(string, optional, tag = "3")]
    pub other_case: Option<String>,
}

/// A case number of this member.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CaseRow {
    /// What was signed in its place.
    #[prost(string, tag = "1")]
    pub digest: String,
    /// The case number, sealed under the salt of the last flag that has it.
    #[prost(bytes = "vec", tag = "2")]
    pub sealed: Vec<u8>,
}

impl LocalRow {
    /// Whether a person's act is kept here.
    pub fn has_acts(&self) -> bool {
        self.exemption.is_some()
            || self.overriding.is_some()
            || self.refusal.is_some()
            || !self.confirmations.is_empty()
    }

    /// Makes the most severe live override apply, if several share this tag.
    pub(crate) fn rank_overrides(&mut self, now: Time) {
        if !self.displaced.is_empty() {
            self.displaced.extend(self.overriding.take());
            self.displaced
                .sort_by_key(|act| (act.is_live(now), act.measure, act.audit));
            self.overriding = self.displaced.pop();
        }
    }

    /// The state without anything that was granted to a particular person.
    pub(crate) fn for_stranger(&self) -> Self {
        let general = |act: Option<&ActRow>| act.filter(|act| act.holder.is_empty()).cloned();
        let exemption = general(self.exemption.as_ref());
        let overriding = general(self.overriding.as_ref());
        Self {
            exemption,
            overriding,
            group_limit: None,
            ..self.clone()
        }
    }

    /// Whether it says nothing but whose identifier it is.
    pub(crate) fn is_membership_only(&self) -> bool {
        let Self {
            customers,
            group_limit,
            ..
        } = self.clone();
        *self
            == Self {
                customers,
                group_limit,
                ..Self::default()
            }
    }
}

/// A person's act on a subject. Which fields are set depends on its kind.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ActRow {
    /// The measure that it is about.
    #[prost(uint32, tag = "1")]
    pub measure: u32,
    /// When it was done, µs.
    #[prost(sint64, tag = "2")]
    pub at: i64,
    /// Until when it holds, µs, exclusive; none: it does not end by time.
    #[prost(sint64, optional, tag = "3")]
    pub until: Option<i64>,
    /// Since when the measure that it answers had been announced, µs.
    #[prost(sint64, optional, tag = "4")]
    pub announced_since: Option<i64>,
    /// Who did it.
    #[prost(string, tag = "5")]
    pub by: String,
    /// Why.
    #[prost(string, tag = "6")]
    pub why: String,
    /// The entry of the audit log.
    #[prost(uint64, tag = "7")]
    pub audit: u64,
    /// Every tag that the action covers. Empty: only the tag under which it is stored.
    #[prost(bytes = "vec", repeated, tag = "50")]
    pub covers: Vec<Vec<u8>>,
    /// The tags that identify the person it was made for. Empty: it is for anyone with a covered identifier.
    #[prost(bytes = "vec", repeated, tag = "51")]
    pub holder: Vec<Vec<u8>>,
    /// Whether it has ended by an unconfirmed clock, and is kept only in case that clock is wrong.
    #[prost(bool, tag = "80")]
    pub ended: bool,
    /// Whether it gives way to FREEZE or more, because it was taken without a second approval under four eyes.
    #[prost(bool, tag = "90")]
    pub yields: bool,
    /// The tags of documents that a registration added to an approved action under four eyes. If there
    /// are any, the action gives way on exactly these, and each copy's `yields` says so for its own tag.
    #[prost(bytes = "vec", repeated, tag = "91")]
    pub unreviewed: Vec<Vec<u8>>,
    /// The reference of the customer it was made for, if no document identified them.
    #[prost(string, optional, tag = "92")]
    pub customer: Option<String>,
    /// The references of customers whom it reached only because a correction made them share a document.
    #[prost(string, repeated, tag = "93")]
    pub not_for: Vec<String>,
}

impl ActRow {
    /// The measure that it is about.
    pub fn measure(&self) -> Measure {
        measure(self.measure)
    }

    /// Whether it gives way to FREEZE or more on the identifier that has these tags.
    pub(crate) fn yields_on(&self, tags: &[SubjectTag]) -> bool {
        if self.unreviewed.is_empty() {
            return self.yields;
        }
        tags.iter()
            .any(|tag| self.unreviewed.iter().any(|it| *it == tag.0))
    }

    /// Whether it lists one of these tags as covered.
    pub(crate) fn lists(&self, tags: &[SubjectTag]) -> bool {
        tags.iter()
            .any(|tag| self.covers.iter().any(|it| *it == tag.0))
    }

    /// Whether it holds at `at`: from when it was done, up to and without its end.
    pub fn holds(&self, at: Time) -> bool {
        self.at <= at.micros() && self.until.is_none_or(|until| at.micros() < until)
    }

    /// Whether it has not expired.
    pub(crate) fn is_live(&self, now: Time) -> bool {
        self.ends_at().is_none_or(|end| end > now)
    }

    /// Whether it is known to have been taken for someone other than this customer.
    pub(crate) fn is_not_for(&self, reference: &str) -> bool {
        self.not_for.iter().any(|it| it == reference)
    }

    /// When it ends, if time ends it.
    pub fn ends_at(&self) -> Option<Time> {
        self.until.and_then(Time::from_micros)
    }
}

/// A measure that waits for a person.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct QueueRow {
    /// The measure.
    #[prost(uint32, tag = "1")]
    pub measure: u32,
}

/// An open dispute.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct DisputeRow {
    /// The subject's tag.
    #[prost(bytes = "vec", tag = "1")]
    pub subject: Vec<u8>,
    /// The issuer of the disputed flags, which must answer.
    #[prost(string, tag = "2")]
    pub issuer: String,
    /// For which reason they were raised.
    #[prost(uint32, tag = "3")]
    pub reason: u32,
    /// Since when it is open, µs.
    #[prost(sint64, tag = "4")]
    pub since: i64,
    /// When the flags lapse unless it is answered before, µs.
    #[prost(sint64, tag = "5")]
    pub deadline: i64,
    /// The latest flag of the disputed case, 32 bytes; or an activity of this member, where there is no reason.
    #[prost(bytes = "vec", tag = "6")]
    pub flag: Vec<u8>,
    /// A hash of the one case that it covers; empty if it covers all cases.
    #[prost(bytes = "vec", tag = "60")]
    pub case: Vec<u8>,
    /// For a dispute at the counter: the entry, in the counter's protocol.
    #[prost(bytes = "vec", tag = "61")]
    pub entry: Vec<u8>,
}

/// An entry's bytes with their hash, as stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedRow {
    /// The hash.
    pub hash: Digest,
    /// The entry's exact bytes.
    pub entry: Vec<u8>,
}

impl StoredRow for SealedRow {
    const COLUMN: Column = Column::Audit;

    fn encode(&self) -> Vec<u8> {
        [&self.hash.0[..], &self.entry].concat()
    }

    fn decode(bytes: &[u8]) -> Result<Self, LedgerError> {
        let (hash, entry) = bytes
            .split_first_chunk()
            .ok_or_else(|| LedgerError::corrupt(Column::Audit, "an entry without its hash"))?;
        Ok(Self {
            hash: Digest(*hash),
            entry: entry.to_vec(),
        })
    }
}

/// The member's settings under which all subjects were decided.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SettingsRow {
    /// Their digest, 32 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub digest: Vec<u8>,
    /// The tags of the placeholders, which the digest does not cover.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub placeholders: Vec<Vec<u8>>,
}
