//! Only news changes the counter's database.

use std::time::Duration;

use interlock_record::Span;
use interlock_wire::timestamp;
use interlock_wire::v1::LoanStatus::{Current, Settled};
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, ActivityKind, WithdrawCause};

use super::cases::{Case, Step};
use super::entries::Pseudonyms;
use super::lender::{Lender, next_round};
use super::world::{Event, World, call, days_ago};

const UNCHANGED: Step = Step::Report(Current);
const RENEW_EVERY: Span = Span::from_days(2);

struct Loan {
    world: World,
    lender: Lender,
    cases: [Case; 1],
    pseudonyms: Pseudonyms,
}

impl Loan {
    fn new() -> Self {
        let mut world = World::with_renewals(0, RENEW_EVERY);
        let cases = [Case::new(0, ActivityKind::Granted)];
        let pseudonyms = Pseudonyms::look_up(&mut world, &cases);
        Self {
            world,
            lender: Lender::default(),
            cases,
            pseudonyms,
        }
    }

    /// Returns whether the step has changed the database.
    fn take(&mut self, step: Step) -> bool {
        let before = self.pseudonyms.entries(&self.world);
        let round = next_round(&mut self.world, &mut self.cases, [step].into_iter());
        self.lender.send(&mut self.world, &round);
        self.world.settle();
        self.pseudonyms.entries(&self.world) != before
    }

    /// The same for a report that is this many days old.
    fn report(&mut self, age_days: u16) -> bool {
        let before = self.pseudonyms.entries(&self.world);
        let mut report = self.cases[0].report(Current, self.world.now());
        report.as_of = Some(timestamp(days_ago(age_days)));
        let request = v1::ReportLoansRequest {
            loans: vec![report],
            ..Default::default()
        };
        call!(self.world, LoansClient::report_loans, request);
        self.world.settle();
        self.pseudonyms.entries(&self.world) != before
    }

    #[track_caller]
    fn assert_sent_once(&mut self, step: Step) {
        assert_eq!([self.take(step), self.take(step)], [true, false]);
    }
}

#[test]
fn unchanged_nights_of_a_loan_without_a_default_are_sent_once() {
    let mut loan = Loan::new();
    assert_eq!(
        [5, 4, 3, 2, 1].map(|age_days| loan.report(age_days)),
        [true, false, false, false, false]
    );
}

#[test]
fn the_first_report_after_a_change_a_close_or_a_restore_is_sent() {
    let mut loan = Loan::new();
    let empty = loan.world.database.dump();
    loan.assert_sent_once(UNCHANGED);
    for cause in [WithdrawCause::Repaid, WithdrawCause::Error] {
        loan.take(Step::Close(cause));
        loan.assert_sent_once(UNCHANGED);
    }
    loan.assert_sent_once(Step::AddDocument);

    let before = loan.pseudonyms.read(&loan.world);
    loan.world
        .schedule(Duration::ZERO, Event::RestoreCounter(empty));
    loan.world.settle();
    assert_eq!(
        loan.pseudonyms.read(&loan.world),
        before,
        "the counter heals without a report"
    );
    loan.assert_sent_once(UNCHANGED);

    loan.world.back_up_node();
    assert!(!loan.take(UNCHANGED), "a restart is no news");
    loan.take(Step::Close(WithdrawCause::Repaid));
    loan.world.restore_node();
    loan.world.acknowledge_loss();
    loan.assert_sent_once(UNCHANGED);
    assert_eq!(loan.pseudonyms.read(&loan.world), before);
    loan.assert_sent_once(Step::Report(Settled));
}

#[test]
fn a_report_that_the_counter_ignores_stands_for_no_later_one() {
    let mut loan = Loan::new();
    loan.take(Step::Record);
    loan.take(Step::Close(WithdrawCause::Repaid));
    assert!(!loan.report(1), "it precedes the close");
    loan.assert_sent_once(UNCHANGED);
}

#[test]
fn the_first_report_after_an_undone_recording_is_sent() {
    let mut loan = Loan::new();
    loan.take(Step::ImportRecord);
    loan.assert_sent_once(UNCHANGED);
    loan.take(Step::Undo);
    loan.assert_sent_once(UNCHANGED);
}
