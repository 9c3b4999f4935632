//! Problems with statements and request fields, each with its sentence and its code.

use interlock_engine::local::InvalidActor;
use interlock_engine::replica::{FlagRefusal, NoEffect, StatementOutcome, WriteWarning};
use interlock_record::{IdType, IdentifierError};
use interlock_wire::v1::{Diagnostic, DiagnosticCode as Code};
use interlock_wire::{Diagnose, Unspecified, first_violation};
use tonic::Status;

/// Why a valid statement does not count.
#[derive(Debug, Clone, Copy, thiserror::Error)]
pub(in crate::services) enum NotCounted {
    #[error(
        "over the quota: the breaker holds it until {} record {sequence} (interlock breaker accept)",
        groups_accept(*.groups)
    )]
    Held { groups: u32, sequence: u64 },
    #[error("the quota has no room for it")]
    OverQuota,
    #[error(transparent)]
    Refused(FlagRefusal),
    #[error("this node has made more statements today (UTC) than the charter allows")]
    OverDailyLimit,
    #[error("{}", reason_of(*.0))]
    NoEffect(NoEffect),
    #[error("it is over already: it has expired, or was observed too long ago")]
    Expired,
    #[error(
        "it supports no measure: applied_measure is NONE, and no flag supports more than its \
         member did itself"
    )]
    NoAppliedMeasure,
    #[error("it supports no measure: the policy gives flags like this one no weight")]
    NoWeight,
}

impl NotCounted {
    /// `groups` must accept the record `sequence` if it is held.
    pub(in crate::services) const fn of(
        outcome: StatementOutcome,
        groups: u32,
        sequence: u64,
    ) -> Option<Self> {
        match outcome {
            StatementOutcome::InEffect => None,
            StatementOutcome::Held => Some(Self::Held { groups, sequence }),
            StatementOutcome::OverDailyLimit => Some(Self::OverDailyLimit),
            StatementOutcome::NoEffect { why, .. } => Some(Self::NoEffect(why)),
            StatementOutcome::OverQuota { .. } => Some(Self::OverQuota),
            StatementOutcome::Refused { why, .. } => Some(Self::Refused(why)),
        }
    }
}

impl Diagnose for NotCounted {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Held { groups, sequence } => Code::OverQuotaHeld
                .with("groups", groups)
                .with("sequence", sequence),
            Self::OverQuota => Code::OverQuotaRefused.into(),
            Self::Refused(FlagRefusal::NoAppliedMeasure) => Code::AppliedMeasureMissing.into(),
            Self::Refused(FlagRefusal::WouldLower) => Code::WouldLowerFlag.into(),
            Self::OverDailyLimit => Code::OverDailyLimit.into(),
            Self::NoEffect(NoEffect::Repeated) => Code::DuplicateInRequest.into(),
            Self::NoEffect(NoEffect::Expired) => Code::WouldEndLiveFlag.into(),
            Self::NoEffect(NoEffect::Repaid) => Code::CaseRepaid.into(),
            Self::NoEffect(NoEffect::Upheld) => Code::DisputeUpheld.into(),
            Self::NoEffect(NoEffect::Recorded) => Code::AlreadyRecorded.into(),
            Self::NoEffect(NoEffect::Erased) => Code::LoanErased.into(),
            Self::NoEffect(NoEffect::Replaced) => Code::FlagReplaced.into(),
            Self::NoEffect(NoEffect::TakenBack) => Code::AlreadyWithdrawn.into(),
            Self::NoEffect(NoEffect::Older) => Code::NewerFlagExists.into(),
            Self::Expired => Code::FlagExpired.into(),
            Self::NoAppliedMeasure => Code::NoAppliedMeasure.into(),
            Self::NoWeight => Code::NoWeight.into(),
        }
    }
}

/// What a written cure or withdrawal left in place.
#[derive(Debug)]
pub(in crate::services) struct NotAchieved(pub WriteWarning);

