//! The properties, and how a failed check is reported.

use std::fmt;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Property {
    AllViewsAgree = 1,
    DeliveryDoesNotMatter,
    LoansAreIndependent,
    RepaidIsUnrestricted,
    AnswersAreTrue,
    MaintenanceChangesNoAnswer,
}

/// What was compared. A history shrinks only to one that fails the same check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Check {
    /// A valid request succeeds.
    Call,
    /// The outcome of a write.
    Answer,
    Audit,
    Lookup,
    BriefLookup,
    ShortPath,
    Application,
    Counts,
    Attributes,
    PolicyPreview,
    CharterReview,
    /// A write does what its preview showed.
    Preview,
    Explanation,
    Notice,
    NoticeStart,
    NoticeAdvice,
    NoticeOutlook,
    Stream,
    Proof,
    Report,
    Casework,
    Flags,
    Loans,
    UnreportedArrears,
    Disputes,
    MissingPepper,
    LossAlarm,
    Resend,
    PastAttributes,
    Documents,
    Quota,
    FourEyes,
    Retention,
    Privacy,
}

#[derive(Debug)]
pub(super) struct Violation {
    pub(super) property: Property,
    pub(super) check: Check,
    pub(super) detail: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            property,
            check,
            detail,
        } = self;
        write!(
            f,
            "property {} ({property:?}), check {check:?}: {detail}",
            *property as u8
        )
    }
}
