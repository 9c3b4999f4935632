//! The operations on loans, and the reports that they send.

use std::cmp::Reverse;

use interlock_wire::v1::DisputeGround;

use super::{Answer, Api, Dispute, Facts, Model, Report, ends_loan, policy};
use crate::lifecycle::cast::{Lender, Loan};
use crate::lifecycle::history::{Op, Order, Status};

impl Model {
    pub(super) fn apply_to_loan(&mut self, loan: Loan, op: Op) -> Answer {
        let borrower = self.borrower(loan);
        let account = self.accounts.entry(loan).or_default();
        match op {
            Op::ResolveActivity(_, outcome) => account.resolve_activity(outcome, self.now),
            Op::Grant(_)
                if account.running.is_some()
                    || account.disowned_by.contains(&borrower)
                    || account.activity_disputes.winners.contains(&borrower) =>
            {
                return Answer::Stale;
            }
            Op::Grant(_) => account.running = Some(borrower),
            Op::RepaidThenError(_) => {
                account.forget(account.flag.expect("the loan is flagged").observed_at);
                account.end_flag();
            }
            Op::DropFromList(_) => {
                account.has_left_list = true;
                account.flag = None;
                account.set_running(None);
            }
            Op::Erase(_) => account.erase(),
            Op::MistypeCure(_) => return Answer::Unmatched,
            Op::Dispute(..) => return self.open_dispute(loan, DisputeGround::Unspecified),
            Op::Disown(..) => return self.open_dispute(loan, DisputeGround::NotMine),
            Op::ClaimRepaid(..) => return self.open_dispute(loan, DisputeGround::Repaid),
            Op::Resolve(_, outcome) => return self.resolve(loan, outcome),
            Op::CorrectPast(..) | Op::Backfill(..) => return self.change_past(loan, op),
            _ => return self.report(loan, op),
        }
        Answer::Done
    }

    pub(super) fn new_report(&self, loan: Loan, status: Status) -> Report {
        let (as_of, borrower, api) = (self.now, self.borrower(loan), self.api(loan.0));
        Report {
            as_of,
            status,
            borrower,
            api,
            new_facts: None,
            correction: false,
            by_phone: false,
        }
    }

    fn report(&mut self, loan: Loan, op: Op) -> Answer {
        let current = self.new_report(loan, Status::Current);
        let (
            Report {
                as_of, borrower, ..
            },
            report,
        ) = (current, |status| Report { status, ..current });
        let account = self.accounts.entry(loan).or_default();
        let sent = match op {
            Op::Report(_, status) => *account.truth.insert(report(status)),
            Op::ByPhone(_, status) => *account.truth.insert(Report {
                by_phone: true,
                ..report(status)
            }),
            Op::NextDay(_) => {
                let status = match account.truth.expect("the loan was reported").status {
                    Status::Overdue(days) => Status::Overdue(days + 1),
                    status => status,
                };
                *account.truth.insert(report(status))
            }
            Op::Stray(_, status) => {
                let stored = account.stored().expect("a report is stored");
                let (as_of, borrower) = (stored.as_of - 1, borrower.other());
                self.sent = Some(Report {
                    as_of,
                    borrower,
                    ..report(status)
                });
                return Answer::Stale;
            }
            Op::Deliver(_, nth) => account.delayed.remove(nth),
            Op::Retry(_, nth) => account.delivered[account.delivered.len() - 1 - nth],
            Op::AddPassport(_) => {
                (account.had_new_passport, account.has_new_passport) = (true, true);
                account.stored().expect("a report is stored")
            }
            Op::NewFacts(_) => *account.truth.insert(Report {
                new_facts: Some(Facts::Reinstatement),
                ..report(Status::Overdue(60))
            }),
            Op::CorrectBorrower(_) => {
                let status = account.truth.expect("the loan was reported").status;
                account.has_new_passport = false;
                *account.truth.insert(Report {
                    borrower: borrower.other(),
                    new_facts: Some(Facts::OtherBorrower),
                    ..report(status)
                })
            }
            Op::Delay(_, status) => {
                account.delayed.push(*account.truth.insert(report(status)));
                return Answer::Done;
            }
            Op::Correct(_, change)
            | Op::Contradict(_, change)
            | Op::CorrectByDate(_, change, _) => {
                let correction = !matches!(op, Op::Contradict(..));
                let sent = Report {
                    correction,
                    ..account.correction(change).expect("the change is possible")
                };
                if !(correction && account.retract_for(sent, as_of)) {
                    self.sent = Some(sent);
                    return Answer::Refused;
                }
                sent
            }
            Op::OmitDate(_) => {
                self.sent = Some(report(Status::WrittenOff));
                return Answer::Refused;
            }
            _ => unreachable!("{op:?} sends no report"),
        };
        self.deliver(loan, sent)
    }

