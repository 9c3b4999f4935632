//! Status and `doctor` report only the health that they have checked.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;

use interlock_test_support::ports::HOST;
use interlock_wire::v1::{DegradedReason, DiagnosticCode, Measure, Severity};
use rcgen::{
    BasicConstraints, CertificateParams, ExtendedKeyUsagePurpose, IsCa, KeyPair, date_time_ymd,
};
use serde_json::Value;

use crate::api::tls::{Authority, install};
use crate::eventually;
use crate::sso::issuer::Issuer;
use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::Consortium;
use crate::support::doctor::{doctor_output, found};
use crate::support::governed::word;
use crate::support::metrics::metric;
use crate::support::node::{Node, program};
use crate::support::process::reserve_address;
use crate::support::signer::{encrypt, hand_over, start_signer};
use crate::support::tokens::create;

const SOCKET: &str = "socket = \"signer.sock\"";

/// Runs `doctor`, and returns the finding with this name.
pub(crate) fn finding(node: &Node, check: &str) -> Value {
    found(&findings(node), check).clone()
}

fn findings(node: &Node) -> Vec<Value> {
    doctor_output(node)
        .1
        .lines()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect()
}

async fn reports_signer(node: &Node, cause: &str) {
    eventually("the status blames the signer", async || {
        let status = node.status().await;
        let code = status.not_signing_diagnostic.unwrap_or_default().code();
        let is_reported =
            code == DiagnosticCode::SignerFailed && status.not_signing.contains(cause);
        is_reported.then_some(()).ok_or(status.not_signing)
    })
    .await;
}

#[tokio::test]
async fn an_idle_node_reports_the_outage_and_the_return_of_its_signer() {
    let (mut consortium, metrics) = (Consortium::found(&["acme"]), reserve_address());
    hand_over(
        &consortium.nodes[0],
        &format!("{SOCKET}\n[metrics]\nlisten = \"{metrics}\""),
    );
    let signer = start_signer(&consortium, &consortium.nodes[0]).await;
    assert_eq!(finding(&consortium.nodes[0], "SIGNER")["state"], "GOOD");
    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    acme.signs().await;
    let signing = finding(acme, "SIGNING");
    assert!(
        signing["state"] == "GOOD" && signing["skipped"].is_null(),
        "{signing}"
    );

    drop(signer);
    reports_signer(acme, "signer.sock").await;
    assert_eq!(
        metric(&metrics, "interlock_not_signing").await.as_deref(),
        Some("1")
    );
    assert_eq!(finding(acme, "SIGNING")["state"], "WRONG");

    let _signer = start_signer(&consortium, acme).await;
    acme.signs().await;
    assert_eq!(
        metric(&metrics, "interlock_not_signing").await.as_deref(),
        Some("0")
    );
    for line in [
        "cannot use the external signer",
        "the external signer works again",
    ] {
        eventually(line, async || {
            acme.log().find(line).ok_or_else(|| acme.log())
        })
        .await;
    }
}

#[tokio::test]
async fn a_node_starts_without_its_signer_and_connects_when_it_returns() {
    let mut consortium = Consortium::start(&["acme", "bolt"], 2).await;
    consortium.nodes[1]
        .raise(flag(tag(1), Severity::High))
        .await;
    consortium.agreed().await;
    consortium.nodes[0].terminate().await;
    hand_over(&consortium.nodes[0], SOCKET);
    // A killed signer leaves its socket behind.
    drop(start_signer(&consortium, &consortium.nodes[0]).await);
    assert_eq!(finding(&consortium.nodes[0], "SIGNER")["state"], "WRONG");

    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    reports_signer(acme, "signer.sock").await;
    assert_eq!(acme.decision(tag(1)).await.announced(), Measure::Review);
    let verdict = acme.status().await.readiness.expect("a verdict");
    assert!(
        verdict.reasons().any(|it| it == DegradedReason::Isolated),
        "{verdict:?}"
    );

    let _signer = start_signer(&consortium, acme).await;
    acme.signs().await;
    acme.ready().await;
    acme.raise(flag(tag(2), Severity::High)).await;
    consortium.agreed().await;
}

#[tokio::test]
async fn a_signer_with_another_key_is_refused_before_and_after_the_start() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let acme = &consortium.nodes[0];
    hand_over(acme, SOCKET);
    std::fs::copy(consortium.nodes[1].path("feed.key"), acme.path("held.key")).expect("both exist");
    let signer = start_signer(&consortium, acme).await;
    assert_eq!(finding(acme, "SIGNER")["state"], "WRONG");
    let ended = acme.refused().await;
    assert!(
        ended.code == Some(3) && ended.stderr.contains("the charter names"),
        "{ended:?}"
    );

    drop(signer);
    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    let _signer = start_signer(&consortium, acme).await;
    reports_signer(acme, "the charter names").await;
    let raised = acme
        .platform()
        .await
        .raise_flags(raising(flag(tag(1), Severity::High)))
        .await;
    assert_eq!(
        raised.expect_err("it cannot sign").code(),
        tonic::Code::Unavailable
    );
    assert!(consortium.nodes[0].terminate().await.success());
    assert!(
        !consortium.nodes[0].log().contains("aborted at shutdown"),
        "no task waits for the signer"
    );
}

