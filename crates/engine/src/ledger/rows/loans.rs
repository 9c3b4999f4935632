//! The reported state of this member's loans. Times are in µs.

mod disputes;
mod lists;
mod repeats;

use interlock_record::{IdType, Measure, Span, StatementId, SubjectTag, Time};
use interlock_types::loans::{LoanState, LoanStatus};
use prost::Message;

pub use self::disputes::{LostActivity, LostDispute};
pub use self::lists::{
    Absence, ListEdition, ListMembership, ListTotals, ListedLoanRow, LoanListRow, can_be_absent,
};
pub use self::repeats::{PackedLoanRow, RepeatedStates};
use crate::local::IdentifierTags;

/// One state in a loan's history, and what the node has done about it.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct DatedState {
    /// The state.
    #[prost(message, required, tag = "1")]
    pub state: LoanState,
    /// When the report arrived, if that was before its `as_of`.
    #[prost(sint64, optional, tag = "2")]
    pub arrived_at: Option<i64>,
    /// The prefixes of the tags on which the state was flagged. They outlast the flags' erasure.
    #[prost(fixed32, repeated, tag = "3")]
    pub flagged: Vec<u32>,
    /// Whether the state comes from a correction.
    #[prost(bool, tag = "4")]
    pub is_corrected: bool,
    /// Whether only a back-fill has reported it.
    #[prost(bool, tag = "5")]
    pub is_backfilled: bool,
    /// The import that added it, unless another call has reported it since.
    #[prost(message, optional, tag = "6")]
    pub imported: Option<ImportMark>,
    /// The observation time of the earlier flag that covers this state, which therefore needed none.
    #[prost(sint64, optional, tag = "7")]
    pub covered_by: Option<i64>,
    /// Set while its flag waits for room in the quota or a daily limit.
    #[prost(message, optional, tag = "8")]
    pub waiting: Option<WaitingFlag>,
    /// Whether its flag was withheld after a restore. Only a correction can still raise it.
    #[prost(bool, tag = "9")]
    pub is_withheld: bool,
    /// The similar states that follow it. Only a [`PackedLoanRow`] has them.
    #[prost(message, optional, tag = "10")]
    pub repeats: Option<RepeatedStates>,
    /// The milder applied measure that its flag keeps, because the reported one may only echo the node's own.
    #[prost(uint32, optional, tag = "11")]
    pub kept_measure: Option<u32>,
}

/// A flag that the node signs by itself once there is room.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct WaitingFlag {
    /// When it would have been signed. Recalls match this time.
    #[prost(sint64, tag = "1")]
    pub since: i64,
    /// Whether it renews or eases the current flag, as opposed to adding history.
    #[prost(bool, tag = "2")]
    pub is_current: bool,
    /// The id prefix of the loan's latest flag at that time.
    #[prost(fixed64, optional, tag = "3")]
    pub follows: Option<u64>,
    /// Whether the flag that it replaces was more severe, and is already withdrawn.
    #[prost(bool, tag = "4")]
    pub is_easing: bool,
}

/// What an import added to a loan together with one state.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ImportMark {
    /// The import's id.
    #[prost(uint64, tag = "1")]
    pub id: u64,
    /// The id prefixes of the cures and withdrawals that were derived from the state.
    #[prost(fixed64, repeated, tag = "2")]
    pub ends: Vec<u64>,
    /// The tag prefixes of the state's documents, if only imports have named them.
    #[prost(fixed32, repeated, tag = "3")]
    pub documents: Vec<u32>,
    /// The later imports that have sent the same state.
    #[prost(uint64, repeated, tag = "4")]
    pub repeated_by: Vec<u64>,
}

impl DatedState {
    /// The imports that have sent this state, unless a backend has sent it too.
    pub(crate) fn imports(&self) -> impl Iterator<Item = u64> {
        self.imported
            .iter()
            .flat_map(|it| [it.id].into_iter().chain(it.repeated_by.iter().copied()))
    }

    /// The applied measure of its flags.
    pub fn flagged_measure(&self) -> Measure {
        super::measure(self.kept_measure.unwrap_or(self.state.applied_measure))
    }

    /// The observation time of its flags. A flag from the future would be inert.
    pub fn observed_at(&self) -> i64 {
        self.arrived_at.unwrap_or(self.state.as_of)
    }

    /// Whether a flag with this observation time is the state's own, or the one that covers it.
    pub(crate) fn is_flagged_by(&self, observed_at: Time) -> bool {
        [Some(self.state.as_of), self.arrived_at, self.covered_by]
            .contains(&Some(observed_at.micros()))
    }
}

