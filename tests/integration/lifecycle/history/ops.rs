//! The operations of a history.

use interlock_wire::v1::{Measure, Outcome};

use crate::lifecycle::cast::{Group, Lender, Loan, Person, Spelling};
use crate::lifecycle::model::policy::Thresholds;

/// The status of a loan in its lender's books.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Status {
    Current,
    /// By this many days. Fewer than before is a partial payment; after `Settled`, a bounced one.
    Overdue(u32),
    Settled,
    WrittenOff,
    Sold,
    /// To the next lender, which may then report it as a loan of its own.
    SoldToMember,
    InError,
}

impl Status {
    pub(crate) fn is_sale(self) -> bool {
        matches!(self, Self::Sold | Self::SoldToMember)
    }

    pub(crate) fn is_paid(self) -> bool {
        matches!(self, Self::Current | Self::Settled)
    }
}

/// What a lender wants done with a flag over its quota.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Excess {
    /// The other members then accept it.
    Held,
    /// The lender sends it again when there is room.
    Refused,
}

/// How a report differs from the stored one with the same `as_of`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    To(Status),
    OtherBorrower,
}

/// The time of a correction, which has only the date in common with its report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimeOfDay {
    Earlier,
    Later,
}

/// The order of the reports in a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    OldestFirst,
    NewestFirst,
}

/// How a customer comes to have only a new passport.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Renewal {
    /// It is added, and then the earlier documents are dropped.
    Overlapping,
    /// It replaces the earlier documents at once.
    AllNew,
}

/// Where a backup is restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Machine {
    Same,
    /// One without the `last-signed` files.
    New,
}

/// What happens to Acme's cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disruption {
    StepDown,
    StopLeader,
    KillLeader,
    KillStandby,
    /// Until another node leads.
    FreezeLeader,
}

/// What happens to a lender's charter draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DraftStep {
    Publish(Thresholds),
    VoteBy(Lender),
    Withdraw,
    /// Waits until just before its date. Then every lender reviews it, and the proposer applies it.
    Adopt,
    /// Tries to use it after another version has been applied.
    AdoptOvertaken,
    /// Two whole votes: on a wrong policy, and on its correction under rules 4 before it takes effect.
    Supersede,
}

/// One event. `Model::allows` has the preconditions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Op {
    Apply(Lender, Person),
    /// Disputes all of a person's applications, and every lender gives this answer.
    DisputeApplications(Lender, Person, Outcome),
    /// Records a loan with `RecordActivity`, perhaps not for the first time.
    Grant(Loan),
    /// A loan's status changes, and its lender reports that at once.
    Report(Loan, Status),
    /// The same, but the report names only the phone.
    ByPhone(Loan, Status),
    /// A day passes, and a loan in arrears is reported again.
    NextDay(Loan),
    /// A loan has been absent from a complete list for seven days, which a clerk confirms.
    DropFromList(Loan),
    /// A late row names the other person by mistake.
    Stray(Loan, Status),
    /// A loan's status changes, and the report is delayed until `Deliver`.
    Delay(Loan, Status),
    /// Delivers the oldest or, with 1, the second oldest delayed report.
    Deliver(Loan, usize),
    /// Sends a delivered report again, counting back from the latest.
    Retry(Loan, usize),
    /// Sends a lender's delayed reports, and its stored ones again, in one call.
    Batch(Lender, Order),
    /// Changes the stored report, with `correction`.
    Correct(Loan, Change),
    /// The same without `correction`.
    Contradict(Loan, Change),
    /// Corrects the stored report, which is the only one of its date, without giving its exact time.
    CorrectByDate(Loan, Change, TimeOfDay),
    /// Corrects the report before the latest or, with 1, the one before that.
    CorrectPast(Loan, usize, Status),
    /// Back-fills the loan's status this many months before the history began.
    Backfill(Loan, i64, Status),
    /// Repeats the stored report with the borrower's new passport too.
    AddPassport(Loan),
    /// Erases all of a loan's flags, and its cures.
    Erase(Loan),
    /// The lender's next loan report finds its quota used up.
    FillQuota(Lender, Excess),
    /// A person reinstates a loan that has lost a dispute, with new arrears and a new notice.
    NewFacts(Loan),
    /// The loan turns out to be the other person's, which its next report confirms.
    CorrectBorrower(Loan),
    /// Sends a cure with the loan number in lower case.
    MistypeCure(Loan),
    /// Withdraws a loan's flag as repaid, and then as an error.
    RepaidThenError(Loan),
    /// Reports arrears dated 0001-01-01.
    OmitDate(Loan),
    /// Recalls all of a lender's OVERDUE flags.
    Recall(Lender),
    /// Flags the phone that both people use.
    FlagPhone(Lender),
    /// The borrower disputes a loan's flag, at this lender.
    Dispute(Loan, Lender),
    /// The same on the ground `NOT_MINE`.
    Disown(Loan, Lender),
    /// The same on the ground `REPAID`.
    ClaimRepaid(Loan, Lender),
    Resolve(Loan, Outcome),
    /// A person disputes the activity of all their running loans, at this lender.
    DisputeActivity(Lender, Person),
    ResolveActivity(Loan, Outcome),
    /// Raises the victim marker.
    Protect(Lender, Person),
    Unprotect(Lender, Person),
    Register(Lender, Person, Group),
    /// Registers a customer with a new passport, which turns out to be wrong and is corrected.
    Reregister(Lender, Person, Renewal),
    Override(Lender, Person, Measure),
    Exempt(Lender, Person, Measure),
    LiftOverride(Lender, Person),
    LiftExemption(Lender, Person),
    /// From now on a lender's clerks use tokens instead of the socket, and approve each other's actions.
    UseClerks(Lender),
    /// Restarts a node without four eyes.
    OptOutOfFourEyes(Lender),
    /// Exports a proof and verifies it offline.
    Prove(Lender, Person),
    /// Changes how a lender writes identifiers.
    Respell(Lender, Spelling),
    /// A lender moves from flags and cures to `ReportLoans`.
    UseReports(Lender),
    /// Restarts a node with a `[loans] renew_every` that covers several reports.
    RenewEvery(Lender),
    /// Restarts it with one that covers none. Covered reports stay covered.
    RenewAlways(Lender),
    /// Tries to import a list that would change every loan, without a confirmed map.
    ImportGuessed(Lender),
    WaitDays(i64),
    /// Kills a node and starts it again. It is also down during another lender's next report.
    Restart(Lender),
    /// Kills all nodes, and starts this one before the others.
    StartAlone(Lender),
    /// From now on nobody can dial this node, and everybody can dial the others.
    Firewall(Lender),
    /// Under four eyes, has one clerk try every kind of write. It ends the history.
    ActAlone(Lender),
    /// Takes the backup for a `Restore`, which uses it if only reports, corrections and erasures lie between.
    Backup(Lender),
    /// Takes a backup unless there is one, sets an override, and loses it by restoring the backup. Then
    /// resends the lost loan reports, and acknowledges the loss.
    Restore(Lender, Machine),
    /// Only where Acme runs three nodes. A node that was stopped or killed starts again.
    Disrupt(Disruption),
    /// A step of the vote on this lender's draft.
    Draft(Lender, DraftStep),
    /// The loan's lender is voted out, and the borrower repays its trustee. It ends the history.
    RepayTrustee(Loan),
    RotatePepper,
    /// Advances a key rotation to the next point at which signatures are collected, or to its end.
    RotateKey(Lender),
    /// Retires a running node's feed, and then moves the node to a new one by hand.
    RetireFeed(Lender),
    /// Starts a node without its oldest pepper, and then with it again.
    OmitPepper(Lender),
    /// Restarts a node with the shortest `[retention]`. A history that has this begins with an old store.
    ShortenRetention(Lender),
    /// As the first operation, founds the consortium under rules 3. Later, switches to them.
    Rules3,
    /// Only as the first operation: founds the consortium with a counter.
    UseCounter,
    /// Votes for a counter and for activity rules, in a consortium that has shared only flags.
    SwitchToCounter,
    /// Repeats a lender's move, which must bring back nothing that has ended since.
    MoveActivity(Lender),
    StopCounter,
    /// Starts a new instance on the same store.
    StartCounter,
    /// The counter loses its database while this lender's node is down. The operator confirms the lender,
    /// whose node then returns.
    ConfirmAfterLoss(Lender),
    /// Disputes all uses of the phone at the counter, and every lender gives this answer.
    DisputePhone(Lender, Person, Outcome),
}

