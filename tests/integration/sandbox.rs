//! `interlock dev`: what its manual shows, what each identifier brings, and how it starts and ends.

mod counter;
mod outcomes;
mod stored;

use std::fs::File;
use std::process::Command;
use std::time::{Duration, Instant};

use interlock_record::SubjectTag;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Measure, Severity, StatementEffect, subject::By};
use rustix::process::Signal;
use serde_json::Value;
use tempfile::TempDir;
use tonic::Code;
use tonic::transport::{Channel, Endpoint};

use crate::eventually;
use crate::support::calls::{check_request, flag, lookup_request};
use crate::support::hostile::reason;
use crate::support::node::program;
use crate::support::process::{Process, reserve_address};
use crate::support::tokens::with_token;

const TIME_ZONE: &str = "Africa/Nairobi";

/// A sandbox that runs.
struct Sandbox {
    process: Process,
    /// What it has printed.
    printed: String,
    output: TempDir,
}

impl Sandbox {
    /// Starts it at a free port, and waits until it says that it is ready.
    async fn start(words: &[&str]) -> Self {
        Self::start_with(program(), words).await
    }

    /// The same with any release's program.
    async fn start_with(mut command: Command, words: &[&str]) -> Self {
        let output = tempfile::tempdir().expect("a directory of our own");
        let stdout = output.path().join("stdout");
        command
            .arg("dev")
            .args(words)
            .env("TMPDIR", output.path())
            .env("TZ", TIME_ZONE);
        command.stdout(File::create(&stdout).expect("it is ours"));
        let process = Process::spawn(&mut command, output.path().join("stderr"));
        let is_json = words.contains(&"json");
        let is_whole = |printed: &String| {
            if is_json {
                printed.ends_with('\n')
            } else {
                printed.contains("Ctrl-C")
            }
        };
        let printed = || std::fs::read_to_string(&stdout).ok().filter(is_whole);
        let printed = process.wait_for("the sandbox is ready", printed).await;
        Self {
            process,
            printed,
            output,
        }
    }

    fn facts(&self) -> Value {
        serde_json::from_str(&self.printed).expect("one line of JSON")
    }

    /// Ends it as Ctrl-C does, and checks that it ends well.
    async fn end(self) -> TempDir {
        self.process.signal(Signal::INT);
        let ended = self.process.exited().await;
        assert_eq!((ended.code(), self.process.log().as_str()), (Some(0), ""));
        self.output
    }
}

/// The sandbox's API for a program that knows what was printed.
struct Api {
    platform: PlatformClient<Channel>,
    activities: ActivitiesClient<Channel>,
    token: String,
}

impl Api {
    async fn of(facts: &Value) -> Self {
        let text = |key: &str| facts[key].as_str().expect("text").to_owned();
        let address = Endpoint::from_shared(text("address")).expect("an address");
        let channel = address.connect().await.expect("it listens");
        let activities = ActivitiesClient::new(channel.clone());
        Self {
            platform: PlatformClient::new(channel),
            activities,
            token: text("token"),
        }
    }

    async fn check_application(&mut self, subject: v1::Subject) -> v1::CheckApplicationResponse {
        let request = v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers: vec![subject],
                customer: String::new(),
            }),
            case_ref: "A-1".to_owned(),
            ..check_request()
        };
        let checked = self
            .activities
            .check_application(with_token(request, &self.token))
            .await;
        checked.expect("an answer").into_inner()
    }

    async fn lookup(
        &mut self,
        subjects: Vec<v1::Subject>,
    ) -> Result<Vec<v1::SubjectDecision>, tonic::Status> {
        let request = v1::LookupRequest {
            subjects,
            ..lookup_request()
        };
        let found = self
            .platform
            .lookup(with_token(request, &self.token))
            .await?;
        Ok(found.into_inner().decisions)
    }
}

/// The identifiers in the row of a device.
fn row(facts: &Value, device: &str) -> Vec<v1::Subject> {
    let rows = facts["identifiers"].as_array().expect("a list");
    let row = rows
        .iter()
        .find(|row| row["device"] == device)
        .expect("it is there");
    let subject = |(key, id_type): (&str, v1::IdType)| {
        let value = row[key].as_str().expect("text").to_owned();
        let identifier = v1::RawIdentifier {
            id_type: id_type.into(),
            value,
        };
        v1::Subject {
            by: Some(By::Identifier(identifier)),
        }
    };
    let keys = [
        ("device", v1::IdType::Device),
        ("id_number", v1::IdType::IdNumber),
        ("phone", v1::IdType::Phone),
        ("passport", v1::IdType::Passport),
    ];
    keys.map(subject).to_vec()
}

#[tokio::test]
async fn a_counter_and_the_outcomes_work_in_another_country() {
    let address = reserve_address();
    let sandbox = Sandbox::start(&["--country", "MX", "--listen", &address, "-o", "json"]).await;
    let facts = sandbox.facts();
    let mut api = Api::of(&facts).await;
    for (device, measure) in [("dev-locked", Measure::Lock), ("dev-asks", Measure::Review)] {
        let curp = row(&facts, device).swap_remove(1);
        assert_eq!(
            api.check_application(curp).await.apply(),
            measure,
            "{device}"
        );
    }
    sandbox.end().await;
}