/// Everything that the reports on one loan add up to.
#[derive(Clone, PartialEq, Eq, Message)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are the stored format"
)]
pub struct LoanRow {
    /// The random id of the content key that seals the row in backups, 32 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub content_id: Vec<u8>,
    /// When a report last changed the row.
    #[prost(sint64, tag = "2")]
    pub reported_at: i64,
    /// The report with the latest `as_of`, not counting back-fills. Without one, `as_of` is `i64::MIN`.
    #[prost(message, required, tag = "3")]
    pub latest: LoanState,
    /// The latest earlier report that is not a sale. It determines the flag of a sold loan.
    #[prost(message, optional, tag = "4")]
    pub previous: Option<LoanState>,
    /// The latest request to record the activity.
    #[prost(message, optional, tag = "5")]
    pub grant: Option<GrantRow>,
    /// Whether a report has marked the loan as private, and no later one has asked to share it.
    #[prost(bool, tag = "53")]
    pub is_private: bool,
    /// The latest `as_of` with the status "reported in error", or with another borrower. Earlier reports are void.
    #[prost(sint64, optional, tag = "6")]
    pub voided_at: Option<i64>,
    /// The latest `as_of` of a report that declared new facts.
    #[prost(sint64, optional, tag = "7")]
    pub new_facts_at: Option<i64>,
    /// The date of new facts that have lifted a block without a person's confirmation. Only stored data has any.
    #[prost(sint64, optional, tag = "54")]
    pub unblocked_at: Option<i64>,
    /// The date of the last reinstatement that a person has confirmed.
    #[prost(sint64, optional, tag = "47")]
    pub reinstated_at: Option<i64>,
    /// The reference of the notice that the borrower got about it.
    #[prost(string, optional, tag = "50")]
    pub reinstatement_notice: Option<String>,
    /// The disputes that it has lost since it was last flagged or reinstated. Kept here because retention
    /// erases them.
    #[prost(message, repeated, tag = "48")]
    pub lost_disputes: Vec<LostDispute>,
    /// Whether a dispute suppressed its latest report, kept it from counting as running, or was conceded since.
    #[prost(bool, tag = "49")]
    pub is_listed: bool,
    /// When the last of `lost_disputes` was upheld. A stored row may have only this and the next field.
    #[prost(sint64, optional, tag = "8")]
    pub upheld_at: Option<i64>,
    /// Equal to `upheld_at` if new arrears end the block.
    #[prost(sint64, optional, tag = "46")]
    pub upheld_as_repaid_at: Option<i64>,
    /// The borrower's identifiers from all reports, the preferred one first.
    #[prost(message, repeated, tag = "9")]
    pub identifiers: Vec<LoanIdentifierRow>,
    /// The pepper epoch in force at `reported_at`.
    #[prost(uint32, tag = "10")]
    pub epoch: u32,
    /// Id prefixes of the statements derived from reports, as opposed to those from other calls.
    #[prost(fixed64, repeated, tag = "11")]
    pub derived: Vec<u64>,
    /// Whether flags were only simulated at `reported_at`.
    #[prost(bool, tag = "12")]
    pub simulated: bool,
    /// The `as_of` for which a flag was last written. It outlasts the flag's erasure.
    #[prost(sint64, optional, tag = "13")]
    pub flagged_as_of: Option<i64>,
    /// Hashes of the corrections that were stored for the latest `as_of`.
    #[prost(fixed64, repeated, tag = "14")]
    pub corrections: Vec<u64>,
    /// The numbers of the document types that were a report's preferred one. Only read, in a row without `history`.
    #[prost(uint32, repeated, tag = "15")]
    pub leading_types: Vec<u32>,
    /// All states that are not void, the oldest first, including `latest`. A stored row may have only `latest`.
    #[prost(message, repeated, tag = "16")]
    pub history: Vec<DatedState>,
    /// Hashes of the corrections that were stored for earlier times.
    #[prost(fixed64, repeated, tag = "17")]
    pub past_corrections: Vec<u64>,
    /// The documents that reports have named, as opposed to adopted ones. Each is flagged.
    #[prost(message, repeated, tag = "18")]
    pub documents: Vec<DocumentRow>,
    /// A correction has overruled the identifiers in all reports up to this `as_of`.
    #[prost(sint64, optional, tag = "19")]
    pub corrected_until: Option<i64>,
    /// A dispute has cleared the borrower of all arrears up to this time.
    #[prost(sint64, optional, tag = "20")]
    pub cleared_until: Option<i64>,
    /// The loan number. A stored row may lack it, unless the loan is imported or shared, or has a waiting flag.
    #[prost(string, optional, tag = "21")]
    pub number: Option<String>,
    /// The id prefixes of the flags that an undo has withdrawn. Their states may be reported again.
    #[prost(fixed64, repeated, tag = "22")]
    pub undone: Vec<u64>,
    /// Set once the loan has been queued for a counter.
    #[prost(message, optional, tag = "23")]
    pub counted: Option<super::CountedLoanRow>,
    /// The latest `as_of` of a state that was dropped as void, or `i64::MIN`. A stored row may lack it.
    #[prost(sint64, optional, tag = "24")]
    pub last_dropped: Option<i64>,
    /// The grant dates in the reports, whether or not the loan is shared, ordered by `as_of`. Of consecutive
    /// reports with one date, only the first and the last are listed.
    #[prost(message, repeated, tag = "41")]
    pub grant_dates: Vec<GrantRow>,
    /// The applications that the reports name, listed like `grant_dates`.
    #[prost(message, repeated, tag = "45")]
    pub applications: Vec<super::NamedApplicationRow>,
    /// When the loan last began to run or got a new tag, at the latest. A stored row may lack it.
    #[prost(sint64, optional, tag = "51")]
    pub monitored_since: Option<i64>,
    /// Set if planning its latest report found nothing to sign or to warn of.
    #[prost(message, optional, tag = "52")]
    pub steady: Option<SteadyRow>,
    /// The complete list that last had it.
    #[prost(message, optional, tag = "55")]
    pub list: Option<ListMembership>,
    /// Its last absence from that list. [`Self::absence`] says whether that still holds.
    #[prost(message, optional, tag = "56")]
    pub absence: Option<Absence>,
    /// Whether its latest report may only have been resent after a loss, and so is older than `reported_at`.
    #[prost(bool, tag = "57")]
    pub is_resent: bool,
}

