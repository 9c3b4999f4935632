//! Looks up four people concurrently, and decides what to do with each. To decide on an application,
//! use a check, as in `counter.rs`. Run it against
//! `interlock dev`, with `INTERLOCK_NODE` and `INTERLOCK_TOKEN` set.
#![expect(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "this is a program"
)]

use std::env;

use interlock_client::{Client, Error, IdType, Measure, Options, identifier, v1};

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

    let people = [
        ("locked", "999999199001010016"),
        ("flagged", "999999199001010024"),
        ("unknown", "11010519491231002X"),
        ("failing", "999999199001010067"),
    ];
    let tasks = people.map(|(name, number)| (name, tokio::spawn(decide(client.clone(), number))));
    for (name, task) in tasks {
        println!("{name}: {}", task.await??);
    }
    Ok(())
}

async fn decide(client: Client, id_number: &'static str) -> Result<&'static str, Error> {
    let identifiers = vec![identifier(IdType::IdNumber, id_number)];
    let applicants = vec![v1::Applicant {
        identifiers,
        ..Default::default()
    }];
    let request = v1::LookupRequest {
        applicants,
        purpose: "loan application".to_owned(),
        consent: "K-2041".to_owned(),
        ..Default::default()
    };
    let found = match client.lookup(request).await {
        Ok(found) => found,
        Err(error) if error.is_unavailable() => return Ok("no answer, so a person decides"),
        Err(error) => return Err(error),
    };
    let is_ready = found
        .freshness
        .readiness
        .is_some_and(|readiness| readiness.ready);
    let answer = &found.applicants[0];
    Ok(if answer.apply >= Measure::ZeroLimit {
        "no credit"
    } else if answer.apply >= Measure::Review || answer.verify_identity {
        "a person decides"
    } else if answer.complete && is_ready {
        "decide as usual"
    } else {
        "the measure may be too mild, so a person decides"
    })
}
