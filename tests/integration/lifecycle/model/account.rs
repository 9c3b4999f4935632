//! One loan: what its lender's books have said, and what follows from the reports delivered so far.

use std::collections::BTreeMap;

use interlock_wire::v1::Severity;

use super::activity::ActivityDisputes;
use super::{Answer, policy};
use crate::lifecycle::cast::Person;
use crate::lifecycle::history::{Change, Status};

/// How a lender integrates.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Api {
    /// `RaiseFlags`, `RaiseCure`, `Withdraw` and the activity calls.
    #[default]
    Statements,
    /// `ReportLoans`.
    Reports,
}

/// What a report's `new_facts` is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Facts {
    OtherBorrower,
    Reinstatement,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) as_of: i64,
    pub(crate) status: Status,
    pub(crate) borrower: Person,
    pub(crate) api: Api,
    pub(crate) new_facts: Option<Facts>,
    pub(crate) correction: bool,
    /// Whether it omits the documents.
    pub(crate) by_phone: bool,
}

impl Report {
    /// The flag that it calls for.
    pub(super) fn flag(self) -> Option<Flag> {
        let severity = policy::severity(self.status)?;
        Some(Flag {
            borrower: self.borrower,
            severity,
            observed_at: self.as_of,
        })
    }
}

/// A flag that counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Flag {
    pub(crate) borrower: Person,
    pub(crate) severity: Severity,
    pub(crate) observed_at: i64,
}

impl Flag {
    pub(super) fn counts_at(self, now: i64) -> bool {
        now < self.observed_at + policy::FLAG_LIFE
    }
}

#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
pub(crate) struct Account {
    /// The latest state in the lender's books, delivered or not.
    pub(crate) truth: Option<Report>,
    /// Both ordered by `as_of`.
    pub(crate) delivered: Vec<Report>,
    pub(crate) delayed: Vec<Report>,
    /// The reports that corrections replaced.
    pub(super) replaced: Vec<Report>,
    pub(crate) backfilled: Vec<Report>,
    pub(crate) flag: Option<Flag>,
    /// By `as_of`, the reports that signed nothing, each with the time of the flag that covers it.
    pub(crate) covered: BTreeMap<i64, i64>,
    /// The arrears that count for attributes, including those of `flag`.
    pub(crate) past: Vec<Flag>,
    /// Whether a report has ever named a new passport, and whether no correction or error has followed.
    pub(crate) had_new_passport: bool,
    pub(crate) has_new_passport: bool,
    /// The borrowers for whom it was upheld as `NOT_MINE`.
    pub(super) disowned_by: Vec<Person>,
    /// The borrower for whom other members count it as running.
    pub(crate) running: Option<Person>,
    pub(crate) activity_disputes: ActivityDisputes,
    /// Whether it has ended because its list lacks it.
    pub(crate) has_left_list: bool,
    /// Whether a dispute has ever covered one of its reports.
    pub(crate) was_disputed: bool,
    /// For each person, when the loan lost their dispute, unless it was reinstated since.
    pub(super) lost_at: [Option<i64>; 2],
    /// If all of those disputes had the ground `REPAID`: when the disputed flag was observed.
    pub(crate) repaid_flag_at: Option<i64>,
    /// For each person, the latest observation of any flag that was ever signed.
    pub(super) last_flagged: [Option<i64>; 2],
    /// The latest report whose flag a dispute suppressed.
    suppressed: Option<Report>,
    /// For each person, when a dispute last lapsed or was upheld.
    pub(super) cleared_at: [Option<i64>; 2],
    /// For each person, the last instant before the arrears that ended `lost_at`.
    pub(super) resumed_after: [Option<i64>; 2],
}

impl Account {
    /// The state that `GetLoans` returns.
    pub(crate) fn stored(&self) -> Option<Report> {
        self.delivered
            .last()
            .copied()
            .filter(|report| report.api == Api::Reports)
    }

    /// Whether a dispute has kept this person's stored report from being flagged.
    pub(crate) fn suppresses_arrears_of(&self, person: Person) -> bool {
        let stored = self.stored().filter(|it| it.borrower == person);
        stored.is_some() && stored == self.suppressed && self.flag.is_none()
    }

    /// Whether this person's stored report has arrears, and the loan has lost their dispute.
    pub(crate) fn has_lost_in_arrears(&self, person: Person) -> bool {
        let stored = self.stored().filter(|it| it.borrower == person);
        stored.and_then(Report::flag).is_some() && self.lost_at[person as usize].is_some()
    }

    /// Whether the loan has lost this person's dispute that it is not theirs.
    pub(crate) fn is_denied_by(&self, person: Person) -> bool {
        self.lost_at[person as usize].is_some() && self.repaid_flag_at.is_none()
    }

    /// Whether a lost dispute has kept the stored report from being flagged, and still blocks the loan.
    pub(crate) fn is_blocked_in_arrears(&self) -> bool {
        self.stored().is_some_and(|it| {
            self.suppresses_arrears_of(it.borrower) && self.lost_at[it.borrower as usize].is_some()
        })
    }

