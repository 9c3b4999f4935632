//! The counter's protocol, with the limits and the states of entries that both ends must agree on.

mod closes;
mod merge;
mod replay;

use interlock_record::{FeedId, Span, Time};

pub use crate::generated::counter::v1::*;
use crate::v1::{ActivityKind, IdType, Outcome, WithdrawCause};

/// The most updates in one `Put`, checks in one batch, and entries in one page.
pub const MAX_BATCH: usize = 256;
/// The most ids in one `Get`, or for one entry.
pub const MAX_IDS: usize = 2_048;
/// The most marks in one `Sync`.
pub const MAX_MARKS: usize = 4_096;
/// An entry that is closed and resumed more often keeps only its latest disputes.
pub const MAX_EARLIER_DISPUTES: usize = 8;
/// The most identifiers of one person, including the registered ones.
pub const MAX_IDENTIFIERS: usize = 128;
/// The largest request or response.
pub const MAX_MESSAGE_BYTES: usize = 16 << 20;
/// Fewer other users of an identifier than this are not counted.
pub const MIN_PEOPLE: u32 = 3;
/// The number at which counts of other users stop.
pub const MAX_PEOPLE: u32 = 30;
/// The periods for which other users are counted.
pub const WINDOW_DAYS: [u16; 4] = [1, 7, 30, 180];
/// How long a link between a person and an identifier lasts.
pub const LINK_LIFE: Span = Span::from_days(180);

impl From<Result<CallResponse, tonic::Status>> for CheckResult {
    fn from(result: Result<CallResponse, tonic::Status>) -> Self {
        match result {
            Ok(response) => Self {
                response: Some(response),
                ..Self::default()
            },
            Err(error) => Self {
                response: None,
                code: error.code().into(),
                message: error.message().to_owned(),
                details: error.details().to_vec(),
            },
        }
    }
}

impl From<CheckResult> for Result<CallResponse, tonic::Status> {
    fn from(
        CheckResult {
            response,
            code,
            message,
            details,
        }: CheckResult,
    ) -> Self {
        response.ok_or_else(|| tonic::Status::with_details(code.into(), message, details.into()))
    }
}

/// The feed that a counter's certificate names. Its key is in no charter, so peers refuse it.
#[expect(clippy::missing_panics_doc, reason = "the name is a constant")]
pub fn feed() -> FeedId {
    FeedId::new("counter".parse().expect("a valid member id"), 1)
}

/// A time of the protocol.
pub fn time(micros: i64) -> Time {
    Time::from_micros(micros).unwrap_or(if micros < 0 { Time::MIN } else { Time::MAX })
}

impl call_request::Operation {
    /// Whether it checks an application or a drawdown, for which a borrower waits.
    pub const fn is_check(&self) -> bool {
        matches!(self, Self::Check(_) | Self::Drawdown(_))
    }
}

impl Entry {
    /// Whether it links a person to a phone, card or device.
    pub fn is_link(&self) -> bool {
        self.kind() == ActivityKind::Unspecified
    }

    /// Whether its owner has withdrawn it as untrue.
    pub fn is_retracted(&self) -> bool {
        self.cause().retracts()
    }

    /// When a dispute has ended it, or will unless it is answered.
    pub fn disproved_at(&self) -> Option<i64> {
        let dispute = self
            .dispute
            .as_ref()
            .filter(|it| it.outcome() != Outcome::Rejected)?;
        Some(dispute.answered_at.unwrap_or(dispute.deadline))
    }

    /// Whether it counts at `now`, if only as history.
    pub fn is_true(&self, now: i64) -> bool {
        !self.is_retracted() && self.disproved_at().is_none_or(|end| now < end)
    }

    /// Whether it counts at `now`, and is not closed.
    pub fn is_running(&self, now: i64) -> bool {
        self.closed_at.is_none() && self.is_true(now)
    }

    /// Its dispute, if that awaits an answer at `now`.
    pub fn open_dispute(&self, now: i64) -> Option<&EntryDispute> {
        if self.closed_at.is_some() {
            return None;
        }
        self.dispute
            .as_ref()
            .filter(|dispute| dispute.answered_at.is_none() && now < dispute.deadline)
    }

