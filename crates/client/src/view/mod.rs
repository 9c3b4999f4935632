//! Typed views of the API's responses. `interlock -o json` serialises these, so their JSON is stable.
//! Ids, tags and digests are lower-case hexadecimal; times are in UTC.

mod absence;
mod account;
mod activity;
mod approval;
mod arithmetic;
mod attributes;
mod charter_review;
mod cluster;
mod counter;
mod decision;
mod diagnostic;
mod effect;
mod enums;
mod hint;
mod import;
mod journal;
mod loan;
mod loan_list;
mod loan_standing;
mod lookup;
mod notice;
mod operator;
mod pages;
mod peers;
mod periods;
mod policy;
mod publish;
mod readiness;
mod review;
mod storage;
mod watch;

use interlock_record::{Time, hex};
pub use interlock_rules::timeline::LenderWindow;
pub use interlock_wire::ErrorReason;
use prost_types::Timestamp;

pub use crate::term::Term;
pub use absence::{AbsenceView, MAX_NAMED_MEMBERS, member_list};
pub use account::ExplanationView;
pub use activity::{ActivityView, SeenView};
pub use approval::{ApprovalPage, ApprovalView, PendingChangeView, PendingItemView};
pub use arithmetic::{Amounts, FlagView, MeasureView, RuleView, group_copies};
pub use attributes::{Attributes, OverdueWindow};
pub use charter_review::{
    BrakeOutlook, CharterReviewView, CustomerEffectView, PolicyTodayView, ReviewCaveatView,
    VoidedFeedView,
};
pub use cluster::{ClusterNodeView, ClusterView};
pub use counter::{
    CheckReasonsView, CounterPartView, LastCheckView, SharedCountsView, SharedIdentifierView,
    SharedWindowView,
};
pub use decision::{
    CustomerDecisionView, DecisionView, EndingView, EventView, FreshnessView, SubjectView,
    TransitionView, UnreadableCharterView,
};
pub use diagnostic::DiagnosticView;
pub use effect::{
    ApprovedEffect, ChangeView, EffectView, EffectWarningView, InvalidEffect, RecallView,
    WithEffect,
};
pub use enums::{
    ActKind, AppliedBecause, ClockState, DecisionChange, DegradedReason, DerivedKind, DiskState,
    EndedBecause, ImportKind, ImportState, LoanResult, LoanStatus, PeerBudget, PeerStanding, Scope,
    Standing, StatementEffect, Withholding,
};
pub use hint::Hint;
pub use import::{ImportEventView, ImportFileView, ImportView, UndoPreviewView};
pub use journal::{
    AcceptedView, AppliedView, JournalEntryView, JournalEventView, MeasureChangeView, RecordView,
    StatementKind,
};
pub use loan::{DerivedView, LoanOutcomeView, LoanStateView, LoanView};
pub use loan_list::{AbsentLoanView, ListView, LoanAbsenceView};
pub use loan_standing::{LoanBlockView, LoanStandingView, LoanUncountedView};
pub use lookup::{ApplicantView, ApplicationView, LookupView};
pub use notice::{
    BorrowerDisputeView, BorrowerView, Notice, PlannedMeasureView, PrincipalReasonView,
    ProtectionView, ReportedMeasureView, ReporterView, ScoredHistoryView,
};
pub use operator::{
    BrakeView, CounterStatusView, CustomersView, HeadView, MissingHeadView, StatusView, SubjectsAt,
};
pub use pages::{
    CustomerPage, CustomerView, DisputePage, FlagPage, HeldPage, HeldView, LocalPage, QueuePage,
    VoidedPage, VoidedRecordView,
};
pub use peers::{PeerView, PeersView, RefusalView};
pub use periods::group_periods;
pub use policy::{MoveTotals, MoveView, PolicyEffectView, PolicyPreviewView};
pub use publish::{OutcomeView, PublishView, QuotaView};
pub use readiness::{ClockView, ReadinessView};
pub use review::{
    ActView, AuditVerdict, AuditView, DisputeView, FlaggedCaseView, LocalActView, LocalView,
    QueueView,
};
pub use storage::{DiskView, LossView};
pub use watch::{Update, is_statement_entry};

/// The time in a message, if it is set and in range.
pub fn time(at: Option<Timestamp>) -> Option<Time> {
    interlock_wire::time(&at?).ok()
}

/// The view of each message.
pub fn views<M, V: From<M>>(messages: Vec<M>) -> Vec<V> {
    messages.into_iter().map(V::from).collect()
}

/// Small hexadecimal digits of each id.
fn ids(ids: &[Vec<u8>]) -> Vec<String> {
    ids.iter().map(|id| hex(id)).collect()
}

/// What was said, if anything was.
fn some(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}

#[cfg(test)]
mod tests {
    use interlock_wire::timestamp;

    use super::*;

    #[test]
    fn times_survive_the_wire() {
        for text in [
            "1969-12-31T23:59:59.999999Z",
            "2026-01-01T00:00:00.5Z",
            "0001-01-01T00:00:00Z",
        ] {
            let at: Time = text.parse().expect(text);
            assert_eq!(time(Some(timestamp(at))), Some(at), "{text}");
        }
        assert_eq!(
            time(Some(Timestamp {
                seconds: i64::MAX,
                nanos: 0
            })),
            None
        );
        assert_eq!(time(None), None);
    }
}