    /// The correction of the stored report, if this change is possible.
    pub(super) fn correction(&self, change: Change) -> Option<Report> {
        let stored = self.stored().filter(|it| self.truth == Some(*it))?;
        let report = Report {
            correction: true,
            new_facts: None,
            by_phone: false,
            ..stored
        };
        match change {
            // Omitting the buyer contradicts nothing.
            Change::To(Status::Sold) if stored.status == Status::SoldToMember => None,
            // A sale falls back on the previous report, which the node forgets after an error.
            Change::To(Status::Sold | Status::SoldToMember)
                if self.delivered.iter().chain(&self.replaced).any(|it| {
                    it.status == Status::InError
                        || (it.borrower, it.api) != (stored.borrower, stored.api)
                }) =>
            {
                None
            }
            Change::To(status) => (status != stored.status).then_some(Report { status, ..report }),
            Change::OtherBorrower => (stored.status != Status::InError).then_some(Report {
                borrower: stored.borrower.other(),
                ..report
            }),
        }
    }

    /// Forgets the stored report in favour of its correction. Returns false if that was applied before.
    pub(super) fn retract_for(&mut self, correction: Report, now: i64) -> bool {
        if self.replaced.contains(&correction) {
            return false;
        }
        let wrong = self.delivered.pop().expect("a report is stored");
        self.replaced.push(wrong);
        self.covered.remove(&wrong.as_of);
        self.truth = Some(correction);
        let severity = policy::severity(correction.status);
        self.flag
            .take_if(|it| it.observed_at == wrong.as_of && Some(it.severity) != severity);
        self.past.retain(|it| {
            it.borrower == correction.borrower
                && (it.observed_at != wrong.as_of || Some(it.severity) == severity)
        });
        self.has_new_passport = false;
        if correction.status == Status::Sold
            && wrong.status != Status::Sold
            && let Some(previous) = self.delivered.last().copied()
            && now < previous.as_of + policy::FLAG_LIFE
            && self
                .flag_of(previous)
                .is_none_or(|it| it.counts_at(now) && self.past.contains(&it))
        {
            // A flag that has to be signed again has the date of its own report.
            if self.flag != self.flag_of(previous) {
                self.covered.remove(&previous.as_of);
            }
            self.update_flag(previous);
        }
        true
    }

    pub(super) fn deliver(&mut self, report: Report, is_recent: bool) -> Answer {
        let later: Vec<Report> = self
            .delivered
            .iter()
            .copied()
            .filter(|it| it.as_of > report.as_of)
            .collect();
        if self.delivered.contains(&report) {
            let person = report.borrower as usize;
            let was_cleared =
                Some(report.as_of) <= self.cleared_at[person] || self.lost_at[person].is_some();
            let has_ended = policy::severity(report.status).is_some()
                && self.flag.is_none()
                && (is_recent || was_cleared);
            return match report.api {
                Api::Reports if !later.is_empty() => Answer::Stale,
                Api::Reports if has_ended || self.suppressed == Some(report) => Answer::Suppressed,
                _ => Answer::Repeated,
            };
        }
        self.delivered
            .insert(self.delivered.len() - later.len(), report);
        self.void_before(report);
        if report.api == Api::Reports && !later.is_empty() {
            self.add_late(report);
        }
        // A sale says nothing about arrears, so the last report before it decides the flag.
        let mut corrected = self.replaced.iter().filter(|it| it.as_of > report.as_of);
        if later
            .iter()
            .any(|it| it.status != Status::Sold || it.borrower != report.borrower)
            || corrected.any(|it| it.borrower != report.borrower)
        {
            return Answer::Stale;
        }
        let answer = self.update_flag(report);
        if report.api == Api::Reports && !later.is_empty() {
            Answer::Stale
        } else {
            answer
        }
    }

    pub(super) fn update_flag(&mut self, report: Report) -> Answer {
        let Report {
            as_of,
            status,
            borrower,
            ..
        } = report;
        self.flag.take_if(|flag| {
            status.is_paid() || status == Status::SoldToMember || flag.borrower != borrower
        });
        if status == Status::InError {
            self.end_flag();
        }
        let Some(flag) = self.flag_of(report) else {
            return Answer::Done;
        };
        if self.flag == Some(flag) {
            return Answer::Done;
        }
        let is_new =
            report.new_facts == Some(Facts::Reinstatement) || self.follows_upheld_repayment(report);
        let lost_at = &mut self.lost_at[borrower as usize];
        // A backend's own flag never ends a block.
        if lost_at.is_some() && report.api == Api::Statements {
            return Answer::Stale;
        }
        if Some(as_of) <= self.cleared_at[borrower as usize] || (lost_at.is_some() && !is_new) {
            self.suppressed = Some(report);
            return Answer::Suppressed;
        }
        if lost_at.take_if(|at| *at < as_of).is_some() {
            self.resumed_after[borrower as usize] = Some(as_of - 1);
        }
        self.flag = Some(flag);
        self.remember(flag);
        Answer::Done
    }

    /// Whether the borrower was right to say that they had paid, and has fallen behind since the disputed flag.
    fn follows_upheld_repayment(&self, report: Report) -> bool {
        let Some(flagged_at) = self.repaid_flag_at else {
            return false;
        };
        let since_flag = || {
            self.delivered
                .iter()
                .filter(|it| (flagged_at..=report.as_of).contains(&it.as_of))
        };
        let began_at = since_flag().rev().find_map(|it| match it.status {
            Status::Current => Some(it.as_of),
            Status::Overdue(days) => Some(it.as_of - i64::from(days) * policy::DAY),
            _ => None,
        });
        since_flag().any(|it| it.status == Status::Current) && began_at > Some(flagged_at)
    }

    /// Ends the flag without a repayment. A backend that raises flags itself must then drop queued ones.
    pub(super) fn end_flag(&mut self) {
        self.flag = None;
        self.delayed.retain(|report| report.api == Api::Reports);
    }
}
