//! Loan reports and their outcomes.

use interlock_record::{Measure, Statement, StatementId, SubjectTag, Time, WithdrawCause};
use interlock_types::loans::LoanState;

use crate::ledger::rows::{Absence, ListEdition, ListTotals, LoanRow, LostActivity, LostDispute};
use crate::local::{Actor, IdentifierTags};
use crate::replica::step::interface::publishing::Seed;

/// A batch of loan reports.
#[derive(Debug, Clone)]
#[expect(clippy::struct_excessive_bools, reason = "independent options")]
pub struct LoanBatch {
    /// The reports, in any order.
    pub reports: Vec<LoanReport>,
    /// Whether the reports only add to the loans' histories.
    pub is_backfill: bool,
    /// Whether to refuse a report whose flag the breaker would hold.
    pub within_quota: bool,
    /// Whether to refuse every report that does not continue a steady loan.
    pub is_routine_only: bool,
    /// The source of salts and content ids.
    pub seed: Seed,
    /// Who reports, for the audit log.
    pub author: Actor,
    /// The import whose states are removed from these loans, instead of storing the reports.
    pub undo: Option<u64>,
    /// Whether to sign the waiting flags of these loans, instead of storing the reports.
    pub signs_waiting: bool,
    /// Set if the reports are part of a complete list.
    pub list: Option<ListPart>,
    /// Set if a complete list lacks these loans. The reports are then not stored.
    pub absent_from: Option<FinishedList>,
}

/// What a batch adds to a complete list, beside its reports.
#[derive(Debug, Clone)]
pub struct ListPart {
    /// The list.
    pub edition: ListEdition,
    /// The loan numbers in its invalid reports.
    pub invalid: Vec<String>,
    /// The numbers of the loans that it has without a report.
    pub unreported: Vec<String>,
}

/// A complete list whose loans have all arrived.
#[derive(Debug, Clone)]
pub struct FinishedList {
    /// The list.
    pub edition: ListEdition,
    /// Whether too many loans have vanished from it at once.
    pub has_shrunk: bool,
    /// Whether the node is ready, so that loans may end.
    pub may_end: bool,
    /// Set in the batch that follows all of its absent loans.
    pub totals: Option<ListTotals>,
}

impl LoanBatch {
    /// A batch without any of the options.
    pub const fn new(reports: Vec<LoanReport>, seed: Seed, author: Actor) -> Self {
        Self {
            reports,
            is_backfill: false,
            within_quota: false,
            is_routine_only: false,
            seed,
            author,
            undo: None,
            signs_waiting: false,
            list: None,
            absent_from: None,
        }
    }

    /// Whether the lender has sent its reports. Otherwise they only name stored loans.
    pub(crate) const fn has_reports(&self) -> bool {
        self.undo.is_none() && !self.signs_waiting && self.absent_from.is_none()
    }

    /// Whether the lender reports the loans' current states with it.
    pub(crate) const fn has_current_reports(&self) -> bool {
        self.has_reports() && !self.is_backfill
    }
}

/// A validated report on one loan.
#[derive(Debug, Clone)]
pub struct LoanReport {
    /// The loan number.
    pub loan: String,
    /// The borrower's identifiers, each with its type, the preferred one first.
    pub borrower: Vec<IdentifierTags>,
    /// The tags of the placeholders that it gave beside them. The stored loan loses these.
    pub placeholders: Vec<SubjectTag>,
    /// The pepper epochs in which the borrower's tags are known.
    pub epochs: Vec<u32>,
    /// The loan's state.
    pub state: LoanState,
    /// Whether it replaces a different report with the same `as_of`.
    pub correction: bool,
    /// Whether it reinstates the loan after a lost dispute, or confirms a buy-back or another borrower.
    pub new_facts: bool,
    /// Whether it says that the loan is not to be shared.
    pub keep_private: bool,
    /// The grant date in µs, even if the report does not ask to share the loan.
    pub granted_at: Option<i64>,
    /// The [digest](crate::ledger::rows::NamedApplicationRow::digest_of) of the application's number.
    pub application: Option<u64>,
    /// What the node knows of the loan's entry at the counter.
    pub entry: CounterEntry,
    /// With `new_facts`: the date of the reinstatement in µs, if the report only repeats a stored state.
    pub reinstated_at: Option<i64>,
}

