//! The stable reasons of the API's errors, each with its gRPC code.

use std::fmt;

use serde::{Serialize, Serializer};
use tonic::Code;

macro_rules! error_reasons {
    ($($code:ident { $($variant:ident = $text:literal,)+ })+) => {
        /// The stable reason of an error response; see `docs/reference/errors.md`.
        #[derive(Debug, Clone, PartialEq, Eq, Hash)]
        pub enum ErrorReason {
            $($(#[doc = concat!("`", $text, "`")] $variant,)+)+
            /// A reason that only a newer node knows, as it was sent.
            Other(String),
        }

        impl ErrorReason {
            /// Every known reason.
            pub const ALL: &[Self] = &[$($(Self::$variant,)+)+];

            /// Its name in the API and in JSON.
            pub fn name(&self) -> &str {
                match self { $($(Self::$variant => $text,)+)+ Self::Other(name) => name }
            }

            /// The gRPC code of its errors. An error with a retry delay always has `RESOURCE_EXHAUSTED`.
            pub const fn code(&self) -> Code {
                match self { $($(Self::$variant)|+ => Code::$code,)+ Self::Other(_) => Code::Unknown }
            }
        }
    };
}

error_reasons! {
    Unavailable {
        CounterBudgetUsed = "COUNTER_BUDGET_USED",
        CounterNotAMember = "COUNTER_NOT_A_MEMBER",
        CounterUnavailable = "COUNTER_UNAVAILABLE",
        CounterWrongKey = "COUNTER_WRONG_KEY",
        NotCurrent = "NOT_CURRENT",
        NotSigning = "NOT_SIGNING",
        NoLeader = "NO_LEADER",
        ShuttingDown = "SHUTTING_DOWN",
        SignerFailed = "SIGNER_FAILED",
    }
    ResourceExhausted {
        DiskFull = "DISK_FULL",
        LookupLogFull = "LOOKUP_LOG_FULL",
        Overloaded = "OVERLOADED",
        StillCounting = "STILL_COUNTING",
        TooManyCalls = "TOO_MANY_CALLS",
        TooManyConnections = "TOO_MANY_CONNECTIONS",
        TooManyStreams = "TOO_MANY_STREAMS",
    }
    InvalidArgument {
        BadCharter = "BAD_CHARTER",
        BadCursor = "BAD_CURSOR",
        BadRequest = "BAD_REQUEST",
        BadStatement = "BAD_STATEMENT",
        ObservedInFuture = "OBSERVED_IN_FUTURE",
        OverrideTooGrave = "OVERRIDE_TOO_GRAVE",
        UntilPast = "UNTIL_PAST",
    }
    Unauthenticated {
        BadToken = "BAD_TOKEN",
        NoToken = "NO_TOKEN",
    }
    PermissionDenied {
        MissingRole = "MISSING_ROLE",
        NotAPerson = "NOT_A_PERSON",
        NotEntitled = "NOT_ENTITLED",
        NoCaller = "NO_CALLER",
        OwnerOnly = "OWNER_ONLY",
        OwnRequest = "OWN_REQUEST",
        UnmarkedToken = "UNMARKED_TOKEN",
    }
    FailedPrecondition {
        ActionConflict = "ACTION_CONFLICT",
        AnotherProposal = "ANOTHER_PROPOSAL",
        ApprovalExpired = "APPROVAL_EXPIRED",
        ApprovalPending = "APPROVAL_PENDING",
        ApprovalRejected = "APPROVAL_REJECTED",
        ClockWrong = "CLOCK_WRONG",
        CursorOfOtherStore = "CURSOR_OF_OTHER_STORE",
        ImportRefused = "IMPORT_REFUSED",
        ItemsRefused = "ITEMS_REFUSED",
        JournalCut = "JOURNAL_CUT",
        LineExchanged = "LINE_EXCHANGED",
        NamesLenders = "NAMES_LENDERS",
        NeedsRules = "NEEDS_RULES",
        NotASuccessor = "NOT_A_SUCCESSOR",
        NotBraked = "NOT_BRAKED",
        NotInCluster = "NOT_IN_CLUSTER",
        NotNoted = "NOT_NOTED",
        NotProposed = "NOT_PROPOSED",
        NoCounter = "NO_COUNTER",
        NoLoss = "NO_LOSS",
        NoPepper = "NO_PEPPER",
        NoSuccessor = "NO_SUCCESSOR",
        NoSuchDispute = "NO_SUCH_DISPUTE",
        OverQuota = "OVER_QUOTA",
        OwnDecision = "OWN_DECISION",
        RevivesFlags = "REVIVES_FLAGS",
        SimulatedApart = "SIMULATED_APART",
        TooMany = "TOO_MANY",
        TooManyActivities = "TOO_MANY_ACTIVITIES",
        TooManyApprovals = "TOO_MANY_APPROVALS",
        TooManyFlags = "TOO_MANY_FLAGS",
        UnknownPrevious = "UNKNOWN_PREVIOUS",
        Unprovable = "UNPROVABLE",
        UnreadableCharter = "UNREADABLE_CHARTER",
        Unsigned = "UNSIGNED",
    }
    NotFound {
        NothingKnown = "NOTHING_KNOWN",
        NothingToLift = "NOTHING_TO_LIFT",
        NotPending = "NOT_PENDING",
        NoSuchEntry = "NO_SUCH_ENTRY",
        UnknownMeasure = "UNKNOWN_MEASURE",
        UnknownStatement = "UNKNOWN_STATEMENT",
        UnknownToken = "UNKNOWN_TOKEN",
    }
    AlreadyExists {
        AlreadyRemedied = "ALREADY_REMEDIED",
        IdempotencyKeyReused = "IDEMPOTENCY_KEY_REUSED",
        NameTaken = "NAME_TAKEN",
    }
    OutOfRange {
        BodyTooLarge = "BODY_TOO_LARGE",
        CursorInFuture = "CURSOR_IN_FUTURE",
    }
    Aborted {
        BackupFailed = "BACKUP_FAILED",
    }
    Internal {
        CannotSeal = "CANNOT_SEAL",
        CannotWrite = "CANNOT_WRITE",
        NoRandomness = "NO_RANDOMNESS",
        StoreFailed = "STORE_FAILED",
    }
    DeadlineExceeded {
        BodyTooSlow = "BODY_TOO_SLOW",
    }
    Unimplemented {
        BadHttpRequest = "BAD_HTTP_REQUEST",
    }
}

impl From<String> for ErrorReason {
    fn from(name: String) -> Self {
        Self::ALL
            .iter()
            .find(|known| known.name() == name)
            .cloned()
            .unwrap_or(Self::Other(name))
    }
}

impl From<ErrorReason> for String {
    fn from(reason: ErrorReason) -> Self {
        reason.name().to_owned()
    }
}

impl fmt::Display for ErrorReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl Serialize for ErrorReason {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}
