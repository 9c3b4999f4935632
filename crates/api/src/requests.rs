//! Converts requests of the API for the engine: checks every field, replaces raw identifiers by tags, and
//! reads who asks.

mod fields;
mod flags;
mod idempotency;
pub(crate) mod person;
mod statements;

use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::PublishOptions;
use interlock_record::{Statement, SubjectTag};
use tonic::Result;

pub(crate) use self::fields::{
    PageSize, checked, event_time, free_text, invalid, measure, non_empty, optional_time,
    page_limit, reference_format, statement_ids,
};
pub(crate) use self::idempotency::{digest_of_bytes, idempotency, idempotency_key};
pub(crate) use self::statements::{
    cure, cure_terms, dispute, erase, recall, receipt, release, resolve, withdraw,
};

/// A value of a request whose fields are right, or the status that lists what is wrong.
pub(crate) type Validated<T> = Result<T>;

/// A statement to publish.
#[derive(Debug)]
pub(crate) struct Draft {
    /// Its index in the request.
    pub index: usize,
    pub statement: Statement,
    pub terms: PublishOptions,
    /// The reference of the borrower's notice, which is not signed.
    pub notice: Option<String>,
    /// The identifiers of the person it is about, if the request named one.
    pub borrower: Vec<IdentifierTags>,
}

impl Draft {
    pub(crate) fn new(index: usize, statement: Statement, borrower: Vec<IdentifierTags>) -> Self {
        Self {
            index,
            statement,
            terms: PublishOptions::default(),
            notice: None,
            borrower,
        }
    }

    /// Every tag of the borrower whom the request named.
    pub(crate) fn named_tags(&self) -> Vec<SubjectTag> {
        self.borrower
            .iter()
            .flat_map(|it| it.all.iter().copied())
            .collect()
    }
}

#[cfg(test)]
mod tests;
