//! What befalls borrowers: causes, what they say, and what becomes of it.

use interlock_record::{CureKind, IdType, Measure, Reason, Severity, Span, WithdrawCause};

use super::{Applicants, Numbers, Spread};

/// Something that befalls borrowers and that platforms flag.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cause {
    /// What it is called; also the rule version of its flags, by which they are recalled.
    pub name: String,
    /// Whom it befalls, in parts per million of those concerned.
    pub share_ppm: u64,
    /// Concerned are the customers of this platform only.
    pub customers_of: Option<u32>,
    /// When it begins, counted from the start.
    pub onset: Spread,
    /// How often it befalls the same borrower.
    pub episodes: Numbers,
    /// From the beginning of one episode to that of the next.
    pub every: Spread,
    /// Who can see it.
    pub seers: Observers,
    /// The chance that each of them does, in parts per million.
    pub seen_ppm: u64,
    /// The chance that all lenders can see an episode instead of one, in parts per million.
    pub together_ppm: Option<u64>,
    /// From the beginning of a stage until a platform flags it.
    pub noticed: Spread,
    /// How often a platform repeats its flag while the stage lasts.
    pub reported_every: Option<Span>,
    /// Why it is flagged.
    pub reason: Reason,
    /// How sure a platform is, percent.
    pub confidence: Numbers,
    /// Which kind of identifier the flag names.
    pub id_type: IdType,
    /// When a flag ends by itself, counted from it.
    pub expires: Option<Span>,
    /// How long the last stage goes on to deserve its measure, where nothing cures it.
    pub lasts: Option<Span>,
    /// Its stages, each graver than the one before.
    pub stages: Vec<Stage>,
    /// Flags are withdrawn one by one.
    pub withdrawn: Option<Withdrawals>,
    /// Flags are recalled all at once.
    pub recalled: Option<Recalls>,
    /// It gets better.
    pub cured: Option<Cures>,
    /// The borrower objects.
    pub disputed: Option<Disputes>,
    /// Other platforms repeat the flags.
    pub echoed: Option<Echoes>,
    /// The borrower draws money that is lost unless a measure stops it.
    pub draws: Option<Drawdowns>,
    /// The borrower applies for loans. The platforms that are asked are then its lenders for this cause.
    pub applies: Option<Applicants>,
}

/// Who can see a cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Observers {
    /// Every lender of the borrower.
    Lenders,
    /// One of its lenders.
    OneLender,
    /// Every platform.
    Platforms,
    /// This platform.
    One(u32),
}

/// One stage of a cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stage {
    /// When it begins, counted from the episode's onset.
    pub after: Span,
    /// The chance that it comes to this stage, in parts per million of those in the stage before.
    pub goes_on_ppm: u64,
    /// How grave the flag is.
    pub severity: Severity,
    /// What the flagging platform does itself.
    pub applied: Measure,
    /// The greatest measure that a borrower in this stage deserves: `NONE` for a mistake.
    pub deserves: Measure,
}

/// Flags are withdrawn one by one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Withdrawals {
    /// Which share of them, in parts per million.
    pub share_ppm: u64,
    /// How long after the flag.
    pub after: Spread,
    /// Why.
    pub cause: WithdrawCause,
}

/// Flags are recalled all at once: every seer recalls its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recalls {
    /// When, counted from the start.
    pub at: Span,
    /// Why.
    pub cause: WithdrawCause,
}

/// It gets better: every platform that flagged it says so.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cures {
    /// Which share of the episodes, in parts per million.
    pub share_ppm: u64,
    /// How long after the onset.
    pub after: Spread,
    /// What got better.
    pub kind: CureKind,
}

/// The borrower objects, through another lender or, where there is none, through any other platform.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disputes {
    /// To which share of the flags, in parts per million.
    pub share_ppm: u64,
    /// How long after the flag.
    pub after: Spread,
    /// The chance that the issuer answers, in parts per million.
    pub answered_ppm: u64,
    /// How long after the objection.
    pub answer: Spread,
    /// The chance that the issuer says that the borrower is right, in parts per million.
    pub upheld_ppm: u64,
}

/// Other platforms repeat a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Echoes {
    /// Who may.
    pub by: Observers,
    /// The chance that each of them does, in parts per million.
    pub share_ppm: u64,
    /// How long after the flag.
    pub after: Spread,
    /// Whether their flags are derived from the original. Otherwise they look like first-hand ones.
    pub is_declared: bool,
    /// How long after the flag's end by its issuer they take theirs back; never, where left out.
    pub withdrawn_after: Option<Spread>,
}

/// The platforms from which each draw picks one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DrawsAt {
    /// All of them, even where the borrower has no account.
    Platforms,
    /// The borrower's own lenders.
    Lenders,
}

/// The borrower draws money.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Drawdowns {
    /// Where.
    pub at: DrawsAt,
    /// How often.
    pub count: Numbers,
    /// How long after the onset.
    pub within: Spread,
    /// How much each time, in the smallest unit of a currency.
    pub amount: Numbers,
}