impl Op {
    /// The name of the variant.
    pub(crate) fn kind(self) -> String {
        format!("{self:?}")
            .chars()
            .take_while(char::is_ascii_alphanumeric)
            .collect()
    }

    /// The loan that it concerns.
    pub(crate) fn loan(self) -> Option<Loan> {
        match self {
            Self::Grant(loan)
            | Self::Report(loan, _)
            | Self::ByPhone(loan, _)
            | Self::NextDay(loan)
            | Self::DropFromList(loan)
            | Self::Stray(loan, _)
            | Self::Delay(loan, _)
            | Self::Deliver(loan, _)
            | Self::Retry(loan, _)
            | Self::Correct(loan, _)
            | Self::Contradict(loan, _)
            | Self::CorrectByDate(loan, ..)
            | Self::CorrectPast(loan, ..)
            | Self::Backfill(loan, ..)
            | Self::AddPassport(loan)
            | Self::Erase(loan)
            | Self::NewFacts(loan)
            | Self::CorrectBorrower(loan)
            | Self::MistypeCure(loan)
            | Self::RepaidThenError(loan)
            | Self::OmitDate(loan)
            | Self::Dispute(loan, _)
            | Self::Disown(loan, _)
            | Self::ClaimRepaid(loan, _)
            | Self::Resolve(loan, _)
            | Self::ResolveActivity(loan, _) => Some(loan),
            _ => None,
        }
    }

    pub(crate) fn adds_charter_version(self) -> bool {
        matches!(
            self,
            Self::Draft(_, DraftStep::Adopt | DraftStep::Supersede)
                | Self::RotatePepper
                | Self::RetireFeed(_)
                | Self::Rules3
                | Self::SwitchToCounter
        )
    }

    pub(crate) fn is_maintenance(self) -> bool {
        matches!(
            self,
            Self::Restart(_)
                | Self::Disrupt(_)
                | Self::Draft(_, DraftStep::Supersede)
                | Self::StartAlone(_)
                | Self::Firewall(_)
                | Self::UseClerks(_)
                | Self::OptOutOfFourEyes(_)
                | Self::RenewEvery(_)
                | Self::RenewAlways(_)
                | Self::RotatePepper
                | Self::RotateKey(_)
                | Self::RetireFeed(_)
                | Self::Restore(..)
                | Self::OmitPepper(_)
                | Self::ShortenRetention(_)
                | Self::Rules3
                | Self::SwitchToCounter
                | Self::ConfirmAfterLoss(_)
                | Self::StopCounter
                | Self::StartCounter
        )
    }
}
