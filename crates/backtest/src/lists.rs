//! Evidence from lenders' past loan lists, as if each had been imported on its date.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use interlock_engine::evidence::{Cure, Evidence, Flag, Hold, Origin};
use interlock_engine::local::ID_PREFERENCE;
use interlock_engine::policy::Schedule;
use interlock_import::loans::LoanState;
use interlock_record::{CureKind, IdType, Measure, MemberId, Position, Reason, Severity, Time};
use interlock_tables::Mistakes;
use interlock_wire::v1::LoanStatus;

use crate::loans::subject_of;

/// Collects lists in any order.
#[derive(Debug, Default)]
pub struct ListsBuilder {
    reports: Vec<Report>,
    dates: BTreeMap<MemberId, BTreeSet<Time>>,
}

/// Several lenders' lists.
#[derive(Debug)]
pub struct MonthlyLists {
    /// By subject, then in the order of statements.
    reports: Vec<Report>,
    dates: BTreeMap<MemberId, BTreeSet<Time>>,
    /// How often a loan in arrears is missing from its lender's next list.
    pub missing: u64,
    /// How often two lists of one lender and date have the same loan.
    pub repeated: u64,
}

struct Report {
    subject: Box<str>,
    id_type: IdType,
    /// Hashes of all identifiers.
    identifiers: Vec<u64>,
    lender: MemberId,
    loan: Box<str>,
    as_of: Time,
    status: LoanStatus,
    days_overdue: u16,
    applied_measure: Option<Measure>,
    /// When a later list called the loan an error, or named another borrower.
    retracted_at: Option<Time>,
}

impl ListsBuilder {
    /// Adds one list. Rows with an invalid identifier are left out, and added to `refused`.
    pub fn add(
        &mut self,
        (lender, as_of): (MemberId, Time),
        loans: impl Iterator<Item = LoanState>,
        refused: &mut Mistakes,
    ) {
        self.dates.entry(lender).or_default().insert(as_of);
        for LoanState { line, loan, borrower, status, days_overdue, applied_measure, .. } in loans {
            let Some((id_type, preferred)) = borrower.first() else { continue };
            let valid = borrower.iter().filter_map(|(id_type, it)| subject_of(*id_type, it).ok());
            let hasher = BuildHasherDefault::<DefaultHasher>::new();
            match subject_of(*id_type, preferred) {
                Ok(subject) => self.reports.push(Report {
                    subject: subject.into(),
                    id_type: *id_type,
                    identifiers: valid.map(|it| hasher.hash_one(it)).collect(),
                    lender,
                    loan: loan.into(),
                    as_of,
                    status,
                    days_overdue,
                    applied_measure,
                    retracted_at: None,
                }),
                Err(cause) => refused.add(line, cause),
            }
        }
    }

    /// Follows each loan through its lender's lists.
    pub fn finish(self) -> MonthlyLists {
        let Self { mut reports, dates } = self;
        let (mut missing, mut repeated) = (0, 0);
        reports.sort_by(|a, b| (a.lender, &a.loan, a.as_of).cmp(&(b.lender, &b.loan, b.as_of)));
        for loan in reports.chunk_by_mut(|a, b| (a.lender, &a.loan) == (b.lender, &b.loan)) {
            keep_borrower(loan);
            for index in (0..loan.len()).rev() {
                let (it, next) = (&loan[index], loan.get(index + 1));
                let next_date = dates[&it.lender].iter().find(|date| **date > it.as_of).copied();
                let is_listed_next = next.is_some_and(|next| Some(next.as_of) <= next_date);
                missing += u64::from(
                    it.status == LoanStatus::Overdue && next_date.is_some() && !is_listed_next,
                );
                repeated += u64::from(next.is_some_and(|next| next.as_of == it.as_of));
                loan[index].retracted_at = next.and_then(|next| {
                    let retracts =
                        next.status == LoanStatus::ReportedInError || !next.has_borrower_of(it);
                    if retracts { Some(next.as_of) } else { next.retracted_at }
                });
            }
        }
        reports
            .sort_by(|a, b| (&a.subject, a.as_of, a.lender).cmp(&(&b.subject, b.as_of, b.lender)));
        MonthlyLists { reports, dates, missing, repeated }
    }
}

