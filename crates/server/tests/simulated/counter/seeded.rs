//! Runs a seed's histories with and without its fault. Once the fault has ended, the same must count.
//! The run without the fault must also agree with its previews and with the model.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use interlock_counter::Memory;
use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::loans_client::LoansClient;

use super::cases::{Case, Step, Write};
use super::entries::{Facts, Pseudonyms, running};
use super::lender::{Lender, Round, next_round};
use super::model;
use super::plan::{Fault, Plan, ROUNDS, Schedule};
use super::world::{Event, World, call};

/// What a run has observed.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Trace {
    /// The facts of each case, after each round that has ended without a fault.
    pub rounds: BTreeMap<usize, Vec<Facts>>,
    wrong_previews: Vec<(String, String)>,
    retries: u32,
}

pub(super) fn run(plan: &Plan, fault: Option<Fault>) -> Trace {
    let Schedule {
        backup_round,
        fault_round,
        last_round,
        ..
    } = plan.schedule;
    let restores_node = fault == Some(Fault::NodeRestore);
    let mut world = match fault.and(plan.renew_every) {
        Some(renew_every) => World::with_renewals(plan.seed, renew_every),
        None => World::start(plan.seed),
    };
    let mut lender = Lender::default();
    lender.previews_writes = fault.is_none();
    let mut cases: Vec<_> = (0..)
        .zip(&plan.histories)
        .map(|(index, (kind, _))| Case::new(index, *kind))
        .collect();
    let pseudonyms = Pseudonyms::look_up(&mut world, &cases);
    let mut dump = Memory::default();
    let mut sent = Vec::new();
    let mut rounds = BTreeMap::new();
    for index in 0..ROUNDS {
        if index == backup_round {
            dump = world.database.dump();
            if restores_node {
                world.back_up_node();
            }
        }
        if index == fault_round && restores_node {
            world.restore_node();
            resend_dropped_loans(&mut world, &mut lender, &sent[..backup_round]);
            resend(&mut world, &mut lender, &sent[backup_round..]);
        }
        let steps = plan.histories.iter().map(|(_, steps)| steps[index]);
        let mut round = next_round(&mut world, &mut cases, steps);
        if index == fault_round && fault.is_some() {
            schedule(&mut world, plan.schedule, &dump);
        }
        // The manual says not to resend a close that has found nothing.
        for number in lender.send(&mut world, &round) {
            round.remove(&number);
        }
        sent.push(round);
        if fault.is_some() && (fault_round..last_round).contains(&index) {
            continue;
        }
        if index == last_round && restores_node {
            world.acknowledge_loss();
        }
        world.settle();
        rounds.insert(index, pseudonyms.read(&world));
    }
    if fault.is_some() {
        assert_checks_agree(&mut world, &cases, &rounds[&(ROUNDS - 1)]);
    }
    Trace {
        rounds,
        wrong_previews: lender.wrong_previews,
        retries: world.retries,
    }
}

fn schedule(
    world: &mut World,
    Schedule {
        fault,
        delay,
        duration,
        ..
    }: Schedule,
    dump: &Memory,
) {
    let (start, end) = match fault {
        Fault::Outage => (Event::StopCounter, Some(Event::StartCounter)),
        Fault::LostResponses => (Event::DropResponses, Some(Event::PassResponses)),
        Fault::LateMessages => (Event::HoldMessages, Some(Event::ReleaseMessages)),
        Fault::NodeCrash => (Event::RestartNode, None),
        Fault::CounterRestore => (Event::RestoreCounter(dump.clone()), None),
        Fault::NodeRestore => return,
    };
    world.schedule(delay, start);
    if let Some(end) = end {
        world.schedule(delay + duration, end);
    }
}

/// A loan whose key was destroyed is missing from the backup, so the node needs its earlier reports too.
fn resend_dropped_loans(world: &mut World, lender: &mut Lender, before_backup: &[Round]) {
    let loans: Vec<_> = before_backup
        .iter()
        .flat_map(Round::keys)
        .cloned()
        .collect();
    if loans.is_empty() {
        return;
    }
    let kept = call!(world, LoansClient::get_loans, v1::GetLoansRequest { loans }).loans;
    let mut imports = BTreeSet::new();
    for mut round in before_backup.iter().cloned() {
        round.retain(|number, _| kept.iter().all(|it| it.loan != *number));
        round.retain(|number, write| match write {
            Write::Report(_) => true,
            Write::ImportReport(at, _) => imports.insert((number.clone(), *at)),
            Write::Undo(at) => imports.contains(&(number.clone(), *at)),
            _ => false,
        });
        lender.send(world, &round);
    }
}

/// Resends the writes that the manual lists under "Resent reports".
fn resend(world: &mut World, lender: &mut Lender, lost: &[Round]) {
    for (index, mut round) in lost.iter().cloned().enumerate() {
        round.retain(|number, write| match write {
            Write::Check(_) | Write::Dispute(_) | Write::Resolve(_) => false,
            Write::Close(..) => !lost[index..]
                .iter()
                .any(|it| matches!(it.get(number), Some(Write::Check(_)))),
            _ => true,
        });
        lender.send(world, &round);
    }
}

