//! A lender's backend in miniature: lends, sends its nightly list, reports a default and its repayment,
//! and follows the decision. Run it against `interlock dev`, with `INTERLOCK_NODE` and
//! `INTERLOCK_TOKEN` set.
#![expect(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "this is a program"
)]

use std::env;
use std::time::SystemTime;

use interlock_client::view::{DecisionChange, LoanOutcomeView, Update, time};
use interlock_client::{
    Borrower, Client, Followed, IdType, Measure, Options, Start, decisions_from, identifier,
    random_key, v1,
};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let address = env::var("INTERLOCK_NODE")
        .map_err(|_| "set INTERLOCK_NODE")?
        .parse()?;
    let options = Options {
        token: env::var("INTERLOCK_TOKEN").ok(),
        ..Options::default()
    };
    let client = Client::connect(&address, options).await?;

    let borrower = identifier(IdType::IdNumber, "999999199001010139");
    let subjects = vec![borrower.clone()];
    let request = v1::LookupRequest {
        subjects: subjects.clone(),
        purpose: "loan application".to_owned(),
        consent: "K-2041".to_owned(),
        ..Default::default()
    };
    let found = client.lookup(request).await?;
    // Starting at the look-up's cursor misses no change since then.
    let request = v1::WatchDecisionsRequest {
        subjects,
        ..Default::default()
    };
    let mut follower = client
        .follow(decisions_from(Start::After(found.cursor), request))
        .await?;

    let paid_out = v1::LoanReport {
        loan: random_key()?,
        borrower: Some(Borrower::from(borrower).into()),
        status: v1::LoanStatus::Current.into(),
        // Other lenders' checks count the loan. Without the borrower's consent, set `keep_private` instead.
        record_activity: true,
        granted_at: Some(SystemTime::now().into()),
        ..Default::default()
    };
    let written_off = v1::LoanReport {
        status: v1::LoanStatus::WrittenOff.into(),
        // What this loan alone makes us do, whatever the node has told us to enforce.
        applied_measure: Some(v1::Measure::Lock.into()),
        notice_ref: "N-1".to_owned(),
        ..paid_out.clone()
    };
    let repaid = v1::LoanReport {
        status: v1::LoanStatus::Settled.into(),
        ..paid_out.clone()
    };

    report(&client, paid_out.clone()).await?;
    send_nightly_list(&client, vec![paid_out]).await?;
    for (state, expected) in [(written_off, Measure::Lock), (repaid, Measure::None)] {
        report(&client, state).await?;
        loop {
            let Followed::Message(message) = follower.next().await? else {
                continue;
            };
            if let Some(Update::Event(event)) = message.kind.map(Update::from)
                && event.change == DecisionChange::Applied
                && event.to == expected
            {
                println!("enforce {}", event.to);
                break;
            }
        }
    }
    Ok(())
}

/// The list has every outstanding loan, so one whose last report was lost ends after seven days.
async fn send_nightly_list(
    client: &Client,
    book: Vec<v1::LoanReport>,
) -> Result<(), Box<dyn std::error::Error>> {
    let now = SystemTime::now().into();
    let reports = book.into_iter().map(|loan| v1::LoanReport {
        as_of: Some(now),
        ..loan
    });
    let warn = |loan: &str, outcome: LoanOutcomeView| {
        if let Some(why) = outcome.why {
            println!("{loan}: {why}");
        }
    };
    let as_of = time(Some(now)).ok_or("the clock is wrong")?;
    let list = client
        .report_complete_list("example", as_of, reports, warn)
        .await?;
    println!("list: {} received, {} absent", list.received, list.absent);
    Ok(())
}

async fn report(client: &Client, state: v1::LoanReport) -> Result<(), interlock_client::Error> {
    let status = state.status();
    let loans = vec![v1::LoanReport {
        as_of: Some(SystemTime::now().into()),
        ..state
    }];
    let response = client
        .call(&v1::ReportLoansRequest {
            loans,
            ..Default::default()
        })
        .await?;
    println!("{status:?}: {:?}", response.outcomes[0].result());
    Ok(())
}