/// Lets the next similar report on a loan skip the planning.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SteadyRow {
    /// A hash of the evidence and the context that the plan was made from.
    #[prost(fixed64, tag = "1")]
    pub inputs: u64,
    /// The id of the flag that covers the loan's arrears, if it has any.
    #[prost(bytes = "vec", tag = "2")]
    pub standing_flag: Vec<u8>,
}

/// A document that a report has named.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct DocumentRow {
    /// The prefix of one of its tags.
    #[prost(fixed32, tag = "1")]
    pub tag: u32,
    /// The `as_of` of the latest such report.
    #[prost(sint64, tag = "2")]
    pub as_of: i64,
}

/// The grant date in one report.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct GrantRow {
    /// The `as_of` of the report.
    #[prost(sint64, tag = "1")]
    pub as_of: i64,
    /// The grant date.
    #[prost(sint64, tag = "2")]
    pub granted_at: i64,
}

/// One identifier of a loan's borrower.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct LoanIdentifierRow {
    /// The number of its type.
    #[prost(uint32, tag = "1")]
    pub id_type: u32,
    /// Its tags, the oldest first, 32 bytes each.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub tags: Vec<Vec<u8>>,
    /// The index of the tag that was current when the identifier was last given.
    #[prost(uint32, tag = "3")]
    pub current: u32,
}

impl LoanIdentifierRow {
    /// The identifier, unless the row is damaged.
    pub fn identifier(&self) -> Option<IdentifierTags> {
        let all: Vec<_> = self
            .tags
            .iter()
            .filter_map(|tag| SubjectTag::from_slice(tag))
            .collect();
        let current = *all.get(self.current as usize)?;
        Some(IdentifierTags {
            id_type: IdType::from_number(self.id_type),
            current,
            all,
        })
    }

    /// Whether it is this identifier, with the same current tag and at least its other tags.
    pub(crate) fn includes(&self, identifier: &IdentifierTags) -> bool {
        let current = self.tags.get(self.current as usize);
        let has = |tag: &SubjectTag| self.tags.iter().any(|it| *it == tag.0);
        IdType::from_number(self.id_type) == identifier.id_type
            && current.is_some_and(|it| *it == identifier.current.0)
            && identifier.all.iter().all(has)
    }
}

impl From<&IdentifierTags> for LoanIdentifierRow {
    fn from(identifier: &IdentifierTags) -> Self {
        let current = identifier
            .all
            .iter()
            .position(|tag| *tag == identifier.current);
        Self {
            id_type: identifier.id_type.map_or(0, |it| it.number().into()),
            tags: identifier.all.iter().map(|tag| tag.to_vec()).collect(),
            current: current
                .and_then(|index| index.try_into().ok())
                .unwrap_or_default(),
        }
    }
}

