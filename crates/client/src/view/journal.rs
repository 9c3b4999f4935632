//! The journal entries that lead from a statement to a measure, decoded. `docs/guides/monitoring.md` lists all kinds.

use interlock_record::{Measure, Time};
use interlock_wire::v1;
use serde::Deserialize;

use super::{Scope, time};
use crate::Error;

/// A journal entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalEntryView {
    /// Its number, from 1.
    pub number: u64,
    /// Its cursor.
    pub cursor: String,
    /// The node's time when it was written.
    pub recorded_at: Time,
    /// What happened; `None` for kinds that are not decoded.
    pub event: Option<JournalEventView>,
}

/// What a journal entry records.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum JournalEventView {
    /// The node accepted a statement.
    Accepted(StatementKind, AcceptedView),
    /// The consortium announced a measure.
    Announced(MeasureChangeView),
    /// The consortium's measure took effect.
    Effective(MeasureChangeView),
    /// Late evidence corrected the consortium's earlier decisions.
    Revised(MeasureChangeView),
    /// The measure that this member enforces changed.
    Applied(AppliedView),
    /// The breaker held a record.
    Held(RecordView),
    /// The content of the statement with this id was erased.
    Erased(String),
}

/// The kinds of statements that concern one borrower's flags.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StatementKind {
    /// A flag.
    Flag,
    /// The withdrawal of a flag or a cure.
    Withdraw,
    /// A dispute.
    Dispute,
    /// The answer to a dispute.
    Resolve,
    /// A repayment or a verification.
    Cure,
    /// A member's report of the measure that it applied.
    Receipt,
}

/// An accepted statement.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct AcceptedView {
    /// Its id.
    pub statement: String,
    /// Its subject's tag; `None` if it concerns an application or a loan, or its target is unknown or erased.
    pub subject: Option<String>,
    /// Its record.
    #[serde(flatten)]
    pub record: RecordView,
}

/// A record's place.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub struct RecordView {
    /// `MEMBER/FEED`; empty where it would reveal another lender's applicant.
    pub feed: String,
    /// The sequence number.
    pub sequence: u64,
}

/// A change of the consortium's decision.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct MeasureChangeView {
    /// The subject's tag.
    pub subject: String,
    /// The measure before.
    pub from: Measure,
    /// The measure from then on.
    pub to: Measure,
    /// When.
    pub at: Time,
    /// The ids of the flags that support a rise, or that stopped supporting the measure before.
    pub because: Vec<String>,
}

/// A change of the measure that this member enforces.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct AppliedView {
    /// The subject's tag.
    pub subject: String,
    /// The measure from then on.
    pub to: Measure,
    /// When.
    pub at: Time,
    /// The name of an [`AppliedBecause`](super::AppliedBecause).
    pub because: String,
}

impl RecordView {
    /// The member that signed it, unless the node withholds that.
    pub fn member(&self) -> Option<&str> {
        self.feed.split_once('/').map(|(member, _)| member)
    }
}

impl TryFrom<v1::WatchJournalResponse> for JournalEntryView {
    type Error = Error;

    fn try_from(entry: v1::WatchJournalResponse) -> Result<Self, Error> {
        let v1::WatchJournalResponse {
            cursor,
            number,
            recorded_at,
            kind,
            detail,
        } = entry;
        let invalid = || Error::InvalidResponse(format!("journal entry {number} is malformed"));
        let event = event(&kind, &detail).map_err(|_| invalid())?;
        Ok(Self {
            number,
            cursor,
            recorded_at: time(recorded_at).ok_or_else(invalid)?,
            event,
        })
    }
}

fn event(kind: &str, detail: &str) -> serde_json::Result<Option<JournalEventView>> {
    #[derive(Deserialize)]
    struct Scoped {
        scope: String,
        #[serde(flatten)]
        change: MeasureChangeView,
    }

    #[derive(Deserialize)]
    struct Erased {
        statement: String,
    }

    let accepted =
        |kind| serde_json::from_str(detail).map(|it| Some(JournalEventView::Accepted(kind, it)));
    let decided = |event: fn(MeasureChangeView) -> JournalEventView| {
        let Scoped { scope, change } = serde_json::from_str(detail)?;
        Ok((scope == Scope::Consortium.name()).then(|| event(change)))
    };

    match kind {
        "FLAG_ACCEPTED" => accepted(StatementKind::Flag),
        "WITHDRAW_ACCEPTED" => accepted(StatementKind::Withdraw),
        "DISPUTE_ACCEPTED" => accepted(StatementKind::Dispute),
        "RESOLVE_ACCEPTED" => accepted(StatementKind::Resolve),
        "CURE_ACCEPTED" => accepted(StatementKind::Cure),
        "RECEIPT_ACCEPTED" => accepted(StatementKind::Receipt),
        "DECISION_ANNOUNCED" => decided(JournalEventView::Announced),
        "DECISION_EFFECTIVE" => decided(JournalEventView::Effective),
        "DECISION_REVISED" => decided(JournalEventView::Revised),
        "DECISION_APPLIED" => serde_json::from_str(detail)
            .map(JournalEventView::Applied)
            .map(Some),
        "BREAKER_TRIPPED" => serde_json::from_str(detail)
            .map(JournalEventView::Held)
            .map(Some),
        "STATEMENT_ERASED" => serde_json::from_str(detail)
            .map(|Erased { statement }| Some(JournalEventView::Erased(statement))),
        _ => Ok(None),
    }
}
