//! `interlock node support-bundle` has what helps, and nothing that is secret or about a borrower.

use std::io::Read as _;

use flate2::read::GzDecoder;
use interlock_record::{SubjectTag, hex};
use interlock_wire::v1::{self, Severity, subject::By};

use crate::support::calls::{flag, lookup_request};
use crate::support::consortium::Consortium;
use crate::support::governed::say;
use crate::support::needles::{contains, forms};

const PHONE: &str = "13800138077";

#[tokio::test]
async fn a_support_bundle_has_no_secret_and_no_borrower() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let acme = &consortium.nodes[0];
    let identifier = v1::RawIdentifier {
        id_type: v1::IdType::Phone.into(),
        value: PHONE.to_owned(),
    };
    let subject = v1::Subject {
        by: Some(By::Identifier(identifier)),
    };
    let draft = v1::FlagDraft {
        subject: Some(subject.clone()),
        id_type: 0,
        case_ref: "CASE-4711".to_owned(),
        ..flag(SubjectTag([0; 32]), Severity::High)
    };
    acme.raise(draft).await;
    let request = v1::LookupRequest {
        subjects: vec![subject],
        ..lookup_request()
    };
    let answer = acme
        .platform()
        .await
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    let tag = hex(&answer.decisions[0].subject);

    let config = acme.path("node.toml").display().to_string();
    let bundle = consortium.path("bundle.tar.gz").display().to_string();
    let made = say(&[
        "node",
        "support-bundle",
        "--config",
        &config,
        "--out",
        &bundle,
    ]);
    assert_eq!(made.code, Some(0), "{made:?}");
    // No service runs the node, so the file has no log, and says so.
    let missing = "log.txt is missing: no service of systemd runs the node";
    assert!(made.stderr.contains(missing), "{made:?}");
    let file = std::fs::File::open(&bundle).expect("it is there");
    let mut archive = tar::Archive::new(GzDecoder::new(file));
    let mut all = Vec::new();
    let mut names = Vec::new();
    for entry in archive.entries().expect("an archive") {
        let mut entry = entry.expect("whole");
        names.push(entry.path().expect("a name").display().to_string());
        entry.read_to_end(&mut all).expect("whole");
    }
    for name in [
        "findings.txt",
        "status.json",
        "peers.json",
        "journal.txt",
        "configuration.toml",
    ] {
        assert!(
            names.contains(&format!("interlock-support/{name}")),
            "{names:?}"
        );
    }
    assert!(
        contains(&all, b"DECISION_ANNOUNCED"),
        "the journal says what happened"
    );
    assert!(
        contains(&all, b"add what it wrote to stderr"),
        "log.txt says how it gets the log"
    );
    assert!(
        contains(&all, &tag.as_bytes()[..12]),
        "and to whom, in short"
    );
    let secret = |name: &str| std::fs::read_to_string(acme.path(name)).expect("it is there");
    let secrets = [secret("feed.key"), secret("pepper.key")].map(|text| text.trim().to_owned());
    for needle in [PHONE, "CASE-4711", &tag]
        .into_iter()
        .chain(secrets.iter().map(String::as_str))
    {
        for form in forms(needle) {
            assert!(!contains(&all, &form), "{needle} is in the bundle");
        }
    }
}
