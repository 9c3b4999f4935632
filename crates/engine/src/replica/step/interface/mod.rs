//! The replica's interface: inputs, outputs, and the values in them. No logic.

mod actions;
mod counting;
mod customers;
mod effect;
mod ending;
mod input;
mod limits;
mod loans;
mod outcome;
mod publishing;
mod upkeep;
mod writes;

pub use actions::{ActRequest, Action};
pub use counting::{EffectCount, EffectCountJob, EffectCountMode, UnfinishedEffectCount};
pub use customers::{
    BrakeAnswered, BrakeState, CustomerDraft, CustomerIdentifier, CustomersChange, CustomersChanged,
};
pub use effect::{Effect, Step};
pub use ending::{EndCause, Ending, WrongfulMeasure};
pub use input::{ContentAnswer, Input, PullEnd};
pub(crate) use limits::CONTENT_PULL_INTERVAL;
pub use limits::{BatchLimits, PULLS_PER_SECOND};
pub use loans::{
    CountedLoan, CounterEntry, FinishedList, ListPart, LoanBatch, LoanCaveat, LoanOutcome,
    LoanReport, LoanResult, LoansReported,
};
pub use outcome::{FlagRefusal, NoEffect, StatementOutcome, WriteWarning};
pub use publishing::{
    IdempotencyKey, MAX_FLAGS_ON_SUBJECT_A_DAY, OBSERVED_WHEN_SIGNED, PublishOptions,
    PublishRefused, Published, QuotaUse, REQUEST_MARK_BYTES, Repeated, SaltedDraft, Seed,
};
pub use upkeep::{Destruction, RetentionMark};
pub use writes::{
    EffectSummary, EffectWarning, Oversight, Preview, Write, WriteMode, WriteOutcome, WriteRequest,
    WriteResponse,
};
