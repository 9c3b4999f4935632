//! Random histories of loans and their disputes on real nodes, compared with the states in `table.rs`.
//!
//! acme and bolt renew their flags at different intervals. coin forwards the disputes, and looks the borrowers up.
//! In each round every loan takes one step, so that many histories share the nodes and the steps of the clock.

mod member;
mod messages;
mod steps;
mod table;

use std::collections::BTreeSet;

use interlock_record::Span;
use interlock_wire::v1;

use self::member::Member;
pub(crate) use self::member::listed;
use self::steps::{STRIDE, Step, Steps, cells, first_disputes};
use self::table::{Caller, Loan, Outcome, Report, Status, Target, View};
use crate::year::setup::{CounterDatabase, Plan, Setup};

const MEMBERS: [&str; 3] = ["acme", "bolt", "coin"];
const LENDERS: [usize; 2] = [0, 1];
const FORWARDER: usize = 2;
/// They end before the first flag expires.
const ROUNDS: i64 = 20;
/// What must occur at each lender, beside the cells.
const CASES: [&str; 6] = [
    "moot lapse",
    "new arrears",
    "block ended",
    "count restored",
    "Flag disputed again",
    "Activity disputed again",
];

#[tokio::test(flavor = "multi_thread")]
async fn random_histories_follow_the_table() {
    run(crate::seeds().unwrap_or_else(|| vec![0, 3])).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "more seeds: runs in `scripts/test full`"]
async fn more_histories_follow_the_table() {
    run((4..20).collect()).await;
}

async fn run(seeds: Vec<u64>) {
    let mut reached = LENDERS.map(|_| BTreeSet::new());
    let mut failures = Vec::new();
    for &seed in &seeds {
        let mut run = Box::pin(Run::start(seed)).await;
        for round in 0..ROUNDS {
            Box::pin(run.play(round * STRIDE)).await;
        }

        for case in run.cases {
            reached[case.lender].extend(case.loan.reached);
            if case.has_failed {
                failures.push(format!(
                    "L-{} at {}\n{}\nrepeat: SEED={seed} scripts/test --test integration standing::random\n",
                    case.who,
                    MEMBERS[case.lender],
                    case.history.join("\n")
                ));
            }
        }
    }
    failures.sort_by_key(String::len);
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));

    // A single seed only repeats a failure, and may miss a case.
    if seeds.len() > 1 {
        let cells = cells().into_iter().map(|it| format!("{it:?}"));
        for case in cells.chain(CASES.map(str::to_owned)) {
            let is_reached = reached.iter().all(|it| it.contains(&case));
            assert!(is_reached, "not reached at each lender: {case}");
        }
    }
}

/// One loan, which is also its borrower's only one.
struct Case {
    who: usize,
    lender: usize,
    loan: Loan,
    steps: Steps,
    step: Step,
    /// Whether coin counted it as running when it last asked.
    is_counted: bool,
    history: Vec<String>,
    has_failed: bool,
}

impl Case {
    /// Only the first difference is kept, because the others follow from it.
    fn fail(&mut self, difference: &str) {
        if !self.has_failed {
            self.history.push(format!("  {difference}"));
        }
        self.has_failed = true;
    }

    fn compare_outcomes(&mut self, expected: &Outcome, outcomes: &[v1::LoanOutcome; 2]) {
        for (call, got) in ["preview", "outcome"].into_iter().zip(outcomes) {
            if messages::outcome(got).as_ref() != Some(expected) {
                let (result, why) = (got.result(), &got.why);
                self.fail(&format!(
                    "{call}: expected {expected:?}, got {result:?}: {why}"
                ));
            }
        }
    }

    /// Corrections to CURRENT of all reports of arrears.
    fn corrections(&self) -> Vec<v1::LoanReport> {
        let mut wrong = self.loan.reports.clone();
        wrong.retain(|(_, it)| !matches!(it.status, Status::Current | Status::Settled));
        let correct = |(day, report)| {
            let status = Status::Current;
            v1::LoanReport {
                correction: true,
                ..messages::report(self.who, day, Report { status, ..report })
            }
        };
        wrong.into_iter().map(correct).collect()
    }
}

struct Run {
    setup: Setup,
    members: Vec<Member>,
    cases: Vec<Case>,
}

impl Run {
    async fn start(seed: u64) -> Self {
        let plan = Plan {
            lenders: &MEMBERS,
            database: Some(CounterDatabase::in_memory()),
            released: None,
        };
        let setup = Setup::start_with(messages::time(0), plan, |index, config| {
            if index == LENDERS[1] {
                config["loans"]["renew_every"] = "1d".into();
            }
            // An approval does not return the outcomes of its reports.
            config["local"]["strict_four_eyes"] = false.into();
        });
        let setup = Box::pin(setup).await;

        let mut members = Vec::new();
        for node in &setup.nodes {
            members.push(Member::connect(node).await);
        }

        let mut cases = Vec::new();
        for (who, (lender, cell)) in first_disputes(seed).into_iter().enumerate() {
            cases.push(Case {
                who,
                lender,
                loan: Loan::new(),
                steps: Steps::new(seed * 1_000 + who as u64, cell),
                step: Step::Waits,
                is_counted: false,
                history: Vec::new(),
                has_failed: false,
            });
        }
        Self {
            setup,
            members,
            cases,
        }
    }

