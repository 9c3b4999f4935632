//! The three imports behind one interface.

use interlock_client::{ActivityKind, Client, Time};
use interlock_import::activity::{self, Book};
use interlock_import::customers::{self, CustomerList, Others};
use interlock_import::loans::{self, LoanList};
use interlock_import::{Error, Example, Input, Map, OnProgress, Source};
use tokio::sync::SemaphorePermit;

use super::job::Caller;

/// An import with its options.
pub(super) enum Request {
    Loans(loans::Options),
    Customers { others: Others, is_correction: bool },
    Activity(ActivityKind),
}

pub(super) enum Plan {
    Loans(Box<loans::Plan>),
    Customers(customers::Plan),
    Activity(activity::Plan),
}

impl Request {
    /// Reads the file, gives up the `parser`, and asks the node.
    pub(super) async fn plan(
        self,
        source: Source,
        map: &Map,
        parser: Option<SemaphorePermit<'_>>,
        caller: &Caller,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        let node = &caller.client;
        Ok(match self {
            Self::Loans(options) => {
                let list = LoanList::read(source, map, options, progress)?;
                drop(parser);
                Plan::Loans(Box::new(list.plan(node, caller.now(), progress).await?))
            }
            Self::Customers {
                others,
                is_correction,
            } => {
                let mut list = CustomerList::read(source, map, progress)?;
                drop(parser);
                list.is_correction = is_correction;
                Plan::Customers(list.plan(node, others, progress).await?)
            }
            Self::Activity(kind) => {
                let book = Book::read(source, map, Some(kind), caller.now(), progress)?;
                drop(parser);
                Plan::Activity(book.plan(node, progress).await?)
            }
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
