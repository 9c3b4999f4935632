//! Looks up four applicants concurrently, and decides what to do with each. Run it against
//! `interlock dev`, with `INTERLOCK_NODE` and `INTERLOCK_TOKEN` set.
#![expect(clippy::disallowed_macros, clippy::disallowed_methods, reason = "this is a program")]

use std::env;

use interlock_client::{Client, Error, IdType, Measure, Options, identifier, v1};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let address = env::var("INTERLOCK_NODE").map_err(|_| "set INTERLOCK_NODE")?.parse()?;
    let options = Options { token: env::var("INTERLOCK_TOKEN").ok(), ..Options::default() };
    let client = Client::connect(&address, options).await?;

    let devices = ["dev-locked", "dev-review", "dev-7", "dev-error"];
    let tasks = devices.map(|device| (device, tokio::spawn(decide(client.clone(), device))));
    for (device, task) in tasks {
        println!("{device}: {}", task.await??);
    }
    Ok(())
}

async fn decide(client: Client, device: &'static str) -> Result<&'static str, Error> {
    let identifiers = vec![identifier(IdType::Device, device)];
    let applicants = vec![v1::Applicant { identifiers, ..Default::default() }];
    let found = match client.lookup(v1::LookupRequest { applicants, ..Default::default() }).await {
        Ok(found) => found,
        Err(error) if error.is_unavailable() => return Ok("no answer, so a person decides"),
        Err(error) => return Err(error),
    };
    let is_ready = found.freshness.readiness.is_some_and(|readiness| readiness.ready);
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