impl LoanReport {
    /// Names a stored loan in a batch that merges no reports; `None` if the row lacks its number.
    pub fn of_row(row: &LoanRow, state: &LoanState) -> Option<Self> {
        Some(Self::repeating(row.number.clone()?, row, state.clone()))
    }

    /// A report of a state of the loan with this number and row, for its stored borrower.
    pub fn repeating(loan: String, row: &LoanRow, state: LoanState) -> Self {
        Self {
            loan,
            borrower: row.borrower(),
            epochs: vec![row.epoch],
            state,
            correction: false,
            new_facts: false,
            keep_private: false,
            granted_at: None,
            application: None,
            entry: CounterEntry::Unknown,
            reinstated_at: None,
            placeholders: Vec::new(),
        }
    }
}

/// The state of a loan's entry at the counter. Another call may have made the entry, so the loan's row
/// cannot tell. The node reads it for the engine, which lacks the counter key.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum CounterEntry {
    /// The node knows of no entry: there is none, the node has no copy of it, or the report does not
    /// depend on it.
    #[default]
    Unknown,
    /// Other members count the loan as running.
    Running,
    /// The same, and another call has recorded it with this grant date, µs.
    Recorded(i64),
    /// The entry is closed.
    Ended,
    /// The entry has lost this dispute.
    Lost(LostActivity),
}

impl CounterEntry {
    /// Whether the loan is known to have an entry.
    pub(crate) const fn exists(self) -> bool {
        !matches!(self, Self::Unknown)
    }

    /// The grant date of a running entry that another call has recorded, µs.
    pub(crate) const fn recorded_grant(self) -> Option<i64> {
        match self {
            Self::Recorded(granted_at) => Some(granted_at),
            _ => None,
        }
    }

    /// The dispute that the entry has lost.
    pub(crate) const fn lost(self) -> Option<LostActivity> {
        match self {
            Self::Lost(dispute) => Some(dispute),
            _ => None,
        }
    }
}

/// The answer to a [`LoanBatch`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LoansReported {
    /// One for each report.
    pub outcomes: Vec<LoanOutcome>,
    /// The sequence number of the last record written; 0 if there is none.
    pub sequence: u64,
}

/// The outcome of one report.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts about a report"
)]
pub struct LoanOutcome {
    /// What happened to the report.
    pub result: LoanResult,
    /// Why it was refused, or has less effect than its status suggests.
    pub caveat: Option<LoanCaveat>,
    /// What the sender must learn whatever the caveat is. It may be one of them.
    pub warnings: Vec<LoanCaveat>,
    /// The derived statements.
    pub statements: Vec<Statement>,
    /// Their ids; empty in a preview.
    pub ids: Vec<StatementId>,
    /// The borrower's announced measure before the report.
    pub before: Measure,
    /// The same after it.
    pub after: Measure,
    /// Whether the loan had been reported for a different borrower.
    pub borrower_corrected: bool,
    /// Whether the report has only continued a steady loan.
    pub is_routine: bool,
    /// Whether the report has changed the loan.
    pub is_change: bool,
    /// Whether it has replaced or voided an earlier report.
    pub is_correction: bool,
    /// Whether the loan's last report had been refused.
    pub ends_refusal: bool,
    /// Whether it has reversed a lost dispute.
    pub is_reinstatement: bool,
    /// In that case, the former borrower's measure before and after the report.
    pub former: (Measure, Measure),
    /// For a repayment that matched no flag: this member's open cases that may be the same loan, because
    /// they are spelled almost alike or have no number.
    pub similar_cases: Vec<String>,
    /// The imports that had sent a state with this `as_of`, unless a backend had too.
    pub imports: Vec<u64>,
    /// The earlier flag that covers the report, which therefore signed none.
    pub standing_flag: Option<StatementId>,
    /// Whether the report was resent after a restore, and the loan's statements already agree with it.
    pub is_already_signed: bool,
    /// The running loan that the report sends to the counter, which may yet refuse it. Its borrower and
    /// default are not yet updated.
    pub running: Option<Box<CountedLoan>>,
    /// In a batch of absent loans: the loan's absence afterwards, if it has one.
    pub absence: Option<Absence>,
}