impl MonthlyLists {
    /// The lenders that have a list.
    pub fn lenders(&self) -> BTreeSet<MemberId> {
        self.dates.keys().copied().collect()
    }

    /// The types of identifier that name borrowers, the preferred one first.
    pub(crate) fn id_types(&self) -> Vec<IdType> {
        let is_used = |id_type: &IdType| self.reports.iter().any(|it| it.id_type == *id_type);
        ID_PREFERENCE.into_iter().filter(|it| it.is_document() || is_used(it)).collect()
    }

    /// The date of the earliest list.
    pub fn first_time(&self) -> Option<Time> {
        self.dates.values().flatten().min().copied()
    }

    /// Each borrower, with a function from a policy to their evidence: policies grade arrears differently.
    pub(crate) fn each_subject(
        &self,
    ) -> impl Iterator<Item = (&str, impl Fn(&Schedule) -> Evidence)> {
        let subjects = self.reports.chunk_by(|a, b| a.subject == b.subject);
        subjects.map(|reports| {
            (&*reports[0].subject, move |policies: &Schedule| evidence(reports, policies))
        })
    }
}

/// A list that omits a loan's preferred identifier keeps its borrower, as on a node.
fn keep_borrower(loan: &mut [Report]) {
    let rank = |it: &Report| ID_PREFERENCE.iter().position(|id_type| *id_type == it.id_type);
    for index in 1..loan.len() {
        if let [.., earlier, it] = &mut loan[..=index]
            && it.has_borrower_of(earlier)
        {
            it.identifiers.extend(&earlier.identifiers);
            it.identifiers.sort_unstable();
            it.identifiers.dedup();
            if rank(earlier) < rank(it) {
                (it.subject, it.id_type) = (earlier.subject.clone(), earlier.id_type);
            }
        }
    }
}

impl Report {
    /// A shared phone does not make two people with different documents one.
    fn has_borrower_of(&self, other: &Self) -> bool {
        if self.id_type == other.id_type {
            return self.subject == other.subject;
        }
        self.identifiers.iter().any(|it| other.identifiers.contains(it))
    }
}

fn evidence(reports: &[Report], policies: &Schedule) -> Evidence {
    let mut evidence = Evidence::default();
    for (sequence, it) in (1..).zip(reports) {
        let severity = match it.status {
            LoanStatus::Overdue => policies.at(it.as_of).overdue_severity(it.days_overdue.into()),
            LoanStatus::WrittenOff => Some(Severity::Critical),
            LoanStatus::Current | LoanStatus::Settled => None,
            LoanStatus::Sold | LoanStatus::ReportedInError | LoanStatus::Unspecified => continue,
        };
        let position = Position { sequence, ..Position::last(it.lender, it.as_of) };
        let (case, withdrawn_at) = (Some(it.loan.to_string()), it.retracted_at);
        let Some((severity, applied_measure)) = severity.zip(it.applied_measure) else {
            evidence.cures.push(Cure { position, kind: CureKind::Repaid, case, withdrawn_at });
            continue;
        };
        evidence.flags.push(Flag {
            position,
            id_type: it.id_type,
            reason: Reason::Overdue,
            case,
            severity,
            confidence: 100,
            applied_measure,
            observed_at: it.as_of,
            expires_at: None,
            origin: Origin::FirstHand,
            hold: Hold::Free,
            withdrawn_at,
            retracted_at: it.retracted_at,
        });
    }
    evidence
}

/// Omits the borrower's identifier.
impl std::fmt::Debug for Report {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Report").field("lender", &self.lender).finish_non_exhaustive()
    }
}
