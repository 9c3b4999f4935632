//! The stable reasons of the API's errors, each with its gRPC code. `docs/reference/errors.md` is generated from
//! the comments in their list.

use std::fmt;

use serde::{Serialize, Serializer};
use tonic::Code;

macro_rules! error_reasons {
    ($($code:ident { $($(#[$comment:meta])+ $variant:ident = $text:literal,)+ })+) => {
        /// The stable reason of an error response.
        #[derive(Debug, Clone, PartialEq, Eq, Hash)]
        pub enum ErrorReason {
            $($($(#[$comment])+ $variant,)+)+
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
    // Retry with the same idempotency key.
    Unavailable {
        /// This member has used its daily budget at the counter, or 80% of it for a drawdown check. It is renewed at
        /// midnight UTC, and the operator can raise it.
        CounterBudgetUsed = "COUNTER_BUDGET_USED",
        /// The counter refuses this node, because the charter has ended its feed.
        CounterNotAMember = "COUNTER_NOT_A_MEMBER",
        /// No instance of the counter has answered, or this node cannot use it. A check may still have been recorded.
        /// If the message says that the consortium has no counter, a retry does not help.
        CounterUnavailable = "COUNTER_UNAVAILABLE",
        /// This node's `counter.key` is not the one that the other lenders use.
        CounterWrongKey = "COUNTER_WRONG_KEY",
        /// The node cannot confirm that it has its cluster's latest writes. A watch can resume on another node.
        NotCurrent = "NOT_CURRENT",
        /// The node cannot sign at present. See `docs/guides/troubleshooting.md#the-node-does-not-sign`.
        NotSigning = "NOT_SIGNING",
        /// The cluster's leader or database is unreachable.
        NoLeader = "NO_LEADER",
        /// The node is stopping.
        ShuttingDown = "SHUTTING_DOWN",
        /// The external signer failed. If the message says "may have signed", the write may still complete.
        SignerFailed = "SIGNER_FAILED",
    }
    // Retry after the delay in `google.rpc.RetryInfo`, if present. The `grpc-retry-pushback-ms` trailer repeats it
    // for gRPC libraries, and disables their automatic retries above 30 seconds.
    ResourceExhausted {
        /// The disk is nearly full. See `docs/running.md#a-full-disk`.
        DiskFull = "DISK_FULL",
        /// The look-up log cannot be written.
        LookupLogFull = "LOOKUP_LOG_FULL",
        /// The write would wait more than about five seconds, or 4,096 writes are queued. Single writes and batches
        /// are queued separately. The five seconds do not apply to callers that send one write at a time, manual
        /// actions, charter changes or writes with `by` and `why`. Look-ups still work.
        Overloaded = "OVERLOADED",
        /// `MarkRemedied`, `MarkTold` or `SetOwner` has to wait until the node has read its journal and audit log.
        StillCounting = "STILL_COUNTING",
        /// The token's limit on calls was reached.
        TooManyCalls = "TOO_MANY_CALLS",
        /// Use fewer connections, or raise `api.max_connections`.
        TooManyConnections = "TOO_MANY_CONNECTIONS",
        /// The token's limit on streams was reached.
        TooManyStreams = "TOO_MANY_STREAMS",
    }
    InvalidArgument {
        /// The charter is malformed, or its draft has expired.
        BadCharter = "BAD_CHARTER",
        /// The cursor is malformed.
        BadCursor = "BAD_CURSOR",
        /// `google.rpc.BadRequest` lists the invalid fields, up to 4 KiB. `ErrorInfo.metadata` has the first one's
        /// `code` and arguments. See `docs/reference/api.md#diagnostics`.
        BadRequest = "BAD_REQUEST",
        /// A statement exceeds a limit of its format.
        BadStatement = "BAD_STATEMENT",
        /// `observed_at` is after the signing time, because the node's clock was just set back.
        ObservedInFuture = "OBSERVED_IN_FUTURE",
        /// An override cannot exceed LOCK.
        OverrideTooGrave = "OVERRIDE_TOO_GRAVE",
        /// The manual action would end before it begins.
        UntilPast = "UNTIL_PAST",
    }
    Unauthenticated {
        /// The token is unknown, revoked or expired, or an ID token failed a check. This also ends open streams.
        BadToken = "BAD_TOKEN",
        /// A token is required.
        NoToken = "NO_TOKEN",
    }
    PermissionDenied {
        /// The token's roles do not allow this method.
        MissingRole = "MISSING_ROLE",
        /// Under four eyes, only a person approves a request.
        NotAPerson = "NOT_A_PERSON",
        /// A member cannot withdraw or resolve another member's flag, dispute a cure, dispute its own group's flag if
        /// the policy forbids that, erase an application or loan in the feeds, or accept a record that is its own
        /// group's or is not held. Trustees can only withdraw, recall and resolve, so their repayments must cover a
        /// live flag.
        NotEntitled = "NOT_ENTITLED",
        /// The request has no authorised caller.
        NoCaller = "NO_CALLER",
        /// Manage tokens on the Unix socket, as the node's user, without sending a token.
        OwnerOnly = "OWNER_ONLY",
        /// A token cannot approve or own a request that was made under its name or by the same person.
        OwnRequest = "OWN_REQUEST",
        /// Under four eyes, a token cannot write until it is marked as a backend's or a person's.
        UnmarkedToken = "UNMARKED_TOKEN",
    }
    FailedPrecondition {
        /// Someone has acted on the person in the meantime, or `if_unchanged_since` is over 10,000 audit entries old.
        /// Review the case again. With the metadata `approval`, that request would now exceed the effect that you
        /// approved or, if you named none, its effect when it was requested. For `SetOwner`, a colleague owns the
        /// item.
        ActionConflict = "ACTION_CONFLICT",
        /// The measure has not been awaiting approval since the time given.
        AnotherProposal = "ANOTHER_PROPOSAL",
        /// This idempotency key belongs to a request that was not approved in time, or was dropped because the
        /// person's documents changed. Use a new key to ask again.
        ApprovalExpired = "APPROVAL_EXPIRED",
        /// The action waits for a second person. The metadata `approval` is the request's id.
        ApprovalPending = "APPROVAL_PENDING",
        /// This idempotency key belongs to a rejected request. Use a new key to ask again.
        ApprovalRejected = "APPROVAL_REJECTED",
        /// Most other groups contradict the clock, so it cannot be confirmed.
        ClockWrong = "CLOCK_WRONG",
        /// The store was replaced, was restored or lost commits, or retention has removed entries after the cursor,
        /// even in mid-stream. Start again without one.
        CursorOfOtherStore = "CURSOR_OF_OTHER_STORE",
        /// The import does not exist, is closed, belongs to someone else, has no undo, was started with other items,
        /// or has no confirmed map.
        ImportRefused = "IMPORT_REFUSED",
        /// A change that needs approval has items that would be refused. Its preview shows which.
        ItemsRefused = "ITEMS_REFUSED",
        /// The call needs journal entries that retention has removed.
        JournalCut = "JOURNAL_CUT",
        /// The decision cannot be proved; the message says why.
        LineExchanged = "LINE_EXCHANGED",
        /// The proof reveals where someone applied. Set `names_lenders` to export it.
        NamesLenders = "NAMES_LENDERS",
        /// The statement needs newer rules or, for `Protect`, a policy that names the reason. See
        /// `docs/guides/governance.md#enable-new-rules`.
        NeedsRules = "NEEDS_RULES",
        /// This charter version cannot follow its predecessor, or conflicts with a known one.
        NotASuccessor = "NOT_A_SUCCESSOR",
        /// The brake is holding no measures.
        NotBraked = "NOT_BRAKED",
        /// The node has no `[cluster]` section.
        NotInCluster = "NOT_IN_CLUSTER",
        /// The decision cannot be proved; the message says why.
        NotNoted = "NOT_NOTED",
        /// The measure is not awaiting approval.
        NotProposed = "NOT_PROPOSED",
        /// Applications and loans are recorded only at a counter, and the consortium has none.
        NoCounter = "NO_COUNTER",
        /// There is no data loss to acknowledge.
        NoLoss = "NO_LOSS",
        /// The node lacks the current pepper. Requests by tag still work. See
        /// `docs/guides/keys.md#rotate-the-pepper`.
        NoPepper = "NO_PEPPER",
        /// `StepDown` found no standby that can take over.
        NoSuccessor = "NO_SUCCESSOR",
        /// No dispute is open, or further disputes are temporarily blocked.
        NoSuchDispute = "NO_SUCH_DISPUTE",
        /// With `OVER_QUOTA_REFUSE`, no flag fits the remaining quota. If waiting would make room, the code is
        /// `RESOURCE_EXHAUSTED`.
        OverQuota = "OVER_QUOTA",
        /// The decision cannot be proved; the message says why.
        OwnDecision = "OWN_DECISION",
        /// The erasure would make the named flags count again, or raise their points.
        RevivesFlags = "REVIVES_FLAGS",
        /// Send simulated flags in a separate request.
        SimulatedApart = "SIMULATED_APART",
        /// There are too many charter signatures, open drafts, versions or conflicting versions, or the review of a
        /// draft needs too much memory.
        TooMany = "TOO_MANY",
        /// This member has used its daily entries at the counter. Wait until midnight UTC, or ask the operator to
        /// raise `daily_entries`.
        TooManyActivities = "TOO_MANY_ACTIVITIES",
        /// 1,000 requests are pending.
        TooManyApprovals = "TOO_MANY_APPROVALS",
        /// This node has raised 1,000 flags on this subject today (UTC). Look for a runaway job. Flags that a
        /// recall's own write restores are exempt.
        TooManyFlags = "TOO_MANY_FLAGS",
        /// The charter's predecessor is unknown.
        UnknownPrevious = "UNKNOWN_PREVIOUS",
        /// The decision cannot be proved; the message says why.
        Unprovable = "UNPROVABLE",
        /// The charter needs a newer program.
        UnreadableCharter = "UNREADABLE_CHARTER",
        /// The charter lacks a quorum, or a vote's signature does not count for the draft.
        Unsigned = "UNSIGNED",
    }
    NotFound {
        /// The proof's subject is unknown.
        NothingKnown = "NOTHING_KNOWN",
        /// No such manual action or victim marker is active.
        NothingToLift = "NOTHING_TO_LIFT",
        /// The request for approval was answered or dropped, has expired or never existed. For a vote, the node knows
        /// no such open draft.
        NotPending = "NOT_PENDING",
        /// The journal entry is not a decision about the proof's subject. For a drawdown check, the borrower has no
        /// such running, shared loan.
        NoSuchEntry = "NO_SUCH_ENTRY",
        /// No wrongful measure of the last 90 days has that id.
        UnknownMeasure = "UNKNOWN_MEASURE",
        /// The statement does not exist or has not arrived yet.
        UnknownStatement = "UNKNOWN_STATEMENT",
        /// No token has that name.
        UnknownToken = "UNKNOWN_TOKEN",
    }
    AlreadyExists {
        /// Someone has already marked the measure as remedied.
        AlreadyRemedied = "ALREADY_REMEDIED",
        /// The key belongs to a different request.
        IdempotencyKeyReused = "IDEMPOTENCY_KEY_REUSED",
        /// A token already has that name.
        NameTaken = "NAME_TAKEN",
    }
    OutOfRange {
        /// Only in JSON, with status 400: the request exceeds 4 MiB, compressed or not. Over HTTP/1.1, the node
        /// discards the rest for up to 30 seconds, so that the client can read this error.
        BodyTooLarge = "BODY_TOO_LARGE",
        /// The store is older than the cursor. Start again without one.
        CursorInFuture = "CURSOR_IN_FUTURE",
    }
    Aborted {
        /// The node's log has the cause.
        BackupFailed = "BACKUP_FAILED",
    }
    Internal {
        /// The node's log has the cause.
        CannotSeal = "CANNOT_SEAL",
        /// The token file could not be saved. A revoked token may become valid again after a restart.
        CannotWrite = "CANNOT_WRITE",
        /// The node's log has the cause.
        NoRandomness = "NO_RANDOMNESS",
        /// The node's log has the cause.
        StoreFailed = "STORE_FAILED",
    }
    DeadlineExceeded {
        /// Only in JSON, with status 504: the request took over 30 seconds to arrive.
        BodyTooSlow = "BODY_TOO_SLOW",
    }
    Unimplemented {
        /// Only in JSON, with status 404, 405 or 415: the path, method or content type is wrong.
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