    async fn play(&mut self, day: i64) {
        self.setup
            .advance(messages::time(day).plus(Span::from_secs(60)))
            .await;
        for case in &mut self.cases {
            case.step = Step::Waits;
            if !case.has_failed {
                case.loan.begin_day(day);
                case.step = case.steps.draw(&case.loan, day);
                case.history.push(format!("  day {day:3}: {:?}", case.step));
            }
        }

        for lender in LENDERS {
            self.take_single_steps(lender, day).await;
            for caller in [Caller::Backend, Caller::Person, Caller::Socket] {
                self.report(lender, caller, day).await;
            }
        }

        self.setup.settle().await;
        for lender in LENDERS {
            self.compare_views(lender, day).await;
        }
    }

    /// Takes the steps that need a call of their own.
    async fn take_single_steps(&mut self, lender: usize, day: i64) {
        let member = &self.members[lender];
        let forwarder = &self.members[FORWARDER];
        let disputes = member.disputes().await;
        let mut has_disputed_activity = false;

        for case in self.cases.iter_mut().filter(|it| it.lender == lender) {
            let number = messages::number(case.who);
            let mut result = Ok(());
            match case.step {
                Step::Waits | Step::Reports(_) => {}
                Step::Retracts(_) => {
                    let loans = case.corrections();
                    if !loans.is_empty() {
                        member.report(Caller::Backend, reporting(loans)).await;
                    }
                    case.loan.retract();
                }
                Step::Reinstates { caller, notice } => {
                    let request = v1::ReportLoansRequest {
                        reinstate: Some(v1::LoanReinstatement {
                            loan: number,
                            notice_ref: messages::notice(notice),
                        }),
                        ..Default::default()
                    };
                    let outcomes = member.report(caller, request).await;
                    let expected = case.loan.reinstate(caller, notice);
                    case.compare_outcomes(&expected, &outcomes[0]);
                }
                Step::Disputes(cell @ (Target::Flag, ground, _)) => {
                    let loan = member.loans(&[case.who]).await.remove(0);
                    let flag = loan.flag.unwrap_or_default().statement;
                    result = forwarder.dispute_flag(flag, ground).await;
                    case.loan.open(cell, day);
                }
                Step::Disputes(cell @ (Target::Activity, ground, _)) => {
                    result = forwarder.dispute_activity(case.who, ground).await;
                    case.loan.open(cell, day);
                    has_disputed_activity = true;
                }
                Step::Answers(target, end) => {
                    let is_meant = |it: &&v1::OpenDispute| {
                        let is_of_flag = it.reason() == v1::Reason::Overdue;
                        it.case_ref == number && is_of_flag == (target == Target::Flag)
                    };
                    result = match disputes.iter().find(is_meant) {
                        Some(dispute) => member.answer(dispute, end).await,
                        None => Err("the dispute is not listed".to_owned()),
                    };
                    case.loan.close(target, day);
                }
            }
            if let Err(error) = result {
                case.fail(&error);
            }
        }

        if has_disputed_activity {
            self.setup.poll_counter(lender).await;
        }
    }

    /// Sends one caller's reports in a batch.
    async fn report(&mut self, lender: usize, caller: Caller, day: i64) {
        let mut batch = Vec::new();
        for case in self.cases.iter_mut().filter(|it| it.lender == lender) {
            if let Step::Reports(report) | Step::Retracts(report) = case.step
                && report.caller == caller
            {
                batch.push((case, report));
            }
        }
        if batch.is_empty() {
            return;
        }

        let loans = batch
            .iter()
            .map(|(case, report)| messages::report(case.who, day, *report));
        let outcomes = self.members[lender]
            .report(caller, reporting(loans.collect()))
            .await;
        for ((case, report), outcomes) in batch.into_iter().zip(outcomes) {
            let expected = case.loan.report(report, day);
            case.compare_outcomes(&expected, &outcomes);
        }
    }

    async fn compare_views(&mut self, lender: usize, day: i64) {
        let member = &self.members[lender];
        let other = &self.members[FORWARDER];
        let cases: Vec<_> = self
            .cases
            .iter_mut()
            .filter(|it| it.lender == lender)
            .collect();
        let borrowers: Vec<_> = cases.iter().map(|it| it.who).collect();
        let loans = member.loans(&borrowers).await;
        let listed = member.listed().await;
        let attributes = other.attributes(&borrowers).await;

        for ((case, loan), attributes) in cases.into_iter().zip(loans).zip(attributes) {
            let expected = case.loan.view();

            // Checks take a call for each loan, so they are made only where the count changes, or a mistake is likely.
            let is_checked = match case.step {
                Step::Reinstates { .. } | Step::Answers(..) => true,
                _ => day == (ROUNDS - 1) * STRIDE || case.is_counted != expected.is_running,
            };
            if is_checked {
                case.is_counted = other.running_loans(case.who).await == 1;
            }

            let standing = loan.standing.unwrap_or_default();
            let got = View {
                is_flagged: attributes.risk_points > 0,
                is_running: case.is_counted,
                block: standing.block.map(messages::block),
                uncounted: standing.uncounted.map(messages::uncounted),
                is_listed: listed.contains_key(&loan.loan),
            };
            if got != expected {
                case.fail(&format!("expected {expected:?}\n       got {got:?}"));
            }
            if listed.get(&loan.loan).is_some_and(|it| *it != standing) {
                case.fail("the list has another standing than the loan");
            }
            if loan.running != expected.is_running {
                case.fail(&format!("the lender sees running={}", loan.running));
            }
            if is_checked && member.can_check_drawdown(case.who).await != expected.is_running {
                case.fail("a drawdown check disagrees with the count");
            }
        }
    }
}

fn reporting(loans: Vec<v1::LoanReport>) -> v1::ReportLoansRequest {
    v1::ReportLoansRequest {
        loans,
        ..Default::default()
    }
}