impl LoanOutcome {
    /// The warnings other than the caveat.
    pub fn further_warnings(&self) -> impl Iterator<Item = LoanCaveat> {
        self.warnings
            .iter()
            .copied()
            .filter(|it| Some(*it) != self.caveat)
    }
}

/// What the counter is told about a loan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountedLoan {
    /// The date of its latest state, µs.
    pub as_of: i64,
    /// See [`LoanRow::reported_at`].
    pub reported_at: i64,
    /// The borrower's identifiers, the preferred one first.
    pub borrower: Vec<IdentifierTags>,
    /// The grant date, if a report has asked to share the loan.
    pub granted_at: Option<Time>,
    /// Whether the counter should have an entry for it.
    pub has_run: bool,
    /// The `as_of` of the latest state in which it was shared and running, µs.
    pub last_run: Option<i64>,
    /// The latest `as_of` that a close has ever covered, or that was reported in error, µs.
    pub closed_until: Option<i64>,
    /// The latest `as_of` at which a report has ever ended it, µs.
    pub ended_until: Option<i64>,
    /// Why it has ended.
    pub end: Option<WithdrawCause>,
    /// Whether it has a default that counts.
    pub has_defaulted: bool,
    /// When that default began.
    pub defaulted_at: Option<Time>,
    /// See [`LoanRow::reinstated_at`].
    pub reinstated_at: Option<i64>,
}

impl CountedLoan {
    /// Whether other members count it as running, as far as this node knows.
    pub const fn is_running(&self) -> bool {
        self.has_run && self.end.is_none()
    }
}

/// What happened to a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoanResult {
    /// It is the loan's new state, or has corrected or back-filled a past one.
    Stored,
    /// It was already stored.
    Unchanged,
    /// A later report is stored.
    Superseded,
    /// It is the loan's state, but its flag is held.
    Held,
    /// It is stored, but its flag or cure does not count.
    NotInEffect,
    /// Nothing was stored. Withdrawals and cures may have been signed, if only a flag exceeded a limit.
    Refused,
}

