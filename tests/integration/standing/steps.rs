//! Draws the next step of a loan's history.

use interlock_trials::dice::Dice;

use super::table::{Caller, Cell, End, Ground, Loan, Report, Status, Target};

/// The days between two steps. A deadline falls between two of them.
pub(super) const STRIDE: i64 = 6;
/// The notice of the backend's reports. Others are named after the day on which they were sent.
const FIRST_NOTICE: i64 = 0;
/// A start of arrears that precedes every flag.
const LONG_AGO: i64 = -40;

#[derive(Debug, Clone, Copy)]
pub(super) enum Step {
    Waits,
    Reports(Report),
    /// Corrects all arrears, and sends this report.
    Retracts(Report),
    Reinstates {
        caller: Caller,
        notice: i64,
    },
    Disputes(Cell),
    Answers(Target, End),
}

#[derive(Clone, Copy)]
enum Kind {
    Wait,
    Report,
    ReportWithNewFacts,
    Retract,
    Reinstate,
    Dispute,
    Answer(Target, End),
}

/// Every kind of dispute, with every end.
pub(super) fn cells() -> Vec<Cell> {
    use Ground::{NotMine, Other, Repaid, Unstated, WrongDetails};

    let mut cells = Vec::new();
    for target in [Target::Flag, Target::Activity] {
        for ground in [Repaid, WrongDetails, Other, NotMine, Unstated] {
            for end in [End::Upheld, End::Lapsed, End::Corrected, End::Rejected] {
                cells.push((target, ground, end));
            }
        }
    }
    cells
}

/// The lender and the first dispute of each loan. An even and an odd seed give each cell to both lenders.
pub(super) fn first_disputes(seed: u64) -> Vec<(usize, Cell)> {
    let mut loans = Vec::new();
    let mut lender = usize::from(seed % 2 == 1);
    for row in cells().chunks(4) {
        for &cell @ (target, _, end) in row {
            loans.push((lender, cell));
            // Some of these become moot.
            if (target, end) == (Target::Flag, End::Lapsed) {
                loans.extend([(0, cell), (1, cell)]);
            }
        }
        lender = 1 - lender;
    }
    loans
}

/// The source of one loan's steps.
pub(super) struct Steps {
    dice: Dice,
    /// The dispute that must come first, so that a run reaches every cell.
    first_dispute: Option<Cell>,
    always_sets_new_facts: bool,
}

impl Steps {
    pub(super) fn new(seed: u64, first_dispute: Cell) -> Self {
        let mut dice = Dice::new(seed);
        Self {
            always_sets_new_facts: dice.permille(200),
            dice,
            first_dispute: Some(first_dispute),
        }
    }

    pub(super) fn draw(&mut self, loan: &Loan, day: i64) -> Step {
        if loan.reports.is_empty() {
            return Step::Reports(self.nightly(Status::Current));
        }

        let cell = self.first_dispute.unwrap_or_else(|| self.any_cell());
        match self.kind(loan, cell, day) {
            Kind::Wait => Step::Waits,
            Kind::Report => {
                let status = self.status(loan, day);
                Step::Reports(self.nightly(status))
            }
            Kind::ReportWithNewFacts => {
                let status = self.status(loan, day);
                Step::Reports(Report {
                    status,
                    caller: self.caller(),
                    new_facts: status != Status::Settled,
                    notice: self.notice(loan, day),
                })
            }
            Kind::Retract => Step::Retracts(self.nightly(Status::Current)),
            Kind::Reinstate => {
                // With the notice of the last reinstatement, the call would only be a retry.
                let notice = match loan.reversible_since() {
                    None => day,
                    Some(_) => self.notice(loan, day),
                };
                Step::Reinstates {
                    caller: self.caller(),
                    notice,
                }
            }
            Kind::Dispute => {
                self.first_dispute = None;
                Step::Disputes(cell)
            }
            Kind::Answer(target, end) => Step::Answers(target, end),
        }
    }

    fn kind(&mut self, loan: &Loan, cell: Cell, day: i64) -> Kind {
        let mut kinds = vec![(Kind::Report, 12), (Kind::Wait, 1)];
        let has_lost = loan.has_lost;
        if !loan.is_settled() {
            kinds.push((Kind::ReportWithNewFacts, if has_lost { 2 } else { 1 }));
            kinds.push((Kind::Reinstate, if has_lost { 3 } else { 1 }));
        }

        // The design does not say which date a loan shows after it is disowned twice.
        let is_disowned = loan.view().uncounted.is_some_and(|it| it.is_permanent);
        let disowns_again = is_disowned && cell == (Target::Flag, Ground::NotMine, End::Upheld);
        if loan.can_dispute(cell.0, day) && !disowns_again {
            let is_first = self.first_dispute.is_some();
            kinds.push((Kind::Dispute, if is_first { 20 } else { 5 }));
        }

        for (&target, dispute) in &loan.disputes {
            let (_, _, end) = dispute.cell;
            let is_last_chance = day == dispute.opened + 3 * STRIDE;
            if end != End::Lapsed {
                if is_last_chance {
                    return Kind::Answer(target, end);
                }
                kinds.push((Kind::Answer(target, end), 10));
            }
            if target == Target::Flag && !has_lost && !loan.is_settled() {
                kinds.push((Kind::Retract, 2));
            }
        }
        self.dice.weighted(&kinds)
    }

    fn status(&mut self, loan: &Loan, day: i64) -> Status {
        let recently = day - 2;
        let fresh = Status::Overdue { since: recently };
        let old = Status::Overdue { since: LONG_AGO };
        let (_, latest) = loan.latest();
        let mut statuses = match latest.status {
            Status::Settled => vec![(Status::Current, 4), (old, 4)],
            Status::Current => vec![(Status::Current, 6), (fresh, 12), (old, 4)],
            Status::Overdue { since } => vec![
                (latest.status, 10),
                (Status::Current, 7),
                (fresh, 2),
                (Status::WrittenOff { since: Some(since) }, 1),
            ],
            Status::WrittenOff { .. } => vec![(latest.status, 10), (Status::Current, 10)],
        };
        if !loan.is_settled() {
            statuses.push((Status::WrittenOff { since: None }, 1));
        }
        if loan.disputes.is_empty() {
            statuses.push((Status::Settled, 1));
        }
        self.dice.weighted(&statuses)
    }

    fn nightly(&self, status: Status) -> Report {
        Report {
            status,
            caller: Caller::Backend,
            new_facts: self.always_sets_new_facts && status != Status::Settled,
            notice: FIRST_NOTICE,
        }
    }

    fn caller(&mut self) -> Caller {
        let callers = [
            (Caller::Person, 6),
            (Caller::Backend, 1),
            (Caller::Socket, 1),
        ];
        self.dice.weighted(&callers)
    }

    /// A new notice, the first one, or the last one that was sent.
    fn notice(&mut self, loan: &Loan, day: i64) -> i64 {
        let last = loan.reports.iter().map(|(_, it)| it.notice).max();
        let last = last.unwrap_or(FIRST_NOTICE);
        self.dice
            .weighted(&[(day, 4), (FIRST_NOTICE, 1), (last, 2)])
    }

    fn any_cell(&mut self) -> Cell {
        let weight = |(_, _, end): Cell| match end {
            End::Upheld | End::Lapsed => 3,
            End::Corrected | End::Rejected => 1,
        };
        let cells: Vec<_> = cells().into_iter().map(|it| (it, weight(it))).collect();
        self.dice.weighted(&cells)
    }
}
