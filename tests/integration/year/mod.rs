//! A year of five lenders on the recommended set-up. `stories.txt` has the borrowers and all expected answers.

mod backend;
mod book;
mod setup;
mod staff;
mod story;

use std::collections::BTreeMap;

use interlock_counter::Memory;
use interlock_record::{Span, Time};
use interlock_test_support::postgres::Postgres;
use interlock_wire::v1::{self, DiagnosticCode, LoanStatus};

use self::backend::Backend;
use self::setup::{CounterDatabase, LENDERS, Setup};
use self::staff::Staff;
use self::story::{Event, Line, Story, stories};
use crate::eventually;

const DAYS: u16 = 365;
/// The morning of day 0. The command line compares times with the system clock, so the year lies in the future.
const START: &str = "2090-01-01T01:00:00Z";
const UNTIL_NIGHT: Span = Span::from_secs(14 * 3_600);

#[tokio::test(flavor = "multi_thread")]
async fn the_stories_hold_with_a_report_every_tenth_night() {
    let database = CounterDatabase::Memory {
        live: Memory::default(),
        backup: Memory::default(),
    };
    Box::pin(play(10, database)).await;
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
    Box::pin(play(1, database)).await;
}

/// Plays every day that a story names, and of the others one in `stride`.
async fn play(stride: u16, database: CounterDatabase) {
    let stories = stories();
    assert!(
        stories
            .iter()
            .flat_map(|it| &it.lines)
            .all(|line| line.day < DAYS)
    );
    let start: Time = START.parse().expect("a time");
    let mut year = Year::start(Setup::start(start, database).await, &stories).await;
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
        for (who, line) in today {
            year.play_line(who, stories[who].title, line).await;
        }
        year.setup.advance(morning.plus(UNTIL_NIGHT)).await;
        year.report_books(day).await;
        year.setup.settle().await;
        year.check_measures(day, &stories).await;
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
        if event == Event::AsksWhy {
            let letter = self.staff[lender]
                .notice(&self.setup.nodes[lender], who)
                .await
                .text;
            for (key, words) in &line.answer {
                let holds = match *key {
                    "says" => letter
                        .lines()
                        .next()
                        .is_some_and(|first| first.contains(words)),
                    "omits" => !letter.contains(words),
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
            Event::Applies | Event::AsksWhy | Event::Draws => {}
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
            Event::Repays => backend.loan(who).status = LoanStatus::Settled,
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
            Event::LeavesBook => drop(backend.book.remove(&who)),
            Event::DisputesArrears => staff.dispute_arrears(node, who).await,
            Event::DisownsLoans => staff.disown_loans(node, who),
            Event::WinsDispute => staff.resolve(node, who, "UPHELD").await,
            Event::LosesDispute => staff.resolve(node, who, "REJECTED").await,
            Event::HasNoTrace => {
                assert!(
                    self.setup.has_trace(0, who),
                    "the search finds a lender's own customer"
                );
                assert!(!self.setup.has_trace(lender, who));
            }
            Event::CounterIsBackedUp => self.setup.database.back_up(),
            Event::CounterIsRestored => self.setup.restore_counter().await,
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
            if failing == Some(lender) {
                let withheld = Some(DiagnosticCode::LoanBeforeRestore);
                failures
                    .retain(|it| it.why_diagnostic.as_ref().map(v1::Diagnostic::code) != withheld);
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
