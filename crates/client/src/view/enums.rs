//! The enums in views, with their names in JSON. Each accepts values that only a newer node knows.

use std::fmt;

use interlock_engine::timeline;
use interlock_wire::v1;
use serde::{Serialize, Serializer};

macro_rules! written_by_name {
    ($name:ident) => {
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(self.name())
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(self.name())
            }
        }
    };
}

/// Mirrors a protobuf enum. A value added there does not compile until it is added here.
macro_rules! api_enum {
    ($(#[$doc:meta])* $name:ident { $($variant:ident = $text:literal,)+ }) => {
        $(#[$doc])*
        ///
        /// A value that only a newer node knows becomes `Unspecified`.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum $name {
            $(
                #[doc = concat!("See [`v1::", stringify!($name), "::", stringify!($variant), "`].")]
                $variant,
            )+
        }

        impl $name {
            /// Every value.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// Its name in JSON.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $text),+ }
            }
        }

        impl From<v1::$name> for $name {
            fn from(value: v1::$name) -> Self {
                match value { $(v1::$name::$variant => Self::$variant),+ }
            }
        }

        written_by_name!($name);
    };
}

/// An enum that the API sends as a string.
macro_rules! string_enum {
    ($(#[$doc:meta])* $name:ident { $($variant:ident = $text:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Eq, Hash)]
        pub enum $name {
            $(#[doc = concat!("`", $text, "`")] $variant,)+
            /// Any other value, as the node sent it.
            Other(String),
        }

        impl $name {
            /// Its name in the API and in JSON.
            pub fn name(&self) -> &str {
                match self { $(Self::$variant => $text,)+ Self::Other(name) => name }
            }
        }

        impl From<String> for $name {
            fn from(name: String) -> Self {
                match name.as_str() { $($text => Self::$variant,)+ _ => Self::Other(name) }
            }
        }

        written_by_name!($name);
    };
}

api_enum! {
    /// Why a measure is enforced at this member.
    AppliedBecause {
        Unspecified = "UNSPECIFIED",
        Decided = "DECIDED",
        Confirmed = "CONFIRMED",
        Waits = "WAITS",
        Refused = "REFUSED",
        Exempted = "EXEMPTED",
        Overridden = "OVERRIDDEN",
        Simulated = "SIMULATED",
        Group = "GROUP",
    }
}

api_enum! {
    /// Why a measure ended.
    EndedBecause {
        Unspecified = "UNSPECIFIED",
        RanOut = "RAN_OUT",
        Replaced = "REPLACED",
        Cured = "CURED",
        Repaid = "REPAID",
        Withdrawn = "WITHDRAWN",
        Disputed = "DISPUTED",
        Unanswered = "UNANSWERED",
        Recalled = "RECALLED",
        Mistake = "MISTAKE",
        Upheld = "UPHELD",
    }
}

api_enum! {
    /// Whether a flag counts, or why not.
    Standing {
        Unspecified = "UNSPECIFIED",
        Counts = "COUNTS",
        NotYet = "NOT_YET",
        Expired = "EXPIRED",
        TakenBack = "TAKEN_BACK",
        Replaced = "REPLACED",
        Settled = "SETTLED",
        Echo = "ECHO",
        Held = "HELD",
        ReasonUnnamed = "REASON_UNNAMED",
        NotPropagated = "NOT_PROPAGATED",
    }
}

api_enum! {
    /// The status of a loan.
    LoanStatus {
        Unspecified = "UNSPECIFIED",
        Current = "CURRENT",
        Overdue = "OVERDUE",
        Settled = "SETTLED",
        WrittenOff = "WRITTEN_OFF",
        Sold = "SOLD",
        ReportedInError = "REPORTED_IN_ERROR",
    }
}

api_enum! {
    /// What happened to a loan report.
    LoanResult {
        Unspecified = "UNSPECIFIED",
        Applied = "APPLIED",
        Unchanged = "UNCHANGED",
        Superseded = "SUPERSEDED",
        Held = "HELD",
        NotInEffect = "NOT_IN_EFFECT",
        Refused = "REFUSED",
    }
}

api_enum! {
    /// The kind of a statement derived from a loan report.
    DerivedKind {
        Unspecified = "UNSPECIFIED",
        Flag = "FLAG",
        Cure = "CURE",
        Activity = "ACTIVITY",
        Withdrawal = "WITHDRAWAL",
    }
}

api_enum! {
    /// A kind of manual action.
    ActKind {
        Unspecified = "UNSPECIFIED",
        Exemption = "EXEMPTION",
        Override = "OVERRIDE",
        Confirmation = "CONFIRMATION",
        Refusal = "REFUSAL",
    }
}

api_enum! {
    /// Whether a node can rely on its clock.
    ClockState {
        Unspecified = "UNSPECIFIED",
        Good = "GOOD",
        Uncertain = "UNCERTAIN",
        Wrong = "WRONG",
    }
}

api_enum! {
    /// What a write did with one statement.
    StatementEffect {
        Unspecified = "UNSPECIFIED",
        InEffect = "IN_EFFECT",
        Held = "HELD",
        Inert = "INERT",
        NoEffect = "NO_EFFECT",
        Refused = "REFUSED",
    }
}

api_enum! {
    /// Why a node is degraded.
    DegradedReason {
        Unspecified = "UNKNOWN",
        Behind = "BEHIND",
        Isolated = "ISOLATED",
        Clock = "CLOCK",
        Disk = "DISK",
        MissingPepper = "MISSING_PEPPER",
        MissingContent = "MISSING_CONTENT",
        UnreadableCharter = "UNREADABLE_CHARTER",
        Removed = "REMOVED",
        NoDatabase = "NO_DATABASE",
        ReplicationLag = "REPLICATION_LAG",
        NoLeader = "NO_LEADER",
        Diverged = "DIVERGED",
        Configuration = "CONFIGURATION",
    }
}

api_enum! {
    /// What a decision event reports.
    DecisionChange {
        Unspecified = "UNKNOWN",
        Announced = "ANNOUNCED",
        Effective = "EFFECTIVE",
        Revised = "REVISED",
        Applied = "APPLIED",
        Simulated = "SIMULATED",
    }
}

api_enum! {
    /// Whose decision an event is about.
    Scope {
        Unspecified = "UNKNOWN",
        Consortium = "CONSORTIUM",
        Own = "OWN",
        Local = "LOCAL",
    }
}

string_enum! {
    /// How full the store's disk is.
    DiskState {
        Enough = "ENOUGH",
        Low = "LOW",
        Full = "FULL",
    }
}

string_enum! {
    /// Whether a peer is admitted, paused or banned.
    PeerStanding {
        Open = "OPEN",
        Paused = "PAUSED",
        Shut = "SHUT",
    }
}

string_enum! {
    /// A limit on useless traffic from a peer.
    PeerBudget {
        RefusedFrames = "REFUSED_FRAMES",
        NothingNew = "NOTHING_NEW",
    }
}

string_enum! {
    /// A sign that a peer withholds records.
    Withholding {
        StaleFrontier = "STALE_FRONTIER",
        HiddenFeed = "HIDDEN_FEED",
        Undelivered = "UNDELIVERED",
    }
}

string_enum! {
    /// The stable reason of an error response; see `docs/reference/errors.md`.
    ErrorReason {
        ActionConflict = "ACTION_CONFLICT",
        AlreadyRemedied = "ALREADY_REMEDIED",
        AnotherProposal = "ANOTHER_PROPOSAL",
        ApiIsOpen = "API_IS_OPEN",
        ApprovalExpired = "APPROVAL_EXPIRED",
        ApprovalPending = "APPROVAL_PENDING",
        ApprovalRejected = "APPROVAL_REJECTED",
        BackupFailed = "BACKUP_FAILED",
        BadCharter = "BAD_CHARTER",
        BadCursor = "BAD_CURSOR",
        BadRequest = "BAD_REQUEST",
        BadStatement = "BAD_STATEMENT",
        BadToken = "BAD_TOKEN",
        CannotSeal = "CANNOT_SEAL",
        CannotWrite = "CANNOT_WRITE",
        ClockWrong = "CLOCK_WRONG",
        CursorInFuture = "CURSOR_IN_FUTURE",
        CursorOfOtherStore = "CURSOR_OF_OTHER_STORE",
        DiskFull = "DISK_FULL",
        IdempotencyKeyReused = "IDEMPOTENCY_KEY_REUSED",
        JournalCut = "JOURNAL_CUT",
        LineExchanged = "LINE_EXCHANGED",
        LookupLogFull = "LOOKUP_LOG_FULL",
        MissingRole = "MISSING_ROLE",
        NamesLenders = "NAMES_LENDERS",
        NameTaken = "NAME_TAKEN",
        NeedsRules = "NEEDS_RULES",
        NothingKnown = "NOTHING_KNOWN",
        NothingToLift = "NOTHING_TO_LIFT",
        NotASuccessor = "NOT_A_SUCCESSOR",
        NotBraked = "NOT_BRAKED",
        NotCurrent = "NOT_CURRENT",
        NotEntitled = "NOT_ENTITLED",
        NotInCluster = "NOT_IN_CLUSTER",
        NotNoted = "NOT_NOTED",
        NotPending = "NOT_PENDING",
        NotProposed = "NOT_PROPOSED",
        NotSigning = "NOT_SIGNING",
        NoCaller = "NO_CALLER",
        NoLeader = "NO_LEADER",
        NoLookupLog = "NO_LOOKUP_LOG",
        NoLoss = "NO_LOSS",
        NoPepper = "NO_PEPPER",
        NoRandomness = "NO_RANDOMNESS",
        NoSuccessor = "NO_SUCCESSOR",
        NoSuchDispute = "NO_SUCH_DISPUTE",
        NoSuchEntry = "NO_SUCH_ENTRY",
        NoToken = "NO_TOKEN",
        ObservedInFuture = "OBSERVED_IN_FUTURE",
        Overloaded = "OVERLOADED",
        OverrideTooGrave = "OVERRIDE_TOO_GRAVE",
        OverQuota = "OVER_QUOTA",
        OwnerOnly = "OWNER_ONLY",
        OwnDecision = "OWN_DECISION",
        OwnRequest = "OWN_REQUEST",
        RevivesFlags = "REVIVES_FLAGS",
        ShuttingDown = "SHUTTING_DOWN",
        SignerFailed = "SIGNER_FAILED",
        SimulatedApart = "SIMULATED_APART",
        StillCounting = "STILL_COUNTING",
        StoreFailed = "STORE_FAILED",
        TooMany = "TOO_MANY",
        TooManyActivities = "TOO_MANY_ACTIVITIES",
        TooManyApprovals = "TOO_MANY_APPROVALS",
        TooManyCalls = "TOO_MANY_CALLS",
        TooManyConnections = "TOO_MANY_CONNECTIONS",
        TooManyFlags = "TOO_MANY_FLAGS",
        TooManyStreams = "TOO_MANY_STREAMS",
        UnknownMeasure = "UNKNOWN_MEASURE",
        UnknownPrevious = "UNKNOWN_PREVIOUS",
        UnknownStatement = "UNKNOWN_STATEMENT",
        UnknownToken = "UNKNOWN_TOKEN",
        Unprovable = "UNPROVABLE",
        UnreadableCharter = "UNREADABLE_CHARTER",
        Unsigned = "UNSIGNED",
        UntilPast = "UNTIL_PAST",
    }
}

impl From<timeline::FlagStatus> for Standing {
    fn from(standing: timeline::FlagStatus) -> Self {
        match standing {
            timeline::FlagStatus::Counts => Self::Counts,
            timeline::FlagStatus::NotYet => Self::NotYet,
            timeline::FlagStatus::Expired => Self::Expired,
            timeline::FlagStatus::TakenBack => Self::TakenBack,
            timeline::FlagStatus::Replaced => Self::Replaced,
            timeline::FlagStatus::Settled => Self::Settled,
            timeline::FlagStatus::Echo => Self::Echo,
            timeline::FlagStatus::Held => Self::Held,
            timeline::FlagStatus::ReasonUnnamed => Self::ReasonUnnamed,
            timeline::FlagStatus::NotPropagated => Self::NotPropagated,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::view::{DiskView, DisputeView, EventView, FlagView};

    #[test]
    fn values_from_a_newer_node_are_serialised() {
        let flag = v1::FlagAccount { reason: 99, standing: 99, ..Default::default() };
        let flag = json!(FlagView::from(flag));
        assert_eq!([&flag["reason"], &flag["standing"]], ["UNKNOWN_99", "UNSPECIFIED"]);
        let event = v1::DecisionEvent { change: 99, scope: 99, ..Default::default() };
        let event = json!(EventView::from(event));
        assert_eq!([&event["change"], &event["scope"]], ["UNKNOWN", "UNKNOWN"]);
        let disk = v1::DiskSpace { state: "READ_ONLY".to_owned(), ..Default::default() };
        assert_eq!(json!(DiskView::from(disk))["state"], "READ_ONLY");
    }

    #[test]
    fn a_dispute_without_a_reason_has_a_dash() {
        assert_eq!(json!(DisputeView::from(v1::OpenDispute::default()))["reason"], "-");
    }

    #[test]
    fn every_documented_error_reason_has_a_variant() {
        let manual = include_str!("../../../../docs/reference/errors.md");
        let items = manual.lines().filter_map(|line| line.strip_prefix("- `")?.split(':').next());
        let names: Vec<&str> =
            items.flat_map(|item| item.split_terminator('`').step_by(2)).collect();
        assert!(names.contains(&"BAD_TOKEN"));
        for name in names {
            assert!(!matches!(name.to_owned().into(), ErrorReason::Other(_)), "{name}");
        }
    }
}