#[tokio::test]
async fn every_identifier_of_a_row_has_its_counts_and_faults() {
    let sandbox = Sandbox::start(&["--listen", &reserve_address(), "-o", "json"]).await;
    let facts = sandbox.facts();
    let mut api = Api::of(&facts).await;
    let found = api
        .lookup(row(&facts, "dev-nobody"))
        .await
        .expect("an answer");
    assert!(found.iter().all(|decision| !decision.problem.is_empty()));
    for (device, expected) in [
        ("dev-asks", (Measure::Review, 5, 0)),
        ("dev-owes", (Measure::Review, 1, 3)),
    ] {
        for subject in row(&facts, device) {
            let answer = api.check_application(subject).await;
            let counts = answer.counts.unwrap_or_default();
            assert_eq!(
                (answer.apply(), counts.lenders, counts.loans),
                expected,
                "{device}"
            );
        }
    }
    for subject in row(&facts, "dev-error") {
        let error = api
            .lookup(vec![subject])
            .await
            .expect_err("it always fails");
        assert_eq!(
            (error.code(), reason(&error).as_str()),
            (Code::Unavailable, "SHUTTING_DOWN")
        );
    }
    let begun = Instant::now();
    api.lookup(row(&facts, "dev-slow"))
        .await
        .expect("an answer");
    assert!(begun.elapsed() >= Duration::from_secs(5));
    sandbox.end().await;
}

#[tokio::test]
async fn lenders_accept_what_the_breaker_holds() {
    let sandbox = Sandbox::start(&["--listen", &reserve_address(), "-o", "json"]).await;
    let mut api = Api::of(&sandbox.facts()).await;
    let tags: Vec<SubjectTag> = (0..600u16)
        .map(|number| {
            let mut tag = [0; 32];
            tag[..2].copy_from_slice(&number.to_be_bytes());
            SubjectTag(tag)
        })
        .collect();
    let flags = tags.iter().map(|tag| flag(*tag, Severity::High)).collect();
    let request = v1::RaiseFlagsRequest {
        flags,
        ..Default::default()
    };
    let raised = api
        .platform
        .raise_flags(with_token(request, &api.token))
        .await
        .expect("written");
    let outcomes = raised.into_inner().outcomes;
    assert_eq!(
        outcomes.last().map(v1::StatementOutcome::effect),
        Some(StatementEffect::Held)
    );
    let last = tags.last().expect("there are some").0.to_vec();
    eventually("the last flag counts", async || {
        let subject = v1::Subject {
            by: Some(By::Tag(last.clone())),
        };
        let found = api.lookup(vec![subject]).await.expect("an answer");
        if found[0].apply() == Measure::Review {
            Ok(())
        } else {
            Err(format!("{found:?}"))
        }
    })
    .await;
    sandbox.end().await;
}

#[tokio::test]
async fn a_kept_sandbox_goes_on_as_it_was() {
    let parent = tempfile::tempdir().expect("a directory of our own");
    let home = parent.path().join("sandbox").display().to_string();
    let first =
        Sandbox::start(&["--dir", &home, "--listen", &reserve_address(), "-o", "json"]).await;
    let facts = first.facts();
    let listen = facts["address"]
        .as_str()
        .expect("text")
        .trim_start_matches("http://")
        .to_owned();
    let refused = program()
        .args(["dev", "--listen", &listen])
        .output()
        .expect("it ends");
    let said = String::from_utf8(refused.stderr).expect("text");
    assert!(
        refused.status.code() == Some(8) && said.contains("is in use"),
        "{said}"
    );
    first.end().await;

    let again = Sandbox::start(&["--dir", &home, "-o", "json"]).await;
    for key in ["address", "token", "socket", "identifiers"] {
        assert_eq!(again.facts()[key], facts[key]);
    }
    let found = Api::of(&facts)
        .await
        .lookup(row(&facts, "dev-locked"))
        .await
        .expect("an answer");
    assert_eq!(found[1].apply(), Measure::Lock);
    again.end().await;

    for (words, expected) in [
        (
            ["dev", "--dir", parent.path().to_str().expect("text")],
            "is neither empty nor a complete sandbox",
        ),
        (
            ["dev", "--listen", "0.0.0.0:7200"],
            "expected a loopback address",
        ),
    ] {
        let refused = program().args(words).output().expect("it ends");
        let said = String::from_utf8(refused.stderr).expect("text");
        assert!(
            !refused.status.success() && said.contains(expected),
            "{said}"
        );
    }
}

#[tokio::test]
async fn the_console_link_signs_in() {
    let sandbox = Sandbox::start(&["--listen", &reserve_address(), "-o", "json"]).await;
    let link = sandbox.facts()["console"]
        .as_str()
        .expect("text")
        .to_owned();
    // An empty --cookie keeps cookies across redirects.
    let page = Command::new("curl")
        .args(["-fsSL", "--cookie", "", &link])
        .output();
    let page = String::from_utf8(page.expect("curl is installed").stdout).expect("text");
    assert!(
        page.contains("Sandbox Lender") && page.contains("/sign-out"),
        "{page}"
    );
    sandbox.end().await;
}

#[tokio::test]
async fn the_introduction_is_short_and_names_the_systems_time_zone() {
    let sandbox = Sandbox::start(&["--listen", "127.0.0.1:0"]).await;
    assert!(sandbox.printed.lines().count() <= 32, "{}", sandbox.printed);
    assert!(sandbox.printed.contains(TIME_ZONE), "{}", sandbox.printed);
    sandbox.end().await;
}
