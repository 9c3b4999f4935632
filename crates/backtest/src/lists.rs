//! Collects lenders' past loan lists. What their rows mean is left to the engine: see `replay`.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use interlock_import::loans::LoanState;
use interlock_record::{MemberId, Span, Time};
use interlock_tables::Mistakes;
use interlock_types::loans::LoanStatus;

use crate::identifiers::{Identifier, IdentifierGroups, Identifiers};

/// Collects lists in any order.
#[derive(Debug, Default)]
pub struct ListsBuilder {
    rows: Vec<Row>,
    identifiers: Identifiers,
    /// Each lender's loan numbers, with their values of [`Row::loan`].
    loans: BTreeMap<MemberId, HashMap<Box<str>, usize>>,
    dates: BTreeMap<MemberId, BTreeSet<Time>>,
}

/// Several lenders' lists.
#[derive(Debug)]
pub struct MonthlyLists {
    /// By group, loan and date.
    rows: Vec<Row>,
    pub(crate) identifiers: Identifiers,
    /// No loan affects the evidence in more than one of these groups.
    pub(crate) groups: IdentifierGroups,
    dates: BTreeMap<MemberId, BTreeSet<Time>>,
    /// How often a loan in arrears is missing from its lender's next list.
    pub missing: u64,
    /// How often two lists of one lender and date have the same loan.
    pub repeated: u64,
}

/// One loan in one list. It is smaller than the engine's report, because there can be millions.
#[derive(Debug)]
pub(crate) struct Row {
    pub lender: MemberId,
    /// Tells the lender's loans apart.
    pub loan: usize,
    pub as_of: Time,
    pub line: u64,
    /// Never empty.
    pub borrower: Box<[Identifier]>,
    pub status: LoanStatus,
    pub days_overdue: u32,
    pub applied_measure: u32,
    pub is_trivial: bool,
    pub buyer: Option<Box<str>>,
}

impl ListsBuilder {
    /// Adds one list. Rows with an invalid identifier are left out, and added to `refused`.
    /// `min_overdue_amount` is the lender's setting, in ten-thousandths of the currency unit.
    pub fn add(
        &mut self,
        (lender, as_of): (MemberId, Time),
        loans: impl Iterator<Item = LoanState>,
        min_overdue_amount: u64,
        refused: &mut Mistakes,
    ) {
        self.dates.entry(lender).or_default().insert(as_of);
        let numbers = self.loans.entry(lender).or_default();
        for loan in loans {
            let state = loan.reported(as_of).with_minimum(min_overdue_amount);
            let next = numbers.len();
            match self.identifiers.add(&loan.borrower) {
                Ok(borrower) => self.rows.push(Row {
                    lender,
                    loan: *numbers.entry(loan.loan.into()).or_insert(next),
                    as_of,
                    line: loan.line,
                    borrower,
                    status: state.status(),
                    days_overdue: state.days_overdue,
                    applied_measure: state.applied_measure,
                    is_trivial: state.is_trivial,
                    buyer: state.buyer.map(Into::into),
                }),
                Err(cause) => refused.push(loan.line, cause),
            }
        }
    }

    /// Checks the lists against each other, and groups their loans by borrower.
    pub fn finish(self) -> MonthlyLists {
        let Self {
            mut rows,
            identifiers,
            dates,
            ..
        } = self;

        let mut missing = 0;
        let mut repeated = 0;
        rows.sort_unstable_by_key(|it| (it.loan, it.lender, it.as_of));
        for (index, row) in rows.iter().enumerate() {
            let next = rows.get(index + 1).filter(|next| next.is_same_loan(row));
            let next_date = dates[&row.lender].range(row.as_of..).nth(1).copied();
            let is_listed_next = next.is_some_and(|next| Some(next.as_of) <= next_date);
            let is_missing =
                row.status == LoanStatus::Overdue && next_date.is_some() && !is_listed_next;
            missing += u64::from(is_missing);
            repeated += u64::from(next.is_some_and(|next| next.as_of == row.as_of));
        }

        let groups = identifiers.group(rows.chunk_by(Row::is_same_loan).flat_map(|loan| {
            loan.iter()
                .flat_map(|it| &it.borrower)
                .map(|it| [loan[0].borrower[0], *it])
        }));
        rows.sort_by_cached_key(|it| groups.of(it.borrower[0]));

        MonthlyLists {
            rows,
            identifiers,
            groups,
            dates,
            missing,
            repeated,
        }
    }
}

impl MonthlyLists {
    /// The lenders that have a list.
    pub fn lenders(&self) -> BTreeSet<MemberId> {
        self.dates.keys().copied().collect()
    }

    /// The date of the earliest list.
    pub fn first_time(&self) -> Option<Time> {
        self.dates.values().flatten().min().copied()
    }

    /// Whether another lender has a list at least a month before this one's first, or after its last.
    pub(crate) fn are_shorter_for(&self, lender: MemberId) -> bool {
        const SHORTEST_MONTH: Span = Span::from_days(28);
        let own = self
            .dates
            .get(&lender)
            .and_then(|it| it.first().zip(it.last()));
        own.is_some_and(|(first, last)| {
            let before = first.minus(SHORTEST_MONTH);
            let after = last.plus(SHORTEST_MONTH);
            self.dates
                .values()
                .flatten()
                .any(|it| *it <= before || after <= *it)
        })
    }

    /// The loans in a group, each as its rows in order of time.
    pub(crate) fn loans_in(&self, group: usize) -> impl Iterator<Item = &[Row]> {
        let group_of = |it: &Row| self.groups.of(it.borrower[0]);
        let rest = &self.rows[self.rows.partition_point(|it| group_of(it) < group)..];
        let count = rest.iter().take_while(|it| group_of(it) == group).count();
        rest[..count].chunk_by(Row::is_same_loan)
    }
}

impl Row {
    fn is_same_loan(&self, other: &Self) -> bool {
        (self.loan, self.lender) == (other.loan, other.lender)
    }
}
