//! Codes and arguments for the English sentences in responses. `diagnostic.proto` documents them.

use std::collections::BTreeMap;
use std::fmt::Display;

use interlock_record::{IdentifierError, NumberFault};
use interlock_types::claims::{MissingHead, SignedHead};
use interlock_types::clock::ClockProblem;
use interlock_types::drafts::ReviewCaveat;
use interlock_types::not_signing::{NotSigning, RemainingWait};
use interlock_types::proof::Difference;

use crate::v1::{Diagnostic, DiagnosticCode as Code};

const CODE_PREFIX: &str = "DIAGNOSTIC_CODE_";

/// The response header with the sentences of the warnings about a whole call.
pub const WARNING_HEADER: &str = "interlock-warning";
/// The response header with the name of the first warning's diagnostic code.
pub const WARNING_CODE_HEADER: &str = "interlock-warning-code";
/// The response header with the names of all of those codes, separated by commas.
pub const WARNING_CODES_HEADER: &str = "interlock-warning-codes";

/// A value that the API reports as a code. The catalogue of `interlock-i18n` has the sentence.
pub trait Diagnose {
    /// The code and its arguments, which must not contain a borrower's identifier.
    fn diagnostic(&self) -> Diagnostic;
}

impl Diagnose for Diagnostic {
    fn diagnostic(&self) -> Diagnostic {
        self.clone()
    }
}

impl Code {
    /// The name without its protobuf prefix, such as `FEED_FORKED`.
    pub fn name(self) -> &'static str {
        self.as_str_name().trim_start_matches(CODE_PREFIX)
    }

    /// The inverse of [`Self::name`].
    pub fn from_name(name: &str) -> Option<Self> {
        Self::from_str_name(&format!("{CODE_PREFIX}{name}"))
    }

    /// A diagnostic with this code and a first argument.
    pub fn with(self, name: &str, value: impl Display) -> Diagnostic {
        Diagnostic::from(self).with(name, value)
    }
}

impl From<Code> for Diagnostic {
    fn from(code: Code) -> Self {
        Self {
            code: code.into(),
            args: BTreeMap::new(),
        }
    }
}

impl Diagnostic {
    /// Adds an argument.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Display) -> Self {
        self.args.insert(name.to_owned(), value.to_string());
        self
    }

    /// Adds an argument if it has a value.
    #[must_use]
    pub fn with_optional(self, name: &str, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => self.with(name, value),
            None => self,
        }
    }

    /// The value of an argument.
    pub fn arg(&self, name: &str) -> Option<&str> {
        self.args.get(name).map(String::as_str)
    }
}

impl Diagnose for ClockProblem {
    fn diagnostic(&self) -> Diagnostic {
        let (code, ahead) = match self {
            Self::Uncertain(ahead) => (Code::ClockUncertain, ahead),
            Self::Apart(ahead) => (Code::ClockSkewed, ahead),
            Self::BehindRecords(ahead) => (Code::ClockBehindRecords, ahead),
            Self::Unconfirmed(ahead) => (Code::ClockUnconfirmed, ahead),
            Self::Jumped(ahead) => (Code::ClockJumped, ahead),
        };
        code.with("ahead_micros", ahead)
    }
}

impl Diagnose for NotSigning {
    fn diagnostic(&self) -> Diagnostic {
        let record = |code: Code, head: &SignedHead| {
            code.with("sequence", head.sequence).with("record", head.id)
        };
        let waiting = |code: Code, fallback: Option<RemainingWait>| match fallback {
            Some(wait) => code
                .with("more_groups", wait.more_groups)
                .with("wait_seconds", wait.wait_seconds),
            None => Diagnostic::from(code),
        };

        match self {
            Self::FeedRetired {
                feed,
                charter_version,
            } => Code::FeedRetired
                .with("feed", feed)
                .with("charter_version", charter_version),
            Self::FeedForked { feed, sequence } => Code::FeedForked
                .with("feed", feed)
                .with("sequence", sequence),
            Self::KeyInUse(head) => record(Code::KeyInUse, head),
            Self::OwnRecordReplaced(head) => record(Code::OwnRecordReplaced, head),
            Self::OwnRecordsMissing(MissingHead {
                head,
                shown_by,
                ledger_ends,
            }) => record(Code::OwnRecordsMissing, head)
                .with("stored", ledger_ends)
                .with_optional("peer", *shown_by),
            Self::OwnRecordsClaimed {
                peer,
                sequence,
                stored,
                until,
            } => Code::OwnRecordsClaimed
                .with("peer", peer)
                .with("sequence", sequence)
                .with("stored", stored)
                .with("until", until),
            Self::AwaitingAllMembers { members, fallback } => {
                let members: Vec<String> = members.iter().map(ToString::to_string).collect();
                waiting(Code::AwaitingAllMembers, *fallback).with("members", members.join(","))
            }
            Self::AwaitingPeers {
                answered,
                needed,
                groups,
                fallback,
            } => waiting(Code::AwaitingPeers, *fallback)
                .with("answered", answered)
                .with("needed", needed)
                .with("groups", groups.join(",")),
            Self::Clock(problem) => problem.diagnostic(),
            Self::LastRecordInFuture { now, until } => Code::LastRecordInFuture
                .with("now", now)
                .with("until", until),
        }
    }
}

