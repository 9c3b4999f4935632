//! A year of five lenders on the recommended set-up. `stories.txt` has the borrowers and all expected answers.

mod backend;
mod book;
mod setup;
mod staff;
mod story;

use interlock_cluster::{Database, Settings};
use interlock_counter::{Memory, Store};
use interlock_record::{Span, Time};
use interlock_test_support::postgres::Postgres;
use interlock_wire::v1::{self, DiagnosticCode, LoanStatus};

use self::backend::Backend;
use self::setup::{LENDERS, Setup};
use self::staff::Staff;
use self::story::{Event, Line, Story, stories};
use crate::eventually;

const DAYS: u16 = 365;
/// The morning of day 0. The command line compares times with the system clock, so the year lies in the future.
const START: &str = "2090-01-01T01:00:00Z";
const UNTIL_NIGHT: Span = Span::from_secs(14 * 3_600);

#[tokio::test(flavor = "multi_thread")]
async fn the_stories_hold_with_a_report_every_tenth_night() {
    Box::pin(play(10, Store::Memory(Memory::default()))).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes, and needs PostgreSQL"]
async fn the_stories_hold_with_a_report_every_night() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let postgres = Postgres::start(directory.path()).expect("PostgreSQL starts");
    postgres.create_database("counter").expect("the database is created");
    let settings = Settings { url: postgres.url("counter"), password: None, ca_pem: None };
    let database = Database::new(&settings).expect("the URL is valid");
    Box::pin(play(1, Store::Postgres(database.session().into()))).await;
}

/// Plays every day that a story names, and of the others one in `stride`.
async fn play(stride: u16, store: Store) {
    let stories = stories();
    assert!(stories.iter().flat_map(|it| &it.lines).all(|line| line.day < DAYS));
    let start: Time = START.parse().expect("a time");
    let mut year = Year::start(Setup::start(start, store).await, stories.len()).await;
    for day in 0..DAYS {
        let mut today = Vec::new();
        for (who, story) in stories.iter().enumerate() {
            today.extend(story.lines.iter().filter(|it| it.day == day).map(|line| (who, line)));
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
    assert!(year.mistakes.is_empty(), "wrong answers:\n{}", year.mistakes.join("\n"));
}

struct Year {
    setup: Setup,
    backends: Vec<Backend>,
    staff: Vec<Staff>,
    /// The lender whose node is restored before it sends tonight's list.
    failing: Option<usize>,
    /// They are collected, so that one run shows every story that fails.
    mistakes: Vec<String>,
}

impl Year {
    async fn start(setup: Setup, borrowers: usize) -> Self {
        let mut backends = Vec::new();
        for node in &setup.nodes {
            backends.push(Backend::start(node, borrowers).await);
        }
        let staff = setup.nodes.iter().map(Staff::new).collect();
        Self { setup, backends, staff, failing: None, mistakes: Vec::new() }
    }

    async fn play_line(&mut self, who: usize, title: &str, line: &Line) {
        let Some((lender, event)) = line.event else { return };
        let place = format!("day {}, {title:?} at {}", line.day, LENDERS[lender]);
        println!("{place}");
        self.perform(who, lender, event).await;
        if event.is_shared_at_once() {
            self.setup.settle().await;
        }
        if event == Event::AsksWhy {
            let letter = self.staff[lender].notice(&self.setup.nodes[lender], who).await.text;
            for (key, words) in &line.answer {
                let holds = match *key {
                    "says" => letter.lines().next().is_some_and(|first| first.contains(words)),
                    "omits" => !letter.contains(words),
                    _ => panic!("unknown key {key:?}"),
                };
                if !holds {
                    self.mistakes.push(format!("{place}: expected {key}={words}, got {letter:?}"));
                }
            }
        } else if event == Event::Applies || !line.answer.is_empty() {
            let check = self.backends[lender].check(who, self.setup.now()).await;
            for (key, expected) in &line.answer {
                let got = story::value(&check, key);
                if got != *expected {
                    self.mistakes.push(format!("{place}: expected {key}={expected}, got {got}"));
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
            Event::Applies | Event::AsksWhy => {}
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
            Event::IsWrittenOff => backend.loan(who).status = LoanStatus::WrittenOff,
            Event::IsSold => backend.loan(who).status = LoanStatus::Sold,
            Event::WasNeverLate => {
                let corrections = backend.loan(who).corrections();
                assert_eq!(backend.send(corrections).await, []);
            }
            Event::LeavesBook => drop(backend.book.remove(&who)),
            Event::DisputesArrears => staff.dispute_arrears(node, who).await,
            Event::DisownsLoans => staff.disown_loans(node, who),
            Event::WinsDispute => staff.uphold(node, who).await,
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
                self.mistakes
                    .push(format!("day {day}, a report of {}: {}", node.name, failure.why));
            }
        }
    }

    /// Every lender's look-up must give the story's measure, and its stream must agree.
    async fn check_measures(&mut self, day: u16, stories: &[Story]) {
        for (backend, lender) in self.backends.iter().zip(LENDERS) {
            let measures = backend.look_up(stories.len()).await;
            for (who, story) in stories.iter().enumerate() {
                let place = format!("night {day}, {:?} at {lender}", story.title);
                let expected = story.measure(day);
                let got = measures[who];
                if got != expected {
                    self.mistakes.push(format!("{place}: expected {expected:?}, got {got:?}"));
                }
                eventually(&format!("{place}: the stream says {got:?}"), async || {
                    let enforced = backend.enforced(who);
                    if enforced == got { Ok(()) } else { Err(format!("{enforced:?}")) }
                })
                .await;
            }
        }
    }
}