#[test]
fn doctor_says_when_it_lacks_the_passphrase_or_timedatectl() {
    let consortium = Consortium::found(&["acme"]);
    let acme = &consortium.nodes[0];
    encrypt(acme, "a long enough passphrase");
    assert_eq!(finding(acme, "PASSPHRASE")["skipped"], true);
    let mut doctor = program();
    doctor
        .args(["node", "doctor", "--lang", "en", "--config"])
        .arg(acme.path("node.toml"));
    let output = doctor
        .env("PATH", &acme.home)
        .output()
        .expect("the program starts");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(
        text.contains("skip   the clock's") && text.contains("\n2 not checked\n"),
        "{text}"
    );
}

#[tokio::test]
async fn doctor_with_a_token_finds_the_backup_but_cannot_list_tokens() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    let token = create(acme, "desk", &["--role", "operate,watch,govern"]);
    acme.online(&["store", "backup", "--out", word(&acme.path("backup"))])
        .success();
    let mut doctor = program();
    doctor
        .args(["node", "doctor", "--lang", "en", "--config"])
        .arg(acme.path("node.toml"));
    let output = doctor
        .env("INTERLOCK_TOKEN", token)
        .output()
        .expect("the program starts");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(
        text.contains("skip   the tokens") && text.contains("last backup"),
        "{output:?}"
    );
}

fn self_signed(change: impl FnOnce(&mut CertificateParams)) -> (String, String) {
    let mut params = CertificateParams::new(vec![HOST.to_string()]).expect("a valid name");
    params.not_after = date_time_ymd(2090, 1, 1);
    change(&mut params);
    let key = KeyPair::generate().expect("a key");
    (
        params.self_signed(&key).expect("a certificate").pem(),
        key.serialize_pem(),
    )
}

#[tokio::test]
async fn doctor_accepts_the_same_certificates_as_the_client() {
    let (mut consortium, listen) = (Consortium::found(&["acme"]), reserve_address());
    let acme = &mut consortium.nodes[0];
    let issued = Authority::new(&acme.path("ca.crt")).certify(&HOST.to_string());
    install(acme, issued.clone());
    let api = format!("[api]\nlisten = '{listen}'\ncertificate = 'api.crt'\nkey = 'api.key'");
    acme.edit("node.toml", "[api]", &api);
    acme.start();
    acme.answers().await;
    let token = create(acme, "monitor", &["--role", "operate"]);
    assert_eq!(finding(acme, "API_TLS_TRUST")["skipped"], true);
    let authority = self_signed(|it| it.is_ca = IsCa::Ca(BasicConstraints::Unconstrained));
    let client = self_signed(|it| {
        it.extended_key_usages
            .push(ExtendedKeyUsagePurpose::ClientAuth);
    });
    let early = self_signed(|it| it.not_before = date_time_ymd(2089, 1, 1));
    for (case, files, trusted, state) in [
        ("issued by an authority", issued, "ca.crt", "GOOD"),
        ("self-signed", self_signed(|_| ()), "api.crt", "GOOD"),
        ("marked as an authority", authority, "api.crt", "GOOD"),
        (
            "without a name",
            self_signed(|it| it.subject_alt_names.clear()),
            "api.crt",
            "WRONG",
        ),
        ("for clients only", client, "api.crt", "WRONG"),
        ("not valid yet", early, "api.crt", "WRONG"),
    ] {
        install(acme, files);
        assert_eq!(finding(acme, "API_TLS")["state"], state, "{case}");
        let mut status = program();
        status.args(["node", "status", "--node", &format!("https://{listen}")]);
        let output = status
            .env("INTERLOCK_CA", acme.path(trusted))
            .env("INTERLOCK_TOKEN", &token)
            .output()
            .expect("it starts");
        assert_eq!(
            output.status.success(),
            state == "GOOD",
            "{case}: {output:?}"
        );
    }
}

#[test]
fn doctor_loads_the_identity_providers_keys_or_says_that_it_did_not() {
    let (consortium, issuer) = (Consortium::found(&["acme"]), Issuer::new("a"));
    let acme = &consortium.nodes[0];
    issuer.configure(acme);
    assert_eq!(finding(acme, "SSO_PROVIDER")["skipped"], true);

    let address = reserve_address();
    acme.edit(
        "node.toml",
        "keys_file = \"keys.json\"",
        &format!("keys_url = 'http://{address}/'"),
    );
    assert_eq!(finding(acme, "SSO_PROVIDER")["state"], "WRONG");

    let (listener, keys) = (
        TcpListener::bind(&address).expect("a free port"),
        issuer.key_set(),
    );
    let provider = std::thread::spawn(move || {
        let (mut stream, _) = listener.accept()?;
        let head = BufReader::new(&stream).lines().map_while(Result::ok);
        head.take_while(|line| !line.is_empty()).for_each(drop);
        write!(
            stream,
            "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{keys}",
            keys.len()
        )
    });
    let all = findings(acme);
    assert_eq!(found(&all, "SSO_SIGN_IN")["skipped"], true);
    let loaded = found(&all, "SSO_PROVIDER");
    assert!(
        loaded["state"] == "GOOD" && loaded["skipped"].is_null(),
        "{loaded}"
    );
    provider
        .join()
        .expect("no panic")
        .expect("the keys were sent");
}
