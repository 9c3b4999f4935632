//! A year of five lenders on the recommended set-up. `stories.txt` has the borrowers and all expected answers.

mod backend;
pub(crate) mod book;
pub(crate) mod setup;
mod staff;
mod story;

use std::collections::BTreeMap;
use std::path::PathBuf;

use interlock_record::{Span, Time};
use interlock_test_support::postgres::Postgres;
use interlock_wire::v1::{self, DiagnosticCode, LoanStatus};

use self::backend::Backend;
use self::setup::{CounterDatabase, LENDERS, Plan, Setup};
use self::staff::Staff;
use self::story::{Event, Line, Story, stories};
use crate::eventually;
use crate::protection::{back_up, fresh_conditions};
use crate::released::releases::NEWEST_RELEASE;
use crate::standing::listed;
use crate::support::approvals::owner;

const DAYS: u16 = 365;
/// The morning of day 0. The command line compares times with the system clock, so the year lies in the future.
const START: &str = "2090-01-01T01:00:00Z";
const UNTIL_NIGHT: Span = Span::from_secs(14 * 3_600);

mod ci {
    use super::{CounterDatabase, play};

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn the_stories_hold_with_a_report_every_tenth_night() {
        Box::pin(play(10, CounterDatabase::in_memory(), None)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
async fn the_stories_hold_with_a_member_on_the_newest_release() {
    let Some(program) = NEWEST_RELEASE.program() else {
        return;
    };
    Box::pin(play(10, CounterDatabase::in_memory(), Some(program))).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes, and needs PostgreSQL"]
async fn the_stories_hold_with_a_report_every_night() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let postgres = Postgres::start(directory.path()).expect("PostgreSQL starts");
    let database = CounterDatabase::Postgres {
        server: Box::new(postgres),
        backup: String::new(),
    };
    Box::pin(play(1, database, None)).await;
}

/// Plays every day that a story names, and of the others one in `stride`. bolt runs the `released` program.
async fn play(stride: u16, database: CounterDatabase, released: Option<PathBuf>) {
    let stories = stories();
    assert!(
        stories
            .iter()
            .flat_map(|it| &it.lines)
            .all(|line| line.day < DAYS)
    );
    let start: Time = START.parse().expect("a time");
    let plan = Plan {
        lenders: &LENDERS,
        database: Some(database),
        released: released.map(|program| (1, program)),
    };
    let mut year = Year::start(Setup::start(start, plan).await, &stories).await;
    for day in 0..DAYS {
        let mut today = Vec::new();
        for (who, story) in stories.iter().enumerate() {
            today.extend(
                story
                    .lines
                    .iter()
                    .filter(|it| it.day == day)
                    .map(|line| (who, line)),
            );
        }
        if today.is_empty() && day % stride != 0 {
            continue;
        }
        let morning = start.plus(Span::from_days(day));
        year.setup.advance(morning).await;
        for &(who, line) in &today {
            year.play_line(who, stories[who].title, line).await;
        }
        year.setup.advance(morning.plus(UNTIL_NIGHT)).await;
        year.report_books(day).await;
        year.setup.settle().await;
        for (who, line) in today {
            year.check_report(who, stories[who].title, line).await;
        }
        year.check_measures(day, &stories).await;
        year.check_protection(day, morning.plus(UNTIL_NIGHT)).await;
        year.check_exposure(day, &stories).await;
    }
    assert!(
        year.mistakes.is_empty(),
        "wrong answers:\n{}",
        year.mistakes.join("\n")
    );
}

struct Year {
    setup: Setup,
    backends: Vec<Backend>,
    staff: Vec<Staff>,
    /// The lender whose node is restored before it sends tonight's list.
    failing: Option<usize>,
    /// The end of the measure in the first drawdown check of each borrower and day that expects one.
    ends: BTreeMap<(usize, u16), Option<Time>>,
    /// They are collected, so that one run shows every story that fails.
    mistakes: Vec<String>,
}

impl Year {
    async fn start(setup: Setup, stories: &[Story]) -> Self {
        let mut backends = Vec::new();
        for (lender, node) in setup.nodes.iter().enumerate() {
            let borrowers = (0..stories.len())
                .filter(|who| !stories[*who].is_hidden_from(lender))
                .collect();
            backends.push(Backend::start(node, borrowers).await);
        }
        let staff = setup.nodes.iter().map(Staff::new).collect();
        Self {
            setup,
            backends,
            staff,
            failing: None,
            ends: BTreeMap::new(),
            mistakes: Vec::new(),
        }
    }

    async fn play_line(&mut self, who: usize, title: &str, line: &Line) {
        let Some((lender, event)) = line.event else {
            return;
        };
        let place = format!("day {}, {title:?} at {}", line.day, LENDERS[lender]);
        println!("{place}");
        self.perform(who, lender, event).await;
        if event.is_shared_at_once() {
            self.setup.settle().await;
        }
        if event == Event::Reports {
            return;
        }

        if event == Event::AsksWhy {
            let notice = self.staff[lender]
                .notice(&self.setup.nodes[lender], who)
                .await;
            let letter = notice.text;
            let own = notice.borrower.unwrap_or_default().own_measure();
            for (key, words) in &line.answer {
                let holds = match *key {
                    "says" => letter
                        .lines()
                        .next()
                        .is_some_and(|first| first.contains(words)),
                    "omits" => !letter.contains(words),
                    "own" => own.as_str_name() == format!("MEASURE_{words}"),
                    _ => panic!("unknown key {key:?}"),
                };
                if !holds {
                    self.mistakes
                        .push(format!("{place}: expected {key}={words}, got {letter:?}"));
                }
            }
        } else if event == Event::Applies || !line.answer.is_empty() {
            let check = match event {
                Event::Draws => self.backends[lender].check_drawdown(who).await,
                _ => self.backends[lender].check(who, self.setup.now()).await,
            };
            let end = story::end(&check);
            if line.answer.iter().any(|(key, _)| *key == "until")
                && *self.ends.entry((who, line.day)).or_insert(end) != end
            {
                self.mistakes
                    .push(format!("{place}: another lender was told a different end"));
            }
            for (key, expected) in &line.answer {
                let got = story::value(&check, key);
                if got != *expected {
                    self.mistakes
                        .push(format!("{place}: expected {key}={expected}, got {got}"));
                }
            }
        }
    }

    async fn perform(&mut self, who: usize, lender: usize, event: Event) {
        let now = self.setup.now();
        let node = &self.setup.nodes[lender];
        let backend = &mut self.backends[lender];
        let staff = &self.staff[lender];
        match event {
            // These only ask for an answer.
            Event::Applies | Event::AsksWhy | Event::Draws | Event::Reports => {}
            Event::DrawsTwelveTimes => {
                for drawdown in 1..=12 {
                    backend.pay_out(who, drawdown, now).await;
                }
            }
            Event::Borrows => backend.lend(who, now).await,
            Event::BorrowsByPassport => backend.lend_by_passport(who, now).await,
            Event::RepaysByPassport => backend.close_by_passport(who).await,
            Event::MissesPayment => {
                let loan = backend.loan(who);
                loan.status = LoanStatus::Overdue;
                loan.due_at = now;
            }
            Event::PaysInstalment => {
                let loan = backend.loan(who);
                loan.due_at = loan.due_at.plus(Span::from_days(30));
            }
            Event::CatchesUp => backend.loan(who).status = LoanStatus::Current,
            Event::Repays => backend.settle(who),
            Event::RepaysAtDesk => {
                backend.loan(who).status = LoanStatus::Settled;
                let report = backend.loan(who).report(now);
                assert_eq!(backend.send(vec![report]).await, []);
            }
            Event::IsWrittenOff => backend.loan(who).status = LoanStatus::WrittenOff,
            Event::IsSold => backend.loan(who).status = LoanStatus::Sold,
            Event::WasNeverLate => {
                let corrections = backend.loan(who).corrections();
                assert_eq!(backend.send(corrections).await, []);
            }
            Event::LeavesBook => backend.remove(who, LoanStatus::ReportedInError),
            Event::IsListedAsOverdue => backend.loan(who).status = LoanStatus::Overdue,
            Event::AlwaysSetsNewFacts => backend.loan(who).always_sets_new_facts = true,
            Event::Reinstates => staff.reinstate(node, who).await,
            Event::DisputesArrears(ground) => staff.dispute_arrears(node, who, ground).await,
            Event::WinsAllDisputes => assert_eq!(staff.uphold_all(node, who).await, 13),
            Event::DisownsLoans => {
                staff.disown_loans(node, who);
                // A lender has days to learn of a dispute, but here they pass at once.
                for (lender, backend) in self.backends.iter().enumerate() {
                    if backend.book.contains_key(&who) {
                        self.setup.poll_counter(lender).await;
                    }
                }
            }
            Event::WinsDispute => staff.resolve(node, who, "UPHELD").await,
            Event::LosesDispute => staff.resolve(node, who, "REJECTED").await,
            Event::HasNoTrace => {
                assert!(
                    self.setup.has_trace(0, who),
                    "the search finds a lender's own customer"
                );
                assert!(!self.setup.has_trace(lender, who));
            }
            Event::CounterIsBackedUp => self.setup.back_up_counter(),
            Event::CounterIsRestored => self.setup.restore_counter().await,
            Event::NodeIsBackedUp => self.setup.back_up(lender).await,
            Event::NodeIsRestored => self.failing = Some(lender),
        }
    }

    async fn report_books(&mut self, day: u16) {
        let as_of = self.setup.now();
        let failing = self.failing.take();
        if let Some(lender) = failing {
            self.setup.restore(lender).await;
        }
        for (lender, backend) in self.backends.iter_mut().enumerate() {
            let node = &self.setup.nodes[lender];
            let mut failures = backend.report_book(as_of).await;
            // The measures show whether a dispute suppresses the right reports.
            failures.retain(|it| !has_code(it, DiagnosticCode::LoanDisputeUpheld));
            failures.retain(|it| !has_code(it, DiagnosticCode::LoanDisputeLapsed));
            if failing == Some(lender) {
                failures.retain(|it| !has_code(it, DiagnosticCode::LoanBeforeRestore));
                node.ask("store acknowledge --why restored --yes").success();
                backend.follow_again(node).await;
            }
            for failure in failures {
                self.mistakes.push(format!(
                    "day {day}, a report of {}: {}",
                    node.name, failure.why
                ));
            }
        }
    }

    /// Compares the outcome of tonight's report, and the list of disputed loans, with a line that expects them.
    async fn check_report(&mut self, who: usize, title: &str, line: &Line) {
        let Some((lender, Event::Reports)) = line.event else {
            return;
        };
        let node = &self.setup.nodes[lender];
        let outcome = &self.backends[lender].outcomes[&who];
        let is_listed = listed(&owner(node))
            .await
            .contains_key(&book::loan_number(who));

        for (key, expected) in &line.answer {
            let got = match *key {
                "listed" => is_listed.to_string(),
                key => story::outcome_value(outcome, key),
            };
            if got != *expected {
                let place = format!("night {}, {title:?} at {}", line.day, node.name);
                self.mistakes
                    .push(format!("{place}: expected {key}={expected}, got {got}"));
            }
        }
    }

    /// After its nightly job and its backup, no lender may be warned of anything but its absent loans.
    async fn check_protection(&mut self, day: u16, night: Time) {
        for (lender, node) in self.setup.nodes.iter().enumerate() {
            // Only now, so that the stories show what a dispute or a close does by itself.
            self.backends[lender].report_ended(self.setup.now()).await;
            back_up(node).await;
            let conditions = fresh_conditions(node).await;
            let absent = self.backends[lender].absent_loans(night);
            let expected = (absent > 0).then(|| ("ABSENT_LOANS".to_owned(), absent));
            if conditions != expected.into_iter().collect() {
                let place = format!("night {day} at {}", node.name);
                self.mistakes
                    .push(format!("{place}: warned of {conditions:?}"));
            }
        }
    }

    /// Every lender's exposure must have exactly the loans that the stories name, with their measures.
    async fn check_exposure(&mut self, day: u16, stories: &[Story]) {
        for (lender, node) in self.setup.nodes.iter().enumerate() {
            let at_risk = (0..stories.len()).filter(|who| stories[*who].is_at_risk(lender, day));
            let expected: BTreeMap<_, _> = at_risk
                .map(|who| (book::loan_number(who), stories[who].measure(day)))
                .collect();
            let got = self.staff[lender].exposure(node).await;
            if got != expected {
                let place = format!("night {day} at {}", node.name);
                self.mistakes.push(format!(
                    "{place}: expected {expected:?} at risk, got {got:?}"
                ));
            }
        }
    }

    /// Every lender's look-up must give the story's measure, and its stream must agree.
    async fn check_measures(&mut self, day: u16, stories: &[Story]) {
        for (backend, lender) in self.backends.iter().zip(LENDERS) {
            for (who, got) in backend.look_up().await {
                let story = &stories[who];
                let place = format!("night {day}, {:?} at {lender}", story.title);
                let expected = story.measure(day);
                if got != expected {
                    self.mistakes
                        .push(format!("{place}: expected {expected:?}, got {got:?}"));
                }
                eventually(&format!("{place}: the stream says {got:?}"), async || {
                    let enforced = backend.enforced(who);
                    if enforced == got {
                        Ok(())
                    } else {
                        Err(format!("{enforced:?}"))
                    }
                })
                .await;
            }
        }
    }
}

fn has_code(outcome: &v1::LoanOutcome, code: DiagnosticCode) -> bool {
    outcome
        .why_diagnostic
        .as_ref()
        .is_some_and(|it| it.code() == code)
}
