//! What a seed draws: the history of each case, and one fault.

use std::time::Duration;

use interlock_record::Span;
use interlock_trials::dice::Dice;
use interlock_wire::v1::{ActivityKind, LoanStatus, Outcome, WithdrawCause};

use super::cases::{RECORDS, REPORTS, Step};

pub(super) const ROUNDS: usize = 7;
const CASES: usize = 32;
/// Further cases, in which half of the steps are unchanged reports.
const NIGHTLY_CASES: usize = 12;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    Outage,
    /// The lender then resends its lost writes, and acknowledges the loss.
    NodeRestore,
    CounterRestore,
    LostResponses,
    LateMessages,
    NodeCrash,
}

/// Consecutive seeds take these in turn.
const FAULTS: [Fault; 6] = [
    Fault::Outage,
    Fault::NodeRestore,
    Fault::CounterRestore,
    Fault::LostResponses,
    Fault::LateMessages,
    Fault::NodeCrash,
];

/// When the fault happens. Rounds are counted from 0.
#[derive(Debug, Clone, Copy)]
pub(super) struct Schedule {
    pub fault: Fault,
    /// The backup is made before this round.
    pub backup_round: usize,
    pub fault_round: usize,
    /// A restored node's loss is acknowledged after this round.
    pub last_round: usize,
    /// From the start of `fault_round`. A node is restored before the round instead.
    pub delay: Duration,
    pub duration: Duration,
}

pub(super) struct Plan {
    pub seed: u64,
    /// Only the run with the fault has it, so the reports that it leaves out must change no count either.
    pub renew_every: Option<Span>,
    pub schedule: Schedule,
    pub histories: Vec<(ActivityKind, [Step; ROUNDS])>,
}

impl Plan {
    pub(super) fn draw(seed: u64) -> Self {
        let mut dice = Dice::new(seed);
        let fault = FAULTS[usize::try_from(seed).expect("a small seed") % FAULTS.len()];
        let backup_round = pick(&mut dice, &[0, 1, 2]);
        let fault_round = backup_round + pick(&mut dice, &[1, 2, 3]);
        let last_round = (fault_round + pick(&mut dice, &[0, 1, 2])).min(ROUNDS - 1);
        let longest_delay_ms = pick(&mut dice, &[50, 250, 750]);
        let delay = Duration::from_millis(dice.below(longest_delay_ms));
        let duration = Duration::from_millis(100 + dice.below(8_000));
        // Only reports succeed without the counter, so only they can pile up in the outbox.
        let queues_reports = fault != Fault::NodeRestore && dice.permille(500);
        let is_allowed = |round: usize, step: Step| {
            let is_in_fault = (fault_round..=last_round).contains(&round);
            match step {
                // It signs a flag, which a restored node could get back only from a peer.
                Step::Report(LoanStatus::WrittenOff) => fault != Fault::NodeRestore,
                // An entry that waits for the acknowledgement cannot be disputed yet.
                Step::Dispute | Step::Resolve(_) if fault == Fault::NodeRestore => !is_in_fault,
                _ => !(is_in_fault && queues_reports) || REPORTS.contains(&step),
            }
        };
        let mut histories = Vec::new();
        for index in 0..CASES + NIGHTLY_CASES {
            let (kind, mut choices) = choices(index);
            if index >= CASES && kind == ActivityKind::Granted {
                choices.resize(2 * choices.len(), Step::Report(LoanStatus::Current));
            }
            let steps = std::array::from_fn(|round| {
                let allowed: Vec<_> = choices
                    .iter()
                    .copied()
                    .filter(|it| is_allowed(round, *it))
                    .collect();
                if allowed.is_empty() {
                    Step::Idle
                } else {
                    pick(&mut dice, &allowed)
                }
            });
            histories.push((kind, steps));
        }
        let schedule = Schedule {
            fault,
            backup_round,
            fault_round,
            last_round,
            delay,
            duration,
        };
        // Each fault has it on every other turn.
        let renew_every =
            ((seed + seed / FAULTS.len() as u64) % 2 == 1).then_some(Span::from_days(14));
        Self {
            seed,
            renew_every,
            schedule,
            histories,
        }
    }
}

/// The kind of a case, and the steps from which its history is drawn.
fn choices(index: usize) -> (ActivityKind, Vec<Step>) {
    let disputes = [
        Step::Dispute,
        Step::Dispute,
        Step::Resolve(Outcome::Upheld),
        Step::Resolve(Outcome::Rejected),
    ];
    let imports = [
        Step::ImportReport,
        Step::ImportRecord,
        Step::Undo,
        Step::Undo,
    ];
    let applications = [
        Step::Check,
        Step::Check,
        Step::ImportRecord,
        Step::Undo,
        Step::Close(WithdrawCause::Error),
    ];
    let steps = match index % 8 {
        0 => {
            return (
                ActivityKind::Applied,
                [&applications[..], &disputes].concat(),
            );
        }
        1 => RECORDS.to_vec(),
        2 => REPORTS.to_vec(),
        3 | 4 => [
            &REPORTS[..],
            &RECORDS,
            &[Step::Report(LoanStatus::WrittenOff)],
        ]
        .concat(),
        5 => [&REPORTS[..], &RECORDS, &disputes].concat(),
        6 => [&REPORTS[..], &RECORDS, &imports].concat(),
        _ => [&REPORTS[..], &RECORDS, &imports, &disputes].concat(),
    };
    (ActivityKind::Granted, steps)
}

fn pick<T: Copy>(dice: &mut Dice, choices: &[T]) -> T {
    choices[usize::try_from(dice.below(choices.len() as u64)).expect("an index")]
}