    /// All of its disputes, the oldest first.
    pub fn dispute_results(&self) -> impl Iterator<Item = EntryDispute> {
        self.earlier_disputes
            .iter()
            .cloned()
            .chain(self.dispute_result())
    }

    /// Its dispute, where closing the entry before the deadline counts as a correction.
    pub fn dispute_result(&self) -> Option<EntryDispute> {
        let mut dispute = self.dispute.clone()?;
        if dispute.answered_at.is_none() && self.closed_at.is_some_and(|at| at < dispute.deadline) {
            dispute.answered_at = self.closed_at;
            dispute.outcome = Outcome::Corrected.into();
        }
        Some(dispute)
    }

    /// Whether recording its case again under an identifier of this type has no effect. An entry under a
    /// phone, card or device is counted for no document.
    pub fn stands_for(&self, id_type: IdType) -> bool {
        let outcome = self.dispute.as_ref().map(EntryDispute::outcome);
        let is_kept = matches!(
            self.cause(),
            WithdrawCause::Unspecified | WithdrawCause::Repaid | WithdrawCause::DisputeUpheld
        ) || matches!(outcome, Some(Outcome::Upheld | Outcome::Corrected));
        let is_document = |it: IdType| {
            it.try_into()
                .is_ok_and(interlock_record::IdType::is_document)
        };
        is_kept && (is_document(self.id_type()) || !is_document(id_type))
    }

    /// Whether closing it for this cause changes anything.
    pub fn is_closed_by(&self, cause: WithdrawCause) -> bool {
        let ends_device_use = self.is_disowned && cause != WithdrawCause::DisputeUpheld;
        self.closed_at.is_none() || (cause.retracts() && (!self.is_retracted() || ends_device_use))
    }

    /// Whether an import is among its senders.
    pub fn is_imported(&self) -> bool {
        self.senders.iter().any(|it| *it != 0)
    }

    /// Notes who has recorded it, in place of the senders that its owner has `lost`.
    pub fn add_sender(&mut self, sender: u64, lost: &[u64]) {
        /// An entry that more imports than this have sent stays when they are undone.
        const MAX_SENDERS: usize = 8;
        self.senders.retain(|it| !lost.contains(it));
        if !self.senders.iter().any(|it| [0, sender].contains(it)) {
            self.senders.push(sender);
            if sender == 0 || self.senders.len() > MAX_SENDERS {
                self.senders = vec![0];
            }
        }
    }

    /// Whether the undo of an import removes it.
    pub fn is_undone_by(&self, Undo { sender, repeats }: &Undo) -> bool {
        self.senders.contains(sender)
            && self
                .senders
                .iter()
                .all(|it| it == sender || repeats.contains(it))
            && !self.is_reported
            && !self.is_retracted()
    }

    /// The pseudonyms under which a loan's default is noted.
    pub fn default_subjects(&self) -> impl Iterator<Item = Vec<u8>> {
        self.documents.iter().chain(&self.joined).cloned()
    }
}

/// When the entries under one pseudonym expire. A link extends the life of its applications.
#[derive(Debug)]
pub struct Expiry {
    /// Each application with a link, and when a later check last added one.
    linked: std::collections::BTreeMap<Vec<u8>, i64>,
}

impl Expiry {
    /// For a row with these entries.
    pub fn new<'a>(entries: impl IntoIterator<Item = &'a Entry>) -> Self {
        let mut expiry = Self { linked: [].into() };
        for link in entries {
            for id in &link.applications {
                let added_at = expiry.linked.entry(id.clone()).or_default();
                *added_at = (*added_at).max(if link.is_added { link.observed_at } else { 0 });
            }
        }
        expiry
    }

    /// When one of them expires.
    pub fn of(&self, entry: &Entry) -> i64 {
        let (from, life) = match (entry.kind().try_into(), self.linked.get(&entry.id)) {
            (Ok(kind), None) => (
                entry.observed_at,
                interlock_rules::limits::activity_kept(kind),
            ),
            (_, added_at) => (
                entry.observed_at.max(added_at.map_or(0, |it| *it)),
                LINK_LIFE,
            ),
        };
        from.saturating_add(life.micros())
    }
}

impl WithdrawCause {
    fn retracts(self) -> bool {
        self.try_into()
            .is_ok_and(interlock_rules::evidence::retracts)
    }
}