impl Diagnose for ReviewCaveat {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::NoCustomers => Code::ReviewNoCustomers.into(),
            Self::UnjudgedApplicants(count) => Code::ReviewUnjudgedApplicants.with("count", count),
            Self::ChangedChecks { stricter, milder } => Code::ReviewChangedChecks
                .with("stricter", stricter)
                .with("milder", milder),
            Self::Simulated => Code::ReviewSimulated.into(),
            Self::NewPepper => Code::ReviewNewPepper.into(),
            Self::Counter => Code::ReviewCounter.into(),
            Self::NewCounter => Code::ReviewNewCounter.into(),
            Self::RecordsMissing => Code::ReviewRecordsMissing.into(),
        }
    }
}

impl Diagnose for IdentifierError {
    fn diagnostic(&self) -> Diagnostic {
        let (diagnostic, id_type) = match self {
            Self::Length { id_type, length } => {
                (Code::IdentifierLength.with("length", length), id_type)
            }
            Self::Character { id_type, position } => (
                Code::IdentifierCharacter.with("position", position),
                id_type,
            ),
            Self::CheckDigit { id_type } => (Code::IdentifierCheckDigit.into(), id_type),
            Self::Date { id_type } => (Code::IdentifierDate.into(), id_type),
            Self::Impossible { id_type } => (Code::IdentifierImpossible.into(), id_type),
            Self::Country { id_type } => (Code::IdentifierCountry.into(), id_type),
            Self::Placeholder { id_type } => (Code::IdentifierPlaceholder.into(), id_type),
            Self::Foreign {
                id_type,
                country,
                fault,
            } => {
                let diagnostic = match fault {
                    NumberFault::Length(length) => Code::IdentifierLength.with("length", length),
                    NumberFault::Character(at) => Code::IdentifierCharacter.with("position", at),
                    NumberFault::CheckDigit => Code::IdentifierCheckDigit.into(),
                    NumberFault::Date => Code::IdentifierDate.into(),
                    NumberFault::Impossible => Code::IdentifierImpossible.into(),
                    NumberFault::Prefix => Code::IdentifierImpossible.with("fault", "PREFIX"),
                    NumberFault::Ambiguous => Code::IdentifierCountry.with("fault", "AMBIGUOUS"),
                };
                (diagnostic.with("country", country), id_type)
            }
            Self::Rules { id_type, rules } => {
                let required = id_type.since_rules();
                (
                    Code::IdentifierRules
                        .with("rules", rules)
                        .with("required", required),
                    id_type,
                )
            }
        };
        diagnostic
            .with("id_type", id_type)
            .with("description", self)
    }
}

impl Diagnose for Difference {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Record { arrival, why } => Code::RecordInvalid
                .with("arrival", arrival)
                .with("error", why),
            Self::Head {
                feed,
                kept,
                recomputed,
            } => Code::HeadDiffers
                .with("feed", feed)
                .with("stored", kept)
                .with("recomputed", recomputed),
            Self::Evidence { subject } => Code::EvidenceDiffers.with("subject", subject),
            Self::Decision {
                subject,
                kept,
                recomputed,
            } => Code::DecisionDiffers
                .with("subject", subject)
                .with("stored", kept)
                .with("recomputed", recomputed),
        }
    }
}
