//! What is known about one subject, with every reference resolved: the engine's input. Built from
//! an evidence file ([`jsonl`]) or from records ([`assemble`]); weighed in [`crate::timeline`].

mod assemble;
pub mod jsonl;
mod orphans;
mod positioned;

pub use assemble::assemble;
use interlock_record::{
    ActivityKind, CureKind, DisputeGround, IdType, Measure, MemberId, Outcome, Position, Reason,
    Recall, Severity, Time, WithdrawCause,
};
pub use orphans::orphans;
pub use positioned::PositionedStatement;

/// Everything known about one subject. Every list is in the order of statements.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Evidence {
    /// Flags against the subject.
    pub flags: Vec<Flag>,
    /// Cures of the subject.
    pub cures: Vec<Cure>,
    /// Disputes of the subject's flags.
    pub disputes: Vec<Dispute>,
    /// Answers to disputes.
    pub resolves: Vec<Resolve>,
    /// What members really did.
    pub receipts: Vec<Receipt>,
    /// What lenders saw the subject do.
    pub activities: Vec<Activity>,
}

impl Evidence {
    /// When a flag's issuer reported its repayment, as known at `at` and regardless of the policy.
    pub fn repayment(&self, flag: &Flag, at: Time) -> Option<Time> {
        let cures = self.cures.iter().filter(|cure| {
            cure.kind == CureKind::Repaid
                && cure.position.member == flag.position.member
                && cure.position > flag.position
                && (cure.case.is_none() || cure.case == flag.case)
                && cure.withdrawn_at.is_none_or(|end| at < end)
        });
        cures
            .map(|it| it.position.time)
            .chain(flag.repaid_at)
            .filter(|time| *time <= at)
            .min()
    }

    /// What a member would know if it acted alone: its own flags and cures, and the disputes of those flags.
    /// Receipts and activity count only between lenders, and the breaker protects only the other members.
    #[must_use]
    pub fn alone(&self, member: MemberId) -> Self {
        let own: Vec<usize> = (0..self.flags.len())
            .filter(|it| self.flags[*it].position.member == member)
            .collect();
        let new_index = |flag: usize| own.binary_search(&flag).ok();
        let dispute = |it: &Dispute| {
            Some(Dispute {
                flag: new_index(it.flag)?,
                ..*it
            })
        };
        let resolve = |it: &Resolve| {
            Some(Resolve {
                flag: new_index(it.flag)?,
                ..*it
            })
        };
        let unheld = |it: &usize| Flag {
            hold: Hold::Free,
            ..self.flags[*it].clone()
        };

        Self {
            flags: own.iter().map(unheld).collect(),
            cures: self
                .cures
                .iter()
                .filter(|it| it.position.member == member)
                .cloned()
                .collect(),
            disputes: self.disputes.iter().filter_map(dispute).collect(),
            resolves: self.resolves.iter().filter_map(resolve).collect(),
            ..Self::default()
        }
    }
}

/// The ids of a subject's flags and activities, in the order in which [`Evidence`] has them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ids<T> {
    /// Those of its flags.
    pub flags: Vec<T>,
    /// Those of its activities.
    pub activities: Vec<T>,
}

impl<T> Default for Ids<T> {
    fn default() -> Self {
        Self {
            flags: Vec::new(),
            activities: Vec::new(),
        }
    }
}

/// A flag, with the effects of the statements that name it. Its issuer is its position's member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flag {
    /// Where it stands among statements.
    pub position: Position,
    /// What kind of identifier its subject is.
    pub id_type: IdType,
    /// Why it was raised.
    pub reason: Reason,
    /// Which of its issuer's cases it is about; having none is a case too.
    pub case: Option<String>,
    /// How severe it is.
    pub severity: Severity,
    /// How sure its issuer is, 1 to 100 percent.
    pub confidence: u8,
    /// What its issuer did itself.
    pub applied_measure: Measure,
    /// When its ground was observed, at most its time.
    pub observed_at: Time,
    /// When it ends by itself.
    pub expires_at: Option<Time>,
    /// Whether it was derived from other flags: kept for the record, never a witness.
    pub origin: Origin,
    /// Whether its record is held by the breaker.
    pub hold: Hold,
    /// When its issuer first withdrew or recalled it.
    pub withdrawn_at: Option<Time>,
    /// When its issuer first recalled it, or withdrew it as untrue.
    pub retracted_at: Option<Time>,
    /// When its issuer first withdrew it as repaid.
    pub repaid_at: Option<Time>,
}

impl Flag {
    /// Whether it was raised already expired, to record past arrears.
    pub fn is_only_history(&self) -> bool {
        self.expires_at == Some(self.observed_at)
    }
}

