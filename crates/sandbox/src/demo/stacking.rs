//! A good customer borrows from three more lenders: what each lender's drawdown check answers.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use interlock_admin::clock::now;
use interlock_client::{Client, identifier};
use interlock_i18n::{Language, Message, msg};
use interlock_record::{IdType, Measure, Span, Time};
use interlock_wire::v1::{self, LoanResult, LoanStatus};
use tokio::time::{sleep, timeout};

use super::Print;
use super::consortium::{LENDERS, Members, REFERENCE};
use super::story::{INDENT, event_column, measure_column};
use crate::drafts;
use interlock_client::term::wire;

/// A valid identity number that nobody can have: there is no region 999999.
const CUSTOMER: &str = "999999199001010024";
/// Each lender's own number for its loan.
const LOAN: &str = "L-1";
/// The age of the loan at each of the first four lenders.
const LOAN_AGES_DAYS: [u16; 4] = [200, 20, 10, 2];
/// How long a loan report may take to reach the counter.
const DELIVERY_LIMIT: Duration = Duration::from_secs(30);
const POLL: Duration = Duration::from_millis(20);

/// Reports the loans and one repayment, and prints the lenders' answers after each step.
pub(super) async fn tell(
    members: &Members,
    language: Language,
    print: &mut Print<'_>,
) -> Result<()> {
    print(&format!("\n{}\n", msg!(demo_stacking).text(language)))?;
    let mut print = |event: Message, measure: Measure, scope: Message| -> Result<()> {
        let event = event_column(&event, language);
        let measure = measure_column(measure, language);
        Ok(print(&format!(
            "{INDENT}{event}{measure}{}",
            scope.text(language)
        ))?)
    };
    let lenders = &members.clients[..LOAN_AGES_DAYS.len()];
    let granted = LOAN_AGES_DAYS.map(|days| now().minus(Span::from_days(days)));

    report(&lenders[0], granted[0], LoanStatus::Current).await?;
    all_answer(&lenders[..1], Measure::None).await?;
    print(
        msg!(demo_stacking_before),
        Measure::None,
        msg!(demo_stacking_before_scope),
    )?;

    for (lender, granted_at) in lenders.iter().zip(granted).skip(1) {
        report(lender, granted_at, LoanStatus::Current).await?;
    }
    all_answer(lenders, Measure::Review).await?;
    print(
        msg!(demo_stacking_borrows),
        Measure::Review,
        msg!(demo_stacking_borrows_scope),
    )?;

    report(&lenders[3], granted[3], LoanStatus::Settled).await?;
    all_answer(&lenders[..3], Measure::None).await?;
    print(
        msg!(demo_stacking_repays),
        Measure::None,
        msg!(demo_stacking_repays_scope),
    )
}

fn customer() -> v1::Subject {
    identifier(IdType::IdNumber, CUSTOMER)
}

async fn report(lender: &Client, granted_at: Time, status: LoanStatus) -> Result<()> {
    let request = drafts::loans(vec![drafts::loan(LOAN, customer(), status, granted_at)]);
    for outcome in lender.call(&request).await?.outcomes {
        ensure!(
            outcome.result() == LoanResult::Applied,
            "cannot report a loan: {}",
            outcome.why
        );
    }
    Ok(())
}

/// Fails unless each of these lenders, who have one running loan each, gets `measure`.
async fn all_answer(lenders: &[Client], measure: Measure) -> Result<()> {
    let loans = u32::try_from(lenders.len())?;
    for (name, lender) in LENDERS.iter().zip(lenders) {
        let answer = timeout(DELIVERY_LIMIT, check_once_counted(lender, loans)).await;
        let answer = answer.context("the loan reports did not reach the counter")??;
        ensure!(
            answer.apply == wire(measure),
            "the check of {name} did not give {measure}"
        );
    }
    Ok(())
}

/// Repeats a drawdown check until it counts `loans`, because nodes send reports in the background.
async fn check_once_counted(lender: &Client, loans: u32) -> Result<v1::CheckApplicationResponse> {
    let request = v1::CheckDrawdownRequest {
        applicant: Some(v1::Applicant {
            identifiers: vec![customer()],
            ..Default::default()
        }),
        loan: LOAN.to_owned(),
        purpose: "drawdown".to_owned(),
        consent: REFERENCE.to_owned(),
        ..Default::default()
    };
    loop {
        let answer = lender.call(&request).await?;
        let is_counted = answer.counts.as_ref().is_some_and(|it| it.loans == loans);
        if is_counted && answer.complete {
            return Ok(answer);
        }
        sleep(POLL).await;
    }
}
