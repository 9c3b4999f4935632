//! A borrower's access request: what the counter holds on one person, and nothing about anyone else.
//!
//! The report contains no pseudonym. It leaves out the other users of a phone, card or device, the
//! questions that lenders asked about them, and the details of their disputes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_counter_core::store::{Query, SHARED_SUFFIX};
use interlock_counter_core::transaction::Transaction;
use interlock_counter_core::{index, retention};
use interlock_record::{
    ActivityKind, Digest, DisputeGround, IdType, MemberId, Outcome, Time, WithdrawCause, hex,
};
use interlock_wire::counter::{self, EntryDispute, SubjectRow, time};
use serde::Serialize;

use crate::options::Options;
use crate::store::StoreError;

/// A person's pseudonyms, under every pepper.
#[derive(Debug)]
pub struct Borrower {
    /// Those of identity documents.
    pub documents: Vec<Digest>,
    /// Those of phones, cards and devices, for entries that name no document.
    pub shared: Vec<Digest>,
}

/// Why there is no report.
#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    /// The store has failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The questions about this pseudonym may concern other people.
    #[error("{0:.12} is the pseudonym of a phone, card or device, not of a document")]
    NotADocument(Digest),
}

/// Everything about one person. Each list has the oldest item first.
#[derive(Debug, Serialize)]
pub struct Report {
    /// The counter's time.
    pub at: Time,
    /// Applications, loans, and links to phones, cards and devices.
    pub entries: Vec<Entry>,
    /// The defaults that count towards the person's links.
    pub defaults: BTreeSet<LoanDefault>,
    /// The disputes that were opened for the person.
    pub disputes: Vec<Dispute>,
    /// The logged questions.
    pub questions: Vec<Question>,
}

/// A member of the consortium.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Lender {
    /// Its id.
    pub member: String,
    /// Its name in the charter.
    pub name: String,
}

/// An application, a loan or a link.
#[derive(Debug, Serialize)]
pub struct Entry {
    /// The id by which its lender finds it.
    pub id: String,
    /// The lender that has recorded it.
    pub lender: Lender,
    /// The kind of activity, or `LINK`.
    pub kind: &'static str,
    /// The type of the identifier that it is recorded under, or that a link leads to.
    pub id_type: Option<IdType>,
    /// When it happened; for a link, the last use.
    pub observed_at: Time,
    /// When the counter received it.
    pub recorded_at: Time,
    /// When its lender closed it.
    pub closed_at: Option<Time>,
    /// Why its lender closed it.
    pub cause: Option<WithdrawCause>,
    /// When a dispute ended it.
    pub disproved_at: Option<Time>,
    /// When the loan went into default.
    pub defaulted_at: Option<Time>,
    /// The answer to its last check, if that is one of the lender's latest checks of the person.
    pub answer: Option<Answer>,
}

/// The person's own counts, as a lender received them.
#[derive(Debug, Serialize)]
pub struct Answer {
    /// The time of the check.
    pub at: Time,
    /// How many lenders the person had applied to.
    pub lenders: u32,
    /// How many loans were running.
    pub loans: u32,
}

/// A loan that was written off or 90 days overdue.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct LoanDefault {
    /// When the loan went into default.
    pub at: Time,
    /// The loan's lender.
    pub lender: Lender,
    /// The id of the loan's entry.
    pub entry: String,
}

/// The dispute of an entry, or of all uses of a phone, card or device.
#[derive(Debug, Serialize)]
pub struct Dispute {
    /// When it was opened.
    pub since: Time,
    /// The lender that has opened it.
    pub lender: Lender,
    /// The id of the disputed entry.
    pub entry: Option<String>,
    /// The type of the disputed identifier. Its outcomes concern other people, and are left out.
    pub id_type: Option<IdType>,
    /// The borrower's ground.
    pub ground: Option<DisputeGround>,
    /// When the answer is due.
    pub deadline: Time,
    /// When it was answered.
    pub answered_at: Option<Time>,
    /// The answer.
    pub outcome: Option<Outcome>,
}

/// A call that revealed something about the person.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Question {
    /// When it was asked.
    pub at: Time,
    /// The lender that asked.
    pub lender: Lender,
    /// `CHECK`, `DRAWDOWN` or `DISPUTE`.
    pub call: String,
}

