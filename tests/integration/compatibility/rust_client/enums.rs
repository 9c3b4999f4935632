//! An exhaustive match on every hand-written enum of the 0.5.0 client that allows one. A new variant fails the build.
//! `api_types` checks the generated enums of `v1` against the released descriptors.

use interlock_client::{self as client, explanation, view};
// Views and `term::Vocabulary` expose these terms, although the client does not re-export them.
use interlock_record as record;

macro_rules! exhaustive {
    ($($name:ty: $($variant:ident)+;)+) => {$(
        const _: fn(&$name) = |value| {
            type Released = $name;
            match value {
                $(Released::$variant { .. })|+ => {}
            }
        };
    )+};
}

exhaustive! {
    client::ActivityKind: Applied Granted;
    client::Error: InvalidAddress InvalidToken InsecureToken NoCertificates Tls Random Connect
        Disconnected TimedOut Unavailable Refused Unconfirmed IncompletePreview Unsupported
        InvalidResponse;
    client::Followed<()>: Message Disconnected Reconnected;
    client::IdType: IdNumber Phone BankCard Device Passport TravelPermit ResidencePermit;
    client::Language: Chinese English;
    client::Measure: None Observe Review ReduceLimit ZeroLimit Freeze Lock Close;
    client::Reason: Overdue MultiPlatformBorrowing AbnormalOperation FraudSuspected IdentityStale
        IncomeInsufficient PolicyChange SystemFault Other IdentityTheftVictim;
    client::Severity: Low Medium High Critical;
    client::Start: State Tail After;
    explanation::Body: Empty Table Events Ids;
    explanation::ColumnKind: Text Number Prose;
    explanation::Topic: Flags Points Rules Activities LastCheck SharedIdentifiers Changes Actions
        Ids;
    record::CureKind: Repaid IdentityVerified IncomeVerified Other;
    record::DisputeGround: NotMine Repaid WrongDetails Other;
    record::EraseGround: Retention Law ConsentWithdrawn Error Other;
    record::Outcome: Upheld Rejected Corrected;
    record::WithdrawCause: Error Repaid DisputeUpheld SystemFault ExpiredEarly Other;
    view::ActKind: Unspecified Exemption Override Confirmation Refusal;
    view::AppliedBecause: Unspecified Decided Confirmed Waits Refused Exempted Overridden Simulated
        Group;
    view::ClockState: Unspecified Good Uncertain Wrong;
    view::DecisionChange: Unspecified Announced Effective Revised Applied Simulated;
    view::DegradedReason: Unspecified Behind Isolated Clock Disk MissingPepper MissingContent
        UnreadableCharter Removed NoDatabase ReplicationLag NoLeader Diverged Configuration
        DataLoss;
    view::DerivedKind: Unspecified Flag Cure Activity Withdrawal;
    view::DiskState: Enough Low Full Other;
    view::EndedBecause: Unspecified RanOut Replaced Cured Repaid Withdrawn Disputed Unanswered
        Recalled Mistake Upheld;
    view::ErrorReason: CounterBudgetUsed CounterNotAMember CounterUnavailable CounterWrongKey
        NotCurrent NotSigning NoLeader ShuttingDown SignerFailed DiskFull LookupLogFull Overloaded
        StillCounting TooManyCalls TooManyConnections TooManyStreams BadCharter BadCursor BadRequest
        BadStatement ObservedInFuture OverrideTooGrave UntilPast BadToken NoToken CrossOrigin
        MissingRole NotAPerson NotEntitled NoCaller OwnerOnly OwnRequest UnmarkedToken
        ActionConflict AnotherProposal ApiIsOpen ApprovalExpired ApprovalPending ApprovalRejected
        ClockWrong CursorOfOtherStore ImportRefused ItemsRefused JournalCut LineExchanged
        NamesLenders NeedsRules NotASuccessor NotBraked NotInCluster NotNoted NotProposed
        NoLookupLog NoLoss NoPepper NoSuccessor NoSuchDispute OverQuota OwnDecision RevivesFlags
        SimulatedApart TooMany TooManyActivities TooManyApprovals TooManyFlags UnknownPrevious
        Unprovable UnreadableCharter Unsigned NothingKnown NothingToLift NotPending NoSuchEntry
        UnknownMeasure UnknownStatement UnknownToken AlreadyRemedied IdempotencyKeyReused NameTaken
        BodyTooLarge CursorInFuture BackupFailed CannotSeal CannotWrite NoRandomness StoreFailed
        BodyTooSlow BadHttpRequest Other;
    view::Hint: NotYetInForce OwnDecision Waits Refused Exempted Overridden VerifyIdentity
        SplitEvidence Simulated WouldApply Disputed CountOnce Held Degraded Unheard
        UnreadableCharter MissingStatements;
    view::ImportKind: Unspecified Loans Activity Customers;
    view::ImportState: Unspecified Pending Open Finished NotApproved Undoing Undone;
    view::JournalEventView: Accepted Announced Effective Revised Applied Held Erased;
    view::LoanResult: Unspecified Applied Unchanged Superseded Held NotInEffect Refused;
    view::LoanStatus: Unspecified Current Overdue Settled WrittenOff Sold ReportedInError;
    view::PeerBudget: RefusedFrames NothingNew Other;
    view::PeerStanding: Open Paused Shut Other;
    view::Scope: Unspecified Consortium Own Local;
    view::Standing: Unspecified Counts NotYet Expired TakenBack Replaced Settled Echo Held
        ReasonUnnamed NotPropagated;
    view::StatementEffect: Unspecified InEffect Held Inert NoEffect Refused;
    view::StatementKind: Flag Withdraw Dispute Resolve Cure Receipt;
    view::Term<()>: Known Unknown;
    view::Update: State CaughtUp Event;
    view::Withholding: StaleFrontier HiddenFeed Undelivered Other;
}