impl LoanRow {
    /// The most states kept for a loan, and the most hashes of past corrections. The oldest are dropped.
    pub(crate) const MAX_STATES: usize = 400;

    /// How a statement is named in `derived`.
    pub(crate) fn id_prefix(id: StatementId) -> u64 {
        u64::from_be_bytes(*id.0.first_chunk().expect("an id has 32 bytes"))
    }

    /// How a tag is named in [`DocumentRow`] and [`DatedState::flagged`].
    pub(crate) fn tag_prefix(tag: SubjectTag) -> u32 {
        u32::from_be_bytes(*tag.0.first_chunk().expect("a tag has 32 bytes"))
    }

    /// The borrower's identifiers, the preferred one first.
    pub fn borrower(&self) -> Vec<IdentifierTags> {
        self.identifiers
            .iter()
            .filter_map(LoanIdentifierRow::identifier)
            .collect()
    }

    /// The tags of all the borrower's identifiers, under every pepper.
    pub(crate) fn borrower_tags(&self) -> Vec<SubjectTag> {
        self.borrower().into_iter().flat_map(|it| it.all).collect()
    }

    /// Whether the loan has a current state. It has none if it was only back-filled.
    pub const fn has_latest(&self) -> bool {
        self.latest.as_of != i64::MIN
    }

    /// Whether its latest state, or its absence from its list, has ended the loan.
    pub fn has_ended(&self) -> bool {
        self.latest.status().has_ended() || self.has_ended_as_absent()
    }

    /// Whether the loan has a current state, and has not ended.
    pub fn is_running(&self) -> bool {
        self.has_latest() && !self.has_ended()
    }

    /// The latest time at which the loan can have begun to run with its present tags.
    pub fn latest_start(&self) -> i64 {
        self.monitored_since.unwrap_or(self.reported_at)
    }

    /// The state to show: the current one, or else the last of the history.
    pub fn shown(&self) -> &LoanState {
        match self.history.last() {
            Some(last) if !self.has_latest() => &last.state,
            _ => &self.latest,
        }
    }

    pub(crate) fn state_at(&self, as_of: i64) -> Option<&DatedState> {
        self.history.get(self.place_of(as_of)?)
    }

    pub(crate) fn state_at_mut(&mut self, as_of: i64) -> Option<&mut DatedState> {
        self.place_of(as_of).map(|place| &mut self.history[place])
    }

    fn place_of(&self, as_of: i64) -> Option<usize> {
        self.history
            .binary_search_by_key(&as_of, |it| it.state.as_of)
            .ok()
    }

    /// Whether the current flag waits for the quota.
    pub fn has_waiting_flag(&self) -> bool {
        self.dated_payment()
            .and_then(|it| it.waiting)
            .is_some_and(|it| it.is_current)
    }

    /// The entry of [`Self::payment`] in the history.
    pub(crate) fn dated_payment(&self) -> Option<&DatedState> {
        self.state_at(self.payment()?.as_of)
    }

    pub(crate) fn has_derived(&self, id: StatementId) -> bool {
        self.derived.contains(&Self::id_prefix(id))
    }

    /// When the row expires.
    pub fn expires_at(&self, retention: Span) -> Time {
        Time::from_micros(self.reported_at)
            .unwrap_or(Time::MIN)
            .plus(retention)
    }

    /// Drops the states that are past the retention, except the one to show. Returns whether there were any.
    pub(crate) fn drop_expired_states(&mut self, retention: Span, now: Time) -> bool {
        let shown = self.shown().as_of;
        let count = self.state_count();
        let is_recent = |as_of| Time::from_micros(as_of).is_some_and(|at| now < at.plus(retention));
        self.drop_states(|as_of| as_of != shown && !is_recent(as_of));
        self.state_count() < count
    }

    /// Drops states by their `as_of`, the oldest first. Once a state is kept, so is the rest of its run.
    pub(crate) fn drop_states(&mut self, mut is_dropped: impl FnMut(i64) -> bool) {
        self.history.retain_mut(|it| {
            while is_dropped(it.state.as_of) {
                if !it.advance() {
                    return false;
                }
            }
            true
        });
    }

    /// The latest report that says whether the loan is in arrears. A sale does not.
    pub fn payment(&self) -> Option<&LoanState> {
        match self.latest.status() {
            LoanStatus::Sold => self.previous.as_ref(),
            _ => self.has_latest().then_some(&self.latest),
        }
    }
}