impl Options {
    /// Reads a borrower's report, and changes nothing.
    ///
    /// # Errors
    /// See [`ReportError`].
    pub async fn report(&self, borrower: &Borrower) -> Result<Report, ReportError> {
        let links = |it: &Digest| index::links(&it.0, 1);
        let own: BTreeSet<_> = borrower
            .documents
            .iter()
            .chain(&borrower.shared)
            .copied()
            .collect();
        let query = Query {
            subjects: own.iter().map(|it| it.0.to_vec()).collect(),
            ranges: borrower.documents.iter().map(links).collect(),
            ..Query::default()
        };
        let mut rows = Transaction::new(Arc::new(self.stored().await?));
        let snapshot = self.store.read(&query).await?;
        rows.load(query, snapshot).map_err(StoreError::from)?;

        let mut report = Report {
            at: time(rows.now),
            entries: Vec::new(),
            defaults: BTreeSet::new(),
            disputes: Vec::new(),
            questions: Vec::new(),
        };
        // A call is logged once for each pseudonym, and the calls of a batch have the same time.
        let mut calls = BTreeMap::<Question, usize>::new();
        for subject in &own {
            let mut row = rows.row(&subject.0).cloned().unwrap_or_default();
            retention::apply(&mut row, rows.now, |_| ());
            let is_document = borrower.documents.contains(subject);

            // The log outlives a phone's entries and links.
            let logged = self.store.questions(&subject.0).await?;
            let was_shared =
                !logged.is_empty() && logged.iter().all(|it| it.call.ends_with(SHARED_SUFFIX));
            if is_document
                && (was_shared || has_no_document(&row) || !rows.range(&links(subject)).is_empty())
            {
                return Err(ReportError::NotADocument(*subject));
            }

            report.add(&row, &own, &rows);
            let mut counts = BTreeMap::<Question, usize>::new();
            for it in logged {
                if is_document || has_trace_of(&row, &it.member, it.at) {
                    let question = Question {
                        at: time(it.at),
                        lender: lender(&it.member, &rows),
                        call: it.call.trim_end_matches(SHARED_SUFFIX).to_owned(),
                    };
                    *counts.entry(question).or_default() += 1;
                }
            }
            for (question, count) in counts {
                calls
                    .entry(question)
                    .and_modify(|most| *most = count.max(*most))
                    .or_insert(count);
            }
        }

        report.questions = calls
            .into_iter()
            .flat_map(|(it, count)| vec![it; count])
            .collect();
        report.entries.sort_by_key(|it| (it.observed_at, it.kind));
        report.disputes.sort_by_key(|it| it.since);
        Ok(report)
    }
}

impl Report {
    fn add(&mut self, row: &SubjectRow, own: &BTreeSet<Digest>, rows: &Transaction) {
        for stored in &row.entries {
            let mut entry = entry(stored, rows);

            // A link ends with the last of its applications.
            let uses = row
                .entries
                .iter()
                .filter(|other| stored.applications.contains(&other.id));
            let ended = uses
                .map(|application| {
                    let retracted_at = if application.is_retracted() {
                        application.closed_at
                    } else {
                        None
                    };
                    retracted_at
                        .or(application.disproved_at())
                        .unwrap_or(i64::MAX)
                })
                .max();
            entry.disproved_at = entry
                .disproved_at
                .or(ended.filter(|at| *at <= rows.now).map(time));

            // Any user of a phone, card or device can dispute all links to it.
            let is_own = |dispute: &EntryDispute| {
                !stored.is_link() || own.iter().any(|own| dispute.subject == own.0)
            };
            for it in stored.dispute_results().filter(is_own) {
                self.disputes.push(Dispute {
                    entry: Some(entry.id.clone()),
                    ..dispute(&it, rows)
                });
            }
            self.entries.push(entry);
        }

        self.disputes.extend(row.disputes.iter().filter_map(|it| {
            Some(Dispute {
                id_type: it.shared().try_into().ok(),
                ..dispute(it.dispute.as_ref()?, rows)
            })
        }));
        self.defaults
            .extend(row.defaults.iter().map(|it| LoanDefault {
                at: time(it.at),
                lender: lender(&it.member, rows),
                entry: hex(&it.id),
            }));
    }
}

fn has_no_document(row: &SubjectRow) -> bool {
    let mut activities = row.entries.iter().filter(|it| !it.is_link());
    activities.any(|it| {
        it.id_type()
            .try_into()
            .is_ok_and(|it: IdType| !it.is_document())
    })
}

/// Whether a member's call at this time has created, checked or disputed an entry of the row.
fn has_trace_of(row: &SubjectRow, member: &str, at: i64) -> bool {
    row.entries.iter().any(|it| {
        let is_check = it.recorded_at == at || it.answer.iter().any(|it| it.at == at);
        (is_check && it.member == member)
            || it
                .dispute_results()
                .any(|it| it.since == at && it.member == member)
    })
}

fn entry(it: &counter::Entry, rows: &Transaction) -> Entry {
    Entry {
        id: hex(&it.id),
        lender: lender(&it.member, rows),
        kind: it.kind().try_into().map_or("LINK", ActivityKind::name),
        id_type: it.id_type().try_into().ok(),
        observed_at: time(it.observed_at),
        recorded_at: time(it.recorded_at),
        closed_at: it.closed_at.map(time),
        cause: it.cause().try_into().ok(),
        disproved_at: it.disproved_at().filter(|at| *at <= rows.now).map(time),
        defaulted_at: it.defaulted_at.map(time),
        answer: it.answer.as_ref().and_then(|it| {
            let counts = it.counts?;
            Some(Answer {
                at: time(it.at),
                lenders: counts.lenders,
                loans: counts.loans,
            })
        }),
    }
}

fn dispute(it: &EntryDispute, rows: &Transaction) -> Dispute {
    Dispute {
        since: time(it.since),
        lender: lender(&it.member, rows),
        entry: None,
        id_type: None,
        ground: it.ground().try_into().ok(),
        deadline: time(it.deadline),
        answered_at: it.answered_at.map(time),
        outcome: it.outcome().try_into().ok(),
    }
}

fn lender(member: &str, rows: &Transaction) -> Lender {
    let members = &rows.consortium.charters.newest().members;
    let named = member
        .parse::<MemberId>()
        .ok()
        .and_then(|id| members.get(&id));
    Lender {
        member: member.to_owned(),
        name: named.map_or(member, |it| &it.name).to_owned(),
    }
}