impl std::fmt::Display for NotAchieved {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.0 {
            WriteWarning::NoCureRule => {
                write!(
                    f,
                    "nothing was lifted: the policy gives this cure no effect"
                )
            }
            WriteWarning::NothingMatched(cases) if cases.is_empty() => {
                write!(
                    f,
                    "nothing matched: this member has no open case on this borrower"
                )
            }
            WriteWarning::NothingMatched(cases) => {
                let cases = open_cases(cases);
                write!(
                    f,
                    "nothing matched this case number, so nothing was lifted; still open: {cases}"
                )
            }
            WriteWarning::SharedIdentifier { .. } => write!(
                f,
                "flags on an identifier that someone else also uses were not cured: name the case, or that identifier alone"
            ),
            WriteWarning::CuredOnShared(cases) => {
                let cases = if cases.is_empty() {
                    String::new()
                } else {
                    format!(" ({})", quoted(cases))
                };
                write!(
                    f,
                    "without a case number, this lowered flags on a phone, card or device that may be another person's{cases}: if so, withdraw the cure and name the case"
                )
            }
            WriteWarning::MootDispute(deadline) => write!(
                f,
                "nothing that the dispute covers counts any more, even as history, but it stays open until {deadline} unless the issuer answers it"
            ),
            WriteWarning::StillFlagged(_) => {
                write!(f, "withdrawn, but a later flag had replaced it")
            }
        }
    }
}

impl Diagnose for NotAchieved {
    fn diagnostic(&self) -> Diagnostic {
        match &self.0 {
            WriteWarning::NoCureRule => Code::NoCureRule.into(),
            WriteWarning::NothingMatched(cases) if cases.is_empty() => Code::NoFlagToCure.into(),
            WriteWarning::NothingMatched(cases) => {
                Code::NoMatchingCase.with("cases", quoted(cases))
            }
            WriteWarning::SharedIdentifier { .. } => Code::SharedIdentifier.into(),
            WriteWarning::CuredOnShared(cases) => {
                Code::CuredOnSharedIdentifier.with("cases", quoted(cases))
            }
            WriteWarning::MootDispute(deadline) => Code::DisputeMoot.with("deadline", deadline),
            WriteWarning::StillFlagged(flag) => Code::StillFlagged.with("flag", flag),
        }
    }
}

/// A cure without a case number, while these cases are open. An empty one is a flag without a case.
#[derive(Debug)]
pub(in crate::services) struct CaseRequired<'a>(pub &'a [String]);

impl std::fmt::Display for CaseRequired<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let unnumbered = if self.0.iter().any(String::is_empty) {
            " (to end only the flag without a number, withdraw it)"
        } else {
            ""
        };
        // The cases come last, because a long description is truncated.
        let cases = open_cases(self.0);
        write!(
            f,
            "several cases are open, so name one, or set all_cases{unnumbered}: {cases}"
        )
    }
}

impl Diagnose for CaseRequired<'_> {
    fn diagnostic(&self) -> Diagnostic {
        Code::CaseRequired.into()
    }
}

fn open_cases(cases: &[String]) -> String {
    quoted(cases).replace("\"\"", "a flag without a case number")
}

fn quoted(cases: &[String]) -> String {
    cases
        .iter()
        .map(|case| format!("{case:?}"))
        .collect::<Vec<_>>()
        .join(", ")
}

fn groups_accept(groups: u32) -> String {
    match groups {
        1 => "another group accepts".to_owned(),
        _ => format!("{groups} other groups accept"),
    }
}

fn reason_of(why: NoEffect) -> &'static str {
    match why {
        NoEffect::Repeated => "a later one of this request is about the same",
        NoEffect::Expired => "it is over already, and would end the flag that stands",
        NoEffect::Repaid => {
            "its case was repaid after its ground was observed: say that it is new if it is"
        }
        NoEffect::Upheld => "an objection was upheld after its ground was observed",
        NoEffect::Recorded => {
            "it was recorded before, with the same case number or, without one, for the same day"
        }
        NoEffect::Erased => {
            "not counted: the loan was erased at the counter, for withdrawn consent or on another \
             ground. If you may share it again, report it as a correction with record_activity and \
             a current as_of"
        }
        NoEffect::Replaced => "a later flag has replaced it: withdraw that one",
        NoEffect::TakenBack => "it was taken back before",
        NoEffect::Older => "the flag that stands was observed later: say that it is new if it is",
    }
}

