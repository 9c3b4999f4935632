//! The enums in views, with their names in JSON. Each accepts values that only a newer node knows.

use std::fmt;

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
    /// What an imported file contains.
    ImportKind {
        Unspecified = "UNSPECIFIED",
        Loans = "LOANS",
        Activity = "ACTIVITY",
        Customers = "CUSTOMERS",
    }
}

api_enum! {
    /// How far an import has come.
    ImportState {
        Unspecified = "UNSPECIFIED",
        Pending = "PENDING",
        Open = "OPEN",
        Finished = "FINISHED",
        NotApproved = "NOT_APPROVED",
        Undoing = "UNDOING",
        Undone = "UNDONE",
    }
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
        DataLoss = "DATA_LOSS",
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::view::{DiskView, DisputeView, EventView, FlagView};

    #[test]
    fn values_from_a_newer_node_are_serialised() {
        let flag = v1::FlagAccount {
            reason: 99,
            standing: 99,
            ..Default::default()
        };
        let flag = json!(FlagView::from(flag));
        assert_eq!(
            [&flag["reason"], &flag["standing"]],
            ["UNKNOWN_99", "UNSPECIFIED"]
        );
        let event = v1::DecisionEvent {
            change: 99,
            scope: 99,
            ..Default::default()
        };
        let event = json!(EventView::from(event));
        assert_eq!([&event["change"], &event["scope"]], ["UNKNOWN", "UNKNOWN"]);
        let disk = v1::DiskSpace {
            state: "READ_ONLY".to_owned(),
            ..Default::default()
        };
        assert_eq!(json!(DiskView::from(disk))["state"], "READ_ONLY");
    }

    #[test]
    fn a_dispute_without_a_reason_has_a_dash() {
        assert_eq!(
            json!(DisputeView::from(v1::OpenDispute::default()))["reason"],
            "-"
        );
    }
}
