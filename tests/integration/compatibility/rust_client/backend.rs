//! A lender's backend, as the Rust guide of 0.3.0 shows it. It uses only the client's public API.

use std::time::Duration;

use interlock_client::view::{DecisionChange, DiagnosticView, ErrorReason, Update};
use interlock_client::{
    Borrower, Client, Error, Followed, IdType, KnownRules, Measure, Options, PreviewLoans,
    RecallPreview, Refusal, RestoreCounts, Start, decisions_from, explanation, identifier,
    random_key, v1,
};

// Programs build these structs or take them apart, so they gain no fields. Messages and the other views may.
const _: fn(Refusal) = |Refusal {
                            code: _,
                            reason: _,
                            message: _,
                            violations: _,
                            diagnostic: _,
                            retry_after: _,
                            approval: _,
                        }| ();
const _: fn(DiagnosticView) = |DiagnosticView { code: _, args: _ }| ();
const _: fn(KnownRules) = |KnownRules {
                               consortium: _,
                               newest: _,
                           }| ();
const _: fn(RecallPreview) = |RecallPreview {
                                  summary: _,
                                  replaced: _,
                              }| ();
const _: RestoreCounts = RestoreCounts {
    raised: 0,
    settled: 0,
    refused: 0,
};
const _: fn(explanation::Section) = |explanation::Section {
                                         topic: _,
                                         title: _,
                                         body: _,
                                     }| ();
const _: fn(explanation::Column) = |explanation::Column { title: _, kind: _ }| ();

/// Runs against a sandbox, and returns the lines that it would print.
pub(super) async fn run(address: &str, token: &str) -> Result<Vec<String>, Error> {
    let options = Options {
        token: Some(token.to_owned()),
        ca_pem: None,
        timeout: Duration::from_secs(30),
        on_warning: Some(|_warning: &str| ()),
    };
    let client = Client::connect(&address.parse()?, options).await?;
    let mut lines = Vec::new();
    let devices = ["dev-locked", "dev-review", "dev-7", "dev-error"];
    for (device, task) in
        devices.map(|device| (device, tokio::spawn(decide(client.clone(), device))))
    {
        lines.push(format!(
            "{device}: {}",
            task.await.expect("the task does not panic")?
        ));
    }
    flag_and_follow(&client, &mut lines).await?;
    lend(&client, &mut lines).await?;
    match client.raise_flags(v1::RaiseFlagsRequest::default()).await {
        Err(Error::Refused {
            address: _,
            refusal,
        }) if refusal.reason == Some(ErrorReason::BadRequest) => {
            lines.push(format!("refused: {}", refusal.violations[0].0));
        }
        other => lines.push(format!("{other:?}")),
    }
    Ok(lines)
}

async fn decide(client: Client, device: &'static str) -> Result<&'static str, Error> {
    let identifiers = vec![identifier(IdType::Device, device)];
    let applicants = vec![v1::Applicant {
        identifiers,
        ..Default::default()
    }];
    let found = match client
        .lookup(v1::LookupRequest {
            applicants,
            ..Default::default()
        })
        .await
    {
        Ok(found) => found,
        Err(error) if error.is_unavailable() && !error.is_counter_failure() => {
            return Ok("no answer");
        }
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
        "the measure may be too mild"
    })
}

async fn flag_and_follow(client: &Client, lines: &mut Vec<String>) -> Result<(), Error> {
    let borrower = identifier(IdType::Device, format!("example-{}", random_key()?));
    let subjects = vec![borrower.clone()];
    let found = client
        .lookup(v1::LookupRequest {
            subjects: subjects.clone(),
            ..Default::default()
        })
        .await?;
    let flag = v1::FlagDraft {
        subject: Some(borrower.clone()),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::High.into(),
        confidence: 100,
        applied_measure: v1::Measure::Freeze.into(),
        case_ref: "L-1".to_owned(),
        ..Default::default()
    };
    let request = v1::RaiseFlagsRequest {
        flags: vec![flag],
        ..Default::default()
    };
    lines.push(format!(
        "flag: {}",
        client.raise_flags(request).await?.outcomes[0].effect
    ));

    let request = v1::WatchDecisionsRequest {
        subjects,
        ..Default::default()
    };
    let mut follower = client
        .follow(decisions_from(Start::After(found.cursor), request))
        .await?;
    loop {
        let Followed::Message(message) = follower.next().await? else {
            continue;
        };
        if let Some(Update::Event(event)) = message.kind.map(Update::from)
            && event.change == DecisionChange::Applied
        {
            lines.push(format!("enforce {}", event.to));
            break;
        }
    }
    for flag in client.explain(borrower, None).await?.flags {
        lines.push(format!(
            "{} from {}: {} risk points",
            flag.reason, flag.issuer, flag.points
        ));
    }
    Ok(())
}

async fn lend(client: &Client, lines: &mut Vec<String>) -> Result<(), Error> {
    let identifiers = vec![identifier(IdType::IdNumber, "11010519491231002X")];
    let request = v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers: identifiers.clone(),
            ..Default::default()
        }),
        case_ref: "A-1".to_owned(),
        allow_unknown_counts: true,
        ..Default::default()
    };
    let checked = client.check_application(request).await?;
    let loans = checked.counts.map(|counts| counts.loans);
    lines.push(format!(
        "application: {}, {loans:?} running loans",
        checked.applicant.apply
    ));

    let loan = v1::LoanReport {
        loan: "L-2".to_owned(),
        borrower: Some(Borrower::new(identifiers).into()),
        as_of: Some((std::time::SystemTime::now() - Duration::from_secs(60)).into()),
        status: v1::LoanStatus::Current.into(),
        ..Default::default()
    };
    let request = PreviewLoans(v1::ReportLoansRequest {
        loans: vec![loan],
        ..Default::default()
    });
    lines.push(format!(
        "loan preview: {:?}",
        client.call(&request).await?.outcomes[0].result()
    ));
    Ok(())
}