/// Where a flag comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// Its issuer saw the ground itself.
    FirstHand,
    /// Its issuer derived it from other flags.
    Echo,
}

/// Whether the breaker holds a flag's record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Hold {
    /// It does not.
    Free,
    /// It does, until members of enough groups have released it. These are the releases, in the
    /// order of statements.
    Held(Vec<(Time, MemberId)>),
}

/// A cure. The curing member is its position's member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cure {
    /// Where it stands among statements.
    pub position: Position,
    /// What got better.
    pub kind: CureKind,
    /// The one case of the curing member's that it touches.
    pub case: Option<String>,
    /// When the curing member withdrew it.
    pub withdrawn_at: Option<Time>,
}

/// A dispute of a flag. The disputing member is its position's member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dispute {
    /// Where it stands among statements.
    pub position: Position,
    /// The flag that it names, as an index into [`Evidence::flags`].
    pub flag: usize,
    /// What the borrower says is wrong.
    pub ground: Option<DisputeGround>,
}

/// An issuer's answer to a dispute of its flag. The issuer is its position's member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Resolve {
    /// Where it stands among statements.
    pub position: Position,
    /// The flag that it names, as an index into [`Evidence::flags`].
    pub flag: usize,
    /// Who was right.
    pub outcome: Outcome,
}

/// What its issuer saw the subject do. Its issuer is its position's member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Activity {
    /// Where it stands among statements.
    pub position: Position,
    /// What kind of identifier its subject is.
    pub id_type: IdType,
    /// What the subject did.
    pub kind: ActivityKind,
    /// When, at most its time.
    pub observed_at: Time,
    /// The same at all lenders that the subject reached at once.
    pub journey: Option<String>,
    /// When its issuer first withdrew it.
    pub withdrawn_at: Option<Time>,
    /// When its issuer first withdrew it as untrue.
    pub retracted_at: Option<Time>,
    /// The disputes that name it.
    pub disputes: Vec<Position>,
    /// Its issuer's answers.
    pub answers: Vec<(Position, Outcome)>,
}

/// What a member really did. The member is its position's member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Receipt {
    /// Where it stands among statements.
    pub position: Position,
    /// What the member did.
    pub measure: Measure,
    /// On what ground.
    pub ground: ReceiptBasis,
}

/// On what ground a member acted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReceiptBasis {
    /// It named none: the receipt counts until the member's next.
    Unnamed,
    /// It named flags: the receipt counts while one of them is live. Indices into
    /// [`Evidence::flags`] of those that are known.
    Flags(Vec<usize>),
}

/// Whether a withdrawal says that its target was untrue, and not merely that it is over.
pub const fn retracts(cause: WithdrawCause) -> bool {
    matches!(
        cause,
        WithdrawCause::Error | WithdrawCause::SystemFault | WithdrawCause::DisputeUpheld
    )
}

/// Whether a withdrawal says that its target should never have been recorded.
pub const fn is_mistake(cause: WithdrawCause) -> bool {
    matches!(cause, WithdrawCause::Error | WithdrawCause::SystemFault)
}

/// When a statement was first withdrawn, first retracted, and first withdrawn as repaid.
#[derive(Debug, Clone, Copy, Default)]
#[expect(
    clippy::struct_field_names,
    reason = "named after the fields of a flag"
)]
struct Withdrawal {
    withdrawn_at: Option<Time>,
    retracted_at: Option<Time>,
    repaid_at: Option<Time>,
}

impl Withdrawal {
    /// Adds a withdrawal with its cause, or a recall.
    fn add(&mut self, at: Time, cause: Option<WithdrawCause>) {
        let earliest = |known: Option<Time>| Some(known.map_or(at, |known| known.min(at)));
        self.withdrawn_at = earliest(self.withdrawn_at);
        if cause.is_none_or(retracts) {
            self.retracted_at = earliest(self.retracted_at);
        }
        if cause == Some(WithdrawCause::Repaid) {
            self.repaid_at = earliest(self.repaid_at);
        }
    }
}

/// Whether `recall` names a flag of its issuer with this time, reason and rule version. That the
/// flag is earlier than the recall is for the caller to see.
pub fn recalls(recall: &Recall, time: Time, reason: Reason, rule_version: Option<&str>) -> bool {
    recall.from.is_none_or(|from| from <= time)
        && recall.to.is_none_or(|to| time < to)
        && recall.reason.is_none_or(|wanted| wanted == reason)
        && recall
            .rule_version
            .as_deref()
            .is_none_or(|wanted| rule_version == Some(wanted))
}

#[cfg(test)]
mod tests;
