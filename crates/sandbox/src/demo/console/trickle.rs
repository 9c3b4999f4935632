//! Keeps the live cascade moving: a flag, a second one, a lock, and their withdrawal.

use std::convert::Infallible;
use std::time::Duration;

use anyhow::{Context as _, Result};
use interlock_client::Client;
use interlock_wire::v1::{self, Reason, Severity, WithdrawCause};
use tokio::time::sleep;

use super::people::Person;
use crate::demo::consortium::{Members, REFERENCE};
use crate::drafts;

/// The time between two steps. A cascade takes five such pauses.
const PAUSE: Duration = Duration::from_secs(4);
/// The lenders that flag, in turn. The last lender has no quota left.
const PAIRS: [(usize, usize); 3] = [(1, 2), (2, 3), (3, 1)];

/// Goes through the customers with a clean record, endlessly.
pub(super) async fn run(members: &Members, people: &[Person]) -> Infallible {
    loop {
        let clean = people
            .iter()
            .filter(|person| person.cohort.story().next().is_none());
        for (person, pair) in clean.zip(PAIRS.into_iter().cycle()) {
            sleep(PAUSE).await;
            if let Err(error) = cascade(members, person, pair).await {
                tracing::warn!(error = format!("{error:#}"), "cannot simulate a lock");
            }
        }
    }
}

async fn cascade(
    members: &Members,
    person: &Person,
    (first, second): (usize, usize),
) -> Result<()> {
    let first = &members.clients[first];
    let second = &members.clients[second];
    let arrears = raise(first, person, Severity::High).await?;
    sleep(PAUSE).await;
    let corroboration = raise(second, person, Severity::Critical).await?;
    sleep(2 * PAUSE).await;
    withdraw(second, corroboration).await?;
    sleep(PAUSE).await;
    withdraw(first, arrears).await
}

async fn raise(lender: &Client, person: &Person, severity: Severity) -> Result<Vec<u8>> {
    let flag = drafts::flag(person.subject(), Reason::Overdue, severity, REFERENCE);
    let request = v1::RaiseFlagsRequest {
        flags: vec![flag],
        ..Default::default()
    };
    lender
        .call(&request)
        .await?
        .statements
        .pop()
        .context("no flag was raised")
}

async fn withdraw(lender: &Client, statement: Vec<u8>) -> Result<()> {
    let cause = WithdrawCause::Repaid.into();
    lender
        .withdraw(v1::WithdrawRequest {
            statement,
            cause,
            ..Default::default()
        })
        .await?;
    Ok(())
}
