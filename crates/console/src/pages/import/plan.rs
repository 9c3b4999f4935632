//! The three imports behind one interface.

use interlock_client::{ActivityKind, Client, Time};
use interlock_import::activity::{self, Book};
use interlock_import::customers::{self, CustomerList, Others};
use interlock_import::loans::{self, LoanList};
use interlock_import::{Error, Example, Input, Map, OnProgress, Source};

/// An import with its options.
pub(super) enum Request {
    Loans(loans::Options),
    Customers { others: Others, is_correction: bool },
    Activity(ActivityKind),
}

/// A file that has been read.
pub(super) enum List {
    Loans(LoanList),
    Customers(CustomerList, Others),
    Activity(Book),
}

pub(super) enum Plan {
    Loans(Box<loans::Plan>),
    Customers(customers::Plan),
    Activity(activity::Plan),
}

impl Request {
    pub(super) fn read(
        self,
        source: Source,
        map: &Map,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<List, Error> {
        Ok(match self {
            Self::Loans(options) => List::Loans(LoanList::read(source, map, options, progress)?),
            Self::Customers {
                others,
                is_correction,
            } => {
                let mut list = CustomerList::read(source, map, progress)?;
                list.is_correction = is_correction;
                List::Customers(list, others)
            }
            Self::Activity(kind) => {
                List::Activity(Book::read(source, map, Some(kind), now, progress)?)
            }
        })
    }
}

impl List {
    pub(super) async fn plan(
        self,
        node: &Client,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        Ok(match self {
            Self::Loans(list) => Plan::Loans(Box::new(list.plan(node, now, progress).await?)),
            Self::Customers(list, others) => {
                Plan::Customers(list.plan(node, others, progress).await?)
            }
            Self::Activity(book) => Plan::Activity(book.plan(node, progress).await?),
        })
    }
}

impl Plan {
    pub(super) const fn input(&self) -> &Input {
        match self {
            Self::Loans(plan) => &plan.input,
            Self::Customers(plan) => &plan.input,
            Self::Activity(plan) => &plan.input,
        }
    }

    pub(super) fn examples(&self) -> Vec<Example> {
        match self {
            Self::Loans(plan) => plan.examples(),
            Self::Customers(plan) => plan.examples(),
            Self::Activity(plan) => plan.examples(),
        }
    }

    pub(super) async fn apply(
        &mut self,
        node: &Client,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        match self {
            Self::Loans(plan) => plan.apply(node, now, progress).await,
            Self::Customers(plan) => plan.apply(node, progress).await,
            Self::Activity(plan) => plan.apply(node, progress).await,
        }
    }
}