/// Why a subject in a request identifies no borrower.
#[derive(Debug, thiserror::Error)]
pub(in crate::services) enum SubjectError {
    #[error("expected identifier or tag, got neither")]
    Missing,
    #[error("expected a tag of 32 bytes, got {length}{}", encoding_hint(*.length))]
    Tag { length: usize },
    #[error(transparent)]
    IdType(#[from] Unspecified),
    #[error(transparent)]
    Identifier(#[from] IdentifierError),
    #[error("there is no pepper to make a tag")]
    NoPepper,
    #[error("no customer is registered with this reference")]
    UnknownCustomer,
    #[error(
        "the types of this customer's identifiers are unknown: register the customer again, with raw identifiers"
    )]
    UntypedCustomer,
    #[error(
        "the flag is on another identifier, not this borrower's: check the flag id and the borrower"
    )]
    Mismatch,
}

impl Diagnose for SubjectError {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Missing => Code::SubjectMissing.into(),
            Self::Tag { length } => Code::TagLength.with("length", length),
            Self::IdType(_) => Code::IdTypeMissing.into(),
            Self::Identifier(error) => error.diagnostic(),
            Self::NoPepper => Code::PepperMissing.into(),
            Self::UnknownCustomer => Code::CustomerUnknown.into(),
            Self::Mismatch => Code::BorrowerMismatch.into(),
            Self::UntypedCustomer => Code::CustomerUntyped.into(),
        }
    }
}

/// Why some of a person's tags are unknown.
#[derive(Debug, Clone, Copy, thiserror::Error)]
pub(in crate::services) enum Gap {
    #[error("this node lacks the pepper of epoch {0}, so flags under that pepper are not covered")]
    OldPepper(u32),
    #[error(
        "the customer was registered without a pepper that is in use, so some flags are not covered: register the customer again"
    )]
    OutdatedCustomer,
}

impl Diagnose for Gap {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::OldPepper(epoch) => Code::OldPepperMissing.with("epoch", epoch),
            Self::OutdatedCustomer => Code::CustomerOutdated.into(),
        }
    }
}

/// Decoding 64 hexadecimal digits as base64 yields 48 bytes.
const fn encoding_hint(length: usize) -> &'static str {
    if length == 48 {
        ": JSON has bytes in base64, not in hexadecimal digits"
    } else {
        ""
    }
}

/// Free text contains a borrower's identifier of this type.
#[derive(Debug, thiserror::Error)]
#[error("expected no identifier of a borrower, but a part of it is a valid {0}")]
pub(in crate::services) struct ContainsIdentifier(pub IdType);

impl Diagnose for ContainsIdentifier {
    fn diagnostic(&self) -> Diagnostic {
        Code::ContainsIdentifier.with("id_type", self.0)
    }
}

/// Input that is accepted, but that is probably wrong.
#[derive(Debug, Clone, Copy, thiserror::Error)]
pub(in crate::services) enum Tolerated {
    #[error(
        "a reference or key contains the borrower's {0}, and may be stored as clear text: use one that identifies nobody"
    )]
    Identifier(IdType),
    #[error(
        "an identity number that starts with PAN or BVN is read as another country's (PAN is Panama): write IND before an Indian PAN, and NGA BVN before a BVN"
    )]
    MisreadLabel,
    #[error(
        "a device id is a default value or the hash of one, so its other users are not counted: leave out the device if its id is unknown"
    )]
    HashedPlaceholder,
}

impl Diagnose for Tolerated {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Identifier(id_type) => ContainsIdentifier(*id_type).diagnostic(),
            Self::HashedPlaceholder => Code::DeviceNotCounted.into(),
            Self::MisreadLabel => IdentifierError::Country {
                id_type: IdType::IdNumber,
            }
            .diagnostic(),
        }
    }
}

/// An invalid `by` or `why` of a manual action.
#[derive(Debug, thiserror::Error)]
#[error("{error}{note}")]
pub(in crate::services) struct InvalidPerson {
    pub error: InvalidActor,
    pub note: &'static str,
}

impl Diagnose for InvalidPerson {
    fn diagnostic(&self) -> Diagnostic {
        match self.error {
            InvalidActor::Identifier(id_type) => ContainsIdentifier(id_type).diagnostic(),
            InvalidActor::Length { .. } | InvalidActor::Control => Code::InvalidField.into(),
        }
    }
}

/// An invalid item of a partial write: the error that the item would cause on its own.
#[derive(Debug, thiserror::Error)]
#[error("{}", .0.message())]
pub(in crate::services) struct InvalidItem(pub Status);

impl Diagnose for InvalidItem {
    fn diagnostic(&self) -> Diagnostic {
        first_violation(&self.0).unwrap_or_else(|| Code::InvalidField.into())
    }
}
