//! Checks two applications at a counter, one of them during an outage. Run it against
//! `interlock dev`, with `INTERLOCK_NODE` and `INTERLOCK_TOKEN` set.
#![expect(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "this is a program"
)]

use std::env;

use interlock_client::{Client, IdType, Options, identifier, v1};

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

    for (case, id_number, device) in [
        ("A-18", "999999199001010104", "dev-ring"),
        ("A-20", "999999199001010120", "dev-outage"),
    ] {
        let identifiers = vec![
            identifier(IdType::IdNumber, id_number),
            identifier(IdType::Device, device),
        ];
        let request = v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers,
                ..Default::default()
            }),
            case_ref: case.to_owned(),
            purpose: "loan application".to_owned(),
            consent: "K-2041".to_owned(),
            allow_unknown_counts: true,
            ..Default::default()
        };
        let checked = client.check_application(request).await?;
        println!("{case}: {}", checked.applicant.apply);
        match checked.counts {
            Some(counts) => println!("  {} running loans", counts.loans),
            None => println!("  the counter is unavailable: check again later"),
        }
        for window in checked
            .shared_identifiers
            .iter()
            .flat_map(|shared| &shared.windows)
        {
            match window.counts {
                Some(counts) => println!("  {} d: {} other people", window.days, counts.people),
                None => println!("  {} d: fewer than three other people", window.days),
            }
        }
    }
    Ok(())
}