/// Why a report was refused, or has less effect than its status suggests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoanCaveat {
    /// A different report with the same `as_of` is stored.
    Conflict,
    /// This correction was stored before, and another has replaced it.
    AlreadyCorrected,
    /// The borrower cannot be compared with the stored one, whose tags are from this epoch.
    EpochUnknown(u32),
    /// A report with this later `as_of` is stored.
    LaterReport(Time),
    /// The quota has no room for the flag until then; `None`: never.
    OverQuota(Option<Time>),
    /// A daily limit has no room for a derived statement.
    OverDailyLimit,
    /// The breaker holds the flag's record, which has this sequence number (0 in a preview).
    Held(u64),
    /// This dispute keeps the loan's arrears from being flagged.
    Blocked(LostDispute),
    /// This dispute keeps the loan from counting as running.
    Uncounted(LostActivity),
    /// The loan has lost no dispute that a reinstatement could reverse.
    NothingToReinstate,
    /// Only a person can reinstate the loan.
    ReinstatementNeedsPerson,
    /// A reinstatement needs a notice that is new for the loan.
    ReinstatementNeedsNotice,
    /// A reinstatement must be dated after this time.
    ReinstatementTooEarly(Time),
    /// The loan is reinstated, but its latest report is too old to be flagged.
    FlaggedAtNextReport,
    /// The loan runs again, although it was settled as of this time.
    Reopened(Time),
    /// A dispute whose scope contains the loan was upheld at this time, after `as_of`.
    UpheldLater(Time),
    /// Another call has changed the loan's statements since this report was stored.
    ChangedSince,
    /// The requested activity is too old to count, or another call has ended it.
    NotCounted,
    /// The flag for this state was withdrawn, was recalled or has lapsed.
    FlagEnded,
    /// Another call reported the loan as repaid at this time, after `as_of`.
    RepaidLater(Time),
    /// Another call raised a flag that was observed at this time, after `as_of`.
    FlaggedLater(Time),
    /// `as_of` is too old for a flag.
    TooOld,
    /// The policy has no REPAID cure for OVERDUE flags.
    NoCureRule,
    /// The flag supports no measure, because the lender applied none.
    NoAppliedMeasure,
    /// The policy gives these arrears no weight.
    NoWeight,
    /// The loan's fraud flags on a phone, card or device were not withdrawn.
    FraudFlagsKept,
    /// The flag was only simulated.
    Simulated,
    /// The amount past due is below the member's minimum.
    BelowMinimum,
    /// The buyer is a member, so the loan's flags have ended.
    SoldToMember,
    /// The sold loan has lost a dispute, which another lender's node does not apply.
    SoldAfterDispute,
    /// The loan was sold without naming a buyer, so its flag continues.
    SoldWithoutBuyer,
    /// The buyer is not an active member, so the loan's flag continues.
    SoldToOutsider,
    /// The history flag must wait until then for room in its share of the quota; `None`: forever.
    HistoryOverQuota(Option<Time>),
    /// The history flag must wait for room in a daily limit.
    HistoryOverDailyLimit,
    /// The past report is withdrawn, but the one with this later `as_of` still flags the borrower.
    LaterFlagStands(Time),
    /// The reports up to this time named the former borrower, and are void.
    LaterReportsVoided(Time),
    /// A past report names someone other than the loan's borrower.
    OtherBorrower,
    /// The loan was reported in error, or for another borrower, as of this later time.
    Voided(Time),
    /// The back-fill would change the loan's current state, which has this `as_of`.
    NotPast(Time),
    /// A correction omits a document that stays flagged, because the report with this `as_of` names it.
    DocumentKept(Time),
    /// A correction omits a document, whose flags are withdrawn.
    DocumentRemoved,
    /// A document is not flagged, because the loan is or was recently disputed under another.
    DocumentWaits,
    /// The report with this later `as_of` is stored, but its flag was withdrawn, was recalled or has lapsed.
    LaterFlagEnded(Time),
    /// The loan is flagged, although it was sold to a member as of this time.
    FlaggedAfterSale(Time),
    /// The arrears up to this time do not count under all documents until they are reported again.
    HistoryIncomplete(Time),
    /// The loan's dispute is open until this deadline, although nothing in its scope counts.
    DisputeMoot(Time),
    /// The report has two identity numbers.
    SeveralIdNumbers,
    /// The flag renews or eases the current one, and the node signs it once the quota has room, from this time.
    FlagWaits(Time),
    /// The loan has moved to another borrower, although the report is not a correction with a document.
    BorrowerChanged,
    /// The report has no document and no known identifier, and is taken to be about the loan's borrower.
    BorrowerAssumed,
    /// The report names another borrower without declaring a correction or new facts.
    UnconfirmedBorrower,
    /// It reports arrears after the sale to a member as of this time, without declaring either.
    UnconfirmedBuyBack(Time),
    /// The correction applies to the only report of its date, which has this `as_of`.
    CorrectionMatched(Time),
    /// The correction matches no stored report. The nearest has this `as_of`.
    NothingCorrected(Option<Time>),
    /// The report may have been sent before the store was lost, so it raises no new flag.
    BeforeRestore,
    /// A trustee has reported something other than a repayment.
    NotARepayment,
    /// A trustee has reported a repayment under a loan number that the borrower's records do not have.
    UnmatchedRepayment,
    /// The first report of a running loan neither shares it with the counter nor marks it as private.
    NotShared,
    /// The report marks a loan as private that is already shared.
    StaysShared,
    /// An answer agrees that the loan is not the borrower's, and withdraws its flags.
    Disowned,
    /// An answer ends the loan's activity on another ground, which leaves its flags.
    FlagsStay,
    /// The loan is not shared, because its entry at the counter was erased.
    Erased,
    /// An undo leaves the flag that was observed at this time, which belongs to no stored report.
    FlagLeft(Time),
    /// An undo leaves the repayment or sale that was signed at this time, which belongs to no stored report.
    RepaymentLeft(Time),
    /// An undo may leave flags that peers have returned, and that have this date of its list.
    ReturnedFlagsLeft(Time),
    /// An undo leaves the loans of this resent import, which repeats the incomplete one that is undone.
    RepeatLeft(u64),
    /// The node has lost track of which flags waited for the quota during a recall's period.
    RecallIncomplete,
}