    /// Whether a flag from this report would still count.
    pub(super) fn is_recent(&self, report: Report) -> bool {
        self.now < report.as_of + policy::FLAG_LIFE
    }

    /// The reports for a batch, the newest first.
    pub(super) fn batch_of(&self, lender: Lender) -> Vec<(Loan, Report)> {
        let mut batch = Vec::new();
        for (loan, account) in self.accounts.iter().filter(|(loan, _)| loan.0 == lender) {
            let delayed = account.delayed.iter().copied();
            let delayed = delayed.filter(|it| it.api == Api::Reports && self.is_recent(*it));
            batch.extend(delayed.chain(account.stored()).map(|it| (*loan, it)));
        }
        batch.sort_by_key(|(_, it)| Reverse(it.as_of));
        batch
    }

    /// In either order, a loan's newest report supersedes its others.
    pub(super) fn send_batch(&mut self, lender: Lender, order: Order) {
        self.batch.clear();
        for (loan, report) in self.batch_of(lender) {
            self.accounts
                .entry(loan)
                .or_default()
                .delayed
                .retain(|it| *it != report);
            let answer = self.deliver(loan, report);
            // The node also knows the batch's earlier reports, which may interrupt the arrears.
            let account = &self.accounts[&loan];
            self.is_unspecified |= account.covered.contains_key(&report.as_of)
                && !account.delayed.is_empty()
                && answer != Answer::Repeated;
            self.batch.push((loan, report, answer));
        }
        if order == Order::OldestFirst {
            self.batch.reverse();
        }
    }

    fn deliver(&mut self, loan: Loan, sent: Report) -> Answer {
        self.note_report(loan, sent);
        let is_new = !self.accounts[&loan].delivered.contains(&sent);
        if is_new {
            self.cover(loan, sent);
        }
        let is_counted = sent.api == Api::Reports && loan.is_shared() && self.uses_counter();
        let account = self.accounts.entry(loan).or_default();
        let is_recent = account
            .flag_of(sent)
            .is_some_and(|it| it.counts_at(self.now));
        let answer = account.deliver(sent, is_recent);
        if is_new && account.delivered.last() == Some(&sent) {
            if ends_loan(sent.status) || account.disowned_by.contains(&sent.borrower) {
                account.set_running(None);
            } else if is_counted {
                account.set_running(Some(sent.borrower));
            }
        }
        if is_new {
            self.note_statement(sent.borrower);
        }
        answer
    }

    pub(super) fn note_report(&mut self, loan: Loan, sent: Report) {
        self.sent = Some(sent);
        let covering = self
            .disputes
            .iter()
            .find(|it| it.covers(loan, sent.borrower));
        self.accounts.entry(loan).or_default().was_disputed |= covering.is_some();
        let until = self.now + policy::DISPUTE_DEADLINE;
        let open = covering.filter(|it| it.is_open && sent.api == Api::Reports);
        self.late_disputes
            .extend(open.map(|it| Dispute { until, ..*it }));
    }
}
