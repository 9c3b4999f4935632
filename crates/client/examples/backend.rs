//! A lender's backend in miniature: looks up a borrower, reports an overdue loan, and follows the
//! decision. Run it against `interlock dev`, with `INTERLOCK_NODE` and `INTERLOCK_TOKEN` set.
#![expect(clippy::disallowed_macros, clippy::disallowed_methods, reason = "this is a program")]

use std::env;

use interlock_client::view::{DecisionChange, Update};
use interlock_client::{
    Client, Followed, IdType, Measure, Options, Start, decisions_from, identifier, random_key, v1,
};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let address = env::var("INTERLOCK_NODE").map_err(|_| "set INTERLOCK_NODE")?.parse()?;
    let options = Options { token: env::var("INTERLOCK_TOKEN").ok(), ..Options::default() };
    let client = Client::connect(&address, options).await?;

    let borrower = identifier(IdType::Device, format!("example-{}", random_key()?));
    let subjects = vec![borrower.clone()];
    let request = v1::LookupRequest { subjects: subjects.clone(), ..Default::default() };
    let found = client.lookup(request).await?;
    let is_ready = found.freshness.readiness.is_some_and(|readiness| readiness.ready);
    let decision = &found.decisions[0];
    let is_clear = decision.apply < Measure::Review && !decision.verify_identity;
    println!("may draw down: {}", is_ready && is_clear);

    let flag = v1::FlagDraft {
        subject: Some(borrower.clone()),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::High.into(),
        confidence: 100,
        applied_measure: v1::Measure::Freeze.into(),
        case_ref: "L-1".to_owned(),
        ..Default::default()
    };
    let request = v1::RaiseFlagsRequest { flags: vec![flag], ..Default::default() };
    println!("flag: {}", client.raise_flags(request).await?.outcomes[0].effect);

    // Starting at the look-up's cursor misses no change since then.
    let request = v1::WatchDecisionsRequest { subjects, ..Default::default() };
    let mut follower = client.follow(decisions_from(Start::After(found.cursor), request)).await?;
    loop {
        let Followed::Message(message) = follower.next().await? else { continue };
        if let Some(Update::Event(event)) = message.kind.map(Update::from)
            && event.change == DecisionChange::Applied
        {
            println!("enforce {}", event.to);
            break;
        }
    }

    for flag in client.explain(borrower, None).await?.flags {
        println!("{} from {}: {} risk points", flag.reason, flag.issuer, flag.points);
    }
    Ok(())
}