/// A check of each borrower must be complete, and count the loans that the database has.
fn assert_checks_agree(world: &mut World, cases: &[Case], facts: &[Facts]) {
    for (case, facts) in cases.iter().zip(facts) {
        let document = *case.documents.last().expect("a case has a document");
        let answer = call!(
            world,
            ActivitiesClient::check_application,
            case.application(document)
        );
        let loans = running(facts)
            .into_iter()
            .filter(|it| *it == document)
            .count();
        assert!(answer.complete, "{}: {answer:?}", case.number);
        assert_eq!(
            answer.counts.map(|it| it.loans as usize),
            Some(loans),
            "{}",
            case.number
        );
    }
}

/// The first problem of each case.
fn problems(plan: &Plan) -> Vec<String> {
    let expected = run(plan, None);
    let actual = run(plan, Some(plan.schedule.fault));
    let mut problems = Vec::new();
    for (index, (kind, steps)) in plan.histories.iter().enumerate() {
        let number = Case::new(index, *kind).number;
        for (_, problem) in expected.wrong_previews.iter().filter(|it| it.0 == number) {
            problems.push(format!("{number} {steps:?}: {problem}"));
        }
        for (round, facts) in &expected.rounds {
            let facts = &facts[index];
            let steps = &steps[..=*round];
            if let Some(modelled) = model::running(steps)
                && modelled != running(facts)
            {
                problems.push(format!(
                    "{number} {steps:?}: {facts:?}, but the model has {modelled:?}"
                ));
                break;
            }
            if let Some(actual) = actual.rounds.get(round).map(|it| &it[index])
                && actual != facts
            {
                problems.push(format!(
                    "{number} {steps:?}: {facts:?}, but {actual:?} after the fault"
                ));
                break;
            }
        }
    }
    problems
}

fn seeds(seeds: Range<u64>) {
    for seed in seeds {
        let plan = Plan::draw(seed);
        let outcome = std::panic::catch_unwind(|| problems(&plan));
        let problems = outcome.unwrap_or_else(|_| vec!["the run has panicked".to_owned()]);
        assert!(
            problems.is_empty(),
            "{:?}\n{}\nto see it again: SEED={seed} scripts/cargo test --test simulated one_fault",
            plan.schedule,
            problems.join("\n"),
        );
    }
}

#[test]
fn one_fault_changes_no_count() {
    seeds(crate::requested_seeds().unwrap_or(0..2));
}

/// Two steps are lost, and three more precede the acknowledgement.
fn assert_survives_restore(first_steps: [Step; 5]) {
    let mut plan = Plan::draw(0);
    plan.schedule = Schedule {
        fault: Fault::NodeRestore,
        backup_round: 0,
        fault_round: 2,
        last_round: 4,
        ..plan.schedule
    };
    let mut steps = [Step::Idle; ROUNDS];
    steps[..5].copy_from_slice(&first_steps);
    plan.histories = vec![(v1::ActivityKind::Granted, steps)];
    assert_eq!(problems(&plan), Vec::<String>::new());
}

const CURRENT: Step = Step::Report(v1::LoanStatus::Current);
const CORRECTED: Step = Step::Correct(v1::LoanStatus::Current);
const VOIDED: Step = Step::Report(v1::LoanStatus::ReportedInError);
const REPAID: Step = Step::Close(v1::WithdrawCause::Repaid);

#[test]
fn a_correction_resumes_a_loan_whose_close_was_resent() {
    assert_survives_restore([
        CURRENT,
        REPAID,
        Step::SwapBorrower,
        Step::SwapBorrower,
        Step::Idle,
    ]);
}

#[test]
fn a_loan_that_is_repaid_while_its_correction_waits_counts_as_granted() {
    assert_survives_restore([CURRENT, VOIDED, CORRECTED, Step::Idle, REPAID]);
    assert_survives_restore([CURRENT, VOIDED, CORRECTED, Step::LateReport, REPAID]);
}

#[test]
fn settling_a_voided_loan_does_not_restore_its_resent_recording() {
    let settled = Step::Report(v1::LoanStatus::Settled);
    assert_survives_restore([Step::Record, VOIDED, settled, Step::Idle, Step::Idle]);
}

mod ci {
    use super::{Plan, run, seeds};

    #[test]
    #[ignore = "more seeds: scripts/test ci"]
    fn seeds_2_to_5_with_the_other_faults() {
        seeds(2..6);
    }

    #[test]
    #[ignore = "more seeds: scripts/test ci"]
    fn a_seed_always_gives_the_same_trace() {
        for seed in crate::requested_seeds().unwrap_or(0..1) {
            let trace = || {
                let plan = Plan::draw(seed);
                run(&plan, Some(plan.schedule.fault))
            };
            assert_eq!(trace(), trace(), "seed {seed}");
        }
    }
}

mod full {
    #[test]
    #[ignore = "more seeds: scripts/test full"]
    fn seeds_6_to_35() {
        super::seeds(6..36);
    }
}