// A pattern without `..` also breaks if a variant gains a field.
const _: fn(&client::Error) -> bool = |value| {
    matches!(
        value,
        client::Error::Connect {
            address: _,
            cause: _
        } | client::Error::Disconnected {
            address: _,
            cause: _
        } | client::Error::TimedOut {
            address: _,
            timeout: _
        } | client::Error::Unavailable {
            address: _,
            refusal: _
        } | client::Error::Refused {
            address: _,
            refusal: _
        } | client::Error::Unconfirmed { key: _, cause: _ }
            | client::Error::Unsupported {
                address: _,
                feature: _
            }
    )
};
const _: fn(&view::Hint) -> bool = |value| {
    matches!(
        value,
        view::Hint::NotYetInForce {
            announced: _,
            effective: _,
            until: _
        } | view::Hint::OwnDecision {
            announced: _,
            effective: _
        } | view::Hint::Waits {
            measure: _,
            apply: _
        } | view::Hint::Refused {
            measure: _,
            apply: _
        } | view::Hint::Exempted { apply: _ }
            | view::Hint::Overridden { apply: _ }
            | view::Hint::WouldApply { measure: _ }
            | view::Hint::Disputed {
                flag: _,
                issuer: _,
                deadline: _
            }
            | view::Hint::CountOnce {
                issuer: _,
                reason: _,
                flags: _
            }
            | view::Hint::Held { flags: _ }
            | view::Hint::Unheard { members: _ }
            | view::Hint::MissingStatements { count: _ }
    )
};
const _: fn(&view::Update) -> bool = |value| {
    matches!(
        value,
        view::Update::CaughtUp {
            subjects: _,
            readiness: _,
            loss: _
        }
    )
};
const _: fn(&explanation::Body) -> bool = |value| {
    matches!(
        value,
        explanation::Body::Table {
            columns: _,
            rows: _
        }
    )
};
