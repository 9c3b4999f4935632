//! Problems with statements and request fields, and their codes.

use interlock_engine::local::InvalidActor;
use interlock_engine::replica::{FlagRefusal, NoEffect, StatementOutcome, WriteWarning};
use interlock_record::{IdType, IdentifierError, Time};
use interlock_wire::v1::{Diagnostic, DiagnosticCode as Code};
use interlock_wire::{Diagnose, Unspecified, first_violation};
use tonic::Status;

/// Decoding the 64 hexadecimal digits of a tag as base64 yields this many bytes.
const HEX_AS_BASE64_BYTES: usize = 48;

/// Why a valid statement does not count.
#[derive(Debug, Clone, Copy)]
pub(crate) enum NotCounted {
    /// `sequence` is 0 in a preview, where the record has no number.
    Held {
        groups: u32,
        sequence: u64,
    },
    OverQuota,
    Refused(FlagRefusal),
    OverDailyLimit,
    NoEffect(NoEffect),
    Expired,
    NoAppliedMeasure,
    NoWeight,
}

impl NotCounted {
    /// `groups` must accept the record `sequence` if it is held.
    pub(crate) const fn of(outcome: StatementOutcome, groups: u32, sequence: u64) -> Option<Self> {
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
                .with_optional("sequence", (*sequence > 0).then_some(sequence)),
            Self::OverQuota => Code::OverQuotaRefused.into(),
            Self::Refused(FlagRefusal::NoAppliedMeasure) => Code::AppliedMeasureMissing.into(),
            Self::Refused(FlagRefusal::WouldLower) => Code::WouldLowerFlag.into(),
            Self::OverDailyLimit => Code::OverDailyLimit.into(),
            Self::NoEffect(NoEffect::Repeated) => Code::DuplicateInRequest.into(),
            Self::NoEffect(NoEffect::Expired) => Code::WouldEndLiveFlag.into(),
            Self::NoEffect(NoEffect::Repaid) => Code::CaseRepaid.into(),
            Self::NoEffect(NoEffect::Upheld) => Code::DisputeUpheld.into(),
            Self::NoEffect(NoEffect::Blocked) => Code::CaseBlocked.into(),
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
pub(crate) fn not_achieved(warning: &WriteWarning) -> Diagnostic {
    match warning {
        WriteWarning::NoCureRule => Code::NoCureRule.into(),
        WriteWarning::NothingMatched(cases) if cases.is_empty() => Code::NoFlagToCure.into(),
        WriteWarning::NothingMatched(cases) => Code::NoMatchingCase.with("cases", quoted(cases)),
        WriteWarning::SharedIdentifier { .. } => Code::SharedIdentifier.into(),
        WriteWarning::CuredOnShared(cases) => {
            Code::CuredOnSharedIdentifier.with("cases", quoted(cases))
        }
        WriteWarning::MootDispute(deadline) => Code::DisputeMoot.with("deadline", deadline),
        WriteWarning::StillFlagged(flag) => Code::StillFlagged.with("flag", flag),
    }
}

/// A cure without a case number, while these cases are open. An empty one is a flag without a case.
pub(crate) fn case_required(cases: &[String]) -> Diagnostic {
    let has_unnumbered = cases.iter().any(String::is_empty);
    Code::CaseRequired
        .with("cases", quoted(cases))
        .with_optional("unnumbered", has_unnumbered.then_some(true))
}

fn quoted(cases: &[String]) -> String {
    cases
        .iter()
        .map(|case| format!("{case:?}"))
        .collect::<Vec<_>>()
        .join(", ")
}

/// How a dispute or an answer did less, or more, than its caller asked.
#[derive(Debug)]
pub(crate) enum DisputeWarning {
    AlreadyOpen { deadline: Time },
    OverLimit { limit: u64 },
    NotOpened,
    OtherCasesEnded { cases: Vec<String> },
    Unverified,
    NothingCorrected,
    Moot { deadline: Time },
}

impl Diagnose for DisputeWarning {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::AlreadyOpen { deadline } => Code::DisputeAlreadyOpen.with("deadline", deadline),
            Self::OverLimit { limit } => Code::DisputeOverLimit.with("limit", limit),
            Self::NotOpened => Code::DisputeNotOpened.into(),
            Self::OtherCasesEnded { cases } => {
                Code::OtherCasesEnded.with("cases", cases.join(", "))
            }
            Self::Unverified => Code::BorrowerUnverified.into(),
            Self::NothingCorrected => Code::NothingCorrected.into(),
            Self::Moot { deadline } => Code::DisputeMoot.with("deadline", deadline),
        }
    }
}

/// An error that a call reports as a warning, because the rest of its answer is useful.
#[derive(Debug)]
pub(crate) enum PartialFailure<'a> {
    /// The previewed write would be refused.
    Write(&'a Status),
    /// The counter did not return the last application check for a notice.
    NoticeCheck(&'a Status),
    /// The counter did not return the disputes for a notice.
    NoticeDisputes(&'a Status),
}

impl Diagnose for PartialFailure<'_> {
    fn diagnostic(&self) -> Diagnostic {
        let notice_without = |part: &str| Code::NoticeIncomplete.with("omitted", part);
        let (diagnostic, error) = match self {
            Self::Write(error) => (Code::WriteRefused.into(), error),
            Self::NoticeCheck(error) => (notice_without("CHECK"), error),
            Self::NoticeDisputes(error) => (notice_without("DISPUTES"), error),
        };
        diagnostic.with("error", error.message())
    }
}

/// Why a subject in a request identifies no borrower.
#[derive(Debug)]
pub(crate) enum SubjectError {
    Missing,
    Tag { length: usize },
    IdTypeMissing,
    Identifier(IdentifierError),
    NoPepper,
    UnknownCustomer,
    UntypedCustomer,
    Mismatch,
}

impl From<Unspecified> for SubjectError {
    fn from(Unspecified: Unspecified) -> Self {
        Self::IdTypeMissing
    }
}

impl From<IdentifierError> for SubjectError {
    fn from(error: IdentifierError) -> Self {
        Self::Identifier(error)
    }
}

impl Diagnose for SubjectError {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Missing => Code::SubjectMissing.into(),
            Self::Tag { length } => {
                let encoding = (*length == HEX_AS_BASE64_BYTES).then_some("HEX");
                Code::TagLength
                    .with("length", length)
                    .with_optional("encoding", encoding)
            }
            Self::IdTypeMissing => Code::IdTypeMissing.into(),
            Self::Identifier(error) => error.diagnostic(),
            Self::NoPepper => Code::PepperMissing.into(),
            Self::UnknownCustomer => Code::CustomerUnknown.into(),
            Self::Mismatch => Code::BorrowerMismatch.into(),
            Self::UntypedCustomer => Code::CustomerUntyped.into(),
        }
    }
}

/// Why some of a person's tags are unknown.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Gap {
    /// The node lacks the pepper of this epoch.
    OldPepper(u32),
    /// The customer was registered without a pepper that is in use.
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

/// Free text contains a borrower's identifier of this type.
#[derive(Debug)]
pub(crate) struct ContainsIdentifier(pub IdType);

impl Diagnose for ContainsIdentifier {
    fn diagnostic(&self) -> Diagnostic {
        Code::ContainsIdentifier.with("id_type", self.0)
    }
}

/// Input that is accepted, but that is probably wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tolerated {
    /// A reference or key contains the borrower's identifier of this type.
    Identifier(IdType),
    /// An identity number starts with a label, such as PAN, that is read as a country.
    MisreadLabel,
    /// A device id is a default value or the hash of one.
    PlaceholderDevice,
}

impl Diagnose for Tolerated {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Identifier(id_type) => ContainsIdentifier(*id_type)
                .diagnostic()
                .with("accepted", true),
            Self::PlaceholderDevice => Code::DeviceNotCounted.into(),
            Self::MisreadLabel => Code::IdentifierCountry
                .with("id_type", IdType::IdNumber)
                .with("fault", "LABEL"),
        }
    }
}

/// An invalid `by` or `why` of a manual action.
#[derive(Debug)]
pub(crate) struct InvalidPerson {
    pub error: InvalidActor,
    pub note: &'static str,
}

impl Diagnose for InvalidPerson {
    fn diagnostic(&self) -> Diagnostic {
        let diagnostic = match self.error {
            InvalidActor::Identifier(id_type) => ContainsIdentifier(id_type).diagnostic(),
            InvalidActor::Length { .. } | InvalidActor::Control => Code::InvalidField.into(),
        };
        diagnostic.with("description", format_args!("{}{}", self.error, self.note))
    }
}

/// An invalid item of a partial write: the error that the item would cause on its own.
#[derive(Debug)]
pub(crate) struct InvalidItem(pub Status);

impl Diagnose for InvalidItem {
    fn diagnostic(&self) -> Diagnostic {
        first_violation(&self.0)
            .unwrap_or_else(|| Code::InvalidField.with("description", self.0.message()))
    }
}

#[cfg(test)]
mod tests;
